import { stringifyExactJson } from "../../format/exactJson.ts";
import { isObject } from "../../format/jsonValue.ts";
import { hasOnlyTime, isMapped, isPartOfStep, type Results } from "./fromLog.ts";
import type { ReturnedEvent } from "../logEvent.ts";
import { findEmbeddedJson, hasMessage, messageOf } from "../recordKinds.ts";

// One record may hold many, as a line of OTLP holds spans, and `fromLog` then returns an array. A part that gives no
// event must be counted like a record that gives none. What is found here affects only the counts, `maySkip` and the
// printed times, and never which events are validated.

/** What is counted once: a record, or a part of one. */
export interface Unit {
  readonly record: unknown;
  readonly part?: Part;
  /** Set for a part of which it is unknown where in the record it is. With `part`, it is that one or a later one. */
  readonly isUnknownPart?: true;
  readonly events: readonly ReturnedEvent[];
}

export interface Part {
  readonly value: unknown;
  /** Returns the record as it would be if this were its only part. */
  readonly alone: () => unknown;
}

/**
 * Divides a record for which `fromLog` returned an array. Each empty result of a batch is a skipped part: a known one if
 * the results can be aligned with a list, and otherwise an unknown one. So is each part for which there is no result.
 */
export const splitBatch = (record: unknown, results: Results, isLast = false): readonly Unit[] => {
  const events = results.filter((event) => event !== undefined);
  const markers = findMarkers(results);
  const items = groupResults(results, markers);
  // A list that is no batch shows only whether an empty result stands for a part, or for an optional second event.
  const isComplete = results.every(
    (event, index) => event !== undefined && (isMapped(event) || namesFollowingEvents(event, index, results)),
  );
  const lists = findLists(record, !isComplete);
  const batches = lists.filter(({ isBatch }) => isBatch);
  // If a batch has more parts than results, one is missing, whatever the length of a list inside its parts.
  const isInFilteredBatch = ({ path }: List): boolean =>
    batches.some((outer) => outer.parts.length > results.length && path.startsWith(`${outer.path}[]`));
  const candidates = [...batches, ...(isComplete ? [] : lists.filter((list) => !isInFilteredBatch(list)))];
  const aligned = candidates.find(
    ({ parts }) => parts.length >= items.length && parts.length <= results.length,
  );
  if (aligned !== undefined) return alignResults(record, aligned.parts, results, markers);
  const parts = batches[0]?.parts;
  if (parts === undefined) return splitByResult(record, results);
  if (!events.some(isMapped)) return parts.map((part) => ({ record, part, events: [] }));
  const hasNoStep = items.every((item) => item.result === undefined);
  // For the last record of a log, `fromLog` may append events.
  const isAppended =
    isLast &&
    !isComplete &&
    items.length > parts.length &&
    items.slice(parts.length).every(({ result }) => result !== undefined && isMapped(result));
  const length = Math.max(parts.length, items.length);
  return Array.from({ length }, (_, index) => {
    const part = hasNoStep || isAppended ? (parts[index] ?? parts.at(-1)) : undefined;
    return toUnits(part ? { record, part } : { record, isUnknownPart: true }, items[index] ?? { added: [] });
  }).flat();
};

/** A result that `fromLog` may have added to those of the parts, such as the start of a run. */
interface Marker {
  readonly index: number;
  /** The lower it is, the more likely the result was added. */
  readonly rank: number;
}

/** All but `other` start a run. A name does so only for steps that do not name their run. */
const RANK = { name: 0, constants: 1, init: 2, nameBeforeName: 3, other: 4 } as const;

/** Returns the markers among the results, those first that are most likely to be added. */
const findMarkers = (results: Results): readonly Marker[] => {
  const needsNames = results.some((event) => event !== undefined && isMapped(event) && !("run" in event));
  const rankOf = (event: ReturnedEvent, next: ReturnedEvent | undefined): number | undefined => {
    if (isOnlyName(event) && !needsNames) return RANK.other;
    if (isOnlyName(event)) return next && isOnlyName(next) ? RANK.nameBeforeName : RANK.name;
    if (event.action === "Init") return RANK.init;
    if (isPartOfStep(event)) return undefined;
    if (event.lost === true || hasOnlyTime(event)) return RANK.other;
    return isMapped(event) ? RANK.constants : undefined;
  };
  return results
    .flatMap((event, index) => {
      const rank = event && rankOf(event, results[index + 1]);
      return rank === undefined ? [] : { index, rank };
    })
    .toSorted((left, right) => left.rank - right.rank);
};

/** The result of one part, and the markers that were added before it, or at the end. */
interface Group {
  readonly added: readonly ReturnedEvent[];
  readonly result?: ReturnedEvent | undefined;
  readonly index?: number;
  readonly trailing?: readonly ReturnedEvent[];
}

const groupResults = (results: Results, markers: readonly Marker[]): readonly Group[] => {
  const addedIndexes = new Set(markers.map(({ index }) => index));
  const groups: Group[] = [];
  const added: ReturnedEvent[] = [];
  for (const [index, result] of results.entries())
    if (result && addedIndexes.has(index)) added.push(result);
    else groups.push({ added: added.splice(0), result, index });
  const last = groups.pop();
  return [...groups, last ? { ...last, trailing: added } : { added }];
};

/**
 * Gives each part one result. As many markers as there are results too many were added. Each other marker is the result
 * of its part, or was added while a part was filtered out. If nothing shows which, its part counts as skipped: if
 * `maySkip` allows that part, the other results are enough for the other parts in both cases.
 */
const alignResults = (
  record: unknown,
  parts: readonly Part[],
  results: Results,
  markers: readonly Marker[],
): readonly Unit[] => {
  const mayBeFiltered = !results.includes(undefined);
  const starts = new Set(markers.filter(({ rank }) => rank < RANK.other).map(({ index }) => index));
  const groups = groupResults(results, markers.slice(0, results.length - parts.length));
  return parts.flatMap((part, position) => {
    const group = groups[position] ?? { added: [] };
    const { added, result, index = -1 } = group;
    return result && mayBeFiltered && starts.has(index) && !announcesInit(part, result)
      ? toUnits(
          { record, part, isUnknownPart: true },
          { ...group, added: [...added, result], result: undefined },
        )
      : toUnits({ record, part }, group);
  });
};

const announcesInit = ({ value }: Part, { action }: ReturnedEvent): boolean =>
  action === "Init" && /\binit\b/i.test(messageOf(value));

/** What was added to an empty result must not make its part count as mapped. */
const toUnits = (unit: Omit<Unit, "events">, { added, result, trailing = [] }: Group): readonly Unit[] => {
  const own = result ? [result] : [];
  if (own.some(isMapped) || added.length + trailing.length === 0)
    return [{ ...unit, events: [...added, ...own, ...trailing] }];
  const withAdded = (events: readonly ReturnedEvent[]): readonly Unit[] =>
    events.some(isMapped) ? [{ ...unit, events }] : [];
  const names = (events: readonly ReturnedEvent[]): readonly ReturnedEvent[] =>
    events.some(isMapped) ? [] : events.map(asNoStart);
  return [
    ...withAdded(added),
    { ...unit, events: [...names(added), ...own, ...names(trailing)] },
    ...withAdded(trailing),
  ];
};

/** The name of a run next to an empty result shows that a step was not recognized, so the record is not just a start. */
const asNoStart = (event: ReturnedEvent): ReturnedEvent =>
  isOnlyName(event) ? { ...event, action: undefined } : event;

const isOnlyName = (event: ReturnedEvent): boolean =>
  event.run !== undefined && !("action" in event) && !isMapped(event);

/** In `[{ run }, { action }]`, the first element is not a part that has no event, unless its action is undefined. */
const namesFollowingEvents = (event: ReturnedEvent, index: number, all: Results): boolean => {
  const next = all[index + 1];
  return isOnlyName(event) && next !== undefined && !("run" in next) && isMapped(next);
};

/** Without a list in the record, only the results show parts: those that have a run or arguments, but no action. */
const splitByResult = (record: unknown, results: Results): readonly Unit[] => {
  const events = results.filter((event) => event !== undefined);
  if (!events.some(isMapped))
    return [{ record, events: results.length > 1 && results[0] ? events.map(asNoStart) : events }];
  const isUnmappedPart = (event: ReturnedEvent, index: number): boolean =>
    !isMapped(event) &&
    ("action" in event || (event.args ?? event.run) !== undefined) &&
    !namesFollowingEvents(event, index, events);
  if (!events.some(isUnmappedPart)) return [{ record, events }];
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
