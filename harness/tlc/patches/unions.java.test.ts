import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { classifyRun } from "../outcome.ts";
import { checkModule, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();

const DEFINITIONS = `
Total(D, R) == [D -> R]
Partial(D, R) == UNION {Total(s, R) : s \\in SUBSET D}
IsTotal(g, D, R) == g \\in [D -> R]
IsInjective(g) == \\A a, b \\in DOMAIN g : g[a] = g[b] => a = b
Known == Partial(K, T)
RECURSIVE Nested(_, _)
Nested(n, outer) == IF n = 0 THEN {<<>>} ELSE UNION {[outer -> Nested(n - 1, s)] : s \\in SUBSET {1}}`;

/** Sets of functions on some of the keys K. */
const UNIONS = [
  "UNION {[s -> T] : s \\in SUBSET K}",
  "Known",
  "Partial(K, T)",
  "UNION {[s -> T] : s \\in (SUBSET K) \\ {{}}}",
  "UNION {[s -> T] : s \\in {d \\in SUBSET K : Cardinality(d) # 2}}",
  "UNION {[s -> s] : s \\in SUBSET K}",
  "UNION {{g \\in [s -> T] : IsInjective(g)} : s \\in SUBSET K}",
  "LET Sets == {[s -> T] : s \\in SUBSET K} IN UNION Sets",
  "UNION {[1..n -> T] : n \\in 0..Cardinality(K)}",
  "UNION {[K -> T], [{1} -> T]}",
];

/** Formulas about a function f. */
const MEMBERSHIPS = [
  ...UNIONS.flatMap((union) => [
    `f \\in (${union})`,
    `<<f, <<>>>> \\in [1..2 -> (${union})]`,
    `[a |-> f] \\notin [a : (${union}) \\cup {<<9>>}]`,
    `{f} \\subseteq (${union})`,
    `<<f>> \\in Seq(${union})`,
  ]),
  "\\E s \\in SUBSET K : f \\in [s -> T]",
  "\\E s \\in SUBSET K : 1 \\in s /\\ IsTotal(f, s, T) /\\ Cardinality(s) < 3",
];

/** These look like the others, but the domain of f does not determine s. */
const LOOKALIKES = [
  "\\E s \\in SUBSET K : [k \\in s \\cap DOMAIN f |-> f[k]] \\in [s -> T] /\\ s # {}",
  "\\E s \\in SUBSET K : f \\in [s -> T] \\/ s = K",
  "\\E s \\in SUBSET K : f # <<>> /\\ <<f[CHOOSE k \\in DOMAIN f : TRUE]>> \\in [s -> T]",
  "f \\in UNION {[s \\cup {4} -> T] : s \\in SUBSET K}",
  "f \\in UNION {[K -> s] : s \\in SUBSET T}",
  "[k \\in DOMAIN f |-> <<>>] \\in Nested(2, {2})",
  ...UNIONS.map(
    (union) => `CHOOSE g \\in (${union}) : DOMAIN f \\cap K \\subseteq DOMAIN g \\/ 1 \\in DOMAIN g`,
  ),
  ...UNIONS.map((union) => `<<Cardinality(${union}), (${union}) = Known>>`),
];

const FUNCTION = fc
  .uniqueArray(fc.tuple(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 3 })), {
    selector: ([key]) => key,
  })
  .map((entries) => entries.map(([key, image]) => `${key} :> ${image}`).join(" @@ ") || "<<>>");

/** Prints the value of each formula for each function. */
const evaluate = async (
  sets: string,
  formulas: readonly string[],
  functions: readonly string[],
  options = {},
) => {
  const body = [
    sets,
    DEFINITIONS,
    ...formulas.map((formula, index) => `F${index}(f) == ${formula}`),
    ...functions.map(
      (f) => `ASSUME PrintT(ToString(<<${formulas.map((_, index) => `F${index}(${f})`).join(", ")}>>))`,
    ),
    "VARIABLE x Init == x = 0 Next == x' = x",
  ];
  const run = await checkModule(root, body.join("\n"), "INIT Init NEXT Next", options);
  expect(classifyRun(run)).toEqual({ kind: "finished" });
  return run.printed;
};

describe("a union of sets of functions", () => {
  it("has the same members as in TLC without the patches", { tags: "nightly" }, async () => {
    const functions = await fc.sample(FUNCTION, { seed: 1, numRuns: 60 });
    const formulas = [...MEMBERSHIPS, ...LOOKALIKES];
    const expected = await evaluate("K == 1..3 T == 1..2", formulas, functions, { toolchain: unpatched() });
    expect(expected).toHaveLength(functions.length);
    expect(await evaluate("K == 1..3 T == 1..2", formulas, functions)).toEqual(expected);
  });

  it("is not listed to test membership, or to print it", async () => {
    const printed = await evaluate("K == 1..40 T == 1..9", MEMBERSHIPS, ["<<1>>", "41 :> 1"]);
    const countTrue = (line: string): number => line.split("TRUE").length - 1;
    expect(printed.map(countTrue)).toEqual([40, 10]);
    const body = `K == 1..40 T == 1..9 ${DEFINITIONS}
ASSUME 0 \\in [1..2 -> Known \\cup {<<0>>}]
VARIABLE x Init == x = 0 Next == x' = x`;
    const run = await checkModule(root, body, "INIT Init NEXT Next");
    expect(JSON.stringify(classifyRun(run))).toContain("UNION {...}");
  });
});
