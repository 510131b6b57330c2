import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { encodeTrace } from "../../../../../traces/format/encode.ts";
import type { LocatedEvent, Trace } from "../../../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../../../traces/format/traceTypes.ts";
import { isTraceEvent } from "../../../../../traces/format/validateLine.ts";
import { setsInitialState } from "../../../../check/convert/loggedStart.ts";
import type { LoadedSpec } from "../../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../../spec/load/declarations.ts";
import { recordedAt, type TestTrace } from "./testTrace.ts";

// A joint trace is one file with the events of several nodes, which `check` and `debug` read like any other trace.

type Lines = Pick<Trace, "events" | "gap">;

/** Interleaves traces as they were recorded. As in `check --merge`, the initial state of each node comes first. */
export const inRecordedOrder = (traces: readonly TestTrace[], spec: LoadedSpec): Lines => {
  const initial: LocatedEvent[] = [];
  const steps: LocatedEvent[] = [];
  const started = new Set<string>();
  for (const { file, events, nodes } of traces) {
    let isInitial = !nodes.some((node) => started.has(node));
    for (const located of events) {
      isInitial &&= setsInitialState(located, spec);
      (isInitial ? initial : steps).push({ ...located, file });
    }
    for (const node of nodes) started.add(node);
  }
  steps.sort((left, right) => recordedAt(left) - recordedAt(right));
  // A lost step may directly follow the last event of its trace, and any later event may depend on it.
  const incomplete = traces.filter(({ gap }) => gap !== undefined);
  const end = Math.min(...incomplete.map(({ events }) => recordedAt(events.at(-1))));
  return {
    events: [...initial, ...steps.filter((step) => recordedAt(step) <= end)],
    gap: incomplete[0]?.gap,
  };
};

export interface JointTrace {
  readonly file: string;
  /** The recorded event behind each line. */
  readonly origins: ReadonlyMap<number, LocatedEvent>;
}

/** Writes a joint trace next to the run's first trace. Its extension hides it from a check of that directory. */
export const writeJointTrace = async (
  first: Trace,
  { events, gap }: Lines,
  spec: DeclaredSpec,
): Promise<JointTrace> => {
  const file = path.join(path.dirname(first.file), `nodes-${randomUUID().slice(0, 8)}.trace`);
  const { producer } = first.header;
  const header = { ...first.header, ...(producer && { producer: { name: producer.name } }) };
  const toJointEvents = createConverter(events, spec);
  const joint = events.flatMap((origin, index) =>
    toJointEvents(origin, index).map((event) => ({ origin, event })),
  );
  const numbered = joint.map(({ origin, event }, index) => ({
    origin,
    line: index + 2,
    event: { ...event, seq: index + 1 },
  }));
  await writeFile(file, encodeTrace({ header, events: numbered, gap }));
  return { file, origins: new Map(numbered.map(({ line, origin }) => [line, origin])) };
};

/** Returns a function that must be called for each of the events, in order. */
const createConverter = (events: readonly LocatedEvent[], spec: DeclaredSpec) => {
  const files = [...new Set(events.map(({ file }) => file))];
  let isAtStart = true;
  return (located: LocatedEvent, index: number): readonly TraceEvent[] => {
    const event: { -readonly [Key in keyof TraceEvent]: TraceEvent[Key] } = { ...located.event };
    // The order of the lines replaces these fields, whose values a restarted node repeats.
    delete event.nodeSeq;
    delete event.sent;
    delete event.received;
    if (event.id !== undefined) event.id = `${files.indexOf(located.file) + 1}: ${event.id}`;
    const isInitial = setsInitialState(located, spec);
    isAtStart &&= isInitial;
    if (isAtStart) delete event.at;
    // An Init in the middle of a node's trace stays, to be rejected as in any other trace.
    if (!isInitial || (!isAtStart && located.line > 2)) return [event];
    if (isAtStart && (index === 0 || spec.declarations.start !== undefined)) return [event];
    // A trace has one Init. That of another node asserts the state, and that of a restarted node is a step to it.
    delete event.action;
    delete event.args;
    const { state = {}, ...rest } = event;
    if (Object.keys(state).length === 0) return [];
    const assertion: unknown = { ...rest, before: state };
    return [isAtStart && isTraceEvent(assertion) ? assertion : event];
  };
};
