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
  const { group } = example;
  const actions = group.steps.map((step) => labelOf(graph, step).action);
  const answers = actions.map((action, place) =>
    refusalAt(example, place) === null ? action : `${action} refused`,
  );
  const likeness = JSON.stringify([answers.toSorted(), failureOf(example)]);
  return { likeness, actions, failed: 0, example, repeated: null, inTurn: actions.length === 1 ? [0] : null };
};

/** How the system failed, whatever the numbers are; null if it did not. */
const failureOf = ({ outcome }: Wrong): string | null =>
  outcome.kind === "broken" ? outcome.reason.replace(/\d+/g, "#") : null;

/** Another step beside those that are known to fail says nothing new. A step that fails alone explains only that failure. */
const explains = (known: RaceKind, kind: RaceKind): boolean =>
  known.actions.length < kind.actions.length &&
  isPart(known.actions, kind.actions) &&
  (known.actions.length > 1 || failureOf(known.example) === failureOf(kind.example));

const compareSizes = ({ group: left }: Wrong, { group: right }: Wrong): number =>
  left.steps.length - right.steps.length || left.edges.length - right.edges.length;

interface Settling {
  readonly trial: ReturnType<typeof createTrial>;
  readonly reached: Reached;
  readonly signal?: AbortSignal | undefined;
  /** Runs, if there was only one group: it is not to be changed, nor repeated once more. */
  readonly onlyRuns: number | null;
  /** Whether the driver cannot be asked any more, and what gets the error after which that is so. */
  readonly isEnded: () => boolean;
  readonly end: (error: unknown) => void;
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
  settling: Settling,
): Promise<readonly RaceKind[]> => {
  const { graph, deviations } = engine;
  const { signal, onlyRuns, isEnded, end } = settling;
  const ends = performance.now() + MOST_MS;
  const settled: RaceKind[] = [];
  const isStopped = (): boolean => signal?.aborted === true || isEnded() || settled.length >= MAX_FAILURES;
  const isOver = (): boolean => isStopped() || performance.now() > ends;
  const shrink = createShrink(graph, settling, isOver);
  /** Counts it with a kind that is settled already, if there is one like it. */
  const joins = (kind: RaceKind): boolean => {
    const like = settled.findIndex((other) => other.likeness === kind.likeness || explains(other, kind));
    const known = settled[like];
    if (known !== undefined) settled[like] = { ...known, failed: known.failed + kind.failed };
    return known !== undefined;
  };
  const add = (kind: RaceKind): void => {
    if (!joins(kind)) settled.push(kind);
  };
  const settle = async (kind: RaceKind): Promise<void> => {
    const isBroken = failureOf(kind.example) !== null;
    // However late it is: a plain crash must not be called a race.
    const alone = isBroken && !isStopped() ? inTurnOf(engine, kind.example).crash : null;
    if (alone !== null || isOver()) {
      add(alone === null ? kind : { ...kindOf(graph, alone), failed: kind.failed });
      return;
    }
    const { wrong, repeated } =
      onlyRuns === null
        ? await shrink(kind.example.group)
        : { wrong: null, repeated: { runs: onlyRuns, failed: kind.failed } };
    // Another way to fail is another kind.
    const isSame = wrong !== null && isBroken === (failureOf(wrong) !== null);
    if (wrong !== null && !isSame && !isBroken) add({ ...kindOf(graph, wrong), failed: wrong.runs });
    const own = { ...kindOf(graph, isSame ? wrong : kind.example), failed: kind.failed, repeated };
    if (joins(own)) return;
    const { inTurn, crash } = isBroken && !isSame ? NOT_IN_TURN : inTurnOf(engine, own.example);
    if (crash !== null) add({ ...kindOf(graph, crash), failed: isBroken ? kind.failed : 1 });
    if (isBroken ? crash === null : inTurn === null || deviations.length === 0) add({ ...own, inTurn });
  };
  for (const kind of kinds.toSorted((left, right) => compareSizes(left.example, right.example))) {
    if (kind.inTurn !== null) add(kind);
    else if (!joins(kind))
      await settle(kind).catch((error: unknown) => {
        end(error);
        add(kind);
      });
  }
  return settled;
};

const NOT_IN_TURN = { inTurn: null, crash: null };

/** Takes the steps one after the other: the order that shows the same, or the step at which the system fails. */
const inTurnOf = (engine: RaceEngine, wrong: Wrong) => {
  for (const order of ordersOf(wrong.group.steps.length)) {
    const found = happensInTurn(engine, wrong, order);
    if (found === true) return { inTurn: order, crash: null };
    if (found !== false) return { inTurn: null, crash: found };
  }
  return NOT_IN_TURN;
};

/** Looks for the smallest group like a given one that fails, too, or else repeats that. */
const createShrink = (graph: StateGraph, { trial, reached }: Settling, isOver: () => boolean) => {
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
  return async (group: PlacedGroup): Promise<Repeated> => (await smallest(group)) ?? repeat(group, AGAIN_MS);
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
