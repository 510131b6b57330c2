import { deserialize, serialize } from "node:v8";
import { type Result, success } from "../../traces/problem.ts";
import type { SpecModules } from "./modules.ts";
import { loadModel, type ModelSource } from "./specXml.ts";
import type { SpecModel } from "./expression.ts";
import { RESERVED_PREFIX } from "./moduleText.ts";
import { PURE_MODULES } from "../tlc/knownOutputs.ts";
import { digestOf, sha256, type Store } from "../tlc/cache/store.ts";
import { type Declarations, NOTHING_DECLARED } from "./actionContext.ts";
import type { LoadedSpec } from "./loadSpec.ts";
import type { Environment } from "../files.ts";
import { javaOptions } from "../tlc/java.ts";
import type { Toolchain } from "../tlc/toolchain.ts";

/** Models of specs that SANY has parsed before, keyed by everything they were built from. */
export interface Models {
  readonly load: (source: ModelSource) => Promise<Result<SpecModel>>;
  /** What a model was built from; undefined if unknown, in which case nothing that depends on it may be cached. */
  readonly versionOf: (modules: SpecModules) => SpecVersion | undefined;
}

/** TLC reads copies of the modules as they were at that time, so a version is valid for all of TLC's results. */
export interface SpecVersion {
  readonly root: string;
  readonly files: readonly ModuleFile[];
}

interface ModuleFile {
  readonly module: string;
  /** SHA-256 of the module's file; null if TLC uses its own module. */
  readonly digest: string | null;
}

/** `tool` identifies everything else that a model depends on; default of `parse`: SANY. */
export const createModels = (store: Store, tool: string, parse = loadModel): Models => {
  const versions = new WeakMap<SpecModules, SpecVersion>();
  const load = async (source: ModelSource): Promise<Result<SpecModel>> => {
    const { root, byName } = source.modules;
    const key = digestOf(tool, process.versions.v8, root, filesOf([...byName.keys()], source));
    const known = store.get(key, decodeModel);
    const model = known === undefined ? await parse(source) : success(known);
    if (!model.ok) return model;
    // Without the modules that were generated to parse it.
    const own = model.value.modules.filter((name) => !name.startsWith(RESERVED_PREFIX));
    const files = filesOf(own, source);
    if (files.some(({ module, digest }) => digest === null && !PURE_MODULES.has(module))) return model;
    // The user's classes may read files or the clock.
    if (source.modules.classPath.length === 0) versions.set(source.modules, { root, files });
    if (known === undefined) store.put(key, { model: serialize(model.value).toString("base64") });
    return model;
  };
  return { load, versionOf: (modules) => versions.get(modules) };
};

const filesOf = (names: readonly string[], { modules: { byName } }: ModelSource): readonly ModuleFile[] =>
  names.toSorted().map((module) => {
    const file = byName.get(module);
    return { module, digest: file === undefined ? null : sha256(file.bytes) };
  });

/** V8's own format keeps maps, and parts that are shared within a model. */
const decodeModel = (payload: unknown): SpecModel =>
  deserialize(Buffer.from((payload as { readonly model: string }).model, "base64")) as SpecModel;

/** The options of a check that affect its result for a trace. */
export interface AskedOfTraces {
  readonly coverage: boolean;
  readonly search?: string | undefined;
  readonly looksLike?: boolean;
  readonly reasons?: string;
  readonly pieceEvents?: number;
}

/** Identifies this program (toolDigest.ts), the jar and Java. */
export const toolKey = (program: string, { java, jar }: Toolchain, env: Environment): string =>
  digestOf(program, jar.sha256, java.identity ?? [java.path, java.version, javaOptions(env)]);

/**
 * Identifies everything that a verdict depends on except the trace. Time and memory limits are not included: see
 * docs/maintainers/decisions.md.
 */
export const contextKey = (
  tool: string,
  { spec, version: { root, files } }: { readonly spec: LoadedSpec; readonly version: SpecVersion },
  asked: AskedOfTraces,
): string => {
  // As it was read; the file name does not matter.
  const cfg = { ...spec.cfg, file: null };
  return digestOf(tool, root, files, cfg, dataIn(spec.declarations ?? NOTHING_DECLARED), asked);
};

/**
 * Identify the modules of a spec, wherever they are, and what is declared about it. Machines with different versions of
 * this tool compare them, so they depend on nothing but what users have written.
 */
export const specDigests = (spec: LoadedSpec): Readonly<Record<"modules" | "declarations", string>> => {
  const files = [...spec.modules.byName].map(([name, { bytes }]) => `${name} ${sha256(bytes)}`);
  const standard = dataIn(NOTHING_DECLARED);
  const declared = dataIn(spec.declarations ?? NOTHING_DECLARED).filter((line) => !standard.includes(line));
  return { modules: digestOf(spec.modules.root, files.toSorted()), declarations: digestOf(declared) };
};

/** What is declared, without functions. */
const dataIn = (declarations: Declarations): readonly string[] =>
  Object.entries(declarations)
    .map(([name, value]: readonly [string, unknown]) => [name, value instanceof Map ? [...value] : value])
    .flatMap(([name, value]) =>
      value === undefined || typeof value === "function" ? [] : [JSON.stringify([name, value])],
    )
    .toSorted();
