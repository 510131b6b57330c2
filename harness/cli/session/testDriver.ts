import path from "node:path";
import { failure, type Problem, type Result } from "../../../traces/problem.ts";
import { driverProblem } from "../../replay/driverFile/driverContext.ts";
import { driverSpecInfo, driveWith, type LoadedDriver } from "../../replay/driverFile/loadDriver.ts";
import { withOpenPicks } from "../../replay/model/instances.ts";
import { observeNames } from "../../replay/observeNames.ts";
import { namesOnlyIn } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Verdict } from "../../common/verdict.ts";
import { catchProblems } from "./command.ts";
import type { Session } from "./session.ts";
import type { DriverNaming } from "./specForDriver.ts";

/** One run of a test, under one naming of the spec's actions. */
export interface Attempt {
  readonly spec: LoadedSpec;
  readonly driver: LoadedDriver;
  readonly session: Session;
  /** Registers what to do with a file that the attempt wrote, once it is known which attempt is reported. */
  readonly whenDecided: (callback: (decision: Decision) => unknown) => void;
}

interface Decision {
  readonly isReported: boolean;
  readonly wasRepeated: boolean;
}

interface Outcome {
  readonly verdict?: Verdict | null;
  readonly errors?: readonly Problem[];
}

export interface DriverTest<R> {
  readonly open: (spec: LoadedSpec) => Promise<Result<LoadedDriver>>;
  readonly run: (attempt: Attempt) => Promise<R>;
  readonly outcomesOf: (result: R) => readonly Outcome[];
}

export interface TestedDriver<R> {
  readonly result: Result<R>;
  /** The errors and warnings of stopping the driver. */
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** The problems that the wrong names can cause before the driver gets a step with one of them. */
const NAME_PROBLEMS: ReadonlySet<string> = new Set(["DRV002", "DRV004", "RPL011", "USE042"]);

/**
 * Opens a driver, runs a test, and stops the driver. If the naming is a guess and the test fails in a way that
 * an unknown name explains, the test is repeated under the other naming. Both namings label the same transitions,
 * so a pass under either one is a pass. A driver that passes the first test gets no other request.
 */
export const testDriver = async <R>(
  { spec, guess }: DriverNaming,
  session: Session,
  test: DriverTest<R>,
): Promise<TestedDriver<R>> => {
  let opened = await test.open(spec);
  try {
    const first = await runAttempt(test, opened, { spec, guess }, session);
    if (guess === undefined || !first.mayHaveWrongNames || session.signal?.aborted === true) {
      await first.decide({ isReported: true, wasRepeated: false });
      return { result: first.result, ...(await stop(opened)) };
    }
    const { other } = guess;
    const names = namesOnlyIn(other, spec).join(", ");
    session.progress(`the driver may have other action names; repeating the test with ${names}`);
    const reused = opened.ok ? await opened.value.reuseFor?.(driverSpecInfo(other)) : undefined;
    // The first driver must release its ports and files before a second one starts.
    const firstStop = reused?.ok === true ? undefined : await stop(opened);
    opened = reused ?? (await test.open(other));
    const otherNaming = { spec: other, guess: { ...guess, other: spec } };
    const runDir = path.join(session.runDir, "other-names");
    const second = await runAttempt(test, opened, otherNaming, { ...session, runDir });
    const isSecond = second.conforms || second.score > first.score;
    await (isSecond ? first : second).decide({ isReported: false, wasRepeated: true });
    await (isSecond ? second : first).decide({ isReported: true, wasRepeated: true });
    const advice = `set actionNames to "${other.actionNames ?? "inner"}" in the config file`;
    // This is no warning, which would fail a correct driver under --strict.
    session.progress(
      isSecond
        ? `the driver implements ${names}; ${advice}, so that the test runs only once\n`
        : `the test also failed with ${names}; if the driver implements these names, ${advice}\n`,
    );
    const secondStop = await stop(opened);
    return isSecond
      ? { result: second.result, ...secondStop }
      : { result: first.result, ...(firstStop ?? secondStop) };
  } catch (error) {
    await stop(opened);
    throw error;
  }
};

const runAttempt = async <R>(
  { run, outcomesOf }: DriverTest<R>,
  opened: Result<LoadedDriver>,
  { spec, guess }: DriverNaming,
  session: Session,
) => {
  const observer =
    guess && opened.ok && !opened.value.isNative
      ? observeNames(opened.value, { actions: namesOnlyIn(spec, guess.other), isPerStep: guess.isPerStep })
      : undefined;
  const callbacks: Parameters<Attempt["whenDecided"]>[0][] = [];
  const whenDecided: Attempt["whenDecided"] = (callback) => void callbacks.push(callback);
  const result = opened.ok
    ? await drive(observer?.driver ?? opened.value, (driver) =>
        run({ spec: withOpenPicks(spec, driver.chooses ?? []), driver, session, whenDecided }),
      )
    : opened;
  const outcomes: readonly Outcome[] = result.ok ? outcomesOf(result.value) : [{ errors: result.problems }];
  const codes = outcomes.flatMap(({ errors = [] }) => errors.map(({ code }) => code));
  const hasFailed =
    outcomes.some(({ verdict }) => verdict === "diverges") || codes.some((code) => code.startsWith("DRV"));
  const score = observer?.score() ?? 0;
  return {
    result,
    score,
    conforms: outcomes.every(({ verdict }) => verdict === "conforms"),
    mayHaveWrongNames:
      (hasFailed && observer?.isInDoubt() === true) ||
      (score === 0 && codes.some((code) => NAME_PROBLEMS.has(code))),
    decide: (decision: Decision) => Promise.all(callbacks.map((callback) => callback(decision))),
  };
};

/** Runs a test, and returns its problems and driver errors as a failure. */
const drive = <R>(driver: LoadedDriver, run: (driver: LoadedDriver) => Promise<R>): Promise<Result<R>> =>
  catchProblems(() => driveWith(driver, () => run(driver))).catch((error: unknown) =>
    failure(driverProblem(error)),
  );

const stop = async (opened: Result<LoadedDriver>): Promise<Omit<TestedDriver<never>, "result">> => {
  if (!opened.ok) return { errors: [], warnings: [] };
  const errors = await opened.value.stop().then(
    () => [],
    (error: unknown) => [driverProblem(error)],
  );
  return { errors, warnings: opened.value.warnings ?? [] };
};
