import { isPicked } from "../../evaluator/pickLog.ts";
import { pickNamesOf } from "../../spec/actions/branchPicks.ts";
import { canonicalText, toItf } from "../../spec/values/value.ts";
import type { EnabledAction } from "../checkReport.ts";
import { namedArguments } from "../search/stepLabels.ts";
import type { SpecStep } from "../search/steps.ts";
import { loggedPicksOfEvent } from "../convert/loggedPicks.ts";
import type { DivergenceEvidence } from "./evidence.ts";

interface PossibleStep {
  readonly key: string;
  readonly step: EnabledAction;
  readonly violated: readonly string[];
}

/** Returns the steps from the states before an event. The picks that the event logs are among their arguments. */
export const possibleSteps = ({
  enabled,
  successors,
  traceEvent: { event },
  spec,
}: DivergenceEvidence): readonly PossibleStep[] => {
  const logged = loggedPicksOfEvent(event.action, Object.keys(event.args ?? {}), spec);
  const describe = ({ occurrence, args, picks = [], violated }: Omit<SpecStep, "state">) => {
    if (occurrence?.leaf !== true) return [];
    const shown = picks.flatMap((value, index) => {
      const name = pickNamesOf(occurrence)[index] ?? "";
      return logged.includes(name) && isPicked(value) ? [[name, toItf(value)] as const] : [];
    });
    const call = `${occurrence.name}(${args.map(canonicalText).join(", ")})`;
    const step = {
      action: occurrence.name,
      args: { ...namedArguments(occurrence, args), ...Object.fromEntries(shown) },
    };
    return { call, key: call + JSON.stringify(shown), step, violated, hasPicks: shown.length > 0 };
  };
  const listed = enabled.flatMap(describe);
  const callsWithPicks = new Set(listed.filter(({ hasPicks }) => hasPicks).map(({ call }) => call));
  // The event's own arguments may be in a domain that is too large to list. Its successors have no picks.
  return [...listed, ...successors.flatMap(describe).filter(({ call }) => !callsWithPicks.has(call))];
};
