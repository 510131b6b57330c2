import { groupRotatedFiles } from "../../files/rotatedLogs.ts";
import type { LocatedGap, Trace } from "../../format/trace.ts";
import { countRepeats } from "../../format/repeatedProblems.ts";
import { groupBy } from "../../groupBy.ts";
import { FallCounter } from "../../ordering/fallCounter.ts";
import { isOrderedByLine } from "../../ordering/printedTimes.ts";
import { CUT_WITHIN_RUN, NEWEST_FIRST, SHARED_LINE } from "../../ordering/readingDoubts.ts";
import { allOf, failure, success, type Problem, type Result } from "../../problem.ts";
import { callUserFunction } from "./callUserFunction.ts";
import { runExclusively } from "./deferredResults.ts";
import { checkEvent } from "./eventFields.ts";
import { converterProblem, lineKey, RecordExtractor } from "../extractRecords.ts";
import { normalizeEvent } from "./fromLog.ts";
import { createConflictReporter, REPORTED_LOSS, type LogEntry } from "../logEntry.ts";
import type { FromRun, LogLine, TimelineEntry } from "../logEvent.ts";
import { takeRepeatedKeys, watchRepeatedKeys } from "../repeatedKeys.ts";
import type { LogConverter } from "./converter.ts";
import { buildTraces, collectConstants } from "../grouping/logRuns.ts";
import { RunNameCheck } from "../grouping/runNames.ts";
import type { RunRecords } from "../grouping/runRecords.ts";
import { logEndsOf } from "./runLogEnds.ts";
import { parseRunResult, type RunResult } from "./runResult.ts";
import { snapshotEvents } from "./snapshot.ts";
import { UNDECLARED_LATE } from "../readerWarnings.ts";
import type { PrintedTime } from "../times/printedTime.ts";
import { toId } from "../eventIds.ts";

/** The config file's functions for logs that can be interpreted only together. */
export interface RunConverters {
  readonly spec: string;
  readonly fromLog: LogConverter;
  readonly fromRun: FromRun;
}

/** The traces of a run, one per node, and its timeline. */
export interface RunTraces<Log = Trace> {
  readonly traces: readonly Log[];
  /** The records of the logs, if they were collected. */
  readonly records?: Pick<RunRecords, "setupOf"> | undefined;
  readonly story?: readonly TimelineEntry[] | undefined;
}

/**
 * Reads all logs of a run. `fromLog` extracts the relevant records of each log, and `fromRun` converts them
 * to events. Reports the same problems as `LogReader` and `buildLogTraces`.
 */
export const readRunLogs = async (
  files: readonly string[],
  { spec, fromLog, fromRun }: RunConverters,
  runRecords?: RunRecords,
): Promise<Result<RunTraces>> => {
  const logs: Result<readonly LogLine[]>[] = [];
  const extractor = new RecordExtractor(fromLog);
  // Read the logs one at a time, because each may take 256 MiB.
  for (const log of groupRotatedFiles(files.toSorted()).logs)
    logs.push(await runExclusively(() => extractor.extract(log, runRecords?.addLog())));
  const records = allOf(logs);
  if (!records.ok) return records;
  const [file = ""] = files;
  watchRepeatedKeys();
  const result = callUserFunction(() => snapshotEvents(fromRun(records.value.flat())));
  extractor.ledger.addDoubts(takeRepeatedKeys() ?? [], { file, line: 1 });
  if (!result.ok) return failure(converterProblem("fromRun", result.reason, { file }));
  const run = parseRunResult(result.value);
  if (typeof run === "string") return failure(converterProblem("fromRun", run, { file }));
  const { events, timeline } = run;
  const skipProblems = extractor.count(events.map(normalizeEvent));
  if (skipProblems.length > 0) return failure(...skipProblems);
  // A timeline without events means that `fromRun` recognized the logs but found nothing to validate.
  if (events.length === 0 && timeline !== undefined) return success({ traces: [], story: timeline });
  if (events.length === 0)
    return failure({
      code: "CFG074",
      file,
      message: "fromLog and fromRun in the config file returned no event for these logs",
      repair: "Compare the patterns in fromLog and fromRun with the lines of the logs.",
    });
  extractor.checkUndefined(events.map(normalizeEvent));
  const { ledger } = extractor;
  ledger.end();
  const undefinedValues = ledger.counter.takeProblems();
  if (undefinedValues.length > 0) return failure(...undefinedValues);
  const traces = buildNodeTraces(run, { spec, fromLog, firstFile: file, extractor });
  return traces.ok
    ? success({
        traces: ledger.counter.attachTo(withDamage(traces.value, extractor.damaged)),
        story: timeline,
        records: runRecords,
      })
    : traces;
};

/** A truncated record may have been any event of any run, at any time. */
const withDamage = (traces: readonly Trace[], [gap]: readonly LocatedGap[]): readonly Trace[] => {
  if (gap === undefined) return traces;
  const missingPredecessor = `the record lost at ${gap.file ?? ""}:${gap.line} may have happened first`;
  return traces.map((trace) => ({
    ...trace,
    events: trace.events.map((located) => ({ ...located, missingPredecessor })),
    gap: trace.gap ?? gap,
  }));
};

interface RunContext extends Omit<RunConverters, "fromRun"> {
  readonly firstFile: string;
  readonly extractor: RecordExtractor;
}

/** Checks the events, and gives each the facts of the records that it cites. */
const toEntries = (
  events: RunResult["events"],
  { facts, sharedLines, ledger }: RecordExtractor,
  { declaresSkew, hasSkew }: LogConverter,
): Result<readonly LogEntry[]> => {
  const entries: LogEntry[] = [];
  const isSkewUnknown = declaresSkew === true && hasSkew !== true;
  const comparesNodes = !isSkewUnknown && events.some(({ node }) => node !== events[0]?.node);
  const timesByLine = new Map(
    [...sharedLines].map(([key, times]) => [
      key,
      {
        goesBack: times.some(({ ms }, index) => ms < (times[index - 1]?.ms ?? ms)),
        byTime: new Map<unknown, PrintedTime>(times.map((time) => [time.ms, time])),
      },
    ]),
  );
  for (const [index, { file, line: logLine, also, ...event }] of events.map(normalizeEvent).entries()) {
    // In JavaScript, an event that is in no log, such as a final assertion, may lack a location.
    const line = (logLine as number | undefined) ?? index + 1;
    const key = lineKey({ file, line: logLine });
    const { text, log, isRepeat, printed: ofLine } = facts.get(key) ?? {};
    const shared = timesByLine.get(key);
    const printed = shared ? shared.byTime.get(event.at) : ofLine;
    const cuts = [logLine, ...(also ?? [])].flatMap(
      (cited) => facts.get(lineKey({ file, line: cited }))?.isCut ?? [],
    );
    const isCut = cuts.includes(true) || cuts[0];
    const checked = checkEvent(event, { callback: "fromRun", file, line, text });
    if (!checked.ok) return checked;
    const needsTime = shared !== undefined && (shared.goesBack || comparesNodes);
    if (needsTime && event.at === undefined && isOrderedByLine(event))
      ledger.warn(SHARED_LINE, { file, line });
    const gapFields: Partial<LogEntry> = event.lost === true ? REPORTED_LOSS : {};
    entries.push({
      location: { file, line, also },
      event: checked.value,
      log,
      printed,
      isCut,
      isRepeat,
      ...gapFields,
    });
  }
  return success(entries);
};

/**
 * The steps without a node are in the order in which `fromRun` returns them. If that is one log after the other, the
 * function has probably not ordered them at all. Problems: CFG134.
 */
const findConcatenation = (entries: readonly LogEntry[]): readonly Problem[] => {
  const steps = entries.filter(
    ({ event, location }) => event?.action && event.action !== "Init" && location.file,
  );
  const logOf = ({ log, location }: LogEntry): string | undefined => log ?? location.file;
  const firsts = steps.filter(
    (step, index) => index === 0 || logOf(step) !== logOf(steps[index - 1] ?? step),
  );
  const isOrdered = ({ event }: LogEntry): boolean =>
    (event?.at ?? event?.began ?? event?.order) !== undefined;
  const isConcatenated = firsts.length > 1 && new Set(firsts.map(logOf)).size === firsts.length;
  if (!isConcatenated || steps.some(isOrdered)) return [];
  const { file, line } = firsts[1]?.location ?? {};
  return [
    {
      code: "CFG134",
      file,
      line,
      message:
        "fromRun returns the steps of one log after those of another, and gives them no node and no time",
      repair: "Give each event its node. If fromRun has sorted the events, return the sort key as order.",
    },
  ];
};

/** Builds one trace per node. The run's constants are collected from all its events. */
const buildNodeTraces = (
  { events, constants: runConstants }: RunResult,
  { spec, fromLog, firstFile, extractor }: RunContext,
): Result<readonly Trace[]> => {
  const { ledger } = extractor;
  const warn = ledger.warn.bind(ledger);
  const converted = toEntries(events, extractor, fromLog);
  if (!converted.ok) return converted;
  const entries = converted.value;
  const problems: Problem[] = [];
  const hasRuns = events.some(({ run }) => run !== undefined);
  const declared: LogEntry = { location: { file: firstFile, line: 1 }, event: { constants: runConstants } };
  const constants = collectConstants(
    [declared, ...(hasRuns ? [] : entries)],
    createConflictReporter("", problems),
  );
  const nodes = groupBy(entries, ({ event }) => (toId(event?.node) as string | undefined)?.toString());
  for (const nodeEntries of nodes.values()) {
    const names = new RunNameCheck((problem) => problems.push(problem));
    for (const { event = {}, location } of nodeEntries) names.add([event], { file: firstFile, ...location });
  }
  problems.push(...findConcatenation(nodes.get(undefined) ?? []));
  if (problems.length > 0) return failure(...countRepeats(problems));
  const lateEntry = entries.find(({ event }) => event?.late !== undefined);
  if (lateEntry && fromLog.lateEvents !== true)
    warn(UNDECLARED_LATE, { file: firstFile, ...lateEntry.location });
  const mayBeLate = (): boolean | undefined => lateEntry !== undefined || fromLog.lateEvents;
  // An event that cites a cut line stands for it, unless the line may belong to another run.
  const cutLines = extractor.cutLines.filter(
    (cut) => hasRuns || entries.every(({ location, isCut }) => isCut !== true || location.file !== cut.file),
  );
  const ids = new Set(events.flatMap(({ id }) => (id === undefined ? [] : String(id))));
  const logEnds = logEndsOf(extractor.times, entries, mayBeLate);
  const ofLogs = { ...(cutLines.length > 0 && { cutLines }), ...(logEnds.length > 0 && { logEnds }) };
  const traces: Trace[] = [];
  for (const [node, nodeEntries] of nodes) {
    const falls = new FallCounter();
    const counted = nodeEntries.map((entry) => falls.count(entry));
    if (falls.hidesReversedRuns) warn(NEWEST_FIRST, { file: firstFile, ...nodeEntries[0].location });
    const last = nodeEntries.at(-1);
    const cut = cutLines.find(({ file }) => file === last?.location.file || file === last?.log);
    if (cut !== undefined && falls.isBehind) warn(CUT_WITHIN_RUN, cut);
    const nodeTraces = buildTraces(counted, {
      file: node ?? nodeEntries[0].location.file ?? "",
      spec,
      ids,
      mayBeLate,
      constants,
    });
    if (!nodeTraces.ok) return nodeTraces;
    for (const trace of nodeTraces.value) traces.push({ ...trace, ...ofLogs });
  }
  return success(traces);
};
