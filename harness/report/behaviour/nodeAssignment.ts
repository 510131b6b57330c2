import { sortNumerically } from "../../common/numericOrder.ts";
import type { ItfValue, LoggedValue } from "../../../traces/format/itf.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";

/** The assignment of events to nodes. */
export interface NodeAssignment {
  readonly nodes: readonly string[];
  /** For each event, the index of its node, or -1 if the node is unknown. */
  readonly nodeIndexes: readonly number[];
}

/** The files of a run with several logs, each with the name of its log. */
export type LogNames = readonly (readonly [file: string, name: string])[];

/**
 * Assigns each event to a node. Logged nodes are used if there are any, or else the logs. Otherwise, as for a TLC
 * counterexample, the node is inferred from an argument (`i` in `Vote(i, j)`) or from the state change (only
 * one of `term[S1]` and `term[S2]` changed).
 */
export const assignNodes = (
  located: readonly Pick<LocatedEvent, "event" | "file">[],
  declaredNodes: readonly string[] = [],
  logNames: LogNames = [],
): NodeAssignment => {
  const events = located.map(({ event }) => event);
  const loggedNodes = events.map(({ node }) => node ?? null);
  if (loggedNodes.some((node) => node !== null)) return indexNodes(loggedNodes, declaredNodes);
  const nameByFile = new Map<string | undefined, string>(logNames);
  const logs = located.map(({ file }) => nameByFile.get(file) ?? null);
  if (logs.some((log) => log !== null)) return indexNodes(logs, []);
  return indexNodes(
    inferFromArguments(events) ?? inferFromChanges(events) ?? events.map(() => null),
    declaredNodes,
  );
};

const indexNodes = (nodes: readonly (string | null)[], declaredNodes: readonly string[]): NodeAssignment => {
  const usedNodes = new Set(nodes.flatMap((node) => node ?? []));
  const usedDeclaredNodes = declaredNodes.filter((node) => usedNodes.has(node));
  const orderedNodes = [
    // The header of merged logs has its nodes in the order of their texts.
    ...(usedDeclaredNodes.join() === usedDeclaredNodes.toSorted().join()
      ? sortNumerically(usedDeclaredNodes)
      : usedDeclaredNodes),
    ...sortNumerically([...usedNodes].filter((node) => !usedDeclaredNodes.includes(node))),
  ];
  const indexes = new Map(orderedNodes.map((node, index) => [node, index]));
  return {
    nodes: orderedNodes,
    nodeIndexes: nodes.map((node) => (node === null ? -1 : (indexes.get(node) ?? -1))),
  };
};

/** The maximum number of inferred nodes. More would be unreadable, and are probably not nodes. */
const MAX_NODES = 16;

/**
 * Infers nodes from the first parameter that most steps have and that takes only a few values. A parameter
 * whose values are keys of functions in the state is preferred.
 */
const inferFromArguments = (events: readonly TraceEvent[]): readonly (string | null)[] | null => {
  const steps = events.filter(({ action }) => action !== undefined);
  const keys = collectFunctionKeys(events);
  const names = [...new Set(steps.flatMap(({ args = {} }) => Object.keys(args)))].sort();
  const candidates = names.flatMap((name) => {
    const values = new Set(steps.flatMap(({ args }) => toKey(args?.[name]) ?? []));
    const stepCount = steps.filter(({ args }) => toKey(args?.[name]) !== null).length;
    const areKeys = [...values].every((value) => keys.has(value));
    // A number could mean anything unless it is such a key. Some actions, such as a network fault, have no
    // node.
    const isNode = areKeys || steps.every(({ args }) => typeof args?.[name] !== "number");
    return isNode &&
      values.size > (areKeys ? 0 : 1) &&
      values.size <= MAX_NODES &&
      stepCount > steps.length / 2
      ? [{ name, areKeys }]
      : [];
  });
  const parameter = candidates.find(({ areKeys }) => areKeys) ?? candidates[0];
  return parameter === undefined ? null : events.map(({ args }) => toKey(args?.[parameter.name]));
};

const toKey = (value: unknown): string | null =>
  typeof value === "string" || typeof value === "number" ? String(value) : null;

/** The number of events sampled to find the keys of the state's functions. */
const SAMPLE_SIZE = 200;

/** Returns the keys of the functions in the state, such as `S1` in `term[S1]`. */
const collectFunctionKeys = (events: readonly TraceEvent[]): ReadonlySet<string> =>
  new Set(
    events.slice(0, SAMPLE_SIZE).flatMap(({ state = {} }) =>
      Object.values(state).flatMap((value: unknown) => {
        if (typeof value !== "object" || value === null) return [];
        if (Array.isArray(value)) return value.map((_, index) => String(index + 1));
        const { "#map": map, "#at": points, ...fields } = value as Readonly<Record<string, unknown>>;
        const pairs = (map ?? points ?? Object.entries(fields)) as readonly (readonly [unknown, unknown])[];
        return pairs.flatMap(([key]) => toKey(key) ?? []);
      }),
    ),
  );

type Entries = ReadonlyMap<string, string>;

const inferFromChanges = (events: readonly TraceEvent[]): readonly (string | null)[] | null => {
  const keys = findCommonDomain(events[0]?.state ?? {});
  if (keys === null) return null;
  const previousEntries = new Map<string, Entries>();
  const nodes = events.map(({ state = {} }, index) => {
    const changedKeys = new Set<string>();
    for (const [name, value] of Object.entries(state)) {
      const entries = readFunctionEntries(value);
      if (entries === null || domainKey(entries) !== keys) continue;
      for (const [key, entryValue] of entries)
        if (previousEntries.get(name)?.get(key) !== entryValue) changedKeys.add(key);
      previousEntries.set(name, entries);
    }
    const [node] = changedKeys;
    return index > 0 && changedKeys.size === 1 && node !== undefined ? node : null;
  });
  return nodes.some((node) => node !== null) ? nodes : null;
};

/** Returns the most common domain among the functions in a state, which is probably the set of nodes. */
const findCommonDomain = (state: Readonly<Record<string, LoggedValue>>): string | null => {
  const counts = new Map<string, number>();
  for (const value of Object.values(state)) {
    const entries = readFunctionEntries(value);
    if (entries === null || entries.size < 2 || entries.size > MAX_NODES) continue;
    const text = domainKey(entries);
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return [...counts].sort(([, left], [, right]) => right - left)[0]?.[0] ?? null;
};

const domainKey = (entries: Entries): string => JSON.stringify([...entries.keys()].sort());

/**
 * Returns the entries of a function with string keys, with each value serialized. Returns null for any other
 * value.
 */
const readFunctionEntries = (value: LoggedValue): Entries | null => {
  if (typeof value !== "object" || !("#map" in value)) return null;
  const pairs = value["#map"] as readonly (readonly [ItfValue, ItfValue])[];
  const stringEntries = pairs.flatMap(([key, entryValue]) =>
    typeof key === "string" ? [[key, JSON.stringify(entryValue)] as const] : [],
  );
  return stringEntries.length === pairs.length ? new Map(stringEntries) : null;
};
