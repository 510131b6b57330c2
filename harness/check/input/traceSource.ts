import { type Problem, type Result, failure, success } from "../../../traces/problem.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { withoutUnloggedPredecessors } from "../../../traces/ordering/unloggedPredecessors.ts";
import type { LocatedEvent, LocatedGap, LogTime, RunOrder, Trace } from "../../../traces/format/trace.ts";
import { listCursor, scanTraceFile, type EventCursor } from "../../../traces/files/traceFile.ts";
import type { RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import { isFromRecorder } from "../../../traces/histories/operations.ts";
import { fileSize } from "../../common/files.ts";
import { unfoldNamed } from "../../spec/actions/actionNames.ts";
import { NO_DECLARATIONS, wholeOccurrences, type Declarations } from "../../spec/actions/actionContext.ts";
import { avoiding } from "../../spec/properties/avoidance.ts";
import { itfConventions } from "../../spec/values/itfConventions.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { startAtCompleteState, type MidRunStart } from "./midRunStart.ts";
import type { Segment } from "./composition.ts";
import { checkHeaderNames } from "./checkNames.ts";
import { withoutChainLinks } from "./initChains.ts";
import { allWithListsAsSets } from "./listsAsSets.ts";
import { createStatsCollector, type TraceStats } from "./traceStats.ts";
import { MAX_EVENTS, OMITTED_HEADER, readTrace } from "../../../traces/format/decode.ts";
import { readItf, type ItfParameter, type ItfSpec } from "../../../traces/logs/itf/fromItf.ts";
import { readLog } from "../../../traces/logs/readLog.ts";
import { hasFraction } from "./values/loggedAtoms.ts";
import { checkFractions } from "./values/mappingProblems.ts";
import { mapValues, type MappedTrace } from "./values/mapValues.ts";
import type { RecordListener } from "../../../traces/logs/grouping/runRecords.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { heldRunProblem } from "./heldRuns.ts";
import { FileInspector } from "./fileInspector.ts";
import { checkRun, checkStart, startWarnings } from "./loggedStart.ts";
import { collectRecordsFor, withRunSetup } from "./runSetup.ts";
import { quintLabelsOf } from "./quintLabels.ts";
import { classifyFile, type FileKind } from "./fileKind.ts";
import { prepareSingleLog } from "./singleLog.ts";
import type { MergedRun, ReadLogs } from "./run.ts";

/** A trace that has passed all checks that do not need TLC, and whose events can be read sequentially. */
export interface TraceSource {
  readonly file: string;
  readonly header: TraceHeader;
  readonly events: number;
  readonly gap?: LocatedGap;
  /** The time up to which the logs are known to have all steps of the run. */
  readonly endTime?: LogTime | undefined;
  /** Set if the log starts mid-run. The events then follow a complete state taken from the log. */
  readonly midRunStart?: MidRunStart;
  /** Set if the events continue a run whose earlier events lead to these states. */
  readonly start?: Segment["start"];
  /**
   * The happens-before relation, for a trace of several processes whose events may have happened in another
   * order.
   */
  readonly order?: RunOrder | undefined;
  /** The approximate size of the file, or of an equivalent file for a trace in memory. */
  readonly bytes: number;
  /** The SHA-256 of the file. Absent for a trace in memory. */
  readonly digest?: string;
  /** Statistics on what the events log. */
  readonly stats: TraceStats;
  /** The outcome of applying `values` in the config file. Absent for a file that is streamed. */
  readonly mapping?: Omit<MappedTrace, "trace">;
  /** The warnings that say what a logged start assumes. */
  readonly assumptions?: readonly Problem[];
  /** The trace as it was logged. Absent for a file that is streamed. */
  readonly logged?: Trace;
  readonly read: () => EventCursor;
}

/**
 * Scans a whole trace file, so that all its format errors are known before TLC starts. Its names are checked
 * against the spec later. The statistics are incomplete if `needsStats` returns false.
 */
export const scanSource = async (
  file: string,
  declarations: Declarations | undefined,
  onEvent: (located: LocatedEvent) => void = () => undefined,
  needsStats: () => boolean = () => true,
): Promise<Result<TraceSource>> => {
  let collector = createStatsCollector();
  const onHeader = ({ constants }: TraceHeader): void => {
    collector = createStatsCollector(constants);
  };
  const handleEvent = (located: LocatedEvent): void => {
    if (needsStats()) collector.addLoggedEvent(located, declarations);
    onEvent(located);
  };
  const scanned = await scanTraceFile(file, { onHeader, onEvent: handleEvent, maxEvents: Infinity });
  return scanned.ok ? success({ ...scanned.value, stats: collector.stats() }) : scanned;
};

export interface OpenOptions {
  readonly kind?: Result<FileKind> | undefined;
  readonly prefetched?: Promise<Result<TraceSource>>;
  readonly signal?: AbortSignal;
  /** Whether the events of a run to merge may stay in memory, so that its file is decoded only once. */
  readonly mayKeepEvents?: boolean;
  /** Receives the events of a trace file that is read but not validated. Its statistics are then incomplete. */
  readonly onEvent?: ((file: string, located: LocatedEvent) => void) | undefined;
}

/**
 * Prepares a file for validation against a spec, scanning it unless `prefetched` holds the result. Returns a
 * run to merge instead if the line order is not the step order, because the file has several runs, or
 * concurrent operations or nodes. Rejects if the signal is aborted.
 */
export const openFileSource = async (
  file: string,
  spec: LoadedSpec,
  { kind, prefetched, signal, mayKeepEvents = false, onEvent }: OpenOptions = {},
): Promise<Result<TraceSource | MergedRun | ReadLogs>> => {
  const records = collectRecordsFor(spec);
  const logRuns = await readAsLog(file, kind ?? (await classifyFile(file, spec)), spec, records?.addLog());
  if (logRuns !== undefined)
    return logRuns.ok ? toLogSource(file, { traces: logRuns.value, records }, spec) : logRuns;
  const earlyScan = prefetched ?? (isSmallFile(file) ? scanSource(file, spec.declarations) : undefined);
  // `fromRun` reads the files of a run in its own way.
  const keepsEvents = mayKeepEvents && earlyScan === undefined && spec.declarations?.fromRun === undefined;
  const inspector = new FileInspector(file, spec, keepsEvents);
  const { order, start } = inspector;
  const inspectEvent = (located: LocatedEvent): void => {
    signal?.throwIfAborted();
    inspector.add(located);
    onEvent?.(file, located);
  };
  // The statistics of a run to merge are collected after the merge.
  const scanned = await (earlyScan ??
    scanSource(file, spec.declarations, inspectEvent, () => !order.needsMerge && onEvent === undefined));
  if (!scanned.ok) return scanned;
  if (earlyScan !== undefined) await forEachEvent(scanned.value, inspectEvent);
  const { header, gap, events } = scanned.value;
  if (gap !== undefined && events === 0) {
    const trace = await readTrace(file);
    if (trace.ok && startAtCompleteState(trace.value, spec) !== undefined)
      return toFileSource(trace, undefined, spec);
  }
  const problems = [
    ...checkHeaderNames({ file, header }, spec),
    ...inspector.nameProblems(),
    ...checkStart({ file, events: start }, spec),
  ];
  return problems.length > 0 ? failure(...problems) : toScannedSource(scanned.value, inspector, spec);
};

/** Decides whether a trace file is streamed, read into memory or merged. */
const toScannedSource = async (
  source: TraceSource,
  { order, watch, seen, start, keptEvents }: FileInspector,
  spec: LoadedSpec,
): Promise<Result<TraceSource | MergedRun | ReadLogs>> => {
  const { file, header, gap, events, digest } = source;
  const kind = order.kindOf(source);
  // A conversion may depend on all values of the run, so the events cannot be streamed.
  const needsMapping =
    spec.declarations?.values !== undefined ||
    seen.authoredForms ||
    seen.fraction ||
    hasFraction(header.constants);
  // A second reading needs the events in memory, and a cached verdict would lack its doubt.
  const hasDoubts = watch.hasDoubts && !isFromRecorder(source);
  const doubts = hasDoubts ? watch.doubts().map((doubt) => ({ ...doubt, file })) : [];
  const streamed = { ...source, assumptions: [...startWarnings(start, spec), ...doubts] };
  if (kind === "only" && !needsMapping && (!hasDoubts || events > MAX_EVENTS)) return success(streamed);
  if (events > MAX_EVENTS)
    return kind === "possible" && !needsMapping
      ? success(withUntriedOrders(streamed))
      : failure(heldRunProblem(file, kind === "only" ? "values" : "unordered"));
  if (kind === "only") return toFileSource(await readTrace(file), hasDoubts ? undefined : digest, spec);
  const kept =
    gap === undefined && keptEvents !== undefined ? { file, header, events: keptEvents } : undefined;
  if (kind === "unknown") return success(toRunToMerge(file, kept && { traces: [kept] }));
  const trace = kept === undefined ? await readTrace(file) : success(kept);
  return trace.ok
    ? success(toRunToMerge(file, { traces: [withoutUnloggedPredecessors(trace.value)] }))
    : trace;
};

/** Makes every mismatch inconclusive, for a trace that is too long to merge but may match in the order of its lines. */
const withUntriedOrders = (source: TraceSource): TraceSource => ({
  ...source,
  read: () => {
    const cursor = source.read();
    const missingPredecessor =
      "a later line may have happened first, and the trace is too long to try other orders";
    return {
      ...cursor,
      next: async () => {
        const located = await cursor.next();
        return located && { ...located, missingPredecessor };
      },
    };
  },
});

const toLogSource = (
  file: string,
  log: RunTraces,
  spec: LoadedSpec,
): Result<TraceSource | MergedRun | ReadLogs> => {
  const [run, ...otherRuns] = log.traces;
  if (run === undefined || otherRuns.length > 0) return success(toRunToMerge(file, log));
  const single = prepareSingleLog(run, spec);
  if (!single.isSequential) return success(toRunToMerge(file, { ...log, traces: [single.trace] }));
  const trace = withRunSetup(run, log.records?.of(run.run), spec);
  return trace.ok ? toTraceSource(trace.value, spec) : trace;
};

const toRunToMerge = (file: string, logs: RunTraces | undefined): MergedRun | ReadLogs => {
  const input = { files: [file] };
  return logs === undefined ? input : { input, logs: success(logs) };
};

/** Prepares a file that was read into memory. Its verdict is not cached if that would lose a warning. */
const toFileSource = (
  trace: Result<Trace>,
  digest: string | undefined,
  spec: LoadedSpec,
): Result<TraceSource> => {
  const source = trace.ok ? toTraceSource(trace.value, spec) : trace;
  return source.ok && source.value.mapping?.warnings.length === 0
    ? success({ ...source.value, digest })
    : source;
};

/**
 * Returns whether a file is short enough to keep decoded in memory. A pipe reports size 0 and does not count
 * as short.
 */
export const isSmallFile = (file: string): boolean => {
  const size = fileSize(file);
  return size > 0 && size <= thresholds.decodedTraceBytes;
};

const forEachEvent = async (
  { read }: TraceSource,
  callback: (located: LocatedEvent) => void,
): Promise<void> => {
  const { next } = read();
  for (let located = await next(); located !== undefined; located = await next()) callback(located);
};

/** Prepares a trace in memory for validation. */
export const toTraceSource = (loggedTrace: Trace, spec: LoadedSpec): Result<TraceSource> => {
  const mapped = mapValues(loggedTrace, spec);
  if (!mapped.ok) return mapped;
  const { trace: fullTrace, ...mapping } = mapped.value;
  const { trace, midRunStart } = startAtCompleteState(fullTrace, spec) ?? { trace: fullTrace };
  const nameProblems = checkRun(trace, spec);
  const problems = nameProblems.length > 0 ? nameProblems : checkFractions(fullTrace, spec);
  if (problems.length > 0) return failure(...problems);
  const { file, header, events, gap, unused } = trace;
  // After a mid-run start, events are validated in line order.
  const order = midRunStart === undefined ? trace.order : undefined;
  const { records } = loggedTrace;
  const collector = createStatsCollector(header.constants);
  for (const located of events) collector.addLoggedEvent(located, spec.declarations);
  const stats = { ...collector.stats(), ...(unused && { unused }), ...(records && { records }) };
  const counts = { events: events.length, bytes: events.length * EVENT_BYTES };
  return success<TraceSource>({
    file,
    header,
    ...counts,
    gap,
    endTime: loggedTrace.logEnd?.proven,
    midRunStart,
    order,
    stats,
    mapping,
    assumptions: startWarnings(events, spec),
    logged: loggedTrace,
    read: () => listCursor(events),
  });
};

/** The approximate size of an event in a file. */
export const EVENT_BYTES = 150;

type Spec = Pick<LoadedSpec, "behaviour" | "declarations" | "model" | "modelValues" | "modules" | "shape">;

/** Gives a trace without a header the name of its spec, so that it can be merged and written. */
export const withHeader = (trace: Trace, { model }: Pick<LoadedSpec, "model">): Trace =>
  trace.header.spec === OMITTED_HEADER.spec
    ? { ...trace, header: { ...trace.header, spec: model.rootModule } }
    : trace;

/**
 * Reads the runs in a log or ITF file. Returns undefined for a trace file, and for a log if no `fromLog` is
 * configured.
 */
export const readAsLog = async (
  file: string,
  kind: Result<FileKind>,
  spec: LoadedSpec,
  onRecord?: RecordListener,
): Promise<Result<readonly Trace[]> | undefined> => {
  if (!kind.ok) return kind;
  if (kind.value === "trace") return undefined;
  if (kind.value === "itf") {
    const run = await readItf(file, toItfSpec(spec));
    return run.ok ? success([await withoutChainLinks(run.value, spec)]) : run;
  }
  return allWithListsAsSets(
    await readLog(file, { spec: spec.model.rootModule, fromLog: kind.value, onRecord }),
    spec,
  );
};

/**
 * Exposes each action's internal choices as parameters, because Quint logs all choices in ITF. Those of a Quint spec
 * are always exposed.
 */
export const withItfChoices = (spec: LoadedSpec): LoadedSpec => {
  if (spec.modules.quint !== undefined) return spec;
  const unfolded = { ...spec, shape: unfoldNamed({ ...spec, actionNames: "inner" }, "innermost") };
  const { avoids } = spec.declarations ?? NO_DECLARATIONS;
  return avoids === undefined ? unfolded : avoiding(avoids, unfolded);
};

export const toTraceList = (run: Result<Trace>): Result<readonly Trace[]> =>
  run.ok ? success([run.value]) : run;

const toItfSpec = (spec: Spec): ItfSpec => {
  const { model, modelValues } = spec;
  const actions = new Map<string, readonly ItfParameter[]>();
  const unusedSymbols = new Map<string, readonly string[]>();
  for (const { name, args, binders, before, after, call } of wholeOccurrences(spec)) {
    const symbols = new Map(
      binders.flatMap(({ names, group }) =>
        group.uids.map((uid, index) => [names[index], model.parameters.get(uid)?.name] as const),
      ),
    );
    const texts = [...binders.map(({ text }) => text.replace(/^.*? \\in /, "")), ...before, ...after, call];
    const unreferenced = [...symbols].flatMap(([text = "", symbol]) =>
      symbol === undefined || texts.some((expression) => expression.includes(text)) ? [] : [symbol],
    );
    unusedSymbols.set(
      name,
      unusedSymbols.get(name)?.filter((symbol) => unreferenced.includes(symbol)) ?? unreferenced,
    );
    const knownParameters = actions.get(name) ?? [];
    const parameters = args.map(({ parameter, text }) => {
      const previous = knownParameters.find((candidate) => candidate.name === parameter);
      const symbol = symbols.get(text.replaceAll(/^\(+|\)+$/g, ""));
      const passedSymbols =
        symbol === undefined || previous?.passedSymbols === null
          ? null
          : [...(previous?.passedSymbols ?? []), symbol];
      return { name: parameter, passedSymbols };
    });
    const otherParameters = knownParameters.filter((candidate) =>
      args.every(({ parameter }) => parameter !== candidate.name),
    );
    actions.set(name, [...otherParameters, ...parameters]);
  }
  return {
    name: model.rootModule,
    variables: new Set(model.variables.map(({ name }) => name)),
    constants: new Set(model.constants.map(({ name }) => name)),
    actions,
    unusedSymbols,
    ...itfConventions({ model, modelValues }),
    quint: quintLabelsOf(spec),
  };
};
