import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { execa } from "execa";
import type { Environment } from "../files.ts";
import { killGroup } from "./killGroup.ts";
import { supervise, type Child, type ChildEnd, type ChildLimits } from "./supervise.ts";

export interface ChildRequest extends ChildLimits {
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd: string;
  /** Complete environment of the child; default: that of this process. */
  readonly env?: Environment;
}

/**
 * Starts a program without a shell, in its own process group, so that everything it starts (a wrapper script's real
 * Java) ends with it: on time-out, on abort, and when this process exits.
 */
export const startChild = ({ file, args, cwd, env, ...limits }: ChildRequest): Child => {
  const child = withoutReadingAhead(() =>
    execa(file, args, {
      cwd,
      stdin: "ignore",
      stdout: "pipe",
      stderr: "pipe",
      buffer: false,
      reject: false,
      detached: process.platform !== "win32",
      cleanup: false,
      windowsHide: true,
      ...(env && { env, extendEnv: false }),
    }),
  );
  const { pid, stdout, stderr } = child;
  let isConcluded = false;
  const conclude = (): void => {
    isConcluded = true;
    killGroup(pid, "SIGKILL");
  };
  const over = child.then(({ exitCode, signal, message }): ChildEnd => {
    const failure = pid === undefined ? (message ?? "not started") : undefined;
    return isConcluded ? { status: 0, failure } : { status: exitCode ?? null, signal, failure };
  });
  return { stdout, stderr, conclude, ...supervise(pid, over, limits) };
};

/**
 * Starts something whose new streams do not read ahead: unread data stays in the pipe and arrives later as one piece.
 */
const withoutReadingAhead = <T>(start: () => T): T => {
  const before = getDefaultHighWaterMark(false);
  setDefaultHighWaterMark(false, 1);
  try {
    return start();
  } finally {
    setDefaultHighWaterMark(false, before);
  }
};
