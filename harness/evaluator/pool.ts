import type { Problem } from "../../traces/problem.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { TlcSession } from "../tlc/job.ts";
import type { RefusedCall } from "./answer.ts";
import { identityOf, LoadedModule } from "./loadedModule.ts";
import type { EvaluatorModule } from "./module.ts";

export interface EvaluatorSession extends TlcSession {
  /** Without a pool, TLC loads the module again for each use. */
  readonly evaluators?: EvaluatorPool;
  readonly explainRefusal?: (call: RefusedCall) => readonly Problem[];
}

interface PoolEntry {
  readonly loaded: LoadedModule;
  readonly identity: string;
  readonly modules: LoadedSpec["modules"];
}

interface Taken {
  readonly entry: PoolEntry;
  /** False if the module was already loaded. */
  readonly isNew: boolean;
}

/** Keeps modules loaded between uses. It never holds more of them than were in use at the same time. */
export class EvaluatorPool {
  readonly #idle: PoolEntry[] = [];
  readonly #busy = new Set<PoolEntry>();
  #isAbandoned = false;

  async take(module: EvaluatorModule, spec: LoadedSpec, session: TlcSession): Promise<Taken> {
    const taken = await this.#findOrWrite(module, spec, session);
    this.#busy.add(taken.entry);
    if (this.#isAbandoned) await this.abandon();
    return taken;
  }

  async #findOrWrite(module: EvaluatorModule, spec: LoadedSpec, session: TlcSession): Promise<Taken> {
    const identity = identityOf(module, spec, session);
    const index = this.#idle.findLastIndex(
      (idle) => idle.modules === spec.modules && idle.identity === identity,
    );
    const [idle] = this.#idle.splice(Math.max(0, index), 1);
    if (idle !== undefined && index >= 0 && idle.loaded.connection?.isReusable !== false)
      return { entry: idle, isNew: false };
    // This frees a resident JVM for the new module.
    await idle?.loaded.close();
    const loaded = await LoadedModule.write(module, spec, session);
    return { entry: { loaded, identity, modules: spec.modules }, isNew: true };
  }

  put(entry: PoolEntry): void {
    this.#busy.delete(entry);
    this.#idle.push(entry);
  }

  /** Ends the concurrent uses after one has thrown. They fail at their next request, and nobody awaits them. */
  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    await Promise.allSettled([...this.#busy, ...this.#idle].map(({ loaded }) => loaded.abandon()));
  }

  async close(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map(({ loaded }) => loaded.close()));
  }
}

/** Keeps the modules that a callback uses loaded until it ends. An enclosing pool is used if there is one. */
export const withEvaluatorPool = async <Session extends EvaluatorSession, Result>(
  session: Session,
  use: (session: Session & { readonly evaluators: EvaluatorPool }) => Promise<Result>,
): Promise<Result> => {
  const evaluators = session.evaluators ?? new EvaluatorPool();
  try {
    return await use({ ...session, evaluators });
  } catch (error) {
    if (session.evaluators === undefined) await evaluators.abandon();
    throw error;
  } finally {
    if (session.evaluators === undefined) await evaluators.close();
  }
};
