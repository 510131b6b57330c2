import { MAX_FAILURES } from "../failures.ts";
import type { DifferenceReason } from "../replayReport.ts";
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

/** Creates a collector for the failures of the implementation, by kind. */
export const createFindings = () => {
  const failures = new Map<string, SimulationFinding>();
  const add = (execution: Execution, number: number): void => {
    if (execution.reasons.length > 0) keepShortest(failures, failureKind(execution), execution, number);
  };
  return { failures, add };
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
export const failureKind = (execution: Execution): string => {
  const [first] = execution.reasons;
  if (first?.kind === "property") return `property ${first.name}`;
  return [failingAction(execution), ...(first ? [reasonKind(first)] : [])].join(" ");
};

const reasonKind = (reason: DifferenceReason): string => {
  if (reason.kind === "state") return `state ${reason.path.replace(/\W.*/s, "")}`;
  return reason.kind === "forbidden" && reason.failed ? "forbidden failed" : reason.kind;
};
