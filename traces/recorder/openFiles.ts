import { closeSync, openSync, readdirSync, statSync, type BigIntStats } from "node:fs";

export const statsOf = (path: string): BigIntStats | undefined =>
  statSync(path, { bigint: true, throwIfNoEntry: false });

/** On Windows, some versions of Node report one device for a path and another for the open file (libuv#4698). */
export const isSameFile = (left: BigIntStats | undefined, right: BigIntStats | undefined): boolean =>
  left !== undefined &&
  left.ino === right?.ino &&
  (process.platform === "win32" ? left.birthtimeNs === right.birthtimeNs : left.dev === right.dev);

/**
 * Returns whether a process has a file open. That the process exists is not enough, because it may have closed
 * the file, and because process ids are reused. A process that cannot be inspected is taken to be unrelated.
 */
export const isOpenInProcess = (file: string, pid: number, platform = process.platform): boolean => {
  try {
    if (platform === "linux") return isListedInProc(file, pid);
    // Signal 0 only tests that the process exists, which spares an ordinary restart the slower tests.
    process.kill(pid, 0);
    return platform === "win32" ? isOpenAnywhere(file) : isListedByLsof(file, pid);
  } catch {
    return false;
  }
};

const isListedInProc = (file: string, pid: number): boolean => {
  const [stats, directory] = [statsOf(file), `/proc/${pid}/fd`];
  return readdirSync(directory).some((descriptor) =>
    isSameFile(stats, statsOf(`${directory}/${descriptor}`)),
  );
};

/** libuv's flag for opening a file without sharing it on Windows. Node has no constant for it on other systems. */
const UV_FS_O_EXLOCK = 0x1000_0000;

const isOpenAnywhere = (file: string): boolean => {
  try {
    closeSync(openSync(file, UV_FS_O_EXLOCK));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EBUSY";
  }
};

/** If `lsof` cannot be run, the file counts as open, so that a live trace is not moved. */
const isListedByLsof = (file: string, pid: number): boolean => {
  // Load the module only here, because it would slow down the start of every program that records.
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  const { error, stdout } = spawnSync("lsof", ["-t", "-a", "-p", String(pid), "--", file], { timeout: 5000 });
  return error !== undefined || stdout.length > 0;
};
