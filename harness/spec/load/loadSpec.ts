import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { closeName, failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { unfoldNamed, type ActionNames } from "../actions/actionNames.ts";
import { findBehaviour, restrictionExpressions, type SpecFormula } from "../actions/behaviour.ts";
import { assignmentText, modelValuesOf, parseCfg, type Cfg, type CfgConstant } from "./cfg.ts";
import { embeddedParts } from "./embedded.ts";
import { migrateCfg } from "../../migrations/migrateCfg.ts";
import { withSourceHints } from "./sourceHints.ts";
import { classifyModelValues } from "../values/value.ts";
import {
  makeApplication,
  makeCall,
  locationKey,
  type SpecModel,
  type Definition,
  type Expression,
} from "../syntax/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { suggestName } from "../../common/text.ts";
import { RESERVED_PREFIX } from "../generate/moduleText.ts";
import { FIRST_REGISTER, findImpureCalls, type NextShape } from "../actions/actionContext.ts";
import { createSourceReader, nameOrder, readModules, textOfModule, type SpecModules } from "./modules.ts";
import { translateAlgorithms } from "./plusCal.ts";
import { type InputKind, readTlaSource } from "./readInput.ts";
import { loadModel, type ParseOptions, type SpecFiles } from "./loadModel.ts";
import { isStandardModule, globalDefinition } from "../syntax/specModel.ts";
import { unassignedInInit, unassignedInNext } from "../actions/unassignedVariables.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { authoredLocation } from "./authoredSource.ts";
import { IN_CFG } from "../../../traces/specTerms.ts";
import { staleTranslationProblems } from "./staleTranslations.ts";

/** A spec and its cfg, parsed and analyzed. */
export interface LoadedSpec extends Pick<SpecFiles, "specFile" | "cfgFile" | "quint"> {
  readonly modules: SpecModules;
  readonly model: SpecModel;
  readonly cfg: Cfg;
  readonly behaviour: SpecFormula;
  /** The next-state relation, decomposed into actions. */
  readonly shape: NextShape;
  /** The naming of the leaf occurrences in `shape` (default: inner). Change it with `withActionNames`. */
  readonly actionNames?: ActionNames;
  /** Set if `shape` has the leaves of a stored file. Change it with `withWholeRelations`. */
  readonly hasWholeRelations?: true;
  /** The Quint actions whose picks the implementation makes. Change it with `withOpenPicks`. */
  readonly openActions?: readonly string[];
  readonly modelValues: ReadonlySet<string>;
  /** The spec's names and strings in the order in which TLC encounters them. See `nameOrder`. */
  readonly order: readonly string[];
  /**
   * Returns the source text of a range in one of the spec's modules, or "" if the module's source is not
   * available.
   */
  readonly source: (range: SourceRange) => string;
  /**
   * Warnings about harmless oddities, and about constructs that may make TLC fail (SPC054) or behave randomly
   * (SPC022).
   */
  readonly warnings: readonly Problem[];
}

export interface SpecSource extends SpecFiles, ParseOptions {
  /** Builds the spec's semantic model. The default runs SANY. */
  readonly loadModel?: typeof loadModel;
}

/**
 * Reads and parses a spec and decomposes its next-state relation. Errors are returned as SPC and CFG problems
 * with file and line, never thrown.
 */
export const loadSpec = (source: SpecSource): Promise<Result<LoadedSpec>> =>
  withParsedSpec(source, async (parsed) => {
    const latest = latestByModel.get(parsed.model);
    // The model cache knows the modules of the current command by their identity.
    if (latest !== undefined && isDeepStrictEqual(latest.parsed, parsed))
      return success({ ...latest.spec, modules: parsed.modules });
    const spec = await analyzeSpec(parsed, source);
    if (spec.ok) latestByModel.set(parsed.model, { parsed, spec: spec.value });
    return spec;
  });

/** The model cache returns the same object for unchanged modules. */
const latestByModel = new WeakMap<SpecModel, { readonly parsed: ParsedSpec; readonly spec: LoadedSpec }>();

/** Returns warnings about values for constants that the spec does not have (CFG020), which TLC silently accepts. */
export const findIgnoredCfgEntries = (source: SpecSource): Promise<Result<readonly Problem[]>> =>
  withParsedSpec(source, (parsed) => success(unknownConstantProblems(parsed)));

/** Parses a spec, whatever behaviour its cfg names. */
export const parseSpec = (source: SpecSource): Promise<Result<SpecModel>> =>
  withParsedSpec(source, ({ model }) => success(model));

/** Counts the names in the cfg that the spec lacks: those that TLC rejects, and the constants that it ignores. */
export const countUnknownNames = (
  source: SpecSource,
): Promise<Result<{ readonly rejected: number; readonly ignored: number }>> =>
  withParsedSpec(source, (parsed) => {
    const { cfg, model } = parsed;
    const replacements = cfg.constants.flatMap(({ kind, text }) => (kind === "operator" ? text : []));
    const operators = [
      ...[cfg.specification, cfg.init, cfg.next, cfg.symmetry, cfg.view].filter((name) => name !== null),
      ...[cfg.invariants, cfg.properties, cfg.constraints, cfg.actionConstraints].flat(),
      ...[cfg.postconditions, cfg.possible, cfg.periodic, replacements].flat(),
    ];
    const unknown = operators.filter(
      (name) => (globalDefinition(name, model) ?? symbolAsDefinition(name, model)) === undefined,
    );
    return success({
      rejected: unknown.length + unknownConstantProblems(parsed, "operator").length,
      ignored: unknownConstantProblems(parsed, "value").length,
    });
  });

/** A snapshot of a spec's cfg and modules. */
export type SpecSnapshot = Pick<LoadedSpec, "cfg" | "modules">;

export const readSpec = async (source: SpecFiles & ParseOptions): Promise<Result<SpecSnapshot>> => {
  const { specFile, cfgFile, libraries, definitions, toolchain } = source;
  if (isQuintFile(specFile)) return (await import("./readQuint.ts")).readQuint(source);
  const cfg = await readCfg(cfgFile);
  if (!cfg.ok) return cfg;
  const modules = await readModules(
    specFile,
    libraries,
    toolchain.jar.companions?.map((jar) => jar.path),
    definitions,
  );
  if (!modules.ok) return modules;
  const migrated = migrateCfg(cfg.value, modules.value);
  return migrated.ok
    ? translateAlgorithms({ cfg: migrated.value, modules: modules.value }, toolchain)
    : migrated;
};

/** A spec as SANY parsed it, with its cfg. */
type ParsedSpec = Pick<LoadedSpec, "specFile" | "cfgFile" | "quint" | "modules" | "cfg" | "model">;

const withParsedSpec = async <T>(
  source: SpecSource,
  use: (parsed: ParsedSpec) => Result<T> | Promise<Result<T>>,
): Promise<Result<T>> => {
  const snapshot = await readSpec(source);
  if (!snapshot.ok) return snapshot;
  const { specFile, cfgFile, quint } = source;
  const { cfg, modules } = snapshot.value;
  const model = await (source.loadModel ?? loadModel)({ ...source, modules });
  const result = model.ok ? await use({ specFile, cfgFile, quint, modules, cfg, model: model.value }) : model;
  return result.ok ? result : failure(...withSourceHints(result.problems, modules));
};

const analyzeSpec = async (parsed: ParsedSpec, { toolchain }: ParseOptions): Promise<Result<LoadedSpec>> => {
  const { modules, cfg } = parsed;
  const problems = [
    ...moduleNameProblems(parsed),
    ...reservedNameProblems(parsed),
    ...variableNameProblems(parsed),
    ...unknownConstantProblems(parsed, "operator"),
    ...localOverrideProblems(parsed),
  ];
  if (problems.length > 0) return failure(...problems);
  const model = applyOverrides(parsed.model, cfg);
  const behaviour = findBehaviour(cfg, model);
  if (!behaviour.ok) return behaviour;
  const resolved = { ...parsed, model, behaviour: behaviour.value };
  const impurity = impureProblems(resolved);
  const errors = [...propertyProblems(resolved), ...uninitializedProblems(resolved), ...impurity.errors];
  if (errors.length > 0) return failure(...errors);
  const userModules = model.modules.filter((module) => !isStandardModule(module));
  const texts = userModules.map((module) => textOfModule(modules, module));
  return success({
    ...resolved,
    shape: unfoldNamed(resolved),
    modelValues: classifyModelValues(modelValuesOf(cfg), texts),
    warnings: [
      ...modules.warnings,
      ...unknownConstantProblems(parsed),
      ...(await staleTranslationProblems(model.staleTranslationWarnings ?? [], modules, toolchain)),
      ...unassignedProblems(resolved),
      ...impurity.warnings,
    ],
    order: nameOrder(cfg.names, modules, userModules),
    source: createSourceReader(modules),
  });
};

/** Reads and parses a cfg file, or the cfg that is embedded in a module. Fails with CFG001 or CFG002. */
export const readCfg = async (file: string): Promise<Result<Cfg>> => {
  const text = await readTlaSource(file, CFG_FILE);
  if (!text.ok) return text;
  const { name, ext: extension } = path.parse(file);
  const cfgText = extension === ".tla" ? embeddedParts(text.value, "CONFIG").get(name) : text.value;
  if (cfgText !== undefined) return parseCfg(file, cfgText);
  const message = `expected a cfg, found a module without a section \`---- CONFIG ${name} ----\``;
  return failure({ code: CFG_FILE.code, file, message, repair: "Pass the spec's .cfg file as the cfg." });
};

const CFG_FILE: InputKind = {
  code: "CFG002",
  noun: "cfg",
  maxBytes: 1024 * 1024,
  repair: "Name a readable .cfg file as the cfg.",
};

/**
 * Rejects a spec that is named like a standard module. TLC finds the Java overrides of standard operators by
 * module name, and this tool also recognizes standard modules by name.
 */
const moduleNameProblems = ({ specFile, model: { rootModule } }: ParsedSpec): readonly Problem[] => {
  if (!isStandardModule(rootModule)) return [];
  const message = `the spec's module is named ${rootModule}, which is the name of a standard module of TLC`;
  return [{ code: "SPC020", file: specFile, message, repair: "Rename the module and its file." }];
};

const reservedNameProblems = ({
  specFile: file,
  model: { exported, local, constants, variables },
}: ParsedSpec): readonly Problem[] =>
  [...exported.values(), ...local.values(), ...constants, ...variables]
    .map(({ name }) => name)
    .filter((name) => name.startsWith(RESERVED_PREFIX))
    .map((name) => ({
      code: "SPC020",
      file,
      message: `the spec uses the name ${name}, but names that start with ${RESERVED_PREFIX} are reserved for tla-conformance`,
      repair: "Rename it.",
    }));

/**
 * Reports cfg entries for names that the spec does not have. TLC rejects such an entry with `<-`, but ignores
 * one with `=`.
 */
const unknownConstantProblems = (
  { cfg, model }: ParsedSpec,
  kind?: CfgConstant["kind"],
): readonly Problem[] =>
  cfg.constants
    .filter(
      (constant) =>
        (kind === undefined || constant.kind === kind) &&
        !model.constants.some(({ name }) => name === constant.name) &&
        findOverriddenDefinitions(constant, model).length === 0 &&
        !isRedundantModelValueEntry(constant, cfg),
    )
    .map((constant) => ({
      code: "CFG020",
      file: cfg.file,
      line: constant.line,
      ...describeUnknownConstant(constant, model),
    }));

const describeUnknownConstant = (
  { name, module }: CfgConstant,
  model: SpecModel,
): Pick<Problem, "message" | "repair"> => {
  const { constants, exported, visibleByModule, definitions } = model;
  if (module === null)
    return {
      message: `the cfg assigns ${name}, which the spec neither declares nor defines`,
      repair: suggestName(name, [...constants.map((declaration) => declaration.name), ...exported.keys()]),
    };
  // `Nat <- [Module]Few` overrides the definition that is visible in that module, not in the root module.
  const visibleNames = (candidate: string): readonly string[] =>
    (visibleByModule.get(candidate) ?? []).flatMap((uid) => definitions.get(uid)?.name ?? []);
  const message = `the cfg overrides ${name} in module ${module}`;
  const modules = [...visibleByModule.keys()].filter(
    (candidate) => /^\w+$/.test(candidate) && !candidate.startsWith(RESERVED_PREFIX),
  );
  if (!visibleByModule.has(module))
    return { message: `${message}, which the spec does not use`, repair: suggestName(module, modules) };
  const definingModules = modules.filter((candidate) => visibleNames(candidate).includes(name));
  return {
    message: `${message}, which neither defines nor imports it`,
    repair:
      definingModules.length === 0
        ? suggestName(name, visibleNames(module))
        : `Specify a module that does: ${definingModules.slice(0, 20).join(", ")}.`,
  };
};

/**
 * Recognizes `s1 = s1` next to `Server = {s1, s2}`. TLC does not need such an entry, but it is common and not
 * a typo.
 */
const isRedundantModelValueEntry = ({ name, text }: CfgConstant, { constants }: Cfg): boolean =>
  text === name &&
  constants.some((constant) => constant.name !== name && constant.text.split(/[^\w]+/u).includes(name));

/**
 * TLC resolves these names to its built-in operators before it looks for a variable, in every module that
 * imports them.
 */
const TLC_OPERATORS = new Set(
  (
    "Nat Int Seq Len Append Head Tail SubSeq SelectSeq IsFiniteSet Cardinality Print PrintT Assert JavaTime TLCGet " +
    "TLCSet Permutations SortSeq RandomElement Any ToString TLCEval"
  ).split(" "),
);

const variableNameProblems = ({ modules, model }: ParsedSpec): readonly Problem[] =>
  model.variables
    .filter(({ name }) => TLC_OPERATORS.has(name))
    .map(({ name, at }) => ({
      code: "SPC020",
      ...authoredLocation(modules, at),
      message: `the variable ${name} has the same name as a built-in operator of TLC, so TLC would confuse the two`,
      repair: "Rename the variable.",
    }));

/**
 * Reports cfg overrides that involve a LOCAL definition. Generated modules extend the spec, so TLC can
 * neither override a LOCAL definition there nor use one as the replacement.
 */
const localOverrideProblems = ({ cfg, model: { local } }: ParsedSpec): readonly Problem[] =>
  cfg.constants.flatMap((constant) => {
    const names = constant.kind === "operator" ? [constant.name, constant.text] : [constant.name];
    const localName = names.find((name) => local.has(name));
    if (localName === undefined) return [];
    const message = `${assignmentText(constant)} cannot be applied because ${localName} is LOCAL`;
    const repair = `Remove LOCAL from the definition of ${localName}.`;
    return [{ code: "CFG021", file: cfg.file, line: constant.line, message, repair }];
  });

/**
 * Applies the overrides of a cfg to the model. As in TLC, the body of an overridden operator (`Op <- Other`
 * or `Op <- [Module]Other`) becomes an application of the replacement, also when the operator is looked up by
 * name. An operator that is assigned a value (such as `None = None` for a CHOOSE that TLC cannot evaluate)
 * becomes an opaque constant.
 */
export const applyOverrides = (model: SpecModel, { constants }: Cfg): SpecModel => {
  const overrides = new Map<string, Definition>();
  const constantOverrides = new Map<string, Definition>();
  for (const constant of constants.filter(({ kind }) => kind === "value"))
    for (const definition of findOverriddenDefinitions(constant, model))
      overrides.set(definition.uid, {
        ...definition,
        level: 0,
        body: {
          kind: "opaque",
          description: `assigned a value ${IN_CFG}`,
          origin: "cfg",
          at: definition.at,
          level: 0,
        },
      });
  // If the cfg specifies both a value and an operator, TLC uses the operator.
  for (const constant of constants.filter(({ kind }) => kind === "operator")) {
    const defined = globalDefinition(constant.text, model);
    const replacement = defined ?? symbolAsDefinition(constant.text, model);
    if (replacement === undefined) continue;
    // The replacement for a declared constant may be a state function or even an action.
    const declaration =
      constant.module === null && model.constants.find(({ name }) => name === constant.name);
    // A standard operator such as Nat has no body, and is recognized only by its own name.
    const isStandard =
      replacement.body.kind === "opaque" && constants.every(({ name }) => name !== constant.text);
    if (declaration && declaration.uid !== replacement.uid)
      constantOverrides.set(declaration.uid, {
        ...replacement,
        uid: declaration.uid,
        name: declaration.name,
        ...(isStandard && { body: forwardingCall(replacement, replacement) }),
      });
    for (const definition of findOverriddenDefinitions(constant, model)) {
      if (definition.parameters.length !== replacement.parameters.length) continue;
      const body = defined === undefined ? replacement.body : forwardingCall(replacement, definition);
      overrides.set(definition.uid, { ...definition, level: replacement.level, body });
    }
  }
  if (overrides.size + constantOverrides.size === 0) return model;
  const update = <K>(byKey: ReadonlyMap<K, Definition>): ReadonlyMap<K, Definition> =>
    new Map([...byKey].map(([key, definition]) => [key, overrides.get(definition.uid) ?? definition]));
  const definitions = new Map([...update(model.definitions), ...constantOverrides]);
  return { ...model, definitions, exported: update(model.exported), local: update(model.local) };
};

/**
 * Converts STRING or a declared constant without parameters into a definition, because TLC treats them as
 * ordinary operators (`None <- [Inner]NoneValue`).
 */
const symbolAsDefinition = (symbol: string, { constants, rootModule }: SpecModel): Definition | undefined => {
  const kind = symbol === "STRING" ? "builtin" : "declared";
  const declaration =
    kind === "builtin"
      ? {
          uid: symbol,
          name: symbol,
          at: { module: rootModule, line: 1, column: 1, endLine: 1, endColumn: 1 },
        }
      : constants.find(({ name, arity }) => name === symbol && arity === 0);
  if (declaration === undefined) return undefined;
  const { uid, name, at } = declaration;
  const body = makeApplication({ kind, uid, name }, { at, level: 0 });
  return { uid, name, level: 0, at, parameters: [], body, recursive: false };
};

/**
 * Returns the definitions that a cfg entry overrides. This is the definition that is visible in the root
 * module or in the named module, which may have imported it (`Nat <- [Sequences]Few`). In the latter case,
 * its copies in other modules that instantiate the same module are overridden too.
 */
export const findOverriddenDefinitions = (
  { name, module }: CfgConstant,
  model: SpecModel,
): readonly Definition[] => {
  if (module === null) return [model.exported.get(name) ?? []].flat();
  const visible = (model.visibleByModule.get(module) ?? []).flatMap(
    (uid) => model.definitions.get(uid) ?? [],
  );
  const locations = visible
    .filter((definition) => definition.name === name)
    .map(({ body }) => locationKey(body.at));
  return [...model.definitions.values()].filter(
    (definition) => definition.name === name && locations.includes(locationKey(definition.body.at)),
  );
};

const forwardingCall = (replacement: Definition, { parameters, at }: Definition): Expression => {
  const operands = parameters.map(({ uid, name, arity }): Expression => {
    const operator = { kind: "parameter", uid, name } as const;
    const node = { at, level: 0 };
    return arity > 0 ? { kind: "operator", operator, ...node } : makeApplication(operator, node);
  });
  return { ...makeCall(replacement, operands), at };
};

/** A parsed spec with the overrides of its cfg applied. */
type ResolvedSpec = ParsedSpec & Pick<LoadedSpec, "behaviour">;

/**
 * Reports invariants, properties and constraints that are undefined (CFG011) or of the wrong kind (CFG037).
 */
const propertyProblems = (spec: ResolvedSpec): readonly Problem[] => [
  ...operatorListProblems(spec.cfg.invariants, "a state predicate", spec),
  ...operatorListProblems(spec.cfg.properties, "a formula", spec),
  // TLC checks the form of constraints in more detail when it uses them.
  ...operatorListProblems([...spec.cfg.constraints, ...spec.cfg.actionConstraints], "a formula", spec),
];

const operatorListProblems = (
  names: readonly string[],
  expectedKind: "a state predicate" | "a formula",
  { cfg: { file, positions }, model }: ResolvedSpec,
): readonly Problem[] => {
  const problems: Problem[] = [];
  const repair =
    "Check the spelling: the name must refer to an operator without parameters that the spec defines.";
  for (const name of names) {
    const definition = globalDefinition(name, model);
    const { line, startsLine = false } = positions.get(name) ?? {};
    if (definition === undefined) {
      // An unknown keyword, such as `FUTURE Thing` after `INVARIANT Inv`, parses as two more invariants. The
      // names after it belong to that keyword, so they are not reported.
      if (startsLine && /^[A-Z_]+$/.test(name))
        return [...problems, unknownKeywordProblem(name, { file, line })];
      const message = `the cfg names ${name}, which the spec does not define`;
      const similar = closeName(name, [...model.exported.keys()]);
      const fix = similar === undefined ? `Remove ${name} from the cfg.` : `Did you mean ${similar}?`;
      problems.push({ code: "CFG011", file, line, message, repair: fix });
    } else if (definition.parameters.length > 0 || (expectedKind !== "a formula" && definition.level > 1)) {
      const message = `the cfg names ${name}, which is not ${expectedKind}`;
      problems.push({ code: "CFG037", file, line, message, repair });
    }
  }
  return problems;
};

const unknownKeywordProblem = (name: string, location: Pick<Problem, "file" | "line">): Problem => ({
  code: "CFG011",
  ...location,
  message: `${name} is neither a known cfg keyword nor defined in the spec`,
  repair:
    "Check the spelling. If it is a keyword of a newer TLC version, update tla-conformance or remove the keyword.",
});

/** Reports variables without an initial value (SPC054). */
const uninitializedProblems = ({
  modules,
  model,
  behaviour: { initConjuncts },
}: ResolvedSpec): readonly Problem[] =>
  unassignedInInit(initConjuncts, model).map(({ at, variables }) => ({
    ...unassignedProblemBase(modules, at, variables),
    message: `the initial predicate does not mention ${variables.join(", ")}, so TLC cannot use it`,
  }));

/** Reports actions whose successor state TLC could not compute if they were ever enabled (SPC054). */
const unassignedProblems = ({ modules, model, behaviour: { next } }: ResolvedSpec): readonly Problem[] =>
  unassignedInNext(next, model).map(({ at, variables }) => ({
    ...unassignedProblemBase(modules, at, variables),
    message: `this action does not mention ${variables.join(", ")}: TLC fails if the action is enabled, unless the event supplies the value`,
    about: variables,
  }));

const unassignedProblemBase = (modules: SpecModules, range: SourceRange, variables: readonly string[]) => ({
  code: "SPC054",
  ...authoredLocation(modules, range),
  repair: `Specify the value of ${variables.join(", ")}, or add UNCHANGED <<${variables.join(", ")}>>.`,
});

/**
 * Reports uses of the reserved TLC registers, and values that depend on randomness, the time or TLC's search
 * (SPC022).
 */
const impureProblems = ({ modules, cfg, model, behaviour: { initConjuncts, next } }: ResolvedSpec) => {
  const properties = [...cfg.invariants, ...cfg.properties].flatMap(
    (name) => globalDefinition(name, model)?.body ?? [],
  );
  const errors: Problem[] = [];
  const warnings: Problem[] = [];
  const formulas = [...initConjuncts, next, ...properties, ...restrictionExpressions({ cfg, model })];
  for (const { name, dependsOn, call } of findImpureCalls(formulas, model)) {
    const base = { code: "SPC022", ...authoredLocation(modules, call.at) };
    if (dependsOn === "registers") {
      const message = `${name} uses a TLC register that is reserved for tla-conformance`;
      errors.push({ ...base, message, repair: `Use register numbers below ${FIRST_REGISTER}.` });
    } else {
      const message = `${name} depends on ${dependsOn}, so a trace that does not match is inconclusive: it might match on another attempt`;
      const repair = "Use nondeterminism instead: write x' \\in S rather than x' = RandomElement(S).";
      warnings.push({ ...base, message, repair });
    }
  }
  return { errors, warnings };
};
