import { ReplayAborted, type ReplayDriver } from "../driver.ts";
import { DriverError } from "../driverFile/driverContext.ts";
import { MAX_FAILURES } from "../failures.ts";
import type { DifferenceReason } from "../replayReport.ts";
import { prefixOf, statesOf, type Behaviour } from "./behaviour.ts";
import type { BehaviourGenerator } from "./generator.ts";
import { GeneratorError } from "./generator.ts";
import { openActionsOf, runBehaviour, type Execution } from "./runBehaviour.ts";
import { shrinkExecution, type ShrinkTask } from "./shrink.ts";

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

const failingAction = ({ behaviour, disabledStep }: Execution): string | undefined =>
  (disabledStep ?? behaviour.transitions.at(-1)?.step)?.named.action;

/**
 * Classifies a failure by its action and by what differs first. The values are left out, because they vary
 * widely in deep behaviours, and change as a path is shrunk.
 */
const failureKind = (execution: Execution): string =>
  [failingAction(execution), ...execution.reasons.slice(0, 1).map(reasonKind)].join(" ");

const reasonKind = (reason: DifferenceReason): string => {
  if (reason.kind === "state") return `state ${reason.path.replace(/\W.*/s, "")}`;
  return reason.kind === "forbidden" && reason.failed ? "forbidden failed" : reason.kind;
};

const upToViolation = (behaviour: Behaviour, invariant: string): Execution | null => {
  const position = statesOf(behaviour).findIndex(({ violated }) => violated.includes(invariant));
  return position < 0 ? null : { behaviour: prefixOf(behaviour, position), reasons: [] };
};

interface ShrinkContext {
  readonly generator: BehaviourGenerator;
  readonly isStopped: () => boolean;
}

/** Shrinks a failure by running shorter behaviours against the implementation. */
export const shrinkFailure = <World>(
  original: Execution,
  driver: ReplayDriver<World>,
  context: ShrinkContext,
): Promise<Execution> => {
  const { model } = context.generator;
  const { disabledStep } = original;
  const [kind, action] = [failureKind(original), failingAction(original)];
  const test: ShrinkTask["test"] = async (candidate, nextPart) => {
    const execution = await runBehaviour(candidate, {
      ...{ ...context, driver, nextPart },
      knownSteps: disabledStep && [disabledStep],
      selectDisabled: disabledStep && ((steps) => steps.filter(({ named }) => named.action === action)),
    });
    return execution.reasons.length > 0 && !execution.passesAlone && failureKind(execution) === kind
      ? execution
      : null;
  };
  // The other outcomes of the failing action show whether the driver merely lacks a `chooses`.
  const openActions = openActionsOf(driver, model).concat(action ?? []);
  return shortestOf(original, {
    ...context,
    detail: { openActions, expansionRate: disabledStep ? 1 : 0 },
    test,
  });
};

/** Shrinks a behaviour that violates an invariant of the spec. */
export const shrinkViolation = (
  original: Execution,
  invariant: string,
  context: ShrinkContext,
): Promise<Execution> =>
  shortestOf(original, {
    ...context,
    detail: {},
    test: (candidate) => Promise.resolve(upToViolation(candidate, invariant)),
  });

/** If TLC or the driver becomes unusable, the shortest failure until then still counts. */
const shortestOf = async (original: Execution, task: ShrinkTask): Promise<Execution> => {
  let shortest = original;
  try {
    for await (const execution of shrinkExecution(original, task)) shortest = execution;
  } catch (error) {
    if (![GeneratorError, DriverError, ReplayAborted].some((type) => error instanceof type)) throw error;
  }
  return shortest;
};
