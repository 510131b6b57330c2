import { leafOccurrences } from "../../spec/actionContext.ts";
import { namesOnlyIn, withActionNames } from "../../spec/actionNames.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { textOfModule } from "../../spec/modules.ts";
import type { Project } from "../config/project.ts";
import type { Session } from "./session.ts";

/**
 * Returns the spec under the naming that a driver implements. Unless the config file sets the naming, it is
 * read from the driver's source code. The driver is never run to find out, because starting it or sending it an
 * unknown action can have any effect.
 */
export const specForDriver = async (
  spec: LoadedSpec,
  { driver, actionNames }: Pick<Project, "driver" | "actionNames">,
  { progress }: Pick<Session, "progress">,
): Promise<LoadedSpec> => {
  if (actionNames !== undefined) return withActionNames(spec, actionNames);
  const [inner, outer] = [withActionNames(spec, "inner"), withActionNames(spec, "outer")];
  const outerNames = namesOnlyIn(outer, inner);
  if (driver === null || outerNames.length === 0) return inner;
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
  if (naming === null)
    progress(
      `if the driver implements ${outerNames.join(", ")}, set actionNames to "outer" in the config file`,
    );
  return naming === "outer" ? outer : inner;
};

const parameterNames = (spec: LoadedSpec): readonly string[] =>
  leafOccurrences(spec).flatMap(({ args }) => args.map(({ parameter }) => parameter));
