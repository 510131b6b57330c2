import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { distinctItems } from "../../../common/collections.ts";
import { inNumericOrder } from "../../../common/numericOrder.ts";
import { mayChange } from "../../../spec/actions/assignments.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { DivergenceReason } from "../../checkReport.ts";
import { eventOfRule, type SilentRule } from "../../convert/composition.ts";
import { footprintsOf, mayOverlap } from "../../matcher/analysis/footprint.ts";
import { argumentsMatch } from "../../matcher/requiredValue.ts";
import { neededArguments } from "./neededArguments.ts";
import type { Goal, WhatIfAnswer } from "./whatIf.ts";

/** Each instance is examined in all states of the goal. */
const MAX_INSTANCES = 4;
const MAX_STATES_FOR_INSTANCES = 500;

/** A silent step to explain, and the instances of it to explain instead if some other instance is enabled. */
interface Candidate {
  readonly event: TraceEvent;
  readonly instances: readonly TraceEvent[];
}

/** Returns the silent steps that produce instances of the goal's action, or else those that may affect the event. */
export const candidatesOf = (
  goal: Goal,
  { paths, producers }: WhatIfAnswer,
  isEvent: boolean,
  spec: DeclaredSpec,
): readonly Candidate[] => {
  // The spec has these steps, so a property may rule them out.
  if (paths.length > 0)
    return distinctItems(
      paths.flatMap((path) => path.slice(0, 1)),
      ({ step }) => JSON.stringify(step),
    )
      .slice(0, MAX_INSTANCES)
      .map(({ step }) => ({ event: { seq: 0, ...step }, instances: [] }));
  const { result, rules, steps } = goal;
  const step = steps.at(-1)?.event ?? { seq: 0 };
  const reasons = result.explanation?.divergence?.why ?? [];
  const producing = rules.flatMap((rule): Candidate | [] => {
    const ofRule = producers.filter(({ step: { action } }) => action === rule.action);
    if (ofRule.length === 0) return [];
    const args = { ...neededArguments(ofRule, step.args ?? {}), ...rule.args };
    const instances = (goal.states.length > MAX_STATES_FOR_INSTANCES ? [] : ofRule)
      .filter((producer) => Object.keys(args).length > 0 && argumentsMatch(producer.step.args, args, spec))
      .map((producer) => ({ ...eventOfRule(rule), args: producer.step.args }));
    return {
      event: { ...eventOfRule(rule), args },
      instances: inNumericOrder(instances, (instance) => JSON.stringify(instance)).slice(-MAX_INSTANCES),
    };
  });
  const isProduced = producing.length > 0 && (!isEvent || reasons[0]?.kind !== "state");
  if (isProduced || !isEvent) return producing;
  const isRequired = steps.length === 1;
  return rules
    .filter((rule) => (isRequired && rule.times[0] > 0) || mayAffect(rule, step, reasons, spec))
    .map((rule) => ({ event: eventOfRule(rule), instances: [] }));
};

/** Returns whether a rule's steps may change a part of the state that the event accesses, and that its reasons show. */
const mayAffect = (
  rule: SilentRule,
  event: TraceEvent,
  reasons: readonly DivergenceReason[],
  spec: DeclaredSpec,
): boolean => {
  const shown = variablesIn(reasons, spec);
  const footprintOf = footprintsOf(spec);
  const accesses = footprintOf(event).filter(
    ({ variable }) => shown.length === 0 || shown.includes(variable),
  );
  return footprintOf(eventOfRule(rule)).some(
    (change) =>
      change.mode !== "read" &&
      mayChange(rule.action, change.variable, spec) &&
      accesses.some((access) => mayOverlap(change, access)),
  );
};

/** Returns the variables whose values some reasons show. */
export const variablesIn = (
  reasons: readonly DivergenceReason[],
  { model }: DeclaredSpec,
): readonly string[] => {
  const words = new Set(reasons.flatMap(expressionsOf).flatMap((text) => text.split(/\W+/u)));
  return model.variables.map(({ name }) => name).filter((name) => words.has(name));
};

const expressionsOf = (reason: DivergenceReason): readonly string[] =>
  reason.kind === "state" ? [reason.path] : Object.keys("values" in reason ? (reason.values ?? {}) : {});
