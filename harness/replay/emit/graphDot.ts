import { canonicalText } from "../../spec/values/value.ts";
import { atEdge, stepOf, type StateGraph } from "../graph/stateGraph.ts";

/**
 * Generates a graph in the DOT format of TLC's dumps, as lines with line endings. States are numbered, and
 * edges are labeled with their action and arguments.
 */
export function* graphLines(graph: StateGraph): Generator<string> {
  yield 'strict digraph DiskGraph {\nnodesep=0.35;\nsubgraph cluster_graph {\ncolor="white";\n';
  const initial = new Set(graph.initial);
  for (let state = 0; state < graph.states; state += 1) {
    const end = initial.has(state) ? ",style = filled]" : "];";
    yield `${state} [label=${quoteLabel(stateText(graph, state))}${end}\n`;
  }
  for (let edge = 0; edge < graph.edges; edge += 1) {
    const ends = `${atEdge(graph.from, edge)} -> ${atEdge(graph.to, edge)}`;
    yield `${ends} [label=${quoteLabel(stepOf(graph, edge).text)},color="black",fontcolor="black"];\n`;
  }
  yield "}\n}\n";
}

const stateText = (graph: StateGraph, state: number): string =>
  [...graph.stateOf(state)].map(([name, value]) => `/\\ ${name} = ${canonicalText(value)}`).join("\n");

const quoteLabel = (text: string): string =>
  `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`;
