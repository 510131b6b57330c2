import { expect, it } from "vitest";
import type { Verdict } from "../../common/verdict.ts";
import { selectEmbeddedRuns } from "./embeddedRuns.ts";

const runsOf = (log: string, count: number, verdict: Verdict = "conforms") =>
  Array.from({ length: count }, (_, index) => ({
    file: `${log} (${verdict} ${index})`,
    verdict,
    events: 20,
  }));

it("embeds every trace file and all runs of a small log", () => {
  const runs = [
    { file: "long.ndjson", verdict: "conforms", events: 1_000_000 } as const,
    ...runsOf("a.log", 30),
  ];
  expect(selectEmbeddedRuns(runs, 5, new Set())).toEqual(runs);
});

it("embeds only the examples of the causes from a huge log", () => {
  const [conforming, diverging] = [runsOf("a.log", 5000), runsOf("a.log", 100, "diverges")];
  expect(selectEmbeddedRuns(conforming, 4, new Set())).toEqual([]);
  expect(selectEmbeddedRuns([...conforming, ...diverging], 4, new Set(["a.log (diverges 7)"]))).toEqual([
    diverging[7],
  ]);
});
