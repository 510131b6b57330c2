import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { execa } from "execa";
import type { Environment } from "../common/files.ts";
import { environmentFor } from "./javaEnvironment.ts";
import { killGroup } from "./killGroup.ts";
import { supervise, type Child, type ChildExit, type ChildLimits } from "./supervise.ts";
import { withAsciiPaths } from "./asciiPaths.ts";

export interface ChildRequest extends ChildLimits {
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd: string;
  /** The complete environment of the child, by default that of this process. For `java`, see `environmentFor`. */
  readonly env?: Environment;
  /** Whether the standard input is a pipe. By default it is empty. */
  readonly hasInput?: boolean;
}

/**
 * Spawns a program without a shell, in its own process group. Its descendants, such as the JVM behind a
 * wrapper script, are therefore killed with it on timeout, on abort and when this process exits.
 */
export const startChild = ({ file, args, cwd, env, hasInput = false, ...limits }: ChildRequest): Child => {
  const command = withAsciiPaths({ file, args, cwd });
  const child = withoutReadAhead(() =>
    execa(command.file, command.args, {
      cwd,
      stdin: hasInput ? "pipe" : "ignore",
      stdout: "pipe",
      stderr: "pipe",
      buffer: false,
      reject: false,
      detached: process.platform !== "win32",
      cleanup: false,
      windowsHide: true,
      env: environmentFor(file, env ?? process.env),
      extendEnv: false,
    }),
  );
  const { pid, stdout, stderr } = child;
  let isFinishedEarly = false;
  const finishEarly = (): void => {
    isFinishedEarly = true;
    killGroup(pid, "SIGKILL");
  };
  const exited = child.then(({ exitCode, signal, message }): ChildExit => {
    const failure = pid === undefined ? (message ?? "not started") : undefined;
    return isFinishedEarly ? { status: 0, failure } : { status: exitCode ?? null, signal, failure };
  });
  // A write to a child that has exited can be ignored, because its exit status is reported instead.
  child.stdin?.on("error", () => undefined);
  const write = (text: string): void => void child.stdin?.write(text);
  return { stdout, stderr, write, finishEarly, ...supervise(pid, exited, limits) };
};

/**
 * Calls `start` with read-ahead disabled for the streams that it creates. Unread data then stays in the pipe
 * and arrives later as one large chunk.
 */
const withoutReadAhead = <T>(start: () => T): T => {
  const previousMark = getDefaultHighWaterMark(false);
  setDefaultHighWaterMark(false, 1);
  try {
    return start();
  } finally {
    setDefaultHighWaterMark(false, previousMark);
  }
};
