import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { ScriptCommand } from "../cluster/script.ts";
import { serverNames } from "../cluster/world.ts";
import { step as correctStep } from "../elector/step.ts";
import type { StepFunction } from "../elector/types.ts";
import { mutants } from "../mutants/mutants.ts";
import { findViolations } from "./fixtures/invariants.ts";
import type { TermPersistence, Transition } from "./core.ts";
import { type ElectionSchedule, randomScenario, simulate } from "./simulate.ts";
import { isNightly } from "../cluster/fixtures/nightly.ts";

// Runs random fault schedules. A failing schedule is shrunk command by command, and its seed is
// printed.

/** The number of runs for the strongest property. Each of the weaker ones gets a quarter as many. */
const RUNS = isNightly ? 1200 : 200;
const STEPS = 100;

/** The timeout allows for a busy machine. The runs normally take a tenth of it. */
const TIMEOUT_MS = 120_000;

interface ScheduleOptions {
  readonly memory: TermPersistence;
  /** Whether the schedule may change quorums, and stop and start electors. */
  readonly allowOperatorCommands: boolean;
}

const OPERATOR_COMMANDS: readonly ScriptCommand["kind"][] = ["request", "macro", "stop", "start"];

/**
 * Generates subsets of the commands of a random schedule, so that failures can shrink. A subset may omit the
 * recovery from a fault.
 */
const schedules = ({ memory, allowOperatorCommands }: ScheduleOptions): fc.Arbitrary<ElectionSchedule> =>
  fc.tuple(fc.integer({ min: 1, max: 7 }), fc.nat({ max: 1_000_000 })).chain(([count, seed]) => {
    const fullSchedule = randomScenario({
      nodes: serverNames(count),
      seed,
      steps: STEPS,
      faults: true,
      memory,
    });
    const script = (fullSchedule.script ?? []).filter(
      ({ command }) => allowOperatorCommands || !OPERATOR_COMMANDS.includes(command.kind),
    );
    const subsets = fc.oneof(fc.constant(script), fc.subarray([...script]));
    return subsets.map((subset) => ({ ...fullSchedule, script: subset }));
  });

const transitionsOf = (
  schedule: ElectionSchedule,
  step: StepFunction = correctStep,
): readonly Transition[] => {
  const transitions: Transition[] = [];
  simulate({ ...schedule, step, sink: (transition) => transitions.push(transition) });
  return transitions;
};

const violatedIn = (schedule: ElectionSchedule, step?: StepFunction): ReadonlySet<string> =>
  new Set(transitionsOf(schedule, step).flatMap(findViolations));

/** These invariants hold only while all quorums are equal and no term is forgotten. */
const CONDITIONAL_INVARIANTS: readonly string[] = ["OneLeaderPerTerm", "LeaderKeepsQuorum"];

describe("under arbitrary faults, the elector", () => {
  test(
    "satisfies all invariants, including one leader per term, if terms are durable and quorums stay equal",
    async () => {
      await fc.assert(
        fc.property(schedules({ memory: "durable", allowOperatorCommands: false }), (schedule) => {
          expect([...violatedIn(schedule)]).toEqual([]);
        }),
        { numRuns: RUNS },
      );
    },
    TIMEOUT_MS,
  );

  test.each(["durable", "ledger", "volatile"] as const)(
    "satisfies all but two invariants with quorum changes, stops and %s terms",
    async (memory) => {
      await fc.assert(
        fc.property(schedules({ memory, allowOperatorCommands: true }), (schedule) => {
          const violated = [...violatedIn(schedule)].filter((name) => !CONDITIONAL_INVARIANTS.includes(name));
          expect(violated).toEqual([]);
        }),
        { numRuns: RUNS / 4 },
      );
    },
    TIMEOUT_MS,
  );

  test("takes the same steps for the same schedule", { tags: "slow" }, async () => {
    await fc.assert(
      fc.property(schedules({ memory: "ledger", allowOperatorCommands: true }), (schedule) => {
        expect(transitionsOf(schedule)).toEqual(transitionsOf(schedule));
      }),
      { numRuns: 30 },
    );
  });
});

describe("the invariant checks detect", () => {
  const sampleSchedules = (allowOperatorCommands: boolean, seed = 4) =>
    fc.sample(schedules({ memory: "durable", allowOperatorCommands }), { numRuns: 150, seed });

  test("two leaders in one term and leaders without a quorum when quorums change at run time", async () => {
    // Two leaders are rare, so a change of the election may need further samples.
    const violated = new Set<string>();
    for (let seed = 4; seed < 40 && violated.size < CONDITIONAL_INVARIANTS.length; seed += 1)
      for (const schedule of await sampleSchedules(true, seed))
        for (const name of violatedIn(schedule)) violated.add(name);
    expect(violated).toEqual(new Set(CONDITIONAL_INVARIANTS));
  });

  test.each([
    ["votes-twice", "OneVotePerTerm"],
    ["votes-in-the-past", "TermNeverDecreases"],
    ["elected-by-too-few", "OneLeaderPerTerm"],
    ["keeps-supporters", "SupportersOnlyOnCandidatesAndLeaders"],
  ])("the mutant %s as a violation of %s", async (name, invariant) => {
    const mutantStep = mutants.find((mutant) => mutant.name === name)?.step;
    expect(mutantStep).toBeDefined();
    expect(
      (await sampleSchedules(false)).some((schedule) => violatedIn(schedule, mutantStep).has(invariant)),
    ).toBe(true);
  });
});

describe("random fault schedules", () => {
  const seeds = Array.from({ length: 30 }, (_, index) => index + 1);

  test("contain every kind of fault many times", () => {
    const counts = new Map<string, number>();
    for (const count of [2, 3, 5, 7])
      for (const seed of seeds)
        for (const { action } of transitionsOf(
          randomScenario({ nodes: serverNames(count), seed, steps: 200, faults: true }),
        ))
          counts.set(action.name, (counts.get(action.name) ?? 0) + 1);
    for (const name of ["LinkDown", "Crash", "Start", "Stop", "SetQuorum", "ApplyNodeAvailable"])
      expect(counts.get(name), name).toBeGreaterThan(50);
  });

  test("contain only pauses if faults are disabled", () => {
    for (const seed of seeds) {
      const { script } = randomScenario({ nodes: serverNames(3), seed, steps: 200 });
      expect(new Set(script?.map(({ command }) => command.kind))).toEqual(new Set(["pause"]));
    }
  });
});
