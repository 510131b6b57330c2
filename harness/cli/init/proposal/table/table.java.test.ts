import path from "node:path";
import { compileFunction } from "node:vm";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { SECRET_LINES, secrets } from "../../../../../traces/logs/fixtures/secretLines.ts";
import { parseLogRecords } from "../../../../../traces/logs/logRecords.ts";
import { atKey } from "../../../../../traces/logs/partialValues.ts";
import { createTestSession, SPEC_CACHE, withTempDir } from "../../../../check/fixtures/validate.ts";
import { applyDeclarations } from "../../../../check/input/applyDeclarations.ts";
import { loadSpec, type LoadedSpec } from "../../../../spec/load/loadSpec.ts";
import { declarationsIn } from "../../../config/fixtures/declarations.ts";
import { orFail } from "../../../session/command.ts";
import { toDraft } from "../draft.ts";
import { createPause } from "../pause.ts";
import { outlineSpec, type SpecOutline } from "../specOutline.ts";
import { findUnlogged } from "../steps.ts";
import { MAX_ROWS } from "./rows.ts";

let spec: LoadedSpec;
let outline: SpecOutline;

/** Proposes a table for a spec that has only the actions BecomeLeader(i) and Pause. */
const propose = async (lines: readonly string[], existing?: object, signal?: AbortSignal) => {
  const records = parseLogRecords(lines.map((line) => `${line}\n`).join(""));
  const draft = await toDraft(
    { log: "", samples: [{ file: "a.log", records, isWhole: true }] },
    outline,
    createPause(signal),
    existing && declarationsIn(existing),
  );
  const text = draft?.render([]) ?? "";
  const config = (compileFunction(text.replace(/^export default/, "return")) as () => { patterns: object })();
  return {
    draft,
    text,
    config,
    patterns: Object.keys(config.patterns),
    records: records.map(({ value }) => value),
  };
};

const STEPS = ["server n1 became leader at term 2", "paused"];

const NOUNS = "cart host job key line card page pool port row task zone".split(" ");

/** Returns a different common word for each number below 144. */
const wordFor = (number: number): string => {
  return [number % 12, Math.floor(number / 12)].map((index) => NOUNS[index]).join("_");
};

describe("the proposed table", () => {
  beforeAll(async () => {
    const file = path.join(import.meta.dirname, "..", "fixtures", "Cluster");
    const files = { specFile: `${file}.tla`, cfgFile: `${file}.cfg`, ...SPEC_CACHE };
    spec = orFail(await withTempDir((directory) => loadSpec({ ...files, ...createTestSession(directory) })));
    const whole = orFail(outlineSpec(spec));
    outline = {
      ...whole,
      actions: whole.actions.filter(({ name }) => /^(?:BecomeLeader|Pause)$/.test(name)),
    };
  });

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
    expect(Object.values(config.patterns)).toEqual(["?", "?"]);
    const pattern = patterns[0]?.replace(/(server.*)\{_\}(.*)\{_\}/, "$1{i}$2{currentTerm[i]}") ?? "";
    const completed = declarationsIn({ patterns: { [pattern]: "BecomeLeader" } });
    const { fromLog } =
      orFail(applyDeclarations(spec, completed, { silentOnCommandLine: false })).declarations ?? {};
    const i: unknown = expect.stringMatching(/^n?1$/);
    expect(fromLog?.convert(records[1], { file: "", line: 1, earlier: [], isLast: false })).toEqual({
      action: "BecomeLeader",
      args: { i },
      state: atKey(i, { currentTerm: 2 }),
    });
    expect(fromLog?.patterns?.findDoubts(records[1])).toEqual([]);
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
      const table = declarationsIn(config).fromLog?.patterns;
      expect(new Set(records.map((record) => table?.find(record)?.index))).toEqual(new Set([0, 1]));
    });
  });

  test("misses each caller of a shared operator on its own", () => {
    const actions = ["Start", "Stop", "Move"].map((name) => ({
      name,
      leaves: ["Move"],
      parameters: new Map(),
      writes: new Map(),
    }));
    expect(findUnlogged(actions.slice(0, 1), { ...outline, actions }).missing).toEqual([actions[1]]);
    expect(findUnlogged(actions.slice(2), { ...outline, actions }).missing).toEqual([]);
  });

  test("lists the names of actions first, and a denial before the row that also matches it", async () => {
    const { patterns } = await propose(["cache full", "cache full", "leader lost", "paused", "not paused"]);
    expect(patterns).toEqual(["not paused", "paused", "leader lost", "cache full"]);
  });

  test.each([
    [7, [], 7],
    [8, [], 1],
    [8, ["never"], 9],
  ])("for %i names and %j in one place, has %i rows", async (length, others, count) => {
    const words = [...NOUNS.slice(0, length), ...others];
    expect((await propose(words.map((word) => `user ${word} opened /a/b`))).patterns).toHaveLength(count);
  });

  test.each([0, 1, 50])("is short, and skips none of %i further kinds", async (surplus) => {
    const lines = Array.from({ length: MAX_ROWS + surplus - 1 }, (_, index) => `cache ${wordFor(index)}`);
    const { draft, config, patterns, text } = await propose([...lines, ...lines, "leader lost"]);
    expect(text.split("\n").length).toBeLessThan(110);
    expect([patterns.length, patterns[0]]).toEqual([MAX_ROWS, "leader lost"]);
    expect(Object.keys(config)).toEqual(["patterns", "maySkip"]);
    expect(config).toMatchObject({ maySkip: [] });
    expect(draft?.findings.leftOut).toHaveLength(surplus);
    expect(text.includes(`No row yet for ${2 * surplus} lines`)).toBe(surplus > 0);
    expect((await propose(lines, config)).draft?.additions).toHaveLength(surplus);
  });

  test("has no row that also matches a kind without a row", async () => {
    const lines = Array.from({ length: MAX_ROWS + 1 }, (_, index) => `${wordFor(index)} paused`);
    expect((await propose(["paused", ...lines])).patterns).not.toContain("paused");
  });

  test("neither matches nor skips a line without a word", async () => {
    const { config, patterns } = await propose(["paused", "n1 0"]);
    expect(patterns).toEqual(["paused"]);
    expect((await propose(["n1 0"], config)).draft?.additions?.join()).toContain(
      "maySkip for 1 line at a.log:1",
    );
  });

  test.each([
    [MAX_ROWS, "JSON"],
    [MAX_ROWS + 1, "text"],
  ])("reads records with %i unrelated messages as %s", async (length, format) => {
    const noise = Array.from({ length }, (_, index) => ({ msg: `cache ${wordFor(index)}` }));
    const lines = [{ msg: "pause" }, { msg: "become leader" }, ...noise].map(
      (line) => `${JSON.stringify(line)}\n`,
    );
    const samples = [{ file: "", records: parseLogRecords(lines.join("")), isWhole: true }];
    expect((await toDraft({ log: "", samples }, outline, createPause()))?.format).toBe(format);
  });

  test("has only the kinds that an existing config lacks", async () => {
    const existing = { patterns: { "{i} became": "BecomeLeader", "*": null }, maySkip: ["tick *"] };
    const { draft } = await propose([...STEPS, "tick 1"], existing);
    expect(draft?.additions).toEqual(['"paused": "?", // 1 line at a.log:2']);
  });

  test("says where the lines of a row differ in a word that it hides", async () => {
    expect((await propose(["paused by ann", "paused by ann", "paused by bob"])).text).toContain(
      '"paused by {_}": "?", // 3 lines with different words for {_}: compare a.log:3, a.log:1',
    );
  });

  test.each([
    ["text", STEPS],
    ["JSON", ['{"msg":"pause"}', '{"msg":"become leader"}']],
    ["logfmt", ["level=info msg=pause", 'level=info msg="become leader"']],
  ])("has no secret of a line among steps in %s", async (_, steps) => {
    const lines = fc.array(fc.constantFrom(...SECRET_LINES), { minLength: 1, maxLength: 2 });
    const property = fc.asyncProperty(lines, secrets, async (noise, secret) => {
      const records = parseLogRecords(
        `${[...steps, ...noise.map((lineWith) => lineWith(secret))].join("\n")}\n`,
      );
      const samples = [{ file: "a.log", records, isWhole: true }];
      const draft = await toDraft({ log: "", samples }, outline, createPause());
      const text = JSON.stringify([draft?.render([]), draft?.findings]);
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
    const property = fc.asyncProperty(lines, async (noise) => {
      const { draft, config, records } = await propose(
        [...STEPS, "__proto__", "too long ".repeat(200), ...noise],
        {
          patterns: { unused: null },
        },
      );
      const table = declarationsIn(config).fromLog?.patterns;
      const counts = draft?.findings.leftOut.map(({ reason }) => Number(/\d+/.exec(reason))) ?? [];
      expect(records.filter((record) => !table?.find(record))).toHaveLength(
        counts.reduce((sum, count) => sum + count, 0),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });
});
