import { rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { traceProblem } from "../../../../traces/format/codes.ts";
import type { FromLog, LogEvent } from "../../../../traces/logs/logEvent.ts";
import { allOf, failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import { createLogReader, isTraceStart } from "../../../../traces/logs/readLog.ts";
import { isOperation } from "../../../../traces/ordering/times.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { allWithListsAsSets } from "../../input/listsAsSets.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { withoutInterrupts } from "../../../tlc/shutdown.ts";
import type { ValidationResult } from "../../result/validationResult.ts";
import { createLiveLogs, type NewLines } from "./liveLogs.ts";
import { createLiveRun } from "./liveRun.ts";
import { mapWithoutStandIns } from "../../input/values/mapValues.ts";

/** The interval at which the logs are polled, in milliseconds. */
const POLL_INTERVAL_MS = 500;

/**
 * Validates a run while its logs grow, until an event does not match or the signal is aborted. `findLogs`
 * lists the log files, and may return new ones on each call.
 */
export const validateLive = (
  findLogs: () => Promise<readonly string[]>,
  spec: LoadedSpec,
  { signal, ...session }: TlcSession,
): Promise<ValidationResult> =>
  // The remaining events are validated even after Ctrl-C.
  withoutInterrupts(async () => {
    const events = createLiveEvents(findLogs, spec);
    const run = createLiveRun(spec, session, events.lossReason);
    /**
     * The milliseconds spent idle between polls, during which new lines could have been read and validated.
     */
    let idleMs = 0;
    const pause = async (stop?: AbortSignal): Promise<void> => {
      const startTime = performance.now();
      await delay(POLL_INTERVAL_MS, undefined, stop && { signal: stop }).catch(() => undefined);
      // Do not count any extra delay: a machine too busy to run this process also delays the processes that
      // write the logs.
      idleMs += Math.min(POLL_INTERVAL_MS, performance.now() - startTime);
    };
    const validateNewEvents = async (stoppedAt?: number): Promise<"matches" | "blocked" | "ended"> => {
      const validation = run.validate(events.take(), { idleMs, stoppedAt });
      for (;;) {
        const winner = await Promise.race([validation, delay(POLL_INTERVAL_MS, "poll" as const)]);
        if (winner !== "poll") return events.problems.length > 0 ? "ended" : winner;
        // Keep polling, because logs may be rotated while TLC is running.
        await events.poll();
      }
    };
    let status: Awaited<ReturnType<typeof validateNewEvents>> = "matches";
    while (status !== "ended" && signal?.aborted !== true) {
      await events.poll();
      status = await validateNewEvents();
      if (status !== "ended") await pause(signal);
    }
    if (status !== "ended") {
      while (await events.poll());
      await events.poll();
      const stoppedAt = idleMs;
      // An event that a blocked event depends on may still be written.
      while ((await validateNewEvents(stoppedAt)) === "blocked") {
        await pause();
        await events.poll();
      }
    }
    await events.close();
    await rm(path.join(session.runDir, "live"), { recursive: true, force: true });
    return run.result(events.problems);
  });

/** Creates a reader for the events in growing logs. */
const createLiveEvents = (findLogs: () => Promise<readonly string[]>, spec: LoadedSpec) => {
  const logs = createLiveLogs(findLogs);
  const readers = new Map<string, LineReader>();
  const problems: Problem[] = [];
  const latestBatch: Trace[] = [];
  const readyTraces: Trace[] = [];
  /** Reads new lines, and returns whether more are available immediately. */
  const poll = async (): Promise<boolean> => {
    readyTraces.push(...latestBatch.splice(0));
    const { newLines, hasMore, problems: readProblems } = await logs.poll();
    problems.push(...readProblems);
    for (const lines of newLines) {
      const read = readers.get(lines.log) ?? createLineReader(lines, spec);
      readers.set(lines.log, read);
      const logged = await read(lines);
      const events = logged.ok
        ? allOf(logged.value.map((trace) => mapWithoutStandIns(trace, spec, "--follow")))
        : logged;
      if (events.ok) latestBatch.push(...events.value);
      else problems.push(...events.problems);
    }
    return hasMore && problems.length === 0;
  };
  /**
   * Returns the events read before the latest poll. Newer events are held back for one poll, because earlier
   * events in other logs may not have been written yet.
   */
  const take = (): readonly Trace[] => readyTraces.splice(0);
  return { poll, take, problems, lossReason: logs.lossReason, close: logs.close };
};

type LineReader = (lines: NewLines) => Promise<Result<readonly Trace[]>>;

const createLineReader = ({ log, text: initialText }: NewLines, spec: LoadedSpec): LineReader => {
  const fromLog = spec.declarations?.fromLog;
  const isTrace = fromLog === undefined || isTraceStart(initialText);
  const isFromRecorder = isTraceStart(initialText) && /^[^\n]*"tla-conformance\/record"/.test(initialText);
  const read = createLogReader({
    ...{ file: log, spec: spec.model.rootModule },
    fromLog: isTrace ? fromTrace : fromLog,
  });
  /** The number of lines that the reader has counted, and the number of lines in the file before those. */
  let [countedLines, lineOffset] = [0, 0];
  return async ({ text, file, lineOffset: newLineOffset }) => {
    const isNewFile = newLineOffset !== lineOffset + countedLines;
    if (isNewFile) [countedLines, lineOffset] = [0, newLineOffset];
    countedLines += text.split("\n").length - 1;
    const logged = await read(text, isNewFile);
    const traces = isTrace ? logged : allWithListsAsSets(logged, spec);
    const operation = isFromRecorder && traces.ok ? findOperation(traces.value) : undefined;
    if (operation !== undefined)
      return failure(unsupportedOperationProblem(file, operation.line + lineOffset));
    if (!traces.ok || (file === log && lineOffset === 0)) return traces;
    const relocate = <T extends { readonly line: number }>(item: T) => ({
      ...item,
      file,
      line: item.line + lineOffset,
    });
    return success(
      traces.value.map((trace) => ({
        ...trace,
        events: trace.events.map(relocate),
        gap: trace.gap && relocate(trace.gap),
      })),
    );
  };
};

const findOperation = (traces: readonly Trace[]) =>
  traces.flatMap(({ events }) => events).find(({ event }) => isOperation(event));

/**
 * Rejects recorded operations, because a response would arrive too late for the events between it and its
 * invocation.
 */
const unsupportedOperationProblem = (file: string, line: number): Problem => ({
  ...traceProblem(
    "TRC067",
    { file, line },
    "--follow cannot check operations recorded with begin() and end()",
  ),
  repair: "Omit --follow, and check the file again when it has grown.",
});

/** Converts a line of a trace file, so that a trace can be read like any other log. */
const fromTrace: FromLog = (record) => {
  const { format, gap, constants, ...line } = record as LogEvent &
    Readonly<Record<"format" | "gap", unknown>>;
  if (format !== undefined) return constants && { constants };
  return gap === undefined
    ? Object.fromEntries(Object.entries(line).filter(([name]) => name !== "seq" && name !== "nodeSeq"))
    : { lost: true };
};
