import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts, type Line, type Log, type Runs } from "../fixtures/runs.ts";
import { toolchain, withTempDir } from "../fixtures/validate.ts";

const NIGHTLY = { tags: "nightly" };

const module = String.raw`EXTENDS Naturals, Sequences, TLC
VARIABLES ids, out
RECURSIVE Total(_), Listed(_)
Total(S) == IF S = {} THEN 0 ELSE LET id == CHOOSE id \in S : TRUE IN Len(id) + Total(S \ {id})
Listed(S) == IF S = {} THEN <<>> ELSE LET id == CHOOSE id \in S : TRUE IN <<id>> \o Listed(S \ {id})
Count(S) == LET count[T \in SUBSET S] == IF T = {} THEN 0 ELSE 1 + count[T \ {CHOOSE id \in T : TRUE}] IN count[S]
RECURSIVE Weighted(_, _)
Weighted(S, n) == IF S = {} THEN 0 ELSE n + Weighted(S \ {CHOOSE id \in S : TRUE}, n)
RECURSIVE Square(_)
Square(S) == IF S = {} THEN 0 ELSE Total(ids) + Square(S \ {CHOOSE id \in S : TRUE})
Init == ids = {} /\ out = <<>>
Add(id) == ids' = ids \cup {id} /\ UNCHANGED out
Put(value) == out' = <<value>> /\ UNCHANGED ids
Clear == out' = <<>> /\ UNCHANGED ids
Any1 == CHOOSE id \in ids : TRUE
Pick == Put(Any1)
Peek(id) == ids # {} /\ id = Any1 /\ UNCHANGED <<ids, out>>
Longest == Put(CHOOSE id \in ids : \A other \in ids : Len(other) <= Len(id))
Own == Put(CHOOSE id \in {"one", "two"} : TRUE)
Pair == Put((CHOOSE <<id, n>> \in ids \X {1} : TRUE)[1])
Sum == Put(Total(ids) + Count(ids))
SumOfRest == LET picked == Any1 IN Put(Total(ids \ {picked}))
Product == LET n == Len(Any1) IN Put(Weighted(ids, n))
Nested == Put(Square(ids))
Length == Put(Len(CHOOSE id \in ids : TRUE))
List == Put(Listed(ids))
Text == Put(ToString(ids))
Next == \/ \E id \in STRING : Add(id) \/ Peek(id)
        \/ Clear \/ Pick \/ Longest \/ Own \/ Pair \/ Sum \/ SumOfRest \/ Product \/ Nested \/ Length \/ List \/ Text`;

const add = (...ids: readonly string[]): Log => ids.map((id) => ({ action: "Add", args: { id } }));
const peek = (id: string): Line => ({ action: "Peek", args: { id } });
const gives = (action: string, value: unknown): Line => ({ action, state: { out: [value] } });
const MANY = Array.from({ length: 12 }, (_, index) => `k${index + 10}`);
const [AB, ABC] = [add("a", "bb"), add("a", "bb", "ccc")];

const RUNS: Runs = {
  "conforms: the first string": [log(AB, gives("Pick", "a"))],
  "conforms: the last string": [log(AB, gives("Pick", "bb"))],
  "conforms: in a tuple": [log(ABC, gives("Pair", "bb"))],
  "conforms: a string that is also an identifier": [log(add("Total", "a"), gives("Pick", "a"))],
  "diverges: no candidate": [log(AB, gives("Pick", "ccc"))],
  "diverges: two choices from one set": [log(AB, gives("Pick", "a"), "Clear", gives("Pick", "bb"))],
  "conforms: two choices from different sets": [log(AB, gives("Pick", "a"), add("c"), gives("Pick", "bb"))],
  "conforms: a later event shows the choice": [log(AB, "Pick", "Clear", peek("bb"))],
  "diverges: concurrent reads disagree": [log(AB, peek("a")), log(add("bb", "a"), peek("bb"))],
  "conforms: a read waits for another set": [log(peek("bb")), log(AB, peek("a"), add("c"))],
  "conforms: the unique answer": [log(ABC, gives("Longest", "ccc"))],
  "diverges: not the unique answer": [log(ABC, gives("Longest", "a"))],
  "conforms: the spec's first string": [log(gives("Own", "one"))],
  "diverges: the spec's other string": [log(gives("Own", "two"))],
  "diverges: a logged string before the spec's": [log(add("Total", "two"), gives("Pick", "Total"))],
  "conforms: a large sum": [log(add(...MANY), gives("Sum", 48))],
  "diverges: a wrong large sum": [log(add(...MANY), gives("Sum", 47))],
  "conforms: a sum after a choice": [log(ABC, gives("SumOfRest", 4))],
  "conforms: one of many choices has the length": [log(add(...MANY.with(3, "a")), gives("Length", 1))],
  "conforms: a sum of a choice from the same set": [log(ABC, gives("Product", 6))],
  "diverges: a wrong sum of sums": [log(add(...MANY), gives("Nested", 1))],
  "conforms: some order": [log(ABC, gives("List", ["bb", "ccc", "a"]))],
  "diverges: no order": [log(ABC, gives("List", ["bb", "a", "a"]))],
  "conforms: some text": [log(ABC, gives("Text", '{"bb", "ccc", "a"}'))],
};

describe.skipIf(!toolchain.ok)("a choice among logged strings", () => {
  test("may be any candidate, but always the same one", async () => {
    expect(wrongVerdicts(await checkRuns(RUNS, { module }))).toEqual([]);
  });

  test.each([
    { segmentEvents: 1 },
    { firstPassBudget: 1 },
    { search: "exhaustive" },
    { reasons: "all" },
  ] as const)("gives the same verdicts in the opposite order, with %j", NIGHTLY, async (options) => {
    const reversed = Object.fromEntries(Object.entries(RUNS).toReversed());
    expect(wrongVerdicts(await checkRuns(reversed, { module, ...options }))).toEqual([]);
  });

  test("is the same in the explanation and in the witness", NIGHTLY, async () => {
    const orders: unknown[] = [];
    const picks = log(AB, gives("Pick", "bb"), "Clear");
    const { wrong } = await checkRuns(
      { right: [picks], wrong: [log(picks, gives("Pick", "a"))] },
      { module, reasons: "all", onWitness: ({ nameOrder }) => void orders.push(nameOrder) },
    );
    expect(wrong?.divergence?.summary).toContain('leads to out[1] = "bb"');
    expect(orders).toEqual([["bb", "a"]]);
  });

  test("is inconclusive only if a step has too many outcomes", NIGHTLY, async () => {
    const forgotten = MANY.flatMap((id) => log(add(id), "Pick", "Clear"));
    const reports = await checkRuns(
      {
        "evaluation: the order of many strings": [log(add(...MANY), gives("List", MANY))],
        "diverges: after many choices that no event shows": [log(forgotten, gives("Pick", "a"))],
      },
      { module, reasons: "all", timeoutSeconds: 60 },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
  });

  test("may be among the constants of a trace, or the order of SetToSeq", NIGHTLY, () =>
    withTempDir(async (library) => {
      const sequences = "---- MODULE SequencesExt ----\nSetToSeq(S) == CHOOSE sequence : FALSE\n====\n";
      writeFileSync(path.join(library, "SequencesExt.tla"), sequences);
      const reports = await checkRuns(
        {
          "conforms: a constant": [log(gives("Lead", "bb"), gives("Rest", { "#set": ["a", "ccc"] }))],
          "diverges: a derived constant": [log(gives("Lead", "bb"), gives("Rest", { "#set": ["a", "bb"] }))],
          "conforms: a sequence": [log(gives("List", ["bb", "ccc", "a"]))],
        },
        {
          module: String.raw`EXTENDS SequencesExt
CONSTANT Ids
VARIABLE out
Leader == CHOOSE id \in Ids : TRUE
Others == Ids \ {Leader}
Init == out = <<>>
Lead == out' = <<Leader>>
Rest == out' = <<Others>>
List == out' = <<SetToSeq(Ids)>>
Next == Lead \/ Rest \/ List`,
          cfg: 'CONSTANT Ids = {"z"}',
          header: { constants: { Ids: { "#set": ["a", "bb", "ccc"] } } },
          libraries: [library],
        },
      );
      expect(wrongVerdicts(reports)).toEqual([]);
    }),
  );
});
