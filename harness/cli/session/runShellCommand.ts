import { execa } from "execa";
import type { Environment } from "../../common/files.ts";
import { collectOutput, type ProgramRun } from "../../tlc/program.ts";
import { supervise } from "../../tlc/supervise.ts";

interface ShellRequest {
  readonly cwd: string;
  /** Variables to add to the environment of this process. */
  readonly env: Environment;
  readonly signal: AbortSignal;
}

/**
 * Runs a command line with `sh`, or with cmd.exe on Windows. The `shell` option passes the line to cmd.exe
 * verbatim, whereas an ordinary argument would have its quotes escaped in a way that cmd.exe does not understand.
 */
export const runShellCommand = (line: string, { cwd, env, signal }: ShellRequest): Promise<ProgramRun> => {
  const child = execa(line, {
    shell: true,
    cwd,
    env,
    stdin: "ignore",
    buffer: false,
    reject: false,
    detached: process.platform !== "win32",
    cleanup: false,
  });
  const { pid, stdout, stderr } = child;
  const exited = child.then((result) => ({
    status: result.exitCode ?? null,
    signal: result.signal,
    failure: pid === undefined ? result.message : undefined,
  }));
  return collectOutput({
    stdout,
    stderr,
    finishEarly: () => undefined,
    ...supervise(pid, exited, { signal }),
  });
};
