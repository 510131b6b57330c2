import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkRuns, event, log, wrongVerdicts, type Line, type Log } from "../fixtures/runs.ts";

const module = String.raw`EXTENDS Naturals
VARIABLES version, held, votes
Init == version = 0 /\ held = [p \in 1..40 |-> 9] /\ votes = {}
Fetch(k) == held' = [held EXCEPT ![k] = version] /\ UNCHANGED <<version, votes>>
Guess(k) == \E v \in {version, 0} : held' = [held EXCEPT ![k] = v] /\ UNCHANGED <<version, votes>>
Vote(k) == version = 0 /\ votes' = votes \cup {k} /\ UNCHANGED <<version, held>>
Commit(k) == held[k] = version /\ version' = version + 1 /\ UNCHANGED <<held, votes>>
Abort(k) == held[k] \notin {version, 9} /\ UNCHANGED <<version, held, votes>>
Count(k) == k \in votes /\ UNCHANGED <<version, held, votes>>
Reset == version' = 0 /\ UNCHANGED <<held, votes>>
Next == Reset \/ \E k \in 1..40 : Fetch(k) \/ Guess(k) \/ Vote(k) \/ Commit(k) \/ Abort(k) \/ Count(k)
NoEarlyVote == ~(1 \in votes /\ version = 1)`;

const by = (k: number, action: string, fields: Line = {}): Line => ({ action, args: { k }, ...fields });
const holding = (k: number, version: number): Line => ({ state: { held: { "#at": [[k, version]] } } });

/** Each of 40 clients logs its read together with the outcome, and client 1 commits. */
const clients = (read: (k: number) => Line, last: string): Log =>
  Array.from({ length: 40 }, (_, index) => [
    { ...read(index + 1), late: 2 * index },
    by(index + 1, index === 0 ? "Commit" : index === 39 ? last : "Abort"),
  ]).flat();

describe("eager events", () => {
  test("refute a log with many late reads, unless a read would have another effect later", async () => {
    const reports = await checkRuns(
      {
        "diverges: a lost update": [clients((k) => by(k, "Fetch", holding(k, 0)), "Commit")],
        "diverges: the state before the read is logged": [
          clients((k) => by(k, "Fetch", { before: { version: 0 } }), "Commit"),
        ],
        "conforms: one commit": [clients((k) => by(k, "Fetch", holding(k, 0)), "Abort")],
        "conforms: the value that was read is not logged": [
          log(by(1, "Fetch"), by(1, "Commit"), by(2, "Fetch", { late: 2 }), by(2, "Commit")),
        ],
        "conforms: a successor overwrites the read": [
          log(by(1, "Fetch"), by(1, "Commit")),
          log(by(2, "Fetch"), by(2, "Abort"), by(2, "Fetch"), by(2, "Commit")),
        ],
        "conforms: a property forbids the early step": [
          log(by(1, "Vote")),
          log(by(2, "Fetch"), by(2, "Commit"), "Reset"),
        ],
      },
      { module, cfg: "INVARIANT NoEarlyVote", firstPassBudget: 1, timeoutSeconds: 30 },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(reports["diverges: a lost update"]).toMatchObject({
      matched: 79,
      search: { reductions: ["eager"] },
    });
  });

  test.each(["", "INVARIANT NoEarlyVote"])(
    "agree with the exhaustive search %s",
    { tags: "nightly" },
    async (cfg) => {
      const actions = [
        "Fetch",
        "Fetch",
        "Fetch",
        "Guess",
        "Vote",
        "Commit",
        "Commit",
        "Abort",
        "Count",
        "Reset",
      ];
      const step = fc.tuple(fc.constantFrom(...actions), fc.nat(4), fc.nat(3));
      const processes = fc.array(fc.array(step, { maxLength: 3 }), { minLength: 2, maxLength: 3 });
      const toLog = (steps: readonly (readonly [string, number, number])[], index: number): Log =>
        [["Fetch", steps[0]?.[2] ?? 4, 0] as const, ...steps].map(([action, version, late]) => {
          if (action === "Reset") return event(action);
          const isRead = action === "Fetch" || action === "Guess";
          return by(index + 1, action, {
            ...(isRead && version < 2 && holding(index + 1, version)),
            late: late >> 1,
          });
        });
      const runs = Object.fromEntries(
        (await fc.sample(processes, { numRuns: 1000 })).map((run) => [
          JSON.stringify(run.map(toLog)),
          run.map(toLog),
        ]),
      );
      const reduced = await checkRuns(runs, { module, cfg, firstPassBudget: 1 });
      const exhaustive = await checkRuns(runs, { module, cfg, search: "exhaustive" });
      expect(Object.keys(runs).filter((run) => reduced[run]?.verdict !== exhaustive[run]?.verdict)).toEqual(
        [],
      );
      const refuted = Object.values(reduced).filter(
        ({ verdict, search }) => verdict === "diverges" && search?.reductions.join() === "eager",
      );
      expect(refuted.length).toBeGreaterThan(50);
    },
  );
});
