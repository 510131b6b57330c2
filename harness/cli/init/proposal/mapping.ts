import type { LogRecord } from "../../../../traces/logs/logRecords.ts";
import type { Conversion, IdSource } from "./conversion.ts";
import { overlap, valuesIn, type Field } from "./fields.ts";
import { findReadings } from "./readings.ts";
import { findRunKeys } from "./runKey.ts";
import { holdSameIds, type Shape, type SpecOutline } from "./specOutline.ts";
import { findStateCandidates, selectState, type StateMapping } from "./state.ts";
import { borrowArguments, exchangeTied, matchArguments, type Argument } from "./stepArguments.ts";
import { scoreField, SUPPORTED } from "./fieldScore.ts";
import type { Step } from "./stepNames.ts";
import { findSteps, type Steps } from "./steps.ts";
import { SAME_NAME, similarity, stemsOf } from "./words.ts";

export interface MappedStep extends Step {
  readonly args: readonly Argument[];
  /** The other assignment of the same fields to the parameters, if names and types do not decide. */
  readonly tiedArgs: readonly Argument[] | undefined;
}

export interface MappedState extends StateMapping {
  /** For the value at one key: the fields that give the key. The first that a record has counts. */
  readonly keyFields: readonly KeyField[];
  /** Other fields that fit the key equally well. */
  readonly tiedKeyFields?: readonly KeyField[] | undefined;
}

export interface KeyField {
  readonly field: Field;
  readonly conversion: Conversion;
}

/** How the records of a log become events. Only names and types decide it, never a verdict. */
export interface Mapping extends Omit<Steps, "steps" | "blanks"> {
  readonly outline: SpecOutline;
  readonly steps: readonly MappedStep[];
  /** The rows of the table that are commented out, for the user to complete. */
  readonly blanks: readonly Pick<MappedStep, "name" | "args">[];
  readonly state: readonly MappedState[];
  readonly runKey: Field | undefined;
  /** The other possible keys of runs, with undefined for "one run". */
  readonly tiedRunKeys: readonly (Field | undefined)[];
}

/** Returns undefined if no record resembles a step. */
export const mapLog = (records: readonly LogRecord[], outline: SpecOutline): Mapping | undefined => {
  const found = findSteps(findReadings(records, vocabularyOf(outline)), outline);
  if (found === undefined) return undefined;
  const { nameField, reading } = found;
  const foundBlanks = found.blanks();
  const entries = (found.steps.length > 0 ? found.steps : foundBlanks).flatMap((step) => step.entries);
  const fields = found.fields.filter((field) => field !== nameField && field.path.join() !== reading.order);
  const without = (used: readonly { readonly field: Field }[]): readonly Field[] =>
    fields.filter((field) => !used.some((other) => overlap(other.field, field)));
  // A variable's own name is stronger evidence than a parameter, and a parameter stronger than a similar name.
  const candidates = findStateCandidates(fields, entries, outline);
  const named = selectState(candidates.filter(({ score }) => score >= SAME_NAME));
  const ids = named.flatMap(({ conversion }) => conversion.ids);
  const matchAll = (free: readonly Field[], known: readonly IdSource[]): readonly (readonly Argument[])[] =>
    found.steps.map((step) => matchArguments(step, { fields: free, steps: found.steps, ids: known }));
  const supported = matchAll(without(named), ids)
    .flat()
    .filter(({ score }) => score >= SUPPORTED);
  const free = without(supported);
  const state = selectState(
    candidates.filter(({ field }) => free.includes(field)),
    named,
  );
  const allIds = [...state, ...supported].flatMap(({ conversion }) => conversion.ids);
  const args = matchAll(without(state), allIds);
  const steps = found.steps.map((step, index): MappedStep => {
    const own = step.entries.length === 0 ? borrowArguments(step, args.flat()) : (args[index] ?? []);
    return { ...step, args: own, tiedArgs: step.entries.length === 0 ? undefined : exchangeTied(own) };
  });
  const withKeys = state.flatMap((mapping): readonly MappedState[] => {
    if (mapping.key === undefined) return [{ ...mapping, keyFields: [] }];
    const [keyFields, tiedKeyFields] = findKeyFields(mapping, mapping.key, steps, {
      fields: without(state),
      ids: allIds,
    });
    return keyFields === undefined ? [] : [{ ...mapping, keyFields, tiedKeyFields }];
  });
  const keyed = withKeys.flatMap((mapping) => withSharedKey(mapping, withKeys));
  const used = [...state, ...args.flat(), ...keyed.flatMap(({ keyFields }) => keyFields)];
  const nodeFields = args
    .flat()
    .filter(({ shape }) => shape.sets.size > 0)
    .map(({ field }) => field);
  const [runKey, ...tiedRunKeys] = findRunKeys(without(used), entries, outline, [...new Set(nodeFields)]);
  const blanks = foundBlanks.map((blank) => ({
    name: blank.name,
    args: matchArguments(
      { ...blank, actions: blank.actions.slice(0, 1) },
      { fields: without(state), steps: [], ids: allIds },
    ),
  }));
  return { ...found, outline, steps, blanks, state: keyed, runKey, tiedRunKeys };
};

/**
 * Finds the field that says whose value a record shows: one that all such records have, or else the argument at which
 * each action changes the variable. Returns nothing unless every such record has one, and a second
 * result if there is a choice.
 */
const findKeyFields = (
  { field: valueField, variable }: StateMapping,
  key: Shape,
  steps: readonly MappedStep[],
  { fields, ids }: { readonly fields: readonly Field[]; readonly ids: readonly IdSource[] },
): readonly (readonly KeyField[])[] => {
  const choices = steps
    .map((step) => ({ step, entries: step.entries.filter((entry) => valueField.values.has(entry)) }))
    .filter(({ entries }) => entries.length > 0)
    .map(({ step, entries }) => {
      const isChanged = ({ parameter }: Argument): boolean =>
        step.actions.some(({ writes }) => writes.get(variable)?.includes(parameter));
      const args = step.args
        .filter(({ shape }) => holdSameIds(shape, key))
        .toSorted((first, second) => Number(isChanged(second)) - Number(isChanged(first)));
      const others = fields
        .filter((field) => valuesIn(field, entries).length === entries.length)
        .flatMap((field) => {
          const scored = scoreField(field, valuesIn(field, entries), ["", key], ids);
          return scored !== undefined && scored.score >= 0.3 ? [{ field, ...scored }] : [];
        })
        .toSorted((first, second) => second.score - first.score);
      return [...args, ...others];
    });
  if (choices.some((options) => options.length === 0)) return [];
  const common = (choices[0] ?? []).filter(
    (option, index, options) =>
      options.findIndex(({ field }) => field === option.field) === index &&
      choices.every((others) => others.some(({ field }) => field === option.field)),
  );
  if (common.length > 0) return common.slice(0, 2).map((option) => [option]);
  const preferred = new Map(
    choices.flatMap((options) => options.slice(0, 1)).map((option) => [option.field, option]),
  );
  // A field that fewer steps have comes first, so that a more common one does not hide it.
  return [
    [...preferred.values()].toSorted((first, second) => first.field.values.size - second.field.values.size),
  ];
};

/** An event has one value for each variable, so a field of it is left out unless it has the key of the first. */
const withSharedKey = (mapping: MappedState, all: readonly MappedState[]): readonly MappedState[] => {
  const { keyFields, tiedKeyFields } =
    all.find(({ variable, phase }) => variable === mapping.variable && phase === mapping.phase) ?? mapping;
  const isSame =
    keyFields.length === mapping.keyFields.length &&
    keyFields.every(({ field }, index) => field === mapping.keyFields[index]?.field);
  return isSame ? [{ ...mapping, keyFields, tiedKeyFields }] : [];
};

const vocabularyOf = ({ actions, variables }: SpecOutline) => {
  const actionWords = new Set(actions.flatMap(({ name }) => stemsOf(name)));
  const shapes = [...variables.values(), ...actions.flatMap(({ parameters }) => [...parameters.values()])];
  const ids = new Set<unknown>(shapes.flatMap(({ sets, none }) => [none, ...sets.values()].flat()));
  const names = [...variables.keys()].map(stemsOf);
  return {
    isValue: (word: string, previous: string): boolean =>
      ids.has(word) ||
      (names.some((name) => similarity(stemsOf(previous), name) === 1) &&
        shapes.some(({ atoms }) => atoms.includes(word))),
    isActionWord: (word: string): boolean =>
      !ids.has(word) && stemsOf(word).length > 0 && stemsOf(word).every((part) => actionWords.has(part)),
  };
};

const withOtherKey = (variable: MappedState): MappedState =>
  variable.tiedKeyFields === undefined
    ? variable
    : { ...variable, keyFields: variable.tiedKeyFields, tiedKeyFields: variable.keyFields };

/** Lists the mappings that differ from this one in one choice that names and types left open. */
export const tiedMappings = (mapping: Mapping): readonly (readonly [choice: string, Mapping])[] => [
  ...mapping.tiedRunKeys.map(
    (runKey) =>
      [`run ${runKey?.path.join() ?? ""}`, { ...mapping, runKey, tiedRunKeys: [mapping.runKey] }] as const,
  ),
  ...(mapping.state.some(({ tiedKeyFields }) => tiedKeyFields)
    ? [["key", { ...mapping, state: mapping.state.map(withOtherKey) }] as const]
    : []),
  ...mapping.steps.flatMap((step, index) =>
    step.tiedArgs === undefined
      ? []
      : [
          [
            step.actions.map(({ name }) => name).join(" | "),
            {
              ...mapping,
              steps: mapping.steps.with(index, { ...step, args: step.tiedArgs, tiedArgs: step.args }),
            },
          ] as const,
        ],
  ),
];
