import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { fromPlain, toPlain } from "../../harness/replay/driverFile/plainValue.ts";
import { tryParseJson } from "../../harness/replay/driverFile/readResponse.ts";
import { anyValue } from "../../harness/spec/fixtures/arbitraries.ts";
import { canonicalText, fn, int, seq, set } from "../../harness/spec/values/value.ts";
import { buildTestProgram, LANGUAGE_SETUPS } from "./fixtures/languageSetups.ts";
import { isNightly } from "../../traces/fixtures/nightly.ts";

// Round-trips random values and large integers through the client library of each language. Each value is sent as the argument
// of a step, and must come back in the state and in the trace.

const root = directoryForSuite();

const textOf = (plain: unknown): string => canonicalText(fromPlain(plain, new Set(), "v"));

/** Random values, excluding those that JSON cannot represent. */
const randomValues = (await fc.sample(anyValue, { numRuns: 400, seed: 7 })).flatMap((value) => {
  const plain = toPlain(value);
  try {
    return textOf(plain) === "" ? [] : [plain];
  } catch {
    return [];
  }
});

/** The powers of two at which common types end, with their neighbours and negatives, and the longest integer. */
const INTEGERS = [31n, 53n, 63n, 64n, 127n, 128n, 256n]
  .flatMap((bits) => [-1n, 0n, 1n].map((offset) => 2n ** bits + offset))
  .concat(0n, 10n ** 19_726n + 1n)
  .flatMap((integer) => [integer, -integer]);

/**
 * For each language, the bits of the widest types with a fixed size, to which the actions Signed and Unsigned convert,
 * and the accessor for larger integers, which the action Large uses.
 */
const FIXED_TYPES: Readonly<Record<string, { bits: number; actions: string[]; accessor: string }>> = {
  cpp: { bits: 128, actions: ["Signed", "Unsigned"], accessor: "digits()" },
  go: { bits: 64, actions: ["Signed", "Unsigned"], accessor: "tla.As[*big.Int]" },
  java: { bits: 64, actions: ["Signed"], accessor: "Tla.as(BigInteger.class" },
  rust: { bits: 128, actions: ["Signed", "Unsigned"], accessor: "tla::Digits" },
};

// JavaScript drivers do not use the driver protocol. Python needs no compiler, so it is always tested.
for (const language of LANGUAGE_SETUPS.filter(
  ({ name }) => name === "python" || (isNightly && name !== "javascript"),
)) {
  const directory = path.join(root, language.name);
  const program = buildTestProgram(language, "echo", directory);

  const { bits = 0, actions = [], accessor = "" } = FIXED_TYPES[language.name] ?? {};
  const conversions = actions.flatMap((action) =>
    INTEGERS.map((integer) => {
      const wrapped = action === "Signed" ? BigInt.asIntN(bits, integer) : BigInt.asUintN(bits, integer);
      return { action, integer, fits: wrapped === integer };
    }),
  );
  const toStep = (action: string, integer: bigint) => ({ action, args: { v: toPlain(int(integer)) } });
  const integers = INTEGERS.map(int);
  const nested = toPlain(fn(integers.map((key) => [key, seq([set([key, int(1)])])])));

  const run = (steps: readonly object[]) => {
    expect(program.problem).toBe("");
    const input = [
      { protocol: "tla-driver", version: 1 },
      { seq: 1, start: { v: nested }, steps },
    ];
    const { status, stdout, stderr } = spawnSync("sh", ["-c", program.run], {
      cwd: directory,
      encoding: "utf8",
      input: `${input.map((line) => JSON.stringify(line)).join("\n")}\n`,
      env: { ...process.env, TLA_TRACE: path.join(directory, "echo.ndjson") },
      maxBuffer: 2 ** 28,
    });
    return {
      status,
      stderr,
      lines: stdout
        .trimEnd()
        .split("\n")
        .map((line) => tryParseJson(line) as DriverResponse),
    };
  };

  describe.skipIf(program.isMissing)(`values sent to a ${language.name} driver`, () => {
    test.runIf(actions.length > 0)("are an error if they do not fit in the driver's type", () => {
      // An error ends the program, so try only the integers that are just out of range.
      const edges = [-1n, -(2n ** BigInt(bits - 1)) - 1n, 2n ** BigInt(bits - 1), 2n ** BigInt(bits)];
      const cases = conversions.filter(({ fits, integer }) => !fits && edges.includes(integer));
      expect(cases.length).toBeGreaterThanOrEqual(3);
      for (const { action, integer } of cases) {
        const { error } = run([toStep(action, integer)]).lines.at(-1) ?? {};
        expect(error).toContain(String(integer));
        expect(error).toContain(accessor);
      }
    });

    test("come back unchanged in both the state and the trace", () => {
      const steps = [
        ...[...randomValues, nested].map((v) => ({ action: "Echo", args: { v } })),
        ...INTEGERS.map((integer) => toStep("Large", integer)),
        ...conversions.filter(({ fits }) => fits).map(({ action, integer }) => toStep(action, integer)),
      ];
      const values = steps.map(({ args }) => args.v);
      const { status, stderr, lines } = run(steps);
      expect(status, stderr).toBe(0);
      const [hello, initial, ...responses] = lines;
      expect(hello).toMatchObject({ protocol: "tla-driver", version: 1, bigint: true });
      expect(textOf(initial?.state?.v)).toBe(textOf(nested));
      expect(randomValues.length).toBeGreaterThan(300);
      expect(responses).toHaveLength(values.length);
      let current = initial?.state?.v;
      for (const [index, value] of values.entries()) {
        current = responses[index]?.state?.v ?? current;
        expect(textOf(current)).toBe(textOf(value));
      }
      const events = readFileSync(path.join(directory, "echo.ndjson"), "utf8").trimEnd().split("\n").slice(1);
      expect(events).toHaveLength(values.length);
      for (const [index, line] of events.entries()) {
        const { args, state } = tryParseJson(line) as unknown as RecordedEvent;
        expect([textOf(args.v), textOf(state.v)]).toEqual([textOf(values[index]), textOf(values[index])]);
      }
    });
  });
}

interface DriverResponse {
  readonly error?: string;
  readonly state?: { readonly v: unknown };
}

interface RecordedEvent {
  readonly args: { readonly v: unknown };
  readonly state: { readonly v: unknown };
}
