import { sortValueText } from "../../common/numericOrder.ts";
import { partTexts } from "../../spec/values/valueDisplay.ts";
import type { DivergenceReason } from "../checkReport.ts";
import type { EventSteps } from "../search/runEvents.ts";

/** A value in more operations than this, such as a key, identifies none of them. */
const MAX_OPERATIONS_PER_VALUE = 2;

/**
 * Maps writers to their argument values in which the diverging event differs from the spec. This finds the
 * operation that added a lost element, however long ago. It is a hint, and proves nothing.
 */
export const findValueSources = (
  reason: DivergenceReason | undefined,
  writers: ReadonlyMap<number, EventSteps>,
  modelValues: ReadonlySet<string>,
): ReadonlyMap<number, readonly string[]> => {
  const writersByValue = new Map(
    differingValues(reason).map((text) => [sortValueText(text), new Set<number>()]),
  );
  for (const [index, writer] of writers) {
    const args = writer.flatMap(({ event }) => Object.values(event.args ?? {}));
    for (const text of partTexts(args, modelValues)) writersByValue.get(sortValueText(text))?.add(index);
  }
  const sources = new Map<number, readonly string[]>();
  for (const [text, indexes] of writersByValue)
    if (indexes.size <= MAX_OPERATIONS_PER_VALUE)
      for (const index of indexes) sources.set(index, [...(sources.get(index) ?? []), text]);
  return sources;
};

const differingValues = (reason: DivergenceReason | undefined): readonly string[] => {
  if (reason?.kind !== "state" && reason?.kind !== "guard") return [];
  if (reason.kind === "guard" && reason.comparison === undefined) return Object.values(reason.values);
  const differences =
    reason.kind === "state" ? [reason.elements ?? reason] : (reason.comparison?.differences ?? []);
  return differences.flatMap((difference) =>
    "missing" in difference
      ? [...difference.missing, ...difference.extra, ...(difference.moved ?? [])]
      : [difference.expected, difference.logged],
  );
};
