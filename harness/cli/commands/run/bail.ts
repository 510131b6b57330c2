import { setMaxListeners } from "node:events";

/**
 * Implements `run --bail`. The first failure aborts all work, as Ctrl-C would. The checks that other systems have in
 * progress are discarded, because the errors of aborting them would hide that failure and change the exit code.
 */
export class Bail {
  readonly isEnabled: boolean;
  readonly #interrupt: AbortSignal;
  readonly #controllers: ReadonlyMap<string, AbortController>;
  #failedProject: string | undefined;

  constructor(isEnabled: boolean, projects: readonly { readonly name: string }[], interrupt: AbortSignal) {
    this.isEnabled = isEnabled;
    this.#interrupt = interrupt;
    this.#controllers = new Map(isEnabled ? projects.map(({ name }) => [name, new AbortController()]) : []);
  }

  get hasStopped(): boolean {
    return this.#failedProject !== undefined;
  }

  /** Returns the signal for all work on a system. */
  signalFor(project: string): AbortSignal {
    const controller = this.#controllers.get(project);
    const signal = controller ? AbortSignal.any([controller.signal, this.#interrupt]) : this.#interrupt;
    setMaxListeners(0, signal);
    return signal;
  }

  /** Call it as soon as a check is certain to fail. The check can then explain its failure without competition. */
  stopOthers(project: string): void {
    if (!this.isEnabled || this.hasStopped || this.#interrupt.aborted) return;
    this.#failedProject = project;
    for (const [name, controller] of this.#controllers) if (name !== project) controller.abort();
  }

  /** Call it only when the failure is fully explained, and the system has no other work in progress. */
  reportFailure(project: string): void {
    this.stopOthers(project);
    this.#controllers.get(project)?.abort();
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
