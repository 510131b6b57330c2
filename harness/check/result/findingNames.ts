import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { suggestName } from "../../common/text.ts";
import { authoredName, listProperties } from "./acceptedProperties.ts";

/** Reports the keys of `findings` that the spec does not define. The cfg need not check them, because `--cfg` may replace it. */
export const unknownFindingProblems = (
  names: readonly string[],
  spec: LoadedSpec,
  file: string | undefined,
): readonly Problem[] => {
  const checked = listProperties(spec).map((name) => authoredName(name, spec));
  const isDefined = (name: string): boolean =>
    checked.includes(name) ||
    [...spec.model.exported.keys()].some((defined) => authoredName(defined, spec) === name);
  return names
    .filter((name) => !isDefined(name))
    .map((name) => ({
      code: "CFG113",
      file,
      message: `findings names ${name}, which is not an invariant or property of the spec`,
      repair: suggestName(name, checked),
    }));
};
