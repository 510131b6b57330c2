import { failure, success, type Result } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { suggestName } from "../../common/text.ts";
import { ACCEPTED_VIOLATION, type Acknowledgement } from "../../common/warnings.ts";

// A property whose violations the config file accepts is removed before the search, and not excused after it. A pass
// therefore has a witness for all events and all other properties, and an accepted violation kills no mutant.

export interface RelaxedSpec extends DeclaredSpec {
  /** The cfg with the accepted properties, if there are any. */
  readonly fullCfg?: LoadedSpec["cfg"];
}

export const withAllProperties = (spec: RelaxedSpec): DeclaredSpec =>
  spec.fullCfg === undefined ? spec : { ...spec, cfg: spec.fullCfg };

export const listProperties = ({ cfg }: LoadedSpec): readonly string[] => [
  ...cfg.invariants,
  ...cfg.properties,
];

export const listAcceptedProperties = (spec: RelaxedSpec): readonly string[] =>
  listProperties(withAllProperties(spec)).filter((name) => !listProperties(spec).includes(name));

/** Returns the name of a property in the config file, which differs for a translated spec. */
export const authoredName = (property: string, { modules }: LoadedSpec): string =>
  modules.notation?.printer.names(property) ?? property;

export const withOnlyProperties = <Spec extends LoadedSpec>(
  spec: Spec,
  isEnabled: (name: string) => boolean,
): Spec => {
  const { invariants, properties, specification } = spec.cfg;
  const cfg = {
    ...spec.cfg,
    invariants: invariants.filter(isEnabled),
    properties: properties.filter(isEnabled),
    specification: specification !== null && isEnabled(specification) ? specification : null,
  };
  return { ...spec, cfg };
};

/** Removes the properties whose violations are acknowledged. Problems: CFG111. */
export const withoutAcceptedProperties = (
  spec: DeclaredSpec,
  acknowledge: readonly Acknowledgement[],
  file: string | undefined,
): Result<RelaxedSpec> => {
  const entries = acknowledge.filter(({ code }) => code === ACCEPTED_VIOLATION);
  if (entries.length === 0) return success(spec);
  const refuse = (message: string, repair: string) => failure({ code: "CFG111", file, message, repair });
  if (entries.some(({ about }) => about === undefined))
    return refuse(
      `${ACCEPTED_VIOLATION} cannot be acknowledged for all properties`,
      "Name the properties in `about`.",
    );
  const accepted = entries.flatMap(({ about = [] }) => about);
  const known = listProperties(spec).map((name) => authoredName(name, spec));
  const unknown = accepted.find((name) => !known.includes(name));
  if (unknown !== undefined)
    return refuse(
      `acknowledge names ${unknown}, which is not a checked invariant or property`,
      suggestName(unknown, known),
    );
  const relaxed = withOnlyProperties(spec, (name) => !accepted.includes(authoredName(name, spec)));
  return success({ ...relaxed, fullCfg: spec.cfg });
};
