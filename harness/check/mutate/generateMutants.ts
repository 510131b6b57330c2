import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { Trace } from "../../../traces/format/trace.ts";
import {
  constantsKey,
  rawEvents,
  type Edit,
  type Mutant,
  type OperatorName,
  type RawEvent,
} from "./mutant.ts";
import {
  constrainsSpec,
  isPartialFunction,
  type ItfRecord,
  type ItfValue,
} from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import {
  asList,
  changesWithin,
  collectValues,
  excludeValue,
  replacement,
  formatShortValue,
  valueChanges,
  type ChangeContext,
  type ValueChange,
  argumentLocation,
} from "./valueChanges.ts";
import { canonicalText, isObject } from "../../../traces/format/jsonValue.ts";
import { isItfValue } from "../../../traces/format/validateLine.ts";
import { leafOccurrences, parametersOf, splitActionNames } from "../../spec/actions/actionContext.ts";
import { withNamesOf } from "../../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { tokenizeCfg } from "../../spec/load/cfg.ts";
import { createNeighborCheck, programOrderPredecessors } from "../../../traces/ordering/runOrder.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { itemAt } from "../../evaluator/values.ts";
import { toModuleEvent } from "../convert/authoredForms.ts";

/** Selects which mutants to generate. */
export interface MutantOptions {
  readonly operators: readonly OperatorName[];
  /** The maximum number of mutants per trace and operator. */
  readonly limit: number;
  readonly seed: number;
}

/**
 * How many edits to sample per requested mutant. Some edits are discarded because they duplicate another
 * mutant.
 */
const OVERSAMPLING = 3;

/**
 * Generates a seeded random sample of mutants for each trace and operator. All mutants differ from each other
 * and from the original traces.
 */
export function* generateMutants(
  traces: readonly Trace[],
  context: OperatorContext,
  { operators, limit, seed }: MutantOptions,
): Generator<Mutant> {
  const seenKeys = new Set(traces.map((trace) => traceKey(constantsKey(trace), rawEvents(trace.events))));
  // Splices come last, so that a mutant that a simpler operator can also produce is attributed to that
  // operator.
  const simpleOperators = operators.filter((operator) => operator !== "splice");
  for (const pass of [simpleOperators, operators.filter((operator) => operator === "splice")])
    for (const [index, original] of traces.entries())
      for (const operator of pass) {
        const random = createRandom(`${seed}/${operator}/${index}`);
        const edits = SAMPLERS[operator](original, context, limit * OVERSAMPLING, random);
        let count = 0;
        for (const edit of edits) {
          if (count === limit) break;
          const events = applyEdit(original, edit);
          const key = traceKey(constantsKey(original), events);
          if (seenKeys.has(key)) continue;
          seenKeys.add(key);
          count += 1;
          const name = `${original.file}#${operator}-${count}`;
          yield { name, original, operator, edit, events: renumberEvents(events) };
        }
      }
}

export const applyEdit = ({ events }: Trace, { before, removed, added }: Edit): readonly RawEvent[] => [
  ...rawEvents(events.slice(0, before)),
  ...added(),
  ...rawEvents(events.slice(before + removed)),
];

/**
 * Renumbers events as the trace format requires: `seq` counts from 1, and `nodeSeq`, if present, counts from
 * 1 within each node.
 */
export const renumberEvents = (events: readonly RawEvent[]): readonly RawEvent[] => {
  const lastNodeSeq = new Map<unknown, number>();
  return events.map((event, index) => {
    if (event["nodeSeq"] === undefined) return { ...event, seq: index + 1 };
    const nodeSeq = (lastNodeSeq.get(event["node"]) ?? 0) + 1;
    lastNodeSeq.set(event["node"], nodeSeq);
    return { ...event, seq: index + 1, nodeSeq };
  });
};

/** The information about the spec and the other traces that mutation operators need. */
export interface OperatorContext extends ChangeContext {
  /** The actions that an event can name, with their parameters. */
  readonly actions: ReadonlyMap<string, readonly string[]>;
  /** The conforming traces that are available for splicing. */
  readonly traces: readonly Trace[];
  /** The elements of each constant set in the trace headers. */
  readonly domains: readonly (readonly ItfValue[])[];
  /** For a Quint spec, returns an event as results describe it, with list positions that start at 1. */
  readonly toDescribed?: (event: TraceEvent) => TraceEvent;
}

export const createOperatorContext = (traces: readonly Trace[], spec: DeclaredSpec): OperatorContext => {
  const groups = modelValueGroups(spec);
  // Use only leaf actions. Renaming an event to an operator that merely combines other actions would make the
  // event less specific, but not wrong. Nor would its name under the other naming be wrong.
  const logged = new Set(traces.flatMap(({ events }) => events.flatMap(({ event }) => event.action ?? [])));
  const leafActions = leafOccurrences(withNamesOf(spec, [...logged].flatMap(splitActionNames)));
  const parameters = (name: string) => parametersOf(name, { shape: { occurrences: leafActions } });
  const constants = traces.flatMap(({ header }) => Object.values(header.constants ?? {}));
  return {
    observedValues: collectValues(traces),
    siblings: (name) =>
      groups.flatMap((group) => (group.includes(name) ? group : [])).filter((sibling) => sibling !== name),
    actions: new Map(leafActions.map(({ name }) => [name, parameters(name)])),
    traces,
    domains: constants.flatMap((value) => asList(value) ?? []).map(({ items }) => items),
    toDescribed: spec.modules.quint && ((event) => toModuleEvent({ line: 0, event }, spec).event),
  };
};

/**
 * Groups the model values in the cfg. Each set, such as `{S1, S2}`, is one group, and all standalone model
 * values (`Nil = Nil`, `Leader = Leader`) form another.
 */
const modelValueGroups = ({ cfg, modelValues }: LoadedSpec): readonly (readonly string[])[] => {
  const groups = cfg.constants
    .filter(({ kind }) => kind === "value")
    .map(({ text }) => tokenizeCfg(text).map((token) => token.text))
    .map((names) => names.filter((name) => modelValues.has(name)));
  return [...groups.filter(({ length }) => length > 1), groups.filter(({ length }) => length === 1).flat()];
};

/** Yields the edits that cut off the end of the trace. */
function* truncations({ events }: Trace): Generator<Edit> {
  for (let before = 1; before < events.length; before += 1)
    yield {
      change: `the trace is truncated before event ${before + 1}`,
      means: "losing the end of the trace is not detected",
      before,
      removed: events.length - before,
      added: () => [],
    };
}

/**
 * Samples the edits that join a prefix of this trace to a suffix of another trace with the same constants. Every pair of
 * events gives one, so they are counted instead of listed.
 */
const sampleSplices: Sampler = (trace, { traces }, count, random) => {
  const others = traces.filter((other) => other !== trace && constantsKey(other) === constantsKey(trace));
  const keys = trace.events.map(({ event }) => eventKey(event));
  // If both traces have the same next event, splicing one event later gives the same mutant.
  function* cuts(): Generator<{ readonly other: Trace; readonly before: number; readonly suffixes: number }> {
    for (const other of others) {
      const starts = countSuffixStarts(other);
      for (const [before, key] of keys.entries())
        if (before > 0)
          yield { other, before, suffixes: Math.max(0, other.events.length - 1) - (starts.get(key) ?? 0) };
    }
  }
  const total = cuts().reduce((sum, { suffixes }) => sum + suffixes, 0);
  const drawn = new Set<number>();
  while (drawn.size < Math.min(count, total)) drawn.add(Math.floor(random() * total));
  const lastFirst = [...drawn].sort((left, right) => right - left);
  const edits: Edit[] = [];
  let first = 0;
  for (const { other, before, suffixes } of cuts()) {
    let froms: readonly number[] | undefined;
    while ((lastFirst.at(-1) ?? total) < first + suffixes) {
      froms ??= other.events.flatMap(({ event }, from) =>
        from > 0 && eventKey(event) !== keys[before] ? from : [],
      );
      edits.push(splice(trace, before, other, itemAt(froms, (lastFirst.pop() ?? 0) - first)));
    }
    first += suffixes;
  }
  return shuffle(edits, random);
};

/** Counts the events of a trace by their key, except for the first. */
const countSuffixStarts = memoizeByIdentity(({ events }: Trace): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>();
  for (const { event } of events.slice(1))
    counts.set(eventKey(event), (counts.get(eventKey(event)) ?? 0) + 1);
  return counts;
});

const splice = (trace: Trace, before: number, other: Trace, from: number): Edit => ({
  change: `the first ${before} events, followed by ${other.file} from event ${from + 1}`,
  means: "the end of another run is accepted",
  ifDifferent: ", although it may follow a state that the other run was not in",
  before,
  removed: trace.events.length - before,
  added: () => spliceSuffix(trace.events.slice(0, before), other.events.slice(from)),
  suffix: { trace: other, from },
});

/**
 * Returns the suffix without the sends of message ids that the prefix already sends, because each id may be
 * sent only once.
 */
const spliceSuffix = (prefix: Trace["events"], suffix: Trace["events"]): readonly RawEvent[] => {
  const sent = new Set(prefix.flatMap(({ event }) => event.sent ?? []));
  return suffix.map(({ event }) =>
    event.sent === undefined ? event : { ...event, sent: event.sent.filter((id) => !sent.has(id)) },
  );
};

/** An event and its successor in the trace. */
interface EventPair {
  readonly event: TraceEvent;
  readonly next: TraceEvent | undefined;
}

/** A mutation of one event. `change` is appended to the description of the event. */
interface EventMutation extends Pick<Edit, "change" | "means" | "ifDifferent" | "added"> {
  /**
   * The number of events to replace, 1 by default. If it is 0, the added events are inserted after the event.
   */
  readonly removed?: number;
}

/** Builds a mutation operator that applies `mutationsAt` to every event of a trace. */
const atEachEvent = (mutationsAt: (pair: EventPair, context: OperatorContext) => readonly EventMutation[]) =>
  function* ({ events }: Trace, context: OperatorContext): Generator<Edit> {
    for (const [index, { event }] of events.entries()) {
      const { toDescribed = (logged) => logged } = context;
      const next = events[index + 1]?.event;
      const described = { event: toDescribed(event), next: next && toDescribed(next) };
      const text = describeEvent(described.event);
      // The two forms differ only in keys, which are never mutated, so their mutations correspond.
      const descriptions = isDeepStrictEqual(described, { event, next })
        ? []
        : mutationsAt(described, context);
      for (const [number, mutation] of mutationsAt({ event, next }, context).entries()) {
        const { change, means, ifDifferent, removed = 1 } = descriptions[number] ?? mutation;
        const before = removed === 0 ? index + 1 : index;
        yield { added: mutation.added, change: `${text}${change}`, means, ifDifferent, removed, before };
      }
    }
  };

/** A state assertion takes no step, so a trace still conforms without it, or with a copy of it. */
const isAssertion = ({ before, ...step }: TraceEvent): boolean =>
  before !== undefined && !constrainsSpec(step);

/** Describes an event, for example `event 3, Put(item = red)`. */
const describeEvent = (event: TraceEvent): string => {
  const { seq, action, args = {} } = event;
  if (isAssertion(event)) return `event ${seq}, a state assertion`;
  const argumentTexts = Object.entries(args).map(([name, value]) => `${name} = ${formatShortValue(value)}`);
  const step =
    action === undefined
      ? "a state snapshot"
      : argumentTexts.length === 0
        ? action
        : `${action}(${argumentTexts.join(", ")})`;
  return `event ${seq}, ${step}`;
};

/**
 * Deletes an event. The last event is skipped, because deleting it leaves a prefix, which `truncate`
 * produces.
 */
const deletions = ({ event, next }: EventPair): readonly EventMutation[] => {
  if (isAssertion(event)) return [];
  const survivalExplanation =
    "the missing event is not detected: the spec allows the remaining events without it";
  return next === undefined ? [] : [{ change: " is deleted", means: survivalExplanation, added: () => [] }];
};

/** Duplicates an event. The copy has no `sent` field, because a message can be sent only once. */
const duplications = ({ event }: EventPair): readonly EventMutation[] => {
  if (isAssertion(event)) return [];
  return [
    {
      change: " is duplicated",
      means: "the duplicate event is not detected: the step is enabled again",
      ifDifferent: ", and changes the possible states",
      removed: 0,
      added: () => [omitField(event, "sent")],
    },
  ];
};

/** Swaps two adjacent events. */
const swaps = ({ event, next }: EventPair): readonly EventMutation[] => {
  if (next === undefined) return [];
  const description = ` and ${describeEvent(next)} are swapped`;
  return [
    {
      change: description,
      means: "the swap is not detected",
      ifDifferent: ", although the order of the two events affects the state",
      removed: 2,
      added: () => [withTimesOf(event, next), withTimesOf(next, event)],
    },
  ];
};

const TIMES = new Set(["at", "began", "ended"]);

/** Times stay in their place, because they would otherwise restore the order. */
const withTimesOf = (place: TraceEvent, event: TraceEvent): RawEvent =>
  Object.fromEntries([
    ...Object.entries(event).filter(([name]) => !TIMES.has(name)),
    ...Object.entries(place).filter(([name]) => TIMES.has(name)),
  ]);

/** Yields the swaps of events that the logs order. Swapping concurrent events would leave the run unchanged. */
function* orderedSwaps(trace: Trace, context: OperatorContext): Generator<Edit> {
  const followsPrevious = trace.order && createNeighborCheck(trace.order);
  for (const edit of atEachEvent(swaps)(trace, context))
    if (followsPrevious?.(edit.before + 1) !== false) yield edit;
  // Events of other logs may lie between two neighboring lines of a log.
  const { events } = trace;
  for (const [last, before = last] of programOrderPredecessors(trace.order?.processes ?? [])) {
    if (last - before < 2) continue;
    const pair = [before, last].flatMap((index) => events[index] ?? []);
    for (const { added, ...edit } of atEachEvent(swaps)({ ...trace, events: pair }, context))
      yield {
        ...edit,
        before,
        removed: last - before + 1,
        added: () => added().toSpliced(1, 0, ...rawEvents(events.slice(before + 1, last))),
      };
  }
}

/**
 * Replaces the action with another action of the spec. Arguments that the new action does not have are
 * dropped, since their names alone would reveal the mutation.
 */
const renames = ({ event }: EventPair, { actions }: OperatorContext): readonly EventMutation[] => {
  const { action: original, args = {}, ...rest } = event;
  if (original === undefined) return [];
  const otherActions = [...actions].filter(([action]) => action !== original);
  return otherActions.map(([action, parameters]) => ({
    change: ` is renamed to ${action}`,
    means: `logging ${action} instead of ${original} is not detected`,
    added: () => {
      const keptArguments = Object.entries(args).filter(([name]) => parameters.includes(name));
      return [
        { ...rest, action, ...(keptArguments.length > 0 && { args: Object.fromEntries(keptArguments) }) },
      ];
    },
  }));
};

/** Changes one leaf of a logged state. */
const wrongValues = ({ event }: EventPair, context: OperatorContext): readonly EventMutation[] =>
  Object.entries(event.state ?? {}).flatMap(([variable, loggedValue]) =>
    valueChanges(loggedValue, variable, context).map(({ path, text, value }) => ({
      change: `: ${variable}${path} ${text}`,
      means: `a wrong value of ${variable}${path} is not detected here: the spec allows both values, and nothing else in the trace contradicts it`,
      added: () => [{ ...event, state: { ...event.state, [variable]: value() } }],
    })),
  );

/**
 * Changes one argument, either to another value of its parameter or domain, or by changing one of its leaves.
 */
const wrongArguments = ({ event }: EventPair, context: OperatorContext): readonly EventMutation[] => [
  ...argumentMutations(event.action ?? "", event.args ?? {}, context, (args) => ({ ...event, args })),
  ...Object.entries(event.where ?? {}).flatMap(([predicate, operands]) =>
    argumentMutations(predicate, operands, context, (args) => ({
      ...event,
      where: { ...event.where, [predicate]: args },
    })).map((mutation) => ({ ...mutation, change: `, in ${predicate}${mutation.change}` })),
  ),
];

/** Returns the mutations of the arguments of an action or a predicate. */
const argumentMutations = (
  action: string,
  args: NonNullable<TraceEvent["args"]>,
  context: OperatorContext,
  withArguments: (changed: typeof args) => RawEvent,
): readonly EventMutation[] => {
  return Object.entries(args).flatMap(([parameter, loggedValue]) =>
    argumentChanges(loggedValue, argumentLocation(action, parameter), context).map(
      ({ path, text, value }) => ({
        change: `: ${parameter}${path} ${text}`,
        means: `a wrong argument ${parameter} of ${action} is not detected: nothing else in the trace contradicts it`,
        added: () => [withArguments({ ...args, [parameter]: value() })],
      }),
    ),
  );
};

const argumentChanges = (
  value: ItfValue,
  pathPattern: string,
  context: OperatorContext,
): readonly ValueChange[] => {
  const domains = context.domains.filter((domain) => domain.length > excludeValue(value, domain).length);
  const replacements = new Map<string, ItfValue>();
  for (const candidate of excludeValue(value, [...context.observedValues(pathPattern), ...domains.flat()])) {
    const text = canonicalText(candidate);
    if (!replacements.has(text)) replacements.set(text, candidate);
  }
  return [
    ...[...replacements.values()].map((candidate) => replacement(value, candidate)),
    ...valueChanges(value, pathPattern, context).filter(
      (change) => change.path !== "" || !replacements.has(canonicalText(change.value())),
    ),
  ];
};

/**
 * Removes information from an event: its action (with the arguments), one argument, one variable or one point
 * of a function.
 */
const omissions = ({ event }: EventPair): readonly EventMutation[] => {
  const { action, args = {}, ...withoutAction } = event;
  const { state = {} } = event;
  const omission = (description: string, buildEvent: () => RawEvent): EventMutation => ({
    change: `: without ${description}`,
    means: `omitting ${description} here is not detected`,
    ifDifferent: ": the trace constrains the spec less, and no other logged value makes up for it",
    added: () => [buildEvent()],
  });
  return [
    ...(action === undefined ? [] : [omission("its action", () => withoutAction)]),
    ...Object.keys(args).map((name) =>
      omission(`argument ${name}`, () => ({ ...event, args: omitField(args, name) })),
    ),
    ...Object.entries(state).flatMap(([name, loggedValue]) => {
      const points = isPartialFunction(loggedValue) ? loggedValue["#at"] : [];
      const withoutPoint = (index: number) => ({ ...state, [name]: { "#at": points.toSpliced(index, 1) } });
      return [
        omission(`variable ${name}`, () => ({ ...event, state: omitField(state, name) })),
        // Removing the only point is the same as removing the whole variable.
        ...(points.length === 1 ? [] : points).map(([key], index) =>
          omission(`${name}[${formatShortValue(key)}]`, () => ({ ...event, state: withoutPoint(index) })),
        ),
      ];
    }),
  ];
};

const omitField = <T>(fields: Readonly<Record<string, T>>, name: string): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(fields).filter(([field]) => field !== name));

/**
 * Misspells one name: a field of the trace format, the action, an argument, a variable or a field of a logged
 * record.
 */
const misspellings = ({ event }: EventPair): readonly EventMutation[] => {
  const { action, args = {}, state = {} } = event;
  const misspelling = (description: string, name: string, buildEvent: () => RawEvent): EventMutation => ({
    change: `: ${description} ${name} is misspelled as ${misspell(name)}`,
    means: `misspelling ${description} ${name} is not detected`,
    added: () => [buildEvent()],
  });
  return [
    ...(["action", "args", "state"] as const)
      .filter((field) => event[field] !== undefined)
      .map((field) => misspelling("the field", field, () => misspellKey(event, field))),
    ...(action === undefined
      ? []
      : [misspelling("the action", action, () => ({ ...event, action: misspell(action) }))]),
    ...Object.keys(args).map((name) =>
      misspelling("the argument", name, () => ({ ...event, args: misspellKey(args, name) })),
    ),
    ...Object.entries(state).flatMap(([variable, loggedValue]) => [
      misspelling("the variable", variable, () => ({ ...event, state: misspellKey(state, variable) })),
      ...changesWithin(loggedValue, "", misspelledFields).map(({ text: field, value }) =>
        misspelling(`${variable}'s record field`, field, () => ({
          ...event,
          state: { ...state, [variable]: value() },
        })),
      ),
    ]),
  ];
};

const misspelledFields = (value: ItfValue): readonly ValueChange[] =>
  isRecord(value)
    ? Object.keys(value).map((field) => ({ path: "", text: field, value: () => misspellKey(value, field) }))
    : [];

const isRecord = (value: ItfValue): value is ItfRecord =>
  isObject(value) && !Object.keys(value).some((key) => key.startsWith("#"));

/** Returns a copy of the fields in which the key `name` is misspelled. */
const misspellKey = <T>(fields: Readonly<Record<string, T>>, name: string): Readonly<Record<string, T>> =>
  Object.fromEntries(
    Object.entries(fields).map(([field, value]) => [field === name ? misspell(name) : field, value]),
  );

/** Swaps two letters of a name, or doubles the last letter. The result always differs from the name. */
const misspell = (name: string): string => {
  const letters = Array.from(name);
  const position = letters.findIndex((letter, index) => index > 0 && letter !== letters[index - 1]);
  const [before, after] = [letters[position - 1], letters[position]];
  if (position < 1 || letters.length < 3 || before === undefined || after === undefined)
    return `${name}${letters.at(-1) ?? "x"}`;
  return letters
    .with(position - 1, after)
    .with(position, before)
    .join("");
};

/** Returns a uniform sample of at most `count` of an operator's edits to a trace, in random order. */
type Sampler = (trace: Trace, context: OperatorContext, count: number, random: Random) => readonly Edit[];

const sampleOf =
  (listEdits: (trace: Trace, context: OperatorContext) => Iterable<Edit>): Sampler =>
  (trace, context, count, random) =>
    sample(listEdits(trace, context), count, random);

const SAMPLERS: Readonly<Record<OperatorName, Sampler>> = {
  delete: sampleOf(atEachEvent(deletions)),
  duplicate: sampleOf(atEachEvent(duplications)),
  swap: sampleOf(orderedSwaps),
  rename: sampleOf(atEachEvent(renames)),
  value: sampleOf(atEachEvent(wrongValues)),
  argument: sampleOf(atEachEvent(wrongArguments)),
  drop: sampleOf(atEachEvent(omissions)),
  misspell: sampleOf(atEachEvent(misspellings)),
  truncate: sampleOf(truncations),
  splice: sampleSplices,
};

/**
 * Returns a hash that is equal for event lists that differ only in sequence numbers, nodes, message ids and
 * timestamps.
 */
export const traceKey = (constants: string, events: readonly RawEvent[]): string => {
  const hash = createHash("sha256").update(constants);
  for (const event of events) hash.update(`\n${eventKey(event)}`);
  return hash.digest("base64");
};

const eventKeyCache = new WeakMap<RawEvent, string>();

/**
 * Returns the canonical text of one event. The result is cached, because mutants share most of their events.
 */
const eventKey = (event: RawEvent): string => {
  const cached = eventKeyCache.get(event);
  if (cached !== undefined) return cached;
  const text = Object.entries(event)
    .filter(([name]) => !IGNORED_FIELDS.has(name))
    .map(([name, value]) => `${JSON.stringify(name)}:${serializeField(value)}`)
    .sort()
    .join(",");
  eventKeyCache.set(event, text);
  return text;
};

const IGNORED_FIELDS: ReadonlySet<string> = new Set([
  "seq",
  "node",
  "nodeSeq",
  "sent",
  "received",
  "clock",
  "at",
]);

/**
 * Serializes a field of an event. Arguments and state are sorted by name and canonicalized; other fields are
 * plain JSON.
 */
const serializeField = (value: unknown): string => {
  if (!isObject(value)) return JSON.stringify(value);
  const texts = Object.entries(value).map(
    ([name, fieldValue]) => `${JSON.stringify(name)}:${valueKey(fieldValue)}`,
  );
  return `{${texts.sort().join(",")}}`;
};

const valueKey = (value: unknown): string => {
  if (isItfValue(value)) return canonicalText(value);
  const points = { "#map": isObject(value) ? value["#at"] : null };
  return isItfValue(points) ? `at${canonicalText(points)}` : JSON.stringify(value);
};

/** A seeded generator of numbers in [0, 1). */
type Random = () => number;

/**
 * Creates a Mulberry32 generator from the FNV-1a hash of the seed. It yields the same numbers on every
 * machine.
 */
export const createRandom = (seed: string): Random => {
  let state = fnv1a(seed);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
};

/**
 * Returns a uniform sample of at most `count` items in random order. Reservoir sampling keeps only the sample
 * in memory.
 */
export const sample = <T>(items: Iterable<T>, count: number, random: Random): readonly T[] => {
  const reservoir: T[] = [];
  let itemCount = 0;
  for (const item of items) {
    itemCount += 1;
    const slot = Math.floor(random() * itemCount);
    if (reservoir.length < count) reservoir.push(item);
    else if (slot < count) reservoir[slot] = item;
  }
  return shuffle(reservoir, random);
};

const shuffle = <T>(items: readonly T[], random: Random): readonly T[] =>
  items
    .map((item) => ({ item, rank: random() }))
    .sort((left, right) => left.rank - right.rank)
    .map(({ item }) => item);

const fnv1a = (text: string): number => {
  let value = 0x811c9dc5;
  for (const character of text) value = Math.imul(value ^ (character.codePointAt(0) ?? 0), 0x01000193);
  return value;
};
