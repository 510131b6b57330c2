import type { ItfValue } from "../../../traces/format/itf.ts";
import {
  leavesInside,
  mayBeSilent,
  namesOfCall,
  type NextShape,
  type ActionOccurrence,
} from "../../spec/actions/actionContext.ts";
import { DEFAULT_MAX_SILENT, type Declarations, type DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { Segment, SilentRule } from "../convert/composition.ts";
import type { Divergence, SilentReport } from "../checkReport.ts";

/** The largest bound on silent steps that is accepted. A larger one would not be useful. */
export const MAX_SILENT_STEPS = 1000;

/** The steps of the spec that may happen without an event. */
export interface SilentPlan {
  /** The occurrences of the silent actions. Generated modules number them from 1. */
  readonly occurrences: readonly ActionOccurrence[];
  /** The maximum number of silent steps before an event. */
  readonly max: number;
  /**
   * Whether the user set the bound. An explicit bound is part of the conformance claim, whereas the default
   * only limits the search.
   */
  readonly isExplicit: boolean;
}

/** A silent step on the path to the last matched event. */
export interface SilentStep {
  /** The number of the event that follows the step, starting at 1 as in TLC. */
  readonly before: number;
  readonly action: string;
  readonly args: Readonly<Record<string, ItfValue>>;
  /** How often the step is taken in a row, if more than once. */
  readonly times?: number;
}

export const countSilentSteps = (steps: readonly Pick<SilentStep, "times">[]): number =>
  steps.reduce((count, { times = 1 }) => count + times, 0);

/** A sequence of silent actions that returns to the state in which it started. */
export interface SilentCycle {
  /** The number of the event before which the cycle was found, starting at 1 as in TLC. */
  readonly before: number;
  /** The distinct action names, sorted. */
  readonly actions: readonly string[];
}

/** Returns the silent actions of a spec and their bound, or undefined if none are declared. */
export const planSilentSteps = ({
  shape,
  declarations,
}: Pick<DeclaredSpec, "shape" | "declarations">): SilentPlan | undefined => {
  const { silent, maxSilent } = declarations;
  if (silent.length === 0) return undefined;
  return {
    occurrences: shape.occurrences.filter((occurrence) => isSilent(occurrence, shape, silent)),
    max: maxSilent ?? DEFAULT_MAX_SILENT,
    isExplicit: maxSilent !== undefined,
  };
};

/** Like `planSilentSteps`, but returns an empty plan if the only silent steps are those of individual events. */
export const planSilentStepsOf = (
  traces: readonly Pick<Segment, "events">[],
  spec: DeclaredSpec,
): SilentPlan | undefined =>
  planSilentSteps(spec) ??
  (traces.some(({ events }) => events.some(({ silentRules }) => silentRules))
    ? { occurrences: [], max: 0, isExplicit: true }
    : undefined);

/**
 * Returns whether an occurrence is silent. A silent action that only combines other actions is expanded into
 * them.
 */
const isSilent = (
  occurrence: ActionOccurrence,
  shape: NextShape,
  silent: Declarations["silent"],
): boolean => {
  const { name, leaf, isWrapped } = occurrence;
  if (leaf) return namesOfCall(occurrence).some((operator) => silent.includes(operator));
  if (isWrapped) return false;
  return (
    silent.includes(name) && mayBeSilent(occurrence, shape) && leavesInside(occurrence, shape).length === 0
  );
};

/** Builds a cycle from the number of the step that follows it and the numbers of its action occurrences. */
export const toSilentCycle = (
  before: number,
  actions: readonly number[],
  plan: SilentPlan | undefined,
): SilentCycle => {
  const names = actions.flatMap((number) => plan?.occurrences[number - 1]?.name ?? []);
  return { before, actions: [...new Set(names)].sort() };
};

/** The silent steps and cycles found while matching a trace. */
interface SilentStepsOfTrace {
  readonly trace: Trace;
  readonly silent: readonly SilentStep[];
  readonly cycles: readonly SilentCycle[];
}

/** The maximum number of silent steps listed for a trace. The total still counts all of them. */
const MAX_LISTED_STEPS = 1000;

const firstSteps = (steps: readonly SilentStep[]): readonly SilentStep[] => {
  const first: SilentStep[] = [];
  for (const step of steps)
    for (let time = 0; time < (step.times ?? 1) && first.length < MAX_LISTED_STEPS; time += 1)
      first.push(step);
  return first;
};

/** Returns the report of a trace's silent steps, each located at the event that it precedes. */
export const buildSilentReport = (
  { trace, silent }: SilentStepsOfTrace,
  boundReached: boolean,
): SilentReport => ({
  steps: countSilentSteps(silent),
  boundReached,
  taken: firstSteps(silent).flatMap(({ before, action, args }) => {
    const located = trace.events[before - 1];
    if (located === undefined) return [];
    const { line, file, event } = located;
    return [{ before: event.seq, line, file, action, args }];
  }),
});

/**
 * Interprets a divergence in light of the bound on silent steps. An explicit bound is part of the conformance
 * claim, so the divergence stands. If the default bound hid further states, nothing is proven, and this
 * returns the reason for an inconclusive verdict.
 */
export const applySilentBound = (
  divergence: Divergence,
  { plan, boundReached }: { readonly plan: SilentPlan; readonly boundReached: boolean },
): { readonly divergence: Divergence } | { readonly reason: string } => {
  const { max, isExplicit } = plan;
  if (max === 0) return { divergence };
  if (isExplicit || !boundReached) return { divergence: { ...divergence, silent: { max, boundReached } } };
  const { event, file, line, action } = divergence;
  return {
    reason:
      `event ${event} (${file === undefined ? "line " : `${file}:`}${line}), ${action ?? "a step to the logged state"}, does not match the spec within ` +
      `${max} silent steps, but more silent steps would reach new states: set the limit per event with ` +
      "--max-silent, or maxSilent in the config file",
  };
};

/**
 * Adds a reason to a divergence that occurs before an event's action, if the event requires silent steps. The event may
 * happen in none of the states that were reached, so the actions that are enabled there would only mislead.
 */
export const withRequiredSteps = (divergence: Divergence, rules: readonly SilentRule[] = []): Divergence => {
  const required = rules.flatMap(({ action, times: [min] }) => (min > 0 ? `at least ${min} ${action}` : []));
  if (required.length === 0) return divergence;
  const message = `no sequence of silent steps with ${required.join(" and ")} leads to this event`;
  const differences = divergence.why.filter(({ kind }) => kind === "state");
  return {
    ...divergence,
    summary: message,
    why: [{ kind: "disabled", action: divergence.action ?? "", message }, ...differences],
    enabled: [],
    forbidden: undefined,
    incomplete: [
      ...(divergence.incomplete ?? []).filter(({ what }) => what !== "enabled"),
      { what: "enabled", reason: "they depend on the state after the required silent steps" },
    ],
  };
};

/** The maximum number of cycles reported. A spec whose silent actions all commute has many. */
const MAX_CYCLES = 5;

/**
 * A cycle of silent actions, located at the event before which it was found. It can be serialized as JSON.
 */
export interface LocatedCycle {
  /** The event's file, if it differs from the trace's file, as in a merged trace. */
  readonly file?: string;
  readonly line: number;
  /** The event's number (`seq`). */
  readonly event: number;
  readonly actions: readonly string[];
}

export const locateCycles = ({
  trace,
  cycles,
}: Omit<SilentStepsOfTrace, "silent">): readonly LocatedCycle[] =>
  cycles.flatMap(({ before, actions }) => {
    const located = trace.events[before - 1];
    if (located === undefined) return [];
    const { line, file, event } = located;
    return [{ file, line, event: event.seq, actions }];
  });

/**
 * Returns one warning (CFG063) for each set of silent actions that can form a cycle, at the first event where
 * the cycle was found. A cycle that includes all actions of a smaller cycle is omitted.
 */
export const cycleWarnings = (
  results: readonly { readonly file: string; readonly cycles: readonly LocatedCycle[] }[],
): readonly Problem[] => {
  const allCycles = results.flatMap(({ file, cycles }) =>
    cycles.map((cycle) => ({ ...cycle, file: cycle.file ?? file })),
  );
  const minimalCycles: LocatedCycle[] = [];
  for (const cycle of allCycles.toSorted((left, right) => left.actions.length - right.actions.length))
    if (!minimalCycles.some(({ actions }) => actions.every((name) => cycle.actions.includes(name))))
      minimalCycles.push(cycle);
  return minimalCycles.slice(0, MAX_CYCLES).map(cycleWarning);
};

const cycleWarning = ({ file, line, event, actions }: LocatedCycle): Problem => {
  const description =
    actions.length > 1
      ? `the silent actions ${actions.join(", ")} can form a cycle`
      : `the silent action ${actions.join()} can form a cycle`;
  return {
    code: "CFG063",
    file,
    line,
    message: `${description} (seen before event ${event}, line ${line})`,
    repair:
      "The verdict is not affected, because the search skips cycles, but no trace can show whether a cycle occurred. Log one of these actions, or acknowledge this warning if repeating them is harmless.",
  };
};
