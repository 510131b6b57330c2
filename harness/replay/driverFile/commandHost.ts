import { workerData } from "node:worker_threads";
import { readLines, spawnGuarded, type SpawnOptions } from "./spawnGuarded.ts";
import { appendOutput } from "./driverOutput.ts";
import { START_TIMEOUT_MS, type Channel } from "./thread.ts";
import { parseExactJson } from "../../../traces/format/exactJson.ts";

// The worker thread that communicates with a driver process (docs/reference/driver-protocol.md). The engine is synchronous, but
// announces the steps that it will probably need. This thread sends them to the driver in batches and buffers
// the responses.

export interface CommandOptions extends SpawnOptions {
  /** The timeout for one response, in milliseconds. */
  readonly timeout: number;
}

/**
 * One request to the driver, with its JSON text. A `together` request holds several concurrent steps. It is
 * followed by one `placeholder` request for each step but the first, so that every response has a request.
 */
export interface DriverRequest {
  readonly kind: "start" | "load" | "step" | "together" | "placeholder";
  readonly text: string;
}

/** The first message to the engine: the driver's capabilities, or the reason why it did not start. */
export type Handshake = { readonly capabilities: DriverCapabilities } | { readonly failure: CommandFailure };

/** A message to the engine. Responses are in order and have their sequence numbers removed. */
export type HostMessage =
  | Handshake
  | { readonly responses: readonly string[] }
  /** The last message, sent only if the driver did not shut down cleanly. */
  | { readonly shutdownFailure: CommandFailure }
  /**
   * All pending requests have been dropped. `hasFailed` means that the driver failed at one and was
   * restarted.
   */
  | { readonly isCanceled: true; readonly hasFailed: boolean };

export interface DriverCapabilities {
  readonly canLoad: boolean;
  /** Whether the driver supports concurrent steps. */
  readonly supportsConcurrency: boolean;
  /** Whether the driver reads and writes a `#bigint` of any size exactly. */
  readonly supportsBigInt: boolean;
  readonly wantsChoices: boolean;
  readonly ignores: readonly string[];
  readonly chooses: readonly string[];
}

/**
 * How to cancel: `dropPending` drops the pending requests, `restart` also kills and replaces the driver
 * process, and `gracefulRestart` replaces it after a clean shutdown.
 */
export type CancelMode = "dropPending" | "restart" | "gracefulRestart";

/** A message from the engine: more requests, a cancellation, or the order to shut down. */
export type EngineMessage = readonly DriverRequest[] | CancelMode | "stop";

/** Describes why the driver will send no more responses. */
export interface CommandFailure {
  readonly kind: "startFailed" | "exited" | "timeout" | "protocolError";
  /** A description of the failure. */
  readonly reason: string;
  /** For an exit or a timeout during a request: the description without its subject, such as "exited with code 1". */
  readonly predicate?: string | undefined;
  /** The request at which the driver failed, or null if that is uncertain. */
  readonly request: DriverRequest | null;
  /** The driver's last lines of output, including the cause of a crash. */
  readonly output: readonly string[];
}

const { timeout, posted, port, ...spawnOptions } = workerData as CommandOptions & Channel;

const HANDSHAKE_LINE = JSON.stringify({ protocol: "tla-driver", version: 1 });

/**
 * The maximum number of steps per batch. A slow driver gets smaller batches so that responses arrive in time.
 */
const MAX_BATCH_SIZE = 512;
const [FAST_BATCH_MS, SLOW_BATCH_MS] = [50, 500];
/** The number of completed requests above which those before the latest start are discarded. */
const MAX_HISTORY = 10_000;
/**
 * The maximum batch size after a cancellation, when the engine's predictions are likely to be wrong again.
 */
const BATCH_SIZE_AFTER_CANCEL = 32;
/** An upper bound on the overhead of sending a single step and receiving its response. */
const ROUND_TRIP_MS = 1;
/** The number of batches that a fast driver may have in flight, so that it never waits for input. */
const MAX_IN_FLIGHT = 4;

const post = (message: HostMessage): void => {
  port.postMessage(message);
  Atomics.add(posted, 0, 1);
  Atomics.notify(posted, 0);
};

/** A request that is queued or has been sent. */
interface QueuedRequest extends DriverRequest {
  /**
   * Set if the engine already has the response and the request is repeated only to restore the driver's
   * state.
   */
  readonly isRepeat?: true;
}

/**
 * The state of a retry, in which the steps before a failure are sent one at a time to find the failing step.
 */
interface Retry {
  readonly failure: CommandFailure;
  /** The number of responses that are still outstanding. */
  remaining: number;
  /** The number of retried requests that came after the batch whose responses were missing. */
  readonly laterCount: number;
  /** The responses from that batch's last step onward. That step is blamed if the failure does not recur. */
  readonly heldResponses: string[];
  /** The time that the retried steps have taken, in milliseconds. */
  elapsedMs: number;
}

/** The queued requests, and the sent requests since at least the last start. */
let queue: QueuedRequest[] = [];
let sent: QueuedRequest[] = [];
/** The number of sent requests that have a response. */
let completed = 0;
/** The end index in `sent` of each batch in flight. */
let batchEnds: number[] = [];
let seq = 1;
let batchSize = 1;
/** When the driver began its current batch, and when it last responded. */
let batchStartedAt = 0;
let lastResponseAt = 0;
let retry: Retry | null = null;
let hasEnded = false;
let isStopped = false;
let isCanceling = false;
/** Whether the driver failed at a canceled request. */
let hasFailed = false;
let hasSentHandshake = false;

const pump = (): void => {
  if (hasEnded || !driver.isReady) return;
  if (isCanceling && batchEnds.length === 0) {
    isCanceling = false;
    flush();
    post({ isCanceled: true, hasFailed });
    hasFailed = false;
  }
  const maxSize = retry === null ? batchSize : 1;
  const maxInFlight = retry === null && batchSize === MAX_BATCH_SIZE ? MAX_IN_FLIGHT : 1;
  while (batchEnds.length < maxInFlight && queue.length > 0)
    sendBatch(queue.splice(0, nextBatchSize(maxSize)));
};

const isStartOrLoad = ({ kind }: DriverRequest): boolean => kind === "start" || kind === "load";

/**
 * Returns how many queued requests fit in one batch. A start or load must be the first request of its batch.
 */
const nextBatchSize = (maxSize: number): number => {
  let size = 1;
  for (; size < queue.length; size += 1) {
    const kind = queue[size]?.kind;
    const fits = kind === "placeholder" || (size < maxSize && (kind === "step" || kind === "together"));
    if (!fits) break;
  }
  return size;
};

const sendBatch = (batch: readonly QueuedRequest[]): void => {
  const [first] = batch;
  const hasStart = first !== undefined && isStartOrLoad(first);
  if (hasStart && completed === sent.length) [sent, completed] = [[], 0];
  const steps = batch.flatMap(({ kind, text }) => (kind === "step" || kind === "together" ? [text] : []));
  const startField = hasStart ? `"${first.kind}":${first.text},` : "";
  const batchSeq = seq + sent.length - completed;
  driver.child.stdin.write(`{"seq":${batchSeq},${startField}"steps":[${steps.join(",")}]}\n`);
  if (batchEnds.length === 0) batchStartedAt = performance.now();
  sent.push(...batch);
  batchEnds.push(sent.length);
};

/** Handles a response whose sequence number has been removed, and buffers it if the engine needs it. */
const handleResponse = (text: string): void => {
  const request = sent[completed];
  if (request === undefined) {
    fail("protocolError", "the driver sent more responses than there were requests");
    return;
  }
  if (isStartOrLoad(request) && completed > MAX_HISTORY) {
    batchEnds = batchEnds.map((end) => end - completed);
    sent = sent.slice(completed);
    completed = 0;
  }
  completed += 1;
  seq += 1;
  lastResponseAt = performance.now();
  driver.hasResponded = true;
  if (request.isRepeat === true) return;
  if (retry === null) outbox.push(text);
  else handleRetryResponse(retry, text);
};

const handleRetryResponse = (current: Retry, text: string): void => {
  current.elapsedMs += Math.max(0, lastResponseAt - batchStartedAt - ROUND_TRIP_MS);
  current.remaining -= 1;
  (current.remaining > current.laterCount ? outbox : current.heldResponses).push(text);
  if (current.remaining > 0) return;
  // If the steps are slow enough to explain the timeout, the batch was merely too large. Otherwise the
  // timeout was a hang, even though it did not recur.
  if (current.failure.kind !== "timeout" || current.elapsedMs < timeout / 2) {
    reportFailure({ ...current.failure, request: null });
    return;
  }
  outbox.push(...current.heldResponses);
  [retry, batchSize] = [null, 1];
};

/** Adjusts the batch size to the time that the last batch took. */
const adaptBatchSize = (): void => {
  const now = performance.now();
  const elapsed = now - batchStartedAt;
  batchStartedAt = now;
  if (elapsed < FAST_BATCH_MS) batchSize = Math.min(MAX_BATCH_SIZE, batchSize * 2);
  else if (elapsed > SLOW_BATCH_MS) batchSize = Math.max(1, batchSize >> 1);
};

/**
 * Handles a driver failure. A driver may buffer its responses, so the first missing response need not belong
 * to the step that failed. To find that step, this restarts the driver and resends the steps one at a time.
 */
const fail = (kind: CommandFailure["kind"], reason: string, predicate?: string): void => {
  if (hasEnded) return;
  if (isCanceling && driver.isReady) {
    restartDriver([]);
    return;
  }
  const pending = sent.slice(completed);
  // An intermittent failure of concurrent steps cannot be reproduced by sending steps one at a time.
  const firstBatch = sent.slice(completed, batchEnds[0]);
  const concurrent = firstBatch.find(
    ({ kind: requestKind }) => requestKind === "together" || requestKind === "placeholder",
  );
  // The driver must respond to a whole batch before it begins the next one.
  const overdueCount = lengthThroughLastStep(firstBatch);
  const suspectCount = kind === "timeout" ? overdueCount : lengthThroughLastStep(pending);
  const failure: CommandFailure = {
    kind,
    reason,
    predicate,
    request: concurrent ?? pending[0] ?? null,
    output: driver.output,
  };
  if (concurrent !== undefined || suspectCount <= 1 || retry !== null) {
    outbox.push(...(retry?.heldResponses ?? []));
    reportFailure(failure);
    return;
  }
  retry = {
    failure,
    remaining: suspectCount,
    laterCount: suspectCount - Math.max(1, overdueCount),
    heldResponses: [],
    elapsedMs: 0,
  };
  const startIndex = sent.findLastIndex((request, index) => isStartOrLoad(request) && index < completed);
  const history = sent
    .slice(Math.max(0, startIndex), completed)
    .map((request): QueuedRequest => ({ ...request, isRepeat: true }));
  restartDriver([...history, ...pending, ...queue]);
};

const failBecauseDriver = (kind: CommandFailure["kind"], predicate: string): void =>
  fail(kind, `the driver ${predicate}`, predicate);

const lengthThroughLastStep = (requests: readonly DriverRequest[]): number =>
  requests.findLastIndex((request) => !isStartOrLoad(request)) + 1;

const restartDriver = (requests: QueuedRequest[]): void => {
  hasFailed = isCanceling;
  queue = requests;
  [sent, completed, batchEnds, seq] = [[], 0, [], 1];
  driver.kill();
  driver = startDriver();
};

const reportFailure = (reason: CommandFailure): void => {
  hasEnded = true;
  driver.kill();
  flush();
  post({ failure: reason });
};

interface DriverProcess extends ReturnType<typeof spawnGuarded> {
  isReady: boolean;
  /** Whether the process has responded to any request. */
  hasResponded: boolean;
  hasLoggedStopError?: boolean;
  /** The number of responses that arrived when they were no longer needed. */
  lateResponses: number;
  /** The last lines of output that were not responses. */
  readonly output: string[];
}

const startDriver = (): DriverProcess => {
  const instance: DriverProcess = {
    ...spawnGuarded(spawnOptions),
    isReady: false,
    hasResponded: false,
    lateResponses: 0,
    output: [],
  };
  listen(instance);
  instance.child.stdin.write(`${HANDSHAKE_LINE}\n`);
  batchStartedAt = performance.now();
  return instance;
};

/** The Java client logs this message and then exits normally. */
const STOP_ERROR = "the driver could not stop";

const recordOutput = (instance: DriverProcess, line: string): void => {
  if (line.trim() === "") return;
  instance.hasLoggedStopError ||= line.includes(STOP_ERROR);
  appendOutput(instance.output, line);
};

const listen = (instance: DriverProcess): void => {
  const { child, output } = instance;
  const isCurrent = (): boolean => instance === driver && !hasEnded;
  child.on("error", (error) => {
    if (isCurrent()) reportFailure({ kind: "startFailed", reason: error.message, request: null, output });
  });
  child.stdin.on("error", () => undefined);
  readLines(child.stderr, (line) => recordOutput(instance, line));
  const onLine = (line: string): void => {
    if (!isCurrent()) {
      if (RESPONSE_START.test(line)) instance.lateResponses += 1;
      else recordOutput(instance, line);
    } else if (instance.isReady) handleLine(line);
    else handleHandshake(line);
  };
  const onOverflow = (maxLength: number): void => {
    if (isCurrent()) fail("protocolError", `the driver sent a line longer than ${maxLength / 2 ** 20} MiB`);
  };
  readLines(child.stdout, onLine, { afterChunk: flush, onOverflow });
  // The last output may arrive after the exit event.
  child.on("exit", () =>
    setTimeout(() => {
      if (!isCurrent()) return;
      failBecauseDriver(instance.isReady ? "exited" : "startFailed", formatExit(child));
    }, OUTPUT_GRACE_MS),
  );
};

const OUTPUT_GRACE_MS = 50;

const formatExit = ({ exitCode, signalCode }: DriverProcess["child"]): string =>
  signalCode === null ? `exited with code ${exitCode ?? 0}` : `was terminated by ${signalCode}`;

let outbox: string[] = [];

const flush = (): void => {
  if (outbox.length > 0) post({ responses: outbox });
  outbox = [];
};

const RESPONSE_START = /\{\s*"seq"\s*:\s*(\d+)\s*,?/;
const RESPONSE_FIELD = /^\s*(?:\}|"(?:state|refused|instead|deviates|error)"\s*:)/;

/**
 * Returns whether a line is the program's own JSON output that happens to have a `seq` field. Invalid JSON is
 * treated as a malformed response.
 */
const isProgramOutput = (line: string, match: RegExpExecArray): boolean => {
  if (RESPONSE_FIELD.test(line.slice(match.index + match[0].length))) return false;
  try {
    parseExactJson(line.slice(match.index));
    return true;
  } catch {
    return false;
  }
};

/**
 * Handles a line of stdout. A response may be preceded by output that the program wrote without a newline.
 */
const handleLine = (line: string): void => {
  const match = RESPONSE_START.exec(line);
  if (match === null || isProgramOutput(line, match)) {
    recordOutput(driver, line);
    return;
  }
  if (match.index > 0) recordOutput(driver, line.slice(0, match.index));
  const responseSeq = Number(match[1]);
  if (responseSeq !== seq) {
    fail("protocolError", `the driver's responses are out of order: expected seq ${seq}, got ${responseSeq}`);
    return;
  }
  handleResponse(`{${line.slice(match.index + match[0].length)}`);
  if (completed !== batchEnds[0] || hasEnded) return;
  batchEnds.shift();
  adaptBatchSize();
  pump();
};

const handleHandshake = (line: string): void => {
  const capabilities = parseHandshake(line);
  if (capabilities === null) recordOutput(driver, line);
  else if (typeof capabilities === "string") fail("protocolError", capabilities);
  else {
    driver.isReady = true;
    if (!hasSentHandshake) post({ capabilities });
    hasSentHandshake = true;
    pump();
  }
};

/** Parses the handshake. Returns null for any other line, and an error message for an unsupported version. */
const parseHandshake = (line: string): DriverCapabilities | string | null => {
  const jsonStart = line.indexOf("{");
  if (jsonStart < 0 || !line.includes('"tla-driver"')) return null;
  try {
    const fields = parseExactJson(line.slice(jsonStart)) as Readonly<Record<string, unknown>>;
    if (fields["version"] !== 1)
      return `the driver uses protocol version ${String(fields["version"])}, but tla-conformance supports only version 1`;
    const toActionNames = (names: unknown): readonly string[] =>
      Array.isArray(names) ? names.map(String) : [];
    return {
      canLoad: fields["load"] === true,
      supportsConcurrency: fields["together"] === true,
      wantsChoices: fields["choices"] === true,
      supportsBigInt: fields["bigint"] === true,
      ignores: toActionNames(fields["ignores"]),
      chooses: toActionNames(fields["chooses"]),
    };
  } catch {
    return null;
  }
};

// The engine blocks on this thread, so it must be notified if the thread crashes.
process.on("uncaughtException", ({ message }) => {
  post({ failure: { kind: "startFailed", reason: message, request: null, output: [] } });
});

let driver = startDriver();

const watchdog = setInterval(() => {
  if (hasEnded) return;
  const idleMs = performance.now() - Math.max(batchStartedAt, lastResponseAt);
  const startTimeout = Math.max(timeout, START_TIMEOUT_MS);
  if (!driver.isReady) {
    if (idleMs > startTimeout)
      failBecauseDriver("startFailed", `did not respond within ${startTimeout / 1000} s`);
  } else if (isCanceling && idleMs > timeout / 5) restartDriver([]);
  else if (batchEnds.length > 0 && idleMs > timeout)
    failBecauseDriver("timeout", `did not respond within ${timeout / 1000} s`);
}, 100);

port.on("message", (message: EngineMessage) => {
  if (message === "stop") {
    void stop();
    return;
  }
  if (message === "gracefulRestart") {
    void replaceDriver();
    return;
  }
  if (message === "dropPending" || message === "restart") {
    queue = [];
    isCanceling = true;
    if (hasEnded || retry !== null || message === "restart") {
      [hasEnded, retry] = [false, null];
      restartDriver([]);
    }
    batchSize = Math.min(batchSize, BATCH_SIZE_AFTER_CANCEL);
  } else queue.push(...message);
  pump();
});

/** Closes the driver's stdin and waits for it to shut down. Returns the failure, if any. */
const close = async (): Promise<CommandFailure | null> => {
  const wasWorking = !hasEnded && driver.hasResponded;
  const pendingCount = sent.length - completed;
  hasEnded = true;
  const { child, kill, output } = driver;
  const hasExited = (): boolean => child.exitCode !== null || child.signalCode !== null;
  if (!hasExited()) {
    output.length = 0;
    child.stdin.end();
    await waitAtMost(timeout, (done) => child.once("exit", done));
  }
  if (hasExited() && (child.stdout.readable || child.stderr.readable))
    await waitAtMost(OUTPUT_GRACE_MS, (done) => child.once("close", done));
  const kind = hasExited() ? "exited" : "timeout";
  kill();
  // A driver that was never used, or did not get through its prefetched steps, has not reached its shutdown.
  const isIdle = wasWorking && driver.lateResponses >= pendingCount;
  if (!isIdle || (child.exitCode === 0 && driver.hasLoggedStopError !== true)) return null;
  const description = child.exitCode === 0 ? "the driver failed" : `the driver ${formatExit(child)}`;
  return {
    kind,
    reason: kind === "exited" ? description : `the driver did not exit within ${timeout / 1000} s`,
    request: null,
    output,
  };
};

const waitAtMost = (milliseconds: number, wait: (done: () => void) => void): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, milliseconds).unref();
    wait(resolve);
  });

const replaceDriver = async (): Promise<void> => {
  await close();
  if (isStopped) return;
  [hasEnded, retry, isCanceling] = [false, null, true];
  restartDriver([]);
};

const stop = async (): Promise<void> => {
  isStopped = true;
  clearInterval(watchdog);
  const failure = await close();
  if (failure !== null) post({ shutdownFailure: failure });
  port.close();
};
