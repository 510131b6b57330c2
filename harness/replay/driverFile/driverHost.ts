import { workerData } from "node:worker_threads";
import { loadModule } from "../../spec/loadModule.ts";
import { runOverlapping, type PlainRace } from "../parallel/overlap.ts";
import type { Channel } from "./thread.ts";

// The thread in which an asynchronous driver runs: the engine asks one question at a time, and waits for the answer.

/** Where the driver comes from: it is loaded once more. */
export interface DriverSource {
  readonly file: string;
  /** What a function that makes the driver gets. */
  readonly spec: unknown;
}

interface DriverCall {
  readonly name: string;
  readonly args: readonly unknown[];
}

export type Answer = { readonly value: unknown } | { readonly error: unknown };

const { file, spec, posted, port } = workerData as DriverSource & Channel;

const load = async (): Promise<Readonly<Record<string, unknown>>> => {
  // DRV001: the driver file cannot be loaded, or has no default export
  const loaded = await loadModule(file, { code: "DRV001", repair: "" });
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join("; "));
  const made =
    typeof loaded.value === "function" ? (loaded.value as (spec: unknown) => unknown)(spec) : loaded.value;
  return (await made) as Readonly<Record<string, unknown>>;
};

const driver = load();
const wake = (): void => {
  Atomics.add(posted, 0, 1);
  Atomics.notify(posted, 0);
};
// Ready, or not: the first answer then says why.
driver.then(wake, wake);

const answerTo = async ({ name, args }: DriverCall): Promise<Answer> => {
  try {
    const made = await driver;
    if (name === "race") return { value: await runOverlapping(made as never, args[0] as PlainRace) };
    const use = made[name] as (...args: readonly unknown[]) => unknown;
    return { value: await use.apply(made, [...args]) };
  } catch (error) {
    return { error };
  }
};

port.on("message", (question: DriverCall) => {
  void answerTo(question).then((answer) => {
    try {
      port.postMessage(answer);
    } catch (error) {
      const reason = `its answer cannot be sent to another thread: ${String(error)}`;
      port.postMessage({ error: new Error(reason) });
    }
    wake();
  });
});
