import { uncompressedName } from "../../../traces/files/compression.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { FileInfo } from "./logListing.ts";

/**
 * For a check that reads all files again each time, creates a function that receives those files. It returns TRC079
 * if they lack lines that the logs had earlier, and that may never have had a final verdict.
 */
export const createVanishedLineCheck = (): ((
  files: readonly Pick<FileInfo, "id" | "file" | "size">[],
) => readonly Problem[]) => {
  let sizes = new Map<string, number>();
  let expectedCount = 0;
  let truncated: string | undefined;
  return (files) => {
    const isFirst = expectedCount === 0;
    for (const { id, file, size } of files) {
      // A later compressed file replaces a plain one.
      const isPlain = uncompressedName(file) === file;
      if (isFirst || (isPlain && !sizes.has(id))) expectedCount += 1;
      else if (isPlain && size < (sizes.get(id) ?? 0)) truncated = file;
    }
    sizes = new Map(files.map(({ id, size }) => [id, size]));
    if (truncated === undefined && files.length >= expectedCount) return [];
    const cause =
      truncated === undefined ? "a log was moved or deleted" : `${truncated} was truncated or replaced`;
    const message = `${cause} during live checking, so the result may not cover its earlier lines`;
    return [traceProblem("TRC079", {}, message)];
  };
};
