import { expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts, type Line } from "../fixtures/runs.ts";

const MODULE = String.raw`EXTENDS Integers, Sequences, FiniteSets
VARIABLES due, copies, archive, votes, shelves
Init == due = [c \in 1..4 |-> {}] /\ copies = <<>> /\ archive = {} /\ votes = {} /\ shelves = <<0>>
Order(c) == \E items \in SUBSET (1..6) : due' = [due EXCEPT ![c] = items] /\ UNCHANGED <<copies, archive, votes, shelves>>
Ship(c, i) == i \in due[c] /\ due' = [due EXCEPT ![c] = @ \ {i}] /\ UNCHANGED <<copies, archive, votes, shelves>>
Bill(c) == due[c] = {} /\ UNCHANGED <<due, copies, archive, votes, shelves>>
Copy == \E v \in 1..2 : copies' = Append(copies, v) /\ archive' = archive \cup {copies} /\ UNCHANGED <<due, votes, shelves>>
Count(n) == Len(copies) = n /\ UNCHANGED <<due, copies, archive, votes, shelves>>
Vote == \E v \in 1..30 : votes' = votes \cup {v} /\ UNCHANGED <<due, copies, archive, shelves>>
Win == Cardinality(votes) > 15 /\ UNCHANGED <<due, copies, archive, votes, shelves>>
Fill == \E s \in DOMAIN shelves : shelves' = [shelves EXCEPT ![s] = @ + 1] /\ UNCHANGED <<due, copies, archive, votes>>
Split == \E n \in 0..2 : shelves' = Append(shelves, n) /\ UNCHANGED <<due, copies, archive, votes>>
Take(n) == shelves[1] = n /\ shelves' = <<0>> /\ UNCHANGED <<due, copies, archive, votes>>
Next ==
  \/ \E c \in 1..4 : Order(c) \/ Bill(c) \/ \E i \in 1..6 : Ship(c, i)
  \/ Copy \/ Vote \/ Win \/ Fill \/ Split \/ \E n \in 0..99 : Count(n) \/ Take(n)
Few == Len(copies) # 60`;

const CUSTOMERS = [1, 2, 3, 4];
const repeat = (action: string, length: number): readonly Line[] =>
  Array.from({ length }, () => ({ action }));
const orders = log(
  CUSTOMERS.map((c) => ({ action: "Order", args: { c } })),
  [0, 2].flatMap((more) => CUSTOMERS.map((c) => ({ action: "Ship", args: { c, i: c + more } }))),
  CUSTOMERS.map((c) => ({ action: "Bill", args: { c } })),
);

test("unlogged choices and silent steps do not multiply the moves", { tags: "slow" }, async () => {
  const reports = await checkRuns(
    {
      "conforms: later events show independent choices": [orders],
      "diverges: after 2^50 states": [log(repeat("Copy", 50), { action: "Count", args: { n: 49 } })],
      "diverges: a property after 2^59 states": [repeat("Copy", 60)],
      "diverges: too few votes of unknown voters": [log(repeat("Vote", 15), "Win")],
      "conforms: many silent steps of one kind": [log({ action: "Take", args: { n: 10 } })],
    },
    { module: MODULE, cfg: "INVARIANT Few", declarations: { silent: ["Fill", "Split"] } },
  );
  expect(wrongVerdicts(reports)).toEqual([]);
  expect(Object.values(reports).map(({ matched }) => matched)).toEqual([16, 50, 59, 15, 1]);
  for (const [name, { search }] of Object.entries(reports)) expect(search?.moves, name).toBeLessThan(20_000);
  expect(reports["conforms: many silent steps of one kind"]?.search?.moves).toBeLessThan(500);
});

test(
  "a step that TLC takes although shapes rule it out only ends the lookahead",
  { tags: "nightly" },
  async () => {
    // TLC equates the empty sequence with the empty string, which shapes know only at the top of a value.
    const module = String.raw`EXTENDS Integers
VARIABLES s, words
Init == s = 0 /\ words = {""}
Listed == <<>> \in words /\ UNCHANGED <<s, words>>
Nested == <<<<>>>> = <<"">> /\ UNCHANGED <<s, words>>
Pick == s' \in 1..2000 /\ UNCHANGED words
Reveal(h) == s = h + 1 /\ UNCHANGED <<s, words>>
Next == Listed \/ Nested \/ Pick \/ \E h \in Nat : Reveal(h)`;
    const late = log("Pick", { action: "Reveal", args: { h: 1999 } });
    const reports = await checkRuns(
      { "conforms: listed": [log(late, "Listed")], "conforms: nested": [log("Nested", late)] },
      { module },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(Object.values(reports).map(({ search }) => search?.reductions)).toEqual([["projection"], []]);
  },
);
