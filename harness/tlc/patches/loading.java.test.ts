import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { findLoadingFormula } from "../loading.ts";
import { CODE, type ToolMessage } from "../messages.ts";
import { classifyRun } from "../outcome.ts";
import type { Toolchain } from "../toolchain.ts";
import { checkModule, patched, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();

/** A way in which a formula mentions the definition `target`. `id` makes the names of its helpers unique. */
type Mention = (
  target: string,
  id: string,
) => {
  readonly text: string;
  readonly helpers?: string;
  readonly cfg?: string;
  /** False if the value of the formula cannot depend on the definition. */
  readonly isUse?: false;
};

const MENTIONS: readonly Mention[] = [
  (target) => ({ text: target }),
  (target, id) => ({ helpers: `${id}(n) == ${target} + n`, text: `${id}(1)` }),
  (target, id) => ({ helpers: `${id}(n) == ${target} + n`, text: `Apply(${id})` }),
  (target, id) => ({ text: `Apply(LAMBDA ${id} : ${target})` }),
  (target, id) => ({ text: `LET ${id} == ${target} IN ${id}` }),
  (target, id) => ({
    text: `LET ${id}[n \\in Nat] == IF n = 0 THEN ${target} ELSE ${id}[n - 1] IN ${id}[1]`,
  }),
  (target, id) => ({
    helpers: `RECURSIVE ${id}(_)\n${id}(n) == IF n = 0 THEN ${target} ELSE ${id}(n - 1)`,
    text: `${id}(1)`,
  }),
  (target, id) => ({ text: `CHOOSE ${id} \\in {${target}} : TRUE` }),
  (target, id) => ({
    helpers: `${id} == INSTANCE Part WITH Used <- ${target}, Ignored <- 0`,
    text: `${id}!Get(1)`,
  }),
  (target, id) => ({
    helpers: `${id}(n) == 0\n${id}New(n) == ${target}`,
    cfg: `${id} <- ${id}New`,
    text: `${id}(1)`,
  }),
  (target, id) => ({ text: `LET ${id} == ${target} IN 0`, isUse: false }),
  (target, id) => ({ helpers: `${id}(n) == ${target}\nTHEOREM ${target} = 0`, text: "0", isUse: false }),
  (target, id) => ({
    helpers: `${id} == INSTANCE Part WITH Used <- 0, Ignored <- ${target}`,
    text: `${id}!Get(1)`,
    isUse: false,
  }),
  (target, id) => ({
    helpers: `${id}(n) == ${target}\n${id}New(n) == 0`,
    cfg: `${id} <- ${id}New`,
    text: `${id}(1)`,
    isUse: false,
  }),
  (target, id) => ({ helpers: `${id} == ${target}`, cfg: `${id} = 0`, text: id, isUse: false }),
];

const OTHER_MODULES = {
  Part: `EXTENDS TLC\nCONSTANTS Used, Ignored\nGet(n) == Used\nSpare == PrintT("Part") /\\ Ignored = 0`,
  Base: `EXTENDS TLC\nLOCAL Hidden == PrintT("Base")\nSpare == Hidden`,
};

const COUNT = 60;

/** For each definition, the earlier ones that it mentions, and how. The last five are the roots. */
const mentionGraphs = fc.tuple(
  ...Array.from({ length: COUNT }, (_, index) =>
    fc.array(fc.tuple(fc.nat(Math.max(0, index - 1)), fc.constantFrom(...MENTIONS)), {
      minLength: index === 0 ? 0 : 2,
      maxLength: index === 0 ? 0 : 3,
    }),
  ),
);

/**
 * Returns the definitions that TLC has evaluated, as often as it did, and those that are used. Each prints its number,
 * and mentions others in a branch that is never taken, so only the loading of the spec evaluates them.
 */
const loadGraph = async (seed: number, toolchain: Toolchain) => {
  const [graph = []] = await fc.sample(mentionGraphs, { seed, numRuns: 1 });
  const mentions = graph.map((edges, index) =>
    edges.map(([target, mention], edge) => ({ target, ...mention(`D${target}`, `H${index}x${edge}`) })),
  );
  const definitions = mentions.flatMap((edges, index) => [
    ...edges.flatMap(({ helpers }) => helpers ?? []),
    `D${index} == IF PrintT(${index}) THEN 0 ELSE <<${edges.map(({ text }) => `(${text})`).join(", ")}>>`,
  ]);
  const roots = [1, 2, 3, 4, 5].map((distance) => COUNT - distance);
  const [init, next, invariant, constraint, assumption] = roots.map((index) => `D${index}`);
  const body = `INSTANCE Base
VARIABLE x
Apply(Op(_)) == Op(1)
${definitions.join("\n")}
Init == x = ${init}
Next == x' = (x + 1 + ${next}) % 3
Holds == x >= ${invariant}
Bounded == x >= ${constraint}
ASSUME ${assumption} = 0`;
  const overrides = mentions.flat().flatMap(({ cfg }) => cfg ?? []);
  const cfg = `INIT Init NEXT Next INVARIANT Holds CONSTRAINT Bounded CONSTANTS ${overrides.join("\n")}`;
  const run = await checkModule(root, body, cfg, { toolchain, others: OTHER_MODULES });
  expect(classifyRun(run)).toEqual({ kind: "finished" });
  const used = new Set(roots);
  for (const index of used)
    for (const { target, isUse } of mentions[index] ?? []) if (isUse ?? true) used.add(target);
  return { evaluated: run.printed.toSorted(), used: [...used].map(String).toSorted() };
};

describe("while TLC loads a spec", () => {
  it.each([1, 2, 3])("it evaluates each used definition once, and no other (seed %i)", async (seed) => {
    const { evaluated, used } = await loadGraph(seed, patched());
    expect(used.length).toBeLessThan(COUNT);
    expect(evaluated).toEqual(used);
  });

  it("it evaluates all definitions without the patches", { tags: "nightly" }, async () => {
    expect(new Set((await loadGraph(1, unpatched())).evaluated).size).toBeGreaterThan(COUNT);
  });

  it.each([
    ["", []],
    ["SYMMETRY Symmetric", ['"Symmetric"']],
  ])("it evaluates a symmetry set only if the cfg names it: %j", async (section, printed) => {
    const body = `CONSTANT S
VARIABLE x
Symmetric == IF PrintT("Symmetric") THEN Permutations(S) ELSE {}
Spec == x \\in S /\\ [][x' \\in S]_x`;
    const run = await checkModule(root, body, `SPECIFICATION Spec CONSTANT S = {a, b} ${section}`);
    expect({ ...classifyRun(run), printed: [...new Set(run.printed)] }).toEqual({
      kind: "finished",
      printed,
    });
  });

  it("it reports the start and the end of each evaluation", async () => {
    const messages: ToolMessage[] = [];
    const body = "VARIABLE x\nSize == 1 + 1\nASSUME Size > 0\nSpec == x = Size /\\ [][x' = x]_x";
    await checkModule(root, body, "SPECIFICATION Spec", { onMessage: (message) => messages.push(message) });
    const formulas = messages
      .filter(({ code }) => code === CODE.loading)
      .map((message) => findLoadingFormula([message]));
    expect(formulas).toMatchObject([
      { name: "Size", at: { module: "Bug", line: 4 } },
      undefined,
      { name: "an ASSUME", at: { module: "Bug", line: 5 } },
      undefined,
    ]);
  });

  it("a timeout names the definition", { tags: "nightly" }, async () => {
    const body = "VARIABLE x\nSlow == \\A a, b, c \\in 1..10000 : a > 0\nSpec == x = Slow /\\ [][x' = x]_x";
    const run = await checkModule(root, body, "SPECIFICATION Spec", { timeoutSeconds: 8 });
    expect(classifyRun(run)).toMatchObject({
      stopCause: "timeout",
      message: expect.stringContaining("while evaluating Slow (module Bug)") as string,
    });
  });
});
