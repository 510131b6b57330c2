import { isObject } from "../../../../traces/format/jsonValue.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import { areSynonyms, hasWordOf, SAME_NAME, similarity, stemsOf } from "../../../common/words.ts";
import { convert, type Conversion, type IdSource } from "./conversion.ts";
import { groupOf, isAtom, isLoggerField, isPlaceName, nameOf, type Field } from "./fields.ts";
import { holdSameIds, type Shape } from "./specOutline.ts";

/** A name or the values support a match. */
export const SUPPORTED = 1;
/** The type fits, and there is a hint such as an initial. That only orders the candidates. */
export const HINTED = 0.5;
const TYPE_ONLY = 0.1;

export const isActorName =
  hasWordOf(`node server worker peer replica process proc thread client member actor self agent
  participant user owner from to source destination sender receiver target who by subject`);

const isServerName = hasWordOf("node server replica");
const isCounterName = hasWordOf("attempt retry seq sequence count total");
const ID_WORDS = stemsOf("id uuid name number no");

/** `client_id` and `client.id` both give `client`. */
export const wordsOf = (path: readonly string[]): readonly string[] =>
  path
    .map((name) => stemsOf(name).filter((word) => !ID_WORDS.includes(word)))
    .findLast((words) => words.length > 0) ?? [];

/** A field, and how its values become those of a parameter or a key. */
export interface Source {
  readonly field: Field;
  readonly conversion: Conversion;
  readonly score: number;
}

/** Rates a field as the source of a parameter. The scores are coarse, so that similar evidence gives a tie. */
export const scoreField = (
  field: Field,
  values: readonly unknown[],
  [name, shape]: readonly [string, Shape],
  ids: readonly IdSource[],
): Source | undefined => {
  const none = values.includes(null) || values.includes("None") ? shape.none : undefined;
  const conversion = values.length === 0 ? undefined : convert(values, { ...shape, none });
  if (conversion === undefined) return undefined;
  const known = new Set(ids.filter((id) => holdSameIds(id.shape, shape)).flatMap((id) => id.values));
  const texts = [...new Set(values)].filter((value) => typeof value === "string");
  const parts = new Set(shape.kind === "record" ? values.filter(isObject).flatMap(Object.keys) : []);
  const hasKnownValues =
    conversion.recognized >= 0.5 ||
    texts.filter((text) => known.has(text)).length > texts.length / 2 ||
    (conversion.omitted.length < parts.size / 2 &&
      groupOf({ ...field, path: [...field.path, ""] }) !== "state");
  if (!hasKnownValues && nameOf(field).length === 1 && values.every(isSeverity)) return undefined;
  const byName = scoreName(field, name, shape, hasKnownValues);
  if (byName === 0 && !hasKnownValues) {
    const score = scoreType(field, values, name, shape);
    return score === 0 ? undefined : { field, conversion, score };
  }
  return { field, conversion, score: byName + (hasKnownValues ? SUPPORTED : isConstant(field) ? -0.25 : 0) };
};

const isSeverity = (value: unknown): boolean => typeof value === "string" && /^[DIWEF]$/.test(value);
const countValues = memoizeByIdentity(({ values }: Field): number => new Set(values.values()).size);
const isConstant = (field: Field): boolean => field.values.size > 2 && countValues(field) === 1;

/** The name of the parameter counts more than that of its set, or a synonym. */
const scoreName = (field: Field, name: string, { sets }: Shape, hasKnownValues: boolean): number => {
  const words = wordsOf(field.path);
  const setNames = [...sets.keys()].map((set) => wordsOf([set]));
  const spellings = [stemsOf(nameOf(field)), words, words.filter((word) => !setNames.flat().includes(word))];
  if (spellings.some((spelling) => similarity(spelling, stemsOf(name)) >= SAME_NAME)) {
    if (hasKnownValues || groupOf(field) === "input") return 4;
    // The name may be a coincidence if it is one letter, or if the value never changes.
    return 4 - (name.length === 1 ? 2 : 0) - (isConstant(field) ? 2 : 0);
  }
  if (isLoggerField(field)) return 0;
  if (setNames.some((set) => similarity(words, set) >= SAME_NAME)) return 2;
  if (spellings.some((spelling) => areSynonyms(spelling, stemsOf(name)))) return 2;
  const isServer = words.length === 1 && words.every(isServerName) && [...sets.keys()].some(isServerName);
  return isServer || setNames.some((set) => areSynonyms(words, set)) ? 1.5 : 0;
};

/** Scores a field of which only the type fits. A string must be an id that the cfg may lack. */
const scoreType = (field: Field, values: readonly unknown[], name: string, shape: Shape): number => {
  const items = values.flat();
  const { sets, types, atoms } = shape.item ?? shape;
  const isText = items.some((value) => typeof value === "string");
  if (!items.every(isAtom) || (isText && sets.size === 0 && !types.includes("number"))) return 0;
  const isNode = [...sets.keys()].some(isActorName);
  if (isPlaceName(nameOf(field)))
    return !isConstant(field) && [...sets.keys()].some((set) => isServerName(set) || isPlaceName(set))
      ? TYPE_ONLY
      : 0;
  if (isLoggerField(field)) return 0;
  if (isCounterName(nameOf(field))) return types.includes("number") ? TYPE_ONLY : 0;
  const words = wordsOf(field.path);
  const numbers = atoms.filter((atom) => typeof atom === "number");
  const isHinted =
    (isNode && words.length === 1 && field.path.some(isActorName) && !isConstant(field)) ||
    nameOf(field) === name ||
    nameOf(field) === "id" ||
    (!isText && types.includes("number") && words.length === 1 && words.join().charAt(0) === name) ||
    (!isConstant(field) &&
      items.every((item) => Number(item) >= Math.min(...numbers) && Number(item) <= Math.max(...numbers)));
  if (isHinted) return HINTED;
  // A text that never or always changes identifies the program or the record.
  const isUnique = field.values.size > 5 && countValues(field) === field.values.size;
  return isText && (isConstant(field) || isUnique) && !field.path.some(isActorName) ? 0 : TYPE_ONLY;
};
