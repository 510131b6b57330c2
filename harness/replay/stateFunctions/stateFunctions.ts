import { once } from "node:events";
import path from "node:path";
import type { Result } from "../../../traces/problem.ts";
import { itemAt } from "../../evaluator/values.ts";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { entriesOf, fn, seq, type TlaValue } from "../../spec/values/value.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { MIN_PARSE_SECONDS } from "../../tlc/parseLimits.ts";
import type { StateFunctionValue } from "../compare.ts";
import { DriverError, type StateFunctions } from "../driverFile/driverContext.ts";
import { watchInterrupts } from "../driverFile/interrupts.ts";
import { startThread } from "../driverFile/thread.ts";
import type { StateFunction } from "./functionModule.ts";
import { createFunctionValues } from "./functionValues.ts";
import type { HostReply, HostRequest, HostSettings } from "./stateFunctionHost.ts";

/** Returns synchronous access to the state functions of a spec. TLC starts only if a driver reports one. */
export const openStateFunctions = (
  spec: LoadedSpec,
  sources: readonly SpecFiles[],
  session: TlcSession,
): StateFunctions => {
  const host = connectHost(sources, session);
  const lookups = new Map<string, Result<StateFunction>>();
  const functions = new Map<string, StateFunction>();
  const variablesOf = (name: string): readonly string[] => functions.get(name)?.variables ?? [];
  const { apply, expectStates } = createFunctionValues(spec, host.ask, variablesOf);

  const find = (reported: string): Result<StateFunction> => {
    const result = lookups.get(reported) ?? (host.ask({ find: reported }, reported) as Result<StateFunction>);
    lookups.set(reported, result);
    if (result.ok) functions.set(result.value.name, result.value);
    return result;
  };

  const valueIn: StateFunctionValue = (name, state, reported) => {
    const arity = functions.get(name)?.parameters.length ?? 0;
    const keys = arity === 0 ? [NO_OPERANDS] : entriesOf(reported).map(([key]) => key);
    const values = apply(name, state, arity === 1 ? keys.map((key) => seq([key])) : keys);
    if (values instanceof Error) return values;
    const imageAt = (index: number): TlaValue => itemAt(values, index);
    return arity === 0 ? imageAt(0) : fn(keys.map((key, index) => [key, imageAt(index)]));
  };

  return {
    find,
    valueIn,
    expectStates,
    variablesOf,
    close: host.close,
  };
};

const NO_OPERANDS = seq([]);

/** Starts the thread at the first request. */
const connectHost = (sources: readonly SpecFiles[], session: TlcSession) => {
  const { toolchain, runDir, memoryMiB, signal, timeoutSeconds = Infinity } = session;
  const settings: HostSettings = {
    sources,
    toolchain: { java: toolchain.java, jar: toolchain.jar },
    runDir: path.join(runDir, "functions"),
    memoryMiB,
  };
  const { throwIfAborted } = watchInterrupts(signal);
  let thread: (ReturnType<typeof startThread> & { readonly exit: Promise<unknown> }) | undefined;
  /** The error after which the replies no longer belong to the requests. */
  let breakdown: unknown;

  const start = (): NonNullable<typeof thread> => {
    const started = startThread("stateFunctionHost", settings, import.meta.url);
    return { ...started, exit: once(started.worker, "exit").catch(() => undefined) };
  };

  const exchange = (request: HostRequest, name: string): HostReply => {
    thread ??= start();
    thread.port.postMessage(request);
    const seconds = Math.max(timeoutSeconds, MIN_PARSE_SECONDS);
    const reply = thread.receive(1000 * seconds, throwIfAborted) as HostReply | undefined;
    if (typeof reply === "string") throw new Error(`the evaluation of ${name} failed: ${reply}`);
    if (reply !== undefined) return reply;
    throw new DriverError({
      code: "INC050",
      message: `the driver reports ${name}, which TLC did not evaluate within ${seconds} s`,
      repair: `Simplify ${name}, or do not report it.`,
    });
  };

  return {
    ask: (request: HostRequest, name: string): HostReply => {
      if (breakdown instanceof Error) throw breakdown;
      try {
        return exchange(request, name);
      } catch (error) {
        breakdown = error;
        throw error;
      }
    },
    close: async (): Promise<void> => {
      thread?.worker.ref();
      thread?.port.postMessage(null);
      await thread?.exit;
    },
  };
};
