import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import {
  containsUnlistedSet,
  createLoggedValueReader,
  itemAt,
  type EncodedValue,
} from "../../evaluator/values.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { tryOrNull } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { toItf } from "../../spec/values/value.ts";
import type { Segment } from "../convert/composition.ts";
import { startEvents } from "../convert/loggedStart.ts";
import { mapKeepingDigits } from "../convert/values/mapValues.ts";
import type { State } from "../search/states.ts";
import { withTraceEvaluator } from "../search/traceEvaluator.ts";
import type { Candidate, DivergingTrace, ShrinkSession } from "./candidates.ts";

/** The timeout for the search. A longer search would cost more than it could save. */
const SEARCH_TIMEOUT_SECONDS = 30;

/** The number of states and evaluations that the search may keep for each MiB of TLC's heap. */
const BUDGET_PER_MIB = 1000;

/** The answer of ShortestPath.java. A step has the index of its action, and the variables as indexes into `values`. */
interface EncodedPath {
  readonly values: readonly EncodedValue[];
  readonly steps: readonly (readonly [action: number, state: readonly number[]])[] | null;
  /** Whether the search has tried every behaviour within the maximum length. */
  readonly isExhausted: boolean;
}

/**
 * Searches for a shorter path to a state in which the last event is known to be disallowed. In the returned
 * candidate, the preceding events are replaced by the states of that path, each with the name of its action.
 * Returns `none` if no shorter behaviour of the spec leads to such a state, and `unknown` if the search could
 * not try them all.
 */
export const findShorterPath = async (
  { trace, divergence }: DivergingTrace,
  spec: DeclaredSpec,
  session: ShrinkSession,
): Promise<Candidate | "none" | "unknown"> => {
  // The frontier has the logged values, which may differ from those that the spec sees.
  if (!mapKeepingDigits(trace, spec, "shrink").ok) return "unknown";
  // The search starts in Init.
  if (trace.leadIn !== undefined || startEvents(trace.events, spec).length > 0) return "unknown";
  const lastEvent = trace.events.at(-1)?.event;
  const targets = divergence.frontier
    .map((state) => parseState(state, spec))
    .filter((state) => state !== null);
  if (lastEvent === undefined || targets.length === 0 || trace.events.length < 2) return "none";
  const actions = [...new Set(leafOccurrences(spec).map(({ name }) => name))];
  // An event that has only an action matches every step of that action.
  const events = actions.map((action) => ({ line: 0, event: { seq: 0, action } }));
  const segment = { file: trace.file, header: trace.header, events, start: targets };
  const path = await requestPath(segment, trace.events.length - 2, spec, session);
  if (path?.steps == null)
    return path?.isExhausted === true && divergence.frontierStates === targets.length ? "none" : "unknown";
  const valueAt = createLoggedValueReader(path.values);
  if (path.steps.some(([, state]) => state.map(valueAt).some(containsUnlistedSet))) return "unknown";
  const steps = path.steps.map(([action, state]): TraceEvent => {
    const variables = spec.model.variables.map(
      ({ name }, index) => [name, toItf(valueAt(itemAt(state, index)))] as const,
    );
    return { seq: 1, action: itemAt(actions, action), state: Object.fromEntries(variables) };
  });
  return { header: trace.header, events: [...steps, lastEvent] };
};

/** The segment has the allowed steps as its events, and the targets as its start. Returns null without an answer. */
const requestPath = (
  segment: Segment,
  maxLength: number,
  spec: DeclaredSpec,
  session: ShrinkSession,
): Promise<EncodedPath | null> => {
  const timeoutSeconds = Math.min(SEARCH_TIMEOUT_SECONDS, session.timeoutSeconds ?? Infinity);
  const traceSession = { ...session, timeoutSeconds };
  return withTraceEvaluator([segment], spec, traceSession, async ({ evaluator, tables, batchFields }) => {
    session.total.runs += evaluator.runs;
    const answer = await evaluator.request<EncodedPath>("shortest", {
      ...batchFields,
      maxLength,
      budget: BUDGET_PER_MIB * session.memoryMiB,
      kinds: itemAt(tables.kinds, 0),
      targets: itemAt(tables.startStates, 0),
    });
    return answer.ok ? answer.value : null;
  });
};

/** Parses a state of the report. Returns null if a value cannot be parsed. */
const parseState = (texts: Readonly<Record<string, string>>, { model }: LoadedSpec): State | null => {
  const values = model.variables.map(({ name }) => tryOrNull(() => parseTlaValue(texts[name] ?? "")));
  return values.every((value) => value !== null) ? values : null;
};
