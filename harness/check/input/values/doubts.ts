import type { LocatedEvent, Trace } from "../../../../traces/format/trace.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { findFreeChoices } from "./choices.ts";
import { atomText, replaceAtoms, type Atom, type Site } from "./loggedAtoms.ts";
import { describeMapping, type MappingPlan } from "./mappingPlan.ts";
import { distanceClasses, sourceOf, type MappedClass } from "./mappingProblems.ts";
import { numbersOf, type ValueClass } from "./valueClass.ts";

type Location = Pick<LocatedEvent, "file" | "line">;

const indexOf = ({ file, line }: Location, events: readonly LocatedEvent[]): number =>
  events.findLastIndex((located) => located.line === line && located.file === file);

/**
 * Returns why a mapping may have caused a verdict, or undefined if the verdict holds for the logged values. The
 * argument is the diverging event, or null if the run conforms.
 */
export type Doubt = (divergence: Location | null) => string | undefined;

/**
 * If no gap between ranks is wider than in the log, each behaviour on ranks corresponds to one on the logged values,
 * so `conforms` holds. If no gap is shorter, the converse is true, so `diverges` holds.
 *
 * TLA+ leaves open which of several candidates CHOOSE picks. A match under TLC's choice is therefore a match, but a
 * mismatch may be due to the order of the ids, which has no meaning.
 */
export const doubtOfChoices = (
  mapped: MappedClass,
  trace: Trace,
  plan: MappingPlan,
  spec: LoadedSpec,
): Doubt => {
  const { valueClass, mapping, translation } = mapped;
  const { isShortened = false, isWidened = false } = translation.gaps ?? {};
  const hasArbitraryOrder = translation.unsafeUses.includes("order") && translation.replacements.size > 1;
  return (divergence) => {
    const [isExposed, isExposedByTest] = divergence ? [isShortened, isWidened] : [isWidened, isShortened];
    // Later events cannot cause a mismatch, unless they may have happened earlier.
    const isOrdered = trace.order === undefined && trace.afterLeadingGap === undefined;
    const end = divergence && isOrdered ? indexOf(divergence, trace.events) : -1;
    const prefix = end < 0 ? trace : { ...trace, events: trace.events.slice(0, end + 1) };
    const choice = findFreeChoices(prefix, plan.flow, spec).find(({ variable, element, isTested }) =>
      variable === undefined
        ? divergence !== null && hasArbitraryOrder && contains(element, valueClass)
        : element.root === valueClass && (isExposed || (isTested && isExposedByTest)),
    );
    if (choice === undefined) return undefined;
    const { at } = choice.expression;
    const source = `${sourceOf(at, spec)} (${at.module}.tla:${at.line})`;
    const cause = `${describeMapping(mapping)} in values could change the verdict (CFG065)`;
    return choice.variable === undefined
      ? `${cause}: ids have no order, so ${source} could pick another one. Use \\E in place of CHOOSE, or "order" if the program picks the smallest`
      : `${cause}: it does not preserve how many values ${source} can choose from. Log ${choice.variable.name}, or use "offset"`;
  };
};

const contains = (container: ValueClass, part: ValueClass): boolean => {
  const roots = new Set([container.root]);
  for (const root of roots) for (const inner of root.parts) roots.add(inner.root);
  return roots.has(part);
};

/**
 * Rounding changes a comparison of `a + d` with `b` only if it makes both sides equal. This looks for such a tie
 * among the values of the diverging event, or else of the last event before it that has any. Warning TRC047 covers
 * the ties that it cannot see, such as those at a distance that the spec computes.
 */
export const doubtOfRounding =
  (mapped: MappedClass, trace: Trace, plan: MappingPlan): Doubt =>
  (divergence) => {
    const { valueClass, mapping, translation, logged } = mapped;
    const { rounded } = translation;
    if (divergence === null || rounded === undefined) return undefined;
    const literals = numbersOf(valueClass)
      .filter(Number.isInteger)
      .map((number) => ({ text: String(number), quotient: BigInt(number), remainder: 0n }));
    const byQuotient = groupBy([...rounded, ...literals], ({ quotient }) => quotient);
    const distances = distanceClasses(mapped)
      .flatMap((root) => [...numbersOf(root), ...(logged.get(root) ?? [])])
      .filter(Number.isInteger)
      .flatMap((distance) => [BigInt(distance), -BigInt(distance)]);
    const texts = latestValues(valueClass, divergence, trace, plan);
    for (const { text, quotient, remainder } of rounded.filter((value) => texts.has(value.text)))
      for (const distance of new Set([0n, ...distances])) {
        const other = byQuotient.get(quotient + distance)?.find((value) => value.remainder !== remainder);
        if (other === undefined) continue;
        const relation =
          distance === 0n ? "equal" : `exactly ${String(distance).replace("-", "")} units apart`;
        return `${describeMapping(mapping)} in values could change the verdict (TRC047): ${other.text} and ${text} are ${relation} only after rounding. Use a smaller unit, or round the values in fromLog`;
      }
    return undefined;
  };

const latestValues = (
  valueClass: ValueClass,
  divergence: Location,
  trace: Trace,
  plan: MappingPlan,
): ReadonlySet<string> => {
  const events = [...trace.events, ...(trace.afterLeadingGap?.events ?? [])];
  const end = indexOf(divergence, events);
  const texts = new Set<string>();
  const replace = (atom: Atom, site: Site): Atom => {
    if (site.valueClass?.root === valueClass) texts.add(atomText(atom));
    return atom;
  };
  const header = { ...trace.header, constants: {} };
  for (let index = end; index >= 0 && texts.size === 0; index -= 1)
    replaceAtoms({ file: trace.file, header, events: events.slice(index, index + 1) }, plan, { replace });
  return texts;
};
