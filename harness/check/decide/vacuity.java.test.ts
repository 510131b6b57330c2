import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { CheckReport } from "../checkReport.ts";
import { createTestSession, type Event, validateRunsToReport } from "../fixtures/validate.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

/**
 * A checker that only searches for a counterexample would pass these inputs. Each must be rejected or cause a
 * warning.
 */

const DOOR = `---- MODULE Door ----
EXTENDS Naturals
CONSTANTS Person, Nobody, Limit
ASSUME LimitIsSmall == Limit < 10
VARIABLES open, inside, last, visits
vars == <<open, inside, last, visits>>
Init == open \\in BOOLEAN /\\ inside = {} /\\ last = "none" /\\ visits = [p \\in Person |-> 0]
\\* last is a string at first, and then a number: TLC cannot compare them.
Enter(p) == /\\ open
            /\\ p \\notin inside
            /\\ visits[p] < Limit
            /\\ inside' = inside \\cup {p}
            /\\ visits' = [visits EXCEPT ![p] = @ + 1]
            /\\ last' = visits[p] + 1
            /\\ UNCHANGED open
Leave(p) == p \\in inside /\\ inside' = inside \\ {p} /\\ UNCHANGED <<open, last, visits>>
Look(p) == p /= Nobody /\\ UNCHANGED vars
Turn == open' = ~open /\\ UNCHANGED <<inside, last, visits>>
Next == (\\E p \\in Person : Enter(p) \\/ Leave(p) \\/ Look(p)) \\/ Turn \\/ UNCHANGED vars
Spec == Init /\\ [][Next]_vars
TypeOK == open \\in BOOLEAN /\\ inside \\subseteq Person
NobodyInv == Nobody \\notin inside
All == TypeOK /\\ NobodyInv
Counted == \\A p \\in inside : visits[p] > 0
NotOne(p) == p \\notin inside
Crowded == inside /= {}
Nothing == FALSE
THEOREM Spec => []Counted
====
`;
const STUCK = `---- MODULE Stuck ----
VARIABLE x
Init == x = 0
Never == FALSE /\\ x' = 1
Next == Never
====
`;
const CONSTANTS = (limit: number): string =>
  `SPECIFICATION Spec\nCONSTANTS Person = {a, b, Nobody}\nNobody = Nobody\nLimit = ${limit}\n`;
const CFGS = {
  "Door.cfg": `${CONSTANTS(3)}INVARIANTS All Counted\n`,
  "Door.some.cfg": `${CONSTANTS(3)}INVARIANT TypeOK\n`,
  "Door.none.cfg": `${CONSTANTS(3)}CONSTRAINT Nothing\n`,
  "Door.crowded.cfg": `${CONSTANTS(3)}INVARIANTS All Counted Crowded\n`,
  "Door.assume.cfg": `${CONSTANTS(99)}INVARIANTS All Counted\n`,
  "Stuck.cfg": "INIT Init\nNEXT Next\n",
};

const HEADER = '{"format":"tla-trace","version":1,"spec":"Door"}';
const lines = (events: readonly (Event | string)[], header = HEADER): string =>
  [
    header,
    ...events.map((event, index) =>
      typeof event === "string" ? event : JSON.stringify({ seq: index + 1, ...event }),
    ),
  ]
    .map((line) => `${line}\n`)
    .join("");

const enter = (p: string, visits: number, inside: readonly string[]): Event => ({
  action: "Enter",
  args: { p },
  state: { open: true, inside: { "#set": inside }, last: visits, visits: { "#at": [[p, visits]] } },
});
const leave = (p: string, inside: readonly string[]): Event => ({
  action: "Leave",
  args: { p },
  state: { inside: { "#set": inside } },
});
const look = (p: string): Event => ({ action: "Look", args: { p } });
const turn = (open: boolean): Event => ({ action: "Turn", state: { open } });

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(path.join(os.tmpdir(), "vacuity-"));
  for (const [name, text] of Object.entries({ "Door.tla": DOOR, "Stuck.tla": STUCK, ...CFGS }))
    await writeFile(path.join(directory, name), text);
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const load = async (cfg: keyof typeof CFGS): Promise<DeclaredSpec> => {
  const runDir = path.join(directory, "runs", cfg);
  await mkdir(runDir, { recursive: true });
  const module = cfg.replace(/\..*/, ".tla");
  const files = { specFile: path.join(directory, module), cfgFile: path.join(directory, cfg) };
  const loaded = await loadPlainSpec({ ...files, ...createTestSession(runDir) });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.value;
};

let runs = 0;
/** Validates traces given as file names and contents. Paths in the returned report have no directory. */
const validate = async (
  spec: DeclaredSpec,
  texts: Readonly<Record<string, string>>,
): Promise<CheckReport> => {
  runs += 1;
  const setDir = path.join(directory, `set-${runs}`);
  await mkdir(setDir);
  for (const [name, text] of Object.entries(texts)) await writeFile(path.join(setDir, name), text);
  const files = Object.keys(texts).map((name) => path.join(setDir, name));
  const session = { ...createTestSession(path.join(setDir, "run")), includeLikelyCauses: false };
  const report = await validateRunsToReport(files, spec, session);
  return JSON.parse(JSON.stringify(report).replaceAll(`${setDir}${path.sep}`, "")) as CheckReport;
};

const warningsByCode = ({ warnings }: CheckReport): Readonly<Record<string, string>> =>
  Object.fromEntries(warnings.map(({ code, message }) => [code, message]));
const verdicts = ({ traces }: CheckReport): Readonly<Record<string, string>> =>
  Object.fromEntries(traces.map(({ file, verdict, matched }) => [file, `${verdict} ${matched}`]));

describe("vacuous passes", () => {
  let door: DeclaredSpec;
  beforeAll(async () => {
    door = await load("Door.cfg");
  });

  test("rejects a malformed trace before TLC starts", async () => {
    const state = (text: string): string => lines([`{"seq":1,"action":"Turn","state":${text}}`]);
    const cases: Readonly<Record<string, readonly [code: string, text: string]>> = {
      "empty file": ["TRC010", ""],
      "header only": ["TRC011", lines([])],
      "misspelled action": ["TRC040", lines([{ action: "turn" }])],
      "misspelled argument": ["TRC041", lines([{ action: "Look", args: { q: "a" } }])],
      "misspelled variable": ["TRC042", lines([{ ...turn(true), state: { opened: true } }])],
      "unknown constant": ["TRC043", lines([turn(true)], HEADER.replace("}", ',"constants":{"Limt":1}}'))],
      "different spec": ["TRC044", lines([turn(true)], HEADER.replace("Door", "Window"))],
      "null for absent": ["TRC028", state('{"open":null}')],
      "empty #at": ["TRC032", state('{"visits":{"#at":[]}}')],
      "empty event": ["TRC029", lines([{ state: {} }])],
      "two runs": ["TRC023", lines([turn(true), HEADER, turn(false)])],
      "missing events": ["TRC051", lines([turn(true), '{"seq":3,"action":"Turn"}'])],
      "truncated line": ["TRC019", `${lines([turn(true)])}{"seq":2,"act`],
      "no trace": ["TRC020", '{"level":"info"}\n'],
    };
    const texts = Object.fromEntries(Object.entries(cases).map(([name, [, text]]) => [name, text]));
    const report = await validate(door, texts);
    expect(report).toMatchObject({ verdict: null, traces: [], tlc: { runs: 0 } });
    for (const [name, [code]] of Object.entries(cases))
      expect(
        report.errors.filter(({ file }) => file === name).map((error) => error.code),
        name,
      ).toContain(code);
  });

  test("reports a divergence for wrong values, and no warnings for a fully logged trace", async () => {
    const rich = [enter("a", 1, ["a"]), enter("b", 1, ["a", "b"]), leave("a", ["b"]), turn(false), look("b")];
    const report = await validate(door, {
      rich: lines(rich),
      "outside the domain": lines([{ action: "Turn", state: { visits: { "#at": [["c", 0]] } } }]),
      "a sequence for a set": lines([{ action: "Turn", state: { inside: [] } }]),
      "disabled in the initial state": lines([leave("a", [])]),
      "an argument outside its domain": lines([look("c")]),
      "a false guard": lines([look("Nobody")]),
    });
    expect(report.errors).toEqual([]);
    expect(verdicts(report)).toEqual({
      rich: "conforms 5",
      "outside the domain": "diverges 0",
      "a sequence for a set": "diverges 0",
      "disabled in the initial state": "diverges 0",
      "an argument outside its domain": "diverges 0",
      "a false guard": "diverges 0",
    });
    expect(warningsByCode(report)).toEqual({});
  });

  test(
    "warns about exactly those traces that stuttering steps alone can match, regardless of length",
    { tags: "nightly" },
    async () => {
      const unchangedState = { open: true };
      const report = await validate(door, {
        looks: lines([look("a"), look("b"), look("a")]),
        stutters: lines(Array.from({ length: 40 }, () => ({ state: unchangedState }))),
        once: lines([{ state: { inside: { "#set": [] } } }]),
        "a step at the end": lines([look("a"), look("b"), { state: unchangedState }, turn(false)]),
        "a step at the beginning": lines([turn(true), look("b")]),
        "a step in the middle": lines([
          { state: unchangedState },
          { state: { open: false } },
          { state: { open: false } },
        ]),
        "a change and its reversal": lines([
          { state: unchangedState },
          { state: { open: false } },
          { state: unchangedState },
        ]),
      });
      expect(new Set(report.traces.map(({ verdict }) => verdict))).toEqual(new Set(["conforms"]));
      expect(warningsByCode(report)).toEqual({
        VAC001: expect.stringMatching(
          /^3 of 7 traces can be matched by stuttering steps .*: looks, once, stutters$/,
        ) as string,
        VAC002: "2 of 4 variables are never logged: last, visits",
        VAC003: "2 of 4 actions were never matched by name: Enter, Leave",
      });
    },
  );

  test("warns if a set of traces barely constrains the spec", { tags: "nightly" }, async () => {
    const repetitiveTrace = lines(
      Array.from({ length: 11 }, () => ({ action: "Look", args: { p: "a" }, state: { last: "none" } })),
    );
    const weakReport = await validate(door, {
      one: repetitiveTrace,
      two: repetitiveTrace,
      three: lines([{ action: "Look" }, { action: "Turn" }]),
    });
    expect(warningsByCode(weakReport)).toEqual({
      VAC001: expect.stringContaining("2 of 3 traces") as string,
      VAC002: "3 of 4 variables are never logged: inside, open, visits",
      VAC003: "2 of 4 actions were never matched: Enter, Leave",
      VAC004: expect.stringMatching(/: last$/) as string,
      VAC005: expect.stringMatching(/: Look\.p$/) as string,
      VAC008: "1 of 3 traces is identical to another trace: two = one",
    });
    const actionsOnly = await validate(door, {
      alone: lines([{ action: "Turn" }, { action: "Enter" }, { action: "Leave" }, look("a")]),
    });
    expect(Object.keys(warningsByCode(actionsOnly))).toEqual(["VAC006", "VAC011"]);
    const statesOnly = await validate(door, {
      alone: lines([{ state: { open: true, inside: { "#set": [] } } }, { state: { open: false } }]),
    });
    expect(Object.keys(warningsByCode(statesOnly))).toEqual(["VAC002", "VAC007"]);
  });

  test("warns if the cfg omits invariants or has a state constraint", { tags: "nightly" }, async () => {
    const [partialSpec, constrainedSpec] = [await load("Door.some.cfg"), await load("Door.none.cfg")];
    const unlisted = (names: string) =>
      expect.stringMatching(new RegExp(`are not listed in the cfg: ${names}$`)) as string;
    expect(warningsByCode(await validate(partialSpec, {}))).toEqual({
      CFG043: unlisted("NobodyInv, Counted"),
      VAC010: "no trace was validated",
    });
    const constrainedReport = await validate(constrainedSpec, {
      rich: lines([turn(true), look("b"), turn(false), turn(true)]),
    });
    expect(verdicts(constrainedReport)).toEqual({ rich: "conforms 4" });
    expect(warningsByCode(constrainedReport)).toMatchObject({
      CFG040: expect.stringContaining("CONSTRAINT Nothing") as string,
      CFG042: expect.stringContaining("lists no invariants") as string,
      CFG043: unlisted("TypeOK, NobodyInv, Counted"),
    });
    const operation = { ...turn(true), began: 1, ended: 2 };
    const historyReport = await validate(constrainedSpec, {
      history: lines([operation]),
    });
    expect(verdicts(historyReport)).toEqual({ history: "conforms 1" });
    expect(warningsByCode(historyReport)).not.toHaveProperty("CFG042");
  });

  test("does not pass silently with a spec that allows no behaviour", { tags: "nightly" }, async () => {
    const crowded = await validate(await load("Door.crowded.cfg"), { any: lines([look("a")]) });
    expect(crowded.traces).toMatchObject([{ verdict: "diverges", divergence: { event: 0 } }]);
    expect(warningsByCode(crowded)).toEqual({ VAC010: "no event matched in any trace" });
    const falseAssumption = await validate(await load("Door.assume.cfg"), { any: lines([look("a")]) });
    expect(falseAssumption).toMatchObject({ verdict: null, errors: [{ code: "SPC052" }] });
    const header = HEADER.replace("Door", "Stuck");
    const stuck = await validate(await load("Stuck.cfg"), {
      stutters: lines([{ state: { x: 0 } }], header),
      moves: lines([{ action: "Never" }], header),
    });
    // An event without an action can be matched by a stuttering step, which causes a warning.
    expect(verdicts(stuck)).toEqual({ stutters: "conforms 1", moves: "diverges 0" });
    expect(warningsByCode(stuck)).toHaveProperty("VAC001");
  });
});
