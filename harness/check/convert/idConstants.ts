import { OMITTED_HEADER } from "../../../traces/format/decode.ts";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { canonicalText } from "../../../traces/format/jsonValue.ts";
import type { IdSet, Trace } from "../../../traces/format/trace.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { parametersOf } from "../../spec/actions/actionContext.ts";
import type { Declarations, DeclaredSpec } from "../../spec/load/declarations.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { childValues, type TlaValue } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { suggestName } from "../../common/text.ts";
import { atomText, isAtom, literalOf, replaceAtoms, type Atom, type Site } from "./values/loggedAtoms.ts";
import { modelValueSets } from "./values/lostModelValues.ts";
import { planMappings, type MappingPlan } from "./values/mappingPlan.ts";
import { isNoneName, type ValueClass } from "./values/valueClass.ts";
import { domainsOf } from "./idDomains.ts";

// With `constants: { Server: "ids" }`, the constant is the set of the ids in the events of a run.

export const checkIdConstants = (
  { idConstants = [] }: Declarations,
  { model }: LoadedSpec,
): readonly Problem[] => {
  const names = model.constants.map(({ name }) => name);
  return idConstants
    .filter((name) => !names.includes(name))
    .map((name) => ({
      code: "CFG085",
      message: `constants names ${name}, which is not a constant of ${model.rootModule}`,
      repair: suggestName(name, names),
    }));
};

/** Returns the classes of the values in some events. What the cfg says about a set of ids does not count. */
export const classifyEvents = (
  trace: Pick<Trace, "events"> & Partial<Trace>,
  spec: DeclaredSpec,
): Result<MappingPlan> => {
  const names = spec.declarations.idConstants ?? [];
  const constants = { ...trace.header?.constants, ...Object.fromEntries(names.map((name) => [name, []])) };
  const plan = planMappings({ file: "", ...trace, header: { ...OMITTED_HEADER, constants } }, spec);
  if (plan.ok) for (const name of names) plan.value.classOfName(name)?.facts.item?.facts.elementOf.add(name);
  return plan;
};

interface Mention {
  readonly atom: Atom;
  readonly site: Site;
}

/**
 * Returns each set of ids. It has the arguments and choices that the spec takes from the constant, and the other values
 * that the spec compares with its elements. Problems: CFG085.
 */
export const findIdSets = (trace: Trace, spec: DeclaredSpec): Result<readonly IdSet[]> => {
  const names = spec.declarations.idConstants ?? [];
  if (names.length === 0) return success([]);
  const plan = classifyEvents(trace, spec);
  if (!plan.ok) return plan;
  const sets = new Map(names.map((name) => [name, new Map<string, Atom>()]));
  for (const { event } of [...trace.events, ...(trace.afterLeadingGap?.events ?? [])])
    for (const [parameter, value] of Object.entries(event.args ?? {}))
      if (isAtom(value))
        sets.get(domainsOf(spec)(event.action ?? "")(parameter))?.set(canonicalText(value), value);
  const mentions = collectMentions(trace, plan.value);
  const result: IdSet[] = [];
  for (const [name, ids] of sets) {
    const elements = plan.value.classOfName(name)?.facts.item?.root;
    // A model value may be compared with a collection or a record without being one.
    if (elements !== undefined && elements.parts.length > 0 && !modelValueSets(spec).includes(name))
      return refuse(trace, `the elements of ${name} are not ids, but collections or records`);
    if (elements === undefined) return refuse(trace, `the spec does not use ${name} as a set of ids`);
    const { elementOf, literals, modelValues, uses } = elements.facts;
    // A number that the spec computes may only be compared with the elements, like a balance with amounts.
    const isComputed = ids.size > 0 && (uses.has("distance") || uses.has("computed"));
    const logged = [...(mentions.get(elements) ?? [])];
    const inCfg = membersInCfg(name, spec);
    const others = [...elementOf].filter((other) => other !== name);
    for (const [key, { atom, site }] of isComputed ? [] : logged) {
      const isSpecsOwn = literals.has(literalOf(atom)) || (typeof atom === "string" && modelValues.has(atom));
      if (inCfg.includes(atomText(atom)) || (!isSpecsOwn && others.length === 0)) ids.set(key, atom);
      else if (!isSpecsOwn) {
        if (![...elementOf].some((set) => sets.get(set)?.has(key)))
          return refuse(
            site,
            `the events do not show whether ${key} is in ${name} or in ${others.join(" or ")}`,
          );
      } else if (isNoneName(atomText(atom)) || (typeof atom === "string" && inCfg.length > 0))
        ids.delete(key);
      // If 0 stands for "nobody" and is an id too, a lock that 0 holds looks free.
      else if (ids.has(key) && !uses.has("order"))
        return refuse(
          site,
          `the spec has its own meaning for ${key}, which the cfg does not list in ${name}`,
        );
    }
    const compared = isComputed
      ? logged.flatMap(([key, { atom }]) => (ids.has(key) || typeof atom === "string" ? [] : atom))
      : [];
    result.push({
      name,
      ids: [...ids.values()],
      compared,
      isOrdered: uses.has("order"),
      reserved: [...literals, ...modelValues].map(String),
    });
  }
  const missing = names.find((name) => sets.get(name)?.size === 0 && needsElement(name, trace, spec));
  if (missing !== undefined) return refuse(trace, `no event says which element of ${missing} it is about`);
  return success(result);
};

const needsElement = (name: string, { events }: Trace, spec: DeclaredSpec): boolean =>
  [...new Set(events.map(({ event }) => event.action ?? ""))].some((action) =>
    parametersOf(action, spec).some((parameter) => domainsOf(spec)(action)(parameter) === name),
  );

/** Runs with the same ids can then share a TLC process. */
export const toIdConstant = (ids: readonly ItfValue[]): ItfValue => {
  const byText = ids.map((id) => [canonicalText(id), id] as const);
  return { "#set": byText.sort(([first], [second]) => (first < second ? -1 : 1)).map(([, id]) => id) };
};

const refuse = ({ file, line }: Pick<Problem, "file" | "line">, reason: string): Result<never> =>
  failure({
    code: "CFG085",
    file,
    line,
    message: `a constant cannot be "ids": ${reason}`,
    repair: "Log the ids as arguments, list them in the cfg, or compute the constant with a function.",
  });

/** Returns the distinct values of each class that has the elements of a constant. */
const collectMentions = (
  trace: Trace,
  plan: MappingPlan,
): ReadonlyMap<ValueClass, ReadonlyMap<string, Mention>> => {
  const mentions = new Map<ValueClass, Map<string, Mention>>();
  replaceAtoms(trace, plan, {
    replace: (atom, site) => {
      const root = site.valueClass?.root;
      if (root === undefined || root.facts.elementOf.size === 0) return atom;
      const known = mentions.get(root) ?? new Map<string, Mention>();
      const key = canonicalText(atom);
      if (!known.has(key)) mentions.set(root, known.set(key, { atom, site }));
      return atom;
    },
  });
  return mentions;
};

/** An element that the cfg lists is an id even if the spec mentions it too, as with `Leader = s1`. */
const membersInCfg = (name: string, { cfg }: LoadedSpec): readonly string[] => {
  const assignment = cfg.constants.find((constant) => constant.name === name && constant.kind === "value");
  const set = assignment && tryParseTlaValue(assignment.text);
  return (set ? childValues(set) : []).flatMap(memberText);
};

/** Returns the text with which a log names a member, or nothing if the value is not an id. */
export const memberText = (member: TlaValue): readonly string[] => {
  if (member.kind === "model") return [member.name];
  return member.kind === "string" || member.kind === "int" ? [String(member.value)] : [];
};
