import { setTimeout as sleep } from "node:timers/promises";
import { errorToString } from "../common/text.ts";
import { classifyError, describePlace } from "./clientErrors.ts";
import type { Settings } from "./settings.ts";

const MAX_ENTRIES = 2000;
const POLL_MS = 20;
const MAX_ERRORS = 5;

/** The clock of the recorders, in milliseconds since 1970. */
const now = (): number => Math.round((performance.timeOrigin + performance.now()) * 1000) / 1000;

export interface TimelineEntry {
  readonly at: number;
  /** A fault's effect is appended at the end of the run. */
  text: string;
}

/** The steps and events of a run, and the reasons why the run may have tested too little. */
export class Timeline {
  readonly entries: TimelineEntry[] = [];
  readonly doubts: string[] = [];
  readonly #patterns: Settings["events"];
  /** The node of the latest occurrence of each event. */
  readonly #latest = new Map<string, string>();
  /** The events that the next `await` can match, in order. */
  #unconsumed: { readonly event: string; readonly node: string; readonly beganAt: number }[] = [];
  /** The value of `performance.now()` at which the latest fault took effect. */
  #faultAt = -Infinity;
  /** The value of `performance.now()` at which the latest fault was healed, or Infinity until then. */
  #faultsEnd = -Infinity;

  constructor(patterns: Settings["events"]) {
    this.#patterns = patterns;
  }

  note(text: string): TimelineEntry {
    const entry = { at: now(), text };
    if (this.entries.length < MAX_ENTRIES) this.entries.push(entry);
    return entry;
  }

  matchLine(line: string, node: string): void {
    for (const [event, pattern] of Object.entries(this.#patterns))
      if (line.search(pattern) >= 0) this.emit(event, node);
  }

  /** `beganAt` is the value of `performance.now()` at the start of the operation that the event reports. */
  emit(event: string, node: string, beganAt: number = Infinity): void {
    if (beganAt < this.#faultAt) return;
    this.#latest.set(event, node);
    this.#unconsumed.push({ event, node, beganAt });
  }

  nodeOf(event: string): string | undefined {
    return this.#latest.get(event);
  }

  /** After a fault, only later events count. */
  forgetEvents(): void {
    this.#unconsumed = [];
  }

  /** An operation that began before a fault may have succeeded before it, too. */
  ignoreOperationsBefore(time: number): void {
    this.#faultAt = time;
    this.#unconsumed = this.#unconsumed.filter(({ beganAt }) => beganAt >= time);
  }

  /** From now on a fault counts as active, until all faults are healed. */
  beginFault(): void {
    this.#faultsEnd = Infinity;
  }

  endFaults(): void {
    this.#faultsEnd = Math.min(this.#faultsEnd, performance.now());
  }

  /** Returns whether a fault was active after a value of `performance.now()`. */
  hadFaultSince(time: number): boolean {
    return this.#faultsEnd > time;
  }

  /** Consumes the events up to the first occurrence of one, and returns its node. */
  take(event: string): string | undefined {
    const index = this.#unconsumed.findIndex((entry) => entry.event === event);
    return this.#unconsumed.splice(0, index + 1).at(-1)?.node;
  }
}

/** Calls a function of the user. Rejects if it throws or takes too long, and as soon as `signal` is aborted. */
export const callWithin = async <T>(
  ms: number,
  signal: AbortSignal,
  call: (signal: AbortSignal) => T,
): Promise<Awaited<T>> => {
  signal.throwIfAborted();
  const limit = new AbortController();
  const abort = (): void => limit.abort(signal.reason);
  const timer = setTimeout(
    () => limit.abort(Object.assign(new Error(`no response within ${ms} ms`), { code: "ETIMEDOUT" })),
    ms,
  );
  signal.addEventListener("abort", abort);
  const aborted = new Promise<never>((_, reject) => {
    limit.signal.addEventListener("abort", () => reject(limit.signal.reason as Error));
  });
  try {
    return await Promise.race([call(limit.signal), aborted]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
  }
};

export interface Polling {
  readonly ms: number;
  readonly signal: AbortSignal;
  readonly interval?: number;
}

/** Repeats an attempt while it throws or returns false or null. Returns its value, or its first different errors in words. */
export const poll = async <T>(
  attempt: () => T,
  { ms, signal, interval = POLL_MS }: Polling,
): Promise<
  | { readonly ok: true; readonly value: Exclude<Awaited<T>, false | null> }
  | { readonly ok: false; readonly reason: string }
> => {
  const errors = new Set<string>();
  for (const end = performance.now() + ms; ;) {
    try {
      const value = await attempt();
      if (value !== false && value !== null)
        return { ok: true, value: value as Exclude<Awaited<T>, false | null> };
    } catch (error) {
      if (errors.size < MAX_ERRORS) errors.add(describeErrorWithPlace(error));
    }
    signal.throwIfAborted();
    const reason = errors.size === 0 ? "" : `; the errors were: ${[...errors].join("; then ")}`;
    if (performance.now() >= end) return { ok: false, reason };
    await sleep(interval, undefined, { signal });
  }
};

/** Includes the cause, because `fetch` only says that it failed. */
export const describeError = (error: unknown): string =>
  errorToString(error).trim() +
  (error instanceof Error && error.cause !== undefined ? ` (${errorToString(error.cause)})` : "");

/** Adds the place in the user's code, if the error is a mistake. */
export const describeErrorWithPlace = (error: unknown): string => {
  const { kind, culprit } = classifyError(error);
  return describeError(error) + (kind === "mistake" ? describePlace(culprit) : "");
};
