import { groupItems } from "../../common/collections.ts";
import type { DivergenceReason, OperatorCall } from "../checkReport.ts";

/** A reason, followed by those that differ from it only in the values of other states or instances. */
export type ReasonGroup = readonly [DivergenceReason, ...DivergenceReason[]];

/** Groups the reasons by the false condition and the calls that lead to it. Any other reason is alone in its group. */
export const groupReasons = (reasons: readonly DivergenceReason[]): readonly ReasonGroup[] =>
  groupItems(reasons, (reason) => JSON.stringify(conditionOf(reason) ?? reason));

const conditionOf = (reason: DivergenceReason): unknown => {
  if (reason.kind === "guard") return [reason.at, reason.conjunct, textsOf(reason.calls)];
  if (reason.kind === "law")
    return (
      reason.broken && [
        reason.name,
        reason.broken.of,
        reason.broken.at,
        reason.broken.conjunct,
        textsOf(reason.broken.calls),
      ]
    );
  return reason.kind === "disabled" ? reason.at : undefined;
};

/** Alternative actions often make the same call, which is then shown once. */
const textsOf = (calls: readonly OperatorCall[] = []): readonly string[] =>
  calls.map(({ expression }) => expression);

/** The maximum number of groups reported per divergence, and of reasons in each. */
const MAX_GROUPS = 20;
export const MAX_GROUP_SIZE = 100;

/** Limits each group separately, so that a condition that is false in many states does not hide the others. */
export const limitReasons = (reasons: readonly DivergenceReason[]): readonly DivergenceReason[] => {
  const groups = groupReasons(reasons).slice(0, MAX_GROUPS);
  const kept = new Set(groups.flatMap((group) => group.slice(0, MAX_GROUP_SIZE)));
  return reasons.filter((reason) => kept.has(reason));
};
