import { createRequire, Module } from "node:module";
import path from "node:path";
import { runInThisContext, Script } from "node:vm";
import { cacheDirectory, tryOrNull, type Environment } from "../../common/files.ts";
import { BEFORE_V8_FLAG } from "../../common/heapGrowth.ts";

// Most of a short command's time in Node goes into compiling the bundle. Node's own compile cache does not help enough:
// it is written before a module runs, and so lacks every function, because V8 compiles a function at its first call.
// This cache is written afterwards. There is one file for each use of the bundle, such as a command, so that it has few
// functions which that use does not call.

// An `import` of these modules would also load their lazy parts.
const fs = process.getBuiltinModule("node:fs");
const { crc32 } = process.getBuiltinModule("node:zlib");
const { cachedDataVersionTag } = process.getBuiltinModule("node:v8");

/** The number of files that are kept. Each has about 3 MB. */
const MAX_FILES = 32;

/** V8 discards the code of functions that it has not run for a while, so a long process saves its code early. */
const SAVE_AFTER_MS = 5000;

interface CachedModule {
  readonly exports: unknown;
  /** Saves the functions that have been compiled so far, unless the cache was already saved on this occasion. */
  readonly save: (occasion: string) => void;
}

/**
 * Runs an entry point of the bundle, and returns its exports. `from` is the URL of a file next to the bundle.
 *
 * @public The files that scripts/build.js writes call this.
 */
export const runEntry = (from: string, bundleName: string, entry: string): unknown => {
  const require = createRequire(from);
  const bundle = require.resolve(`./${bundleName}`);
  const run = (entries: unknown): unknown => (entries as Record<string, () => unknown>)[entry]?.();
  // The user's code shares the bundle with the command that loads it. A test runner may have a context of its own.
  if (bundle in require.cache || runInThisContext("globalThis") !== globalThis) return run(require(bundle));
  const isCommand = entry === "cli";
  const { exports, save } = requireWithCodeCache(bundle, isCommand ? commandOf(process.argv) : entry);
  const entryExports = run(exports);
  if (isCommand) {
    // A command that diverges runs other code than one that conforms, or that refuses its options.
    process.on("exit", (code) => save(`exit ${code}`));
    process.once(BEFORE_V8_FLAG, () => save("tuning"));
    setTimeout(save, SAVE_AFTER_MS, "running").unref();
  } else save("start"); // A thread is ended without notice, and the process of a library is not ours.
  return entryExports;
};

const commandOf = ([, , first = "", ...rest]: readonly string[]): string =>
  [first, ...rest].some((arg) => /^(?:-h|--help|-V|--version)$/.test(arg))
    ? "help"
    : (/^[a-z][a-z-]{0,20}$/.exec(first)?.[0] ?? "run");

/** Loads a CommonJS file as `require` does, which afterwards returns the same exports. */
export const requireWithCodeCache = (
  file: string,
  use: string,
  directory = usableDirectory(),
): CachedModule => {
  const source = fs.readFileSync(file);
  // The tag stands for V8's version and flags. Of the source, V8 checks only the length.
  const tag = cachedDataVersionTag();
  const cacheFile = directory && path.join(directory, `${use}-${crc32(source, tag)}`);
  const cached = cacheFile === null ? null : tryOrNull(() => readCache(cacheFile));
  const script = new Script(Module.wrap(source.toString()), { filename: file, cachedData: cached?.code });
  const occasions = new Set(script.cachedDataRejected === false ? cached?.occasions : []);
  const require = createRequire(file);
  const module = Object.assign(new Module(file), { filename: file, loaded: true });
  require.cache[file] = module;
  const run = script.runInThisContext() as (...parameters: unknown[]) => void;
  run(module.exports, require, module, file, path.dirname(file));
  const save = (occasion: string): void => {
    if (cacheFile === null || occasions.has(occasion) || cachedDataVersionTag() !== tag) return;
    occasions.add(occasion);
    // The cache is only an optimization.
    tryOrNull(() => writeCache(cacheFile, [...occasions], script));
  };
  return { exports: module.exports, save };
};

/** Cached code has no counters for coverage. */
const usableDirectory = ({ env } = process): string | null =>
  env["NODE_DISABLE_COMPILE_CACHE"] || env["NODE_V8_COVERAGE"] ? null : tryOrNull(() => codeDirectory(env));

export const codeDirectory = (env: Environment): string => path.join(cacheDirectory(env), "code");

/** Whoever else can write to a file, or to its directory, could make this user run any code. Windows has no modes. */
const isPrivate = (file: string): boolean => {
  const { uid, mode } = fs.lstatSync(file);
  return process.geteuid === undefined || (uid === process.geteuid() && (mode & 0o022) === 0);
};

const CHECKSUM_BYTES = 4;

/** A file has a checksum, because V8 would crash on damaged code, then a line with the occasions, and then the code. */
const readCache = (file: string): { readonly occasions: readonly string[]; readonly code: Buffer } | null => {
  if (!isPrivate(path.dirname(file)) || !isPrivate(file)) return null;
  const bytes = fs.readFileSync(file);
  const body = bytes.subarray(CHECKSUM_BYTES);
  if (bytes.readUInt32LE() !== crc32(body)) return null;
  const end = body.indexOf("\n");
  return { occasions: body.toString("utf8", 0, end).split(","), code: body.subarray(end + 1) };
};

const writeCache = (file: string, occasions: readonly string[], script: Script): void => {
  const directory = path.dirname(file);
  // This fails until a command has created the tool's cache, so `--help` alone leaves nothing behind.
  if (!fs.existsSync(directory)) fs.mkdirSync(directory, 0o700);
  if (!isPrivate(directory)) return;
  const header = Buffer.from(`${occasions.join()}\n`);
  const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), header, script.createCachedData()]);
  bytes.writeUInt32LE(crc32(bytes.subarray(CHECKSUM_BYTES)));
  // A reader that meets a partial file sees a wrong checksum.
  fs.rmSync(file, { force: true });
  fs.writeFileSync(file, bytes, { flag: "wx", mode: 0o600 });
  const newestFirst = fs
    .readdirSync(directory)
    .map((name) => path.join(directory, name))
    .map((other) => ({ other, time: fs.lstatSync(other).mtimeMs }))
    .sort((left, right) => right.time - left.time);
  for (const { other } of newestFirst.slice(MAX_FILES)) fs.rmSync(other, { force: true });
};
