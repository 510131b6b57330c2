import { member, objectCode, type Use } from "./code.ts";
import { convert, fieldSimilarity, type Conversion, type IdSource } from "./conversion.ts";
import { groupOf, isLoggerField, nameOf, overlap, valuesIn, type Field } from "./fields.ts";
import { holdSameIds, type Shape } from "./specOutline.ts";
import { isActorName, scoreField, SUPPORTED, wordsOf } from "./fieldScore.ts";
import type { Step } from "./stepNames.ts";
import { bestMatches, hasWordOf, similarity, stemsOf } from "./words.ts";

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

const isSecondParty = hasWordOf("to peer destination dest dst target receiver recipient other remote");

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
      if (!isUsable) return [];
      const isUnlikely =
        scored.score < SUPPORTED && parameter === ordered[0]?.[0] && field.path.some(isSecondParty);
      return [
        {
          left: field,
          right: parameter,
          parameter,
          shape,
          field,
          ...scored,
          ...(isUnlikely && { score: 0.1 }),
        },
      ];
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
  // Records that are no steps often name a node too.
  const isId = (shape.item ?? shape).sets.size > 0;
  return (isId || count === field.values.size) && withField.every(hasSuchParameter);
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
