import { closeSync, constants, fstatSync, openSync, readFileSync } from "node:fs";
import { errorCode } from "../../common/files.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { MAX_SUITE_BYTES, SUITE_FORMAT, type Suite, type SuiteSource } from "./suite.ts";
import type { SpecState } from "../driver.ts";
import { createIntList } from "../graph/intTables.ts";
import { stateDigests } from "../graph/stateDigest.ts";
import {
  indexGraph,
  requestedStepTable,
  type StateGraph,
  type GraphLabel,
  createLabel,
  withoutChosenArgs,
} from "../graph/stateGraph.ts";
import { type TlaValue, canonicalText } from "../../spec/values/value.ts";
import { parseTlaValue, ValueSyntaxError } from "../../spec/values/valueParser.ts";
import type { SpecSignature } from "../../spec/actions/specSignature.ts";
import { isObsoleteBlock, SUITE_FORMAT_1, upgradeCommand } from "../../migrations/suiteFormat1.ts";

/** Reads a suite file. Fails with RPL001 if it is unreadable, not a suite, truncated, modified or corrupt. */
export const readSuite = (file: string): Result<Suite> => {
  const text = readText(file);
  return text.ok ? parseSuite(file, text.value) : text;
};

/** Parses the text of a suite. The file name is used only in problems. */
export const parseSuite = (file: string, text: string): Result<Suite> => {
  // Git may have converted the line endings. Values never contain line endings.
  const lines = text.replaceAll("\r\n", "\n").split("\n");
  const [first = ""] = lines;
  if (first !== SUITE_FORMAT && first !== SUITE_FORMAT_1) {
    const excerpt = JSON.stringify(first.slice(0, 80));
    const message = `not a suite file in a supported format: the first line is ${excerpt} instead of "${SUITE_FORMAT}"`;
    return failure({ code: "RPL001", file, line: 1, message, repair: FIX_REGENERATE });
  }
  const last = lines.length - 2;
  const endDigest = lines.at(-1) === "" ? /^end ([0-9a-f]{64})$/.exec(lines[last] ?? "")?.[1] : undefined;
  if (endDigest === undefined)
    return failure({
      code: "RPL001",
      file,
      line: lines.at(-1) === "" ? last + 1 : lines.length,
      message: "the suite is truncated: its end marker is missing",
      repair: FIX_REGENERATE,
    });
  try {
    const suite = buildSuite(readDraft(lines, last), last + 1);
    if (sha256(`${lines.slice(0, last).join("\n")}\n`) === endDigest) return success(suite);
    return failure({
      code: "RPL001",
      file,
      line: last + 1,
      message: "the suite was changed after it was written: its digest does not match",
      repair: FIX_REGENERATE,
    });
  } catch (error) {
    if (!(error instanceof SuiteSyntaxError)) throw error;
    const message = `the suite is corrupt: ${error.message}`;
    return failure({ code: "RPL001", file, line: error.line, message, repair: FIX_REGENERATE });
  }
};

/** Reads a regular file without blocking, even if the path is a pipe. */
const readText = (file: string): Result<string> => {
  const unreadable = (reason: string): Result<never> =>
    failure({ code: "RPL001", file, message: `the suite cannot be read: ${reason}`, repair: FIX_REGENERATE });
  try {
    const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      const stats = fstatSync(descriptor);
      if (!stats.isFile()) return unreadable("it is not a regular file");
      if (stats.size > MAX_SUITE_BYTES)
        return unreadable(`it has ${stats.size} bytes, and the maximum is ${MAX_SUITE_BYTES}`);
      return success(readFileSync(descriptor, "utf8"));
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    return unreadable(errorCode(error) ?? "unknown");
  }
};

/** Builds a suite from its parsed lines. Missing items are reported at `endLine`. Throws SuiteSyntaxError. */
const buildSuite = (draft: SuiteDraft, endLine: number): Suite => {
  const graph = buildGraph(draft, endLine);
  checkDigests(draft, graph);
  checkCounts(draft, graph, endLine);
  const [name, command] = [draft.headerFields.get("name"), draft.headerFields.get("command")];
  if (name === undefined || command === undefined)
    throw new SuiteSyntaxError(endLine, "the suite's name or command is missing");
  const { sources, actions, modelValues } = draft;
  const signatureText = draft.headerFields.get("signature");
  const signature = signatureText && { signature: JSON.parse(signatureText) as SpecSignature };
  return { header: { name, command, sources, actions, modelValues, ...signature }, graph };
};

/** Maps the IDs of states or labels to consecutive numbers. */
const numberIds = (blocks: readonly IdAtLine[]): ReadonlyMap<string, number> => {
  const numbers = new Map<string, number>();
  for (const { id, line } of blocks) {
    if (numbers.has(id)) throw new SuiteSyntaxError(line, `duplicate ID ${id}`);
    numbers.set(id, numbers.size);
  }
  return numbers;
};

/** Resolves an ID. An unknown ID is a syntax error at the given line. */
const lookUp = <T>(table: ReadonlyMap<string, T>, id: string, line: number, kind = ""): T => {
  const entry = table.get(id);
  if (entry === undefined) throw new SuiteSyntaxError(line, `there is no ${kind}${JSON.stringify(id)}`);
  return entry;
};

const buildGraph = (draft: SuiteDraft, endLine: number): StateGraph => {
  const stateNumbers = numberIds(draft.states);
  const labelNumbers = numberIds(draft.labels.map(({ id }) => ({ id, line: endLine })));
  const choices = new Map(draft.choices.map(({ id, args }) => [id, Object.fromEntries(args)]));
  const [from, to, label, byEdge] = [createIntList(), createIntList(), createIntList(), createIntList()];
  const requestedSteps: GraphLabel[] = [];
  const { labels, steps, entries } = splitLabels(draft);
  const cuts = new Map<number, number[]>();
  for (const [state, block] of draft.states.entries())
    for (const { id, target, choice, line } of block.steps) {
      const entry = entries[lookUp(labelNumbers, id, line)];
      if (entry === undefined || entry.labelNumber < 0)
        throw new SuiteSyntaxError(line, `${id} has no label without its chosen arguments`);
      if (target === "cut") {
        cuts.set(state, [...(cuts.get(state) ?? []), entry.labelNumber]);
        continue;
      }
      from.push(state);
      to.push(lookUp(stateNumbers, target, line));
      label.push(entry.labelNumber);
      byEdge.push(entry.chosen);
      const { action, args, chosen } = entry.label;
      const internalArgs = choice === undefined ? {} : lookUp(choices, choice, line, "choice ");
      requestedSteps.push(
        createLabel(action, { ...args, ...internalArgs }, chosen, Object.keys(internalArgs)),
      );
    }
  const rows = draft.states.map((block) => buildState(draft, block));
  return indexGraph({
    states: rows.length,
    initial: draft.initial.map(({ id, line }) => lookUp(stateNumbers, id, line)),
    labels,
    chosenSteps: steps.length === 0 ? undefined : { steps, byEdge: byEdge.toArray() },
    askedSteps: requestedStepTable(requestedSteps, Int32Array.from(requestedSteps.keys())),
    from: from.toArray(),
    to: to.toArray(),
    label: label.toArray(),
    beyond: draft.counts.get("beyond") ?? 0,
    cutLabels: (state) => cuts.get(state) ?? [],
    stateOf: (state) => rows[state] ?? new Map(),
  });
};

/**
 * Splits a draft's labels into graph labels and steps with state-dependent arguments. `entries` maps each
 * position in the file to the label number and the index in `steps`, or -1.
 */
const splitLabels = (draft: SuiteDraft) => {
  const [labels, steps]: [GraphLabel[], GraphLabel[]] = [[], []];
  const entries = draft.labels.map(({ action, args, chosen }) => {
    const label = createLabel(action, Object.fromEntries(args), chosen);
    if (!chosen.some((name) => args.has(name)))
      return { label, labelNumber: labels.push(label) - 1, chosen: -1 };
    const { text: labelText } = withoutChosenArgs(label);
    return {
      label,
      labelNumber: labels.findIndex(({ text }) => text === labelText),
      chosen: steps.push(label) - 1,
    };
  });
  return { labels, steps, entries };
};

const buildState = ({ variables }: SuiteDraft, { id, values, line }: DraftBlock): SpecState => {
  if (values.length !== variables.size)
    throw new SuiteSyntaxError(line, `state ${id} has the wrong number of values (${values.length})`);
  return new Map(
    [...variables].map(([variable, valuesById], index) => {
      const value = valuesById.get(values[index] ?? "");
      if (value === undefined) throw new SuiteSyntaxError(line, `unknown value ID for ${variable}`);
      return [variable, value];
    }),
  );
};

/** Checks that each state's ID is a prefix of its digest. */
const checkDigests = ({ states }: SuiteDraft, graph: StateGraph): void => {
  const digests = stateDigests(graph);
  for (const [state, { id, line }] of states.entries())
    if (id === "" || digests[state]?.startsWith(id) !== true)
      throw new SuiteSyntaxError(line, `the ID ${JSON.stringify(id)} does not match the state's digest`);
};

const checkCounts = (
  { counts }: SuiteDraft,
  { states, edges, initial }: StateGraph,
  endLine: number,
): void => {
  for (const [name, count] of Object.entries({ states, edges, initial: initial.length })) {
    const declared = counts.get(name);
    if (declared !== count)
      throw new SuiteSyntaxError(
        endLine,
        `the suite has ${count} ${name}, but its header declares ${declared ?? "no count"}`,
      );
  }
};

/** An ID and the line on which it appears. */
interface IdAtLine {
  readonly id: string;
  readonly line: number;
}

/** A step line: a label ID and the ID of the next state, or `cut` for a step that leaves the constraint. */
interface DraftStep extends IdAtLine {
  readonly target: string;
  /** The ID of the action's internal choices. */
  readonly choice: string | undefined;
}

/** A state and its outgoing steps. */
interface DraftBlock extends IdAtLine {
  /** The IDs of the state's values, in variable order. */
  readonly values: readonly string[];
  readonly steps: DraftStep[];
}

interface DraftLabel {
  readonly id: string;
  readonly action: string;
  readonly args: Map<string, TlaValue>;
  /** The state-dependent parameters. A step has arguments for them, but its graph label does not. */
  readonly chosen: string[];
}

/** The parsed lines of a suite, before IDs are resolved. */
type SuiteDraft = ReturnType<typeof emptyDraft>;

const emptyDraft = () => ({
  headerFields: new Map<"name" | "command" | "signature", string>(),
  sources: [] as SuiteSource[],
  actions: [] as string[],
  modelValues: [] as string[],
  counts: new Map<string, number>(),
  /** The values of each variable, by ID. */
  variables: new Map<string, Map<string, TlaValue>>(),
  labels: [] as DraftLabel[],
  /** The internal choices of actions, stored as labels without an action name. */
  choices: [] as DraftLabel[],
  initial: [] as IdAtLine[],
  states: [] as DraftBlock[],
});

/** Parses the lines between the format line and the end marker. */
const readDraft = (lines: readonly string[], last: number): SuiteDraft => {
  const draft = emptyDraft();
  let parseIndented: BlockParser | null = null;
  for (let line = 2; line <= last; line += 1) {
    const text = lines[line - 1] ?? "";
    if (text === "" || text.startsWith("#")) continue;
    if (!text.startsWith("  ")) parseIndented = readTopLevel(draft, text, line);
    else if (parseIndented !== null) parseIndented(text.slice(2), line);
    else throw new SuiteSyntaxError(line, "unexpected indented line");
  }
  return draft;
};

/** A parser for the indented lines of a block. */
type BlockParser = (text: string, line: number) => void;

/** Parses an unindented line. Returns the parser for its indented lines if it opens a block. */
const readTopLevel = (draft: SuiteDraft, text: string, line: number): BlockParser | null => {
  const [keyword = "", first = "", ...words] = text.split(" ");
  const rest = text.slice(keyword.length + 1);
  if (keyword === "state") return readSteps(draft.states, { id: first, values: words, line });
  if (keyword === "variable") return readValues(draft, rest);
  if (keyword === "label") return readArguments(draft.labels, first, words.join(" "));
  if (keyword === "choice") return readArguments(draft.choices, first, "");
  if (isObsoleteBlock(keyword)) return () => undefined;
  if (keyword === "name") draft.headerFields.set("name", rest);
  else if (keyword === "command") draft.headerFields.set("command", upgradeCommand(parseQuoted(rest, line)));
  else if (keyword === "signature") draft.headerFields.set("signature", parseQuoted(rest, line));
  else if (keyword === "source")
    draft.sources.push({ digest: first, file: parseQuoted(words.join(" "), line) });
  else if (keyword === "action") draft.actions.push(rest);
  else if (keyword === "model-value") draft.modelValues.push(rest);
  else if (keyword === "figure") draft.counts.set(first, parseCount(words.join(" "), line));
  else if (keyword === "initial") draft.initial.push({ id: rest, line });
  else throw new SuiteSyntaxError(line, `unknown keyword ${JSON.stringify(keyword.slice(0, 40))}`);
  return null;
};

const readValues = ({ variables }: SuiteDraft, variable: string): BlockParser => {
  const values = new Map<string, TlaValue>();
  variables.set(variable, values);
  return (text, line) => {
    const [id = ""] = text.split(" ", 1);
    const valueText = text.slice(id.length + 1);
    if (id === "" || values.has(id) || !sha256(valueText).startsWith(id))
      throw new SuiteSyntaxError(line, `the ID ${JSON.stringify(id)} does not match the value's digest`);
    values.set(id, parseValue(valueText, line));
  };
};

const readArguments = (labels: DraftLabel[], id: string, action: string): BlockParser => {
  const args = new Map<string, TlaValue>();
  const chosen: string[] = [];
  labels.push({ id, action, args, chosen });
  return (text, line) => {
    const [, parameter = "", operator, value = ""] = /^(.*?) (=|<-) ?(.*)$/s.exec(text) ?? [];
    if (operator === "<-") chosen.push(parameter);
    if (operator !== "<-" || value !== "") args.set(parameter, parseValue(value, line));
  };
};

const readSteps = (blocks: DraftBlock[], block: Omit<DraftBlock, "steps">): BlockParser => {
  const steps: DraftStep[] = [];
  blocks.push({ ...block, steps });
  return (text, line) => {
    const [id = "", target, choice, ...words] = text.split(" ");
    if (target === undefined || words.length > 0)
      throw new SuiteSyntaxError(line, "a step must consist of a label, a state and an optional choice");
    steps.push({ id, target, choice, line });
  };
};

const parseValue = (text: string, line: number): TlaValue => {
  try {
    const value = parseTlaValue(text);
    if (canonicalText(value) === text) return value;
    throw new SuiteSyntaxError(line, "a value is not in canonical form");
  } catch (error) {
    if (!(error instanceof ValueSyntaxError)) throw error;
    throw new SuiteSyntaxError(line, `a value cannot be parsed: ${error.message}`);
  }
};

const parseQuoted = (text: string, line: number): string => {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "string") return value;
  } catch {
    // The error is thrown below.
  }
  throw new SuiteSyntaxError(line, "expected a quoted string");
};

const parseCount = (text: string, line: number): number => {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new SuiteSyntaxError(line, "expected a non-negative integer");
};

const FIX_REGENERATE =
  "Regenerate the suite with the command in its header; see --emit in tla-conformance replay --help.";

/** An invalid line of a suite's data. Only suite readers throw it, and catch it. */
class SuiteSyntaxError extends Error {
  readonly line: number;
  constructor(line: number, message: string) {
    super(message);
    this.line = line;
  }
}
