import type { Result } from "../../../traces/problem.ts";
import type { SpecModules } from "./modules.ts";
import { loadModel, type ModelSource } from "./loadModel.ts";
import type { SpecModel } from "../syntax/expression.ts";
import { RESERVED_PREFIX } from "../generate/moduleText.ts";
import { effectOf } from "../../tlc/sideEffects.ts";
import { createParseCache } from "../../tlc/cache/parseCache.ts";
import { digestOf, sha256, type Store } from "../../tlc/cache/store.ts";
import { type Declarations, NO_DECLARATIONS, type DeclaredSpec } from "./declarations.ts";
import type { Environment } from "../../common/files.ts";
import { addsModuleDirectory } from "../../tlc/java.ts";
import { inheritedJavaOptions } from "../../tlc/javaEnvironment.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import type { LoadedSpec } from "./loadSpec.ts";

/** A cache of the semantic models that SANY produced, keyed by all of their inputs. */
export interface ModelCache {
  readonly load: (source: ModelSource) => Promise<Result<SpecModel>>;
  /**
   * Returns the inputs of a model. Returns undefined if they are unknown, in which case no dependent result
   * may be cached.
   */
  readonly versionOf: (modules: SpecModules) => SpecVersion | undefined;
  /** Makes the inputs unknown, because an evaluation has read more than the modules. */
  readonly forget: (modules: object) => void;
}

/**
 * Identifies the contents of a spec. TLC reads a snapshot of the modules, so the version is valid for all of
 * its results.
 */
export interface SpecVersion {
  readonly root: string;
  readonly files: readonly ModuleFile[];
}

interface ModuleFile {
  readonly module: string;
  /** The SHA-256 of the module's file, or null for a module that ships with TLC. */
  readonly digest: string | null;
}

interface KeptModel {
  readonly key: string;
  readonly model: Result<SpecModel>;
}

/** The latest model of each spec file, if this process keeps them. */
let keptModels: Map<string, KeptModel> | undefined;

/** Makes later commands of this process get the same object for an unchanged model, and so share its analyses. */
export const keepModelsInMemory = (): void => void (keptModels ??= new Map());

/**
 * Creates the model cache. `toolId` identifies everything besides the modules that a model depends on. By
 * default, `parse` runs SANY.
 */
export const createModelCache = (store: Store, toolId: string, parse = loadModel): ModelCache => {
  const versions = new WeakMap<object, SpecVersion>();
  const parseCache = createParseCache(store, toolId);
  // The cfgs of a system usually share their modules.
  const models = keptModels ?? new Map<string, KeptModel>();
  const load = async (source: ModelSource): Promise<Result<SpecModel>> => {
    const { root, byName } = source.modules;
    // SANY reads only these modules and those in TLC's jars. It evaluates nothing, so their effects do not matter.
    const key = digestOf(toolId, root, moduleFiles([...byName.keys()], source));
    const kept = models.get(source.specFile);
    const model = await (addsModuleDirectory(process.env)
      ? parse(source)
      : kept?.key === key
        ? kept.model
        : parseCache(key, () => parse(source)));
    if (!model.ok) return model;
    models.set(source.specFile, { key, model });
    // Exclude the modules that were generated in order to parse the spec.
    const specModules = model.value.modules.filter((name) => !name.startsWith(RESERVED_PREFIX));
    const files = moduleFiles(specModules, source);
    if (files.some(({ module, digest }) => digest === null && effectOf(module) !== "none")) return model;
    // The user's Java classes may read files or the clock, so results that use them cannot be cached.
    if (source.modules.classPath.length === 0 && !mayReadClock(source.modules))
      versions.set(source.modules, { root, files });
    return model;
  };
  return {
    load,
    versionOf: (modules) => versions.get(modules),
    forget: (modules) => versions.delete(modules),
  };
};

/** Matches JavaTime, and TLCGet with an argument that may select the time or a property of the JVM. */
const CLOCK = /JavaTime|TLCGet\s*\((?!\s*(?:\d|"(?!duration|stats|-D)))/;

/** The operators of the module TLC are not observed, because every generated module uses them. */
const mayReadClock = ({ byName }: SpecModules): boolean =>
  [...byName].some(([name, { bytes }]) => name !== "TLC" && CLOCK.test(bytes.toString("latin1")));

const moduleFiles = (names: readonly string[], { modules: { byName } }: ModelSource): readonly ModuleFile[] =>
  names.toSorted().map((module) => {
    const file = byName.get(module);
    return { module, digest: file === undefined ? null : sha256(file.bytes) };
  });

/** The options that affect the result of validating a trace. */
export interface VerdictOptions {
  readonly coverage: boolean;
  readonly search?: string | undefined;
  /** Whether to search for the likely causes of a divergence. */
  readonly includeLikelyCauses?: boolean;
  /** The level of detail of explanations. See `ExplanationDetail`. */
  readonly reasons?: string;
}

/**
 * Returns a cache key that identifies the build of tla-conformance (toolDigest.ts), the TLC jar and the JVM.
 */
export const toolKey = (buildDigest: string, { java, jar }: Toolchain, env: Environment): string =>
  digestOf(
    buildDigest,
    jar.support.digest,
    java.identity ?? [java.path, java.version, inheritedJavaOptions(env)],
  );

/**
 * Returns a cache key for everything that a verdict depends on except the trace. Time and memory limits are
 * excluded; see docs/maintainers/decisions.md.
 */
export const contextKey = (
  toolId: string,
  {
    spec,
    declarations,
    version: { root, files },
  }: { readonly spec: LoadedSpec; readonly declarations: Declarations; readonly version: SpecVersion },
  options: VerdictOptions,
): string => {
  // Only the parsed content of the cfg matters, not its file name or its comments.
  const cfg = { ...spec.cfg, file: null, text: null };
  const naming = [spec.actionNames ?? "inner", spec.hasWholeRelations === true];
  return digestOf(toolId, root, files, cfg, naming, serializeDeclarations(declarations), options);
};

/**
 * Returns digests of a spec's modules, independent of their location, and of its declarations. Machines with
 * different versions of this tool compare the digests, so they depend only on what the user wrote.
 */
export const specDigests = (spec: DeclaredSpec): Readonly<Record<"modules" | "declarations", string>> => {
  const files = [...spec.modules.byName].map(([name, { bytes }]) => `${name} ${sha256(bytes)}`);
  const defaults = serializeDeclarations(NO_DECLARATIONS);
  const nonDefaults = serializeDeclarations(spec.declarations).filter((line) => !defaults.includes(line));
  return { modules: digestOf(spec.modules.root, files.toSorted()), declarations: digestOf(nonDefaults) };
};

/**
 * Serializes `{ action: "Receive", omittedPicks: ["m"] }` as `{ action: "Receive" }`. The picks follow from the spec,
 * and the digests of earlier releases do not include them.
 */
const withoutOmittedPicks = (key: string, value: unknown): unknown =>
  key === "omittedPicks" ? undefined : value;

/** The declarations that do not affect the search of a trace file. */
const UNSEARCHED: ReadonlySet<string> = new Set<keyof Declarations>([
  "conversion",
  "computesSetup",
  "acknowledge",
]);

const serializeDeclarations = (declarations: Declarations): readonly string[] =>
  Object.entries(declarations)
    .map(
      ([name, value]: readonly [string, unknown]) =>
        [name, value instanceof Map ? [...value] : value] as const,
    )
    .flatMap(([name, value]) =>
      value === undefined || UNSEARCHED.has(name) ? [] : [JSON.stringify([name, value], withoutOmittedPicks)],
    )
    .toSorted();
