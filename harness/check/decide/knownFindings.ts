import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { suggestName } from "../../common/text.ts";
import { authoredName, listProperties } from "./acceptedProperties.ts";
import { blamedProperties } from "./propertyViolations.ts";
import type { ValidationResult } from "./validationResult.ts";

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

/** The key `findings` of the config file. */
export type FindingsByProperty = Readonly<Record<string, readonly string[]>>;

/** Adds to each run the known bugs that its violated properties may indicate. */
export const withFindings = (
  result: ValidationResult,
  known: FindingsByProperty,
  spec: LoadedSpec,
): ValidationResult => {
  const byProperty = new Map(Object.entries(known));
  const traces = result.traces.map((trace) => {
    const { report } = trace.outcome;
    const violated = new Set(report.broken?.map(({ name }) => name) ?? blamedProperties(report));
    const findings = [...violated].flatMap((property) => {
      const mayIndicate = byProperty.get(authoredName(property, spec));
      return mayIndicate === undefined ? [] : { property, mayIndicate };
    });
    return findings.length === 0
      ? trace
      : { ...trace, outcome: { ...trace.outcome, report: { ...report, findings } } };
  });
  return { ...result, traces };
};
