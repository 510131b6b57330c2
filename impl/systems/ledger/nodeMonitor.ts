import { isDeepStrictEqual } from "node:util";
import { type Broker, type BrokerDisk, type BrokerState, LEDGER_TIMEOUTS_MS } from "../../broker/core.ts";
import { BROKER_LIMITS, type BrokerLimits } from "../../broker/limits.ts";
import type { Core, CoreEvent, CoreStep, NodeId, Tasks } from "../../cluster/core.ts";
import { TIMER_KINDS } from "../../elector/types.ts";
import type { LedgerRequest, LedgerState } from "../../ledger/types.ts";
import { timerViolations } from "../election/monitor.ts";
import { checkTimer, compareLeaderTimeout } from "../timeouts/durations.ts";
import { wireViolations } from "../wire.ts";
import { LEDGER_TIMERS, ledgerTimerViolations, runningAfter } from "./timers.ts";

// Checks what neither spec says about a complete node: its timers, the encoding and the order of its messages, and how
// its elector and its ledger work together. Section numbers refer to docs/blazingmq/protocol.md.

interface NodeHistory {
  readonly disk: BrokerDisk;
  running: readonly Broker["timer"][];
  /** The highest term of any incarnation. */
  highestTerm: number;
}

interface ObservedStep extends Pick<CoreStep<Broker>, "action"> {
  readonly event: CoreEvent<Broker>;
  readonly before: BrokerState;
  readonly after: BrokerState;
  readonly tasks: Tasks<Broker>;
}

/** Returns a function that adds the checks to a core. All cores that it wraps must belong to one simulated run. */
export const createNodeMonitor = (
  onViolation: (violation: string) => void,
): ((core: Core<Broker>) => Core<Broker>) => {
  const histories = new Map<NodeId, NodeHistory>();
  return (core) => ({
    ...core,
    create: (context, disk) => {
      const state = core.create(context, disk);
      const { disk: first = disk, highestTerm = disk.repaired?.votedIn ?? 0 } =
        histories.get(context.self) ?? {};
      // The settings come from the first disk, because the code under test has saved the later ones.
      const history = { disk: { ...first, log: disk.log }, running: [], highestTerm };
      histories.set(context.self, history);
      for (const violation of newProcessViolations(core, state, history))
        onViolation(`${context.self}: ${violation}`);
      return state;
    },
    step: (before, input) => {
      const [{ self }, { event }, result] = [before.elector, input, core.step(before, input)];
      const history = histories.get(self);
      if (history === undefined) throw new Error(`${self} was not created under this monitor`);
      const step = {
        event,
        before,
        after: result.state,
        action: result.action,
        tasks: core.tasks(result.output),
      };
      const hasExpired = event.kind === "timer" && !core.timer(event.timer, history.disk).isRecurring;
      history.running = runningAfter(history.running, step.tasks, hasExpired ? event.timer : undefined);
      history.highestTerm = Math.max(history.highestTerm, step.after.elector.term);
      for (const violation of stepViolations(core, step, history))
        onViolation(`${result.action?.name ?? event.kind}: ${self}: ${violation}`);
      return result;
    },
  });
};

function* newProcessViolations(
  core: Core<Broker>,
  { elector }: BrokerState,
  { disk, highestTerm }: NodeHistory,
): Generator<string> {
  const { config, log, repaired, timeouts = LEDGER_TIMEOUTS_MS } = disk;
  const term = repaired === undefined ? log.lsn[0] : Math.max(log.lsn[0], highestTerm);
  if (elector.term !== term) yield `starts in term ${elector.term}, expected ${term} (protocol 1.9)`;
  const settings = { ...config, ...timeouts };
  const wrongTimeout = compareLeaderTimeout(elector.leaderInactivityInterval, settings);
  if (wrongTimeout !== undefined) yield `${wrongTimeout} (protocol 1.6)`;
  for (const timer of [...TIMER_KINDS, ...LEDGER_TIMERS]) {
    const violation = checkTimer(timer, core.timer(timer, disk), settings);
    if (violation !== undefined) yield violation;
  }
}

function* stepViolations(
  core: Core<Broker>,
  step: ObservedStep,
  { running, disk: { limits = BROKER_LIMITS } }: NodeHistory,
): Generator<string> {
  const { event, before, after, tasks } = step;
  const runningTimers = TIMER_KINDS.filter((timer) => running.includes(timer));
  yield* timerViolations(after.elector, { runningTimers, reason: after.elector.reason, mayKeepCheck: true });
  yield* ledgerTimerViolations(before.ledger, after.ledger, tasks, running);
  yield* wireViolations(tasks.messages, core.decode);
  const electorIndex = tasks.messages.findIndex(({ message }) => "term" in message);
  if (electorIndex >= 0 && electorIndex !== (event.kind === "timer" ? 0 : tasks.messages.length - 1))
    yield "sends the messages of its elector and its ledger in the wrong order (protocol 1.3)";
  const isServing = /^(?:UNKNOWN$|FOL_|LDR_)/u.test(after.ledger.fsm);
  if ((tasks.exits === true) === isServing)
    yield `${isServing ? "exits" : "does not exit"} in the state ${after.ledger.fsm}`;
  for (const { queues } of [after.ledger.memory, after.ledger.log.state])
    if (queues.some(([name], index) => index > 0 && name <= (queues[index - 1]?.[0] ?? "")))
      yield "does not keep its queues sorted by their code units (see impl/ledger/queues.ts)";
  if (isServing) yield* inputViolations(step, limits);
}

/** The ledger's spec allows any result of an election and any request at any time, so it cannot miss one. */
function* inputViolations(
  { event, before, after: { elector, ledger }, action }: ObservedStep,
  limits: BrokerLimits,
): Generator<string> {
  const took = (...names: readonly string[]): boolean =>
    action?.ledger.some((result) => names.includes(result.action.name)) === true;
  const isNotified = elector.age !== before.elector.age;
  if (
    took("Lead", "Follow", "NoLeader") !== isNotified ||
    (isNotified && (ledger.leader !== elector.leaderId || ledger.term !== elector.term))
  )
    yield "does not pass exactly the notifications of its elector to its ledger (protocol 3.2)";
  if (event.kind === "setQuorum" && (elector.quorum !== event.quorum || ledger.quorum !== event.quorum))
    yield "does not set the quorum of both its elector and its ledger (protocol 1.8)";
  if (
    "queue" in event &&
    took("AssignQueue", "UpdateQueue", "UnassignQueue") !== mustActOn(event, before.ledger)
  )
    yield `does not act exactly on the requests that change its queues, such as ${JSON.stringify(event)} (see impl/ledger/step.ts)`;
  if (event.kind === "stop") yield "ignores a request to stop";
  const { records, snapshotQueues } = before.ledger.log;
  const isFull =
    before.ledger.status === "ACTIVE" &&
    (records >= limits.recordsPerFile || snapshotQueues >= limits.snapshotQueuesPerFile);
  if (took("Rollover") !== (isFull || event.kind === "rollover"))
    yield "does not start a new ledger file exactly when it has healed and the old one is full, or on request (protocol 3.7)";
}

const mustActOn = (
  request: Extract<LedgerRequest, { queue: string }>,
  { leader, self, status, memory }: LedgerState,
): boolean => {
  const current = memory.queues.find(([name]) => name === request.queue)?.[1];
  const wanted = "apps" in request ? new Set(request.apps) : undefined;
  return leader === self && status === "ACTIVE" && !isDeepStrictEqual(current && new Set(current), wanted);
};
