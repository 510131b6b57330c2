import { describe, expect, test } from "vitest";
import type { Divergence, LikelyCause } from "../../check/checkReport.ts";
import { limitReasons } from "../../check/explain/reasonGroups.ts";
import { formatBlockedEvents, formatDivergence, type DetailOptions } from "./divergenceText.ts";

const DIVERGENCE: Divergence = {
  line: 4,
  event: 3,
  action: "Take",
  args: { id: 2 },
  summary: "",
  frontierStates: 1,
  frontier: [{ queue: "<<1>>" }],
  enabled: [{ action: "Take", args: { id: 1 } }],
  why: [
    {
      kind: "guard",
      action: "Take",
      held: 1,
      at: { module: "Queue", line: 26, column: 6 },
      conjunct: "Head(queue).id = id",
      values: { "Head(queue).id": "1", id: "2" },
      args: { id: "2", by: "S1" },
    },
  ],
};
const likelyCause = (overrides: Partial<LikelyCause>): LikelyCause => ({
  kind: "extra",
  event: 3,
  line: 4,
  text: "event 3 is a duplicate of event 2",
  rest: 2,
  whole: true,
  ...overrides,
});
const lines = (
  overrides: Partial<Divergence>,
  detail: DetailOptions = { verbose: false },
): readonly string[] => formatDivergence("t.ndjson", { ...DIVERGENCE, ...overrides }, detail);

describe("formatDivergence", () => {
  test("prints the location, the reason with each value once, the possible cause and the enabled actions", () => {
    expect(lines({ looksLike: [likelyCause({})] })).toEqual([
      "  t.ndjson:4: event 3, Take(id = 2) is not allowed by the spec",
      "    this condition is false: Head(queue).id = id, where Head(queue).id = 1 and id = 2, for by = S1 (Queue.tla:26:6)",
      "  possible cause: t.ndjson:4: event 3 is a duplicate of event 2 (with this correction, all 2 remaining events match)",
      "  enabled actions:",
      "    Take(id = 1)",
      "  1 state of the spec matches the trace before this event",
    ]);
  });

  describe("shows a condition that is false in several states once", () => {
    const at = { module: "M", line: 1, column: 2 };
    const condition = (values: Readonly<Record<string, string>>) => ({ at, conjunct: "P", values, args: {} });
    const guard = (values: Readonly<Record<string, string>>) =>
      ({ kind: "guard", action: "Take", ...condition(values) }) as const;
    const reasons = (why: Divergence["why"], verbose = false) =>
      lines({ why }, { verbose })
        .filter((line) => /^ {4}/.test(line) && !/Take\(|queue =/.test(line))
        .map((line) => line.slice(4));

    test("with the alternatives of one value", () => {
      const other = { ...guard({}), conjunct: "Q" };
      expect(
        reasons([guard({ x: "10", v: "3" }), other, guard({ x: "-1", v: "3" }), guard({ x: "9", v: "3" })]),
      ).toEqual([
        "this condition is false: P, where x = -1 or 9 or 10 and v = 3 (M.tla:1:2)",
        "this condition is false: Q (M.tla:1:2)",
      ]);
    });

    test("with a line for each combination of several values", () => {
      expect(reasons([guard({ x: "10", y: "1", v: "3" }), guard({ x: "9", y: "2", v: "3" })])).toEqual([
        "this condition is false: P, where v = 3 (M.tla:1:2)",
        "  where x = 9 and y = 2",
        "  where x = 10 and y = 1",
      ]);
    });

    test("in a property, and for the domain of an argument", () => {
      const violation = (x: string) =>
        ({ kind: "law", name: "Safe", broken: { of: "step", ...condition({ x }) } }) as const;
      const domain = (S: string) =>
        ({ kind: "disabled", action: "Take", message: `2 is not in S = ${S}`, at, values: { S } }) as const;
      expect(reasons([violation("1"), violation("2"), domain("{1}"), domain("{3}")])).toEqual([
        "the step would violate Safe: this condition is false: P, where x = 1 or 2 (M.tla:1:2)",
        "2 is not in S = {1} (M.tla:1:2)",
        "  or where S = {3}",
      ]);
    });

    test("and counts the values that it omits", () => {
      const many = (length: number) =>
        limitReasons(Array.from({ length }, (_, x) => guard({ x: String(x) })));
      expect(reasons(many(12))[0]).toContain(" or 9 or 2 more (");
      expect(reasons(many(12), true)[0]).toContain(" or 10 or 11 (");
      expect(reasons(many(500))[0]).toContain(" or 9 or at least 90 more (");
    });
  });

  test("says where an operation was invoked, and which other lines make up an event", () => {
    expect(lines({ invoked: 2, also: [2] }).slice(1, 3)).toEqual([
      "    the operation was invoked at t.ndjson:2",
      expect.stringContaining("this condition is false"),
    ]);
    expect(lines({ also: [5] })[1]).toBe(
      "    the event was combined from several lines, including t.ndjson:5",
    );
  });

  test("does not call a blocked state assertion a step", () => {
    const assertion = { line: 2, action: null, args: {}, why: [], assertion: true } as const;
    expect(formatBlockedEvents("a", [assertion, { ...assertion, after: { file: "b", line: 3 } }])).toEqual([
      expect.any(String),
      "    a:2: the state assertion does not hold",
      "    a:2: the state assertion must wait for b:3, which happens before it",
    ]);
  });

  test("prints a partially logged argument field by field", () => {
    const m = { "#at": [["term", 3] as const, ["from", { "#at": [[2, "S1"] as const] }] as const] };
    expect(lines({ args: { m }, modelValues: ["S1"] })[0]).toBe(
      "  t.ndjson:4: event 3, Take(m.term = 3, m.from[2] = S1) is not allowed by the spec",
    );
  });

  test.each<readonly [Partial<LikelyCause>, string]>([
    [{ rest: 0 }, " (no later event confirms this)"],
    [{ rest: 0, whole: false }, ""],
    [{ rest: 1 }, " (with this correction, the last event matches)"],
    [{ rest: 1, whole: false }, " (with this correction, the next event matches)"],
    [{ rest: 7, whole: false }, " (with this correction, at least the next 7 events match)"],
  ])("prints the evidence for a possible cause: %j", (overrides, text) => {
    expect(lines({ looksLike: [likelyCause(overrides)] })[2]).toBe(
      `  possible cause: t.ndjson:4: event 3 is a duplicate of event 2${text}`,
    );
  });

  test("limits the number of possible causes unless verbose", () => {
    const looksLike = ["a", "b", "c", "d", "e", "f"].map((text) =>
      likelyCause({ text, rest: 0, whole: false }),
    );
    const causeLines = (detail: DetailOptions) =>
      lines({ looksLike }, detail).filter((line) => line.includes("cause"));
    expect(causeLines({ verbose: false, command: "explain t.ndjson" })).toEqual([
      ...["a", "b", "c", "d"].map((text) => `  possible cause: t.ndjson:4: ${text}`),
      "  and 2 other possible causes; to see all, run: explain t.ndjson",
    ]);
    expect(causeLines({ verbose: false }).at(-1)).toBe("  and 2 other possible causes");
    expect(causeLines({ verbose: true })).toHaveLength(6);
  });

  test.for([
    [["<<<<1, 2>>, 3>>"], "2 elements (<<<<1, 2>>, 3>>)"],
    [["{1}", "{}", "{2}"], "0 or 1 elements ({1} or {} or {2})"],
    [["7"], "7"],
  ] as const)("compares a logged size with the sizes of %j", ([[expected, ...others], text]) => {
    const [, reasonLine] = lines({
      why: [{ kind: "state", path: "log", expected, others, logged: "6 elements" }],
    });
    expect(reasonLine).toBe(`    log: the spec expects ${text}, the trace has 6 elements`);
  });

  test("truncates a long value", () => {
    const expected = "x".repeat(1000);
    const [, reasonLine] = lines({ why: [{ kind: "state", path: "log", expected, logged: "1" }] });
    expect(reasonLine).toBe(
      `    log: the spec expects ${"x".repeat(200)}... (1000 characters), the trace has 1`,
    );
  });

  test("truncates two long values around their first difference", () => {
    const value = (granted: string): string => `${"x".repeat(500)}${granted}${"y".repeat(500)}`;
    const [, reasonLine = ""] = lines({
      why: [{ kind: "state", path: "sent", expected: value("TRUE"), logged: value("FALSE") }],
    });
    expect(reasonLine).toMatch(
      /spec expects \.{3}x{100}TRUEy{96}\.{3} \(1004 .*trace has \.{3}x{100}FALSEy{95}\.{3} \(1005/u,
    );
  });

  test("formats an invalid initial state, an event without an action, and the other kinds of reason", () => {
    expect(lines({ event: 0 })[0]).toBe("  t.ndjson: the spec has no valid initial state");
    expect(lines({ action: null })[0]).toContain("event 3, a step to this state is not allowed by the spec");
    const why = [
      { kind: "law", name: "Low" },
      { kind: "disabled", action: "Take", message: "Take has no instance" },
      { kind: "evaluation", message: "first\nsecond" },
    ] as const;
    expect(lines({ why }).slice(1, 4)).toEqual([
      "    the step would violate Low",
      "    Take has no instance",
      "    TLC could not evaluate the step: first",
    ]);
  });

  test("quotes strings but not model values", () => {
    const args = { by: "S1", how: "fast", all: { "#set": ["S1", "S2"] } };
    const output = lines({ action: "Go", args, enabled: [{ action: "Go", args }], modelValues: ["S1"] });
    expect(output[0]).toContain(
      'event 3, Go(by = S1, how = "fast", all = {"S2", S1}) is not allowed by the spec',
    );
    expect(output).toContain(
      '    Go(by = S1, how = "fast", all = {"S2", S1}), but not as the event describes it',
    );
  });

  test("prints the false conjunct of a state or action property, and the domain of an argument", () => {
    const at = { module: "Queue", line: 9, column: 4 };
    const broken = { conjunct: "n < 3", at, values: { n: "4" }, args: {} };
    const why = [
      { kind: "law", name: "Low", broken: { ...broken, of: "state" } },
      { kind: "law", name: "Low", broken: { ...broken, of: "step" } },
      { kind: "disabled", action: "Take", message: "c ranges over C = {}", at },
    ] as const;
    expect(lines({ why }).slice(1, 4)).toEqual([
      "    the step would violate Low: in the next state, this condition is false: n < 3, where n = 4 (Queue.tla:9:4)",
      "    the step would violate Low: this condition is false: n < 3, where n = 4 (Queue.tla:9:4)",
      "    c ranges over C = {} (Queue.tla:9:4)",
    ]);
  });

  test("lists steps that violate properties separately from enabled actions, grouped by property", () => {
    const forbidden = [
      { action: "Put", args: { n: 1 }, violates: ["Low"] },
      { action: "Put", args: { n: 2 }, violates: ["Even", "Low"] },
      ...[3, 4, 5, 6].map((n) => ({ action: "Add", args: { n }, violates: ["Low"] })),
    ];
    const expectedLines = [
      "  enabled, but would violate Low: Put(n = 1), Add (4 instances), such as Add(n = 3)",
      "  enabled, but would violate Even and Low: Put(n = 2)",
    ];
    expect(lines({ forbidden }).slice(2, 6)).toEqual([
      "  enabled actions:",
      "    Take(id = 1)",
      ...expectedLines,
    ]);
    expect(lines({ forbidden, enabled: [] }).slice(2, 5)).toEqual([
      "  no other action was allowed either",
      ...expectedLines,
    ]);
  });

  test("reports which parts of the explanation are incomplete", () => {
    const reason = "In applying Tail\nto an empty sequence";
    const allParts = (["states", "guards", "successors", "enabled"] as const).map((part) => ({
      what: part,
      reason: "timed out",
    }));
    expect(lines({ enabled: [], incomplete: allParts }).slice(2)).toEqual([
      "  could not determine all states that match the preceding events, the false conditions, " +
        "the closest step and all enabled actions: timed out",
      "  at least 1 state of the spec matches the trace before this event",
    ]);
    expect(lines({ frontierStates: 0, enabled: [], incomplete: allParts })).toHaveLength(3);
    const someParts = [
      { what: "successors", reason: "there are more than 9 successors; 9 were examined" },
      { what: "enabled", reason },
    ] as const;
    expect(lines({ incomplete: someParts }).slice(2)).toEqual([
      "  enabled actions:",
      "    Take(id = 1)",
      "  could not determine the closest step: there are more than 9 successors; 9 were examined",
      "  could not determine all enabled actions: In applying Tail",
      "  1 state of the spec matches the trace before this event",
    ]);
  });

  test("summarizes many instances of an action in one line, and prints the states if verbose", () => {
    const enabled = Array.from({ length: 5 }, (_, id) => ({ action: "Take", args: { id } }));
    expect(lines({ enabled })).toContain("    Take (5 instances), such as Take(id = 0)");
    expect(lines({ enabled: [] })).toContain("  no other action was enabled either");
    expect(lines({}, { verbose: true }).slice(-2)).toEqual(["  state:", "    queue = <<1>>"]);
  });
});
