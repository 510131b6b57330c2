import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ACCEPTED_VIOLATION } from "../../common/warnings.ts";
import type { NameCriteria } from "../../replay/observeNames.ts";
import { withAcceptedProperties } from "../../replay/violations.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { namesOnlyIn, withActionNames } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { textOfModule } from "../../spec/load/modules.ts";
import type { Project, ProjectModel } from "../config/project.ts";

/** The spec under the naming to test first. */
export interface DriverNaming {
  readonly spec: LoadedSpec;
  /** Absent if the config file sets the naming, or if the spec has only one. */
  readonly guess?: { readonly other: LoadedSpec } & Pick<NameCriteria, "isPerStep">;
}

/**
 * Returns the spec as a driver is tested against it: with the violations that the config file declares, and under the
 * naming that the driver implements. Unless the config file sets the naming, it is guessed from the driver's source
 * code. The driver is never run to find out, because starting it or sending it an unknown action can have any effect.
 */
export const specForDriver = async (
  loadedSpec: LoadedSpec,
  project: Pick<Project, "driver" | "actionNames" | "models" | "acknowledge">,
): Promise<DriverNaming> => {
  const { driver, actionNames } = project;
  const spec = withAcceptedProperties(loadedSpec, declaredViolations(loadedSpec, project));
  if (actionNames !== undefined) return { spec: withActionNames(spec, actionNames) };
  const [inner, outer] = [withActionNames(spec, "inner"), withActionNames(spec, "outer")];
  const outerNames = namesOnlyIn(outer, inner);
  if (driver === null || outerNames.length === 0) return { spec: inner };
  const { findDriverSources } = await import("./driverSources.ts");
  const { detectActionNames } = await import("./detectActionNames.ts");
  const specText = spec.model.modules.map((module) => textOfModule(spec.modules, module)).join("\n");
  const outerParameters = parameterNames(outer);
  const naming = detectActionNames(await findDriverSources(driver), {
    inner: namesOnlyIn(inner, outer),
    outer: outerNames,
    innerParameters: parameterNames(inner).filter((name) => !outerParameters.includes(name)),
    values: outerNames.filter((name) => specText.includes(`"${name}"`)),
  });
  // A module always gets the expected state. Its default case may copy that state and pass under names that it
  // does not know, so a partial success must not lead to a second test.
  const isPerStep = naming === null && typeof driver !== "string";
  const [first, other] = naming === "outer" ? [outer, inner] : [inner, outer];
  return { spec: first, guess: { other, isPerStep } };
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

const parameterNames = (spec: LoadedSpec): readonly string[] =>
  leafOccurrences(spec).flatMap(({ args }) => args.map(({ parameter }) => parameter));
