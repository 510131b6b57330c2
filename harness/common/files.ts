import { readFileSync, statSync, createReadStream, realpathSync } from "node:fs";
import path from "node:path";
import { open, mkdir, stat, realpath, rename, rm, writeFile } from "node:fs/promises";
import { randomUUID, createHash } from "node:crypto";
import { pipeline } from "node:stream/promises";
import os from "node:os";
import { packageRoot } from "../../traces/packageRoot.ts";

export { packageRoot };

/** Returns the absolute path of a file that ships with the package. */
export const packageFile = (...segments: readonly string[]): string => path.join(packageRoot(), ...segments);

/** Returns the version of this package. */
export const packageVersion = (): string =>
  (JSON.parse(readFileSync(packageFile("package.json"), "utf8")) as { readonly version: string }).version;

/** Returns the code of a system or Node error, such as `EEXIST`. */
export const errorCode = (error: unknown): string | undefined =>
  error instanceof Error && "code" in error ? String(error.code) : undefined;

/** Returns whether a system call failed because a file or directory does not exist. */
export const isNotFoundError = (error: unknown): boolean => errorCode(error) === "ENOENT";

/** Reads at most `bytes` bytes from the start of a file as text. Rejects if the file cannot be read. */
export const readFileStart = async (file: string, bytes: number): Promise<string> => {
  const handle = await open(file, "r");
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(bytes), 0, bytes, 0);
    return buffer.toString("utf8", 0, bytesRead);
  } finally {
    await handle.close();
  }
};

/**
 * Creates a directory and its parents if they do not exist, and rejects with the system error on failure. It
 * avoids `mkdir` with `recursive`, which loops forever if a directory can neither be found nor created, as
 * under /proc.
 */
export const makeDirectory = async (directory: string): Promise<void> => {
  try {
    await makeLeafDirectory(directory);
  } catch (error) {
    const parent = path.dirname(path.resolve(directory));
    if (!isNotFoundError(error) || parent === path.resolve(directory)) throw error;
    await makeDirectory(parent);
    await makeLeafDirectory(directory);
  }
};

const makeLeafDirectory = (directory: string): Promise<void> =>
  mkdir(directory).catch(async (error: unknown) => {
    const stats = errorCode(error) === "EEXIST" ? await stat(directory).catch(() => null) : null;
    if (stats?.isDirectory() !== true) throw error;
  });

/** The content of a file. It may be supplied in chunks. */
type Content = string | Uint8Array | Iterable<string> | AsyncIterable<Uint8Array>;

export interface NewFile {
  readonly file: string;
  readonly content: Content;
}

/**
 * Replaces a file atomically by writing a temporary file and renaming it. On failure, rejects and removes the
 * temporary file.
 */
export const replaceFile = (file: string, content: Content): Promise<void> =>
  replaceFiles([{ file, content }]);

/** Replaces several related files like `replaceFile`. If any of them cannot be written, none is replaced. */
export const replaceFiles = (files: readonly NewFile[]): Promise<void> => writeViaTempFiles(files, rename);

/**
 * Creates a file like `replaceFile`, but only if it does not exist. If two processes race, one succeeds and
 * the other rejects with EEXIST.
 */
export const createFile = (file: string, content: Content): Promise<void> =>
  writeViaTempFiles([{ file, content }], async (tempFile) => {
    // Claim the name exclusively first, because a rename would overwrite a file that another process has just
    // created.
    await (await open(file, "wx")).close();
    await rename(tempFile, file);
  });

const writeViaTempFiles = async (files: readonly NewFile[], commit: typeof rename): Promise<void> => {
  const pairs: { readonly file: string; readonly tempFile: string }[] = [];
  try {
    for (const { file, content } of files) {
      const target = await realpath(file).catch(() => file);
      // Write directly to a pipe or a device such as /dev/null, which must not be replaced.
      if (!(await isReplaceable(target))) {
        await writeFile(target, content);
        continue;
      }
      const tempFile = `${target}.${process.pid}.${randomUUID()}.part`;
      pairs.push({ file: target, tempFile });
      await writeFile(tempFile, content);
    }
    for (const { tempFile, file } of pairs) await commit(tempFile, file);
  } catch (error) {
    for (const { tempFile } of pairs) await rm(tempFile, { force: true }).catch(() => undefined);
    throw error;
  }
};

/**
 * Returns whether a path is a regular file or does not exist. A directory also counts, because renaming onto
 * it fails with a clear error.
 */
const isReplaceable = async (file: string): Promise<boolean> => {
  try {
    const stats = await stat(file);
    return stats.isFile() || stats.isDirectory();
  } catch (error) {
    if (isNotFoundError(error)) return true;
    throw error;
  }
};

/**
 * Returns the size of a regular file in bytes, or 0 for anything else. Errors are reported later, when the
 * file is read.
 */
export const fileSize = (file: string): number => {
  try {
    const stats = statSync(file);
    return stats.isFile() ? stats.size : 0;
  } catch {
    return 0;
  }
};

/** Returns the SHA-256 digest of a file in lowercase hexadecimal. Rejects if the file cannot be read. */
export const sha256OfFile = async (file: string): Promise<string> => {
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  return hash.digest("hex");
};

/** Environment variables, passed as a value so that tests do not have to modify `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the tool's cache directory, following the platform's conventions. The directory may not exist yet.
 */
export const cacheDirectory = (env: Environment, platform: NodeJS.Platform = process.platform): string =>
  path.join(userCacheRoot(env, platform), "tla-conformance");

const userCacheRoot = (env: Environment, platform: NodeJS.Platform): string => {
  const home = env["HOME"] ?? os.homedir();
  if (platform === "win32") return env["LOCALAPPDATA"] ?? path.join(home, "AppData", "Local");
  if (platform === "darwin") return path.join(home, "Library", "Caches");
  const xdg = env["XDG_CACHE_HOME"];
  // The XDG specification requires relative paths to be ignored.
  return xdg !== undefined && path.isAbsolute(xdg) ? xdg : path.join(home, ".cache");
};

/** Returns the advice for a cache directory that cannot be used. On macOS, no variable moves only the cache. */
export const cacheAdvice = (platform: NodeJS.Platform = process.platform): string =>
  platform === "darwin"
    ? "Make ~/Library/Caches/tla-conformance a writable directory"
    : `Set ${platform === "win32" ? "LOCALAPPDATA" : "XDG_CACHE_HOME"} to a writable directory`;

/** Returns the environment variable that selects the temporary directory. */
export const tempVariable = (platform: NodeJS.Platform = process.platform): string =>
  platform === "win32" ? "TEMP" : "TMPDIR";

/**
 * Returns the directories in PATH, in order. Empty entries, which would mean the current directory, are
 * omitted.
 */
export const pathDirectories = (env: Environment): readonly string[] =>
  (env["PATH"] ?? env["Path"] ?? "").split(path.delimiter).filter((directory) => directory !== "");

/** Resolves the symbolic links in a path. If the path does not exist, returns it as an absolute path. */
export const realPath = (file: string): string => {
  try {
    return realpathSync(file);
  } catch {
    return path.resolve(file);
  }
};

/** Returns whether a path is the directory itself or is below it. Symbolic links are not resolved. */
export const isInside = (directory: string, file: string): boolean => {
  const relativePath = path.relative(directory, file);
  return relativePath !== ".." && !relativePath.startsWith(`..${path.sep}`) && !path.isAbsolute(relativePath);
};

/** Calls a function, and returns null if it throws. */
export const tryOrNull = <T>(action: () => T): T | null => {
  try {
    return action();
  } catch {
    return null;
  }
};

/** Follows symbolic links, and returns false if the path cannot be accessed. */
export const isRegularFile = (file: string): boolean =>
  tryOrNull(() => statSync(file, { throwIfNoEntry: false })?.isFile()) === true;
