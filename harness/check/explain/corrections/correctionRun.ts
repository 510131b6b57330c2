import type { Stop } from "../../../evaluator/answer.ts";
import { encodeFields, encodeList, type Fields } from "../../../evaluator/fields.ts";
import { createLoggedValueReader, itemAt, type EncodedValue } from "../../../evaluator/values.ts";
import { leafOccurrences } from "../../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { seq, type TlaValue } from "../../../spec/values/value.ts";
import { isInitialStep, type ExpandedStep, type Segment } from "../../convert/composition.ts";
import type { BatchTables } from "../../matcher/tables.ts";
import { stepFlags } from "../../search/searchInput.ts";
import { withTraceEvaluator, type TraceSession } from "../../search/traceEvaluator.ts";
import { MATCH_MODE, type Edit, type Variant } from "./variant.ts";

/** A trace, as far as its variants must match it. `failedIndex` is the index of the unmatched event. */
export interface CorrectionTask {
  readonly trace: Segment;
  readonly failedIndex: number;
  readonly variants: readonly Variant[];
  /** The CPU time after which the corrections so far are reported. */
  readonly seconds: number;
}

/** An edit that lets more of the trace match. */
export interface Correction {
  readonly edit: Edit;
  /** The index of the first event that does not match after the edit. */
  readonly reachedIndex: number;
  /** Whether the edited trace matches as far as it was tried. */
  readonly isComplete: boolean;
  /** The label of the step that TLC chose, or the state after the step. */
  readonly recordedValue: TlaValue;
}

interface CorrectionRun {
  /** The successful edits of each task. If the request was stopped, the last tasks are missing. */
  readonly correctionsByTask: readonly (readonly Correction[])[];
  readonly stop: Stop | undefined;
  /** The number of TLC runs. */
  readonly runs: number;
}

/** What Corrections.java sends for a task. `recorded` is an index into `values`, or -1. */
interface EncodedCorrections {
  readonly results: readonly (readonly [variant: number, reachedIndex: number, recorded: number])[];
  readonly values: readonly EncodedValue[];
}

/** Searches the variants of traces with equal constants. */
export const runCorrections = (
  tasks: readonly CorrectionTask[],
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<CorrectionRun> => {
  const actions = [...new Set(leafOccurrences(spec).map(({ name }) => name))];
  const openSteps = tasks.map(({ trace, variants }) =>
    variants.map((variant) => openStepsOf(variant, trace, actions)),
  );
  const segments = tasks.flatMap(({ trace }, index): readonly Segment[] => [
    trace,
    { file: trace.file, header: trace.header, events: itemAt(openSteps, index).flat() },
  ]);
  return withTraceEvaluator(segments, spec, session, async ({ evaluator, tables, batchFields }) => {
    const traces = tasks.map((task, index) => {
      const kinds = [...itemAt(tables.kinds, 2 * index + 1)];
      const variants = itemAt(openSteps, index).map(({ length }, number) =>
        encodeVariant(itemAt(task.variants, number), kinds.splice(0, length)),
      );
      return encodeFields({ ...traceFields(task, 2 * index, tables, spec), variants });
    });
    const correctionsByTask: (readonly Correction[])[] = [];
    const onPart = (part: unknown): void => {
      const task = itemAt(tasks, correctionsByTask.length);
      correctionsByTask.push(readCorrections(part as EncodedCorrections, task));
    };
    const answer = await evaluator.request("correct", { ...batchFields, traces }, { onPart });
    return { correctionsByTask, stop: answer.ok ? undefined : answer.stop, runs: evaluator.runs };
  });
};

/** Returns the events that together match every step that a variant may choose, if it leaves a step open. */
const openStepsOf = (
  { items: [item] }: Variant,
  trace: Segment,
  actions: readonly string[],
): readonly ExpandedStep[] => {
  if (item === undefined || item.matchMode === MATCH_MODE.asLogged) return [];
  const { line, event } = itemAt(trace.events, item.at);
  const { action, args, state, where } = event;
  const events = {
    [MATCH_MODE.withoutState]: [{ action, args, where }],
    [MATCH_MODE.withoutPredicates]: [{ action, args, state }],
    [MATCH_MODE.otherArguments]: [{ action, state, where }],
    [MATCH_MODE.otherAction]: actions.flatMap((name) =>
      name === action ? [] : { action: name, state, where },
    ),
    [MATCH_MODE.anyStep]: actions.map((name) => ({ action: name })),
  }[item.matchMode];
  return events.map((fields) => ({ line, event: { seq: event.seq, ...fields } }));
};

const traceFields = (
  { trace: { events }, failedIndex, seconds }: CorrectionTask,
  segment: number,
  tables: BatchTables,
  spec: LoadedSpec,
): Fields => {
  // No silent step may precede an event that logs the initial state.
  const flagsOf = (step: ExpandedStep): number =>
    stepFlags(isInitialStep(step, spec) ? { ...step, followsStateCheck: true } : step);
  return {
    seconds,
    first: segment + 1,
    failed: failedIndex,
    starts: itemAt(tables.startStates, segment),
    kinds: itemAt(tables.kinds, segment),
    flags: events.map(flagsOf),
    hasNext: events.map(({ hasNextStep }) => Number(hasNextStep === true)),
    silentRules: events.map((_, index) => encodeList(tables.silentRules[segment]?.get(index)?.flat() ?? [])),
  };
};

/** What a variant reports about its open step. */
const RECORDED = { nothing: 0, state: 1, label: 2 } as const;

const encodeVariant = (
  { edit, start, items, rejoinIndex }: Variant,
  openKinds: readonly number[],
): string => {
  const isReordering = edit.kind === "drop" || edit.kind === "move";
  const keepsLabel = edit.kind === "value" || edit.kind === "predicate";
  const recorded = isReordering ? RECORDED.nothing : keepsLabel ? RECORDED.state : RECORDED.label;
  const reordered = isReordering ? items.map(({ at }) => at) : [];
  return encodeFields({ start, rejoin: rejoinIndex, recorded, reordered, openKinds });
};

/** A variant that gets this far past the unmatched event is reported even if it does not reach the end. */
const MIN_PROGRESS = 3;

const readCorrections = (
  { results, values }: EncodedCorrections,
  { trace, failedIndex, variants }: CorrectionTask,
): readonly Correction[] => {
  const valueAt = createLoggedValueReader(values);
  return results
    .filter(([, reachedIndex]) => reachedIndex >= Math.min(failedIndex + MIN_PROGRESS, trace.events.length))
    .map(([variant, reachedIndex, recorded]) => ({
      edit: itemAt(variants, variant).edit,
      reachedIndex,
      isComplete: reachedIndex >= trace.events.length,
      recordedValue: recorded < 0 ? seq([]) : valueAt(recorded),
    }));
};
