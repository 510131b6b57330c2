import { failure, success, type Result } from "../../../traces/problem.ts";
import { applyDeclarations } from "../../check/assemble/applyDeclarations.ts";
import { withInitChains } from "../../check/convert/initChains.ts";
import { withoutAcceptedProperties } from "../../check/decide/acceptedProperties.ts";
import { unknownFindingProblems } from "../../check/decide/knownFindings.ts";
import { collectSpecWarnings } from "../../check/decide/specWarnings.ts";
import { specErrors } from "../../common/acceptableErrors.ts";
import { withActionNames } from "../../spec/actions/actionNames.ts";
import type { ConfigDefinitions } from "../../spec/load/configDefinitions.ts";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import { countUnknownNames, loadSpec, type LoadedSpec, type SpecSource } from "../../spec/load/loadSpec.ts";
import { type DeclaredSpec, withoutDeclarations } from "../../spec/load/declarations.ts";
import type { Project } from "../config/project.ts";
import type { Session } from "./session.ts";
import { quoteLines } from "./quoteLines.ts";
import type { ConvertibleSpec } from "../../check/convert/converters.ts";

/** The files of a model in the config file, on the command line or in a path file. */
export type ModelFiles = Pick<Project, "specFile" | "cfgFile" | "quint">;

type LoadSession = Session & Pick<SpecSource, "whileParsing">;

/** What a spec is loaded for: to validate traces, to list its names, or to explore one of its models. */
type SpecUse = "traces" | "names" | ModelFiles;

/**
 * Loads a spec of a project, usually from the cache. Every command does so here, so that they all see the same spec.
 * Refuses a model that may not mean what it says, or whose cfg has a formula that would go unchecked (acceptableErrors.ts).
 */
export const openSpec = async (
  project: Project,
  use: Exclude<SpecUse, "traces">,
  session: LoadSession,
): Promise<Result<LoadedSpec>> => {
  const spec = await loadNamedSpec(project, use, session);
  if (!spec.ok || use === "names") return spec;
  const errors = specErrors(spec.value.warnings, project.acknowledge);
  if (errors.length > 0) return failure(...(await quoteLines(errors, session.startedAt)));
  const warnings = await quoteLines(spec.value.warnings, session.startedAt);
  return warnings === spec.value.warnings ? spec : success({ ...spec.value, warnings });
};

/** Like `openSpec`, with the declarations that map events to steps, and the converters of logs. */
export const openSpecForTraces = async (
  project: Project,
  session: LoadSession,
): Promise<Result<ConvertibleSpec>> => {
  const spec = await loadNamedSpec(project, "traces", session);
  const declared = spec.ok ? withDeclarations(spec.value, project, session) : spec;
  const opened = declared.ok ? await withConverters(declared.value, project) : declared;
  if (!opened.ok) return opened;
  const errors = specErrors(collectSpecWarnings(opened.value.spec), project.acknowledge);
  return errors.length > 0 ? failure(...(await quoteLines(errors, session.startedAt))) : opened;
};

const loadNamedSpec = async (
  project: Project,
  use: SpecUse,
  session: LoadSession,
): Promise<Result<LoadedSpec>> => {
  const spec = await loadSpec({ ...(await specFilesFor(project, use, session)), ...session });
  return spec.ok ? success(withActionNames(spec.value, project.actionNames ?? "inner")) : spec;
};

/**
 * Returns all that a spec is read from. A model gets the project's `definitions` only if its cfg needs them, because
 * they are written for traces: they may declare constants that the model's cfg lacks, or not suit the model's module.
 */
const specFilesFor = async (project: Project, use: SpecUse, session: LoadSession): Promise<SpecFiles> => {
  const { libraries } = project;
  const { specFile, cfgFile, quint } = typeof use === "string" ? project : use;
  const files = {
    specFile,
    cfgFile,
    quint,
    libraries,
    ...(use === "traces" && { needsAllDefinitions: true }),
  };
  const definitions = definitionsOf(project);
  if (definitions === undefined) return files;
  const isNeeded = typeof use === "string" || (await needsDefinitions({ ...files, ...session }, definitions));
  return isNeeded ? { ...files, definitions } : files;
};

const definitionsOf = ({
  declarations: { definitions: text },
  declaredIn,
}: Project): ConfigDefinitions | undefined =>
  text === undefined ? undefined : { text, file: declaredIn.file ?? "definitions" };

/**
 * Returns the variants of a model in which to look for a state function that a driver reports: the model as it was
 * loaded, and then with the project's `definitions`.
 */
export const stateFunctionSources = (project: Project, spec: LoadedSpec): readonly SpecFiles[] => {
  const { specFile, cfgFile, quint, modules } = spec;
  const files = { specFile, cfgFile, quint, libraries: project.libraries, needsAllDefinitions: true };
  const definitions = definitionsOf(project);
  if (definitions === undefined) return [files];
  return [...(modules.extension === undefined ? [files] : []), { ...files, definitions }];
};

const needsDefinitions = async (source: SpecSource, definitions: ConfigDefinitions): Promise<boolean> => {
  const unknown = await countUnknownNames(source);
  if (!unknown.ok) return false;
  const { rejected, ignored } = unknown.value;
  if (rejected > 0 || ignored === 0) return rejected > 0;
  const remaining = await countUnknownNames({ ...source, definitions });
  return remaining.ok && remaining.value.ignored < ignored;
};

/** Completes the requests for plain TLC, which checks a model without loading it. */
export const withSpecFiles = <Model extends ModelFiles>(
  project: Project,
  models: readonly Model[],
  session: Session,
): Promise<readonly (Model & SpecFiles)[]> =>
  Promise.all(models.map(async (model) => ({ ...model, ...(await specFilesFor(project, model, session)) })));

const withDeclarations = (spec: LoadedSpec, project: Project, session: Session): Result<DeclaredSpec> => {
  const { declarations, declaredIn, acknowledge, findings = {} } = project;
  const problems = unknownFindingProblems(Object.keys(findings), spec, declaredIn.file);
  if (problems.length > 0) return failure(...problems);
  const declared = applyDeclarations(
    withInitChains(withoutDeclarations(spec), session),
    declarations,
    declaredIn,
  );
  return declared.ok ? withoutAcceptedProperties(declared.value, acknowledge, declaredIn.file) : declared;
};

const withConverters = async (
  spec: DeclaredSpec,
  { converters, declaredIn: { file } }: Project,
): Promise<Result<ConvertibleSpec>> => {
  if (converters.fromLog === undefined) return success({ spec, converters });
  const bound = (await import("../../check/convert/bindConverters.ts")).bindConverters(converters, spec);
  return bound.ok
    ? bound
    : failure(...bound.problems.map((problem) => ({ ...problem, ...(file && { file }) })));
};
