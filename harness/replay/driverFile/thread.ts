import { MessageChannel, receiveMessageOnPort, type MessagePort } from "node:worker_threads";
import { startHost, type HostName } from "../../common/threads.ts";

/** The default timeout for one driver response, in milliseconds. */
export const DEFAULT_TIMEOUT = 10_000;

/** The timeout for a driver process's first response, which may include compiling it. */
export const START_TIMEOUT_MS = 120_000;

const POLL_MS = 100;

/** The fields that `startThread` adds to a thread's `workerData`. */
export interface Channel {
  readonly port: MessagePort;
  /** A shared counter of the messages that the thread has posted. */
  readonly posted: Int32Array;
}

/**
 * Runs a module in a worker thread that neither keeps this process alive nor terminates it. `from` is the URL
 * of a module in the same directory.
 */
export const startThread = (name: HostName, data: object, from = import.meta.url) => {
  const { port1: port, port2 } = new MessageChannel();
  const posted = new Int32Array(new SharedArrayBuffer(4));
  const worker = startHost(name, from, {
    workerData: { port: port2, posted, ...data } satisfies Channel,
    transferList: [port2],
  });
  // An error outside a call ends the thread, and the next call then times out.
  worker.on("error", () => undefined);
  worker.unref();
  port.unref();
  /**
   * Blocks until the thread's next message, or returns undefined after `limit` milliseconds. It periodically
   * calls `onWait` with the time waited so far; `onWait` can throw to abort the wait.
   */
  const receive = (limit = Infinity, onWait?: (waited: number) => void): unknown => {
    for (let waited = 0; ;) {
      onWait?.(waited);
      const count = Atomics.load(posted, 0);
      const received = receiveMessageOnPort(port);
      if (received !== undefined) return received.message;
      if (waited >= limit) return undefined;
      const sleepMs = Math.min(POLL_MS, limit - waited);
      if (Atomics.wait(posted, 0, count, sleepMs) === "timed-out") waited += sleepMs;
    }
  };
  return { port, worker, posted, receive };
};
