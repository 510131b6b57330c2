// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { specErrors } from "../../common/acceptableErrors.ts";
import { leafOccurrences, silentNameOf } from "../../spec/actions/actionContext.ts";
import { NO_DECLARATIONS, type Declarations, type DeclaredSpec } from "../../spec/load/declarations.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { applyDeclarations } from "../assemble/applyDeclarations.ts";
import { createTestSession, SPEC_CACHE, validateWithSpec, type Event } from "../fixtures/validate.ts";

const tla = String.raw;
const BASE = tla`EXTENDS Naturals
VARIABLES x, h
Init == x = 0 /\ h = 0
A == x < 3 /\ x' = x + 1
B == x > 0 /\ x' = x - 1
P(i) == x' = i
H == h' = 1 - h
R == x' = 0 /\ h' = 0`;
const INNER = tla`VARIABLES x, h
LOCAL Reset == x' = 7
V == x' = 1
Next == (Reset \/ V) /\ h' = 1`;
const NEXT = tla`Next == (A \/ B) /\ H`;

/** `text` defines the next-state relation `Top`. */
const load = async (text: string, declarations: Partial<Declarations> = {}): Promise<DeclaredSpec> => {
  const directory = directoryForTest();
  const [specFile, cfgFile] = [path.join(directory, "S.tla"), path.join(directory, "S.cfg")];
  writeFileSync(specFile, `---- MODULE S ----\n${BASE}\n${text}\n====\n`);
  writeFileSync(path.join(directory, "M.tla"), `---- MODULE M ----\n${INNER}\n====\n`);
  writeFileSync(cfgFile, "INIT Init NEXT Top");
  const spec = await loadSpec({ specFile, cfgFile, ...createTestSession(directory), ...SPEC_CACHE });
  if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
  return { ...spec.value, declarations: { ...NO_DECLARATIONS, ...declarations } };
};

/** Validates each event as a run of its own. */
const verdictsOf = async (
  spec: DeclaredSpec,
  events: readonly Event[],
  coverage = false,
): Promise<string> => {
  const directory = directoryForTest();
  const traces = events.map((event, index) => ({ name: String(index), events: [event] }));
  const session = { ...createTestSession(path.join(directory, "run")), coverage };
  const { reportFor } = await validateWithSpec(traces, spec, { directory, session });
  return traces.map(({ name }) => reportFor(name).verdict).join(" ");
};

const withEachH = (action: string): readonly Event[] => [0, 1, 2].map((h) => ({ action, state: { h } }));

test.each([
  ["P", "Next R", tla`Next == \E i \in 1..2 : P(i) /\ H  Top == Next \/ R`],
  ["A", "A B R", tla`${NEXT}  MCNext == Next  Top == MCNext \/ R`],
  ["A", "A B", tla`${NEXT}  Top == Next /\ x' < 9`],
  ["A", "A B R", tla`${NEXT}  Small == Next /\ x' < 9  Top == Small \/ R`],
  ["A", "A B Small", tla`${NEXT}  Small == Next /\ x' < 9  Top == Next \/ Small`],
  ["A", "A B R", tla`Step == (A \/ B) /\ H  Spec == Init /\ [][Step]_<<x, h>>  Top == Step \/ R`],
  ["A", "Step R", tla`Step == (A \/ B) /\ H  Always == [][Step]_<<x, h>>  Top == Step \/ R`],
  ["A", "Core R", tla`Core == (A \/ B) /\ H  Next == Core  Top == Next \/ R`],
  ["I!V", "Reset I!V R", tla`I == INSTANCE M  Top == I!Next \/ R`],
  ["I!V", "Use R", tla`I == INSTANCE M  Use == x = 0 /\ I!Next  Top == Use \/ R`],
  ["A", "H R", tla`Top == (x = 0 /\ A /\ H) \/ R`],
])("events can name %s, while the leaves are %s: %s", async (action, leaves, text) => {
  const spec = await load(text);
  expect(leafOccurrences(spec).map(({ name }) => name)).toEqual(leaves.split(" "));
  expect(await verdictsOf(spec, withEachH(action))).toBe("diverges conforms diverges");
});

const LISTED = "conforms conforms diverges";
const NOT_A_STEP = "conforms diverges diverges";
const UNLISTED = "conforms inconclusive inconclusive";

test.each([
  [tla`x = 0 /\ A /\ h' = 1`, "", LISTED],
  [tla`h' = 1 /\ (x = 0 /\ (A \/ B) /\ x' = 1) /\ h = 0`, "", LISTED],
  [tla`x = 0 /\ Next /\ h' = 1`, NEXT, LISTED],
  [tla`Logged(x = 0 /\ A /\ H)`, tla`Logged(step) == step /\ x < 9`, LISTED],
  [tla`Work /\ H`, tla`Work == (x = 0 /\ A /\ h = 0) \/ B`, LISTED],
  [tla`x = 1 /\ A /\ H`, "", NOT_A_STEP],
  [tla`A /\ x' = 2 /\ H`, "", NOT_A_STEP],
  ["Quiet", tla`Quiet == x = 0 /\ A /\ H`, LISTED],
  ["Quiet", tla`Quiet == \E i \in {0} : x = i /\ A /\ H`, LISTED],
  ["Quiet(1)", tla`Quiet(i) == LET Step == A /\ h' = i IN CASE x = 1 -> B [] OTHER -> Step`, LISTED],
  ["Quiet", tla`Quiet == H /\ IF x = 1 THEN A ELSE P(2)`, NOT_A_STEP],
  [tla`P(1) /\ h' = IF A THEN 1 ELSE 2`, "", NOT_A_STEP],
  [tla`H /\ IF h' = 1 THEN A ELSE B`, "", LISTED],
  [tla`H /\ IF h' = 0 THEN A ELSE B`, "", NOT_A_STEP],
  [tla`Either(A, B) /\ H`, tla`Either(a, b) == a \/ b`, LISTED],
  [tla`IfPossible(A)`, tla`IfPossible(a) == ENABLED a /\ P(1) /\ H`, NOT_A_STEP],
  [tla`Some(LAMBDA i : A /\ H)`, tla`Some(F(_)) == \E j \in {1} : F(j)`, LISTED],
  ["Pass(Set)", tla`Set(i) == A /\ h' = i  Some(F(_)) == \E j \in {1} : F(j)  Pass(G(_)) == Some(G)`, LISTED],
  [
    tla`Twice(\E i \in {1} : A /\ h' = i)`,
    tla`Twice(a) == x = 0 /\ (FALSE \/ a) /\ (FALSE \/ a)`,
    "conforms conforms inconclusive",
  ],
  [tla`Some(Some(A /\ H))`, tla`Some(a) == \E j \in {1} : a`, UNLISTED],
  [tla`<<A>>_x /\ H`, "", UNLISTED],
  ["<<Quiet>>_x", tla`Quiet == x = 0 /\ A /\ H`, UNLISTED],
  ["[Next]_<<x, h>>", NEXT, UNLISTED],
  [tla`H /\ \A i \in {1} : x >= 0 => A`, "", UNLISTED],
  [tla`\E t \in Nat : Tick(t)`, tla`Tick(t) == A /\ h' = t`, UNLISTED],
  ["Tick", tla`Tick == A /\ \E t \in Nat \ {0} : h' = t`, UNLISTED],
  ["Tick", tla`Tick == h' \in Nat /\ A`, UNLISTED],
  ["All(A)", tla`All(a) == H /\ \A i \in {1} : a`, UNLISTED],
  ["Loop(2)", tla`RECURSIVE Loop(_)  Loop(n) == IF n = 0 THEN A /\ H ELSE Loop(n - 1)`, UNLISTED],
])("a second call of A in %s (%s)", async (disjunct, definitions, verdicts) => {
  const spec = await load(tla`${definitions}  Top == (${disjunct}) \/ (A /\ h' = 0)`);
  expect(await verdictsOf(spec, withEachH("A"))).toBe(verdicts);
});

test.each([
  [tla`Keep /\ h' = 1`, ""],
  ["Refuse", tla`Refuse == IF x = 1 THEN A /\ H ELSE H /\ Keep`],
  ["Refuse", tla`Same == Keep /\ x' = x  Refuse == Same /\ H`],
])("an action that is only UNCHANGED is called next to a change in %s (%s)", async (disjunct, text) => {
  const spec = await load(tla`Keep == UNCHANGED x  ${text}  Top == (${disjunct}) \/ (Keep /\ UNCHANGED h)`);
  expect(await verdictsOf(spec, withEachH("Keep"))).toBe(LISTED);
  expect(silentNameOf("Keep", spec.shape)).toBe("Keep (silent)");
});

test.each([
  ["A", tla`Top == (x = 0 /\ A /\ h' = 1) \/ (A /\ h' = 0) \/ C`],
  ["Env", tla`Next == (Env /\ H) \/ C  Top == Next \/ (Env /\ UNCHANGED h)`],
  ["Env", tla`Work == Env \/ x' = 8  Top == (Work /\ H) \/ (Env /\ UNCHANGED h) \/ C`],
])("every call of the silent %s is silent: %s", async (name, text) => {
  const spec = await load(tla`Env == A \/ B  C == x = 1 /\ x' = 9 /\ h' = h  ${text}`, {
    silent: [name],
    maxSilent: 1,
  });
  expect(await verdictsOf(spec, withEachH("C"))).toBe(LISTED);
  expect(await verdictsOf(spec, withEachH("C"), true)).toBe(LISTED);
});

const C = tla`C == x = 1 /\ x' = 9 /\ h' = h`;

test.each([
  [tla`Quiet == A /\ UNCHANGED h  Top == Quiet \/ (x > 0 /\ A /\ h' = 0) \/ C`, NOT_A_STEP],
  [tla`Quiet == IF x = 0 THEN A /\ h' = h ELSE R  Top == Quiet \/ (x > 0 /\ A /\ h' = 0) \/ C`, NOT_A_STEP],
  [tla`Early == x = 0 /\ A /\ UNCHANGED h  Top == Early \/ C`, NOT_A_STEP],
  [
    tla`Early == x = 0 /\ A /\ UNCHANGED h  Top == Early \/ (A /\ h' = 1) \/ C`,
    "inconclusive conforms inconclusive",
  ],
  [tla`Loud == A /\ H  Top == Loud \/ (A /\ UNCHANGED h) \/ C`, NOT_A_STEP],
  [tla`Loud == H /\ IF x = 0 THEN A ELSE B  Top == Loud \/ (A /\ UNCHANGED h) \/ C`, NOT_A_STEP],
  [tla`Loud == (A \/ B) /\ H  Top == Loud \/ C`, "diverges conforms diverges"],
  [tla`Logged(a) == H /\ (a \/ FALSE)  Top == Logged(A) \/ (A /\ UNCHANGED h) \/ C`, LISTED],
])("a silent A takes a larger action only if it has no other steps: %s", async (text, verdicts) => {
  const spec = await load(tla`${C}  ${text}`, { silent: ["A"], maxSilent: 1 });
  expect(await verdictsOf(spec, withEachH("C"))).toBe(verdicts);
  const silent = [{ action: "A", times: [0, 1] as const }];
  const withRules = withEachH("C").map((event) => ({ ...event, silent }));
  expect(await verdictsOf(await load(tla`${C}  ${text}`), withRules)).toBe(verdicts);
});

test("a guarded call of a silent action leaves no doubt if its action is silent too", async () => {
  const text = tla`${C}  Early == x = 0 /\ A /\ UNCHANGED h  Top == Early \/ (A /\ h' = 1) \/ C`;
  const spec = await load(text, { silent: ["A", "Early"], maxSilent: 1 });
  expect(await verdictsOf(spec, withEachH("C"))).toBe(LISTED);
});

test("a silent action is refused if it is only a part of several actions", async () => {
  const spec = await load(tla`Loud == A /\ H  Crash == A /\ h' = 7  Top == Loud \/ Crash`);
  const declare = (name: string) =>
    applyDeclarations(spec, { ...NO_DECLARATIONS, silent: [name] }, { silentOnCommandLine: false });
  expect([declare("A"), declare("H")]).toMatchObject([{ problems: [{ code: "CFG061" }] }, { ok: true }]);
});

test.each([
  [tla`Top == Crash \/ (A /\ h' = 0)`, ["Crash"]],
  ["Top == Crash \\/ FALSE", []],
])("with %s, an event A leaves %j unmatched", async (text, unmatched) => {
  const spec = await load(tla`Crash == A /\ h' = 7  ${text}`);
  const directory = directoryForTest();
  const session = createTestSession(path.join(directory, "run"));
  const traces = [{ name: "run", events: [{ action: "A" }] }];
  const { report } = await validateWithSpec(traces, spec, { directory, session });
  expect(report.warnings.flatMap(({ code, about = [] }) => (code === "VAC003" ? about : []))).toEqual(
    unmatched,
  );
});

test.each([
  [13, "conforms diverges"],
  [14, "conforms inconclusive"],
])("with %i levels of two calls each, the events give %s", async (levels, verdicts) => {
  const chain = Array.from(
    { length: levels - 2 },
    (_, level) => tla`L${level + 1} == IF x = 0 THEN L${level} ELSE L${level}`,
  );
  const spec = await load(
    tla`L0 == x >= 0 /\ h' = h /\ x' = 1  ${chain.join("\n")}  Top == L${levels - 2} \/ R`,
  );
  const events = [1, 2].map((x) => ({ action: `L${levels - 4}`, state: { x } }));
  expect(await verdictsOf(spec, events)).toBe(verdicts);
});

test("an untried call of an action that a long run does not use leaves its divergence", async () => {
  const spec = await load(tla`All == H /\ \A i \in {1} : A  Top == All \/ (A /\ h' = 0) \/ R`);
  const directory = directoryForTest();
  const traces = ["R", "A"].map((name) => ({
    name,
    events: [{ action: name }, { action: "R" }, { action: "R", state: { x: 1 } }],
  }));
  const session = { ...createTestSession(path.join(directory, "run")), segmentEvents: 1 };
  const { reportFor } = await validateWithSpec(traces, spec, { directory, session });
  expect(traces.map(({ name }) => reportFor(name).verdict)).toEqual(["diverges", "inconclusive"]);
});

test("a call inside a leaf counts for the branch of that leaf", async () => {
  const spec = await load(
    tla`On(i) == H /\ IF i = 1 THEN B ELSE \E j \in {i} : P(j)  Top == R \/ \E k \in 1..2 : On(k)`,
  );
  const directory = directoryForTest();
  const session = { ...createTestSession(path.join(directory, "run")), coverage: true };
  const { report } = await validateWithSpec([{ name: "p", events: [{ action: "P" }] }], spec, {
    directory,
    session,
  });
  const on = report.coverage?.actions.find(({ action }) => action === "On");
  expect(on?.branches.map(({ taken }) => taken)).toEqual([0, 1]);
});

test("a wrapper has the choices of the action that it receives", async () => {
  const spec = await load(tla`Logged(a) == a /\ H
    Pick == \E i \in 1..2 : P(i)
    Top == Logged(Pick) \/ Logged(\E i \in {3} : x' = i) \/ Logged(x' = 4)`);
  const events = [1, 3, 4].map((x) => ({ action: "Logged", args: { i: x }, state: { x } }));
  expect(await verdictsOf(spec, events)).toBe(LISTED);
});

const RESET = tla`Reset(i) == x = i /\ R`;
const ANY_RESET = tla`\E n \in 0..2 : Reset(n)`;
const LET_RESET = tla`(LET Reset(k) == x' = k /\ H IN Reset(7))`;

test.each([
  [tla`INSTANCE M  ${RESET}  Top == Next \/ ${ANY_RESET}`, "conforms"],
  [tla`INSTANCE M  ${RESET}  Work(j) == j = 1 /\ Next /\ h' = j  Top == Work(1) \/ ${ANY_RESET}`, "diverges"],
  [tla`Work == ${LET_RESET} \/ R  ${RESET}  Top == Work \/ ${ANY_RESET}`, "diverges"],
  [tla`Top == ${LET_RESET} \/ (LET ${RESET} IN ${ANY_RESET})`, "conforms"],
  [tla`Top == ${LET_RESET} \/ (LET Reset == \E i \in 0..2 : x = i /\ R IN Reset)`, "conforms"],
])("an argument is not ignored by another action with the same name: %s", async (text, ofHidden) => {
  const events = [{ args: { i: 0 } }, { args: { i: 2 } }, { state: { x: 7 } }].map((event) => ({
    action: "Reset",
    ...event,
  }));
  expect(await verdictsOf(await load(text), events)).toBe(`conforms diverges ${ofHidden}`);
});

test.each([
  [[], "inconclusive"],
  [[{ code: "SPC054", reason: "h is an input." }], "conforms"],
])("acknowledging %j, a run that logs an unassigned variable: %s", async (acknowledge, verdict) => {
  const spec = await load(tla`${NEXT}  Top == Next \/ A \/ R`, { acknowledge });
  const events = [
    { action: "A", state: { h: 7 } },
    { action: "R", state: { x: 0 } },
    { action: "R", state: { h: 7 } },
  ];
  expect(await verdictsOf(spec, events)).toBe(`${verdict} conforms diverges`);
  expect(specErrors(spec.warnings, acknowledge)).toEqual([]);
});
