import { setImmediate } from "node:timers/promises";
import type { Result } from "../../../traces/problem.ts";
import { NOTHING_DECLARED } from "../../spec/actionContext.ts";
import { fileSize } from "../../files.ts";
import type { TraceSource } from "../input/source.ts";

/** The first trace files of a check, read while the spec is still being parsed. */
export interface ScanAhead {
  /** Starts to read; continues until stopped, or until it has read enough for a first TLC run. */
  readonly start: () => void;
  readonly stop: () => void;
  /** The result for a file; undefined if it was not read. Each is returned once. */
  readonly take: (file: string) => Promise<Result<TraceSource>> | undefined;
}

const MOST_BYTES = 1024 * 1024;

/** For traces without composed events: their content does not depend on the spec. */
export const createScanAhead = (files: readonly string[]): ScanAhead => {
  const scans = new Map<string, Promise<Result<TraceSource>>>();
  let begun = false;
  let stopped = false;
  const readAll = async (): Promise<void> => {
    // Also load the code that judges the traces.
    const [{ isShort, scanSource }] = await Promise.all([
      import("../input/source.ts"),
      import("./batches.ts"),
    ]);
    let bytes = 0;
    for (const file of files) {
      if (stopped || bytes > MOST_BYTES) return;
      // Longer files would have to be decoded again for their names.
      if (!isShort(file)) continue;
      bytes += fileSize(file);
      const scan = scanSource(file, NOTHING_DECLARED);
      scans.set(file, scan);
      await scan;
      await setImmediate();
    }
  };
  const start = (): void => {
    if (begun) return;
    begun = true;
    // Errors of a file are reported when it is taken.
    readAll().catch(() => undefined);
  };
  const take: ScanAhead["take"] = (file) => {
    const scan = scans.get(file);
    scans.delete(file);
    return scan;
  };
  return { start, stop: () => void (stopped = true), take };
};
