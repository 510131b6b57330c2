import type { NameCriteria } from "../../replay/observeNames.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { namesOnlyIn, withActionNames } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { textOfModule } from "../../spec/load/modules.ts";
import type { Project } from "../config/project.ts";

/** The spec under the naming to test first. */
export interface DriverNaming {
  readonly spec: LoadedSpec;
  /** Absent if the config file sets the naming, or if the spec has only one. */
  readonly guess?: { readonly other: LoadedSpec } & Pick<NameCriteria, "isPerStep">;
}

/**
 * Returns the spec under the naming that a driver implements. Unless the config file sets the naming, it is
 * guessed from the driver's source code. The driver is never run to find out, because starting it or sending it an
 * unknown action can have any effect.
 */
export const specForDriver = async (
  spec: LoadedSpec,
  { driver, actionNames }: Pick<Project, "driver" | "actionNames">,
): Promise<DriverNaming> => {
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

const parameterNames = (spec: LoadedSpec): readonly string[] =>
  leafOccurrences(spec).flatMap(({ args }) => args.map(({ parameter }) => parameter));
