import type { Deviation } from "./driver.ts";
import { createForbiddenSteps } from "./forbiddenSteps.ts";
import { judgeForbidden } from "./forbidden.ts";
import { forbiddenRequests } from "./foreseen.ts";
import type { Engine } from "./judge.ts";
import { WHOLE, type Shard } from "../shard.ts";
import type { Sample } from "./sample.ts";
import { isExplored, type StateGraph } from "./graph/stateGraph.ts";
import { tally, type Finding, type Visit } from "./walk.ts";

export type Trial<World> = ReturnType<typeof createTrial<World>>;

/**
 * Requests, in every state, every label that no step has there, except steps that leave the constraint: the
 * implementation must refuse, or do another step that the spec has. Worlds are values, so that every request starts
 * afresh.
 */
export const createTrial = <World>(
  engine: Engine<World>,
  sample: Omit<Sample, "pairs">,
  found: (finding: Finding, turn: number) => void,
  shard: Shard = WHOLE,
) => {
  const { graph, driver } = engine;
  const refusals = {
    checked: 0,
    /** Pairs in the sample whose states have no world to start from. */
    missed: 0,
    /** Taken with no effect, as the target declares. */
    ignored: 0,
    /** Taken, for a reason that the target gives. */
    exempt: new Map<string, number>(),
    /** Taken, by the deviation that excuses it. */
    excused: new Map<Deviation, number>(),
  };
  const turns = { shard, last: 0 };
  const deal = createDealer(graph, sample, turns);
  const foresee = () => createDealer(graph, sample, { ...turns });
  const request = ({ world, before, state, path }: Visit<World>, label: number): void => {
    refusals.checked += 1;
    for (const outcome of judgeForbidden(engine, { world, before, state, label }))
      if (outcome.kind === "excused") tally(refusals.excused, outcome.deviation);
      else if (outcome.kind === "exempt") tally(refusals.exempt, outcome.reason);
      else if (outcome.kind === "ignored") refusals.ignored += 1;
      else found({ state, edge: null, forbidden: label, path, why: [outcome.why] }, turns.last);
  };
  return {
    /** Requests every chosen step that the spec does not have in the state. */
    ask: (visit: Visit<World>): void => {
      // For a state that was loaded: the walk foresees only the states that it reaches itself.
      driver.foresee?.(() => forbiddenRequests(graph, visit.state, foresee()));
      deal(visit.state, (label) => request(visit, label));
    },
    /** Records that a state has no world to start from. */
    miss: (state: number): void => deal(state, () => (refusals.missed += 1)),
    /** The results so far. */
    refusals: () => refusals,
    /** Returns a function that tells which steps `ask` will request in a state. */
    foresee,
    /** Takes a turn for something else that the replay has met. */
    nextTurn: (): number => (turns.last += 1),
  };
};

/**
 * Numbers what a replay meets. Machines that share one meet the same things in the same order, so the numbers say
 * which forbidden steps each of them requests.
 */
interface Turns {
  readonly shard: Shard;
  last: number;
}

/** Gives a turn to each label that is chosen in a state, and iterates over those of this machine. */
const createDealer = (graph: StateGraph, sample: Omit<Sample, "pairs">, turns: Turns) => {
  const forbidden = createForbiddenSteps(graph);
  const { index, of } = turns.shard;
  return (state: number, use: (label: number) => void): void => {
    if (sample.rate === 0 || !isExplored(graph, state)) return;
    forbidden.each(state, (label) => {
      if (!sample.includes(state, label)) return;
      turns.last += 1;
      if (turns.last % of === index % of) use(label);
    });
  };
};
