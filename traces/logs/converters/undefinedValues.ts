import { excerpt } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import type { LogLine, ReturnedEvent } from "../logEvent.ts";
import { fieldsOfPartial } from "../partialValues.ts";

/** Bounds the memory, if the names are ids. */
const MAX_NAMES = 10_000;

const SECTIONS = ["args", "state", "before"] as const;
const FIELDS = ["at", "node"] as const;

/** Where a name was first undefined, or true if it has had a value. */
type Uses = Map<string, LogLine | true>;

/**
 * Finds a value that is undefined in one event, although another event of that action has it. The converter has then
 * tried to read it, and the record lacks it for a reason that only the user knows: Go's `omitempty` leaves out a 0.
 * A key that is absent declares that the value is not logged.
 */
export class UndefinedValues {
  readonly #byAction = new Map<unknown, readonly Uses[]>();

  /** Returns CFG102, at the event that lacks the value. */
  check(event: ReturnedEvent, { file, line }: LogLine): Problem | undefined {
    // The parts of a step, and the invocation and the response of an operation, complete each other.
    if (event.step !== undefined || (event.began === undefined) !== (event.ended === undefined))
      return undefined;
    const uses = this.#usesOf(event.action);
    let problem: Problem | undefined;
    const note = (section: number, name: string, value: unknown): void => {
      const known = uses?.[section]?.get(name);
      if (known === undefined && (uses?.[section]?.size ?? MAX_NAMES) < MAX_NAMES)
        uses?.[section]?.set(name, value !== undefined || { file, line });
      else if (known !== undefined && (known === true) !== (value !== undefined))
        problem ??= describe(name, event, known === true ? { file, line } : known);
    };
    for (const [index, section] of SECTIONS.entries()) {
      const values = event[section];
      for (const name in values) {
        const value = values[name];
        note(index, name, value);
        const fields = typeof value === "object" && value !== null ? fieldsOfPartial(value) : undefined;
        if (Array.isArray(fields))
          for (const field of fields)
            if (Array.isArray(field) && typeof field[0] === "string")
              note(SECTIONS.length + 1, `${name}.${field[0]}`, field[1]);
      }
    }
    for (const name of FIELDS) if (name in event) note(SECTIONS.length, name, event[name]);
    return problem;
  }

  #usesOf(action: unknown): readonly Uses[] | undefined {
    if (!this.#byAction.has(action) && this.#byAction.size < MAX_NAMES)
      this.#byAction.set(
        action,
        [...SECTIONS, FIELDS, "the fields of partial values"].map((): Uses => new Map()),
      );
    return this.#byAction.get(action);
  }
}

const describe = (name: string, { action }: ReturnedEvent, place: LogLine): Problem => ({
  code: "CFG102",
  ...place,
  message: `${excerpt(name)} is undefined in this event, although other ${action === undefined ? "events without an action" : `events of ${excerpt(action)}`} have it`,
  repair: FIELDS.some((field) => field === name)
    ? "Check the field that it is read from. If this record has none, omit the key."
    : `If an absent field has a meaning, return that, as in ${name} ?? 0. If the value is unknown, omit its key.`,
});
