import { branchLabels } from "../../spec/actions/branchLabels.ts";
import { statesOf, type Behaviour, type BehaviourEnd, type SampledChoice } from "./behaviour.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { authoredRange } from "../../spec/load/authoredSource.ts";

/** Counters by name. */
export type Counts = Record<string, number>;

export const addCount = (counts: Counts, key: string | number, amount = 1): void => {
  counts[key] = countOf(counts, key) + amount;
};

export const countOf = (counts: Counts, key: string | number): number =>
  Object.hasOwn(counts, key) ? (counts[key] ?? 0) : 0;

/** Adds up tables of counters. */
export const sumCounts = <Tables extends Record<keyof Tables, Counts>>(
  left: Tables,
  right: Tables,
): Tables => {
  const sum = structuredClone(left);
  for (const table of Object.keys(right) as (keyof Tables)[])
    for (const [key, count] of Object.entries<number>(right[table])) addCount(sum[table], key, count);
  return sum;
};

/** The raw statistics of many behaviours. They are part of the blob format. */
export interface Tally {
  readonly actions: readonly string[];
  readonly labels: number;
  /** Branch n is at index n - 1. */
  readonly branches: readonly Branch[];
  readonly invariants: readonly InvariantStats[];
  readonly counts: Record<
    "lengths" | "ends" | "cutShort" | "taken" | "possible" | "labels" | "branches",
    Counts
  >;
  /** The smallest fingerprints of states, in ascending order. */
  readonly fingerprints: readonly number[];
  /** Absent in the blobs of versions that did not sample. */
  readonly sampled?: readonly SampledChoice[];
}

interface Branch {
  readonly action: string;
  readonly label: string;
  readonly module: string;
  readonly line: number;
}

interface InvariantStats {
  readonly name: string;
  /** The number of states that violated the invariant. */
  readonly broken: number;
  /** The first violation, as a behaviour (from 1) and a step (0 is the initial state). */
  readonly first: { readonly behaviour: number; readonly step: number } | null;
}

/** Beyond this many distinct states, their number is estimated from the density of the smallest fingerprints. */
export const MAX_EXACT_STATES = 100_000;

const smallestFingerprints = (fingerprints: readonly number[]): number[] => [
  ...Float64Array.from(new Set(fingerprints)).sort().subarray(0, MAX_EXACT_STATES),
];

/** The ends that neither the spec's actions nor the user asked for. */
const PREMATURE_ENDS: readonly BehaviourEnd[] = ["constraint", "sampling", "error", "deviation"];

/** A behaviour is cut short if it ends prematurely before this step, and before half of the requested depth. */
const SHORT_LENGTH = 50;

/** Creates an accumulator, whose memory does not grow with the number of behaviours. */
export const createTally = (model: NumberedModel, depth: number) => {
  const { actions, labels, properties } = model;
  const counts: Tally["counts"] = {
    lengths: {},
    ends: {},
    cutShort: {},
    taken: {},
    possible: {},
    labels: {},
    branches: {},
  };
  const invariantStats = new Map(
    properties.map(({ name }): [string, InvariantStats] => [name, { name, broken: 0, first: null }]),
  );
  let fingerprints: number[] = [];
  const choices = new Set<SampledChoice>();
  const add = (behaviour: Behaviour, number: number): void => {
    const { transitions, end } = behaviour;
    addCount(counts.lengths, transitions.length);
    addCount(counts.ends, end);
    if (PREMATURE_ENDS.includes(end) && transitions.length < Math.min(depth / 2, SHORT_LENGTH))
      addCount(counts.cutShort, end);
    for (const { step, branches } of transitions) {
      addCount(counts.taken, step.named.action);
      addCount(counts.labels, step.label);
      for (const branch of branches) addCount(counts.branches, branch);
    }
    for (const [position, { fingerprint, outgoing, violated, sampled }] of statesOf(behaviour).entries()) {
      fingerprints.push(fingerprint);
      for (const choice of sampled) choices.add(choice);
      for (const action of new Set(outgoing.map(({ step }) => step.named.action)))
        addCount(counts.possible, action);
      for (const name of new Set([...violated, ...(transitions[position - 1]?.violated ?? [])])) {
        const { broken = 0, first } = invariantStats.get(name) ?? {};
        invariantStats.set(name, {
          name,
          broken: broken + 1,
          first: first ?? { behaviour: number, step: position },
        });
      }
    }
    if (fingerprints.length > 3 * MAX_EXACT_STATES) fingerprints = smallestFingerprints(fingerprints);
  };
  const result = (): Tally => ({
    actions,
    labels: labels.length,
    counts,
    invariants: [...invariantStats.values()],
    branches: listBranches(model),
    fingerprints: smallestFingerprints(fingerprints),
    sampled: distinctChoices([...choices]),
  });
  return { add, result };
};

/** Returns the choices in the order of the source. Several disjuncts may have the same choice. */
const distinctChoices = (choices: readonly SampledChoice[]): readonly SampledChoice[] =>
  [...new Map(choices.map((choice) => [JSON.stringify(choice), choice]))]
    .sort(
      ([leftKey, left], [rightKey, right]) =>
        left.module.localeCompare(right.module, "en") ||
        left.line - right.line ||
        left.column - right.column ||
        leftKey.localeCompare(rightKey, "en"),
    )
    .map(([, choice]) => choice);

const listBranches = ({ spec, coverage }: NumberedModel): Tally["branches"] =>
  coverage.actions.flatMap(({ name: action, definition, branches }) => {
    const texts = branchLabels(branches, { ...spec, definition });
    return branches.map(({ at }, index) => {
      const { module, line } = authoredRange(spec, at);
      return { action, label: texts[index] ?? "", module, line };
    });
  });

/** Combines the tallies of two shards. */
export const combineTallies = (left: Tally, right: Tally): Tally => ({
  ...left,
  counts: sumCounts(left.counts, right.counts),
  fingerprints: smallestFingerprints([...left.fingerprints, ...right.fingerprints]),
  sampled: distinctChoices([...(left.sampled ?? []), ...(right.sampled ?? [])]),
  invariants: left.invariants.map(({ name, broken, first }, index) => {
    const other = right.invariants[index] ?? { broken: 0, first: null };
    const isEarlier = (first?.behaviour ?? Infinity) < (other.first?.behaviour ?? Infinity);
    return { name, broken: broken + other.broken, first: isEarlier ? first : other.first };
  }),
});

/** The statistics of a simulation, as they appear in the JSON report. They are evidence rather than proof. */
export interface SimulationStats {
  readonly behaviours: number;
  readonly steps: number;
  /** The lengths of the behaviours, in steps. */
  readonly shortest: number;
  readonly median: number;
  readonly longest: number;
  /** The number of behaviours that are shorter than the requested depth. */
  readonly ended: number;
  /** The number of behaviours for each `BehaviourEnd`. */
  readonly ends: Readonly<Counts>;
  /** The number of behaviours that a constraint, sampling, an error or a deviation ended while they were short. */
  readonly cutShort: number;
  /** The number of distinct states. It is an estimate from `MAX_EXACT_STATES` on. */
  readonly distinct: number;
  /** The number of labels (actions with their constant arguments), and how many of them were taken. */
  readonly labels: number;
  readonly labelsTaken: number;
  /** For each action, its number of steps, and the number of states in which it was found to be enabled. */
  readonly actions: Readonly<Record<string, { readonly taken: number; readonly possible: number }>>;
  /** The actions that were never found to be enabled, except those with sampled choices. */
  readonly neverPossible: readonly string[];
  /** The choices from sets that are too large to list, of which only some values were tried. */
  readonly sampled: readonly SampledChoice[];
  /** The actions that no sampled value enabled. Other values may enable them. */
  readonly neverSampled: readonly string[];
  /** The actions that were enabled, but never taken. */
  readonly neverTaken: readonly string[];
  readonly branches: number;
  readonly untakenBranches: readonly Branch[];
  /** The invariants and action properties of the cfg. */
  readonly laws: readonly InvariantStats[];
}

export const totalOf = (counts: Counts): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0);

export const summarizeTally = ({
  actions,
  labels,
  branches,
  invariants,
  counts,
  fingerprints,
  sampled = [],
}: Tally): SimulationStats => {
  const behaviours = totalOf(counts.lengths);
  // Integer keys are enumerated in ascending order.
  const lengths = Object.keys(counts.lengths).map(Number);
  let seen = 0;
  const median = lengths.find((length) => (seen += countOf(counts.lengths, length)) >= behaviours / 2) ?? 0;
  const untaken = actions.filter((name) => countOf(counts.taken, name) === 0);
  const neverEnabled = untaken.filter((name) => countOf(counts.possible, name) === 0);
  const isSampled = (name: string): boolean => sampled.some(({ action }) => action === name);
  const largest = fingerprints[MAX_EXACT_STATES - 1];
  return {
    behaviours,
    steps: totalOf(counts.taken),
    shortest: lengths[0] ?? 0,
    median,
    longest: lengths.at(-1) ?? 0,
    ended: behaviours - countOf(counts.ends, "complete"),
    ends: counts.ends,
    cutShort: totalOf(counts.cutShort),
    distinct:
      largest === undefined ? fingerprints.length : Math.round((MAX_EXACT_STATES * 2 ** 53) / largest),
    labels,
    labelsTaken: Object.keys(counts.labels).length,
    actions: Object.fromEntries(
      actions.map((name) => [
        name,
        { taken: countOf(counts.taken, name), possible: countOf(counts.possible, name) },
      ]),
    ),
    neverPossible: neverEnabled.filter((name) => !isSampled(name)),
    sampled,
    neverSampled: neverEnabled.filter(isSampled),
    neverTaken: untaken.filter((name) => countOf(counts.possible, name) > 0),
    branches: branches.length,
    untakenBranches: branches.filter((_, index) => countOf(counts.branches, index + 1) === 0),
    laws: invariants,
  };
};
