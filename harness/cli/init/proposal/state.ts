import { isObject } from "../../../../traces/format/jsonValue.ts";
import { hasWordOf, SAME_NAME, similarity, stemsOf } from "../../../common/words.ts";
import {
  asTable,
  convert,
  convertSizes,
  convertTable,
  isInteger,
  MAX_NAMES,
  type Conversion,
} from "./conversion.ts";
import { groupOf, hasLoggerValues, isLoggerField, nameOf, overlap, valuesIn, type Field } from "./fields.ts";
import type { Entry } from "./readings.ts";
import type { Shape, SpecOutline } from "./specOutline.ts";

/** A variable, or a part of one that a record may show. */
interface Target {
  readonly variable: string;
  /** The keys of the variable, if this is its value at the key that another field gives. */
  readonly key?: Shape | undefined;
  /** Set if this is one field of a record. */
  readonly part?: string;
  readonly shape: Shape;
}

/** A field, or a column of it, that gives a variable. */
export interface StateMapping extends Target {
  readonly field: Field;
  readonly column?: string;
  /** All columns of the field, except the key. */
  readonly columns?: readonly string[];
  readonly phase: "state" | "before";
  readonly isSize?: true;
  readonly conversion: Conversion;
  readonly score: number;
  /** Whether the name identifies the variable. Otherwise the user is asked. */
  readonly isSure: boolean;
}

const withParts = (target: Target): readonly Target[] =>
  target.shape.kind === "record"
    ? [target, ...[...target.shape.fields].map(([part, shape]) => ({ ...target, part, shape }))]
    : [target];

const targetsOf = ({ variables }: SpecOutline): readonly Target[] =>
  [...variables].flatMap(([variable, shape]) => [
    ...withParts({ variable, shape }),
    ...(shape.key && shape.item ? withParts({ variable, key: shape.key, shape: shape.item }) : []),
  ]);

const QUALIFIERS = new Set(stemsOf("new current cur next after post before previous prev old pre"));
const COUNTS = new Set(stemsOf("count size len length depth number n total"));
const isBefore = hasWordOf("before previous prev old pre");

const MIN_SCORE = 0.66;

/** Lists every way in which a field fits a variable by name and type. */
export const findStateCandidates = (
  fields: readonly Field[],
  entries: readonly Entry[],
  outline: SpecOutline,
): readonly StateMapping[] => {
  const targets = targetsOf(outline);
  // A field such as `message` may also hold the whole record.
  const hasInputGroups =
    fields.some((field) => groupOf(field) === "state") ||
    outline.actions.some(({ parameters }) => [...parameters.values()].some(({ kind }) => kind === "record"));
  return fields.flatMap((field) => {
    const values = valuesIn(field, entries);
    if (values.length === 0 || hasLoggerValues(field) || (hasInputGroups && groupOf(field) === "input"))
      return [];
    const phase = field.path.some(isBefore) || nameOf(field) === "from" ? "before" : "state";
    const mappings = targets.flatMap((target) => [
      ...asValue(field, values, target),
      ...(target.key !== undefined && !field.isGroup ? asColumn(values, target, outline) : []),
    ]);
    return mappings
      .filter(({ score }) => score >= (isLoggerField(field) ? SAME_NAME : MIN_SCORE))
      .map((mapping) => ({ ...mapping, field, phase: hasName(field, mapping) ? "state" : phase }));
  });
};

const hasName = (field: Field, { part, variable }: Target): boolean =>
  similarity(stemsOf(nameOf(field)), stemsOf(part ?? variable)) === 1 &&
  !field.path.slice(0, -1).some(isBefore);

/** Returns whether a field stands for one field of a record, and does not name the variable that has the record. */
export const namesOnlyPart = ({ field, variable, part }: StateMapping): boolean => {
  const words = field.path.flatMap(stemsOf);
  return part !== undefined && !stemsOf(variable).every((word) => words.includes(word));
};

type Candidate = Omit<StateMapping, "field" | "phase">;

/** Compares a logged name with a target, with and without words such as `current`. */
const scoreName = (words: readonly string[], { variable, part }: Target): number => {
  const plain = (stems: readonly string[]): readonly string[] =>
    stems.filter((word) => !QUALIFIERS.has(word));
  const scoreAgainst = (name: readonly string[]): number =>
    // Beyond one word that differs, a name such as `lastLogTerm` says nothing about `log`.
    Math.abs(plain(words).length - plain(name).length) > 1 && words.join("") !== name.join("")
      ? 0
      : Math.max(similarity(words, name), 0.99 * similarity(plain(words), plain(name)));
  if (part === undefined) return scoreAgainst(stemsOf(variable));
  const qualified = [...stemsOf(variable), ...stemsOf(part)];
  return Math.max(0.96 * scoreAgainst(stemsOf(part)), 0.99 * scoreAgainst(qualified));
};

const asValue = (field: Field, values: readonly unknown[], target: Target): readonly Candidate[] => {
  const spellings = [stemsOf(nameOf(field)), field.path.slice(-2).flatMap(stemsOf)];
  const nameScore = Math.max(...spellings.map((words) => scoreName(words, target)));
  const { kind, sets, atoms, item, key } = target.shape;
  const hasNames = (kind === "atom" || kind === "variant") && sets.size === 0 && typeof atoms[0] === "string";
  const count = hasNames ? new Set(values).size : 0;
  const isEnumeration = count > 1 && count <= atoms.length + 2;
  const conversion = nameScore >= MIN_SCORE || isEnumeration ? convert(values, target.shape) : undefined;
  if (conversion !== undefined) {
    // The values suggest an enumeration under any name, and rule out one under a similar name.
    const { isForeign, recognized } = conversion;
    const isSure = nameScore >= SAME_NAME && !isForeign;
    if (isEnumeration && recognized > 0.7)
      return [{ ...target, conversion, score: Math.max(nameScore, 0.7 + nameScore / 5), isSure }];
    const hasNumbers = [target.shape, item, key].some((shape) => shape?.types.includes("number"));
    if (nameScore < SAME_NAME && isForeign && !hasNumbers) return [];
    return [{ ...target, conversion, score: nameScore, isSure }];
  }
  const uncounted = spellings.map((words) => words.filter((word) => !COUNTS.has(word)));
  const sizeScore = Math.max(...uncounted.map((words) => scoreName(words, target)));
  const sizes = sizeScore < MIN_SCORE ? undefined : convertSizes(values, target.shape);
  if (sizes === undefined) return [];
  // A number that is named like a collection may also be one of its elements or values.
  const hasCountWord = stemsOf(nameOf(field)).some((word) => COUNTS.has(word));
  const factor = kind === "function" && values.every(isInteger) ? 0.75 : hasCountWord ? 0.99 : 0.9;
  const isCount = hasCountWord || !target.shape.item?.types.includes("number");
  const isSure = sizeScore >= SAME_NAME && isCount && !sizes.isForeign;
  return [{ ...target, conversion: sizes, isSize: true, isSure, score: sizeScore * factor }];
};

/** A table with one row for each node may have a column for each variable. */
const asColumn = (
  values: readonly unknown[],
  target: Target,
  { variables }: SpecOutline,
): readonly Candidate[] => {
  const shape = variables.get(target.variable);
  const table = target.part === undefined ? asTable(values, target.key) : undefined;
  if (shape === undefined || table === undefined) return [];
  const rows = table.contents.filter(isObject);
  const { columns } = table;
  return columns.slice(0, MAX_NAMES).flatMap((column) => {
    const cells = rows.map((row) => row[column]).filter((cell) => cell !== undefined);
    const cellField: Field = { path: [column], values: new Map(), isGroup: false };
    const [cell] = asValue(cellField, cells, target);
    const conversion = cell && convertTable(table, [column], shape, { images: cell.conversion });
    if (cell === undefined || conversion === undefined) return [];
    const isSure = cell.isSure && !conversion.isForeign;
    return { ...cell, key: undefined, shape, column, columns, conversion, isSure };
  });
};

/** Adds the best candidates to the mappings, such that no field and no part of a variable is used twice. */
export const selectState = (
  candidates: readonly StateMapping[],
  chosen: readonly StateMapping[] = [],
): readonly StateMapping[] => {
  const selected = [...chosen];
  const conflict = (first: StateMapping, second: StateMapping): boolean =>
    (overlap(first.field, second.field) &&
      (first.column === undefined || second.column === undefined || first.column === second.column)) ||
    (first.variable === second.variable &&
      first.phase === second.phase &&
      (first.part === undefined || second.part === undefined || first.part === second.part));
  for (const candidate of candidates.toSorted(
    (first, second) => second.score - first.score || second.field.values.size - first.field.values.size,
  ))
    if (!selected.some((other) => conflict(candidate, other))) selected.push(candidate);
  return selected;
};
