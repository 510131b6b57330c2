import {
  tryOrUndefined,
  openOutput,
  errorReason,
  warn,
  TRACES,
  WRITER_ID,
  type Output,
} from "./recordFile.ts";
import { operationFields, eventLine, fieldsToItf, gapLine, inheritArguments } from "./recordLine.ts";
import type { ActionOf, Loggable, PartialValue, SpecTypes } from "./specTypes.ts";

// The recorder that users embed in their programs. It consists of the files in this directory and has no
// dependencies.

export interface TraceOptions {
  /** The name of the TLA+ module. */
  readonly spec: string;
  /** The file to write (*.ndjson). Without it, nothing is recorded and a step costs almost nothing. */
  readonly file?: string | undefined;
  /** The values of the spec's constants in this run, where they differ from the cfg. */
  readonly constants?: Readonly<Record<string, unknown>>;
  /** A human-readable description of the run. */
  readonly purpose?: string;
  /** The node that takes these steps, if each node of a run records its own file. */
  readonly node?: string;
  /** The file size at which recording stops. Defaults to 100 MiB. */
  readonly maxBytes?: number;
  /**
   * The number of files from before a restart to keep, as run.ndjson.1, run.ndjson.2 and so on. Defaults to
   * 100, as long as their total size is at most five times `maxBytes`.
   */
  readonly keep?: number;
}

export interface StepDetails {
  /** The node that took the step, if it differs from the trace's node. */
  readonly node?: string;
  /** The id of the message that this step receives, as returned by the sender's `step` call. */
  readonly received?: string | undefined;
}

/** The state that a step logs: whole values of variables, parts of them (`at`), or changes. */
export type LoggedState<Spec extends SpecTypes> = {
  readonly [Name in keyof Spec["variables"]]?: Logged<Spec["variables"][Name]> | undefined;
} & { readonly [Name in NonNullable<Spec["definitions"]>]?: unknown };

type LoggedArgs<Args> = { readonly [Name in keyof Args]?: Logged<Args[Name]> | undefined };

type Logged<Value> = Loggable<Value> | PartialValue<Value> | Change;

type Change = {
  readonly [Form in "#changed" | "#added" | "#removed" | "#appended"]?: readonly unknown[];
};

/** Records one run. Its methods never throw. */
export interface TraceRecorder<Spec extends SpecTypes = SpecTypes> {
  /**
   * Records a step: an action of the spec, its arguments by name, and the state after the step. Omitted
   * arguments and variables may have any value. Without an action, the step may be any step that leads to the
   * state. If `state` is a function, it is called only while recording.
   *
   * Returns an id to attach to the messages that this step sends, which receivers pass as `received`. Returns
   * "" if no node is set.
   */
  readonly step: <Action extends ActionOf<Spec>>(
    action: Action | "Init" | undefined,
    args?: LoggedArgs<Spec["actions"][Action]>,
    state?: LoggedState<Spec> | (() => LoggedState<Spec>),
    details?: StepDetails,
  ) => string;
  /**
   * Records the invocation of an operation on a system that you cannot log atomically with, such as a
   * database, a queue or another thread. The step happens between this call and `end`. Pass the action if the
   * operation may change the state: without a response it is indeterminate, even if the process is killed.
   */
  readonly begin: <Action extends ActionOf<Spec>>(
    action?: Action,
    args?: LoggedArgs<Spec["actions"][Action]>,
    details?: Pick<StepDetails, "node">,
  ) => TraceCall<Spec>;
  /**
   * Does nothing. Each step is handed to the operating system immediately, and survives if the process dies.
   */
  readonly flush: () => void;
  readonly close: () => void;
}

/** A pending operation. Only the first call to one of its methods has an effect. */
export interface TraceCall<Spec extends SpecTypes = SpecTypes> {
  /** Records the response. The action and any omitted arguments are inherited from `begin()`. */
  readonly end: <Action extends ActionOf<Spec>>(
    action?: Action,
    args?: LoggedArgs<Spec["actions"][Action]>,
    state?: LoggedState<Spec>,
  ) => void;
  /**
   * Records that the operation failed without changing anything. After a timeout the outcome is unknown, so
   * leave the operation without a response.
   */
  readonly hadNoEffect: () => void;
}

/** Logs the value of a function, sequence or record at one key: `{ state: at("rm1", "prepared") }`. */
export const at = <const Key, const Value>(
  key: Key,
  value: Value,
): { readonly "#at": readonly [readonly [Key, Value]] } => ({
  "#at": [[key, value]],
});

/**
 * Starts recording a run if `options.file` is set. Errors are emitted as process warnings, and missing steps
 * appear as gaps in the trace.
 */
export const recordTrace = <Spec extends SpecTypes = SpecTypes>(
  options: TraceOptions,
): TraceRecorder<Spec> => {
  const runner = testRunner();
  const { file } = options;
  if (file !== undefined && file !== "" && (runner === undefined || runner.isSettingUp === true)) {
    runner?.reportOwnFile?.(file);
    return recordTo(file, options, processClock);
  }
  // A custom environment or serializer may load the program before the plugin has installed the runner.
  return (runner ?? tryOrUndefined(() => process.env[TRACES])) === undefined
    ? NOOP_RECORDER
    : recordTests(options);
};

const NOOP_CALL: TraceCall = { end: () => undefined, hadNoEffect: () => undefined };
const NOOP_RECORDER: TraceRecorder = {
  step: () => "",
  begin: () => NOOP_CALL,
  flush: () => undefined,
  close: () => undefined,
};

const recordTo = (file: string, options: TraceOptions, clock: Clock, runner?: TestRunner): TraceRecorder => {
  try {
    const { maxBytes = 100 * 1024 * 1024, keep } = options;
    // Convert the constants before opening the file, because this throws for values that TLA+ cannot
    // represent.
    const constants = options.constants && fieldsToItf(options.constants);
    return createRecorder(
      openOutput(file, { maxBytes, keep }),
      { ...options, constants },
      clock,
      runner?.eventListener?.(file),
    );
  } catch (error) {
    (runner?.fail ?? warn)(`no trace is recorded: ${errorReason(error)}`);
    return NOOP_RECORDER;
  }
};

/**
 * The global key under which `tla-conformance/vitest` exposes the running test and allocates files for
 * traces.
 */
export const RUNNER: unique symbol = Symbol.for("tla-conformance.tests") as never;

export interface TestRunner {
  /** Whether setup files are loading. A recorder that they create keeps its `file`, which may span many tests. */
  isSettingUp?: boolean;
  /** Reports that the steps of such a recorder are in no test's trace. */
  readonly reportOwnFile?: (file: string) => void;
  /** Returns a distinct token for each execution of a test, since tests may share a name or be retried. */
  readonly run?: () => unknown;
  /** Returns whether the execution with this token has yet to finish, as that of a concurrent test may. */
  readonly isRunning?: (execution: unknown) => boolean;
  /**
   * Returns the running test's name. Returns null if steps cannot be attributed to a test, or while a driver
   * is taking them.
   */
  readonly test: () => string | null;
  /** Allocates a file for a new trace, and returns its path. */
  readonly file: () => string;
  /** Fails the running test, because its trace cannot be started. */
  readonly fail?: (reason: string) => void;
  /** Returns the listener for the events of a file that was just allocated. */
  readonly eventListener?: (file: string) => EventListener;
}

/** Runs inside the call that records an event, so its stack has the call site. */
type EventListener = (seq: number) => void;

const testRunner = (): TestRunner | undefined => (globalThis as { readonly [RUNNER]?: TestRunner })[RUNNER];

/** An execution of a test that has recorded a step. */
interface RunningTest {
  readonly testName: string;
  readonly execution: unknown;
  /** The shared recorder of each system whose nodes create their own recorders. */
  readonly recorderBySystem: Map<string, TraceRecorder>;
  /** The recorder that each result of `recordTrace` uses in this test. */
  readonly recorders: Map<symbol, TraceRecorder>;
  /** Each test has its own, because fake timers may leave a clock far in the future. */
  readonly clock: Clock;
  /** The operations without a response. They keep the files open, so that a late response is validated too. */
  readonly pending: Set<TraceCall>;
}

const openTests = new Set<RunningTest>();

/** Limits the open files, because an operation may never get a response. */
const MAX_OPEN_TESTS = 100;

/** Returns the running test, or null if steps cannot be attributed to a test. */
const runningTest = (runner: TestRunner | undefined): RunningTest | null => {
  const testName = runner?.test() ?? null;
  const execution = runner?.run?.();
  if (testName === null) return null;
  for (const test of openTests) if (test.testName === testName && test.execution === execution) return test;
  for (const test of openTests) {
    if (runner?.isRunning?.(test.execution) === true) continue;
    if (test.pending.size > 0 && openTests.size < MAX_OPEN_TESTS) continue;
    for (const recorder of test.recorders.values()) recorder.close();
    openTests.delete(test);
  }
  const test: RunningTest = {
    testName,
    execution,
    recorderBySystem: new Map(),
    recorders: new Map(),
    clock: createClock(),
    pending: new Set(),
  };
  openTests.add(test);
  return test;
};

/**
 * Returns a recorder that writes a separate trace per test, even if the program keeps one recorder across
 * tests. Recorders that set `node` share the test's trace: its nodes form one run, whose steps are ordered as
 * they are recorded.
 */
const recordTests = (options: TraceOptions): TraceRecorder => {
  const key = Symbol("recorder");
  let recorder = NOOP_RECORDER;
  let pending = new Set<TraceCall>();
  /**
   * Switches to the running test's trace. Returns whether another node had already started that trace, or
   * null if nothing is being recorded.
   */
  const switchToRunningTest = (): boolean | null => {
    // Look up the runner each time, because each test file has its own while the program may stay loaded.
    const runner = testRunner();
    const test = runningTest(runner);
    if (runner === undefined || test === null) return null;
    ({ pending } = test);
    recorder = test.recorders.get(key) ?? NOOP_RECORDER;
    if (test.recorders.has(key)) return false;
    const system = systemKey(options);
    const shared = system === undefined ? undefined : test.recorderBySystem.get(system);
    recorder = shared ?? recordTo(runner.file(), { ...options, purpose: test.testName }, test.clock, runner);
    if (system !== undefined) test.recorderBySystem.set(system, recorder);
    test.recorders.set(key, recorder);
    return shared !== undefined;
  };
  return {
    ...NOOP_RECORDER,
    begin: (action, args, { node = options.node } = {}) =>
      switchToRunningTest() === null
        ? NOOP_CALL
        : trackPending(recorder.begin(action, args, { ...(node !== undefined && { node }) }), pending),
    step: (action, args, state, { node = options.node, received } = {}) => {
      const isAlreadyStarted = switchToRunningTest();
      if (isAlreadyStarted === null) return "";
      const details = { ...(node !== undefined && { node }), received };
      if (!isAlreadyStarted || action !== "Init") return recorder.step(action, args, state, details);
      // The run has already started, so this node's initial state is logged as a state check rather than a
      // second Init.
      const logsState = typeof state === "function" || Object.keys(state ?? {}).length > 0;
      return logsState ? recorder.step(undefined, undefined, state, details) : "";
    },
  };
};

const trackPending = (call: TraceCall, pending: Set<TraceCall>): TraceCall => {
  pending.add(call);
  return {
    end: (action, args, state) => {
      call.end(action, args, state);
      pending.delete(call);
    },
    hadNoEffect: () => {
      call.hadNoEffect();
      pending.delete(call);
    },
  };
};

/** Returns a key that is equal for all nodes of a system, or undefined for a recorder without a node. */
const systemKey = ({ node, spec, constants = {} }: TraceOptions): string | undefined =>
  // Ignore errors here, because the recorder itself warns about constants that TLA+ cannot represent.
  node === undefined ? undefined : tryOrUndefined(() => JSON.stringify([spec, fieldsToItf(constants)]));

/** The base of the `seq` in a gap written by another process. No real step has a number this high. */
const FOREIGN_SEQ_BASE = 1e9;

const createRecorder = (
  output: Output,
  options: TraceOptions,
  nextTime: Clock,
  listener?: EventListener,
): TraceRecorder => {
  const { spec, constants, purpose } = options;
  const nodeSeqs = new Map<string, number>();
  // A node counts from 1 again after a restart, so a suffix keeps its ids unique.
  const restartSuffix = output.incarnation === 1 ? "" : `~${output.incarnation}`;
  const producer = {
    name: "tla-conformance/record",
    details: { start: output.incarnation },
    driver: WRITER_ID,
  };
  if (output.incarnation > 0)
    output.write(JSON.stringify({ format: "tla-trace", version: 1, spec, producer, constants, purpose }));
  const lines = createLineWriter(output, listener);
  const { next, write } = lines;
  /**
   * Steps get timestamps only once there are operations, so that identical runs otherwise produce identical
   * files.
   */
  let hasOperations = false;
  return {
    ...NOOP_RECORDER,
    close: () => output.close(),
    step: (action, args, state, { node = options.node, received } = {}) => {
      const seq = next();
      if (seq === null) return "";
      const nodeSeq = node === undefined ? 0 : (nodeSeqs.get(node) ?? 0) + 1;
      const id = node === undefined ? "" : `${node}.${nodeSeq}${restartSuffix}`;
      if (node !== undefined) nodeSeqs.set(node, nodeSeq);
      write(action, () =>
        eventLine({
          seq,
          node,
          nodeSeq: node === undefined ? undefined : nodeSeq,
          action,
          args,
          state: typeof state === "function" ? state() : state,
          received,
          sent: node === undefined ? undefined : [id],
          at: hasOperations ? Number(nextTime()) : undefined,
        }),
      );
      return id;
    },
    begin: (invokedAction, args, details) => {
      hasOperations = true;
      return beginOperation(
        lines,
        { node: details?.node ?? options.node, restartSuffix, nextTime },
        invokedAction,
        args,
      );
    },
  };
};

type LineWriter = ReturnType<typeof createLineWriter>;

const beginOperation = (
  lines: LineWriter,
  {
    node,
    restartSuffix,
    nextTime,
  }: { readonly node: string | undefined; readonly restartSuffix: string; readonly nextTime: Clock },
  invokedAction?: string,
  invokedArgs?: object,
): TraceCall => {
  const seq = invokedAction === undefined ? 0 : lines.next();
  if (seq === null) return NOOP_CALL;
  // Serialize the fields shared by both lines once. A read-only operation has no invocation line, because its
  // response is sufficient.
  const sharedFields = `${seq === 0 ? "" : `,"id":"call ${seq}${restartSuffix}"`},"began":${nextTime()}`;
  let invocationFields: string | undefined;
  if (seq > 0)
    lines.write(
      invokedAction,
      () =>
        `{"seq":${seq}${(invocationFields = operationFields(node, invokedAction, invokedArgs))}${sharedFields}}`,
    );
  const inherit = seq === 0 && invokedArgs ? inheritArguments(invokedArgs) : undefined;
  let isCompleted = false;
  const writeResponse = (action: string | undefined, fields: () => string): void => {
    const responseSeq = isCompleted ? null : lines.next();
    isCompleted = true;
    if (responseSeq !== null)
      lines.write(action, () => `{"seq":${responseSeq}${fields()}${sharedFields},"ended":${nextTime()}}`);
  };
  return {
    end: (action, args, state) => {
      if (action !== undefined || args !== undefined || state !== undefined)
        writeResponse(action ?? invokedAction, () =>
          operationFields(
            node,
            action ?? invokedAction,
            inherit && action !== undefined ? inherit(args) : args,
            state,
          ),
        );
      else if (invocationFields !== undefined) writeResponse(invokedAction, () => invocationFields ?? "");
    },
    hadNoEffect: () => {
      if (invocationFields !== undefined) writeResponse(undefined, () => "");
    },
  };
};

const createLineWriter = (output: Output, listener: EventListener | undefined) => {
  let seq = 0;
  return {
    /** Returns the `seq` of the next line, or null if recording has stopped. */
    next: (): number | null => {
      if (output.isClosed()) return null;
      if (output.incarnation > 0) return (seq += 1);
      const reason = `${WRITER_ID} also recorded to this file: use one file per process`;
      output.write(gapLine(FOREIGN_SEQ_BASE + process.pid, reason));
      output.close(reason);
      return null;
    },
    write: (action: string | undefined, line: () => string): void => {
      if (listener !== undefined) tryOrUndefined(() => listener(seq));
      try {
        output.write(line());
      } catch (error) {
        const reason = `${action ?? "a step"}: ${errorReason(error)}`;
        output.write(gapLine(seq, reason));
        warn(`a step is missing from the trace: ${reason}`);
      }
    },
  };
};

/**
 * The time origin, split into whole seconds since 1970 and microseconds. It is cached because reading
 * `timeOrigin` is as slow as reading the clock.
 */
const ORIGIN_SECONDS = Math.floor(performance.timeOrigin / 1000);
const ORIGIN_MICROS = (performance.timeOrigin - ORIGIN_SECONDS * 1000) * 1000;

const THREE_DIGITS = Array.from({ length: 1000 }, (_, number) => String(number).padStart(3, "0"));

/**
 * Returns the current time in milliseconds, as text. Values increase strictly whatever the clock does, so
 * they order the events that share it. The text is assembled from small numbers, because formatting a large
 * one would take a fifth of a step's time.
 */
type Clock = () => string;

const createClock = (): Clock => {
  let latestMicros = 0;
  return () => {
    latestMicros = Math.max(Math.round(ORIGIN_MICROS + performance.now() * 1000), latestMicros + 1);
    const seconds = Math.floor(latestMicros / 1e6);
    const micros = latestMicros - seconds * 1e6;
    return `${ORIGIN_SECONDS + seconds}${THREE_DIGITS[(micros / 1000) | 0] ?? ""}.${THREE_DIGITS[micros % 1000] ?? ""}`;
  };
};

const processClock = createClock();
