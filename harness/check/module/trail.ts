import { createNumbering } from "../../distinct.ts";
import type { Printed } from "./printed.ts";
import type { Registers } from "../../spec/writeModule.ts";
import type { Recorder } from "./recorder.ts";

/** The branches of one matched event, by number. */
export interface EventBranches {
  /** Those on the path to the furthest matched event that TLC found first; empty for a step that is not an action. */
  readonly taken: readonly number[];
  /** All branches by which the event leads to a state that agrees with the log up to it. */
  readonly possible: readonly number[];
  /** The step is not an event, but a silent step before the next one. */
  readonly silent?: true;
}

/**
 * Collects the output of a run with coverage, or with silent steps. Lines come in the order in which TLC explores states:
 * a state is numbered before its successors are explored.
 */
export const createTrail = () => {
  // For each state the one it was first reached from, by which branches, and by which silent step if not by an event.
  // All by number: there may be millions.
  const states = { from: [] as number[], by: [] as number[], via: new Map<number, number>() };
  // There are few combinations of branches and few silent steps, so each is kept once.
  const ways = createNumbering((branches: readonly number[]) => branches.join(" "));
  const steps = createNumbering();
  const ends = new Map<number, { readonly from: number; readonly by: number }>();
  const possible = new Map<string, Set<number>>();
  const note = (printed: Printed): void => {
    if (printed.kind === "now") {
      const [state = 0, from = 0, ...by] = printed.numbers ?? [];
      states.from[state] = from;
      states.by[state] = ways.number(by);
    }
    if (printed.kind === "at") {
      const [from = 0, ...by] = printed.numbers ?? [];
      ends.set(printed.trace - 1, { from, by: ways.number(by) });
    }
    if (printed.kind === "via") states.via.set(printed.state, steps.number(printed.step));
    if (printed.kind === "could") {
      const key = `${printed.trace - 1}:${printed.position - 1}`;
      possible.set(key, new Set([...(possible.get(key) ?? []), ...(printed.numbers ?? [])]));
    }
  };
  /** The steps from the initial state on. `event`: the number of the event that a step is, or that follows it. */
  const wayOf = (trace: number) => {
    const way: { readonly by: number; readonly via: number | undefined }[] = [];
    let state = ends.get(trace);
    let via: number | undefined;
    while (state !== undefined && state.from > 0) {
      way.push({ by: state.by, via });
      via = states.via.get(state.from);
      const from: number = states.from[state.from] ?? 0;
      // Follows earlier states only: a spec may print lines like ours.
      state = from < state.from ? { from, by: states.by[state.from] ?? 0 } : undefined;
    }
    let event = 1;
    return way.reverse().map((step) => ({ ...step, event: step.via === undefined ? event++ : event }));
  };
  /** The matched events of a trace (by number from 0), in order, and the silent steps between them. */
  const events = (trace: number): readonly EventBranches[] =>
    wayOf(trace).map(({ by, via, event }) => {
      const taken = (ways.items[by - 1] ?? []).filter((branch) => branch > 0);
      if (via !== undefined) return { taken, possible: taken, silent: true };
      const all = possible.get(`${trace}:${event}`) ?? [];
      return { taken, possible: [...all].filter((branch) => branch > 0) };
    });
  /** The steps that no event logs, as TLC printed them (silentSteps.ts); `before`: the event that follows, from 1. */
  const silent = (trace: number) =>
    wayOf(trace).flatMap(({ via, event }) =>
      via === undefined ? [] : [{ before: event, step: steps.items[via - 1] ?? "" }],
    );
  return { note, events, silent };
};

/**
 * Every step records in `Conf_from` the state it starts from, numbered in the order in which TLC explores states. The
 * path to the last event can then be traced back from lines that are printed once per state anyway.
 */
export const trailRecorder = (registers: Registers): Recorder => {
  registers.take("Conf_Explored", "0");
  const explored = "Conf_Register(Conf_Explored)";
  return {
    variables: { Conf_from: "0" },
    working: `Conf_SetRegister(Conf_Explored, Conf_Inc(${explored}))`,
    everyStep: `Conf_from' = ${explored}`,
    now: [explored, "Conf_from"],
    at: ["Conf_from"],
  };
};
