import { createNumbering } from "../../distinct.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { actionsIn, type ActionOccurrence } from "../../spec/actionContext.ts";
import { stateText, type TlaValue } from "../../spec/value.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { Risks } from "../module/typeClashes.ts";
import { runOnTraces, type TraceRun } from "../module/runFollow.ts";
import type { Guard } from "../module/guardTable.ts";
import type { FailedGuard, Printed } from "../module/printed.ts";
import { writeProbeFiles, type ProbeDepth } from "../module/probeModule.ts";
import type { ComposedEvent, Segment } from "../input/composition.ts";
import type { StateShape } from "../module/demandedValue.ts";

export type Successor = Extract<Printed, { kind: "next" }>;

/** A guard that failed in some instance of the action, with the number of the frontier state printed just before it. */
export type FailedInState = FailedGuard & { readonly state: number };

/** What a run found out about one trace: states reached, steps possible there, and guards that forbid the event. */
export interface Findings {
  /** Definitions of the spec whose values follow those of the variables in every state. */
  readonly definitions?: readonly string[];
  readonly probes: readonly ActionOccurrence[];
  readonly guards: readonly Guard[];
  readonly frontier: readonly (readonly TlaValue[])[];
  /** Whether one more silent step than allowed would have led to further states, or this is unknown. */
  readonly boundReached: boolean;
  /** As many of the event's own action as there is room for, and one of each kind of other steps. */
  readonly successors: readonly Successor[];
  /** What was cut because there were too many. */
  readonly more: ReadonlySet<"successors" | "steps">;
  readonly failed: readonly FailedInState[];
  /** Initial states that a property forbids. */
  readonly lawless: readonly { readonly state: readonly TlaValue[]; readonly property: string }[];
}

/** How much was asked about a trace, whether TLC finished, and why no more was asked. */
export interface ProbeExtent {
  readonly depth: ProbeDepth;
  readonly finished: boolean;
  readonly reason: string;
}

/** Everything that is known about the event at which a trace stopped. */
export interface Evidence extends Findings {
  readonly located: ComposedEvent;
  readonly laws: readonly string[];
  /** What TLC could not evaluate, if that is why the trace stopped. */
  readonly reason?: string;
  readonly asked: ProbeExtent;
  readonly shape: StateShape;
  readonly spec: LoadedSpec;
}

/** For runs that ask about traces. `clashes`: the values that had to be compared with care while they were followed. */
export type AskingSession = TlcSession & { readonly clashes: Risks };

/** Follows each trace to its second-to-last event, and asks what could have come instead of the last one. */
export const runProbe = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  { session, depths }: { readonly session: AskingSession; readonly depths: readonly ProbeDepth[] },
): Promise<ProbeRun> => {
  const all = traces.map((trace, index) => ({ trace, index, depth: depths[index] ?? 0 }));
  const different = createNumbering(questionKey);
  const numbers = all.map(different.number);
  const { outcome, culprit, findings } = await askOnce(different.items, spec, session);
  return {
    outcome,
    culprit: culprit && { ...culprit, index: different.items[culprit.index]?.index ?? -1 },
    findings: numbers.flatMap((number) => findings[number - 1] ?? []),
  };
};

type ProbeRun = TraceRun & { readonly findings: readonly Findings[] };

interface Probed {
  readonly trace: Segment;
  readonly index: number;
  readonly depth: ProbeDepth;
}

/** Many runs of a small object stop at the same call in the same state. TLC is asked about them once. */
const questionKey = ({ trace: { events, start }, index, depth }: Probed): string => {
  const [only, ...others] = events;
  if (only === undefined || others.length > 0 || start === undefined) return String(index);
  const { event, optional, isDirect } = only;
  return JSON.stringify([
    start.map(stateText),
    event.action,
    event.args,
    Object.keys(event.state ?? {}),
    optional,
    isDirect,
    depth,
  ]);
};

const askOnce = async (
  asked: readonly Probed[],
  spec: LoadedSpec,
  session: AskingSession,
): Promise<ProbeRun> => {
  const [traces, depths] = [asked.map(({ trace }) => trace), asked.map(({ depth }) => depth)];
  const named = new Set(traces.flatMap(({ events }) => actionsIn(events.at(-1)?.event.action ?? "")));
  const probes = spec.shape.occurrences.filter(({ leaf, name }) => leaf || named.has(name));
  const { runDir, clashes } = session;
  const files = await writeProbeFiles(traces, spec, { runDir, clashes, probes, depths });
  const notes = traces.map(createNotes);
  const run = await runOnTraces(files, spec, session, (printed) => notes[printed.trace - 1]?.note(printed));
  const common = { probes, definitions: files.definitions, guards: files.guards };
  const isFinished = run.outcome.kind === "finished";
  return { ...run, findings: notes.map(({ findings }) => ({ ...common, ...findings(isFinished) })) };
};

/** Collects what TLC prints about one trace. */
const createNotes = () => {
  const [frontier, beyond] = [new Map<string, readonly TlaValue[]>(), new Set<string>()];
  const [successors, failed]: [Successor[], FailedInState[]] = [[], []];
  const lawless: Findings["lawless"][number][] = [];
  const more = new Set<"successors" | "steps">();
  const note = (printed: Printed): void => {
    if (printed.kind === "frontier") frontier.set(stateText(printed.state), printed.state);
    if (printed.kind === "beyond") beyond.add(stateText(printed.state));
    if (printed.kind === "next") successors.push(printed);
    if (printed.kind === "law" && printed.state !== undefined)
      lawless.push({ state: printed.state, property: printed.name });
    if (printed.kind === "more") more.add(printed.what);
    if (printed.kind === "unreadable") more.add("successors").add("steps");
    if (printed.kind === "guards")
      failed.push(...printed.failed.map((guard) => ({ ...guard, state: frontier.size })));
  };
  const findings = (isFinished: boolean) => ({
    ...{ successors, more, failed, lawless },
    frontier: [...frontier.values()],
    boundReached: !isFinished || [...beyond].some((state) => !frontier.has(state)),
  });
  return { note, findings };
};
