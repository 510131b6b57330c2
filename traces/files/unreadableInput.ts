import { traceProblem } from "../format/codes.ts";
import type { Problem } from "../problem.ts";

/** Thrown for input that cannot be turned into text: TRC002 for its compression, and TRC013 for its encoding. */
export class UnreadableInput extends Error {
  readonly #code: "TRC002" | "TRC013";
  readonly #repair: string;

  constructor(code: "TRC002" | "TRC013", message: string, repair: string) {
    super(message);
    this.#code = code;
    this.#repair = repair;
  }

  toProblem(file: string): Problem {
    return { ...traceProblem(this.#code, { file }, this.message), repair: this.#repair };
  }
}
