import { beforeAll, describe, expect, test } from "vitest";
import { formatReasons } from "../../../report/text/divergenceText.ts";
import { checkRuns, type Line, type Log, type Reports } from "../../fixtures/runs.ts";

const module = `EXTENDS Naturals, Sequences
  VARIABLES mail, votedFor, term, votes, outbox, inbox, n, noise
  Node == {"a", "b", "c"}
  Init == /\\ mail = {} /\\ votedFor = [v \\in Node |-> "none"] /\\ term = [v \\in Node |-> 1] /\\ votes = {}
          /\\ outbox = <<>> /\\ inbox = {} /\\ n = 0 /\\ noise = FALSE
  election == <<mail, votedFor, term, votes>>
  others == <<outbox, inbox, n, noise>>
  Ask(c, v) == /\\ mail' = mail \\cup {[type |-> "ask", from |-> c, to |-> v, term |-> term[c]]}
               /\\ UNCHANGED <<votedFor, term, votes, others>>
  Raise(v) == term' = [term EXCEPT ![v] = @ + 1] /\\ UNCHANGED <<mail, votedFor, votes, others>>
  Vote(v, c, m) ==
    LET grant == votedFor[v] = "none" IN
    /\\ m.term <= term[v]
    /\\ votedFor' = IF grant THEN [votedFor EXCEPT ![v] = c] ELSE votedFor
    /\\ mail' = (mail \\ {m}) \\cup {[type |-> "vote", from |-> v, to |-> c, term |-> term[v], ok |-> grant]}
    /\\ UNCHANGED <<term, votes, others>>
  Count(c, v, m) == /\\ m.ok /\\ m.term = term[c] /\\ votes' = votes \\cup {<<c, v>>} /\\ mail' = mail \\ {m}
                    /\\ UNCHANGED <<votedFor, term, others>>
  Post(k) == "a" \\in {v \\in Node : term[v] > 1} /\\ outbox' = Append(outbox, k) /\\ UNCHANGED <<election, inbox, n, noise>>
  Carry == /\\ outbox # <<>> /\\ inbox' = inbox \\cup {Head(outbox)} /\\ outbox' = Tail(outbox)
           /\\ UNCHANGED <<election, n, noise>>
  Read(k) == k \\in inbox /\\ UNCHANGED <<election, others>>
  Inc == n < 3 /\\ n' = n + 1 /\\ UNCHANGED <<election, outbox, inbox, noise>>
  Show == UNCHANGED <<election, others>>
  Beep == n > 9 /\\ noise' = ~noise /\\ UNCHANGED <<election, outbox, inbox, n>>
  Shout == noise' = TRUE /\\ UNCHANGED <<election, outbox, inbox, n>>
  Quiet == ~noise
  Next == \\/ \\E c, v \\in Node : Ask(c, v) \\/ Raise(v)
          \\/ \\E m \\in mail : \\/ m.type = "ask" /\\ Vote(m.to, m.from, m)
                             \\/ m.type = "vote" /\\ Count(m.to, m.from, m)
          \\/ \\E k \\in 1..2 : Post(k) \\/ Read(k)
          \\/ Carry \\/ Inc \\/ Show \\/ Beep \\/ Shout`;

const rule = (action: string, max: number, args?: Line): Line => ({ action, args, times: [0, max] });
const ask = (c: string, v: string): Line => ({ action: "Ask", args: { c, v } });
const count = (c: string, v: string, min = 0): Line => ({
  action: "Count",
  args: { c, v },
  silent: [{ action: "Vote", args: { v, c }, times: [min, 1] }],
});
const show = (n: number): Line => ({
  action: "Show",
  state: { n },
  silent: [rule("Inc", 2), rule("Beep", 1)],
});

/** Each case has a log, and the beginnings of the lines that explain its silent steps. */
const CASES: Readonly<Record<string, readonly [log: Log, lines: readonly string[]]>> = {
  "a condition decides a value": [
    [ask("a", "b"), count("a", "b"), ask("c", "b"), count("c", "b")],
    [
      'the event would match after the silent step Vote(v = "b", c = "c"), but:',
      '  this condition is false: votedFor[v] = "none", where votedFor[v] = "a"',
    ],
  ],
  "a required step has another result": [
    [ask("a", "b"), count("a", "b"), ask("c", "b"), count("c", "b", 1)],
    [
      'the event would match after the silent step Vote(v = "b", c = "c"), but:',
      '  this condition is false: votedFor[v] = "none"',
    ],
  ],
  "a required step is disabled": [
    [ask("a", "c"), count("a", "b", 1)],
    ['the silent step Vote(v = "b", c = "a") is not possible before the event:', "  mail has no element"],
  ],
  "the state before the event is not reached": [
    [show(2), { action: "Show", before: { n: 4 }, silent: [rule("Inc", 2)] }],
    [
      "the event would match after the silent step Inc, but:",
      "  this condition is false: n < 3, where n = 3",
    ],
  ],
  "a guard is false, and forcing it does not suffice": [
    [{ action: "Raise", args: { v: "a" } }, ask("a", "b"), ask("a", "c"), count("a", "b")],
    [
      'the silent step Vote(v = "b", c = "a") is not possible before the event:',
      "  this condition is false: m.term <= term[v], where m.term = 2 and term[v] = 1",
    ],
  ],
  "the request was never sent": [
    [ask("a", "c"), count("a", "b")],
    [
      'the silent step Vote(v = "b", c = "a") is not possible before the event:',
      "  mail has no element that enables the step with these arguments",
    ],
  ],
  "the request was already answered": [
    [ask("a", "b"), count("a", "b"), ask("a", "c"), count("a", "b")],
    [
      'the silent step Vote(v = "b", c = "a") is not possible before the event:',
      "  mail has no element",
      "  such a step was last taken silently before",
    ],
  ],
  "one silent step needs another": [
    [{ action: "Read", args: { k: 2 }, silent: [rule("Carry", 1), rule("Post", 1)] }],
    [
      "the event would match after the silent steps Post(k = 2), Carry, but:",
      '  this condition is false: "a" \\in',
    ],
  ],
  "the bound is too low": [
    [show(3)],
    ["the event would match after 1 more silent step, which the bound does not allow: Inc"],
  ],
  "a guard ends the repetition": [
    [show(2), show(5)],
    [
      "the event would match after the silent steps Inc (2 times), but:",
      "  this condition is false: n < 3, where n = 3 or 4",
    ],
  ],
  "a property rules the step out": [
    [{ action: "Show", state: { noise: true }, silent: [rule("Shout", 1)] }],
    ["the silent step Shout is not possible before the event:", "  the step would violate Quiet"],
  ],
  "no silent step is related": [
    [{ action: "Show", state: { votes: { "#set": [["a", "b"]] } }, silent: [rule("Beep", 1)] }],
    [],
  ],
};

describe.for(["an event's own rules", "the config file"])("with the silent steps of %s", (source) => {
  let reports: Reports = {};
  beforeAll(async () => {
    const isGlobal = source === "the config file";
    const runs = Object.entries(CASES).map(
      ([name, [log]]) =>
        [name, [log.map((line) => (isGlobal ? { ...line, silent: undefined } : line))]] as const,
    );
    reports = await checkRuns(Object.fromEntries(runs), {
      module,
      cfg: "INVARIANT Quiet",
      reasons: "all",
      includeLikelyCauses: false,
      declarations: isGlobal
        ? { silent: ["Vote", "Post", "Carry", "Inc", "Beep", "Shout"], maxSilent: 2 }
        : {},
    });
  });

  test.for(Object.entries(CASES))("%s", ([name, [, expected]]) => {
    const { divergence } = reports[name] ?? {};
    if (divergence === undefined) throw new Error(JSON.stringify(reports[name]));
    const { silentObstacles } = divergence;
    const bare = {
      ...divergence,
      why: [],
      silent: undefined,
      sides: undefined,
      limitingConstants: undefined,
      silentObstacles,
    };
    const lines = formatReasons(bare, { verbose: false }).map((line) => line.slice("    ".length));
    expect(lines.map((line, index) => line.slice(0, expected[index]?.length))).toEqual(expected);
  });
});

/** Ways to let a condition decide whether an effect happens. */
const SHAPES: readonly ((condition: string, effect: (value: string) => string, keep: string) => string)[] = [
  (condition, effect) => `x < 9 /\\ ${condition} /\\ ${effect("1")}`,
  (condition, effect) => `${effect("1")} /\\ ${condition}`,
  (condition, effect) => effect(`IF ${condition} THEN 1 ELSE 0`),
  (condition, effect, keep) => `IF ${condition} THEN ${effect("1")} ELSE ${keep}`,
  (condition, effect, keep) => `CASE ${condition} -> ${effect("1")} [] OTHER -> ${keep}`,
  (condition, effect, keep) => `LET ok == ${condition} IN (ok /\\ ${effect("1")}) \\/ (~ok /\\ ${keep})`,
  (condition, effect) => `\\E v \\in {1, 2} : Holds(${condition}) /\\ ${effect("v")}`,
  (condition, effect) => `(TRUE => ${condition}) /\\ ${effect("1")}`,
];
const CONDITIONS = [
  "gate[1] > 5",
  "gate[2] \\in {7}",
  "7 \\in {gate[k] : k \\in 1..2}",
  "open",
  "Head(gate) = 7",
];

test("the condition of a silent step is named wherever it stands", async () => {
  const cases = SHAPES.flatMap((shape) => CONDITIONS.map((condition) => ({ shape, condition })));
  const actions = cases.map(({ shape, condition }, index) => {
    const body = shape(condition, (value) => `x' = (${value})`, "x' = x");
    return `S${index} == UNCHANGED <<gate, open>> /\\ (${body})`;
  });
  const generated = `EXTENDS Naturals, Sequences
    VARIABLES x, gate, open
    Init == x = 0 /\\ gate = <<0, 0>> /\\ open = FALSE
    Holds(p) == p
    Use == x = 1 /\\ UNCHANGED <<x, gate, open>>
    ${actions.join("\n")}
    Next == Use \\/ ${cases.map((_, index) => `S${index}`).join(" \\/ ")}`;
  const runs = cases.map(
    (_, index) => [`${index}`, [[{ action: "Use", silent: [rule(`S${index}`, 1)] }]]] as const,
  );
  const reports = await checkRuns(Object.fromEntries(runs), {
    module: generated,
    reasons: "all",
    includeLikelyCauses: false,
  });
  const named = Object.values(reports).map(({ divergence }) =>
    divergence?.silentObstacles?.flatMap(({ kind, why }) =>
      why.map((reason) => [kind, "conjunct" in reason && reason.conjunct]),
    ),
  );
  expect(named).toEqual(cases.map(({ condition }) => [["condition", condition]]));
});

test("an older request does not explain the response to a request that is gone", async () => {
  const election = `EXTENDS Naturals
    VARIABLES mail, term
    Init == mail = {} /\\ term = 1
    Ask(v) == mail' = mail \\cup {[type |-> "ask", to |-> v, term |-> term]} /\\ UNCHANGED term
    Raise == term' = term + 1 /\\ UNCHANGED mail
    Reply(m, ok) == /\\ mail' = (mail \\ {m}) \\cup {[type |-> "vote", term |-> term, ok |-> ok]}
                    /\\ UNCHANGED term
    Vote(v, m) == m.term < 9 /\\ \\E ok \\in BOOLEAN : (ok => m.term = term) /\\ Reply(m, ok)
    Lose(m) == m.term = term /\\ mail' = mail \\ {m} /\\ UNCHANGED term
    Count(m) == m.ok /\\ mail' = mail \\ {m} /\\ UNCHANGED term
    Next == \\/ Ask("b") \\/ Raise
            \\/ \\E m \\in mail : \\/ m.type = "ask" /\\ (Vote(m.to, m) \\/ Lose(m))
                               \\/ m.type = "vote" /\\ Count(m)`;
  const counted = { action: "Count", args: { m: { "#at": [["term", 2]] } }, silent: [rule("Vote", 1)] };
  const log = [...["Ask", "Raise", "Ask", "Lose"].map((action) => ({ action })), counted];
  const { run } = await checkRuns(
    { run: [log] },
    { module: election, reasons: "all", includeLikelyCauses: false },
  );
  expect(run?.divergence?.silentObstacles).toMatchObject([
    {
      steps: [{ action: "Vote", args: { v: "b" } }],
      why: [{ message: "mail has no element with m.term = 2 that enables the step" }],
    },
  ]);
});
