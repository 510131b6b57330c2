import path from "node:path";
import { pathToFileURL } from "node:url";
import type { Problem } from "../../../traces/problem.ts";
import { actionText } from "../graph/stateGraph.ts";
import { thrownText } from "../../text.ts";
import { entriesOf, type TlaValue } from "../../spec/value.ts";
import { projectionDifferences, shownPart } from "../compare.ts";
import type { Performed, SpecAction, SpecState } from "../driver.ts";
import { fromPlain, PlainValueError } from "./plainValue.ts";

/** What a driver needs to know about the spec. */
export interface DrivenSpec {
  readonly variables: readonly string[];
  readonly modelValues: ReadonlySet<string>;
  /** Those that a graph's labels can name. */
  readonly actions: readonly string[];
  /** A deliberate bug that the implementation is to have. */
  readonly mutant?: string;
}

/** Calls a driver file's functions, and reports their errors as problems that name the file. */
export interface DriverContext {
  /** The file, or the command, of the driver. */
  readonly file: string;
  readonly spec: DrivenSpec;
  /**
   * Calls a function; DRV003 when it throws, DRV004 when it returns a promise. What it throws at a step is a StepFailure.
   */
  readonly call: <T>(name: string, use: () => T, step?: SpecAction) => T;
  /** Calls a function that may be asynchronous, because nothing comes after it. DRV003. */
  readonly last: (name: string, use: () => unknown) => Promise<void>;
  /** The variables that `project` returns; DRV004. */
  readonly shown: (answer: unknown) => SpecState;
  /** Refuses a `load` after which `project` does not show the state that was asked for; DRV004. */
  readonly loaded: (asked: SpecState, shown: SpecState) => void;
  /** What `perform` returns, without its world; DRV004. */
  readonly taken: (answer: object, asked: SpecAction) => SpecAction;
  readonly fail: (code: string, message: string, more?: Pick<Problem, "line" | "repair">) => never;
  /** The system itself failed at a step. */
  readonly failAt: (step: SpecAction, failed: FailedStep & Pick<Problem, "code">) => never;
}

export const createDriverContext = (file: string, spec: DrivenSpec): DriverContext => {
  const fail: Fail = (code, message, more = {}) => {
    throw new DriverError({ code, file, message, repair: REPAIRS[code] ?? SEE, ...more } satisfies Problem);
  };
  const failAt: DriverContext["failAt"] = (step, { code, reason, cost }) => {
    const message = `${atStep(step)}, the implementation ${reason}`;
    throw new StepFailure({ code, file, message, repair: REPAIRS[code] ?? SEE }, { reason, cost });
  };
  const value = (given: unknown, place: string): TlaValue => {
    try {
      return fromPlain(given, spec.modelValues, place);
    } catch (error) {
      if (error instanceof PlainValueError) return fail("DRV004", error.message);
      throw error;
    }
  };
  const { call, last, read } = createCalls(file, { fail, failAt });
  return {
    file,
    spec,
    fail,
    failAt,
    call,
    last,
    shown: (answer) => read("project", () => shownBy(answer, { spec, value, fail })),
    loaded: (asked, shown) => {
      const [wrong] = projectionDifferences(asked, shown);
      if (wrong === undefined) return;
      const { path: leaf, expected, logged } = wrong;
      const message = `load and project do not fit: after load, project shows ${leaf} as ${logged} instead of ${expected}`;
      // DRV004: a function of the driver returned something invalid, or load does not lead to what project shows
      fail("DRV004", message, { repair: "Let load set all that project shows, or leave load out." });
    },
    taken: (answer, asked) => read("perform", () => takenBy(answer, asked, { spec, value, fail })),
  };
};

type Fail = DriverContext["fail"];

/** Runs the user's code. Getters and proxies are code, too: `read` is for inspecting what a function returned. */
const createCalls = (file: string, { fail, failAt }: Pick<DriverContext, "fail" | "failAt">) => {
  const threw = (what: string, error: unknown): never => {
    if (error instanceof DriverError) throw error;
    if (error instanceof NoAnswerError)
      // DRV006: the driver ended the process, or did not answer in time
      return fail("DRV006", `${what.replace(" threw", " did not answer")} ${error.message}`);
    return fail("DRV003", `${what}: ${thrownText(error)}`, lineIn(file, error));
  };
  const stepping = <T>(step: SpecAction, use: () => T): T => {
    try {
      return use();
    } catch (error) {
      if (error instanceof NoAnswerError)
        return failAt(step, { code: "DRV006", reason: `did not answer ${error.message}`, cost: SILENCE });
      const { line } = lineIn(file, error);
      const place = line === undefined ? "" : `\n${path.basename(file)}:${line}`;
      return failAt(step, { code: "DRV003", reason: `threw: ${thrownText(error)}${place}`, cost: 0 });
    }
  };
  const guarded = <T>(what: () => string, use: () => T): T => {
    try {
      return use();
    } catch (error) {
      return threw(what(), error);
    }
  };
  const refuse = (promise: Promise<unknown>, message: string): never => {
    promise.catch(() => undefined);
    throw new PromiseError({ code: "DRV004", file, message, repair: AT_ONCE }, promise);
  };
  const call = <T>(name: string, use: () => T, step?: SpecAction): T => {
    const where = (): string => (step === undefined ? "" : ` ${atStep(step)}`);
    const answer = step === undefined ? guarded(() => `${name} threw`, use) : stepping(step, use);
    return answer instanceof Promise ? refuse(answer, `${name} returned a promise${where()}`) : answer;
  };
  const last = async (name: string, use: () => unknown): Promise<void> => {
    try {
      await use();
    } catch (error) {
      threw(`${name} threw`, error);
    }
  };
  const read = <T>(name: string, use: () => T): T =>
    guarded(() => `what ${name} returned threw when it was read`, use);
  return { call, last, read };
};

interface Decoding {
  readonly spec: DrivenSpec;
  readonly value: (given: unknown, place: string) => TlaValue;
  readonly fail: DriverContext["fail"];
}

const shownBy = (answer: unknown, { spec, value, fail }: Decoding): SpecState => {
  if (!isObject(answer)) return fail("DRV004", "project must give an object, variable -> value");
  const entries = Object.entries(answer);
  if (entries.length === 0) return fail("DRV004", "project shows no variable at all");
  const [unknown] = entries.find(([name]) => !spec.variables.includes(name)) ?? [];
  if (unknown !== undefined) {
    const known = spec.variables.join(", ");
    return fail(
      "DRV004",
      `project shows ${unknown}, which is not a variable of the spec; those are ${known}`,
    );
  }
  const valueOf = ([name, given]: [string, unknown]): TlaValue => {
    const part = partIn(given);
    return part === null ? value(given, name) : shownPart(entriesOf(value({ "#map": part }, name)));
  };
  return new Map(entries.map((entry) => [entry[0], valueOf(entry)]));
};

/** The keys and values of `{ "#at": [[key, value]] }`, which stands for a part of a function. */
const partIn = (given: unknown): readonly unknown[] | null => {
  if (!isObject(given) || !("#at" in given)) return null;
  const { "#at": part } = given;
  return Array.isArray(part) ? part : null;
};

/** Another action without arguments leaves them open; the same action has the requested ones. */
const takenBy = (answer: object, asked: SpecAction, { spec, value, fail }: Decoding): SpecAction => {
  const { action = asked.action, args }: { readonly action?: unknown; readonly args?: unknown } = answer;
  if (typeof action !== "string" || !spec.actions.includes(action))
    return fail("DRV004", `perform did ${actionIn(action)}, which is not an action of the spec`, {
      repair: `Actions are ${spec.actions.join(", ")}.`,
    });
  if (args === undefined) return action === asked.action ? asked : { action, args: {} };
  if (!isObject(args)) return fail("DRV004", "perform must give args as an object, parameter -> value");
  const given = Object.entries(args).map(([name, inner]) => [name, value(inner, `args.${name}`)] as const);
  return { action, args: Object.fromEntries(given) };
};

const actionIn = (action: unknown): string =>
  typeof action === "string" ? JSON.stringify(action.slice(0, 80)) : `an action that is ${typeof action}`;

const isObject = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** `at Inc(by = 1)`, for messages. */
export const atStep = (step: SpecAction): string => `at ${actionText(step)}`;

/** A refusal, if an answer is one. */
export const refusalOf = (answer: unknown): Extract<Performed<never>, { kind: "refused" }> | null =>
  typeof answer === "string" ? { kind: "refused", reason: answer === "" ? "it refused" : answer } : null;

const SEE = "docs/replay.md says what a driver must do.";
const AT_ONCE = 'Drive asynchronous code with kind: "stateful".';
const REPAIRS: Readonly<Record<string, string>> = {
  DRV006:
    "Find out what it waits for. Where it needs more time, set `timeout` of the driver, in milliseconds.",
  DRV004:
    "It gives numbers, texts, booleans, lists, sets and maps, as docs/replay.md and languages/README.md show.",
  DRV005:
    'An immutable driver gives new worlds and leaves the old ones alone; a system that changes itself is driven with kind: "stateful".',
};

/** Something wrong with a user's driver that shows only while it drives: it ends the replay. */
export class DriverError extends Error {
  readonly problem: Problem;
  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** The problem of a driver that failed. Anything else is a bug of ours, and is thrown again. */
export const driverProblem = (error: unknown): Problem => {
  if (error instanceof DriverError) return error.problem;
  throw error;
};

interface FailedStep {
  /** What the implementation did, in words. */
  readonly reason: string;
  /** Of another failure like it: 1 for a new start of a program. */
  readonly cost: number;
}

/** The system failed at a step: where steps are compared, that is a difference, and no mistake of the driver. */
export class StepFailure extends DriverError {
  readonly failed: FailedStep;
  constructor(problem: Problem, failed: FailedStep) {
    super(problem);
    this.failed = failed;
  }
}

/** Waiting in vain takes as long as many starts. */
export const SILENCE = 25;

/** An asynchronous function did not answer in time. */
export class NoAnswerError extends Error {}

/** A function gave a promise where the engine needs the answer at once. */
export class PromiseError extends DriverError {
  readonly promise: Promise<unknown>;
  constructor(problem: Problem, promise: Promise<unknown>) {
    super(problem);
    this.promise = promise;
  }
}

/** Where in a file something was thrown, or called what threw, according to the error's stack. */
export const lineIn = (file: string, error: unknown): Pick<Problem, "line"> => {
  const stack: unknown = error instanceof Error ? error.stack : undefined;
  if (typeof stack !== "string") return {};
  const names = [pathToFileURL(path.resolve(file)).href, path.resolve(file)];
  for (const frame of stack.split("\n").filter((line) => /^\s+at /.test(line))) {
    const [, line] = names.flatMap((name) => /^:(\d+)/.exec(after(frame, name)) ?? []);
    if (line !== undefined) return { line: Number(line) };
  }
  return {};
};

const after = (text: string, word: string): string => {
  const place = text.indexOf(word);
  return place < 0 ? "" : text.slice(place + word.length);
};
