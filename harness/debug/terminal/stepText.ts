import { groupBy } from "../../../traces/groupBy.ts";
import { truncateAroundDifference, truncateText } from "../../common/text.ts";
import type { EnabledStep, EnabledSteps, StateChange } from "../protocol.ts";

export const formatChanges = (changes: readonly StateChange[]): readonly string[] =>
  changes.length === 0 ? ["  no state change"] : changes.map((change) => `  ${formatChange(change)}`);

const formatChange = ({ path, before, after, added, removed }: StateChange): string => {
  if (added === undefined || removed === undefined)
    return `${path}: ${truncateAroundDifference(before, after).join(" -> ")}`;
  const withSign = (sign: string, elements: readonly string[]) =>
    elements.map((element) => `${sign} ${truncateText(element)}`);
  return `${path}: ${[...withSign("+", added), ...withSign("-", removed)].join(", ")}`;
};

/**
 * The maximum number of steps per action in the full list, so that an action with many instances, such as a
 * fault, does not hide the others.
 */
const MAX_STEPS_PER_ACTION = 6;

/** Returns the indexes of the steps of one action, or of a few steps of each action if `action` is empty. */
export const selectListedSteps = (steps: readonly EnabledStep[], action: string): readonly number[] =>
  [...groupBy([...steps.keys()], (index) => steps[index]?.action)]
    .flatMap(([name, indexes]) =>
      action === "" ? indexes.slice(0, MAX_STEPS_PER_ACTION) : name === action ? indexes : [],
    )
    .toSorted((left, right) => left - right);

/** Lists the steps that `selectListedSteps` selects, numbered from 1. */
export const formatSteps = ({ steps, incompleteReason }: EnabledSteps, action: string): readonly string[] => {
  const listed = selectListedSteps(steps, action).flatMap((index) => steps[index] ?? []);
  const width = Math.max(0, ...listed.map(({ text }) => truncateText(text).length));
  const truncatedActions = [...groupBy(steps, (step) => step.action)].filter(
    ([, { length }]) => action === "" && length > MAX_STEPS_PER_ACTION,
  );
  return [
    ...listed.map(
      (step, index) =>
        `${String(index + 1).padStart(3)}  ${truncateText(step.text).padEnd(width)}  ${formatEffect(step)}`,
    ),
    ...truncatedActions.map(
      ([name, { length }]) =>
        `     and ${length - MAX_STEPS_PER_ACTION} more for ${name}; type steps ${name} to list them`,
    ),
    ...(incompleteReason === undefined ? [] : [`     ${incompleteReason}`]),
    ...(listed.length === 0 && incompleteReason === undefined
      ? [`  no ${action === "" ? "" : "such "}step is enabled in this state`]
      : []),
  ];
};

const MAX_EFFECT_LENGTH = 120;

const formatEffect = ({ changes, violates }: EnabledStep): string => {
  const effect = changes.length === 0 ? "no state change" : changes.map(formatChange).join("; ");
  return truncateText(
    violates.length === 0 ? effect : `violates ${violates.join(", ")}: ${effect}`,
    MAX_EFFECT_LENGTH,
  );
};
