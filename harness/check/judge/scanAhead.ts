import { setImmediate } from "node:timers/promises";
import type { Result } from "../../../traces/problem.ts";
import type { Explained, WholeRun } from "../../../traces/wholeRun.ts";
import { NOTHING_DECLARED } from "../../spec/actionContext.ts";
import { fileSize } from "../../files.ts";
import type { RunFiles, TraceSource } from "../input/source.ts";

/** The first traces or runs of a check, read while the spec is still being parsed. */
export interface ScanAhead<Item = string, Content = TraceSource> {
  /** Starts to read; continues until stopped, or until it has read enough for a first TLC run. */
  readonly start: () => void;
  readonly stop: () => void;
  /** The result for an item; undefined if it was not read. Each is returned once. */
  readonly take: (item: Item) => Promise<Result<Content>> | undefined;
}

const MOST_BYTES = 1024 * 1024;

/** For traces without composed events: their content does not depend on the spec. */
export const createScanAhead = (files: readonly string[]): ScanAhead =>
  readAhead(files, async () => {
    // Also load the code that judges the traces.
    const [{ isShort, scanSource }] = await Promise.all([
      import("../input/source.ts"),
      import("./batches.ts"),
    ]);
    // Longer files would have to be decoded again for their names.
    return {
      sizeOf: fileSize,
      read: (file) => (isShort(file) ? scanSource(file, NOTHING_DECLARED) : undefined),
    };
  });

/** Reads ahead the runs that `fromRun` explains. The caller must put the name of the spec into their headers. */
export const createRunsAhead = (runs: readonly RunFiles[], explained: Omit<Explained, "spec">) =>
  readAhead<RunFiles, WholeRun>(runs, async () => {
    const { readWholeRun } = await import("../../../traces/wholeRun.ts");
    return {
      sizeOf: ({ files }) => files.reduce((sum, file) => sum + fileSize(file), 0),
      read: ({ files }) => readWholeRun(files, { ...explained, spec: "Unknown" }),
    };
  });

interface Reader<Item, Content> {
  readonly sizeOf: (item: Item) => number;
  readonly read: ScanAhead<Item, Content>["take"];
}

const readAhead = <Item, Content>(
  items: readonly Item[],
  load: () => Promise<Reader<Item, Content>>,
): ScanAhead<Item, Content> => {
  const scans = new Map<Item, Promise<Result<Content>>>();
  let begun = false;
  let stopped = false;
  const readAll = async (): Promise<void> => {
    const { sizeOf, read } = await load();
    let bytes = 0;
    for (const item of items) {
      bytes += sizeOf(item);
      // A long read would delay the errors of the spec, and Ctrl-C.
      if (stopped || bytes > MOST_BYTES) return;
      const scan = read(item);
      if (scan === undefined) continue;
      scans.set(item, scan);
      await scan;
      await setImmediate();
    }
  };
  const start = (): void => {
    if (begun) return;
    begun = true;
    // Errors of an item are reported when it is taken.
    readAll().catch(() => undefined);
  };
  const take = (item: Item) => {
    const scan = scans.get(item);
    scans.delete(item);
    return scan;
  };
  return { start, stop: () => void (stopped = true), take };
};
