import { PROMPT_DETECTION } from "../../traces/scenario/faults.ts";
import {
  scheduleEvent,
  type ScheduledEvent,
  armTimer,
  applyOutput,
  defaultDelays,
  dequeue,
  type DueEvent,
  isCommandFailure,
  type Runtime,
  nextDue,
  type SimulationEvent,
  type Schedule,
  type Simulation,
  stepContext,
  type FailedCommand,
  type StopCondition,
} from "./eventQueue.ts";
import type { Core, CoreTypes } from "./core.ts";
import { connect, detectDisconnect, executeCommand } from "./faults.ts";
import { createPrng } from "./prng.ts";
import { createWorld, deliver, diskOf, handleEvent, noSink } from "./world.ts";

// A deterministic discrete-event simulation of a cluster: the same schedule always yields the same
// transitions. The sink is called synchronously and in order for every step that has an action.

/**
 * Creates the simulation at time 0, with every node started, its first timers armed and the script scheduled.
 */
export const startSimulation = <T extends CoreTypes>(core: Core<T>, schedule: Schedule<T>): Simulation<T> => {
  const { nodes, seed, script = [] } = schedule;
  const scripted = script.reduce(
    (sim, { at, command }) => scheduleEvent(sim, at, { kind: "command", command }),
    createSimulation(core, schedule),
  );
  // Startup uses a separate generator, so that the rest of the run does not depend on how many values it
  // draws.
  const started = nodes.reduce(
    (sim, node) => {
      const outcome = handleEvent(sim.world, node, { event: { kind: "start" }, now: 0, core });
      return applyOutput(sim, outcome, { core, sink: noSink });
    },
    { ...scripted, random: createPrng(-1 - seed) },
  );
  return { ...started, random: scripted.random, events: 0, steps: 0 };
};

/**
 * Runs until the stop condition holds or no event is left. With `ms`, the clock is then advanced to that
 * time.
 */
export const runUntil = <T extends CoreTypes>(
  start: Simulation<T>,
  until: StopCondition,
  runtime: Runtime<T>,
): Simulation<T> => {
  let sim = start;
  let due = nextDueWithinLimit(sim, until);
  while (due !== undefined) {
    const { at, entry } = due;
    sim = reapExitedProcesses(processEvent(dequeue({ ...sim, now: at }, entry), entry, runtime), runtime);
    due = nextDueWithinLimit(sim, until);
  }
  return "ms" in until ? { ...sim, now: Math.max(sim.now, until.ms) } : sim;
};

const createSimulation = <T extends CoreTypes>(core: Core<T>, schedule: Schedule<T>): Simulation<T> => ({
  world: createWorld(core, schedule),
  now: 0,
  events: 0,
  steps: 0,
  queue: [],
  scheduledCount: 0,
  random: createPrng(schedule.seed),
  pauses: {},
  delays: schedule.delays ?? defaultDelays,
  lastArrival: {},
  cuts: [],
  clocks: {},
  exitedNodes: [],
  failedCommands: [],
});

/** Removes the processes that have exited by themselves, before any other event is processed. */
const reapExitedProcesses = <T extends CoreTypes>(sim: Simulation<T>, runtime: Runtime<T>): Simulation<T> => {
  if (sim.exitedNodes.length === 0) return sim;
  return sim.exitedNodes.reduce<Simulation<T>>(
    (current, node) => {
      const result = executeCommand(
        current,
        { kind: "crash", node, detectionDelay: PROMPT_DETECTION },
        runtime,
      );
      return isCommandFailure(result) ? current : result;
    },
    { ...sim, exitedNodes: [] },
  );
};

const nextDueWithinLimit = <T extends CoreTypes>(
  sim: Simulation<T>,
  until: StopCondition,
): DueEvent<T> | undefined => {
  const due = nextDue(sim.queue, sim.pauses);
  if (due === undefined) return undefined;
  if ("ms" in until)
    return due.at <= until.ms && sim.events < (until.maxEvents ?? Infinity) ? due : undefined;
  if ("events" in until) return sim.events < until.events ? due : undefined;
  return sim.steps < until.steps && sim.events < MAX_EVENTS_PER_STEP * until.steps ? due : undefined;
};

/** Ends the run of a faulty core whose periodic timers never lead to a step. */
const MAX_EVENTS_PER_STEP = 200;

const processEvent = <T extends CoreTypes>(
  sim: Simulation<T>,
  { event }: ScheduledEvent<T>,
  runtime: Runtime<T>,
): Simulation<T> => {
  switch (event.kind) {
    case "command":
      return runScriptCommand(sim, event, runtime);
    case "timer":
      return fireTimer(sim, event, runtime);
    case "detectDisconnect":
      return detectDisconnect(sim, event, runtime);
    case "connect":
      return connect(sim, event, runtime);
    case "arrival": {
      const outcome = deliver(sim.world, { ...event, ...stepContext(sim, event.to, runtime) });
      return outcome === undefined ? sim : applyOutput(sim, outcome, runtime);
    }
  }
};

const runScriptCommand = <T extends CoreTypes>(
  sim: Simulation<T>,
  { command, line }: Extract<SimulationEvent<T>, { kind: "command" }>,
  runtime: Runtime<T>,
): Simulation<T> => {
  const result = executeCommand(sim, command, runtime);
  if (!isCommandFailure(result)) return result;
  const failure: FailedCommand = {
    at: sim.now,
    reason: result.failureReason,
    ...(line === undefined ? {} : { line }),
  };
  return { ...sim, failedCommands: [...sim.failedCommands, failure] };
};

const fireTimer = <T extends CoreTypes>(
  sim: Simulation<T>,
  { node, timer }: Extract<SimulationEvent<T>, { kind: "timer" }>,
  runtime: Runtime<T>,
): Simulation<T> => {
  const { core } = runtime;
  const outcome = handleEvent(sim.world, node, {
    event: { kind: "timer", timer },
    ...stepContext(sim, node, runtime),
  });
  // A recurring timer is re-armed before the output is applied, because the output may cancel it.
  const { isRecurring } = core.timer(timer, diskOf(sim.world, node));
  return applyOutput(isRecurring ? armTimer(sim, { node, timer }, core) : sim, outcome, runtime);
};
