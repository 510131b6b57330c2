import { expect, test } from "vitest";
import { countsLine, failedTests, slowestFiles, testCounts } from "./testCounts.ts";

const passedFile = { status: "passed", assertionResults: [{ status: "passed" }] };
const unloadableFile = { status: "failed", assertionResults: [] };

test("uses the counts that vitest reports", () => {
  const report = {
    success: false,
    numPassedTests: 12,
    numFailedTests: 1,
    numPendingTests: 3,
    testResults: [passedFile],
  };
  expect(countsLine(testCounts(report))).toBe("12 passed, 1 failed");
});

test("counts a test file that fails to load as a failure, although it has no tests", () => {
  const report = {
    success: false,
    numPassedTests: 1,
    numFailedTests: 0,
    testResults: [passedFile, unloadableFile],
  };
  expect(testCounts(report)).toEqual({ passed: 1, failed: 1 });
});

test("lists the failed files and tests", () => {
  const tests = [
    { status: "passed", fullName: "adds" },
    { status: "failed", fullName: "a list is sorted" },
  ];
  const testResults = [
    passedFile,
    { ...unloadableFile, name: "b.ts" },
    { name: "a.ts", status: "failed", assertionResults: tests },
  ];
  const report = { success: false, numPassedTests: 2, numFailedTests: 1, testResults };
  expect(failedTests(report)).toEqual(["failed: b.ts", "failed: a.ts: a list is sorted"]);
});

test("counts a run that fails before its first test as a failure", () => {
  const report = { success: false, numPassedTests: 0, numFailedTests: 0, testResults: [] };
  expect(countsLine(testCounts(report))).toBe("0 passed, 1 failed");
  expect(countsLine(testCounts({ ...report, success: true }))).toBe("0 passed, 0 failed");
});

test.each([
  null,
  {},
  { success: true, numPassedTests: 1, numFailedTests: 0 },
  { numPassedTests: 1, testResults: [] },
])("rejects the invalid report %j", (report) => {
  expect(() => testCounts(report)).toThrow(TypeError);
});

test("lists the 20 slowest files, the slowest first", () => {
  const testResults = Array.from({ length: 25 }, (_, index) => ({
    ...passedFile,
    name: `/repository/${index}.test.ts`,
    startTime: 7000,
    endTime: 7000 + index * 500,
  }));
  const lines = slowestFiles(
    { success: true, numPassedTests: 25, numFailedTests: 0, testResults },
    "/repository",
  );
  expect([lines.length, lines[0], lines.at(-1)]).toEqual([
    20,
    "slowest:   12.0 s  24.test.ts",
    "slowest:    2.5 s  5.test.ts",
  ]);
  expect(slowestFiles(null, "/repository")).toEqual([]);
});
