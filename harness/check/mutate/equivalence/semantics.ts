import type { Trace } from "../../../../traces/format/trace.ts";
import { encodeFields, encodeList, type Fields } from "../../../evaluator/fields.ts";
import { itemAt } from "../../../evaluator/values.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { expandTrace, groupSteps, isInitialStep, type ExpandedStep } from "../../convert/composition.ts";
import { withTraceEvaluator, type TraceSession } from "../../search/traceEvaluator.ts";

/** A trace whose semantics should be computed, skipping the first `from` events. */
export interface SemanticsTask {
  readonly trace: Trace;
  readonly from: number;
  /** If the trace has this many states and transitions, its semantics remain unknown. */
  readonly limit: number;
}

/**
 * The behaviours that a trace allows: its possible initial states and, for each event, the possible
 * transitions from the reachable states.
 */
export interface TraceSemantics {
  readonly initial: ReadonlySet<number>;
  readonly steps: readonly TransitionRelation[];
}

/**
 * The transition relation of one event, from each state to its successors. States are numbered consistently
 * across the traces of one call. They include what the temporal properties remember about the past.
 */
export type TransitionRelation = ReadonlyMap<number, ReadonlySet<number>>;

/** The semantics of each trace for which they are known. */
export type SemanticsByTrace = ReadonlyMap<Trace, TraceSemantics>;

/** What Transitions.java sends for a trace. */
interface EncodedSemantics {
  readonly initial: readonly number[];
  readonly steps: readonly (readonly (readonly [from: number, to: readonly number[]])[])[];
}

/**
 * Computes the semantics of traces with equal constants. They are unknown for a trace that cannot be compared event
 * by event, because an event is not exactly one step or because a silent step is enabled. They are also unknown if
 * TLC cannot evaluate a step, or if the trace does not match in the order of its lines.
 */
export const computeSemantics = async (
  allTasks: readonly SemanticsTask[],
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<{ readonly semanticsByTrace: SemanticsByTrace; readonly runs: number }> => {
  const semanticsByTrace = new Map<Trace, TraceSemantics>();
  const tasks = allTasks
    .map((task) => ({ ...task, segment: expandTrace(task.trace, spec) }))
    .filter(({ segment }) => segment.events.every(isPlainStep));
  if (tasks.length === 0) return { semanticsByTrace, runs: 0 };
  const segments = tasks.map(({ segment }) => segment);
  return withTraceEvaluator(segments, spec, session, async ({ evaluator, tables, batchFields }) => {
    const traces = tasks.map(({ segment, from, limit }, index) =>
      encodeFields({ from, limit, ...eventFields(segment.events, itemAt(tables.kinds, index), spec) }),
    );
    const parts: (EncodedSemantics | null)[] = [];
    const answer = await evaluator.request(
      "transitions",
      { ...batchFields, traces },
      {
        onPart: (part) => parts.push(part as EncodedSemantics | null),
      },
    );
    if (!answer.ok && answer.stop.cause !== "evaluation") session.toolchain.onLimitedAnswer?.();
    for (const [index, part] of parts.entries())
      if (part !== null) semanticsByTrace.set(itemAt(tasks, index).trace, readSemantics(part));
    return { semanticsByTrace, runs: evaluator.runs };
  });
};

/** A check of the state before an event is a plain step too, because it adds no state to a behaviour. */
const isPlainStep = ({ part, optional, indeterminate, silentRules }: ExpandedStep): boolean =>
  (part ?? optional ?? indeterminate ?? silentRules) === undefined;

/** Encodes whether a silent step may precede each event, and then the kinds of each event's steps. */
const eventFields = (steps: readonly ExpandedStep[], kinds: readonly number[], spec: LoadedSpec): Fields => {
  const events = groupSteps(steps);
  const allowsSilent = events.map(({ steps: [first] }) =>
    Number(first.followsStateCheck !== true && !isInitialStep(first, spec)),
  );
  const kindsByEvent = events.map(({ offset, steps: { length } }) => kinds.slice(offset, offset + length));
  return { allowsSilent, events: kindsByEvent.map(encodeList) };
};

const readSemantics = ({ initial, steps }: EncodedSemantics): TraceSemantics => ({
  initial: new Set(initial),
  steps: steps.map((relation) => new Map(relation.map(([from, to]) => [from, new Set(to)]))),
});
