import { type Problem, type Result, failure, success } from "../../../traces/problem.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { withoutUnloggedPredecessors } from "../../../traces/ordering/unloggedPredecessors.ts";
import type { LocatedEvent, LocatedGap, LogTime, RunOrder, Trace } from "../../../traces/format/trace.ts";
import {
  forEachEvent,
  withEventObjects,
  type EventList,
  type ListedTrace,
} from "../../../traces/table/eventTable.ts";
import { readTraceTable, toListedTrace, toTrace, type TraceTable } from "../../../traces/table/traceTable.ts";
import { isFromRecorder } from "../../../traces/histories/operations.ts";
import { unfoldNamed } from "../../spec/actions/actionNames.ts";
import { wholeOccurrences } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { avoiding } from "../../spec/properties/avoidance.ts";
import { itfConventions } from "../../spec/values/itfConventions.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { startAtCompleteState, type MidRunStart } from "./midRunStart.ts";
import type { Segment } from "../convert/composition.ts";
import { checkHeaderNames } from "../convert/checkNames.ts";
import { withoutChainLinks } from "../convert/initChains.ts";
import { createStatsCollector, type TraceStats } from "./traceStats.ts";
import { MAX_EVENTS, OMITTED_HEADER } from "../../../traces/format/decode.ts";
import { readItf, type ItfParameter, type ItfSpec } from "../../../traces/logs/itf/fromItf.ts";
import { hasFraction } from "../convert/values/loggedAtoms.ts";
import { checkFractions } from "../convert/values/mappingProblems.ts";
import { mapValues, type MappedTrace } from "../convert/values/mapValues.ts";
import { heldRunProblem } from "./heldRuns.ts";
import { FileInspector } from "./fileInspector.ts";
import { checkRun, checkStart, startWarnings } from "../convert/loggedStart.ts";
import { withRunSetup } from "./runSetup.ts";
import { quintLabelsOf } from "../convert/quintLabels.ts";
import { classifyFile, type FileKind } from "../read/fileKind.ts";
import { prepareSingleLog } from "./singleLog.ts";
import type { ReadLogs } from "../read/run.ts";

/** A trace that has passed all checks that do not need TLC. */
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
  /** The trace as it was logged. Absent if `table` has the events as they were logged. */
  readonly logged?: Trace;
  /** The events to validate. */
  readonly table: EventList;
}

export interface OpenOptions {
  readonly kind?: Result<FileKind> | undefined;
  readonly prefetched?: Promise<Result<TraceTable>>;
  readonly signal?: AbortSignal;
}

/**
 * Prepares a trace file or an ITF file for validation against a spec, reading it unless `prefetched` holds the result. Returns a
 * run to merge instead if the line order is not the step order, because the file has several runs, or
 * concurrent operations or nodes. Rejects if the signal is aborted.
 */
export const openFileSource = async (
  file: string,
  spec: DeclaredSpec,
  { kind, prefetched, signal }: OpenOptions = {},
): Promise<Result<TraceSource | ReadLogs>> => {
  const itf = await readIfItf(file, kind ?? (await classifyFile(file)), spec);
  if (itf !== undefined)
    return itf.ok
      ? toLogSource({ input: { files: [file] }, logs: success({ traces: [itf.value] }) }, spec)
      : itf;
  const inspector = new FileInspector(file, spec);
  const read = await inspectFile(file, inspector, { prefetched, signal });
  if (!read.ok) return read;
  const { header, gap, events } = read.value;
  if (gap !== undefined && events === 0) {
    const trace = toTrace(read.value);
    if (startAtCompleteState(trace, spec) !== undefined) return toFileSource(trace, undefined, spec);
  }
  const problems = [
    ...checkHeaderNames({ file, header }, spec),
    ...inspector.nameProblems(),
    ...checkStart({ file, events: inspector.start }, spec),
  ];
  return problems.length > 0 ? failure(...problems) : toTableSource(read.value, inspector, spec);
};

/** Reads a trace file, so that all its errors are known before TLC starts, and shows each event to the inspector. */
const inspectFile = async (
  file: string,
  inspector: FileInspector,
  { prefetched, signal }: OpenOptions,
): Promise<Result<TraceTable>> => {
  const onEvent = (located: LocatedEvent): void => {
    signal?.throwIfAborted();
    inspector.add(located);
  };
  if (prefetched === undefined)
    return readTraceTable(file, { onHeader: (header) => inspector.begin(header), onEvent });
  const read = await prefetched;
  if (!read.ok) return read;
  inspector.begin(read.value.header);
  forEachEvent(read.value.table, onEvent);
  return read;
};

/** Decides whether the table of a trace file is searched as it is, or after its values are mapped, or merged. */
const toTableSource = (
  trace: TraceTable,
  inspector: FileInspector,
  spec: DeclaredSpec,
): Result<TraceSource | ReadLogs> => {
  const { order, watch, seen, start } = inspector;
  const { file, header, events, digest } = trace;
  const kind = order.kindOf(trace);
  // A conversion may depend on all values of the run, so it needs all events at once.
  const needsMapping =
    spec.declarations.values !== undefined ||
    seen.authoredForms ||
    seen.fraction ||
    hasFraction(header.constants);
  // So does a second reading, and a cached verdict would lack its doubt.
  const hasDoubts = watch.hasDoubts && !isFromRecorder(trace);
  const inLineOrder = (table: EventList): Result<TraceSource> => {
    const doubts = hasDoubts ? watch.doubts().map((doubt) => ({ ...doubt, file })) : [];
    const assumptions = [...startWarnings(start, spec), ...doubts];
    return success({ ...trace, table, stats: inspector.stats(), assumptions });
  };
  if (kind === "only" && !needsMapping && (!hasDoubts || events > MAX_EVENTS))
    return inLineOrder(trace.table);
  if (events > MAX_EVENTS)
    return kind === "possible" && !needsMapping
      ? inLineOrder(withUntriedOrders(trace.table))
      : failure(heldRunProblem(file, kind === "only" ? "values" : "unordered"));
  if (kind === "only") return toFileSource(toTrace(trace), hasDoubts ? undefined : digest, spec);
  return success({
    input: { files: [file] },
    // The events of many files may wait for their merge, and only a table is small enough for that.
    get logs() {
      const logged = kind === "unknown" ? toListedTrace(trace) : withoutUnloggedPredecessors(toTrace(trace));
      return success({ traces: [logged] });
    },
  });
};

const UNTRIED_ORDERS = "a later line may have happened first, and the trace is too long to try other orders";

/** Makes every mismatch inconclusive, for a trace that is too long to merge but may match in the order of its lines. */
const withUntriedOrders = (table: EventList): EventList => ({
  length: table.length,
  slice: (from, to) =>
    table.slice(from, to).map((located) => ({ ...located, missingPredecessor: UNTRIED_ORDERS })),
});

/** Prepares the converted runs of one file. Returns them for merging, unless there is one whose lines are its steps. */
export const toLogSource = (read: ReadLogs, spec: DeclaredSpec): Result<TraceSource | ReadLogs> => {
  if (!read.logs.ok) return read.logs;
  const { traces, records } = read.logs.value;
  const [run, ...otherRuns] = traces;
  if (run === undefined || otherRuns.length > 0) return success(read);
  const single = prepareSingleLog(withEventObjects(run), spec);
  if (!single.isSequential) return success({ ...read, logs: success({ traces: [single.trace], records }) });
  const trace = withRunSetup(single.trace, records?.setupOf(run.run), spec);
  return trace.ok ? toTraceSource(trace.value, spec) : trace;
};

/** Prepares a file whose events are in memory. Its verdict is not cached if that would lose a warning. */
const toFileSource = (trace: Trace, digest: string | undefined, spec: DeclaredSpec): Result<TraceSource> => {
  const source = toTraceSource(trace, spec);
  return source.ok && source.value.mapping?.warnings.length === 0
    ? success({ ...source.value, digest })
    : source;
};

/**
 * Prepares a run that is searched as a whole. Its events become objects, which the source shares with its segment and
 * with the confirmations of its finding, so a source must not outlive those.
 */
export const toTraceSource = (run: ListedTrace, spec: DeclaredSpec): Result<TraceSource> => {
  const loggedTrace = withEventObjects(run);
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
    table: events,
  });
};

/** The approximate size of an event in a file. */
export const EVENT_BYTES = 150;

type Spec = Pick<DeclaredSpec, "behaviour" | "declarations" | "model" | "modelValues" | "modules" | "shape">;

/** Gives a trace without a header the name of its spec, so that it can be merged and written. */
export const withHeader = <Log extends Pick<Trace, "header">>(
  trace: Log,
  { model }: Pick<LoadedSpec, "model">,
): Log =>
  trace.header.spec === OMITTED_HEADER.spec
    ? { ...trace, header: { ...trace.header, spec: model.rootModule } }
    : trace;

/** Reads the run in an ITF file. Returns undefined for a trace file. */
export const readIfItf = async (
  file: string,
  kind: Result<FileKind>,
  spec: DeclaredSpec,
): Promise<Result<Trace> | undefined> => {
  if (!kind.ok) return kind;
  if (kind.value !== "itf") return undefined;
  const run = await readItf(file, toItfSpec(spec));
  return run.ok ? success(await withoutChainLinks(run.value, spec)) : run;
};

/**
 * Exposes each action's internal choices as parameters, because Quint logs all choices in ITF. Those of a Quint spec
 * are always exposed.
 */
export const withItfChoices = (spec: DeclaredSpec): DeclaredSpec => {
  if (spec.modules.quint !== undefined) return spec;
  const unfolded = { ...spec, shape: unfoldNamed(spec, "innermost") };
  const { avoids } = spec.declarations;
  return avoids === undefined ? unfolded : avoiding(avoids, unfolded);
};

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
