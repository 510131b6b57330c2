import path from "node:path";
import { existsSync, readFileSync } from "node:fs";
import {
  type Suite,
  suiteFileName,
  MAX_SUITE_BYTES,
  RUNNER_FILE_PREFIX,
  runnerFileName,
  SUITE_FILE_PREFIX,
  type SuiteSource,
  SUITE_FORMAT,
  type SuiteHeader,
} from "./suite.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { errorCode, isInside, packageFile, packageRoot, sha256OfFile } from "../../common/files.ts";
import { writeOutputs } from "../../common/outputFiles.ts";
import { trustedFiles } from "../../common/searchUpwards.ts";
import { groupItems } from "../../common/collections.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { fileOfModule } from "../../spec/load/modules.ts";
import { isStandardModule } from "../../spec/syntax/specModel.ts";
import { compareTexts, stateDigests, sortedVariables } from "../graph/stateDigest.ts";
import {
  actionText,
  allSteps,
  edgesFrom,
  atEdge,
  stepNumber,
  type StateGraph,
  type GraphLabel,
  indexGraph,
  internalChoiceArgs,
} from "../graph/stateGraph.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { incrementCount } from "../testPath.ts";

export interface WrittenSuite {
  /** The paths of the suite file and its runner. */
  readonly files: readonly string[];
  readonly bytes: number;
}

interface SuiteFile {
  readonly file: string;
  readonly content: string;
  /** The prefix that identifies an existing file as generated and safe to overwrite. */
  readonly prefix: string;
}

/**
 * Writes a suite file and its runner, whose source is `runner`, to a directory. Either both are written or
 * neither. Problems: RPL006 (the graph is incomplete or too large), RPL009 (an unrelated file with the same
 * name, or an I/O error such as a full disk).
 */
export const writeSuite = async (
  suite: Suite,
  { directory, runner }: { readonly directory: string; readonly runner: string },
): Promise<Result<WrittenSuite>> => {
  const data = joinSuiteLines(suite, suiteLines(suite), directory);
  if (!data.ok) return data;
  const content = `${data.value}end ${sha256(data.value)}\n`;
  return writeFiles(directory, [
    { file: path.join(directory, suiteFileName(suite.header.name)), content, prefix: SUITE_FILE_PREFIX },
    {
      file: path.join(directory, runnerFileName(suite.header.name)),
      content: runner,
      prefix: RUNNER_FILE_PREFIX,
    },
  ]);
};

/** Writes all of the files or none. Problems: RPL009. */
export const writeFiles = async (
  directory: string,
  files: readonly SuiteFile[],
): Promise<Result<WrittenSuite>> => {
  try {
    const conflict = await writeOutputs(
      files.map(({ file, content, prefix }) => ({
        file,
        content,
        kind: { name: "a part of a suite", mayReplace: (start) => start.startsWith(prefix) },
      })),
    );
    if (conflict !== null)
      return failure({
        ...conflict,
        code: "RPL009",
        repair: "Choose another directory with --out, or remove the file.",
      });
  } catch (error) {
    const reason = errorCode(error) ?? "unknown";
    return failure({
      code: "RPL009",
      file: directory,
      message: `the suite cannot be written (${reason}); existing files are unchanged`,
      repair: "Use --out to choose a writable directory on a disk with free space.",
    });
  }
  return success({
    files: files.map(({ file }) => file),
    bytes: files.reduce((sum, { content }) => sum + Buffer.byteLength(content), 0),
  });
};

/** Joins the lines of a serialized graph, which must be complete and within the size limit (RPL006). */
export const joinSuiteLines = (
  { graph }: Suite,
  lines: Iterable<string>,
  directory: string,
): Result<string> => {
  if (graph.isUnexplored !== undefined)
    return failure({
      code: "RPL006",
      file: directory,
      message: "the state graph is incomplete, so a suite would treat the unexplored steps as disabled",
      repair: "Let TLC finish: use smaller constants, or raise --timeout and --memory.",
    });
  const collected: string[] = [];
  let bytes = 0;
  for (const line of lines) {
    bytes += Buffer.byteLength(line) + 1;
    if (bytes > MAX_SUITE_BYTES)
      return failure({
        code: "RPL006",
        file: directory,
        message: `the suite for a graph of ${graph.states} states and ${graph.edges} edges would exceed ${MAX_SUITE_BYTES / 2 ** 20} MiB`,
        repair: "Use smaller constants, or run tla-conformance replay directly, which needs no suite.",
      });
    collected.push(line);
  }
  return success(`${collected.join("\n")}\n`);
};

/**
 * Lists a spec's modules and its cfg file, relative to the suite's directory. Modules in jars or outside the
 * spec's repository are omitted, because their paths differ between machines.
 */
export const suiteSources = (
  { specFile, cfgFile, model, modules }: Pick<LoadedSpec, "specFile" | "cfgFile" | "model" | "modules">,
  directory: string,
): Promise<readonly SuiteSource[]> => {
  const repository = outermostRepository(path.dirname(path.resolve(specFile)));
  const moduleFiles = model.modules
    .filter((name) => !isStandardModule(name))
    .toSorted()
    .map((name) => fileOfModule(modules, name));
  // The main file of a Quint spec is also its `cfgFile`.
  const { quint } = modules;
  const files = (quint ? Object.keys(quint.files).filter((file) => file !== quint.file) : moduleFiles).filter(
    (file) => existsSync(file) && isInside(repository ?? path.parse(path.resolve(directory)).root, file),
  );
  return Promise.all(
    [...files, cfgFile].map(async (file) => ({
      file: relativeImport(directory, file),
      digest: await sha256OfFile(file),
    })),
  );
};

/** Finds the outermost Git repository, since a spec may be in a submodule whose libraries are next to it. */
const outermostRepository = (directory: string): string | undefined =>
  trustedFiles(directory, [".git"])
    .map((file) => path.dirname(file))
    .at(-1);

/**
 * Returns the source of a suite's runner. It imports the driver by relative path, and this package by name if
 * it is installed.
 */
export const runnerText = (name: string, directory: string, driver: string): string =>
  [
    `${RUNNER_FILE_PREFIX}: written by the command in ${suiteFileName(name)}, not by hand.`,
    `import { describe, it } from "vitest";`,
    `import { runDriverSuite } from ${runnerModule(directory)};`,
    `import driver from ${quote(importSpecifier(relativeImport(directory, driver), directory))};`,
    "",
    `const data = new URL(${quote(`./${suiteFileName(name)}`)}, import.meta.url);`,
    `const file = new URL(${quote(relativeImport(directory, driver))}, import.meta.url);`,
    "await runDriverSuite({ data, driver, file, describe, it });",
    "",
  ].join("\n");

/**
 * Returns an import specifier. TypeScript accepts `.ts` only if the project enables it, whereas `.js` always
 * resolves to the same file.
 */
const importSpecifier = (file: string, directory: string): string =>
  allowsTypeScript(path.resolve(directory)) ? file : file.replace(/\.(m?)ts$/, ".$1js");

const allowsTypeScript = (directory: string): boolean => {
  const [config] = trustedFiles(directory, ["tsconfig.json"]);
  const text = config === undefined ? "" : readFileSync(config, "utf8");
  return /"(allowImportingTsExtensions|rewriteRelativeImportExtensions)"\s*:\s*true/.test(text);
};

/** Returns the path of a file relative to a directory, such as `./driver.ts` or `../../spec/Queue.tla`. */
export const relativeImport = (directory: string, file: string): string => {
  const relative = path.relative(path.resolve(directory), path.resolve(file)).split(path.sep).join("/");
  return relative.startsWith("../") ? relative : `./${relative}`;
};

/**
 * Returns the specifier for importing this package. If the package is a checkout, a directory outside it
 * cannot resolve the package name, so the source file is imported instead.
 */
const runnerModule = (directory: string): string => {
  const file = packageFile("harness", "cli", "suite", "runDriverSuite.ts");
  const canImportByName = isInside(packageRoot(), directory);
  return quote(
    canImportByName || !existsSync(file) ? "tla-conformance/suite" : relativeImport(directory, file),
  );
};

/** Formats a JavaScript string literal: JSON, with the two Unicode line terminators escaped. */
const quote = (text: string): string =>
  JSON.stringify(text).replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029");

/**
 * Generates the lines of a suite file, without line endings and without the end marker. Equal graphs produce
 * equal lines regardless of their numbering. The IDs of states, values and labels do not depend on how many
 * others there are.
 */
export function* suiteLines({ header, graph: sourceGraph }: Suite): Generator<string> {
  const { graph, states, steps: labels } = canonicalizeGraph(sourceGraph);
  const variables = graph.states === 0 ? [] : sortedVariables(graph.stateOf(0));
  const columns = variables.map((variable) => variableValueIds(graph, variable));
  yield* headerLines(header, graph);
  for (const [index, variable] of variables.entries()) {
    yield* ["", `variable ${variable}`];
    for (const [text, id] of columns[index] ?? []) yield `  ${id} ${text}`;
  }
  for (const [index, { action, args, chosen = [] }] of allSteps(graph).entries()) {
    yield* ["", `label ${labels[index] ?? ""} ${action}`];
    for (const [parameter, value] of Object.entries(args))
      if (!chosen.includes(parameter)) yield `  ${parameter} = ${canonicalText(value)}`;
    for (const parameter of chosen) {
      const value = args[parameter];
      yield `  ${parameter} <-${value === undefined ? "" : ` ${canonicalText(value)}`}`;
    }
  }
  const choices = collectChoices(graph);
  const choiceIds = valueIds(choices.keys());
  choiceIds.delete("");
  for (const [text, id] of choiceIds) {
    yield* ["", `choice ${id}`];
    const args = choices.get(text) ?? {};
    for (const [parameter, value] of Object.entries(args)) yield `  ${parameter} = ${canonicalText(value)}`;
  }
  yield "";
  for (const state of graph.initial) yield `initial ${states[state] ?? ""}`;
  yield "";
  for (const [state, id] of states.entries()) {
    const values = variables.map((variable, index) => columns[index]?.get(valueText(graph, state, variable)));
    yield ["state", id, ...values].join(" ");
    for (const edge of edgesFrom(graph, state)) {
      const choice = choiceIds.get(choiceText(graph, edge)) ?? "";
      const words = [labels[stepNumber(graph, edge)], states[atEdge(graph.to, edge)], choice];
      yield `  ${words.join(" ").trimEnd()}`;
    }
    for (const label of graph.cutLabels(state)) yield `  ${labels[label] ?? ""} cut`;
  }
  yield "";
}

const choiceText = (graph: StateGraph, edge: number): string =>
  graph.askedSteps === undefined ? "" : actionText({ action: "", args: internalChoiceArgs(graph, edge) });

/** Collects the distinct internal choices of actions, keyed by their text. */
const collectChoices = (graph: StateGraph) => {
  const choices = new Map<string, GraphLabel["args"]>();
  for (let edge = 0; graph.askedSteps !== undefined && edge < graph.edges; edge += 1)
    choices.set(choiceText(graph, edge), internalChoiceArgs(graph, edge));
  return choices;
};

/** Maps the text of each value of a variable to its ID. */
const variableValueIds = (graph: StateGraph, variable: string): ReadonlyMap<string, string> => {
  const seen = new Set<string>();
  for (let state = 0; state < graph.states; state += 1) seen.add(valueText(graph, state, variable));
  return valueIds(seen);
};

/** Assigns an ID to each of the distinct texts, in sorted order. */
const valueIds = (distinctTexts: Iterable<string>): Map<string, string> => {
  const texts = [...distinctTexts].sort(compareTexts);
  const ids = shortIds(texts.map(sha256), 3);
  return new Map(texts.map((text, index) => [text, ids[index] ?? ""]));
};

const valueText = (graph: StateGraph, state: number, variable: string): string => {
  const value = graph.stateOf(state).get(variable);
  if (value === undefined) throw new Error(`a state has no value for ${variable}`);
  return canonicalText(value);
};

function* headerLines(header: SuiteHeader, graph: StateGraph): Generator<string> {
  const { states, edges, initial, beyond } = graph;
  const counts = { states, edges, initial: initial.length, beyond };
  yield SUITE_FORMAT;
  yield "# A state graph of TLC's. Written by the command below, not by hand.";
  yield "# state NAME VALUES, below it the steps that it has: label and next state, or cut: outside the constraint.";
  yield `name ${header.name}`;
  yield `command ${JSON.stringify(header.command)}`;
  for (const { file, digest } of header.sources) yield `source ${digest} ${JSON.stringify(file)}`;
  for (const action of header.actions.toSorted(compareTexts)) yield `action ${action}`;
  for (const name of header.modelValues.toSorted(compareTexts)) yield `model-value ${name}`;
  if (header.signature !== undefined) yield `signature ${JSON.stringify(JSON.stringify(header.signature))}`;
  for (const [name, count] of Object.entries(counts)) yield `figure ${name} ${count}`;
}

/**
 * Returns readable IDs for labels: `StartScouting(i = S1)` becomes `SS.S1`. Words are lengthened where needed
 * to distinguish actions, as in `ASReqE` and `ASResE`. IDs that still collide get a digest suffix.
 */
export const labelIds = (labels: readonly GraphLabel[]): readonly string[] => {
  const actions = actionIds([...new Set(labels.map(({ action }) => action))]);
  const readableIds = labels.map(({ action, args }) =>
    [actions.get(action), ...Object.values(args).map((value) => argumentId(canonicalText(value)))].join("."),
  );
  const counts = new Map<string, number>();
  for (const id of readableIds) incrementCount(counts, id);
  const texts = labels.map(({ text }) => text);
  const digests = shortIds(texts.map(sha256), 4);
  return readableIds.map((id, index) => ((counts.get(id) ?? 0) > 1 ? `${id}~${digests[index] ?? ""}` : id));
};

const actionIds = (actions: readonly string[]): ReadonlyMap<string, string> => {
  const ids = new Map<string, string>();
  for (const group of groupItems(actions, initialsOf))
    for (const action of group) ids.set(action, actionId(splitWords(action), group.map(splitWords)));
  return ids;
};

/**
 * Abbreviates each word to the shortest prefix that distinguishes it from the other words at the same
 * position.
 */
const actionId = (words: readonly string[], group: readonly (readonly string[])[]): string =>
  words
    .map((word, position) => {
      const others = group
        .map((otherWords) => otherWords[position] ?? "")
        .filter((otherWord) => otherWord !== word);
      let length = words.length === 1 ? word.length : 1;
      while (length < word.length && others.some((otherWord) => otherWord.startsWith(word.slice(0, length))))
        length += 1;
      return word.slice(0, length);
    })
    .join("");

/**
 * Splits a name at its capitals: `ApplyNodeAvailable` has three words, and a name without capitals has one.
 */
const splitWords = (action: string): readonly string[] => {
  const sanitized = action.replace(/[^\w!]/g, "_");
  return sanitized.match(/[A-Z]?[^A-Z]+|[A-Z]/g) ?? [sanitized];
};

const initialsOf = (action: string): string =>
  splitWords(action)
    .map((word) => word.slice(0, 1))
    .join("");

const argumentId = (text: string): string => (/^-?\w{1,8}$/.test(text) ? text : sha256(text).slice(0, 4));

/**
 * Returns the shortest unique prefix of each digest; the digests must be distinct. Adding or removing a
 * digest leaves nearly all other IDs unchanged.
 */
export const shortIds = (digests: readonly string[], minLength: number): readonly string[] => {
  const sorted = sortedIndices(digests);
  const ids = digests.slice();
  for (const [position, index] of sorted.entries()) {
    const digest = digests[index] ?? "";
    const neighbors = [sorted[position - 1], sorted[position + 1]].flatMap(
      (neighbor) => digests[neighbor ?? -1] ?? [],
    );
    if (neighbors.includes(digest)) throw new Error(`duplicate digest ${digest}`);
    let length = minLength;
    while (neighbors.some((neighbor) => neighbor.startsWith(digest.slice(0, length)))) length += 1;
    ids[index] = digest.slice(0, length);
  }
  return ids;
};

/**
 * Renumbers a graph in an order that depends only on its content (states by digest, labels by text, and edges
 * by source, label and target), and assigns IDs to its states and steps.
 */
export const canonicalizeGraph = (graph: StateGraph) => {
  const digests = stateDigests(graph);
  const states = sortedIndices(digests);
  const labels = sortedIndices(graph.labels.map(({ text }) => text));
  const [stateNumbers, labelNumbers] = [invertPermutation(states), invertPermutation(labels)];
  const source = (edge: number): number => atEdge(stateNumbers, atEdge(graph.from, edge));
  const target = (edge: number): number => atEdge(stateNumbers, atEdge(graph.to, edge));
  const labelNumber = (edge: number): number => atEdge(labelNumbers, atEdge(graph.label, edge));
  const step = (edge: number): number => graph.chosenSteps?.byEdge[edge] ?? -1;
  const requestedStep = (edge: number): number => graph.askedSteps?.byEdge[edge] ?? -1;
  const edges = [...graph.from.keys()].sort(
    (left, right) =>
      source(left) - source(right) ||
      labelNumber(left) - labelNumber(right) ||
      target(left) - target(right) ||
      step(left) - step(right) ||
      requestedStep(left) - requestedStep(right),
  );
  const canonical = indexGraph({
    states: graph.states,
    initial: graph.initial.map((state) => atEdge(stateNumbers, state)).sort(byNumber),
    labels: labels.flatMap((label) => graph.labels[label] ?? []),
    from: Int32Array.from(edges, source),
    to: Int32Array.from(edges, target),
    label: Int32Array.from(edges, labelNumber),
    chosenSteps: graph.chosenSteps && { ...graph.chosenSteps, byEdge: Int32Array.from(edges, step) },
    askedSteps: graph.askedSteps && { ...graph.askedSteps, byEdge: Int32Array.from(edges, requestedStep) },
    beyond: graph.beyond,
    cutLabels: (state) =>
      graph
        .cutLabels(states[state] ?? -1)
        .map((label) => atEdge(labelNumbers, label))
        .sort(byNumber),
    stateOf: (state) => graph.stateOf(states[state] ?? -1),
  });
  return {
    graph: canonical,
    states: shortIds(digests.toSorted(compareTexts), 6),
    steps: labelIds(allSteps(canonical)),
  };
};

/** Returns the indices of the texts in sorted order. */
const sortedIndices = (texts: readonly string[]): readonly number[] =>
  [...texts.keys()].sort((left, right) => compareTexts(texts[left] ?? "", texts[right] ?? ""));

const invertPermutation = (order: readonly number[]): Int32Array => {
  const numbers = new Int32Array(order.length);
  for (const [position, index] of order.entries()) numbers[index] = position;
  return numbers;
};

const byNumber = (left: number, right: number): number => left - right;
