import { isDeepStrictEqual } from "node:util";
import type { Problem } from "../../../traces/problem.ts";
import { stateText } from "../../spec/value.ts";
import type { ReplayDriver } from "../driver.ts";
import { endingOf } from "../ending.ts";
import { MAX_FAILURES } from "../failures.ts";
import type { SimulatedBehaviour } from "../graph/simulate/simulateReader.ts";
import {
  endOf,
  indexGraph,
  labelOf,
  withChosen,
  stepTables,
  type GraphLabel,
  type StateGraph,
} from "../graph/stateGraph.ts";
import { labelOfFinding, likenessOf, MOST_GROUPS } from "../groups.ts";
import type { Engine } from "../judge.ts";
import { createTrial } from "../negative.ts";
import { askedPath, labelsAlong, statesAlong } from "../pathText.ts";
import { walkCover } from "../positive.ts";
import { reasonsAtEnd } from "../proof.ts";
import type { ReplayedDeviation, ReplayFailure, ReplayReport } from "../replayReport.ts";
import { sampleOf, type Sample } from "../sample.ts";
import type { AskedPath, Finding, Observer } from "../walk.ts";

/** What following behaviours has shown, so far. */
export interface Followed extends Pick<
  ReplayReport,
  "negative" | "compared" | "failuresTotal" | "failureKinds"
> {
  readonly behaviours: number;
  /** Steps that TLC took. */
  readonly steps: number;
  /** Of those: the implementation did the same, or what a deviation excuses. */
  readonly covered: number;
  /** Steps that were not tried because the driver deviates before them, and cannot load a state. */
  readonly behind: number;
  /**
   * By action: steps that the implementation never takes, because it chooses another outcome that the spec may allow.
   */
  readonly unobserved: Readonly<Record<string, number>>;
  /** All declared ones; random behaviours need not reach each. */
  readonly deviations: readonly ReplayedDeviation[];
  /** The first kinds of failure, shortest first. */
  readonly failures: readonly ReplayFailure[];
  /** Why the last behaviours were not followed. */
  readonly ended: Problem | undefined;
}

interface FollowOptions {
  /** The share of the forbidden steps to request (default: up to a hundred per state). */
  readonly negative?: number | undefined;
  readonly seed: number;
  /** The command that repeats the behaviours up to the one with this number. */
  readonly commandFor: (behaviour: number) => string | null;
}

export interface BehaviourReplay {
  readonly follow: (behaviour: SimulatedBehaviour) => void;
  readonly followed: () => Followed;
}

/**
 * Replays behaviours one by one and keeps none of them. Each is a graph of its own, a chain: the engine follows it and
 * requests, in every state, steps that are not possible there.
 */
export const createBehaviourReplay = <World>(
  driver: ReplayDriver<World>,
  instances: readonly GraphLabel[],
  options: FollowOptions,
): BehaviourReplay => {
  const known = labelInstances(instances);
  const { seed, negative: rate = defaultRate(known.labels.length) } = options;
  const failures = createBehaviourFailures(known.labels, options);
  const sums = { behaviours: 0, steps: 0, covered: 0, behind: 0 };
  const negative = { pairs: 0, checked: 0, ignored: 0 };
  const [exempt, unobserved] = [new Map<string, number>(), new Map<string, number>()];
  const excused = new Map(driver.deviations.map((deviation) => [deviation, { edges: 0, pairs: 0 }]));
  let compared: readonly string[] = [];
  let ended: Problem | undefined;
  const end = (error: unknown): void => {
    ended = endingOf(error, failures.report().failuresTotal > 0);
  };
  const follow = (behaviour: SimulatedBehaviour): void => {
    if (ended !== undefined) return;
    const graph = chainOf(behaviour, known);
    const engine = { graph, driver };
    const sample = sampleOf(graph, rate, seed + behaviour.number);
    const found = (finding: Finding): void => failures.add(engine, finding, behaviour.number);
    const { walked, refusals } = followChain(engine, sample, { found, ended: end });
    if (compared.length === 0) ({ compared } = walked);
    sums.behaviours += 1;
    sums.steps += graph.edges;
    sums.covered += walked.covered;
    if (driver.load === undefined && walked.excused.size > 0) sums.behind += graph.edges - walked.covered;
    negative.pairs += sample.pairs;
    negative.checked += refusals.checked;
    negative.ignored += refusals.ignored;
    for (const [reason, count] of refusals.exempt) exempt.set(reason, (exempt.get(reason) ?? 0) + count);
    for (const step of walked.unobserved) {
      const { action } = labelOf(graph, endOf(graph.label, step));
      unobserved.set(action, (unobserved.get(action) ?? 0) + 1);
    }
    for (const [deviation, counts] of excused) {
      counts.edges += walked.excused.get(deviation) ?? 0;
      counts.pairs += refusals.excused.get(deviation) ?? 0;
    }
  };
  const followed = (): Followed => ({
    ...sums,
    unobserved: Object.fromEntries(unobserved),
    negative: {
      ...negative,
      rate,
      seed,
      exempt: Object.fromEntries(exempt),
      excused: [...excused.values()].reduce((sum, { pairs }) => sum + pairs, 0),
    },
    deviations: [...excused].map(([{ id, reason, where }, counts]) => ({ id, reason, where, ...counts })),
    ...failures.report(),
    compared,
    ended,
  });
  return { follow, followed };
};

/** Default number of requests per state: TLC takes longer for a state than they do. */
const QUESTIONS_PER_STATE = 100;

const defaultRate = (labels: number): number =>
  labels <= QUESTIONS_PER_STATE ? 1 : Number((QUESTIONS_PER_STATE / labels).toPrecision(2));

/** One test takes all steps. */
const followChain = <World>(
  engine: Engine<World>,
  sample: Sample,
  { found, ended }: Pick<Observer<World>, "found" | "ended">,
) => {
  const { edges } = engine.graph;
  const tests = edges === 0 ? [] : [Int32Array.from({ length: edges }, (_, edge) => edge)];
  const trial = createTrial(engine, sample, found);
  const walked = walkCover(engine, { tests }, { visited: trial.ask, found, ended, foresee: trial.foresee });
  return { walked, refusals: trial.refusals() };
};

/** The labels of some instances of actions, and which label each instance has. */
interface InstanceLabels {
  /** Without duplicates. */
  readonly labels: readonly GraphLabel[];
  /** By instance. */
  readonly numbers: readonly number[];
}

/** Instances of one action with the same arguments, from two places of the spec, have one label. */
export const labelInstances = (instances: readonly GraphLabel[]): InstanceLabels => {
  const byText = new Map(instances.map((label) => [label.text, label]));
  const numbers = new Map([...byText.keys()].map((text, number) => [text, number]));
  return {
    labels: [...byText.values()],
    numbers: instances.map(({ text }) => numbers.get(text) ?? -1),
  };
};

/**
 * A behaviour as a graph: a chain, and for each state the other possible steps, whose targets are unknown
 * (`cutLabels`). States that TLC did not leave are unexplored.
 */
export const chainOf = (behaviour: SimulatedBehaviour, { labels, numbers }: InstanceLabels): StateGraph => {
  const { states, chosen, args, possible } = behaviour;
  const label = Int32Array.from(chosen, (instance) => numbers[instance] ?? -1);
  const steps = Array.from(label, (number, step) =>
    withChosen(labelOf({ labels }, number), args[step] ?? []),
  );
  return indexGraph({
    states: states.length,
    initial: [0],
    labels,
    from: Int32Array.from(chosen, (_, step) => step),
    to: Int32Array.from(chosen, (_, step) => step + 1),
    ...stepTables(steps, Int32Array.from(steps.keys()), { labels, label }),
    beyond: 0,
    cutLabels: (state) => {
      const all = (possible[state] ?? []).map((instance) => numbers[instance] ?? -1);
      // One of them is the step that was taken; a second of its label leads somewhere else.
      const taken = all.findIndex((number) => number === label[state]);
      return [...new Set(all.filter((_, place) => place !== taken))];
    },
    isUnexplored: (state) => (possible[state] ?? null) === null,
    stateOf: (state) => {
      const values = states[state];
      if (values === undefined) throw new Error(`the behaviour has no state ${state}`);
      return values;
    },
  });
};

/** Failures of many behaviours; similar ones are reported once, with the shortest behaviour that shows them. */
const createBehaviourFailures = (labels: readonly GraphLabel[], { seed, commandFor }: FollowOptions) => {
  const likeness = likenessOf(labels);
  const kinds = new Map<string, ReplayFailure>();
  let total = 0;
  const add = <World>(engine: Engine<World>, finding: Finding, behaviour: number): void => {
    total += 1;
    const { why } = finding;
    const key = likeness(labelOfFinding(engine.graph, finding), why);
    const known = kinds.get(key);
    if (known === undefined && kinds.size === MOST_GROUPS) return;
    const count = (known?.count ?? 0) + 1;
    const path = labelsAlong(engine.graph, askedPath(finding));
    const isShorter = known === undefined || path.length < known.path.length;
    const shortest = isShorter
      ? { path, step: path.length, why, seed, command: commandFor(behaviour), ...proofOf(engine, finding) }
      : known;
    kinds.set(key, { ...shortest, count });
  };
  const report = () => ({
    failures: [...kinds.values()]
      .sort((left, right) => left.path.length - right.path.length)
      .slice(0, MAX_FAILURES),
    failuresTotal: total,
    failureKinds: kinds.size,
  });
  return { add, report };
};

/**
 * An earlier difference on the path may hide this one when the path is followed alone; without its round trips it may
 * show.
 */
const proofOf = <World>(engine: Engine<World>, finding: Finding) => {
  const whole = askedPath(finding);
  const straight = withoutRounds(engine.graph, whole);
  const isStraight = isDeepStrictEqual(reasonsAtEnd(engine, straight), finding.why);
  const why = isStraight ? finding.why : reasonsAtEnd(engine, whole);
  const shown = isStraight ? straight : (why ?? []).length > 0 ? whole : null;
  const path = labelsAlong(engine.graph, shown ?? whole);
  const counterexample = statesAlong(engine.graph, shown ?? whole);
  const alone = why?.length === 0 && { passesAlone: true as const };
  return { shortest: shown === null ? null : path, ...alone, examples: [path], counterexample };
};

/** A path through a chain, without the steps between two equal states. */
const withoutRounds = (graph: StateGraph, whole: AskedPath): AskedPath => {
  const last = whole.forbidden === null ? whole.edges.length - 1 : whole.edges.length;
  const states = [whole.start, ...whole.edges.slice(0, last).map((edge) => endOf(graph.to, edge))];
  const texts = states.map((state) => stateText([...graph.stateOf(state).values()]));
  // The path goes on from the last visit of each state.
  const lastVisits = new Map(texts.map((text, place) => [text, place]));
  const lastVisitAt = (place: number): number => lastVisits.get(texts[place] ?? "") ?? place;
  const kept: number[] = [];
  for (let place = lastVisitAt(0); place < last; place = lastVisitAt(place + 1))
    kept.push(whole.edges[place] ?? -1);
  return { ...whole, edges: [...kept, ...whole.edges.slice(last)] };
};
