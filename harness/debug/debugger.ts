import path from "node:path";
import { decodeTrace } from "../../traces/format/decode.ts";
import { allOf, failure, success, type Result } from "../../traces/problem.ts";
import type { LocatedEvent, Trace } from "../../traces/format/trace.ts";
import type { TraceReport } from "../check/checkReport.ts";
import { explainTraces } from "../check/explain/explain.ts";
import { formatActionCall } from "../check/explain/corrections/correctionText.ts";
import { describeTlcFailure } from "../check/explain/corrections/tlcFailure.ts";
import type { SegmentResult } from "../check/search/segmentResult.ts";
import { expandEvent, type Segment } from "../check/input/composition.ts";
import { checkTraceNames } from "../check/input/checkNames.ts";
import { validateTraces } from "../check/validate/validateTraces.ts";
import { createTypeClashes } from "../check/module/analysis/typeClashes.ts";
import { toEventLevelResult } from "../check/result/traceOutcome.ts";
import { NO_DECLARATIONS } from "../spec/actionContext.ts";
import type { LoadedSpec } from "../spec/loadSpec.ts";
import { toItf } from "../spec/value.ts";
import type { TlcSession } from "../tlc/job.ts";
import type {
  DebuggedTrace,
  EventOrStep,
  EventDraft,
  MatchingStates,
  NextState,
  NextStates,
  Position,
  EnabledSteps,
  SpecNames,
  State,
  TakenStep,
} from "./protocol.ts";
import { evaluate, listSpecNames } from "./evaluate.ts";
import { STATE_VIOLATES_PROPERTY, computeEnabledSteps } from "./enabledSteps.ts";
import { createTraceNavigator, type TraceNavigator } from "./traceNavigator.ts";
import { formatTestPath, saveTrace, type SystemSettings } from "./save.ts";
import {
  diffStates,
  toNamedValues,
  formatState,
  parseState,
  type QueryContext,
  type StateValues,
} from "./state.ts";
import { buildTraceGraph, type Transition } from "./traceGraph.ts";
import { mapWithoutStandIns } from "../check/input/values/mapValues.ts";

interface TraceWithReport {
  readonly trace: Trace;
  readonly report: TraceReport;
}

interface LoadedTrace extends TraceWithReport {
  /** Computes the states along the trace. */
  readonly navigator: TraceNavigator;
}

/** The time limit for a TLC run. It is short because the user is waiting. */
const TIMEOUT_SECONDS = 60;

/**
 * The maximum number of successor states whose steps are prefetched. When there are more, each tends to have
 * many steps too.
 */
const MAX_PREFETCH_STATES = 20;

/**
 * An interactive debugger for a trace and its spec, backed by TLC. Requests and responses are plain JSON, and
 * requests are untrusted. A request takes a second or two the first time, and the response is then cached.
 */
export class Debugger {
  /** The trace that was opened. Its number is 0. */
  readonly openedTrace: DebuggedTrace;
  readonly specNames: SpecNames;
  readonly #originalTrace: Trace;
  readonly #loadedSpec: LoadedSpec;
  readonly #session: TlcSession;
  readonly #system: SystemSettings;
  /** All traces, indexed by number. */
  readonly #traces: LoadedTrace[] = [];
  readonly #nextStatesCache = createResponseCache<NextStates>();
  readonly #enabledStepsCache = createResponseCache<EnabledSteps>();
  readonly #evaluationCache = createResponseCache<string>();
  readonly #closing = new AbortController();
  readonly #running = new Set<Promise<unknown>>();
  #runCount = 0;

  constructor(
    opened: TraceWithReport,
    spec: LoadedSpec,
    { session, system }: { readonly session: TlcSession; readonly system: SystemSettings },
  ) {
    this.#originalTrace = opened.trace;
    this.#loadedSpec = spec;
    this.#system = system;
    this.#session = {
      ...session,
      signal: AbortSignal.any([this.#closing.signal, ...(session.signal ? [session.signal] : [])]),
      timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, TIMEOUT_SECONDS),
    };
    this.openedTrace = this.#addTrace(opened);
    this.specNames = { names: listSpecNames(spec), modelValues: [...spec.modelValues] };
  }

  /** Returns the states that match the trace up to a position. */
  async states(location: Position): Promise<Result<MatchingStates>> {
    const trace = this.#traceAt(location);
    if (!trace.ok) return trace;
    const { states, incompleteReason } = await trace.value.navigator.statesAt(location.position);
    return success({ states: states.map((state) => formatState(state, this.#loadedSpec)), incompleteReason });
  }

  /**
   * Returns the successor states of an event, or the reason why there are none. The event is either the one
   * at a position in a trace or a draft.
   */
  async next(state: State, event: Position | EventDraft): Promise<Result<NextStates>> {
    const before = parseState(state, this.#loadedSpec);
    if (!before.ok) return before;
    if (!("position" in event)) {
      const draft = await parseDraftTrace(this.#originalTrace, [event], this.#loadedSpec);
      if (!draft.ok) return draft;
      const [traceEvent] = draft.value.events;
      return traceEvent === undefined ? failure() : this.#nextStatesFor(before.value, traceEvent);
    }
    const trace = this.#traceAt(event);
    if (!trace.ok) return trace;
    const traceEvent = trace.value.trace.events[event.position];
    if (traceEvent === undefined) return success({ states: [], incompleteReason: "end of the trace" });
    const knownStates = findKnownNextStates(before.value, event.position, {
      ...trace.value,
      specNames: this.#loadedSpec,
    });
    return knownStates === null ? this.#nextStatesFor(before.value, traceEvent) : success(knownStates);
  }

  #nextStatesFor(state: StateValues, traceEvent: LocatedEvent): Promise<Result<NextStates>> {
    const { file } = this.#originalTrace;
    return this.#nextStatesCache.getOrCompute([formatState(state, this.#loadedSpec), traceEvent], async () =>
      success(await this.#run((context) => computeNextStates(state, traceEvent, { ...context, file }))),
    );
  }

  /** Returns all steps that are enabled in a state. */
  async steps(state: State): Promise<Result<EnabledSteps>> {
    const values = parseState(state, this.#loadedSpec);
    if (!values.ok) return values;
    const result = await this.#enabledStepsCache.getOrCompute(state, async () => {
      const [steps] = await this.#run((context) => computeEnabledSteps([values.value], context));
      return steps === undefined ? failure() : success(steps);
    });
    if (result.ok && this.#session.jobs > 1) this.#prefetchSteps(result.value);
    return result;
  }

  /**
   * Prefetches the enabled steps of all successor states in one TLC run, because the user will probably take
   * one of the steps.
   */
  #prefetchSteps({ steps }: EnabledSteps): void {
    const states = [...new Map(steps.map(({ after }) => [JSON.stringify(after), after])).values()];
    const uncachedStates = states.flatMap((state) => {
      const values = parseState(state, this.#loadedSpec);
      return values.ok && !this.#enabledStepsCache.has(state) ? [{ state, values: values.value }] : [];
    });
    if (uncachedStates.length === 0 || states.length > MAX_PREFETCH_STATES) return;
    const uncachedValues = uncachedStates.map(({ values }) => values);
    const promise = this.#run((context) => computeEnabledSteps(uncachedValues, context));
    for (const [index, { state }] of uncachedStates.entries())
      void this.#enabledStepsCache.getOrCompute(state, async () => {
        // Errors can be ignored here, because they recur when the steps are actually requested.
        const steps = (await promise.catch(() => []))[index];
        return steps === undefined ? failure() : success(steps);
      });
  }

  /** Evaluates a TLA+ expression in a state and returns the value in TLA+ syntax. */
  async evaluate(state: State, expression: string): Promise<Result<string>> {
    const values = parseState(state, this.#loadedSpec);
    if (!values.ok) return values;
    return this.#evaluationCache.getOrCompute([state, expression], () =>
      this.#run((context) => evaluate(values.value, expression, context)),
    );
  }

  /** Validates an edited trace and assigns it a new number. */
  async validate(events: readonly EventOrStep[]): Promise<Result<DebuggedTrace>> {
    const { file, header, events: originalEvents } = this.#originalTrace;
    // Keep the trailing gap only if the edited trace is at least as long as the original.
    const original = events.length < originalEvents.length ? { file, header } : this.#originalTrace;
    const trace = await parseDraftTrace(original, events, this.#loadedSpec);
    if (!trace.ok) return trace;
    const result = await this.#run(({ session }) => validateTraces([trace.value], this.#loadedSpec, session));
    const [validatedTrace] = result.traces;
    if (validatedTrace === undefined) return failure(...result.report.errors);
    const report = { file: validatedTrace.file, ...validatedTrace.outcome.report };
    return success(this.#addTrace({ trace: trace.value, report }));
  }

  /**
   * Saves a trace (`NAME.ndjson`), or a test and its trace (`NAME.test.ts`), and returns the new files. Never
   * overwrites a file.
   */
  async save(number: number, file: string): Promise<Result<readonly string[]>> {
    const loadedTrace = this.#traceAt({ trace: number, position: 0 });
    if (!loadedTrace.ok) return loadedTrace;
    const { trace, report, navigator } = loadedTrace.value;
    const { hasDriver, options } = this.#system;
    // A trace that sets its own constants may not match the model used for model-based testing.
    const canReplay = hasDriver && trace.header.constants === undefined;
    const transitions = canReplay ? await navigator.pathTo(report.matched) : null;
    const steps = transitions?.flatMap((transition) => transition.steps);
    const path = steps ? formatTestPath(steps, trace.events[report.matched]?.event, this.#loadedSpec) : null;
    return saveTrace({ file, trace, report, options, path });
  }

  /** Stops all TLC runs and waits for them to exit. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled(this.#running);
  }

  #addTrace({ trace, report }: TraceWithReport): DebuggedTrace {
    const navigator = createTraceNavigator(trace, this.#loadedSpec, (segment, first) =>
      this.#run(({ session }) =>
        buildTraceGraph(segment, this.#loadedSpec, { ...session, firstPosition: first }),
      ),
    );
    const number = this.#traces.push({ trace, report, navigator }) - 1;
    return { number, file: trace.file, header: trace.header, events: trace.events, report };
  }

  /** Returns the trace of a position. Fails with USE062 if the trace or the position does not exist. */
  #traceAt({ trace, position }: Position): Result<LoadedTrace> {
    const loadedTrace = this.#traces[trace];
    const isValidPosition = Number.isInteger(position) && position >= 0;
    return loadedTrace !== undefined && isValidPosition && position <= loadedTrace.trace.events.length
      ? success(loadedTrace)
      : failure({
          code: "USE062",
          message: `there is no position ${position} in trace ${trace}`,
          repair: "Trace 0 is the trace that was opened. Positions range from 0 to the number of events.",
        });
  }

  /** Runs a TLC query in its own directory. */
  #run<T>(query: (context: QueryContext) => Promise<T>): Promise<T> {
    this.#runCount += 1;
    const runDir = path.join(this.#session.runDir, `query-${this.#runCount}`);
    const session = { ...this.#session, runDir };
    const promise = query({ header: this.#originalTrace.header, specNames: this.#loadedSpec, session });
    this.#running.add(promise);
    return promise.finally(() => this.#running.delete(promise));
  }
}

/**
 * Builds a trace from untrusted events and renumbers them. Fails with the problems that a file with these
 * lines would have, or if the events use names that the spec does not define.
 */
const parseDraftTrace = async (
  { file, header, gap }: Pick<Trace, "file" | "header" | "gap">,
  drafts: readonly EventOrStep[],
  spec: LoadedSpec,
): Promise<Result<Trace>> => {
  const events = allOf(drafts.map((draft) => toEvent(draft, spec)));
  if (!events.ok) return events;
  const lines = [
    // Drop `expect`, which refers to an event of the original trace.
    { ...header, expect: undefined },
    ...events.value.map((event, index) => ({ ...event, seq: index + 1 })),
    ...(gap === undefined ? [] : [{ seq: drafts.length + 1, gap: gap.reason }]),
  ];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const trace = await decodeTrace(file, text);
  if (!trace.ok) return trace;
  const nameProblems = checkTraceNames(trace.value, spec);
  return nameProblems.length > 0 ? failure(...nameProblems) : mapWithoutStandIns(trace.value, spec, "debug");
};

/**
 * Distinguishes a step from an event. An event may also have an `after` field, but there it is an array of
 * event ids.
 */
const isTakenStep = (draft: EventOrStep): draft is TakenStep =>
  "after" in draft && !Array.isArray(draft.after);

/**
 * Converts a draft to an event. A step taken in the debugger logs all its arguments and the complete state.
 */
const toEvent = (draft: EventOrStep, spec: LoadedSpec): Result<object> => {
  if (!isTakenStep(draft)) return success(draft);
  const values = parseState(draft.after, spec);
  if (!values.ok) return values;
  const { action, args } = draft;
  const state = toNamedValues(values.value, spec).map(([name, value]) => [name, toItf(value)] as const);
  return success({ action, args, state: Object.fromEntries(state) });
};

/** Computes the successor states of an event. If there are none, runs TLC again to explain why. */
const computeNextStates = async (
  state: StateValues,
  event: LocatedEvent,
  { file, header, specNames, session }: QueryContext & { readonly file: string },
): Promise<NextStates> => {
  const events = expandEvent(event, specNames.declarations ?? NO_DECLARATIONS);
  const segment: Segment = { file, header, events, start: [state] };
  const graph = await buildTraceGraph(segment, specNames, { ...session, firstPosition: 0 });
  const transitions = graph.transitionsFrom(0, state, events.length);
  const states = transitions.map((transition) => toNextState(state, transition, specNames));
  if (graph.outcome.kind !== "finished")
    return { states, incompleteReason: describeTlcFailure(graph.outcome).reason };
  if (states.length > 0)
    return { states, incompleteReason: graph.isTruncated(events.length) ? TOO_MANY_STATES : undefined };
  if (graph.statesAt(0).length === 0) return { states, incompleteReason: STATE_VIOLATES_PROPERTY };
  const matched = events.findLastIndex((_, index) => graph.statesAt(index).length > 0);
  const unmatchedResult = { ...UNUSED_RESULT_FIELDS, input: segment, trace: segment, matched };
  const explanation = await explainTraces([unmatchedResult], specNames, {
    ...session,
    runDir: path.join(session.runDir, "why"),
    clashes: createTypeClashes(specNames.modelValues),
    includeLikelyCauses: false,
  });
  const explained = explanation.explained[0]?.explanation;
  const { divergence, reason } = toEventLevelResult(
    { ...unmatchedResult, explanation: explained, hitSilentBound: explained?.boundReached === true },
    specNames,
  );
  return divergence === null || explained?.divergence === null
    ? { states: [], incompleteReason: reason ?? "TLC did not report why the event has no successor state" }
    : { states: [], divergence };
};

/**
 * Returns the successor states if they are known from exploring the trace or from its verdict, and null
 * otherwise.
 */
const findKnownNextStates = (
  state: StateValues,
  position: number,
  { navigator, report, specNames }: LoadedTrace & { readonly specNames: LoadedSpec },
): NextStates | null => {
  const transitions = navigator.transitionsFrom(position, state) ?? [];
  if (transitions.length > 0)
    return { states: transitions.map((transition) => toNextState(state, transition, specNames)) };
  const { matched, divergence } = report;
  if (matched !== position || divergence?.frontierStates !== 1) return null;
  // Compare only the variables, because a frontier state may also contain the values of definitions.
  const [frontier = {}] = divergence.frontier;
  const isFrontierState = Object.entries(formatState(state, specNames)).every(
    ([name, value]) => frontier[name] === value,
  );
  return isFrontierState ? { states: [], divergence } : null;
};

const TOO_MANY_STATES = "the event is underspecified and has more successor states than are shown";

const toNextState = (before: StateValues, { state, steps }: Transition, spec: LoadedSpec): NextState => ({
  state: formatState(state, spec),
  steps: steps.map((step) => ({ ...step, text: formatActionCall(step, spec.modelValues) })),
  changes: diffStates(before, state, spec),
});

/** Placeholder values for the fields that the explanation does not use. */
const UNUSED_RESULT_FIELDS: Omit<SegmentResult, "input" | "trace" | "matched"> = {
  ...{ outcome: "rejected", hitSilentBound: false, search: { mode: "exhaustive", reductions: [], moves: 0 } },
  ...{
    order: [],
    silent: [],
    cycles: [],
    stuttering: 0,
    canAllStutter: false,
    finalStates: [],
    blockingProperties: [],
  },
};

/** The maximum number of cached responses. Each may contain a few hundred states. */
const MAX_CACHED_RESPONSES = 300;

/** Creates a bounded cache of responses by request. Failed and incomplete responses are recomputed. */
const createResponseCache = <T extends string | { readonly incompleteReason?: string | undefined }>() => {
  const responses = new Map<string, Promise<Result<T>>>();
  return {
    has: (request: unknown): boolean => responses.has(JSON.stringify(request)),
    getOrCompute: async (request: unknown, compute: () => Promise<Result<T>>): Promise<Result<T>> => {
      const key = JSON.stringify(request);
      const cachedResult = await responses.get(key);
      if (
        cachedResult?.ok === true &&
        (typeof cachedResult.value === "string" || cachedResult.value.incompleteReason === undefined)
      )
        return cachedResult;
      const promise = compute();
      responses.delete(key);
      responses.set(key, promise);
      promise.catch(() => responses.delete(key));
      const [oldestKey = ""] = responses.keys();
      if (responses.size > MAX_CACHED_RESPONSES) responses.delete(oldestKey);
      return promise;
    },
  };
};
