import { describe, expect, test } from "vitest";
import { noSink, serverNames, type Transition } from "../cluster/world.ts";
import type { Broker } from "./core.ts";
import { randomBrokerSchedule, simulateBrokers } from "./simulate.ts";

/** Simulates two minutes of client requests on a local network without faults. */
const runWithoutFaults = (seed: number) => {
  const { nodes, disks, script = [] } = randomBrokerSchedule({ nodes: serverNames(3), seed, steps: 300 });
  const requests = script.filter(({ command }) => command.kind === "request");
  return simulateBrokers({ nodes, disks, seed, script: requests, until: { ms: 120_000 } }, { sink: noSink });
};

const run = (seed: number, options: { readonly faults?: boolean; readonly losesPower?: boolean } = {}) => {
  const transitions: Transition<Broker>[] = [];
  const schedule = randomBrokerSchedule({ nodes: serverNames(3), seed, steps: 300, ...options });
  const sink = (transition: Transition<Broker>): void => void transitions.push(transition);
  return { ...simulateBrokers(schedule, { sink }), transitions };
};

/** Returns every ledger state that occurred in a run. */
const ledgerStates = ({ transitions }: ReturnType<typeof run>) =>
  transitions.flatMap(({ action }) => ("ledger" in action ? action.ledger.map(({ state }) => state) : []));

describe("a simulated cluster of brokers", () => {
  test("elects a leader that heals every node when there are no faults", () => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const { world } = runWithoutFaults(seed);
      const ledgers = Object.values(world.states).map(({ ledger }) => ledger);
      expect(ledgers.filter(({ fsm }) => fsm === "LDR_HEALED")).toHaveLength(1);
      expect(ledgers.filter(({ fsm }) => fsm === "FOL_HEALED")).toHaveLength(2);
      expect(new Set(ledgers.map(({ memory }) => JSON.stringify(memory))).size).toBe(1);
    }
  });

  test("is deterministic for a given seed", () => {
    expect(run(3, { faults: true }).world).toEqual(run(3, { faults: true }).world);
  });

  test("crashes a broker right after its ledger terminates it", () => {
    // Which seeds depose a leader changes with every rule of the election.
    const faultyRuns: ReturnType<typeof run>[] = [];
    for (let seed = 1; seed <= 500 && faultyRuns.length < 2; seed += 1) {
      const result = run(seed, { faults: true });
      if (ledgerStates(result).some(({ fsm }) => fsm === "DEPOSED")) faultyRuns.push(result);
    }
    expect(faultyRuns).toHaveLength(2);
    for (const { transitions } of faultyRuns)
      for (const [index, { action, node }] of transitions.entries()) {
        const last = "ledger" in action ? action.ledger.at(-1)?.state.fsm : undefined;
        if (last === "DEPOSED")
          expect(transitions[index + 1]?.action).toEqual({ name: "Crash", args: { i: node } });
      }
  });

  test("loses the tail of the log in a power failure, but not in a process crash", () => {
    const countLossyCrashes = (losesPower: boolean): number =>
      run(7, { faults: true, losesPower }).transitions.filter(({ action, before, after, node }) => {
        const records = (world: typeof before): number => world.states[node]?.ledger.log.records ?? 0;
        return action.name === "Crash" && records(after) < records(before);
      }).length;
    expect(countLossyCrashes(false)).toBe(0);
    expect(countLossyCrashes(true)).toBeGreaterThan(0);
  });
});
