import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { isCrashed, serverNames, stateOf } from "../../cluster/world.ts";
import type { Transition } from "../../election/core.ts";
import { randomScenario, simulate } from "../../election/simulate.ts";
import { runSimulation, selectElectorStep, unwrapParsed } from "../election/record.ts";
import { parseSimulationRequest } from "../election/requests.ts";
import type { Value } from "../values.ts";
import { type Bridge, BRIDGES, isBridge } from "./differences.ts";
import { DEFAULT_ARGS, publishedRun } from "./recorder.ts";
import { translate, type TranslatedStep } from "./translate.ts";

const runOf = (nodes: number, seed: number, faults: boolean): readonly Transition[] => {
  const transitions: Transition[] = [];
  const sink = (transition: Transition): void => void transitions.push(transition);
  simulate({ ...randomScenario({ nodes: serverNames(nodes), seed, steps: 60, faults }), sink });
  return transitions;
};

const allBridges = Object.keys(BRIDGES).filter(isBridge);
const runs = fc
  .tuple(fc.integer({ min: 2, max: 4 }), fc.integer({ min: 1, max: 10_000 }), fc.boolean())
  .map(([nodes, seed, faults]) => runOf(nodes, seed, faults));
const bridgeSets = fc.subarray<Bridge>(allBridges).map((subset) => new Set(subset));

const bagOf = ({ event }: TranslatedStep): ReadonlyMap<string, number> => {
  const { "#map": entries } = event.state?.["messages"] as {
    readonly "#map": readonly (readonly [Value, number])[];
  };
  return new Map(entries.map(([record, count]) => [JSON.stringify(record), count]));
};

const termAt = (logged: unknown): number | undefined =>
  (logged as { readonly "#at": readonly [readonly [string, number]] } | undefined)?.["#at"][0][1];

describe("a translated run", () => {
  test("never has a negative message count, and never removes a key from the message bag", async () => {
    await fc.assert(
      fc.property(runs, bridgeSets, (transitions, bridges) => {
        let before: ReadonlyMap<string, number> = new Map();
        return translate(transitions, bridges).every((step) => {
          const bag = bagOf(step);
          const hasValidCounts = [...bag.values()].every((count) => count >= 0);
          const keepsKeys = [...before.keys()].every((key) => bag.has(key));
          before = bag;
          return hasValidCounts && keepsKeys;
        });
      }),
      { numRuns: 25 },
    );
  });

  test("ends with the same terms as the original run, so no bridge hides a term change", async () => {
    await fc.assert(
      fc.property(runs, bridgeSets, (transitions, bridges) => {
        const last = transitions.at(-1);
        if (last === undefined) return;
        const translated = translate(transitions, bridges);
        for (const node of last.after.nodes) {
          const values = translated.flatMap(({ event }) =>
            event.node === node ? (termAt(event.state?.["currentTerm"]) ?? []) : [],
          );
          if (isCrashed(last.after, node)) continue;
          expect(values.at(-1) ?? 0).toBe(stateOf(last.after, node).term);
        }
      }),
      { numRuns: 25 },
    );
  });

  test("has one event with the same action for each transition, if there are no bridges or faults", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 10_000 }), (seed) => {
        const transitions = runOf(3, seed, false);
        const translated = translate(transitions, new Set());
        expect(translated.map(({ transitionIndex }) => transitionIndex)).toEqual(
          transitions.map((_, step) => step),
        );
        expect(translated.map(({ event }) => event.action)).toEqual(
          transitions.map(({ action }) => action.name),
        );
      }),
      { numRuns: 15 },
    );
  });
});

describe("recording for the published spec", () => {
  const random = { kind: "random", nodes: 3, seed: 7, steps: 30 } as const;

  test("records the same events by default, whatever the seed", () => {
    const untimedEvents = (seed: number) =>
      publishedRun(parseSimulationRequest(DEFAULT_ARGS, seed)).events.map((event) => ({ ...event, at: 0 }));
    for (let seed = 2; seed <= 20; seed += 1) {
      const request = parseSimulationRequest(DEFAULT_ARGS, seed);
      expect(unwrapParsed(runSimulation(request, selectElectorStep(undefined))).unmetExpectations).toEqual(
        [],
      );
      expect(untimedEvents(seed)).toEqual(untimedEvents(1));
    }
  });

  test("lists the bridges in the trace's purpose", () => {
    const { purpose } = publishedRun({ ...random, bridge: ["candidate-at-once", "leader-at-once"] });
    expect(purpose).toContain("bridging candidate-at-once, bridging leader-at-once");
  });

  test.each([
    ["an unknown bridge", () => publishedRun({ ...random, bridge: ["London"] }), "unknown bridge"],
    ["an unknown mutant", () => publishedRun(random, "nobody"), "unknown mutant nobody"],
    [
      "an invalid scenario",
      () => publishedRun({ kind: "scenario", file: "x.scenario", text: "node 3\n" }),
      "x.scenario:1",
    ],
  ])("rejects %s", (_, record, message) => {
    expect(record).toThrow(message);
  });
});
