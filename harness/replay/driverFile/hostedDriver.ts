import { NoAnswerError } from "./driverContext.ts";
import type { Answer, DriverSource } from "./driverHost.ts";
import type { PlainRace, PlainRuns } from "../parallel/overlap.ts";
import { DEFAULT_TIMEOUT, startThread } from "./thread.ts";
import type { StatefulDriver } from "./userDriver.ts";

/** Its module may connect to something, and has been loaded once before. */
const LOADING_MS = 60_000;

export type HostedDriver = ReturnType<typeof hostDriver>;

/**
 * Runs a driver whose functions return promises. The engine is synchronous, because a driver takes millions of steps:
 * so the driver runs in another thread, and this one sleeps until it answers. A driver that never answers is ended.
 */
export const hostDriver = (driver: StatefulDriver, source: DriverSource) => {
  const open = () => {
    const started = startThread("driverHost", source);
    Atomics.wait(started.posted, 0, 0, LOADING_MS);
    return started;
  };
  let thread = open();
  const end = (): Promise<void> => thread.worker.terminate().then(() => undefined);
  const timeout = driver.timeout ?? DEFAULT_TIMEOUT;
  let isOver = false;
  const call = (name: string, ...args: readonly unknown[]): never => callWithin(timeout, name, ...args);
  const callWithin = (limit: number, name: string, ...args: readonly unknown[]): never => {
    if (isOver) {
      // It waits for something else, and would not answer this either; but it can begin anew.
      if (name !== "start" && name !== "load") return undefined as never;
      thread = open();
      isOver = false;
    }
    thread.port.postMessage({ name, args });
    const answer = thread.receive(limit) as Answer | undefined;
    if (answer === undefined) {
      isOver = true;
      void end();
      throw new NoAnswerError(`within ${limit / 1000} s`);
    }
    if ("error" in answer) throw answer.error;
    return answer.value as never;
  };
  return {
    end,
    /** Has it take steps at the same time. */
    race: (race: Omit<PlainRace, "timeout">): PlainRuns => {
      // Each step, what comes before and after the steps, and the steps themselves.
      const calls = race.way.length + 4;
      return callWithin(race.milliseconds + calls * timeout, "race", { ...race, timeout });
    },
    /** Asks the given driver, and waits for its answers. Throws what the driver rejects with. */
    driver: {
      kind: "stateful",
      start: (state) => call("start", state),
      perform: (step) => call("perform", step),
      project: () => call("project"),
      load: driver.load && ((state) => call("load", state)),
      stop: driver.stop && (() => call("stop")),
    } satisfies StatefulDriver,
  };
};
