import { setImmediate } from "node:timers/promises";
import { MAX_FAILURES } from "../failures.ts";
import { isExplored, labelOf, type Reached, type StateGraph } from "../graph/stateGraph.ts";
import { placeGroup, stateAfter, type PlacedGroup } from "./groupText.ts";
import { ordersOf, stepsIn } from "./orders.ts";
import { happensInTurn, refusalAt, type createTrial, type RaceEngine, type Wrong } from "./trials.ts";

/** Differences that are alike: the same actions at the same time, each refused or not. */
export interface RaceKind {
  readonly likeness: string;
  readonly actions: readonly string[];
  /** In so many runs. */
  readonly failed: number;
  /** Of those found, one with the fewest steps and the shortest way. */
  readonly example: Wrong;
  /** Runs of the example, and how many of them failed, when it was repeated; null where there was no time for that. */
  readonly repeated: { readonly runs: number; readonly failed: number } | null;
  /** The order in which the same happens one step after the other; null if it takes steps at the same time. */
  readonly inTurn: readonly number[] | null;
}

/** Adds a difference to its kind; `kinds`: by likeness. */
export const addKind = (kinds: Map<string, RaceKind>, graph: StateGraph, wrong: Wrong): void => {
  const made = kindOf(graph, wrong);
  const known = kinds.get(made.likeness);
  const example = known === undefined || compareSizes(wrong, known.example) < 0 ? wrong : known.example;
  kinds.set(made.likeness, { ...made, example, failed: wrong.runs + (known?.failed ?? 0) });
};

const kindOf = (graph: StateGraph, example: Wrong): RaceKind => {
  const { group, outcome } = example;
  const actions = group.steps.map((step) => labelOf(graph, step).action);
  const answers = actions.map((action, place) =>
    refusalAt(example, place) === null ? action : `${action} refused`,
  );
  const failure = outcome.kind === "broken" ? outcome.reason.replace(/\d+/g, "#") : null;
  const likeness = JSON.stringify([answers.toSorted(), failure]);
  return { likeness, actions, failed: 0, example, repeated: null, inTurn: null };
};

const compareSizes = ({ group: left }: Wrong, { group: right }: Wrong): number =>
  left.steps.length - right.steps.length || left.edges.length - right.edges.length;

interface Settling {
  readonly trial: ReturnType<typeof createTrial>;
  readonly reached: Reached;
  readonly signal?: AbortSignal | undefined;
  /** Runs, if there was only one group: it is not to be changed, nor repeated once more. */
  readonly onlyRuns: number | null;
}

/** For all kinds together; for a smaller group that may fail, too; and for one that has failed. */
const [MOST_MS, SMALLER_MS, AGAIN_MS] = [5000, 250, 1500];
const TURN_MS = 30;
const MOST_NEARER = 6;

/**
 * Repeats each kind of difference, the smallest first, makes its example as small as possible, and looks whether it also
 * happens one step after the other. Kinds that turn out to be alike are put together.
 */
export const settleKinds = async (
  engine: RaceEngine,
  kinds: readonly RaceKind[],
  { trial, reached, signal, onlyRuns }: Settling,
): Promise<readonly RaceKind[]> => {
  const { graph } = engine;
  const ends = performance.now() + MOST_MS;
  const settled: RaceKind[] = [];
  const isOver = (): boolean => signal?.aborted === true || performance.now() > ends;
  /** Runs a group until it fails. */
  const repeat = async (group: PlacedGroup, milliseconds: number): Promise<Repeated> => {
    const until = performance.now() + milliseconds;
    let runs = 0;
    do {
      const found = trial(group, TURN_MS);
      runs += found.runs;
      const [wrong] = found.wrong;
      const failed = found.wrong.reduce((sum, one) => sum + one.runs, 0);
      if (wrong !== undefined) return { wrong, repeated: { runs, failed } };
      await setImmediate();
    } while (performance.now() < until && !isOver());
    return { wrong: null, repeated: { runs, failed: 0 } };
  };
  const smallest = async (group: PlacedGroup): Promise<Repeated | null> => {
    for (const smaller of smallerGroups(graph, reached, group)) {
      if (isOver()) return null;
      const found = await repeat(smaller, SMALLER_MS);
      if (found.wrong !== null) return (await smallest(smaller)) ?? found;
    }
    return null;
  };
  for (const kind of kinds.toSorted((left, right) => compareSizes(left.example, right.example))) {
    const like = settled.findIndex((other) => isPart(other.actions, kind.actions));
    const known = settled[like];
    // Another step beside those that are known to fail says nothing new.
    if (known !== undefined && known.actions.length < kind.actions.length) {
      settled[like] = { ...known, failed: known.failed + kind.failed };
      continue;
    }
    if (settled.length >= MAX_FAILURES || isOver()) {
      settled.push(kind);
      continue;
    }
    const { group } = kind.example;
    const { wrong: again, repeated } =
      onlyRuns === null
        ? ((await smallest(group)) ?? (await repeat(group, AGAIN_MS)))
        : { wrong: null, repeated: { runs: onlyRuns, failed: kind.failed } };
    const wrong = again ?? kind.example;
    const own = { ...kindOf(graph, wrong), failed: kind.failed, repeated };
    const same = settled.findIndex(({ likeness }) => likeness === own.likeness);
    const before = settled[same];
    if (before !== undefined) settled[same] = { ...before, failed: before.failed + own.failed };
    else {
      const orders = ordersOf(wrong.group.steps.length);
      const inTurn = orders.find((order) => happensInTurn(engine, wrong, order)) ?? null;
      if (inTurn === null || engine.deviations.length === 0) settled.push({ ...own, inTurn });
    }
  }
  return settled;
};

interface Repeated extends Pick<RaceKind, "repeated"> {
  /** Null: it did not fail. */
  readonly wrong: Wrong | null;
}

/** Whether all of these actions are among the others, as often as they are here. */
const isPart = (actions: readonly string[], others: readonly string[]): boolean =>
  actions.every((action) => timesIn(actions, action) <= timesIn(others, action));

const timesIn = (actions: readonly string[], action: string): number =>
  actions.filter((one) => one === action).length;

/** The same without one of three steps, and the same steps in states that are nearer to the start. */
const smallerGroups = (
  graph: StateGraph,
  reached: Reached,
  { steps, ...way }: PlacedGroup,
): readonly PlacedGroup[] => {
  const fewer =
    steps.length > 2 ? steps.map((_, place) => ({ ...way, steps: steps.toSpliced(place, 1) })) : [];
  const wanted = enabled(graph, stateAfter(graph, way), steps);
  const nearer: PlacedGroup[] = [];
  for (const state of reached.order) {
    if ((reached.depth[state] ?? 0) >= way.edges.length || nearer.length === MOST_NEARER) break;
    if (isExplored(graph, state) && enabled(graph, state, steps) === wanted)
      nearer.push(placeGroup(graph, reached, { state, steps }));
  }
  return [...fewer, ...nearer];
};

/** Which of the steps the spec has in a state. */
const enabled = (graph: StateGraph, state: number, steps: readonly number[]): string => {
  const there = stepsIn(graph, state);
  return steps.map((step) => there.includes(step)).join(" ");
};
