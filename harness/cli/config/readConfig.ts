import { readFileSync } from "node:fs";
import path from "node:path";
import { toConverter, type LogConverter } from "../../../traces/logs/converters/converter.ts";
import type { Convert } from "../../../traces/logs/converters/convertResult.ts";
import { isObject, findJsonError } from "../../../traces/format/jsonValue.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { compileRule, type Rule, type Validator } from "../../../traces/format/jsonSchemaValidator.ts";
import { memoize } from "../../common/collections.ts";
import type { SpawnOptions } from "../../replay/driverFile/spawnGuarded.ts";
import { parseReporter, type Reporter } from "../../report/reporter.ts";
import { loadModule } from "../../spec/load/loadModule.ts";
import { readInput } from "../../spec/load/readInput.ts";
import { tryOrNull } from "../../common/files.ts";
import jsonSchema from "./config.schema.json" with { type: "json" };
import type { GlobalConfig, StepConfig, SystemConfig } from "./configTypes.ts";
import { acknowledgedFacts } from "./acknowledgedFacts.ts";
import { findLogKeyError, findRepeatedRow, unboundConverter } from "./logKeys.ts";
import { createProgramFromLog } from "./logProgram.ts";
import type { Project, ProjectModel } from "./project.ts";
import { parseExactJson } from "../../../traces/format/exactJson.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { modelName } from "../../spec/load/loadModel.ts";
import { registerConfigFile } from "./configFiles.ts";
import { jsonSyntaxProblem, MINIMAL_CONFIG, schemaProblem } from "./configProblems.ts";
import type { FromLog } from "../../../traces/logs/logEvent.ts";
import { declarationsOf, type Converters } from "../../check/convert/converters.ts";
import { READS_HISTORY } from "../../../traces/histories/entryNotes.ts";
import { once } from "../../common/collections.ts";

/** A decoded config file. It either defines systems, or only adds settings for a spec given on the command line. */
export interface ConfigFile {
  readonly projects: readonly Project[];
  /** Returns the system for a spec on the command line, or undefined if it is not the spec of exactly one of several. */
  readonly projectFor: (specFile: string) => Project | undefined;
  /** The reporters to use unless the command line specifies others. */
  readonly reporters: readonly Reporter[];
}

/**
 * Reads a `.json` file, or the default export of a JavaScript or TypeScript module, which is executed. Paths in the
 * config are relative to the file. Problems: CFG060.
 */
export const readConfig = async (file: string): Promise<Result<ConfigFile>> => {
  registerConfigFile(file);
  const content = await load(file);
  return content.ok ? decodeConfig(file, content.value) : content;
};

/** Validates and decodes the content of a config file. Problems: CFG060. */
export const decodeConfig = (file: string, content: unknown): Result<ConfigFile> => {
  const isMultiProject = hasProjects(content);
  const violations = validateConfig(content);
  if (violations.length > 0)
    return failure(schemaProblem(file, violations, tryOrNull(() => readFileSync(file, "utf8")) ?? ""));
  // The cast is sound because the types and the JSON Schema are generated from the same definition.
  const config = content as (PartialSystem | { readonly projects: readonly PartialSystem[] }) & GlobalConfig;
  const systems: readonly PartialSystem[] = "projects" in config ? config.projects : [config];
  const names = systems.map(({ name }) => name);
  if (isMultiProject && (names.includes(undefined) || new Set(names).size < names.length))
    return invalid(file, "every entry of projects needs a unique name");
  const [specError] = systems.flatMap(
    (system) => findSpecError(system, isMultiProject) ?? listSimulationErrors(system),
  );
  if (specError !== undefined) return invalid(file, specError);
  const [message] = systems.flatMap((system) => findLogKeyError(system) ?? []);
  if (message !== undefined)
    return failure({ code: "CFG060", file, message, repair: "See docs/reference/patterns.md." });
  const projects = systems.flatMap((system) =>
    isComplete(system) ? toProject(file, system, isMultiProject) : [],
  );
  return success({
    projects,
    reporters: (config.reporters ?? []).flatMap((text) => {
      const reporter = parseReporter(text);
      return reporter === null ? [] : [resolveReporter(file, reporter)];
    }),
    projectFor: (specFile) => {
      const spec = path.resolve(specFile);
      if (!isMultiProject) return projects[0] ?? toProject(file, { ...systems[0], spec }, false);
      const matches = projects.filter((project) => project.specFile === spec);
      return matches.length === 1 ? matches[0] : undefined;
    },
  });
};

/** A system that may lack `spec` and `cfg`. */
type PartialSystem = Partial<SystemConfig>;

const findSpecError = (
  { spec, cfg, quint, models = {} }: PartialSystem,
  isMultiProject: boolean,
): string | undefined => {
  if (spec === undefined) return isMultiProject || cfg !== undefined ? "spec is missing" : undefined;
  if (isQuintFile(spec))
    return cfg === undefined ? undefined : "a Quint spec has no cfg: use the key quint (docs/quint.md)";
  if (
    quint !== undefined ||
    Object.values(models).some((model) => model !== "holds" && (model.quint ?? model.maxSteps))
  )
    return "quint and maxSteps apply only to a spec whose name ends in .qnt";
  return cfg === undefined ? "cfg is missing" : undefined;
};

const listSimulationErrors = ({ driver, models = {} }: PartialSystem): readonly string[] =>
  Object.entries(models).flatMap(([key, model]) => {
    const { simulate, depth } = model === "holds" ? {} : model;
    if (simulate === undefined) return depth === undefined ? [] : `model ${key}: depth needs simulate`;
    return driver === undefined ? `model ${key}: simulate needs a driver` : [];
  });

/** Validates a config against config.schema.json. Selecting the union member first gives more specific errors. */
export const validateConfig: Validator = (content) =>
  validatorFor(hasProjects(content) ? "MultiProject" : "SingleProject")(content);

const hasProjects = (content: unknown): boolean => isObject(content) && content["projects"] !== undefined;

const DEFINITIONS: Readonly<Record<string, Rule>> = jsonSchema.$defs;

const validatorFor: (name: string) => Validator = memoize((name: string) => {
  const rule = DEFINITIONS[name];
  if (rule === undefined) throw new Error(`config.schema.json does not define ${name}`);
  return compileRule(rule, validatorFor);
});

const resolveReporter = (configFile: string, { name, file }: Reporter): Reporter => ({
  name,
  file: file === undefined ? undefined : path.resolve(path.dirname(configFile), file),
});

const isComplete = (system: PartialSystem): system is SystemConfig => system.spec !== undefined;

const LOG_FUNCTIONS = ["fromLog", "fromRun", "constants", "start", "maySkip"] as const;

const toProject = (file: string, system: SystemConfig, isMultiProject: boolean): Project => {
  const resolve = (name: string): string => path.resolve(path.dirname(file), name);
  const { driver, types, quint, cfg = system.spec } = system;
  const { models = { [isQuintFile(cfg) ? modelName({ cfgFile: cfg, quint }) : cfg]: "holds" } } = system;
  const specFile = resolve(system.spec);
  const shared = sharedSettings(file, system);
  return {
    ...shared,
    name: system.name ?? path.parse(specFile).name,
    description: system.description,
    file,
    specFile,
    cfgFile: resolve(cfg),
    models: Object.entries(models).map(([key, model]): ProjectModel => {
      const { spec, replay = false, slow = false, ...expected } = model === "holds" ? {} : model;
      const modelSpec = spec === undefined ? specFile : resolve(spec);
      return {
        ...expected,
        name: path.basename(key, ".cfg"),
        specFile: modelSpec,
        // The key of a Quint model is only its name.
        ...(isQuintFile(modelSpec)
          ? { cfgFile: modelSpec, quint: { ...quint, ...expected.quint } }
          : { cfgFile: resolve(key) }),
        libraries: shared.libraries,
        replay,
        slow,
      };
    }),
    traces: (system.traces ?? []).map(resolve),
    mustReject: system.mustReject?.map((entry) => ({ ...entry, file: resolve(entry.file) })),
    code: system.code?.map(resolve),
    record: system.record ?? null,
    driver:
      typeof driver === "object" ? { ...driver, directory: resolve("") } : driver ? resolve(driver) : null,
    actionNames: system.actionNames,
    mutants: system.mutants ?? {},
    types: types === undefined ? null : resolve(types),
    regressions: resolve(path.join("regressions", isMultiProject ? (system.name ?? "") : "")),
    witnesses: system.witnesses ?? 0,
    slow: system.slow === true,
    hasLogFunctions: LOG_FUNCTIONS.some((key) => typeof system[key] === "function"),
    declaredIn: { file, silentOnCommandLine: false },
  };
};

const sharedSettings = (
  file: string,
  system: PartialSystem,
): Pick<Project, "quint" | "libraries" | "acknowledge" | "findings" | "declarations" | "converters"> => {
  const {
    quint,
    libraries = [],
    acknowledge = [],
    silent = [],
    maxSilent,
    compose = {},
    complete,
    deadlines,
  } = system;
  const { definitions, skew, merge, mustReach, values, start, constants } = system;
  const converters = toConverters(file, system);
  const steps = Object.entries(compose).map(
    ([name, eventSteps]) =>
      [
        name,
        eventSteps.map((step: StepConfig) => (typeof step === "string" ? { action: step } : step)),
      ] as const,
  );
  return {
    ...(quint && { quint }),
    libraries: libraries.map((name) => path.resolve(path.dirname(file), name)),
    acknowledge,
    ...(system.findings && { findings: system.findings }),
    converters,
    declarations: {
      silent,
      maxSilent,
      skew: skew === "unknown" ? undefined : skew,
      isSkewUnknown: skew === "unknown" || undefined,
      timeZone: system.timeZone,
      merge,
      values,
      start: start && "logged",
      ...declarationsOf(converters),
      idConstants: typeof constants === "object" ? Object.keys(constants) : undefined,
      ...acknowledgedFacts(acknowledge),
      mustReach: mustReach?.length ? [...new Set(mustReach)] : undefined,
      compose: new Map(steps),
      complete,
      deadlines,
      definitions,
    },
  };
};

let usedConfig: string | undefined;

/**
 * Returns the config file that has been used since it was executed. It may have kept state, such as the ids that
 * `fromLog` has seen or a list of files, so a process must execute it again before its next command.
 */
export const findUsedConfig = (): string | undefined => usedConfig;

const toConverters = (file: string, system: PartialSystem): Converters => {
  const { fromLog, fromRun, constants, start, maySkip, lateEvents, patterns } = system;
  const converter =
    typeof fromLog === "object"
      ? registerLogProgram({ ...fromLog, directory: path.dirname(path.resolve(file)) }, system.name)
      : fromLog && toFunctionConverter(fromLog as FromLog, file, system.name);
  const skips = maySkip as LogConverter["maySkip"];
  const hasSkew = typeof system.skew === "number";
  const declaresSkew = system.skew !== undefined;
  return {
    fromLog: patterns
      ? { ...unboundConverter(patterns, system.header, skips), hasSkew, declaresSkew }
      : converter && {
          ...converter,
          maySkip: skips ?? converter.maySkip,
          lateEvents,
          hasSkew,
          declaresSkew,
        },
    fromRun,
    constantsOf: typeof constants === "function" ? constants : undefined,
    startOf: typeof start === "function" ? start : undefined,
  };
};

const toFunctionConverter = (fromLog: FromLog, file: string, name: string | undefined): LogConverter => {
  const loadCopy = async (): Promise<Result<Convert>> => {
    const copy = await executeAgain(file, "fromLog is tried on another execution of the config file");
    if (!copy.ok) return copy;
    const system =
      copy.value.projects.find((project) => project.name === name) ?? copy.value.projectFor(file);
    const convert = system?.converters.fromLog?.convert;
    return convert
      ? success(convert)
      : invalid(file, "the config file lacks fromLog when it is executed again");
  };
  return toConverter(fromLog, READS_HISTORY in fromLog ? {} : { loadCopy: once(loadCopy) });
};

const logPrograms = new WeakMap<Convert, SpawnOptions>();

const registerLogProgram = (program: SpawnOptions, system: string | undefined): LogConverter => {
  const fromLog = createProgramFromLog(program, system);
  logPrograms.set(fromLog, program);
  const copy = success(createProgramFromLog(program, `copy of ${system}`));
  return toConverter(fromLog, { loadCopy: () => Promise.resolve(copy) });
};

/** Returns the external program that implements `fromLog`, if there is one. */
export const logProgramOf = ({ converters: { fromLog } }: Project): SpawnOptions | undefined =>
  fromLog && logPrograms.get(fromLog.convert);

/** The default exports that `readConfig` uses, by absolute path. The caches of the loaders may have another copy. */
const loadedModules = new Map<string, Result<unknown>>();

/** Makes `readConfig` use the current text of a config file and its imports. Returns false if they cannot be loaded. */
export const reloadConfig = async (file: string): Promise<boolean> => {
  usedConfig = undefined;
  if (file.endsWith(".json")) return true;
  const content = await loadModule(file, { code: "CFG060", repair: MINIMAL_CONFIG, isCopy: true });
  loadedModules.set(path.resolve(file), content);
  claimedConfigs.delete(path.resolve(file));
  return content.ok;
};

/** The config files whose functions, as `readConfig` returns them, belong to a system. */
const claimedConfigs = new Set<string>();

/**
 * Reads a config file for a caller that shares its functions, and the variables that they use, with no other. The first
 * caller gets those of `readConfig`. For each later one, the file and its imports are executed again. Problems: CFG060.
 */
export const claimConfig = async (file: string): Promise<Result<ConfigFile>> => {
  if (!claimedConfigs.has(path.resolve(file))) {
    claimedConfigs.add(path.resolve(file));
    return readConfig(file);
  }
  return executeAgain(file, "each system needs its own execution of the config file");
};

const executeAgain = async (file: string, reason: string): Promise<Result<ConfigFile>> => {
  const repair = "Start servers in `record`, and load ES modules with import.";
  const content = await loadModule(file, { code: "CFG060", repair, isCopy: true });
  if (content.ok) return decodeConfig(file, content.value);
  const prefix = `${reason}, but the second time`;
  return failure(
    ...content.problems.map((problem) => ({ ...problem, message: `${prefix} ${problem.message}` })),
  );
};

const load = async (file: string): Promise<Result<unknown>> => {
  if (file.endsWith(".json")) return loadJson(file);
  if (/\.(js|mjs|cjs|ts|mts)$/.test(file)) {
    const key = (usedConfig = path.resolve(file));
    const content =
      loadedModules.get(key) ?? (await loadModule(file, { code: "CFG060", repair: MINIMAL_CONFIG }));
    return content.ok ? loadedModules.getOrInsert(key, content) : content;
  }
  return invalid(file, "the name of a config file must end in .json, .js, .mjs, .cjs or .ts");
};

const loadJson = async (file: string): Promise<Result<unknown>> => {
  const text = await readInput(file, {
    code: "CFG060",
    noun: "file",
    maxBytes: 1024 * 1024,
    repair: MINIMAL_CONFIG,
  });
  if (!text.ok) return text;
  const syntaxError = findJsonError(text.value);
  if (syntaxError === undefined) {
    const content = parseExactJson(text.value);
    const error = findRepeatedRow(text.value, content);
    return error === undefined ? success(content) : invalid(file, error);
  }
  return failure(jsonSyntaxProblem(file, text.value, syntaxError));
};

const invalid = (file: string, message: string): Result<never> =>
  failure({ code: "CFG060", file, message, repair: MINIMAL_CONFIG });
