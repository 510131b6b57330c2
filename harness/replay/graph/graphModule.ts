import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { conjunction, stateTuple, writeModule, type GeneratedFiles } from "../../spec/writeModule.ts";
import { impureIn } from "../../spec/actionContext.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { globalDefinition } from "../../spec/specModel.ts";
import { instanceText, isPrinted, type ActionInstance } from "./instances.ts";
import { chosenPrint } from "./chosenSteps.ts";
import { type GraphLabel, endOf, type StateGraph, stepOf } from "./stateGraph.ts";
import { canonicalText } from "../../spec/value.ts";
import { dotLines, type DotEntry } from "./dump/readDump.ts";

/** The meaning of an operator of the generated Next, which is an edge label in TLC's dump. */
export type EdgeMeaning =
  | { readonly kind: "step"; readonly label: GraphLabel }
  /** A loop at a state where the step is possible but leaves the model's action constraint. */
  | { readonly kind: "cut"; readonly label: GraphLabel }
  /** A loop at a state that the model's state constraint leaves unexplored. */
  | { readonly kind: "beyond" };

export type EdgeMeanings = ReadonlyMap<string, EdgeMeaning>;

/**
 * Writes the module whose Next is one operator per instance, so that TLC's dump names action and arguments.
 *
 * The cfg's constraint becomes a guard of every step. The dump then includes the states outside it, without successors,
 * and the edges to them; TLC's own CONSTRAINT omits both. Without them a step that merely leaves the model would look
 * like one that the spec forbids.
 */
export const writeGraphModule = async (
  spec: LoadedSpec,
  instances: readonly ActionInstance[],
  runDir: string,
): Promise<GeneratedFiles & { readonly meanings: EdgeMeanings }> => {
  const names = createModelValueNames();
  const { bound, inside } = constraintsOf(spec);
  const unchanged = `UNCHANGED ${stateTuple(spec)}`;
  const meanings = new Map<string, EdgeMeaning>();
  const lines = [
    `Conf_Init == ${spec.behaviour.init}`,
    `Conf_Bound == ${conjunction(bound)}`,
    `Conf_Inside == ${conjunction(inside)}`,
  ];
  const define = (name: string, text: string, meaning: EdgeMeaning): void => {
    lines.push(`${name} == ${text}`);
    meanings.set(name, meaning);
  };
  for (const [index, instance] of instances.entries()) {
    const { label } = instance;
    const printed = isPrinted(label) ? [chosenPrint(index, instance)] : [];
    const last = inside.length === 0 ? printed : ["Conf_Inside", ...printed];
    // The guard in front of the call also keeps TLC from naming the edge after what the operator calls.
    const step = instanceText(instance, names, { first: ["Conf_Bound"], last });
    define(`Conf_a${index + 1}`, step, { kind: "step", label });
    if (inside.length === 0) continue;
    const outside = instanceText(instance, names, { first: ["TRUE"], last: ["~ Conf_Inside"] });
    const cut = `Conf_Bound /\\ (ENABLED (${outside})) /\\ ${unchanged}`;
    define(`Conf_x${index + 1}`, cut, { kind: "cut", label });
  }
  if (bound.length > 0) define("Conf_beyond", `~ Conf_Bound /\\ ${unchanged}`, { kind: "beyond" });
  lines.push(meanings.size === 0 ? "Conf_Next == FALSE" : "Conf_Next ==");
  for (const name of meanings.keys()) lines.push(`  \\/ ${name}`);
  return { ...(await writeModule(spec, { runDir, names, lines, name: "Conf_Graph" })), meanings };
};

/** A constraint on the search depth applies to the step that finds a state, not to the state. */
const constraintsOf = ({ cfg, model }: LoadedSpec) => {
  const isOfSearch = (name: string): boolean => {
    const body = globalDefinition(name, model)?.body;
    return body !== undefined && impureIn([body], model).some(({ on }) => on === "how TLC searches");
  };
  return {
    bound: cfg.constraints.filter((name) => !isOfSearch(name)),
    inside: [...cfg.actionConstraints, ...cfg.constraints.filter(isOfSearch).map((name) => `(${name})'`)],
  };
};

/** The graph as a dot file, line by line with line ends: states by number, edges with action and arguments. */
export const graphLines = (graph: StateGraph): Generator<string> => dotLines(graphEntries(graph));

/** The graph as entries of a dump: states, then edges. */
export function* graphEntries(graph: StateGraph): Generator<DotEntry> {
  const initial = new Set(graph.initial);
  for (let state = 0; state < graph.states; state += 1)
    yield { kind: "node", id: String(state), label: stateText(graph, state), initial: initial.has(state) };
  for (let edge = 0; edge < graph.edges; edge += 1)
    yield {
      kind: "edge",
      from: String(endOf(graph.from, edge)),
      to: String(endOf(graph.to, edge)),
      label: stepOf(graph, edge).text,
    };
}

const stateText = (graph: StateGraph, state: number): string =>
  [...graph.stateOf(state)].map(([name, value]) => `/\\ ${name} = ${canonicalText(value)}`).join("\n");
