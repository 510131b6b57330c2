// @module-tag nightly
import { expect, test } from "vitest";
import { checkRuns, wrongVerdicts, type Line, type Log } from "../../check/fixtures/runs.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

/** The chosen values and the next state of a step, by name. */
type Values = Readonly<Record<string, number>>;

interface Formula {
  readonly text: string;
  readonly steps: (known: Values) => readonly Values[];
}

const VARIABLES = ["x", "y", "z"];

/** Generates an action that assigns the variables. `names` collects its bound symbols. */
const generateFormula = (
  random: Random,
  names: string[],
  variables = VARIABLES,
  scope: readonly string[] = [],
): Formula => {
  const part = (assigned = variables, inner = scope): Formula =>
    generateFormula(random, names, assigned, inner);
  const term = random.pick([...scope, ...scope, "1"]);
  const valueIn = (known: Values): number => known[term] ?? 1;
  if (names.length < 5 && random.chance(0.45)) {
    const name = `c${names.length}`;
    names.push(name);
    const body = part(variables, [...scope, name]);
    const domain = (known: Values): number[] => [0, 1, 2].filter((value) => value >= valueIn(known) - 1);
    return {
      text: `(\\E ${name} \\in (0..2) \\ (0..(${term} - 2)) : ${body.text})`,
      steps: (known) => domain(known).flatMap((value) => body.steps({ ...known, [name]: value })),
    };
  }
  if (names.length < 4 && random.chance(0.3)) {
    const [left, right] = [part(), part()];
    return random.chance(0.5)
      ? {
          text: `(${left.text} \\/ ${right.text})`,
          steps: (known) => [...left.steps(known), ...right.steps(known)],
        }
      : {
          text: `(IF ${term} = 1 THEN ${left.text} ELSE ${right.text})`,
          steps: (known) => (valueIn(known) === 1 ? left : right).steps(known),
        };
  }
  if (variables.length === 1)
    return {
      text: `(${variables.join()}' = ${term})`,
      steps: (known) => [{ ...known, [variables.join()]: valueIn(known) }],
    };
  const count = random.between(1, variables.length - 1);
  const [first, second] = [part(variables.slice(0, count)), part(variables.slice(count))];
  return {
    text: `(${first.text} /\\ ${term} # 0 /\\ ${second.text})`,
    steps: (known) => (valueIn(known) === 0 ? [] : first.steps(known).flatMap(second.steps)),
  };
};

const seed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

test(`logged choices match exactly the steps that make them (seed ${seed})`, async () => {
  const random = createRandom(seed);
  const runs: Record<string, readonly Log[]> = {};
  const actions = Array.from({ length: 25 }, (_, index) => `A${index}`);
  const definitions = actions.map((action) => {
    const names: string[] = [];
    const { text, steps } = generateFormula(random, names);
    const all = steps({});
    for (let count = 0; count < 16; count += 1) {
      const near = random.pick([...all, {}]);
      const select = (from: readonly string[]): Values =>
        Object.fromEntries(
          from
            .filter(() => random.chance(0.5))
            .map((name) => [name, (random.chance(0.85) ? near[name] : undefined) ?? random.between(0, 2)]),
        );
      const [args, state] = [select(names), select(VARIABLES)];
      const isAllowed = all.some((step) =>
        Object.entries({ ...args, ...state }).every(([name, value]) => step[name] === value),
      );
      const line: Line = { action, args, state };
      runs[`${isAllowed ? "conforms" : "diverges"}: ${JSON.stringify(line)} in ${text}`] = [[line]];
    }
    return `${action} == ${text}`;
  });
  const module = [
    "EXTENDS Integers",
    "VARIABLES x, y, z",
    "Init == x = 9 /\\ y = 9 /\\ z = 9",
    ...definitions,
    `Next == ${actions.join(" \\/ ")}`,
  ].join("\n");
  expect(wrongVerdicts(await checkRuns(runs, { module, coverage: true }))).toEqual([]);
  expect(new Set(Object.keys(runs).map((name) => name.split(":")[0])).size).toBe(2);
});
