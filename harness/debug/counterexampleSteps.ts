import path from "node:path";
import type { Trace } from "../../traces/format/trace.ts";
import type { CounterexampleStep, ModelResult } from "../spec/model/modelReport.ts";
import { toBehaviour, type DisplayedRun } from "../report/behaviour/behaviour.ts";
import { leafOccurrences } from "../spec/actions/actionContext.ts";
import { withActionNames, type ActionNames } from "../spec/actions/actionNames.ts";
import { loadSpec, type LoadedSpec, type SpecSource } from "../spec/load/loadSpec.ts";
import { type DeclaredSpec, withoutDeclarations } from "../spec/load/declarations.ts";
import { fromItf, canonicalText, stateText } from "../spec/values/value.ts";
import type { TlcSession } from "../tlc/job.ts";
import { validatedPartOf } from "../check/assemble/leadIn.ts";
import { findPath, withVocabularyOf, type Match } from "../check/search/matches.ts";
import { formatState } from "./state.ts";
import { segmentOf } from "./traceNavigator.ts";
import type { SpecFiles } from "../spec/load/loadModel.ts";

/**
 * The maximum length of a counterexample to annotate. Longer ones take too long, and their arguments are
 * rarely read.
 */
const MAX_STEPS = 200;

/**
 * Adds the action arguments that TLC omits from a counterexample, as in `Wait(c = c2)`. This takes an extra
 * TLC run, which matches the states as a trace. Returns the model unchanged if the arguments cannot be
 * determined.
 */
export const addActionArguments = async (
  model: ModelResult,
  { libraries, quint, definitions }: Pick<SpecFiles, "libraries" | "quint" | "definitions">,
  session: TlcSession & Pick<SpecSource, "loadModel">,
  actionNames: ActionNames = "inner",
): Promise<ModelResult> => {
  const { counterexample, spec: specFile, cfg: cfgFile, name } = model;
  if (counterexample.length < 2 || counterexample.length > MAX_STEPS) return model;
  const runDir = path.join(session.runDir, name, "steps");
  const loadResult = await loadSpec({ ...session, specFile, cfgFile, quint, libraries, definitions, runDir });
  if (!loadResult.ok) return model;
  // Drop the properties, because the last state violates one of them and would not match.
  const cfg = { ...loadResult.value.cfg, invariants: [], properties: [], specification: null };
  const spec = withoutDeclarations({ ...withActionNames(loadResult.value, actionNames), cfg });
  const { header, events } = toBehaviour(counterexample, spec.model.rootModule, "");
  // TLC has its own labels, such as `Next` for all steps of a conjunction, which would not reveal the action.
  const names = new Set(leafOccurrences(spec).map((occurrence) => occurrence.name));
  const traceEvents = events.map(({ line, event: { action = "", ...event } }) => ({
    line,
    event: names.has(action) ? { ...event, action } : event,
  }));
  const trace = { file: specFile, header, events: traceEvents };
  const transitions = await findPathTo(events.length, trace, spec, { ...session, runDir });
  if (transitions === null) return model;
  // The first state is an initial state, so it gets no step, even if some action could also produce it.
  const steps = counterexample.map((step, index) =>
    index === 0 ? step : { ...step, ...describeLastStep(transitions[index + 1], spec) },
  );
  return { ...model, counterexample: steps };
};

/**
 * Returns the spec's state after each event of a trace and the steps between the states, or null if TLC
 * cannot determine them.
 */
export const computeSpecStates = async (
  trace: Trace,
  {
    spec,
    session,
    matched,
  }: { readonly spec: DeclaredSpec; readonly session: TlcSession; readonly matched: number },
): Promise<DisplayedRun | null> => {
  if (matched < 1 || matched > MAX_EVENTS) return null;
  const runDir = path.join(session.runDir, "states");
  const transitions = await findPathTo(matched, trace, spec, { ...session, runDir });
  if (transitions === null) return null;
  // Skip events that only log the current state, as the first event often does.
  const changingTransitions = transitions.filter(
    ({ state, steps }, index) =>
      steps.length > 0 || stateText(state) !== stateText(transitions[index - 1]?.state ?? []),
  );
  const steps = changingTransitions.map((transition, index) => ({
    ...(index === 0
      ? { action: "initial state" }
      : (describeLastStep(transition, spec) ?? { action: "a step" })),
    state: formatState(transition.state, spec).variables,
  }));
  return toBehaviour(steps, spec.model.rootModule, trace.header.purpose ?? "");
};

const findPathTo = (
  position: number,
  trace: Trace,
  spec: DeclaredSpec,
  session: TlcSession,
): Promise<readonly Match[] | null> => {
  const segment = segmentOf(validatedPartOf(trace, spec), spec, 0, position);
  return findPath(segment, spec, withVocabularyOf([segment], spec, session));
};

/** The maximum number of events, because every state of the result has all variables. */
const MAX_EVENTS = 1000;

/** Returns the last step that led to a state, with its arguments, or null for a stuttering step. */
const describeLastStep = (
  transition: Match | undefined,
  { modelValues }: LoadedSpec,
): Pick<CounterexampleStep, "action" | "args"> | null => {
  const step = transition?.steps.at(-1);
  if (step === undefined) return null;
  const args = Object.entries(step.args).map(
    ([parameter, value]) => [parameter, canonicalText(fromItf(value, modelValues))] as const,
  );
  return { action: step.action, args: Object.fromEntries(args) };
};
