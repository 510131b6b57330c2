import { describe, expect, test } from "vitest";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import type { FromLog } from "../../../traces/logs/logEvent.ts";
import type { Rows } from "../../../traces/logs/patterns/patternTable.ts";
import { RecordCounter } from "../../../traces/logs/recordCounts.ts";
import { FORMATS, printEntry } from "../../oracles/truth/fixtures/formats.ts";
import { toLocalTime } from "../../oracles/truth/fixtures/calendar.ts";
import { unboundConverter } from "../config/logKeys.ts";
import { formatProposal } from "./proposalText.ts";
import { proposeDeclarations } from "./proposeDeclarations.ts";
import { splitSettings, type TestSettings } from "../../check/fixtures/testSpec.ts";

const propose = (logs: readonly (readonly string[])[], declared: TestSettings) => {
  const texts = logs.map((lines, index) => [`${"abc"[index]}.log`, `${lines.join("\n")}\n`] as const);
  return proposeDeclarations([writeFiles(Object.fromEntries(texts))], splitSettings(declared), []);
};

const tableOf = (rows: Rows, header?: string) => ({ fromLog: unboundConverter(rows, header, undefined) });

const VOTE = { "vote for {n}": "Vote" };

/** Returns the action of each line after the paste, or `refused`. */
const actionsAfter = (keys: Readonly<Record<string, unknown>>, rows: Rows, lines: readonly string[]) => {
  const { patterns } = tableOf(
    (keys["patterns"] ?? rows) as Rows,
    keys["header"] as string | undefined,
  ).fromLog;
  return lines.map((record) => {
    const row = patterns?.rows[patterns.find(record)?.index ?? -1];
    const isAccepted =
      row?.isChecked === true || new RecordCounter({ patterns }).skip({ record }, { file: "", line: 1 });
    return isAccepted ? row?.action : "refused";
  });
};

describe("rows", () => {
  test.each<readonly [string, string | null]>([
    ["vote for a in round 7", "?"],
    ["about to vote for a", "?"],
    ["rejected vote for a", "?"],
    ["vote for a rc=1", "?"],
    ["vote for Ann Smith", "?"],
    ["For now, no Vote", null],
    ["vote is for later", "?"],
    ["connected to 10.0.0.1:80 in 5 ms", null],
    ['  File "a.py", line 7, in <module>', null],
    ["    ^^^^^", null],
    ["2026-01-02 10:00:00 INFO", null],
    [`long ${"line ".repeat(400)}`, null],
    ["open (bracket", null],
  ])("the line %j gets a row with %s", async (line, action) => {
    const lines = ["vote for b", line];
    const { declarations, unsettled } = await propose([lines], tableOf(VOTE));
    expect([actionsAfter(declarations, VOTE, lines), unsettled]).toEqual([["Vote", action], undefined]);
  });

  test.each([
    [
      ["vote for a in round 7", "vote for b in round 8"],
      ["Vote", "Vote"],
    ],
    [["vote for a, round 7"], ["Vote"]],
    [
      ["vote for a in round 7", "vote for b rolled back"],
      ["?", "?"],
    ],
    [["10:00:00 WARN vote for a timed out"], ["?"]],
  ])("a row keeps its action only for the one form of its lines: %j", async (lines, actions) => {
    expect(actionsAfter((await propose([lines], tableOf(VOTE))).declarations, VOTE, lines)).toEqual(actions);
  });

  test("an open row comes with the row that skips its lines", async () => {
    const proposal = await propose([["rejected vote for a"]], tableOf(VOTE));
    expect(formatProposal(proposal, "c.json").join()).toContain('"rejected vote for {_}": null');
  });

  test.each(["{@time}", "{@time:yyyy-MM-dd HH:mm:ss}"])(
    "read the time as the steps do with %s",
    async (time) => {
      const rows = { [`${time} {_} vote for {n}`]: "Vote" };
      const lines = ["2026-03-04 10:00:00 INFO vote for a", "2026-03-04 10:00:01 INFO tick"];
      expect((await propose([lines], tableOf(rows))).rows).toMatchObject([{ pattern: `${time} {_} tick` }]);
    },
  );

  test("a step in other words is left to the user", async () => {
    const rows = { "seat booked by {g}": "Book" };
    expect((await propose([["seat reserved by bob"]], tableOf(rows))).rows).toMatchObject([{ action: "?" }]);
  });

  test.each([
    ["Switching to leader", "?"],
    ["Sending out voteRequests", "?"],
    ["vote for a as leader", "?"],
    ['level=info msg="role changed" role=leader', "?"],
    ['level=info msg="" op=become_leader', "?"],
    ['{"msg":"role changed","role":"leader"}', "?"],
    ['{"msg":"Server is ready","leader":false}', null],
    ["Server is ready", null],
  ])("if some actions have no row, %j gets one with %s", async (line, action) => {
    const lines = [line];
    const declared = { ...splitSettings(tableOf(VOTE)), unmappedActions: ["BecomeLeader", "RequestVote"] };
    const files = writeFiles({ "a.log": `${lines.join("\n")}\n` });
    const { declarations } = await proposeDeclarations([files], declared, []);
    expect(actionsAfter(declarations, VOTE, lines)).toEqual([action]);
  });

  test("a header without a message gets the empty row, which skips no other line", async () => {
    const [header, lines] = ["<{_}> [{_}]", ["<1> [INF] vote for a", "<1> [INF] ", "<1> [INF]"]];
    const { declarations } = await propose([lines], tableOf(VOTE, header));
    expect(declarations).toEqual({ patterns: { ...VOTE, "": null } });
    expect(actionsAfter({ ...declarations, header }, VOTE, [...lines, "<1> [INF] tick"])).toEqual([
      "Vote",
      null,
      null,
      "refused",
    ]);
  });

  test("precede a star that would skip their lines", async () => {
    const [rows, lines] = [{ ...VOTE, "*": null }, ["vote for a in round 7", "tick"]];
    expect(actionsAfter((await propose([lines], tableOf(rows))).declarations, rows, lines)).toEqual([
      "Vote",
      null,
    ]);
  });

  test("have no secret of a line that is no step, and never skip everything", async () => {
    const proposal = await propose([["login with password swordfish", "swordfish"]], tableOf(VOTE));
    expect(JSON.stringify(proposal)).not.toMatch(/swordfish|"\*"/);
  });

  test("have a word also in other languages", async () => {
    const { rows, unsettled } = await propose([["Verbindung hergestellt", "10.0.0.1"]], tableOf(VOTE));
    expect(rows).toMatchObject([{ pattern: "Verbindung {_}", action: null }]);
    expect(unsettled).toMatch(/a\.log:2$/);
  });

  test("are printed as JSON, whatever the lines have", async () => {
    const proposal = await propose([['vote for a "so"\t\u202e\\', "tick"]], tableOf(VOTE));
    const pasted = formatProposal(proposal, "c.json").filter((line) => line.startsWith("  "));
    expect(JSON.parse(`{${pasted.join("\n").replace(/,$/, "")}}`)).toEqual(proposal.declarations);
  });
});

describe("a header", () => {
  const timed = Object.entries(FORMATS).filter(
    ([, { kind, time }]) => kind !== "history" && time !== undefined,
  );
  const linesOf = (format: (typeof timed)[number][1]): readonly string[] =>
    ["vote for a", "tick", "vote for b"].map((message, index) => {
      const clock = Date.UTC(2026, 2, 4, 9, 59, 59 + index) * 1000 + 120_000;
      return printEntry(format, format.digits.at(-1) ?? 0, {
        message,
        fields: [],
        clock,
        local: toLocalTime(clock, 0),
        pid: 4711 + index,
      });
    });

  test.each(timed)("reads the times of %s", async (_, format) => {
    const lines = linesOf(format);
    const { declarations, choices } = await propose([lines, lines], {
      ...tableOf(VOTE),
      merge: true,
      skew: 0,
    });
    const headers = choices.flatMap(({ options }) =>
      options.flatMap((option) => option.declarations["header"] ?? []),
    );
    // Only the user knows whether 04.03 is in March.
    expect(headers.length > 1).toBe(format.dateOrder !== undefined);
    const header = declarations["header"] ?? headers[0];
    expect(header).toContain("{@time");
    const records = lines.map((line) => (format.kind === "json" ? JSON.parse(line) : line) as string);
    expect(actionsAfter({ ...declarations, header }, VOTE, records)).toEqual(["Vote", null, "Vote"]);
  });

  test.each([
    ["14MAR2026_08:00:01.120 (47) INFO elector.cpp:88 ", "{@time} ({_}) {_} {_}:{_}"],
    ["I260314 08:00:01.120450 47 kv/raft.go:9 ⋮ [n1] 7 ", "{@time} {_} {_}:{_} ⋮ [{_}] {_}"],
    ["RAFT 1773475200100204817 ", "RAFT {@time}"],
    ["<7|x> ~ ", "<{_}|x> ~"],
  ])("is proposed for %j", async (prefix, header) => {
    const lines = [`${prefix}vote for a`, `${prefix}vote for b`];
    expect((await propose([lines], tableOf(VOTE))).declarations).toEqual({ header });
  });

  test.each([
    ["<7> rejected vote for a", "<8> rejected vote for b"],
    ["<7> OK vote for a", "<8> NOPE vote for b"],
  ])("does not take a word of the message in %j", async (...lines) => {
    const { declarations } = await propose([lines], tableOf(VOTE));
    expect(actionsAfter(declarations, VOTE, lines)).toEqual(["?", "?"]);
  });
});

test("all facts about the system are choices, and none is pasted", async () => {
  const lines = ["2026-03-04 10:00:00 INFO vote for a"];
  const { declarations, choices } = await propose([lines, lines], tableOf(VOTE));
  expect(declarations).toEqual({ header: "{@time} {_}" });
  expect(choices.map(({ options }) => Object.keys(options[0]?.declarations ?? {}))).toEqual([
    ["merge"],
    ["skew"],
    ["timeZone"],
  ]);
});

describe("maySkip", () => {
  const fromLog: FromLog = (line) => String(line).includes("xqz booked") && { action: "Book" };

  test("has the shapes of the skipped records, unless a step has the same", async () => {
    const lines = ["xqz booked", "connected to db with swordfish", "xqz zvkd", "tick"];
    const { declarations } = await propose([lines], { fromLog: toConverter(fromLog, { maySkip: ["tick"] }) });
    expect(declarations).toEqual({ maySkip: ["tick", "connected to db with *", "xqz zvkd"] });
  });

  test("never allows every line of a level", async () => {
    const lines = ["10:00:01 DEBUG xqz booked", "10:00:02 INFO 10.0.0.1"];
    const { declarations } = await propose([lines], { fromLog: toConverter(fromLog) });
    expect(declarations).toEqual({ maySkip: [lines[1]] });
  });

  test("is proposed for fromRun too, and skew only if no message orders the logs", async () => {
    const declared = { fromLog: toConverter(fromLog), merge: true };
    const logs = [["xqz booked", "tick"], ["xqz booked"]];
    const plain = await propose(logs, { ...declared, fromRun: (records) => records });
    expect([plain.declarations, plain.choices.length]).toEqual([{ maySkip: ["tick"] }, 1]);
    const ordered = await propose(logs, {
      ...declared,
      fromRun: (records) => records.map((record) => ({ ...record, node: record.file, received: "m" })),
    });
    expect(ordered.choices).toEqual([]);
  });
});
