import { expect, test } from "vitest";
import type { ProjectReport } from "./report.ts";
import { formatPassedTimelines } from "./runTimelines.ts";

const story = [
  { text: "legacy mode", at: [] },
  { text: "unknown warning", isWrong: true, at: [] },
];
const checked = (verdict: string) => ({ check: { verdict, traces: [{ file: "run-1", story }] } });
const [PROBLEMS, WHOLE] = ["run-1\n! unknown warning", "run-1\n  legacy mode\n! unknown warning"];

test.each([
  ["shares the run", checked("conforms"), PROBLEMS],
  ["declares no traces", { check: null, notDeclared: ["traces", "record"] }, PROBLEMS],
  ["got no run from its logs", { check: null, notDeclared: ["traces"] }, WHOLE],
])("the timeline of a pass, if another system %s", (_, other, expected) => {
  const projects = [checked("conforms"), other] as unknown as ProjectReport[];
  expect(formatPassedTimelines(projects, false)).toEqual([expected]);
  expect(formatPassedTimelines(projects, true)).toEqual([WHOLE]);
});

test("leaves the timeline of a failed check to its own report", () => {
  expect(formatPassedTimelines([checked("diverges")] as unknown as ProjectReport[], true)).toEqual([]);
});
