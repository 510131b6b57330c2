import path from "node:path";
import { compileFunction } from "node:vm";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { parseLogfmt } from "../../../../traces/logs/logfmt.ts";
import { parseLogRecords } from "../../../../traces/logs/logRecords.ts";
import { atKey, withFields } from "../../../../traces/logs/partialValues.ts";
import { matchesKind, messageOf } from "../../../../traces/logs/recordKinds.ts";
import { createTestSession, SPEC_CACHE, toolchain, withTempDir } from "../../../check/fixtures/validate.ts";
import { loadSpec } from "../../../spec/load/loadSpec.ts";
import { orFail } from "../../session/command.ts";
import { renderConfig } from "./configText.ts";
import { describeMapping } from "./findings.ts";
import { mapLog, tiedMappings } from "./mapping.ts";
import { outlineSpec, type SpecOutline } from "./specOutline.ts";

// Runs the generated config files, and compares their events with those that a person would have written.

interface Config {
  readonly fromLog: (record: unknown) => unknown;
  readonly constants?: (records: readonly unknown[]) => unknown;
  readonly silent?: readonly string[];
  readonly maySkip?: readonly string[];
}

let outline: SpecOutline;

const recordsOf = (lines: readonly unknown[]) =>
  parseLogRecords(
    lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""),
  );

const propose = (lines: readonly unknown[]) => {
  const records = recordsOf(lines);
  const mapping = mapLog(records, outline);
  if (mapping === undefined) throw new Error("no proposal");
  const text = renderConfig(mapping, []);
  const imports = { atKey, withFields, parseLogfmt, defineConfig: (config: Config) => config };
  const body = text.replace(/^import .*/, "").replace(/^export default/m, "return");
  const config = (compileFunction(body, Object.keys(imports)) as (...args: unknown[]) => Config)(
    ...Object.values(imports),
  );
  const events = records.flatMap(({ value }) => config.fromLog(value)).filter((event) => event !== null);
  return {
    mapping,
    text,
    config,
    events,
    records: records.map(({ value }) => value),
    ...describeMapping(mapping),
  };
};

const at = (...pairs: readonly (readonly [unknown, unknown])[]) => ({ "#at": pairs });

const STEPS = [
  { msg: "became leader", node: "s1", term: 2 },
  { msg: "cache warmed up", files: 3 },
  { msg: "paused", paused: true },
];

const EVENTS = [
  { action: "BecomeLeader", args: { i: "s1" }, state: { currentTerm: at(["s1", 2]) } },
  { action: "Pause", state: { paused: true } },
];

const logfmt = (record: object): string =>
  Object.entries(record)
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
    .join(" ");

const asText = ({ msg, ...fields }: { readonly msg: string }, format: (fields: object) => string): string =>
  `2026-01-02 10:00:00,123 INFO [main] app.Server - ${msg} ${format(fields)}`;

const otlpValue = (value: unknown) =>
  typeof value === "number"
    ? { intValue: String(value) }
    : typeof value === "boolean"
      ? { boolValue: value }
      : { stringValue: value };

const WRAPPERS: Readonly<Record<string, (line: string) => unknown>> = {
  "a file": (line) => line,
  Docker: (line) => ({ log: `${line}\n`, stream: "stdout", time: "2026-01-02T10:00:00Z" }),
  containerd: (line) => `2026-01-02T10:00:00.1Z stdout F ${line}`,
  kubectl: (line) => `[pod/app-7d9/app] ${line}`,
  journald: (line) => ({ MESSAGE: line, PRIORITY: "6" }),
  "journald with colors": (line) => ({ MESSAGE: [...Buffer.from(`\u001b[32m${line}\u001b[0m`)] }),
  "Google Cloud": (line) => ({ textPayload: line, severity: "INFO" }),
};

const FORMATS: Readonly<Record<string, (record: (typeof STEPS)[number]) => string>> = {
  JSON: (record) => JSON.stringify(record),
  logfmt: (record) => `level=info ${logfmt(record)}`,
  "text with logfmt": (record) => asText(record, logfmt),
  "text with JSON": (record) => asText(record, JSON.stringify),
};

describe.skipIf(!toolchain.ok)("the proposed config", () => {
  beforeAll(async () => {
    const [specFile, cfgFile] = ["tla", "cfg"].map((extension) =>
      path.join(import.meta.dirname, "fixtures", `Cluster.${extension}`),
    );
    const spec = await withTempDir((directory) =>
      loadSpec({
        specFile: specFile ?? "",
        cfgFile: cfgFile ?? "",
        ...createTestSession(directory),
        ...SPEC_CACHE,
      }),
    );
    outline = orFail(outlineSpec(orFail(spec)));
  });

  test.each(
    Object.keys(WRAPPERS).flatMap((wrapper) => Object.keys(FORMATS).map((format) => [format, wrapper])),
  )("reads %s in %s", (format, wrapper) => {
    const lines = [...STEPS.map((step) => FORMATS[format]?.(step) ?? ""), "    at Object.run (app.js:1:2)"];
    const { events, config, records } = propose(lines.map((line) => WRAPPERS[wrapper]?.(line)));
    expect(events).toEqual(EVENTS);
    for (const record of [records[1], records[3]])
      expect(config.maySkip?.some((kind) => matchesKind(messageOf(record), kind))).toBe(true);
  });

  test("reads arrays and OTLP", () => {
    expect(propose([STEPS]).events).toEqual(EVENTS);
    const logRecords = STEPS.map(({ msg, ...fields }, index) => ({
      timeUnixNano: String(index),
      body: { stringValue: msg },
      attributes: Object.entries(fields).map(([key, value]) => ({ key, value: otlpValue(value) })),
    }));
    expect(propose([{ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }]).events).toEqual([
      { ...EVENTS[0], order: 0n, state: { currentTerm: at(["s1", 2]) } },
      { ...EVENTS[1], order: 2n },
    ]);
  });

  test("takes values out of messages", () => {
    const lines = [
      "server ann became leader in term 2",
      "server bob became leader in term 3",
      "disk 1 is slow",
    ];
    const events = [
      ["ann", 2],
      ["bob", 3],
    ].map(([i, term]) => ({ action: "BecomeLeader", args: { i }, state: { currentTerm: at([i, term]) } }));
    expect(propose(lines).events).toEqual(events);
    expect(propose(lines.map((msg) => ({ level: 30, msg }))).events).toEqual(events);
  });

  test("is a skeleton if no line of a text resembles an action", () => {
    const { text, events, unsure } = propose([
      "10:00:00 job 1 parked",
      "10:00:01 job 22 parked",
      "10:00:02 disk is slow",
    ]);
    expect(events).toEqual([]);
    expect(text.match(/(?<=^ {2}\/\/ )"[^"]*"(?=: \(fields\))/gm)).toEqual([
      '"job * parked"',
      '"disk is slow"',
    ]);
    expect(unsure.join()).toContain("fill in ACTIONS");
  });

  test.each<readonly [string, object, object]>([
    ["a nested value", { after: { is_paused: false } }, { paused: false }],
    ["a Boolean as a word", { paused: "yes" }, { paused: true }],
    ["another spelling of a model value", { role: "LEADER" }, { role: at(["s1", "Leader"]) }],
    ["null for the spec's none", { voted_for: null }, { votedFor: at(["s1", "Nil"]) }],
    ["an empty text for the spec's none", { voted_for: "" }, { votedFor: at(["s1", "Nil"]) }],
    ["null for an empty list", { log: null }, { log: [] }],
    ["a count", { logLen: 2, member_count: 1 }, { log: { "#size": 2 }, members: { "#size": 1 } }],
    ["a whole function", { currentTerm: { s1: 1, s2: 0 } }, { currentTerm: { s1: 1, s2: 0 } }],
    ["some keys of a function", { currentTerm: { s2: 0 } }, { currentTerm: at(["s2", 0]) }],
    [
      "rows with a key column",
      { nodes: [{ id: "s2", term: 1, voted_for: null }] },
      { currentTerm: at(["s2", 1]), votedFor: at(["s2", "Nil"]) },
    ],
    [
      "rows by their keys",
      { nodes: { s2: { term: 1, role: "Leader" } } },
      { currentTerm: at(["s2", 1]), role: at(["s2", "Leader"]) },
    ],
    ["rows of one variable", { current_terms: [{ server: "s2", value: 1 }] }, { currentTerm: at(["s2", 1]) }],
    ["a whole record", { config: { epoch: 1, minSize: 1 } }, { config: { epoch: 1, minSize: 1 } }],
    ["a record with other names", { config: { min_size: 1, hash: "x" } }, { config: at(["minSize", 1]) }],
    ["one field of a record", { config_epoch: 1 }, { config: at(["epoch", 1]) }],
    [
      "an array for a function from 0",
      { slots: [4, 5] },
      {
        slots: new Map([
          [0, 4],
          [1, 5],
        ]),
      },
    ],
    ["rows in a string", { nodes: '[{"id":"s2","term":1}]' }, { currentTerm: at(["s2", 1]) }],
    [
      "a count for each key",
      { outboxSize: { s1: 1, s2: 0 } },
      { outbox: at(["s1", { "#size": 1 }], ["s2", { "#size": 0 }]) },
    ],
    ["a count at one key", { outbox_len: 2 }, { outbox: at(["s1", { "#size": 2 }]) }],
    [
      "fields of a record at one key",
      { blocks: 1, inodes: 2 },
      { disk: at(["s1", at(["blocks", 1], ["inodes", 2])]) },
    ],
    ["a number in an id", { log: ["v1", "v22"] }, { log: [1, 22] }],
    ["JSON in a string", { members: '["s1"]' }, { members: ["s1"] }],
    ["a list in a string", { members: "[s1 s2]", log: "1,2" }, { members: ["s1", "s2"], log: [1, 2] }],
  ])("maps %s", (_, fields, state) => {
    const { events } = propose([{ event: "become_leader", node: "s1", ...fields }]);
    expect(events).toEqual([{ action: "BecomeLeader", args: { i: "s1" }, state }]);
  });

  test("does not check a field that a record lacks", () => {
    const full = {
      node: "s1",
      config_epoch: 1,
      logLen: 0,
      members: '["s1"]',
      nodes: [{ id: "s2", term: 1 }],
      role: "leader",
      slots: [0, 0],
    };
    const { events } = propose([{ event: "become_leader", ...full }, { event: "pause" }]);
    expect(events[1]).toEqual({ action: "Pause", state: {} });
  });

  test("maps the state before a step, and the fields of a message", () => {
    const { events } = propose([
      { event: "handle_vote", prev: { paused: false }, msg: { term: 1, from: "s1", to: "s2" } },
    ]);
    const m = at(["mterm", 1], ["msource", "s1"], ["mdest", "s2"]);
    expect(events).toEqual([{ action: "HandleVote", args: { m }, before: { paused: false } }]);
  });

  test("keeps a field with a wrong value or type, and names each field that it leaves out", () => {
    const step = {
      time: 1780000000000,
      event: "become_leader",
      node: "s1",
      role: "Leader",
      paused: true,
      rack: { row: 1 },
    };
    const { events, leftOut } = propose([
      step,
      { ...step, rack: { row: 2 } },
      { ...step, role: "Zombie", paused: 7 },
    ]);
    expect(events[2]).toMatchObject({ state: { role: at(["s1", "Zombie"]), paused: 7 } });
    expect(leftOut.map(({ field }) => field)).toEqual(["time", "rack.row"]);
    const nested = propose([
      { event: "pause", config: { epoch: 1, hash: "x" }, nodes: [{ id: "s1", term: 1, load: 3 }] },
    ]);
    expect(nested.leftOut.map(({ field }) => field)).toEqual(["config.hash", "nodes.load"]);
  });

  test("names a field that it cannot check because its variable already has another key", () => {
    const { events, leftOut } = propose([
      { event: "become_leader", node: "s1", blocks: 1 },
      { event: "pause", server: "s2", inodes: 2 },
    ]);
    expect(events).toMatchObject([{ state: { disk: at(["s1", at(["blocks", 1])]) } }, { state: {} }]);
    expect(leftOut.map(({ field }) => field)).toContain("inodes");
  });

  test("makes only a clock silent, and marks the actions that it has not seen", () => {
    const { config, text } = propose([
      { event: "pause", now: 30 },
      { event: "become_leader", node: "s1" },
    ]);
    expect(config.silent).toEqual(["Tick"]);
    expect(config.fromLog({ event: "request_vote", node: "s2" })).toMatchObject({
      action: "RequestVote",
      args: { i: "s2" },
    });
    expect(text).toMatch(/request_vote: .* \/\/ unsure/);
    expect(propose([{ event: "pause" }, { event: "tick" }]).config.silent).toBeUndefined();
  });

  test("takes ids from the log only if the cfg lacks one", () => {
    const constantsOf = (node: string, vote: string | null) => {
      const { config, records } = propose([
        { event: "become_leader", node, votedFor: vote },
        { event: "gc", node: "x" },
      ]);
      return config.constants?.(records);
    };
    expect(constantsOf("s1", null)).toBeUndefined();
    expect(constantsOf("ann", "bob")).toEqual({ Server: new Set(["ann", "bob"]) });
    expect(constantsOf("s1", "s3")).toEqual({ Server: new Set(["s1", "s2", "s3"]) });
    expect(constantsOf("ann", null)).toEqual({ Server: new Set(["ann"]) });
  });

  test("finds the key of runs, but never one that separates the nodes", () => {
    const runsOf = (fields: (node: string, index: number) => object) => {
      const { mapping } = propose(
        ["s1", "s1", "s2", "s2"].map((node, index) => ({
          event: "become_leader",
          node,
          ...fields(node, index),
        })),
      );
      return [mapping, ...tiedMappings(mapping).map(([, other]) => other)].map(({ runKey }) =>
        runKey?.path.join(),
      );
    };
    expect(runsOf((_, index) => ({ shard_id: index % 2 }))).toEqual(["shard_id", undefined]);
    expect(runsOf((_, index) => ({ color: index % 2 ? "red" : "blue" }))).toEqual([undefined, "color"]);
    expect(
      runsOf((node) => ({ session_id: `of ${node}`, address: `at ${node}`, hostname: `on ${node}` })),
    ).toEqual([undefined]);
    expect(runsOf((_, index) => ({ request_id: `r${index}` }))).toEqual([undefined]);
  });

  test("lets a record with an unknown name be any action that no other record names", () => {
    const named = ["request_vote", "handle_vote", "become_leader"].map((event) => ({ event, paused: false }));
    const { events, unsure } = propose([
      ...named,
      { event: "frobnicate", paused: true },
      { event: "stats", paused: true },
    ]);
    expect(events.slice(3)).toEqual([{ action: "Write | Pause", state: { paused: true } }]);
    expect(unsure.filter((doubt) => /frobnicate|stats/.test(doubt))).toHaveLength(2);
  });

  test("uses the parameters as evidence if the names say little", () => {
    const lines = ["ann", "bob", "ann"].flatMap((tenant, index) => [
      { message: "voter asked", tenant, peer: index === 1 ? "ann" : "bob" },
      { message: "wal flushed", tenant },
    ]);
    const { events, text, config, records } = propose(lines);
    expect(events[0]).toEqual({ action: "RequestVote", args: { i: "ann", j: "bob" } });
    expect(text).toContain('// "wal flushed": (fields) => ({ action: "?", args: { i: fields.tenant } }),');
    expect([events.length, config.constants?.(records)]).toEqual([3, { Server: new Set(["ann", "bob"]) }]);
  });

  test("takes the node from the thread of a line", () => {
    const { events } = propose(["s1", "s2"].map((node) => `10:00:00 INFO  [${node}] became leader`));
    expect(events).toEqual(["s1", "s2"].map((i) => ({ action: "BecomeLeader", args: { i } })));
  });

  test("gives no event if no name fits, and marks a bare number that it takes for a size", () => {
    const { events, unsure, text } = propose([{ msg: "doors open", members: 3 }, { msg: "lit up" }]);
    expect(events).toEqual([]);
    expect(unsure.join()).toContain("fill in ACTIONS");
    expect(text).toMatch(/members: size\(fields.members\), \/\/ unsure/);
  });

  test("has the names and values of a log only as data", () => {
    const pieces = [
      '"',
      "'",
      "`",
      "\\",
      "\n",
      "\r",
      "\u2028",
      "${",
      "*/",
      "//",
      "/",
      "]",
      ")",
      "}",
      "(?<",
      "throw 1;",
      "__proto__",
      " ",
      "a",
    ];
    const hostile = fc
      .array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 6 })
      .map((parts) => parts.join(""));
    fc.assert(
      fc.property(hostile, hostile, (first, second) => {
        const step = {
          [first]: `become leader ${second}`,
          [`state${second}`]: { paused: true },
          node: second,
          role: first,
        };
        const { events, text } = propose([
          step,
          step,
          { [first]: second },
          `10:00:00 ${first.replaceAll(/[\r\n]/g, "")} x`,
        ]);
        expect(events.length).toBeGreaterThanOrEqual(2);
        expect(text).not.toMatch(/[\r\u2028]/);
        const lines = [1, 2].map(
          (term) => `paused ${`${first} z ${second}`.replaceAll(/[\r\n]/g, "")} ${term}`,
        );
        expect(propose([...lines, "paused 3"]).events[0]).toMatchObject({ action: "Pause" });
      }),
      { numRuns: 60 },
    );
  });
});
