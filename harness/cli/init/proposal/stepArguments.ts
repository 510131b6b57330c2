import { pairNames } from "../../../common/words.ts";
import { after, asLists, convert, fieldSimilarity, type IdSource } from "./conversion.ts";
import { groupOf, isInputName, isLoggerField, nameOf, overlap, valuesIn, type Field } from "./fields.ts";
import { isActorName, scoreField, SUPPORTED, type Source } from "./fieldScore.ts";
import type { Entry } from "./readings.ts";
import type { Action, Shape } from "./specOutline.ts";

/** A field that gives an argument, or one field of an argument that is a record. */
export interface Argument extends Source {
  readonly parameter: string;
  readonly part?: string;
  readonly shape: Shape;
  /** Set if the field is only a candidate, so that the user must choose. */
  readonly isOpen?: boolean;
}

/** Matches the fields of some records with the parameters of an action. `ids` are those that occur elsewhere in the log. */
export const matchArguments = (
  action: Action,
  entries: readonly Entry[],
  allFields: readonly Field[],
  ids: readonly IdSource[],
): readonly Argument[] => {
  // Rust's tracing logs the innermost span twice.
  const repeats = (field: Field, other: Field): boolean =>
    nameOf(field) === nameOf(other) &&
    field.path[0] === "spans" &&
    entries.every((entry) => field.values.get(entry) === other.values.get(entry));
  const fields = allFields
    .filter((field) => groupOf(field) !== "state" && entries.some((entry) => field.values.has(entry)))
    .filter((field, index, all) => !all.slice(0, index).some((other) => repeats(field, other)));
  const whole = assign(
    [...action.parameters].flatMap(([parameter, shape]) =>
      fields
        .flatMap((field) => scoreField(field, valuesIn(field, entries), [parameter, shape], ids) ?? [])
        .map((source) => ({ ...source, parameter, shape })),
    ),
  );
  const lists = whole.some(({ score }) => score >= SUPPORTED)
    ? []
    : fields.map((field) => matchList(action, field, entries)).filter((args) => args.length > 0);
  if (lists.length > 0)
    return lists.flat().map((arg) => ({ ...arg, isOpen: lists.length > 1 || arg.isOpen === true }));
  const unused = fields.filter(
    (field) => !isLoggerField(field) && !whole.some((arg) => overlap(arg.field, field)),
  );
  return [...action.parameters].flatMap(([parameter, shape]) => {
    const args = whole.filter((arg) => arg.parameter === parameter);
    return args.length > 0 || shape.kind !== "record" ? args : matchParts(parameter, shape, unused, entries);
  });
};

/** Selects each candidate that is better than all others for its field and its parameter, and leaves the rest open. */
const assign = (candidates: readonly Argument[]): readonly Argument[] => {
  const compete = (first: Argument, second: Argument): boolean =>
    first.parameter === second.parameter || first.field === second.field;
  const beats = (arg: Argument, other: Argument): boolean =>
    arg === other || !compete(arg, other) || arg.score > other.score;
  const sure = candidates.find(
    (arg) =>
      arg.score >= SUPPORTED && !arg.conversion.isForeign && candidates.every((other) => beats(arg, other)),
  );
  return sure === undefined
    ? candidates
        .map((arg) => ({ ...arg, isOpen: true }))
        .toSorted((first, second) => second.score - first.score)
    : [sure, ...assign(candidates.filter((arg) => !compete(arg, sure) && !overlap(arg.field, sure.field)))];
};

/** A list such as `args` gives the arguments in the order of the parameters, if it has one value for each. */
const matchList = ({ parameters }: Action, field: Field, entries: readonly Entry[]): readonly Argument[] => {
  const lists = asLists(valuesIn(field, entries));
  if (lists === undefined) return [];
  const isNamed = isInputName(nameOf(field));
  const args = [...parameters].flatMap(([parameter, shape], index) => {
    const values = lists.items.map((list) => list[index]);
    const conversion = after((list, use) => `${lists.code(list, use)}?.[${index}]`, convert(values, shape));
    return conversion ? [{ parameter, shape, field, conversion, score: SUPPORTED }] : [];
  });
  const fits = args.length === parameters.size && lists.items.every(({ length }) => length === args.length);
  return isNamed || fits
    ? args.map((arg) => ({ ...arg, isOpen: !isNamed || !fits || arg.conversion.isForeign }))
    : [];
};

/** The fields of a message may be next to the other fields of the record. */
const matchParts = (
  parameter: string,
  record: Shape,
  fields: readonly Field[],
  entries: readonly Entry[],
): readonly Argument[] => {
  const pairs = pairNames(fields, [...record.fields.keys()], (field, part) => {
    const score = fieldSimilarity(nameOf(field), part);
    return score > (isActorName(nameOf(field)) ? 0.65 : 0.94) ? score : 0;
  });
  return [...pairs].flatMap(([field, part]) => {
    const shape = record.fields.get(part);
    const conversion = convert(valuesIn(field, entries), shape);
    if (shape === undefined || conversion === undefined) return [];
    return { parameter, part, shape, field, conversion, score: SUPPORTED, isOpen: conversion.isForeign };
  });
};
