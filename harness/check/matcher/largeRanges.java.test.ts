import { expect, test } from "vitest";
import { checkRuns, wrongVerdicts, type Line, type Log } from "../fixtures/runs.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";

const int = (value: bigint): Line => ({ "#bigint": String(value) });

/** Each range, its greatest element, and an integer outside it. */
const RANGES = (
  [
    ["0..2^256-1", 2n ** 256n - 1n, 2n ** 256n],
    ["0..2147483647", 2n ** 31n - 1n, 2n ** 31n],
    ["1..2^64", 2n ** 64n, 0n],
    ["(2^64)..(2^64+5)", 2n ** 64n + 5n, 5n],
    ["(2^64)..(2^64+2^30)", 2n ** 64n + 2n ** 30n, 5n],
    ["1..2000000000", 2_000_000_000n, 2n ** 32n + 1n],
    [String.raw`Nat \ {0}`, 2n ** 70n, 0n],
  ] as const
).slice(0, isNightly ? undefined : 2);

/** Each set over a range R, the number in its element v, and the element with a given number. */
const FORMS: readonly (readonly [set: string, number: string, element: (value: Line) => unknown])[] = [
  ["R", "v", (value) => value],
  [String.raw`R \ {7}`, "v", (value) => value],
  [String.raw`{u \in R : u # 7}`, "v", (value) => value],
  [String.raw`R \cap Int`, "v", (value) => value],
  ["[n : R, ok : {TRUE}]", "v.n", (n) => ({ n, ok: true })],
  [String.raw`{r \in [n : R] : r.n # 7}`, "v.n", (n) => ({ n })],
  ["[{1} -> R]", "v[1]", (value) => [value]],
  [String.raw`R \X {"a"}`, "v[1]", (value) => [value, "a"]],
];

// The parameter of Range keeps TLC from listing a set when it loads the spec.
const CASES = RANGES.flatMap(([range, inside, outside]) =>
  FORMS.map(([form, number, element]) => ({
    set: form.replace("R", `Range(${range})`),
    number,
    element,
    values: { conforms: inside, diverges: outside },
  })),
);

const steps = CASES.flatMap(({ set, number }, index) => [
  String.raw`Outer${index}(v) == bal' = bal + ${number}`,
  String.raw`Inner${index} == \E v \in ${set} : bal' = bal + ${number}`,
  String.raw`Unread${index} == bal' = bal /\ \E v \in ${set} : TRUE`,
  String.raw`Unused${index} == bal' = bal`,
  String.raw`Any${index} == Inner${index} \/ Unread${index} \/ \E v \in ${set} : Outer${index}(v) \/ Unused${index}`,
]);

const MODULE = String.raw`EXTENDS Integers
VARIABLE bal
Range(set) == set
Init == bal = 10
${steps.join("\n")}
Square == bal > 0 /\ \E n \in 0..2^256-1 : bal' = n * n
Last == bal > 0 /\ \E n \in 2147483640..2147483647 : bal' = 1 * n
Next == Square \/ Last \/ ${CASES.map((_, index) => `Any${index}`).join(" \\/ ")}`;

test("a step over a range that cannot be listed", async () => {
  const runs = CASES.flatMap(({ set, element, values }, index): (readonly [string, Line])[] => [
    ...Object.entries(values).flatMap(([verdict, value]): (readonly [string, Line])[] => [
      [`${verdict}: argument in ${set}`, { action: `Outer${index}`, args: { v: element(int(value)) } }],
      [`${verdict}: state from ${set}`, { action: `Inner${index}`, state: { bal: int(10n + value) } }],
    ]),
    [`diverges: string in ${set}`, { action: `Outer${index}`, args: { v: "x" } }],
    [`conforms: unread ${set}`, { action: `Unread${index}`, state: { bal: 10 } }],
    [`conforms: unused ${set}`, { action: `Unused${index}` }],
  ]);
  const reports = await checkRuns(
    {
      ...Object.fromEntries(runs.map(([name, event]): [string, Log[]] => [name, [[event]]])),
      "evaluation: square": [[{ action: "Square", state: { bal: 49 } }]],
      "evaluation: unlogged": [[{ action: "Outer0" }]],
      "diverges: after the last element": [[{ action: "Last", state: { bal: -(2 ** 31) } }]],
    },
    { module: MODULE },
  );
  expect(wrongVerdicts(reports)).toEqual([]);
  expect(reports["evaluation: square"]?.reason).toMatch(
    /^Own.tla:\d+:\d+: 0..2\^256-1 in Square .* value of n\. /u,
  );
  expect(reports["evaluation: unlogged"]?.reason).toMatch(
    /^Own.tla:\d+:\d+: Range.* in Any0 .* value of v\. /u,
  );
});

test.for(RANGES)("an initial state in %s", { tags: "nightly" }, async (range) => {
  const [set, inside, outside] = range;
  const module = String.raw`EXTENDS Integers
VARIABLES a, b, c, d
Range(set) == set
Init == /\ a \in ${set} /\ b \in [{1} -> ${set}]
        /\ \E n \in ${set} : c = n + 1
        /\ d \in {u \in Range(${set}) : u # 7}
Next == UNCHANGED <<a, b, c, d>>`;
  const stateWith = (value: bigint): Line => ({
    a: int(value),
    b: [int(value)],
    c: int(value + 1n),
    d: int(value),
  });
  const state = stateWith(inside);
  const wrong = Object.entries(stateWith(outside)).map(([name, value]): [string, Log[]] => [
    `diverges: ${name}`,
    [[{ action: "Init", state: { ...state, [name]: value } }]],
  ]);
  const runs = { "conforms: Init": [[{ action: "Init", state }]], "conforms: no action": [[{ state }]] };
  expect(wrongVerdicts(await checkRuns({ ...runs, ...Object.fromEntries(wrong) }, { module }))).toEqual([]);
});
