// @module-tag nightly
import { cpSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import {
  createUncachedSession,
  fixtureFile,
  validateWithSpec,
  withTempDir,
  type Event,
} from "../check/fixtures/validate.ts";
import { canonicalText, int } from "../spec/values/value.ts";
import { evaluateDefinition } from "./evaluate.ts";
import { withEvaluator } from "./evaluator.ts";
import { createModelValueNames } from "../spec/generate/moduleText.ts";
import { canCompileJava, compileJava } from "../tlc/fixtures/compileJava.ts";
import { readZip } from "../tlc/zip.ts";
import { loadPlainSpec } from "../check/fixtures/testSpec.ts";

/** The path of CommunityModules-deps.jar. It needs a TLC 1.8 in TLA2TOOLS_JAR. */
const COMMUNITY_JAR = process.env["COMMUNITY_JAR"] ?? "";

const SMALL = [
  -(2n ** 31n),
  -41n,
  -1n,
  0n,
  1n,
  2n,
  3n,
  12n,
  13n,
  17n,
  31n,
  32n,
  33n,
  34n,
  41n,
  64n,
  67n,
  100n,
];
const ALL = [...SMALL, ...[31n, 32n, 63n, 64n].flatMap((bits) => [-1n, 0n, 1n].map((d) => 2n ** bits + d))];
const NATURALS = ALL.filter((n) => n >= 0n);
const FEW = [-3n, 0n, 1n, 2n, 3n, 4n, 2n ** 31n - 1n, 2n ** 31n, 2n ** 63n];

type Comparison = readonly [module: string, formula: string, a: readonly bigint[], b: readonly bigint[]];

/** The formulas for which every value of the definition must also be computed with the jar. */
const EXACT: readonly Comparison[] = [
  // The definitions do not terminate if both operands are negative.
  ...["&", "|", "^^"].map((symbol): Comparison => ["Bitwise", `M!${symbol}(a, b)`, NATURALS, ALL]),
  ["Bitwise", "M!Not(a)", NATURALS, [0n]],
  ["Bitwise", "M!shiftR(a, b)", ALL, SMALL.filter((n) => n >= 0n)],
  ["Combinatorics", "M!choose(a, b)", [...SMALL, 1000n], SMALL],
  ["Combinatorics", "M!factorial[a]", SMALL, [0n]],
  ["SVG", "M!PointOnLine([x |-> a, y |-> 7], [x |-> b, y |-> -a], 2)", FEW, FEW],
  ...[
    "M!SumSet({a, b, 1})",
    "M!ProductSet({a, b, 2})",
    "M!SumSet(a .. (a + 2))",
    "M!SumSet((a .. (a + 2)) \\cup ((a + 1) .. (a + 3)))",
    "M!SumSet(UNION {a .. (a + 2), (a + 1) .. (a + 3), {b}})",
    "M!FoldSet(LAMBDA s, n : n + 1, a, (SUBSET {a}) \\cup SUBSET {a, b})",
    "M!Quantify(UNION {a .. (a + 2), (a + 1) .. (a + 3)}, LAMBDA n : n >= b)",
    "<<M!Max({a, b}), M!Min({a, b})>>",
  ].map((formula): Comparison => ["FiniteSetsExt", formula, FEW, FEW]),
  ...[
    "M!FoldFunction(+, a, <<a, b, b>>)",
    "M!FoldFunctionOnSet(+, a, <<a, b, 5>>, UNION {1 .. 2, 2 .. 3})",
    "M!FoldFunction(+, 0, [n \\in {a, b} |-> n])",
    "M!FoldFunction(+, a, [n \\in UNION {1 .. 2, 2 .. 3} |-> b])",
    "LET f[n \\in UNION {1 .. 2, 2 .. 3}] == IF n = 1 THEN b ELSE f[n - 1] IN M!FoldFunction(+, a, f)",
    "M!IsInjective(<<a, b, 2^63>>)",
    "M!AntiFunction([n \\in {a, b} |-> n + 1])",
  ].map((formula): Comparison => ["Functions", formula, FEW, FEW]),
  ...[
    "M!FoldSeq(+, a, <<a, b>>)",
    "LET f[n \\in UNION {1 .. 2, 2 .. 3}] == IF n = 1 THEN b ELSE f[n - 1] IN M!FoldSeq(+, a, f) + M!FoldLeft(+, a, f)",
    "Len(M!SetToSeq(UNION {1 .. 2, 2 .. 3, {a, b}}))",
    "M!FoldLeft(-, a, <<a, b>>)",
    "M!FoldRight(-, <<a, b>>, b)",
    "M!FoldLeftDomain(-, a, <<a, b>>)",
    "M!FoldRightDomain(-, <<a, b>>, a)",
    "M!SelectInSeq(<<1, a, b, a>>, LAMBDA n : n > 1)",
    "M!SelectLastInSeq(<<1, a, b, a>>, LAMBDA n : n > 1)",
    "M!SetToSortSeq({a, b, 1}, <)",
    "<<M!Contains(<<a>>, b), M!RemoveFirst(<<a, b>>, b), M!IsPrefix(<<a>>, <<b, a>>)>>",
    "M!LongestCommonPrefix({<<1, a>>, <<1, b>>})",
    "Cardinality(M!AllSubSeqs(<<a, b, a>>)) + Cardinality(M!Suffixes(<<a, b>>)) + Cardinality(M!SetToSeqs({a, b}))",
  ].map((formula): Comparison => ["SequencesExt", formula, FEW, FEW]),
  ["BagsExt", "<<M!SumBag([n \\in {a, b} |-> 2]), M!ProductBag([n \\in {a, b} |-> 3])>>", FEW, FEW],
  ["BagsExt", "M!SumBag([n \\in UNION {1 .. 2, 2 .. 3, {a, b}} |-> 2])", FEW, FEW],
  [
    "DyadicRationals",
    "LET r == M!Add(M!Half([num |-> a, den |-> 4]), [num |-> b, den |-> 2]) IN <<r.num, r.den>>",
    SMALL.slice(1),
    [1n, 3n],
  ],
];

/** With the jar, these may also be refused. */
const REFUSABLE: readonly Comparison[] = [
  ["SequencesExt", "M!SelectInSubSeq(<<1, 2, 1, 2>>, a, b, LAMBDA n : n = 2)", FEW, FEW],
  ["SequencesExt", "M!SelectLastInSubSeq(<<1, 2, 1, 2>>, a, b, LAMBDA n : n = 2)", FEW, FEW],
  ["BagsExt", "M!FoldBag(+, a, [n \\in {1, b} |-> 2])", FEW, FEW],
  ["BagsExt", "M!FoldBag(LAMBDA sum, n : sum + 2 * n, 0, [n \\in {a, b} |-> 2])", FEW, FEW],
  ["FiniteSetsExt", "Cardinality(M!kSubset(a, {1, 2, 3, b}))", FEW, FEW],
];

/** TLC cannot evaluate the definitions for these operands, so the formulas state the result. */
const NEVER_FALSE: readonly Comparison[] = [
  ["Bitwise", "M!shiftR(a, b) = (IF a < 0 THEN -1 ELSE 0)", ALL, [-1n, 2n ** 31n - 1n, 2n ** 63n]],
  ["Bitwise", "<<M!&(a, b), M!Not(a)>> = <<1, 0>>", [-2n, -1n, 1n], [-1n]],
  ["IOUtils", "M!atoi(ToString(a)) = a", ALL, [0n]],
  ["Json", 'M!ToJson(<<a>>) = "[" \\o ToString(a) \\o "]"', ALL, [0n]],
  [
    "Combinatorics",
    "M!choose(a, 2) = (a * (a - 1)) \\div 2",
    [46_000n, 46_345n, 65_536n, 65_540n, 92_686n],
    [0n],
  ],
  ["Combinatorics", "M!choose(a, 1) = a /\\ M!choose(a, a) = 1", NATURALS.slice(0, 17), [0n]],
  ["BagsExt", "M!SumBag([n \\in {3} |-> a]) = 3 * a", [1n, 2n ** 31n, 2n ** 32n + 1n, 2n ** 63n], [0n]],
  ["DyadicRationals", "M!Half([num |-> 1, den |-> a]).den = 2 * a", [2n ** 29n, 2n ** 30n, 2n ** 62n], [0n]],
  [
    "FiniteSetsExt",
    "LET C == INSTANCE Combinatorics IN Cardinality(M!kSubset(b, 1 .. a)) = C!choose(a, b)",
    [31n, 32n, 33n, 34n, 41n, 63n, 64n, 67n, 100n],
    [2n, 17n, 31n, 32n],
  ],
];

/**
 * Evaluates a formula for all pairs of operands, with `M` for an instance of the module. A value is printed, and is
 * undefined if the evaluation fails.
 */
const valuesOf = (
  [module, formula, left, right]: Comparison,
  library: string,
): Promise<ReadonlyMap<string, string | undefined>> =>
  withTempDir(async (directory) => {
    const [specFile, cfgFile] = [path.join(directory, "Compare.tla"), path.join(directory, "Compare.cfg")];
    const head = `EXTENDS Integers, Sequences, FiniteSets, TLC\nVARIABLES a, b\nM == INSTANCE ${module}`;
    const body = `Text == ToString(${formula})\nInit == a = 0 /\\ b = 0\nNext == UNCHANGED <<a, b>>`;
    writeFileSync(specFile, `---- MODULE Compare ----\n${head}\n${body}\n====\n`);
    writeFileSync(cfgFile, "INIT Init\nNEXT Next\n");
    const session = { ...createUncachedSession(path.join(directory, "run")), memoryMiB: 512 };
    const spec = await loadPlainSpec({ specFile, cfgFile, libraries: [library], ...session });
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    const settings = { init: "FALSE", properties: [], isPure: true, countsLevels: false };
    const root = { name: "Conf_Test", lines: [], names: createModelValueNames(), ...settings };
    return withEvaluator(root, spec.value, session, async (evaluator) => {
      const values = new Map<string, string | undefined>();
      for (const state of left.flatMap((a) => right.map((b) => [a, b]))) {
        const answer = await evaluateDefinition(evaluator, "Text", state.map(int));
        if (!answer.ok && answer.stop.cause !== "evaluation") throw new Error(JSON.stringify(answer.stop));
        values.set(state.join(", "), answer.ok ? canonicalText(answer.value) : undefined);
      }
      return values;
    });
  });

/** Returns the operands for which the library disagrees with the definitions in `directory`. */
const differences = async (
  comparison: Comparison,
  library: string,
  directory: string,
  mayRefuse: boolean,
) => {
  const [actual, defined] = [await valuesOf(comparison, library), await valuesOf(comparison, directory)];
  expect([...actual.values()].some((value) => value !== undefined)).toBe(true);
  expect([...defined.values()].some((value) => value !== undefined)).toBe(true);
  return [...defined]
    .filter(
      ([state, value]) => value !== undefined && value !== (actual.get(state) ?? (mayRefuse ? value : "")),
    )
    .map(([state, value]) => `${state}: ${actual.get(state)} instead of ${value}`);
};

describe.runIf(COMMUNITY_JAR !== "")("the jar of the CommunityModules", () => {
  const compare = (comparison: Comparison, mayRefuse: boolean): Promise<readonly string[]> =>
    withTempDir(async (directory) => {
      const modules = await readZip(COMMUNITY_JAR, {
        filter: (name) => /^\w+\.tla$/.test(name),
        maxBytes: Infinity,
      });
      for (const [name, bytes] of modules ?? []) writeFileSync(path.join(directory, name), bytes);
      return differences(comparison, COMMUNITY_JAR, directory, mayRefuse);
    });

  test.for(EXACT)("agrees with the definition in %s: %s", async (comparison) => {
    expect(await compare(comparison, false)).toEqual([]);
  });

  test.for(REFUSABLE)("agrees with the definition in %s, or is refused: %s", async (comparison) => {
    expect(await compare(comparison, true)).toEqual([]);
  });

  test("has a kSubset with only the subsets of one size", () =>
    withTempDir(async (directory) => {
      const set = (...elements: readonly number[]) => ({ "#set": elements });
      const events: readonly (readonly [Event, string])[] = [
        [{ action: "Init", state: { x: set(1, 12) } }, "conforms"],
        [{ action: "Init", state: { x: set(1) } }, "diverges"],
        [{ action: "Commit" }, "conforms"],
        [{ action: "Commit", args: { acks: set(1, 12) } }, "conforms"],
        [{ action: "Commit", args: { acks: set(1) } }, "diverges"],
        [{ action: "Commit", args: { acks: 2 } }, "diverges"],
        [{ action: "Wrap", args: { message: { acks: set(1) } } }, "conforms"],
        [{ action: "Wrap", args: { message: { acks: set(1, 2) } } }, "diverges"],
        [{ action: "Choose", state: { x: { "#size": 2 } } }, "conforms"],
        [{ action: "Choose", state: { x: { "#size": 3 } } }, "diverges"],
        [{ action: "Extend", state: { x: set(0, 1, 12) } }, "conforms"],
        [{ action: "Extend", state: { x: set(0, 1) } }, "diverges"],
      ];
      const session = { ...createUncachedSession(path.join(directory, "run")), includeLikelyCauses: false };
      const files = { specFile: fixtureFile("Quorums.tla"), cfgFile: fixtureFile("Quorums.cfg") };
      const spec = await loadPlainSpec({ ...files, libraries: [COMMUNITY_JAR], ...session });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const traces = events.map(([event], index) => ({ name: `${index}`, events: [event] }));
      const { reportFor } = await validateWithSpec(traces, spec.value, { directory, session });
      expect(events.map(([event], index) => [event, reportFor(`${index}`).verdict])).toEqual(events);
    }));

  test.for(NEVER_FALSE)("is right in %s, or is refused: %s", async (comparison) => {
    const values = [...(await valuesOf(comparison, COMMUNITY_JAR))].filter(
      ([, value]) => value !== undefined,
    );
    expect(values).not.toEqual([]);
    expect(values.filter(([, value]) => !value?.includes("TRUE"))).toEqual([]);
  });
});

test.runIf(canCompileJava())(
  "an inexact Java operator gives way to its definition, also as an argument",
  () =>
    withTempDir(async (directory) => {
      const module = {
        "Bitwise.tla":
          "---- MODULE Bitwise ----\nLOCAL INSTANCE Integers\nshiftR(n, bits) == n \\div 2^bits\n====\n",
      };
      const library = compileJava(path.join(directory, "library"), {
        ...module,
        "Bitwise.java": `package tlc2.module; import tlc2.value.impl.*;
        public class Bitwise {
          public static final long serialVersionUID = 20160822L;
          public static IntValue shiftR(IntValue n, IntValue bits) { return IntValue.gen(n.val >>> bits.val); }
        }`,
      });
      const formula = "LET Apply(Op(_, _)) == Op(a, b) IN <<M!shiftR(a, b), Apply(M!shiftR)>>";
      const plain = path.join(directory, "plain");
      cpSync(path.join(library, "Bitwise.tla"), path.join(plain, "Bitwise.tla"));
      expect(
        await differences(["Bitwise", formula, ALL, [0n, 1n, 31n, 32n, 64n]], library, plain, false),
      ).toEqual([]);
    }),
);
