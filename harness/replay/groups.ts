import { at } from "./graph/intTables.ts";
import { endOf, labelOf, searchGraph, type GraphLabel, type StateGraph } from "./graph/stateGraph.ts";
import type { Finding } from "./walk.ts";
import { canonicalText, type TlaValue } from "../spec/value.ts";
import type { ReplayWhy } from "./replayReport.ts";

/** Similar findings. */
export interface FailureGroup {
  /** What they have in common. */
  readonly likeness: string;
  readonly count: number;
  /** The turn at which the first was found. */
  readonly first: number;
  /** At most three of them, those nearest to an initial state, nearest first. */
  readonly nearest: readonly NearFinding[];
}

type NearFinding = Nearness & { readonly finding: Finding };

/** What decides which of several findings is shown. */
export interface Nearness {
  /** Steps of a shortest path that shows the same step, that step included. */
  readonly distance: number;
  /** Whether the step done was the requested one: preferred among equally near findings. */
  readonly isDirect: boolean;
  readonly turn: number;
}

/** The nearest first. */
export const compareNearness = (left: Nearness, right: Nearness): number =>
  left.distance - right.distance || Number(right.isDirect) - Number(left.isDirect) || left.turn - right.turn;

/** The nearest group first; of equally near ones, the one that was found first. */
export const compareGroups = (left: Ranked, right: Ranked): number =>
  (left.nearest[0]?.distance ?? 0) - (right.nearest[0]?.distance ?? 0) || left.first - right.first;

interface Ranked {
  readonly first: number;
  readonly nearest: readonly Nearness[];
}

export type FailureGroups = ReturnType<typeof createFailureGroups>;

/** Nobody needs more kinds of failure, and a thoroughly broken implementation must not fill the memory. */
export const MOST_GROUPS = 1000;
export const MOST_EXAMPLES = 3;

/** Sorts findings into groups as they come, a million of them if need be. */
export const createFailureGroups = (graph: StateGraph) => {
  const groups = new Map<string, FailureGroup & { count: number; nearest: NearFinding[] }>();
  const likeness = likenessOf(graph.labels);
  const totals = { edges: 0, forbidden: 0 };
  let depths: Int32Array | undefined;
  return {
    /** Later findings have higher turns. */
    add: (finding: Finding, turn: number): void => {
      totals[finding.forbidden === null ? "edges" : "forbidden"] += 1;
      const label = labelOfFinding(graph, finding);
      const key = likeness(label, finding.why);
      const group = groups.get(key) ?? { likeness: key, count: 0, first: turn, nearest: [] };
      if (group.count === 0 && groups.size === MOST_GROUPS) return;
      groups.set(key, group);
      group.count += 1;
      depths ??= searchGraph(graph).depth;
      const distance = label === null ? 0 : at(depths, finding.state) + 1;
      const near = { finding, distance, isDirect: isDirect(finding), turn };
      const place = group.nearest.findIndex((other) => compareNearness(near, other) < 0);
      group.nearest.splice(place < 0 ? group.nearest.length : place, 0, near);
      group.nearest.length = Math.min(group.nearest.length, MOST_EXAMPLES);
    },
    /** All findings, including those that are in no group: of edges and initial states, and of forbidden steps. */
    totals,
    /** Nearest first. */
    all: (): readonly FailureGroup[] => [...groups.values()].sort(compareGroups),
  };
};

const isDirect = ({ why }: Finding): boolean =>
  why.every((reason) => reason.kind !== "forbidden" || reason.done === undefined);

/** The label that a finding is about. A finding about an initial state has no label. */
export const labelOfFinding = (graph: StateGraph, { edge, forbidden }: Finding): GraphLabel | null => {
  const label = forbidden ?? (edge === null ? null : endOf(graph.label, edge));
  return label === null ? null : labelOf(graph, label);
};

/**
 * What makes two failures the same failure: the action, the kind of difference and its place, whatever the nodes are
 * called and however large the numbers are.
 */
export type Likeness = (label: GraphLabel | null, why: readonly ReplayWhy[]) => string;

/**
 * Nodes are the model values and strings in label arguments: those that occur only in states (Leader, Nil) have a meaning.
 */
export const likenessOf = (labels: readonly GraphLabel[]): Likeness => {
  const nodes = new Set(labels.flatMap(({ args }) => Object.values(args).flatMap(namesIn)));
  return (label, why) => {
    const shape = shaper(nodes);
    const head = headOf(label, why).map((text) => shape(text));
    return [...head, ...new Set(why.map((reason) => shapeOf(reason, shape)))].join("\n");
  };
};

/** The step in question; a forbidden one is the one that was done, whichever was requested. */
const headOf = (label: GraphLabel | null, [first]: readonly ReplayWhy[]): readonly string[] => {
  const args = Object.entries(label?.args ?? {}).map(([name, value]) => `${name}=${canonicalText(value)}`);
  return first?.kind === "forbidden" ? [first.done ?? label?.text ?? ""] : [label?.action ?? "", ...args];
};

const namesIn = (value: TlaValue): readonly string[] =>
  value.kind === "model" ? [value.name] : value.kind === "string" ? [value.value] : [];

/** Nodes in order of appearance, other numbers as `#`. */
const shaper = (nodes: ReadonlySet<string>): ((text: string) => string) => {
  const known = new Map<string, string>();
  const rename = (word: string): string => {
    if (/^\d+$/.test(word)) return "#";
    if (!nodes.has(word)) return word;
    const name = known.get(word) ?? `node ${known.size + 1}`;
    known.set(word, name);
    return name;
  };
  return (text) => text.replace(/-?\b\w+\b/g, (word) => rename(word.replace(/^-(?=\d)/, "")));
};

const shapeOf = (why: ReplayWhy, shape: (text: string) => string): string => {
  switch (why.kind) {
    case "state":
      return `state ${shape(why.path)} ${plain(why.expected, shape)} ${plain(why.logged, shape)}`;
    case "forbidden":
      return why.failed === true
        ? failedShape(why.reason, shape)
        : `forbidden ${why.paths.map(shape).join(" ")}`;
    case "action":
      return `action ${shape(why.performed)}`;
    case "failed":
      return failedShape(why.reason, shape);
    case "outcome":
    case "refused":
    case "promise":
    case "deviation":
      return `${why.kind} ${shape(why.reason)}`;
  }
};

/** Without what it printed, and without addresses in what it threw. */
const failedShape = (reason: string, shape: (text: string) => string): string =>
  `failed ${shape((reason.split("\n")[0] ?? "").replace(/\b0x[\da-f]+\b/gi, "0"))}`;

/** Only names and booleans count as values; collections and absent values are distinguished only by kind. */
const plain = (text: string, shape: (text: string) => string): string =>
  /^[\w"-]+$/.test(text) ? shape(text) : (text[0] ?? "");
