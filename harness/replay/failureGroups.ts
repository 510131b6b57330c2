import { firstLine } from "../common/text.ts";
import { intAt } from "./graph/intTables.ts";
import { atEdge, labelOf, breadthFirstSearch, type GraphLabel, type StateGraph } from "./graph/stateGraph.ts";
import type { Finding } from "./testPath.ts";
import { canonicalText, type TlaValue } from "../spec/values/value.ts";
import type { DifferenceReason } from "./replayReport.ts";

/** A group of findings with the same signature. */
export interface FailureGroup {
  /** The signature that the findings share. The key is part of the blob format. */
  readonly likeness: string;
  readonly count: number;
  /** The sequence number of the first finding. */
  readonly first: number;
  /** Up to three of the findings, in order of distance from an initial state. */
  readonly nearest: readonly RankedFinding[];
}

type RankedFinding = FindingRank & { readonly finding: Finding };

/** The criteria that determine which finding represents a group. `turn` is the finding's sequence number. */
export interface FindingRank {
  /** The length of a shortest path that ends with the failing step. */
  readonly distance: number;
  /**
   * Whether the implementation performed the requested step. Such findings are preferred at equal distance.
   */
  readonly isDirect: boolean;
  readonly turn: number;
}

/** Orders findings by rank, nearest first. */
export const compareRanks = (left: FindingRank, right: FindingRank): number =>
  left.distance - right.distance || Number(right.isDirect) - Number(left.isDirect) || left.turn - right.turn;

/** Orders groups by the distance of their nearest finding, and then by discovery order. */
export const compareGroups = (left: RankedGroup, right: RankedGroup): number =>
  (left.nearest[0]?.distance ?? 0) - (right.nearest[0]?.distance ?? 0) || left.first - right.first;

interface RankedGroup {
  readonly first: number;
  readonly nearest: readonly FindingRank[];
}

export type FailureGroups = ReturnType<typeof createFailureGroups>;

/** The limit on groups, so that a thoroughly broken implementation cannot exhaust the memory. */
const MAX_GROUPS = 1000;
export const MAX_EXAMPLES = 3;

/** Creates a collector that groups findings as they arrive. It scales to millions of findings. */
export const createFailureGroups = (graph: StateGraph) => {
  const groups = new Map<string, FailureGroup & { count: number; nearest: RankedFinding[] }>();
  const signature = createFailureSignature(graph.labels);
  const totals = { edges: 0, disabledSteps: 0 };
  let depths: Int32Array | undefined;
  return {
    /** Adds a finding. Sequence numbers must increase. */
    add: (finding: Finding, sequenceNumber: number): void => {
      totals[finding.disabledStep === null ? "edges" : "disabledSteps"] += 1;
      const label = labelOfFinding(graph, finding);
      const key = signature(label, finding.reasons);
      const group = groups.get(key) ?? { likeness: key, count: 0, first: sequenceNumber, nearest: [] };
      if (group.count === 0 && groups.size === MAX_GROUPS) return;
      groups.set(key, group);
      group.count += 1;
      depths ??= breadthFirstSearch(graph).depth;
      const distance = label === null ? 0 : intAt(depths, finding.state) + 1;
      const ranked = { finding, distance, isDirect: isDirect(finding), turn: sequenceNumber };
      const index = group.nearest.findIndex((existing) => compareRanks(ranked, existing) < 0);
      group.nearest.splice(index < 0 ? group.nearest.length : index, 0, ranked);
      group.nearest.length = Math.min(group.nearest.length, MAX_EXAMPLES);
    },
    /**
     * The total numbers of findings on edges (including initial states) and on disabled steps, even if
     * ungrouped.
     */
    totals,
    /** Returns the groups, nearest first. */
    all: (): readonly FailureGroup[] => [...groups.values()].sort(compareGroups),
  };
};

const isDirect = ({ reasons }: Finding): boolean =>
  reasons.every((reason) => reason.kind !== "forbidden" || reason.done === undefined);

/** Returns the label of a finding, or null for a finding in an initial state. */
export const labelOfFinding = (graph: StateGraph, { edge, disabledStep }: Finding): GraphLabel | null => {
  const label = disabledStep ?? (edge === null ? null : atEdge(graph.label, edge));
  return label === null ? null : labelOf(graph, label);
};

/**
 * Computes the signature of a failure from its action and the kind and location of the difference. Node names
 * and numbers are abstracted away.
 */
export type FailureSignature = (label: GraphLabel | null, reasons: readonly DifferenceReason[]) => string;

/**
 * Creates the signature function for a graph. The model values and strings in label arguments are treated as
 * interchangeable node names. Those that occur only in states, such as Leader or Nil, are significant.
 */
export const createFailureSignature = (labels: readonly GraphLabel[]): FailureSignature => {
  const nodes = new Set(labels.flatMap(({ args }) => Object.values(args).flatMap(namesIn)));
  return (label, reasons) => {
    const normalize = createNormalizer(nodes);
    const stepParts = stepSignature(label, reasons).map((text) => normalize(text));
    return [...stepParts, ...new Set(reasons.map((reason) => reasonSignature(reason, normalize)))].join("\n");
  };
};

/**
 * Returns the step's part of a signature. For a disabled step, this is the step performed, not the one
 * requested.
 */
const stepSignature = (label: GraphLabel | null, [first]: readonly DifferenceReason[]): readonly string[] => {
  // Any step may lead to a state that violates a property.
  if (first?.kind === "property") return [];
  const args = Object.entries(label?.args ?? {}).map(([name, value]) => `${name}=${canonicalText(value)}`);
  return first?.kind === "forbidden" ? [first.done ?? label?.text ?? ""] : [label?.action ?? "", ...args];
};

const namesIn = (value: TlaValue): readonly string[] =>
  value.kind === "model" ? [value.name] : value.kind === "string" ? [value.value] : [];

/** Creates a function that numbers node names in order of appearance and replaces numbers with `#`. */
const createNormalizer = (nodes: ReadonlySet<string>): ((text: string) => string) => {
  const aliases = new Map<string, string>();
  const rename = (word: string): string => {
    if (/^\d+$/.test(word)) return "#";
    if (!nodes.has(word)) return word;
    const name = aliases.get(word) ?? `node ${aliases.size + 1}`;
    aliases.set(word, name);
    return name;
  };
  return (text) => text.replace(/-?\b\w+\b/g, (word) => rename(word.replace(/^-(?=\d)/, "")));
};

const reasonSignature = (reason: DifferenceReason, normalize: (text: string) => string): string => {
  switch (reason.kind) {
    case "state":
      return `state ${normalize(reason.path)} ${normalizeValue(reason.expected, normalize)} ${normalizeValue(reason.logged, normalize)}`;
    case "forbidden":
      return reason.failed === true
        ? crashSignature(reason.reason, normalize)
        : `forbidden ${reason.paths.map(normalize).join(" ")}`;
    case "action":
      return `action ${normalize(reason.performed)}`;
    case "failed":
      return crashSignature(reason.reason, normalize);
    case "outcome":
    case "refused":
    case "promise":
    case "property":
    case "deviation":
      return `${reason.kind} ${normalize(reason.reason)}`;
  }
};

/** Normalizes a crash message by dropping the program's output and any memory addresses. */
const crashSignature = (reason: string, normalize: (text: string) => string): string =>
  `failed ${normalize(firstLine(reason).replace(/\b0x[\da-f]+\b/gi, "0"))}`;

/** Normalizes a value. Only scalars are kept; collections and absent values are reduced to their kind. */
const normalizeValue = (text: string, normalize: (text: string) => string): string =>
  /^[\w"-]+$/.test(text) ? normalize(text) : (text[0] ?? "");
