import {
  allSteps,
  edgesFrom,
  atEdge,
  type GraphLabel,
  type StateGraph,
  isExplored,
  labelOf,
  stepOf,
  withoutChosenArgs,
} from "./graph/stateGraph.ts";
import { groupItems, memoizeByIdentity } from "../common/collections.ts";
import { failure, success, type Result } from "../../traces/problem.ts";
import { pathOfTrail, stepsAlong, type FailedPath, type TestPath, type Trail } from "./testPath.ts";
import type { CounterexampleStep } from "../spec/model/modelReport.ts";
import { canonicalText, type TlaValue } from "../spec/values/value.ts";
import { blamedAction } from "./performedStep.ts";
import type { DifferenceReason, ReplayFailure, ReplayResult } from "./replayReport.ts";
import { indexOfOrdinal } from "../migrations/pathOrdinals.ts";

/** Builds the report entry for a failure. `shortest` is null if no path was confirmed to reproduce it. */
export const describeFailure = (
  original: FailedPath,
  shortest: FailedPath | null,
): Omit<ReplayFailure, "seed" | "command"> => {
  const { graph, path, reasons } = shortest ?? original;
  const originalLabels = labelsAlong(original.graph, original.path);
  const labels = labelsAlong(graph, path);
  const initialIndex = graph.initial.indexOf(path.start);
  const counterexample = statesAlong(graph, path);
  const location = graph.locate?.(blamedAction({ why: reasons, shortest: null, path: labels }));
  return {
    path: originalLabels,
    ...(initialIndex > 0 && { initial: initialIndex + 1 }),
    step: originalLabels.length,
    why: reasons,
    ...(location && { location }),
    shortest: shortest && labels,
    counterexample,
    count: 1,
    examples: [labels],
  };
};

/** Marks a negative test that passed, and after which the path continues. */
export const DISABLED_MARK = " [disabled]";

/** Returns the label text of each step of a path. */
export const labelsAlong = (graph: StateGraph, path: TestPath): readonly string[] =>
  stepsAlong(graph, path).map((step) =>
    step.edge === null
      ? labelOf(graph, step.label).text + (step.isLast ? "" : DISABLED_MARK)
      : stepOf(graph, step.edge).text,
  );

export const STEP_SEPARATOR = " > ";

/**
 * Formats a path in the syntax that `--path` accepts, as in `Inc(by = 1) > Take#2 > Reset`. `#2` selects the
 * second edge with that label from the same state, and a leading `init 2` selects the second initial state.
 */
export const pathText = (graph: StateGraph, path: TestPath): string => {
  const initialIndex = graph.initial.indexOf(path.start);
  const steps = stepsAlong(graph, path).map((step) =>
    step.edge === null
      ? spellStep(graph, labelOf(graph, step.label).text) + (step.isLast ? "" : DISABLED_MARK)
      : edgeText(graph, step.edge),
  );
  const parts = [...(initialIndex > 0 || steps.length === 0 ? [`init ${initialIndex + 1}`] : []), ...steps];
  return parts.join(STEP_SEPARATOR);
};

const edgeText = (graph: StateGraph, edge: number): string => {
  const { text } = stepOf(graph, edge);
  const candidates = edgesWithText(graph, atEdge(graph.from, edge), text);
  return spellStep(graph, text) + (candidates.length > 1 ? `#${candidates.indexOf(edge) + 1}` : "");
};

/** Returns a step as the author of the spec writes it. */
export const spellStep = (graph: StateGraph, text: string): string => authoredSteps(graph).get(text) ?? text;

/** Maps the steps of a translated spec to the author's notation. A step is omitted if that would be ambiguous. */
const authoredSteps = memoizeByIdentity((graph: StateGraph): ReadonlyMap<string, string> => {
  const { printer } = graph;
  if (printer === undefined) return new Map();
  const texts = new Set(allSteps(graph).map(({ text }) => text));
  const pairs = [...texts].map((text) => [text, printer.sentence(text)] as const);
  return new Map(
    groupItems(pairs, ([, spelling]) => spelling).flatMap(([pair, ...others]) =>
      others.length > 0 || texts.has(pair[1]) ? [] : [pair],
    ),
  );
});

/** Returns the outgoing edges of a state whose step or label has the given text. */
const edgesWithText = (graph: StateGraph, state: number, text: string): readonly number[] =>
  [...edgesFrom(graph, state)].filter((edge) =>
    [stepOf(graph, edge), labelOf(graph, atEdge(graph.label, edge))].some((step) => step.text === text),
  );

/**
 * Parses the output of `pathText`, or of the clients, which write `initial state 2`. Problems: USE042, which lists
 * the steps that are enabled instead.
 */
export const parsePath = (graph: StateGraph, text: string): Result<TestPath> => {
  const start = readStart(graph, text);
  return start.ok ? parseSteps(graph, start.value.state, start.value.steps) : start;
};

/** Returns the initial state of a path, and the text of its steps. */
export const readStart = (
  graph: StateGraph,
  text: string,
): Result<{ readonly state: number; readonly steps: string }> => {
  const [initPrefix, number] = /^init(?:ial state)? (\d+)(?: > |$)/.exec(text.trim()) ?? [];
  const start = graph.initial[Number(number ?? "1") - 1];
  if (start === undefined)
    return invalidPath(
      `there is no initial state ${number ?? "1"}`,
      `The number of initial states is ${graph.initial.length}.`,
    );
  return success({ state: start, steps: text.trim().slice(initPrefix?.length ?? 0) });
};

/** Maps each accepted spelling of a step to its canonical text. */
export const stepSpellings = memoizeByIdentity((graph: StateGraph): ReadonlyMap<string, string> => {
  const exact = [
    ...[...authoredSteps(graph)].map(([text, spelling]) => [spelling, text] as const),
    ...allSteps(graph).map(({ text }) => [text, text] as const),
  ];
  return new Map([...exact.map(([spelling, text]) => [normalizeLabel(spelling), text] as const), ...exact]);
});

const parseSteps = (graph: StateGraph, start: number, text: string): Result<TestPath> => {
  const texts = allSteps(graph).map((step) => step.text);
  let trail: Trail = start;
  let position = 1;
  let state = start;
  let rest = text;
  const invalidStep = (description: string, repair = formatEnabledSteps(graph, state)) =>
    invalidPath(`step ${position} ${description}`, repair);
  for (; rest !== ""; position += 1) {
    if (!isExplored(graph, state))
      return invalidStep(
        "starts in an unexplored state, because the graph is incomplete",
        "Raise --max-states or --max-depth.",
      );
    const parsed = readStep(graph, state, rest);
    if (parsed === null) return invalidStep(`is not a step of the model: ${rest.slice(0, 80)}`);
    const { step, ordinal, isMarked, remaining, candidates, edge } = parsed;
    const label = texts.indexOf(step);
    if (isMarked && candidates.length > 0)
      return invalidStep(`is not disabled at that point: ${rest.slice(0, 80)}`);
    const mayBeDisabled = (isMarked || remaining === "") && ordinal === 1 && label >= 0;
    // A step that is enabled here is never treated as a disabled step, even if its `#` number is out of
    // range.
    if (edge === undefined && (!mayBeDisabled || candidates.length > 0))
      return invalidStep(`is not enabled at that point: ${rest.slice(0, 80)}`);
    if (edge === undefined && mayLeaveConstraint(graph, state, label))
      return invalidStep(
        `leaves the bounds of the model, so it cannot be tested: ${rest.slice(0, 80)}`,
        "Raise the bounds in the CONSTRAINT, or end the path before this step.",
      );
    if (edge === undefined && remaining === "")
      return success({ ...pathOfTrail(trail), disabledStep: label });
    trail = edge === undefined ? { previous: trail, rejected: label } : { previous: trail, edge };
    [state, rest] = [edge === undefined ? state : atEdge(graph.to, edge), remaining];
  }
  return success({ ...pathOfTrail(trail), disabledStep: null });
};

/** Such a step has no edge, but is not disabled. The graph lacks its state-dependent arguments. */
const mayLeaveConstraint = (graph: StateGraph, state: number, step: number): boolean =>
  graph.cutLabels(state).some((cut) => {
    const { text, chosen } = labelOf(graph, cut);
    return (
      cut === step ||
      (chosen !== undefined && withoutChosenArgs({ ...labelOf(graph, step), chosen }).text === text)
    );
  });

/** Reads the first of some steps, and finds its edges in a state. Returns null if the graph has no such label. */
export const readStep = (graph: StateGraph, state: number, text: string) => {
  const label = readLabel(stepSpellings(graph), text);
  if (label === null) return null;
  const candidates = edgesWithText(graph, state, label.step);
  return { ...label, candidates, edge: candidates[indexOfOrdinal(label.ordinal, candidates.length)] };
};

/**
 * Returns whether the first of some steps may be a negative test that a part of the graph lacks. Such a part has all
 * labels, but a step with state-dependent arguments only if it is enabled there.
 */
export const mayNameUnknownStep = (
  graph: StateGraph,
  text: string,
  parsed: ReturnType<typeof readStep>,
): boolean => {
  if (parsed === null) {
    const [first = "", ...others] = text.replaceAll(/"(?:[^"\\]|\\.)*"/g, "").split(STEP_SEPARATOR);
    const isNamed = (label: string): boolean => first.startsWith(`${label.replace(/\(.*/s, "")}(`);
    return (
      (others.length === 0 || first.endsWith(DISABLED_MARK)) &&
      graph.labels.some((label) => label.chosen && [label.text, spellStep(graph, label.text)].some(isNamed))
    );
  }
  const { step, name, isMarked, remaining } = parsed;
  if ((!isMarked && remaining !== "") || [step, spellStep(graph, step)].includes(name)) return false;
  // `normalizeLabel` also sorts within arguments, so the text may be the exact spelling of another step.
  const { args } = graph.chosenSteps?.steps.find((chosen) => chosen.text === step) ?? {};
  return args !== undefined && name.split(", ").length > Object.keys(args).length;
};

/**
 * Normalizes a label, since tests in other languages print `Put(on = true, item = a)` for
 * `Put(item = "a", on = TRUE)`.
 */
export const normalizeLabel = (text: string): string => {
  const [, action = text, args = ""] = /^([^(]*)\((.*)\)$/s.exec(text) ?? [];
  return `${action}(${args
    .replaceAll('"', "")
    .replaceAll(/\b(?:TRUE|FALSE)\b/g, (word) => word.toLowerCase())
    .split(", ")
    .toSorted()
    .join(", ")})`;
};

/**
 * Reads the first step of a path. A label's strings may contain any characters, so labels are looked up
 * rather than parsed.
 */
const readLabel = (byText: ReadonlyMap<string, string>, text: string) => {
  for (let from = 0; from <= text.length;) {
    const next = text.indexOf(STEP_SEPARATOR, from);
    const end = next < 0 ? text.length : next;
    const isMarked = text.endsWith(DISABLED_MARK, end);
    const unmarked = text.slice(0, isMarked ? end - DISABLED_MARK.length : end);
    const [, name = "", ordinal] = /^(.*?)(?:#(\d+))?$/s.exec(unmarked) ?? [];
    const step = byText.get(name) ?? byText.get(normalizeLabel(name));
    const remaining = text.slice(end + STEP_SEPARATOR.length);
    if (step !== undefined) return { step, name, ordinal: Number(ordinal ?? "1"), isMarked, remaining };
    from = end + 1;
  }
  return null;
};

const formatEnabledSteps = (graph: StateGraph, state: number): string => {
  const texts = new Set(
    [...edgesFrom(graph, state)].map((edge) => spellStep(graph, stepOf(graph, edge).text)),
  );
  return texts.size === 0 ? "No step is enabled in that state." : `Enabled steps: ${[...texts].join(", ")}.`;
};

export const invalidPath = (message: string, repair: string): Result<never> =>
  failure({ code: "USE042", message: `--path: ${message}`, repair });

/** Returns the spec's states along a path as a counterexample. A disabled last step has an empty state. */
export const statesAlong = (graph: StateGraph, path: TestPath): readonly CounterexampleStep[] => {
  const stateText = (state: number) => formatValues(graph.stateOf(state));
  const formatStep = ({ action, args }: GraphLabel) => ({ action, args: formatValues(Object.entries(args)) });
  return [
    { action: "initial state", state: stateText(path.start) },
    ...stepsAlong(graph, path).map((step) =>
      step.edge === null
        ? { ...formatStep(labelOf(graph, step.label)), state: step.isLast ? {} : stateText(step.state) }
        : { ...formatStep(stepOf(graph, step.edge)), state: stateText(atEdge(graph.to, step.edge)) },
    ),
  ];
};

export const formatValues = (
  values: Iterable<readonly [string, TlaValue]>,
): Readonly<Record<string, string>> =>
  Object.fromEntries([...values].map(([name, value]) => [name, canonicalText(value)]));

/**
 * A leaf of a state, with its values in TLA+ syntax. A value is null if the leaf or the state does not exist.
 */
export interface PathLeaf {
  readonly path: string;
  readonly model: string | null;
  readonly implementation: string | null;
}

/** A state on a path and the step that led there; the first is the initial state. */
export interface PathStep {
  /** The step, such as `Inc(by = 1)`, or null for the initial state. */
  readonly label: string | null;
  readonly outcome: "same" | "excused" | "unobserved" | "different" | "allowed";
  readonly why: readonly DifferenceReason[];
  /** The deviation that excuses the difference, or the reason why a disabled step is exempt. */
  readonly excuse: string | null;
  /** The leaves of the compared variables. */
  readonly leaves: readonly PathLeaf[];
}

/** The JSON document of `tla-conformance replay --path`. */
export interface PathReport extends ReplayResult {
  /** The path in the syntax that `--path` accepts. */
  readonly path: string;
  readonly steps: readonly PathStep[];
  /** The implementation's step and state at the first difference, if it took a step with a single outcome. */
  readonly performedStep?: CounterexampleStep | undefined;
  /** The number of steps that could not be run after a difference. */
  readonly left: number;
}
