import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import * as vitest from "vitest";
import { RUNNER, type TestRunner } from "../../../traces/recorder/record.ts";
import { TRACES, tryOrUndefined } from "../../../traces/recorder/recordFile.ts";
import { isDriverActive } from "../../replay/driverMode.ts";
import { captureCallSite } from "./vitestCallSite.ts";
import { CHANNEL, OWN_FILE, PREFIX, requestVerdict, UNRECORDED, type TestFiles } from "./vitestChannel.ts";
import { copyRecording, RECORDING } from "./vitestRecordings.ts";

// This setup file runs in each vitest worker. It tells the recorder which test is running, and fails the test unless
// its traces conform.

type Task = vitest.TestContext["task"];

/** One execution of a test, which may be retried or repeated. */
interface Execution {
  readonly name: string;
  /** The start of the names of its files. */
  readonly id: string;
  readonly files: TestFiles;
  /** Why some of its steps are in no trace. */
  loss?: string;
  /** Whether its validation has started. */
  hasEnded?: true;
}

const { [TRACES]: directory, [CHANNEL]: address, [PREFIX]: prefix = "" } = process.env;
let executionCount = 0;
const running = new Map<Task | undefined, Execution>();
const callingTask = new AsyncLocalStorage<Task>();
/** Receives the steps outside any test. The summary of the test run validates them. */
let latest: Execution | undefined;

/** Only a random id is unique, because workers may be threads of one process and tests may mock the clock. */
const createExecution = (name: string): Execution => ({
  name,
  id: `${prefix}-${String((executionCount += 1)).padStart(4, "0")}-${randomUUID()}`,
  files: {},
});

const listActive = (): readonly Execution[] =>
  [...running.values()].filter(({ hasEnded }) => hasEnded !== true);

const currentExecution = (): Execution | undefined => {
  // Vitest 3.1 runs no hook after `skip()`.
  for (const [task, execution] of running)
    if (task?.mode === "skip") {
      running.delete(task);
      latest = execution;
    }
  const calling = running.get(callingTask.getStore());
  const [only, other] = listActive();
  if (calling !== undefined || other !== undefined) return calling;
  return only ?? (latest ??= createExecution(vitest.expect.getState().testPath ?? ""));
};

/** The summary must know too, because the test may be retried, skipped or expected to fail. */
const reportLoss = (execution: Execution | undefined, reason: string): void => {
  if (execution === undefined || execution.loss !== undefined) return;
  execution.loss = reason;
  tryOrUndefined(() =>
    writeFileSync(`${directory ?? "."}/${execution.id}${UNRECORDED}`, `${execution.name}: ${reason}`),
  );
};

const runner: TestRunner = {
  isSettingUp: true,
  reportOwnFile: (file) =>
    tryOrUndefined(() =>
      writeFileSync(`${directory ?? "."}/${prefix}-${randomUUID()}${OWN_FILE}`, path.resolve(file)),
    ),
  run: currentExecution,
  isRunning: (execution) => [...running.values()].some((other) => other === execution),
  test: () => {
    if (isDriverActive()) return null;
    const name = currentExecution()?.name ?? null;
    if (name === null) for (const execution of listActive()) reportLoss(execution, LOST_STEPS);
    return name;
  },
  file: () => {
    const { id, files } = currentExecution() ?? createExecution("");
    const name = `${id}_${Object.keys(files).length + 1}.ndjson`;
    files[name] = {};
    return `${directory ?? "."}/${name}${RECORDING}`;
  },
  fail: (reason) => reportLoss(currentExecution(), reason),
  eventListener: (file) => {
    const callSites = currentExecution()?.files[path.basename(file, RECORDING)] ?? {};
    return (seq) => (callSites[captureCallSite()] ??= []).push(seq);
  },
};

const formatName = (task: Task, earlierExecutions: number): string => {
  const names = [task.name];
  for (let { suite } = task; suite !== undefined; { suite } = suite) names.unshift(suite.name);
  const { retryCount = 0 } = task.result ?? {};
  // Vitest updates its own count only after `aroundEach` has started.
  const repeatCount = earlierExecutions - retryCount;
  const labels = [
    ...(repeatCount > 0 ? [`repeat ${repeatCount}`] : []),
    ...(retryCount > 0 ? [`retry ${retryCount}`] : []),
  ];
  return [task.file.filepath, ...names].join(" > ") + (labels.length === 0 ? "" : ` (${labels.join(", ")})`);
};

const executionCounts = new WeakMap<Task, number>();

const startExecution = (task: Task): Execution => {
  const count = executionCounts.get(task) ?? 0;
  executionCounts.set(task, count + 1);
  const execution = createExecution(formatName(task, count));
  running.set(task, execution);
  return execution;
};

const LOST_STEPS =
  "the trace cannot be validated, because a step could belong to any of the concurrent tests. " +
  "Use vitest 4.1 or newer and start the system inside each test, or run these tests one at a time.";

const findFailure = async ({ files, loss }: Execution, channel: string): Promise<string | undefined> => {
  if (loss !== undefined) return loss;
  for (const name of Object.keys(files)) copyRecording(`${directory ?? "."}/${name}`);
  return Object.keys(files).length === 0 ? undefined : requestVerdict(channel, files);
};

/** The option `timeout` limits the validation instead. */
const NO_TIMEOUT = 0;

/** Has `getCurrentSuite` before vitest 4.1. Vite would reject a literal import, because vitest 5 lacks the module. */
const SUITE_MODULE = "vitest/suite";

if (directory !== undefined && address !== undefined) {
  Object.assign(globalThis, { [RUNNER]: runner });
  const { aroundEach, TestRunner: suites } = vitest as Partial<typeof vitest>;
  // The hooks are added to the suite directly, because `beforeEach()` and `aroundEach()` would set up the automatic
  // fixtures first, which may record steps.
  const suite = (
    suites ?? ((await import(/* @vite-ignore */ SUITE_MODULE)) as typeof vitest.TestRunner)
  ).getCurrentSuite();
  // `aroundEach` is new in vitest 4.1. Tracking the caller slows down promises, so sequential tests go without.
  if (aroundEach !== undefined)
    suite.on("aroundEach", async (runTest, { task }) => {
      startExecution(task);
      await (task.concurrent === true ? callingTask.run(task, runTest) : runTest()).finally(() =>
        running.delete(task),
      );
    });
  suite.on("beforeEach", ({ task, onTestFinished }) => {
    const execution = running.get(task) ?? startExecution(task);
    // This runs after the test's own hooks and the teardown of its fixtures, which may record steps.
    onTestFinished(async () => {
      if (aroundEach === undefined) running.delete(task);
      execution.hasEnded = true;
      latest = execution;
      const failure = await findFailure(execution, address);
      // The stack would show only this file.
      if (failure !== undefined)
        throw Object.assign(new Error(failure), { name: "ConformanceError", stack: "" });
    }, NO_TIMEOUT);
  });
}
