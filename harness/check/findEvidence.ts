import path from "node:path";
import { avoiding } from "../spec/properties/avoidance.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import type { TlcSession } from "../tlc/job.ts";
import type { RequirementReport } from "./checkReport.ts";
import { decideRuns, type FinalTrace } from "./decide/decide.ts";
import type { TraceOutcome, ValidatedTrace, VerdictStore } from "./decide/traceOutcome.ts";
import type { ValidationResult } from "./decide/validationResult.ts";
import type { RunSession } from "./validateTraces.ts";
import type { RunStore } from "./runStore.ts";

// A conforming run is evidence for a name in `mustReach` if every behaviour that matches the run reaches it. The
// witness alone does not show that: which witness the search finds depends on heuristics and on file names.

export interface EvidenceSession extends TlcSession, Pick<RunSession, "search"> {
  /** Returns the cached verdicts for a restricted spec. */
  readonly verdictsFor?: (spec: DeclaredSpec) => VerdictStore | undefined;
}

/** The number of runs in the first search. Later searches take more, because one piece of evidence is enough. */
const FIRST_SEARCH_RUNS = 16;

/** Adds to a result, which must have all its doubts, which of its runs reach the names in `mustReach`. */
export const withEvidence = async (
  result: ValidationResult,
  runs: RunStore,
  spec: DeclaredSpec,
  { verdictsFor, ...session }: EvidenceSession,
): Promise<ValidationResult> => {
  if (runs.isLive) return withLoggedEvidence(result, spec);
  const candidates = candidatesIn(result);
  let tlcRuns = result.report.tlc.runs;
  let searchCount = 0;
  const search = async (name: string): Promise<RequirementReport> => {
    const restricted = avoiding(name, spec);
    const options = { ...session, verdicts: verdictsFor?.(restricted), reasons: "conforms" } as const;
    let undecided: string | undefined;
    // A search covers all runs of its inputs, so a log with many runs needs only one.
    const reports = new Map<string, TraceOutcome["report"]>();
    let error: string | undefined;
    for (let from = 0, to = FIRST_SEARCH_RUNS; from < candidates.length; from = to, to *= 8) {
      const searched = candidates.slice(from, to);
      const unknown = searched.filter(({ file }) => !reports.has(file));
      if (unknown.length > 0) {
        session.progress(`looking for a run that reaches ${name}`);
        const runDir = path.join(session.runDir, `must-reach-${(searchCount += 1)}`);
        const { traces, report } = await runs.validateAgain(unknown, restricted, { ...options, runDir });
        tlcRuns += report.tlc.runs;
        error = report.errors[0]?.message;
        for (const { file, outcome } of traces) reports.set(file, outcome.report);
      }
      for (const { file } of searched) {
        const { verdict, reason = error } = reports.get(file) ?? {};
        if (verdict === "diverges") return { name, reachedBy: file };
        if (verdict !== "conforms")
          undecided ??= `the search of ${file} did not finish (${reason ?? "no result"})`;
      }
    }
    return { name, reachedBy: null, ...(undecided !== undefined && { undecided }) };
  };
  const isComposed = spec.declarations.compose.size > 0;
  // Where operations are not counted, only the last event can be indeterminate, since no other may overlap it.
  const maxIndeterminate = ({ outcome }: ValidatedTrace): number =>
    isComposed ? Infinity : (outcome.report.unanswered ?? 1);
  const mustReach: RequirementReport[] = [];
  for (const name of spec.declarations.mustReach ?? [])
    mustReach.push(findLoggedAction(name, candidates, maxIndeterminate) ?? (await search(name)));
  return { ...result, report: { ...result.report, mustReach, tlc: { ...result.report.tlc, runs: tlcRuns } } };
};

/** Like `withEvidence`, for live checking, which keeps too few events to search them again. */
const withLoggedEvidence = (result: ValidationResult, spec: DeclaredSpec): ValidationResult => {
  const undecided = "--follow recognizes only actions that events name, so check the log again without it";
  const mustReach = spec.declarations.mustReach?.map(
    (name) =>
      findLoggedAction(name, candidatesIn(result), () => Infinity) ?? { name, reachedBy: null, undecided },
  );
  return { ...result, report: { ...result.report, ...(mustReach && { mustReach }) } };
};

const candidatesIn = (result: ValidationResult): readonly FinalTrace[] =>
  decideRuns(result).traces.filter(
    ({ outcome }) => outcome.report.verdict === "conforms" && !outcome.expected,
  );

/**
 * Finds a run with an event that names the action, which needs no search. An indeterminate operation may not have
 * happened, so the action must occur more often than such operations do.
 */
const findLoggedAction = (
  name: string,
  candidates: readonly FinalTrace[],
  maxIndeterminate: (trace: ValidatedTrace) => number,
): RequirementReport | undefined => {
  const evidence = candidates.find((trace) => {
    const { actions, facts } = trace.outcome;
    return (actions[name]?.matched ?? 0) > (facts.operations === 0 ? 0 : maxIndeterminate(trace));
  });
  return evidence && { name, reachedBy: evidence.file };
};
