import type { Problem } from "../../../traces/problem.ts";
import { ACCEPTABLE_ERRORS, isAcceptableError } from "../../common/acceptableErrors.ts";
import { DOUBTS, isDoubt } from "../../common/doubts.ts";
import type { Verdict } from "../../common/verdict.ts";

/** The runs whose verdict a doubt or an error withholds, if it is not attached to a run or to the records of a log. */
type Scope =
  /** The run or the inputs that its `files` or `file` name, or else the whole check. */
  | "files"
  /** Also the inputs below the directory that it names. */
  | "directory"
  /** Every run, whichever file it names. */
  | "check"
  /** The runs that log one of its variables. Anywhere else, TLC fails on such a step. */
  | "variables"
  /** The inputs whose times are not dates. */
  | "undated";

/** Returns undefined for a warning that withholds no verdict. */
export const scopeOf = (problem: Problem): Scope | undefined => {
  if (isDoubt(problem)) return DOUBTS[problem.code][3] ?? "files";
  return isAcceptableError(problem) ? (ACCEPTABLE_ERRORS[problem.code].scope ?? "files") : undefined;
};

/** Returns whether a warning withholds a verdict, unless it is acknowledged. */
export const affects = (problem: Problem, verdict: Exclude<Verdict, "inconclusive">): boolean => {
  if (isDoubt(problem)) return DOUBTS[problem.code][0] !== (verdict === "conforms" ? "divergence" : "pass");
  return (
    isAcceptableError(problem) && (verdict === "conforms" || !ACCEPTABLE_ERRORS[problem.code].affectsOnlyPass)
  );
};
