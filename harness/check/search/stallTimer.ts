import type { SearchProgress } from "./searchOutput.ts";

/** A search that is stopped loses its work, so it may stall for this many times as long as it has advanced. */
const PATIENCE = 2;

const LATE_MS = 100;

export interface StallPolicy {
  /** The least time without progress after which a search is stopped. */
  readonly timeoutMs: number;
  /** A search that has run for longer than this is never stopped, because too little time remains to repeat it. */
  readonly latestMs: number;
}

export const NEVER_STALLS: StallPolicy = { timeoutMs: Infinity, latestMs: 0 };

/** Notices when the search of a run has stalled. Progress in any trial, partition or relaxation counts. */
export class StallTimer {
  isStalled = false;

  readonly #policy: StallPolicy;
  readonly #onStall: () => void;
  #latest: SearchProgress | undefined;
  #startTime = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(policy: StallPolicy, onStall: () => void) {
    this.#policy = policy;
    this.#onStall = onStall;
  }

  update(progress: SearchProgress): void {
    if (progress.run !== this.#latest?.run) this.#startTime = performance.now();
    else if (progress.advances === this.#latest.advances) return;
    this.#latest = progress;
    this.stop();
    const elapsedMs = performance.now() - this.#startTime;
    const delayMs = Math.max(this.#policy.timeoutMs, PATIENCE * elapsedMs);
    if (elapsedMs + delayMs > this.#policy.latestMs) return;
    this.#wait(delayMs);
  }

  #wait(delayMs: number): void {
    const dueTime = performance.now() + delayMs;
    this.#timer = setTimeout(() => {
      // If a recorder or a driver has blocked this thread, the latest progress is still unread.
      if (performance.now() - dueTime > LATE_MS) this.#wait(LATE_MS);
      else {
        this.isStalled = true;
        this.#onStall();
      }
    }, delayMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
