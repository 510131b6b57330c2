import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import {
  containsUnlistedSet,
  createLoggedValueReader,
  itemAt,
  type EncodedValue,
} from "../../evaluator/values.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { tryOrNull } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { toItf } from "../../spec/values/value.ts";
import { expandTrace, isInitialStep, type ExpandedStep } from "../convert/composition.ts";
import { mapKeepingDigits } from "../convert/values/mapValues.ts";
import { quotableModules } from "../explain/whyNot.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";
import type { State } from "../search/states.ts";
import { parseStep } from "../search/stepLabels.ts";
import { withTraceEvaluator } from "../search/traceEvaluator.ts";
import {
  hasUnlistedStates,
  toCandidate,
  type Candidate,
  type DivergingTrace,
  type ShrinkSession,
} from "./candidates.ts";
import { focusOnEntry, focusOnReason, moveEvent, type NamedValues } from "./lastEvent.ts";

/** The timeout for the search. A longer search would cost more than it could save. */
const SEARCH_TIMEOUT_SECONDS = 30;

/** The number of states and evaluations that each half of the search may keep, in total and for each MiB of TLC's heap. */
const BUDGET = 60_000;
const BUDGET_PER_MIB = 500;

/** A part from ShortestPath.java. Labels and the variables of states are indexes into `values`. */
interface EncodedPath {
  readonly values: readonly EncodedValue[];
  /** `origin` is the index of a step of the trace, or -1. The state is empty if the label determines it. */
  readonly steps: readonly (readonly [label: number, origin: number, state: readonly number[]])[];
  readonly end: readonly number[];
  /** The state after a step of the last event that violates a property. */
  readonly violating: readonly number[] | null;
}

/** Where a path may end: in any state in which the last event fails alike, or only in those of the trace. */
export type PathGoal = "sameFailure" | "sameState";

export interface ShorterPaths {
  /** For each path, shortest first, the candidates that end with it, best first. */
  readonly paths: readonly (readonly Candidate[])[];
  /** Whether the search has tried every behaviour that is shorter than the trace and than these paths. */
  readonly isExhausted: boolean;
  /** Whether that also covers all initial states, and all states before the last event. */
  readonly isConclusive: boolean;
}

const NOT_SEARCHED: ShorterPaths = { paths: [], isExhausted: false, isConclusive: false };

/**
 * Searches the spec for behaviours that can replace the events before the last one. Their events log actions and
 * arguments, and a state only where those do not determine it.
 */
export const findShorterPaths = async (
  original: DivergingTrace,
  goal: PathGoal,
  spec: DeclaredSpec,
  session: ShrinkSession,
): Promise<ShorterPaths> => {
  const question = createQuestion(original, goal, spec);
  if (question === null) return NOT_SEARCHED;
  const { parts, isExhausted, hasAllStarts } = await requestPaths(question, spec, session);
  const { divergence } = original;
  const hasAllTargets =
    divergence.frontierStates === question.targets.length && !hasUnlistedStates(divergence);
  return {
    paths: parts.toReversed().map((part) => readPath(part, question, spec)),
    isExhausted,
    isConclusive: isExhausted && hasAllStarts && hasAllTargets,
  };
};

interface Question extends Candidate {
  /** The steps of the events that log the initial state, which every candidate keeps, and of the other earlier events. */
  readonly initialSteps: readonly ExpandedStep[];
  readonly steps: readonly ExpandedStep[];
  /** The states before the last event. */
  readonly targets: readonly State[];
  /** The last event with the variable that fails, with only its entry that fails, and the step of the latter. */
  readonly focus: Readonly<Record<"variable" | "entry", TraceEvent> & { step: ExpandedStep }> | null;
}

const createQuestion = (
  { trace, divergence }: DivergingTrace,
  goal: PathGoal,
  spec: DeclaredSpec,
): Question | null => {
  // The frontier has the logged values, which may differ from those that the spec sees.
  const mapped = mapKeepingDigits(trace, spec, "shrink");
  const targets = divergence.frontier
    .map((texts) => parseState(texts, spec))
    .filter((state) => state !== null);
  // The search starts in Init.
  if (!mapped.ok || trace.leadIn !== undefined || targets.length === 0) return null;
  const { events: earlier } = expandTrace(
    { ...mapped.value, events: mapped.value.events.slice(0, -1) },
    spec,
  );
  const count = earlier.findLastIndex((step) => isInitialStep(step, spec)) + 1;
  return {
    ...toCandidate({ trace }),
    initialSteps: earlier.slice(0, count),
    steps: earlier.slice(count),
    targets,
    focus: goal === "sameFailure" ? createFocus({ trace: mapped.value, divergence }, spec) : null,
  };
};

const createFocus = ({ trace, divergence }: DivergingTrace, spec: DeclaredSpec): Question["focus"] => {
  const last = itemAt(trace.events, trace.events.length - 1);
  const variable = focusOnReason(last.event, divergence);
  if (variable === null) return null;
  const entry = focusOnEntry(variable, divergence, spec.modelValues);
  const [step, ...others] = expandTrace({ ...trace, events: [{ ...last, event: entry }] }, spec).events;
  return step && others.length === 0 ? { variable, entry, step } : null;
};

const withoutState = ({ line, event: { seq, action, args } }: ExpandedStep): ExpandedStep => ({
  line,
  event: { seq, action, args },
});

/** After a timeout, the paths that have been found are still returned. */
const requestPaths = (
  { header, events, initialSteps, steps, targets, focus }: Question,
  spec: DeclaredSpec,
  session: ShrinkSession,
) => {
  // An event that has only an action matches every step of that action.
  const actions = [...new Set(leafOccurrences(spec).map(({ name }) => name))];
  const segments = [
    [...initialSteps, ...steps],
    steps.map(withoutState),
    focus ? [withoutState(focus.step), focus.step] : [],
    actions.map((action) => ({ line: 0, event: { seq: 0, action } })),
  ].map((list, index) => ({ file: "", header, events: list, ...(index === 3 && { start: targets }) }));
  const timeoutSeconds = Math.min(SEARCH_TIMEOUT_SECONDS, session.timeoutSeconds ?? Infinity);
  return withTraceEvaluator(segments, spec, { ...session, timeoutSeconds }, async (traceEvaluator) => {
    const { evaluator, tables, batchFields } = traceEvaluator;
    const [logged = [], bare = [], lastEvent = [], actionKinds = []] = tables.kinds;
    session.total.runs += evaluator.runs;
    const parts: EncodedPath[] = [];
    const fields = {
      ...batchFields,
      modules: quotableModules(spec),
      lastEvent,
      targets: itemAt(tables.startStates, 3),
      maxLength: events.length - initialSteps.length - 2,
      budget: Math.min(BUDGET, BUDGET_PER_MIB * session.memoryMiB),
      actions: actionKinds,
      initialEvents: logged.slice(0, initialSteps.length),
      logged: logged.slice(initialSteps.length),
      bare,
    };
    const answer = await evaluator.request<boolean>("shortest", fields, {
      onPart: (part) => parts.push(part as EncodedPath),
    });
    const hasAllStarts = initialSteps.length === 0 && tables.initialValues[0] === tables.initialValues[3];
    return { parts, isExhausted: answer.ok && answer.value, hasAllStarts };
  });
};

/** Returns no candidates if a value cannot be logged. */
const readPath = (path: EncodedPath, question: Question, spec: DeclaredSpec): readonly Candidate[] => {
  const { header, events, initialSteps, steps, targets, focus } = question;
  const valueAt = createLoggedValueReader(path.values);
  if (path.values.some((_, index) => containsUnlistedSet(valueAt(index)))) return [];
  const named = (state: State): NamedValues =>
    new Map(spec.model.variables.map(({ name }, index) => [name, itemAt(state, index)]));
  const logged = (state: readonly number[]) =>
    Object.fromEntries([...named(state.map(valueAt))].map(([name, value]) => [name, toItf(value)]));
  const occurrences = labelledOccurrences(spec);
  const pathEvents = path.steps.map(([label, origin, state]): TraceEvent => {
    const { action, args = {} } = parseStep(label < 0 ? null : valueAt(label), occurrences) ?? {};
    const node = steps[origin]?.event.node;
    return {
      seq: 1,
      ...(node !== undefined && { node }),
      ...(action !== undefined && { action }),
      ...(Object.keys(args).length > 0 && { args }),
      ...(state.length > 0 && { state: logged(state) }),
    };
  });
  const states = { from: named(itemAt(targets, 0)), to: named(path.end.map(valueAt)) };
  const lastEvents = focus
    ? [
        // The logged value itself would be wrong after almost any path, whatever the bug is.
        focus.variable.state ? moveEvent(focus.variable, states, spec.modelValues) : focus.entry,
        ...(path.violating ? [{ ...focus.entry, state: logged(path.violating) }] : []),
      ]
    : events.slice(-1);
  const start = events.slice(0, initialSteps.length);
  return lastEvents.map((last) => ({ header, events: [...start, ...pathEvents, last] }));
};

/** Parses a state of the report. Returns null if a value cannot be parsed. */
const parseState = (texts: Readonly<Record<string, string>>, { model }: LoadedSpec): State | null => {
  const values = model.variables.map(({ name }) => tryOrNull(() => parseTlaValue(texts[name] ?? "")));
  return values.every((value) => value !== null) ? values : null;
};
