import type { Trace } from "../../../traces/format/trace.ts";
import { symbolsUsedBy } from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { childValues, toItf } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import type { Divergence, DivergenceReason } from "../checkReport.ts";
import {
  atomText,
  isAtom,
  literalOf,
  replaceAtoms,
  type Atom,
  type Site,
} from "../convert/values/loggedAtoms.ts";
import { planMappings } from "../convert/values/mappingPlan.ts";
import { findTypeMismatches } from "../convert/values/typeHints.ts";
import type { SegmentResult } from "../search/segmentResult.ts";

/**
 * Adds the constants of the cfg that exclude a value of the diverging event, if there are any. A value of the wrong
 * type, such as "3" for 3, gets a hint instead.
 */
export const withLimitingConstants = (
  divergence: Divergence,
  { trace: { file, header, events }, matched }: SegmentResult,
  spec: DeclaredSpec,
): Divergence => {
  // The report has its own hints for the keys of a variable.
  const hasOtherState = divergence.why.some(({ kind }) => kind === "state");
  const mismatches = findTypeMismatches({ file, header, events }, matched, spec).filter(
    ({ isMixed, isKey }) => !isMixed && !(isKey && hasOtherState),
  );
  const convertible = mismatches.find(({ isConvertible }) => isConvertible);
  if (convertible?.isInEvent === true) return { ...divergence, typeHint: convertible.hint };
  const names = new Set([
    ...divergence.why.flatMap((reason) => constantsOfDomain(reason, spec)),
    ...setsLackingValue({ file, header, events: events.slice(matched, matched + 1) }, spec),
  ]);
  const limitingConstants = [...names].filter((name) => header.constants?.[name] === undefined).sort();
  // An id such as a UUID is not in Nat.
  const isOutsideDomain = limitingConstants.length === 0 && divergence.why[0]?.kind === "disabled";
  const mismatch = convertible ?? mismatches.find(({ isInEvent }) => isInEvent && isOutsideDomain);
  return {
    ...divergence,
    ...(mismatch && { typeHint: mismatch.hint }),
    ...(limitingConstants.length > 0 && { limitingConstants }),
  };
};

/** Returns the constants that define a domain such as `1..N`, unless the domain also depends on the state. */
const constantsOfDomain = (
  reason: DivergenceReason,
  { model, source, shape, modelValues }: LoadedSpec,
): readonly string[] => {
  if (reason.kind !== "disabled") return [];
  const domain = shape.occurrences
    .flatMap(({ binders }) => binders.flatMap(({ group }) => group.domain ?? []))
    .find(
      ({ at }) =>
        at.module === reason.at?.module && at.line === reason.at.line && at.column === reason.at.column,
    );
  if (domain === undefined) return [];
  const used = symbolsUsedBy(domain, model);
  if (model.variables.some(({ uid }) => used.has(uid))) return [];
  return model.constants
    .filter(({ uid, name }) => (used.has(uid) || source(domain.at) === name) && !modelValues.has(name))
    .map(({ name }) => name);
};

/** Returns the sets in the cfg from which the spec takes a value at a place where the trace logs another one. */
const setsLackingValue = (trace: Trace, spec: DeclaredSpec): readonly string[] => {
  const sets = spec.cfg.constants.flatMap(({ name, text }) => {
    const value = tryParseTlaValue(text);
    return value?.kind === "set" ? [{ name, elements: childValues(value).map(toItf) }] : [];
  });
  if (sets.length === 0) return [];
  const constants = Object.fromEntries(sets.map(({ name, elements }) => [name, { "#set": elements }]));
  const plan = planMappings({ ...trace, header: { ...trace.header, constants } }, spec);
  if (!plan.ok) return [];
  const names: string[] = [];
  const replace = (atom: Atom, { valueClass }: Site): Atom => {
    if (valueClass === undefined) return atom;
    const { literals, uses } = valueClass.facts;
    const sources = sets.filter(
      ({ name }) => plan.value.classOfName(name)?.facts.item?.root === valueClass.root,
    );
    const isKnown =
      literals.has(literalOf(atom)) ||
      spec.modelValues.has(atomText(atom)) ||
      (typeof atom === "string" ? uses.has("string") : uses.has("number") || uses.has("computed")) ||
      sources.some(({ elements }) =>
        elements.some((other) => isAtom(other) && literalOf(other) === literalOf(atom)),
      );
    if (!isKnown) names.push(...sources.map(({ name }) => name));
    return atom;
  };
  replaceAtoms({ ...trace, header: { ...trace.header, constants: {} } }, plan.value, { replace });
  return names;
};
