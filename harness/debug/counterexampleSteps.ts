import path from "node:path";
import type { Trace } from "../../traces/trace.ts";
import type { CounterexampleStep, ModelFigures } from "../spec/model/modelReport.ts";
import { behaviourOf, type Behaviour } from "../report/behaviour/behaviour.ts";
import { loadSpec, type LoadedSpec } from "../spec/loadSpec.ts";
import { fromItf, canonicalText, stateText } from "../spec/value.ts";
import type { TlcSession } from "../tlc/job.ts";
import { createRoute } from "./route.ts";
import { stateOf, type Asked } from "./state.ts";
import { walk, type Arrival } from "./walk.ts";

/** Longer counterexamples take too long, and nobody reads their arguments. */
const MOST_STEPS = 200;

/**
 * Names the arguments of the steps of a counterexample, which TLC leaves out: `Wait(c = c2)`. It takes one more run of
 * TLC, which follows the states. Unchanged where that does not tell.
 */
export const withArguments = async (
  model: ModelFigures,
  libraries: readonly string[],
  session: TlcSession,
): Promise<ModelFigures> => {
  const { counterexample, spec: specFile, cfg: cfgFile, name } = model;
  if (counterexample.length < 2 || counterexample.length > MOST_STEPS) return model;
  const runDir = path.join(session.runDir, name, "steps");
  const loaded = await loadSpec({ ...session, specFile, cfgFile, libraries, runDir });
  if (!loaded.ok) return model;
  // The last state violates one of them: it would be no state of a trace.
  const cfg = { ...loaded.value.cfg, invariants: [], properties: [] };
  const spec = { ...loaded.value, cfg };
  const { header, events } = behaviourOf(counterexample, spec.model.rootModule, "");
  const names = new Set(spec.shape.occurrences.map((occurrence) => occurrence.name));
  const known = events.map(({ line, event: { action = "", ...event } }) => ({
    line,
    event: names.has(action) ? { ...event, action } : event,
  }));
  const route = routeOf({ file: specFile, header, events: known }, spec, { ...session, runDir });
  const way = await route.wayTo(events.length);
  if (way === null) return model;
  // No step leads to the first state, although an action could: it is an initial one.
  const steps = counterexample.map((step, index) =>
    index === 0 ? step : { ...step, ...stepOf(way[index + 1], spec) },
  );
  return { ...model, counterexample: steps };
};

/** The state of the spec after each event of a trace, and the steps between them; null where TLC does not tell. */
export const specStates = async (
  trace: Trace,
  { spec, session, matched }: Pick<Asked, "spec" | "session"> & { readonly matched: number },
): Promise<Behaviour | null> => {
  if (matched < 1 || matched > LONGEST) return null;
  const runDir = path.join(session.runDir, "states");
  const way = await routeOf(trace, spec, { ...session, runDir }).wayTo(matched);
  if (way === null) return null;
  // An event may only say what the state is, as the first one often does.
  const moves = way.filter(
    ({ state, steps }, index) =>
      steps.length > 0 || stateText(state) !== stateText(way[index - 1]?.state ?? []),
  );
  const steps = moves.map((arrival, index) => ({
    ...(index === 0 ? { action: "initial state" } : (stepOf(arrival, spec) ?? { action: "a step" })),
    state: stateOf(arrival.state, spec),
  }));
  return behaviourOf(steps, spec.model.rootModule, trace.header.purpose ?? "");
};

const routeOf = (trace: Trace, spec: LoadedSpec, session: TlcSession) =>
  createRoute(trace, spec, (segment, first) => walk(segment, spec, { ...session, first }));

/** Each 25 events need a run of TLC. */
const LONGEST = 1000;

/** The last step that led to a state, with its arguments. Nothing for one that changes nothing. */
const stepOf = (
  arrival: Arrival | undefined,
  { modelValues }: LoadedSpec,
): Pick<CounterexampleStep, "action" | "args"> | null => {
  const step = arrival?.steps.at(-1);
  if (step === undefined) return null;
  const args = Object.entries(step.args).map(
    ([parameter, value]) => [parameter, canonicalText(fromItf(value, modelValues))] as const,
  );
  return { action: step.action, args: Object.fromEntries(args) };
};
