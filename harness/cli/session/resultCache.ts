import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { VerdictStore } from "../../check/decide/traceOutcome.ts";
import { createVerdictStore } from "../../check/decide/verdictStore.ts";
import { cacheDirectory, type Environment } from "../../common/files.ts";
import type { GraphCacheEntry } from "../../replay/graph/graph.ts";
import { openGraphStore } from "../../replay/graph/graphStore.ts";
import { NO_LIMITS, type GraphLimits } from "../../replay/graph/stateGraph.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { type DeclaredSpec, NO_DECLARATIONS } from "../../spec/load/declarations.ts";
import { contextKey, toolKey, type VerdictOptions, createModelCache } from "../../spec/load/modelCache.ts";
import { createParseCache } from "../../tlc/cache/parseCache.ts";
import { digestOf, sha256, openStore, type Store, type StoreLimits } from "../../tlc/cache/store.ts";
import { toolDigest } from "../../tlc/cache/toolDigest.ts";
import { outputCacheDirectory } from "../../tlc/outputCache.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import type { CommonOptions } from "./options.ts";

/**
 * The hash of the tool's own code. It is computed once, because `--watch` runs many checks in one process.
 */
let codeDigest: string | undefined;

/** The cached results of this user's earlier checks on this machine. See docs/maintainers/decisions.md. */
export type ResultCache = Awaited<ReturnType<typeof openResultCache>>;

const MIB = 1024 * 1024;
const BUCKETS = 256;

/** Limits the verdict cache to 50,000 entries and 200 MiB in total. */
const VERDICT_LIMITS: StoreLimits = {
  maxEntries: Math.ceil(50_000 / BUCKETS),
  maxTotalBytes: (200 * MIB) / BUCKETS,
  maxEntryBytes: 400 * 1024,
  isSharded: true,
};

/** Limits the cache of parsed specs, of which there are few. A dense module of 2 MiB takes about 10 MiB. */
const SPEC_LIMITS: StoreLimits = {
  maxEntries: 200,
  maxTotalBytes: 256 * MIB,
  maxEntryBytes: 64 * MIB,
  isSharded: false,
};

/** Returns the cache directories, in the order in which `doctor` lists them. */
export const storeDirectories = (env: Environment) => ({
  verdicts: path.join(cacheDirectory(env), "verdicts"),
  specs: path.join(cacheDirectory(env), "specs"),
  graphs: path.join(cacheDirectory(env), "graphs"),
  outputs: outputCacheDirectory(cacheDirectory(env)),
});

export const openResultCache = async (
  toolchain: Toolchain,
  env: Environment,
  search?: CommonOptions["search"],
) => {
  const directories = storeDirectories(env);
  const verdicts = await openStore(directories.verdicts, VERDICT_LIMITS);
  const specs = await openStore(directories.specs, SPEC_LIMITS);
  const toolCacheKey = toolKey((codeDigest ??= toolDigest()), toolchain, env);
  const modelCache = createModelCache(specs, toolCacheKey);
  const isSameJar = createJarCheck(toolchain);
  const graphs = openGraphStore(directories.graphs);
  let savesVerdicts = true;
  /**
   * Returns the cache key for a spec loaded by `loadModel`, or undefined if the spec reads anything other
   * than its modules.
   */
  const contextKeyFor = (
    spec: LoadedSpec,
    request: VerdictOptions,
    declarations = NO_DECLARATIONS,
  ): string | undefined => {
    const version = modelCache.versionOf(spec.modules);
    return version && contextKey(toolCacheKey, { spec, declarations, version }, request);
  };
  const isRepeatable = (spec: LoadedSpec): boolean => modelCache.versionOf(spec.modules) !== undefined;
  return {
    loadModel: modelCache.load,
    forgetModules: modelCache.forget,
    translationCache: createParseCache(specs, digestOf("translation", codeDigest)),
    /** Returns the store of cached verdicts for the traces of a spec. */
    verdicts: (spec: DeclaredSpec, request: VerdictOptions): VerdictStore | undefined => {
      const context = contextKeyFor(spec, { ...request, search }, spec.declarations);
      if (context === undefined) return undefined;
      const { find, save } = createVerdictStore(verdicts, { context, isUnchanged: isSameJar });
      return {
        find,
        save: (digest, outcome) => (savesVerdicts && isRepeatable(spec) ? save(digest, outcome) : undefined),
      };
    },
    /** Accesses a result that depends only on a spec and on `keyParts`, unless the spec reads anything else. */
    result: <T>(spec: DeclaredSpec, ...keyParts: readonly unknown[]) => {
      const context = contextKeyFor(spec, { coverage: false, search }, spec.declarations);
      const maySave = (): boolean => savesVerdicts && isRepeatable(spec) && isSameJar();
      return context === undefined
        ? undefined
        : entryOf<T>(verdicts, ["result", context, ...keyParts], maySave);
    },
    /** Traces share their requests, so any later outcome may have partial coverage or a shortened explanation. */
    stopSavingVerdicts: (): void => void (savesVerdicts = false),
    /**
     * Returns the cached graph of a spec for the given limits. A complete graph is reused for any limits that
     * it is within.
     */
    graphs: (spec: LoadedSpec, limits: GraphLimits): GraphCacheEntry | undefined => {
      const context = contextKeyFor(spec, { coverage: false });
      const maySave = (): boolean => isRepeatable(spec) && isSameJar();
      return context === undefined ? undefined : graphEntry(graphs, { context, spec, limits, maySave });
    },
    /** Accesses the results of scanning the source files of a project. */
    sourceScan: <T>(directory: string) => entryOf<T>(specs, ["sources", codeDigest, directory]),
    /** Accesses a hint from an earlier run about where to search first. The hint may be stale. */
    hint: <T>(...keyParts: readonly unknown[]) => entryOf<T>(verdicts, ["hint", ...keyParts]),
    /** Evicts the entries that exceed the limits, and returns any warnings about the cache. */
    close: (): readonly Problem[] => {
      for (const store of [verdicts, specs]) store.close();
      const problems = [...verdicts.problems(), ...specs.problems(), ...graphs.problems()];
      // Report each problem code once, because failures in several stores probably come from their common
      // parent directory.
      const byCode = new Map(problems.toReversed().map((problem) => [problem.code, problem]));
      return [...byCode.values()].toReversed();
    },
  };
};

/** One entry of a store, with its value at the time when it was opened. */
export interface CacheEntry<T> {
  readonly previous: T | undefined;
  readonly save: (value: T) => void;
}

const entryOf = <T>(store: Store, keyParts: readonly unknown[], maySave = () => true): CacheEntry<T> => {
  const key = digestOf(...keyParts);
  return {
    previous: store.get(key, (payload) => payload as T),
    save: (value) => (maySave() ? store.put(key, value) : undefined),
  };
};

interface GraphKey {
  readonly context: string;
  readonly spec: LoadedSpec;
  readonly limits: GraphLimits;
  readonly maySave: () => boolean;
}

const graphEntry = (
  graphs: ReturnType<typeof openGraphStore>,
  { context, spec, limits, maySave }: GraphKey,
): GraphCacheEntry => {
  const keyFor = (bounds: GraphLimits): string =>
    digestOf("graph", context, bounds, ...(spec.openActions ?? []));
  const [key, completeKey] = [keyFor(limits), keyFor(NO_LIMITS)];
  return {
    get: async () => {
      const graph = await graphs.get(completeKey);
      const isWithinLimits =
        graph?.problems.length === 0 &&
        graph.table.states <= limits.states &&
        (graph.depth ?? Infinity) <= limits.depth;
      return isWithinLimits || key === completeKey ? graph : graphs.get(key);
    },
    put: async (graph) => {
      if (maySave()) await graphs.put(graph.problems.length === 0 ? completeKey : key, graph);
    },
    claimWorkDirectory: () => graphs.claimWorkDirectory(key),
  };
};

/**
 * Returns a function that checks whether the jar still matches the cache key. The jar is hashed again only
 * when there is something to save.
 */
const createJarCheck = ({ jar }: Toolchain): (() => boolean) => {
  const initialStamp = fileStamp(jar.path);
  let hasSameHash: boolean | undefined;
  return () =>
    (hasSameHash ??= sha256(readFileSync(jar.path)) === jar.sha256) && fileStamp(jar.path) === initialStamp;
};

/**
 * Returns a stamp that changes whenever the file does. It includes ctime to detect changes that preserve size
 * and mtime, such as `cp -p`.
 */
const fileStamp = (file: string): string => {
  const stats = statSync(file, { bigint: true, throwIfNoEntry: false });
  return JSON.stringify([file, stats && [stats.size, stats.mtimeNs, stats.ctimeNs, stats.ino].map(String)]);
};
