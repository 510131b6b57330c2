import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { childValues, toItf } from "../../spec/values/value.ts";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { runTlc } from "../../tlc/run.ts";
import { checkRuns, wrongVerdicts, type Line, type Log } from "../../check/fixtures/runs.ts";
import { createTestSession, withTempDir } from "../../check/fixtures/validate.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

// Compares Domain.java, which never lists a set, with the elements that plain TLC lists.

/** Returns a set of integers between about 0 and `most`. The variable k is 2. */
const integers = (random: Random, most: number, depth: number): string => {
  const number = (): number => random.between(0, most);
  const part = (): string => `(${integers(random, most, depth - 1)})`;
  const name = `u${depth}`;
  const leaves = [() => `${random.between(0, 2)}..${number()}`, () => `k..${most}`, () => `{k, ${number()}}`];
  const operations = [
    () => `${part()} ${random.pick(["\\cup", "\\cap", "\\", "\\"])} ${part()}`,
    () => `${part()} \\cap Nat`,
    () =>
      `{${name} \\in ${part()} : ${name} ${random.pick(["% 3 = k", "> k", "= k", `> ${number()}`, "< 0"])}}`,
    () => `IF k = ${random.between(1, 2)} THEN ${part()} ELSE ${part()}`,
    () => `LET S${depth} == ${part()} IN S${depth} \\ {Cardinality(S${depth})}`,
    () => `Without(${part()}, k)`,
    () => `UNION {${part()} \\ {${name}} : ${name} \\in {0, k}}`,
  ];
  return random.pick(depth === 0 ? leaves : operations)();
};

const generateSet = (random: Random): string => {
  const part = (most: number): string => `(${integers(random, most, random.between(0, 1))})`;
  return random.pick([
    () => integers(random, 2000, 2),
    () => integers(random, 2000, 3),
    () => integers(random, 8, 2),
    () => `[a : ${part(50)}, b : ${part(50)}]`,
    () => `{<<a, b>> \\in ${part(50)} \\X ${part(50)} : a > b + ${random.between(0, 50)}}`,
    () => `(SUBSET ${part(10)}) \\ {{}}`,
    () => `[${part(2)} -> ${part(11)}]`,
  ])();
};

const HEAD = String.raw`EXTENDS Integers, FiniteSets, TLC
VARIABLE k
Without(set, element) == set \ {element}
Init == k = 2`;

const listWithTlc = (sets: readonly string[]): Promise<readonly (readonly ItfValue[])[]> =>
  withTempDir(async (root) => {
    const [module, config] = [path.join(root, "Listed.tla"), path.join(root, "Listed.cfg")];
    const prints = sets.map((set, index) => String.raw`PrintT(ToString(<<${index}, {e : e \in (${set})}>>))`);
    writeFileSync(
      module,
      `---- MODULE Listed ----\n${HEAD}\nList == ${prints.join(" /\\ ")} /\\ FALSE\n====\n`,
    );
    writeFileSync(config, "INIT Init\nNEXT List\n");
    const lists: (readonly ItfValue[])[] = [];
    const onUserLine = (line: string): void => {
      const [index, set] = childValues(parseTlaValue(JSON.parse(line) as string));
      if (index !== undefined && set !== undefined) lists[Number(toItf(index))] = childValues(set).map(toItf);
    };
    const job = { module, config, workers: 1, isShortRun: true, checkDeadlock: false, onUserLine };
    expect((await runTlc({ ...createTestSession(root), ...job })).status).toBe(0);
    return lists;
  });

const seed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

test(`reduced domains agree with plain TLC (seed ${seed})`, { tags: "nightly" }, async () => {
  const random = createRandom(seed);
  const sets = Array.from({ length: 50 }, () => generateSet(random));
  const lists = await listWithTlc(sets);
  expect(lists).toHaveLength(sets.length);
  const nonempty = lists.filter((list) => list.length > 0);
  const runs = lists.flatMap((list, index) => {
    const members = new Set(list.map((element) => JSON.stringify(element)));
    const run = (conforms: boolean, event: Line): [string, Log[]] => [
      `${conforms ? "conforms" : "diverges"}: ${JSON.stringify(event)} in ${sets[index] ?? ""}`,
      [[event]],
    ];
    const others = Array.from({ length: 6 }, () => random.pick(random.pick(nonempty)));
    const values = [...list.slice(0, 1), ...list.slice(-1), ...others, 0, 1, 2, 3, "x"];
    return [
      run(list.length > 0, { action: `Unused${index}` }),
      ...values.map((v) => run(members.has(JSON.stringify(v)), { action: `Used${index}`, args: { v } })),
    ];
  });
  const module = [
    HEAD,
    ...sets.map((_, index) => `Used${index}(v) == k' = k\nUnused${index} == k' = k`),
    "Next ==",
    ...sets.map((set, index) => String.raw`  \/ \E v \in (${set}) : Used${index}(v) \/ Unused${index}`),
  ].join("\n");
  for (const options of [{}, { search: "exhaustive" }] as const)
    expect(wrongVerdicts(await checkRuns(Object.fromEntries(runs), { module, ...options }))).toEqual([]);
});
