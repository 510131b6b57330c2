import { expect, it } from "vitest";
import type { PathReport } from "../../replay/pathText.ts";
import { formatPathOutcome, formatPathReport } from "./pathText.ts";

it("starts the report of a path with its first difference", () => {
  const why = [{ kind: "state", path: "n", expected: "1", logged: "2" }];
  const leaves = [{ path: "other", model: "0", implementation: "0" }];
  const report = {
    verdict: "diverges",
    left: 0,
    failures: [{ step: 1, why }],
    steps: [
      { label: null, outcome: "same", excuse: null, why: [], leaves },
      { label: "Up", outcome: "different", excuse: null, why, leaves },
    ],
  } as unknown as PathReport;
  const outcome = formatPathOutcome(report).trimEnd();
  expect(outcome).toMatch(/^diverges: a path of 1 step\n1\. Up {2}DIFFERS\n +n: .*1.*2$/);
  expect(formatPathReport(report)).toContain(`${outcome}\nall steps:\ninitial state`);
});
