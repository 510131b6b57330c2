import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../traces/fixtures/temporaryDirectory.ts";
import { fromPlain, toPlain } from "../harness/replay/driverFile/plainValue.ts";
import { anyValue } from "../harness/spec/fixtures/arbitraries.ts";
import { isNightly } from "../harness/check/fixtures/validate.ts";
import { canonicalText } from "../harness/spec/value.ts";
import { buildTestProgram, LANGUAGE_SETUPS } from "./languageSetups.ts";

// Round-trips random values through the client library of each language. Each value is sent as the argument
// of a step, and must come back in the state and in the trace.

const root = directoryForSuite();

const textOf = (plain: unknown): string => canonicalText(fromPlain(plain, new Set(), "v"));

/** Random values, excluding those that JSON cannot represent. */
const values = fc.sample(anyValue, { numRuns: 400, seed: 7 }).flatMap((value) => {
  const plain = toPlain(value);
  try {
    return textOf(plain) === "" ? [] : [plain];
  } catch {
    return [];
  }
});

// JavaScript drivers do not use the driver protocol. Python needs no compiler, so it is always tested.
for (const language of LANGUAGE_SETUPS.filter(
  ({ name }) => name === "python" || (isNightly && name !== "javascript"),
)) {
  const directory = path.join(root, language.name);
  const program = buildTestProgram(language, "echo", directory);

  describe.skipIf(program.isMissing)(`random values sent to a ${language.name} driver`, () => {
    test("come back unchanged in both the state and the trace", () => {
      expect(program.problem).toBe("");
      const steps = values.map((v) => ({ action: "Echo", args: { v } }));
      const input = [
        { protocol: "tla-driver", version: 1 },
        { seq: 1, start: { v: values[0] }, steps },
      ];
      const { status, stdout, stderr } = spawnSync("sh", ["-c", program.run], {
        cwd: directory,
        encoding: "utf8",
        input: `${input.map((line) => JSON.stringify(line)).join("\n")}\n`,
        env: { ...process.env, TLA_TRACE: path.join(directory, "echo.ndjson") },
        maxBuffer: 2 ** 28,
      });
      expect(status, stderr).toBe(0);
      const [hello, initial, ...responses] = stdout
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line) as DriverResponse);
      expect(hello).toMatchObject({ protocol: "tla-driver", version: 1 });
      expect(textOf(initial?.state?.v)).toBe(textOf(values[0]));
      expect(values.length).toBeGreaterThan(300);
      expect(responses).toHaveLength(values.length);
      let current = initial?.state?.v;
      for (const [index, value] of values.entries()) {
        current = responses[index]?.state?.v ?? current;
        expect(textOf(current)).toBe(textOf(value));
      }
      const events = readFileSync(path.join(directory, "echo.ndjson"), "utf8").trimEnd().split("\n").slice(1);
      expect(events).toHaveLength(values.length);
      for (const [index, line] of events.entries()) {
        const { args, state } = JSON.parse(line) as RecordedEvent;
        expect([textOf(args.v), textOf(state.v)]).toEqual([textOf(values[index]), textOf(values[index])]);
      }
    });
  });
}

interface DriverResponse {
  readonly state?: { readonly v: unknown };
}

interface RecordedEvent {
  readonly args: { readonly v: unknown };
  readonly state: { readonly v: unknown };
}
