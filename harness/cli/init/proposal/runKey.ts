import { groupBy } from "../../../../traces/groupBy.ts";
import { isAtom, isLoggerField, nameOf, valuesIn, type Field } from "./fields.ts";
import type { Entry } from "./readings.ts";
import type { SpecOutline } from "./specOutline.ts";
import { isActorName } from "./fieldScore.ts";
import { hasWordOf, stemsOf } from "./words.ts";

const isRunName = hasWordOf("run test case scenario execution episode");
const isScopeName =
  hasWordOf(`session trace tenant key shard partition instance resource cluster group namespace
  correlation workflow transaction site region room queue topic channel lock id uuid`);

/**
 * Returns the possible keys of interleaved runs, the likeliest first, with undefined for "one run". A key is in every
 * step, and groups them. A node is no key: with one run for each node, the nodes could never contradict each other.
 */
export const findRunKeys = (
  unused: readonly Field[],
  entries: readonly Entry[],
  { name: specName }: SpecOutline,
  nodeFields: readonly Field[],
): readonly (Field | undefined)[] => {
  const isSubject = (field: Field): boolean =>
    field.path.flatMap(stemsOf).some((word) => stemsOf(specName).includes(word));
  // An address or a connection may be another name for a node.
  const separatesNodes = (key: Field): boolean =>
    nodeFields.some((node) => {
      const runs = [...groupBy(entries, (entry) => key.values.get(entry)).values()];
      return (
        new Set(valuesIn(node, entries)).size > 1 &&
        runs.every((run) => new Set(valuesIn(node, run)).size <= 1)
      );
    });
  const keys = unused
    .flatMap((field) => {
      const values = valuesIn(field, entries);
      const count = groupBy(values, (value) => value).size;
      const isNamed = field.path.some(isRunName);
      const isId = values.every((value) => isAtom(value) && typeof value !== "boolean");
      const isNode = isLoggerField(field) || (isActorName(nameOf(field)) && !isSubject(field));
      if (values.length < entries.length || !isId || (isNode && !isNamed)) return [];
      if (count === 0 || count > entries.length / 2 || (count === 1 && !isNamed)) return [];
      const score = isNamed ? 3 : isSubject(field) ? 2 : isScopeName(nameOf(field)) ? 1 : 0;
      if (score < 2 && separatesNodes(field)) return [];
      return score > 0 || values.every((value) => typeof value === "string") ? [{ field, score }] : [];
    })
    .toSorted((first, second) => second.score - first.score)
    .slice(0, 2);
  const fieldsWith = (isNamed: boolean): readonly Field[] =>
    keys.filter(({ score }) => score > 0 === isNamed).map(({ field }) => field);
  return [...fieldsWith(true), undefined, ...fieldsWith(false)];
};
