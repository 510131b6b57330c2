import { spawnSync } from "node:child_process";
import { errorCode } from "../common/files.ts";

/** The error codes which mean that the process group no longer exists. macOS returns EPERM for a zombie. */
const NO_SUCH_GROUP_CODES: readonly unknown[] = ["ESRCH", "EPERM"];

/** Kills a process and its children. It is synchronous because it also runs while this process exits. */
export const killGroup = (pid: number | undefined, signal: NodeJS.Signals): void => {
  if (pid === undefined) return;
  if (process.platform === "win32") {
    spawnSync("taskkill", ["/pid", String(pid), "/T", "/F"], { stdio: "ignore", windowsHide: true });
    return;
  }
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if (!NO_SUCH_GROUP_CODES.includes(errorCode(error))) throw error;
  }
};
