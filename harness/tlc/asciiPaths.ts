import { spawnSync } from "node:child_process";
import { lstatSync } from "node:fs";
import path from "node:path";
import { memoize } from "../common/collections.ts";
import { tryOrNull } from "../common/files.ts";

// On Windows, java.exe reads its command line in the system code page, and loses all other characters (JDK-8368853).
// Its working directory and its standard input are not affected. The command that a report prints for a witness has
// the long names, so it can fail on such a path.

export const isAscii = (text: string): boolean => !/\P{ASCII}/u.test(text);

/** Matches an absolute path in an argument or a class path, up to the end of its last name that is not ASCII. */
const NON_ASCII_PATH = /(?<=^|[=;])(?:[A-Za-z]:|\\)\\[^;]*\P{ASCII}[^;\\]*/gu;

interface Command {
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

/** Rewrites the paths of a java.exe command as short (8.3) names, or else relative to its working directory. */
export const withAsciiPaths = (command: Command, shorten = shortPathOf): Command => {
  const { file, args, cwd } = command;
  if (path.win32.basename(file) !== "java.exe") return command;
  const rewrite = (word: string): string => withShortPaths(word, shorten);
  const toRelative = (word: string): string =>
    !isAscii(word) && path.win32.dirname(word) === cwd ? path.win32.basename(word) : word;
  return { file: rewrite(file), args: args.map(rewrite).map(toRelative), cwd };
};

/** Replaces the Windows paths in an argument or a class path that are not ASCII by their short names. */
export const withShortPaths = (word: string, shorten = shortPathOf): string =>
  word.replaceAll(NON_ASCII_PATH, (prefix) => shorten(prefix));

/** Keeps a name that has no short form, which a volume need not provide. */
const shortPathOf: (target: string) => string = memoize((target: string) => {
  const { dir: parent, base: name } = path.parse(target);
  if (isAscii(target) || name === "") return target;
  return path.join(shortPathOf(parent), isAscii(name) ? name : (findShortName(target) ?? name));
});

/** The layout of `dir` depends on the locale, so each of its words is tried as another name of the same file. */
const findShortName = (target: string): string | undefined => {
  const inodeOf = (file: string): bigint => tryOrNull(() => lstatSync(file, { bigint: true }).ino) ?? 0n;
  const inode = inodeOf(target);
  if (inode === 0n) return undefined;
  // A variable keeps the path out of the command line, where cmd.exe would expand a `%` in it.
  const { status, stdout } = spawnSync('dir /x /a "%LONG_PATH%*"', {
    shell: true,
    env: { ...process.env, LONG_PATH: target, DIRCMD: "" },
    encoding: "latin1",
    windowsHide: true,
    timeout: 20_000,
  });
  return (status === 0 ? stdout.split(/\s+/) : []).find(
    (word) => word.includes("~") && isAscii(word) && inodeOf(path.join(path.dirname(target), word)) === inode,
  );
};
