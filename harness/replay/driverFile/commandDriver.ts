import { findUserLine, withUserFrames } from "../../../traces/stacks/userFrames.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import type { SpecState, SpecStep } from "../driver.ts";
import { createCommandRacer, type CommandCodec } from "../parallel/commandRacer.ts";
import type { CommandFailure, DriverCapabilities, DriverRequest } from "./commandHost.ts";
import { connect, type Connection } from "./connection.ts";
import {
  createDriverContext,
  TIMEOUT_COST,
  type DriverSpecInfo,
  type DriverContext,
} from "./driverContext.ts";
import { loadDriver, type LoadedDriver, type DriverOptions } from "./loadDriver.ts";
import { needsBigInt } from "./plainValue.ts";
import { withoutFurtherChoices } from "../furtherChoices.ts";
import { choicesField, encodingFor, type DriverEncoding } from "./typedValues.ts";
import { selectCrash, selectOutputLines } from "./driverOutput.ts";
import { RequestPipeline } from "./requestPipeline.ts";
import { resolveCommand } from "./resolveCommand.ts";
import { unknownActionProblem } from "./splitRelations.ts";
import { DEFAULT_TIMEOUT } from "./thread.ts";
import {
  formatRequestedStep,
  createResponseReader,
  FIX_DRIVER_FAILURE,
  FIX_RESPONSE,
  formatSentStep,
  type DriverResponse,
} from "./readResponse.ts";
import { requireSameState, wrapStateful, type System } from "./wrapDriver.ts";

/**
 * A driver that runs as a separate process, in any language, and implements the protocol in docs/reference/driver-protocol.md.
 */
export interface DriverCommand {
  readonly command: readonly string[];
  /** The timeout for one response, in milliseconds (default: 10,000). */
  readonly timeout?: number;
  /** The working directory of the process. */
  readonly directory: string;
}

/** Opens a driver, which is either a module or a command. */
export const openDriver = (
  driver: string | DriverCommand,
  spec: DriverSpecInfo,
  options: DriverOptions = {},
): Promise<Result<LoadedDriver>> =>
  typeof driver === "string" ? loadDriver(driver, spec, options) : loadCommand(driver, spec, options);

/** Starts the driver process. Fails with DRV007 if it does not start or does not implement the protocol. */
const loadCommand = async (
  driver: DriverCommand,
  spec: DriverSpecInfo,
  options: DriverOptions,
): Promise<Result<LoadedDriver>> => {
  const { timeout = DEFAULT_TIMEOUT, directory } = driver;
  const { mutant, progress, signal } = options;
  const name = driver.command.join(" ");
  const resolved = await resolveCommand(driver, options);
  if ("error" in resolved) return failure({ ...startupProblem(name, resolved.error), repair: FIX_BUILD });
  const { command } = resolved;
  const environment = mutant === undefined ? undefined : { CONFORMANCE_MUTANT: mutant };
  const connection = connect({ command, directory, timeout, environment }, signal);
  const slowStartTimer = setTimeout(
    () => progress?.(`waiting for the driver to start: ${name}`),
    SLOW_START_MS,
  );
  const handshake = await connection.handshake();
  clearTimeout(slowStartTimer);
  if (!("capabilities" in handshake)) {
    await connection.end();
    return failure(startupProblem(name, formatFailure(handshake.failure, null)));
  }
  const context = createDriverContext(name, spec);
  const { canLoad, supportsBigInt, wantsChoices, ignores, chooses } = handshake.capabilities;
  const encode = supportsBigInt ? encodingFor(spec.signature) : encodingWithoutBigInt(context);
  /** The actions whose requests must include the expected next state; undefined means all actions. */
  let branchingActions: ReadonlySet<string> | undefined;
  const toRequest = (step: SpecStep): DriverRequest => {
    // Even a value that the driver only reports could be truncated.
    if (!supportsBigInt && step.after !== undefined) refuseBigInt(step.after, context);
    const request = stepRequest(step, branchingActions?.has(step.action) !== false, encode);
    return wantsChoices ? withChoices(request, step, encode) : request;
  };
  const { read, deviations } = createResponseReader(context);
  const system = { ...createSystem(connection, context, { read, toRequest, encode }), canLoad };
  const isIgnored = (action: string): boolean => ignores.includes(action);
  const declarations = { deviations, ignores: isIgnored, chooses: new Set(chooses) };
  const replayDriver = wrapStateful(system, declarations, context);
  const warnings = [...warnUnknownActions(handshake.capabilities, context)];
  return success({
    warnings,
    chooses,
    hasTimeout: () => true,
    use: ({ branchingActions: branching }, use) => {
      branchingActions = branching?.();
      return use(replayDriver);
    },
    moveToThreadIfAsync: () => Promise.resolve(false),
    createRacer: () => {
      if (!handshake.capabilities.supportsConcurrency) failWithoutConcurrency(context);
      const fail = (failure: CommandFailure): never => throwFailure(context, failure, null);
      return Promise.resolve(createCommandRacer(connection, { fail, read, toRequest, encode, wantsChoices }));
    },
    stop: async () => {
      const shutdownFailure = await connection.end();
      if (shutdownFailure !== null && !system.hasFailed())
        warnings.push(shutdownWarning(shutdownFailure, context, signal));
    },
  });
};

/**
 * Reports unknown actions in the handshake. They are only warnings, because one driver may serve several
 * specs.
 */
const warnUnknownActions = (
  capabilities: DriverCapabilities,
  { file, spec }: DriverContext,
): readonly Problem[] =>
  (["chooses", "ignores"] as const).flatMap((field) =>
    capabilities[field]
      .filter((action) => !spec.actions.includes(action))
      .map((action) => ({
        code: "DRV002",
        file,
        ...unknownActionProblem(`${field} names ${action}`, action, spec),
      })),
  );

const failWithoutConcurrency = ({ fail }: DriverContext): never =>
  fail("DRV009", "the driver does not support concurrent steps: its client file is too old", {
    repair: FIX_CLIENT,
  });

const FIX_CLIENT = "Copy the current client file for your language; see languages/README.md.";

/** Returns the encoding for a driver that has not declared `bigint`, and so might truncate a large integer. */
const encodingWithoutBigInt = (context: DriverContext): DriverEncoding => {
  const encode = encodingFor(context.spec.signature);
  return {
    ...encode,
    stateJson: (state) => {
      refuseBigInt(state, context);
      return encode.stateJson(state);
    },
    args: (step) => {
      refuseBigInt(Object.entries(withoutFurtherChoices(step.args)), context);
      return encode.args(step);
    },
  };
};

const refuseBigInt = (values: Iterable<readonly [string, TlaValue]>, { fail }: DriverContext): void => {
  for (const [name, value] of values)
    if (needsBigInt(value))
      fail(
        "DRV009",
        `${name} has an integer of 2^53 or more, and the driver's client file is too old for that`,
        {
          repair: `${FIX_CLIENT} A driver without a client must send "bigint":true in its handshake.`,
        },
      );
};

/**
 * Throws if the driver has exited with a failure, because that is how a race detector or a leak detector reports.
 * Otherwise returns a warning: a correct program may have a lingering thread.
 */
const shutdownWarning = (
  failure: CommandFailure,
  { file, fail }: DriverContext,
  signal: AbortSignal | undefined,
): Problem => {
  const message = `during shutdown, ${failure.reason}${formatOutput(failure, "    ", withUserFrames(failure.output))}`;
  if (failure.kind === "exited" && signal?.aborted !== true) fail("DRV008", message, { repair: FIX_EXIT });
  return { code: "DRV010", file, message, repair: FIX_STOP };
};

const FIX_EXIT = "Fix what the output reports. A driver must exit with code 0 when its stdin is closed.";
const FIX_STOP = "Check the driver's `stop`: the steps may have left threads or other resources behind.";

const SLOW_START_MS = 5000;

const startupProblem = (file: string, message: string): Problem => {
  const [isMissing, lacksPackage] = [/\bENOENT\b/.test(message), /\bNo module named\b/.test(message)];
  const repair = isMissing ? FIX_MISSING_PROGRAM : lacksPackage ? FIX_MISSING_PACKAGE : FIX_PROTOCOL;
  return { code: "DRV007", file, message, repair };
};

const FIX_BUILD = "Fix the build, or replace {java} in the driver command with java -cp and a class path.";
const FIX_MISSING_PROGRAM = "Build or install the program first, or correct the driver command.";
const FIX_MISSING_PACKAGE =
  "Activate the environment that has this package, or use that environment's python in the driver command.";
const FIX_PROTOCOL =
  "The driver must implement the protocol in docs/reference/driver-protocol.md; languages/README.md lists client files that do.";

/** Adapts the pipelined connection to the engine's interface of one request at a time. */
const createSystem = (
  connection: Connection,
  context: DriverContext,
  { read, toRequest, encode }: Omit<CommandCodec, "fail" | "wantsChoices">,
): Omit<System, "canLoad"> & { readonly hasFailed: () => boolean } => {
  const pipeline = new RequestPipeline(connection);
  let currentState: SpecState | undefined;
  /** The steps taken since the last start or load. */
  let history: SpecStep[] = [];
  const send = (request: DriverRequest, step: SpecStep | null): DriverResponse => {
    const onFailure = (failure: CommandFailure): never => {
      pipeline.markFailed();
      return throwFailure(context, failure, step);
    };
    const readNext = (): DriverResponse =>
      read(connection.next(onFailure), step, () => pipeline.markFailed());
    let repeatedState: SpecState | undefined;
    for (let remaining = pipeline.send(request); remaining > 0; remaining -= 1)
      repeatedState = readNext().state ?? repeatedState;
    if (currentState !== undefined && repeatedState !== undefined)
      requireSameState(context, history, currentState, repeatedState);
    const response = readNext();
    if (response.state !== undefined) ({ state: currentState } = response);
    // A rejected step needs to be repeated after a restart only if it changed the state.
    if (response.refused !== undefined && response.state === undefined) return response;
    pipeline.record(request);
    if (step !== null) history.push(step);
    return response;
  };
  return {
    prefetch: (requests, isCertain = false) =>
      pipeline.prefetch(function* () {
        for (const request of requests())
          yield "start" in request
            ? { kind: "start", text: encode.stateJson(request.start) }
            : toRequest(request.step);
      }, isCertain),
    begin: ({ mode, state }) => {
      [currentState, history] = [undefined, []];
      const { refused } = send({ kind: mode, text: encode.stateJson(state) }, null);
      if (refused !== undefined)
        context.fail("DRV004", `the driver rejected the ${mode} request: ${refused}`);
    },
    restart: () => pipeline.scheduleRestart(),
    hasFailed: () => pipeline.hasFailed(),
    perform: (step) => send(toRequest(step), step).resultFor(step),
    observe: () =>
      currentState ?? context.fail("DRV004", "the response to a start request must include a state"),
  };
};

/**
 * Throws the error for a driver failure. An exit or timeout during a step is a bug in the implementation;
 * anything else is a bug in the driver.
 */
const throwFailure = (context: DriverContext, failure: CommandFailure, step: SpecStep | null): never => {
  const code = CODES[failure.kind];
  const isStep = failure.request === null || failure.request.kind === "step";
  if (step === null || !isStep || failure.kind === "protocolError" || failure.kind === "startFailed")
    return context.fail(code, formatFailure(failure, step), FIXES[failure.kind]);
  const reason = `${failure.predicate ?? failure.reason}${formatUncertainty(failure, step, encodingFor(context.spec.signature))}${formatOutput(failure, "")}`;
  const at = failure.kind === "exited" ? findUserLine(selectCrash(failure.output).join("\n")) : undefined;
  return context.failAt(step, { code, reason, at, cost: failure.kind === "timeout" ? TIMEOUT_COST : 1 });
};

/**
 * Returns a qualifier for the message if the failure may belong to an earlier step than the requested one.
 */
const formatUncertainty = ({ request }: CommandFailure, step: SpecStep, encode: DriverEncoding): string => {
  if (request === null) return " at this step or shortly before it";
  const failedStep = formatSentStep(request.text);
  return failedStep === formatSentStep(stepRequest(step, false, encode).text)
    ? ""
    : ` while repeating ${failedStep}, an earlier step that had succeeded before`;
};

const CODES = {
  startFailed: "DRV007",
  exited: "DRV008",
  timeout: "DRV006",
  protocolError: "DRV004",
} as const;
const FIXES = { startFailed: {}, exited: FIX_DRIVER_FAILURE, timeout: {}, protocolError: FIX_RESPONSE };

/** Builds the request for a step. The expected state is included only where the spec is nondeterministic. */
const stepRequest = (
  { action, args, after }: SpecStep,
  isNondeterministic: boolean,
  encode: DriverEncoding,
): DriverRequest => {
  const step = { action, args: encode.args({ action, args }) };
  if (after !== undefined && isNondeterministic)
    return { kind: "step", text: `${JSON.stringify(step).slice(0, -1)},"after":${encode.stateJson(after)}}` };
  const cached = requestCache.get(args);
  if (cached?.action === action) return cached.request;
  const request: DriverRequest = { kind: "step", text: JSON.stringify(step) };
  requestCache.set(args, { action, request });
  return request;
};

const withChoices = (request: DriverRequest, step: SpecStep, encode: DriverEncoding): DriverRequest => {
  const field = choicesField(step, encode.args);
  return field
    ? { ...request, text: `${request.text.slice(0, -1)},${JSON.stringify(field).slice(1)}` }
    : request;
};

/** Serialized step requests, cached by the step's `args` object. */
const requestCache = new WeakMap<object, { readonly action: string; readonly request: DriverRequest }>();

/** Describes the failure, the step at which it occurred, and the driver's last output. */
const formatFailure = (failure: CommandFailure, requested: SpecStep | null): string =>
  `${failure.reason}${formatLocation(failure, requested)}${formatOutput(failure)}`;

const formatLocation = ({ request }: CommandFailure, requested: SpecStep | null): string => {
  if (request?.kind === "step") return ` at ${formatSentStep(request.text)}`;
  if (request?.kind === "start" || request?.kind === "load") return ` during ${request.kind}`;
  if (request !== null) return " during concurrent steps";
  if (requested === null) return "";
  return ` at ${formatRequestedStep(requested)} or shortly after it; this did not recur when the steps were sent one at a time`;
};

const formatOutput = (
  { output }: CommandFailure,
  indent = "    ",
  selected = selectOutputLines(withUserFrames(output)),
): string => {
  const lines = selected.map((line) => `\n${indent}${line}`);
  return lines.length === 0 ? "" : `; output:${lines.join("")}`;
};
