import { describe, expect, test } from "vitest";
import { formatTrace } from "../../report/text/checkText.ts";
import { linearizations, randomHistories, type Operation } from "../fixtures/linearizations.ts";
import {
  checkRuns,
  event,
  loadTestSpec,
  log,
  operation,
  SEARCHES,
  wrongVerdicts,
  type Options,
  type Runs,
} from "../fixtures/runs.ts";
import { withTempDir } from "../fixtures/validate.ts";
import { applyDeclarations } from "../assemble/applyDeclarations.ts";
import { NO_DECLARATIONS } from "../../spec/load/declarations.ts";

const NIGHTLY = { tags: "nightly" };

const module = String.raw`EXTENDS Naturals
VARIABLES asked, done
Init == asked = {} /\ done = {}
Ask(v) == asked' = asked \cup {v} /\ UNCHANGED done
Drop(v) == asked' = asked \ {v} /\ UNCHANGED done
Answer(v) == done' = done \cup {v} /\ UNCHANGED asked
Forget(v) == done' = done \ {v} /\ UNCHANGED asked
Look(v) == v \notin done /\ UNCHANGED <<asked, done>>
Next == \E v \in 1..3 : Ask(v) \/ Drop(v) \/ Answer(v) \/ Forget(v) \/ Look(v)
Answered == \A r \in Nat : r \in asked ~> r \in done
Implied == \A r \in 1..3 : [](r \in asked => <>(r \in done))
Dynamic == [](\A r \in asked : <>(r \in done))
Leads(P, Q) == P ~> Q
Indirect == \A <<r, s>> \in {<<1, 1>>, <<2, 2>>} : LET goal == s \in done IN Leads(r \in asked, goal)
Kept == \A r \in 1..3 : r \in asked ~> [](r \in done)
Once == IF asked = {} THEN <>(1 \in done) ELSE <>FALSE
NotNever == ~[](1 \notin done)
Settled == <>[](asked \subseteq done)
Recurs == []<>(asked \subseteq done)
Initially == asked # {} => <>FALSE
Infinite == \A r \in Nat : <>(r \in done)`;

const check = (runs: Runs, property: string, declarations: Options["declarations"], options: Options = {}) =>
  checkRuns(runs, { module, cfg: `PROPERTY ${property}`, declarations, ...options });

const at = (text: string, time: number) => event(text, { at: time });

describe("obligations", () => {
  test("without a declaration, a trace conforms and reports what is pending since which event", async () => {
    const reports = await check(
      {
        met: [log("Ask 1", "Answer 1")],
        open: [log("Look 1", "Ask 2", "Look 1")],
        undone: [log("Ask 1", "Answer 1", "Drop 1", "Forget 1")],
      },
      "Answered Implied Dynamic Indirect Kept Once NotNever Settled Recurs Initially",
      {},
    );
    const pendingIn = (name: string) =>
      reports[name]?.pending?.obligations.map((entry) => `${entry.name} ${entry.since?.event ?? 0}`).join();
    expect(Object.values(reports).map(({ verdict }) => verdict)).toEqual([
      "conforms",
      "conforms",
      "conforms",
    ]);
    expect(pendingIn("met")).toBeUndefined();
    expect(pendingIn("open")).toBe(
      "NotNever 0,Once 0,Answered 2,Dynamic 2,Implied 2,Indirect 2,Kept 2,Recurs 2,Settled 2",
    );
    expect(pendingIn("undone")).toBe("Kept 4");
    expect(reports["open"] && formatTrace({ ...reports["open"], file: "t" }, { verbose: false })).toContain(
      String.raw`    Answered for r = 2: waiting for r \in done since event 2, Ask (t:3)`,
    );
  });

  test("a complete run diverges only if no order meets its obligations", async () => {
    const reports = await check(
      {
        "diverges: unanswered": [log("Ask 1", "Ask 2", "Answer 1")],
        "conforms: the first log comes last": [log("Answer 1"), log("Ask 1", "Forget 1")],
        "conforms: the second log comes last": [log("Ask 1", "Forget 1"), log("Answer 1")],
        "diverges: in every order": [log("Ask 1"), log("Answer 1", "Forget 1")],
        "conforms: an indeterminate operation takes effect last": [
          log(operation("Ask 1", 1, 2), operation("Answer 1", 3)),
        ],
        "gap: the end is missing": [log("Ask 1", { gap: "lost" })],
      },
      "Answered",
      { complete: true },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(reports["diverges: unanswered"]?.divergence).toMatchObject({
      event: 3,
      unmet: { by: "end", obligations: [{ name: "Answered", args: { r: "2" }, since: { line: 3 } }] },
    });
  });

  test("silent steps may follow the last event of a complete run", NIGHTLY, async () => {
    const witnesses: unknown[] = [];
    const reports = await check(
      { "conforms: answered silently": [log("Ask 1", "Forget 1")] },
      "Answered",
      { complete: true, silent: ["Answer"], maxSilent: 1 },
      { onWitness: ({ steps }) => void witnesses.push(steps.at(-1)?.silent) },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(witnesses).toEqual([{ action: "Answer", args: { v: 1 } }]);
    const useless = await check({ "diverges: no use": [log("Ask 1")] }, "Answered", {
      complete: true,
      silent: ["Drop"],
    });
    expect(wrongVerdicts(useless)).toEqual([]);
    const infinite = await check(
      { "evaluation: a silent step over Nat": [log("Ask 1")] },
      "Answered",
      { complete: true, silent: ["Answer"] },
      { module: module.replace("1..3 : Ask", "Nat : Ask") },
    );
    expect(wrongVerdicts(infinite)).toEqual([]);
  });

  test.each([1, 2, 100])("a deadline in steps, in segments of %i events", NIGHTLY, async (segmentEvents) => {
    const reports = await check(
      {
        "conforms: just in time": [log("Look 1", "Ask 1", "Look 1", "Look 1", "Answer 1")],
        "diverges: one step late": [log("Look 1", "Ask 1", "Look 1", "Look 1", "Look 1", "Answer 1")],
        "conforms: the trace ends first": [log("Ask 2", "Look 1", "Look 1")],
      },
      "Answered Once",
      { deadlines: { Answered: { steps: 3 } } },
      { segmentEvents },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    expect(reports["diverges: one step late"]?.divergence).toMatchObject({
      event: 5,
      unmet: { by: "deadline", obligations: [{ since: { event: 2, action: "Ask" } }] },
    });
    expect(reports["conforms: the trace ends first"]?.pending?.obligations).toMatchObject([
      { name: "Once", since: null },
      { since: { event: 1 } },
    ]);
  });

  test.each([1, 100])(
    "an event's silent steps precede it, in segments of %i",
    NIGHTLY,
    async (segmentEvents) => {
      const after = (silentStep: string, time: number) =>
        event("Look 3", { at: time, silent: [event(silentStep, { times: [1, 1] })] });
      const reports = await check(
        {
          "conforms: they meet the obligation": [log(at("Ask 1", 0), after("Answer 1", 900))],
          "diverges: they do not meet it": [log(at("Ask 1", 0), after("Answer 2", 900))],
          "diverges: only the action meets it": [
            log(at("Ask 1", 0), { ...after("Look 1", 900), ...event("Answer 1") }),
          ],
          "diverges: they trigger it": [log(after("Ask 1", 0), at("Look 1", 501))],
        },
        "Answered",
        { deadlines: { Answered: { ms: 500 } } },
        { segmentEvents },
      );
      expect(wrongVerdicts(reports)).toEqual([]);
      const counted = await check(
        { "diverges: the event counts after its silent steps": [log(after("Ask 1", 0), "Answer 1")] },
        "Answered",
        { deadlines: { Answered: { steps: 1 } } },
        { segmentEvents },
      );
      expect(wrongVerdicts(counted)).toEqual([]);
    },
  );

  test("with --every-order, one order that meets the obligations is enough", NIGHTLY, async () => {
    const reports = await check(
      {
        "open-state: unmet only in the order that is checked again": [
          log("Answer 1"),
          log("Look 2", "Forget 1", "Ask 1"),
        ],
      },
      "Answered",
      { complete: true },
      {
        everyOrder: true,
        module: module.replace("Answer(v) == done' = done \\cup {v}", "Answer(v) == done' \\in {{1}, {2}}"),
      },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
  });

  test("a deadline in milliseconds needs comparable times", NIGHTLY, async () => {
    const deadlines = { Answered: { ms: 500 } };
    const now = 1_800_000_000_000;
    const apart = (delay: number) => [log(at("Ask 1", now)), log(at("Answer 1", now + delay))];
    const runs = {
      "conforms: just in time": [apart(500).flat()],
      "diverges: just too late": [apart(500.5).flat()],
      "diverges: a later state check shows that time has passed": [
        log(at("Ask 1", 0), { before: { done: { "#set": [] } }, at: 501 }),
      ],
      "conforms: only logged late": [log(at("Ask 1", 0), { ...at("Answer 1", 600), late: { ms: 100 } })],
      "diverges: later than the log": [log(at("Ask 1", 0), { ...at("Answer 1", 601), late: { ms: 100 } })],
      "missing-times: no timestamps": [log("Ask 1", "Answer 1")],
      "missing-times: no skew": apart(900),
    };
    expect(wrongVerdicts(await check(runs, "Answered", { deadlines }))).toEqual([]);
    const skewed = { "conforms: within the skew": apart(510), "diverges: beyond the skew": apart(511) };
    expect(wrongVerdicts(await check(skewed, "Answered", { deadlines, skew: 10 }))).toEqual([]);
  });

  test("a deadline needs one unit and a liveness property of the cfg", NIGHTLY, () =>
    withTempDir(async (root) => {
      const spec = await loadTestSpec(root, { module, cfg: "PROPERTY Answered Once Kept" });
      const deadlines = { Answered: { ms: 1 }, Once: {}, Kept: { ms: 1, steps: 1 }, Settled: { ms: 1 } };
      const result = applyDeclarations(
        spec,
        { ...NO_DECLARATIONS, deadlines },
        { silentOnCommandLine: false },
      );
      expect(!result.ok && result.problems.map(({ message }) => message)).toEqual([
        "the deadline of Once needs either steps or ms",
        "the deadline of Kept needs either steps or ms",
        expect.stringMatching(/^Settled has a deadline, but/),
      ]);
    }),
  );

  test("an evaluation error changes the verdict only if the obligation is enforced", NIGHTLY, async () => {
    const runs = { run: [log("Ask 1", "Look 1")] };
    expect((await check(runs, "Infinite", {}))["run"]).toMatchObject({
      verdict: "conforms",
      pending: { untracked: [expect.stringContaining("Infinite could not be evaluated")] },
    });
    expect((await check(runs, "Infinite", { complete: true }, { segmentEvents: 1 }))["run"]?.cause).toBe(
      "evaluation",
    );
  });
});

/** Returns, for each prefix of an order, whether request 1 is asked and done. Returns null if the spec rejects it. */
const statesOf = (order: readonly Operation[]) => {
  let asked = false;
  let done = false;
  const states = [];
  for (const { text } of order) {
    if (text === "Look 1" && done) return null;
    asked = text === "Ask 1" || (asked && text !== "Drop 1");
    done = text === "Answer 1" || (done && text !== "Forget 1");
    states.push({ asked, done });
  }
  return states;
};

/** Returns whether every wait, from a state that asks to the next one that is done, satisfies a condition. */
const everyWait = (
  order: readonly Operation[],
  holds: (wait: readonly Operation[], isMet: boolean) => boolean,
) =>
  statesOf(order)?.every(({ asked }, from, states) => {
    const to = states.findIndex(({ done }, index) => done && index >= from);
    return !asked || holds(order.slice(from, to < 0 ? undefined : to + 1), to >= 0);
  }) ?? false;

const ORACLES: readonly (readonly [
  string,
  Options["declarations"],
  (order: readonly Operation[], history: readonly Operation[]) => boolean,
])[] = [
  ["Answered", { complete: true }, (order) => everyWait(order, (_, isMet) => isMet)],
  [
    "Settled",
    { complete: true },
    (order) =>
      statesOf(order)
        ?.slice(-1)
        .every(({ asked, done }) => done || !asked) ?? false,
  ],
  [
    "Kept",
    { complete: true },
    (order) => statesOf(order)?.every(({ asked }, _, states) => !asked || states.at(-1)?.done) ?? false,
  ],
  [
    "Answered",
    { deadlines: { Answered: { steps: 2 } } },
    (order) =>
      everyWait(
        order,
        (wait, isMet) =>
          wait.slice(1, isMet ? -1 : undefined).filter(({ ended }) => ended !== undefined).length < 2,
      ),
  ],
  [
    "Answered",
    { deadlines: { Answered: { ms: 3 } } },
    (order, history) =>
      everyWait(order, (wait, isMet) =>
        wait.every(({ ended = Infinity }) =>
          (isMet ? wait : history).every(({ began }) => began <= ended + 3),
        ),
      ),
  ],
];

describe.each(SEARCHES)("obligations in random histories, %s", (_, options) => {
  test.each(ORACLES)(
    "%s with %j agrees with the enumeration of all orders",
    NIGHTLY,
    async (property, declarations, holds) => {
      const histories = await randomHistories(
        ["Ask 1", "Ask 1", "Drop 1", "Answer 1", "Forget 1", "Look 1", "Answer 2"],
        400,
      );
      const verdicts = histories.map((history) =>
        linearizations(history).some((order) => holds(order, history)) ? "conforms" : "diverges",
      );
      const runs = Object.fromEntries(
        histories.map((history, index) => [
          `${verdicts[index]}: ${JSON.stringify(history)}`,
          [history.map(({ text, began, ended }) => operation(text, began, ended))],
        ]),
      );
      const reports = await check(runs, property, declarations, options);
      expect(wrongVerdicts(reports)).toEqual([]);
      expect(Object.values(reports).filter(({ divergence }) => divergence?.unmet).length).toBeGreaterThan(20);
      expect(verdicts).toContain("conforms");
    },
  );
});

const queueModule = String.raw`EXTENDS Naturals, Sequences
VARIABLE q
Init == q = <<>>
Put(v) == q' = Append(q, v)
Push(v) == q' = <<v>> \o q
Take == q # <<>> /\ q' = Tail(q)
Poll == IF q = <<>> THEN UNCHANGED q ELSE q' = Tail(q)
Offer(v) == Put(v) \/ UNCHANGED q
Remove(v) == q' = SelectSeq(q, LAMBDA item : item # v)
Next == Take \/ Poll \/ \E v \in 1..99 : Put(v) \/ Push(v) \/ Offer(v) \/ Remove(v)
Drained == <>[](q = <<>>)
Counted == []<>(Len(q) = 0)`;

describe("a queue that must end empty", NIGHTLY, () => {
  test.each(["Drained", "Counted"])(
    "%s is refuted without trying all orders of a backlog",
    async (property) => {
      const puts = Array.from({ length: 40 }, (_, index) =>
        operation(`${index % 2 ? "Put" : "Push"} ${index + 1}`, 1, 2),
      );
      const history = log(
        puts,
        puts.slice(1).map(() => operation("Take", 3, 4)),
      );
      const { run } = await check({ run: [history] }, property, { complete: true }, { module: queueModule });
      expect(run?.divergence?.unmet?.by).toBe("end");
      expect(run?.search?.reductions).toContain("counting");
    },
  );

  test.each([[[]], [["Take"]]])(
    "has the verdicts of the exhaustive search with the silent actions %j",
    async (silent) => {
      const histories = await randomHistories(
        ["Put 1", "Put 2", "Push 1", "Take", "Poll", "Offer 1", "Remove 1"],
        400,
      );
      const runs = Object.fromEntries(
        histories.map((history, index) => [
          index,
          [history.map(({ text, began, ended }) => operation(text, began, ended))],
        ]),
      );
      const verdictsOf = async (search: Options["search"]) =>
        Object.values(
          await check(
            runs,
            "Drained",
            { complete: true, silent, maxSilent: 1 },
            { module: queueModule, search },
          ),
        ).map(({ verdict }) => verdict);
      const verdicts = await verdictsOf("default");
      expect(verdicts).toEqual(await verdictsOf("exhaustive"));
      expect(new Set(verdicts)).toEqual(new Set(["conforms", "diverges"]));
    },
  );
});
