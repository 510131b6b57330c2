import { isDeepStrictEqual } from "node:util";
import { excerpt } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import type { LogLine, ReturnedEvent } from "../logEvent.ts";
import { hasOnlyUndefinedValues } from "./eventFields.ts";
import { namedFieldsOf } from "./undefinedValues.ts";

/** The fields that a converter takes from a line. The others, such as `step`, may come from its position. */
const READ_FIELDS = [
  "action",
  "args",
  "state",
  "before",
  "node",
  "run",
  "at",
  "began",
  "ended",
  "sent",
  "received",
  "clock",
] as const;

/** A growing log may never end, so it is refused after this number of equal steps. */
const MIN_LIVE_STEPS = 100;

/** How a converter receives a record. It receives a line as text if anything precedes or follows its JSON. */
export type RecordForm = "parsed" | "text" | "textWithJson";

export const formOf = (record: unknown): RecordForm => {
  if (typeof record !== "string") return "parsed";
  return record.includes('{"') ? "textWithJson" : "text";
};

type Step = LogLine & { readonly event: ReturnedEvent };

/**
 * Finds a function for objects that receives lines of text, whatever their layout. Every field of a string is undefined,
 * so the function returns the same event for each line, and no other event shows that a value is missing. A single
 * step is no such evidence, unless its line has JSON and its event has no value at all.
 */
export class UnreadLines {
  /** The first step of each file. */
  readonly #first = new Map<string, Step>();
  #suspect: Step | undefined;
  #count = 0;
  #readsRecords = false;

  /** Takes each step. If some are from objects, `UndefinedValues` compares the others with them. */
  add(event: ReturnedEvent, { file, line }: LogLine, form: RecordForm): void {
    this.#readsRecords ||= form === "parsed";
    if (this.#readsRecords) return;
    this.#count += 1;
    const first = this.#first.get(file);
    if (first === undefined) {
      const step = { event, file, line };
      this.#first.set(file, step);
      if (form === "textWithJson" && hasOnlyUndefinedValues(event)) this.#suspect ??= step;
    } else if (READ_FIELDS.every((name) => isDeepStrictEqual(event[name], first.event[name])))
      this.#suspect ??= first;
    else this.#readsRecords = true;
  }

  /** Returns CFG102. */
  findProblem(hasEnded: boolean): (Problem & LogLine) | undefined {
    if (this.#readsRecords || this.#suspect === undefined) return undefined;
    if (!hasEnded && this.#count < MIN_LIVE_STEPS) return undefined;
    const { event, ...place } = this.#suspect;
    const name = findUndefinedName(event);
    if (name === undefined) return undefined;
    return {
      code: "CFG102",
      ...place,
      message: `every line gives the same event, in which ${excerpt(name)} is undefined; fromLog receives these lines as strings`,
      repair:
        'Read the fields with parseExactJson(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1)), or with parseLogfmt(line). If the value is unknown, omit its key.',
    };
  }
}

const findUndefinedName = ({ args, state, before }: ReturnedEvent): string | undefined =>
  [args, state, before]
    .flatMap((values) => Object.entries(values ?? {}))
    .flatMap(([name, value]) => [[name, value] as const, ...namedFieldsOf(name, value)])
    .find(([, value]) => value === undefined)?.[0];
