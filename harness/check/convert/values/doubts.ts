import type { Trace } from "../../../../traces/format/trace.ts";
import { formatModulePlace } from "../../../common/definitionsPlace.ts";
import { authoredRange } from "../../../spec/load/authoredSource.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import type { Divergence } from "../../checkReport.ts";
import { findEvaluated } from "./evaluated.ts";
import type { Path } from "./fixedPaths.ts";
import { mayDependOn } from "./influence.ts";
import { atomText, replaceAtoms, type Atom, type Site } from "./loggedAtoms.ts";
import { describeMapping, type MappingPlan } from "./mappingPlan.ts";
import { sourceOf, type MappedClass } from "./mappingProblems.ts";
import { contains, type ValueClass } from "./valueClass.ts";

type Mismatch = Pick<Divergence, "file" | "line" | "why">;

/**
 * Returns why a mapping may have caused a verdict, or undefined if the verdict holds for the logged values. The
 * argument is the divergence on the converted values, or null if the run conforms.
 */
export type FindDoubt = (divergence: Mismatch | null) => string | undefined;

interface Verdict {
  readonly divergence: Mismatch | null;
  /** The events that the verdict depends on. */
  readonly prefix: Trace;
  readonly plan: MappingPlan;
  readonly spec: DeclaredSpec;
}

export const createDoubt =
  (classes: readonly MappedClass[], trace: Trace, plan: MappingPlan, spec: DeclaredSpec): FindDoubt =>
  (divergence) => {
    // Later events cannot cause a mismatch, unless they may have happened earlier.
    const isOrdered = trace.order === undefined && trace.afterLeadingGap === undefined;
    const end = trace.events.findLastIndex(
      ({ file, line }) => isOrdered && line === divergence?.line && file === divergence.file,
    );
    const prefix = end < 0 ? trace : { ...trace, events: trace.events.slice(0, end + 1) };
    for (const mapped of classes) {
      const doubtOfInvented = mapped.mapping.rule === "id" ? doubtOfChoose : doubtOfGaps;
      const doubtOf = mapped.conversion.invented ? doubtOfInvented : doubtOfRounding;
      const doubt = doubtOf(mapped, { divergence, prefix, plan, spec });
      if (doubt !== undefined)
        return `${describeMapping(mapped.mapping)} in values could change the verdict ${doubt}`;
    }
    return undefined;
  };

const describe = (at: SourceRange, spec: LoadedSpec): string => {
  const { module, line } = authoredRange(spec, at);
  return `${sourceOf(at, spec)} (${formatModulePlace(module, line)})`;
};

/**
 * Texts and fractions get consecutive numbers, so the spec cannot choose a value between two logged ones. That only
 * removes behaviours, unless the spec tests whether the choice is possible.
 */
const doubtOfGaps = (
  { valueClass }: MappedClass,
  { divergence, prefix, plan: { flow }, spec }: Verdict,
): string | undefined => {
  const intervals = flow.choices.filter(({ variable, element }) => variable && element.root === valueClass);
  const choice = findEvaluated(intervals, prefix, flow, spec).find(
    ({ isTested }) => isTested || divergence !== null,
  );
  return (
    choice &&
    `(CFG065): it does not preserve how many values ${describe(choice.at, spec)} can choose from. Log ${choice.variable?.name}, or convert the values to integers in fromLog`
  );
};

/**
 * TLA+ leaves open which of several candidates CHOOSE picks. A match under TLC's choice is therefore a match, but a
 * mismatch may be due to the order of the invented numbers, which has no meaning.
 */
const doubtOfChoose = ({ valueClass }: MappedClass, verdict: Verdict): string | undefined => {
  const { divergence, prefix, plan, spec } = verdict;
  if (divergence === null) return undefined;
  const mayDiffer = (value: ValueClass, fixed: readonly Path[]): boolean => {
    if (fixed.length === 0) return contains(value, valueClass);
    if (fixed.some((path) => path.length === 0)) return false;
    const { fields, item, key } = value.facts;
    const within = (name: Path[number]) => fixed.flatMap(([step, ...rest]) => (step === name ? [rest] : []));
    return (
      [item, key].some((part) => part && contains(part, valueClass)) ||
      [...fields].some(([name, field]) => mayDiffer(field, within(name)))
    );
  };
  const choices = plan.flow.choices.filter(({ element, fixed }) => fixed && mayDiffer(element, fixed));
  const places = findEvaluated(choices, prefix, plan.flow, spec).map(({ at }) => at);
  if (places[0] === undefined || loggedTexts(valueClass, verdict).size < 2) return undefined;
  return mayDependOn(
    ({ expressions }) => expressions.some(({ at }) => places.includes(at)),
    divergence,
    prefix,
    spec,
  )
    ? `(CFG065): ids have no order, so ${describe(places[0], spec)} could pick another one. Use \\E in place of CHOOSE, or "order" if the program picks the smallest`
    : undefined;
};

/** A mismatch after a rounded value only counts if it does not depend on any value of that class. */
const doubtOfRounding = ({ valueClass, conversion }: MappedClass, verdict: Verdict): string | undefined => {
  const { divergence, prefix, plan, spec } = verdict;
  const { rounded = [] } = conversion;
  if (divergence === null || rounded.length === 0) return undefined;
  const texts = loggedTexts(valueClass, verdict);
  const sample = rounded.findLast(({ text }) => texts.has(text));
  const hasClass = (uid: string): boolean => contains(plan.flow.symbol(uid), valueClass);
  return sample && mayDependOn(({ symbols }) => [...symbols].some(hasClass), divergence, prefix, spec)
    ? `(TRC047): it rounds values such as ${sample.text}. Write the spec in the unit of the log, or round the values in fromLog`
    : undefined;
};

/** Returns the values of a class in the constants and events that a verdict depends on. */
const loggedTexts = (valueClass: ValueClass, { prefix, plan }: Verdict): ReadonlySet<string> => {
  const texts = new Set<string>();
  const replace = (atom: Atom, site: Site): Atom => {
    if (site.valueClass?.root === valueClass) texts.add(atomText(atom));
    return atom;
  };
  replaceAtoms(prefix, plan, { replace });
  return texts;
};
