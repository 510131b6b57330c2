import { decimal, formatDecimal, parseDecimal } from "../../../../traces/format/decimal.ts";
import { stringifyExactJson } from "../../../../traces/format/exactJson.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import type { ReturnedEvent } from "../../../../traces/logs/logEvent.ts";
import { TIME_TARGET, type Placeholder } from "../../../../traces/logs/patterns/parsePattern.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import { fieldOf, fieldSourcesOf } from "../../../../traces/logs/patterns/recordText.ts";
import type { LoggedClasses } from "../values/loggedAtoms.ts";
import { parseTime } from "../values/quantities.ts";
import type { ValueClass } from "../values/valueClass.ts";
import { readText, UNKNOWN_PLACE, withoutEnclosure, type ValueReader } from "./readValue.ts";
import type { ResolvedRow, Target } from "./resolveTargets.ts";

/** Returns the event for the texts that a pattern has matched in a record. Throws a `LineError`. */
export type EventBuilder = (texts: readonly string[], record: unknown) => ReturnedEvent;

type Builder = (texts: readonly string[]) => unknown;

const toMilliseconds =
  (exponent: number) =>
  (text: string): string => {
    const number = parseDecimal(text);
    if (number === undefined) throw new LineError("that is not a number");
    return formatDecimal(decimal(number.digits, number.exponent + exponent));
  };

const readTime = (text: string): string => {
  const time = parseTime(text);
  if (time !== undefined) return formatDecimal(time.number);
  throw new LineError(
    "a time needs a form such as 2026-01-31 23:59:59 +0100; for a number, write @seconds or @ms",
  );
};

const EVENT_FIELDS = new Map<string, readonly [field: keyof ReturnedEvent, read: (text: string) => string]>([
  ["@run", ["run", String]],
  ["@node", ["node", String]],
  [TIME_TARGET, ["at", readTime]],
  ["@seconds", ["at", toMilliseconds(3)]],
  ["@ms", ["at", toMilliseconds(0)]],
]);

export const createEventBuilder = (
  { action, targets }: ResolvedRow,
  placeholders: readonly Placeholder[],
  classes: LoggedClasses,
  reader: ValueReader,
): EventBuilder => {
  const valueAt = (
    source: number,
    place = UNKNOWN_PLACE,
    read = (text: string): unknown => reader.read(text, place),
  ): Builder => {
    const { isEnclosed = false, targets: names = [] } = placeholders[source] ?? {};
    return (texts) => {
      const text = texts[source] ?? "";
      try {
        return read(isEnclosed ? withoutEnclosure(text, place) : text);
      } catch (error) {
        if (!(error instanceof LineError)) throw error;
        throw new LineError(`{${names.join(", ")}} is ${excerpt(text)}, but ${error.message}`);
      }
    };
  };
  /** Builds one argument or variable from the targets that are its parts. */
  const partsOf = (
    parts: readonly [Target, ...Target[]],
    place: ValueClass | undefined,
    depth = 0,
  ): Builder => {
    if (parts[0].path.length === depth) return valueAt(parts[0].source, place);
    const { item, key, fields } = place?.facts ?? {};
    const pairs = [...groupBy(parts, ({ path }) => path[depth] ?? "")].map(
      ([step, group]): readonly Builder[] =>
        typeof step === "string"
          ? [() => step, partsOf(group, item ?? fields?.get(step), depth + 1)]
          : [valueAt(step, key), partsOf(group, item, depth + 1)],
    );
    return (texts) => ({ "#at": pairs.map((pair) => pair.map((build) => build(texts))) });
  };
  const fields = [...groupBy(targets, ({ section }) => section)].flatMap(([section, group]): Entries => {
    if (section === undefined)
      return group.flatMap(({ name, source }) => {
        const [field, read] = EVENT_FIELDS.get(name) ?? [];
        return field && read ? [[field, valueAt(source, undefined, (text) => read(readText(text)))]] : [];
      });
    const classOf = (name: string): ValueClass | undefined =>
      section === "args" ? classes.classOfArgument(action, name) : classes.classOfName(name);
    const values = [...groupBy(group, ({ name }) => name)];
    return [[section, objectOf(values.map(([name, parts]) => [name, partsOf(parts, classOf(name))]))]];
  });
  const build = objectOf([["action", () => action], ...fields]);
  const named = placeholders.filter(({ field }) => field !== undefined);
  return named.length === 0 ? build : (texts, record) => build([...texts, ...printFields(record, named)]);
};

type Entries = readonly (readonly [name: string, build: Builder])[];

const objectOf =
  (entries: Entries) =>
  (texts: readonly string[]): object => {
    const object: Record<string, unknown> = {};
    for (const [name, build] of entries) object[name] = build(texts);
    return object;
  };

/** Returns the fields of a record as a line would show them. */
const printFields = (record: unknown, placeholders: readonly Placeholder[]): readonly string[] => {
  const sources = fieldSourcesOf(record);
  return placeholders.map(({ field: path = "", targets }) => {
    if (targets.every((target) => target === "_")) return "";
    const value = sources.map((source) => fieldOf(source, path)).find((found) => found !== undefined);
    if (value === undefined) throw new LineError(`the record has no field ${excerpt(path)}`);
    return stringifyExactJson(value);
  });
};
