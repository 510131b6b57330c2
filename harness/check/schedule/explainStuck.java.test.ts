// @module-tag nightly
import path from "node:path";
import { describe, expect, test } from "vitest";
import { UserInterrupt } from "../../tlc/userInterrupt.ts";
import type { TraceReport } from "../checkReport.ts";
import { checkRuns, event, log, operation, type Log } from "../fixtures/runs.ts";

const module = `EXTENDS Naturals, Sequences
  VARIABLES notes, open
  Init == notes = <<>> /\\ open = FALSE
  Note(v) == notes' = Append(notes, v) /\\ UNCHANGED open
  Rest == UNCHANGED <<notes, open>>
  Open == ~open /\\ open' = TRUE /\\ UNCHANGED notes
  Pass == open /\\ UNCHANGED <<notes, open>>
  Enter == Len(notes) > 500 /\\ UNCHANGED <<notes, open>>
  Hang == (\\A a, b, c \\in 1..9999 : a + b + c > Len(notes)) = TRUE /\\ UNCHANGED <<notes, open>>
  Next == Rest \\/ Open \\/ Pass \\/ Enter \\/ Hang \\/ \\E v \\in 1..20 : Note(v)`;

const SILENT = { declarations: { silent: ["Note", "Rest"], maxSilent: 12 } };

const check = async (logs: readonly Log[], options: Parameters<typeof checkRuns>[1]) => {
  const { run } = await checkRuns({ run: logs }, { module, reasons: "all", memoryMiB: 64, ...options });
  expect(run?.verdict).toBe("inconclusive");
  expect(run?.divergence).toBeUndefined();
  return run;
};

const nextLines = (report: TraceReport | undefined): readonly string[] | undefined =>
  report?.stuck?.next.map(({ file = "", line, after, why: [reason] }) => {
    const cause = reason?.kind === "guard" ? reason.conjunct : reason?.kind;
    return `${path.basename(file)}:${line} ${after ? "waits" : (cause ?? "unexplained")}`;
  });

describe("a stopped search names the next line of each log", () => {
  // The second log has to begin, so the matched events are not a prefix of the merged order.
  const logs = [
    log("Pass", event("Enter", { id: "e" })),
    log("Open", "Open"),
    log(event("Rest", { after: ["e"] })),
  ];
  const explained = ["0.ndjson:3 Len(notes) > 500", "1.ndjson:3 ~open", "2.ndjson:2 waits"];

  test.for([
    ["timeout", { timeoutSeconds: 5, memoryMiB: 2048 }],
    ["memory", {}],
  ] as const)("with the cause %s", async ([cause, limits]) => {
    const report = await check(logs, { ...SILENT, ...limits });
    expect(report).toMatchObject({
      cause,
      matched: 2,
      stuck: { multipliers: [{ kind: "silent", action: "Note" }] },
    });
    expect(nextLines(report)?.toSorted()).toEqual(explained);
  });

  test.for([
    ["Ctrl-C", new UserInterrupt(), explained],
    ["another abort", undefined, ["0.ndjson:3 unexplained", "1.ndjson:3 unexplained", "2.ndjson:2 waits"]],
  ] as const)("in its progress, and after %s", async ([, reason, lines]) => {
    const controller = new AbortController();
    const progress = (text: string): void => {
      if (/stuck at .*0\.ndjson:3/.test(text)) controller.abort(reason);
    };
    const report = await check(logs, { ...SILENT, memoryMiB: 2048, signal: controller.signal, progress });
    expect(report).toMatchObject({
      cause: "interrupted",
      matched: 2,
      stuck: { multipliers: [{ action: "Note" }] },
    });
    expect(nextLines(report)?.toSorted()).toEqual(lines);
  });

  test("and says what multiplies its states while it is still running", async () => {
    const controller = new AbortController();
    const lines: string[] = [];
    const progress = (text: string): void => {
      if (lines.length > 0 || text.includes("is slow")) lines.push(text);
      if (text.includes("differ in")) controller.abort();
    };
    await check(logs, { ...SILENT, memoryMiB: 2048, signal: controller.signal, progress });
    expect(lines.slice(0, 5)).toEqual([
      expect.stringMatching(/is slow: 2 of 5 events matched so far; .*0\.ndjson:3/),
      expect.stringContaining("what multiplied its"),
      expect.stringContaining("silent steps of Note"),
      expect.stringContaining('silent: [{ action: "Note", args: { v: ... }, times: [0, 1] }]'),
      "  the states at that point differ in notes",
    ]);
  });

  test("if an evaluation never returns", async () => {
    const report = await check([log("Pass", "Hang"), log("Open")], { timeoutSeconds: 5 });
    expect(nextLines(report)).toEqual(["0.ndjson:3 unexplained"]);
    expect(report?.stuck?.multipliers).toEqual([]);
  });

  test("and begins with the line that comes closest to matching", async () => {
    const report = await check([log("Enter"), log(event("Open", { state: { open: false } }))], SILENT);
    expect(nextLines(report)).toEqual(["1.ndjson:2 state", "0.ndjson:2 Len(notes) > 500"]);
  });
});

describe("a stopped search blames only what multiplied its states", () => {
  const notes = Array.from({ length: 14 }, (_, index) => `Note ${index + 1}`);
  const rule = event("Note", { times: [0, 12] });

  test("events with only a state, which may be meant as assertions", async () => {
    const states = notes.map(() => ({ state: { open: false } }));
    const report = await check([log(states, "Enter"), log("Rest")], {
      // An event without an action would also try Hang.
      module: module.replace("\\/ Hang ", ""),
      search: "exhaustive",
    });
    expect(report?.stuck?.multipliers.find(({ kind }) => kind === "choice")?.repair).toContain(
      "use `before`",
    );
  });

  test.for<readonly [kind: string, advice: string, logs: readonly Log[]]>([
    ["choice", "the argument v", [log(...notes.map(() => "Note"), "Enter"), log("Open")]],
    ["silent", "silent rules", [log("Open", event("Enter", { silent: [rule] }))]],
    ["order", "message ids", [log(...notes, "Enter"), log(...notes.toReversed())]],
    [
      "order",
      "fewer concurrent",
      [
        log(
          notes.map((note) => operation(note, 1, 2)),
          operation("Enter", 3, 4),
        ),
      ],
    ],
    [
      "late",
      "bound for late",
      [
        log(
          notes.map((note) => event(note, { late: 14 })),
          "Enter",
        ),
      ],
    ],
    [
      "indeterminate",
      "response",
      [
        log(
          notes.map((note) => operation(note, 1)),
          operation("Enter", 3, 4),
        ),
      ],
    ],
  ])("%s: %s", async ([kind, advice, logs]) => {
    const { stuck } = (await check(logs, { search: "exhaustive" })) ?? {};
    expect(stuck?.multipliers).toMatchObject([{ kind, action: "Note" }]);
    expect(stuck?.multipliers[0]?.repair).toContain(advice);
    expect(stuck?.next).toMatchObject([{ action: "Enter" }]);
    expect(stuck?.next[0]?.why[0]).toMatchObject({ conjunct: "Len(notes) > 500" });
  });

  test("initial states", async () => {
    const logs = [
      log(...Array.from({ length: 300 }, () => "Rest"), "Enter"),
      log(event("Open", { state: { open: false } })),
    ];
    const report = await check(logs, {
      search: "exhaustive",
      module: module.replace("notes = <<>>", "notes \\in [1..4 -> 1..9]"),
    });
    expect(report?.stuck?.multipliers).toMatchObject([{ kind: "initial" }]);
  });
});

test("an event at the default bound on silent steps is named with its file", async () => {
  const options = { module: module.replace("1..20", "{1}"), declarations: { silent: ["Note"] } };
  const report = await check([log("Open"), log("Enter")], { ...options, reasons: "conforms" });
  expect(report?.reason).toMatch(/1\.ndjson:2\), Enter, .* within 3 silent steps/);
});
