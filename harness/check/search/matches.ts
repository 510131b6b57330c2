import type { Answer } from "../../evaluator/answer.ts";
import type { EvaluatorSession } from "../../evaluator/pool.ts";
import { createLoggedValueReader, type EncodedValue } from "../../evaluator/values.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../../spec/generate/runModule.ts";
import type { EnabledAction } from "../checkReport.ts";
import type { Segment } from "../convert/composition.ts";
import { parseStep } from "./stepLabels.ts";
import { completeVocabulary } from "../matcher/vocabulary.ts";
import { RunEvents } from "./runEvents.ts";
import { searchFields } from "./searchInput.ts";
import { elementsOf, type State } from "./states.ts";
import { withTraceEvaluator, type TraceSession } from "./traceEvaluator.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";

// Asks the search for the states along a trace. A segment must have no `order`. Obligations are ignored.

/** A state after an event, or before the first event. */
export interface Match {
  readonly state: State;
  /** The steps since the previous event, including silent steps but no stuttering steps. */
  readonly steps: readonly EnabledAction[];
}

export interface MatchList {
  readonly matches: readonly Match[];
  /** If either of these is set, states may be missing. */
  readonly isTruncated: boolean;
  readonly error: EvaluationError | undefined;
}

/** The answer of Matches.java. Labels and states are indexes into `values`. */
interface EncodedMatches {
  readonly values: readonly EncodedValue[];
  readonly matches: readonly (readonly [labels: readonly number[], state: number])[];
  readonly isTruncated: boolean;
  readonly failure: EvaluationFailure | null;
}

/** A trace that logs only action names may match a million states. */
const MAX_STATES = 100;

export interface MatchLimits extends Pick<TraceSession, "timeoutSeconds"> {
  /** The time for listing further states after the first. */
  readonly listingMilliseconds?: number;
}

const LISTING_MILLISECONDS = 10_000;

/** Returns a session in which one loaded module answers requests about these segments, and about the earlier ones. */
export const withVocabularyOf = <Session extends EvaluatorSession & Pick<TraceSession, "vocabulary">>(
  segments: readonly Segment[],
  spec: DeclaredSpec,
  session: Session,
): Session & TraceSession => ({
  ...session,
  vocabulary: completeVocabulary(segments, spec, session.vocabulary),
});

/**
 * Lists the states after the first `position` events of a segment. The later events only decide which state comes
 * first: one from which the most of them match.
 */
export const findMatchingStates = (
  segment: Segment,
  position: number,
  spec: DeclaredSpec,
  session: TraceSession & MatchLimits,
): Promise<Answer<MatchList>> => requestMatches({ method: "states", segment, position }, spec, session);

/** Returns the first state of a witness and its state after each event, or null if none is found. */
export const findPath = async (
  segment: Segment,
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<readonly Match[] | null> => {
  const answer = await requestMatches({ method: "path", segment, position: 0 }, spec, session);
  return answer.ok && answer.value.matches.length > 0 ? answer.value.matches : null;
};

interface MatchRequest {
  readonly method: "states" | "path";
  readonly segment: Segment;
  readonly position: number;
}

const requestMatches = async (
  request: MatchRequest,
  spec: DeclaredSpec,
  session: TraceSession & MatchLimits,
): Promise<Answer<MatchList>> => {
  const { segment } = request;
  const events = new RunEvents(segment, false);
  const runs = [{ segment, events, mode: "exhaustive", isEveryOrder: false } as const];
  const answer = await withTraceEvaluator([segment], spec, session, ({ evaluator, tables, batchFields }) =>
    evaluator.request<EncodedMatches>(request.method, {
      ...batchFields,
      ...searchFields({ runs, tables, firstPassBudget: 0, wantsStates: false }, spec),
      position: request.position,
      limit: MAX_STATES,
      listingMilliseconds: session.listingMilliseconds ?? LISTING_MILLISECONDS,
    }),
  );
  return answer.ok ? { ok: true, value: readMatches(answer.value, spec) } : answer;
};

const readMatches = (
  { values, matches, isTruncated, failure }: EncodedMatches,
  spec: DeclaredSpec,
): MatchList => {
  const valueAt = createLoggedValueReader(values);
  const occurrences = labelledOccurrences(spec);
  return {
    matches: matches.map(([labels, index]): Match => ({
      state: elementsOf(valueAt(index)),
      steps: labels.flatMap((label) => parseStep(valueAt(label), occurrences) ?? []),
    })),
    isTruncated,
    error: failure === null ? undefined : readEvaluationFailure(failure, spec),
  };
};
