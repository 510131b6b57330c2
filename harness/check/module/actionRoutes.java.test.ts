// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { doubtProblems } from "../../common/edition.ts";
import { leafOccurrences, NO_DECLARATIONS, type Declarations } from "../../spec/actions/actionContext.ts";
import { loadSpec, type LoadedSpec } from "../../spec/load/loadSpec.ts";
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
const load = async (text: string, declarations: Partial<Declarations> = {}): Promise<LoadedSpec> => {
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
const verdictsOf = async (spec: LoadedSpec, events: readonly Event[], coverage = false): Promise<string> => {
  const directory = directoryForTest();
  const traces = events.map((event, index) => ({ name: String(index), events: [event] }));
  const session = { ...createTestSession(path.join(directory, "run")), coverage };
  const { reportFor } = await validateWithSpec(traces, spec, { directory, session });
  return traces.map(({ name }) => reportFor(name).verdict).join(" ");
};

const withEachH = (action: string): readonly Event[] => [0, 1, 2].map((h) => ({ action, state: { h } }));

test.each([
  ["P", "Next R", tla`Next == \E i \in 1..2 : P(i) /\ H  Top == Next \/ R`],
  ["A", "Next R", tla`${NEXT}  MCNext == Next  Top == MCNext \/ R`],
  ["A", "Core R", tla`Core == (A \/ B) /\ H  Next == Core  Top == Next \/ R`],
  ["I!V", "I!Next R", tla`I == INSTANCE M  Top == I!Next \/ R`],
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
  ["Quiet", tla`Quiet == x = 0 /\ A /\ H`, NOT_A_STEP],
  ["Quiet", tla`Quiet == x = 0 /\ A /\ H  Next == Quiet`, NOT_A_STEP],
  ["Quiet", tla`Quiet == \E i \in {0} : x = i /\ A /\ H`, NOT_A_STEP],
  ["Next(0)", tla`Next(i) == x = i /\ A /\ H`, NOT_A_STEP],
  ["<<Quiet>>_x", tla`Quiet == x = 0 /\ A /\ H`, NOT_A_STEP],
  [tla`P(1) /\ h' = IF A THEN 1 ELSE 2`, "", NOT_A_STEP],
  [tla`<<A>>_x /\ H`, "", UNLISTED],
  ["[Next]_<<x, h>>", NEXT, UNLISTED],
  [tla`H /\ IF h' = 1 THEN A ELSE B`, "", UNLISTED],
  [tla`H /\ \A i \in {1} : x >= 0 => A`, "", UNLISTED],
  [tla`Either(A, B) /\ H`, tla`Either(a, b) == a \/ b`, UNLISTED],
  [tla`Some(LAMBDA i : A /\ H)`, tla`Some(F(_)) == \E j \in {1} : F(j)`, UNLISTED],
])("a second call of A in %s (%s)", async (disjunct, definitions, verdicts) => {
  const spec = await load(tla`${definitions}  Top == (${disjunct}) \/ (A /\ h' = 0)`);
  expect(await verdictsOf(spec, withEachH("A"))).toBe(verdicts);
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

const RESET = tla`Reset(i) == x = i /\ R`;
const ANY_RESET = tla`\E n \in 0..2 : Reset(n)`;
const LET_RESET = tla`(LET Reset(k) == x' = k /\ H IN Reset(7))`;

test.each([
  [tla`INSTANCE M  ${RESET}  Top == Next \/ ${ANY_RESET}`, "diverges"],
  [tla`Next == ${LET_RESET} \/ R  ${RESET}  Top == Next \/ ${ANY_RESET}`, "diverges"],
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
  [undefined, "conforms"],
  [{ acknowledge: [] }, "inconclusive"],
  [{ acknowledge: [{ code: "SPC054", reason: "h is an input." }] }, "conforms"],
])("with the edition %j, a run that logs an unassigned variable: %s", async (edition, verdict) => {
  const spec = await load(tla`${NEXT}  Top == Next \/ A \/ R`, { edition: () => edition });
  const events = [
    { action: "A", state: { h: 7 } },
    { action: "R", state: { x: 0 } },
    { action: "R", state: { h: 7 } },
  ];
  expect(await verdictsOf(spec, events)).toBe(`${verdict} conforms diverges`);
  expect(doubtProblems(spec.warnings, edition)).toEqual([]);
});
