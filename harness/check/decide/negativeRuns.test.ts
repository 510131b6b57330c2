import path from "node:path";
import { describe, expect, it } from "vitest";
import { exitCode } from "../../common/verdict.ts";
import type { RequirementReport } from "../checkReport.ts";
import { EMPTY_STATS } from "../assemble/traceStats.ts";
import { combineResults, type ValidationResult } from "./validationResult.ts";
import { decide } from "./decide.ts";
import { withNegativeRuns, type NegativeRun } from "./negativeRuns.ts";

// Any existing files can stand for the logs, because they are not read.
const [A, B] = [path.resolve("package.json"), path.resolve("README.md")];

const resultOf = (reports: Readonly<Record<string, object>>, mustReach?: readonly RequirementReport[]) =>
  ({
    spec: { warnings: [], shape: { occurrences: [] }, model: { variables: [] } },
    traces: Object.entries(reports).map(([file, report]) => ({
      file,
      outcome: { report: { verdict: "conforms", ...report }, facts: EMPTY_STATS, actions: {}, circles: [] },
    })),
    report: { warnings: [], errors: [], tlc: { runs: 0 }, mustReach },
  }) as unknown as ValidationResult;

const divergesAt = (line: number, file?: string) => ({
  verdict: "diverges",
  divergence: { line, file, why: [] },
});

/** Returns whether each run meets its expectation, and the codes of the errors. */
const summarize = (...parameters: Parameters<typeof withNegativeRuns>) => {
  const { traces, errors } = decide(withNegativeRuns(...parameters));
  return [...traces.map(({ expected }) => expected?.met), ...errors.map(({ code }) => code)];
};

describe("withNegativeRuns", () => {
  it.each<[object, readonly unknown[]]>([
    [divergesAt(4), [true]],
    [divergesAt(5), [false]],
    [{ verdict: "inconclusive" }, [false]],
    [{}, [false, "VAC014"]],
  ])("compares %j with the expected line", (report, expected) => {
    const name = path.relative("", A);
    expect(summarize(resultOf({ [name]: report }), [{ file: A, line: 4 }], [name])).toEqual(expected);
  });

  it("rejects an entry whose log gives no run", () => {
    expect(summarize(resultOf({}), [{ file: A, line: 4 }], [A])).toEqual(["CFG096"]);
  });

  it("does not take the runs of another log whose name begins like the name of a run", () => {
    const other = `${A} (copy)`;
    const named = resultOf({ [A]: divergesAt(4), [`${other} (x)`]: {} });
    const traces = named.traces.map((trace) => (trace.file === A ? trace : { ...trace, input: other }));
    expect(summarize({ ...named, traces }, [{ file: A, line: 4 }], [A, other])).toEqual([true, undefined]);
  });

  it("compares the file in a merged run, and accepts any event that is blocked by the spec", () => {
    const waiting = [
      { file: B, line: 2 },
      { file: B, line: 3, after: { line: 4 } },
    ];
    const result = resultOf({ logs: { ...divergesAt(4, A), waiting } });
    const isMet = (file: string, line: number) =>
      summarize(result, [{ file, line }], [{ directory: "logs", files: [A, B] }])[0];
    expect([isMet(A, 4), isMet(B, 4), isMet(B, 2), isMet(B, 3)]).toEqual([true, false, true, false]);
  });

  it.each<[readonly Partial<NegativeRun>[], readonly unknown[]]>([
    [[{ run: "y" }], [undefined, true]],
    [[{}], [undefined, undefined, "CFG096"]],
    [[{ run: "z" }], [undefined, undefined, "CFG096"]],
    [
      [{ run: "y" }, { run: "y" }],
      [undefined, true, "CFG096"],
    ],
    [[{ file: `${A}.gone` }], [undefined, undefined, "CFG096"]],
    [[{ file: B }], [undefined, undefined]],
  ])("finds the run of each entry: %#", (entries, expected) => {
    const named = resultOf({ [`${A} (x)`]: {}, [`${A} (y)`]: divergesAt(4, A) });
    const result = { ...named, traces: named.traces.map((trace) => ({ ...trace, input: A })) };
    expect(
      summarize(
        result,
        entries.map((entry) => ({ file: A, line: 4, ...entry })),
        [A],
      ),
    ).toEqual(expected);
  });
});

describe("mustReach in a report", () => {
  const shardOf = (file: string, isEvidence: boolean) =>
    resultOf({ [file]: {} }, [{ name: "Conflict", reachedBy: isEvidence ? file : null }]);

  it("fails only if no shard has the evidence", () => {
    const outcomeOf = (...parameters: Parameters<typeof decide>) => {
      const { verdict, errors } = decide(...parameters);
      return [verdict, exitCode(["conforms"], errors)];
    };
    const merged = (isEvidence: boolean) =>
      combineResults([shardOf("a", false), shardOf("b", isEvidence)], ["a", "b"]);
    expect(outcomeOf(shardOf("a", false), { isShard: true })).toEqual(["conforms", 0]);
    expect(outcomeOf(merged(true))).toEqual(["conforms", 0]);
    expect(outcomeOf(merged(false))).toEqual(["inconclusive", 2]);
  });
});
