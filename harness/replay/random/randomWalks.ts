import { setImmediate } from "node:timers/promises";
import type { Command } from "fast-check";
import { edgesFrom, atEdge, isExplored, labelOf, type StateGraph } from "../graph/stateGraph.ts";
import { ReplayAborted, type ReplayDriver } from "../driver.ts";
import { type ReplayEngine, checkInitialState, type ReplayPoint } from "../checkStep.ts";
import type { Finding, Path } from "../testPath.ts";
import { pathToFinding } from "../pathText.ts";
import { findPassingInIsolation } from "../reproduce.ts";
import { takeEdge } from "../edge.ts";
import type { DifferenceReason } from "../replayReport.ts";
import { checkDisabledStep } from "../checkDisabledStep.ts";

export interface WalksOptions {
  readonly walks: number;
  /** The maximum number of steps per walk. */
  readonly length: number;
  /** The seed, which fully determines the walks. */
  readonly seed: number;
  readonly signal?: AbortSignal;
  readonly timeoutSeconds?: number;
}

/** The results of the random walks. */
export interface RandomWalks {
  /** The number of walks started, excluding those that fast-check ran while shrinking. */
  readonly walks: number;
  readonly steps: number;
  readonly longest: number;
  readonly edgesTaken: number;
  readonly statesSeen: number;
  readonly labelsTaken: number;
  /** The number of walks that ended because the implementation chose an outcome outside the graph. */
  readonly open: number;
  /** The number of disabled steps that were requested, by result. */
  readonly asked: Readonly<Record<"refused" | "excused" | "exempt" | "ignored", number>>;
  /** The first difference, shrunk by fast-check, or null if there was none. */
  readonly difference: ShrunkDifference | null;
  readonly stopped: "aborted" | "timeout" | null;
}

export interface ShrunkDifference {
  readonly finding: Finding;
  /** A seed with which one of the first `walks` walks reproduces the difference. */
  readonly seed: number;
  readonly walks: number;
  /** fast-check's path to the shrunk counterexample. */
  readonly path: string;
  readonly shrinks: number;
  /** Whether the same steps passed in a new process. */
  readonly passesAlone: boolean;
}

/** The number of walks per fast-check run. Ctrl-C and the time limit are checked between runs. */
const BATCH_SIZE = 50;

/**
 * Runs random walks through an existing graph, without TLC. A walk is a sequence of fast-check commands, with
 * one kind of command per label, and the first failing walk is shrunk. The batch with seed s is also the
 * first batch of a run with seed s, so a failure can be reproduced without the earlier batches.
 */
export const runRandomWalks = async <World>(
  graph: StateGraph,
  driver: ReplayDriver<World>,
  options: WalksOptions,
): Promise<RandomWalks> => {
  const { walks, length, seed, signal, timeoutSeconds } = options;
  const walker = { graph, driver, length, tally: createTally(graph) };
  const deadline = performance.now() + (timeoutSeconds ?? Infinity) * 1000;
  let difference: ShrunkDifference | null = null;
  let stopped: RandomWalks["stopped"] = null;
  const walkCount = graph.initial.length === 0 ? 0 : walks;
  for (
    let started = 0;
    started < walkCount && difference === null && stopped === null;
    started += BATCH_SIZE
  ) {
    await setImmediate();
    if (signal?.aborted === true) stopped = "aborted";
    else if (performance.now() > deadline) stopped = "timeout";
    if (stopped !== null) break;
    difference = await runBatch(walker, Math.min(BATCH_SIZE, walks - started), seed + started / BATCH_SIZE);
    // If there was no difference, only an interrupt can have aborted the driver.
    if (difference === null && walker.tally.statsAtFailure !== null) stopped = "aborted";
  }
  return { ...(walker.tally.statsAtFailure ?? snapshotStats(walker)), difference, stopped };
};

const runBatch = async <World>(
  walker: Walker<World>,
  walks: number,
  seed: number,
): Promise<ShrunkDifference | null> => {
  const fc = await import("./fastCheck.ts");
  const { start, command } = walkArbitraries(fc, walker);
  const commands = fc.commands([command], { maxCommands: walker.length, size: "max" });
  const property = fc.property(start, commands, (state, sequence) => {
    try {
      fc.modelRun(() => ({ model: beginWalk(walker, state), real: null }), sequence);
    } catch (error) {
      walker.tally.statsAtFailure ??= snapshotStats(walker);
      // Once the replay is aborted, every walk passes, which ends the shrinking.
      if (!(error instanceof ReplayAborted)) throw error;
    }
  });
  const details = fc.check(property, { seed, numRuns: walks });
  if (!details.failed) return null;
  const { errorInstance: error, numRuns, counterexamplePath: path, numShrinks: shrinks } = details;
  // Any other exception is a bug in the driver or the graph, not a difference.
  if (!(error instanceof WalkDifference)) throw error;
  const { finding } = error;
  const passesAlone = findPassingInIsolation(walker, [pathToFinding(finding)]).size > 0;
  return { finding, seed: details.seed, walks: numRuns, path: path ?? "", shrinks, passesAlone };
};

/** The state that all walks share. */
interface Walker<World> extends ReplayEngine<World>, Pick<WalksOptions, "length"> {
  readonly tally: ReturnType<typeof createTally>;
}

type WalkStats = Omit<RandomWalks, "difference" | "stopped">;

/** Creates the counters for the walks. */
const createTally = (graph: StateGraph) => ({
  counts: { walks: 0, steps: 0, longest: 0, open: 0 },
  asked: { refused: 0, excused: 0, exempt: 0, ignored: 0 },
  /** 1 for each edge or state that a walk has visited. */
  edges: new Uint8Array(graph.edges),
  states: new Uint8Array(graph.states),
  /**
   * A snapshot of the statistics at the first failure, so that the walks run while shrinking are not counted.
   */
  statsAtFailure: null as WalkStats | null,
});

const snapshotStats = <World>({
  graph,
  tally: { counts, asked, edges, states },
}: Walker<World>): WalkStats => ({
  ...counts,
  edgesTaken: edges.reduce((sum, taken) => sum + taken, 0),
  statesSeen: states.reduce((sum, seen) => sum + seen, 0),
  labelsTaken: new Set(graph.label.filter((_, edge) => edges[edge] === 1)).size,
  asked: { ...asked },
});

/** One command in this many uses an arbitrary label, which may be disabled in the current state. */
const ARBITRARY_LABEL_PERIOD = 8;

const PICK_RANGE = 64;

/**
 * Creates the arbitraries for a walk. The generator tracks its position in the graph, so at most about one
 * command in eight is skipped, whereas a random label would be enabled only one time in twenty. A start must
 * be generated before the commands of its walk. The result depends only on fast-check's seed, and fast-check
 * shrinks a failing walk by dropping commands.
 */
const walkArbitraries = <World>(fc: typeof import("./fastCheck.ts"), walker: Walker<World>) => {
  const { graph } = walker;
  const cursor = { state: 0 };
  const cache = new Map<number, WalkCommand<World>>();
  const command = (label: number, pick: number): WalkCommand<World> => {
    const key = label * PICK_RANGE + pick;
    const cached = cache.get(key) ?? walkCommand(walker, label, pick);
    cache.set(key, cached);
    return cached;
  };
  const randomNumber = fc.noBias(fc.noShrink(fc.nat(MAX_RANDOM)));
  return {
    start: randomNumber.map((number) => {
      cursor.state = graph.initial[number % graph.initial.length] ?? 0;
      return cursor.state;
    }),
    command: randomNumber.map((number) => {
      const pick = number % PICK_RANGE;
      const labelRoll = Math.floor(number / PICK_RANGE) % ARBITRARY_LABEL_PERIOD;
      const choice = Math.floor(number / PICK_RANGE / ARBITRARY_LABEL_PERIOD);
      const edges = edgesFrom(graph, cursor.state);
      const edge = edges[choice % edges.length];
      if (edge === undefined || labelRoll === 0) return command(choice % graph.labels.length, pick);
      cursor.state = atEdge(graph.to, edge);
      return command(atEdge(graph.label, edge), pick);
    }),
  };
};

/** A range large enough that the choices derived from one number are practically uniform. */
const MAX_RANDOM = 2 ** 31 - 1;

/** The position of a walk, which serves as the model for fast-check's commands. */
interface WalkModel<World> {
  readonly start: number;
  state: number;
  readonly edges: number[];
  point: ReplayPoint<World>;
  /** Whether the walk has ended because the implementation chose an outcome outside the graph. */
  hasLeftGraph: boolean;
}

type WalkCommand<World> = Command<WalkModel<World>, null>;

/** Thrown for a difference, so that fast-check shrinks the walk. */
class WalkDifference extends Error {
  readonly finding: Finding;
  constructor(finding: Omit<Finding, "path">, path: Path) {
    super("the implementation differs from the spec");
    this.finding = { ...finding, path: () => path };
  }
}

/** Starts a walk in an initial state. Throws WalkDifference if the implementation's state does not match. */
const beginWalk = <World>({ graph, driver, tally }: Walker<World>, start: number): WalkModel<World> => {
  tally.counts.walks += 1;
  tally.states[start] = 1;
  const before = graph.stateOf(start);
  const world = driver.initial(before);
  const reasons = checkInitialState(driver, world, before);
  if (reasons.length > 0)
    throw new WalkDifference({ state: start, edge: null, disabledStep: null, reasons }, { start, edges: [] });
  return { start, state: start, edges: [], point: { world, before }, hasLeftGraph: false };
};

/**
 * Creates the command for a label. If the label is enabled, the implementation must reach one of the spec's
 * successor states, and `pick` selects which is tried first. If it is disabled, half of the commands run a
 * negative test and the others are skipped.
 */
const walkCommand = <World>(walker: Walker<World>, label: number, pick: number): WalkCommand<World> => {
  const { graph, length } = walker;
  const testsDisabled = pick % 2 === 0;
  return {
    check: ({ state, edges, hasLeftGraph }) =>
      !hasLeftGraph &&
      edges.length < length &&
      (edgesWithLabel(graph, state, label).length > 0 || (testsDisabled && isDisabled(graph, state, label))),
    run: (model) => {
      const choices = edgesWithLabel(graph, model.state, label);
      if (choices.length === 0) testDisabledStep(walker, model, label);
      else takeStep(walker, model, rotate(choices, pick));
    },
    toString: () => labelOf(graph, label).text,
  };
};

const takeStep = <World>(
  walker: Walker<World>,
  model: WalkModel<World>,
  choices: readonly number[],
): void => {
  const { graph, tally } = walker;
  const { start, state, edges } = model;
  let taken: { readonly edge: number; readonly next: () => ReplayPoint<World> | null } | undefined;
  let difference: { readonly edge: number; readonly reasons: readonly DifferenceReason[] } | undefined;
  for (const edge of choices) {
    const { outcome, next } = takeEdge(walker, model.point, edge);
    if (outcome.kind === "different" && outcome.reasons[0]?.kind === "failed") {
      // A crash is a failure even if the step succeeds for another successor.
      [taken, difference] = [undefined, { edge, reasons: outcome.reasons }];
      break;
    }
    if (outcome.kind === "excused") taken ??= { edge, next };
    if (outcome.kind === "different") difference ??= { edge, reasons: outcome.reasons };
    if (outcome.kind !== "same") continue;
    taken = { edge, next };
    break;
  }
  const point = taken?.next();
  if (taken !== undefined && point != null) {
    model.state = atEdge(graph.to, taken.edge);
    model.point = point;
    edges.push(taken.edge);
    tally.counts.steps += 1;
    tally.counts.longest = Math.max(tally.counts.longest, edges.length);
    tally.edges[taken.edge] = 1;
    tally.states[model.state] = 1;
    return;
  }
  if (difference !== undefined)
    throw new WalkDifference(
      { ...difference, state, disabledStep: null },
      { start, edges: [...edges, difference.edge] },
    );
  leaveGraph(walker, model);
};

const leaveGraph = <World>({ tally }: Walker<World>, model: WalkModel<World>): void => {
  model.hasLeftGraph = true;
  tally.counts.open += 1;
};

const testDisabledStep = <World>(walker: Walker<World>, model: WalkModel<World>, label: number): void => {
  const { start, state, edges, point } = model;
  const outcomes = checkDisabledStep(walker, { ...point, state, label });
  if (outcomes.length === 0) walker.tally.asked.refused += 1;
  for (const outcome of outcomes) {
    if (outcome.kind === "forbidden")
      throw new WalkDifference(
        { state, edge: null, disabledStep: label, reasons: [outcome.why] },
        { start, edges },
      );
    if (outcome.kind === "undecided") leaveGraph(walker, model);
    else walker.tally.asked[outcome.kind] += 1;
  }
};

const isDisabled = (graph: StateGraph, state: number, label: number): boolean =>
  isExplored(graph, state) &&
  !graph.cutLabels(state).includes(label) &&
  labelOf(graph, label).chosen === undefined;

const edgesWithLabel = (graph: StateGraph, state: number, label: number): readonly number[] =>
  [...edgesFrom(graph, state)].filter((edge) => graph.label[edge] === label);

const rotate = (choices: readonly number[], pick: number): readonly number[] => {
  const offset = pick % choices.length;
  return [...choices.slice(offset), ...choices.slice(0, offset)];
};
