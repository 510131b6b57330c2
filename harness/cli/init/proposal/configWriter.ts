import { literal, type Helper, type Use } from "./code.ts";

/** Collects the helpers, doubts and questions of a config file while its code is generated. */
export class ConfigWriter {
  readonly helpers = new Set<Helper>();
  readonly doubts = new Set<string>();
  readonly questions = new Set<string>();
  readonly #comments: string[] = [];

  readonly use: Use = (helper) => {
    this.helpers.add(helper);
    if (helper === "someFields") this.helpers.add("withFields");
    return helper;
  };

  /** Returns code that throws the question. The answers become a comment above the next line. */
  ask(question: string, subject: string, answers: readonly string[]): string {
    this.questions.add(question);
    this.#comments.push(`// open: ${subject}`, ...answers.map((answer) => `//   ${answer}`));
    return `${this.use("open")}(${literal(question)})`;
  }

  /** Adds the comments to a line. Each doubt is stated once. */
  line(code: string, doubts: readonly string[] = []): readonly string[] {
    const added = [...new Set(doubts)].filter((doubt) => !this.doubts.has(doubt));
    for (const doubt of added) this.doubts.add(doubt);
    return [
      ...this.#comments.splice(0),
      added.length === 0 ? code : `${code} // unsure: ${added.join("; ")}`.trim(),
    ];
  }
}
