import { MAX_FAILURES } from "../failures.ts";
import type { DifferenceReason } from "../replayReport.ts";
import { prefixOf, statesOf, type Behaviour } from "./behaviour.ts";
import type { Execution } from "./runBehaviour.ts";

/** The shortest of several executions that failed in the same way. */
export interface SimulationFinding {
  readonly execution: Execution;
  /** The number of its behaviour. */
  readonly number: number;
  readonly count: number;
}

export type Findings = ReturnType<typeof createFindings>;

const lengthOf = ({ behaviour }: Execution): number => behaviour.transitions.length;

/** Creates a collector for the failures of the implementation, by kind, and for violated invariants, by name. */
export const createFindings = () => {
  const [failures, violations] = [new Map<string, SimulationFinding>(), new Map<string, SimulationFinding>()];
  const add = (execution: Execution, number: number): void => {
    if (execution.reasons.length > 0) keepShortest(failures, failureKind(execution), execution, number);
    for (const name of new Set(statesOf(execution.behaviour).flatMap(({ violated }) => violated)))
      keepShortest(violations, name, upToViolation(execution.behaviour, name) ?? execution, number);
  };
  return { failures, violations, add };
};

const keepShortest = (
  findings: Map<string, SimulationFinding>,
  key: string,
  execution: Execution,
  number: number,
): void => {
  const known = findings.get(key);
  if (known === undefined && findings.size === MAX_FAILURES) return;
  const shortest = known && lengthOf(known.execution) <= lengthOf(execution) ? known : { execution, number };
  findings.set(key, { ...shortest, count: (known?.count ?? 0) + 1 });
};

export const failingAction = ({ behaviour, disabledStep }: Execution): string | undefined =>
  (disabledStep ?? behaviour.transitions.at(-1)?.step)?.named.action;

/**
 * Classifies a failure by its action and by what differs first. The values are left out, because they vary
 * widely in deep behaviours, and change as a path is shrunk.
 */
export const failureKind = (execution: Execution): string =>
  [failingAction(execution), ...execution.reasons.slice(0, 1).map(reasonKind)].join(" ");

const reasonKind = (reason: DifferenceReason): string => {
  if (reason.kind === "state") return `state ${reason.path.replace(/\W.*/s, "")}`;
  return reason.kind === "forbidden" && reason.failed ? "forbidden failed" : reason.kind;
};

export const upToViolation = (behaviour: Behaviour, invariant: string): Execution | null => {
  const position = statesOf(behaviour).findIndex(({ violated }) => violated.includes(invariant));
  return position < 0 ? null : { behaviour: prefixOf(behaviour, position), reasons: [] };
};
