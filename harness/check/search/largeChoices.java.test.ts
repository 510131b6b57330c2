import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { checkRuns, loadTestSpec, wrongVerdicts, type Line, type Log } from "../fixtures/runs.ts";
import { createTestSession, validateRunsToReport, withTempDir } from "../fixtures/validate.ts";

const nightly = { tags: ["nightly"] };

// No set in this spec can be enumerated.
const module = String.raw`EXTENDS Integers
VARIABLES nodes, seen, total
Ids == 1..20
Init ==
  /\ \E start \in [Ids -> 1..9] : nodes = [i \in Ids |-> [values |-> {start[i]}, round |-> 1]]
  /\ \E lost \in SUBSET (1..60) : seen = [r \in 1..2 |-> {m \in lost : m % 2 = r - 1}]
  /\ total = 0
Receive == \E got \in SUBSET (1..60) : seen' = [seen EXCEPT ![1] = @ \cup got] /\ UNCHANGED <<nodes, total>>
Add == /\ total < 1000000
       /\ \E amount \in Nat : total' = total + amount /\ UNCHANGED <<nodes, seen>>
Hash(g) == LET sum[i \in 0..20] == IF i = 0 THEN 0 ELSE (sum[i - 1] * 31 + g[i]) % 1000003 IN sum[20]
Mix == /\ total = 0
       /\ \E g \in [Ids -> 1..9] : total' = Hash(g) + 2000000 /\ UNCHANGED <<nodes, seen>>
Divide == \E d \in Nat : 6 \div d = 1 /\ total' = d + 1 /\ UNCHANGED <<nodes, seen>>
Next == Receive \/ Add \/ Divide`;

/** The logged state does not reveal the choice of Mix. */
const moduleWithMix = `${module} \\/ Mix`;

const setOf = (...elements: readonly (number | string)[]): Line => ({ "#set": elements });
const nodes = Array.from({ length: 20 }, (_, index) => ({ values: setOf((index % 9) + 1), round: 1 }));
const state = { nodes, seen: [setOf(2, 60), setOf(1, 33)], total: 0 };
const init = (changes: Line = {}): Line => ({ action: "Init", state: { ...state, ...changes } });
const step = (action: string, changes: Line): Log => [init(), { action, state: changes }];

test("finds the choices that lead to a logged state, and rejects other states", async () => {
  const runs = {
    "conforms: a subset": [step("Receive", { seen: [setOf(2, 7, 60), setOf(1, 33)] })],
    "conforms: a number": [step("Add", { total: 123_456_789 })],
    "conforms: no action": [[{ state }]],
    "diverges: outside the range": [[init({ nodes: nodes.with(19, { values: setOf(10), round: 1 }) })]],
    "diverges: a fixed field": [[init({ nodes: nodes.with(12, { values: setOf(4), round: 2 }) })]],
    "diverges: the wrong subset": [[init({ seen: [setOf(2, 60), setOf(1, 34)] })]],
    "diverges: another variable": [[init({ total: 1 })]],
    "diverges: not in the set": [step("Receive", { seen: [setOf(2, 60, 61), setOf(1, 33)] })],
    "diverges: negative": [step("Add", { total: -1 })],
  };
  const reports = await checkRuns(runs, { module, reasons: undefined });
  expect(wrongVerdicts(reports)).toEqual([]);
  expect(reports["diverges: a fixed field"]?.divergence?.why).toEqual([
    { kind: "state", path: "nodes[13].round", expected: "1", logged: "2" },
  ]);
});

test("tries the picks of an ITF file first, and does not trust them", nightly, () =>
  withTempDir(async (root) => {
    const spec = await loadTestSpec(root, { module: moduleWithMix });
    const pick = nodes.map((_, index) => 9 - (index % 7));
    const total = pick.reduce((sum, value) => (sum * 31 + value) % 1_000_003, 0) + 2_000_000;
    const files = [
      ["Mix", { first: pick, malformed: { "#set": 1 }, huge: { "#bigint": "99999999999" } }, total],
      ["Add", { first: 4 }, 5],
      ["Add", { first: -5 }, -5],
      ["Divide", { first: 0 }, 7],
    ].map(([action, picks, next], index) => {
      const file = path.join(root, `${index}.itf.json`);
      const last = { ...state, total: next, "mbt::actionTaken": action, "mbt::nondetPicks": picks };
      writeFileSync(file, JSON.stringify({ states: [state, last] }));
      return file;
    });
    const { traces } = await validateRunsToReport(files, spec, createTestSession(path.join(root, "out")));
    expect(traces.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms", "diverges", "conforms"]);
  }),
);

test("names the choice that makes a search time out", nightly, async () => {
  const { run } = await checkRuns(
    { run: [step("Mix", { total: 7 })] },
    { module: moduleWithMix, timeoutSeconds: 8 },
  );
  expect(run).toMatchObject({ verdict: "inconclusive", cause: "timeout" });
  expect(run?.reason).toMatch(
    /\\E at \S*Own.tla:14, which chooses from \[Ids -> 1..9\] \(about 10\^19 values\)/u,
  );
});

// The sets of these specs are just large enough to be narrowed.
const counter = String.raw`EXTENDS Integers
VARIABLES n, f
Init == \E v \in 0..299 : n = v /\ f = <<0, v % 2>>
Next == n' = n + 1 /\ f' = [f EXCEPT ![2] = 1 - @, ![1] = IF n = 8 THEN 0 ELSE 1]
StartsEven == n % 2 = 0
WasEight == <>(n = 8)`;

test("a first event without an action may be a step from another initial state", nightly, async () => {
  const at = (index: number, value: number): Line => ({ "#at": [[index, value]] });
  const both = { n: 9, f: [0, 1] };
  const runs = {
    "conforms: complete": [[{ state: { n: 5, f: [1, 1] } }]],
    "conforms: partial": [[{ state: { n: 5, f: at(1, 1) } }]],
    "conforms: partial, and later complete": [[{ state: { n: 5, f: at(2, 1) } }, { before: { f: [1, 1] } }]],
    "diverges: neither": [[{ state: { n: 5, f: [1, 0] } }]],
  };
  expect(wrongVerdicts(await checkRuns(runs, { module: counter }))).toEqual([]);
  const fromEight = { "conforms: not the first state": [[{ state: both }]] };
  for (const cfg of ["PROPERTY StartsEven", "PROPERTY WasEight"]) {
    const options = { module: counter, cfg, declarations: { complete: true } };
    expect(wrongVerdicts(await checkRuns(fromEight, options)), cfg).toEqual([]);
  }
});

const features = String.raw`EXTENDS Integers, Sequences, TLC
VARIABLES names, n, f
Init == names = {} /\ n = 0 /\ f = << <<<<1>>, <<2>>>> >>
AnyNumber == \E v \in Nat : names = {} /\ n = v /\ f = <<>>
Join == names' \in SUBSET STRING /\ UNCHANGED <<n, f>>
Show == \E v \in {ToString(i) : i \in 1..300} : names' = {ToString(names), v} /\ UNCHANGED <<n, f>>
Nest == \E v \in 0..299 :
  f' = [f EXCEPT ![1] = LET old == @ IN [old EXCEPT ![2] = <<Len(old) + v>>]] /\ UNCHANGED <<names, n>>
Add == \E v \in Nat : n' = n + v /\ UNCHANGED <<names, f>>
Fail == /\ UNCHANGED <<names, f>>
        /\ \E v \in 0..299 : (IF v < 9 THEN Head(<<>>) ELSE f[v]) /\ n' = v
Next == Join \/ Show \/ Nest \/ Add \/ Fail`;

test(
  "narrowing keeps the meaning of @ and of open choices, and the location of an error",
  nightly,
  async () => {
    const show = (text: string): Log => [
      { action: "Join", state: { names: setOf("xx", "yy") } },
      { action: "Show", state: { names: setOf(text, "7") } },
    ];
    const runs = {
      "conforms: @ in LET": [[{ action: "Nest", state: { f: [[[1], [7]]] } }]],
      "diverges: @ in LET": [[{ action: "Nest", state: { f: [[[1], [1]]] } }]],
      "conforms: one order": [show('{"xx", "yy"}')],
      "conforms: the other order": [show('{"yy", "xx"}')],
      "evaluation: out of the domain": [[{ action: "Fail", state: { n: 20 } }]],
    };
    const reports = await checkRuns(runs, { module: features });
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(reports["evaluation: out of the domain"]?.reason).toContain("20");
    expect(reports["evaluation: out of the domain"]?.reason).not.toContain("Head");
  },
);

test("the exhaustive search does not narrow", nightly, async () => {
  const add = [[{ action: "Add", state: { n: 5 } }]];
  const runs = { "evaluation: a step": add, "evaluation: Init": [[{ action: "Init", state: { n: 5 } }]] };
  for (const [name, run] of Object.entries(runs)) {
    const spec = { module: features, init: run === add ? "Init" : "AnyNumber" };
    expect((await checkRuns({ run }, spec))["run"]?.verdict, name).toBe("conforms");
    expect(wrongVerdicts(await checkRuns({ [name]: run }, { ...spec, search: "exhaustive" }))).toEqual([]);
  }
});

test("confirms a mismatch if the first event may be a step from an omitted initial state", async () => {
  const moduleFor = (set: string): string => String.raw`EXTENDS Naturals
VARIABLES x, r
Init == x \in ${set} /\ r = [a |-> 0, b |-> 0]
Set == r.b = 0 /\ r' = [r EXCEPT !.b = 1] /\ x' = x + 1
Use == r.b = 1 /\ x = 5 /\ r' = [r EXCEPT !.a = 1] /\ UNCHANGED x
Next == Set \/ Use`;
  const run = (x: number, r: Line = { "#at": [["a", 0]] }): Log[] => [
    [{ state: { x, r } }, { action: "Use" }],
  ];
  const finite = { "conforms: a step": run(5), "diverges: neither": run(7) };
  expect(wrongVerdicts(await checkRuns(finite, { module: moduleFor("1..2000") }))).toEqual([]);
  const infinite = { partial: run(5), complete: run(5, { a: 0, b: 0 }) };
  expect(await checkRuns(infinite, { module: moduleFor("Nat") })).toMatchObject({
    partial: { verdict: "inconclusive", cause: "open-initial-state" },
    complete: { verdict: "diverges" },
  });
});
