import { setImmediate } from "node:timers/promises";
import type { Problem, Result } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { SINGLE_SHARD, type Shard } from "../../common/shard.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { pluralize } from "../../common/text.ts";
import { throttleProgress } from "../../common/throttleProgress.ts";
import { MAX_TIMER_MILLISECONDS } from "../../tlc/supervise.ts";
import { isStopRequested } from "../../tlc/signalWatchdog.ts";
import { evaluationProblem } from "../model/stopProblems.ts";
import { SHRINK_SECONDS } from "../shrinker.ts";
import type { Behaviour } from "./behaviour.ts";
import {
  GeneratorError,
  withGenerator,
  type BehaviourGenerator,
  type Detail,
  type GeneratorSession,
} from "./generator.ts";
import { createTally, type Tally } from "./statistics.ts";

/** What to simulate: a number of behaviours, or as many as a time budget allows. */
export interface SimulationRequest {
  readonly behaviours?: number;
  readonly seconds?: number;
  /** The maximum number of steps in a behaviour. */
  readonly depth: number;
  readonly seed: number;
  /** A shard takes every nth behaviour. */
  readonly shard?: Shard;
}

/** The result of a simulation. If it ended early, it covers the behaviours until then. */
export interface Simulation {
  readonly request: SimulationRequest;
  readonly tally: Tally;
  /** The reasons why the simulation is incomplete. */
  readonly problems: readonly Problem[];
}

/** A time budget starts with the first behaviour, which may take this much longer than the budget. */
const WARM_UP_SECONDS = 30;

/** From this many steps or seconds on, the JVM's optimizing compiler pays off. */
const LONG_RUN = { steps: 500_000, seconds: 120 };

/** Runs a generator with the limits that a simulation needs. */
export const withSimulator = <R>(
  spec: LoadedSpec,
  session: GeneratorSession,
  { behaviours = 0, seconds = 0, depth }: SimulationRequest,
  use: (generator: BehaviourGenerator) => Promise<R>,
): Promise<Result<R>> => {
  const isLongRun = seconds >= LONG_RUN.seconds || behaviours * depth >= LONG_RUN.steps;
  const timeoutSeconds =
    session.timeoutSeconds && session.timeoutSeconds + WARM_UP_SECONDS + seconds + SHRINK_SECONDS;
  const cachesWalks = seconds === 0 && behaviours <= thresholds.cachedBehaviours;
  return withGenerator(spec, { ...session, isLongRun, cachesWalks, timeoutSeconds }, use);
};

export interface BehaviourConsumer extends Detail {
  /** The number of steps to generate at first. */
  readonly length: number;
  /** Returns the behaviour that was actually executed, or null if there is none. */
  readonly run: (generated: Behaviour, number: number, isStopped: () => boolean) => Promise<Behaviour | null>;
  /** Returns whether further behaviours are of no use. */
  readonly isDone: () => boolean;
}

/** Passes random behaviours to a consumer in the order of their numbers, while later ones are generated. */
export const simulate = async (
  generator: BehaviourGenerator,
  request: SimulationRequest,
  consumer: BehaviourConsumer,
  session: GeneratorSession,
): Promise<Simulation> => {
  const { spec } = generator.model;
  const { seconds } = request;
  let deadline =
    performance.now() +
    1000 * (seconds === undefined ? (session.timeoutSeconds ?? Infinity) : seconds + WARM_UP_SECONDS);
  const isStopped = (): boolean => isStopRequested(session.signal) || performance.now() >= deadline;
  const tally = createTally(generator.model, request.depth);
  const report = throttleProgress(session.progress);
  const problems: Problem[] = [];
  let count = 0;
  let steps = 0;
  let wasStopped = false;
  try {
    for (const { number, walk } of requestWalks(generator, request, consumer, session.jobs)) {
      const generated = await beforeDeadline(walk, deadline);
      if (count === 0 && generated !== null && seconds !== undefined)
        deadline = performance.now() + 1000 * seconds;
      const behaviour =
        generated === null || isStopped() ? null : await consumer.run(generated, number, isStopped);
      wasStopped = (behaviour === null || behaviour.end === "stopped") && isStopped();
      if (behaviour === null || (wasStopped && behaviour.transitions.length === 0)) break;
      tally.add(behaviour, number);
      [count, steps] = [count + 1, steps + behaviour.transitions.length];
      if (behaviour.error && problems.length === 0)
        problems.push({ ...evaluationProblem(behaviour.error, spec), code: "INC090" });
      report(() => `simulation: ${pluralize(count, "behaviour")}, ${pluralize(steps, "step")}`);
      if (consumer.isDone()) break;
    }
  } catch (error) {
    if (!(error instanceof GeneratorError)) throw error;
    wasStopped = isStopped();
    if (!wasStopped) problems.push(error.problem);
  }
  return {
    request,
    tally: tally.result(),
    problems: [...problems, ...(wasStopped ? stopProblems(count, request, session) : [])],
  };
};

/** The end of a time budget is the regular end of a simulation, and no problem. */
const stopProblems = (
  count: number,
  { seconds }: SimulationRequest,
  { signal }: GeneratorSession,
): readonly Problem[] => {
  if (seconds !== undefined && !isStopRequested(signal)) return [];
  const message = `the simulation ${isStopRequested(signal) ? "was stopped on request" : "timed out"} after ${pluralize(count, "behaviour")}`;
  return [
    { code: "INC090", message, repair: "Raise --timeout, or set a time budget, as in --simulate 60s." },
  ];
};

/** Yields the walks of a shard, and keeps enough requests ahead to occupy all threads. */
function* requestWalks(
  generator: BehaviourGenerator,
  { behaviours = Infinity, shard = SINGLE_SHARD }: SimulationRequest,
  { length, expansionRate, openActions }: BehaviourConsumer,
  jobs: number,
): Generator<{ readonly number: number; readonly walk: Promise<Behaviour> }> {
  const ahead = [];
  for (let number = shard.index; number <= behaviours; number += shard.of) {
    const walk = generator.walk({ number, length, expansionRate, openActions });
    // Nobody awaits the remaining walks after an early end.
    walk.catch(() => undefined);
    ahead.push({ number, walk });
    if (ahead.length > 2 * jobs) yield* ahead.splice(0, 1);
  }
  yield* ahead;
}

/** Resolves to null at the deadline, because an evaluation may never end. Also lets Node handle signals. */
const beforeDeadline = async <T>(promise: Promise<T>, deadline: number): Promise<T | null> => {
  await setImmediate();
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<null>((resolve) => {
    // Timers may fire slightly early.
    const delay = Math.max(0, deadline - performance.now()) + 50;
    timer = setTimeout(resolve, Math.min(delay, MAX_TIMER_MILLISECONDS), null);
  });
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer));
};
