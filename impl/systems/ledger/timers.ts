import type { Broker } from "../../broker/core.ts";
import type { CoreTypes, Tasks } from "../../cluster/core.ts";
import type { LedgerState, LedgerTimer } from "../../ledger/types.ts";

// The spec has no clock, so this states when the ledger's timers must run (docs/blazingmq/protocol.md, 3.3 and 3.4).
// It does not use the ledger's own predicates, whose bugs it would share.

type Timer = Broker["timer"];

/** The tasks of a complete node, or of a ledger on its own. */
type StepTasks = Tasks<CoreTypes & Pick<Broker, "timer" | "message">>;

export const LEDGER_TIMERS: readonly LedgerTimer[] = ["REQUEST", "WATCHDOG"];

const AWAITING_RESPONSE: readonly string[] = ["FOL_WAITING", "LDR_HEALING_STG2"];
const HEALING: readonly string[] = [
  ...AWAITING_RESPONSE,
  "FOL_HEALING",
  "LDR_HEALING_STG1",
  "LDR_HEALING_STG3",
];

/** Returns the timers that run after a step. `expired` is the one-shot timer that caused the step, if any. */
export const runningAfter = (
  running: readonly Timer[],
  { cancelledTimers, timers }: StepTasks,
  expired?: Timer,
): readonly Timer[] => [
  ...running.filter(
    (timer) => timer !== expired && !cancelledTimers.includes(timer) && !timers.includes(timer),
  ),
  ...timers,
];

/** Checks the timers that a step armed, and those that run after it. Arming a running timer again postpones it. */
export const ledgerTimerViolations = (
  before: LedgerState,
  after: LedgerState,
  { timers: armed, messages }: StepTasks,
  running: readonly Timer[],
): readonly string[] => {
  const isHealing = HEALING.includes(after.fsm);
  const mustRun = { WATCHDOG: isHealing, REQUEST: AWAITING_RESPONSE.includes(after.fsm) };
  const starts = {
    WATCHDOG: !HEALING.includes(before.fsm) || after.session !== before.session,
    REQUEST: messages.some(
      ({ message: { kind } }) => kind === "RegistrationRequest" || kind === "StateRequest",
    ),
  };
  return LEDGER_TIMERS.flatMap((timer) => {
    const describe = (fault: string): string =>
      `${fault} its ${timer} timer in a step from ${before.fsm} to ${after.fsm} (protocol 3.3, 3.4)`;
    const mustArm = mustRun[timer] && starts[timer];
    if (armed.includes(timer) !== mustArm) return describe(mustArm ? "does not arm" : "wrongly arms");
    if (mustRun[timer] && !running.includes(timer)) return describe("loses");
    return !isHealing && running.includes(timer) ? describe("does not cancel") : [];
  });
};
