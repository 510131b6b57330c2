import { rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createRecordCounter } from "../../../../traces/logs/recordCounts.ts";
import type { Problem } from "../../../../traces/problem.ts";
import { withEvaluatorPool, type EvaluatorSession } from "../../../evaluator/pool.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { withoutInterrupts } from "../../../tlc/shutdown.ts";
import type { ValidationResult } from "../../result/validationResult.ts";
import { createLineReader, type LineReader } from "./lineReader.ts";
import { createLiveLogs } from "./liveLogs.ts";
import type { Chunk } from "./liveOrder.ts";
import { createLiveRun } from "./liveRun.ts";

/** The interval at which the logs are polled, in milliseconds. */
const POLL_INTERVAL_MS = 500;

/**
 * Validates a run while its logs grow, until an event does not match or the signal is aborted. `findLogs`
 * lists the log files, and may return new ones on each call.
 */
export const validateLive = async (
  findLogs: () => Promise<readonly string[]>,
  spec: LoadedSpec,
  { signal, ...session }: TlcSession,
): Promise<LiveResult> => {
  // The remaining events are validated even after Ctrl-C.
  const result = await withoutInterrupts(() =>
    withEvaluatorPool(session, (pooled) => followLogs(findLogs, spec, pooled, signal)),
  );
  await rm(path.join(session.runDir, "live"), { recursive: true, force: true });
  return result;
};

type LiveResult = ValidationResult & { readonly canReread: boolean };

const followLogs = async (
  findLogs: () => Promise<readonly string[]>,
  spec: LoadedSpec,
  session: EvaluatorSession,
  signal: AbortSignal | undefined,
): Promise<LiveResult> => {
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
  const canReread = await events.canReread();
  await events.close();
  return { ...run.result(events.problems, events.records()), canReread };
};

/** Creates a reader for the events in growing logs. */
const createLiveEvents = (findLogs: () => Promise<readonly string[]>, spec: LoadedSpec) => {
  const logs = createLiveLogs(findLogs);
  const readers = new Map<string, LineReader>();
  const counter = createRecordCounter(spec.declarations?.fromLog);
  const problems: Problem[] = [];
  const latestBatch: Chunk[] = [];
  const readyTraces: Chunk[] = [];
  /** Reads new lines, and returns whether more are available immediately. */
  const poll = async (): Promise<boolean> => {
    readyTraces.push(...latestBatch.splice(0));
    const { newLines, hasMore, problems: readProblems } = await logs.poll();
    problems.push(...readProblems);
    for (const lines of newLines) {
      const read = readers.get(lines.log) ?? createLineReader(lines, spec, counter);
      readers.set(lines.log, read);
      const events = await read(lines);
      if (events.ok) latestBatch.push(...events.value);
      else problems.push(...events.problems);
    }
    return hasMore && problems.length === 0;
  };
  /**
   * Returns the events read before the latest poll. Newer events are held back for one poll, because earlier
   * events in other logs may not have been written yet.
   */
  const take = (): readonly Chunk[] => readyTraces.splice(0);
  return { ...logs, poll, take, problems, records: counter.total };
};
