import { stringifyExactJson } from "../../format/exactJson.ts";
import { isObject } from "../../format/jsonValue.ts";
import { isMapped, type Results } from "./fromLog.ts";
import type { ReturnedEvent } from "../logEvent.ts";
import { findEmbeddedJson, hasMessage } from "../recordKinds.ts";

// One record may hold many, as a line of OTLP holds spans, and `fromLog` then returns an array. A part that gives no
// event must be counted like a record that gives none. What is found here affects only the counts, `maySkip` and the
// printed times, and never which events are validated.

/** What is counted once: a record, or a part of one. */
export interface Unit {
  readonly record: unknown;
  readonly part?: Part;
  /** Set for a part of which it is unknown where in the record it is. */
  readonly isUnknownPart?: true;
  readonly events: readonly ReturnedEvent[];
}

export interface Part {
  readonly value: unknown;
  /** Returns the record as it would be if this were its only part. */
  readonly alone: () => unknown;
}

/** Divides a record for which `fromLog` returned an array. */
export const splitBatch = (record: unknown, results: Results): readonly Unit[] => {
  const events = results.filter((event) => event !== undefined);
  if (events.some(namesFollowingEvents))
    return splitNamedBatch(record, results) ?? splitByResult(record, events);
  // A list that is no batch shows only whether an empty result stands for a part, or for an optional second event.
  const isComplete = events.length === results.length && events.every(isMapped);
  const lists = findLists(record, !isComplete);
  const batches = lists.filter(({ isBatch }) => isBatch);
  const batch = batches[0]?.parts;
  // If a batch has more parts than results, one is missing, whatever the length of a list inside its parts.
  const isInFilteredBatch = ({ path }: List): boolean =>
    batches.some((outer) => outer.parts.length > results.length && path.startsWith(`${outer.path}[]`));
  const candidates = [...batches, ...(isComplete ? [] : lists.filter((list) => !isInFilteredBatch(list)))];
  const aligned = candidates.find(({ parts }) => parts.length === results.length)?.parts;
  if (aligned !== undefined)
    return aligned.map((part, index) => ({ record, part, events: results[index] ? [results[index]] : [] }));
  // In `[{ run }, undefined]` or `[{ run }, {}]`, the first step of the run was not recognized, so the record is no start.
  const [first, ...rest] = results;
  if (batch === undefined && first && isOnlyName(first) && rest.length > 0 && !events.some(isMapped))
    return [{ record, events: [{ ...first, action: undefined }, ...events.slice(1)] }];
  if (batch === undefined) return splitByResult(record, events);
  if (!events.some(isMapped)) return batch.map((part) => ({ record, part, events: [] }));
  return filteredUnits(
    record,
    batch.length,
    events.map((event) => [event]),
  );
};

/** `fromLog` has filtered the parts, so nothing says which of them are missing. */
const filteredUnits = (record: unknown, parts: number, groups: readonly Unit["events"][]): readonly Unit[] =>
  Array.from({ length: Math.max(parts, groups.length) }, (_, index) => ({
    record,
    isUnknownPart: true,
    events: groups[index] ?? [],
  }));

/** Divides a batch in which the name of a run and the result after it are from one part. Returns undefined for no batch. */
const splitNamedBatch = (record: unknown, results: Results): readonly Unit[] | undefined => {
  const groups: ReturnedEvent[][] = [];
  let name: ReturnedEvent | undefined;
  for (const [index, event] of results.entries())
    if (event && name === undefined && namesFollowingEvents(event, index, results)) name = event;
    else {
      groups.push([name, event].filter((item) => item !== undefined));
      name = undefined;
    }
  const batches = findLists(record, false).filter(({ isBatch }) => isBatch);
  const size = batches[0]?.parts.length ?? 0;
  if (size > groups.length) return filteredUnits(record, size, groups);
  const batch = batches.find(({ parts }) => parts.length === groups.length);
  return batch?.parts.map((part, index) => ({ record, part, events: groups[index] ?? [] }));
};

const isOnlyName = (event: ReturnedEvent): boolean =>
  event.run !== undefined && !("action" in event) && !isMapped(event);

/** In `[{ run }, { action }]`, the first element is not a part that has no event, unless its action is undefined. */
const namesFollowingEvents = (event: ReturnedEvent, index: number, all: Results): boolean => {
  const next = all[index + 1];
  return isOnlyName(event) && next !== undefined && !("run" in next) && isMapped(next);
};

/** Without a list in the record, only the results show parts: those that have a run or arguments, but no action. */
const splitByResult = (record: unknown, events: readonly ReturnedEvent[]): readonly Unit[] => {
  const isUnmappedPart = (event: ReturnedEvent, index: number): boolean =>
    !isMapped(event) &&
    ("action" in event || (event.args ?? event.run) !== undefined) &&
    !namesFollowingEvents(event, index, events);
  if (!events.some(isMapped) || !events.some(isUnmappedPart)) return [{ record, events }];
  const units: Unit[] = [];
  let mapped: ReturnedEvent[] | undefined;
  for (const [index, event] of events.entries())
    if (isUnmappedPart(event, index)) units.push({ record, isUnknownPart: true, events: [event] });
    else if (mapped === undefined) units.push({ record, events: (mapped = [event]) });
    else mapped.push(event);
  return units;
};

/** The items of all lists that have the same path in a record, apart from positions. */
interface List {
  readonly path: string;
  readonly parts: Part[];
  /** Whether the list is the record, or else each item has a message and nothing that contains the list has one. */
  isBatch: boolean;
}

const MAX_DEPTH = 12;

/** Where a value is in its record. */
interface Position {
  /** The names of the fields that lead to it. */
  readonly path: string;
  readonly depth: number;
  readonly isInMessage: boolean;
  /** Returns the record with another value at this position, and without the other items of the lists around it. */
  readonly rebuild: (value: unknown) => unknown;
}

const below = (outer: Position, name: string, wrap: Position["rebuild"]): Position => ({
  path: outer.path + name,
  depth: outer.depth + 1,
  isInMessage: outer.isInMessage,
  rebuild: (value) => outer.rebuild(wrap(value)),
});

/** Returns the lists in a record, each before those inside it. */
const findLists = (record: unknown, looksInMessages: boolean): readonly List[] => {
  const lists = new Map<string, List>();
  const visitList = (items: readonly unknown[], position: Position): void => {
    const list = lists.get(position.path) ?? {
      path: position.path,
      parts: [],
      isBatch: !position.isInMessage,
    };
    lists.set(position.path, list);
    const inner = below(position, "[]", (item) => [item]);
    for (const item of items) {
      list.parts.push({ value: item, alone: () => (items === record ? item : inner.rebuild(item)) });
      // The elements of a record that is an array are records.
      list.isBatch &&= isObject(item) && (items === record || hasMessage(item));
      visit(item, inner);
    }
  };
  const visit = (value: unknown, position: Position): void => {
    if (position.depth === MAX_DEPTH) return;
    if (typeof value === "string") {
      const [prefix = "", json] = (value.includes("[") && findEmbeddedJson(value)) || [];
      if (json !== undefined)
        visit(
          json,
          below(position, "", (inner) => prefix + stringifyExactJson(inner)),
        );
    } else if (Array.isArray(value) && value.length > 0) visitList(value, position);
    else if (isObject(value)) {
      const isInMessage = position.isInMessage || hasMessage(value);
      for (const name of isInMessage && !looksInMessages ? [] : Object.keys(value))
        visit(
          value[name],
          below({ ...position, isInMessage }, `.${name}`, (inner) => ({ ...value, [name]: inner })),
        );
    }
  };
  visit(record, { path: "", depth: 0, isInMessage: false, rebuild: (value) => value });
  return [...lists.values()];
};
