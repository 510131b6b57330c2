import { createHash } from "node:crypto";
import { type LoggedValue, isPoints, type ItfValue } from "../../../traces/itf.ts";
import type { TraceEvent, TraceHeader } from "../../../traces/schema.ts";
import { canonicalText } from "../../../traces/jsonValue.ts";
import type { LocatedEvent } from "../../../traces/trace.ts";
import { actionsIn, type Declarations } from "../../spec/actionContext.ts";
import { CHECK, eachStepOnce, expandEvent } from "./composition.ts";

/** What some events log, independent of the spec. JSON-serialisable, and small however many events there are. */
export interface Facts {
  readonly traces: number;
  readonly events: number;
  readonly withoutAction: number;
  readonly withoutArgs: number;
  readonly withoutState: number;
  /** Events that name an action, by its name. */
  readonly actions: Readonly<Record<string, number>>;
  /** By action and parameter, as `Action.parameter`. */
  readonly args: Readonly<Record<string, Seen>>;
  /** Variables that some event constrains. */
  readonly variables: Readonly<Record<string, Seen>>;
  /** What the files say and the spec has no argument for: `Action.choice`. */
  readonly unused?: readonly string[];
}

/** For one trace; `content` is equal for traces that say the same. */
export interface TraceFacts extends Facts {
  readonly content: string;
}

export const NO_FACTS: Facts = {
  traces: 0,
  events: 0,
  withoutAction: 0,
  withoutArgs: 0,
  withoutState: 0,
  actions: {},
  args: {},
  variables: {},
};

/** Sums up a trace event by event, in the order of the trace; constants of its header belong to its content. */
export const createFacts = (constants: TraceHeader["constants"] = {}) => {
  const { append, digest } = createContent(JSON.stringify(constants));
  const counts = { events: 0, withoutAction: 0, withoutArgs: 0, withoutState: 0 };
  const actions = new Map<string, number>();
  const args = new Map<string, ValueNotes>();
  const variables = new Map<string, ValueNotes>();
  const add = (event: TraceEvent): void => {
    const given = Object.entries(event.args ?? {});
    const state = Object.entries(event.state ?? {});
    let content = `\n${JSON.stringify(event.action ?? null)}`;
    counts.events += 1;
    counts.withoutAction += event.action === undefined ? 1 : 0;
    counts.withoutArgs += given.length === 0 ? 1 : 0;
    counts.withoutState += state.length === 0 ? 1 : 0;
    const names = event.action === undefined || event.action === CHECK ? [] : actionsIn(event.action);
    for (const name of names) actions.set(name, (actions.get(name) ?? 0) + 1);
    const note = (watches: Map<string, ValueNotes>, name: string, value: LoggedValue): void => {
      const json = JSON.stringify(value);
      content += `\n ${JSON.stringify(name)}:${json}`;
      if (!watches.has(name)) watches.set(name, createValueNotes());
      watches.get(name)?.note(value, json);
    };
    for (const [name, value] of given) for (const action of names) note(args, `${action}.${name}`, value);
    for (const [name, value] of state) note(variables, name, value);
    append(content);
  };
  /** An event as it was logged: it may stand for several steps. */
  const addLogged = (located: LocatedEvent, declarations: Declarations | undefined): void => {
    for (const { event } of eachStepOnce(expandEvent(located, declarations))) add(event);
  };
  const facts = (): TraceFacts => ({
    traces: 1,
    ...counts,
    actions: Object.fromEntries(actions),
    args: seen(args),
    variables: seen(variables),
    content: digest().slice(0, CONTENT_LENGTH),
  });
  return { add, addLogged, facts };
};

/** Hashes several events at once: each call costs more than they do. */
const createContent = (start: string) => {
  const hash = createHash("sha256");
  let pending = start;
  const flush = (): void => {
    hash.update(pending);
    pending = "";
  };
  const append = (text: string): void => {
    pending += text;
    if (pending.length > 4096) flush();
  };
  const digest = (): string => {
    flush();
    return hash.copy().digest("hex");
  };
  return { append, digest };
};

/** Hexadecimal digits: 128 bits. */
const CONTENT_LENGTH = 32;

/** For all events of two sets. Commutative and associative; `NO_FACTS` is neutral. */
export const mergeFacts = (left: Facts, right: Facts): Facts => ({
  ...((left.unused ?? right.unused) && {
    unused: [...new Set([...(left.unused ?? []), ...(right.unused ?? [])])].toSorted(),
  }),
  traces: left.traces + right.traces,
  events: left.events + right.events,
  withoutAction: left.withoutAction + right.withoutAction,
  withoutArgs: left.withoutArgs + right.withoutArgs,
  withoutState: left.withoutState + right.withoutState,
  actions: mergeRecords(left.actions, right.actions, (one = 0, other = 0) => one + other),
  args: mergeRecords(left.args, right.args, mergeSeen),
  variables: mergeRecords(left.variables, right.variables, mergeSeen),
});

const mergeRecords = <T>(
  left: Readonly<Record<string, T>>,
  right: Readonly<Record<string, T>>,
  merge: (one: T | undefined, other: T | undefined) => T,
): Readonly<Record<string, T>> => {
  const [ours, theirs] = [new Map(Object.entries(left)), new Map(Object.entries(right))];
  const names = new Set([...ours.keys(), ...theirs.keys()]);
  return Object.fromEntries([...names].map((name) => [name, merge(ours.get(name), theirs.get(name))]));
};

const seen = (watches: ReadonlyMap<string, ValueNotes>): Facts["args"] =>
  Object.fromEntries([...watches].map(([name, one]) => [name, one.seen()]));

/** The values that events gave for a variable or an argument, and whether they varied. JSON-serialisable. */
interface Seen {
  /** Number of events that gave it. */
  readonly events: number;
  /** Two events gave different values, or there are too many points to say. */
  readonly varies: boolean;
  /** The value, as canonical text or its hash, if it is always the same. Null before the first value, and once it varies. */
  readonly whole: string | null;
  /** The only value at each point of a function, by the text of the point; empty once it varies. */
  readonly points: Readonly<Record<string, string>>;
}

/** Points tracked per function; with more it counts as varying, and there is no warning. */
export const MAX_POINTS = 500;

const NOTHING_SEEN: Seen = { events: 0, varies: false, whole: null, points: {} };

/** Merges the values of two sets of events. Commutative and associative; `NOTHING_SEEN` is neutral. */
const mergeSeen = (left: Seen = NOTHING_SEEN, right: Seen = NOTHING_SEEN): Seen => {
  const events = left.events + right.events;
  const points = { ...left.points, ...right.points };
  const whole = left.whole ?? right.whole;
  const varies =
    left.varies ||
    right.varies ||
    (right.whole !== null && right.whole !== whole) ||
    Object.entries(left.points).some(([key, value]) => points[key] !== value) ||
    Object.keys(points).length > MAX_POINTS;
  return varies ? { ...NOTHING_SEEN, events, varies } : { events, varies, whole, points };
};

type ValueNotes = ReturnType<typeof createValueNotes>;

/** Records one value after the other; costs almost nothing once the value is known to vary, or repeats. */
const createValueNotes = () => {
  let [events, varies] = [0, false];
  let whole: string | null = null;
  const points = new Map<string, string>();
  const known = new Set<string>();
  const noteWhole = (value: ItfValue): void => {
    const text = shortText(value);
    varies = whole !== null && whole !== text;
    whole = text;
  };
  const notePoint = (key: ItfValue, value: ItfValue): void => {
    const [place, text] = [canonicalText(key), shortText(value)];
    varies ||= (points.get(place) ?? text) !== text;
    points.set(place, text);
    varies ||= points.size > MAX_POINTS;
  };
  return {
    /** `json` is the value's JSON. */
    note: (value: LoggedValue, json: string): void => {
      events += 1;
      if (varies || known.has(json)) return;
      if (known.size < MAX_KNOWN) known.add(json);
      if (CHANGE.test(json)) varies = true;
      else if (isPoints(value)) for (const [key, image] of value["#at"]) notePoint(key, image);
      else noteWhole(value);
    },
    seen: (): Seen =>
      varies
        ? { ...NOTHING_SEEN, events, varies }
        : { events, varies, whole, points: Object.fromEntries(points) },
  };
};

/** The same entry may be appended each time; the log still varies. */
const CHANGE = /"#(?:appended|added|removed|changed)":/u;

/** Texts known to add nothing new: a node or two log a few points each. */
const MAX_KNOWN = 64;

/** Longer texts are stored as their hash. */
const MAX_TEXT = 64;

const shortText = (value: ItfValue): string => {
  const text = canonicalText(value);
  return text.length <= MAX_TEXT ? text : `sha256:${createHash("sha256").update(text).digest("hex")}`;
};
