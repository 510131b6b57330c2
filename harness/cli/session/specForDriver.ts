import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ACCEPTED_VIOLATION } from "../../common/warnings.ts";
import { withAcceptedProperties } from "../../replay/violations.ts";
import { namesOnlyIn, withActionNames } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Project, ProjectModel } from "../config/project.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { joinNames } from "../../common/text.ts";

/**
 * Returns the spec as a driver is tested against it: with the violations that the config file declares.
 * Fails with DRV011 if the spec has two namings, and the config file selects none.
 */
export const specForDriver = (
  loadedSpec: LoadedSpec,
  project: Pick<Project, "actionNames" | "models" | "acknowledge" | "declaredIn">,
): Result<LoadedSpec> => {
  const spec = withAcceptedProperties(loadedSpec, declaredViolations(loadedSpec, project));
  if (project.actionNames !== undefined) return success(spec);
  const outer = withActionNames(spec, "outer");
  return namesOnlyIn(outer, spec).length === 0
    ? success(spec)
    : failure(missingNamingProblem(spec, outer, project.declaredIn.file));
};

const missingNamingProblem = (inner: LoadedSpec, outer: LoadedSpec, file: string | undefined): Problem => {
  const outerNames = joinNames(namesOnlyIn(outer, inner));
  const innerNames = joinNames(namesOnlyIn(inner, outer)) || "only the actions that they call";
  const place = file === undefined ? "a config file, and pass it with --config" : "the config file";
  return {
    code: "DRV011",
    file: file ?? inner.specFile,
    message: `the driver may implement ${outerNames} (the outer names), or ${innerNames} (the inner names)`,
    repair: `Add "actionNames": "outer" or "actionNames": "inner" to ${place}.`,
  };
};

/** Returns the properties that the config file expects this model to violate, or accepts in all runs. */
const declaredViolations = (
  spec: LoadedSpec,
  { models, acknowledge }: Pick<Project, "models" | "acknowledge">,
): readonly string[] => [
  ...models.flatMap((model) => (isModelOf(spec, model) ? (model.violates ?? []) : [])),
  ...acknowledge.flatMap(({ code, about = [] }) => (code === ACCEPTED_VIOLATION ? about : [])),
];

const isModelOf = (spec: LoadedSpec, { specFile, cfgFile, quint }: ProjectModel): boolean =>
  path.relative(spec.specFile, specFile) === "" &&
  path.relative(spec.cfgFile, cfgFile) === "" &&
  isDeepStrictEqual({ ...spec.quint }, { ...quint });
