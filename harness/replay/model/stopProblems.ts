import type { Stop } from "../../evaluator/answer.ts";
import { ownModuleFile } from "../../spec/load/toolbox.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import { describeEvaluationError } from "../../spec/generate/runModule.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { truncateText } from "../../common/text.ts";
import { authoredFile } from "../../spec/load/authoredSource.ts";
import { tempVariable } from "../../common/files.ts";

/** Returns the problems that explain why the evaluator gave no answer. */
export const problemsOfStop = (stop: Stop, spec: LoadedSpec, runDir: string): readonly Problem[] => {
  if (stop.cause === "input") return stop.problems;
  if (stop.cause === "evaluation") return [evaluationProblem(stop.error, spec)];
  if (stop.advice !== undefined)
    return [unfinishedProblem(stop.reason, runDir, `${stop.advice.replace(/^t/, "T")}.`)];
  const isOutOfResources = stop.cause === "timeout" || stop.cause === "memory";
  const advice = isOutOfResources ? FIX_RESOURCES : isDiskFull(stop.reason) ? FIX_DISK_SPACE : FIX_RERUN;
  return [unfinishedProblem(stop.reason, runDir, advice)];
};

/** Creates the problem for a TLC run that stopped before it had explored everything. */
export const unfinishedProblem = (message: string, runDir: string, repair = FIX_RESOURCES): Problem => ({
  code: "INC050",
  file: runDir,
  message,
  repair,
});

/** Creates the problem for an evaluation error. `file` is used if the error has no location in the spec. */
export const evaluationProblem = (
  error: EvaluationError,
  spec: LoadedSpec,
  file = spec.specFile,
): Problem => {
  const text = `${describeEvaluationError(error)}${stateText(error)}`;
  // This problem usually ends the command, whose result then has no spec by which to find the notation.
  const message = spec.modules.notation?.printer.sentence(text) ?? text;
  const repair = UNLISTED_SET.test(error.message) ? FIX_UNLISTED_SET : FIX_EVALUATION;
  return { ...unfinishedProblem(message, file, repair), ...errorLocation(spec, error) };
};

const FIX_RESOURCES =
  "Use smaller constants, raise --timeout and --memory, or test random behaviours with --simulate.";

const FIX_RERUN = "Run the command again and let it finish.";
const FIX_EVALUATION = "Fix the spec, or choose constant values for which TLC can evaluate every step.";
const FIX_UNLISTED_SET =
  "Use a smaller set. With --simulate, an action or the initial predicate may choose a value from a range of integers of any size, but the quantifiers of guards and invariants still need small sets.";
const FIX_DISK_SPACE = `Free some disk space (cache, run directory, ${tempVariable()}), or use smaller constants.`;

/** TLC's errors for a set that is infinite or too large. */
const UNLISTED_SET =
  /not enumerable|non-enumerable|too many elements|too large to list|Attempted to enumerate/;

/** Returns whether a message reports a full disk. The JVM passes on the operating system's wording. */
const isDiskFull = (message: string): boolean =>
  /No space left on device|Disk quota exceeded|File too large/.test(message);

/** Returns the location of an evaluation error in the user's modules, if TLC reported one. */
const errorLocation = (
  { specFile, model, modules }: LoadedSpec,
  { at: range }: EvaluationError,
): Partial<Problem> => {
  if (range === undefined) return {};
  const isRoot = range.module === model.rootModule;
  const file = modules.notation
    ? authoredFile(modules, range.module)
    : isRoot
      ? specFile
      : ownModuleFile(specFile, range.module);
  return { file, line: range.line, column: range.column };
};

const stateText = ({ state }: EvaluationError): string => {
  const values = Object.entries(state).map(([name, value]) => `${name} = ${truncateText(value)}`);
  return values.length === 0 ? "" : `; in the state ${values.join(", ")}`;
};
