import { setImmediate } from "node:timers/promises";
import type { Result } from "../../../traces/problem.ts";
import type { RunConverters, RunTraces } from "../../../traces/logs/converters/fromRun.ts";
import { uncompressedName } from "../../../traces/files/compression.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { fileSize } from "../../common/files.ts";
import type { TraceTable } from "../../../traces/table/traceTable.ts";
import type { FileGroup } from "../read/run.ts";

/** Reads the first traces or runs of a check while the spec is still being parsed. */
export interface Prefetcher<Item = string, Content = TraceTable> {
  /**
   * Starts reading. Reading continues until `stop` is called or there is enough input for the first TLC run.
   */
  readonly start: () => void;
  readonly stop: () => void;
  /**
   * Returns the result for an item, or undefined if it was not prefetched. Each result is returned only once.
   */
  readonly take: (item: Item) => Promise<Result<Content>> | undefined;
}

export type RunPrefetcher = Prefetcher<FileGroup, RunTraces>;

/** Creates a prefetcher for trace files. */
export const createTracePrefetcher = (files: readonly string[]): Prefetcher =>
  createPrefetcher(files, async () => {
    // Also preload the code that validates the traces.
    const [{ readTraceTable }] = await Promise.all([
      import("../../../traces/table/traceTable.ts"),
      import("./batches.ts"),
    ]);
    // The size of a compressed file says little about how long it takes to read.
    return {
      sizeOf: fileSize,
      read: (file) => (uncompressedName(file) === file ? readTraceTable(file) : undefined),
    };
  });

/**
 * Creates a prefetcher for runs that `fromRun` converts. The caller must set the spec's name in their
 * headers.
 */
export const createRunPrefetcher = (
  runs: readonly FileGroup[],
  converters: Omit<RunConverters, "spec">,
): RunPrefetcher =>
  createPrefetcher(runs, async () => {
    const { readRunLogs } = await import("../../../traces/logs/converters/fromRun.ts");
    return {
      sizeOf: ({ files }) => files.reduce((sum, file) => sum + fileSize(file), 0),
      read: ({ files }) => readRunLogs(files, { ...converters, spec: "Unknown" }),
    };
  });

interface Reader<Item, Content> {
  readonly sizeOf: (item: Item) => number;
  readonly read: Prefetcher<Item, Content>["take"];
}

const createPrefetcher = <Item, Content>(
  items: readonly Item[],
  load: () => Promise<Reader<Item, Content>>,
): Prefetcher<Item, Content> => {
  const scans = new Map<Item, Promise<Result<Content>>>();
  let isStarted = false;
  let isStopped = false;
  const readAll = async (): Promise<void> => {
    const { sizeOf, read } = await load();
    let bytes = 0;
    for (const item of items) {
      bytes += sizeOf(item);
      // A long read would delay both the spec's errors and Ctrl-C.
      if (isStopped || bytes > thresholds.prefetchBytes) return;
      const scan = read(item);
      if (scan === undefined) continue;
      scans.set(item, scan);
      await scan;
      await setImmediate();
    }
  };
  const start = (): void => {
    if (isStarted) return;
    isStarted = true;
    // An item's errors are reported when the item is taken.
    readAll().catch(() => undefined);
  };
  const take = (item: Item) => {
    const scan = scans.get(item);
    scans.delete(item);
    return scan;
  };
  return { start, stop: () => void (isStopped = true), take };
};
