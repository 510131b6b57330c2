import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import path from "node:path";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { canonicalText, fromItf } from "../../../spec/values/value.ts";
import type { LikelyCause, EnabledAction } from "../../checkReport.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { groupItems } from "../../../common/collections.ts";
import { parseStep } from "../../search/stepLabels.ts";
import type { TraceSession } from "../../search/traceEvaluator.ts";
import { labelledOccurrences } from "../../matcher/actionSteps.ts";
import { eventKey, generateVariants, type Edit, type Move } from "./variant.ts";
import { describeStop, type TlcFailure } from "../tlcFailure.ts";
import { runCorrections, type Correction, type CorrectionTask } from "./correctionRun.ts";
import { countCompleteEvents, type ExpandedStep, type Segment } from "../../convert/composition.ts";
import { argumentsMatch, stateDifferences } from "../../matcher/requiredValue.ts";
import { countDifferences, toDifference } from "../../matcher/valueDifference.ts";
import { formatDifferences } from "../differenceText.ts";
import { formatAlternatives, formatOtherEvent, formatOtherPositions, formatMove } from "./correctionText.ts";

/** A diverging trace and its search result. */
interface DivergingTrace {
  readonly result: SegmentResult;
  /** Whether TLC failed or timed out while enumerating the other enabled actions. */
  readonly enumerationFailed: boolean;
}

/** The possible causes of a divergence, or the reason why no corrections could be tried. */
interface CorrectionOutcome {
  readonly likelyCauses?: readonly LikelyCause[];
  readonly tlcFailure?: TlcFailure;
  /** Whether another attempt may find more, because a request has reached a limit. */
  readonly isTransient: boolean;
}

/**
 * Finds the possible causes of divergences by searching small corrections of each trace. A correction that TLC
 * cannot evaluate does not match. After a request has reached a limit, no more unknown steps are tried, and after a
 * second one no more traces. `runs` is the number of TLC runs.
 */
export const findLikelyCauses = async (
  traces: readonly DivergingTrace[],
  spec: DeclaredSpec,
  session: TraceSession,
): Promise<{ readonly outcomes: ReadonlyMap<Trace, CorrectionOutcome>; readonly runs: number }> => {
  const outcomes = new Map<Trace, CorrectionOutcome>();
  const pending = [...traces];
  const timeoutSeconds = Math.min(session.timeoutSeconds ?? Infinity, TIMEOUT_SECONDS);
  let runs = 0;
  let hasStopped = false;
  for (let request = 1; pending.length > 0; request += 1) {
    const tasks = pending
      .slice(0, MAX_TRACES)
      .map(({ result, enumerationFailed }) => createTask(result, !enumerationFailed && !hasStopped));
    const runDir = path.join(session.runDir, `corrections-${request}`);
    const run = await runCorrections(tasks, spec, { ...session, runDir, timeoutSeconds });
    runs += run.runs;
    for (const [index, { result }] of pending.splice(0, run.correctionsByTask.length).entries()) {
      const likelyCauses = rankLikelyCauses(result, run.correctionsByTask[index] ?? [], spec);
      outcomes.set(result.trace, { likelyCauses, isTransient: hasStopped });
    }
    if (run.stop === undefined) continue;
    const tlcFailure = describeStop(run.stop);
    if (hasStopped || (run.stop.cause !== "timeout" && run.stop.cause !== "memory"))
      for (const { result } of pending.splice(0))
        outcomes.set(result.trace, { tlcFailure, isTransient: tlcFailure.isTransient });
    hasStopped = true;
  }
  return { outcomes, runs };
};

/** The maximum number of traces in a request. Each has about a hundred variants. */
const MAX_TRACES = 100;

/** The time limit of a request. The searches have budgets, but a single evaluation may never end. */
const TIMEOUT_SECONDS = 30;

/** The corrections of a trace may take as long as its search, within these limits. */
const [MIN_SECONDS, MAX_SECONDS] = [2, 10];

/** The number of events that a variant must match after the unmatched event, if the trace has so many. */
const HORIZON = 100;

/** The variants come in the order in which the budget is spent on them. */
const createTask = (
  { trace, matched: failedIndex, searchSeconds = 0 }: SegmentResult,
  canEvaluateUnknownSteps: boolean,
): CorrectionTask => {
  const events = trace.events.slice(0, failedIndex + 1 + HORIZON);
  const variants = generateVariants({ events, failedIndex, canEvaluateUnknownSteps })
    .filter(({ edit }) => editsWholeEvents(edit, trace))
    .toSorted((left, right) => right.start - left.start);
  const seconds = Math.min(MAX_SECONDS, Math.max(MIN_SECONDS, searchSeconds));
  return { trace: { ...trace, events }, failedIndex, variants, seconds };
};

/** The maximum number of possible causes per trace, and of alternative steps per cause. */
const MAX_CAUSES = 8;
const MAX_ALTERNATIVES = 20;

/**
 * Converts the successful corrections of a trace into possible causes, most likely first. Corrections that
 * reach the end of the trace take precedence over those that do not. Specific causes (a duplicate, a swap)
 * rank above those that could explain almost anything (an extra event). The best cause of each kind comes
 * before the second best of any kind.
 */
export const rankLikelyCauses = (
  { trace, matched, explanation }: SegmentResult,
  corrections: readonly Correction[],
  spec: DeclaredSpec,
): readonly LikelyCause[] => {
  const maxReached = Math.max(...corrections.map(({ reachedIndex }) => reachedIndex));
  const hasComplete = corrections.some(({ isComplete }) => isComplete);
  const bestCorrections = corrections.filter(({ isComplete, reachedIndex }) =>
    hasComplete ? isComplete : reachedIndex === maxReached,
  );
  const hasUntriedArguments = explanation?.divergence?.incomplete?.some(({ what }) => what === "enabled");
  const baseContext = { trace, matched, spec, hasUntriedArguments, fieldCauses: [] };
  const describeAll = (kind: Edit["kind"], describe: DescribeCorrections): readonly RankedCause[] =>
    groupByEvent(bestCorrections, kind).flatMap((group) => describe(group, baseContext));
  const fieldCauses = [
    ...describeAll("value", describeWrongValue),
    ...describeAll("predicate", describeWrongPredicate),
    ...describeAll("argument", describeWrongStep),
  ];
  const context = { ...baseContext, fieldCauses };
  const plausibleCorrections = bestCorrections.filter((correction) => isPlausible(correction, context));
  const causes = [
    ...groupByEvent(plausibleCorrections, "drop").map(([first]) => describeExtraEvent(first, context)),
    ...findShortestMoves(bestCorrections).map((move) => describeMove(move, context)),
    ...fieldCauses,
    ...groupByEvent(plausibleCorrections, "action").flatMap((group) => describeWrongStep(group, context)),
    ...describeMissingEvents(bestCorrections, context),
  ];
  return interleaveKinds(causes.toSorted(compareByRank))
    .slice(0, MAX_CAUSES)
    .map(({ cause }) => cause);
};

/**
 * Dropping an event or replacing its action also gets past most errors in a single field. Where a wrong field
 * explains the divergence, such an edit is plausible only if something in the trace speaks for it.
 */
const isPlausible = (correction: Correction, context: CauseContext): boolean => {
  const { trace, matched } = context;
  const { kind, at } = correction.edit;
  if (!hasWrongField(at, context) && !hasWrongField(matched, context)) return true;
  const isConfirmed = countConfirmingEvents(correction, context) > 0;
  if (kind === "drop") return isDuplicate(trace, at) || (isConfirmed && !hasWrongField(at, context));
  return kind !== "action" || isConfirmed || eventAt(trace, at).event.state !== undefined;
};

const hasWrongField = (index: number, context: CauseContext): boolean =>
  context.fieldCauses.some(
    ({ cause, rank }) => cause.event === seqAt(context, index) && RANKS[rank] !== "implausibleValue",
  );

/** Returns whether an edit applies to whole logged events, rather than to one step of a composed event. */
const editsWholeEvents = (edit: Edit, trace: Segment): boolean => {
  const { events } = trace;
  if (edit.kind === "value") return true;
  const position = edit.kind === "move" ? edit.to : edit.at;
  if ((edit.kind === "move" || edit.kind === "insert") && events[position - 1]?.hasNextStep === true)
    return false;
  const { part, hasNextStep, line, file, checkedEvent } = eventAt(trace, edit.at);
  // A state check takes no step, so dropping it only ignores a wrong value.
  if (edit.kind === "drop" && checkedEvent !== undefined) return false;
  // A state check must stay with the action of its event.
  if (edit.kind === "move" && part === undefined)
    return hasNextStep !== true && events[edit.at - 1]?.hasNextStep !== true;
  // The silent rules of an event need the pseudo-step that precedes them.
  if (edit.kind !== "insert" && events[edit.at + 1]?.silentRules !== undefined) return false;
  if (edit.kind === "insert" || part === undefined) return true;
  const siblingSteps = events.filter(
    (event, index) => event.line === line && event.file === file && index !== edit.at,
  );
  return (
    hasNextStep !== true &&
    siblingSteps.every(({ optional }) => optional !== undefined && edit.kind !== "move")
  );
};

/**
 * Compares causes by rank. Ties are broken by text, because TLC's set enumeration order depends on the other
 * traces in the TLC run.
 */
const compareByRank = (left: RankedCause, right: RankedCause): number =>
  left.rank - right.rank || left.distance - right.distance || (left.cause.text < right.cause.text ? -1 : 1);

/**
 * Orders the best cause of each kind first, then the second best of each, and so on. Otherwise one kind could
 * fill the list when little is logged.
 */
const interleaveKinds = (causes: readonly RankedCause[]): readonly RankedCause[] => {
  const kinds = groupItems(causes, ({ cause }) => cause.kind);
  const rounds = new Map(kinds.flatMap((group) => group.map((cause, round) => [cause, round] as const)));
  return causes.toSorted((left, right) => (rounds.get(left) ?? 0) - (rounds.get(right) ?? 0));
};

interface CauseContext extends Pick<SegmentResult, "trace" | "matched"> {
  readonly spec: DeclaredSpec;
  /** Whether some action has too many possible arguments to try them. */
  readonly hasUntriedArguments: boolean | undefined;
  /** The causes that blame a single field of an event. They are found first. */
  readonly fieldCauses: readonly RankedCause[];
}

type DescribeCorrections = (corrections: EventCorrections, context: CauseContext) => readonly RankedCause[];

interface RankedCause {
  readonly cause: LikelyCause;
  readonly rank: number;
  readonly distance: number;
}

/** The categories of causes, most likely first. */
const RANKS = [
  "duplicate",
  "swap",
  "move",
  "value",
  "argument",
  "action",
  "missing",
  "extra",
  "implausibleValue",
] as const;

/** Returns the number of events after the unmatched event that match with a correction. */
const countConfirmingEvents = ({ reachedIndex }: Correction, { trace, matched }: CauseContext): number =>
  Math.max(0, countCompleteEvents(trace.events.slice(matched, reachedIndex)) - 1);

const createCause = (
  correction: Correction,
  context: CauseContext,
  rank: (typeof RANKS)[number],
  { text, ...causeFields }: Omit<LikelyCause, "event" | "line" | "file" | "rest" | "whole">,
): RankedCause => {
  const { edit, reachedIndex } = correction;
  const { trace, matched } = context;
  const { event, line, file } = eventAt(trace, edit.at);
  const cause = {
    ...causeFields,
    event: event.seq,
    line,
    ...(file !== undefined && { file }),
    rest: countConfirmingEvents(correction, context),
    // Later segments of a long trace were not tried.
    whole: trace.hasNextSegment !== true && reachedIndex >= trace.events.length,
    text,
  };
  return { cause, rank: RANKS.indexOf(rank), distance: Math.abs(matched - edit.at) };
};

const eventAt = ({ events }: Segment, index: number): ExpandedStep => {
  const event = events[index];
  if (event === undefined) throw new Error("the edit refers to an event outside the trace");
  return event;
};

/** Returns the sequence number of the event at an index. */
const seqAt = ({ trace }: CauseContext, index: number): number => eventAt(trace, index).event.seq;

const isDuplicate = ({ events }: Segment, index: number): boolean =>
  events[index]?.line !== events[index - 1]?.line && eventKey(events[index]) === eventKey(events[index - 1]);

const describeExtraEvent = (correction: Correction, context: CauseContext): RankedCause => {
  const { trace, hasUntriedArguments } = context;
  const { at } = correction.edit;
  const { seq, args = {} } = eventAt(trace, at).event;
  if (isDuplicate(trace, at)) {
    const text = `event ${seq} is a duplicate of ${formatOtherEvent(eventAt(trace, at - 1))}`;
    return createCause(correction, context, "duplicate", { kind: "extra", text });
  }
  const text =
    hasUntriedArguments === true && Object.keys(args).length > 0
      ? `event ${seq} has a wrong argument, or should not be in the trace`
      : `event ${seq} should not be in the trace`;
  return createCause(correction, context, "extra", { kind: "extra", text });
};

type MoveCorrection = Correction & { readonly edit: Move };

/** Returns the shortest move for each event and direction. */
const findShortestMoves = (corrections: readonly Correction[]): readonly MoveCorrection[] => {
  const moves = corrections.filter(
    (correction): correction is MoveCorrection => correction.edit.kind === "move",
  );
  return groupItems(moves, ({ edit }) => `${edit.at} ${isLate(edit)}`).map((group) =>
    group.reduce((shortest, move) =>
      moveDistance(move.edit) < moveDistance(shortest.edit) ? move : shortest,
    ),
  );
};

/** Returns whether the event was logged too late, so that the correction moves it earlier. */
const isLate = ({ at: index, to }: Move): boolean => to < index;

/** Returns the number of events that the moved event passes. */
const moveDistance = (edit: Move): number => (isLate(edit) ? edit.at - edit.to : edit.to - edit.at - 1);

const describeMove = (correction: MoveCorrection, context: CauseContext): RankedCause => {
  const { edit } = correction;
  return createCause(correction, context, moveDistance(edit) === 1 ? "swap" : "move", {
    kind: isLate(edit) ? "late" : "early",
    events: [seqAt(context, isLate(edit) ? edit.to : edit.to - 1)],
    text: formatMove(edit, (index) => eventAt(context.trace, index)),
  });
};

/** Returns the corrections of one kind, grouped by the event that they change. */
const groupByEvent = (corrections: readonly Correction[], kind: Edit["kind"]) =>
  groupItems(
    corrections.filter(({ edit }) => edit.kind === kind),
    ({ edit }) => edit.at,
  );

/** A non-empty list of corrections of the same event. */
type EventCorrections = readonly [Correction, ...Correction[]];

/** Describes a wrong logged value, using the successor state that differs least from the logged state. */
const describeWrongValue = (corrections: EventCorrections, context: CauseContext): readonly RankedCause[] => {
  const { spec, trace } = context;
  const { event } = eventAt(trace, corrections[0].edit.at);
  const shape = { variables: spec.model.variables.map(({ name }) => name), modelValues: spec.modelValues };
  const [nearest] = corrections
    .flatMap((correction) => {
      const after = correction.recordedValue.kind === "seq" ? correction.recordedValue.elements : [];
      const leaves = stateDifferences(event, { before: [], after }, shape);
      const distance = countDifferences(leaves.map(toDifference));
      return leaves.length === 0 ? [] : [{ correction, leaves, distance, key: JSON.stringify(leaves) }];
    })
    .toSorted(
      (left, right) =>
        left.leaves.length - right.leaves.length ||
        left.distance - right.distance ||
        (left.key < right.key ? -1 : 1),
    );
  if (nearest === undefined) return describeWrongDefinition(corrections, context);
  const { correction, leaves } = nearest;
  // An event without an action matches any step, so a wrong value is plausible only if a single leaf differs.
  const rank = event.action !== undefined || leaves.length === 1 ? "value" : "implausibleValue";
  const text = `event ${event.seq} has a wrong value: ${formatDifferences(leaves.map(toDifference))}`;
  return [createCause(correction, context, rank, { kind: "value", leaves, text })];
};

/** Describes an event whose variables are all correct, so that the value of a definition that it logs is wrong. */
const describeWrongDefinition: DescribeCorrections = ([first], context) => {
  const { seq, state = {} } = eventAt(context.trace, first.edit.at).event;
  const { variables } = context.spec.model;
  const names = Object.keys(state).filter((name) => !variables.some((variable) => variable.name === name));
  if (names.length === 0) return [];
  const text = `event ${seq} has a wrong value of ${names.join(" or ")}`;
  return [createCause(first, context, "value", { kind: "value", text })];
};

const describeWrongPredicate: DescribeCorrections = ([first], context) => {
  const { seq, where = {} } = eventAt(context.trace, first.edit.at).event;
  const predicates = Object.entries(where).map(([action, args]) => ({ action, args }));
  const text = `event ${seq} has a wrong \`where\` predicate: ${formatAlternatives(predicates, context.spec.modelValues)}`;
  return [createCause(first, context, "value", { kind: "value", text })];
};

const describeWrongStep = (corrections: EventCorrections, context: CauseContext): readonly RankedCause[] => {
  const [first] = corrections;
  const { event, checkedEvent } = eventAt(context.trace, first.edit.at);
  const steps = collectSteps(corrections, context)
    .map(({ step }) => step)
    .filter(
      ({ action, args }) => action !== event.action || !argumentsMatch(args, event.args ?? {}, context.spec),
    );
  if (checkedEvent !== undefined || steps.length === 0) return [];
  const kind = first.edit.kind === "argument" ? "argument" : "action";
  const { fields, alternativesText } = describeAlternatives(steps, context);
  const problem = kind === "argument" ? "the wrong arguments" : "the wrong action";
  const wrongChoices = findWrongChoices(event, steps, context);
  const text =
    wrongChoices.length > 0
      ? `event ${event.seq} has a wrong value of ${wrongChoices.join(" or ")}`
      : hasWrongField(first.edit.at, context)
        ? `event ${event.seq} could also be another action: ${alternativesText}`
        : `event ${event.seq} has ${problem}: it should be ${alternativesText}`;
  return [createCause(first, context, kind, { kind, ...fields, text })];
};

/** Steps do not report the choices inside their actions. Returns the logged ones, if a step has all other arguments. */
const findWrongChoices = (
  { action, args = {} }: TraceEvent,
  steps: readonly EnabledAction[],
  { spec }: CauseContext,
): readonly string[] => {
  const [choices = []] = steps.flatMap((step) => {
    const reported = Object.fromEntries(Object.entries(args).filter(([name]) => name in step.args));
    return step.action === action && argumentsMatch(step.args, reported, spec)
      ? [Object.keys(args).filter((name) => !(name in reported))]
      : [];
  });
  return choices;
};

/** Returns the alternative steps both as fields of a possible cause and as text. */
const describeAlternatives = (steps: readonly EnabledAction[], { spec }: CauseContext) => {
  const listedSteps = steps.slice(0, 1 + MAX_ALTERNATIVES);
  const fields = { ...listedSteps[0], others: listedSteps.length > 1 ? listedSteps.slice(1) : undefined };
  return { fields, alternativesText: formatAlternatives(listedSteps, spec.modelValues) };
};

/**
 * Describes missing events. Each candidate step is reported at the position closest to the divergence, and
 * steps with the same position are grouped.
 */
const describeMissingEvents = (
  corrections: readonly Correction[],
  context: CauseContext,
): readonly RankedCause[] => {
  const insertions = corrections
    .filter(({ edit }) => edit.kind === "insert")
    .toSorted((left, right) => right.edit.at - left.edit.at);
  return groupItems(collectSteps(insertions, context), ({ correction }) => correction.edit.at).map(
    (group) => {
      const [{ correction, positions }] = group;
      // Another position is listed only if every step of the group can be inserted there.
      const otherPositions = positions
        .slice(1)
        .filter((position) => group.every((entry) => entry.positions.includes(position)));
      const events = otherPositions.map((position) => seqAt(context, position));
      const steps = group.map(({ step }) => step);
      const { fields, alternativesText } = describeAlternatives(steps, context);
      const next = eventAt(context.trace, correction.edit.at);
      const others = otherPositions.map((position) => eventAt(context.trace, position));
      const text = `an event is missing before event ${next.event.seq}${formatOtherPositions(others)}: ${alternativesText}`;
      const cause = { ...fields, events: events.length === 0 ? undefined : events, text };
      return createCause(correction, context, "missing", { kind: "missing", ...cause });
    },
  );
};

/**
 * Returns the distinct steps that the corrections found, in a deterministic order. `positions` holds the
 * event indexes at which a step was found, and `correction` is the correction at the first of them.
 */
const collectSteps = (corrections: readonly Correction[], { spec }: CauseContext) => {
  const occurrences = labelledOccurrences(spec);
  const steps = corrections.flatMap((correction) => {
    const step = parseStep(correction.recordedValue, occurrences);
    return step === null ? [] : { step, correction, key: stepKey(step) };
  });
  return groupItems(steps, ({ key }) => key)
    .toSorted(([left], [right]) => (left.key < right.key ? -1 : 1))
    .map((group) => ({
      ...group[0],
      positions: [...new Set(group.map(({ correction }) => correction.edit.at))],
    }));
};

/** Returns a key that is equal for equal steps. */
const stepKey = ({ action, args }: EnabledAction): string =>
  `${action}(${Object.entries(args)
    .map(([name, value]) => `${name}=${canonicalText(fromItf(value, new Set()))}`)
    .join()})`;
