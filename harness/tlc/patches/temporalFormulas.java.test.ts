import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { classifyRun } from "../outcome.ts";
import type { Toolchain } from "../toolchain.ts";
import { checkModule, isOldBuild, patched, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();

/** The only behaviour, apart from stuttering, is 0, 1, 2, 3, 2, 3, and so on. */
const SPEC = String.raw`VARIABLE x
Next == x' = IF x = 3 THEN 2 ELSE x + 1
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)`;
const STATES = [0, 1, 2, 3];
const futureOf = (state: number): readonly number[] => STATES.slice(Math.min(state, 2));

interface Formula {
  readonly text: string;
  /** Whether the formula is true of the behaviour from this state on. */
  readonly holds: (state: number) => boolean;
}

const not = ({ text, holds }: Formula): Formula => ({ text: `~(${text})`, holds: (state) => !holds(state) });
const always = ({ text, holds }: Formula): Formula => ({
  text: `[](${text})`,
  holds: (state) => futureOf(state).every(holds),
});
const eventually = ({ text, holds }: Formula): Formula => ({
  text: `<>(${text})`,
  holds: (state) => futureOf(state).some(holds),
});
const infix =
  (symbol: string, combine: (left: boolean, right: boolean) => boolean) =>
  (left: Formula, right: Formula): Formula => ({
    text: `(${left.text}) ${symbol} (${right.text})`,
    holds: (state) => combine(left.holds(state), right.holds(state)),
  });
const implies = infix("=>", (left, right) => !left || right);
const BINARY_OPERATORS = [
  infix("/\\", (left, right) => left && right),
  infix("\\/", (left, right) => left || right),
  implies,
  (left: Formula, right: Formula): Formula => ({
    ...always(implies(left, eventually(right))),
    text: `(${left.text}) ~> (${right.text})`,
  }),
];

const predicates = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.subarray(STATES).map((states): Formula => ({
      text: `x \\in {${states.join(", ")}}`,
      holds: (state) => states.includes(state),
    })),
  },
  fc.boolean().map((value): Formula => ({ text: value ? "TRUE" : "FALSE", holds: () => value })),
);

const formulas = (depth: number): fc.Arbitrary<Formula> => {
  if (depth === 0) return predicates;
  const operand = fc.oneof(predicates, { weight: 4, arbitrary: formulas(depth - 1) });
  return fc.oneof(
    {
      weight: 2,
      arbitrary: fc
        .tuple(fc.constantFrom(not, always, eventually), operand)
        .map(([apply, body]) => apply(body)),
    },
    fc
      .tuple(fc.constantFrom(...BINARY_OPERATORS), operand, operand)
      .map(([apply, left, right]) => apply(left, right)),
  );
};

/** Returns the true formulas, among the generated ones and their negations. Each contains a temporal operator. */
const generateTruths = async (seed: number, numRuns: number) =>
  (await fc.sample(formulas(4), { seed, numRuns }))
    .filter(({ text }) => /\[\]|<>|~>/.test(text) && text.includes("x"))
    .map((formula) => (formula.holds(0) ? formula : not(formula)));

const check = async (property: string, toolchain: Toolchain, assumed = "TRUE") => {
  const body = `${SPEC}\nAssumed == Spec /\\ (${assumed})\nProperty == ${property}`;
  return classifyRun(await checkModule(root, body, "SPECIFICATION Assumed PROPERTY Property", { toolchain }));
};

const holdTogether = (truths: readonly Formula[], toolchain: Toolchain) =>
  check(truths.map(({ text }) => `(${text})`).join(" /\\ "), toolchain);

describe("generated temporal formulas", () => {
  it("are not violated if they are true", async () => {
    expect(await holdTogether(await generateTruths(1, 60), patched())).toEqual({ kind: "finished" });
  });

  it.runIf(isOldBuild)("need the patches", { tags: "nightly" }, async () => {
    expect((await holdTogether(await generateTruths(1, 60), unpatched())).kind).toBe("violated");
  });

  it.each([2, 3])("have their value with seed %i", { tags: "nightly" }, async (seed) => {
    const wrong: string[] = [];
    for (const truth of await generateTruths(seed, 60)) {
      const falsehood = not(truth).text;
      const outcomes = [
        [await check(truth.text, patched()), "violated"],
        [await check(falsehood, patched()), "finished"],
        // A true conjunct of the spec excludes no counterexample, and a false one excludes them all.
        [await check("<>(x = 4)", patched(), truth.text), "finished"],
        [await check("<>(x = 4)", patched(), falsehood), "violated"],
      ] as const;
      // TLC may refuse a formula that is a tautology.
      if (outcomes.some(([{ kind }, wrongKind]) => kind === wrongKind)) wrong.push(truth.text);
    }
    expect(wrong).toEqual([]);
  });
});
