// @module-tag nightly
import { describe, expect, test } from "vitest";
import type { CompositionStep } from "../../spec/load/declarations.ts";
import { checkRuns, event, log, operation, padLogs, wrongVerdicts, type Log } from "../fixtures/runs.ts";

const inconclusive = (cause: string): object => ({
  verdict: "inconclusive",
  cause,
  search: { decidedBy: null },
});

describe("a search that reaches a limit", () => {
  /** Without reductions, a wrong first choice is detected only after 21^8 search nodes. */
  const hugeRun = (read: string): readonly Log[] =>
    padLogs([log("Claim 1"), log("Claim 2")], log(read), 8, 20);

  test("is inconclusive after the time limit, and the other runs get their verdicts", async () => {
    const reports = await checkRuns(
      {
        "timeout: huge": hugeRun("GetX 3"),
        "conforms: small": [log("IncX"), log("GetX 1")],
        "diverges: small": [log("IncX"), log("GetX 2")],
      },
      { search: "exhaustive", timeoutSeconds: 3 },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(reports["timeout: huge"]).toMatchObject(inconclusive("timeout"));
  });

  test("is inconclusive when it runs out of memory", async () => {
    const { run } = await checkRuns({ run: hugeRun("GetX 3") }, { search: "exhaustive", memoryMiB: 64 });
    expect(run).toMatchObject(inconclusive("memory"));
  });

  test.for([0.001, 0.5])(
    "never refutes a run that has a witness, with a timeout of %d seconds",
    async (timeoutSeconds) => {
      // All writes to the key conflict with each other and with the claims, so no reduction helps. The last
      // claim must be ordered first.
      const compose = new Map<string, readonly CompositionStep[]>([
        [
          "WriteAndClaim",
          [
            { action: "Write", args: { k: "k", v: "v" } },
            { action: "Claim", args: { v: "v" } },
          ],
        ],
      ]);
      const writes = (v: number): Log => Array.from({ length: 12 }, () => event(`Write 1 ${v}`));
      const race = Array.from({ length: 6 }, (_, index) =>
        index === 3 ? log(writes(index), "WriteAndClaim 1 2") : log("WriteAndClaim 1 1", writes(index)),
      );
      const runs = {
        property: padLogs(race, log("SetY 1"), 6),
        read: padLogs(race, log("GetX 2"), 6),
        parts: hugeRun("GetX 2"),
      };
      const reports = await checkRuns(runs, {
        cfg: "INVARIANT Exclusive",
        declarations: { compose },
        timeoutSeconds,
      });
      const outcomes = Object.values(reports).map(({ verdict, cause }) => cause ?? verdict);
      expect(outcomes.filter((outcome) => outcome !== "conforms" && outcome !== "timeout")).toEqual([]);
      expect(outcomes).toContain("timeout");
    },
  );

  test("continues with shorter segments if a single trace with many states does not fit into memory", async () => {
    const module = `EXTENDS Naturals
      VARIABLES x, n
      Init == x \\in 1..400 /\\ n = 0
      Flip == n' = 1 - n /\\ UNCHANGED x
      Never == n = 2 /\\ UNCHANGED <<x, n>>
      Next == Flip \\/ Never`;
    const flips = Array.from({ length: 3000 }, () => event("Flip"));
    const { run } = await checkRuns({ run: [log(flips, "Never")] }, { module, memoryMiB: 96 });
    expect(run).toMatchObject({ verdict: "diverges", events: 3001, matched: 3000 });
  });

  test("is inconclusive at the default bound on silent steps", async () => {
    const module = `EXTENDS Naturals
      VARIABLE x
      Init == x = 0
      Skip == x' = x + 2
      Odd == x % 2 = 1 /\\ UNCHANGED x
      Ping == UNCHANGED x
      Next == Skip \\/ Odd \\/ Ping`;
    const reports = await checkRuns(
      {
        single: [log("Odd")],
        merged: [log("Odd"), log("Ping")],
        history: [log(operation("Odd", 1, 3), operation("Ping", 2))],
      },
      { module, declarations: { silent: ["Skip"] } },
    );
    for (const report of Object.values(reports)) expect(report).toMatchObject(inconclusive("silent-bound"));
  });
});

describe("a step that TLC cannot evaluate", () => {
  const module = `EXTENDS Naturals, Sequences
    VARIABLES x, q
    Init == x = 0 /\\ q = <<>>
    Fine == x = 0 /\\ x' = 1 /\\ UNCHANGED q
    Bad == x' = Head(q) /\\ UNCHANGED q
    Fill == q' = <<5>> /\\ UNCHANGED x
    Get(v) == x = v /\\ UNCHANGED <<x, q>>
    Next == Fine \\/ Bad \\/ Fill \\/ \\E v \\in 0..9 : Get(v)`;
  const errorInBad = { ...inconclusive("evaluation"), fault: { at: { module: "Own", line: 6 } } };

  test("prevents a refutation, but not a witness in another interleaving", async () => {
    const reports = await checkRuns(
      {
        "evaluation: a single trace": [log("Bad", "Get 5")],
        "evaluation: the other order is refuted": [log("Bad", "Get 7"), log("Fill")],
        "conforms: the other order matches": [log("Bad", "Get 5"), log("Fill")],
        "conforms: the first order matches": [log("Fill"), log("Bad", "Get 5")],
      },
      { module, reasons: "eventOnly" },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(reports["evaluation: a single trace"]).toMatchObject(errorInBad);
  });

  test("is attributed to the silent action that contains the error", async () => {
    const { run } = await checkRuns(
      { run: [log("Get 5")] },
      { module, reasons: "all", declarations: { silent: ["Fine", "Bad"] } },
    );
    expect(run).toMatchObject(errorInBad);
  });
});

describe("logs with incomplete information", () => {
  test("a received message that no log sent is a gap, whichever event the explanation selects", async () => {
    // Z1, Lost, A1, A2, Receive is a behaviour of the spec. `Lost` sends the message and is not in any log.
    const module = `VARIABLES x, p, q, lost
      Init == x = 0 /\\ p = 0 /\\ q = 0 /\\ lost = FALSE
      Z1 == p' = (IF x = 0 THEN 1 ELSE 2) /\\ x' = 1 /\\ UNCHANGED <<q, lost>>
      Lost == lost' = TRUE /\\ x' = 0 /\\ UNCHANGED <<p, q>>
      Receive == lost /\\ UNCHANGED <<x, p, q, lost>>
      A1 == x = 0 /\\ x' = 2 /\\ UNCHANGED <<p, q, lost>>
      A2 == lost /\\ q' = 1 /\\ UNCHANGED <<x, p, lost>>
      Next == Z1 \\/ Lost \\/ Receive \\/ A1 \\/ A2`;
    const [a, z] = [
      log("A1", "A2"),
      log(event("Z1", { state: { p: 1 } }), event("Receive", { received: "m" })),
    ];
    for (const reasons of ["all", "conforms"] as const)
      for (const report of Object.values(
        await checkRuns({ first: [z, a], last: [a, z] }, { module, reasons }),
      ))
        expect(report).toMatchObject(inconclusive("gap"));
  });

  test("--every-order rejects an interleaving only if no candidate state allows it", async () => {
    const race = [
      log("PickMode", "IsStrict", "SetX 1", event("GetX 1", { after: ["other"] })),
      log(event("SetX 2", { id: "other" })),
    ];
    const reports = await checkRuns(
      {
        "diverges: an order fails after an undetermined state": race,
        "diverges: the same with other file names": race.toReversed(),
        "conforms: there is one order": [log("PickMode", "IsStrict")],
        "diverges: a read may come before the write": [log("IncX"), log("Positive", "PickMode", "IsStrict")],
        "open-state: one of two states allows the order": [log("IncX"), log("PickMode", "IsStrict")],
        "conforms: every order matches": [log("IncX"), log("IncY", "GetY 1")],
        "diverges: a required silent step may come before the write": [
          log("IncX"),
          log(event("Ping", { silent: [event("Positive", { times: [1, 1] })] })),
        ],
        "conforms: each order matches with some number of silent steps": [
          log("SetX 1"),
          log(event("GetX 2", { silent: [event("IncX", { times: [0, 3] })] })),
        ],
      },
      { everyOrder: true },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
  });
});
