import { setImmediate, setTimeout as pause } from "node:timers/promises";
import { serialize } from "node:v8";
import { errorToString } from "../../common/text.ts";
import type { PlainState, PlainStep } from "../driverFile/userDriver.ts";
import { createOutcomeCounter, type RaceRuns } from "./race.ts";

// Runs concurrent steps as overlapping promises, in the worker thread of an asynchronous driver.

/** A race with its values converted to the form that a driver file receives. */
export interface PlainRace {
  readonly start: PlainState;
  readonly prefix: readonly PlainStep[];
  readonly concurrent: readonly PlainStep[];
  /** How long to repeat the race. `timeout` limits the wait for a response. */
  readonly milliseconds: number;
  readonly timeout: number;
}

/** The unvalidated results of the driver's functions. */
export type PlainOutcome =
  | {
      readonly prefixResponses: readonly unknown[];
      readonly before: unknown;
      readonly responses: readonly unknown[];
      readonly observed: unknown;
    }
  | { readonly crash: string; readonly prefixIndex?: number };

export type PlainRuns = RaceRuns<PlainOutcome>;

type DriverFunctions = Readonly<Record<"start" | "perform" | "project", (argument?: unknown) => unknown>>;

/**
 * The number of runs so far, and how long the concurrent steps took when they were last started without a
 * timer delay.
 */
let runs = 0;
let lastDurationMs = 0;

export const runOverlapping = async (driver: DriverFunctions, race: PlainRace): Promise<PlainRuns> => {
  const outcomes = createOutcomeCounter<PlainOutcome>();
  const deadline = performance.now() + race.milliseconds;
  let canOverlap = false;
  let knowsChoices = false;
  const concurrent = race.concurrent.map((step) => watchChoices(step, () => (knowsChoices = true)));
  do {
    await driver.start(race.start);
    const prefixResponses: unknown[] = [];
    const failure = await runPrefix(driver, race, prefixResponses);
    if (failure !== null) {
      outcomes.add(failure, () => ({ crash: failure, prefixIndex: prefixResponses.length }));
      break;
    }
    // The result may be the system's own object, which the next steps would modify.
    const before = structuredClone(await driver.project());
    const { responses, hasOverlapped } = await startConcurrently(driver, { ...race, concurrent });
    canOverlap ||= hasOverlapped;
    const outcome: PlainOutcome =
      typeof responses === "string"
        ? { crash: responses }
        : { prefixResponses, before, responses, observed: await driver.project() };
    outcomes.add(serialize(outcome).toString("latin1"), () => structuredClone(outcome));
    runs += 1;
    if ("crash" in outcome) break;
  } while (performance.now() < deadline);
  return { outcomes: outcomes.all(), canOverlap, knowsChoices };
};

const watchChoices = (step: PlainStep, onRead: () => void): PlainStep =>
  step.choices === undefined
    ? step
    : {
        ...step,
        get choices() {
          onRead();
          return step.choices;
        },
      };

/** Runs the prefix and collects its responses. Returns the reason if a step fails, and null otherwise. */
const runPrefix = async (driver: DriverFunctions, { prefix, timeout }: PlainRace, responses: unknown[]) => {
  for (const step of prefix) {
    const response = await awaitAll([toPromise(() => driver.perform(step))], timeout);
    if (typeof response === "string") return response;
    responses.push(...response);
  }
  return null;
};

/**
 * Starts the concurrent steps, varying their order and delays between runs. Otherwise the promises would
 * always interleave in the same way.
 */
const startConcurrently = async (driver: DriverFunctions, { concurrent, timeout }: PlainRace) => {
  const count = concurrent.length;
  const round = Math.floor(runs / count);
  const startedAt = performance.now();
  const promises: Promise<unknown>[] = [];
  const pending: Promise<boolean>[] = [];
  for (let position = 0; position < count; position += 1) {
    const index = (runs + position) % count;
    if (position > 0) await stagger(round);
    const response = toPromise(() => driver.perform(concurrent[index]));
    promises[index] = response;
    // This also handles a rejection that occurs before all steps have started.
    pending.push(isPending(response));
  }
  const responses = await awaitAll(promises, timeout);
  if (round % 2 === 0) lastDurationMs = performance.now() - startedAt;
  return { responses, hasOverlapped: (await Promise.all(pending)).includes(true) };
};

/**
 * Delays the next step by some microtasks, by some turns of the event loop or, if the steps are slow, by a
 * fraction of their duration.
 */
const stagger = async (round: number): Promise<void> => {
  const delayIndex = Math.floor(round / 2);
  if (round % 2 === 1 && lastDurationMs > SLOW_MS) {
    // Multiples of the golden ratio are evenly spread for any number of runs.
    await pause(((delayIndex * 0.618) % 1) * lastDurationMs);
    return;
  }
  for (let remaining = delayIndex % MAX_DELAY_TURNS; remaining > 0; remaining -= 1)
    await (round % 2 === 0 ? Promise.resolve() : setImmediate());
};

const SLOW_MS = 3;
const MAX_DELAY_TURNS = 8;

const toPromise = (callback: () => unknown): Promise<unknown> => {
  try {
    return Promise.resolve(callback());
  } catch (error) {
    return Promise.reject(error instanceof Error ? error : new Error(String(error)));
  }
};

const PENDING = Symbol("pending");

/**
 * Returns whether a promise is pending. If it has already settled, it wins the race because it is listed
 * first.
 */
const isPending = (promise: Promise<unknown>): Promise<boolean> =>
  Promise.race([promise, Promise.resolve(PENDING)]).then(
    (first) => first === PENDING,
    () => false,
  );

/**
 * Returns all results, or a description of the failure. It waits for every promise, so that none affects the
 * next run.
 */
const awaitAll = async (
  promises: readonly Promise<unknown>[],
  timeout: number,
): Promise<readonly unknown[] | string> => {
  let timer: NodeJS.Timeout | undefined;
  const timeoutPromise = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), timeout);
  });
  const results = await Promise.race([Promise.allSettled(promises), timeoutPromise]);
  clearTimeout(timer);
  if (results === null) return `the implementation did not respond within ${timeout / 1000} s`;
  const rejection = results.find((result) => result.status === "rejected");
  return rejection === undefined
    ? results.map((result) => (result.status === "fulfilled" ? result.value : undefined))
    : `the implementation failed: ${errorToString(rejection.reason)}`;
};
