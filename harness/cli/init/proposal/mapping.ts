import { isOutcomeField } from "../../../../traces/logs/patterns/outcomeWords.ts";
import type { LogRecord } from "../../../../traces/logs/logRecords.ts";
import { hasWordOf, SAME_NAME, similarity, stemsOf } from "../../../common/words.ts";
import { member, pathText, type Use } from "./code.ts";
import { convert, type IdSource } from "./conversion.ts";
import { nameOf, overlap, valuesIn, type Field } from "./fields.ts";
import { HINTED, scoreField, SUPPORTED, type Source } from "./fieldScore.ts";
import type { Pause } from "./pause.ts";
import { findReadings } from "./readings.ts";
import { findRuns, type Runs } from "./runKey.ts";
import { holdSameIds, type SpecOutline } from "./specOutline.ts";
import { findStateCandidates, namesOnlyPart, selectState, type StateMapping } from "./state.ts";
import { matchArguments, type Argument } from "./stepArguments.ts";
import { isAttempt, type Step } from "./stepNames.ts";
import { findSteps, findUnlogged, type Steps, type Unlogged } from "./steps.ts";

export interface MappedStep extends Step {
  /** The arguments for each of the actions. */
  readonly args: readonly (readonly Argument[])[];
}

export interface MappedState extends StateMapping {
  /** For the value at one key: the fields that give the key. The first that a record has counts. */
  readonly keyFields: readonly Source[];
  /** Set if these fields are only candidates. */
  readonly isKeyOpen?: true;
}

/** How the records of a log become events. Only names and types decide it, never a verdict. */
export interface Mapping extends Omit<Steps, "steps">, Runs, Unlogged {
  readonly outline: SpecOutline;
  readonly steps: readonly MappedStep[];
  readonly state: readonly MappedState[];
}

export const sourceCode = ({ field, conversion }: Source, use: Use = String): string =>
  conversion.code(member("fields", field.path), use);

export const idsOf = (sources: readonly Source[]): readonly IdSource[] =>
  sources.flatMap(({ conversion }) => conversion.ids);

export const sureArguments = ({ args, isOpen }: MappedStep): readonly Argument[] =>
  isOpen ? [] : args.flat().filter((arg) => !arg.isOpen);

/** The number of actions for which an open row has an answer to copy. */
const MAX_CANDIDATES = 3;

/** Returns undefined if no record resembles a step. */
export const mapLog = async (
  records: readonly LogRecord[],
  outline: SpecOutline,
  pause: Pause,
): Promise<Mapping | undefined> => {
  const found = await findSteps(findReadings(records), outline, pause);
  if (found === undefined) return undefined;
  const { nameField, reading } = found;
  const entries = found.steps.flatMap((step) => step.entries);
  const fields = found.fields.filter((field) => field !== nameField && field.path.join() !== reading.order);
  const without = (used: readonly Source[]): readonly Field[] =>
    fields.filter((field) => !used.some((other) => overlap(other.field, field)));
  const matchAll = (free: readonly Field[], ids: readonly IdSource[]): readonly MappedStep[] =>
    found.steps.map((step) => ({
      ...step,
      args: step.actions
        .slice(0, MAX_CANDIDATES)
        .map((action) => matchArguments(action, step.entries, free, ids)),
    }));
  // A variable's own name is stronger evidence than a parameter, and a parameter stronger than a similar name.
  const allCandidates = findStateCandidates(fields, entries, outline);
  await pause();
  const hasSameName = ({ score }: StateMapping): boolean => score >= SAME_NAME;
  const own = selectState(allCandidates.filter((state) => hasSameName(state) && !namesOnlyPart(state)));
  const rivals = allCandidates.some(namesOnlyPart) ? matchAll(without(own), idsOf(own)) : [];
  const candidates = allCandidates.flatMap((state) => yieldToArguments(state, rivals));
  await pause();
  const named = selectState(candidates.filter(hasSameName));
  const supported = matchAll(without(named), idsOf(named))
    .flatMap(({ args }) => args.flat())
    .filter(({ score, isOpen }) => score > SUPPORTED || (score === SUPPORTED && !isOpen));
  await pause();
  const free = without(supported);
  const remaining = candidates.filter(({ field }) => free.includes(field));
  const variables = selectState([...remaining, ...findOutcomes(found, outline)], named);
  const ids = idsOf([...variables, ...supported]);
  const matched = matchAll(without(variables.filter(({ isSure }) => isSure)), ids);
  const state = variables
    .flatMap((variable) => withKey(variable, matched, without(variables), ids))
    .filter(hasSharedKey);
  const args = matched.flatMap((step) => step.args.flat()).filter(({ score }) => score >= HINTED);
  const unused = without([...variables, ...args, ...state.flatMap(({ keyFields }) => keyFields)]);
  const steps = matched.map((step) => openIfFailed(step, unused));
  const sureSteps = steps.filter(({ isOpen }) => !isOpen);
  const runs = findRuns(unused, sureSteps.length > 0 ? sureSteps : steps, outline);
  const logged = steps.flatMap(({ actions }) => actions);
  return { ...found, ...runs, ...findUnlogged(logged, outline), outline, steps, state };
};

/**
 * A record's field is often named after what it holds, as in `[parcel |-> p]`, so its name says little about when it
 * has that value. A parameter that the name also supports takes the field. If only the values do, the user is asked.
 */
const yieldToArguments = (state: StateMapping, steps: readonly MappedStep[]): StateMapping | [] => {
  const rivals = namesOnlyPart(state)
    ? steps.flatMap(({ args }) => args.flat()).filter(({ field }) => field === state.field)
    : [];
  if (rivals.some(({ score }) => score > SUPPORTED)) return [];
  return rivals.some(({ score }) => score === SUPPORTED) ? { ...state, isSure: false } : state;
};

/**
 * The name of a step may also be the new value of a variable. That tells more than the action does if the variable has
 * values, apart from an initial one, after which no action is named.
 */
const findOutcomes = (
  { nameField: field, steps }: Steps,
  { variables, actions }: SpecOutline,
): readonly StateMapping[] =>
  [...variables].flatMap(([variable, whole]) => {
    const shape = (whole.key && whole.item) ?? whole;
    const names = steps.map(({ name }) => name);
    const conversion = convert(names, shape);
    const unnamed = shape.atoms.filter((atom) =>
      actions.every(({ name }) => similarity(stemsOf(String(atom)), stemsOf(name)) < 0.5),
    );
    return field && conversion?.recognized === 1 && unnamed.length > 1
      ? [{ variable, key: whole.key, shape, field, conversion, phase: "state", score: 0, isSure: false }]
      : [];
  });

const isResultName = hasWordOf("ok success result outcome decision");
const isPhaseName = hasWordOf("status phase stage");
const isFailureName = hasWordOf("fail error deny refuse reject abort cancel timeout retry crash");

/** A result counts whatever its value, because a sample often has only successful steps. */
const mayDeny = (name: string, value: unknown): boolean => {
  if (isResultName(name) || (typeof value === "string" && isFailureName(value))) return true;
  return isPhaseName(name)
    ? value === false || (typeof value === "string" && isAttempt(value))
    : isOutcomeField(name) && Boolean(value);
};

/** A field such as `ok: false` may say that the step did not happen. */
const openIfFailed = (step: MappedStep, unused: readonly Field[]): MappedStep => {
  const denial = unused.find((field) =>
    valuesIn(field, step.entries).some((value) => mayDeny(nameOf(field), value)),
  );
  if (denial === undefined || step.actions.every(({ name }) => isFailureName(name))) return step;
  const doubt = `${pathText(denial.path)} may deny the step; if so, test it in isStep`;
  return { ...step, isOpen: true, doubt };
};

/**
 * Finds the field that says whose value a record shows: the only one that all such records have, or else the argument at
 * which the actions change the variable. Returns nothing unless every such record has a candidate.
 */
const withKey = (
  state: StateMapping,
  steps: readonly MappedStep[],
  fields: readonly Field[],
  ids: readonly IdSource[],
): MappedState | [] => {
  const { key, variable } = state;
  if (key === undefined) return { ...state, keyFields: [] };
  const isSure = ({ score, conversion }: Source): boolean => score >= SUPPORTED && !conversion.isForeign;
  const choices = steps.flatMap((step) => {
    const entries = step.entries.filter((entry) => state.field.values.has(entry));
    const taken = step.args[0]?.filter(({ isOpen }) => !isOpen) ?? [];
    const args = taken.filter(({ shape }) => holdSameIds(shape, key));
    const others = fields
      .filter((field) => !taken.some((arg) => arg.field === field))
      .filter(({ values }) => entries.every((entry) => values.has(entry)))
      .flatMap((field) => scoreField(field, valuesIn(field, entries), ["", key], ids) ?? []);
    const likely = [...args, ...others.filter(isSure)];
    const changed = args.filter(({ parameter }) =>
      step.actions[0]?.writes.get(variable)?.includes(parameter),
    );
    return entries.length === 0 ? [] : [{ likely, changed, all: likely.length > 0 ? likely : others }];
  });
  if (choices.some(({ all }) => all.length === 0)) return [];
  const isIn = (sources: readonly Source[], source: Source): boolean =>
    sources.some((other) => sourceCode(other) === sourceCode(source));
  // A field that fewer steps have comes first, so that a more common one does not hide it.
  const keyFields = [
    ...new Map(choices.flatMap(({ all }) => all).map((source) => [sourceCode(source), source])).values(),
  ].toSorted((first, second) => first.field.values.size - second.field.values.size);
  if (choices.every(({ likely }) => likely.length === 1)) return { ...state, keyFields };
  const common = keyFields.filter((source) =>
    choices.every(({ likely, changed }) => isIn(changed.length > 0 ? changed : likely, source)),
  );
  return common.length === 1 ? { ...state, keyFields: common } : { ...state, keyFields, isKeyOpen: true };
};

/** An event has one value for each variable, so a field of it is left out unless it has the key of the first. */
const hasSharedKey = (state: MappedState, _: number, all: readonly MappedState[]): boolean => {
  const keyOf = ({ keyFields, isKeyOpen }: MappedState): string =>
    [isKeyOpen, ...keyFields.map((key) => sourceCode(key))].join();
  const first = all.find(({ variable, phase }) => variable === state.variable && phase === state.phase);
  return keyOf(state) === keyOf(first ?? state);
};
