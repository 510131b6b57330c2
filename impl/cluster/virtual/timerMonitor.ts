import type { Range } from "../../../traces/scenario/faults.ts";
import { type CoreTypes, formatDelay, type Tasks, type TimerConfig } from "../core.ts";

/** Allows for the rounding of skewed clocks. */
const TOLERANCE_MS = 20;

/** Checks that a server runs the timers that its core has asked for, and no others. */
export class TimerMonitor<T extends CoreTypes> {
  readonly #deadlines = new Map<T["timer"], Range & { readonly armedAt: number }>();
  readonly #configOf: (timer: T["timer"]) => TimerConfig;

  constructor(configOf: (timer: T["timer"]) => TimerConfig) {
    this.#configOf = configOf;
  }

  get armedCount(): number {
    return this.#deadlines.size;
  }

  /** A pause delays the running timers by any amount. */
  notePause(): void {
    for (const [timer, deadline] of this.#deadlines)
      this.#deadlines.set(timer, { ...deadline, max: Infinity });
  }

  /** `fired` is the timer that caused the step, if any. */
  *violations(
    now: number,
    fired: T["timer"] | undefined,
    { cancelledTimers, timers }: Tasks<T>,
  ): Generator<string> {
    for (const [timer, { max, armedAt }] of this.#deadlines)
      if (now > max + TOLERANCE_MS)
        yield `its ${timer} timer did not fire in time: ${this.#compare(timer, now - armedAt)}`;
    if (fired !== undefined) {
      const deadline = this.#deadlines.get(fired);
      if (deadline === undefined) yield `its ${fired} timer fires although it is not armed`;
      else if (now < deadline.min - TOLERANCE_MS)
        yield `its ${fired} timer fires too early: ${this.#compare(fired, now - deadline.armedAt)}`;
      this.#deadlines.delete(fired);
      if (this.#configOf(fired).isRecurring) this.#arm(fired, now);
    }
    for (const timer of cancelledTimers) this.#deadlines.delete(timer);
    for (const timer of timers) this.#arm(timer, now);
  }

  #compare(timer: T["timer"], elapsedMs: number): string {
    return `${elapsedMs} ms have passed, expected ${formatDelay(this.#configOf(timer).delay)}`;
  }

  #arm(timer: T["timer"], now: number): void {
    const { min, max } = this.#configOf(timer).delay;
    this.#deadlines.set(timer, { min: now + min, max: now + max, armedAt: now });
  }
}
