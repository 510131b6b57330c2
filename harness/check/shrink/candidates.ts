import { QUOTED } from "../../../traces/format/jsonValue.ts";
import path from "node:path";
import type { TraceEvent, TraceHeader } from "../../../traces/format/traceTypes.ts";
import {
  firstSeqAfter,
  joinLeadIn,
  splitLeadIn,
  type LeadIn,
  type ValidatedPart,
} from "../assemble/leadIn.ts";
import type { CostMeter } from "../decide/validationResult.ts";
import { decide } from "../decide/decide.ts";
import type { RunInput } from "../read/run.ts";
import { validateTraces, type RunSession } from "../validateTraces.ts";
import type { CheckReport, Divergence, DivergenceReason } from "../checkReport.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { decodeTrace } from "../../../traces/format/decode.ts";
import { encodeTrace } from "../../../traces/format/encode.ts";
import { isTraceEvent } from "../../../traces/format/validateLine.ts";
import { variablesOfPaths } from "../../spec/values/value.ts";

/** A trace that diverges at its last event for the same reason as the original. */
export interface DivergingTrace {
  readonly trace: ValidatedPart;
  readonly divergence: Divergence;
}

export type CandidateResult = DivergingTrace | "notReproduced" | "ambiguous" | "unknown";

export interface Candidate {
  readonly header: TraceHeader;
  readonly events: readonly TraceEvent[];
}

/**
 * Validates a batch of candidates. Each result is the diverging trace if the candidate diverges for the same
 * reason, `notReproduced` if it does not, `ambiguous` if too many states match before its last event, or `unknown` if
 * there was no verdict within the limits, which default to those of the session.
 */
export type CandidateValidator = (
  candidates: readonly Candidate[],
  limits?: ShrinkLimits,
) => Promise<readonly CandidateResult[]>;

export interface ShrinkSession extends RunSession {
  /** The totals over all checks. */
  readonly total: CostMeter;
}

/** Validates runs in a subdirectory of the session's run directory. */
export const validateInDirectory = async (
  directory: string,
  runs: readonly RunInput[],
  spec: DeclaredSpec,
  { total, ...session }: ShrinkSession,
): Promise<CheckReport> => {
  const runDir = path.join(session.runDir, directory);
  const report = decide(
    await validateTraces(runs, spec, { ...session, runDir, includeLikelyCauses: false }),
    { ofVariants: true },
  );
  total.runs += report.tlc.runs;
  return report;
};

/** The timeout for each TLC run, and the signal that aborts all of them. */
export type ShrinkLimits = Pick<RunSession, "timeoutSeconds" | "signal">;

/**
 * The maximum number of states that may match the events before the last one. A trace that allows more states
 * may be shorter, but it no longer shows what went wrong. The limit is raised to the original trace's number
 * of states if that is higher.
 */
const MAX_FRONTIER_STATES = 8;

/** Up to this number of states, a candidate that has too many is still explained, to tell whether it loses the reason. */
const MAX_EXPLAINED_STATES = 50;

/** Creates a validator that runs the checker once per round. `target` is the divergence to preserve. */
export const createCandidateValidator = (
  target: Divergence,
  spec: DeclaredSpec,
  session: ShrinkSession,
  leadIn?: LeadIn,
): CandidateValidator => {
  let rounds = 0;
  return async (candidates, limits) => {
    const traces = await Promise.all(
      candidates.map((candidate, index) => toTrace(`candidate-${index + 1}`, candidate, leadIn)),
    );
    const validTraces = traces.filter((trace) => trace !== null).map(joinLeadIn);
    if (validTraces.length === 0) return candidates.map(() => "notReproduced");
    rounds += 1;
    const report = await validateInDirectory(`round-${rounds}`, validTraces, spec, {
      ...session,
      ...limits,
      reasons: "eventOnly",
      // The reason matters only for a candidate that diverges at its last event.
      explains: ({ trace, matched, frontier }) =>
        trace.events[Math.max(0, matched)]?.line === trace.events.at(-1)?.line &&
        isExplained(frontier?.count ?? 0, target),
    });
    const reports = new Map(report.traces.map((traceReport) => [traceReport.file, traceReport]));
    return traces.map((trace): CandidateResult => {
      if (trace === null) return "notReproduced";
      const { verdict = "inconclusive", divergence, matched } = reports.get(trace.file) ?? {};
      // A trace that starts mid-run is inconclusive even if all its events match.
      if (leadIn !== undefined && matched === trace.events.length) return "notReproduced";
      if (divergence === undefined) return verdict === "inconclusive" ? "unknown" : "notReproduced";
      if (lengthUpTo({ trace, divergence }) !== trace.events.length) return "notReproduced";
      return findObjection(divergence, target) ?? { trace, divergence };
    });
  };
};

const isExplained = (states: number, target: Divergence): boolean =>
  states <= Math.max(MAX_EXPLAINED_STATES, target.frontierStates);

/** Returns why a candidate that diverges at its last event cannot replace the original, or null if it can. */
export const findObjection = (
  divergence: Divergence,
  target: Divergence,
): Exclude<CandidateResult, DivergingTrace> | null => {
  const { frontierStates } = divergence;
  if (isExplained(frontierStates, target) && !hasSameReason(divergence, target)) return "notReproduced";
  if (frontierStates > Math.max(MAX_FRONTIER_STATES, target.frontierStates)) return "ambiguous";
  return hasUnlistedStates(divergence) && !hasUnlistedStates(target) ? "unknown" : null;
};

export const hasUnlistedStates = ({ incomplete = [] }: Divergence): boolean =>
  incomplete.some(({ what }) => what === "states");

/**
 * Returns whether two traces diverge for the same reason. The events must have the same action, and their
 * first reasons must be the same conjunct, the same part of the state (ignoring indexes), the same property,
 * or the same kind of failure. A variable must differ at the same assignment, if both are known.
 */
export const hasSameReason = (left: Divergence, right: Divergence): boolean =>
  left.action === right.action &&
  reasonKey(left.why[0]) === reasonKey(right.why[0]) &&
  haveSameAssignment(left, right);

const haveSameAssignment = (...divergences: readonly Divergence[]): boolean => {
  const keys = divergences.flatMap(({ why: [reason], assignments = [] }) => {
    const names = reason?.kind === "state" ? variablesOfPaths([reason.path]) : [];
    return assignments
      .filter(({ variable }) => names.includes(variable))
      .map(({ at, calls }) => JSON.stringify([at, calls]));
  });
  return new Set(keys).size <= 1;
};

/** Returns a key that is equal for equal reasons. */
const reasonKey = (reason: DivergenceReason | undefined): string => {
  if (reason === undefined) return "none";
  switch (reason.kind) {
    case "guard":
      // The key includes the text in order to distinguish a condition from its negation at the same location.
      return `guard ${reason.at.module}:${reason.at.line}:${reason.at.column} ${reason.conjunct} ${JSON.stringify(reason.calls ?? [])}`;
    case "state":
      return `state ${pathPattern(reason.path)}`;
    case "law":
      return `law ${reason.name}`;
    case "disabled":
      return `disabled ${reason.action}`;
    case "evaluation":
      return "evaluation";
  }
};

/**
 * Removes the indexes from a path, so that `box[<<"a", "]">>].term` becomes `box[].term`. Paths that differ
 * only in their indexes refer to the same kind of location.
 */
export const pathPattern = (path: string): string => {
  let pattern = "";
  let depth = 0;
  for (const [token] of path.matchAll(new RegExp(`${QUOTED}|[^]`, "g"))) {
    if (token === "]") depth -= 1;
    if (depth === 0) pattern += token;
    if (token === "[") depth += 1;
  }
  return pattern;
};

/**
 * Converts a candidate to a trace with renumbered events. Returns null if the result is not valid in the
 * trace format.
 */
const toTrace = async (
  file: string,
  { header, events }: Candidate,
  leadIn: LeadIn | undefined,
): Promise<ValidatedPart | null> => {
  const { length } = events;
  const numberedEvents = events.map((event, index) => ({
    line: index + 2,
    event: { ...event, seq: firstSeqAfter(leadIn) + index },
  }));
  if (length === 0 || !numberedEvents.every(({ event }) => isTraceEvent(event))) return null;
  // A negative trace names the event that must be rejected, which is now the last event.
  const expectation = header.expect && { expect: { ...header.expect, line: length + 1, seq: length } };
  const text = encodeTrace(
    joinLeadIn({ file, header: { ...header, ...expectation }, events: numberedEvents, leadIn }),
  );
  const decoded = await decodeTrace(file, text);
  return decoded.ok ? splitLeadIn(decoded.value) : null;
};

/** Counts the events up to the diverging one. Event 0 means that no initial state matches. */
const lengthUpTo = ({ trace, divergence }: DivergingTrace): number =>
  Math.max(0, divergence.event - firstSeqAfter(trace.leadIn)) + 1;

/** Drops the events after the divergence. They cannot contribute to it, because TLC never evaluated them. */
export const truncateAtDivergence = async ({
  trace,
  divergence,
}: DivergingTrace): Promise<DivergingTrace> => {
  const { header, events } = toCandidate({ trace });
  const prefix = await toTrace(
    trace.file,
    {
      header,
      events: events.slice(0, lengthUpTo({ trace, divergence })),
    },
    trace.leadIn,
  );
  if (prefix === null) throw new Error("a prefix of a valid trace is not a valid trace");
  return { trace: prefix, divergence };
};

export const toCandidate = ({ trace: { header, events } }: Pick<DivergingTrace, "trace">): Candidate => ({
  header,
  events: events.map(({ event }) => event),
});

export const isAborted = ({ signal }: ShrinkLimits): boolean => signal?.aborted === true;
