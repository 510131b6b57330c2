import { shapeOf } from "../../../../traces/logs/lineShape.ts";
import { parseExactJson } from "../../../../traces/format/exactJson.ts";
import { isObject } from "../../../../traces/format/jsonValue.ts";
import { tryOrNull } from "../../../common/files.ts";
import { pairNames, similarity, splitWords, stemsOf } from "../../../common/words.ts";
import { compile, literal, member, objectCode, type Code, type Helper } from "./code.ts";
import { isAtom } from "./fields.ts";
import type { Shape } from "./specOutline.ts";

/** How the logged values of a field become values of the spec. Every piece of code leaves `undefined` as it is. */
export interface Conversion {
  readonly code: Code;
  /** The fraction of the logged strings that the spec or the cfg has in this place. */
  readonly recognized: number;
  readonly ids: readonly IdSource[];
  /** The paths of the parts that the result omits. */
  readonly omitted: readonly (readonly string[])[];
  /** Whether some logged strings are no values of the spec in this place, so that the user must be asked. */
  readonly isForeign: boolean;
  readonly doubts: readonly string[];
}

/** The elements of a constant set that occur in a value. */
export interface IdSource {
  readonly shape: Shape;
  readonly values: readonly unknown[];
}

/** The number of strings, fields or columns in one place that are compared with the names of the spec. */
export const MAX_NAMES = 200;

const identity: Code = (expression) => expression;
const call =
  (helper: Helper): Code =>
  (expression, use) =>
    `${use(helper)}(${expression})`;

const UNCHANGED: Conversion = {
  code: identity,
  recognized: 0,
  ids: [],
  omitted: [],
  isForeign: false,
  doubts: [],
};

/** The type is decided by most values. The others are passed on too, because they may be the bug. */
const most = <T>(
  values: readonly unknown[],
  test: (value: unknown) => value is T,
): readonly T[] | undefined => {
  const matching = values.filter(test);
  return matching.length * 2 >= values.length && matching.length > 0 ? matching : undefined;
};

type JsonObject = Readonly<Record<string, unknown>>;

const isArray = (value: unknown): value is readonly unknown[] => Array.isArray(value);
const isString = (value: unknown): value is string => typeof value === "string";
export const isInteger = (value: unknown): value is number | bigint | string =>
  typeof value === "bigint" || Number.isInteger(value) || (isString(value) && /^-?\d+$/.test(value));

/** Returns how to convert values to a shape, or undefined if their type does not match. */
export const convert = (values: readonly unknown[], shape: Shape | undefined): Conversion | undefined => {
  if (shape === undefined) return UNCHANGED;
  // If the sample has only None, the next log may have Some.
  const isDebugText = (value: unknown): boolean =>
    isString(value) && (value === "None" ? shape.none !== undefined : /^".*"$/.test(value));
  const isRust =
    values.some((value) => isString(value) && /^Some\(.*\)$/s.test(value)) ||
    (shape.kind === "atom" && values.length > 0 && values.every(isDebugText));
  return isRust
    ? after(call("fromRust"), convertNullable(values.map(fromRust), shape))
    : convertNullable(values, shape);
};

const [fromRust, toList] = [compile("fromRust"), compile("toList")];

const convertNullable = (values: readonly unknown[], shape: Shape): Conversion | undefined => {
  const present = values.filter((value) => value !== null && value !== undefined);
  // A null alone is more likely a function's value at one key than the whole function.
  if (present.length === 0 && values.includes(null) && shape.kind === "function") return undefined;
  const conversion = present.length === 0 ? UNCHANGED : convertPresent(present, shape);
  if (conversion === undefined || (shape.none === undefined && !values.includes(null))) return conversion;
  const isCollection = ["set", "list", "function"].includes(shape.kind);
  const none = shape.none === undefined ? (isCollection ? "[]" : "undefined") : literal(shape.none);
  const isCertain = shape.none !== undefined || isCollection;
  return {
    ...conversion,
    code: (expression, use) => `(${expression} === null ? ${none} : ${conversion.code(expression, use)})`,
    doubts: conversion.doubts.concat(
      isCertain ? [] : "the spec has no value for null, so null is not checked",
    ),
  };
};

/** Applies a conversion to the result of other code. */
export const after = (first: Code, conversion: Conversion | undefined): Conversion | undefined =>
  conversion && { ...conversion, code: (expression, use) => conversion.code(first(expression, use), use) };

const convertPresent = (values: readonly unknown[], shape: Shape): Conversion | undefined => {
  if (shape.kind === "variant") return convertVariants(values, shape);
  const atoms = most(values, isAtom);
  if (shape.kind === "atom" && atoms) return convertAtoms(atoms, shape);
  if (shape.kind === "atom") return shape.types.length + shape.atoms.length === 0 ? UNCHANGED : undefined;
  const [arrays, objects] = [most(values, isArray), most(values, isObject)];
  if (arrays) return shape.kind === "record" ? undefined : convertArrays(arrays, shape);
  if (objects)
    return shape.kind === "record" ? convertRecords(objects, shape) : convertTables(objects, shape);
  const texts = values.filter((value) => isAtom(value) && value !== shape.none).map(String);
  const parsed = texts.map(tryParseJson);
  if (parsed.every((value) => typeof value === "object"))
    return after(
      (text) => `(typeof ${text} === "string" && /^[[{]/.test(${text}) ? JSON.parse(${text}) : ${text})`,
      convert(parsed, shape),
    );
  const lists =
    shape.kind !== "record" && (shape.item?.kind ?? "atom") === "atom" ? asLists(texts) : undefined;
  return lists && after(lists.code, convert(lists.items, shape));
};

/** Reads arrays, or lists as Python, Go, Rust and Java print them. */
export const asLists = (
  values: readonly unknown[],
): { readonly items: readonly (readonly unknown[])[]; readonly code: Code } | undefined => {
  if (values.every(isArray)) return { items: values, code: identity };
  if (!values.every(isString) || !values.some((text) => /^$|[,[{]/.test(text))) return undefined;
  const hasCommas = values.some((text) => /[,;]/.test(text));
  return {
    items: values.map((text) => toList(text, hasCommas)).filter(isArray),
    code: (text, use) => `${use("toList")}(${text}${hasCommas ? ", true" : ""})`,
  };
};

const tryParseJson = (text: string): unknown => tryOrNull(() => [parseExactJson(text)])?.[0];

const toBoolean = (text: string): boolean | undefined =>
  /^(?:true|yes|on|1)$/i.test(text) || (/^(?:false|no|off|0)$/i.test(text) ? false : undefined);

const convertAtoms = (values: readonly unknown[], shape: Shape): Conversion | undefined => {
  const { types, atoms, sets } = shape;
  const allows = (type: Shape["types"][number]): boolean =>
    types.includes(type) || types.length + atoms.length === 0;
  if (most(values, (value) => typeof value === "boolean")) return allows("boolean") ? UNCHANGED : undefined;
  const present = values.filter((value) => value !== shape.none && value !== "");
  const integers = most(present, isInteger);
  const texts = [...new Set(values.map(String))];
  if (types.join() === "boolean") {
    const names = texts.map((text) => [text, toBoolean(text)] as const);
    return names.every(([, value]) => typeof value === "boolean")
      ? { ...UNCHANGED, code: renaming("translate", names) }
      : undefined;
  }
  if (integers && allows("number")) {
    const code = integers.some(isString) ? call("toInteger") : identity;
    return { ...UNCHANGED, code, ids: idsIn(integers.map(Number), shape) };
  }
  if (types.includes("number") && areNumbered(texts, shape))
    return { ...UNCHANGED, code: call("numberIn"), isForeign: true };
  if (integers && !integers.some(isString) && sets.size > 0)
    return { ...UNCHANGED, code: toText, ids: idsIn(texts, shape) };
  const allowsText = allows("string") || atoms.some(isString) || sets.size > 0;
  return allowsText && most(values, isString) ? convertNames(texts, shape) : undefined;
};

const toText: Code = (number) => `(typeof ${number} === "object" ? ${number} : ${number}?.toString())`;

const idsIn = (values: readonly unknown[], shape: Shape): readonly IdSource[] =>
  shape.sets.size === 0 ? [] : [{ shape, values }];

/** Where the spec numbers its nodes, `worker-2` may be node 2, unless the cfg has a set of them without that number. */
const areNumbered = (texts: readonly string[], { sets, none }: Shape): boolean => {
  const members = [...sets.values()].flat();
  const numbers = texts
    .filter((text) => text !== none)
    .map((text) => /^[a-z][a-z_-]*(\d{1,4})$/i.exec(text)?.[1]);
  return (
    numbers.length > 0 &&
    numbers.every((number) => number && (sets.size === 0 || members.includes(Number(number))))
  );
};

const renaming =
  (helper: Helper, names: readonly (readonly [string, unknown])[]): Code =>
  (expression, use) =>
    `${use(helper)}(${expression}, ${objectCode(names.map(([text, value]) => [text, literal(value)]))})`;

const convertNames = (texts: readonly string[], shape: Shape): Conversion => {
  const pairs = matchNames(texts, shape);
  const names = pairs.map(([, name]) => name);
  const unknown = names.filter((name) => !shape.atoms.includes(name));
  const changes = pairs.filter(([text, name]) => text !== name);
  const isEnumeration = shape.sets.size === 0 && shape.atoms.length > 1;
  const isForeign = isEnumeration && unknown.length > 0;
  // If the log has its own spelling, a name that the sample lacks would diverge, so `translate` refuses it.
  const hasOwnSpelling = changes.some(
    ([text, name]) => name !== shape.none || (isEnumeration && text !== ""),
  );
  const code = hasOwnSpelling ? renaming("translate", pairs) : renaming("rename", changes);
  const guesses = changes.filter(
    ([text, name]) => splitWords(text).join("") !== splitWords(String(name)).join(""),
  );
  const doubts = guesses.map(([text, name]) => `${literal(text)} is taken for ${literal(name)}`);
  return {
    code: changes.length > 0 ? code : identity,
    recognized: 1 - unknown.length / texts.length,
    ids: idsIn(names, shape),
    omitted: [],
    isForeign: isForeign || guesses.some(([, name]) => name !== shape.none),
    doubts: isForeign ? [`the spec has no ${literal(shapeOf(String(unknown[0])))} here`, ...doubts] : doubts,
  };
};

/** Pairs each logged string, such as `LEADER`, with the spec's name for it, or else with itself. */
const matchNames = (texts: readonly string[], { atoms, sets, none }: Shape) => {
  const members = [...sets.values()].flat();
  const names = atoms.filter(isString).filter((name) => !members.includes(name) || !/\d/.test(name));
  const matches = pairNames(texts.slice(0, MAX_NAMES), names, (text, name) => {
    const score = text === name ? 2 : similarity(stemsOf(text), stemsOf(name));
    return score >= 0.8 ? score : 0;
  });
  const isNone = (text: string): boolean => /^(?:|-|none|null|nil)$/i.test(text) && !atoms.includes(text);
  return texts.map((text) => [text, matches.get(text) ?? (isNone(text) ? none : text) ?? text] as const);
};

/** A variant of Quint is accepted by its tag or as an object. An option is usually logged as its payload, or null. */
const convertVariants = (values: readonly unknown[], shape: Shape): Conversion | undefined => {
  const tags = values.filter(isString);
  const named = tags.length === 0 ? undefined : convertAtoms(tags, { ...shape, sets: new Map() });
  const isTagged = (value: unknown): boolean =>
    isObject(value) && Object.keys(value).some((name) => name === "tag" || shape.fields.has(name));
  if (values.some(isTagged) || (named !== undefined && named.recognized >= 0.5)) return named ?? UNCHANGED;
  const [[tag, payload] = [], ...others] = shape.fields;
  if (others.length > 0 || shape.none === undefined) return undefined;
  const inner = convert(values, payload && { ...payload, none: undefined });
  if (tag === undefined || inner === undefined) return undefined;
  return {
    ...inner,
    code: (value, use) =>
      `(${value} === undefined ? undefined : ${objectCode([[tag, inner.code(value, use)]])})`,
  };
};

/** Combines the conversions of the parts of a value. */
const combine = (code: Code, parts: readonly Conversion[]): Conversion => ({
  code,
  recognized: Math.max(0, ...parts.map(({ recognized }) => recognized)),
  ids: parts.flatMap(({ ids }) => ids),
  omitted: parts.flatMap(({ omitted }) => omitted),
  isForeign: parts.some(({ isForeign }) => isForeign),
  doubts: parts.flatMap(({ doubts }) => doubts),
});

const eachItem = (code: Code): Code =>
  code === identity ? identity : (list, use) => `${list}?.map((item) => ${code("item", use)})`;

const convertArrays = (arrays: readonly (readonly unknown[])[], shape: Shape): Conversion | undefined => {
  const rows = shape.kind === "function" ? convertRows(arrays, shape) : undefined;
  if (rows !== undefined) return rows;
  const items = convert(arrays.flat(), shape.item);
  if (items === undefined || (shape.key !== undefined && !shape.key.types.includes("number")))
    return undefined;
  const list = { ...items, code: eachItem(items.code) };
  // An array is a function from 1, so a function from 0 needs its keys.
  if (!shape.key?.atoms.includes(0)) return list;
  return { ...list, code: (array, use) => `(${array} && new Map(${list.code(array, use)}.entries()))` };
};

/** The entries of a function, of which the log has a list or an object. */
export interface Table {
  /** Gives an array of rows, or undefined. */
  readonly rows: (expression: string) => string;
  readonly keys: readonly unknown[];
  readonly contents: readonly unknown[];
  /** The fields of the contents, except the key. */
  readonly columns: readonly string[];
  /** Absent for an object, whose rows are pairs of a key and a content. */
  readonly keyColumn?: string;
}

const KEY_COLUMN = /^(?:id|key|name)$|(?:_id|Id|ID)$/;

/** Reads objects as tables by their keys, or lists of objects by the column that fits the keys of a function. */
export const asTable = (values: readonly unknown[], key: Shape | undefined): Table | undefined => {
  if (values.every(isString)) {
    // A format without nesting has the table as JSON in a string.
    const isJson = values.length > 0 && values.every((text) => /^[[{]/.test(text));
    const table = isJson ? asTable(values.map(tryParseJson), key) : undefined;
    return table && { ...table, rows: (text) => table.rows(`JSON.parse(${text})`) };
  }
  const objects = most(values, isObject);
  if (objects !== undefined) {
    const [keys, contents] = [objects.flatMap(Object.keys), objects.flatMap(Object.values)];
    return { rows: (object) => `Object.entries(${object})`, keys, contents, columns: fieldsIn(contents) };
  }
  const lists = most(values, isArray) ?? [];
  const contents = most(lists.flat(), isObject) ?? [];
  const isUnique = (name: string): boolean =>
    lists.every((list) => new Set(list.filter(isObject).map((row) => row[name])).size === list.length);
  const [best] = Object.keys(contents[0] ?? {})
    .filter(isUnique)
    .map((name) => ({ name, keys: contents.map((row) => row[name]) }))
    .map(({ name, keys }) => ({ name, keys, score: scoreKeyColumn(name, keys, key) }))
    .toSorted((first, second) => second.score - first.score);
  if (best === undefined || best.score === 0) return undefined;
  const columns = fieldsIn(contents).filter((name) => name !== best.name);
  return { rows: (list) => list, keys: best.keys, contents, columns, keyColumn: best.name };
};

const scoreKeyColumn = (name: string, cells: readonly unknown[], key: Shape | undefined): number => {
  const conversion = cells.every(isAtom) ? convert(cells, key && { ...key, none: undefined }) : undefined;
  const sets = [...(key?.sets.keys() ?? [])];
  const isNamed = KEY_COLUMN.test(name) || sets.some((set) => similarity(stemsOf(name), stemsOf(set)) > 0.7);
  return conversion ? conversion.recognized + Number(isNamed) + Number(cells.every(isString)) / 2 : 0;
};

const fieldsIn = (values: readonly unknown[]) => [...new Set(values.filter(isObject).flatMap(Object.keys))];

interface TableOptions {
  /** Whether the table has all keys. By default, the result is a partial value. */
  readonly isWhole?: boolean;
  /** The conversion of the cells, if the caller has chosen one. */
  readonly images?: Conversion;
}

/** Converts a table to a function whose values are a column, or else the rows. */
export const convertTable = (
  table: Table,
  column: readonly string[],
  shape: Shape,
  options: TableOptions = {},
): Conversion | undefined => {
  const [name] = column;
  const cells = name === undefined ? table.contents : table.contents.filter(isObject).map((row) => row[name]);
  const keys = convert(table.keys, shape.key ? { ...shape.key, none: undefined } : { ...shape, ...NUMBER });
  const { isWhole = false, images = convert(cells, shape.item) } = options;
  if (keys === undefined || images === undefined) return undefined;
  const cell = member("row", column);
  const [parameter, key] =
    table.keyColumn === undefined ? ["[key, row]", "key"] : ["row", member("row", [table.keyColumn])];
  const filter = cells.includes(undefined) ? `.filter((${parameter}) => ${cell} !== undefined)` : "";
  const code: Code = (value, use) => {
    const pair = `[${keys.code(key, use)}, ${images.code(cell, use)}]`;
    const pairs = table.rows(value) + (pair === parameter ? "" : `${filter}.map((${parameter}) => ${pair})`);
    return `(${value} && ${isWhole ? `new Map(${pairs})` : `{ "#at": ${pairs} }`})`;
  };
  const isUnchanged = isWhole && keys.code === identity && images.code === identity;
  return combine(isUnchanged ? identity : code, [keys, images]);
};

const NUMBER = { kind: "atom", types: ["number"], atoms: [], sets: new Map(), none: undefined } as const;

const convertRows = (arrays: readonly (readonly unknown[])[], shape: Shape): Conversion | undefined => {
  const table = asTable(arrays, shape.key);
  if (table === undefined) return undefined;
  if (shape.item?.kind !== "record")
    return table.columns.length === 1 ? convertTable(table, table.columns, shape) : undefined;
  const conversion = convertTable(table, [], shape);
  return (
    conversion && { ...conversion, omitted: conversion.omitted.filter(([name]) => name !== table.keyColumn) }
  );
};

/** An object may list only the keys that changed, or those with other than a default value. */
const convertTables = (objects: readonly JsonObject[], shape: Shape): Conversion | undefined => {
  const hasPositions = shape.kind === "list" && objects.flatMap(Object.keys).every(isInteger);
  const table = shape.kind === "function" || hasPositions ? asTable(objects, shape.key) : undefined;
  const [size = 0, ...otherSizes] = new Set(objects.map((object) => Object.keys(object).length));
  const known = new Set([...(shape.key?.sets.values() ?? [])].flat().map(String));
  const isKnown = table?.keys.every((key) => known.has(String(key))) === true;
  const isWhole = otherSizes.length === 0 && (isKnown ? size === known.size : size > 1);
  return table && convertTable(table, [], shape, { isWhole });
};

/** Converts numbers to the size of a collection, and tables of numbers to the sizes of a function's values. */
export const convertSizes = (values: readonly unknown[], shape: Shape): Conversion | undefined => {
  if (!["set", "list", "function"].includes(shape.kind)) return undefined;
  if (!values.every(isInteger)) {
    const table =
      shape.kind === "function" && values.every(isObject) ? asTable(values, shape.key) : undefined;
    const images = table && shape.item && convertSizes(table.contents, shape.item);
    return table && images && convertTable(table, [], shape, { images });
  }
  const number = convert(values, { ...shape, ...NUMBER });
  return number && { ...number, code: (count, use) => `${use("size")}(${number.code(count, use)})` };
};

const convertRecords = (objects: readonly JsonObject[], shape: Shape): Conversion | undefined => {
  const names = fieldsIn(objects);
  const pairs = pairNames(names.slice(0, MAX_NAMES), [...shape.fields.keys()], (name, part) => {
    const score = fieldSimilarity(name, part);
    const areSingleWords = stemsOf(name).length === 1 && stemsOf(part).length === 1;
    return score >= (areSingleWords ? 0.65 : 0.9) ? score : 0;
  });
  const matches = [...pairs].flatMap(([name, part]) => {
    const values = objects.map((object) => object[name]);
    const inner = convert(values, shape.fields.get(part));
    return inner ? [{ ...inner, name, part, omitted: inner.omitted.map((path) => [name, ...path]) }] : [];
  });
  if (matches.length === 0) return undefined;
  const isUnchanged =
    matches.length === names.length &&
    matches.length === shape.fields.size &&
    objects.every((object) => Object.keys(object).length === names.length) &&
    matches.every(({ name, part, code }) => name === part && code === identity);
  const toRecord: Code = (object, use) => {
    const fields = objectCode(
      matches.map(({ name, part, code }) => [part, code(member(object, [name]), use)]),
    );
    return `(${object} && ${use("withFields")}(${fields}))`;
  };
  const conversion = combine(isUnchanged ? identity : toRecord, matches);
  const omitted = names.filter((name) => !matches.some((match) => match.name === name)).map((name) => [name]);
  return { ...conversion, omitted: [...conversion.omitted, ...omitted] };
};

/** Specs often put an m before the fields of a message, as in `mterm`. */
export const fieldSimilarity = (logged: string, specified: string): number =>
  Math.max(
    similarity(stemsOf(logged), stemsOf(specified)),
    specified.length > 3 && specified.startsWith("m")
      ? 0.98 * similarity(stemsOf(logged), stemsOf(specified.slice(1)))
      : 0,
  );
