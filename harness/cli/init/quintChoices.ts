import path from "node:path";
import type { Result } from "../../../traces/problem.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { buildGraph } from "../../replay/graph/graph.ts";
import { atEdge, edgesFrom, isExplored, type StateGraph } from "../../replay/graph/stateGraph.ts";
import { toDisplayed } from "../../report/display.ts";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import { loadSpec, type LoadedSpec } from "../../spec/load/loadSpec.ts";
import { checkModels } from "../../spec/model/checkModels.ts";
import { pluralize } from "../../common/text.ts";
import { createGraphRequest, type Session } from "../session/session.ts";

// Chooses what a cfg would say about a Quint spec: the main module, a bound, and the invariants.

/** Loads a spec. If the default main module of a Quint spec cannot run and exactly one module can, uses that one. */
export const openWithMainModule = async (files: SpecFiles, session: Session): Promise<Result<LoadedSpec>> => {
  const spec = await loadSpec({ ...files, ...session });
  if (spec.ok || !isQuintFile(files.specFile) || files.quint?.main !== undefined) return spec;
  const [main, ...others] = spec.problems.find(({ code }) => code.startsWith("SPC09"))?.about ?? [];
  return main === undefined || others.length > 0
    ? spec
    : loadSpec({ ...files, quint: { main, ...files.quint }, ...session });
};

export interface QuintChoices {
  /** Set if the spec has too many states to model-check them all. */
  readonly maxSteps?: number | undefined;
  /** The `val`s that hold in every state, if neither the spec nor the command line names invariants. */
  readonly invariants?: readonly string[] | undefined;
}

const TIMEOUT_SECONDS = 30;

/** `maxStates` is the size up to which a model counts as small. */
export const chooseQuintModel = async (
  spec: LoadedSpec,
  files: SpecFiles,
  maxStates: number,
  givenSession: Session,
): Promise<QuintChoices> => {
  const session = { ...givenSession, timeoutSeconds: TIMEOUT_SECONDS };
  const built = await buildGraph(spec, session, createGraphRequest(spec, givenSession, { maxStates }));
  const { problems } = built.ok ? built.value : built;
  // Specs that are written for Quint's simulator are often unbounded, and model checking them would never end.
  if (problems.some(({ code }) => code.startsWith("INC")))
    return { maxSteps: built.ok ? Math.max(1, countExploredSteps(built.value.graph)) : 1 };
  if (problems.length > 0 || spec.cfg.invariants.length > 0 || spec.quint?.invariants !== undefined)
    return {};
  const candidates = spec.modules.quint?.uncheckedVals ?? [];
  return { invariants: await findInvariants(candidates, { ...files, quint: spec.quint }, session) };
};

/** The default of `quint run --max-steps`. */
const QUINT_MAX_STEPS = 20;

/** Returns the number of steps within which a truncated graph has all states, up to Quint's default. */
const countExploredSteps = (graph: StateGraph): number => {
  let states = new Set(graph.initial);
  for (let steps = 0; steps < QUINT_MAX_STEPS; steps += 1) {
    if (![...states].every((state) => isExplored(graph, state))) return steps;
    const edges = [...states].flatMap((state) => [...edgesFrom(graph, state)]);
    states = new Set(edges.map((edge) => atEdge(graph.to, edge)));
  }
  return QUINT_MAX_STEPS;
};

/** Each attempt compiles the spec and runs TLC, which stops at the first violation. */
const MAX_ATTEMPTS = 4;

/**
 * Returns the candidates that hold in every state, or undefined if it finds none. The others are often witnesses, which
 * are meant to be violated. A bounded search cannot tell the two apart, so the model must be finite.
 */
const findInvariants = async (
  candidates: readonly string[],
  files: SpecFiles,
  session: Session,
): Promise<readonly string[] | undefined> => {
  let invariants = candidates;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS && invariants.length > 0; attempt += 1) {
    const request = { ...files, name: String(attempt), quint: { ...files.quint, invariants } };
    const runDir = path.join(session.runDir, "invariants");
    const { verdict, violated } = toDisplayed(await checkModels([request], { ...session, runDir }));
    if (verdict === "conforms") return invariants;
    // A report may qualify a name from an instance differently.
    const others = invariants.filter((name) => name.split("::").at(-1) !== violated?.split("::").at(-1));
    if (others.length === invariants.length) break;
    invariants = others;
  }
  return undefined;
};

/** Returns the lines of advice that explain the choices. */
export const describeQuintChoices = (
  { modules }: LoadedSpec,
  { maxSteps, invariants = [] }: QuintChoices,
): readonly string[] => {
  const unchecked = (modules.quint?.uncheckedVals ?? []).filter((name) => !invariants.includes(name));
  return [
    ...(maxSteps === undefined
      ? []
      : [
          `  The spec has too many states to explore them all, so model checking stops after ${pluralize(maxSteps, "step")} (maxSteps).`,
          "    For model-based testing, use `replay --simulate 100`, or add a small instance (docs/quint.md).",
        ]),
    ...(invariants.length === 0
      ? []
      : [
          `  These vals hold in every state, so the config file lists them as invariants: ${invariants.join(", ")}`,
        ]),
    ...(unchecked.length === 0
      ? []
      : [
          `  These Boolean vals are not checked: ${unchecked.join(", ")}`,
          "    If one must hold in every state, add it to quint.invariants in the config file.",
        ]),
  ];
};
