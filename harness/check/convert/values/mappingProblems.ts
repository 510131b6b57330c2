import { traceProblem } from "../../../../traces/format/codes.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { authored, authoredLocation } from "../../../spec/load/authoredSource.ts";
import type { Integer } from "../../../spec/values/value.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import { unitOf, type Conversion } from "./conversions.ts";
import {
  atomText,
  eventHasFraction,
  hasFraction,
  literalOf,
  replaceAtoms,
  type Atom,
  type Sample,
  type Site,
} from "./loggedAtoms.ts";
import { describeMapping, planMappings, type Mapping } from "./mappingPlan.ts";
import { isSum, type Operation } from "./operatorRules.ts";
import { numbersOf, type ValueClass } from "./valueClass.ts";

const MAX_PROBLEMS = 10;

/** Reports fractions (TRC031), once per class, with the line to add to the config file. */
export const checkFractions = (trace: Trace, spec: DeclaredSpec): readonly Problem[] => {
  const events = [...trace.events, ...(trace.afterLeadingGap?.events ?? [])];
  if (!hasFraction(trace.header.constants) && !events.some(({ event }) => eventHasFraction(event))) return [];
  const plan = planMappings(trace, spec);
  if (!plan.ok) return plan.problems;
  const firsts = new Map<unknown, Site & { readonly text: string }>();
  const replace = (atom: Atom, site: Site): Atom => {
    const key = site.valueClass?.root ?? site.place;
    if (hasFraction(atom) && !firsts.has(key) && firsts.size < MAX_PROBLEMS)
      firsts.set(key, { ...site, text: atomText(atom) });
    return atom;
  };
  replaceAtoms(trace, plan.value, { replace });
  const entries = [...firsts.values()]
    .map(({ place, valueClass }) => describeMapping({ place, rule: suggestRule(valueClass) }))
    .join(", ");
  const repair =
    spec.declarations.values === undefined
      ? `Add this line to the config file (see docs/reference/values.md): "values": { ${entries} }`
      : `Add this to values in the config file (see docs/reference/values.md): ${entries}`;
  return [...firsts.values()].map(({ file, line, place, text }) => ({
    ...traceProblem("TRC031", { file, line }, `${place}: expected an integer, found ${text}`),
    repair,
  }));
};

/** Returns the weakest mapping that preserves what the spec does with a class. */
export const suggestRule = (valueClass: ValueClass | undefined): string => {
  const uses = valueClass?.facts.uses;
  return uses?.has("distance") || uses?.has("computed") ? "offset" : uses?.has("order") ? "order" : "id";
};

export interface MappedClass {
  readonly valueClass: ValueClass;
  readonly mapping: Mapping;
  readonly samples: readonly Sample[];
  readonly conversion: Conversion;
}

const unsound = (mapping: Mapping, reason: string, repair: string): Problem => ({
  code: "CFG065",
  message: `${describeMapping(mapping)} in values could change the verdict: ${reason}`,
  repair,
});

/** Returns a problem if the spec could tell invented numbers from the logged values. It may also meet `others`. */
export const checkInvented = (
  { valueClass, mapping, conversion: { invented } }: MappedClass,
  spec: LoadedSpec,
  others: readonly Integer[] = [],
): Problem | undefined => {
  if (invented === undefined) return undefined;
  for (const use of invented.unsafeUses) {
    const at = valueClass.facts.uses.get(use);
    if (at === undefined) continue;
    const repair =
      use === "other"
        ? "Convert the values to integers in the program or in fromLog."
        : `Use ${describeMapping({ ...mapping, rule: suggestRule(valueClass) })}.`;
    return { ...unsound(mapping, `it does not preserve ${sourceOf(at, spec)}`, repair), ...lineOf(at, spec) };
  }
  const literal = [...numbersOf(valueClass), ...others].find((number) => !invented.isSafeLiteral(number));
  if (literal === undefined) return undefined;
  const repair =
    'For "no limit", use Nat or a model value. Give fractions a unit, such as "offset/0.001", and write the spec in that unit.';
  const reason = `it does not preserve how the values relate to the number ${literal}`;
  return { ...unsound(mapping, reason, repair), file: spec.specFile };
};

/** Returns whether an atom is an integer beyond 32 bits, which is probably a point in time and not a duration. */
export const isLargeInteger = (atom: Atom): boolean => typeof literalOf(atom) === "bigint";

/**
 * A unit applies to points, but not to the distances between them, and the spec does not always show which is which.
 * Returns a problem if a value may be in the wrong unit. `unmapped` has a large integer of each class without a mapping.
 */
export const checkUnit = (
  { valueClass, mapping, conversion }: MappedClass,
  operations: readonly Operation[],
  unmapped: ReadonlyMap<ValueClass, Sample>,
  spec: LoadedSpec,
): Problem | undefined => {
  if (unitOf(mapping.rule) === undefined) return undefined;
  const advice =
    "convert the values in fromLog, or write the spec in the unit of the log, and remove the unit.";
  const classesOf = ({ left, right, result }: Operation) => [left.root, right.root, result.root];
  const sum = operations.find(
    (other) => isSum(other) && classesOf(other).every((root) => root === valueClass),
  );
  if (sum !== undefined && [...conversion.replacements.values()].some(isLargeInteger)) {
    const reason = `it would also divide the distance in ${sourceOf(sum.at, spec)}`;
    return {
      ...unsound(mapping, reason, `Name only points in time in this entry, or ${advice}`),
      ...lineOf(sum.at, spec),
    };
  }
  const related = new Set([valueClass]);
  for (const root of related) {
    const { site, text } = unmapped.get(root) ?? {};
    if (site !== undefined) {
      const reason = `it does not divide ${site.place} = ${text}, although the spec computes with both`;
      const repair = `If ${site.place} is a point in time too, add it to this entry. Otherwise ${advice}`;
      return { ...unsound(mapping, reason, repair), file: site.file, line: site.line };
    }
    for (const roots of operations.map(classesOf))
      if (roots.includes(root)) for (const other of roots) related.add(other);
  }
  return undefined;
};

const lineOf = (at: SourceRange, { modules }: LoadedSpec) => {
  const { file, line } = authoredLocation(modules, at);
  return { file, line };
};

export const sourceOf = (at: SourceRange, spec: LoadedSpec): string =>
  authored(spec, at).text.replaceAll(/\s+/g, " ").slice(0, 100);
