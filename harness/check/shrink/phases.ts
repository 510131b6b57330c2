import path from "node:path";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import {
  toCandidate,
  isAborted,
  type DivergingTrace,
  type Candidate,
  type CandidateValidator,
  type CandidateResult,
  type ShrinkLimits,
  type ShrinkSession,
} from "./candidates.ts";
import { applyRemovals, minimize, type Removal } from "./minimize.ts";
import { findShorterPaths, type ShorterPaths } from "./shorterPath.ts";
import { itemAt } from "../../evaluator/values.ts";
import { computeSemantics } from "../mutate/equivalence/semantics.ts";
import { statesAfterPrefix } from "../mutate/equivalence/equivalence.ts";
import { isPartialFunction, type ItfRecord, type ItfValue } from "../../../traces/format/itf.ts";
import { isList, isMap } from "../../../traces/format/jsonValue.ts";
import { isTraceEvent } from "../../../traces/format/validateLine.ts";
import { asList, type Pairs } from "../mutate/valueChanges.ts";
import type { CheckReport, Divergence } from "../checkReport.ts";

/** The context shared by all shrinking phases. */
export interface ShrinkContext {
  readonly best: BestTrace;
  readonly validate: CandidateValidator;
  readonly spec: DeclaredSpec;
  readonly session: ShrinkSession;
  /** The total number of events in the candidates after which a phase gives up. By default, there is no limit. */
  readonly eventBudget?: number | undefined;
}

/** Removes nodes one at a time until no more can be removed. */
export const dropNodes = async (context: ShrinkContext): Promise<void> => {
  let isSmaller = true;
  while (isSmaller)
    isSmaller = await tryCandidates(context, nodeCandidates(toCandidate(context.best.get())), "nodes");
};

/** Traces up to this length skip loop removal, because their events are tried individually anyway. */
const LOOP_REMOVAL_THRESHOLD = 30;

/** Repeatedly removes loops, which are sequences of events that return to the same set of states. */
export const dropLoops = async (context: ShrinkContext): Promise<void> => {
  const { best, spec, session } = context;
  for (let round = 1; !isAborted(session); round += 1) {
    const { length } = best.get().trace.events;
    if (length <= LOOP_REMOVAL_THRESHOLD) return;
    const runDir = path.join(session.runDir, `loops-${length}-${round}`);
    const candidates = await loopCandidates(best.get(), spec, { ...session, runDir });
    // The first candidate fails only if it is not well-formed, as when it receives a message that a cycle sends.
    const isSmaller =
      (await tryCandidates(context, candidates.slice(0, 1), "loops")) ||
      (await tryCandidates(context, candidates.slice(1), "loops"));
    if (!isSmaller) return;
  }
};

/** Adopts the first candidate that is a smaller diverging trace. Returns whether there was one. */
const tryCandidates = async (
  { best, validate, session }: ShrinkContext,
  candidates: readonly Candidate[],
  step: ShrinkStep["step"],
): Promise<boolean> =>
  !isAborted(session) && (await validate(candidates)).some((result) => best.offer(result, step));

/** Removes events other than the last. Returns whether the result is minimal. */
export const dropEvents = (context: ShrinkContext): Promise<boolean> => {
  const { events } = toCandidate(context.best.get());
  const eventsOf = (remaining: readonly TraceEvent[]) => [...remaining, ...events.slice(-1)];
  return dropItems(context, events.slice(0, -1), { step: "events", eventsOf });
};

export interface PathResult {
  /** Whether the best trace is a path from the search, or has as few events as one. */
  readonly isShortened: boolean;
  /** Whether the search has ended within its limits. */
  readonly isExhausted: boolean;
  /** Whether no shorter behaviour leads to the states before the last event of the trace that was given. */
  readonly isShortest: boolean;
}

/** Replaces the events before the last with a shorter behaviour of the spec. */
export const tryShorterPath = async (context: ShrinkContext): Promise<PathResult> => {
  const { best, spec, session } = context;
  const { length } = best.get().trace.events;
  if (length === 1) return { isShortened: false, isExhausted: true, isShortest: true };
  let isShortened = false;
  for (const goal of ["sameFailure", "sameState"] as const) {
    if (isAborted(session)) break;
    const runDir = path.join(session.runDir, `shorter-${length}-${goal}`);
    const found = await findShorterPaths(best.get(), goal, spec, { ...session, runDir });
    const confirmed = await confirmFirstPath(context, found.paths);
    isShortened ||= confirmed >= 0;
    // A path that only seemed to fail alike may have hidden one to the same state.
    if (found.paths.length > 0 && confirmed !== 0) continue;
    const isShortest = found.isConclusive && best.get().trace.events.length === length;
    return { isShortened, isExhausted: found.isExhausted, isShortest };
  }
  return { isShortened, isExhausted: false, isShortest: false };
};

/** Offers the first candidate that diverges for the same reason. Returns the index of its path, or -1. */
const confirmFirstPath = async (
  { best, validate, session }: ShrinkContext,
  paths: ShorterPaths["paths"],
): Promise<number> => {
  for (const [index, candidates] of paths.entries()) {
    if (isAborted(session)) break;
    const result = (await validate(candidates)).find((other) => typeof other === "object");
    if (result === undefined) continue;
    best.offer(result, result.trace.events.length < best.get().trace.events.length ? "shorter" : "facts");
    return index;
  }
  return -1;
};

/**
 * The timeout for one round of removing facts. With fewer facts TLC has to track more states, so a slower
 * round counts as failed.
 */
const FACTS_ROUND_TIMEOUT_SECONDS = 20;
/** The timeout for all rounds together. */
const FACTS_TOTAL_TIMEOUT_SECONDS = 90;

/**
 * Removes logged state and arguments. Returns whether the result is minimal. Action names are kept, because
 * an event without one shows a state but no longer what happened.
 */
export const dropFacts = async (context: ShrinkContext): Promise<boolean> => {
  const { timeoutSeconds = Infinity, signal } = context.session;
  const deadline = AbortSignal.timeout(FACTS_TOTAL_TIMEOUT_SECONDS * 1000);
  const limits = {
    timeoutSeconds: Math.min(FACTS_ROUND_TIMEOUT_SECONDS, timeoutSeconds),
    signal: signal === undefined ? deadline : AbortSignal.any([deadline, signal]),
  };
  const drop = (fields: readonly Fact["field"][], oneByOne: boolean): Promise<boolean> => {
    const { events } = toCandidate(context.best.get());
    const facts = factsOf(events);
    const keptFacts = facts.filter(({ field }) => !fields.includes(field));
    const removableFacts = fields.flatMap((name) => facts.filter(({ field }) => field === name));
    const eventsOf = (remaining: readonly Fact[]) => keepFacts(events, [...keptFacts, ...remaining]);
    return dropItems(context, removableFacts, { step: "facts", eventsOf, limits, oneByOne });
  };
  // Each argument that is removed multiplies the states, and so does the state of an event that names no action.
  if (context.best.get().trace.events.every(({ event }) => event.action !== undefined))
    await drop(["before", "state"], false);
  return drop(["before", "state", "args"], true);
};

/** The maximum total number of events or facts in the candidates of one round. */
const MAX_ITEMS_PER_ROUND = 40_000;

/** A phase with a budget checks it about this often. */
const ROUNDS_PER_BUDGET = 4;

interface DropItemsOptions<T> {
  readonly step: ShrinkStep["step"];
  /** Builds the events of a candidate from the remaining items. */
  readonly eventsOf: (remaining: readonly T[]) => readonly TraceEvent[];
  /** The limits for validating candidates. They default to those of the session. */
  readonly limits?: ShrinkLimits;
  readonly oneByOne?: boolean;
}

/**
 * Removes as many items from the best trace as possible. Returns whether every remaining item is necessary.
 */
const dropItems = async <T>(
  { best, validate, session, eventBudget = Infinity }: ShrinkContext,
  items: readonly T[],
  { step, eventsOf, limits = session, oneByOne = false }: DropItemsOptions<T>,
): Promise<boolean> => {
  const { header, events } = best.get().trace;
  const eventsPerRound = eventBudget / ROUNDS_PER_BUDGET;
  // Only a few arbitrary items would be removed.
  if (oneByOne && items.length * events.length > eventsPerRound) return false;
  const reproduced = new Map<string, CandidateResult>();
  let validatedEvents = 0;
  const { isMinimal } = await minimize([...items.keys()], {
    maxItems: Math.min(MAX_ITEMS_PER_ROUND, (eventsPerRound / events.length) * Math.max(1, items.length)),
    oneByOne,
    shouldStop: () => isAborted(limits) || validatedEvents > eventBudget,
    // Another successful candidate may be smaller, but the claim of minimality would not be about that one.
    onReduced: (indexes) => {
      best.offer(reproduced.get(indexes.join()) ?? "unknown", step);
      reproduced.clear();
    },
    test: async (lists) => {
      const candidates = lists.map((list) => ({
        header,
        events: eventsOf(list.map((index) => itemAt(items, index))),
      }));
      validatedEvents += candidates.reduce((sum, candidate) => sum + candidate.events.length, 0);
      return (await validate(candidates, limits)).map((result, index) => {
        if (typeof result === "object") reproduced.set(itemAt(lists, index).join(), result);
        // The claim about facts excludes removals that leave too many states, but that about events does not.
        const isUnknown = result === "unknown" || (result === "ambiguous" && step !== "facts");
        return isUnknown ? null : typeof result === "object";
      });
    },
  });
  return isMinimal;
};

/** The maximum number of loop removals proposed, longest first. */
const MAX_LOOP_CANDIDATES = 50;

/** The maximum number of states and transitions per event. Beyond it, the positions of a trace are not compared. */
const MAX_SIZE_PER_EVENT = 20;

/**
 * Returns candidates that omit the events between two positions at which TLC finds the same set of states.
 * The rest of the trace then matches, or fails to match, exactly as before. The first candidate has no such cycle left,
 * and each other lacks one. Returns no candidates if the states are not all known.
 */
export const loopCandidates = async (
  { trace }: DivergingTrace,
  spec: DeclaredSpec,
  session: ShrinkSession,
): Promise<readonly Candidate[]> => {
  // The states are computed from Init.
  if (trace.leadIn !== undefined) return [];
  const prefix = { ...trace, events: trace.events.slice(0, -1) };
  const task = { trace: prefix, from: 0, limit: MAX_SIZE_PER_EVENT * trace.events.length };
  const { semanticsByTrace, runs } = await computeSemantics([task], spec, session);
  session.total.runs += runs;
  const semantics = semanticsByTrace.get(prefix);
  if (semantics === undefined) return [];
  const keys = trace.events.map((_, index) =>
    [...statesAfterPrefix(semantics, index)].sort((a, b) => a - b).join(),
  );
  const lastPositions = new Map(keys.map((key, index) => [key, index]));
  const cycles = keys
    .map((key, start) => ({ start, end: lastPositions.get(key) ?? start }))
    .filter(({ start, end }) => end > start);
  if (cycles.length === 0) return [];
  const disjoint: Removal[] = [];
  for (const cycle of cycles) if (cycle.start > (disjoint.at(-1)?.end ?? -1)) disjoint.push(cycle);
  const longest = cycles.toSorted((left, right) => right.end - right.start - (left.end - left.start));
  const { header, events } = toCandidate({ trace });
  return [disjoint, ...longest.slice(0, MAX_LOOP_CANDIDATES).map((cycle) => [cycle])].map((removals) => ({
    header,
    events: applyRemovals(events, removals),
  }));
};

/**
 * Returns candidates that each omit one node's events. If a set in the header's constants contains the node,
 * another candidate also removes every reference to the node. The node of the last event is never removed.
 */
export const nodeCandidates = ({ header, events }: Candidate): readonly Candidate[] => {
  const { constants = {} } = header;
  const nodes = new Set([...(header.nodes ?? []), ...events.flatMap(({ node }) => node ?? [])]);
  nodes.delete(events.at(-1)?.node ?? "");
  return [...nodes].flatMap((node) => {
    const otherEvents = events.filter((event) => event.node !== node);
    const eventOnlyCandidates = otherEvents.length < events.length ? [{ header, events: otherEvents }] : [];
    if (!mentionsAny(constants, node)) return eventOnlyCandidates;
    const reducedHeader = {
      ...header,
      constants: fieldsWithout(constants, node),
      ...(header.nodes && { nodes: header.nodes.filter((name) => name !== node) }),
    };
    const unrelatedEvents = otherEvents.filter(({ args = {} }) => !mentionsAny(args, node));
    const reducedEvents = unrelatedEvents.map((event) => eventWithout(event, node)).filter(isTraceEvent);
    return [{ header: reducedHeader, events: reducedEvents }, ...eventOnlyCandidates];
  });
};

const mentionsAny = (fields: ItfRecord, node: string): boolean =>
  Object.values(fields).some((value) => mentions(value, node));

const mentions = (value: ItfValue, node: string): boolean =>
  value === node || asList(value)?.items.some((item) => mentions(item, node)) === true;

/** Removes a node from an event's state. The result may be empty, in which case it is not a valid event. */
const eventWithout = ({ state = {}, ...event }: TraceEvent, node: string): TraceEvent => {
  const stateEntries = Object.entries(state).flatMap(([name, logged]) => {
    if (!isPartialFunction(logged)) return [[name, valueWithout(logged, node)] as const];
    const points = pairsWithout(logged["#at"], node);
    return points.length === 0 ? [] : [[name, { "#at": points }] as const];
  });
  return { ...event, ...(stateEntries.length > 0 && { state: Object.fromEntries(stateEntries) }) };
};

/**
 * Removes the set elements and function entries whose value or key is the node, or is a tuple that contains
 * the node.
 */
const valueWithout = (value: ItfValue, node: string): ItfValue => {
  if (typeof value !== "object") return value;
  if (isList(value)) return value.map((item) => valueWithout(item, node));
  const list = asList(value);
  if (list?.kind === "set") {
    const remainingItems = list.items.filter((item) => !mentions(item, node));
    return list.rebuild(remainingItems.map((item) => valueWithout(item, node)));
  }
  if (isMap(value)) return { "#map": pairsWithout(value["#map"], node) };
  // Individually logged entries inside a value keep their keys.
  const fields: ItfRecord = value;
  const [tag = ""] = Object.keys(fields);
  return tag === "#at" || tag === "#changed"
    ? { [tag]: imagesWithout(fields[tag] as Pairs, node) }
    : fieldsWithout(fields, node);
};

const pairsWithout = (pairs: Pairs, node: string): Pairs =>
  imagesWithout(pairs, node).filter(([key]) => !mentions(key, node));

const imagesWithout = (pairs: Pairs, node: string): Pairs =>
  pairs.map(([key, image]) => [key, valueWithout(image, node)]);

const fieldsWithout = (fields: ItfRecord, node: string): ItfRecord =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, valueWithout(value, node)]));

/** Tracks the smallest diverging trace found so far. */
export interface BestTrace {
  readonly get: () => DivergingTrace;
  /** Adopts a trace if it is smaller than the current best. Returns whether it was adopted. */
  readonly offer: (result: CandidateResult, step: ShrinkStep["step"]) => boolean;
  readonly steps: readonly ShrinkStep[];
}

/** Creates the tracker. `truncated` is the original trace without the events after its divergence. */
export const createBestTrace = (
  original: DivergingTrace,
  truncated: DivergingTrace,
  progress: (text: string) => void,
): BestTrace => {
  const isTruncated = truncated.trace.events.length < original.trace.events.length;
  const steps: ShrinkStep[] = isTruncated ? [{ step: "suffix", ...sizeOfTrace(truncated) }] : [];
  let best = truncated;
  const offer: BestTrace["offer"] = (result, step) => {
    if (typeof result !== "object") return false;
    const [size, bestSize] = [sizeOfTrace(result), sizeOfTrace(best)];
    // A trace is smaller if it has fewer events, or equally many events and fewer facts.
    const isSmaller =
      size.events === bestSize.events ? size.facts < bestSize.facts : size.events < bestSize.events;
    if (!isSmaller) return false;
    best = result;
    if (steps.at(-1)?.step === step) steps.pop();
    steps.push({ step, ...size });
    progress(`${step}: reduced to ${size.events} events with ${size.facts} facts`);
    return true;
  };
  return { get: () => best, offer, steps };
};

export const sizeOfTrace = ({ trace }: Pick<DivergingTrace, "trace">) => ({
  events: trace.events.length,
  facts: factsOf(toCandidate({ trace }).events).length,
});

/** One piece of information logged by the event at index `event`. */
interface Fact {
  readonly event: number;
  readonly field: "action" | "args" | "before" | "state";
  /** The name of the argument or variable. */
  readonly name: string;
  /** The index of the logged function entry, or 0 for a complete value. */
  readonly point: number;
}

type LoggedState = NonNullable<TraceEvent["state"]>;

/** Returns all facts that the events log. */
export const factsOf = (events: readonly TraceEvent[]): readonly Fact[] =>
  events.flatMap(({ action, args = {}, before = {}, state = {} }, event) => {
    const fact = (field: Fact["field"], name = "", point = 0): Fact => ({ event, field, name, point });
    const valueFacts = (field: Fact["field"], values: LoggedState): readonly Fact[] =>
      Object.entries(values).flatMap(([name, logged]) =>
        (isPartialFunction(logged) ? logged["#at"] : [logged]).map((_, point) => fact(field, name, point)),
      );
    return [
      ...(action === undefined ? [] : [fact("action")]),
      ...Object.keys(args).map((name) => fact("args", name)),
      ...valueFacts("before", before),
      ...valueFacts("state", state),
    ];
  });

/** Reduces the events to the given facts. An event that loses its action also loses its arguments. */
export const keepFacts = (events: readonly TraceEvent[], facts: readonly Fact[]): readonly TraceEvent[] => {
  const factKeys = new Set(facts.map(keyOf));
  return events.map(({ action, args = {}, before = {}, state = {}, ...rest }, event) => {
    const has = (field: Fact["field"], name = "", point = 0): boolean =>
      factKeys.has(keyOf({ event, field, name, point }));
    const isNamed = action !== undefined && has("action");
    const remainingArgs = Object.entries(args).filter(([name]) => isNamed && has("args", name));
    const keepValues = (field: Fact["field"], values: LoggedState) =>
      Object.entries(values).flatMap(([name, value]) => {
        if (!isPartialFunction(value)) return has(field, name) ? [[name, value] as const] : [];
        const points = value["#at"].filter((_, point) => has(field, name, point));
        return points.length === 0 ? [] : [[name, { "#at": points }] as const];
      });
    const [remainingBefore, remainingState] = [keepValues("before", before), keepValues("state", state)];
    return {
      ...rest,
      ...(isNamed && { action }),
      ...(remainingArgs.length > 0 && { args: Object.fromEntries(remainingArgs) }),
      ...(remainingBefore.length > 0 && { before: Object.fromEntries(remainingBefore) }),
      ...(remainingState.length > 0 && { state: Object.fromEntries(remainingState) }),
    };
  });
};

const keyOf = ({ event, field, name, point }: Fact): string => `${event} ${field} ${point} ${name}`;

/** The result of `tla-conformance shrink`. */
export interface ShrinkReport extends Pick<
  CheckReport,
  "durationMs" | "warnings" | "errors" | "tlc" | "spec" | "runDir"
> {
  readonly command: "shrink";
  /**
   * The verdict on the input trace, or null if it was not validated. Only a diverging trace can be shrunk.
   */
  readonly verdict: CheckReport["verdict"];
  readonly original: TraceSummary | null;
  readonly shrunk: ShrunkTraceSummary | null;
  readonly steps: readonly ShrinkStep[];
  /** Whether shrinking stopped early. The result is then the smallest trace found so far. */
  readonly interrupted: boolean;
}

export interface TraceSummary {
  readonly file: string;
  readonly events: number;
  /** The number of actions, arguments, values and function entries that the trace's events log. */
  readonly facts: number;
  readonly divergence: Divergence;
}

export interface ShrunkTraceSummary extends TraceSummary {
  /**
   * Whether the written file was validated again on its own and diverged for the same reason. False only if
   * time ran out.
   */
  readonly checkedAgain: boolean;
  /** Whether removing any single event other than the last loses the divergence or changes its reason. */
  readonly minimalEvents: boolean;
  /** Whether the same holds for removing any single fact, or else too many states would match before the last event. */
  readonly minimalFacts: boolean;
  /**
   * Whether no shorter behaviour of the spec leads to the state before the last event, or null if that is
   * unknown.
   */
  readonly shortestWay: boolean | null;
}

export interface ShrinkStep {
  readonly step: "suffix" | "nodes" | "loops" | "events" | "shorter" | "facts" | "operations";
  readonly events: number;
  readonly facts: number;
}
