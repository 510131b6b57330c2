import { isObject } from "../../../../traces/format/jsonValue.ts";
import { member, objectCode, type Use } from "./code.ts";
import { convert, fieldSimilarity, type Conversion, type IdSource } from "./conversion.ts";
import { groupOf, isAtom, isLoggerField, nameOf, overlap, valuesIn, type Field } from "./fields.ts";
import { holdSameIds, type Shape } from "./specOutline.ts";
import type { Step } from "./steps.ts";
import { bestMatches, hasWordOf, SAME_NAME, similarity, stemsOf } from "./words.ts";

/** A field that gives an argument, or one field of an argument that is a record. */
export interface Argument {
  readonly parameter: string;
  readonly part?: string;
  readonly shape: Shape;
  readonly field: Field;
  readonly conversion: Conversion;
  readonly score: number;
}

export interface ArgumentContext {
  /** The fields that neither name the step nor have the name of a variable. */
  readonly fields: readonly Field[];
  readonly steps: readonly Step[];
  /** The ids that occur in the logged state. */
  readonly ids: readonly IdSource[];
}

/** From this score on, a name or the values support a match. Below it, only the type fits. */
export const SUPPORTED = 0.6;

export const isActorName =
  hasWordOf(`node server worker peer replica process proc thread client member actor self agent
  participant user owner from to source destination sender receiver target who by subject`);

const isSecondParty = hasWordOf("to peer destination dest dst target receiver recipient other remote");

/** `client_id` and `client.id` both give `client`. */
const wordsOf = ({ path }: Field): readonly string[] =>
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
): Pick<Argument, "conversion" | "score"> | undefined => {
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
  const bySet = Math.max(0, ...[...shape.sets.keys()].map((set) => similarity(words, stemsOf(set))));
  const known = new Set(
    ids.filter((source) => holdSameIds(source.shape, shape)).flatMap((source) => source.values),
  );
  const texts = [...new Set(values)].filter((value) => typeof value === "string");
  const byValues = Math.max(
    conversion.recognized,
    texts.filter((text) => known.has(text)).length / (texts.length || 1),
  );
  const isInitial = name.length === 1 && words.some((word) => word.startsWith(name.toLowerCase()));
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
  if (isLoggerField(field) || conversion.isForeign || !values.every(isAtom)) return undefined;
  // Only the type is left. A string must be an id that the cfg may lack.
  const isActor = field.path.some(isActorName) || nameOf(field) === "id";
  const isPlausible =
    shape.sets.size > 0 || (shape.types.length > 0 && (texts.length === 0 || shape.types.includes("number")));
  const isRepeated = new Set(field.values.values()).size < 0.8 * field.values.size;
  return isPlausible && (isActor || isInitial || isRepeated)
    ? {
        conversion,
        score:
          0.1 + (isActor && texts.length > 0 ? 0.2 : 0) + (isInitial ? 0.2 : 0) + (isRepeated ? 0.05 : 0),
      }
    : undefined;
};

/** Matches the fields of a step with the parameters of its actions. */
export const matchArguments = (step: Step, context: ArgumentContext): readonly Argument[] => {
  const parameters = [...new Map(step.actions.flatMap((action) => [...action.parameters]))];
  const ranked = context.fields
    .filter(
      (field) => groupOf(field) !== "state" && valuesIn(field, step.entries).length > step.entries.length / 2,
    )
    .toSorted((first, second) => rank(first, context) - rank(second, context));
  // If the sender of a message is always the node that logs it, both fields are one argument.
  const repeats = (field: Field, other: Field): boolean =>
    step.entries.length > 2 &&
    !parameters.some(([name]) => name === nameOf(field)) &&
    step.entries.every(
      (entry) =>
        typeof field.values.get(entry) === "string" && field.values.get(entry) === other.values.get(entry),
    );
  const fields = ranked.filter(
    (field, index) => !ranked.slice(0, index).some((other) => repeats(field, other)),
  );
  // Among equal scores, the acting node becomes the parameter at which the step changes most.
  const ordered = parameters.toSorted(
    ([first], [second]) => countChanges(step, second) - countChanges(step, first),
  );
  const candidates = ordered.flatMap(([parameter, shape]) =>
    fields.flatMap((field) => {
      const scored = scoreField(field, valuesIn(field, step.entries), [parameter, shape], context.ids);
      const isId = shape.sets.size > 0 || countChanges(step, parameter) > 0;
      const isUsable =
        scored !== undefined &&
        (scored.score >= SUPPORTED ||
          (isId && field.path.some(isActorName)) ||
          followsParameter(field, shape, context));
      return isUsable ? [{ left: field, right: parameter, parameter, shape, field, ...scored }] : [];
    }),
  );
  // The receiver in a message may also be an argument of its own, so nested fields do not exclude each other.
  const whole: readonly Argument[] = bestMatches(candidates);
  const unused = fields.filter(
    (field) => !isLoggerField(field) && !whole.some((match) => overlap(match.field, field)),
  );
  const records = parameters.filter(
    ([name, { kind }]) => kind === "record" && !whole.some(({ parameter }) => parameter === name),
  );
  const position = ({ parameter }: Argument): number => parameters.findIndex(([name]) => name === parameter);
  return [...whole, ...matchParts(records, unused, step)].toSorted(
    (first, second) => position(first) - position(second),
  );
};

/** Without other support, a field is an argument only if exactly those steps have it that have such a parameter. */
const followsParameter = (field: Field, shape: Shape, { steps }: ArgumentContext): boolean => {
  const withField = steps.filter(({ entries }) => valuesIn(field, entries).length > 0);
  const count = withField.reduce((sum, { entries }) => sum + valuesIn(field, entries).length, 0);
  const hasSuchParameter = ({ actions }: Step): boolean =>
    actions.some(({ parameters }) =>
      [...parameters.values()].some(
        (other) =>
          holdSameIds(other, shape) || (other.types.join() === shape.types.join() && shape.sets.size === 0),
      ),
    );
  return count === field.values.size && withField.every(hasSuchParameter);
};

/** If nothing else decides, the node that acts comes first: the one that most records name. */
const rank = (field: Field, { steps }: ArgumentContext): number =>
  (field.path.some(isSecondParty) ? steps.length : 0) -
  steps.filter(({ entries }) => valuesIn(field, entries).length > 0).length;

/** Returns the number of variables that a step changes at this parameter. */
const countChanges = ({ actions }: Step, parameter: string): number =>
  actions.flatMap(({ writes }) => [...writes.values()]).filter((keys) => keys.includes(parameter)).length;

/** The fields of a message may be next to the other fields of the record. */
const matchParts = (
  records: readonly (readonly [string, Shape])[],
  fields: readonly Field[],
  step: Step,
): readonly Argument[] =>
  bestMatches(
    records.flatMap(([parameter, record]) =>
      [...record.fields].flatMap(([part, shape]) =>
        fields.flatMap((field) => {
          const isParty = isSecondParty(nameOf(field)) && isSecondParty(part.replace(/^m(?=dest|to$)/, ""));
          const score = 0.9 * Math.max(fieldSimilarity(nameOf(field), part), isParty ? 0.65 : 0);
          const conversion =
            score > 0.85 || (score > 0.58 && isActorName(nameOf(field)))
              ? convert(valuesIn(field, step.entries), shape)
              : undefined;
          return conversion
            ? [{ left: field, right: shape, parameter, part, shape, field, conversion, score }]
            : [];
        }),
      ),
    ),
  );

/** Returns the arguments with two of them exchanged, if the names and types fit that equally well. */
export const exchangeTied = (args: readonly Argument[]): readonly Argument[] | undefined => {
  const isTied = (first: Argument, second: Argument): boolean =>
    first !== second &&
    first.part === undefined &&
    second.part === undefined &&
    (holdSameIds(first.shape, second.shape) ||
      (first.score < SUPPORTED &&
        second.score < SUPPORTED &&
        first.shape.types.join() === second.shape.types.join())) &&
    [first, second].every(
      ({ field, parameter }) => similarity(wordsOf(field), stemsOf(parameter)) < SUPPORTED,
    );
  const first = args.find((arg) => args.some((other) => isTied(arg, other)));
  const second = args.find((other) => first !== undefined && isTied(first, other));
  if (first === undefined || second === undefined) return undefined;
  return args.map((arg) => {
    const other = arg === first ? second : arg === second ? first : arg;
    return { ...other, parameter: arg.parameter };
  });
};

/** Gives a step that the sample lacks the fields that other steps have for the same parameters. */
export const borrowArguments = ({ actions }: Step, known: readonly Argument[]): readonly Argument[] =>
  actions
    .flatMap(({ parameters }) => [...parameters])
    .flatMap(
      ([parameter, shape]) =>
        known.find(
          (arg) => arg.parameter === parameter && arg.part === undefined && holdSameIds(arg.shape, shape),
        ) ?? [],
    );

export const argumentsCode = (args: readonly Argument[], use: Use): string =>
  objectCode(
    [...new Set(args.map(({ parameter }) => parameter))].map((name) => {
      const parts = args
        .filter(({ parameter }) => parameter === name)
        .map(
          ({ part = "", field, conversion }) =>
            [part, conversion.code(member("fields", field.path), use)] as const,
        );
      const [[part, code] = ["", ""]] = parts;
      return [name, part === "" ? code : `${use("withFields")}(${objectCode(parts)})`];
    }),
  );
