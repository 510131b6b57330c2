import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import {
  withTempDir,
  validateWithSpec,
  SPEC_CACHE,
  createTestSession,
  type TestTrace,
} from "../fixtures/validate.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

// In the initial state, `none` is empty, `timers` is {5000} and `now` is 70000.
const EMPTY_SETS = String.raw`
{u \in 0..3600 : u \in none}
{u \in 0..3600 : FALSE}
(0..3600) \ (0..3600)
(0..3600) \ Nat
(0..3600) \cap (4000..9000)
(1..0) \cup {u \in 0..3600 : u < 0}
((1..0) \X (0..3600)) \cup {p \in (0..40) \X (0..40) : p[1] > 40}
(0..3600) \X {u \in 0..9 : u > now}
[a : 0..3600, b : {u \in 0..9 : u > 9}]
[1..4 -> {u \in 0..9 : u > 9}]
{s \in SUBSET (1..10) : 11 \in s}
{<<a, b>> \in (0..40) \X (0..40) : a + b > 80}
UNION {{u \in 0..3600 : u > k} : k \in {3600}}
UNION {(0..3600) \ Nat, 1..0}
IF now > 0 THEN {u \in 0..3600 : u > now} ELSE Nat
LET Late(s) == {u \in s : u > now} IN Late(0..3600)
Part!Due
Part!Replaced
Overridden
FromHeader`;

const NONEMPTY_SETS = String.raw`
Nat
Nat \ {0}
Nat \ (0..5000)
Int \ Nat
Nat \cap Int
Nat \cap timers
(1..0) \cup Nat
(Nat \cup {"none"}) \ {0}
{u \in 0..3600 : u = 1800}
{u \in 0..9000 : u \in timers}
{u \in Nat : u \in timers}
{u \in Nat : u > now /\ u < now + 2}
{u \in Nat : IsNow(u)}
{u \in Nat \ {0} : u % 7 = 0}
{u \in Int : u < -5}
2147480000..2147483647
(-2147483647)..2147483647
STRING \ {""}
{s \in STRING : s = "key"}
Seq(Nat) \ {<<>>}
{s \in Seq({"a"}) : Len(s) > 2}
(SUBSET Nat) \ {{}}
(Nat \ {0}) \X STRING
{m \in [to : {"a", "b"}, n : Nat] : m.to = "b" /\ m.n > now}
{<<a, b>> \in Nat \X Nat : a > b}
[1..2 -> Nat \ {0}]
{f \in [1..2 -> Nat] : f[1] > 0}
UNION {Nat \ {k} : k \in {0}}
IF now = 0 THEN {} ELSE Nat \ {0}
LET Positive == Nat \ {0} IN Positive \ {1}`;

const SETS = [
  ...EMPTY_SETS.trim()
    .split("\n")
    .map((set) => ({ set, verdict: "diverges" })),
  ...NONEMPTY_SETS.trim()
    .split("\n")
    .map((set) => ({ set, verdict: "conforms" })),
].filter((_, index) => isNightly || index % 7 === 0);

const FILES = {
  "Samples.tla": String.raw`---- MODULE Samples ----
EXTENDS Integers, Sequences
CONSTANTS FromHeader, Count, Name, Lists(_)
VARIABLES none, timers, now
Part == INSTANCE SamplesPart WITH due <- none
IsNow(u) == u = now
Overridden == Nat
Nothing == {u \in 0..3600 : u < 0}
Everything == Nat
Label == {"a"}
Init == none = {} /\ timers = {5000} /\ now \in {u \in Nat : u * 2 = 140000}
${SETS.map((_, index) => `Step${index} == UNCHANGED <<none, timers, now>>`).join("\n")}
Take(t) == UNCHANGED <<none, timers, now>>
Put(r) == UNCHANGED <<none, timers, now>>
Next ==
  \/ \E r \in [counts : Lists(Count), name : Name, label : Label] : Put(r)
${SETS.map(({ set }, index) => `  \\/ \\E t \\in (${set}) : Step${index}`).join("\n")}
  \/ \E t \in Part!Replaced : Take(t)
====`,
  "SamplesPart.tla": String.raw`---- MODULE SamplesPart ----
EXTENDS Naturals
VARIABLE due
Due == {u \in 0..3600 : u \in due}
Replaced == 0..3600
====`,
  "Samples.cfg": `INIT Init NEXT Next
CONSTANTS FromHeader <- Everything Overridden <- Nothing Replaced <- [SamplesPart]Nothing
  Count <- Nat Name <- STRING Label <- STRING Lists <- Seq`,
};

const trace = (name: string, now: number, ...events: TestTrace["events"]): TestTrace => ({
  name,
  constants: { FromHeader: { "#set": [] } },
  events: [{ action: "Init", state: { now } }, ...events],
});

describe("an action under an existential quantifier over a large set", () => {
  test("is enabled exactly if the set is nonempty", () =>
    withTempDir(async (directory) => {
      for (const [name, text] of Object.entries(FILES)) await writeFile(path.join(directory, name), text);
      const session = { ...createTestSession(path.join(directory, "run")), includeLikelyCauses: false };
      const files = {
        specFile: path.join(directory, "Samples.tla"),
        cfgFile: path.join(directory, "Samples.cfg"),
      };
      const spec = await loadPlainSpec({ ...files, ...session, ...SPEC_CACHE });
      if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
      const traces = [
        ...SETS.map(({ set }, index) => trace(set, 70000, { action: `Step${index}` })),
        ...[4711, -1].map((count) =>
          trace(`count ${count}`, 70000, {
            action: "Put",
            args: { r: { counts: [count], name: "x", label: "y" } },
          }),
        ),
        trace("initial value outside its set", 3),
        trace("argument outside an overridden set", 70000, { action: "Take", args: { t: 1 } }),
      ];
      const { reportFor } = await validateWithSpec(traces, spec.value, { directory, session });
      expect(SETS.map(({ set }) => ({ set, verdict: reportFor(set).verdict }))).toEqual(SETS);
      expect(reportFor("count 4711")).toMatchObject({ verdict: "conforms" });
      expect(reportFor("count -1")).toMatchObject({ verdict: "diverges", matched: 1 });
      expect(reportFor("initial value outside its set")).toMatchObject({ verdict: "diverges", matched: 0 });
      expect(reportFor("argument outside an overridden set")).toMatchObject({
        verdict: "diverges",
        matched: 1,
      });
    }));
});
