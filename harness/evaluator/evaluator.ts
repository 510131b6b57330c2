import { parseJson } from "../../traces/format/parseJson.ts";
import type { EvaluationError } from "../spec/generate/evaluationError.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { readEvaluationFailure, type EvaluationFailure } from "../spec/generate/runModule.ts";
import { formatLoadingFormula, type LoadingFormula } from "../tlc/loading.ts";
import { interruptedText, outOfMemoryText, outOfTimeText } from "../tlc/outcome.ts";
import { MAX_TIMER_MILLISECONDS } from "../tlc/supervise.ts";
import type { Answer, RefusedCall, Stop } from "./answer.ts";
import { firstAuthoredLine } from "./authoredLine.ts";
import type { Connection, Reply } from "./connection.ts";
import { encodeFields, type Fields } from "./fields.ts";
import type { LoadedModule } from "./loadedModule.ts";
import type { EvaluatorModule } from "./module.ts";
import { withEvaluatorPool, type EvaluatorSession } from "./pool.ts";
import { propertyNeeding, slowPropertyAdvice } from "./slowProperty.ts";

export interface RequestOptions {
  /** Receives the parts of the answer as they arrive. They stay valid even if the request is stopped. */
  readonly onPart?: (part: unknown) => void;
  readonly onProgress?: (progress: unknown) => void;
  /** Set this for frequent requests and huge answers. They are neither cached nor logged. */
  readonly isTransient?: boolean;
}

/** The body of an `error` reply. */
type ErrorReply =
  | { readonly cause: "cancelled" | "memory" }
  | { readonly cause: "evaluation"; readonly failure: EvaluationFailure }
  | { readonly cause: "refusal"; readonly call: RefusedCall }
  | { readonly cause: "bug"; readonly message: string };

/** How long a cancelled request may take to end. An evaluation may never terminate, so TLC is then killed. */
const GRACE_MILLISECONDS = 3000;

const FIRST_WATCH_MILLISECONDS = 6000;

/** Asks questions about a spec, within the time limit of a session. README.md lists the methods. */
export class Evaluator {
  /** The number of TLC runs that this use accounts for: 0 if the module was already loaded. */
  readonly runs: number;
  /** The part of the spec that was being evaluated at the time limit, with its file and line. */
  timeoutLocation: string | undefined;
  /** Set if a property took nearly all of the time at the limit. */
  timeoutAdvice: string | undefined;

  readonly #loaded: LoadedModule;
  readonly #spec: LoadedSpec;
  readonly #session: EvaluatorSession;
  readonly #properties: EvaluatorModule["properties"];
  readonly #startTime = performance.now();
  readonly #open = new Set<Promise<unknown>>();
  readonly #timeLimit: NodeJS.Timeout;
  #grace: NodeJS.Timeout | undefined;
  #watch: NodeJS.Timeout | undefined;
  #isCancelled = false;

  constructor(
    loaded: LoadedModule,
    spec: LoadedSpec,
    session: EvaluatorSession,
    { isNew, properties }: Pick<EvaluatorModule, "properties"> & { readonly isNew: boolean },
  ) {
    this.#properties = properties;
    if (properties.length > 0) this.#watchProperties(FIRST_WATCH_MILLISECONDS);
    this.runs = Number(isNew);
    this.#loaded = loaded;
    this.#spec = spec;
    this.#session = session;
    const milliseconds = Math.min(1000 * (session.timeoutSeconds ?? Infinity), MAX_TIMER_MILLISECONDS);
    this.#timeLimit = setTimeout(this.#timeOut, milliseconds);
    session.signal?.addEventListener("abort", this.#interrupt);
  }

  get assumptionError(): EvaluationError | undefined {
    return this.#loaded.connection?.assumptionError;
  }

  /** The definition that has exhausted the memory, if that is known. */
  get memoryLocation(): string | undefined {
    return this.#describe(this.#loaded.connection?.oversizedFormula);
  }

  /** Starts TLC now. Returns the reason if it cannot load the module. */
  async load(): Promise<Stop | undefined> {
    if (this.#isStopped()) return this.#cancellation();
    const { ready, ended } = this.#connect();
    const stop = await Promise.race([ready, ended]);
    return stop ? this.#explain(stop) : undefined;
  }

  /** The answer depends only on the module and the request. Requests may be open concurrently. */
  async request<Value>(method: string, fields: Fields, options: RequestOptions = {}): Promise<Answer<Value>> {
    if (this.#isStopped()) return { ok: false, stop: this.#cancellation() };
    const args = encodeFields(fields);
    const cache = this.#session.toolchain.outputCache;
    const key = options.isTransient === true ? undefined : this.#loaded.cacheKey(method, args);
    const replies: Reply[] = [];
    const onReply = (reply: Reply): void => {
      if (reply.kind === "limited") this.#session.toolchain.onLimitedAnswer?.();
      if (reply.kind === "progress") options.onProgress?.(parseJson(reply.json));
      // The parts may be huge, so they are only kept for the cache.
      else if (reply.kind !== "part" || key !== undefined) replies.push(reply);
      if (reply.kind === "part") options.onPart?.(parseJson(reply.json));
    };
    const cached = key === undefined ? undefined : cache?.getText(key);
    if (cached !== undefined) (parseJson(cached) as Reply[]).forEach(onReply);
    else {
      const sent = this.#connect().request({ method, args, onReply, isLogged: options.isTransient !== true });
      this.#open.add(sent);
      const stop = await sent.finally(() => this.#open.delete(sent));
      if (stop !== undefined) return { ok: false, stop: this.#explain(stop) };
    }
    const { kind, json = "null" } = replies.at(-1) ?? {};
    if (kind !== "answer") return { ok: false, stop: this.#readError(parseJson(json) as ErrorReply) };
    const isLimited = this.#isCancelled || replies.some((reply) => reply.kind === "limited");
    const isPure = this.assumptionError === undefined && this.#loaded.connection?.hasSideEffects !== true;
    const isRepeatable = cached === undefined && !isLimited && isPure;
    // The cache itself refuses an answer in which a run has ended at a limit.
    if (key !== undefined && isRepeatable) cache?.putText(key, JSON.stringify(replies));
    return { ok: true, value: parseJson(json) as Value };
  }

  /** Ends the open requests as the time limit does, and refuses further ones. */
  cancel(graceMilliseconds: number = GRACE_MILLISECONDS): void {
    if (this.#isCancelled) return;
    this.#isCancelled = true;
    this.#loaded.connection?.cancel();
    this.#grace = setTimeout(() => this.#loaded.connection?.kill(), graceMilliseconds);
  }

  /** Ends this use. Afterward, TLC is idle or has ended. */
  async release(): Promise<void> {
    if (this.#open.size > 0) this.cancel(1000);
    await Promise.allSettled(this.#open);
    this.#isCancelled = true;
    clearTimeout(this.#timeLimit);
    clearTimeout(this.#grace);
    clearTimeout(this.#watch);
    this.#session.signal?.removeEventListener("abort", this.#interrupt);
  }

  readonly #interrupt = (): void => this.#loaded.connection?.kill();

  readonly #timeOut = (): void => {
    clearTimeout(this.#watch);
    this.#locate((line, advice) => ([this.timeoutLocation, this.timeoutAdvice] = [line, advice]));
    this.cancel();
  };

  /** Looks for a slow property at growing intervals, and reports the first one long before the time limit. */
  #watchProperties(milliseconds: number): void {
    this.#watch = setTimeout(() => {
      this.#watchProperties(Math.min(2 * milliseconds, MAX_TIMER_MILLISECONDS));
      this.#locate((_, advice) => {
        if (advice === undefined) return;
        clearTimeout(this.#watch);
        this.#session.progress(`${advice}\n`);
      });
    }, milliseconds);
  }

  /** Finds the line that TLC is busy with, and the advice if it is busy with a property. */
  #locate(onLocation: (line: string | undefined, advice: string | undefined) => void): void {
    const [{ connection }, spec] = [this.#loaded, this.#spec];
    const report = (line: string | undefined, property: string | undefined): void =>
      onLocation(line, property && slowPropertyAdvice(property, spec));
    const formula = connection?.loadingFormula;
    if (formula !== undefined)
      report(this.#describe(formula), propertyNeeding(formula, this.#properties, spec));
    else
      connection?.locate(({ ranges, definition }) =>
        report(firstAuthoredLine(ranges, spec), this.#properties[definition]?.name),
      );
  }

  #describe(formula: LoadingFormula | undefined): string | undefined {
    return formula && formatLoadingFormula(formula, firstAuthoredLine([formula.at], this.#spec));
  }

  #isStopped(): boolean {
    return this.#isCancelled || this.#session.signal?.aborted === true;
  }

  /** Loading the module does not use up the time limit, but it may not take longer than that either. */
  #connect(): Connection {
    if (this.#loaded.connection === undefined)
      void this.#loaded.connect().ready.then(() => this.#isCancelled || this.#timeLimit.refresh());
    return this.#loaded.connect();
  }

  #cancellation(): Stop {
    const elapsed = performance.now() - this.#startTime;
    return this.#session.signal?.aborted === true
      ? { cause: "interrupted", reason: interruptedText(elapsed) }
      : {
          cause: "timeout",
          reason: outOfTimeText(elapsed, this.timeoutLocation),
          advice: this.timeoutAdvice,
        };
  }

  /** To the connection, a kill at the time limit looks like an interrupt. */
  #explain(stop: Stop): Stop {
    return stop.cause === "interrupted" && this.#isStopped() ? this.#cancellation() : stop;
  }

  #readError(error: ErrorReply): Stop {
    if (error.cause === "cancelled") return this.#cancellation();
    if (error.cause === "evaluation")
      return { cause: "evaluation", error: readEvaluationFailure(error.failure, this.#spec) };
    if (error.cause === "refusal")
      return { cause: "input", problems: this.#session.explainRefusal?.(error.call) ?? [], isRefusal: true };
    // The JVM may be in any state.
    this.#loaded.connection?.close();
    if (error.cause === "bug")
      return { cause: "tool-failure", reason: `the evaluator failed: ${error.message}` };
    const heap = `-Xmx${this.#session.memoryMiB}m`;
    return {
      cause: "memory",
      reason: outOfMemoryText(performance.now() - this.#startTime, heap, this.memoryLocation),
    };
  }
}

/**
 * Gives a callback the exclusive use of an evaluator. This counts as one of the session's jobs, and
 * `session.timeoutSeconds` limits the whole use. If the module is not loaded yet, its files go to `session.runDir`.
 */
export const withEvaluator = <Result>(
  module: EvaluatorModule,
  spec: LoadedSpec,
  session: EvaluatorSession,
  use: (evaluator: Evaluator) => Promise<Result>,
): Promise<Result> => {
  const limiter =
    (module.isLongRun === true ? undefined : session.shortRunLimiter) ??
    session.limiter ??
    ((task) => task());
  return limiter(() =>
    withEvaluatorPool(session, async ({ evaluators }) => {
      const { entry, isNew } = await evaluators.take(module, spec, session);
      const evaluator = new Evaluator(entry.loaded, spec, session, { isNew, properties: module.properties });
      try {
        return await use(evaluator);
      } finally {
        await evaluator.release();
        evaluators.put(entry);
      }
    }),
  );
};
