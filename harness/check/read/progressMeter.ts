import type { TlcSession } from "../../tlc/job.ts";

export interface ProgressSession extends Pick<TlcSession, "progress" | "progressBar"> {
  /** Absent if the session shows no progress. */
  readonly counter?: object | undefined;
}

export interface Unit {
  readonly name: string;
  readonly size: number;
}

export const BYTES: Unit = { name: "MiB", size: 2 ** 20 };
export const RUNS: Unit = { name: "runs", size: 1 };

/** The milliseconds between two updates of the bar on a terminal, and between two lines elsewhere. */
const BAR_INTERVAL_MS = 200;
const LINE_INTERVAL_MS = 5000;

/** Shows how much of a known amount of work is done, at what rate, and how long the rest will take. */
export class ProgressMeter {
  readonly #session: ProgressSession;
  readonly #unit: Unit;
  readonly #total: number;
  readonly #startTime: number;
  #shownTime: number;

  constructor(session: ProgressSession, unit: Unit, total: number, time = performance.now()) {
    this.#session = session;
    this.#unit = unit;
    this.#total = total;
    this.#startTime = time;
    this.#shownTime = time;
  }

  /** The label comes last, because a terminal cuts off a long line. */
  update(done: number, label: string, time = performance.now()): void {
    const { progress, progressBar, counter } = this.#session;
    const interval = progressBar === undefined ? LINE_INTERVAL_MS : BAR_INTERVAL_MS;
    if (counter === undefined || done === 0 || time - this.#shownTime < interval) return;
    this.#shownTime = time;
    const { name, size } = this.#unit;
    const format = (amount: number): string =>
      (amount / size).toFixed(size > 1 && amount < 10 * size ? 1 : 0);
    const rate = done / ((time - this.#startTime) / 1000);
    const remaining = this.#total - done;
    const estimate =
      remaining > 0 ? `, ${format(rate)} ${name}/s, ${formatDuration(remaining / rate)} left` : "";
    const text = `${format(done)} of ${format(this.#total)} ${name}${estimate}: ${label}`;
    if (progressBar === undefined) progress(text);
    else progressBar(done / this.#total, text);
  }
}

const formatDuration = (seconds: number): string =>
  seconds < 100 ? `${Math.ceil(seconds)} s` : `${Math.round(seconds / 60)} min`;
