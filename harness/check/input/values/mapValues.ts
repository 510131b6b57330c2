import { traceProblem } from "../../../../traces/format/codes.ts";
import { excerpt, hasDuplicateKey } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { ItfValue } from "../../../../traces/format/itf.ts";
import { failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { atomText, replaceAtoms, type Atom, type Site } from "./loggedAtoms.ts";
import { describeMapping, planMappings, type Mapping, type MappingPlan } from "./mappingPlan.ts";
import { checkNumbers, computedDistanceWarnings, findUnsoundUse } from "./mappingProblems.ts";
import { createRestorer, type Restorer } from "./restoreValues.ts";
import { createStandIns, STAND_IN } from "./standIns.ts";
import { translate, type Sample, type Translation } from "./translations.ts";
import type { ValueClass } from "./valueClass.ts";

export interface MappedTrace {
  /** The trace for TLC. Everything else works with the original. */
  readonly trace: Trace;
  readonly warnings: readonly Problem[];
  /** Absent if TLC sees the logged values, at most with a number in place of its digits or the reverse. */
  readonly restore?: Restorer;
}

/**
 * Applies `values` in the config file to a whole run. An entry applies to every logged value that can meet the one
 * that it names. Problems: CFG064, CFG065, TRC046.
 */
export const mapValues = (trace: Trace, spec: LoadedSpec): Result<MappedTrace> => {
  if (spec.declarations?.values === undefined) return success({ trace, warnings: [] });
  const planned = planMappings(trace, spec);
  if (!planned.ok) return planned;
  const plan = planned.value;
  const { samples, taken, largest } = collectSamples(trace, plan, spec);
  const count = [...samples.values()].reduce((sum, { size }) => sum + size, 0);
  const offsets = [...plan.mappings.values()].filter(({ rule }) => rule.startsWith("offset")).length;
  const standIns = createStandIns(count, offsets, taken);
  const translations = new Map<ValueClass | undefined, Translation>();
  const warnings: Problem[] = [];
  for (const [valueClass, mapping] of plan.mappings) {
    const translation = translate(
      mapping.rule,
      [...(samples.get(valueClass)?.values() ?? [])],
      valueClass,
      standIns,
    );
    if ("reason" in translation)
      return failure(sampleProblem("TRC046", translation.sample, mapping, translation.reason));
    const mappedClass = { valueClass, mapping, translation, sums: plan.sums, largest };
    const problem = findUnsoundUse(mappedClass, spec);
    if (problem !== undefined) return failure(problem);
    translations.set(valueClass, translation);
    warnings.push(...computedDistanceWarnings(mappedClass, spec));
    if (translation.rounded) warnings.push(sampleProblem("TRC047", translation.rounded, mapping, ROUNDED));
  }
  const problems: Problem[] = [];
  const mapped = replaceAtoms(trace, plan, {
    replace: (atom, site) =>
      isNamedBySpec(atom, site, spec)
        ? atom
        : (translations.get(site.valueClass?.root)?.replacements.get(atomText(atom)) ?? atom),
    onComposite: (value, site) => {
      if (problems.length === 0) problems.push(...checkComposite(value, site, plan));
    },
  });
  if (problems.length > 0) return failure(...problems);
  const isChanged = [...translations.values()].some(({ replacements }) =>
    [...replacements].some(([text, replacement]) => text !== String(replacement)),
  );
  return success({
    trace: mapped,
    warnings,
    ...(isChanged && { restore: createRestorer(trace, mapped, standIns) }),
  });
};

/** Like `mapValues`, for a command that cannot work with stand-ins. `feature` names it in the problem. */
export const mapWithoutStandIns = (trace: Trace, spec: LoadedSpec, feature: string): Result<Trace> => {
  const mapped = mapValues(trace, spec);
  if (!mapped.ok) return mapped;
  const problems = checkNumbers(mapped.value.trace, spec);
  if (problems.length > 0) return failure(...problems);
  if (mapped.value.restore === undefined) return success(mapped.value.trace);
  return failure({
    // CFG066: --follow, debug or mutate is used with a run whose values must be replaced by smaller numbers
    code: "CFG066",
    file: trace.file,
    message: `${feature} cannot be used with this run, because values in the config file replaces some of its values by smaller numbers`,
    repair:
      'Use check on the complete run. An "id" that the spec takes from STRING works with every command.',
  });
};

const ROUNDED =
  "is rounded down to a whole unit, so a violation by less than one unit can be missed or appear";

const sampleProblem = (
  code: "TRC046" | "TRC047",
  { atom, text, site }: Sample,
  mapping: Mapping,
  reason: string,
): Problem => {
  const { file, line, place } = site;
  const value = typeof atom === "string" ? excerpt(text) : text;
  return traceProblem(
    code,
    { file, line },
    `with ${describeMapping(mapping)} in values, ${place} = ${value} ${reason}`,
  );
};

/** Model values and the spec's own strings, such as "none", keep their meaning. */
const isNamedBySpec = (atom: Atom, { valueClass }: Site, { modelValues }: LoadedSpec): boolean =>
  typeof atom === "string" && (modelValues.has(atom) || valueClass?.facts.literals.has(atom) === true);

interface Samples {
  /** The distinct values of each mapped class, by their text. */
  readonly samples: Map<ValueClass, Map<string, Sample>>;
  /** The numbers in the run or the spec that look like stand-ins. */
  readonly taken: Set<number>;
  /** The largest magnitude that is logged in each class that is not mapped. */
  readonly largest: Map<ValueClass, number>;
}

const collectSamples = (trace: Trace, plan: MappingPlan, spec: LoadedSpec): Samples => {
  const { samples, taken, largest }: Samples = { samples: new Map(), taken: new Set(), largest: new Map() };
  const take = (text: string): void => {
    for (const number of text.match(STAND_IN) ?? []) taken.add(Number(number));
  };
  for (const text of new Set([spec.cfg.text, trace.file, ...trace.events.map(({ file = "" }) => file)]))
    take(text);
  for (const { bytes } of spec.modules.byName.values()) take(String(bytes));
  const replace = (atom: Atom, site: Site): Atom => {
    const [text, root] = [atomText(atom), site.valueClass?.root];
    take(text);
    if (root === undefined || isNamedBySpec(atom, site, spec)) return atom;
    if (plan.mappings.has(root)) {
      const distinct = samples.get(root) ?? new Map<string, Sample>();
      if (!distinct.has(text)) samples.set(root, distinct.set(text, { atom, text, site }));
    } else if (typeof atom !== "string")
      largest.set(root, Math.max(largest.get(root) ?? 0, Math.abs(Number(text))));
    return atom;
  };
  replaceAtoms(trace, plan, { replace });
  return { samples, taken, largest };
};

/** Rejects an entry that names a collection instead of its elements, and keys that became equal. */
const checkComposite = (
  value: ItfValue,
  { file, line, place, valueClass }: Site,
  plan: MappingPlan,
): readonly Problem[] => {
  const mapping = valueClass && plan.mappings.get(valueClass.root);
  if (mapping !== undefined && Object.keys(value).length > 0 && !valueClass?.facts.uses.has("number"))
    return [
      {
        ...traceProblem(
          "TRC046",
          { file, line },
          `values has ${describeMapping(mapping)}, but ${place} is neither a number nor a string`,
        ),
        repair: `Name its parts: ${place}[] for elements, ${place}[key] for keys, or ${place}.field.`,
      },
    ];
  const tagged = value as Readonly<Record<string, readonly (readonly [ItfValue, ItfValue])[] | undefined>>;
  return hasDuplicateKey(tagged["#map"] ?? tagged["#at"] ?? tagged["#changed"] ?? [])
    ? [traceProblem("TRC046", { file, line }, `two keys of ${place} are mapped to the same value`)]
    : [];
};
