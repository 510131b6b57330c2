import { DECIMAL } from "../../../traces/format/itf.ts";
import {
  childValues,
  fn,
  entriesOf,
  intFromDigits,
  string,
  withChildValues,
  type Integer,
  type TlaValue,
} from "../../spec/values/value.ts";
import { locationValue, type EventLocation } from "../search/obligationOutput.ts";

// The states of the monitor have placeholders in place of ids and of the locations of events. Each run has a table of
// slots with their real values, and a slot is free again when its placeholder has disappeared from the run's states.

export type Slots = (number | string | Trigger | undefined)[];

/** An event that may have triggered an obligation. */
interface Trigger extends EventLocation {
  readonly time: number | undefined;
}

const FIRST_PLACEHOLDER = 2_147_000_000;

/** All placeholders fit in 32 bits. A value that is not an id may therefore equal one, but never meets it. */
export const MAX_SLOTS = 240_000;

/** Placeholders are odd, so that -n, which a request writes as `Conf_Below(n - 1)`, has digits of its own. */
export const numberPlaceholder = (slot: number): number => FIRST_PLACEHOLDER + 2 * slot + 1;

const stringPlaceholders: string[] = [];

export const stringPlaceholder = (slot: number): string =>
  stringPlaceholders[slot] ?? `Conf_id${numberPlaceholder(slot)}`;

// Nearly all events use the first slots, and a new string would have to be hashed for each lookup.
for (let slot = 0; slot < 64; slot++) stringPlaceholders.push(stringPlaceholder(slot));

export const slotOf = (digits: number): number => Math.floor((digits - FIRST_PLACEHOLDER) / 2);

const PLACEHOLDER_DIGITS = /2147\d{6}/g;

export const resemblesPlaceholder = (text: string): boolean => text.search(PLACEHOLDER_DIGITS) >= 0;

const NO_SLOTS: ReadonlySet<number> = new Set();

/** Returns the slots whose placeholders occur in a text. Other digits that look the same only keep a slot in use. */
export const slotsIn = (text: string): ReadonlySet<number> => {
  const matches = text.match(PLACEHOLDER_DIGITS);
  return matches === null ? NO_SLOTS : new Set(matches.map((digits) => slotOf(Number(digits))));
};

/** Puts a value in the first free slot. */
export const allocateSlot = (slots: Slots, value: Slots[number]): number => {
  const free = slots.indexOf(undefined);
  if (free < 0) return slots.push(value) - 1;
  slots[free] = value;
  return free;
};

/** A table of this length is not worth shortening. */
const SHORT_TABLE = 8;

export const freeSlots = (slots: Slots, used: ReadonlySet<number>): void => {
  for (let slot = 0; slot < slots.length; slot++)
    if (slots[slot] !== undefined && !used.has(slot)) slots[slot] = undefined;
  if (slots.length > SHORT_TABLE) slots.length = slots.findLastIndex((value) => value !== undefined) + 1;
};

/** Returns what an integer or a string stands for, if it has the form of a placeholder that is in use. */
export const realValueOf = (atom: Integer | string, slots: Slots): Slots[number] => {
  const digits = typeof atom === "string" ? Number(atom.slice("Conf_id".length)) : Math.abs(Number(atom));
  const slot = slotOf(digits);
  const isPlaceholder =
    typeof atom === "string" ? atom === stringPlaceholder(slot) : digits === numberPlaceholder(slot);
  return isPlaceholder ? slots[slot] : undefined;
};

/** Returns whether a value contains a number that `restoreValue` would replace. */
export const hasNumericId = (value: TlaValue, slots: Slots): boolean =>
  value.kind === "int"
    ? ["number", "string"].includes(typeof realValueOf(value.value, slots))
    : childValues(value).some((part) => hasNumericId(part, slots));

/** Replaces the placeholders of ids in a value by the real ids. */
export const restoreValue = (value: TlaValue, slots: Slots): TlaValue => {
  const restore = (part: TlaValue): TlaValue => restoreValue(part, slots);
  if (value.kind === "record")
    return fn(entriesOf(value).map(([name, field]) => [restore(name), restore(field)]));
  if (value.kind !== "int" && value.kind !== "string")
    return withChildValues(value, childValues(value).map(restore));
  const real = realValueOf(value.value, slots);
  if (real === undefined || typeof real === "object") return value;
  const text = String(real);
  return value.kind === "int" && DECIMAL.test(text) ? intFromDigits(text) : string(text);
};

/** The position in an instance of an obligation that has the event after which it became pending. */
const SINCE = 2;

/** Replaces the placeholders in an instance of an obligation. */
export const restoreInstance = (instance: TlaValue, slots: Slots): readonly TlaValue[] =>
  childValues(instance).map((part, index) => {
    const trigger = index === SINCE && part.kind === "int" ? realValueOf(part.value, slots) : undefined;
    return typeof trigger === "object" ? locationValue(trigger) : restoreValue(part, slots);
  });
