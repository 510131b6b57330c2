import type { TlcSession } from "../../../tlc/job.ts";

type Display = Pick<TlcSession, "progress" | "progressBar">;

export type Stage = "checks" | "self-tests";

/** Some CI services cancel a job that prints nothing, so a step or a detail is shown after this much silence. */
const MAX_SILENCE_MS = 60_000;

/**
 * Shows the progress of `run`, whose systems are checked concurrently. A terminal has one line with a bar and
 * the latest detail. Any other output receives the start and the end of each system, and the steps and details only with `--verbose`.
 */
export class RunProgress {
  readonly #display: Display;
  readonly #stepCount: number;
  readonly #systemCount: number;
  readonly #verbose: boolean;
  readonly #startedSystems = new Set<string>();
  readonly #finishedCounts: Record<Stage, number> = { checks: 0, "self-tests": 0 };
  #startedSteps = 0;
  #shownTime = 0;

  constructor(
    display: Display,
    { stepCount, systemCount }: Record<"stepCount" | "systemCount", number>,
    verbose: boolean,
  ) {
    this.#display = display;
    this.#stepCount = stepCount;
    this.#systemCount = systemCount;
    this.#verbose = verbose;
  }

  beginStep(system: string, step: string, time = performance.now()): void {
    this.#startedSteps++;
    const position = `step ${this.#startedSteps} of ${this.#stepCount}`;
    if (!this.#showsEverything && !this.#startedSystems.has(system)) this.message(system, "started", time);
    else if (this.#isDue(time)) this.#show(`${system}: ${step}`, position, time);
    this.#startedSystems.add(system);
  }

  /** Says that a stage of one of several systems has ended. With a single system, the next line or the report does. */
  finish(system: string, stage: Stage): void {
    const position = `${++this.#finishedCounts[stage]} of ${this.#systemCount} projects`;
    if (this.#systemCount > 1) this.message(system, `${stage} finished (${position})\n`);
  }

  /** Shows what a step is doing. A message that ends with a newline is meant to stay, and is always shown. */
  detail(system: string, text: string, time = performance.now()): void {
    if (text.endsWith("\n") || this.#isDue(time)) this.message(system, text, time);
  }

  /** Shows a message on any output. */
  message(system: string, text: string, time = performance.now()): void {
    this.#show(`${system}: ${text}`, undefined, time);
  }

  get #showsEverything(): boolean {
    return this.#verbose || this.#display.progressBar !== undefined;
  }

  #isDue(time: number): boolean {
    return this.#showsEverything || time - this.#shownTime >= MAX_SILENCE_MS;
  }

  #show(text: string, position: string | undefined, time: number): void {
    const { progress, progressBar } = this.#display;
    this.#shownTime = time;
    if (progressBar === undefined || text.endsWith("\n"))
      progress(position === undefined ? text : `${text} (${position})`);
    else progressBar(Math.max(0, this.#startedSteps - 1) / Math.max(1, this.#stepCount), text);
  }
}
