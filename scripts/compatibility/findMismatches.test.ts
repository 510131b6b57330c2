import { expect, test } from "vitest";
import { findMismatches, type Outcome } from "./findMismatches.ts";

const outcome: Outcome = {
  exitCode: 0,
  stdout: '{"traces":[{"file":"a.log","matched":3}],"cause":null}\n',
  stderr: "",
  readFile: (name) => (name === "report.xml" ? "<testsuites>" : null),
};

test("accepts further keys, types, patterns and several documents", () => {
  const json = { traces: [{ file: /log$/ }], "traces.0.matched": Number, cause: null };
  expect(findMismatches({ json, out: [/a\.log/], files: { "report.xml": /suites/ } }, outcome)).toEqual([]);
  const stdout = outcome.stdout.repeat(2);
  expect(findMismatches({ json: { "1.traces.length": 1 } }, { ...outcome, stdout })).toEqual([]);
});

test.each([
  [{ exit: 1 }, "exit code 0 instead of 1"],
  [{ out: [/b\.log/] }, "the output does not match /b\\.log/"],
  [{ files: { "report.xml": /failure/ } }, "report.xml does not match /failure/"],
  [{ files: { "other.xml": /./ } }, "other.xml is missing"],
  [{ json: { "traces.0.matched": 4 } }, "traces.0.matched is 3 instead of 4"],
  [{ json: { "traces.0.matched": String } }, 'is 3 instead of "String"'],
  [{ json: { "traces.0.file": /^b/ } }, 'instead of "/^b/"'],
  [{ json: { traces: [] } }, "instead of []"],
  [{ json: { traces: [{ matched: 4 }] } }, 'instead of [{"matched":4}]'],
  [{ json: { cause: Object } }, "cause is null"],
  [{ json: { "verdict.kind": null } }, "verdict.kind is undefined"],
])("reports a mismatch for %o", (expectations, message) => {
  expect(findMismatches(expectations, outcome)).toEqual([expect.stringContaining(message)]);
});

test("reports output that is not JSON", () => {
  expect(findMismatches({ json: { cause: null } }, { ...outcome, stdout: "conforms" })).toEqual([
    "the output is not JSON",
  ]);
});

test("reports all errors of a command, because a later one may name the cause", () => {
  const errors = [
    { code: "INC063", message: "no event" },
    { code: "INC063", message: "fetch failed" },
  ];
  expect(findMismatches({}, { ...outcome, exitCode: 2, stdout: JSON.stringify({ errors }) })).toEqual([
    "exit code 2 instead of 0: INC063 no event; INC063 fetch failed",
  ]);
});
