import type { CancelMode, DriverRequest } from "./commandHost.ts";
import type { Connection } from "./connection.ts";

/**
 * Sends the requests that the engine predicts before the engine makes them. After a difference, the prefetched
 * steps run from the wrong state until the next start. Their responses are discarded, and a driver that fails at
 * them is restarted.
 */
export class RequestPipeline {
  readonly #connection: Connection;
  /** The predicted requests that have yet to be sent. */
  #plan: Iterator<DriverRequest> | null = null;
  /** The requests that have been sent or are about to be. */
  #sent: readonly DriverRequest[] = [];
  /** The index in `#sent` of the first request whose response has not been read. */
  #nextUnread = 0;
  /** The predictions that the engine has made since its last request. */
  #predictions: (() => Iterator<DriverRequest>)[] = [];
  /** The requests that led to the current state. */
  #history: DriverRequest[] = [];
  #lookahead = INITIAL_LOOKAHEAD;
  /** The number of prefetched responses that were used since prefetching last began. */
  #hits = INITIAL_LOOKAHEAD;
  #isPrefetchUnsafe = false;
  /** How to replace the driver process before the next request, if at all. */
  #replacement: CancelMode | null = null;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  prefetch(requests: () => Iterator<DriverRequest>, isCertain: boolean): void {
    if (isCertain) this.#predictions.unshift(requests);
    else if (!this.#isPrefetchUnsafe) this.#predictions.push(requests);
  }

  /** Sends a request unless it was prefetched. Returns the number of responses that precede its own. */
  send(request: DriverRequest): number {
    const connection = this.#connection;
    if (this.#replacement !== null) {
      connection.cancel(this.#replacement);
      this.#replacement = null;
      this.#startPlan(null);
    }
    if (this.#plan !== null && this.#sent.length - this.#nextUnread <= this.#lookahead / 2)
      connection.send(this.#nextBatch());
    const isReset = request.kind !== "step";
    if (isReset) this.#history = [];
    const predictions = this.#predictions;
    this.#predictions = [];
    const index = findPrefetched(request, this.#sent, this.#nextUnread);
    if (index >= 0 && connection.skip(index - this.#nextUnread)) {
      this.#nextUnread = index + 1;
      this.#hits += 1;
      return 0;
    }
    const isInSync = this.#nextUnread === this.#sent.length;
    if (!isInSync && connection.cancel()) this.#isPrefetchUnsafe = true;
    const repeats = isInSync || isReset ? [] : this.#history;
    this.#startPlan(findPlan(request, predictions));
    this.#lookahead = Math.min(INITIAL_LOOKAHEAD, Math.max(MIN_LOOKAHEAD, this.#hits));
    this.#hits = 0;
    connection.send([...repeats, request, ...this.#nextBatch()]);
    return repeats.length;
  }

  /** Marks the driver as failed, so that it is restarted at the next request. */
  markFailed(): void {
    this.#replacement = "restart";
  }

  /** Schedules the replacement of a working driver, and drops the predictions that were made for it. */
  scheduleRestart(): void {
    this.#replacement ??= "gracefulRestart";
    this.#predictions = [];
  }

  hasFailed(): boolean {
    return this.#replacement === "restart";
  }

  record(request: DriverRequest): void {
    this.#history.push(request);
  }

  #startPlan(plan: Iterator<DriverRequest> | null): void {
    this.#plan = plan;
    this.#sent = [];
    this.#nextUnread = 0;
  }

  #nextBatch(): readonly DriverRequest[] {
    const requests: DriverRequest[] = [];
    while (this.#plan !== null && requests.length < this.#lookahead) {
      const step = this.#plan.next();
      if (step.done === true) this.#plan = null;
      else requests.push(step.value);
    }
    this.#lookahead = Math.min(MAX_LOOKAHEAD, this.#lookahead * 2);
    this.#sent = [...this.#sent.slice(this.#nextUnread), ...requests];
    this.#nextUnread = 0;
    return requests;
  }
}

/** Returns the index of a request among those already sent, or -1 if it was not prefetched. */
const findPrefetched = (
  { kind, text }: DriverRequest,
  sent: readonly DriverRequest[],
  next: number,
): number => {
  if (kind === "step") return sent[next]?.text === text ? next : -1;
  const end = Math.min(sent.length, next + MAX_SKIPPED);
  for (let index = next; index < end; index += 1)
    if (sent[index]?.kind === kind && sent[index]?.text === text) return index;
  return -1;
};

/** Returns the first prediction that begins with the given request. */
const findPlan = (
  { text }: DriverRequest,
  predictions: readonly (() => Iterator<DriverRequest>)[],
): Iterator<DriverRequest> | null => {
  for (const prediction of predictions) {
    const plan = prediction();
    const first = plan.next();
    if (first.done !== true && first.value.text === text) return plan;
  }
  return null;
};

/**
 * The number of steps to prefetch. It is small after a difference, because another one may follow as quickly.
 */
const [MIN_LOOKAHEAD, INITIAL_LOOKAHEAD, MAX_LOOKAHEAD] = [2, 32, 4096];

/** Above this number, sending a new request is faster than skipping responses. */
const MAX_SKIPPED = 200;
