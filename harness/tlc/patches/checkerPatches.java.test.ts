// @module-tag slow
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { classifyRun, type TlcOutcome } from "../outcome.ts";
import { runTranslator } from "../plusCal.ts";
import type { Toolchain } from "../toolchain.ts";
import { checkModule, isOldBuild, patched, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();

interface Bug {
  readonly body: string;
  readonly cfg: string;
  readonly others?: Readonly<Record<string, string>>;
  readonly expected: TlcOutcome["kind"];
}

const outcomeOf = async (
  { body, cfg, others = {} }: Omit<Bug, "expected">,
  toolchain: Toolchain,
): Promise<TlcOutcome> => classifyRun(await checkModule(root, body, cfg, { others, toolchain }));

const ring = (size: number): string => String.raw`VARIABLE x
Next == x' = (x + 1) % ${size}
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)`;

const ringProperty = (size: number, property: string, expected: Bug["expected"]): Bug => ({
  body: `${ring(size)}\nProperty == ${property}`,
  cfg: "SPECIFICATION Spec PROPERTY Property",
  expected,
});

/** The only counterexample visits every state, so the scan must not miss any. */
const missedCycle = (size: number): Bug =>
  ringProperty(size, String.raw`\E n \in 0..${size - 1} : <>[](x # n)`, "violated");

const BUGS: Readonly<Record<string, Bug>> = {
  "#1523: a cycle of 96 states": missedCycle(96),
  "#1523: a cycle of 192 states": missedCycle(192),
  "#1515: EXCEPT makes a temporal property false": ringProperty(
    2,
    String.raw`<>([[n \in Nat |-> TRUE] EXCEPT ![1] = FALSE][1] /\ <>(x = 1))`,
    "violated",
  ),
  "#1515: EXCEPT makes a temporal property true": ringProperty(
    2,
    String.raw`<>([[n \in Nat |-> FALSE] EXCEPT ![1] = TRUE][1] /\ <>(x = 1))`,
    "finished",
  ),
  "#1515: a function in a temporal property uses its argument": ringProperty(
    2,
    String.raw`[]<>[n \in Nat |-> x = n][1]`,
    "finished",
  ),
  "#1515: a function in a temporal property belongs to an instance": {
    body: `${ring(2)}\nOther == INSTANCE Inner WITH x <- 5\nProperty == []<>Other!IsOne[0]`,
    cfg: "SPECIFICATION Spec PROPERTY Property",
    others: { Inner: "EXTENDS Naturals\nVARIABLE x\nIsOne == [n \\in Nat |-> x = 1]" },
    expected: "violated",
  },
  "#1503: escape sequences in the cfg": {
    body: String.raw`CONSTANTS Text, Texts
Replaced == ""
ASSUME Text = "\\n\"\t\n\f\r" /\ Len(Text) = 7
ASSUME Texts = {{"a\\"}, {"\"", "b"}} /\ Replaced = "\\\\"`,
    cfg: String.raw`CONSTANTS Text = "\\n\"\t\n\f\r" Texts = {{"a\\"}, {"\"", "b"}} Replaced = "\\\\"`,
    expected: "finished",
  },
  "#1076: a string outside ASCII waits in the queue on disk": {
    body: String.raw`VARIABLES n, text
Init == n \in 1..20000 /\ text = "a${"\u00e9\u0080"}b"
Next == n' = 0 /\ text' = IF n = 0 THEN text ELSE text \o "!"
Intact == n = 0 => text = "a${"\u00e9\u0080"}b!"`,
    cfg: "INIT Init NEXT Next INVARIANT Intact",
    expected: "finished",
  },
  "#802: a backtick joins two strings": {
    body: 'ASSUME Len(<<"a`", "b\'">>) = 2',
    cfg: "",
    expected: patched().jar.support.patchedIssues.includes(802) ? "inputError" : "finished",
  },
};

describe.for(Object.entries(BUGS))("%s", ([, bug]) => {
  it("is handled with the patches", async () => {
    expect(await outcomeOf(bug, patched())).toMatchObject({ kind: bug.expected });
  });

  it.runIf(isOldBuild)("is not without them", { tags: "nightly" }, async () => {
    expect((await outcomeOf(bug, unpatched())).kind).not.toBe(bug.expected);
  });
});

it("#802: a backtick and an apostrophe may be in one string", async () => {
  const body = 'ASSUME Len("`a\\"\' b\\\\") = 7';
  expect(await outcomeOf({ body, cfg: "" }, patched())).toEqual({ kind: "finished" });
});

it("#1559: a cycle that TLC prints as stuttering loops back", async () => {
  const outcome = await outcomeOf(ringProperty(3, "~(x = 2 ~> x = 0)", "violated"), patched());
  if (outcome.kind !== "violated" || typeof outcome.lassoTo !== "number") throw new Error("expected a lasso");
  const values = outcome.states.map(({ values }) => Number(new Map(values).get("x")));
  const steps = [...values, values[outcome.lassoTo - 1]];
  expect(steps).toEqual(steps.map((_, index) => index % 3));
});

describe("#1524: a goto after a call", () => {
  /** The translator renames the label `finish` and the variable `count` of the first process. */
  const translate = (label: string, toolchain: Toolchain) =>
    runTranslator(
      toolchain,
      `---- MODULE Copy ----
EXTENDS Naturals, Sequences
(* --algorithm Relay {
  variable total = 0;
  procedure Add(amount = 0) { add: total := total + amount; return; }
  process (first = 1) variable count = 3; { start: call Add(count); goto ${label}; finish: total := 2 * total; }
  process (second = 2) variable count = 5; { wait: skip; finish: skip; }
} *)
====
`,
    );

  const checkTotal = async (label: string, total: number, toolchain: Toolchain): Promise<TlcOutcome> => {
    const translation = await translate(label, toolchain);
    if ("error" in translation) throw new Error(translation.error);
    const module = /\\\* BEGIN TRANSLATION.*([^]*)\\\* END TRANSLATION/.exec(translation.text)?.[1] ?? "";
    const body = `${module}\nFair == Spec /\\ WF_vars(Next)\nEnds == <>[](total = ${total})`;
    return outcomeOf({ body, cfg: "SPECIFICATION Fair PROPERTY Ends" }, patched());
  };

  it("resumes at a renamed label, or at Done", async () => {
    expect(await checkTotal("finish", 6, patched())).toEqual({ kind: "finished" });
    expect(await checkTotal("Done", 3, patched())).toEqual({ kind: "finished" });
  });

  it.for(["nowhere", "wait"])("is rejected if the process has no label %s", async (label) => {
    expect(await translate(label, patched())).toMatchObject({ isInput: true, line: 6 });
  });

  it.runIf(isOldBuild)("does neither without the patch", { tags: "nightly" }, async () => {
    expect(await checkTotal("finish", 6, unpatched())).toMatchObject({ kind: "violated" });
    expect(await translate("wait", unpatched())).toHaveProperty("text");
  });
});
