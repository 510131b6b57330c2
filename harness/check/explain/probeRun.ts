import { createNumbering } from "../../collections.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { splitActionNames, type ActionOccurrence } from "../../spec/actionContext.ts";
import { stateText, type TlaValue } from "../../spec/value.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { ComparisonPolicy } from "../module/analysis/typeClashes.ts";
import { runTraceSpec, type TraceSpecRun } from "../module/runTraceSpec.ts";
import type { Guard } from "../module/guardTable.ts";
import type { FailedGuard, ModuleMessage, OmittedList } from "../module/moduleMessages.ts";
import { writeProbeFiles, type ProbeDepth } from "../module/probeModule.ts";
import type { ExpandedStep, Segment } from "../input/composition.ts";
import type { StateShape } from "../module/requiredValue.ts";
import { PREDICATE_MARK } from "../module/guardQueries.ts";
import { isPartialFunction } from "../../../traces/format/itf.ts";

type NextMessage = Extract<ModuleMessage, { kind: "next" }>;

export type Successor = NextMessage & { readonly falsePredicates?: NextMessage["broken"] };

const toSuccessor = (message: NextMessage): Successor => ({
  ...message,
  broken: message.broken.filter(({ name }) => !name.startsWith(PREDICATE_MARK)),
  falsePredicates: message.broken.flatMap(({ name, failed }) =>
    name.startsWith(PREDICATE_MARK) ? { name: name.slice(PREDICATE_MARK.length), failed } : [],
  ),
});

/**
 * A guard that was false in some instance of the action, with the number of the frontier state that TLC
 * printed before it.
 */
export type FailedGuardInState = FailedGuard & { readonly stateNumber: number };

/**
 * The findings of a probe run for one trace: the frontier states, the steps enabled in them, and the guards
 * that disable the event.
 */
export interface ProbeFindings {
  /** The spec definitions whose values are appended to the variables' values in every state. */
  readonly definitions?: readonly string[];
  readonly probes: readonly ActionOccurrence[];
  readonly guards: readonly Guard[];
  readonly frontier: readonly (readonly TlaValue[])[];
  /**
   * Whether one more silent step than allowed would have reached new states. Also true if that is unknown.
   */
  readonly boundReached: boolean;
  /** The successors of the event's action, up to a limit, and one successor for each other kind of step. */
  readonly successors: readonly Successor[];
  /** The lists that were truncated because they were too long. */
  readonly truncatedLists: ReadonlySet<OmittedList>;
  readonly failedGuards: readonly FailedGuardInState[];
  /** The initial states that violate a property. */
  readonly invalidInitialStates: readonly {
    readonly state: readonly TlaValue[];
    readonly property: string;
  }[];
}

/** The depth at which a trace was probed, whether TLC finished, and why no more detail was requested. */
export interface ProbeExtent {
  readonly depth: ProbeDepth;
  readonly finished: boolean;
  readonly reason: string;
}

/** All information about the first unmatched event of a trace. */
export interface DivergenceEvidence extends ProbeFindings {
  readonly traceEvent: ExpandedStep;
  readonly blockingProperties: readonly string[];
  /** The evaluation error, if that is why the event did not match. */
  readonly evaluationError?: string;
  readonly extent: ProbeExtent;
  readonly shape: StateShape;
  readonly spec: LoadedSpec;
}

/**
 * The session of a probe run. `clashes` identifies the values that needed type-safe comparison during
 * validation.
 */
export type ProbeSession = TlcSession & { readonly clashes: ComparisonPolicy };

/**
 * Matches each trace up to its second-to-last event and computes the steps that are enabled in place of the
 * last event.
 */
export const runProbe = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  { session, depths }: { readonly session: ProbeSession; readonly depths: readonly ProbeDepth[] },
): Promise<ProbeRun> => {
  const requests = traces.map((trace, index) => ({ trace, index, depth: depths[index] ?? 0 }));
  const distinctRequests = createNumbering(probeKey);
  const numbers = requests.map(distinctRequests.number);
  const { outcome, stoppedAt, findings } = await runDistinctProbes(distinctRequests.items, spec, session);
  return {
    outcome,
    stoppedAt: stoppedAt && { ...stoppedAt, index: distinctRequests.items[stoppedAt.index]?.index ?? -1 },
    findings: numbers.flatMap((number) => findings[number - 1] ?? []),
  };
};

type ProbeRun = TraceSpecRun & { readonly findings: readonly ProbeFindings[] };

interface ProbeRequest {
  readonly trace: Segment;
  readonly index: number;
  readonly depth: ProbeDepth;
}

/**
 * Returns a key that is equal for equivalent probes. Many histories of a small object fail at the same
 * operation in the same state, and TLC needs to probe that case only once.
 */
const probeKey = ({ trace: { events, start }, index, depth }: ProbeRequest): string => {
  const [firstEvent, ...laterEvents] = events;
  if (firstEvent === undefined || laterEvents.length > 0 || start === undefined) return String(index);
  const { event, optional, followsStateCheck } = firstEvent;
  return JSON.stringify([
    start.map(stateText),
    event.action,
    event.args,
    event.where,
    Object.entries(event.state ?? {}).map(([name, logged]) =>
      isPartialFunction(logged) ? [name, logged] : name,
    ),
    optional,
    followsStateCheck,
    firstEvent.silentRules,
    depth,
  ]);
};

const runDistinctProbes = async (
  requests: readonly ProbeRequest[],
  spec: LoadedSpec,
  session: ProbeSession,
): Promise<ProbeRun> => {
  const [traces, depths] = [requests.map(({ trace }) => trace), requests.map(({ depth }) => depth)];
  const eventActions = new Set(
    traces.flatMap(({ events }) => splitActionNames(events.at(-1)?.event.action ?? "")),
  );
  const probes = spec.shape.occurrences.filter(({ leaf, name }) => leaf || eventActions.has(name));
  const { runDir, clashes } = session;
  const files = await writeProbeFiles(traces, spec, { runDir, clashes, probes, depths });
  const collectors = traces.map(createCollector);
  const run = await runTraceSpec(files, spec, session, (message) =>
    collectors[message.trace - 1]?.addMessage(message),
  );
  const sharedFindings = { probes, definitions: files.definitions, guards: files.guards };
  const isFinished = run.outcome.kind === "finished";
  return {
    ...run,
    findings: collectors.map(({ getFindings }) => ({ ...sharedFindings, ...getFindings(isFinished) })),
  };
};

/** Creates a collector for TLC's output about one trace. */
const createCollector = () => {
  const [frontier, statesBeyondBound] = [new Map<string, readonly TlaValue[]>(), new Set<string>()];
  const [successors, failedGuards]: [Successor[], FailedGuardInState[]] = [[], []];
  const invalidInitialStates: { state: readonly TlaValue[]; property: string }[] = [];
  const truncatedLists = new Set<OmittedList>();
  const addMessage = (message: ModuleMessage): void => {
    if (message.kind === "frontier") frontier.set(stateText(message.state), message.state);
    if (message.kind === "beyondSilentBound") statesBeyondBound.add(stateText(message.state));
    if (message.kind === "next") successors.push(toSuccessor(message));
    if (message.kind === "propertyViolation" && message.state !== undefined)
      invalidInitialStates.push({ state: message.state, property: message.name });
    if (message.kind === "truncated") truncatedLists.add(message.omittedList);
    if (message.kind === "stateTooLarge") truncatedLists.add("successors").add("states");
    if (message.kind === "guards")
      failedGuards.push(...message.failed.map((guard) => ({ ...guard, stateNumber: frontier.size })));
  };
  const getFindings = (isFinished: boolean): Omit<ProbeFindings, "probes" | "guards"> => ({
    successors,
    truncatedLists,
    failedGuards,
    invalidInitialStates,
    frontier: [...frontier.values()],
    boundReached: !isFinished || [...statesBeyondBound].some((state) => !frontier.has(state)),
  });
  return { addMessage, getFindings };
};
