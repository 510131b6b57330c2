import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { loadModule } from "../../spec/load/loadModule.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { errorToString } from "../../common/text.ts";
import type { ReplayDriver } from "../driver.ts";
import type { DriveRequest } from "../driveRequest.ts";
import {
  createDriverContext,
  driverProblem,
  findErrorLine,
  DriverTimeoutError,
  PromiseError,
  type DriverSpecInfo,
  type DriverContext,
} from "./driverContext.ts";
import type { Racer } from "../parallel/race.ts";
import { hostDriver, type HostedDriver } from "./hostedDriver.ts";
import { DEFAULT_TIMEOUT } from "./thread.ts";
import type { PlainDriver, StatefulDriver } from "./userDriver.ts";
import {
  createSystem,
  wrapDeclarations,
  wrapImmutable,
  wrapStateful,
  type History,
  type System,
} from "./wrapDriver.ts";
import { quintSignatureOf } from "../../spec/actions/specSignature.ts";

/** A user's driver that has been loaded and validated. */
export interface LoadedDriver {
  /**
   * Creates a driver for a model and passes it to a callback. Errors in the driver are thrown as DriverError.
   */
  readonly use: <R>(request: DriveRequest, use: <World>(driver: ReplayDriver<World>) => R) => R;
  /** Stops whatever the driver has started. Rejects with DriverError. */
  readonly stop: () => Promise<void>;
  /** Shutdown problems that are not errors. */
  readonly warnings?: readonly Problem[];
  /**
   * Takes an error that `use` threw, and returns whether it only means that the driver is asynchronous. If
   * so, the driver moves to a worker thread and `use` can be called again.
   */
  readonly moveToThreadIfAsync: (error: unknown) => Promise<boolean>;
  /**
   * Creates a runner for concurrent steps. Absent for immutable drivers. Throws DriverError if the driver
   * does not support concurrency.
   */
  readonly createRacer?: () => Promise<Racer>;
  /** The actions whose outcome the implementation picks, if they are known before the driver is used. */
  readonly chooses?: readonly string[] | undefined;
  /** Set if the driver has no state of its own, which a timer could change while a test is paused. */
  readonly isImmutable?: true;
  /**
   * Returns whether calls are subject to a timeout. Otherwise the driver can block this process indefinitely.
   */
  readonly hasTimeout: () => boolean;
  /** Returns the variables on which a state function depends that the driver has reported. */
  readonly variablesOf?: ((name: string) => readonly string[]) | undefined;
}

export interface DriverOptions {
  /** The mutant (seeded bug) to enable. */
  readonly mutant?: string | undefined;
  /** Reports a slow start, since compiling a driver can take minutes. */
  readonly progress?: (text: string) => void;
  /** Aborts the wait for the driver to start or respond. */
  readonly signal?: AbortSignal | undefined;
}

/** Runs a callback that uses a driver, and runs it again if the driver turns out to be asynchronous. */
export const driveWith = async <R>(
  { moveToThreadIfAsync }: Pick<LoadedDriver, "moveToThreadIfAsync">,
  callback: () => R | Promise<R>,
): Promise<R> => {
  try {
    return await callback();
  } catch (error) {
    if (await moveToThreadIfAsync(error)) return callback();
    throw error;
  }
};

/**
 * Runs a callback that uses a driver, then stops the driver. Driver errors become problems DRV003 to DRV006.
 */
export const driveAndStop = async <R>(
  driver: Pick<LoadedDriver, "moveToThreadIfAsync" | "stop">,
  callback: () => R | Promise<R>,
): Promise<Result<R>> => {
  try {
    const result = await driveWith(driver, callback).catch(async (error: unknown) => {
      await driver.stop().catch(() => undefined);
      throw error;
    });
    await driver.stop();
    return success(result);
  } catch (error) {
    return failure(driverProblem(error));
  }
};

/**
 * Loads the default export of a driver file, which is a driver or a factory function. A factory receives the
 * spec's `actions`, `variables` and `modelValues`, and an optional `mutant`. Fails with DRV001 if the module
 * cannot be loaded and DRV002 if it is not a driver.
 */
export const loadDriver = async (
  file: string,
  spec: DriverSpecInfo,
  { mutant, signal }: DriverOptions = {},
): Promise<Result<LoadedDriver>> => {
  const loaded = await loadModule(file, { code: "DRV001", repair: FIX_EXPORT });
  if (!loaded.ok) return loaded;
  return driverFromExport(
    { name: file, file, signal },
    loaded.value,
    mutant === undefined ? spec : { ...spec, mutant },
  );
};

/** A driver's name for problems, and the file from which an asynchronous driver is reloaded. */
export interface DriverOrigin extends Pick<DriverOptions, "signal"> {
  readonly name: string;
  readonly file: string | undefined;
}

/** Creates a driver from a default export that is already loaded. Fails with DRV002 if it is not a driver. */
export const driverFromExport = async (
  origin: DriverOrigin,
  exported: unknown,
  spec: DriverSpecInfo,
): Promise<Result<LoadedDriver>> => {
  const file = origin.name;
  if (spec.mutant !== undefined && !isFunction(exported))
    return invalidDriver(file, "a driver with mutants must export a default function that takes { mutant }");
  let candidate = exported;
  try {
    if (isFunction(exported)) candidate = await exported(plainSpec(spec));
  } catch (error) {
    return invalidDriver(
      file,
      `the function that creates the driver threw: ${errorToString(error)}`,
      findErrorLine(file, error),
    );
  }
  const problem = validateShape(candidate);
  if (problem !== null) return invalidDriver(file, problem);
  const driver = candidate as PlainDriver<unknown> | StatefulDriver;
  const context = createDriverContext(file, spec);
  try {
    const { chooses } = driver;
    if (driver.kind === "stateful")
      return success({ ...(await loadStateful(origin, driver, context)), chooses });
    const replayDriver = wrapImmutable(driver, context);
    return success({
      ...SYNC_DEFAULTS,
      isImmutable: true,
      chooses,
      use: (request, use) => use(withApplicableDeviations(replayDriver, request)),
    });
  } catch (error) {
    return failure(driverProblem(error));
  }
};

/** Returns the argument for a driver's factory function. */
const plainSpec = ({ actions, variables, modelValues, signature, mutant }: DriverSpecInfo) => ({
  actions,
  variables,
  modelValues: [...modelValues],
  ...(signature && { signature }),
  ...(mutant !== undefined && { mutant }),
});

/** The defaults for a synchronous driver that has nothing to stop. */
const SYNC_DEFAULTS = {
  hasTimeout: () => false,
  stop: () => Promise.resolve(),
  moveToThreadIfAsync: () => Promise.resolve(false),
};

const loadStateful = async (
  { file, signal }: DriverOrigin,
  driver: StatefulDriver,
  context: DriverContext,
): Promise<LoadedDriver> => {
  const declarations = wrapDeclarations(driver, context);
  let host: HostedDriver | null = null;
  let stopped: Promise<void> | undefined;
  // Resources that the driver holds in this thread would conflict with its copy in a worker thread.
  const stopLocal = (): Promise<void> => (stopped ??= stopWithTimeout(driver));
  const startInThread = (source: string) => {
    const hosted = hostDriver(driver, { file: source, spec: plainSpec(context.spec) }, signal);
    const { restart, lateFailure } = hosted;
    const system: System = { ...createSystem(hosted.driver, context), restart, lateFailure };
    return { hosted, replayDriver: wrapStateful(system, declarations, context) };
  };
  const withCopy: ReplayDriver<never>["withCopy"] = (use) => {
    if (file === undefined) return null;
    stopLocal().catch(() => undefined);
    const { hosted, replayDriver: threadDriver } = startInThread(file);
    try {
      return use(threadDriver);
    } finally {
      hosted.restart();
      void hosted.end();
    }
  };
  let replayDriver: ReplayDriver<History> = {
    ...wrapStateful(createSystem(driver, context), declarations, context),
    withCopy,
  };
  const moveToThread = async (source: string): Promise<HostedDriver> => {
    await stopLocal().catch(() => undefined);
    ({ hosted: host, replayDriver } = startInThread(source));
    return host;
  };
  const warnings: Problem[] = [];
  const createRacer = async (source: string): Promise<Racer> => {
    const { createHostedRacer } = await import("../parallel/hostedRacer.ts");
    return createHostedRacer(host ?? (await moveToThread(source)), context);
  };
  if (file !== undefined && DRIVER_FUNCTIONS.some((name) => isAsync(driver[name]))) await moveToThread(file);
  return {
    warnings,
    hasTimeout: () => host !== null,
    use: (request, use) => use(withApplicableDeviations(replayDriver, request)),
    moveToThreadIfAsync: async (error) => {
      if (!(error instanceof PromiseError) || host !== null || file === undefined) return false;
      await error.promise.catch(() => undefined);
      await moveToThread(file);
      return true;
    },
    createRacer: file === undefined ? undefined : () => createRacer(file),
    stop: () => stopFinally(host?.driver.stop ?? stopLocal, context, warnings).finally(() => host?.end()),
  };
};

/** Calls `stop` in this thread. Rejects with DriverTimeoutError if it takes too long. */
const stopWithTimeout = async (driver: StatefulDriver): Promise<void> => {
  const { timeout = DEFAULT_TIMEOUT } = driver;
  let timer: NodeJS.Timeout | undefined;
  const stopping = driver.stop?.();
  const deadline = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new DriverTimeoutError(`within ${timeout / 1000} s`)), timeout);
  });
  await Promise.race([stopping, deadline]).finally(() => clearTimeout(timer));
};

/**
 * Performs the final `stop`. As for a driver process, a timeout is only a warning and does not affect the
 * verdict.
 */
const stopFinally = (
  stop: () => unknown,
  { file, callAsync }: DriverContext,
  warnings: Problem[],
): Promise<void> =>
  callAsync("stop", async () => {
    try {
      await stop();
    } catch (error) {
      if (!(error instanceof DriverTimeoutError)) throw error;
      const repair = "Check the driver's `stop`: the steps may have left threads or other resources behind.";
      warnings.push({ code: "DRV010", file, message: `stop did not finish ${error.message}`, repair });
    }
  });

/** Removes the deviations that cannot occur in the model, so that they are not reported as unused. */
const withApplicableDeviations = <World>(
  driver: ReplayDriver<World>,
  { actions }: DriveRequest,
): ReplayDriver<World> => ({
  ...driver,
  deviations: driver.deviations.filter(({ needs }) => needs === undefined || actions.has(needs)),
});

const DRIVER_FUNCTIONS = ["start", "perform", "project", "load"] as const;

/**
 * Returns whether a function is declared `async`. Other asynchronous functions are detected by their result.
 */
const isAsync = (value: unknown): boolean => isFunction(value) && value.constructor.name === "AsyncFunction";

const IMMUTABLE_FIELDS = { required: ["initial", "project"], optional: ["load", "ignores", "exempt"] };
const STATEFUL_FIELDS = {
  required: ["start", "perform", "project"],
  optional: ["load", "stop", "ignores", "exempt"],
};

/** Describes what is wrong with a driver's fields, or returns null if they are valid. */
const validateShape = (driver: unknown): string | null => {
  if (!hasFields(driver)) return "the default export is not an object";
  const kind = driver["kind"] ?? "immutable";
  if (kind !== "immutable" && kind !== "stateful")
    return `kind is ${typeof kind === "string" ? `"${kind}"` : typeof kind}, but must be "immutable" or "stateful"`;
  const { required, optional } = kind === "stateful" ? STATEFUL_FIELDS : IMMUTABLE_FIELDS;
  const missing = required.filter((name) => !isFunction(driver[name]));
  if (missing.length > 0) return `${missing.join(", ")} must be functions`;
  const { perform, outcomes, chooses, deviations, load } = driver;
  if (kind === "immutable" && isFunction(perform) === isFunction(outcomes))
    return "exactly one of perform and outcomes must be a function";
  if (kind === "stateful" && outcomes !== undefined) return "a stateful driver cannot have outcomes";
  const invalidField = optional.find((name) => !["function", "undefined"].includes(typeof driver[name]));
  if (invalidField !== undefined) return `${invalidField} must be a function if it is present`;
  if (chooses !== undefined && !isListOf(chooses, (action) => typeof action === "string"))
    return "chooses must be an array of action names";
  if (deviations === undefined) return null;
  if (!isListOf(deviations, isDeviation))
    return "deviations must be an array of { id, reason, where, needs?, matches, allows? }";
  return isFunction(load) ? null : "a driver with deviations must have load";
};

const isListOf = (value: unknown, isElement: (element: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(isElement);

const isDeviation = (value: unknown): boolean =>
  hasFields(value) &&
  ["id", "reason", "where"].every((name) => typeof value[name] === "string") &&
  isFunction(value["matches"]) &&
  ["function", "undefined"].includes(typeof value["allows"]) &&
  ["string", "undefined"].includes(typeof value["needs"]);

/** Accepts any object, because the methods of a class instance are not its own properties. */
const hasFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

const isFunction = (value: unknown): value is (spec: unknown) => unknown => typeof value === "function";

const FIX_EXPORT =
  "The default export must be an object with initial, perform and project, or a function that returns one; docs/reference/drivers.md has an example.";

const invalidDriver = (
  file: string,
  message: string,
  location: Pick<Problem, "file" | "line"> = {},
): Result<never> =>
  failure({
    code: "DRV002",
    file,
    ...location,
    message: `invalid driver: ${message}`,
    repair: FIX_EXPORT,
  } satisfies Problem);

/** Extracts the information about a spec that a driver receives. */
export const driverSpecInfo = (spec: LoadedSpec): DriverSpecInfo => ({
  actions: [...new Set(leafOccurrences(spec).map(({ name }) => name))],
  variables: spec.model.variables.map(({ name }) => name),
  modelValues: spec.modelValues,
  signature: quintSignatureOf(spec),
});
