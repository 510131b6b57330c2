import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { groupItems } from "../../../common/collections.ts";
import { inNumericOrder } from "../../../common/numericOrder.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { EnabledAction, SilentObstacle } from "../../checkReport.ts";
import { isInitialStep, STATE_CHECK, type Segment, type SilentRule } from "../../convert/composition.ts";
import { planSilentSteps } from "../../matcher/silentSteps.ts";
import { searchBatch } from "../../search/searchBatch.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { listedStates, takeStates } from "../../search/states.ts";
import type { TraceSession } from "../../search/traceEvaluator.ts";
import { explainDivergence } from "../divergence.ts";
import { explainGuards } from "../guardReasons.ts";
import { whyNot } from "../whyNot.ts";
import { candidatesOf } from "./candidates.ts";
import {
  describeObstacle,
  identifyingArguments,
  withEmptyDomain,
  withoutNeededElement,
} from "./describeObstacle.ts";
import { findNeededField, withNeededField, type NeededField } from "./otherElements.ts";
import { whatIf, type ForcedStep, type Goal, type WhatIfAnswer } from "./whatIf.ts";

// Finds out why no silent steps lead to an unmatched event. It first asks for steps after which the event would match
// if one or two of their conditions had the other value. Without such steps, it explains why the silent actions that
// change what the event depends on are disabled, as if they were events. Each step found is examined in the same way.

/** The limits on the obstacles of one goal, and on their nesting. */
const MAX_OBSTACLES = 3;
const MAX_DEPTH = 3;
const MAX_SUCCESSORS = 500;
const TIMEOUT_SECONDS = 20;
/** The limits of a search for the states before an event. */
const MAX_START_CHARACTERS = 200_000;
const MAX_EARLIER_STATES = 500;
const SEARCH_SECONDS = 5;

/** Returns the steps from the last point at which silent steps were allowed, up to the unmatched step. */
const goalSteps = ({ trace: { events }, matched }: SegmentResult): Goal["steps"] => {
  const [previous, step] = [events[matched - 1], events[matched]];
  const followsCheck =
    step?.followsStateCheck && previous?.hasNextStep && previous.event.action === STATE_CHECK;
  return events.slice(followsCheck ? matched - 1 : matched, matched + 1);
};

/** Returns the unmatched event's own rules, or else one rule for each silent action. */
export const silentRulesBefore = (result: SegmentResult, spec: DeclaredSpec): readonly SilentRule[] => {
  const [first] = goalSteps(result);
  if (first === undefined || first.followsStateCheck === true || isInitialStep(first, spec)) return [];
  const { occurrences = [], max = 0 } = planSilentSteps(spec) ?? {};
  const actions = new Set(max === 0 ? [] : occurrences.map(({ name }) => name));
  return first.silentRules ?? [...actions].map((action) => ({ action, times: [0, max] }));
};

/** Returns the obstacles of each result. `states` are those in which its unmatched step was tried. */
export const findSilentObstacles = async (
  events: readonly Pick<Goal, "result" | "states">[],
  spec: DeclaredSpec,
  session: TraceSession,
) => {
  const timeoutSeconds = Math.min(session.timeoutSeconds ?? Infinity, TIMEOUT_SECONDS);
  const finder = new ObstacleFinder(spec, { ...session, timeoutSeconds });
  const goals: Goal[] = [];
  for (const { result, states } of events) {
    const isViolation = result.explanation?.divergence?.why[0]?.kind === "law";
    const rules = isViolation || states.length === 0 ? [] : silentRulesBefore(result, spec);
    goals.push(await finder.withEarlierStates({ result, states, rules, steps: goalSteps(result) }));
  }
  const obstacles = await finder.find(goals, 1);
  return { obstacles, runs: finder.runs, isComplete: finder.isComplete };
};

class ObstacleFinder {
  runs = 0;
  isComplete = true;

  readonly #spec: DeclaredSpec;
  readonly #session: TraceSession;

  constructor(spec: DeclaredSpec, session: TraceSession) {
    this.#spec = spec;
    this.#session = session;
  }

  /**
   * If the event requires silent steps or logs the state after them, its states may all have taken one. They do not show
   * what that step could have done instead, so the states before the event are added.
   */
  async withEarlierStates(goal: Goal): Promise<Goal> {
    const {
      result,
      rules,
      steps: [check, step],
    } = goal;
    const isFiltered = check?.event.state !== undefined || rules.some(({ times: [min] }) => min > 0);
    const hasUsedRule = result.silent.some(({ before }) => before === result.matched);
    if (step === undefined || rules.length === 0 || !isFiltered || !hasUsedRule) return goal;
    // The step with an event's own rules follows one that only opens the event.
    const prefix = prefixOf(result, result.matched - (check?.silentRules === undefined ? 1 : 2));
    const timeoutSeconds = Math.min(this.#session.timeoutSeconds ?? Infinity, SEARCH_SECONDS);
    const session = { ...this.#session, timeoutSeconds, progress: () => undefined };
    const { results, runs } = await searchBatch([prefix], this.#spec, session);
    this.runs += runs;
    const earlier = results[0]?.finalStates ?? [];
    if (earlier.length > 0)
      return { ...goal, states: [...earlier.slice(0, MAX_EARLIER_STATES), ...goal.states] };
    this.isComplete &&= results[0]?.doubt?.cause !== "timeout";
    return { ...goal, rules: [] };
  }

  async find(goals: readonly Goal[], depth: number): Promise<readonly (readonly SilentObstacle[])[]> {
    const asked = goals.filter(({ rules }) => rules.length > 0);
    if (asked.length === 0 || depth > MAX_DEPTH) return [];
    const { answers, runs } = await whatIf(asked, this.#spec, this.#session);
    this.runs += runs;
    this.isComplete &&= answers.length === asked.length;
    const examined = goals.map((goal) => {
      const answer = answers[asked.indexOf(goal)];
      const forced = obstaclesOfPaths(answer?.paths ?? [], goal, depth === 1);
      const candidates =
        answer !== undefined && forced.every(({ kind }) => kind === "bound")
          ? candidatesOf(goal, answer, depth === 1, this.#spec)
          : [];
      return { goal, forced, candidates };
    });
    const disabled = await this.#explainDisabled(
      examined.flatMap(({ goal, forced, candidates }) =>
        [
          ...candidates.flatMap(({ event, instances }) => [event, ...instances]),
          ...forced.slice(0, MAX_OBSTACLES).flatMap(({ needed }) => needed?.event ?? []),
        ].map((event) => ({ goal, event })),
      ),
    );
    const found = examined.map(({ goal, forced, candidates }) => {
      const others = candidates.flatMap(
        ({ event, instances }) =>
          disabled.get(event) ?? instances.flatMap((step) => disabled.get(step) ?? []),
      );
      const conditions = forced.map(({ needed, ...obstacle }) => {
        const reasons = needed && disabled.get(needed.event)?.why;
        const why = reasons && withoutNeededElement(reasons, needed.event.action ?? "", needed, this.#spec);
        return { ...obstacle, why: why ?? obstacle.why };
      });
      return (others.length > 0 ? others : conditions)
        .slice(0, MAX_OBSTACLES)
        .map((obstacle) => ({ goal, obstacle }));
    });
    const all = found.flat();
    const nested = await this.find(
      all.map(({ goal, obstacle }) => goalOf(obstacle, goal)),
      depth + 1,
    );
    return found.map((ofGoal) =>
      ofGoal.map((entry) =>
        describeObstacle(
          { ...entry.obstacle, silentObstacles: nested[all.indexOf(entry)] },
          entry.goal.result,
          this.#spec,
        ),
      ),
    );
  }

  /** Returns an obstacle for each of the steps that matches in none of the states of its goal. */
  async #explainDisabled(steps: readonly { readonly goal: Goal; readonly event: TraceEvent }[]) {
    const obstacles = new Map<TraceEvent, SilentObstacle>();
    if (steps.length === 0) return obstacles;
    const results = steps.map(({ goal: { result, states }, event }) => {
      const { file, header } = result.trace;
      const trace = {
        file,
        header,
        start: states,
        events: [{ line: 0, event, followsStateCheck: true as const }],
      };
      const frontier = result.frontier && { ...result.frontier, count: 0, states: [] };
      return {
        event,
        input: trace,
        trace,
        matched: 0,
        frontier,
        hitSilentBound: false,
        blockingProperties: [],
      };
    });
    const answer = await whyNot(
      { results, wantsParts: true, limit: MAX_SUCCESSORS },
      this.#spec,
      this.#session,
    );
    this.runs += answer.runs;
    this.isComplete &&= answer.stop === undefined;
    for (const [index, result] of results.entries()) {
      const findings = answer.findings[index];
      if (findings === undefined || findings.incomplete.some(({ what }) => what === "successors")) continue;
      const { action = "", args = {} } = result.event;
      const reasons = explainDivergence(result, this.#spec, findings)?.why;
      const why = reasons && withEmptyDomain(reasons, action, this.#spec);
      if (why !== undefined)
        obstacles.set(result.event, { kind: "disabled", steps: [{ action, args }], why });
    }
    return obstacles;
  }
}

/** Returns the first steps of a result as a segment whose final states are wanted. */
const prefixOf = (
  { trace: { file, header, start, events }, prefixStates }: SegmentResult,
  end: number,
): Segment => {
  const { matched = 0, states = [] } = prefixStates && prefixStates.matched <= end ? prefixStates : {};
  const known = listedStates(takeStates(states, MAX_START_CHARACTERS)) ?? [];
  const part =
    known.length === 0
      ? { start, events: events.slice(0, end) }
      : { start: known, events: events.slice(matched, end) };
  return { file, header, ...part, hasNextSegment: true };
};

const keyOf = (steps: readonly EnabledAction[]): string =>
  JSON.stringify(steps.map(({ action, args }) => [action, identifyingArguments(args)]));

interface ForcedObstacle extends SilentObstacle {
  /** Set if the conditions concern another element than the goal needs. `event` is the step for the needed ones. */
  readonly needed?: (NeededField & { readonly event: TraceEvent }) | undefined;
}

const obstaclesOfPaths = (allPaths: WhatIfAnswer["paths"], goal: Goal, isEvent: boolean) => {
  const { rules } = goal;
  const neededFor = ([first]: readonly ForcedStep[]): ForcedObstacle["needed"] => {
    const field = first && findNeededField(first, goal.steps.at(-1)?.event.args ?? {});
    const step = first && { ...first.step, args: identifyingArguments(first.step.args) };
    return field && step && { ...field, event: withNeededField(step, field) };
  };
  const relevant = allPaths.filter((path) => neededFor(path) === undefined);
  const paths = relevant.length > 0 ? relevant : allPaths;
  // A path without a forced condition exceeds a bound, unless it lacks required steps or violates a property.
  const showsBound = isEvent && rules.every(({ times: [min] }) => min === 0);
  const sequences = inNumericOrder(
    paths.map((path) => ({ path, steps: path.map(({ step }) => step) })),
    ({ steps }) => keyOf(steps),
  );
  // Steps that commute yield a path for each of their orders.
  return groupItems(sequences, ({ steps }) =>
    steps
      .map((step) => keyOf([step]))
      .toSorted()
      .join(),
  ).flatMap((group): ForcedObstacle | [] => {
    const [{ steps, path: firstPath }] = group;
    const why = groupItems(
      group.flatMap(({ path }) => path),
      ({ step }) => step.action,
    ).flatMap((forced) => explainGuards([forced.flatMap(({ parts }) => parts)], forced[0].step.action));
    if (why.length > 0) return { kind: "condition", steps, why, needed: neededFor(firstPath) };
    return showsBound ? { kind: "bound", steps, why } : [];
  });
};

/** Returns the goal of enabling the first step of an obstacle by the other silent actions. */
const goalOf = ({ kind, steps: [step] }: SilentObstacle, goal: Goal): Goal => ({
  ...goal,
  rules: kind === "bound" ? [] : goal.rules.filter(({ action }) => action !== step?.action),
  steps: [{ line: 0, event: { seq: 0, ...step } }],
});
