import { randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { Readable } from "node:stream";
import type { Child } from "./supervise.ts";
import type { TlcJob } from "./job.ts";
import { addsModuleDirectory } from "./java.ts";
import type { OutputCache } from "./toolchain.ts";
import { moduleCode } from "./comments.ts";
import { findImports } from "./imports.ts";
import type { TlcBuild } from "./probe.ts";
import { effectOf } from "./sideEffects.ts";
import { compressPayload, decompressPayload } from "./cache/compression.ts";
import { digestOf, openStore, type StoreLimits } from "./cache/store.ts";

/**
 * A random marker that distinguishes the output of generated modules from similar output of the spec. No spec
 * that was written before this process started can contain it.
 */
export const PRINT_MARK = `Conf_${randomBytes(8).toString("hex")}`;

/**
 * Replaces the marker in cached output, because each process has its own marker. All markers have the same
 * length.
 */
const PLACEHOLDER_MARK = PRINT_MARK.replace(/[^_]+$/, (digits) => "0".repeat(digits.length));

const withoutMark = (text: string): string => text.replaceAll(PRINT_MARK, PLACEHOLDER_MARK);
const withMark = (text: string): string => text.replaceAll(PLACEHOLDER_MARK, PRINT_MARK);

/** Larger outputs cost more to cache than they save. */
const MAX_BYTES = 8 * 1024 * 1024;

/**
 * The exit statuses of deterministic results: success, violations and evaluation errors. After any other
 * status, another run might have a different result.
 */
const CACHEABLE_STATUSES: readonly (number | null)[] = [0, 10, 11, 12, 13, 14, 75, 76, 77];

/** The errors that depend on the machine's resources. Of an error in a Java operator, TLC prints only the message. */
const RESOURCE_ERRORS = ["OutOfMemoryError", "Java heap space", "StackOverflowError", "OutOfTime"];

export interface ModuleTexts {
  readonly names: readonly string[];
  readonly texts: readonly string[];
}

/** Reads the modules in the directory of a job's root module. */
export const readJobModules = async ({ module }: Pick<TlcJob, "module">): Promise<ModuleTexts> => {
  const directory = path.dirname(path.resolve(module));
  const names = (await readdir(directory)).filter((name) => name.endsWith(".tla")).toSorted();
  const texts = await Promise.all(names.map((name) => readFile(path.join(directory, name), "latin1")));
  return { names, texts };
};

/**
 * Returns a key that covers the modules next to a root module, the cfg, the jar and the JVM. Returns undefined if
 * TLC's results may also depend on other files, randomness or the time.
 */
export const moduleKey = async (
  job: Pick<TlcJob, "toolchain" | "classPath" | "module" | "config">,
  { names, texts }: ModuleTexts,
): Promise<string | undefined> => {
  const { java, jar } = job.toolchain;
  if (java.identity === undefined || (job.classPath ?? []).length > 0) return undefined;
  if (addsModuleDirectory(process.env)) return undefined;
  if (findImpureNames({ names, texts }, jar).length > 0) return undefined;
  const config = withoutMark(await readFile(job.config, "latin1"));
  const root = path.basename(job.module);
  return digestOf(jar.support.digest, java.identity, root, config, names, texts.map(withoutMark));
};

/** Returns the cache key of a TLC run, or undefined if its output cannot be cached. */
export const outputKey = async (job: TlcJob, modules: ModuleTexts): Promise<string | undefined> => {
  const hasOtherEffects = job.server !== undefined || job.dialogue !== undefined;
  const key = hasOtherEffects ? undefined : await moduleKey(job, modules);
  return key && digestOf(key, job.workers, job.checkDeadlock, job.coverage ?? false);
};

/** The operators of the TLC module that depend on randomness, the time or the state of the search. */
export const IMPURE_OPERATORS: readonly string[] = ["RandomElement", "JavaTime", "TLCGet"];

/** The prefix of generated and bundled modules. */
const GENERATED_PREFIX = "Conf_";

/**
 * Returns the impure operators that the user's modules mention, and the impure modules of TLC's jars that they
 * import. A copy of such a module counts too. The test has false positives, and needs no parser.
 */
export const findImpureNames = ({ names, texts }: ModuleTexts, jar: TlcBuild): readonly string[] => {
  const impureModules = jar.support.modules.filter((name) => effectOf(name) !== "none");
  const specTexts = texts.filter((_, index) => names[index]?.startsWith(GENERATED_PREFIX) !== true);
  return specTexts.flatMap((text) => {
    const imported = findImports(moduleCode(text)).map(({ module }) => module);
    return [
      ...IMPURE_OPERATORS.filter((name) => text.includes(name)),
      ...impureModules.filter((name) => imported.includes(name)),
    ];
  });
};

const SHARD_COUNT = 256;

/** The cache holds at most 4,096 outputs and 512 MiB. */
const SHARD_LIMITS: StoreLimits = {
  maxEntries: 4096 / SHARD_COUNT,
  maxTotalBytes: (512 * 2 ** 20) / SHARD_COUNT,
  maxEntryBytes: 2 ** 20,
  isSharded: true,
};

/** Returns the directory for TLC's outputs inside the tool's cache directory. */
export const outputCacheDirectory = (cacheDirectory: string): string => path.join(cacheDirectory, "outputs");

/**
 * Opens the cache of TLC's outputs. It is only an optimization, so problems with the directory are not
 * reported.
 */
export const openOutputCache = async (cacheDirectory: string): Promise<OutputCache> => {
  const store = await openStore(outputCacheDirectory(cacheDirectory), SHARD_LIMITS);
  const getText: OutputCache["getText"] = (key) =>
    store.get(key, (payload) => withMark(decompressPayload(payload).toString("latin1")));
  const putText: OutputCache["putText"] = (key, text) => {
    if (text.length > MAX_BYTES || [...RESOURCE_ERRORS, PLACEHOLDER_MARK].some((word) => text.includes(word)))
      return;
    store.put(key, compressPayload(Buffer.from(withoutMark(text), "latin1")));
    store.close();
  };
  return {
    getText,
    putText,
    get: (key) => {
      const text = getText(key);
      return text === undefined ? undefined : childFromCachedOutput(text);
    },
    put: (key, status, file) => {
      if (CACHEABLE_STATUSES.includes(status) && statSync(file).size <= MAX_BYTES)
        putText(key, `${status}\n${readFileSync(file, "latin1")}`);
    },
  };
};

/** The first line of the text is the exit status. */
const childFromCachedOutput = (text: string): Child => ({
  stdout: Readable.from([Buffer.from(text.slice(text.indexOf("\n") + 1), "latin1")]),
  stderr: Readable.from([]),
  stop: () => undefined,
  finishEarly: () => undefined,
  ended: Promise.resolve({ status: Number.parseInt(text, 10) }),
});
