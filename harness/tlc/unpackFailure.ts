import os from "node:os";
import path from "node:path";
import type { Problem } from "../../traces/problem.ts";
import { realPath, tempVariable } from "../common/files.ts";

const isInScratch = ({ file = "" }: Problem): boolean =>
  /^tla-conformance-[A-Za-z\d]{6}$/.test(path.basename(path.dirname(file))) &&
  realPath(path.dirname(path.dirname(file))) === realPath(os.tmpdir());

/**
 * Replaces the problems of a parse if one is in a standard module. SANY unpacks those into the scratch directory of
 * its JVM, and ignores a failed write, so such an error indicates a disk problem.
 */
export const orUnpackFailure = (problems: readonly Problem[]): readonly Problem[] =>
  problems.some(isInScratch)
    ? [
        {
          code: "TLC003",
          file: os.tmpdir(),
          message: "the standard modules of TLA+ could not be unpacked here: is the disk full?",
          repair: `Free some disk space, or set ${tempVariable()} to another directory.`,
        },
      ]
    : problems;
