import { expect, test } from "vitest";
import { checkRuns, wrongVerdicts } from "../fixtures/runs.ts";
import { validateFixture, type Event } from "../fixtures/validate.ts";

const step = (action: string, args: Event["args"], state?: Event["state"]): Event => ({
  action,
  args,
  state,
});

const CONFORMING = [
  step("Two", { a: 2, b: 50 }, { x: 2, y: 6 }),
  step("Handle", { m: 2 }, { x: 2 }),
  step("Either", { p: 7 }),
  step("Mixed", { n: 3 }, { x: 3 }),
  step("Unused", { t: 77 }),
  step("Set | Take", { m: 3 }, { x: 3 }),
];

const DIVERGING: readonly (readonly [Event, object])[] = [
  [step("Take", { m: 1 }), { conjunct: "m > 1" }],
  [step("Take", { m: 2 }, { x: 3 }), { path: "x", expected: "2" }],
  [step("Two", { a: 3, b: 5 }), { conjunct: "a < 3" }],
  [step("Two", { a: 2, b: 3 }), { conjunct: "b > 4" }],
  [step("Either", { p: 7 }, { x: 9 }), { path: "x", expected: "7" }],
  // m is the parameter of Set, and the choice of Take.
  [step("Set | Take", { m: 9 }, { x: 3 }), {}],
  [step("Unused", { t: -1 }), { kind: "disabled" }],
];

test("an event may log what its action chooses, unless the name is ambiguous", async () => {
  const runs = [CONFORMING, ...DIVERGING.map(([event]) => [event]), [step("Twice", { v: 1 })]];
  const { report } = await validateFixture(
    runs.map((events, index) => ({ name: String(index), events })),
    "InnerChoices",
  );
  const [right, ...wrong] = report.traces;
  expect(right?.verdict).toBe("conforms");
  expect(wrong.map(({ divergence }) => divergence?.why[0])).toMatchObject(
    DIVERGING.map(([, reason]) => reason),
  );
  expect(JSON.stringify(wrong[0])).toContain("event 1 has a wrong value of m");
  expect(wrong[0]?.divergence?.enabled.filter(({ action }) => action === "Take")).toEqual(
    [2, 3].map((m) => ({ action: "Take", args: { m } })),
  );
  expect(report.errors).toMatchObject([
    { code: "TRC041", message: expect.stringContaining("ambiguous") as string },
  ]);
});

test("a name denotes one quantifier in each step", async () => {
  const module = String.raw`VARIABLES x, y
Init == x = 0 /\ y = 0
Pick(z) == \E v \in {1, 2} : z' = v
Inlined == \E k \in {1} : Pick(x) /\ Pick(y)
Called == \E k \in {1} : Pick(x) /\ \A n \in {k} : Pick(y)
Own == Pick(y) /\ \E v \in {1, 2} : x' = v
Unrelated == \E v \in {1, 2} : y' = y /\ (x' = v \/ Pick(x))
Tested == y' = y /\ (((\E v \in {3, 4} : v = 3) /\ x' = 9) \/ Pick(x))
Guarded == y' = y /\ (\E v \in {3} : TRUE) /\ (x' = 9 \/ Pick(x))
Copied == LET ok == \E v \in {3} : x # v IN y' = y /\ ((ok /\ x' = ok) \/ Pick(x))
Next == Inlined \/ Called \/ Own \/ Unrelated \/ Tested \/ Guarded \/ Copied`;
  const check = (events: Readonly<Record<string, Event>>) =>
    checkRuns(Object.fromEntries(Object.entries(events).map(([name, event]) => [name, [[{ ...event }]]])), {
      module,
    });
  await expect(check({ refused: step("Unrelated", { v: 1 }) })).rejects.toThrow("TRC041");
  const reports = await check({
    "conforms: an operator is called twice": step("Inlined", { k: 1 }),
    "conforms: and under a quantifier": step("Called", { k: 1 }),
    "conforms: the action's own": step("Own", { v: 1 }, { x: 1, y: 2 }),
    "diverges: the operator's": step("Own", { v: 2 }, { x: 1, y: 2 }),
    "conforms: a test holds": step("Tested", { v: 3 }, { x: 9 }),
    "diverges: a test fails": step("Tested", { v: 4 }),
    "diverges: a guard of all branches": step("Guarded", { v: 3 }),
    "conforms: next to a test that cannot be unfolded": step("Copied", { v: 1 }),
  });
  expect(wrongVerdicts(reports)).toEqual([]);
});
