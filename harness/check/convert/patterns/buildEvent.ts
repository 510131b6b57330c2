import { stringifyExactJson } from "../../../../traces/format/exactJson.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import type { LogPlace, ReturnedEvent } from "../../../../traces/logs/logEvent.ts";
import type { RecordDoubt } from "../../../../traces/logs/converters/convertResult.ts";
import type { TextMatch } from "../../../../traces/logs/patterns/matchPattern.ts";
import { FILE_FIELD, isUnchecked, type Placeholder } from "../../../../traces/logs/patterns/parsePattern.ts";
import type { PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import { fieldSourcesOf, readField } from "../../../../traces/logs/patterns/recordText.ts";
import {
  findDroppedText,
  findMissingName,
  findStreamSuffix,
  possibleNone,
} from "../../../../traces/logs/patterns/valueDoubts.ts";
import { TIME_WIDTH } from "../../../../traces/ordering/times.ts";
import { memoize, once } from "../../../common/collections.ts";
import type { LoggedClasses } from "../values/loggedAtoms.ts";
import type { ValueClass } from "../values/valueClass.ts";
import { requireWholeList } from "./bareLists.ts";
import { fileValueOf } from "./fileValue.ts";
import { KnownTexts } from "./knownTexts.ts";
import type { TimeReader } from "./readTime.ts";
import { createTimeBuilder } from "./buildTime.ts";
import {
  isAmbiguousNone,
  isSpecName,
  isOptionText,
  mayBeNone,
  mayMeanNone,
  readText,
  requirePlainId,
  UNKNOWN_PLACE,
  withoutEnclosure,
  type ValueReader,
} from "./readValue.ts";
import type { ResolvedRow, Target } from "./resolveTargets.ts";

/** Returns the event for a record that a pattern has matched, and adds to `doubts`. Throws a `LineError`. */
export type EventBuilder = (
  match: TextMatch,
  record: unknown,
  place: LogPlace,
  doubts: RecordDoubt[],
) => ReturnedEvent;

export interface BuildContext {
  readonly classes: LoggedClasses;
  readonly reader: ValueReader;
  readonly times: TimeReader;
  /** Returns whether an argument may be any name, but never the spec's value for none. */
  readonly isFreeName: (action: string, argument: string) => boolean;
  /** The words such as `-` that these arguments have had in a log. They are names in the rest of that log too. */
  readonly namesLikeNone: (log: LogPlace["earlier"]) => Set<string>;
  readonly watchNones: (text: string) => void;
  /** The names of runs and nodes, which all rows read alike. */
  readonly knownNames: KnownTexts;
}

interface Line {
  /** The text of each placeholder. */
  readonly texts: readonly string[];
  readonly match: TextMatch;
  readonly place: LogPlace;
  readonly doubts: RecordDoubt[];
}

type Builder = (line: Line) => unknown;

/** The usual form of an id, about which there is never a doubt. */
const NUMBERED_NAME = /^(?:\w[\w-]*)?\d$/;

/** The texts of a placeholder that are read only once. */
interface Memory {
  readonly known: KnownTexts;
  /** Returns whether a text has this value in every line, and never a doubt. */
  readonly isFixed: (text: string, value: unknown) => boolean;
}

/** Returns a function that adds the doubts about a value that is read as a name. */
const createNameCheck = (row: PatternRow) => {
  const isFromFile = row.placeholders.map(({ field = "" }) => FILE_FIELD.test(field));
  return (name: string, source: number, { match, doubts }: Line, isId = false): string => {
    const suffix = isFromFile[source] === true ? findStreamSuffix(row, name) : undefined;
    if (suffix !== undefined) doubts.push(suffix);
    const missing = findMissingName(row, match, { index: source, name, isId });
    if (missing !== undefined) doubts.push(missing);
    return name;
  };
};

/** Returns a function that makes a builder from a reader of the text of one placeholder. */
const createTextBuilder =
  (row: PatternRow, { watchNones }: BuildContext) =>
  (
    source: number,
    place: ValueClass,
    read: (text: string, line: Line) => unknown,
    memory?: Memory,
  ): Builder => {
    const { isEnclosed = false, targets: names = [] } = row.placeholders[source] ?? {};
    return (line) => {
      const text = line.texts[source] ?? "";
      try {
        const content = isEnclosed ? withoutEnclosure(text, place) : text;
        const known = memory?.known.get(content);
        if (known !== undefined) return known;
        watchNones(text);
        const value = read(content, line);
        if (memory?.known.hasRoomFor(content) === true && memory.isFixed(content, value))
          memory.known.set(content, value);
        return value;
      } catch (error) {
        if (!(error instanceof LineError)) throw error;
        throw new LineError(`{${names.join(", ")}} is ${excerpt(text)}, but ${error.message}`);
      }
    };
  };

/** Returns the builders for single placeholders of a row. */
const createValueBuilders = (row: PatternRow, context: BuildContext) => {
  const { reader, times, namesLikeNone, knownNames } = context;
  const textAt = createTextBuilder(row, context);
  const checkName = createNameCheck(row);
  const boundsAt = (source: number) => (row.placeholders[source]?.isEnclosed === true ? "pattern" : "none");
  const valueAt = (source: number, place = UNKNOWN_PLACE, isFreeName = false): Builder => {
    const needsNameCheck = (value: unknown): value is string =>
      typeof value === "string" && !isSpecName(value, place) && !NUMBERED_NAME.test(value);
    const read = (text: string, line: Line): unknown => {
      // `NULL` and `-` mean none, until a line of the log has used the word as an argument that may be any name.
      const names = isAmbiguousNone(text, place) ? namesLikeNone(line.place.earlier) : undefined;
      if (isFreeName) names?.add(text);
      const list = isFreeName ? undefined : reader.readBareList(text, place);
      if (list !== undefined) requireWholeList(line.match, source, row.words);
      const value = list ?? (names?.has(text) === true ? text : reader.read(text, place, boundsAt(source)));
      if (Array.isArray(value)) line.doubts.push(...findDroppedText(row, line.match, source));
      if (!needsNameCheck(value)) return value;
      if (mayBeNone(value, place)) line.doubts.push(possibleNone(row, value));
      return checkName(value, source, line, place.facts.elementOf.size > 0);
    };
    const isFixed = (text: string, value: unknown): boolean =>
      typeof value !== "object" && !needsNameCheck(value) && !isAmbiguousNone(text, place);
    return textAt(source, place, read, { known: new KnownTexts(), isFixed });
  };
  const eventFieldOf = ({ name, source }: Target): Entries => {
    if (name === "@run" || name === "@node") {
      const read = (printed: string, line: Line): string => {
        const text = readText(printed);
        if (NUMBERED_NAME.test(text)) return text;
        if (mayMeanNone(text) || isOptionText(text)) line.doubts.push(possibleNone(row, text));
        else if (text === line.texts[source]) requirePlainId(text);
        return checkName(text, source, line);
      };
      const isFixed = (printed: string): boolean => NUMBERED_NAME.test(readText(printed));
      return [
        [
          name === "@run" ? "run" : "node",
          textAt(source, UNKNOWN_PLACE, read, { known: knownNames, isFixed }),
        ],
      ];
    }
    const buildTime = createTimeBuilder(name, row, source, times);
    if (buildTime === undefined) return [];
    return [
      ["at", textAt(source, UNKNOWN_PLACE, (text, line) => buildTime(readText(text), line))],
      [TIME_WIDTH, () => times.width],
    ];
  };
  return { valueAt, eventFieldOf };
};

export const createEventBuilder = (
  { action, targets }: ResolvedRow,
  row: PatternRow,
  context: BuildContext,
): EventBuilder => {
  const { classes, isFreeName } = context;
  const { valueAt, eventFieldOf } = createValueBuilders(row, context);
  /** Builds one argument or variable from the targets that are its parts. */
  const partsOf = (
    parts: readonly [Target, ...Target[]],
    place: ValueClass | undefined,
    depth = 0,
  ): Builder => {
    const [{ section, name, source, path: whole }] = parts;
    if (whole.length === depth)
      return valueAt(source, place, section === "args" && depth === 0 && isFreeName(action ?? "", name));
    const { item, key, fields } = place?.facts ?? {};
    const pairs = [...groupBy(parts, ({ path }) => path[depth] ?? "")].map(
      ([step, group]): readonly Builder[] =>
        typeof step === "string"
          ? [() => step, partsOf(group, item ?? fields?.get(step), depth + 1)]
          : [valueAt(step, key), partsOf(group, item, depth + 1)],
    );
    return (line) => ({ "#at": pairs.map((pair) => pair.map((build) => build(line))) });
  };
  const fields = [...groupBy(targets, ({ section }) => section)].flatMap(([section, group]): Entries => {
    if (section === undefined) return group.flatMap(eventFieldOf);
    const classOf = (name: string): ValueClass | undefined =>
      section === "args" ? classes.classOfArgument(action ?? "", name) : classes.classOfName(name);
    const values = [...groupBy(group, ({ name }) => name)];
    return [[section, objectOf(values.map(([name, parts]) => [name, partsOf(parts, classOf(name))]))]];
  });
  const build = objectOf(action === undefined ? fields : [["action", () => action], ...fields]);
  const printers = row.placeholders.filter(({ field }) => field !== undefined).map(createFieldPrinter);
  return (match, record, place, doubts) => {
    if (printers.length === 0) return build({ texts: match.values, match, place, doubts });
    const sources = once(() => fieldSourcesOf(record));
    const texts = [...match.values, ...printers.map((print) => print(record, sources, place.file))];
    return build({ texts, match, place, doubts });
  };
};

type Entries = readonly (readonly [name: string | symbol, build: Builder])[];

const objectOf =
  (entries: Entries) =>
  (line: Line): object => {
    const object: Record<string | symbol, unknown> = {};
    for (const [name, build] of entries) object[name] = build(line);
    return object;
  };

/** Returns a function that gives a field of a record as a line would show it. */
const createFieldPrinter = (
  placeholder: Placeholder,
): ((record: unknown, sources: () => readonly unknown[], file: string) => string) => {
  const { field = "" } = placeholder;
  if (isUnchecked(placeholder)) return () => "";
  const isFile = FILE_FIELD.test(field);
  const printFile = memoize((file: string) => {
    const value = fileValueOf(field, file);
    return /^\d+$/.test(value) ? value : stringifyExactJson(value);
  }, String);
  return (record, sources, file) => {
    // A record may have a field named `@file` of its own.
    if (isFile && typeof record === "string" && !record.includes(field)) return printFile(file);
    const value = readField(record, sources(), field);
    if (value !== undefined) return stringifyExactJson(value);
    if (isFile) return printFile(file);
    throw new LineError(`the record has no field ${excerpt(field)}`);
  };
};
