import { describe, expect, test } from "vitest";
import { checkRuns, operation, wrongVerdicts, type Options } from "../../check/fixtures/runs.ts";
import { createRandom, itemAt, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

// The relaxation must never refute a linearizable history. About half of the operations in these histories are
// indeterminate and most of those take effect, so a witness often spends its whole budget.

const module = String.raw`EXTENDS Integers
VARIABLE x
Init == x = <<0, 0>>
Add(k, v) == x' = [x EXCEPT ![k] = @ + v]
Set(k, v) == x' = [x EXCEPT ![k] = v]
Scale(k, v) == x' = [x EXCEPT ![k] = (@ * v) % 7]
AddOrNot(k, v) == \E n \in {0, v} : x' = [x EXCEPT ![k] = @ + n]
Move(k, v) == x[k] >= v /\ x' = [x EXCEPT ![k] = @ - v, ![3 - k] = @ + v]
Read(k, v) == x[k] = v /\ UNCHANGED x
Leak == x[1] > 0 /\ x' = [x EXCEPT ![1] = @ - 1]
Next == \/ \E k \in 1..2, v \in Int :
             Add(k, v) \/ Set(k, v) \/ Scale(k, v) \/ AddOrNot(k, v) \/ Move(k, v) \/ Read(k, v)
        \/ Leak
Small == x[1] + x[2] < 6`;

type State = readonly number[];
type Effect = (state: State, index: number, v: number) => readonly State[];

const add = (state: State, index: number, v: number): State => state.with(index, itemAt(state, index) + v);

/** A second implementation of the actions, for the oracle. */
const EFFECTS = {
  Add: (state, index, v) => [add(state, index, v)],
  Set: (state, index, v) => [state.with(index, v)],
  Scale: (state, index, v) => [state.with(index, (((itemAt(state, index) * v) % 7) + 7) % 7)],
  AddOrNot: (state, index, v) => [state, add(state, index, v)],
  Move: (state, index, v) => (itemAt(state, index) >= v ? [add(add(state, index, -v), 1 - index, v)] : []),
  Read: (state, index, v) => (state[index] === v ? [state] : []),
} satisfies Record<string, Effect>;

type Action = keyof typeof EFFECTS;

interface Operation {
  readonly action: Action;
  readonly index: number;
  readonly v: number;
  readonly began: number;
  readonly ended: number | undefined;
}

interface Variant {
  readonly options: Options;
  readonly silentSteps: (state: State) => readonly State[];
  readonly isAllowed: (state: State) => boolean;
}

const PLAIN: Variant = { options: {}, silentSteps: () => [], isAllowed: () => true };

const WITH_INVARIANT: Variant = {
  ...PLAIN,
  options: { cfg: "INVARIANT Small" },
  isAllowed: (state) => itemAt(state, 0) + itemAt(state, 1) < 6,
};

const WITH_SILENT_STEPS: Variant = {
  ...PLAIN,
  options: { declarations: { silent: ["Leak"], maxSilent: 100 } },
  silentSteps: (state) => (itemAt(state, 0) > 0 ? [add(state, 0, -1)] : []),
};

const WRITERS: readonly (readonly Action[])[] = [
  ["Add"],
  ["Add", "Move"],
  ["Add", "Set"],
  ["Add", "Scale", "AddOrNot"],
];

/** Runs the actions with random timing. In most histories, one read then gets another result. */
const generateHistory = (random: Random, { silentSteps }: Variant): readonly Operation[] => {
  const writers = random.pick(WRITERS);
  const amounts = random.pick([[1], [1, 2], [1, 2, 3], [-2, -1, 1, 2]]);
  const lastIndex = random.between(0, 1);
  const history: Operation[] = [];
  let state: State = [0, 0];
  for (let time = 10; time <= 110; time += 10) {
    const index = random.between(0, lastIndex);
    const isRead = time === 110 || random.chance(0.4);
    const action = isRead ? "Read" : random.pick(writers);
    const v = isRead ? itemAt(state, index) : random.pick(amounts);
    const successors: readonly State[] = EFFECTS[action](state, index, v);
    const isIndeterminate = successors.length === 0 || random.chance(isRead ? 0.05 : 0.7);
    if (successors.length > 0 && (!isIndeterminate || random.chance(0.8))) state = random.pick(successors);
    if (random.chance(0.2)) state = random.pick([state, ...silentSteps(state)]);
    const ended = isIndeterminate ? undefined : time + random.between(0, 15) + 0.5;
    history.push({ action, index, v, began: time - random.between(0, 9), ended });
  }
  const changed = random.chance(0.6) ? random.pick(history.filter(({ action }) => action === "Read")) : null;
  return history.map((entry) =>
    entry === changed ? { ...entry, v: entry.v + random.pick([-2, -1, 1, 2, 3]) } : entry,
  );
};

/** Tries every order, with every subset of the indeterminate operations. */
const isLinearizable = (history: readonly Operation[], { silentSteps, isAllowed }: Variant): boolean => {
  const visited = new Set<string>();
  const search = (state: State, remaining: readonly Operation[]): boolean => {
    const key = `${state.join(",")}/${remaining.map(({ began }) => began).join(",")}`;
    if (visited.has(key) || !isAllowed(state)) return false;
    visited.add(key);
    const deadline = Math.min(...remaining.map(({ ended = Infinity }) => ended));
    const canGoNext = (next: Operation): boolean =>
      next.began < deadline &&
      EFFECTS[next.action](state, next.index, next.v).some((successor) =>
        search(successor, remaining.toSpliced(remaining.indexOf(next), 1)),
      );
    return (
      deadline === Infinity ||
      remaining.some(canGoNext) ||
      silentSteps(state).some((successor) => search(successor, remaining))
    );
  };
  return search([0, 0], history);
};

const compareWithOracle = async (variant: Variant, seed: number, count: number): Promise<void> => {
  const runs = Array.from({ length: count }, (_, stream) => {
    const history = generateHistory(createRandom(seed, stream), variant);
    const lines = history.map(({ action, index, v, began, ended }) =>
      operation(`${action} ${index + 1} ${v}`, began, ended),
    );
    return [
      `${isLinearizable(history, variant) ? "conforms" : "diverges"}: ${seed}/${stream}`,
      [lines],
    ] as const;
  });
  const reports = await checkRuns(Object.fromEntries(runs), {
    ...variant.options,
    module,
    firstPassBudget: 1,
  });
  expect(wrongVerdicts(reports)).toEqual([]);
  const refuted = Object.values(reports).filter(({ verdict }) => verdict === "diverges");
  const relaxed = refuted.filter(({ search }) => search?.reductions.includes("relaxation"));
  expect(refuted.length / count).toBeGreaterThan(0.1);
  expect(refuted.length / count).toBeLessThan(0.7);
  // Without budgets, the counters would grow without end, and the relaxation would refute almost nothing.
  expect(relaxed.length / refuted.length).toBeGreaterThan(0.5);
};

describe("the relaxation agrees with a brute-force oracle", () => {
  test("on a few histories", () => compareWithOracle(PLAIN, 1, 150));

  test.for([
    ["on many histories", PLAIN],
    ["with an invariant", WITH_INVARIANT],
    ["with silent steps", WITH_SILENT_STEPS],
  ] as const)("%s", { tags: "nightly" }, ([, variant]) =>
    compareWithOracle(variant, readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED, 1000),
  );
});
