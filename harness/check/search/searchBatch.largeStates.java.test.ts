import { expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts } from "../fixtures/runs.ts";

// Each action reaches equal values in several ways, in which TLC also represents them differently.
const module = String.raw`EXTENDS Naturals, Sequences, TLC
  VARIABLES set, list, map
  Init == set = {1, 2, 3} /\ list = <<0, 0, 0>> /\ map = [a |-> 0, b |-> 0, c |-> 0]
  ChangeSet == /\ UNCHANGED <<list, map>>
               /\ \E n \in 0..5 : \/ set' = set \cup {n}
                                  \/ set' = {n} \cup set
                                  \/ set' = set \cup {5 - n, n, n}
                                  \/ set' = set \ {n}
                                  \/ set' = 1..n
                                  \/ set' = UNION {set, {n}}
  ChangeList == /\ UNCHANGED <<set, map>>
                /\ \E n \in 0..1 : \/ list' = Append(list, n)
                                   \/ list # <<>> /\ list' = Tail(list)
                                   \/ list' = SubSeq(list, 1, Len(list) - 1)
                                   \/ \E i \in DOMAIN list : list' = [list EXCEPT ![i] = n]
                                   \/ list' = [i \in DOMAIN list |-> IF i = 1 THEN n ELSE list[i]]
  ChangeMap == /\ UNCHANGED <<set, list>>
               /\ \E n \in 0..1, key \in {"a", "b", "c", "d"} :
                    \/ key \in DOMAIN map /\ map' = [map EXCEPT ![key] = n]
                    \/ map' = (key :> n) @@ map
                    \/ map' = [other \in DOMAIN map \ {key} |-> map[other]]
                    \/ map' = [c |-> n, b |-> 0, a |-> 0]
  Never == set = {9} /\ UNCHANGED <<set, list, map>>
  Next == ChangeSet \/ ChangeList \/ ChangeMap \/ Never`;

const runs = Object.fromEntries(
  ["ChangeSet", "ChangeList", "ChangeMap"].map((action) => [
    `diverges: ${action}`,
    [log(action, action, action, action, "Never")],
  ]),
);

test("updated fingerprints tell exactly the same states apart as those of TLC", async () => {
  const countMoves = async (largeSetSize: number): Promise<readonly (number | undefined)[]> => {
    const reports = await checkRuns(runs, { module, search: "exhaustive", largeSetSize });
    expect(wrongVerdicts(reports)).toEqual([]);
    return Object.values(reports).map(({ search }) => search?.moves);
  };
  const moves = await countMoves(1000);
  for (const count of moves) expect(count).toBeGreaterThan(50);
  expect(await countMoves(3)).toEqual(moves);
});
