import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from "node:worker_threads";
import { packageFile } from "../../files.ts";

/** Milliseconds for one answer of a driver, unless it says otherwise. */
export const DEFAULT_TIMEOUT = 10_000;

/** For the first answer of a program: it may have to be compiled. */
export const STARTING_MS = 120_000;

const NAP_MS = 100;

/** What such a thread has in its `workerData`, besides what it was started with. */
export interface Channel {
  readonly port: MessagePort;
  /** Counts what it has posted. */
  readonly posted: Int32Array;
}

/** Starts the module of that name in a thread, which neither keeps this process alive nor ends it. `from`: a module beside it. */
export const startThread = (
  name: "driverHost" | "commandHost" | "logHost",
  data: object,
  from = import.meta.url,
) => {
  const { port1: port, port2 } = new MessageChannel();
  const posted = new Int32Array(new SharedArrayBuffer(4));
  const isSource = import.meta.filename.endsWith(".ts");
  // For the tests of this repository: the module is TypeScript, too.
  const source = `require("jiti").createJiti(${JSON.stringify(from)}).import("./${name}.ts")`;
  const worker = new Worker(isSource ? source : packageFile("dist", `${name}.js`), {
    eval: isSource,
    workerData: { port: port2, posted, ...data } satisfies Channel,
    transferList: [port2],
  });
  // An error outside of a call ends the thread: then the next question is not answered.
  worker.on("error", () => undefined);
  worker.unref();
  port.unref();
  /**
   * Waits for the thread's next message, and returns undefined after `limit` milliseconds. It calls `heed` regularly with the
   * time waited so far; `heed` can throw to end the wait.
   */
  const receive = (limit = Infinity, heed?: (waited: number) => void): unknown => {
    for (let waited = 0; ;) {
      heed?.(waited);
      const count = Atomics.load(posted, 0);
      const received = receiveMessageOnPort(port);
      if (received !== undefined) return received.message;
      if (waited >= limit) return undefined;
      const nap = Math.min(NAP_MS, limit - waited);
      if (Atomics.wait(posted, 0, count, nap) === "timed-out") waited += nap;
    }
  };
  return { port, worker, posted, receive };
};
