import type { CheckReport, TraceReport } from "../../check/checkReport.ts";
import { MANY_RUNS, selectShownRuns } from "../../check/decide/shownRuns.ts";
import type { Verdict } from "../../common/verdict.ts";
import type { Case } from "../cases/case.ts";
import type { PageData } from "./pageData.ts";

export interface CaseSelection extends Pick<PageData, "unlisted" | "unlistedCauses"> {
  readonly cases: readonly Case[];
  /** The number of omitted cases with the same cause, by its example. */
  readonly unlistedDuplicates: ReadonlyMap<Case, number>;
  /** Returns the case that represents the cause of another case. */
  readonly exampleOf: (testCase: Case) => Case | undefined;
}

/** The example of a suite may itself repeat the example of another suite. */
const createExampleLookup = (cases: readonly Case[]): CaseSelection["exampleOf"] => {
  const byName = new Map(cases.map((testCase) => [`${testCase.suite}\n${testCase.name}`, testCase]));
  const originalOf = ({ suite, duplicateSuite = suite, duplicateOf }: Case): Case | undefined =>
    duplicateOf === undefined ? undefined : byName.get(`${duplicateSuite}\n${duplicateOf}`);
  return (testCase) => {
    const example = originalOf(testCase);
    return example && (originalOf(example) ?? example);
  };
};

/** Selects the cases that a page lists, which is all of them unless a check has many runs, and counts the others. */
export const selectCases = (allCases: readonly Case[], checks: readonly CheckReport[]): CaseSelection => {
  const hidden = new Set<TraceReport>();
  for (const check of checks.filter(({ traces }) => traces.length > MANY_RUNS)) {
    const shown = selectShownRuns(check.traces, check.causes);
    for (const trace of check.traces) if (!shown.has(trace.file)) hidden.add(trace);
  }
  const cases: Case[] = [];
  const unlisted: Record<string, Partial<Record<Verdict, number>>> = {};
  const unlistedDuplicates = new Map<Case, number>();
  const exampleOf = createExampleLookup(allCases);
  let unlistedCauses = 0;
  for (const testCase of allCases) {
    const { subject, suite, verdict } = testCase;
    if (subject?.kind !== "trace" || !hidden.has(subject.trace)) {
      cases.push(testCase);
      continue;
    }
    const counts = (unlisted[suite] ??= {});
    counts[verdict] = (counts[verdict] ?? 0) + 1;
    const example = exampleOf(testCase);
    if (example !== undefined) unlistedDuplicates.set(example, (unlistedDuplicates.get(example) ?? 0) + 1);
    else if (verdict !== "conforms") unlistedCauses += 1;
  }
  return { cases, unlistedDuplicates, exampleOf, ...(hidden.size > 0 && { unlisted, unlistedCauses }) };
};
