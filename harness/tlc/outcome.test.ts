import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { exitCode } from "../common/verdict.ts";
import { parseStatistics } from "./statistics.ts";
import { classifyRun, type TlcOutcome } from "./outcome.ts";
import { createOutputRouter } from "./output.ts";
import type { TlcRun } from "./run.ts";

const FIXTURES = path.join(import.meta.dirname, "fixtures");

const runOf = (text: string, overrides: Partial<TlcRun> = {}): TlcRun => {
  const router = createOutputRouter();
  router.push(Buffer.from(text));
  router.end();
  return {
    command: ["java", "-Xmx256m"],
    status: 0,
    ended: "finished",
    durationMs: 1500,
    outFile: "tlc.out",
    messages: router.messages(),
    sanyText: router.sanyText(),
    stderrTail: "",
    module: "/specs/Counter.tla",
    config: "/specs/Counter.cfg",
    ...overrides,
  };
};

const fixture = (name: string): string => readFileSync(path.join(FIXTURES, `${name}.out`), "utf8");

type Expected = Readonly<Record<string, unknown>>;
const violated = (what: string, name: string, states: number): Expected => ({
  kind: "violated",
  what,
  name,
  states,
});
const evaluation = (line: number | undefined, states: number): Expected => ({
  kind: "evaluation",
  line,
  states,
});
const input = (code: string, file: string, line?: number): Expected => ({
  kind: "inputError",
  code,
  file,
  line,
});

/** The JVM's exit status and the expected outcome for each recorded output. */
const OUTPUTS: Readonly<Record<string, readonly [status: number, expected: Expected]>> = {
  "Counter.ok": [0, { kind: "finished" }],
  // TLC ignores constants that the spec does not declare. The checks in harness/spec report them instead.
  "Counter.undeclaredConstant": [0, { kind: "finished" }],
  "Counter.variableAssigned": [0, { kind: "finished" }],
  "Odd.vacuous": [0, { kind: "finished" }],
  Prints: [0, { kind: "finished" }],
  "Counter.invariant": [12, violated("invariant", "Small", 3)],
  "Counter.initialViolated": [12, violated("invariant", "Never", 1)],
  "Counter.action": [13, violated("property", "Grows", 5)],
  "Counter.initialBox": [13, violated("property", "Never", 1)],
  "Counter.initialProperty": [
    13,
    violated("property", "line 52, col 32 to line 52, col 40 of module Counter", 1),
  ],
  "Counter.lasso": [13, violated("property", "property", 4)],
  "Counter.stuttering": [13, violated("property", "property", 1)],
  "Counter.deadlock": [11, violated("deadlock", "deadlock", 4)],
  "Counter.assumption": [10, violated("assumption", "line 6, col 8 to line 6, col 17 of module Counter", 0)],
  "Counter.namedAssumption": [
    10,
    violated("assumption", "line 5, col 27 to line 5, col 35 of module Counter", 0),
  ],
  "Counter.assert": [76, violated("assertion", "Asserted", 3)],
  "Counter.assertStep": [14, violated("assertion", "assertion", 2)],
  "Counter.invariantEvaluation": [76, evaluation(undefined, 3)],
  "Counter.actionEvaluation": [75, evaluation(53, 1)],
  "Counter.actionPropertyEvaluation": [255, evaluation(45, 3)],
  "Counter.boxEvaluation": [76, evaluation(undefined, 2)],
  "Counter.livenessEvaluation": [255, evaluation(undefined, 0)],
  "Counter.assumptionEvaluation": [10, evaluation(7, 0)],
  "Counter.initialIncomplete": [255, evaluation(undefined, 1)],
  "Counter.nextIncomplete": [75, evaluation(undefined, 2)],
  "Odd.recursion": [75, evaluation(undefined, 0)],
  "Odd.overflow": [255, evaluation(11, 1)],
  "Odd.unbounded": [75, evaluation(12, 1)],
  "Odd.comparison": [75, evaluation(13, 1)],
  "Odd.constraint": [75, evaluation(15, 1)],
  "Counter.syntax": [255, input("CFG032", "/specs/Counter.cfg", 2)],
  "Counter.twice": [255, input("CFG032", "/specs/Counter.cfg", 3)],
  "Counter.badKeyword": [255, input("CFG032", "/specs/Counter.cfg", 3)],
  "Counter.missingConstant": [151, input("CFG033", "/specs/Counter.cfg")],
  "Counter.empty": [151, input("CFG033", "/specs/Counter.cfg")],
  "Counter.badSubstitution": [151, input("CFG034", "/specs/Counter.cfg")],
  "Counter.unknownInvariant": [151, input("CFG011", "/specs/Counter.cfg")],
  "Counter.unknownSpec": [151, input("CFG011", "/specs/Counter.cfg")],
  "Counter.noSpec": [151, input("CFG010", "/specs/Counter.cfg")],
  "Counter.invariantAction": [76, input("CFG037", "/specs/Counter.cfg")],
  BadSyntax: [150, input("SPC032", "/specs/BadSyntax.tla", 6)],
  BadPrecedence: [150, input("SPC032", "/specs/BadPrecedence.tla", 5)],
  BadString: [150, input("SPC033", "/specs/BadString.tla", 4)],
  BadMeaning: [150, input("SPC034", "/specs/BadMeaning.tla", 5)],
  BadInside: [150, input("SPC034", "/specs/BadMeaning.tla", 5)],
  BadLevel: [150, input("SPC034", "/specs/BadLevel.tla", 5)],
  BadImport: [150, input("SPC035", "/specs/BadImport.tla")],
  BadName: [150, input("SPC036", "/specs/BadName.tla")],
  BadText: [150, input("SPC037", "/specs/BadText.tla")],
};

/** Outputs of runs that were stopped externally, which cannot be detected from the output alone. */
const STOPPED = ["Endless.step", "Endless.hungry"];

const summarize = (outcome: TlcOutcome): Expected => {
  switch (outcome.kind) {
    case "finished":
      return { kind: "finished" };
    case "violated":
      return violated(outcome.violationKind, outcome.name, outcome.states.length);
    case "evaluation":
      return evaluation(outcome.locations.at(-1)?.line, outcome.states.length);
    case "inputError":
      return input(
        outcome.problems[0]?.code ?? "",
        outcome.problems[0]?.file ?? "",
        outcome.problems[0]?.line,
      );
    case "stopped":
      return { kind: "stopped", why: outcome.stopCause };
  }
};

describe("classifyRun on recorded outputs", () => {
  it("covers every recorded output", () => {
    const files = readdirSync(FIXTURES).filter((file) => file.endsWith(".out"));
    expect([...Object.keys(OUTPUTS), ...STOPPED].sort()).toEqual(
      files.map((file) => path.basename(file, ".out")).sort(),
    );
  });

  it.each(Object.entries(OUTPUTS))("%s", (name, [status, expected]) => {
    expect(summarize(classifyRun(runOf(fixture(name), { status })))).toEqual(expected);
  });

  it("accepts Windows line endings", () => {
    for (const [name, [status, expected]] of Object.entries(OUTPUTS)) {
      const text = fixture(name).replaceAll("\n", "\r\n");
      expect([name, summarize(classifyRun(runOf(text, { status })))]).toEqual([name, expected]);
    }
  });

  it("never reports success for truncated output or a nonzero exit status", () => {
    for (const name of Object.keys(OUTPUTS)) {
      const text = fixture(name);
      for (let length = 0; length < text.length - 24; length += 97) {
        expect(classifyRun(runOf(text.slice(0, length))).kind).not.toBe("finished");
      }
    }
    for (const status of [1, 12, 255, null]) {
      expect(classifyRun(runOf(fixture("Counter.ok"), { status }))).toMatchObject({
        kind: "stopped",
        stopCause: "unknown",
      });
    }
  });

  it("does not count a run as finished if TLC reported an error with an unknown code", () => {
    const error = "@!@!@STARTMSG 9999:1 @!@!@\nSomething new.\n@!@!@ENDMSG 9999 @!@!@\n";
    const outcome = classifyRun(runOf(fixture("Counter.ok") + error));
    expect(outcome).toMatchObject({ kind: "stopped", stopCause: "unknown" });
    expect(outcome.kind === "stopped" && outcome.message).toContain("Something new.");
  });

  it("reports a violation even if TLC was stopped afterward, but no other result of a stopped run", () => {
    expect(classifyRun(runOf(fixture("Counter.invariant"), { status: null, ended: "timeout" })).kind).toBe(
      "violated",
    );
    for (const ended of ["timeout", "killed", "aborted", "outOfMemory"] as const) {
      for (const name of ["Counter.ok", "Endless.step", "Endless.hungry", "Odd.overflow", "BadSyntax"]) {
        expect(classifyRun(runOf(fixture(name), { status: null, ended }))).toMatchObject({
          kind: "stopped",
          stopCause: ended,
        });
      }
    }
  });

  it("reports each semantic error once, with exit code 65", () => {
    const outcome = classifyRun(runOf(fixture("BadInside"), { status: 150 }));
    const problems = outcome.kind === "inputError" ? outcome.problems : [];
    expect(problems.map(({ line, column }) => [line, column])).toEqual([
      [5, 13],
      [6, 14],
      [6, 24],
      [7, 1],
    ]);
    expect(problems.every(({ repair }) => repair !== undefined)).toBe(true);
    expect(exitCode([], problems)).toBe(65);
  });

  it("returns the problems of a run that never started", () => {
    const problems = [{ code: "SPC001", message: "cannot be read" }];
    expect(classifyRun(runOf("", { status: null, problems }))).toEqual({ kind: "inputError", problems });
  });
});

describe("counterexamples", () => {
  const outcomeOf = (name: string, status: number) => {
    const outcome = classifyRun(runOf(fixture(name), { status }));
    if (outcome.kind !== "violated") throw new Error(outcome.kind);
    return outcome;
  };

  it("contain states with their actions and values", () => {
    const { states, lassoTo } = outcomeOf("Counter.action", 13);
    expect(states.map(({ action }) => action)).toEqual([null, "Up", "Up", "Up", "Down"]);
    expect(states[1]?.values).toEqual([
      ["count", "1"],
      [
        "note",
        '[text |-> "a /\\\\ \\"b\\"\\\\", seen |-> {0}, history |-> <<[step |-> 0, why |-> "up /\\\\ away"]>>]',
      ],
    ]);
    expect(lassoTo).toBeUndefined();
  });

  it("identify the state that a lasso loops back to", () => {
    expect(outcomeOf("Counter.lasso", 13).lassoTo).toBe(1);
    expect(outcomeOf("Counter.stuttering", 13).lassoTo).toBe("stuttering");
  });

  it("take a violating initial state from the message text", () => {
    expect(outcomeOf("Counter.initialViolated", 12).states).toMatchObject([{ action: null }]);
    expect(outcomeOf("Counter.initialViolated", 12).states[0]?.values[0]).toEqual(["count", "0"]);
  });

  it("are parsed from the output of newer TLC versions, with interleaved progress messages", () => {
    const block = (code: string, ...lines: readonly string[]): string =>
      [`@!@!@STARTMSG ${code} @!@!@`, ...lines, `@!@!@ENDMSG ${code.split(":")[0] ?? ""} @!@!@`, ""].join(
        "\n",
      );
    const text =
      block("2116:1", "Temporal property Settles was violated.") +
      block("2264:1", "The following behavior constitutes a counter-example:") +
      block("2217:4", "1: <Init line 1, col 1 to line 1, col 2 of module M>", "x = 0") +
      block("2200:0", "Progress(3)") +
      block("2217:4", '2: <Move("a (b)", 2) line 3, col 1 to line 3, col 9 of module M>', "x = 1");
    const outcome = classifyRun(runOf(text, { status: 13 }));
    expect(outcome).toMatchObject({
      kind: "violated",
      name: "Settles",
      states: [{ action: null }, { action: "Move" }],
    });
  });

  it("contain only the first violation of a run with -continue", () => {
    const twoViolations = fixture("Counter.invariant") + fixture("Counter.action");
    expect(classifyRun(runOf(twoViolations, { status: 12 }))).toMatchObject({
      violationKind: "invariant",
      states: { length: 3 },
    });
  });
});

describe("evaluation errors", () => {
  const messageOf = (name: string): string => {
    const outcome = classifyRun(runOf(fixture(name), { status: 75 }));
    return outcome.kind === "evaluation" ? outcome.message : outcome.kind;
  };

  it("contain TLC's message without its boilerplate or the Java stack trace", () => {
    expect(messageOf("Odd.comparison")).toBe(
      'Attempted to check equality of integer 0 with non-integer:\n"a"',
    );
    expect(messageOf("Counter.invariantEvaluation")).toContain("The second argument of \\div is 0.");
    expect(messageOf("Odd.recursion")).toContain("StackOverflowError");
    expect(messageOf("Odd.recursion").length).toBeLessThan(200);
  });
});

describe("statistics of recorded outputs", () => {
  it("include counts, depth and actions of a complete search", () => {
    expect(parseStatistics(runOf(fixture("Counter.ok")))).toEqual({
      hasCoverage: true,
      initial: 1,
      generated: 5,
      distinct: 4,
      queue: 0,
      depth: 4,
      durationMs: 1500,
      actions: {
        Up: { generated: 3, distinct: 3 },
        Down: { generated: 1, distinct: 0 },
        Jump: { generated: 0, distinct: 0 },
      },
    });
  });

  it("are zero for an empty state space", () => {
    expect(parseStatistics(runOf(fixture("Odd.vacuous")))).toMatchObject({
      initial: 0,
      generated: 0,
      distinct: 0,
    });
  });
});

describe("output printed by the spec", () => {
  it("is delivered in order, one value per line", () => {
    const router = createOutputRouter();
    const lines = [...router.push(Buffer.from(fixture("Prints"))), ...router.end()];
    expect(lines).toHaveLength(10);
    expect(lines[0]).toBe('"in an assumption"');
    expect(lines[1]).toMatch(/^\[ alpha \|-> \{1, 2, 3\}, beta \|-> << .*STARTMSG 2193:0 .* 10000>> \]$/);
    expect(lines.slice(3, 6)).toEqual(['"héllo → ü"', "17", '<<"print", 0>>  TRUE']);
  });

  it("omits a line that was truncated when TLC was killed", () => {
    const router = createOutputRouter();
    const output = fixture("Endless.step");
    const truncated = output.slice(0, output.lastIndexOf("<<") + 12);
    const lines = [...router.push(Buffer.from(truncated)), ...router.end()];
    expect(lines.length).toBeGreaterThan(3);
    expect(lines.at(-1)).toMatch(/^<<"step", \d+000>>$/);
  });
});
