import path from "node:path";
import { failure, success, type Result } from "../../traces/problem.ts";
import type { LocatedEvent, RunOrder, Trace } from "../../traces/format/trace.ts";
import type { Divergence, TraceReport } from "../check/checkReport.ts";
import { formatActionCall } from "../check/explain/corrections/correctionText.ts";
import type { Segment } from "../check/convert/composition.ts";
import { fromAuthoredEvent } from "../check/convert/authoredForms.ts";
import { firstSeqAfter, joinLeadIn, validatedPartOf, type ValidatedPart } from "../check/assemble/leadIn.ts";
import { validateBeforeSaving } from "../check/storedTrace.ts";
import { findMatchingStates, findPath, withVocabularyOf, type Match } from "../check/search/matches.ts";
import { validateBatch } from "../check/schedule/batches.ts";
import { validateTraces } from "../check/validateTraces.ts";
import { toEventLevelResult } from "../check/decide/eventLevelResult.ts";
import { EvaluatorPool, type EvaluatorSession } from "../evaluator/pool.ts";
import { withEventObjects } from "../../traces/table/eventTable.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import { findMember, signatureOf } from "../spec/actions/specSignature.ts";
import type {
  DebuggedTrace,
  EventOrStep,
  EventDraft,
  MatchingStates,
  NextEvent,
  NextEvents,
  NextState,
  NextStates,
  Position,
  EnabledSteps,
  SpecNames,
  State,
  TraceEdit,
} from "./protocol.ts";
import { createResponseCache } from "./responseCache.ts";
import { evaluate, listSpecNames } from "./evaluate.ts";
import { computeEnabledSteps } from "./enabledSteps.ts";
import { segmentOf, TraceNavigator } from "./traceNavigator.ts";
import { formatTestPath, saveTrace, type SystemSettings } from "./save.ts";
import { expandSavePath } from "./savePath.ts";
import { diffStates, formatState, parseState, type QueryContext, type StateValues } from "./state.ts";
import { projectOrder, sequentialOrder, withFixedPrefix } from "../../traces/ordering/editOrder.ts";
import { findStoredForm, type TraceWithReport } from "./storedForm.ts";
import { parseDraftTrace, parseEdit } from "./drafts.ts";
import { findNextEvents } from "./nextEvents.ts";
import { isIndeterminate } from "../../traces/ordering/times.ts";
import { decideRuns, type FinalTrace } from "../check/decide/decide.ts";
import { toInconclusive, type TraceOutcome } from "../check/decide/traceOutcome.ts";
import { toDisplayed } from "../report/display.ts";

interface LoadedTrace extends TraceWithReport {
  readonly debugged: DebuggedTrace;
  /** Computes the states along the trace. */
  readonly navigator: TraceNavigator;
}

/** The time limit for a query. It is short because the user is waiting. */
const TIMEOUT_SECONDS = 60;

/** Each of these events takes a query. */
const MAX_NEXT_EVENTS = 20;

const STATE_VIOLATES_PROPERTY = "this state violates a property, so no trace can continue from it";

interface EditOptions extends Pick<TraceWithReport, "isReordered"> {
  /** Set if the events are a path that leaves out the rest of the trace, and so ends before its gap. */
  readonly endsEarly?: boolean | undefined;
}

interface DebuggerOptions {
  /** If it has a pool, the debugger takes it over and closes it. */
  readonly session: EvaluatorSession;
  readonly system: SystemSettings;
  /** Returns the lines of a log. Absent if the events are from trace files. */
  readonly linesOf?: ((file: string) => readonly string[]) | undefined;
  /** After this time without a query, the module is unloaded, because a loaded module keeps this process alive. */
  readonly idleMilliseconds?: number;
}

/**
 * An interactive debugger for a trace and its spec, backed by the evaluator. Requests and responses are plain JSON,
 * and requests are untrusted.
 */
export class Debugger {
  /** The trace that was opened. Its number is 0. */
  readonly openedTrace: DebuggedTrace;
  /** How the opened trace orders the events of a merged run. */
  readonly interleaving: Trace["interleaving"];
  /** The number of the event at position 0. It is above 1 if the log starts mid-run. */
  readonly firstSeq: number;
  readonly specNames: SpecNames;
  /** The paths of the files from which the spec was loaded. */
  readonly specFiles: readonly string[];
  readonly #originalTrace: Trace;
  readonly #spec: DeclaredSpec;
  readonly #system: SystemSettings;
  readonly #linesOf: DebuggerOptions["linesOf"];
  /** The time limit of `check`. */
  readonly #timeoutSeconds: number | undefined;
  readonly #evaluators: EvaluatorPool;
  /** All traces, indexed by number. */
  readonly #traces: LoadedTrace[] = [];
  readonly #nextStatesCache = createResponseCache<NextStates>();
  readonly #enabledStepsCache = createResponseCache<EnabledSteps>();
  readonly #closing = new AbortController();
  readonly #running = new Set<Promise<unknown>>();
  readonly #idleTimer: NodeJS.Timeout;
  /** Its vocabulary has the names of all traces. */
  #session: QueryContext["session"];
  #runCount = 0;

  constructor(opened: TraceWithReport, spec: DeclaredSpec, options: DebuggerOptions) {
    const { session, system, idleMilliseconds = 60_000 } = options;
    this.#originalTrace = opened.trace;
    this.#spec = spec;
    this.#system = system;
    this.#timeoutSeconds = session.timeoutSeconds;
    this.#linesOf = options.linesOf;
    this.#evaluators = session.evaluators ?? new EvaluatorPool();
    this.#idleTimer = setTimeout(() => this.#unload(), idleMilliseconds).unref();
    this.#session = withVocabularyOf([], spec, {
      ...session,
      evaluators: this.#evaluators,
      signal: AbortSignal.any([this.#closing.signal, ...(session.signal ? [session.signal] : [])]),
      timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, TIMEOUT_SECONDS),
    });
    const trace = validatedPartOf(opened.trace, spec);
    this.interleaving = trace.leadIn === undefined ? trace.interleaving : undefined;
    this.firstSeq = firstSeqAfter(trace.leadIn);
    this.openedTrace = this.#addTrace({ ...opened, trace });
    this.specNames = { names: listSpecNames(spec), modelValues: [...spec.modelValues] };
    const sources = spec.modules.notation?.files ?? [...spec.modules.byName.values()];
    this.specFiles = [spec.cfgFile, ...sources.map(({ file }) => file)];
  }

  /** The opened trace and all validated edits, indexed by number. */
  get traces(): readonly DebuggedTrace[] {
    return this.#traces.map(({ debugged }) => debugged);
  }

  /** Returns a response, or a part of one, in the notation of the spec. The copy cannot be used in requests. */
  display<Part>(part: Part): Part {
    return toDisplayed(part, { specFile: this.#spec.specFile });
  }

  /** Returns the names that an expression may use. The translation of a Quint spec has only some of them. */
  expressionNames(): readonly string[] {
    const { quint } = this.#spec.modules;
    if (quint === undefined) return this.specNames.names;
    return Object.values(quint.files).flatMap(
      (text) => text.match(/(?<=\b(?:va[lr]|def|const)\s+)\w+/g) ?? [],
    );
  }

  /** Converts a value that the user has typed to TLA+ syntax. */
  toTlaValue(text: string): string {
    return this.#spec.modules.notation?.toTlaValue(text) ?? text;
  }

  /** Returns the identifier in requests for a variable that the user names, or for a parameter of an action. */
  identifierOf(name: string, action?: string): string {
    const { variables = [], actions = [] } = signatureOf(this.#spec) ?? {};
    const { parameters = [] } = findMember(actions, action ?? "") ?? {};
    return (findMember(parameters, name) ?? findMember(variables, name))?.name ?? name;
  }

  /** Converts the names and the plain values of a step that the user has typed to those of responses. */
  fromAuthored(step: Pick<EventDraft, "action" | "args">): Pick<EventDraft, "action" | "args"> {
    const { action, args } = fromAuthoredEvent({ line: 0, event: { seq: 1, ...step } }, this.#spec).event;
    return { action, args };
  }

  /** Returns the states that match the trace up to a position. */
  async states(location: Position): Promise<Result<MatchingStates>> {
    const trace = this.#traceAt(location);
    if (!trace.ok) return trace;
    const { matches, incompleteReason } = await trace.value.navigator.statesAt(location.position);
    return success({ states: matches.map(({ state }) => formatState(state, this.#spec)), incompleteReason });
  }

  /**
   * Returns the successor states of an event, or the reason why there are none. The event is either the one
   * at a position in a trace or a draft.
   */
  async next(
    state: State,
    event: Position | EventDraft,
    mustTakeEffect = false,
  ): Promise<Result<NextStates>> {
    const before = parseState(state, this.#spec);
    if (!before.ok) return before;
    if (state.history === null) return success({ states: [], incompleteReason: STATE_VIOLATES_PROPERTY });
    return this.#nextStatesCache.getOrCompute([state, event, mustTakeEffect], async () => {
      if (!("position" in event)) {
        const { file, header } = this.#originalTrace;
        const draft = await parseDraftTrace({ file, header }, [event], this.#spec);
        return draft.ok ? success(await this.#nextStates(before.value, draft.value, 0)) : draft;
      }
      const loaded = this.#traceAt(event);
      if (!loaded.ok) return loaded;
      const { trace, report } = loaded.value;
      const located = trace.events[event.position];
      if (located === undefined) return success({ states: [], incompleteReason: "end of the trace" });
      const reported = event.position === report.matched ? divergenceIn(state, report) : undefined;
      const maySkip = located.isOptional ?? (mustTakeEffect && isIndeterminate(located.event));
      const tried = maySkip
        ? { ...trace, events: trace.events.with(event.position, toRequired(located)) }
        : trace;
      return success(await this.#nextStates(before.value, tried, event.position, reported));
    });
  }

  /** `reported` is the known reason for the case that the event has no successor state. */
  async #nextStates(
    state: StateValues,
    trace: Trace,
    position: number,
    reported?: Divergence,
  ): Promise<NextStates> {
    const navigator =
      this.#traces.find((loaded) => loaded.trace === trace)?.navigator ?? this.#navigate(trace);
    const { matches, incompleteReason } = await navigator.statesAfter(position, state);
    const states = matches.map((match) => toNextState(state, match, this.#spec));
    if (states.length === 0 && reported !== undefined) return { states, divergence: reported };
    if (states.length > 0 || incompleteReason !== undefined) return { states, incompleteReason };
    const segment = { ...segmentOf(trace, this.#spec, position, position + 1), start: [state] };
    return this.#run((context) => explainMismatch(segment, context));
  }

  /** Returns all steps that are enabled in a state. */
  async steps(state: State): Promise<Result<EnabledSteps>> {
    const values = parseState(state, this.#spec);
    if (!values.ok) return values;
    if (state.history === null) return success({ steps: [], incompleteReason: STATE_VIOLATES_PROPERTY });
    return this.#enabledStepsCache.getOrCompute(state, async () =>
      success(await this.#run((context) => computeEnabledSteps(values.value, context))),
    );
  }

  /** Evaluates an expression in a state. The expression and the value are in the language of the spec. */
  async evaluate(state: State, expression: string): Promise<Result<string>> {
    const values = parseState(state, this.#spec);
    if (!values.ok) return values;
    const { quint } = this.#spec.modules;
    return this.#run(async (context) =>
      quint === undefined
        ? evaluate(values.value, expression, context)
        : (await import("./evaluateQuint.ts")).evaluateQuint(values.value, expression, context, quint),
    );
  }

  /** Returns the next event of each log at a position. Those that wait for no other event are tried in a state. */
  async nextEvents(state: State, at: Position): Promise<Result<NextEvents>> {
    const loaded = this.#traceAt(at);
    if (!loaded.ok) return loaded;
    const all = nextEventsAt(loaded.value, at.position);
    const events: NextEvent[] = [];
    for (const event of all.slice(0, MAX_NEXT_EVENTS)) {
      const next =
        event.waitsFor === undefined
          ? await this.next(state, { ...at, position: event.index }, true)
          : undefined;
      if (next?.ok === false) return next;
      events.push({ ...event, next: next?.value });
    }
    return success({ events, omitted: all.length - events.length });
  }

  /** Moves the next event of another log to a position, and validates that trace. `prefix` replaces the earlier events. */
  async takeFirst(
    at: Position,
    index: number,
    prefix?: readonly EventOrStep[],
  ): Promise<Result<DebuggedTrace>> {
    const loaded = this.#traceAt(at);
    if (!loaded.ok) return loaded;
    if (
      !nextEventsAt(loaded.value, at.position).some(
        (next) => next.index === index && next.waitsFor === undefined,
      )
    )
      return failure({
        code: "USE064",
        message: `the logs do not allow event ${index + this.firstSeq} at this position`,
      });
    const events = loaded.value.trace.events.map(
      (located, other) => (other === index ? toRequired(located) : located).event,
    );
    const fixed = [...(prefix ?? events.slice(0, at.position)), ...events.slice(index, index + 1)];
    const rest = events.toSpliced(index, 1).slice(at.position);
    return this.validate([...fixed, ...rest], { ...at, position: fixed.length }, { isReordered: true });
  }

  /** Applies an edit, and validates the result as a new trace. */
  async edit({ at, prefix, dropsRest = false }: TraceEdit): Promise<Result<DebuggedTrace>> {
    const loaded = this.#traceAt(at);
    if (!loaded.ok) return loaded;
    const rest = loaded.value.trace.events.slice(at.position).map(({ event }) => event);
    const from = { ...at, position: prefix.length };
    return dropsRest
      ? this.validate(prefix, from, { endsEarly: rest.length > 0 })
      : this.validate([...prefix, ...rest], from);
  }

  /**
   * Validates an edit of the trace `from.trace`, and assigns it a new number. If that is a merged run, the first
   * `from.position` events keep their order if they can match in it, or if the user has placed an event.
   */
  async validate(
    events: readonly EventOrStep[],
    from: Position = { trace: 0, position: events.length },
    { endsEarly = false, isReordered }: EditOptions = {},
  ): Promise<Result<DebuggedTrace>> {
    const source = this.#traceAt({ ...from, position: 0 });
    if (!source.ok) return source;
    // In a merged run, the gap may precede any of the events.
    const gap = endsEarly && source.value.order === undefined ? undefined : source.value.trace.gap;
    const logEnd = endsEarly ? undefined : source.value.trace.logEnd;
    const draft = await parseEdit(
      { ...source.value.trace, gap, logEnd, order: source.value.order },
      events,
      this.#spec,
      isReordered,
    );
    if (!draft.ok) return draft;
    const { order, ...edited } = draft.value;
    const fixedCount = Math.min(from.position, edited.events.length);
    const isOrderFixed =
      (isReordered ?? source.value.isOrderFixed) === true || events.some((event) => !("seq" in event));
    let result = await this.#search(edited, order && withFixedPrefix(order, fixedCount));
    if (result.ok && order && !isOrderFixed && result.value.report.verdict !== "conforms") {
      const { verdict, matched } = result.value.report;
      const free = await this.#search(edited, order);
      if (!free.ok || free.value.report.verdict !== verdict || free.value.report.matched > matched)
        result = free;
    }
    if (!result.ok) return result;
    const { trace, report } = result.value;
    const indexes = trace.interleaving?.indexes;
    return success(
      this.#addTrace({
        trace,
        report,
        order: order && indexes && projectOrder(order, indexes),
        isReordered: isReordered ?? source.value.isReordered,
        isOrderFixed,
      }),
    );
  }

  /** Validates the events of an edit in the orders that a relation allows. */
  async #search(edited: ValidatedPart, order: RunOrder | undefined): Promise<Result<TraceWithReport>> {
    const runs = [{ ...joinLeadIn(edited), order }];
    const result = await this.#run(({ session }) => validateTraces(runs, this.#spec, session));
    const [validated] = decideRuns(result).traces;
    if (validated === undefined) return failure(...result.report.errors);
    return success({
      trace: withEventObjects(result.reordered.get(edited.file) ?? edited),
      report: { file: validated.file, ...withDoubtOf(this.openedTrace.report, validated).report },
    });
  }

  /** Returns the line from which an event was converted. An edit of a single log has its own line numbers. */
  logLineOf({ file, line }: LocatedEvent, trace: DebuggedTrace): string | undefined {
    const log = file ?? (trace === this.openedTrace ? trace.file : undefined);
    return log === undefined ? undefined : this.#linesOf?.(log)[line - 1];
  }

  /**
   * Saves a trace (`NAME.ndjson`), or a test and its trace (`NAME.test.ts`), and returns the new files. Never
   * overwrites a file.
   */
  async save(number: number, typedPath: string): Promise<Result<readonly string[]>> {
    const expanded = expandSavePath(typedPath);
    if (!expanded.ok) return expanded;
    const file = expanded.value;
    const loadedTrace = this.#traceAt({ trace: number, position: 0 });
    if (!loadedTrace.ok) return loadedTrace;
    const stored = await findStoredForm(loadedTrace.value, this.#spec, (text) =>
      this.#run(({ spec, session }) =>
        validateBeforeSaving({ file, text }, spec, { ...session, timeoutSeconds: this.#timeoutSeconds }),
      ),
    );
    if (!stored.ok) return stored;
    const { trace, report, text } = stored.value;
    // The search may find another order in the file than the one that is shown.
    const { matched } = trace === loadedTrace.value.trace ? loadedTrace.value.report : report;
    const { hasDriver, options } = this.#system;
    // A trace that sets its own constants may not match the model used for model-based testing.
    const canReplay = hasDriver && trace.header.constants === undefined && trace.leadIn === undefined;
    const prefix = segmentOf(trace, this.#spec, 0, matched);
    const matches = canReplay
      ? await this.#run(({ spec, session }) => findPath(prefix, spec, session))
      : null;
    const steps = matches?.flatMap((match) => match.steps);
    const path = steps ? formatTestPath(steps, trace.events[matched]?.event, this.#spec) : null;
    return saveTrace({
      file,
      text,
      report: this.display(report),
      options,
      path: path && (this.#spec.modules.notation?.printer.sentence(path) ?? path),
    });
  }

  /** Stops all queries, and waits until TLC has ended. */
  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.allSettled(this.#running);
    clearTimeout(this.#idleTimer);
    await this.#evaluators.close();
  }

  /** The pool only closes the modules that no query is using. The next query loads its module again. */
  #unload(): void {
    this.#track(this.#evaluators.close()).catch(() => undefined);
  }

  #navigate(trace: Trace, stuckAt?: number): TraceNavigator {
    return new TraceNavigator(
      trace,
      this.#spec,
      (segment, position, limits) =>
        this.#run(({ spec, session }) =>
          findMatchingStates(segment, position, spec, { ...session, ...limits }),
        ),
      stuckAt,
    );
  }

  #addTrace(added: TraceWithReport): DebuggedTrace {
    const { trace, report, order } = added;
    this.#session = withVocabularyOf([segmentOf(trace, this.#spec, 0, Infinity)], this.#spec, this.#session);
    const navigator = this.#navigate(trace, report.stuck && report.matched);
    const isMerged = (order?.processes.length ?? 1) > 1;
    const debugged = {
      number: this.#traces.length,
      file: trace.file,
      header: trace.header,
      events: trace.events,
      report,
      isMerged,
      isOrderFixed: isMerged && added.isOrderFixed === true,
    };
    this.#traces.push({ ...added, debugged, navigator });
    return debugged;
  }

  /** Returns the trace of a position. Fails with USE064 if the trace or the position does not exist. */
  #traceAt({ trace, position }: Position): Result<LoadedTrace> {
    const loadedTrace = this.#traces[trace];
    const isValidPosition = Number.isInteger(position) && position >= 0;
    return loadedTrace !== undefined && isValidPosition && position <= loadedTrace.trace.events.length
      ? success(loadedTrace)
      : failure({
          code: "USE064",
          message: `there is no position ${position} in trace ${trace}`,
          repair: "Trace 0 is the trace that was opened. Positions range from 0 to the number of events.",
        });
  }

  /** Runs a query. If it loads a module, the files go to a new directory. */
  #run<T>(query: (context: QueryContext) => Promise<T>): Promise<T> {
    this.#runCount += 1;
    const session = { ...this.#session, runDir: path.join(this.#session.runDir, `query-${this.#runCount}`) };
    const promise = query({ header: this.#originalTrace.header, spec: this.#spec, session });
    return this.#track(promise).finally(() => this.#idleTimer.refresh());
  }

  #track<T>(promise: Promise<T>): Promise<T> {
    this.#running.add(promise);
    return promise.finally(() => this.#running.delete(promise));
  }
}

const nextEventsAt = (
  { trace: { events }, order }: TraceWithReport,
  position: number,
): readonly NextEvent[] => findNextEvents(events, order ?? sequentialOrder(events.length), position);

/** Returns an event that must take its step, although it is indeterminate or may follow a gap. */
const toRequired = ({ event, ...place }: LocatedEvent): LocatedEvent => ({
  ...place,
  isOptional: undefined,
  tookEffect: undefined,
  event: isIndeterminate(event) ? { ...event, ended: event.began } : event,
});

/** An edit does not settle a doubt about how the logs were read. */
const withDoubtOf = ({ doubt }: TraceReport, { file, outcome }: FinalTrace): TraceOutcome =>
  doubt === undefined || outcome.report.verdict === "inconclusive"
    ? outcome
    : toInconclusive(file, outcome, {
        cause: "doubt",
        doubt,
        reason: `the opened run has the doubt ${doubt}`,
      });

/** Explains why the only event of a segment has no successor state. */
const explainMismatch = async (segment: Segment, { spec, session }: QueryContext): Promise<NextStates> => {
  const { results, problems } = await validateBatch([segment], spec, {
    ...session,
    includeLikelyCauses: false,
  });
  const { divergence, doubt } = (results[0] && toEventLevelResult(results[0], spec)) ?? {};
  if (divergence != null && doubt === undefined) return { states: [], divergence };
  const reason = results[0] === undefined ? problems[0]?.message : doubt?.reason;
  return {
    states: [],
    incompleteReason: reason ?? "TLC did not report why the event has no successor state",
  };
};

/** Returns the divergence of a report, which includes its possible causes, if it is about just this state. */
const divergenceIn = ({ variables }: State, { divergence }: TraceReport): Divergence | undefined => {
  if (divergence?.frontierStates !== 1) return undefined;
  // Compare only the variables, because a frontier state may also contain the values of definitions.
  const [frontier = {}] = divergence.frontier;
  return Object.entries(variables).every(([name, value]) => frontier[name] === value)
    ? divergence
    : undefined;
};

const toNextState = (before: StateValues, { state, steps }: Match, spec: LoadedSpec): NextState => ({
  state: formatState(state, spec),
  steps: steps.map((step) => ({ ...step, text: formatActionCall(step, spec.modelValues) })),
  changes: diffStates(before, state, spec),
});
