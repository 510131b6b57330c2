import { readRegularFile, requireUnchanged } from "../../../../../traces/files/regularFile.ts";
import { traceProblem } from "../../../../../traces/format/codes.ts";
import { decodeTrace } from "../../../../../traces/format/decode.ts";
import type { LocatedEvent, Trace } from "../../../../../traces/format/trace.ts";
import { findEarlierIncarnations } from "../../../../check/assemble/mergedRuns.ts";
import { commandError, orFail } from "../../../session/command.ts";
import type { CommandResult } from "../../../session/options.ts";
import type { CheckOptions } from "../check.ts";

export interface TestOptions extends CheckOptions {
  /** Further arguments of `check`, such as the trace of a child process. */
  readonly paths?: readonly string[];
  /** Writes the reports that the options ask for. */
  readonly onResult?: (result: CommandResult) => Promise<void>;
}

export interface RecordedFile {
  readonly file: string;
  readonly options: TestOptions;
  /** As the client sent them (docs/reference/tests.md#the-protocol). Only a failure reads them. */
  readonly callSites?: unknown;
}

export interface TestTrace extends Trace, RecordedFile {
  /** The directory of the test. */
  readonly directory: string;
  /** Empty unless every step has a node. */
  readonly nodes: readonly string[];
}

export const readTestTraces = async (
  files: readonly RecordedFile[],
  directory: string,
): Promise<readonly TestTrace[]> => {
  const traces: TestTrace[] = [];
  for (const [index, { file: name, options, callSites }] of files.entries()) {
    const file = await findRenamed(
      name,
      files.slice(index + 1).filter((later) => later.file === name).length,
    );
    const read = await readRegularFile(file, (source) => decodeTrace(file, source, { allowNoEvents: true }));
    const trace = orFail(requireUnchanged(read));
    traces.push({ ...trace, options, callSites, directory, nodes: nodesOf(trace) });
  }
  return traces;
};

/** A recorder renames a trace when a later one is recorded to the same file. */
const findRenamed = async (file: string, laterCount: number): Promise<string> => {
  const renamed = laterCount === 0 ? file : (await findEarlierIncarnations(file))[laterCount - 1];
  if (renamed !== undefined) return renamed;
  const problem = traceProblem("TRC065", { file }, "the test recorded several traces to this file");
  throw commandError({ ...problem, repair: "Give each trace its own file." });
};

const nodesOf = ({ events }: Trace): readonly string[] => {
  // The response of an operation that had no effect names no node.
  const steps = events.filter(({ event }) => (event.action ?? event.state) !== undefined);
  const nodes = [...new Set(steps.map(({ event }) => event.node))];
  return nodes.every((node) => node !== undefined) ? nodes : [];
};

/** Returns the time at which a line was recorded, or NaN if it has none. */
export const recordedAt = (located: LocatedEvent | undefined): number =>
  located?.event.ended ?? located?.event.began ?? located?.event.at ?? NaN;
