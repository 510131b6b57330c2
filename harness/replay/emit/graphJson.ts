import { readFileSync } from "node:fs";
import path from "node:path";
import type { ItfValue } from "../../../traces/format/itf.ts";
import type { Result } from "../../../traces/problem.ts";
import type { Declaration } from "../../spec/syntax/expression.ts";
import { furtherChoicesIn, withoutFurtherChoices } from "../furtherChoices.ts";
import { plainArgs } from "../driverFile/plainValue.ts";
import { encodingFor, type DriverEncoding } from "../driverFile/typedValues.ts";
import { createDisabledSteps } from "../disabledSteps.ts";
import { compareTexts } from "../graph/stateDigest.ts";
import {
  allSteps,
  edgesFrom,
  atEdge,
  labelOf,
  internalChoiceArgs,
  stepNumber,
  type GraphLabel,
  type StateGraph,
} from "../graph/stateGraph.ts";
import type { Suite } from "./suite.ts";
import { canonicalizeGraph, joinSuiteLines, writeFiles, type WrittenSuite } from "./writeSuite.ts";

// Exports a state graph as JSON (docs/reference/driver-protocol.md), for tests in any language and for third-party tools.

/** The prefix of every graph file, in all versions of the format. */
export const GRAPH_FILE_PREFIX = '{"format":"tla-graph",';

export const graphFileName = (name: string): string => `${name}.graph.json`;

/**
 * Lists the variables of each state in the order of their declaration. SANY lists them in the order of a hash
 * table, with which a new definition in the spec could change every line of a graph file.
 */
export const inDeclarationOrder = (
  graph: StateGraph,
  variables: readonly Pick<Declaration, "name" | "at">[],
): StateGraph => {
  const names = variables
    .toSorted(
      ({ at: left }, { at: right }) =>
        compareTexts(left.module, right.module) || left.line - right.line || left.column - right.column,
    )
    .map(({ name }) => name);
  const stateOf: StateGraph["stateOf"] = (state) =>
    new Map([...graph.stateOf(state)].sort(([left], [right]) => names.indexOf(left) - names.indexOf(right)));
  return { ...graph, stateOf };
};

/** Returns the content of a graph file that is to be stored in a directory. Problems: RPL006. */
export const graphContent = (suite: Suite, directory: string): Result<string> => {
  const content = joinSuiteLines(suite, graphJsonLines(suite, directory, true), directory);
  // The optional key must not make a graph too large to write.
  return content.ok ? content : joinSuiteLines(suite, graphJsonLines(suite, directory, false), directory);
};

/** Writes a graph file. Problems: RPL006 or RPL009. */
export const writeGraphJson = async (suite: Suite, file: string): Promise<Result<WrittenSuite>> => {
  const directory = path.dirname(file);
  const content = graphContent(suite, directory);
  return content.ok
    ? writeFiles(directory, [{ file, content: content.value, prefix: GRAPH_FILE_PREFIX }])
    : content;
};

/**
 * Generates the lines of the JSON document, without line endings. Equal graphs produce equal lines. The IDs
 * of states and steps are derived from their content, so that a small change to the model changes few lines.
 */
function* graphJsonLines(
  { header, graph: sourceGraph }: Suite,
  directory: string,
  hasFurtherChoices: boolean,
): Generator<string> {
  const { graph, states, steps } = canonicalizeGraph(sourceGraph);
  const [disabledSteps, labelCount] = [createDisabledSteps(graph), graph.labels.length];
  const stepId = (step: number): string => steps[step] ?? "";
  const encode = encodingFor(header.signature);
  const fields = {
    name: header.name,
    command: header.command,
    sources: header.sources.map(({ file }) => ({
      file,
      sum: checksum(readFileSync(path.resolve(directory, file))),
    })),
    actions: header.actions.toSorted(),
    modelValues: header.modelValues.toSorted(),
    initial: graph.initial.map((state) => states[state] ?? ""),
  };
  yield `${GRAPH_FILE_PREFIX}"version":1,`;
  for (const [name, value] of Object.entries(fields)) yield `${field(name, value)},`;
  const stepsWithIds = allSteps(graph).map((step, number) => ({ ...step, id: stepId(number) }));
  const constantSteps = stepsWithIds.slice(0, labelCount).filter(({ chosen }) => chosen === undefined);
  yield* stepTableLines("steps", constantSteps, encode);
  if (stepsWithIds.length > labelCount)
    yield* stepTableLines("chosen", stepsWithIds.slice(labelCount), encode);
  yield '"states":{';
  for (let state = 0; state < graph.states; state += 1) {
    const edges = [...edgesFrom(graph, state)];
    const next = edges.map((edge) => [stepId(stepNumber(graph, edge)), states[atEdge(graph.to, edge)] ?? ""]);
    const choicesField = (key: string, select: typeof furtherChoicesIn) => {
      const choices = edges.map((edge) => plainArgs(select(internalChoiceArgs(graph, edge))));
      return choices.some((args) => Object.keys(args).length > 0) && { [key]: choices };
    };
    const outside = graph
      .cutLabels(state)
      .flatMap((label) => (labelOf(graph, label).chosen ? [] : [stepId(label)]));
    const disabledIds = disabledSteps
      .at(state)
      .filter((step) => step >= labelCount)
      .map(stepId);
    const entry = {
      values: encode.state(graph.stateOf(state)),
      next,
      ...choicesField("choices", withoutFurtherChoices),
      // Released clients add `choices` to the arguments of a step, so the others need their own key.
      ...(hasFurtherChoices && choicesField("furtherChoices", furtherChoicesIn)),
      ...(outside.length > 0 && { outside }),
      ...(disabledIds.length > 0 && { forbidden: disabledIds }),
    };
    yield `${field(states[state] ?? "", entry)}${comma(state, graph.states)}`;
  }
  yield "}}";
}

function* stepTableLines(
  name: string,
  steps: readonly (GraphLabel & { readonly id: string })[],
  encode: DriverEncoding,
): Generator<string> {
  yield `${JSON.stringify(name)}:{`;
  for (const [index, { id, action, args }] of steps.entries())
    yield `${field(id, { action, args: encode.args({ action, args }) })}${comma(index, steps.length)}`;
  yield "},";
}

/**
 * Computes a 32-bit FNV-1a hash, which takes five lines in any language. Carriage returns are skipped because
 * Git may convert line endings.
 */
export const checksum = (bytes: Uint8Array): string => {
  let sum = 0x811c9dc5;
  for (const byte of bytes) if (byte !== 13) sum = Math.imul(sum ^ byte, 0x01000193);
  return (sum >>> 0).toString(16).padStart(8, "0");
};

type Json = ItfValue | readonly Json[] | { readonly [key: string]: Json };

const field = (name: string, value: Json): string => `${JSON.stringify(name)}:${JSON.stringify(value)}`;

const comma = (index: number, count: number): string => (index < count - 1 ? "," : "");
