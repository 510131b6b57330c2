import { hash } from "node:crypto";
import { stateText } from "../../../spec/value.ts";
import type { GraphLabel } from "../stateGraph.ts";
import type { SimulatedBehaviour } from "./simulateReader.ts";
import { createFingerprints } from "../intTables.ts";

/** Statistics of many random behaviours. */
export interface SimulateFigures {
  readonly behaviours: number;
  readonly steps: number;
  /** Of the longest behaviour. */
  readonly longest: number;
  /** Behaviours shorter than the requested depth: the constraints left no step, or TLC was stopped. */
  readonly ended: number;
  /** Distinct by digest; null when the run did not print the states. */
  readonly distinct: number | null;
  /** Kinds of steps, actions with their arguments: all, and those taken. */
  readonly labels: number;
  readonly labelsTaken: number;
  /** By action, also for those that never happen. */
  readonly actions: Readonly<Record<string, ActionFigures>>;
  readonly laws: readonly PropertyFigures[];
}

interface ActionFigures {
  /** Steps. */
  readonly taken: number;
  /** States in which it was possible, including those where TLC chose another step or a constraint forbade it. */
  readonly possible: number;
}

/** An invariant of the configuration. */
interface PropertyFigures {
  readonly name: string;
  /** States in which it did not hold. */
  readonly broken: number;
  /** The first of them: behaviour (from 1) and step (0: initial state); null when it held everywhere. */
  readonly first: { readonly behaviour: number; readonly step: number } | null;
}

interface TallyPlan {
  /** By action instance. */
  readonly labels: readonly GraphLabel[];
  /** All actions that the spec names. */
  readonly actions: readonly string[];
  readonly laws: readonly string[];
  readonly depth: number;
  readonly states: boolean;
}

/** Counts behaviours as they come; each distinct state costs some twenty bytes. */
export const createSimulateTally = ({ labels, actions, laws, depth, states }: TallyPlan) => {
  const counts = { behaviours: 0, steps: 0, longest: 0, ended: 0 };
  const taken = new Set<string>();
  const byAction = new Map(actions.map((name) => [name, { taken: 0, possible: 0 }]));
  const properties = laws.map((name) => ({ name, broken: 0, first: null as PropertyFigures["first"] }));
  const seen = createFingerprints();
  const labelOf = (instance: number): GraphLabel => {
    const label = labels[instance];
    if (label === undefined) throw new Error(`TLC printed the unknown instance ${instance}`);
    return label;
  };
  const count = (action: string, what: keyof ActionFigures): void => {
    const figures = byAction.get(action) ?? { taken: 0, possible: 0 };
    figures[what] += 1;
    byAction.set(action, figures);
  };
  const add = ({ number, chosen, possible, broken, states: visited }: SimulatedBehaviour): void => {
    counts.behaviours += 1;
    counts.steps += chosen.length;
    counts.longest = Math.max(counts.longest, chosen.length);
    if (chosen.length < depth) counts.ended += 1;
    for (const instances of possible)
      for (const action of new Set(instances?.map((instance) => labelOf(instance).action)))
        count(action, "possible");
    for (const { action, text } of chosen.map(labelOf)) {
      count(action, "taken");
      taken.add(text);
    }
    for (const [step, numbers] of broken.entries())
      for (const figures of numbers.flatMap((law) => properties[law] ?? [])) {
        figures.broken += 1;
        figures.first ??= { behaviour: number, step };
      }
    for (const state of states ? visited : [])
      seen.number(hash("sha256", stateText([...state.values()]), "buffer").readBigInt64LE());
  };
  const figures = (): SimulateFigures => ({
    ...counts,
    distinct: states ? seen.count() : null,
    labels: new Set(labels.map(({ text }) => text)).size,
    labelsTaken: taken.size,
    actions: Object.fromEntries(byAction),
    laws: properties,
  });
  return { add, figures };
};
