import { expect, test } from "vitest";
import { checkRuns, wrongVerdicts, type Log } from "../../check/fixtures/runs.ts";
import { createRandom } from "./fixtures/random.ts";

const declarations = { start: "logged" } as const;

const module = String.raw`EXTENDS Naturals
VARIABLES x, f
Assign(variable, value) == variable = value
Init == LET copy == x IN
  \/ x \in 0..1 /\ \E n \in 0..1 : Assign(f, [k \in 1..2 |-> IF k = 1 THEN copy ELSE n])
  \/ x = 2 /\ f = <<0, 2>>
Read == UNCHANGED <<x, f>>
Next == Read
Small == x + f[1] + f[2] < 7`;

/** The values of x, f[1] and f[2]. */
const INITIAL_STATES = ["000", "001", "110", "111", "202"].map((digits) => Array.from(digits, Number));

const generateRun = (seed: number): readonly [string, readonly Log[]] => {
  const random = createRandom(seed);
  const logged = [0, 1, 2].map(() => (random.chance(0.5) ? random.between(0, 3) : undefined));
  const replace = (state: number[]): number[] => state.map((value, cell) => logged[cell] ?? value);
  const agreeing = (state: number[]): number[] => [0, 1, 2].filter((cell) => state[cell] === logged[cell]);
  const isCloser = (left: number[], right: number[]): boolean =>
    left.length > right.length && right.every((cell) => left.includes(cell));
  const starts = INITIAL_STATES.filter(
    (state) => !INITIAL_STATES.some((other) => isCloser(agreeing(other), agreeing(state))),
  ).map(replace);
  const observed = random.chance(0.8) ? replace(random.pick(INITIAL_STATES)) : random.pick(INITIAL_STATES);
  const conforms =
    starts.map(String).includes(String(observed)) && observed.reduce((sum, value) => sum + value) < 7;
  const events = logged.flatMap((value, cell) =>
    value === undefined
      ? []
      : { action: "Init", state: cell === 0 ? { x: value } : { f: { "#at": [[cell, value]] } } },
  );
  const read = { action: "Read", state: { x: observed[0], f: observed.slice(1) } };
  const logs = random.chance(0.5) ? [[...events, read]] : [[read], ...events.map((event) => [event])];
  return [`${conforms ? "conforms" : "diverges"}: ${seed}`, logs];
};

test("a logged start agrees with an enumeration of the initial states", { tags: "nightly" }, async () => {
  const runs = Object.fromEntries(Array.from({ length: 200 }, (_, seed) => generateRun(seed)));
  expect(Math.abs(Object.keys(runs).filter((name) => name.startsWith("conforms")).length - 100)).toBeLessThan(
    70,
  );
  for (const segmentEvents of [undefined, 1]) {
    const reports = await checkRuns(runs, { module, declarations, cfg: "INVARIANT Small", segmentEvents });
    expect(wrongVerdicts(reports)).toEqual([]);
  }
});

test("a logged start works with infinite sets, and rejects contradictions", { tags: "nightly" }, async () => {
  const init = (state: object): Log => [{ action: "Init", state }];
  const runs = {
    "conforms: in the set": [init({ x: 70, f: [1, 2] })],
    "conforms: outside the set": [init({ x: -1 })],
    "diverges: contradiction": [init({ x: 1 }), init({ x: 2 })],
    "diverges: unknown key": [init({ x: 1, f: { "#at": [[2, 0]] } })],
  };
  const infinite =
    "EXTENDS Naturals\nVARIABLES x, f\nInit == x \\in Nat /\\ f = <<0>>\nNext == UNCHANGED <<x, f>>";
  expect(wrongVerdicts(await checkRuns(runs, { module: infinite, declarations }))).toEqual([]);
});
