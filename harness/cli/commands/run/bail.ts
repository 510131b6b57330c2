import { setMaxListeners } from "node:events";

/**
 * Implements `run --bail`. The first failure aborts all work, as Ctrl-C would. The checks that other systems have in
 * progress are discarded, because the errors of aborting them would hide that failure and change the exit code.
 */
export class Bail {
  readonly isEnabled: boolean;
  readonly signal: AbortSignal;
  readonly #controller = new AbortController();
  #failedProject: string | undefined;

  constructor(isEnabled: boolean, interrupt: AbortSignal) {
    this.isEnabled = isEnabled;
    this.signal = isEnabled ? AbortSignal.any([this.#controller.signal, interrupt]) : interrupt;
    setMaxListeners(0, this.signal);
  }

  get hasStopped(): boolean {
    return this.#failedProject !== undefined;
  }

  /** Call it only when the failure is fully explained, and the system has no other work in progress. */
  reportFailure(project: string): void {
    if (!this.isEnabled || this.signal.aborted) return;
    this.#failedProject = project;
    this.#controller.abort();
  }

  /** Runs a check of a system. Returns null if the run has stopped before its end, for another check's failure. */
  async check<T>(
    project: string,
    run: () => Promise<T>,
    hasFailed: (result: T) => boolean,
  ): Promise<T | null> {
    if (this.hasStopped) return null;
    const result = await run();
    if (hasFailed(result)) this.reportFailure(project);
    return (this.#failedProject ?? project) === project ? result : null;
  }
}
