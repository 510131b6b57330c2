import { appendFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { EvaluationError } from "../spec/generate/evaluationError.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { outcomeOf, runGenerated } from "../spec/generate/runModule.ts";
import type { GeneratedFiles } from "../spec/generate/writeModule.ts";
import type { TlcSession } from "../tlc/job.ts";
import { findLoadingFormula, findOversizedFormula, type LoadingFormula } from "../tlc/loading.ts";
import { CODE, isError, type SourceRange, type ToolMessage } from "../tlc/messages.ts";
import { emptyRun } from "../tlc/run.ts";
import { toStop, type Stop } from "./answer.ts";
import { parseExactJson } from "../../traces/format/exactJson.ts";
import { thresholds } from "../../traces/thresholds.ts";

/** A line that Server.java sends. Every request ends with an `answer` or an `error`. */
export interface Reply {
  readonly kind: "ready" | "location" | "progress" | "part" | "limited" | "answer" | "error";
  readonly json: string;
}

/** Where the open requests spend their time (BusyExpressions.java). */
export interface BusyLocation {
  readonly ranges: readonly SourceRange[];
  /** The index of the property that takes nearly all of it, or -1. */
  readonly definition: number;
}

export interface Message {
  readonly method: string;
  readonly args: string;
  /** Whether the request is saved in the run directory, and its replies in tlc.out. */
  readonly isLogged: boolean;
  readonly onReply: (reply: Reply) => void;
}

export interface Load extends GeneratedFiles {
  readonly settings: string;
  readonly isLongRun: boolean;
}

/** The file from which the command in command.txt reads the requests again. */
const REQUEST_LOG = "Conf_Requests.txt";

/** One TLC run that answers requests on its standard input. */
export class Connection {
  /** Resolves when TLC has loaded the module. It stays pending if TLC ends instead. */
  readonly ready: Promise<void>;
  /** Resolves when TLC has ended. Rejects if the run directory is not writable. */
  readonly ended: Promise<Stop>;
  /** The error of an ASSUME that TLC could not evaluate. TLC continues after it. */
  assumptionError: EvaluationError | undefined;
  /** Whether the spec has called an operator that may have side effects. Any later answer may depend on that. */
  hasSideEffects = false;
  /** What TLC is evaluating, while it loads the module. */
  loadingFormula: LoadingFormula | undefined;
  /** The first definition that has exhausted the memory while TLC loaded the module. */
  oversizedFormula: LoadingFormula | undefined;

  readonly #spec: LoadedSpec;
  readonly #files: GeneratedFiles;
  readonly #logFile: string;
  readonly #killer = new AbortController();
  readonly #pending = new Map<number, Message & { readonly finish: (end?: Promise<Stop>) => void }>();
  readonly #errors: ToolMessage[] = [];
  readonly #unsentLines: string[] = [];
  #write: (line: string) => void = (line) => this.#unsentLines.push(line);
  #onReady: () => void = () => undefined;
  #onLocation: (location: BusyLocation) => void = () => undefined;
  #lastId = 0;
  #isOpen = true;
  #isRejected = false;
  #sentCharacters = 0;
  #wasOutOfMemory = false;

  constructor({ settings, ...run }: Load, spec: LoadedSpec, session: TlcSession) {
    const runDir = path.dirname(run.module);
    this.#spec = spec;
    this.#files = run;
    this.#logFile = path.join(runDir, REQUEST_LOG);
    this.ready = new Promise((resolve) => (this.#onReady = resolve));
    writeFileSync(this.#logFile, "");
    this.#send(`0 load ${settings}`, true);
    const dialogue = {
      inputFile: this.#logFile,
      onStart: (write: (line: string) => void): void => {
        this.#write = write;
        this.#unsentLines.splice(0).forEach(write);
      },
      onReply: (line: string): boolean => this.#receive(line),
    };
    const onMessage = (message: ToolMessage): void => {
      if (isError(message)) this.#errors.push(message);
      this.hasSideEffects ||= message.code === CODE.sideEffect;
      if (message.code === CODE.loading) this.loadingFormula = findLoadingFormula([message]);
      this.oversizedFormula ??= findOversizedFormula([message]);
    };
    // The limits apply to each use of the evaluator, not to the whole run.
    const limits = {
      runDir,
      signal: this.#killer.signal,
      limiter: undefined,
      shortRunLimiter: undefined,
      timeoutSeconds: undefined,
    };
    this.ended = runGenerated({ ...run, dialogue, onMessage }, spec, { ...session, ...limits })
      .then((result) => toStop(outcomeOf(result, spec), spec))
      .finally(() => (this.#isOpen = false));
    const finishAll = (): void => this.#pending.forEach(({ finish }) => finish(this.ended));
    this.ended.then(finishAll, finishAll);
  }

  /** Whether the run can be used again. */
  get isReusable(): boolean {
    return this.#isOpen && !this.#wasOutOfMemory && this.#sentCharacters < thresholds.sentCharacters;
  }

  /** Resolves after the last reply, or with the reason why TLC has ended before it. */
  request(message: Message): Promise<Stop | undefined> {
    if (!this.#isOpen) return this.ended;
    this.#lastId += 1;
    const id = this.#lastId;
    this.#send(`${id} ${message.method} ${message.args}`, message.isLogged);
    return new Promise((finish) => this.#pending.set(id, { ...message, finish }));
  }

  /** Asks which expressions the open requests are evaluating. The reply comes before any effect of `cancel`. */
  locate(onLocation: (location: BusyLocation) => void): void {
    this.#onLocation = onLocation;
    if (this.#pending.size > 0) this.#send("0 locate", false);
  }

  /** Asks all open requests to end. An evaluation that has begun cannot be interrupted. */
  cancel(): void {
    for (const id of this.#pending.keys()) this.#send(`${id} cancel`, false);
  }

  /** Lets TLC end in an orderly way, so that a resident JVM can be used again. */
  close(): void {
    this.cancel();
    this.#send("0 close", false);
    this.#isOpen = false;
  }

  kill(): void {
    this.#isOpen = false;
    this.#killer.abort();
  }

  #send(text: string, isLogged: boolean): void {
    if (!this.#isOpen) return;
    // A NUL can only occur in a string, and a line break only outside strings.
    const line = `${text.replaceAll("\n", " ").replaceAll("\0", "\\0")}\n`;
    if (isLogged) appendFileSync(this.#logFile, line);
    this.#sentCharacters += line.length;
    this.#write(line);
  }

  /** Returns whether the line belongs in tlc.out. */
  #receive(line: string): boolean {
    const [id = "", kind = ""] = line.split(" ", 2);
    const reply = { kind: kind as Reply["kind"], json: line.slice(id.length + kind.length + 2) };
    this.#wasOutOfMemory ||= reply.kind === "part" && line.includes("OutOfMemoryError");
    if (reply.kind === "ready") this.#checkLoad();
    if (reply.kind === "location") this.#onLocation(parseExactJson(reply.json) as BusyLocation);
    const request = this.#pending.get(Number(id));
    if (request === undefined || this.#isRejected) return false;
    try {
      request.onReply(reply);
    } catch (error) {
      // Nothing could catch it in a handler of TLC's output.
      this.#pending.delete(Number(id));
      this.kill();
      request.finish(Promise.reject(error instanceof Error ? error : new Error(String(error))));
      return false;
    }
    if (reply.kind === "answer" || reply.kind === "error") {
      this.#pending.delete(Number(id));
      request.finish();
    }
    return request.isLogged;
  }

  /** TLC starts the service even after an earlier ASSUME has failed. */
  #checkLoad(): void {
    const run = { ...emptyRun({ ...this.#files, runDir: "" }), messages: this.#errors };
    const stop = this.#errors.length === 0 ? undefined : toStop(outcomeOf(run, this.#spec), this.#spec);
    if (stop?.cause === "evaluation") this.assumptionError = stop.error;
    this.#isRejected = stop !== undefined && stop.cause !== "evaluation";
    if (this.#isRejected) this.close();
    else this.#onReady();
  }
}
