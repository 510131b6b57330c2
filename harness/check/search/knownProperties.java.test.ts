// @module-tag nightly
import { describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts } from "../fixtures/runs.ts";

describe("an invariant that has held for the same values", () => {
  test("is evaluated again for other constants", async () => {
    const module = String.raw`EXTENDS Naturals
CONSTANT Max
VARIABLE x
Init == x = 0
Inc == x' = x + 1
Next == Inc
Positive == x >= 0
Small == x <= Max`;
    for (const [Max, verdict] of [
      [2, "conforms"],
      [1, "diverges"],
    ] as const) {
      const options = {
        module,
        cfg: "CONSTANT Max = 9\nINVARIANTS Positive Small",
        header: { constants: { Max } },
      };
      expect((await checkRuns({ run: [log("Inc", "Inc")] }, options))["run"]?.verdict).toBe(verdict);
    }
  });

  test("is evaluated again for another open choice", async () => {
    const module = String.raw`VARIABLES names, first
Init == names = {} /\ first = ""
Chosen == CHOOSE name \in names : TRUE
Add(name) == names' = names \cup {name} /\ first' = IF names = {} THEN name ELSE first
Read(name) == name = Chosen /\ UNCHANGED <<names, first>>
Next == \E name \in STRING : Add(name) \/ Read(name)
FirstIsChosen == names = {} \/ Chosen = first`;
    const step = (action: string, name: string) => ({ action, args: { name } });
    const reading = (name: string) => [log(step("Add", "ann"), step("Add", "bob"), step("Read", name))];
    const runs = { "conforms: the first": reading("ann"), "diverges: the second": reading("bob") };
    expect(wrongVerdicts(await checkRuns(runs, { module, cfg: "INVARIANT FirstIsChosen" }))).toEqual([]);
  });
});

test("an action property that has held is evaluated again for another state before or after the step", async () => {
  const module = String.raw`EXTENDS Naturals
VARIABLES x, limit, other
Init == x = 0 /\ limit = 1 /\ other = 0
Set(v) == x' = v /\ UNCHANGED <<limit, other>>
Limit(v) == limit' = v /\ UNCHANGED <<x, other>>
Other == other' = other + 1 /\ UNCHANGED <<x, limit>>
Next == Other \/ \E v \in 0..3 : Set(v) \/ Limit(v)
RisesSlowly == [][x' <= x + limit]_x
OtherAlone == [][x > 0]_other`;
  const runs = {
    "conforms: small steps": [log("Set 1", "Other", "Set 2", "Set 0", "Limit 2", "Set 2")],
    "diverges: to a known state": [log("Set 1", "Set 2", "Set 0", "Set 2")],
    "diverges: from a known state": [log("Set 1", "Set 0", "Set 3")],
    "diverges: with another limit": [log("Set 1", "Set 0", "Limit 0", "Set 1")],
    "diverges: only the subscript changes": [log("Set 1", "Other", "Set 0", "Other")],
  };
  expect(wrongVerdicts(await checkRuns(runs, { module, cfg: "PROPERTIES RisesSlowly OtherAlone" }))).toEqual(
    [],
  );
});
