import { isPicked, pickText, withPickLog } from "../../evaluator/pickLog.ts";
import { containsUnlistedSet, createValueReader, type EncodedValue } from "../../evaluator/values.ts";
import { isUsed, type ActionArgument, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { leavesForDrivers, unfoldLeaves } from "../../spec/actions/actionNames.ts";
import {
  commonPicksOf,
  hasArgument,
  pickNamesOf,
  pickSymbolsOf,
  splitAtPicks,
} from "../../spec/actions/branchPicks.ts";
import type { PickSymbol } from "../../spec/actions/pickSymbols.ts";
import { printExpression } from "../../spec/syntax/printExpression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import { furtherChoiceName, isFurtherChoice } from "../furtherChoices.ts";
import { createLabel, zipNames, type GraphLabel } from "../graph/stateGraph.ts";

// An instance of a disjunct of Next has a value for each of its constant arguments. Every instance is a label,
// even if it is never enabled.

export interface Disjunct {
  /** The action as Next calls it. */
  readonly call: ActionOccurrence;
  /** The same action, with its internal choices as additional arguments. */
  readonly occurrence: ActionOccurrence;
  /** Set if it has further choices: the same action with those too, after the arguments of `occurrence`. */
  readonly extended?: ExtendedAction | undefined;
}

interface ExtendedAction extends ActionOccurrence {
  /** The symbols of all its choices. */
  readonly symbols: readonly PickSymbol[];
  /**
   * The number of further choices that are outside any alternative. They come first. Only these influence a
   * simulation, so that its seeds and counts stay as released.
   */
  readonly commonCount: number;
}

/** Returns the form of the action whose branches a simulation counts. */
export const coveredAction = ({ call, occurrence, extended }: Disjunct): ActionOccurrence =>
  (extended?.commonCount ?? 0) > 0 ? call : occurrence;

export const disjunctsOf = (spec: LoadedSpec): readonly Disjunct[] => {
  if (spec.modules.quint !== undefined) return quintDisjuncts(spec);
  // Unfolding into the actions also exposes their internal choices.
  const unfolded = leavesForDrivers({ ...spec, shape: unfoldLeaves(spec, "innermost") });
  return leavesForDrivers(spec).map((call, index) => {
    const candidate = unfolded[index];
    const hasChoices = candidate?.name === call.name && candidate.args.length > call.args.length;
    const occurrence = hasChoices ? candidate : call;
    return { call, occurrence, extended: withFurtherChoices(call, occurrence, spec) };
  });
};

const withFurtherChoices = (
  call: ActionOccurrence,
  occurrence: ActionOccurrence,
  spec: LoadedSpec,
): ExtendedAction | undefined => {
  const isFurther = (name: string): boolean => !hasArgument(occurrence, name);
  if (!pickNamesOf(call).some(isFurther) || isImpure(spec)) return undefined;
  const lifted = occurrence.definition.parameters.slice(call.definition.parameters.length);
  const symbols = [...lifted.map(({ uid, name }) => ({ uid, name, isTest: false })), ...pickSymbolsOf(call)];
  const common = commonPicksOf(call).filter(isFurther);
  const choices = [...new Set([...lifted.map(({ name }) => name), ...common, ...pickNamesOf(call)])].map(
    (name) => ({
      parameter: isFurther(name) ? furtherChoiceName(name) : name,
      text: pickText(name),
      constant: false,
    }),
  );
  const logging = withPickLog(call, { symbols });
  return logging && { ...logging, args: [...call.args, ...choices], symbols, commonCount: common.length };
};

/** Pairs the parameters of a disjunct with the values of a step, without the further choices that have no usable value. */
export const stepBindings = (
  parameters: readonly string[],
  values: readonly TlaValue[],
): ReturnType<typeof zipNames> =>
  zipNames(parameters, values).filter(
    ([name, value]) => !isFurtherChoice(name) || (isPicked(value) && !containsUnlistedSet(value)),
  );

/** The picks of a Quint action are arguments. Only those of an open action, or of a branch, are internal choices. */
const quintDisjuncts = (spec: LoadedSpec): readonly Disjunct[] => {
  const withoutPicks = spec.openActions && leavesForDrivers({ ...spec, shape: unfoldLeaves(spec, "none") });
  return leavesForDrivers(spec).flatMap((leaf, index) => {
    const call = (spec.openActions?.includes(leaf.name) === true ? withoutPicks?.[index] : undefined) ?? leaf;
    return splitAtPicks(leaf).map((branch) => ({
      call: withoutUnusedPicks(call),
      occurrence: withoutUnusedPicks(branch),
    }));
  });
};

/** A `step` often picks the arguments of all its actions. An action would have one equal edge for each unused value. */
const withoutUnusedPicks = (action: ActionOccurrence): ActionOccurrence => ({
  ...action,
  binders: action.binders.map((binder) => {
    const symbols = binder.names.join(", ");
    const { domain } = binder.group;
    if (domain === null || isUsed(symbols, action) || action.isAnonymous) return binder;
    const set = printExpression(domain, binder.scope);
    return { ...binder, text: `${symbols} \\in Conf_Unused(${set})` };
  }),
});

/**
 * Makes the picks of some Quint actions internal choices. Like any argument, a pick is otherwise an input, with which
 * the implementation must comply, and which it must reject if the spec does.
 */
export const withOpenPicks = (spec: LoadedSpec, actions: readonly string[]): LoadedSpec => {
  if (actions.length === 0 || spec.modules.quint === undefined) return spec;
  const open = { ...spec, openActions: actions.toSorted() };
  const countArguments = (candidate: LoadedSpec): number =>
    disjunctsOf(candidate).flatMap(({ call }) => call.args).length;
  return countArguments(open) < countArguments(spec) ? open : spec;
};

export const argumentTuple = (args: readonly ActionArgument[]): string =>
  `<<${args.map(({ text }) => text).join(", ")}>>`;

/** Returns an action that has one successor for each instance of a disjunct. */
export const instancesText = ({ call: { binders, args } }: Disjunct): string =>
  binders
    .filter(({ constant }) => constant)
    .reduceRight(
      (inner, { text }) => `\\E ${text} : (${inner})`,
      `Conf_label' = ${argumentTuple(args.filter(({ constant }) => constant))}`,
    );

/** The maximum number of instances of all disjuncts. Each one is a negative test in most states. */
export const MAX_INSTANCES = 5000;

/** The JSON that Instances.java writes. Null stands for a disjunct that TLC cannot evaluate. */
export interface EncodedInstances {
  readonly values: readonly EncodedValue[];
  readonly disjuncts: readonly (readonly (readonly number[])[] | null)[];
}

export interface LabeledDisjunct extends Disjunct {
  /** The action without any arguments. It tells which parameters the instances leave open. */
  readonly label: GraphLabel;
  readonly parameters: readonly string[];
  readonly instances: readonly GraphLabel[];
}

/**
 * Adds their instances to the disjuncts. If there are too many, or TLC cannot evaluate an argument, as with
 * `f[n]` next to a guard that keeps n in the domain of f, all arguments of the disjunct count as
 * state-dependent.
 */
export const labelDisjuncts = (
  disjuncts: readonly Disjunct[],
  answer: EncodedInstances,
): readonly LabeledDisjunct[] => {
  const valueAt = createValueReader(answer.values);
  const decoded = answer.disjuncts.map((rows) => rows?.map((row) => row.map(valueAt)));
  const listed = dropLargest(decoded.map((rows) => (rows?.every(areListed) === true ? rows : null)));
  return disjuncts.map((disjunct, index) => {
    const { name, args } = disjunct.call;
    const rows = listed[index];
    const constant = parametersOf(rows == null ? [] : args.filter((argument) => argument.constant));
    const chosen = parametersOf(args).filter((parameter) => !constant.includes(parameter));
    const parameters = parametersOf((disjunct.extended ?? disjunct.occurrence).args);
    const labelOf = (row: readonly TlaValue[]): GraphLabel => {
      const values = Object.fromEntries(zipNames(constant, row));
      return createLabel(name, values, chosen, parameters.slice(args.length));
    };
    return { ...disjunct, label: labelOf([]), parameters, instances: (rows ?? [[]]).map(labelOf) };
  });
};

/** A step has no arguments if one of them is infinite or huge. */
export const areListed = (args: readonly TlaValue[]): boolean => !args.some(containsUnlistedSet);

const parametersOf = (args: readonly ActionArgument[]): readonly string[] =>
  args.map(({ parameter }) => parameter);

/** Counts the items in order. Whenever they are too many, the list with the most so far is dropped. */
const dropLargest = <Item>(
  lists: readonly (readonly Item[] | null)[],
): readonly (readonly Item[] | null)[] => {
  const kept = [...lists];
  const counts: number[] = [];
  let total = 0;
  for (const index of lists.keys())
    for (let count = 1; count <= (kept[index]?.length ?? 0); count += 1) {
      counts[index] = count;
      total += 1;
      if (total <= MAX_INSTANCES) continue;
      const most = counts.reduce((left, right) => Math.max(left, right));
      const largest = counts.indexOf(most);
      kept[largest] = null;
      counts[largest] = 0;
      total -= most;
    }
  return kept;
};
