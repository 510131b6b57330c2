import type { CheckReport } from "../../check/checkReport.ts";
import { hasResults, type Report } from "../report.ts";
import { toDisplayed } from "../display.ts";

/** The number of further runs that a compact report names for each cause. */
const MAX_OTHERS = 10;

/** Returns a report whose size does not depend on the number of traces: it lists only the examples of the causes. */
export const toCompactReport = (report: Report): Report => {
  if (!hasResults(report)) return report;
  if (report.command === "run") {
    const targets = report.targets.map((target) => ({
      ...target,
      check: target.check && compact(target.check),
    }));
    return { ...report, targets };
  }
  if (report.command !== "check") return report;
  return "checks" in report ? { ...report, checks: report.checks.map(compact) } : compact(report);
};

const compact = <Check extends CheckReport>(check: Check): Check => {
  const { causes } = check;
  const examples = new Set(causes.map(({ example }) => example));
  return {
    ...check,
    causes: causes.map((cause) => ({ ...cause, others: cause.others.slice(0, MAX_OTHERS) })),
    traces: check.traces.filter(({ file }) => examples.has(file)),
  };
};

/** Returns the document that `--json` prints. */
export const toJsonDocument = (report: Report, isCompact: boolean): Report =>
  toDisplayed(isCompact ? toCompactReport(report) : report, { keepsLoggedValues: true });

/** The number of array elements that are converted at a time. */
const SLICE_LENGTH = 500;

/** In the report of `run`, the list of traces is at this depth. */
const MAX_LIST_DEPTH = 4;

/**
 * Yields the text of `JSON.stringify(value, null, 2)` in pieces, so that a long list never is one string. `escape`
 * receives complete JSON values.
 */
export function* jsonChunks(value: unknown, escape: (json: string) => string, depth = 0): Generator<string> {
  const indent = "  ".repeat(depth);
  const format = (part: unknown): string =>
    escape(JSON.stringify(part, null, 2)).replaceAll("\n", `\n${indent}`);
  if (!hasLongList(value, depth)) {
    yield format(value);
    return;
  }
  const isList = Array.isArray(value);
  let separator = isList ? "[" : "{";
  if (isList && value.length > SLICE_LENGTH)
    for (let start = 0; start < value.length; start += SLICE_LENGTH) {
      yield separator + format(value.slice(start, start + SLICE_LENGTH)).slice(1, -`\n${indent}]`.length);
      separator = ",";
    }
  else
    for (const [key, field] of Object.entries(value)) {
      if (field === undefined && !isList) continue;
      yield `${separator}\n${indent}  ${isList ? "" : `${format(key)}: `}`;
      yield* jsonChunks(field ?? null, escape, depth + 1);
      separator = ",";
    }
  yield `\n${indent}${isList ? "]" : "}"}`;
}

const hasLongList = (value: unknown, depth: number): value is object =>
  typeof value === "object" &&
  value !== null &&
  ((Array.isArray(value) && value.length > SLICE_LENGTH) ||
    (depth < MAX_LIST_DEPTH && Object.values(value).some((field) => hasLongList(field, depth + 1))));
