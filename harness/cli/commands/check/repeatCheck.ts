import { setTimeout as delay } from "node:timers/promises";
import type { TraceReport } from "../../../check/checkReport.ts";
import { findRunsForFromRun } from "../../../check/assemble/mergedRuns.ts";
import { listRotatedFiles, statFiles, unlistedRotationProblem } from "../../../check/read/logListing.ts";
import { GRACE_PERIOD_MS } from "../../../check/stream/liveVerdicts.ts";
import { createVanishedLineCheck } from "../../../check/read/vanishedLines.ts";
import { fileSize } from "../../../common/files.ts";
import { checkReportsIn, type Report } from "../../../report/report.ts";
import { withoutInterrupts } from "../../../tlc/shutdown.ts";
import { commandError } from "../../session/command.ts";
import type { CommandContext, CommandResult } from "../../session/options.ts";
import { expandGlobs } from "../../session/userFiles.ts";
import type { Problem } from "../../../../traces/problem.ts";

export interface LogScan {
  readonly sizes: string;
  readonly rotatedFiles: readonly string[];
  readonly doubts: readonly Problem[];
}

/** The interval in milliseconds between polls of the logs. */
const POLL_INTERVAL_MS = 1000;

/**
 * Implements `check --follow` where no part of the logs can be converted on its own: for `fromRun`, and for groups of
 * systems. It repeats the ordinary check whenever a log has grown, and prints each new line of the timeline. It stops
 * on Ctrl-C, or when a divergence has persisted for `GRACE_PERIOD_MS`. `validate` also receives the files that have
 * been rotated since the start. Errors with `pendingCodes` only mean that more lines are needed.
 */
export const repeatCheckOnChange = <Json extends Report>(
  logs: readonly string[],
  validate: (context: CommandContext, scan: LogScan) => Promise<CommandResult<Json>>,
  { signal, ...context }: CommandContext,
  pendingCodes: readonly string[],
): Promise<CommandResult<Json>> =>
  // The last lines are still validated after Ctrl-C.
  withoutInterrupts(async () => {
    const printTimeline = createTimelinePrinter(context.progress);
    const scanLogs = createLogScanner(logs);
    const quietContext = { ...context, progress: () => undefined, signal: new AbortController().signal };
    let result: CommandResult<Json> | undefined;
    let lastSizes = "";
    let lastFailure = "";
    let waitedMs = 0;
    for (;;) {
      const isStopped = signal.aborted;
      const scan = await scanLogs();
      const sizes = scan.sizes + JSON.stringify(scan.doubts);
      if (result === undefined || sizes !== lastSizes) {
        result = await validate(quietContext, scan);
        printTimeline(traceReports(result.json));
        const failure = failureKey(result.json, pendingCodes);
        if (failure !== lastFailure && !isStopped) waitedMs = 0;
        [lastSizes, lastFailure] = [sizes, failure];
      }
      const errors = errorsIn(result.json, pendingCodes);
      // Trace errors also get a grace period, because a log may briefly be missing while it is rotated.
      const isFinished =
        errors.some(({ code }) => !code.startsWith("TRC")) ||
        (lastFailure !== "" && waitedMs >= GRACE_PERIOD_MS);
      if (isFinished || (isStopped && lastFailure === "")) return result;
      // Count only the pauses, so that the time spent in TLC does not use up the grace period.
      await delay(POLL_INTERVAL_MS, undefined, isStopped ? {} : { signal }).catch(() => undefined);
      waitedMs += POLL_INTERVAL_MS;
    }
  });

/** A run that cannot be validated yet (INC065) may only lack the log of a node that is still starting. */
const errorsIn = ({ errors = [] }: Report, pendingCodes: readonly string[]): readonly Problem[] =>
  errors.filter(({ code }) => code !== "INC065" && !pendingCodes.includes(code));

const traceReports = (report: Report): readonly TraceReport[] =>
  checkReportsIn(report).flatMap(({ traces }) => traces);

/** Returns a key for the locations that diverge or cannot be read. It is empty if there are none. */
const failureKey = (report: Report, pendingCodes: readonly string[]): string =>
  [
    ...traceReports(report).flatMap(({ verdict, file, divergence, broken: violations = [] }) =>
      verdict === "diverges"
        ? [file, divergence?.file, divergence?.line, ...violations.map(({ line }) => line)]
        : [],
    ),
    ...errorsIn(report, pendingCodes).map(({ code, file, line }) => [code, file, line].join(":")),
  ].join(" ");

/**
 * Returns a function that prints each timeline entry once. Durations are ignored when comparing entries,
 * because they keep changing.
 */
const createTimelinePrinter = (progress: CommandContext["progress"]) => {
  const printedKeys = new Set<string>();
  return (traces: readonly TraceReport[]): void => {
    for (const { story: timeline = [] } of traces)
      for (const { text, at: locations } of timeline) {
        const key = text.replace(/[\d.]+ s\b/g, "");
        if (locations.length > 0 && !printedKeys.has(key)) progress(text);
        printedKeys.add(key);
      }
  };
};

/**
 * Returns a function that finds the current log files. `sizes` changes whenever a file grows or a new file
 * appears.
 */
const createLogScanner = (logs: readonly string[]) => {
  const startTime = Date.now();
  const checkVanishedLines = createVanishedLineCheck();
  /**
   * The modification times seen so far. They identify a file even after it has been renamed or compressed
   * with gzip.
   */
  const modificationTimes = new Set<number>();
  const latestFiles = new Map<
    string,
    { readonly id: string; readonly size: number; readonly wasRotated: boolean }
  >();
  const listSiblings = async (file: string) => {
    const [siblings, [current], previous] = [
      await listRotatedFiles(file),
      await statFiles([file]),
      latestFiles.get(file),
    ];
    // The check reports a log that is missing.
    if (current === undefined) return siblings ?? [];
    const size = fileSize(file);
    const wasRotated =
      previous !== undefined && (previous.wasRotated || previous.id !== current.id || size < previous.size);
    if (siblings === undefined && wasRotated) throw commandError(unlistedRotationProblem(file));
    latestFiles.set(file, { id: current.id, size, wasRotated });
    return siblings ?? [];
  };
  return async (): Promise<LogScan> => {
    const logFiles = await expandGlobs(logs);
    const rotatedFiles = new Set<string>();
    for (const file of logFiles) {
      for (const sibling of await listSiblings(file)) {
        const isRecent = sibling.modifiedMs >= startTime || modificationTimes.has(sibling.modifiedMs);
        if (isRecent && !logFiles.includes(sibling.file)) rotatedFiles.add(sibling.file);
      }
    }
    const runs = await findRunsForFromRun([...logFiles, ...rotatedFiles]);
    const files = runs.ok ? runs.value.flatMap((run) => run.files) : [];
    const stats = await statFiles(files);
    for (const { modifiedMs } of stats) modificationTimes.add(modifiedMs);
    return {
      sizes: files.map((file) => `${file} ${fileSize(file)}`).join("\n"),
      rotatedFiles: [...rotatedFiles],
      doubts: runs.ok ? checkVanishedLines(stats) : [],
    };
  };
};
