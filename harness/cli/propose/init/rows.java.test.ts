import { writeFileSync } from "node:fs";
import path from "node:path";
import { compileFunction } from "node:vm";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { SECRET_LINES, secrets } from "../../../../traces/logs/fixtures/secretLines.ts";
import { parseLogRecords } from "../../../../traces/logs/logRecords.ts";
import { atKey } from "../../../../traces/logs/partialValues.ts";
import { createTestSession, SPEC_CACHE, withTempDir } from "../../../check/fixtures/validate.ts";
import { loadSpec, type LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { applyConfig, settingsIn } from "../../config/fixtures/settings.ts";
import { orFail } from "../../session/command.ts";
import { describeKind, renderConfig, renderRows } from "./configText.ts";
import { draftRows } from "./draft.ts";
import { countLines } from "./lineKinds.ts";
import { MAX_ROWS } from "./rows.ts";
import { outlineSpec, type SpecOutline } from "./specOutline.ts";

const root = directoryForSuite();

let spec: LoadedSpec;
let outline: SpecOutline;

interface Config {
  readonly patterns?: Readonly<Record<string, string>>;
  readonly fromLog?: (record: unknown) => unknown;
  readonly maySkip: readonly string[] | ((record: unknown) => boolean);
}

const evaluate = (text: string): Config =>
  (compileFunction(text.replace(/^export default/m, "return")) as () => Config)();

/** Proposes a config file for Cluster.tla. */
const propose = async (lines: readonly (string | object)[], existing?: object, signal?: AbortSignal) => {
  const file = path.join(root, "a.log");
  const log = lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join("");
  writeFileSync(file, log);
  const draft = await draftRows([file], outline, existing && settingsIn(existing).converters.fromLog, signal);
  const text = renderConfig(draft, outline, []);
  const config = evaluate(text);
  const records = parseLogRecords(log).map(({ value }) => value);
  return { draft, text, config, patterns: Object.keys(config.patterns ?? {}), records };
};

const convert = (config: object, record: unknown) => {
  const { converters } = orFail(applyConfig(config, spec));
  return {
    event: converters?.fromLog?.convert(record, { file: "", line: 1, earlier: [], isLast: false }),
    doubts: converters?.fromLog?.patterns?.findDoubts(record),
  };
};

const STEPS = ["server n1 became leader at term 2", "paused"];

const NOUNS = "cart host job key line card page pool port row task zone".split(" ");

/** Returns a different common word for each number below 144. */
const wordFor = (number: number): string => {
  return [number % 12, Math.floor(number / 12)].map((index) => NOUNS[index]).join("_");
};

beforeAll(async () => {
  const file = path.join(import.meta.dirname, "fixtures", "Cluster");
  const files = { specFile: `${file}.tla`, cfgFile: `${file}.cfg`, ...SPEC_CACHE };
  spec = orFail(await withTempDir((directory) => loadSpec({ ...files, ...createTestSession(directory) })));
  outline = outlineSpec(spec);
});

describe("the proposed table", () => {
  const WRAPPERS: Readonly<Record<string, (line: string) => string>> = {
    Python: (line) => `2026-01-02 10:00:00,123 - app - INFO - ${line}`,
    Java: (line) => `10:00:00.123 [pool adder 1] INFO  com.app.Server - ${line}`,
    colons: (line) => `INFO:app:Thread-1:${line}`,
    syslog: (line) => `Jan  2 10:00:00 host app[12]: ${line}`,
    Docker: (line) => JSON.stringify({ log: `${line}\n`, stream: "stdout" }),
    containerd: (line) => `2026-01-02T10:00:00.1Z stdout F ${line}`,
    "a field": (line) => JSON.stringify({ level: "info", msg: line }),
  };

  test.each(
    Object.keys(WRAPPERS).flatMap((wrapper) =>
      ["server n1 became leader at term 2", "server (id:1) became leader, term=2."].map((line) => [
        line,
        wrapper,
      ]),
    ),
  )("has an open row that only lacks the names for %s in %s", async (line, wrapper) => {
    const lines = ["cache warmed up in /tmp/a", line].map((text) => WRAPPERS[wrapper]?.(text) ?? "");
    const { config, patterns, records } = await propose(lines);
    expect(Object.values(config.patterns ?? {})).toEqual(["?", "?"]);
    const pattern = patterns[0]?.replace(/(server.*)\{_\}(.*)\{_\}/, "$1{i}$2{currentTerm[i]}") ?? "";
    const i: unknown = expect.stringMatching(/^n?1$/);
    expect(convert({ patterns: { [pattern]: "BecomeLeader" } }, records[1])).toEqual({
      event: { action: "BecomeLeader", args: { i }, state: atKey(i, { currentTerm: 2 }) },
      doubts: [],
    });
  });

  describe.each([
    "% vote of n1",
    "server % n1 vote",
    "vote of n1: %",
    "vote of n1 result=%",
    'vote of n1 result="%"',
    'vote of n1 result="% by n2"',
    "vote of n1 [%]",
    "[try 2 %] vote of n1",
    "vote of n1 Result::%",
    "vote.% of n1",
  ])("in %s", (template) => {
    test.each([
      ["granted", "rejected"],
      ["good", "stale"],
      ["", "not"],
    ])("keeps %j and %j apart", async (...words) => {
      const { config, records } = await propose(words.map((word) => `INFO ${template.replace("%", word)}`));
      const table = settingsIn(config).converters.fromLog?.patterns;
      expect(new Set(records.map((record) => table?.find(record)?.index))).toEqual(new Set([0, 1]));
    });
  });

  test("lists the names of actions first", async () => {
    const { patterns } = await propose(["cache full", "cache full", "leader lost", "paused", "not paused"]);
    expect(patterns).toEqual(["paused", "not paused", "leader lost", "cache full"]);
  });

  test.each([0, 1, 50])("is short, and skips none of %i further kinds", async (surplus) => {
    const lines = Array.from({ length: MAX_ROWS + surplus - 1 }, (_, index) => `cache ${wordFor(index)}`);
    const { draft, config, patterns, text } = await propose([...lines, ...lines, "leader lost"]);
    expect(text.split("\n").length).toBeLessThan(110);
    expect([patterns.length, patterns[0]]).toEqual([MAX_ROWS, "leader lost"]);
    expect(Object.keys(config)).toEqual(["patterns"]);
    expect(draft.rest).toHaveLength(surplus);
    expect(text.includes(`No row yet for ${2 * surplus} lines`)).toBe(surplus > 0);
    expect((await propose(lines, config)).draft.rows).toHaveLength(surplus);
  });

  test("has no row that also matches a kind without a row", async () => {
    const lines = Array.from({ length: MAX_ROWS + 1 }, (_, index) => `${wordFor(index)} paused`);
    const { config, draft } = await propose(["paused", ...lines]);
    const table = settingsIn(config).converters.fromLog?.patterns;
    expect(draft.rest.map(({ example }) => table?.find(example))).toEqual([undefined, undefined]);
  });

  test("neither matches nor skips a line without a word", async () => {
    const { config, patterns } = await propose(["paused", "n1 0"]);
    expect(patterns).toEqual(["paused"]);
    expect(renderRows((await propose(["n1 0"], config)).draft).join()).toContain(
      "maySkip for 1 line at a.log:1",
    );
  });

  test("has only the kinds that an existing config lacks", async () => {
    const existing = { patterns: { "server {i} became *": "BecomeLeader", "*": null }, maySkip: ["tick *"] };
    const { draft } = await propose([...STEPS, "tick 1"], existing);
    expect(renderRows(draft)).toEqual(['"paused": "?", // 1 line at a.log:2']);
  });

  test.each([
    ["paused by %", "ann", "bob"],
    ["paused: %", '"A"', '"B"'],
    ["paused with %", "pb.v1.Released", "pb.v1.Denied"],
    ["paused with %", "V1Released", "V1Denied"],
    ["paused with %", "0", "-1"],
    ["paused rc=%", "0", "1"],
    ["paused status=%", "200", "409"],
  ])("says where %j has %s and, more rarely, %s", async (template, ...words) => {
    const { text } = await propose([words[0], ...words].map((word) => template.replace("%", word)));
    expect(text).toContain('"?", // 3 lines with different words for {_}: compare a.log:3, a.log:1\n');
  });

  test("names a rare word before the many names next to it", async () => {
    const lines = Array.from(
      { length: 60 },
      (_, index) => `${"z".repeat(index + 2)} paused with pb.v1.Released`,
    );
    expect((await propose([...lines, "zz paused with pb.v1.Denied"])).text).toContain(
      "compare a.log:61, a.log:1,",
    );
  });

  test("does not ask to compare ids and numbers", async () => {
    const lines = ["n1 paused 9f3c1e7a for 3", "n2 paused 41be07da-abcd-4f3b for 40"];
    expect((await propose(lines)).text).toContain("2 lines, first at a.log:1");
  });

  test("shows the name of a kind of record, and the fields of all its records", async () => {
    const { text } = await propose([
      { event: "gossip_round", peer: 1 },
      { event: "gossip_round", ok: false },
    ]);
    expect(text).toContain('"gossip_round": "?", // 2 lines, first at a.log:1; fields: peer, ok');
  });

  test.each([
    ["text", STEPS],
    ["JSON", ['{"msg":"pause"}', '{"msg":"become leader"}']],
    ["JSON without messages", Array<string[]>(2).fill(['{"Step":"pause"}', '{"Step":"tick"}']).flat()],
    ["logfmt", ["level=info msg=pause", 'level=info msg="become leader"']],
  ])("has no secret of a line among steps in %s", async (_, steps) => {
    const lines = fc.array(fc.constantFrom(...SECRET_LINES), { minLength: 1, maxLength: 2 });
    const property = fc.property(lines, secrets, async (noise, secret) => {
      const { draft, text: config } = await propose([...steps, ...noise.map((lineWith) => lineWith(secret))]);
      const text = JSON.stringify([config, draft.rest.map((kind) => [kind.pattern, describeKind(kind)])]);
      expect(text).toContain("ause");
      for (const part of secret.match(/[a-z]{4,}/gi) ?? []) expect(text).not.toContain(part);
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
  });

  test("stops at a signal that arrives during its work", async () => {
    const lines = Array.from({ length: 50_000 }, (_, index) => `server n${index} became leader`);
    await expect(propose(lines, undefined, AbortSignal.timeout(0))).rejects.toMatchObject({
      problems: [{ code: "INC061" }],
    });
  });

  test("is valid for any text, has it only as data, and accounts for each line", async () => {
    const pieces = [
      "${a}",
      "__proto__",
      "paused",
      "server",
      "\u2028",
      "*/",
      "é",
      "10:00:00",
      "INFO",
      ...` *{}[]"'\\=:.1a`.split(""),
    ];
    const lines = fc.array(fc.string({ unit: fc.constantFrom(...pieces) }).map((text) => `note ${text}`));
    const property = fc.property(lines, async (noise) => {
      const { draft, config, records } = await propose(
        [...STEPS, "__proto__", "too long ".repeat(200), ...noise],
        {
          patterns: { unused: null },
        },
      );
      const table = settingsIn(config).converters.fromLog?.patterns;
      expect(records.filter((record) => !table?.find(record))).toHaveLength(countLines(draft.rest));
    });
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });
});

describe("a row whose names are those of the spec", () => {
  test.each([
    { level: "info", msg: "become_leader", I: "s1", now: 3 },
    { log: '{"event":"BecomeLeader","i":"s1","now":3}\n', stream: "stdout" },
    "time=2026-01-02T10:00:00Z level=info msg=become-leader i=s1 now=3",
    'level=info msg="become leader" i=s1 now=3',
    "i='s1' now=3 event='become leader'",
    "i=s1 event=BecomeLeader now=3",
    "2026-01-02 10:00:00 INFO Become leader i=s1 now=3",
  ])("is complete for %j", async (line) => {
    const { config, records } = await propose([line]);
    expect(convert(config, records[0])).toEqual({
      event: { action: "BecomeLeader", args: { i: "s1" }, state: { now: 3 } },
      doubts: [],
    });
  });

  const STEP = { msg: "become leader", i: "s1" };

  test.each<[string, readonly (string | object)[]]>([
    ["a similar name", [{ ...STEP, msg: "became leader" }]],
    ["a further word", ["become leader failed i=s1"]],
    ["a sign", ["-pause"]],
    ["a value without a key", ["pause 3"]],
    ["a parameter without a field", [{ msg: "become leader" }]],
    ["a field that some lines lack", [{ ...STEP, now: 1 }, STEP]],
    ["a field that the spec lacks", [STEP, { ...STEP, ok: false }]],
    ["a pair that the spec lacks", ["become leader i=s1 tenant=a1"]],
    ["a field whose name cannot be shown", [{ ...STEP, "x 1": 1 }]],
    ["two fields for one parameter", [{ ...STEP, I: "s2" }]],
    ["a repeated key", ["become leader i=s1 i=s2"]],
    ["one value of a function", [{ ...STEP, current_term: 2 }]],
    ["the size of a set", ["become leader i=s1 members=2"]],
    ["the level of a failure", [STEP, { ...STEP, level: "error" }]],
    ["two spellings", [STEP, { ...STEP, msg: "BecomeLeader" }]],
  ])("stays open with %s", async (_, lines) => {
    expect(new Set(Object.values((await propose(lines)).config.patterns ?? {}))).toEqual(new Set(["?"]));
  });

  test("reads the variables in an open row", async () => {
    const { patterns } = await propose([
      { msg: "added", members: ["s1"], role: "Leader" },
      "idle paused=true",
    ]);
    expect(patterns.toSorted()).toEqual(["added {members=members}", "idle paused={paused}"]);
  });
});

describe("records that a field tells apart", () => {
  const RECORDS = [
    { Action: "become_leader", I: "s1", now: 1 },
    { Action: "gossip", peer: "s2" },
  ];

  test.each([[{}], [{ msg: "step" }]])("get a fromLog with open rows, also with %j", async (fields) => {
    const { text, config } = await propose(RECORDS.map((record) => ({ ...record, ...fields })));
    expect(text).toContain("has the name of BecomeLeader(i)");
    expect(config.fromLog?.(RECORDS[0])).toEqual({ action: "?", args: { i: "s1" }, state: { now: 1 } });
    const { fromLog, maySkip } = evaluate(text.replace(/(?<="gossip", ).*\)(?=\])/, "null"));
    const isSkipped = (record: unknown) =>
      !fromLog?.(record) && typeof maySkip === "function" && maySkip(record);
    expect([...RECORDS, { Action: "constructor" }, "panic"].map(isSkipped)).toEqual([
      false,
      true,
      false,
      false,
    ]);
  });

  test("show no uncommon value of a field that may have anything", async () => {
    const { text, draft } = await propose([{ word: "pause" }, { word: "started" }, { word: "xyzzy" }]);
    expect(draft.rows.map(({ kind }) => kind.pattern)).toEqual(["pause", "started"]);
    expect(text).toContain("No row yet for 1 line");
  });

  test("do not turn a text log into a fromLog", async () => {
    expect((await propose([...STEPS, RECORDS[1] ?? ""])).draft.nameField).toBeUndefined();
  });
});
