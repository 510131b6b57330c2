import { setImmediate } from "node:timers/promises";
import { isStopRequested } from "../../tlc/signalWatchdog.ts";
import type { ReplayEngine } from "../checkStep.ts";
import { createDisabledSteps } from "../disabledSteps.ts";
import { ReplayAborted, type ReplayDriver } from "../driver.ts";
import { atEdge, edgesFrom, type StateGraph } from "../graph/stateGraph.ts";
import { NegativeCounts } from "../negativeTests.ts";
import { predictNextRequests } from "../predictRequests.ts";
import { isInconclusive, runPath } from "../runPath.ts";
import type { FailedPath, Finding } from "../testPath.ts";
import { mayDivert, shrinkWalk } from "./shrinkWalk.ts";
import { planWalk, type WalkRules } from "./walkSource.ts";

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
  /** The number of walks started. */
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
  /** The first difference after shrinking, or null if there was none. */
  readonly difference: ShrunkDifference | null;
  readonly stopped: "aborted" | "timeout" | null;
}

export interface ShrunkDifference {
  readonly shortest: FailedPath;
  /** A seed with which the last of `walks` walks reproduces the difference. */
  readonly seed: number;
  readonly walks: number;
  readonly shrinks: number;
  /** Whether the same steps passed in a new process. */
  readonly passesAlone: boolean;
}

/** The number of walks per seed. Ctrl-C and the time limit are checked between batches. */
const BATCH_SIZE = 50;

/**
 * Runs random walks through an existing graph, without TLC, and shrinks the first failing walk. The batch with
 * seed s is also the first batch of a run with seed s, so a failure can be reproduced without the earlier batches.
 */
export const runRandomWalks = async <World>(
  graph: StateGraph,
  driver: ReplayDriver<World>,
  { walks, length, seed: firstSeed, signal, timeoutSeconds = Infinity }: WalksOptions,
): Promise<RandomWalks> => {
  const engine = { graph, driver };
  const walker = new Walker(engine, length);
  const deadline = performance.now() + timeoutSeconds * 1000;
  for (let started = 0; started < walks && graph.initial.length > 0; started += 1) {
    const seed = firstSeed + Math.floor(started / BATCH_SIZE);
    const number = started % BATCH_SIZE;
    if (number === 0) {
      await setImmediate();
      if (isStopRequested(signal)) return walker.result(null, "aborted");
      if (performance.now() > deadline) return walker.result(null, "timeout");
    }
    let finding: Finding | null;
    try {
      finding = walker.walk(seed, number);
    } catch (error) {
      if (error instanceof ReplayAborted) return walker.result(null, "aborted");
      throw error;
    }
    if (finding !== null)
      return walker.result({ ...shrinkWalk(engine, finding), seed, walks: number + 1 }, null);
  }
  return walker.result(null, null);
};

/** Runs walks and keeps their statistics. */
class Walker<World> {
  readonly #engine: ReplayEngine<World>;
  readonly #length: number;
  readonly #rules: WalkRules;
  readonly #counts = { walks: 0, steps: 0, longest: 0, open: 0 };
  readonly #negative = new NegativeCounts();
  /** 1 for each edge or state that a walk has visited. */
  readonly #edges: Uint8Array;
  readonly #states: Uint8Array;

  constructor(engine: ReplayEngine<World>, length: number) {
    this.#engine = engine;
    this.#length = length;
    this.#rules = {
      edgesAt: (state) => [...edgesFrom(engine.graph, state)],
      disabledAt: createDisabledSteps(engine.graph).at,
      negativeRates: { first: 1 / 16, further: 0 },
    };
    this.#edges = new Uint8Array(engine.graph.edges);
    this.#states = new Uint8Array(engine.graph.states);
  }

  /** Runs the walk that a seed and a number determine, and returns its failure, if any. */
  walk(seed: number, number: number): Finding | null {
    const { graph } = this.#engine;
    const { start, source } = planWalk(graph, this.#rules, { seed, number, length: this.#length });
    const options = { mayDivert, predict: predictNextRequests };
    const counts = this.#counts;
    counts.walks += 1;
    this.#states[start] = 1;
    let length = 0;
    for (const step of runPath(this.#engine, start, source, options)) {
      if (step.reasons.length > 0) return step;
      if (step.kind === "disabled") this.#negative.add(step.outcomes);
      if (isInconclusive(step) || step.next() === null) counts.open += 1;
      else if (step.kind === "edge") {
        length += 1;
        counts.steps += 1;
        counts.longest = Math.max(counts.longest, length);
        this.#edges[step.edge] = 1;
        this.#states[atEdge(graph.to, step.edge)] = 1;
      }
    }
    return null;
  }

  result(difference: RandomWalks["difference"], stopped: RandomWalks["stopped"]): RandomWalks {
    const sum = (counts: Iterable<number>): number => [...counts].reduce((total, count) => total + count, 0);
    const { refused, excused, exempt, ignored } = this.#negative;
    const takenLabels = this.#engine.graph.label.filter((_, edge) => this.#edges[edge] === 1);
    return {
      ...this.#counts,
      edgesTaken: takenLabels.length,
      statesSeen: this.#states.filter(Boolean).length,
      labelsTaken: new Set(takenLabels).size,
      asked: { refused, excused: sum(excused.values()), exempt: sum(exempt.values()), ignored },
      difference,
      stopped,
    };
  }
}
