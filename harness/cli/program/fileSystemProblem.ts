import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { tempVariable } from "../../common/files.ts";

interface SystemError extends Error {
  readonly code: string;
  readonly path?: string;
  /** The target of a copy, a rename or a link. */
  readonly dest?: string;
}

/** The errors that only a write can have. They concern a whole disk, whichever file was next. */
const DISK_ERRORS: Readonly<Record<string, string>> = {
  ENOSPC: "the disk is full",
  EDQUOT: "the disk quota is used up",
  EROFS: "the file system is read-only",
};

const OTHER_ERRORS: readonly string[] = ["EFBIG", "EACCES", "EPERM", "EIO", "EMFILE", "ENFILE"];

const isSystemError = (error: unknown): error is SystemError =>
  error instanceof Error && "syscall" in error && "code" in error && typeof error.code === "string";

/** Returns undefined for an error that the state of the machine does not explain. */
export const fileSystemProblem = (error: unknown): Problem | undefined => {
  if (!isSystemError(error)) return undefined;
  const { code } = error;
  const target = error.dest ?? error.path;
  const reason = DISK_ERRORS[code];
  if (reason !== undefined) {
    const directory = target === undefined ? undefined : path.dirname(target);
    const fix = code === "EROFS" ? "Make it writable" : "Free some disk space";
    return {
      code: "TLC003",
      file: directory,
      message: `a file cannot be written: ${reason} (${code})`,
      repair: `${fix}, or choose other directories with --out-dir and ${tempVariable()}.`,
    };
  }
  if (!OTHER_ERRORS.includes(code)) return undefined;
  return {
    code: "TLC003",
    file: target,
    message: `a file system operation failed: ${error.message}`,
    repair: `Check disk space and permissions, or choose other directories with --out-dir and ${tempVariable()}. The doctor command tests the cache directory.`,
  };
};
