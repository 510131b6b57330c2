import type { TimeSpan } from "./timeScanner.ts";

/** Matches the end of a time after its seconds, whose length varies. */
const AFTER_SECONDS = /(?<=\d:\d\d:\d\d).*/;

/** Two headers may be this much longer than two copies of the example. */
const MAX_GROWTH = 20;

/** Returns a regular expression for all texts of this form. Only in a time do the letters vary, and not the widths. */
const toSource = (text: string, isTime: boolean): string =>
  text.replaceAll(
    /(\d+)|([a-z]+)|( +)|./gi,
    (part: string, digits?: string, letters?: string, spaces?: string) => {
      if (digits !== undefined) return !isTime ? "\\d+" : part.length > 2 ? `\\d{${part.length}}` : "\\d\\d?";
      if (letters !== undefined) return isTime ? `[a-zA-Z]{${part.length}}` : part;
      return spaces === undefined ? `\\${part}` : " +";
    },
  );

/** Returns what the headers of one logger have in common. A cut leaves a prefix of that. */
const formOf = (header: string): string =>
  header
    .replace(/(?<=\d:\d\d)[.,]\d*/, "")
    .replaceAll(/\d+/g, "0")
    .replaceAll(/[a-z]/g, "a")
    .replaceAll(/[A-Z]/g, "A")
    .replaceAll(/ +/g, " ");

/** Notices a line that breaks off before the end of its time, and continues with the header of another record. */
export class CutHeaders {
  /** The latest line with a whole header, and where it has its time. */
  #example = "";
  #span: TimeSpan = { start: 0, end: 0 };
  #header: RegExp | undefined;

  /** `time` is where the line has the time of its logger. */
  check(line: string, time: TimeSpan | undefined): boolean {
    const { start, end } = this.#span;
    const example = this.#example;
    // A second header may also begin directly after a bracket that ends the first.
    const isUsual =
      time?.start === start &&
      time.end === end &&
      line[end] === example[end] &&
      (line[end] === " " || line[end + 1] === example[end + 1]);
    if (!isUsual && end > 0 && this.#hasSecondHeader(line, time)) return true;
    if (time === undefined) return false;
    this.#example = line;
    this.#span = time;
    return false;
  }

  #hasSecondHeader(line: string, time: TimeSpan | undefined): boolean {
    const { start, end } = this.#span;
    const header = this.#headerOfExample();
    const text = line.slice(0, 2 * end + MAX_GROWTH);
    for (let from = 1; ;) {
      header.lastIndex = from;
      const index = header.exec(text)?.index;
      if (index === undefined) return false;
      // An hour or a process id may have more digits than in the example.
      const mayGrow = start > 0 || (time?.start === 0 && /^\d\d?\D/.test(this.#example));
      const isLongerNumber = mayGrow && /^\d+$/.test(text.slice(0, index + 1));
      const whole = this.#example.slice(0, end) + (/^[^\w\s]+/.exec(this.#example.slice(end))?.[0] ?? "");
      if (!isLongerNumber && formOf(whole).startsWith(formOf(text.slice(0, index)))) return true;
      from = index + 1;
    }
  }

  #headerOfExample(): RegExp {
    if (this.#header !== undefined && this.#example.search(this.#header) === 0) return this.#header;
    const { start, end } = this.#span;
    const time = this.#example.slice(start, end).replace(AFTER_SECONDS, "");
    return (this.#header = new RegExp(
      toSource(this.#example.slice(0, start), false) + toSource(time, true),
      "g",
    ));
  }
}
