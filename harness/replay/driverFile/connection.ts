import type {
  CommandFailure,
  CommandOptions,
  CancelMode,
  Handshake,
  HostMessage,
  DriverRequest,
  EngineMessage,
} from "./commandHost.ts";
import { GRACE_MS, watchInterrupts } from "./interrupts.ts";
import { startThread } from "./thread.ts";

export type Connection = ReturnType<typeof connect>;

/**
 * Starts the worker thread that communicates with the driver process, and returns a blocking interface to it.
 */
export const connect = (options: CommandOptions, signal?: AbortSignal) => {
  const interrupts = watchInterrupts(signal);
  const handle = startThread("commandHost", options);
  const { port, worker, receive } = handle;
  const thread = { ...handle, exited: new Promise((resolve) => worker.once("exit", resolve)) };
  const post = (message: EngineMessage): void => port.postMessage(message);
  let responses: readonly string[] = [];
  let index: number = 0;
  let failure: CommandFailure | null = null;
  /**
   * Blocks until the next message. The thread always posts either a response or a failure, so this
   * terminates.
   */
  const receiveMessage = (): HostMessage => {
    const message = receive(Infinity, interrupts.throwIfAborted) as HostMessage;
    if ("failure" in message) failure = message.failure;
    if ("responses" in message) [responses, index] = [message.responses, 0];
    return message;
  };
  const nextOrFailure = (): string | CommandFailure => {
    while (index >= responses.length) {
      if (failure !== null) return failure;
      receiveMessage();
    }
    index += 1;
    return responses[index - 1] ?? "";
  };
  return {
    handshake: async (): Promise<Handshake> => {
      const message = await new Promise<Handshake>((resolve) => {
        port.once("message", resolve);
        signal?.addEventListener("abort", () => resolve({ failure: INTERRUPTED }), { once: true });
      });
      if ("failure" in message) failure = message.failure;
      return message;
    },
    send: (requests: readonly DriverRequest[]): void => post(requests),
    /** Waits for the next response. */
    next: (onFailure: (failure: CommandFailure) => never): string => {
      const response = nextOrFailure();
      return typeof response === "string" ? response : onFailure(response);
    },
    /** Discards responses. Returns false if the driver failed before sending that many. */
    skip: (count: number): boolean => {
      for (let remaining = count; remaining > 0; remaining -= 1)
        if (typeof nextOrFailure() !== "string") return false;
      return true;
    },
    /** Cancels all pending requests. Returns true if the driver failed at one of them and was restarted. */
    cancel: (mode: CancelMode = "dropPending"): boolean => {
      interrupts.throwIfAborted(0);
      post(mode);
      for (;;) {
        const message = receiveMessage();
        if ("failure" in message && message.failure.kind === "startFailed") return true;
        if (!("isCanceled" in message)) continue;
        [responses, index, failure] = [[], 0, null];
        return message.hasFailed;
      }
    },
    /** Shuts the driver down and returns the failure, if any. */
    end: (): Promise<CommandFailure | null> => {
      // A driver that has already failed needs no shutdown, and its thread may not respond.
      return stopThread(thread, failure !== null ? 0 : interrupts.hasAborted() ? GRACE_MS : null);
    },
  };
};

type Thread = ReturnType<typeof startThread> & { readonly exited: Promise<unknown> };

/** Stops the thread. `limit` overrides the driver's usual shutdown timeout, in milliseconds. */
const stopThread = async ({ port, worker, receive, exited }: Thread, limit: number | null) => {
  worker.ref();
  if (limit !== 0) port.postMessage("stop" satisfies EngineMessage);
  const timer = limit === null ? undefined : setTimeout(() => void worker.terminate(), limit);
  await exited;
  clearTimeout(timer);
  for (;;) {
    const message = receive(0) as HostMessage | undefined;
    if (message === undefined) return null;
    if ("shutdownFailure" in message) return message.shutdownFailure;
    // The driver process exited on its own after its last response.
    if ("failure" in message && message.failure.request === null) return message.failure;
  }
};

const INTERRUPTED: CommandFailure = {
  kind: "startFailed",
  reason: "interrupted while the driver was starting",
  request: null,
  output: [],
};
