import { hasWordOf, stemsOf } from "../../../common/words.ts";
import { isAtom, isLoggerField, isPlaceName, nameOf, valuesIn, type Field } from "./fields.ts";
import { isActorName, wordsOf } from "./fieldScore.ts";
import type { SpecOutline } from "./specOutline.ts";
import type { Step } from "./stepNames.ts";

export interface Runs {
  /** The field that is named like a run. */
  readonly runKey: Field | undefined;
  /** The fields that may name runs. Only the user knows, because a wrong split hides a bug. */
  readonly openRunKeys: readonly Field[];
  /** The fields that say where a step happened. With one run for each, the places could never contradict each other. */
  readonly places: readonly Field[];
}

const RUN_WORDS = stemsOf("run test testcase case scenario execution episode");
const isScopeName = hasWordOf("run test session trace tenant key shard partition group transaction id");

export const findRuns = (unused: readonly Field[], steps: readonly Step[], outline: SpecOutline): Runs => {
  const entries = steps.flatMap((step) => step.entries);
  const isNamedLike = ({ path }: Field, words: readonly string[]): boolean =>
    wordsOf(path).length > 0 && wordsOf(path).every((word) => words.includes(word));
  // Order.tla may describe one order.
  const isSubject = (field: Field): boolean => isNamedLike(field, stemsOf(outline.name));
  const isEverywhere = ({ values }: Field): boolean =>
    entries.every((entry) => isAtom(values.get(entry)) && typeof values.get(entry) !== "boolean");
  const named = unused.filter(
    (field) => isNamedLike(field, RUN_WORDS) && valuesIn(field, entries).some(isAtom),
  );
  const groupings = unused.filter(isEverywhere).filter((field) => {
    const values = valuesIn(field, entries);
    const count = new Set(values).size;
    if (isSubject(field)) return count > 1;
    // A field that has one value for each kind of record describes that kind.
    const varies = steps.some((step) => new Set(valuesIn(field, step.entries)).size > 1);
    const mayBeName = isScopeName(nameOf(field)) || typeof values[0] === "string";
    return varies && mayBeName && count <= entries.length / 2;
  });
  const places = groupings.filter(
    (field) => !isSubject(field) && field.path.some((name) => isPlaceName(name) || isActorName(name)),
  );
  if (named.length === 1 && named.every(isEverywhere)) return { runKey: named[0], openRunKeys: [], places };
  const others = groupings.filter((field) => !places.includes(field) && !isLoggerField(field));
  return { runKey: undefined, openRunKeys: [...new Set([...named, ...others])], places };
};
