import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { toItf, childValues } from "../../spec/values/value.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { runTlc } from "../../tlc/run.ts";
import { checkRuns, wrongVerdicts, type Line, type Log } from "../../check/fixtures/runs.ts";
import { createTestSession, withTempDir } from "../../check/fixtures/validate.ts";
import {
  CHOICE_CONSTANTS,
  CHOICE_DEFINITIONS,
  ChoiceFormula,
  INNER_MODULE,
  withPrimes,
} from "./fixtures/choiceSpec.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

/** The values of n and s, and the entries of f. */
type State = readonly ItfValue[];

const moduleWith = (init: string, actions: readonly string[]): string => `${CHOICE_DEFINITIONS}
Init == ${init}
${actions.map((action, index) => `A${index} == ${action}`).join("\n")}
Next == ${actions.map((_, index) => `A${index}`).join(" \\/ ")}`;

const START = String.raw`n = 1 /\ s = {1, 4} /\ f = Base`;

/** Has plain TLC list the states that each action leads to from START. */
const enumerate = (actions: readonly string[]): Promise<readonly (readonly State[])[]> =>
  withTempDir(async (root) => {
    const module = path.join(root, "Listed.tla");
    const config = path.join(root, "Listed.cfg");
    const steps = actions.map(
      (_, index) => String.raw`(A${index} /\ PrintT(ToString(<<${index}, n', s', f'[1], f'[2], f'[3]>>)))`,
    );
    const list = String.raw`List == (${steps.join(" \\/ ")}) /\ FALSE`;
    // For trace validation, a failed assertion is a false guard.
    const guarded = actions.map((action) => action.replaceAll("Assert(", "Holds("));
    writeFileSync(module, `---- MODULE Listed ----\n${moduleWith(START, guarded)}\n${list}\n====\n`);
    writeFileSync(config, `INIT Init\nNEXT List\n${CHOICE_CONSTANTS}\n`);
    writeFileSync(path.join(root, "Inner.tla"), INNER_MODULE);
    const lines = new Set<string>();
    const onUserLine = (line: string): void => void lines.add(JSON.parse(line) as string);
    const job = { module, config, workers: 1, isShortRun: true, checkDeadlock: false, onUserLine };
    expect((await runTlc({ ...createTestSession(root), ...job })).status).toBe(0);
    const rows = [...lines].sort().map((line) => childValues(parseTlaValue(line)).map(toItf));
    return actions.map((_, index) => rows.filter(([action]) => action === index).map((row) => row.slice(1)));
  });

/** Logs some parts of a state, of which one may come from another state. Returns whether any of `states` has them. */
const generateState = (random: Random, states: readonly State[], others: readonly State[]) => {
  const source = states.length > 0 ? states : others;
  const changed = random.between(0, 6);
  const donor = random.pick(random.chance(0.7) ? source : others);
  const values = random.pick(source).map((value, index) => (index === changed ? donor[index] : value));
  const isComplete = random.chance(0.4);
  const logged = [0, 1, 2, 3, 4].filter(() => isComplete || random.chance(0.6));
  const entries = logged.filter((index) => index >= 2).map((index) => [index - 1, values[index]]);
  const state: Line = {
    ...(logged.includes(0) && { n: values[0] }),
    ...(logged.includes(1) && { s: values[1] }),
    ...(entries.length > 0 && { f: entries.length === 3 ? values.slice(2) : { "#at": entries } }),
  };
  const agrees = (other: State): boolean =>
    logged.every((index) => JSON.stringify(other[index]) === JSON.stringify(values[index]));
  return { state, candidates: states.filter(agrees) };
};

/** Logs `s` as its change from START. */
const withChange = (state: Line): Line => {
  const elements = (state["s"] as { "#set": readonly number[] } | undefined)?.["#set"];
  if (elements === undefined) return state;
  const added = elements.filter((element) => element !== 1 && element !== 4);
  return { ...state, s: { "#added": added, "#removed": [1, 4].filter((old) => !elements.includes(old)) } };
};

/** A second event checks that the first has kept every state that matches it, and no other. */
const generateRun = (random: Random, action: string, states: readonly State[], others: readonly State[]) => {
  const first = generateState(random, states, others);
  const second = generateState(random, first.candidates, others);
  const conforms = second.candidates.length > 0;
  const logsChange = action !== "Init" && random.chance(0.3);
  const log: Log = [
    { action, state: logsChange ? withChange(first.state) : first.state },
    { action: "Look", state: second.state },
  ];
  return { verdict: conforms ? "conforms" : "diverges", log };
};

const withLook = (module: string): string =>
  module.replace("Next ==", "Look == UNCHANGED <<n, s, f>>\nNext == Look \\/");

const compare = async (module: string, runs: readonly ReturnType<typeof generateRun>[]): Promise<void> => {
  const named = runs.map(({ verdict, log }, index) => [`${verdict}: ${index} ${JSON.stringify(log)}`, [log]]);
  const reports = await withTempDir((library) => {
    writeFileSync(path.join(library, "Inner.tla"), INNER_MODULE);
    const spec = { module: withLook(module), cfg: CHOICE_CONSTANTS, libraries: [library] };
    return checkRuns(Object.fromEntries(named) as Record<string, Log[]>, spec);
  });
  expect(wrongVerdicts(reports), module).toEqual([]);
  for (const expected of ["conforms", "diverges"])
    expect(runs.filter(({ verdict }) => verdict === expected).length).toBeGreaterThan(runs.length / 10);
};

const seed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

test(`steps with large choices agree with plain TLC (seed ${seed})`, { tags: "nightly" }, async () => {
  const random = createRandom(seed);
  const actions = Array.from({ length: 60 }, () =>
    withPrimes(new ChoiceFormula(random, true).generate(), true),
  );
  const successors = await enumerate(actions);
  const all = successors.flat();
  const runs = successors.flatMap((states, index) =>
    Array.from({ length: 12 }, () => generateRun(random, `A${index}`, states, all)),
  );
  await compare(moduleWith(START, actions), runs);
});

test(
  `initial states with large choices agree with plain TLC (seed ${seed})`,
  { tags: "nightly" },
  async () => {
    const random = createRandom(seed, 1);
    const formulas = Array.from({ length: 8 }, () => new ChoiceFormula(random, false).generate());
    const primed = formulas.map((formula) => withPrimes(formula, true));
    const all = (await enumerate(primed)).flat();
    const runs = Array.from({ length: 150 }, () => generateRun(random, "Init", all, all));
    const init = formulas.map((formula) => `(${withPrimes(formula, false)})`).join(" \\/ ");
    await compare(moduleWith(init, ["FALSE /\\ UNCHANGED <<n, s, f>>"]), runs);
  },
);
