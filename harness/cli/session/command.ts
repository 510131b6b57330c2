import { setImmediate } from "node:timers/promises";
import { isObject } from "../../../traces/format/jsonValue.ts";
import { failure, partitionResults, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { FailedReport, Report } from "../../report/report.ts";
import { failedResult, usageProblem, type CommandResult } from "./options.ts";
import { quoteLines } from "./quoteLines.ts";

// A command stops at the first problem that prevents it from continuing. Inside commands, such problems are
// thrown, and `defineCommand` or `catchProblems` converts them back to values. Code outside harness/cli never
// sees these exceptions.

class CommandError extends Error {
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems.map(({ message }) => message).join("; "));
    this.problems = problems;
  }
}

/** Creates the error to throw for a usage problem. */
export const usageError = (...problem: Parameters<typeof usageProblem>): Error =>
  new CommandError([usageProblem(...problem)]);

/** Creates the error to throw for any other problems. */
export const commandError = (...problems: readonly Problem[]): Error => new CommandError(problems);

/** Aborts the command if any argument is a problem. */
export const failOn = (...candidates: readonly (Problem | null)[]): void => {
  const problems = candidates.filter((problem) => problem !== null);
  if (problems.length > 0) throw new CommandError(problems);
};

/** Returns the value of a result, or aborts the command with its problems. */
export const orFail = <T>(result: Result<T>): T => {
  if (result.ok) return result.value;
  throw new CommandError(result.problems);
};

/** Returns the values of several named results, or aborts the command with the problems of all of them. */
export const allOrFail = <T extends object>(results: { readonly [Name in keyof T]: Result<T[Name]> }): T => {
  const entries = Object.entries<Result<unknown>>(results);
  failOn(...partitionResults(entries.map(([, result]) => result)).problems);
  return Object.fromEntries(entries.map(([name, result]) => [name, orFail(result)])) as T;
};

/** Runs part of a command, and returns any thrown problems as a failed result instead of aborting. */
export const catchProblems = async <T>(action: () => T | Promise<T>): Promise<Result<T>> => {
  const startedAt = Date.now();
  try {
    return success(await action());
  } catch (error) {
    if (error instanceof CommandError) return failure(...(await quoteLines(error.problems, startedAt)));
    throw error;
  }
};

/**
 * Wraps the implementation of a command, so that thrown problems become the command's result. The command starts only
 * if it may write the files that its options name. Its arguments are the paths, if it takes any, and then the options.
 */
export const defineCommand =
  <Name extends string, Args extends unknown[], Json extends Report>(
    name: Name,
    run: (...args: Args) => Promise<CommandResult<Json>>,
  ) =>
  async (...args: Args): Promise<CommandResult<Json | FailedReport<Name>>> => {
    const result = await catchProblems(async () => {
      await guardOutputs(name, args);
      return run(...args);
    });
    return result.ok ? result.value : failedResult(name, result.problems);
  };

const guardOutputs = async (command: string, [first, second]: readonly unknown[]): Promise<void> => {
  const [paths, options] = Array.isArray(first) ? [first as string[], second] : [[], first];
  if (!isObject(options) || OUTPUT_OPTIONS.every((name) => options[name] === undefined)) return;
  const { findCommandConflicts } = await import("./commandOutputs.ts");
  failOn(...(await findCommandConflicts({ command, paths, options })));
};

const OUTPUT_OPTIONS = ["reporter", "out", "lcov"];

export const INTERRUPTED: Problem = {
  code: "INC061",
  message: "the command was interrupted before it finished",
  repair: "Run it again.",
};

/**
 * Returns whether the command was interrupted. It first waits for a full turn of the event loop, so that Node
 * can deliver a signal that arrived while this thread was busy.
 */
export const isInterrupted = async (signal: AbortSignal | undefined): Promise<boolean> => {
  await setImmediate();
  await setImmediate();
  return signal?.aborted === true;
};
