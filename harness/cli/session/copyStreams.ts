import { open } from "node:fs/promises";
import path from "node:path";
import { isStandardInput, isStream, readStream } from "../../../traces/files/streams.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import { makeDirectory } from "../../common/files.ts";
import { commandError, INTERRUPTED, orFail, usageError } from "./command.ts";
import type { CommandContext, CommonOptions } from "./options.ts";
import { makeRunDir } from "./runDirectory.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

/**
 * Returns the paths that name standard input or a pipe. Fails if this command may not read them: a program that uses
 * the API or the MCP server needs its standard input for itself.
 */
export const findStreams = (paths: readonly string[], context: CommandContext): readonly string[] => {
  const streams = paths.filter(isStream);
  const [first] = streams;
  if (first !== undefined && context.readsStreams !== true)
    throw commandError({
      ...traceProblem("TRC003", { file: first }, "expected a regular file, found standard input or a pipe"),
      repair: "Only the command line reads pipes, and not with --watch. Save the data to a file first.",
    });
  if (new Set(streams.map((stream) => (isStandardInput(stream) ? "-" : stream))).size < streams.length)
    throw usageError("USE025", "standard input or a pipe is named twice, but can be read only once");
  return streams;
};

/**
 * Saves each stream among the paths to a file in a new run directory, and returns the paths with these files in place
 * of the streams. Explanations, witnesses and reports read their input again.
 */
export const copyStreams = async (
  paths: readonly string[],
  { outDir }: CommonOptions,
  context: CommandContext,
): Promise<{ readonly paths: readonly string[]; readonly copyDirectory: string } | undefined> => {
  const streams = findStreams(paths, context);
  if (streams.length === 0) return undefined;
  const copyDirectory = await makeRunDir("input", outDir);
  const names = streams.map((stream) => (isStandardInput(stream) ? "stdin.log" : path.basename(stream)));
  // A copy keeps the name of its pipe, because `fromLog` may take the node from it.
  const copies = names.map((name, index) =>
    path.join(copyDirectory, names.indexOf(name) === index ? "" : String(index), name),
  );
  context.progress(`copying the input to ${copyDirectory} until it ends (--follow checks it as it arrives)`);
  try {
    // One producer may write to several pipes, so they must be read concurrently.
    await Promise.all(
      streams.map((stream, index) => copyStream(stream, copies[index] ?? "", context.signal)),
    );
    if (context.signal.aborted) throw commandError(INTERRUPTED);
  } catch (error) {
    await removeTemporary(copyDirectory);
    throw error;
  }
  latestCopyDirectory = copyDirectory;
  return { paths: paths.map((entry) => copies[streams.indexOf(entry)] ?? entry), copyDirectory };
};

let latestCopyDirectory: string | undefined;

/** Deletes the saved streams. A check that has passed needs them no more, and their other lines may have secrets. */
export const removeStreamCopies = async (): Promise<void> => {
  if (latestCopyDirectory !== undefined) await removeTemporary(latestCopyDirectory);
};

const MAX_COPY_BYTES = 16 * 1024 ** 3;

const copyStream = async (stream: string, copy: string, signal: AbortSignal): Promise<void> => {
  await makeDirectory(path.dirname(copy));
  const file = await open(copy, "wx");
  try {
    let size = 0;
    for await (const result of readStream(stream, signal)) {
      const chunk = orFail(result);
      size += chunk.length;
      if (size > MAX_COPY_BYTES)
        throw commandError({
          ...traceProblem("TRC002", { file: stream }, "the input is larger than 16 GiB"),
          repair: "Add --follow, which keeps no copy of the input.",
        });
      await file.appendFile(chunk);
    }
  } finally {
    await file.close();
  }
};
