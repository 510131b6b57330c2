import { setImmediate, setTimeout as pause } from "node:timers/promises";
import { workerData } from "node:worker_threads";
import { loadModule } from "../../spec/loadModule.ts";
import { thrownText } from "../../text.ts";
import { runOverlapping, type PlainRace } from "../parallel/overlap.ts";
import type { Channel } from "./thread.ts";

// The thread in which an asynchronous driver runs: the engine asks one question at a time, and waits for the answer.

/** Where the driver comes from: it is loaded once more. */
export interface DriverSource {
  readonly file: string;
  /** What a function that makes the driver gets. */
  readonly spec: unknown;
}

export interface DriverCall {
  /** Comes back with the answer. */
  readonly id: number;
  readonly name: string;
  readonly args: readonly unknown[];
}

export type Answer =
  | { readonly value: unknown }
  | { readonly error: unknown }
  /** At any time, and besides the answers: what would have ended a process, in words. */
  | { readonly crash: string };

const { file, spec, posted, port } = workerData as DriverSource & Channel;

const load = async (): Promise<Readonly<Record<string, unknown>>> => {
  // DRV001: the driver file cannot be loaded, or has no default export
  const loaded = await loadModule(file, { code: "DRV001", repair: "" });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join("; "));
  const made =
    typeof loaded.value === "function" ? (loaded.value as (spec: unknown) => unknown)(spec) : loaded.value;
  return (await made) as Readonly<Record<string, unknown>>;
};

const wake = (): void => {
  Atomics.add(posted, 0, 1);
  Atomics.notify(posted, 0);
};

let hasCrashed = false;

/** The thread goes on: a crash belongs to a step, and the engine may be about to ask for something else. */
const crash = (reason: string): void => {
  if (hasCrashed) return;
  hasCrashed = true;
  port.postMessage({ crash: reason } satisfies Answer);
  wake();
};

/** Where it was thrown. */
const placeOf = (error: unknown): string => {
  const frame = error instanceof Error ? /^\s+(at (?!.*\bnode:).*)$/m.exec(error.stack ?? "") : null;
  return frame === null ? "" : `\n${frame[1] ?? ""}`;
};

process.on("uncaughtException", (error, origin) => {
  // A program that listens itself lives on.
  if (process.listenerCount("uncaughtException") > 1) return;
  const what =
    origin === "unhandledRejection" ? "left a rejection unhandled" : "threw where nobody catches it";
  crash(`${what}, here or a little earlier: ${thrownText(error)}${placeOf(error)}`);
});

// oxlint-disable-next-line no-restricted-properties -- it is not called: that of the driver would end this thread unheard
process.exit = (code) => {
  const reason = `ended with exit code ${code ?? 0}`;
  crash(reason);
  throw new Error(`it ${reason}`);
};

/** For the timers that the last steps have left. */
const SETTLE_MS = 30;

const driver = load();
// Ready, or not: the first answer then says why.
driver.then(wake, wake);

const answerTo = async ({ name, args }: DriverCall): Promise<Answer> => {
  try {
    const made = await driver;
    if (name === "race") return { value: await runOverlapping(made as never, args[0] as PlainRace) };
    if (name === "settle") return { value: await pause(SETTLE_MS, null) };
    const use = made[name] as (...args: readonly unknown[]) => unknown;
    return { value: await use.apply(made, [...args]) };
  } catch (error) {
    return { error };
  }
};

port.on("message", (question: DriverCall) => {
  void answerTo(question).then(async (answer) => {
    // Node says only in its next turn which rejections nobody handles.
    if (question.name === "perform" || question.name === "race") await setImmediate();
    const { id } = question;
    try {
      port.postMessage({ id, ...answer });
    } catch (error) {
      const reason = `its answer cannot be sent to another thread: ${String(error)}`;
      port.postMessage({ id, error: new Error(reason) });
    }
    wake();
  });
});
