import { spawn, type ChildProcess } from "node:child_process";
import path from "node:path";
import { tellWatchdog } from "./signalWatchdog.ts";

// A process cannot react to SIGKILL, so a shell cleans up after it. The shell reads commands from a pipe, each of which
// replaces its EXIT trap, and exits when the system closes that pipe. It has its own session, so a signal for this
// process's group does not reach it. Each thread has at most one such shell, and only while it has child processes.
//
// Windows has no such shell. There, Node puts its children into a job object, which ends them with this process.

/**
 * `kill_tree` kills a process and its descendants. A stopped process cannot start further ones. `kill_session` also
 * finds orphans, and programs such as `timeout` that create a process group. Without /proc, the first kills only the
 * process, and the second only the group.
 */
const FUNCTIONS = `
kill_tree() {
  kill -STOP "$1" || return
  for child in $(cat /proc/"$1"/task/*/children); do kill_tree "$child"; done
  kill -KILL "$1"
}
kill_session() {
  for member in $(grep -lE "[)] . [0-9]+ [0-9]+ $1 [^)]*$" /proc/[0-9]*/stat); do
    member=\${member%/stat}
    kill_tree "\${member#/proc/}"
  done
  kill -KILL "-$1"
}
`;

interface Cleanup {
  readonly script: string;
  /** False if the cleanup is not worth starting the shell. */
  readonly needsShell: boolean;
}

const cleanups = new Set<Cleanup>();
let shell: ChildProcess | undefined;

/**
 * Runs a shell script, with `argument` as `$1`, as soon as this thread ends for any reason. The latest script runs
 * first, and may call `kill_tree` and `kill_session`. Returns the function that cancels this.
 */
export const runAtExit = (script: string, argument: string | number | undefined): (() => void) =>
  argument === undefined ? () => undefined : addCleanup(script, argument, true);

/** Kills a child that was started with `detached`, and all that it has started, as soon as this thread ends. */
export const killAtExit = (pid: number | undefined): (() => void) => runAtExit('kill_session "$1"', pid);

/**
 * Stops a child that runs this tool, as soon as this thread ends. Its signal watchdog reacts even if the user's code
 * blocks the child, and it removes its own leftovers.
 */
export const stopWorkerAtExit = (pid: number | undefined): (() => void) => runAtExit('kill -TERM "$1"', pid);

/**
 * Has a detached child killed, or a directory removed, if this process is blocked or killed. Returns the function that
 * cancels this.
 */
export const watchLeftover = (leftover: number | string | undefined): (() => void) => {
  if (leftover === undefined) return () => undefined;
  tellWatchdog({ started: leftover });
  const cancel =
    typeof leftover === "number"
      ? killAtExit(leftover)
      : addCleanup('rm -rf "$1"', path.resolve(leftover), false);
  return () => {
    tellWatchdog({ ended: leftover });
    cancel();
  };
};

const addCleanup = (script: string, argument: string | number, needsShell: boolean): (() => void) => {
  if (process.platform === "win32") return () => undefined;
  const cleanup = { script: `set -- ${quote(String(argument))}\n${script}`, needsShell };
  cleanups.add(cleanup);
  updateShell();
  return () => {
    if (cleanups.delete(cleanup)) updateShell();
  };
};

const updateShell = (): void => {
  const latestFirst = [...cleanups].reverse();
  if (latestFirst.some(({ needsShell }) => needsShell)) {
    shell ??= startShell();
    shell.stdin?.write(`trap ${quote(latestFirst.map(({ script }) => script).join("\n"))} EXIT\n`);
  } else {
    shell?.kill("SIGKILL");
    shell = undefined;
  }
};

const startShell = (): ChildProcess => {
  const child: ChildProcess = spawn("/bin/sh", {
    cwd: "/",
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  child.on("error", () => undefined).unref();
  child.stdin?.on("error", () => undefined).write(FUNCTIONS);
  return child;
};

/** `quoteCommand` writes control characters in a form that dash does not read. */
const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
