import path from "node:path";

/** The numbers of passed and failed tests in a vitest JSON report. */
export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
}

/**
 * Counts the tests in a report. A file that failed to load counts as one failure, and so does a run that
 * failed without a failed test. Throws if the report has another format.
 */
export const testCounts = (report: unknown): TestCounts => {
  if (!isReport(report)) throw new TypeError("this is not a vitest JSON report");
  const unloadedFiles = report.testResults.filter(
    ({ status, assertionResults }) => status === "failed" && assertionResults.length === 0,
  );
  const failed = report.numFailedTests + unloadedFiles.length;
  return { passed: report.numPassedTests, failed: report.success ? failed : Math.max(failed, 1) };
};

/**
 * Returns a line for each failed test, and for each file that failed without one. CI output is long and often
 * truncated, so failures are repeated at the end.
 */
export const failedTests = (report: unknown): readonly string[] =>
  !isReport(report)
    ? []
    : report.testResults.flatMap(({ name = "", status, assertionResults }) => {
        const failed = assertionResults.filter((test) => test.status === "failed");
        const tests = failed.map(({ fullName = "" }) => `failed: ${name}: ${fullName}`);
        return tests.length === 0 && status === "failed" ? [`failed: ${name}`] : tests;
      });

const SLOWEST_COUNT = 20;

/** Returns a line for each of the slowest files, with the duration of its tests and its path from `root`. */
export const slowestFiles = (report: unknown, root: string): readonly string[] =>
  (isReport(report) ? report.testResults : [])
    .map(({ name = "", startTime = 0, endTime = 0 }) => ({ name, seconds: (endTime - startTime) / 1000 }))
    .toSorted((left, right) => right.seconds - left.seconds)
    .slice(0, SLOWEST_COUNT)
    .map(({ name, seconds }) => `slowest: ${seconds.toFixed(1).padStart(6)} s  ${path.relative(root, name)}`);

/** Formats the last line of the CI output. */
export const countsLine = ({ passed, failed }: TestCounts): string => `${passed} passed, ${failed} failed`;

interface VitestReport {
  readonly success: boolean;
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly testResults: readonly {
    readonly name?: string;
    readonly status: string;
    readonly startTime?: number;
    readonly endTime?: number;
    readonly assertionResults: readonly { readonly status?: string; readonly fullName?: string }[];
  }[];
}

const isReport = (value: unknown): value is VitestReport =>
  isObject(value) &&
  typeof value["success"] === "boolean" &&
  typeof value["numPassedTests"] === "number" &&
  typeof value["numFailedTests"] === "number" &&
  Array.isArray(value["testResults"]) &&
  value["testResults"].every(
    (result) =>
      isObject(result) && typeof result["status"] === "string" && Array.isArray(result["assertionResults"]),
  );

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;
