import { excerpt } from "../../format/jsonValue.ts";
import type { Problem } from "../../problem.ts";
import type { LogLine, ReturnedEvent } from "../logEvent.ts";
import { fieldsOfPartial } from "../partialValues.ts";

/** Bounds the memory, if the names are ids. */
const MAX_NAMES = 10_000;

/** Where a name was first undefined, or true if it has had a value. */
type Uses = Map<string, LogLine | true>;

/** `fields` has those of the event itself, and `partial` those of partial values. */
type ActionUses = Readonly<Record<"args" | "state" | "before" | "fields" | "partial", Uses>>;

/**
 * Finds a value that is undefined in one event, although another event of that action has it. The converter has then
 * tried to read it, and the record lacks it for a reason that only the user knows: Go's `omitempty` leaves out a 0.
 * A key that is absent declares that the value is not logged.
 */
export class UndefinedValues {
  readonly #byAction = new Map<unknown, ActionUses>();

  /** Returns CFG102, at the event that lacks the value. */
  check(event: ReturnedEvent, place: LogLine): Problem | undefined {
    // The parts of a step, and the invocation and the response of an operation, complete each other.
    if (event.step !== undefined || (event.began === undefined) !== (event.ended === undefined))
      return undefined;
    const uses = this.#byAction.get(event.action) ?? this.#addAction(event.action);
    if (uses === undefined) return undefined;
    const check: Check = { event, place, problem: undefined };
    noteSection(check, event.args, uses.args, uses.partial);
    noteSection(check, event.state, uses.state, uses.partial);
    noteSection(check, event.before, uses.before, uses.partial);
    if ("at" in event) note(check, uses.fields, "at", event.at);
    if ("node" in event) note(check, uses.fields, "node", event.node);
    return check.problem;
  }

  #addAction(action: unknown): ActionUses | undefined {
    if (this.#byAction.size === MAX_NAMES) return undefined;
    const uses = {
      args: new Map(),
      state: new Map(),
      before: new Map(),
      fields: new Map(),
      partial: new Map(),
    };
    this.#byAction.set(action, uses);
    return uses;
  }
}

/** The check of one event, with its first problem. */
interface Check {
  readonly event: ReturnedEvent;
  readonly place: LogLine;
  problem: Problem | undefined;
}

const noteSection = (check: Check, values: ReturnedEvent["args"], uses: Uses, partialUses: Uses): void => {
  for (const name in values) {
    const value = values[name];
    note(check, uses, name, value);
    const fields = typeof value === "object" && value !== null ? fieldsOfPartial(value) : undefined;
    if (Array.isArray(fields))
      for (const field of fields)
        if (Array.isArray(field) && typeof field[0] === "string")
          note(check, partialUses, `${name}.${field[0]}`, field[1]);
  }
};

const note = (check: Check, uses: Uses, name: string, value: unknown): void => {
  const known = uses.get(name);
  if (known === undefined) {
    if (uses.size < MAX_NAMES) uses.set(name, value !== undefined || check.place);
  } else if ((known === true) !== (value !== undefined))
    check.problem ??= describe(name, check.event, known === true ? check.place : known);
};

const describe = (name: string, { action }: ReturnedEvent, place: LogLine): Problem => ({
  code: "CFG102",
  ...place,
  message: `${excerpt(name)} is undefined in this event, although other ${action === undefined ? "events without an action" : `events of ${excerpt(action)}`} have it`,
  repair:
    name === "at" || name === "node"
      ? "Check the field that it is read from. If this record has none, omit the key."
      : `If an absent field has a meaning, return that, as in ${name} ?? 0. If the value is unknown, omit its key.`,
});
