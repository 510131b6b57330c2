import type { Trace } from "../../../traces/format/trace.ts";
import type { RunNames } from "../../check/input/mergedRuns.ts";
import { fileSize } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Runs } from "./groupRuns.ts";
import { MAX_REPORT_FILE_BYTES } from "./userFiles.ts";

/** The inputs of a check, and the runs that it found in them. */
interface CheckedRuns {
  readonly runs: Runs;
  readonly traces: readonly RunNames[];
}

/** The input that was read last for each check, because a report asks for many of its runs. */
const latestReads = new WeakMap<
  Runs,
  { readonly input: Runs[number]; readonly read: Promise<{ readonly traces: readonly Trace[] }> }
>();

/** Returns the events of a validated run, by its name in reports, or null if its files are too large or are gone. */
export const findCheckedRun = async (
  name: string,
  { runs, traces }: CheckedRuns,
  { spec, maxBytes = MAX_REPORT_FILE_BYTES }: { readonly spec: LoadedSpec; readonly maxBytes?: number },
): Promise<Trace | null> => {
  const { inputsOf } = await import("../../check/input/mergedRuns.ts");
  const { readRuns } = await import("../../check/input/runReader.ts");
  const named = traces.filter(({ file }) => file === name);
  for (const input of inputsOf(named, runs)) {
    if ((typeof input === "string" ? [input] : input.files).some((file) => fileSize(file) > maxBytes))
      continue;
    const latest = latestReads.get(runs);
    const read = latest?.input === input ? latest.read : readRuns([input], spec);
    latestReads.set(runs, { input, read });
    const trace = (await read).traces.find(({ file }) => file === name);
    if (trace !== undefined) return trace;
  }
  return null;
};
