import {
  CrashError,
  DriverError,
  DriverTimeoutError,
  type DriverContext,
} from "../driverFile/driverContext.ts";
import { errorToString } from "../../common/text.ts";
import { ReplayAborted } from "../driver.ts";
import type { HostedDriver } from "../driverFile/hostedDriver.ts";
import { parseStepResponse } from "../driverFile/wrapDriver.ts";
import type { PlainOutcome, PlainRace, PlainRuns } from "./runOverlapping.ts";
import type { Race, RaceOutcome, Racer } from "./race.ts";

/** Creates a runner for concurrent steps in an asynchronous driver, whose promises overlap. */
export const createHostedRacer = (host: HostedDriver, context: DriverContext): Racer => {
  const parseOutcome = ({ prefix, concurrent }: Race, raw: PlainOutcome): RaceOutcome => {
    if ("crash" in raw) return { kind: "crashed", reason: raw.crash, prefixIndex: raw.prefixIndex };
    return {
      kind: "completed",
      prefixResponses: prefix.map((step, index) =>
        parseStepResponse(raw.prefixResponses[index], step, context),
      ),
      before: context.parseState(raw.before),
      responses: concurrent.map((step, index) => parseStepResponse(raw.responses[index], step, context)),
      observed: context.parseState(raw.observed),
    };
  };
  return (race, milliseconds) => {
    const plain: Omit<RaceRequest, "milliseconds"> = {
      start: context.encode.state(race.start),
      prefix: race.prefix.map(context.encode.step),
      concurrent: race.concurrent.map(context.encode.step),
    };
    const { outcomes, ...flags } = context.call("perform", () => run(host, { ...plain, milliseconds }));
    return {
      outcomes: outcomes.map((entry) => ({ ...entry, outcome: parseOutcome(race, entry.outcome) })),
      ...flags,
    };
  };
};

type RaceRequest = Omit<PlainRace, "timeout">;

const run = (host: HostedDriver, race: RaceRequest): PlainRuns => {
  const singleRun = (outcome: PlainOutcome): PlainRuns => ({
    outcomes: [{ outcome, runs: 1 }],
    canOverlap: false,
  });
  if (race.concurrent.length === 0) return singleRun(runSequentially(host, race));
  try {
    return host.race(race);
  } catch (error) {
    if (error instanceof CrashError || error instanceof DriverTimeoutError)
      return singleRun({ crash: describeError(error) });
    throw error;
  }
};

/** Runs the prefix with one call per step, so that a crash or hang can be attributed to its step. */
const runSequentially = (
  { driver, hasCrashed, lateFailure }: HostedDriver,
  { start, prefix }: RaceRequest,
): PlainOutcome => {
  const pollLateFailure = (): string | null => (hasCrashed() ? lateFailure(0) : null);
  // Discard any late failure from earlier runs, which these steps did not cause.
  pollLateFailure();
  driver.start(start);
  const prefixResponses: unknown[] = [];
  try {
    for (const step of prefix) {
      const response = driver.perform(step);
      const failure = pollLateFailure();
      if (failure !== null)
        return { crash: `the implementation ${failure}`, prefixIndex: prefixResponses.length };
      prefixResponses.push(response);
    }
  } catch (error) {
    if (error instanceof ReplayAborted || error instanceof DriverError) throw error;
    return { crash: describeError(error), prefixIndex: prefixResponses.length };
  }
  const observed = driver.project();
  return { prefixResponses, before: observed, responses: [], observed };
};

const describeError = (error: unknown): string => {
  if (error instanceof DriverTimeoutError) return `the implementation did not respond ${error.message}`;
  return error instanceof CrashError
    ? `the implementation ${error.message}`
    : `the implementation failed: ${errorToString(error)}`;
};
