import { createHash, hash, type Hash } from "node:crypto";
import { type LoggedValue, isPartialFunction, type ItfValue } from "../../../traces/format/itf.ts";
import type { TraceEvent, TraceHeader } from "../../../traces/format/traceTypes.ts";
import { canonicalText } from "../../../traces/format/jsonValue.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import { isIndeterminate, isOperation } from "../../../traces/ordering/times.ts";
import { splitActionNames } from "../../spec/actions/actionContext.ts";
import type { Declarations } from "../../spec/load/declarations.ts";
import { STATE_CHECK, isStateAssertion, withoutRepetitions, stepsAsLogged } from "../convert/composition.ts";
import { createTimeCollector, type TimeStats } from "./timeStats.ts";

/**
 * Statistics on what a set of events logs, independent of the spec. They are JSON-serializable, and their
 * size does not grow with the number of events.
 */
export interface EventStats {
  readonly traces: number;
  readonly events: number;
  readonly withoutAction: number;
  readonly withoutArgs: number;
  readonly withoutState: number;
  /** The number of events that belong to operations. A blob may lack it. */
  readonly operations?: number;
  /** The number of events per action name. */
  readonly actions: Readonly<Record<string, number>>;
  /** The values logged for each argument, keyed by `Action.parameter`. */
  readonly args: Readonly<Record<string, ValueSummary>>;
  /**
   * The arguments that several actions receive: `A|B.parameter` for each pair of alternatives, in both orders, and
   * `Event.argument` for a composed event.
   */
  readonly sharedArgs?: readonly string[];
  /** The values logged for each variable that some event constrains. */
  readonly variables: Readonly<Record<string, ValueSummary>>;
  /**
   * The number of events that log the value of a variable after an action, keyed by `Action.variable`. A blob may
   * lack it.
   */
  readonly results?: Readonly<Record<string, number>>;
  /** The choices in the input files that match no parameter in the spec, as `Action.choice`. */
  readonly unused?: readonly string[];
}

/**
 * The statistics of one trace. `content` is a hash that is equal for traces with the same events and
 * constants.
 */
export interface TraceStats extends EventStats {
  readonly content: string;
  /** For a trace that was converted from logs, the counts of their records. */
  readonly records?: RecordCounts;
  /** Absent for a single log without times. */
  readonly times?: TimeStats;
  /** Present if some operations are indeterminate. Unlike `operations` above, it counts a composed event once. */
  readonly responses?: { readonly unanswered: number; readonly operations: number };
}

export const EMPTY_STATS: EventStats = {
  traces: 0,
  events: 0,
  withoutAction: 0,
  withoutArgs: 0,
  withoutState: 0,
  operations: 0,
  actions: {},
  args: {},
  variables: {},
  results: {},
};

/**
 * Creates a collector for the statistics of a trace. Events must be added in order. The header's constants
 * are included in the content hash.
 */
export const createStatsCollector = (constants: TraceHeader["constants"] = {}) => {
  const tally = new StepTally(constants);
  const timeCollector = createTimeCollector();
  let operations = 0;
  const responses = { unanswered: 0, operations: 0 };
  /** Adds a logged event, which may expand to several steps. */
  const addLogged = (located: LocatedEvent, declarations: Declarations | undefined): void => {
    const { event: logged } = located;
    timeCollector.add(located, logged);
    if (isOperation(logged)) responses.operations += 1;
    if (isIndeterminate(logged)) responses.unanswered += 1;
    const steps = stepsAsLogged(located, declarations);
    if (logged.action !== undefined && declarations?.compose.has(logged.action) === true)
      for (const name in logged.args) tally.composedArgs.add(`${logged.action}.${name}`);
    const counted = steps.length === 1 ? steps : withoutRepetitions(steps);
    // The check of a pre-state may be merged with the step that follows it.
    const first = steps[0];
    let before = first === counted[0] ? undefined : first?.checkedEvent?.before;
    for (const step of counted) {
      const event = before === undefined ? step.event : { ...step.event, before };
      tally.add(event, isStateAssertion(step) && !isOperation(logged));
      operations += isOperation(logged) ? 1 : 0;
      before = undefined;
    }
  };
  return {
    add: (event: TraceEvent) => tally.add(event, false),
    addLoggedEvent: addLogged,
    /** Saves the time for the content hash, if the events are not those of a single trace. */
    dropContent: () => void (tally.hash = undefined),
    stats: (): TraceStats => ({
      traces: 1,
      ...timeCollector.fields(),
      ...tally.fields(),
      operations,
      ...(responses.unanswered > 0 && { responses: { ...responses } }),
    }),
  };
};

/** Counts what steps log. Each name is looked up only once, because a log may have millions of steps. */
class StepTally {
  hash: BufferedHash | undefined;
  readonly composedArgs = new Set<string>();
  readonly #counts = { events: 0, withoutAction: 0, withoutArgs: 0, withoutState: 0 };
  readonly #actions = new Registry<string, Counter>(() => ({ count: 0 }));
  readonly #results = new Registry<string, Counter>(() => ({ count: 0 }));
  readonly #args = new Registry((name: string) => new ValueTracker(name));
  readonly #variables = new Registry((name: string) => new ValueTracker(name));
  readonly #predicates = new Map<string, ValueSummary>();
  readonly #byLoggedAction = new Registry((action: string | undefined) => {
    const names = action === undefined || action === STATE_CHECK ? [] : splitActionNames(action);
    return {
      hashInput: `\n${JSON.stringify(action ?? null)}`,
      pairs: names.flatMap((name, index) => names.toSpliced(index, 1).map((other) => `${name}|${other}`)),
      counters: names.map((name) => this.#actions.of(name)),
      args: new Registry((argument: string) => names.map((name) => this.#args.of(`${name}.${argument}`))),
      results: new Registry((variable: string) =>
        names.map((name) => this.#results.of(`${name}.${variable}`)),
      ),
    };
  });

  constructor(constants: TraceHeader["constants"]) {
    this.hash = new BufferedHash(JSON.stringify(constants));
  }

  add({ action, args, before, state, where }: TraceEvent, isAssertion: boolean): void {
    const own = this.#byLoggedAction.of(action);
    let hasArgs = false;
    let hasState = false;
    this.hash?.append(own.hashInput);
    for (const counter of own.counters) counter.count += 1;
    for (const name in args) {
      hasArgs = true;
      for (const tracker of own.args.of(name)) this.#track(tracker, args[name], isAssertion);
    }
    for (const name in before) {
      hasState = true;
      this.#track(this.#variables.of(name), before[name], isAssertion);
    }
    for (const name in state) {
      hasState = true;
      this.#track(this.#variables.of(name), state[name], isAssertion);
      if (isResult(state[name])) for (const counter of own.results.of(name)) counter.count += 1;
    }
    // A predicate checks the variables that it reads, whose values may vary even if its arguments do not.
    let hasPredicates = false;
    for (const name in where) {
      hasPredicates = true;
      this.#predicates.set(name, mergeSummaries(this.#predicates.get(name), VARYING));
    }
    if (hasPredicates) this.hash?.append(JSON.stringify(where));
    this.#counts.events += 1;
    if (action === undefined) this.#counts.withoutAction += 1;
    if (!hasArgs) this.#counts.withoutArgs += 1;
    if (!hasState && !hasPredicates) this.#counts.withoutState += 1;
  }

  fields(): Omit<TraceStats, "traces"> {
    const ofAlternatives = [...this.#byLoggedAction.values()].flatMap(({ pairs, args }) =>
      pairs.flatMap((pair) => [...args.keys()].map((name) => `${pair}.${name}`)),
    );
    const sharedArgs = union(ofAlternatives, [...this.composedArgs]);
    return {
      ...(sharedArgs.length > 0 && { sharedArgs }),
      results: toCounts(this.#results),
      ...this.#counts,
      actions: toCounts(this.#actions),
      args: summarize(this.#args),
      variables: { ...summarize(this.#variables), ...Object.fromEntries(this.#predicates) },
      content: this.hash?.digest().slice(0, CONTENT_HASH_LENGTH) ?? "",
    };
  }

  #track(tracker: ValueTracker, value: LoggedValue | undefined, isAssertion: boolean): void {
    const json = this.hash && (typeof value === "number" ? String(value) : JSON.stringify(value));
    this.hash?.append(`${tracker.hashInput}${json}`);
    tracker.track(value as LoggedValue, json, isAssertion);
  }
}

/** A map that creates the value of a key on its first use. */
class Registry<Key, Value> extends Map<Key, Value> {
  readonly #create: (key: Key) => Value;

  constructor(create: (key: Key) => Value) {
    super();
    this.#create = create;
  }

  of(key: Key): Value {
    return this.getOrInsertComputed(key, this.#create);
  }
}

interface Counter {
  count: number;
}

const toCounts = (counters: ReadonlyMap<string, Counter>): Readonly<Record<string, number>> =>
  Object.fromEntries([...counters].map(([key, { count }]) => [key, count]));

/** A value or a change counts as a result, but a size or an excluded value does not. */
const isResult = (value: LoggedValue | undefined): boolean =>
  typeof value !== "object" || !("#size" in value || "#noneOf" in value);

/** Collects its input, because each call of a hash function costs more than hashing one event. */
class BufferedHash {
  #pending: string;
  #hash: Hash | undefined;

  constructor(prefix: string) {
    this.#pending = prefix;
  }

  append(text: string): void {
    this.#pending += text;
    if (this.#pending.length <= 4096) return;
    (this.#hash ??= createHash("sha256")).update(this.#pending);
    this.#pending = "";
  }

  digest(): string {
    return this.#hash?.copy().update(this.#pending).digest("hex") ?? hash("sha256", this.#pending);
  }
}

/** The length of the content hash in hexadecimal digits (128 bits). */
const CONTENT_HASH_LENGTH = 32;

/**
 * Combines the statistics of two sets of events. The operation is commutative and associative, and
 * `EMPTY_STATS` is its identity.
 */
export const mergeStats = (left: EventStats, right: EventStats): EventStats => ({
  ...((left.unused ?? right.unused) && { unused: union(left.unused, right.unused) }),
  ...((left.sharedArgs ?? right.sharedArgs) && { sharedArgs: union(left.sharedArgs, right.sharedArgs) }),
  traces: left.traces + right.traces,
  events: left.events + right.events,
  withoutAction: left.withoutAction + right.withoutAction,
  withoutArgs: left.withoutArgs + right.withoutArgs,
  withoutState: left.withoutState + right.withoutState,
  operations: (left.operations ?? 0) + (right.operations ?? 0),
  actions: mergeRecords(left.actions, right.actions, addCounts),
  results: mergeRecords(left.results ?? {}, right.results ?? {}, addCounts),
  args: mergeRecords(left.args, right.args, mergeSummaries),
  variables: mergeRecords(left.variables, right.variables, mergeSummaries),
});

const union = (left: readonly string[] = [], right: readonly string[] = []): readonly string[] =>
  [...new Set([...left, ...right])].toSorted();

const addCounts = (left = 0, right = 0): number => left + right;

const mergeRecords = <T>(
  left: Readonly<Record<string, T>>,
  right: Readonly<Record<string, T>>,
  merge: (leftValue: T | undefined, rightValue: T | undefined) => T,
): Readonly<Record<string, T>> => {
  const [leftMap, rightMap] = [new Map(Object.entries(left)), new Map(Object.entries(right))];
  const names = new Set([...leftMap.keys(), ...rightMap.keys()]);
  return Object.fromEntries([...names].map((name) => [name, merge(leftMap.get(name), rightMap.get(name))]));
};

const summarize = (trackers: ReadonlyMap<string, ValueTracker>): EventStats["args"] =>
  Object.fromEntries([...trackers].map(([name, tracker]) => [name, tracker.summary()]));

/**
 * A JSON-serializable summary of the values logged for a variable or argument, which shows whether they vary.
 */
interface ValueSummary {
  /** The number of events that logged a value, not counting state assertions, which may well repeat one. */
  readonly events: number;
  /** Whether two events logged different values, or there are too many points to track. */
  readonly varies: boolean;
  /**
   * The only value logged, as canonical text or its hash. Null before the first value, and once values vary.
   */
  readonly whole: string | null;
  /** The only value logged at each point of a function, keyed by the point's text. Empty once values vary. */
  readonly points: Readonly<Record<string, string>>;
}

/**
 * Returns the number of events that show a value to be constant. If the points of a function differ from each other,
 * only the events count that must have logged a point for the second time in their trace.
 */
export const countConstantEvents = ({ events, varies, points }: ValueSummary, traces: number): number => {
  if (varies) return 0;
  const images = Object.values(points);
  return new Set(images).size > 1 ? events - images.length * traces : events;
};

/**
 * The maximum number of points tracked per function. A function with more counts as varying, so it gets no
 * warning.
 */
export const MAX_POINTS = 500;

const EMPTY_SUMMARY: ValueSummary = { events: 0, varies: false, whole: null, points: {} };
const VARYING: ValueSummary = { ...EMPTY_SUMMARY, events: 1, varies: true };

/**
 * Combines two summaries. The operation is commutative and associative, and `EMPTY_SUMMARY` is its identity.
 */
const mergeSummaries = (
  left: ValueSummary = EMPTY_SUMMARY,
  right: ValueSummary = EMPTY_SUMMARY,
): ValueSummary => {
  const events = left.events + right.events;
  const points = { ...left.points, ...right.points };
  const onlyValue = left.whole ?? right.whole;
  const varies =
    left.varies ||
    right.varies ||
    (right.whole !== null && right.whole !== onlyValue) ||
    Object.entries(left.points).some(([key, value]) => points[key] !== value) ||
    Object.keys(points).length > MAX_POINTS;
  return varies ? { ...EMPTY_SUMMARY, events, varies } : { events, varies, whole: onlyValue, points };
};

/** Tracks the values of one variable or argument. It does almost no work for a repeated value, or once values vary. */
class ValueTracker {
  /** What precedes each value in the content hash. */
  readonly hashInput: string;
  #events = 0;
  #varies = false;
  #onlyValue: string | null = null;
  readonly #points = new Map<string, string>();
  readonly #seenTexts = new Set<string>();

  constructor(name: string) {
    this.hashInput = `\n ${JSON.stringify(name)}:`;
  }

  track(value: LoggedValue, knownJson: string | undefined, isAssertion: boolean): void {
    this.#events += isAssertion ? 0 : 1;
    if (this.#varies) return;
    const json = knownJson ?? JSON.stringify(value);
    if (this.#seenTexts.has(json)) return;
    if (this.#seenTexts.size < MAX_SEEN_TEXTS) this.#seenTexts.add(json);
    if (CHANGE.test(json)) this.#varies = true;
    else if (isPartialFunction(value)) for (const [key, image] of value["#at"]) this.#trackPoint(key, image);
    else this.#trackValue(value);
  }

  summary(): ValueSummary {
    const [events, varies] = [this.#events, this.#varies];
    return varies
      ? { ...EMPTY_SUMMARY, events, varies }
      : { events, varies, whole: this.#onlyValue, points: Object.fromEntries(this.#points) };
  }

  #trackValue(value: ItfValue): void {
    const text = shortText(value);
    this.#varies = this.#onlyValue !== null && this.#onlyValue !== text;
    this.#onlyValue = text;
  }

  #trackPoint(key: ItfValue, value: ItfValue): void {
    const [keyText, text] = [canonicalText(key), shortText(value)];
    this.#varies ||= (this.#points.get(keyText) ?? text) !== text;
    this.#points.set(keyText, text);
    this.#varies ||= this.#points.size > MAX_POINTS;
  }
}

/**
 * Matches a logged change. A nonempty change counts as varying, even if the same entry is appended each time.
 */
const CHANGE = /"#(?:appended|added|removed|changed)":\[[^\]]/u;

/**
 * The maximum number of already tracked values that are cached so that repetitions can be skipped. This
 * covers a few points each for one or two nodes.
 */
const MAX_SEEN_TEXTS = 64;

/** Values with a longer text are stored as a hash. */
const MAX_TEXT_LENGTH = 64;

const shortText = (value: ItfValue): string => {
  const text = canonicalText(value);
  return text.length <= MAX_TEXT_LENGTH ? text : `sha256:${hash("sha256", text)}`;
};
