import { beforeAll, describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts } from "../fixtures/runs.ts";
import { validateFixture, type FixtureReport, type TestTrace } from "../fixtures/validate.ts";

const set = (v: number) => ({ action: "Set", args: { v }, state: { x: v } });
const traces: readonly TestTrace[] = [
  { name: "valid", events: [{ action: "Give", args: { w: "q" }, state: { x: 0 } }, set(1), set(4)] },
  { name: "invariant", events: [set(3), set(6), set(1)] },
  { name: "both invariants", events: [set(7)] },
  { name: "action property", events: [set(4), set(2)] },
  { name: "beyond the constraints", events: [set(4), { action: "Give", args: { w: "p" } }] },
  { name: "wrong value and a violation", events: [{ action: "Set", args: { v: 7 }, state: { x: 2 } }] },
  { name: "no valid initial state", events: [set(1)], constants: { Start: { "#set": [8, 9] } } },
  { name: "no initial state", events: [set(1)], constants: { Start: { "#set": [] } } },
  { name: "one valid initial state", events: [set(4)], constants: { Start: { "#set": [8, 2] } } },
  {
    name: "an invalid initial state",
    events: [{ state: { x: 8 } }],
    constants: { Start: { "#set": [8, 2] } },
  },
  {
    name: "an unknown initial state",
    events: [{ state: { x: 99 } }],
    constants: { Start: { "#set": [8, 2] } },
  },
  {
    name: "narrowed",
    events: [{ action: "Give", args: { w: "q" } }],
    constants: { Who: { "#set": ["p"] }, Start: { "#set": [0] } },
  },
];

const violation = (
  of: "state" | "step",
  conjunct: string,
  {
    values,
    place: [line, column],
  }: { readonly values: Readonly<Record<string, string>>; readonly place: readonly [number, number] },
) => ({ of, conjunct, values, args: {}, at: { module: "Laws", line, column } });

describe("the properties in the cfg", () => {
  let result: FixtureReport;
  beforeAll(async () => {
    result = await validateFixture(traces, "Laws");
  });
  const outcomeOf = (name: string) => {
    const { verdict, matched, divergence } = result.reportFor(name);
    return { verdict, matched, event: divergence?.event, line: divergence?.line, why: divergence?.why };
  };

  test.each(["valid", "beyond the constraints", "one valid initial state"])("%s conforms", (name) => {
    expect(result.reportFor(name).verdict).toBe("conforms");
  });

  test("a violated invariant stops the trace at the event that violates it", () => {
    expect(outcomeOf("invariant")).toEqual({
      verdict: "diverges",
      matched: 1,
      event: 2,
      line: 3,
      why: [
        {
          kind: "law",
          name: "Low",
          broken: violation("state", "x < 5", { values: { x: "6" }, place: [16, 8] }),
        },
      ],
    });
  });

  test("steps that violate a property are listed separately, excluding the event's own step", () => {
    const { enabled, forbidden, incomplete, modelValues } = result.reportFor("invariant").divergence ?? {};
    expect(enabled?.map(({ args }) => Object.values(args)[0])).toEqual([3, 4, "p", "q"]);
    expect(forbidden).toEqual(
      [0, 1, 2, 5, 7, 8, 9].map((v) => ({
        action: "Set",
        args: { v },
        violates: v < 3 ? ["Grows"] : v === 7 ? ["Even", "Low"] : ["Low"],
      })),
    );
    expect(incomplete).toBeUndefined();
    expect(modelValues).toEqual(["p", "q"]);
  });

  test("all violated invariants are reported, each with its false conjuncts", () => {
    expect(outcomeOf("both invariants")).toMatchObject({
      event: 1,
      why: [
        {
          kind: "law",
          name: "Low",
          broken: violation("state", "x < 5", { values: { x: "7" }, place: [16, 8] }),
        },
        {
          kind: "law",
          name: "Even",
          broken: violation("state", "x # 7", { values: { x: "7" }, place: [17, 9] }),
        },
      ],
    });
  });

  test("a violated action property stops the trace at its step", () => {
    expect(outcomeOf("action property")).toEqual({
      verdict: "diverges",
      matched: 1,
      event: 2,
      line: 3,
      why: [
        {
          kind: "law",
          name: "Grows",
          broken: violation("step", "x' >= x", { values: { "x'": "2", x: "4" }, place: [18, 13] }),
        },
      ],
    });
  });

  test("a wrong value ranks above the property that the expected value would violate", () => {
    expect(outcomeOf("wrong value and a violation").why).toMatchObject([
      { kind: "state", path: "x", expected: "7", logged: "2" },
      { kind: "law", name: "Even" },
      { kind: "law", name: "Low" },
    ]);
  });

  test("reports an invariant that every initial state violates", () => {
    expect(outcomeOf("no valid initial state")).toEqual({
      verdict: "diverges",
      matched: 0,
      event: 0,
      line: 1,
      why: [{ kind: "law", name: "Low" }],
    });
    expect(result.reportFor("no valid initial state").divergence?.summary).toBe(
      "every initial state violates Low",
    );
  });

  test("an initial state that violates an invariant is not reported as unknown", () => {
    const { divergence } = result.reportFor("an invalid initial state");
    expect(divergence).toMatchObject({ initial: true, why: [{ kind: "law", name: "Low" }] });
    expect(divergence?.summary).toBe("the initial state violates Low");
    expect(result.reportFor("an unknown initial state").divergence?.why).toMatchObject([
      { kind: "state", path: "x", expected: "2", logged: "99" },
    ]);
  });

  test("a trace diverges if the spec has no initial state", () => {
    expect(outcomeOf("no initial state")).toMatchObject({ verdict: "diverges", event: 0 });
    expect(outcomeOf("no initial state").why?.[0]).toMatchObject({ kind: "disabled", action: "Init" });
  });

  test("a header that restricts a constant rejects values outside it", () => {
    expect(outcomeOf("narrowed")).toMatchObject({ verdict: "diverges", event: 1 });
    expect(outcomeOf("narrowed").why?.[0]).toMatchObject({ kind: "disabled", action: "Give" });
  });

  test("cfg entries that could reject a valid trace are ignored, with a warning", () => {
    const cfgWarnings = result.report.warnings.filter(({ code }) => code.startsWith("CFG"));
    const messages = cfgWarnings.map(({ code, message }) => `${code} ${message}`);
    expect(messages.map((text) => text.split(" ").slice(0, 3).join(" ")).sort()).toEqual([
      "CFG040 ACTION_CONSTRAINT Slow",
      "CFG040 CONSTRAINT Few",
      "CFG040 SYMMETRY Twins",
      "CFG040 VIEW Shown",
      "CFG041 PROPERTY Happens:",
    ]);
  });
});

describe("every form of a property", { tags: "nightly" }, () => {
  const put = (v: number) => ({ action: "Put", args: { s: "a", v } });
  const setX = (v: number) => ({ action: "Set", args: { v } });
  /** The numbers of the properties about `f`. All other properties are about `x`. */
  const propertiesOfF = new Set([4, 5, 13, 14, 18, 21, 26, 28]);
  const numbers = Array.from({ length: 28 }, (_, index) => index + 1).filter((number) => number !== 25);
  const name = (number: number): string => `P${String(number).padStart(2, "0")}`;
  let result: FixtureReport;
  beforeAll(async () => {
    const violatingTraces = numbers.map((number) => {
      const step = propertiesOfF.has(number) ? put : setX;
      return { name: name(number), events: [step(30), step(number), step(31)] };
    });
    const others = [
      { name: "P25", events: [{ state: { x: 90 } }] },
      { name: "none", events: [setX(30), put(32), setX(0)] },
    ];
    result = await validateFixture([...violatingTraces, ...others], "Properties", {
      reasons: "eventOnly",
      includeLikelyCauses: false,
    });
  });

  test.each(numbers.map(name))("%s", (property) => {
    const { verdict, matched, divergence } = result.reportFor(property);
    const names = divergence?.why.map((why) => (why.kind === "law" ? why.name : why.kind));
    expect([verdict, matched, names]).toEqual(["diverges", 1, [property]]);
  });

  test("detects a violation in the first state, and matches a trace without violations", () => {
    expect(result.reportFor("P25").verdict).toBe("diverges");
    // The state predicate withholds the pass.
    expect(result.reportFor("none")).toMatchObject({ cause: "error", matched: 3 });
  });

  test("warns about the liveness conjuncts, and about a state predicate", () => {
    const warnings = result.report.warnings.filter(({ code }) => code === "CFG041");
    expect(warnings.map(({ message }) => message.replace(/ is not checked.*/, ""))).toEqual([
      "PROPERTY P03: WF_n(Next)",
      "PROPERTY P05: WF_n(Next)",
      "PROPERTY P11: <>(x = 1), x = 1 ~> x = 0",
      "PROPERTY P19: WF_n(Next)",
      "PROPERTY P28: WF_f(Put(s, 0))",
      "PROPERTY P25 is a state predicate, so it is checked only in the first state",
    ]);
  });
});

describe("the further conjuncts of the SPECIFICATION", () => {
  const module = String.raw`EXTENDS Naturals
VARIABLE x
---- MODULE Inner ----
VARIABLE y
Avoids(n) == [](y # n)
====
Doubled == INSTANCE Inner WITH y <- 2 * x
Set(v) == x' = v
Next == \E v \in 0..9 : Set(v)
Rules == (\A n \in {2, 4} : Doubled!Avoids(n)) /\ ~<>(x = 3)
Spec == x = 0 /\ [](x = 4 => [](x # 5)) /\ [][Next]_x /\ Rules /\ WF_x(Next) /\ [](x = 6 => [][x' > x]_x)`;

  test("are checked like properties", async () => {
    const reports = await checkRuns(
      {
        "conforms: all hold": [log("Set 5", "Set 4", "Set 6", "Set 9")],
        "diverges: in an instance": [log("Set 2")],
        "diverges: negated": [log("Set 3")],
        "diverges: nested": [log("Set 4", "Set 0", "Set 5")],
        "diverges: a nested action": [log("Set 6", "Set 0")],
        "diverges: in every order": [log("Set 1", "Set 0"), log("Set 7")],
      },
      { module, cfg: "SPECIFICATION Spec", reasons: "all" },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    for (const { divergence } of Object.values(reports).slice(1))
      expect(divergence?.why).toMatchObject([{ kind: "law", name: "Spec" }]);
  });
});
