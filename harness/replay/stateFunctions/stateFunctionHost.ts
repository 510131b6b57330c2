import { on } from "node:events";
import path from "node:path";
import { workerData } from "node:worker_threads";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { errorToString } from "../../common/text.ts";
import { withEvaluator, type Evaluator } from "../../evaluator/evaluator.ts";
import { createValueReader, itemAt, type EncodedValue } from "../../evaluator/values.ts";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import { loadSpec, type LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { Channel } from "../driverFile/thread.ts";
import { problemsOfStop } from "../model/stopProblems.ts";
import {
  createFunctionModule,
  definitionFor,
  findStateFunction,
  type StateFunction,
} from "./functionModule.ts";

// The worker thread that asks the evaluator for the values of state functions. A replay is synchronous, so its own
// thread cannot wait for the evaluator.

export interface HostSettings extends Pick<TlcSession, "toolchain" | "runDir" | "memoryMiB"> {
  /** Variants of the spec, each with more definitions. One is loaded only if those before it lack a name. */
  readonly sources: readonly SpecFiles[];
}

/** The values are encoded, and `operands` is a tuple. */
interface Evaluation {
  readonly name: string;
  readonly state: ReadonlyMap<string, string>;
  readonly operands: string;
}

/** Each point has the encoded values of `variables`, which the function reads, and then the tuple of operands. */
interface Tabulation {
  readonly name: string;
  readonly variables: readonly string[];
  readonly points: readonly (readonly string[])[];
}

/** For each point, an index into `values`, or -1 if the function has no value there. */
export interface Table {
  readonly indexes: readonly number[];
  readonly values: readonly EncodedValue[];
}

/** Null ends the thread. */
export type HostRequest = { readonly find: string } | Evaluation | Tabulation | null;

export type HostReply =
  | Result<StateFunction>
  | Result<TlaValue>
  /** A failure has no problems, because it may be due to a point that the driver never reports. */
  | Result<Table>
  /** An internal error. */
  | string;

/** A function that needs longer for a batch gains nothing from batches. */
const BATCH_MILLISECONDS = 5000;

const { port, posted, sources, ...settings } = workerData as HostSettings & Channel;
const stopper = new AbortController();
const session = { ...settings, jobs: 1, signal: stopper.signal, progress: () => undefined };
const requests = on(port, "message");
const unusedSources = [...sources];
const names: string[] = [];
let spec: LoadedSpec | undefined;
let loads = 0;

const nextRequest = async (): Promise<HostRequest> => ((await requests.next()).value as [HostRequest])[0];

const reply = (message: HostReply): void => {
  port.postMessage(message);
  Atomics.add(posted, 0, 1);
  Atomics.notify(posted, 0);
};

const find = async (name: string): Promise<Result<StateFunction>> => {
  const result = spec === undefined ? failure() : findStateFunction(name, spec);
  if (result.ok) names.push(result.value.name);
  const source = result.ok ? undefined : unusedSources.shift();
  if (source === undefined) return result;
  const loaded = await loadSpec({ ...source, ...session });
  if (!loaded.ok) return loaded;
  spec = loaded.value;
  return find(name);
};

const evaluate = async (
  evaluator: Evaluator,
  loaded: LoadedSpec,
  { name, state, operands }: Evaluation,
): Promise<Result<TlaValue>> => {
  const values = loaded.model.variables.map((variable) => state.get(variable.name));
  const answer = await evaluator.request<{
    readonly value: number;
    readonly values: readonly EncodedValue[];
  }>(
    "evaluate",
    { definition: definitionFor(names.indexOf(name)), state: `<<${values.join(", ")}>>`, given: operands },
    { isTransient: true },
  );
  return answer.ok
    ? success(createValueReader(answer.value.values)(answer.value.value))
    : failure(...problemsOfStop(answer.stop, loaded, session.runDir));
};

const tabulate = async (
  evaluator: Evaluator,
  { model }: LoadedSpec,
  { name, variables, points }: Tabulation,
): Promise<Result<Table>> => {
  const columns = model.variables.map((variable) => variables.indexOf(variable.name));
  const encode = (point: readonly string[]): string =>
    `<<${columns.map((column) => (column < 0 ? "0" : point[column])).join(", ")}>> ${itemAt(point, variables.length)}`;
  if ((await evaluator.load()) !== undefined) return failure();
  let hasTimedOut = false as boolean;
  const timer = setTimeout(() => {
    hasTimedOut = true;
    evaluator.cancel();
  }, BATCH_MILLISECONDS);
  const fields = { definition: definitionFor(names.indexOf(name)), points: points.map(encode) };
  const answer = await evaluator.request<Table>("tabulate", fields, { isTransient: true });
  clearTimeout(timer);
  return answer.ok && !hasTimedOut ? success(answer.value) : failure();
};

/**
 * Answers requests with a module for the names that are known so far, up to a lookup or a failed batch, after which
 * the evaluator may be unusable. Returns the next request.
 */
const serveEvaluations = (first: Evaluation | Tabulation, loaded: LoadedSpec): Promise<HostRequest> => {
  loads += 1;
  const runDir = path.join(session.runDir, String(loads));
  return withEvaluator(
    createFunctionModule(names, loaded),
    loaded,
    { ...session, runDir },
    async (evaluator) => {
      let request: HostRequest = first;
      for (; request !== null && "name" in request; request = await nextRequest()) {
        const result = await ("points" in request
          ? tabulate(evaluator, loaded, request)
          : evaluate(evaluator, loaded, request));
        reply(result);
        if ("points" in request && !result.ok) return nextRequest();
      }
      return request;
    },
  );
};

const serve = async (): Promise<void> => {
  for (let request = await nextRequest(); request !== null;)
    if ("find" in request) {
      reply(await find(request.find));
      request = await nextRequest();
    } else if (spec === undefined) throw new Error(`${request.name} has not been looked up`);
    else request = await serveEvaluations(request, spec);
};

// An evaluation may never end.
port.on("message", (request: HostRequest) => request ?? stopper.abort());
void serve()
  .catch((error: unknown) => reply(errorToString(error)))
  .finally(() => port.close());
