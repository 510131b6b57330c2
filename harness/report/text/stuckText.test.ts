import { expect, test } from "vitest";
import type { StuckReport } from "../../check/checkReport.ts";
import { formatTrace } from "./checkText.ts";

test("a stopped search lists each log's next line as provisional, and advice for each multiplier", () => {
  const step = { action: "Enter", args: {}, why: [] };
  const stuck: StuckReport = {
    next: [
      {
        ...step,
        file: "a.log",
        line: 1,
        why: [{ kind: "disabled", action: "Enter", message: "it is closed" }],
      },
      { ...step, file: "b.log", line: 2 },
      { ...step, file: "c.log", line: 3, after: { file: "a.log", line: 1 } },
    ],
    states: 2000,
    multipliers: [
      { kind: "silent", states: 1500, action: "Note", repair: "Log it." },
      { kind: "late", states: 400, action: "Open", file: "b.log", line: 1, repair: "Lower late." },
    ],
  };
  const report = { file: "run", verdict: "inconclusive", events: 9, matched: 3, stuck } as const;
  expect(formatTrace(report, { verbose: false }).slice(1)).toEqual([
    expect.stringContaining("provisional"),
    "    a.log:1: Enter did not match",
    "      it is closed",
    "    b.log:2: Enter was next",
    "    c.log:3: Enter must wait for a.log:1",
    "  what multiplied its 2,000 states:",
    "    75% silent steps of Note",
    "      try: Log it.",
    "    20% positions of late events, such as Open at b.log:1",
    "      try: Lower late.",
  ]);
});
