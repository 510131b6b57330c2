import type { Problem } from "../../../traces/problem.ts";
import { DEFINITIONS_MODULE } from "../../common/definitionsPlace.ts";
import { NEWER_TLC_FIX } from "../../tlc/advice.ts";
import type { SpecModules } from "./modules.ts";
import { withOriginalLine } from "./plusCal.ts";
import { moduleCode } from "../../tlc/comments.ts";
import { withSanyFix } from "./specFixes.ts";

/** Improves the problems that SANY or TLC reported, using causes that are visible in the source text. */
export const withSourceHints = (problems: readonly Problem[], modules: SpecModules): readonly Problem[] =>
  problems.map((problem) =>
    withOriginalLine(withSanyFix(withUnicodeHint(problem, modules), modules), modules),
  );

/** Matches the blocks of Unicode in which TLA+ has symbols. */
const UNICODE_SYMBOL = /[¬×÷‖‥…‼⁇⁺ℕℤℝ\u2190-\u22ff\u25a0-\u25ff\u27e8-\u27ff\u2a00-\u2aff〈〉]/u;

const withUnicodeHint = (problem: Problem, { byName, definitionsPlace }: SpecModules): Problem => {
  if (problem.code !== "SPC033") return problem;
  const source = [...byName.values()].find(({ file }) => file === problem.file)?.bytes.toString() ?? "";
  const line = moduleCode(source).split("\n")[(problem.line ?? 0) - 1] ?? "";
  // A problem in `definitions` has a line of the config file, which may stand for any line of the module.
  const code =
    problem.file === definitionsPlace?.file
      ? moduleCode(byName.get(DEFINITIONS_MODULE)?.bytes.toString() ?? "")
      : line;
  const symbol = UNICODE_SYMBOL.exec(code.replaceAll(/"(?:[^"\\]|\\.)*"?/g, ""))?.[0];
  if (symbol === undefined) return problem;
  return {
    ...problem,
    repair: `The Unicode symbols of TLA+, such as ${symbol}, require TLC 1.8. ${NEWER_TLC_FIX} If you already use TLC 1.8, look for a character that is not valid in TLA+.`,
  };
};
