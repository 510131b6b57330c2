import { beforeAll, describe, expect, test } from "vitest";
import type { Divergence, DivergenceReason } from "../checkReport.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateFixture,
  validateWithSpec,
  createTestSession,
  type Event,
  type FixtureReport,
} from "../fixtures/validate.ts";
import { identifiesMutation, randomMutations, type TraceMutation } from "../fixtures/traceMutations.ts";
import {
  bagWalk,
  countersWalk,
  createSeededRandom,
  processesWalk,
  queueWalk,
  slotsWalk,
  type RandomWalk,
} from "../fixtures/randomWalks.ts";

const WALKS: Readonly<Record<string, RandomWalk>> = {
  Queue: queueWalk,
  BagNet: bagWalk,
  Slots: slotsWalk,
  Instances: countersWalk,
  Pcal: processesWalk,
};
const SPECS = Object.keys(WALKS);

/** The number of random walks per spec, and their length. Each walk gets one mutation of each kind. */
const COUNT = 18;
const LENGTH = 16;

/**
 * Generates conforming traces. Two out of three log every change; the rest log state only in every third
 * event.
 */
const conformingTraces = (walk: RandomWalk): readonly (readonly Event[])[] =>
  Array.from({ length: COUNT }, (_, seed) => {
    const events = walk(seed, LENGTH);
    return seed % 3 === 2 ? events.map(withoutState) : events;
  });

const withoutState = ({ action = "", args, state }: Event, index: number): Event => ({
  action,
  ...(args && { args }),
  ...(index % 3 === 2 && state ? { state } : {}),
});

interface ExplainedMutation {
  readonly mutation: TraceMutation;
  readonly divergence: Divergence;
  readonly modelValues: ReadonlySet<string>;
}

/**
 * Validates all mutated traces of a spec in one batch, and returns the explanations of those that diverge.
 */
const explainMutations = (name: string, walk: RandomWalk): Promise<readonly ExplainedMutation[]> =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec(name, directory);
    const originals = conformingTraces(walk);
    const mutations = originals.flatMap((events, seed) =>
      randomMutations(events, createSeededRandom(1000 + seed)),
    );
    const eventLists = [...originals, ...mutations.map(({ events }) => events)];
    const traces = eventLists.map((events, index) => ({ name: String(index), events }));
    const result = await validateWithSpec(traces, spec, {
      directory,
      session: createTestSession(`${directory}/run`),
    });
    expect(verdicts(result, originals.length)).toEqual(originals.map(() => "conforms"));
    return mutations.flatMap((mutation, index) => {
      const { divergence } = result.reportFor(String(originals.length + index));
      return divergence === undefined ? [] : [{ mutation, divergence, modelValues: spec.modelValues }];
    });
  });

const verdicts = ({ reportFor }: FixtureReport, count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => reportFor(String(index)).verdict);

describe("explanations of mutated traces", { tags: "nightly" }, () => {
  const explanations = new Map<string, readonly ExplainedMutation[]>();
  beforeAll(async () => {
    for (const [name, walk] of Object.entries(WALKS))
      explanations.set(name, await explainMutations(name, walk));
  }, 240_000);

  test.each(SPECS)("%s: identifies every mutation", (spec) => {
    const results = explanations.get(spec) ?? [];
    const unidentified = results.filter(
      ({ mutation, divergence, modelValues }) => !identifiesMutation(mutation, divergence, modelValues),
    );
    expect(results.length).toBeGreaterThan(0);
    expect(
      unidentified.map(({ mutation: { kind, position }, divergence }) => ({
        kind,
        at: position,
        divergence,
      })),
    ).toEqual([]);
  });

  test("gives a reason for every divergence, on enough mutations of each kind", () => {
    const results = [...explanations.values()].flat();
    expect(results.filter(({ divergence }) => divergence.why.length === 0)).toEqual([]);
    expect(results.length).toBeGreaterThanOrEqual(400);
    for (const kind of ["delete", "duplicate", "swap", "rename", "argument", "value"])
      expect(results.filter(({ mutation }) => mutation.kind === kind).length).toBeGreaterThanOrEqual(40);
  });

  test("rarely identifies a mutation from the explanation of a different one", () => {
    const pairs = SPECS.flatMap((spec) => {
      const results = explanations.get(spec) ?? [];
      return results.flatMap(({ mutation, modelValues }, index) => {
        const other = results[(index + 1) % results.length];
        return other === undefined ? [] : [{ mistake: mutation, modelValues, divergence: other.divergence }];
      });
    });
    const identified = pairs.filter(({ mistake: mutation, divergence, modelValues }) =>
      identifiesMutation(mutation, divergence, modelValues),
    );
    expect(pairs.length).toBeGreaterThanOrEqual(400);
    expect(identified.length).toBeLessThan(pairs.length / 20);
  });
});

const rise = (times: number, ...last: readonly Event[]): readonly Event[] => [
  ...Array.from({ length: times }, () => ({ action: "Rise" })),
  ...last,
];
const dusk = { action: "Dusk" };
const grab = { action: "Grab", args: { x: 2 } };

/**
 * Traces whose last event is not enabled, with the expected reasons as
 * `conjunct (values; arguments) line:column`.
 */
const BRANCH_CASES: Readonly<Record<string, readonly [readonly Event[], readonly string[]]>> = {
  "THEN branch, false condition": [[{ action: "High" }], ["n > 1 (n=0; ) 47:9"]],
  "ELSE branch, true condition": [rise(2, { action: "Low" }), ["~(n > 1) (n=2; ) 47:9"]],
  "THEN branch of a negated condition": [[{ action: "Dream" }], ['~(mode = "day") (mode="day"; ) 48:9']],
  "ELSE branch of a negated condition": [[dusk, { action: "Work" }], ['mode = "day" (mode="night"; ) 48:11']],
  "ELSE branch of a named disjunction, first disjunct": [
    rise(5, { action: "Rest" }),
    ["~(n > 4) (n=5; ) 10:9"],
  ],
  "ELSE branch of a named disjunction, second disjunct": [
    [dusk, { action: "Rest" }],
    ['~(mode = "night") (mode="night"; ) 10:18'],
  ],
  "under an existential quantifier": [[grab, grab], ["~(held[x]) (x=2; x=2) 50:25"]],
  "under an existential quantifier, through an operator": [
    rise(2, { action: "Climb", args: { y: 1 } }),
    ["x > n (x=1,n=2; x=1) 11:13"],
  ],
  "argument not logged": [
    rise(1, { action: "Jump" }),
    ["n > 2 (n=1; ) 51:53", "~(x > n) (x=2,n=1; x=2) 11:13", "~(x > n) (x=3,n=1; x=3) 11:13"],
  ],
  "CASE, an earlier arm applies": [[{ action: "One" }], ["~(n = 0) (n=0; ) 52:11"]],
  "CASE, the arm does not apply": [rise(1, { action: "Zero" }), ["n = 0 (n=1; ) 52:11"]],
  "CASE, OTHER": [rise(1, { action: "Many" }), ["~(n = 1) (n=1; ) 52:28"]],
  "existentially quantified condition": [
    [{ action: "Hold" }],
    [1, 2, 3].map((x) => `held[x] (x=${x}; x=${x}) 53:25`),
  ],
  "nested conditions defined in a LET": [
    [{ action: "Let" }],
    [...[1, 2, 3].map((x) => `held[x] (x=${x}; x=${x}) 9:32`), "n >= 2 (n=0; ) 54:17"],
  ],
  "inside an action, only THEN is enabled": [[{ action: "Only", args: { x: 1 } }], ["n > 1 (n=0; ) 30:18"]],
  "inside an action, only ELSE is enabled": [
    [{ action: "Never", args: { x: 1 } }],
    [
      "~(Cardinality({y \\in DOMAIN held : held[y]}) < x) (Cardinality({y \\in DOMAIN held : held[y]})=0,x=1," +
        "{y \\in DOMAIN held : held[y]}={}; x=1) 32:19",
    ],
  ],
  "inside an action, the selected branch is disabled": [
    [{ action: "Either" }],
    ["n > 1 (n=0; ) 35:35", '~(mode = "day") (mode="day"; ) 35:17'],
  ],
  "inside an action, the selected arm is disabled": [
    [{ action: "Cases" }],
    ['mode = "night" (mode="day"; ) 37:27', "~(n = 0) (n=0; ) 37:18"],
  ],
  "inside an action, no arm applies": [
    rise(2, { action: "Cases" }),
    ["n = 1 (n=2; ) 38:18", "n = 0 (n=2; ) 37:18"],
  ],
  "inside a guard of an action": [
    [{ action: "Tested" }],
    ["n > 2 (n=0; ) 41:36", '~(mode = "day") (mode="day"; ) 41:18'],
  ],
};

const formatBindings = (values: Readonly<Record<string, string>>): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${value}`)
    .join();

const guardText = (reason: DivergenceReason): string =>
  reason.kind === "guard"
    ? `${reason.conjunct} (${formatBindings(reason.values)}; ${formatBindings(reason.args)}) ${reason.at.line}:${reason.at.column}`
    : reason.kind;

test("reports the condition of an IF or CASE that selects a different branch", async () => {
  const cases = Object.entries(BRANCH_CASES).map(([name, [events, why]]) => ({ name, events, why }));
  const enabledActions = ["Jump", "Many", "Let", "Only", "Either", "Dusk", "Dream", "Tested"];
  const conformingTrace = {
    name: "conforming",
    events: rise(3, ...enabledActions.map((action) => ({ action }))),
  };
  const { reportFor, report } = await validateFixture([...cases, conformingTrace], "Ways", {
    includeLikelyCauses: false,
  });
  expect(reportFor("conforming").verdict).toBe("conforms");
  const explanations = cases.map(({ name }) => ({
    name,
    why: reportFor(name).divergence?.why.map(guardText),
  }));
  expect(explanations).toEqual(cases.map(({ name, why }) => ({ name, why })));
  expect(cases.map(({ name }) => reportFor(name).matched)).toEqual(
    cases.map(({ events }) => events.length - 1),
  );
  expect(report.tlc.runs).toBe(1);
});
