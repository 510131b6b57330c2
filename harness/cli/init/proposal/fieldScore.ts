import { isObject } from "../../../../traces/format/jsonValue.ts";
import { convert, type Conversion, type IdSource } from "./conversion.ts";
import { groupOf, isAtom, isLoggerField, nameOf, type Field } from "./fields.ts";
import { holdSameIds, type Shape } from "./specOutline.ts";
import { hasWordOf, SAME_NAME, similarity, stemsOf } from "./words.ts";

/** From this score on, a name or the values support a match. Below it, only the type fits. */
export const SUPPORTED = 0.6;

export const isActorName =
  hasWordOf(`node server worker peer replica process proc thread client member actor self agent
  participant user owner from to source destination sender receiver target who by subject`);

/** `client_id` and `client.id` both give `client`. */
export const wordsOf = ({ path }: Pick<Field, "path">): readonly string[] =>
  path
    .toReversed()
    .map((name) => stemsOf(name).filter((word) => word !== "id" && word !== "nam"))
    .find((words) => words.length > 0) ?? stemsOf(path.join(" "));

/** Returns how well a field fits a parameter, by its name, the name of the parameter's set, and its values. */
export const scoreField = (
  field: Field,
  values: readonly unknown[],
  [name, shape]: readonly [string, Shape],
  ids: readonly IdSource[],
): { readonly conversion: Conversion; readonly score: number } | undefined => {
  const conversion =
    values.length === 0
      ? undefined
      : convert(values, { ...shape, none: values.includes(null) ? shape.none : undefined });
  if (conversion === undefined) return undefined;
  const words = wordsOf(field);
  const byName = Math.max(
    similarity(stemsOf(nameOf(field)), stemsOf(name)),
    similarity(words, stemsOf(name)),
  );
  const bySet = Math.max(
    0,
    ...[...shape.sets.keys()].map((set) => similarity(words, wordsOf({ path: [set] }))),
  );
  const known = new Set(
    ids.filter((source) => holdSameIds(source.shape, shape)).flatMap((source) => source.values),
  );
  const texts = [...new Set(values)].filter((value) => typeof value === "string");
  const byValues = Math.max(
    conversion.recognized,
    texts.filter((text) => known.has(text)).length / (texts.length || 1),
  );
  const isInitial = name.length === 1 && words.length === 1 && words.join().startsWith(name.toLowerCase());
  const names = new Set(values.filter(isObject).flatMap(Object.keys));
  const byFields =
    shape.kind === "record" && groupOf({ ...field, path: [...field.path, ""] }) !== "state"
      ? 1 - conversion.omitted.length / names.size || 0
      : 0;
  const support = Math.max(byName, 0.95 * bySet, 0.85 * byValues, 0.9 * byFields);
  if (
    support >= SUPPORTED &&
    (!conversion.isForeign || byFields > 0) &&
    (!isLoggerField(field) || byValues > 0 || byName >= SAME_NAME)
  )
    return { conversion, score: support + (byName + bySet + byValues + Number(isInitial)) / 100 };
  if (byName >= SAME_NAME) return { conversion, score: SUPPORTED };
  const score =
    isLoggerField(field) || conversion.isForeign ? undefined : scoreType(field, values, shape, isInitial);
  return score === undefined ? undefined : { conversion, score };
};

/** Scores a field of which only the type fits. A string must be an id that the cfg may lack. */
const scoreType = (
  field: Field,
  values: readonly unknown[],
  shape: Shape,
  isInitial: boolean,
): number | undefined => {
  const atoms = values.flat();
  const { sets, types } = values.every(Array.isArray) ? (shape.item ?? shape) : shape;
  const isText = atoms.some((value) => typeof value === "string");
  if (
    !atoms.every(isAtom) ||
    (sets.size === 0 && (types.length === 0 || (isText && !types.includes("number"))))
  )
    return undefined;
  const isActor = field.path.some(isActorName) || nameOf(field) === "id";
  const all = [...field.values.values()].flat();
  const repetition = 1 - new Set(all).size / all.length;
  // A text that is the same in all records of a kind describes that kind.
  const isId = repetition > 0.2 && (isText ? new Set(atoms).size > 1 : !types.includes("string"));
  if (!isActor && !isInitial && !isId) return undefined;
  return 0.1 + (isActor && isText ? 0.2 : 0) + (isInitial ? 0.1 : 0) + (isId ? 0.05 : 0);
};
