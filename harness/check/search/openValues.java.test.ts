import { describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts, type Log, type Runs } from "../fixtures/runs.ts";

describe("the result of an indeterminate operation", { tags: "nightly" }, () => {
  /** Each lets the edition become 2, and not 4. */
  const SAVES = [
    String.raw`edition' = edition + 1 /\ e = edition'`,
    String.raw`edition' = edition + 1 /\ edition' = e`,
    String.raw`edition' = e /\ edition' = edition + 1`,
    String.raw`edition' = edition + 1 /\ e + 1 = edition'`,
    String.raw`edition' = edition + 1 /\ e \in {0, edition'}`,
    String.raw`edition' \in {2, 3} /\ Reply(e, edition')`,
    String.raw`(UNCHANGED edition \/ edition' = 2) /\ e = edition'`,
    String.raw`(\E d \in 1..2 : edition' = edition + d) /\ LET r == edition' IN e = 2 * r`,
    String.raw`edition' = 2 /\ IF edition' > 1 THEN e = edition' ELSE e = 0`,
  ];

  test.each(["Nat", "0..2^40"])("is computed from the next state, if it is in %s", async (set) => {
    const module = String.raw`EXTENDS Naturals
VARIABLE edition
Init == edition = 1
Same(a, b) == a = b
Reply(a, b) == Same(a, b)
${SAVES.map((body, index) => `Save${index}(e) == ${body}`).join("\n")}
Whole(r) == edition' = edition + 1 /\ r = [ok |-> TRUE, edition |-> edition']
Load(e) == e = edition /\ UNCHANGED edition
Next == \/ \E e \in ${set} : Load(e) \/ ${SAVES.map((_, index) => `Save${index}(e)`).join(" \\/ ")}
        \/ \E r \in [ok : BOOLEAN, edition : ${set}] : Whole(r)`;
    const history = (action: string, e: number): readonly Log[] => [
      log({ action, began: 1 }, { action: "Load", args: { e }, began: 2, ended: 3 }),
    ];
    const runs = [...SAVES.keys()]
      .map((index) => `Save${index}`)
      .concat("Whole")
      .flatMap((action) => [
        [`conforms: ${action}`, history(action, 2)],
        [`diverges: ${action}`, history(action, 4)],
      ]);
    expect(wrongVerdicts(await checkRuns(Object.fromEntries(runs) as Runs, { module }))).toEqual([]);
  });

  test("gets advice that can be followed if the spec leaves it open", async () => {
    const module = String.raw`EXTENDS Naturals
VARIABLE edition
Init == edition = 1
Save(e) == edition' = 2 /\ e > edition'
Next == \E e \in Nat : Save(e)`;
    const run = [log({ action: "Save", began: 1 }, { before: { edition: 2 }, began: 2, ended: 3 })];
    expect((await checkRuns({ run }, { module }))["run"]?.reason).toContain("no such parameter");
  });
});

describe("a next value from a large set", () => {
  const module = String.raw`EXTENDS Naturals
VARIABLES order, digest
Orders == [note : {"", "x"}, amount : 1..1000, origin : 1..1000, target : 1..1000]
Init == order = [note |-> "x", amount |-> 1, origin |-> 1, target |-> 1] /\ digest = 0
Ship == order' \in Orders /\ digest' = order'.amount
RECURSIVE Mix(_, _)
Mix(s, i) == IF i = 0 THEN 1 ELSE (31 * Mix(s, i - 1) + (IF i \in s THEN i ELSE 0)) % 1000003
Weigh == UNCHANGED order /\ \E load \in SUBSET (1..28) : digest' = Mix(load, 28)
Next == Ship \/ Weigh`;
  const order = { note: "", amount: 900, origin: 870, target: 950 };
  const ship = (logged: object, digest = 900): readonly Log[] => [
    log({ action: "Ship", state: { order: logged, digest } }),
  ];

  test("is not searched for if the event determines it", { tags: "nightly" }, async () => {
    const { note: _, ...numbers } = order;
    const runs = {
      "conforms: an empty string": ship(order),
      "conforms: a character": ship({ ...order, note: "x" }),
      "conforms: some fields": ship({ "#at": Object.entries(numbers) }),
      "diverges: an empty sequence": ship({ ...order, note: [] }),
      "diverges: outside the set": ship({ ...order, target: 1001 }),
      "diverges: another variable": ship(order, 901),
    };
    expect(wrongVerdicts(await checkRuns(runs, { module, reasons: "all" }))).toEqual([]);
  });

  test.for<[string, object, RegExp]>([
    ["Ship", { digest: 0 }, /values of order' at .*Own.tla:6, .*Log all of order,/u],
    ["Weigh", { digest: 1000004 }, /Own.tla:9, .*\. Log the variables/u],
    ["Weigh", { digest: 1000004, order: { note: "x", amount: 1, origin: 1, target: 1 } }, /\)\. Pass it to/u],
  ])("is named after a timeout of %s with %j", { tags: "nightly" }, async ([action, state, advice]) => {
    const reports = await checkRuns({ run: [log({ action, state })] }, { module, timeoutSeconds: 4 });
    expect(reports["run"]?.reason).toMatch(advice);
  });
});
