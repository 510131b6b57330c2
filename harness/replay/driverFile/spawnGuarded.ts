import type { ChildProcessWithoutNullStreams } from "node:child_process";
import path from "node:path";
import { spawn as crossSpawn } from "cross-spawn";
import { createLineSplitter, lineText, type RawLine } from "../../../traces/files/lineSplitter.ts";
import { killGroup } from "../../tlc/killGroup.ts";
import { killAtExit } from "../../tlc/leftovers.ts";
import { isRegularFile } from "../../common/files.ts";
import { quoteCommand } from "../../common/text.ts";

export interface SpawnOptions {
  readonly command: readonly string[];
  readonly directory: string;
  /** An undefined value removes a variable. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly user?: { readonly uid: number; readonly gid: number } | undefined;
  /** An open file that the program inherits as descriptor 3. */
  readonly descriptor?: number;
}

/** Spawns a user's program in its own process group, which is killed when this process exits. */
export const spawnGuarded = (options: SpawnOptions) => {
  const { command, directory, environment, user, descriptor } = options;
  const [file = "", ...args] = command;
  const hasProcessGroups = process.platform !== "win32";
  const program = resolveProgram(file, directory);
  const batchLine = batchCommandLine(program, args);
  // Unlike Node, cross-spawn starts Windows batch files such as npx.cmd, mvn.cmd and gradlew.bat.
  const child = crossSpawn(batchLine ?? program, batchLine === undefined ? args : [], {
    shell: batchLine !== undefined,
    cwd: directory,
    env: { ...process.env, ...environment },
    stdio: ["pipe", "pipe", "pipe", ...(descriptor === undefined ? [] : [descriptor])],
    ...user,
    detached: hasProcessGroups,
    windowsHide: true,
  }) as ChildProcessWithoutNullStreams;
  const cancelKill = killAtExit(child.pid);
  const kill = (): void => {
    // On Windows, the id of a process that has exited may already belong to an unrelated process.
    if (hasProcessGroups || child.exitCode === null) killGroup(child.pid, "SIGKILL");
    cancelKill();
  };
  return { child, kill };
};

/**
 * Makes the relative path of a Windows program absolute. In a worker thread, cross-spawn would look for the
 * program in the tool's working directory instead of `directory`.
 */
export const resolveProgram = (file: string, directory: string, platform = process.platform): string =>
  platform === "win32" && /[\\/]/.test(file) ? path.win32.resolve(directory, file) : file;

/**
 * Returns the line with which cmd.exe starts a batch file that has a space in its path. cross-spawn would escape the
 * space, and only quotes reliably keep the name of a program together.
 */
export const batchCommandLine = (
  program: string,
  args: readonly string[],
  platform = process.platform,
  isFile = isRegularFile,
): string | undefined => {
  if (platform !== "win32" || !program.includes(" ")) return undefined;
  // A file without an extension, such as the shell script gradlew next to gradlew.bat, comes last.
  const file = [".com", ".exe", ".bat", ".cmd", ""].map((extension) => program + extension).find(isFile);
  return file !== undefined && /\.(?:bat|cmd)$/i.test(file)
    ? quoteCommand([file, ...args], "cmd")
    : undefined;
};

const MAX_LINE_LENGTH = 8 * 1024 * 1024;

interface LineEvents {
  /** Called after the complete lines of each chunk have been handled. */
  readonly afterChunk?: () => void;
  /** Called when a line exceeds the maximum length. Without this callback, the line is dropped. */
  readonly onOverflow?: (maxLength: number) => void;
}

/** Calls `onLine` for each line of a stream. Lines may end in LF or CRLF. */
export const readLines = (
  stream: NodeJS.ReadableStream,
  onLine: (line: string) => void,
  { afterChunk, onOverflow }: LineEvents = {},
): void => {
  const splitter = createLineSplitter(MAX_LINE_LENGTH);
  const handle = (lines: readonly RawLine[]): void => {
    for (const line of lines) if (!line.tooLong) onLine(lineText(line));
    afterChunk?.();
    if (splitter.isOverflowing() || lines.some(({ tooLong }) => tooLong)) onOverflow?.(MAX_LINE_LENGTH);
  };
  stream.on("data", (chunk: Buffer) => handle(splitter.push(chunk)));
  stream.on("end", () => handle(splitter.end()));
  stream.on("error", () => undefined);
};
