import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts, type Line, type Log, type Runs } from "../fixtures/runs.ts";
import { withTempDir } from "../fixtures/validate.ts";
import { createWitnessTarget, writeAndCheck } from "../witness/fixtures/witnesses.ts";
import type { Witness } from "./witness.ts";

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

const SEQUENCES_EXT = String.raw`---- MODULE SequencesExt ----
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC
RECURSIVE ListOf(_)
ListOf(S) == IF S = {} THEN <<>> ELSE LET x == CHOOSE x \in S : TRUE IN <<x>> \o ListOf(S \ {x})
SetToSeq(S) == ListOf(S)
SetToSortSeq(S, op(_, _)) == SortSeq(SetToSeq(S), op)
====
`;

/** Folds that do not depend on the order, with their values for MANY. */
const FOLDS: Readonly<Record<string, readonly [expression: string, value: number]>> = {
  Sum: ["Total(ids)", 36],
  Maximum: ["Largest(ids)", 3],
  Minimum: ["Smallest(ids)", 3],
  Greatest: ["Reduce(LAMBDA id, n : Max({n, rank[id]}), 0, ids)", 11],
  Counted: ["Tally(ids, 0)", 12],
  Higher: ["Reduce(LAMBDA id, n : n + Len(id), 1, ids)", 37],
  Named: ["Iterate(+, LAMBDA id : 2, LAMBDA S : CHOOSE id \\in S : TRUE, ids)", 24],
  United: ["Cardinality(Reduce(LAMBDA id, S : S \\cup {id}, {}, ids))", 12],
  Mapped: ["Reduce(LAMBDA id, f : (id :> 7) @@ f, <<>>, ids)[Earliest]", 7],
  Sorted: ["rank[SetToSortSeq(ids, LAMBDA a, b : rank[a] > rank[b])[1]]", 11],
  Length: ["Len(SetToSeq(ids))", 12],
};

/** Conditions on folds that hold in some orders of four strings, and not in others. */
const ORDERED_FOLDS: Readonly<Record<string, string>> = {
  Digits: "Reduce(LAMBDA id, n : 10 * n + Len(id), 0, ids) = 2413",
  Mixed: "Reduce(LAMBDA id, n : IF Len(id) = 2 THEN 2 * n ELSE n + Len(id), 0, ids) = 13",
  Alternating: "Reduce(LAMBDA id, n : Len(id) - n, 0, ids) = 4",
  Tied: "Len(SetToSortSeq(ids, LAMBDA a, b : FALSE)[2]) = 4",
  Sized: "Weighted(ids) = 25",
  Hidden: "Indirect(ids) = 25",
  Last: "Rest(ids) = 7",
  Positioned: "Indexed(ids, 1) = 25",
};

const foldActions = [
  ...Object.entries(FOLDS).map(([name, [expression]]) => [name, expression]),
  ...Object.entries(ORDERED_FOLDS).map(([name, condition]) => [name, `IF ${condition} THEN 1 ELSE 0`]),
];

const foldModule = String.raw`EXTENDS Naturals, Sequences, FiniteSets, TLC, SequencesExt
VARIABLES ids, rank, list, out
Some(S) == CHOOSE id \in S : TRUE
Max2(a, b) == IF a >= b THEN a ELSE b
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Earliest == CHOOSE id \in ids : rank[id] = 0
RECURSIVE Total(_), Largest(_), Smallest(_), Tally(_, _), Weighted(_), Indirect(_), Rest(_), Indexed(_, _)
Total(S) == IF S /= {} THEN Total(S \ {Some(S)}) + Len(Some(S)) ELSE 0
Largest(S) == IF S = {} THEN 0 ELSE LET id == Some(S) IN Max2(Len(id), Largest(S \ {id}))
Smallest(S) == LET id == Some(S) IN IF Cardinality(S) = 1 THEN Len(id)
               ELSE LET n == Smallest(S \ {id}) IN IF n < Len(id) THEN n ELSE Len(id)
Tally(S, n) == IF S = {} THEN n ELSE LET id == Some(S) IN
               IF Len(id) > 1 THEN Tally(S \ {id}, n + 1) ELSE Tally(S \ {id}, n)
Reduce(op(_, _), base, all) ==
  LET RECURSIVE From(_, _)
      From(S, n) == IF S = {} THEN n ELSE LET id == CHOOSE id \in S : TRUE IN From(S \ {id}, op(id, n))
  IN From(all, base)
Iterate(op(_, _), f(_), pick(_), all) ==
  LET value[S \in SUBSET all] == IF S = {} THEN 0 ELSE LET id == pick(S) IN op(f(id), value[S \ {id}]) IN value[all]
Weighted(S) == IF S = {} THEN 0 ELSE LET id == Some(S) IN Len(id) * Cardinality(S) + Weighted(S \ {id})
Indirect(S) == IF S = {} THEN 0 ELSE
  LET RECURSIVE Size(_)
      Size(n) == IF n = Cardinality(S) THEN n ELSE Size(n + 1)
  IN Len(Some(S)) * Size(0) + Indirect(S \ {Some(S)})
Rest(S) == IF Cardinality(S) = 1 THEN 0 ELSE Len(Some(S)) + Rest(S \ {Some(S)})
Indexed(S, n) == IF S = {} THEN 0 ELSE n * Len(Some(S)) + Indexed(S \ {Some(S)}, n + 1)
Other(S) == Some(S)
RECURSIVE Spelled(_)
Spelled(S) == IF S = {} THEN 0 ELSE Len(Other(S)) + Spelled(S \ {Some(S)})
Init == ids = {} /\ rank = <<>> /\ list = <<>> /\ out = <<>>
Add(id) == ids' = ids \cup {id} /\ rank' = (id :> Cardinality(ids)) @@ rank /\ UNCHANGED <<list, out>>
Put(value) == out' = <<value>> /\ UNCHANGED <<ids, rank, list>>
Store == list' = SetToSeq(ids) /\ UNCHANGED <<ids, rank, out>>
First == Put(Head(list))
Pick == Put(Some(ids))
Twice == Put(Spelled(ids))
${foldActions.map(([name, expression]) => `${name} == Put(${expression})`).join("\n")}
Next == (\E id \in STRING : Add(id)) \/ Store \/ First \/ Pick \/ Twice \/ ${foldActions.map(([name]) => name).join(" \\/ ")}
TypeOk == list \in Seq(ids)`;

describe("a choice among logged strings", () => {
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

  test("gives witnesses that plain TLC accepts", NIGHTLY, () =>
    withTempDir(async (directory) => {
      const files = { specFile: path.join(directory, "Own.tla"), cfgFile: path.join(directory, "Own.cfg") };
      // Plain TLC cannot enumerate STRING, or compare the different types of `out`.
      const finite = module
        .replace("VARIABLES", "CONSTANT Ids\nVARIABLES")
        .replace(/^Next ==.*/ms, "Next == (\\E id \\in Ids : Add(id)) \\/ Single \\/ List")
        .replace("Pick == Put(Any1)", "Single == ids # {} /\\ Put(<<Any1>>)");
      writeFileSync(files.specFile, `---- MODULE Own ----\n${finite}\n====\n`);
      writeFileSync(files.cfgFile, 'INIT Init\nNEXT Next\nCONSTANT Ids = {"z"}\n');
      const witnesses: Witness[] = [];
      await checkRuns(
        {
          first: [log(add("ccc", "bb", "a"), gives("Single", ["a"]))],
          last: [log(ABC, gives("Single", ["ccc"]))],
          sequence: [log(ABC, gives("List", ["bb", "ccc", "a"]))],
          unlogged: [log(add("ccc", "a", "bb"), "List", "Single")],
        },
        {
          module: finite,
          cfg: 'CONSTANT Ids = {"z"}',
          header: { constants: { Ids: { "#set": ["a", "bb", "ccc"] } } },
          onWitness: (witness) => void witnesses.push(witness),
        },
      );
      const target = await createWitnessTarget(files, directory);
      const results: string[] = [];
      for (const witness of witnesses) results.push(await writeAndCheck(witness, target));
      expect(results).toEqual(["accepted", "accepted", "accepted", "accepted"]);
    }),
  );

  test("is inconclusive only if a step has too many outcomes", NIGHTLY, async () => {
    const forgotten = MANY.flatMap((id) => log(add(id), "Pick", "Clear"));
    const reports = await checkRuns(
      {
        "evaluation: the order of many strings": [log(add(...MANY), gives("List", MANY.toReversed()))],
        "conforms: an order that no event shows": [log(add(...MANY), "List", "Text")],
        "diverges: after a text that no event shows": [log(add(...MANY), "Text", gives("Sum", 47))],
        "diverges: after many choices that no event shows": [log(forgotten, gives("Pick", "a"))],
      },
      { module, reasons: "all", timeoutSeconds: 60 },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
  });

  test("keeps one order of many strings across segments, which refutes nothing", NIGHTLY, async () => {
    const reports = await checkRuns(
      {
        "conforms: unlogged": [log(add(...MANY), "Text", "Clear", "Text", gives("Pick", "k15"))],
        "evaluation: wrong": [log(add(...MANY), "Text", "Clear", gives("Sum", 47))],
      },
      { module, segmentEvents: 13, timeoutSeconds: 10 },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
  });

  test("is ignored in a fold only if the order cannot matter", NIGHTLY, () =>
    withTempDir(async (library) => {
      writeFileSync(path.join(library, "SequencesExt.tla"), SEQUENCES_EXT);
      const [few, many] = [add("a", "bb", "ccc", "dddd"), add(...MANY)];
      const runs = Object.entries(FOLDS).flatMap(([action, [, value]]): (readonly [string, Log[]])[] => [
        [`conforms: ${action}`, [log(many, gives(action, value))]],
        [`diverges: ${action}`, [log(many, gives(action, 999))]],
      ]);
      const rare = Object.keys(ORDERED_FOLDS).flatMap((action) =>
        [0, 1].map(
          (value) => [`conforms: ${action} gives ${value}`, [log(few, gives(action, value))]] as const,
        ),
      );
      const reports = await checkRuns(
        {
          ...Object.fromEntries<readonly Log[]>([...runs, ...rare]),
          "diverges: one choice in two spellings": [log(few, gives("Twice", 9))],
          "conforms: a stored sequence": [log(many, "Store", gives("Sum", 36))],
          "diverges: after a stored sequence": [log(many, "Store", gives("Sum", 35))],
          "conforms: a choice after a stored sequence": [log(many, "Store", gives("Pick", "k15"))],
          "conforms: a sequence that is inspected": [log(few, "Store", gives("First", "ccc"))],
          "conforms: a sequence and a choice": [log(few, gives("Pick", "a"), "Store", gives("First", "bb"))],
        },
        { module: foldModule, cfg: "INVARIANT TypeOk", libraries: [library], timeoutSeconds: 60 },
      );
      expect(wrongVerdicts(reports)).toEqual([]);
    }),
  );

  test("may be among the constants of a trace, or the order of SetToSeq", NIGHTLY, () =>
    withTempDir(async (library) => {
      writeFileSync(path.join(library, "SequencesExt.tla"), SEQUENCES_EXT);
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
