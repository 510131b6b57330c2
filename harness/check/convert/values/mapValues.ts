import { traceProblem } from "../../../../traces/format/codes.ts";
import { excerpt, hasDuplicateKey } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { ItfValue } from "../../../../traces/format/itf.ts";
import { failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { checkAssumptions } from "./assumptions.ts";
import { convert, createInventor } from "./conversions.ts";
import { createDoubt, type FindDoubt } from "./doubts.ts";
import { atomText, replaceAtoms, type Atom, type Sample, type Site } from "./loggedAtoms.ts";
import { describeMapping, planMappings, type Mapping, type MappingPlan } from "./mappingPlan.ts";
import {
  checkFractions,
  checkInvented,
  checkUnit,
  isLargeInteger,
  type MappedClass,
} from "./mappingProblems.ts";
import type { Unmappable } from "./quantities.ts";
import { fromAuthoredTrace } from "../authoredForms.ts";
import { createRestorer, LONG_INTEGER, type Restorer } from "./restoreValues.ts";
import type { ValueClass } from "./valueClass.ts";

export interface MappedTrace {
  /** The trace for TLC. Everything else works with the original. */
  readonly trace: Trace;
  readonly warnings: readonly Problem[];
  /** Absent if TLC sees the logged values, at most with a number in place of its digits or the reverse. */
  readonly restore?: Restorer;
  /** Present together with `restore`. */
  readonly doubt?: FindDoubt;
  /** The entries of `values` that changed a value of the run. Absent if there are none. */
  readonly changes?: string;
}

/**
 * Applies `values` in the config file to a whole run. An entry applies to every logged value that can meet the one
 * that it names. Problems: CFG064, CFG065, TRC046.
 */
export const mapValues = (
  authored: Trace,
  spec: DeclaredSpec,
  prefersStrings = false,
): Result<MappedTrace> => {
  const trace = fromAuthoredTrace(authored, spec);
  if (spec.declarations.values === undefined) return success({ trace, warnings: [] });
  const planned = planMappings(trace, spec);
  if (!planned.ok) return planned;
  const plan = planned.value;
  const { samples, taken, unmapped } = collectSamples(trace, plan, spec);
  const invent = createInventor();
  const classes = new Map<ValueClass | undefined, MappedClass>();
  for (const [valueClass, mapping] of plan.mappings) {
    const distinct = [...(samples.get(valueClass)?.values() ?? [])];
    const conversion = convert(mapping.rule, distinct, { valueClass, invent, prefersStrings });
    if ("reason" in conversion) return failure(sampleProblem("TRC046", mapping, conversion));
    const mappedClass = { valueClass, mapping, samples: distinct, conversion };
    const problem =
      checkInvented(mappedClass, spec) ?? checkUnit(mappedClass, plan.flow.operations, unmapped, spec);
    if (problem !== undefined) return failure(problem);
    classes.set(valueClass, mappedClass);
  }
  const problems: Problem[] = [];
  const changed = new Set<MappedClass>();
  const mapped = replaceAtoms(trace, plan, {
    replace: (atom, site) => {
      const mappedClass = isNamedBySpec(atom, site, spec) ? undefined : classes.get(site.valueClass?.root);
      const replacement = mappedClass?.conversion.replacements.get(atomText(atom)) ?? atom;
      const keepsType = (typeof replacement === "string") === (typeof atom === "string");
      if (mappedClass === undefined || (keepsType && atomText(replacement) === atomText(atom))) return atom;
      changed.add(mappedClass);
      return replacement;
    },
    onComposite: (value, site) => {
      if (problems.length === 0) problems.push(...checkComposite(value, site, plan));
    },
  });
  const all = [...classes.values()];
  problems.push(...checkAssumptions(trace, plan, all, spec));
  if (problems.length > 0) return failure(...problems);
  return success({
    trace: mapped,
    warnings: all.flatMap(warningsOf),
    ...(changed.size > 0 && { changes: [...changed].map(describeChange).join(", ") }),
    ...(all.some(changesDigits) && {
      restore: createRestorer(trace, mapped, all, taken),
      doubt: createDoubt(all, trace, plan, spec),
    }),
  });
};

const changesDigits = ({ conversion }: MappedClass): boolean =>
  [...conversion.replacements].some(([text, replacement]) => text !== atomText(replacement));

const describeChange = ({ mapping, conversion }: MappedClass): string =>
  `${describeMapping(mapping)}${conversion.rounded?.[0] ? " (rounded)" : ""}`;

const warningsOf = ({ mapping, conversion }: MappedClass): readonly Problem[] => {
  const sample = conversion.rounded?.[0];
  return sample ? [sampleProblem("TRC047", mapping, { sample, reason: ROUNDED })] : [];
};

const ROUNDED = "is rounded down to a whole unit, so a violation by less than one unit can be missed";

/**
 * Like `mapValues`, for a command that shows or stores the converted values. It therefore only accepts a conversion
 * between a number and its digits. `feature` names the command in the problem.
 */
export const mapKeepingDigits = (trace: Trace, spec: DeclaredSpec, feature: string): Result<Trace> => {
  const mapped = mapValues(trace, spec, true);
  if (!mapped.ok) return mapped;
  const problems = checkFractions(mapped.value.trace, spec);
  if (problems.length > 0) return failure(...problems);
  if (mapped.value.restore === undefined) return success(mapped.value.trace);
  return failure({
    code: "CFG066",
    file: trace.file,
    message: `${feature} cannot be used with this run, because values in the config file converts some of its values to other numbers`,
    repair:
      "Convert them in fromLog instead. Integers, and ids that the spec takes from STRING, work with every command.",
  });
};

const sampleProblem = (
  code: "TRC046" | "TRC047",
  mapping: Mapping,
  { sample: { atom, text, site }, reason, repair }: Unmappable,
): Problem => {
  const { file, line, place } = site;
  const value = typeof atom === "string" ? excerpt(text) : text;
  const message = `with ${describeMapping(mapping)} in values, ${place} = ${value} ${reason}`;
  return { ...traceProblem(code, { file, line }, message), ...(repair !== undefined && { repair }) };
};

/** Model values and the spec's own strings, such as "none", keep their meaning. */
const isNamedBySpec = (atom: Atom, { valueClass }: Site, { modelValues }: LoadedSpec): boolean =>
  typeof atom === "string" && (modelValues.has(atom) || valueClass?.facts.literals.has(atom) === true);

interface Samples {
  /** The distinct values of each mapped class, by their text. */
  readonly samples: Map<ValueClass, Map<string, Sample>>;
  /** The long integers in the spec, in the names of the files, and in values that are not mapped. */
  readonly taken: Set<string>;
  /** The first large integer of each class that is not mapped. */
  readonly unmapped: Map<ValueClass, Sample>;
}

const collectSamples = (trace: Trace, plan: MappingPlan, spec: LoadedSpec): Samples => {
  const { samples, taken, unmapped }: Samples = { samples: new Map(), taken: new Set(), unmapped: new Map() };
  const take = (text: string): void => {
    for (const digits of text.match(LONG_INTEGER) ?? []) taken.add(digits);
  };
  take(spec.cfg.text);
  for (const { bytes } of spec.modules.byName.values()) take(String(bytes));
  for (const file of new Set([trace, ...trace.events].map((located) => located.file))) take(file ?? "");
  const replace = (atom: Atom, site: Site): Atom => {
    const [text, root] = [atomText(atom), site.valueClass?.root];
    if (root !== undefined && plan.mappings.has(root) && !isNamedBySpec(atom, site, spec)) {
      const distinct = samples.get(root) ?? new Map<string, Sample>();
      if (!distinct.has(text)) samples.set(root, distinct.set(text, { atom, text, site }));
      return atom;
    }
    take(text);
    if (root !== undefined && !unmapped.has(root) && isLargeInteger(atom))
      unmapped.set(root, { atom, text, site });
    return atom;
  };
  replaceAtoms(trace, plan, { replace });
  return { samples, taken, unmapped };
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
