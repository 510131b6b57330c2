import { createRepeatCounter, mistakeOf } from "../../../traces/format/repeatedProblems.ts";
import type { Problem } from "../../../traces/problem.ts";
import { outcomeOfProblem } from "../../common/verdict.ts";

/** The number of different mistakes that are announced while the logs are read. */
const MAX_ANNOUNCED = 20;

/** With `--keep-going`, collects the errors that concern only one record or run, so that the others are still checked. */
export class ToleratedErrors {
  readonly #counter = createRepeatCounter();
  readonly #announced = new Set<string>();
  readonly #announce: (text: string) => void;

  constructor(announce: (text: string) => void) {
    this.#announce = announce;
  }

  add(problems: readonly Problem[]): void {
    for (const problem of problems) {
      this.#counter.add(problem);
      const mistake = mistakeOf(problem);
      if (this.#announced.size === MAX_ANNOUNCED || this.#announced.has(mistake)) continue;
      this.#announced.add(mistake);
      this.#announce(`error ${problem.code} ${problem.file ?? ""}:${problem.line ?? 1}: ${problem.message}`);
    }
  }

  problems(): readonly Problem[] {
    return this.#counter.problems();
  }
}

/** Returns whether a problem is a mistake at a line of a log, rather than one in the spec or a failure of TLC. */
export const isErrorInLog = (problem: Problem): boolean =>
  outcomeOfProblem(problem) === "input" && problem.line !== undefined && !problem.code.startsWith("SPC");
