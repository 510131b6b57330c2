import type { Divergence, EnabledAction } from "../../check/checkReport.ts";
import { hasEnabledActions } from "../text/divergenceText.ts";

/**
 * Returns the enabled step that is closest to the diverging event: the one that resembles the most likely correction
 * of this event, or else the event itself. The correction of an earlier event says nothing about this state.
 */
export const findClosestStep = (divergence: Divergence): EnabledAction | undefined => {
  if (!hasEnabledActions(divergence)) return undefined;
  const { looksLike: likelyCauses = [], enabled } = divergence;
  const correction = likelyCauses.find(
    ({ kind, event }) => event === divergence.event && (kind === "argument" || kind === "action"),
  );
  const { action, args = {} } = correction ?? divergence;
  const similarity = (step: EnabledAction): number =>
    (step.action === action ? 100 : 0) +
    Object.entries(step.args).filter(([name, value]) => JSON.stringify(value) === JSON.stringify(args[name]))
      .length;
  return enabled.toSorted((left, right) => similarity(right) - similarity(left))[0];
};
