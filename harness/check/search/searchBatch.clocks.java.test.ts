import { describe, expect, test } from "vitest";
import { checkRuns, log, wrongVerdicts, type Line, type Options, type Runs } from "../fixtures/runs.ts";

const NIGHTLY = { tags: "nightly" };

const MODULE = String.raw`
EXTENDS Integers
VARIABLES now, local, until, count, noise
Init == now = 0 /\ local = <<0, 0, 0>> /\ until = 0 /\ count = 0 /\ noise = {}
Tick == now' = now + 1 /\ UNCHANGED <<local, until, count, noise>>
Jump == \E d \in {2, 6} : now' = now + d /\ UNCHANGED <<local, until, count, noise>>
Down == now' = now - 1 /\ UNCHANGED <<local, until, count, noise>>
Local(n) == local' = [local EXCEPT ![n] = @ + 1] /\ UNCHANGED <<now, until, count, noise>>
Noise == noise' = noise \cup {noise} /\ UNCHANGED <<now, local, until, count>>
Wait == until # now /\ Tick
Renew == until = now /\ until' = now + 2 /\ UNCHANGED <<now, local, count, noise>>
Lease == now >= until /\ until' = now + 30 /\ count' = count + 1 /\ UNCHANGED <<now, local, noise>>
Use == now < until /\ UNCHANGED <<now, local, until, count, noise>>
Count == count' = count + 1 /\ UNCHANGED <<now, local, until, noise>>
Small == count < 2 /\ Count
Read(n) == count' = local[n] /\ UNCHANGED <<now, local, until, noise>>
Next == Tick \/ Jump \/ Down \/ Noise \/ Wait \/ Renew \/ Lease \/ Use \/ Count \/ Small \/ \E n \in 1..3 : Local(n) \/ Read(n)
Lucky == now # 5000
Paced == count <= now
`;

const step = (action: string, state?: Line, fields: Line = {}): Line => ({ action, state, ...fields });

const check = async (silent: readonly string[], runs: Runs, options: Options = {}) => {
  const declarations = { silent, ...options.declarations };
  const reports = await checkRuns(runs, { module: MODULE, ...options, declarations });
  expect(wrongVerdicts(reports)).toEqual([]);
  return Object.values(reports);
};

describe("a silent clock without a bound", () => {
  test("is followed to its readings, and hides no mistake", async () => {
    const [far, late, unlucky, unlogged] = await check(
      ["Tick"],
      {
        "conforms: a long jump": [log(step("Lease", { now: 30 }), step("Lease", { now: 4000, until: 4030 }))],
        "diverges: an expired lease": [log(step("Lease", { now: 30 }), step("Use", { now: 60 }))],
        "diverges: a property in between": [log(step("Count", { now: 5001 }))],
        "diverges: a value that the clock cannot influence": [log("Lease", step("Lease", { count: 3 }))],
        "conforms: a reading before the step": [log(step("Lease", { until: 130 }, { before: { now: 100 } }))],
        "diverges: backwards": [log(step("Count", { now: 30 }), step("Count", { now: 29 }))],
        "diverges: too early for a later reading": [log("Lease", "Lease", step("Count", { now: 29 }))],
        "conforms: never logged": [log("Lease", "Lease", "Use")],
        "diverges: a value that needs the unlogged clock to go back": [log(step("Lease", { until: 5 }))],
        "silent-bound: a value that depends on the unlogged clock": [log(step("Lease", { until: 4000 }))],
      },
      { cfg: "INVARIANT Lucky", reasons: "eventOnly", coverage: true, includeLikelyCauses: false },
    );
    expect(far?.silent?.steps).toBe(4000);
    expect(far?.silent?.taken).toHaveLength(1000);
    expect(late?.divergence).toMatchObject({
      event: 2,
      frontierStates: 1,
      why: [{ conjunct: "now < until" }],
    });
    expect(late?.divergence?.silent).toBeUndefined();
    expect(unlucky?.divergence?.why).toMatchObject([{ kind: "state" }]);
    expect(unlogged).toMatchObject({ matched: 1, search: { reductions: ["projection"] } });
  });

  test("counts every tick if the user sets a bound", NIGHTLY, () =>
    check(
      ["Tick"],
      {
        "conforms: within": [log(step("Count", { now: 5 }))],
        "diverges: beyond": [log(step("Count", { now: 6 }))],
      },
      { declarations: { maxSilent: 5 } },
    ),
  );

  test("needs little memory for a million ticks", NIGHTLY, () =>
    check(["Tick"], { "conforms: far": [log(step("Lease", { now: 1_000_000 }))] }, { memoryMiB: 128 }),
  );

  test("may exist once for each node", NIGHTLY, async () => {
    const read = (n: number, time: number, count = time): Line =>
      step("Read", { local: { "#at": [[n, time]] }, count }, { args: { n } });
    const reads = log(read(1, 5000), read(2, 7000), read(3, 9000), read(1, 9000));
    const [, wrong] = await check(["Local"], {
      "conforms: one log": [reads],
      "diverges: one log": [log(reads, read(2, 9000, 8999))],
      "conforms: merged": [log(read(1, 500), read(1, 900)), log(read(2, 700))],
      "diverges: merged": [log(read(1, 20), read(1, 19)), log(read(2, 15))],
      "conforms: all in one line": [log(step("Count", { local: [900, 800, 700] }))],
    });
    expect(wrong?.search?.reductions).toEqual(["clock-limits", "postponement"]);
  });

  test("orders the operations of a history", NIGHTLY, () => {
    const lease = step("Lease", { now: 100 }, { began: 1, ended: 4 });
    const use = (now: number): Line => step("Use", { now }, { began: 2, ended: 3 });
    const lost = step("Lease", { now: 200 }, { began: 0 });
    return check(["Tick"], {
      "conforms: within the lease": [log(lease, use(129))],
      "diverges: before the lease": [log(lease, use(99))],
      "conforms: an indeterminate operation takes effect": [log(lost, lease, use(220))],
      "conforms: its reading is no limit": [
        log(lost, step("Count", { now: 300, count: 1 }, { began: 1, ended: 2 })),
      ],
      "diverges: after both leases": [log(lost, lease, use(230))],
    });
  });

  test("may have other steps and directions, or wait for another silent action", NIGHTLY, async () => {
    const at = (now: number) => [log(step("Count", { now }))];
    await check(["Jump"], { "conforms: even": at(1000), "diverges: odd": at(1001) });
    await check(["Down"], { "conforms: down": at(-1000), "diverges: up": at(1) });
    await check(["Wait", "Renew"], {
      "conforms: renewed": [log(step("Count", { now: 101, until: 102 }))],
      "diverges: not renewed": [log(step("Count", { now: 101, until: 100 }))],
    });
  });

  test("does not make an infinite silent action that no event needs matter", NIGHTLY, () =>
    check(["Tick", "Noise"], {
      "diverges: an expired lease": [log(step("Lease", { now: 30 }), step("Use", { now: 60 }))],
      "diverges: merged": [log("Small", "Small"), log("Small")],
    }),
  );

  test.each([20_000, 1])(
    "ticks early if a property or a later event needs it, in segments of %i",
    NIGHTLY,
    async (segmentEvents) => {
      const verdict = segmentEvents === 1 ? "silent-bound" : "conforms";
      const direct = step("Count", { now: 2 }, { silent: [] });
      await check(
        ["Tick"],
        { "conforms: paced": [log("Count", "Count")] },
        { cfg: "INVARIANT Paced", segmentEvents },
      );
      await check(
        ["Tick"],
        { [`${verdict}: direct`]: [log("Count", direct)] },
        { segmentEvents, lookaheadMoves: 1 },
      );
    },
  );
});
