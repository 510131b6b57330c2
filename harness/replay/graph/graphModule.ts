import { stateRestriction } from "../../spec/behaviour.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { conjunction, stateTuple, writeModule, type GeneratedFiles } from "../../spec/writeModule.ts";
import { findImpureCalls } from "../../spec/actionContext.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { globalDefinition } from "../../spec/specModel.ts";
import { instanceText, hasPrintedArgs, type ActionInstance } from "./instances.ts";
import { chosenArgsPrint } from "./chosenSteps.ts";
import { type GraphLabel, atEdge, type StateGraph, stepOf } from "./stateGraph.ts";
import { canonicalText } from "../../spec/value.ts";
import { dotLines, type DotEntry } from "./dump/readDump.ts";

/** The meaning of a disjunct of the generated Next. The disjunct's name is the edge label in TLC's dump. */
export type EdgeMeaning =
  | { readonly kind: "step"; readonly label: GraphLabel }
  /** A self-loop that marks a step that is enabled but violates the model's action constraint. */
  | { readonly kind: "cut"; readonly label: GraphLabel }
  /** A self-loop that marks a state outside the model's state constraint. */
  | { readonly kind: "outsideConstraint" };

export type EdgeMeanings = ReadonlyMap<string, EdgeMeaning>;

/**
 * Writes a module whose Next has one operator per action instance, so that TLC's dump identifies the action
 * and its arguments.
 *
 * The cfg's constraint becomes a guard of every step. The dump then includes the states just outside the
 * constraint, without successors, and the edges to them; TLC's own CONSTRAINT omits both. Without them, a
 * step that merely leaves the constraint would appear to be disabled.
 */
export const writeGraphModule = async (
  spec: LoadedSpec,
  instances: readonly ActionInstance[],
  runDir: string,
): Promise<GeneratedFiles & { readonly meanings: EdgeMeanings }> => {
  const names = createModelValueNames();
  const { stateConstraints, actionConstraints } = splitConstraints(spec);
  const unchanged = `UNCHANGED ${stateTuple(spec)}`;
  const meanings = new Map<string, EdgeMeaning>();
  const { initially, afterStep, ...restriction } = stateRestriction(spec);
  const lines = [
    ...restriction.lines,
    `Conf_Init == ${[spec.behaviour.init, ...initially].join(" /\\ ")}`,
    `Conf_Bound == ${conjunction(stateConstraints)}`,
    `Conf_Inside == ${conjunction(actionConstraints)}`,
  ];
  const define = (name: string, text: string, meaning: EdgeMeaning): void => {
    lines.push(`${name} == ${text}`);
    meanings.set(name, meaning);
  };
  for (const [index, instance] of instances.entries()) {
    const { label } = instance;
    const printConjuncts = hasPrintedArgs(label) ? [chosenArgsPrint(index, instance)] : [];
    const last = actionConstraints.length === 0 ? printConjuncts : ["Conf_Inside", ...printConjuncts];
    // The guard before the call also stops TLC from naming the edge after the operator that is called.
    const step = instanceText(instance, names, {
      beforeAction: ["Conf_Bound"],
      afterAction: [...afterStep, ...last],
    });
    define(`Conf_a${index + 1}`, step, { kind: "step", label });
    if (actionConstraints.length === 0) continue;
    const outside = instanceText(instance, names, {
      beforeAction: ["TRUE"],
      afterAction: [...afterStep, "~ Conf_Inside"],
    });
    const cut = `Conf_Bound /\\ (ENABLED (${outside})) /\\ ${unchanged}`;
    define(`Conf_x${index + 1}`, cut, { kind: "cut", label });
  }
  if (stateConstraints.length > 0)
    define("Conf_beyond", `~ Conf_Bound /\\ ${unchanged}`, { kind: "outsideConstraint" });
  lines.push(meanings.size === 0 ? "Conf_Next == FALSE" : "Conf_Next ==");
  for (const name of meanings.keys()) lines.push(`  \\/ ${name}`);
  return { ...(await writeModule(spec, { runDir, names, lines, name: "Conf_Graph" })), meanings };
};

/**
 * Splits the constraints into state and action constraints. A constraint on the search depth counts as an
 * action constraint, because it applies to the step that finds a state.
 */
const splitConstraints = ({ cfg, model }: LoadedSpec) => {
  const dependsOnSearch = (name: string): boolean => {
    const body = globalDefinition(name, model)?.body;
    return (
      body !== undefined &&
      findImpureCalls([body], model).some(({ dependsOn }) => dependsOn === "how TLC searches")
    );
  };
  return {
    stateConstraints: cfg.constraints.filter((name) => !dependsOnSearch(name)),
    actionConstraints: [
      ...cfg.actionConstraints,
      ...cfg.constraints.filter(dependsOnSearch).map((name) => `(${name})'`),
    ],
  };
};

/**
 * Generates a graph in DOT format, as lines with line endings. States are numbered, and edges are labeled
 * with their action and arguments.
 */
export const graphLines = (graph: StateGraph): Generator<string> => dotLines(graphEntries(graph));

/** Generates the dump entries of a graph: first the states, then the edges. */
export function* graphEntries(graph: StateGraph): Generator<DotEntry> {
  const initial = new Set(graph.initial);
  for (let state = 0; state < graph.states; state += 1)
    yield { kind: "node", id: String(state), label: stateText(graph, state), initial: initial.has(state) };
  for (let edge = 0; edge < graph.edges; edge += 1)
    yield {
      kind: "edge",
      from: String(atEdge(graph.from, edge)),
      to: String(atEdge(graph.to, edge)),
      label: stepOf(graph, edge).text,
    };
}

const stateText = (graph: StateGraph, state: number): string =>
  [...graph.stateOf(state)].map(([name, value]) => `/\\ ${name} = ${canonicalText(value)}`).join("\n");
