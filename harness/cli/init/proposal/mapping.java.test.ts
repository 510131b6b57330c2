import path from "node:path";
import { compileFunction } from "node:vm";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { parseLogfmt } from "../../../../traces/logs/logfmt.ts";
import { parseLogRecords } from "../../../../traces/logs/logRecords.ts";
import { atKey, withFields } from "../../../../traces/logs/partialValues.ts";
import { matchesKind, messageOf } from "../../../../traces/logs/recordKinds.ts";
import { callUserFunction } from "../../../../traces/logs/converters/callUserFunction.ts";
import { createTestSession, SPEC_CACHE, withTempDir } from "../../../check/fixtures/validate.ts";
import { loadSpec, type LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { orFail } from "../../session/command.ts";
import { renderConfig } from "./configText.ts";
import { describeMapping } from "./findings.ts";
import { mapLog } from "./mapping.ts";
import { createPause } from "./pause.ts";
import { outlineSpec, type SpecOutline } from "./specOutline.ts";

// Runs the generated config files, and compares their events with those that a person would have written.

interface Config {
  readonly fromLog: (record: unknown) => unknown;
  readonly constants?: unknown;
  readonly silent?: readonly string[];
  readonly maySkip?: readonly string[];
}

let loaded: LoadedSpec;
let withClock: SpecOutline;
let outline: SpecOutline;

const recordsOf = (lines: readonly unknown[]) =>
  parseLogRecords(
    lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""),
  );

const propose = async (lines: readonly unknown[], spec = outline) => {
  const records = recordsOf(lines);
  const mapping = await mapLog(records, spec, createPause());
  if (mapping === undefined) throw new Error("no proposal");
  const text = renderConfig(mapping, []);
  const imports = { atKey, withFields, parseLogfmt, defineConfig: (config: Config) => config };
  const body = text.replace(/^import .*/, "").replace(/^export default/m, "return");
  const config = (compileFunction(body, Object.keys(imports)) as (...args: unknown[]) => Config)(
    ...Object.values(imports),
  );
  return {
    text,
    config,
    get events() {
      return records.flatMap(({ value }) => config.fromLog(value)).filter((event) => event !== null);
    },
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
};

describe("the proposed config", () => {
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
    loaded = orFail(spec);
    withClock = orFail(outlineSpec(loaded));
    outline = { ...withClock, actions: withClock.actions.filter(({ name }) => name !== "Tick") };
  });

  test.each(
    Object.keys(WRAPPERS).flatMap((wrapper) => Object.keys(FORMATS).map((format) => [format, wrapper])),
  )("reads %s in %s", async (format, wrapper) => {
    const lines = [...STEPS.map((step) => FORMATS[format]?.(step) ?? ""), "    at Object.run (app.js:1:2)"];
    const { events, config, records } = await propose(lines.map((line) => WRAPPERS[wrapper]?.(line)));
    expect(events).toEqual(EVENTS);
    for (const record of [records[1], records[3]])
      expect(config.maySkip?.some((kind) => matchesKind(messageOf(record), kind))).toBe(true);
  });

  test("reads arrays and OTLP", async () => {
    expect((await propose([STEPS])).events).toEqual(EVENTS);
    const logRecords = STEPS.map(({ msg, ...fields }, index) => ({
      timeUnixNano: String(index),
      body: { stringValue: msg },
      attributes: Object.entries(fields).map(([key, value]) => ({ key, value: otlpValue(value) })),
    }));
    expect((await propose([{ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }])).events).toEqual([
      { ...EVENTS[0], order: 0n, state: { currentTerm: at(["s1", 2]) } },
      { ...EVENTS[1], order: 2n },
    ]);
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
    ["a list of Python", { members: "['a b', 'c, d']" }, { members: ["a b", "c, d"] }],
    ["a list of Java", { members: "[New York, Rome]" }, { members: ["New York", "Rome"] }],
    ["a tuple", { log: "(1, 2)" }, { log: [1, 2] }],
    ["Some with a string", { votedFor: 'Some("a b")' }, { votedFor: at(["s1", "a b"]) }],
    ["Some with other types", { now: "Some(3)", log: "Some([1, 2])" }, { now: 3, log: [1, 2] }],
    ["None", { votedFor: "None" }, { votedFor: at(["s1", "Nil"]) }],
    ["JSON in a string", { members: '["s1"]' }, { members: ["s1"] }],
    ["a list in a string", { members: "[s1 s2]", log: "1,2" }, { members: ["s1", "s2"], log: [1, 2] }],
  ])("maps %s", async (_, fields, state) => {
    const { events } = await propose([{ event: "become_leader", node: "s1", ...fields }]);
    expect(events).toEqual([{ action: "BecomeLeader", args: { i: "s1" }, state }]);
  });

  test("does not check a field that a record lacks", async () => {
    const full = {
      node: "s1",
      config_epoch: 1,
      logLen: 0,
      members: '["s1"]',
      nodes: [{ id: "s2", term: 1 }],
      role: "leader",
      slots: [0, 0],
    };
    const { events } = await propose([{ event: "become_leader", ...full }, { event: "pause" }]);
    expect(events[1]).toEqual({ action: "Pause", state: {} });
  });

  test("maps the state before a step, and the fields of a message", async () => {
    const { events } = await propose([
      { event: "handle_vote", prev: { paused: false }, msg: { term: 1, from: "s1", to: "s2" } },
    ]);
    const m = at(["mterm", 1], ["msource", "s1"], ["mdest", "s2"]);
    expect(events).toEqual([{ action: "HandleVote", args: { m }, before: { paused: false } }]);
  });

  test("maps the fields of a message that are next to the other fields", async () => {
    const m = at(["mterm", 1], ["mdest", "s2"]);
    expect((await propose([{ event: "handle_vote", mterm: "1", mdest: "s2" }])).events).toEqual([
      { action: "HandleVote", args: { m } },
    ]);
  });

  describe("with a record whose field holds an argument", () => {
    const withLeaderIn = (part: string): SpecOutline => {
      const [config, server] = [outline.variables.get("config"), outline.variables.get("role")?.key];
      if (config === undefined || server === undefined) throw new Error("the fixture has changed");
      return {
        ...outline,
        variables: new Map([["config", { ...config, fields: new Map([[part, server]]) }]]),
      };
    };

    test("takes a field that is named after the argument's set as that argument", async () => {
      const { events } = await propose([{ msg: "became leader", server: "s1" }], withLeaderIn("server"));
      expect(events).toEqual([{ action: "BecomeLeader", args: { i: "s1" } }]);
    });

    test("takes a field that also names the variable as state", async () => {
      const lines = [{ msg: "became leader", node: "s1", config: { server: "s2" } }];
      const { events } = await propose(lines, withLeaderIn("server"));
      expect(events).toMatchObject([{ args: { i: "s1" }, state: { config: {} } }]);
    });

    test("asks if only the values support the argument", async () => {
      const { open } = await propose([{ msg: "became leader", winner: "s1" }], withLeaderIn("winner"));
      expect(open.join()).toContain("winner");
    });
  });

  test("maps records that name no action", async () => {
    expect((await propose([{ paused: true }, { files: 3 }])).events).toEqual([{ state: { paused: true } }]);
  });

  test("keeps a field with a wrong value or type, and names each field that it leaves out", async () => {
    const step = {
      time: 1780000000000,
      event: "become_leader",
      node: "s1",
      role: "Leader",
      paused: true,
      rack: { row: 1 },
    };
    const { events, leftOut } = await propose([step, { ...step, rack: { row: 2 } }, { ...step, paused: 7 }]);
    expect(events[2]).toMatchObject({ state: { paused: 7 } });
    expect(leftOut.map(({ field }) => field)).toEqual(["time", "rack.row"]);
    const nested = await propose([
      { event: "pause", config: { epoch: 1, hash: "x" }, nodes: [{ id: "s1", term: 1, load: 3 }] },
    ]);
    expect(nested.leftOut.map(({ field }) => field)).toEqual(["config.hash", "nodes.load"]);
  });

  test("names a field that it cannot check because its variable already has another key", async () => {
    const { events, leftOut } = await propose([
      { event: "become_leader", node: "s1", blocks: 1 },
      { event: "pause", server: "s2", inodes: 2 },
    ]);
    expect(events).toMatchObject([{ state: { disk: at(["s1", at(["blocks", 1])]) } }, { state: {} }]);
    expect(leftOut.map(({ field }) => field)).toContain("inodes");
  });

  test("makes only a clock silent, and marks the actions that it has not seen", async () => {
    const { config, text } = await propose(
      [
        { event: "pause", now: 30 },
        { event: "become_leader", node: "s1" },
      ],
      withClock,
    );
    expect(text).not.toContain("open(");
    expect((await propose([{ event: "pause" }], withClock)).open).toEqual([
      "May Tick happen without a record?",
    ]);
    expect(config.silent).toEqual(["Tick"]);
    expect(text).not.toContain("request_vote");
    expect(text).toMatch(/unsure: .* no record for .*RequestVote/);
    expect(config.maySkip).toEqual([]);
    expect((await propose([{ event: "pause" }, { event: "tick" }], withClock)).config.silent).toBeUndefined();
  });

  test("takes ids from the log only if the cfg lacks one", async () => {
    const constantsOf = async (node: string, votedFor: string | null) =>
      (await propose([{ event: "become_leader", node, votedFor }])).config.constants;
    expect(await constantsOf("s1", null)).toBeUndefined();
    expect(await constantsOf("ann", null)).toEqual({ Server: "ids" });
    expect(await constantsOf("s1", "s3")).toEqual({ Server: "ids" });
  });

  const LEADER = { event: "became leader", node: "s1" };
  const alternating = (field: string) => ["a", "b", "a", "b"].map((value) => ({ ...LEADER, [field]: value }));

  test.each(["run", "run_id", "testCase", "scenario"])("splits a log into runs by %s", async (field) => {
    expect((await propose(alternating(field))).events[1]).toMatchObject({ run: "b" });
  });

  test("asks whether a field that is named like the spec names runs", async () => {
    const { open } = await propose(alternating("election_id"), { ...outline, name: "Election" });
    expect(open.join()).toContain("election_id an independent run");
  });

  test.each([
    ["{s1, s2}", "{{s1}, {s1, s2}}", true],
    ["{s1, s2}", "s2", true],
    ['{"a", "b"}', '{"b"}', true],
    ["{s1, s2}", "{s11}", false],
    ["{1, 2}", "2", false],
  ])("asks about the ids of %s next to the constant %s: %s", async (Server, Other, isAsked) => {
    const constants = Object.entries({ Server, Other }).map(
      ([name, text]) => ({ name, text, kind: "value", module: null, line: 1 }) as const,
    );
    const { fixedSets } = orFail(outlineSpec({ ...loaded, cfg: { ...loaded.cfg, constants } }));
    const { config, open } = await propose([{ ...LEADER, node: "ann" }], { ...outline, fixedSets });
    expect([config.constants, open.length]).toEqual(isAsked ? [undefined, 1] : [{ Server: "ids" }, 0]);
  });

  test.each([8, 9])("asks about 8 of %i unknown names, and refuses the others", async (length) => {
    const lines = Array.from({ length }, (_, index) => ({ what: `x${index}`, paused: true }));
    const { open, config } = await propose([{ what: "pause", paused: true }, ...lines]);
    expect(open).toHaveLength(8);
    for (const line of lines) expect(() => config.fromLog(line)).toThrow(line.what);
  });

  test.each([
    ["role", "LEADER", "FOLLOWER"],
    ["paused", "yes", "no"],
  ])("refuses a spelling of %s that the sample lacks", async (field, seen, unseen) => {
    const { config } = await propose([{ ...LEADER, [field]: seen }]);
    expect(() => config.fromLog({ ...LEADER, [field]: unseen })).toThrow(`value for "${unseen}"`);
  });

  test.each(["pod", "pod_name", "host", "region", "zone", "thread"])(
    "keeps one run despite %s",
    async (field) => {
      const { events, text } = await propose(alternating(field));
      expect(events[1]).not.toHaveProperty("run");
      expect(text).toContain(`add run: fields.${field}`);
    },
  );

  test.each<readonly [string, readonly object[], string]>([
    ["a possible key of runs", alternating("tenant"), "tenant an independent run"],
    ["a field that only has the word run", alternating("run_mode"), "run_mode an independent run"],
    ["an unknown kind with state", [LEADER, { event: "froze", paused: true }], '"froze" a step'],
    ["an unknown kind without fields", [LEADER, { event: "froze" }], '"froze" a step of Pause'],
    [
      "only unknown kinds",
      [
        { event: "froze", paused: true },
        { event: "thawed", paused: false },
      ],
      '"froze" a step',
    ],
    ["two kinds for one action", [LEADER, { ...LEADER, event: "becoming leader" }], "several kinds"],
    ["two actions for one kind", [{ event: "write paused", paused: true }], "several actions"],
    ["an attempt alone", [{ ...LEADER, event: "trying to become leader" }], "announce or deny"],
    ["a value in the name", [{ ...LEADER, event: "became leader in term 2" }], "other words"],
    ["the initial of a parameter", [{ event: "write", value: 2 }], "v the field value"],
    ["a prefix", [{ ...LEADER, event: "pre-become leader" }], "other words"],
    ["a synonym of an action", [{ event: "set", v: 1 }], "only similar"],
    ["a synonym of a variable", [{ ...LEADER, clock: 2 }], "field clock"],
    ["the only field that fits", [{ event: LEADER.event, id: "ann" }], "i the field id"],
    ["a failure in a Boolean", [LEADER, { ...LEADER, ok: false }], "ok may deny"],
    ["a failure in a word", [LEADER, { ...LEADER, result: "denied" }], "result may deny"],
    ["an error", [LEADER, { ...LEADER, err: "no quorum" }], "err may deny"],
    [
      "the order of arguments",
      [{ event: "request_vote", node: "s1", peer: "s2" }],
      "i the field node or peer",
    ],
    ["a host that may be the server", [{ event: LEADER.event, host: "a" }], "i the field host"],
    ["a number of unknown meaning", [{ event: "write", bytes: 512 }], "v the field bytes"],
    ["a number in an id", [{ ...LEADER, log: ["v1", "v22"] }], "field log"],
    ["a number in the id of an argument", [{ event: "write", v: "item-2" }], "v the field v"],
    ["a number in an id under a synonym", [{ ...LEADER, clock: "t2" }], "field clock"],
    ["a number in an id in a message", [{ event: "handle_vote", mterm: "t2" }], "m the field mterm"],
    ["a list with too many arguments", [{ event: "write", args: [1, 2] }], "v the field args"],
    ["a record without its argument", [LEADER, { event: LEADER.event }], "without the argument node"],
    ["a key", [{ event: "request_vote", i: "s1", j: "s2", role: "Leader" }], "key of role"],
    ["a variable with a similar name", [{ ...LEADER, last_term: 1 }], "field last_term"],
    ["a value that the spec lacks", [{ ...LEADER, role: "primary" }], "field role"],
    ["a number that may be a size or an element", [{ ...LEADER, log: 2 }], "the size of log"],
  ])("leaves open: %s", async (_, lines, question) => {
    const proposal = await propose(lines);
    expect(proposal.open.join()).toContain(question);
    expect(proposal.unsure).toEqual(expect.arrayContaining([...proposal.open]));
    expect(() => proposal.events).toThrow(question);
  });

  test.each(["trying to", "failed to", "did not", "can't", "about to"])(
    'asks about "%s" even if another kind reports the step',
    async (words) => {
      const attempt = { ...LEADER, event: `${words} become leader` };
      const spec = { ...outline, actions: outline.actions.filter(({ name }) => name === "BecomeLeader") };
      for (const format of [JSON.stringify, logfmt])
        expect((await propose([format(attempt), format(LEADER)], spec)).open.join()).toContain(words);
    },
  );

  test.each<readonly [string, (id: string) => unknown]>([
    ["a list", (id) => ({ event: "become_leader", args: [id] })],
    ["a list in logfmt", (id) => `event=become_leader params=[${id}]`],
    ["the field that varies", (id) => ({ event: "become_leader", i: "I", attr: { serverId: id } })],
    [
      "the one of two names that varies",
      (id) => ({ event: "become_leader", server: "nginx", server_id: id }),
    ],
    [
      "a field other than the severity",
      (id) => ({ event: "become_leader", i: id === "ann" ? "I" : "W", server: id }),
    ],
    ["single quotes", (id) => `server='${id}' event='became leader'`],
    ["an Option", (id) => `event=become_leader server=Some("${id}")`],
    ["a span in logfmt", (id) => `request{server="${id}"}: event=become_leader`],
    [
      "a span",
      (id) => ({ fields: { message: "became leader" }, span: { server: id }, spans: [{ server: id }] }),
    ],
    ["an outer span", (id) => ({ message: "became leader", spans: [{ server: `"${id}"` }, { name: "db" }] })],
  ])("takes an argument from %s", async (_, line) => {
    const ids = ["ann", "bob", "ann"];
    expect((await propose(ids.map(line))).events).toEqual(
      ids.map((i) => ({ action: "BecomeLeader", args: { i } })),
    );
  });

  test("asks whether the name of a step is also the value of a variable", async () => {
    const shape = outline.variables.get("role")?.item;
    const variables = new Map(shape && [["phase", { ...shape, atoms: ["idle", "paused", "denied"] }]]);
    expect((await propose([{ outcome: "paused" }], { ...outline, variables })).open.join()).toContain(
      "outcome give phase",
    );
  });

  test("takes several arguments, and a key, from a list", async () => {
    expect((await propose([{ event: "request_vote", args: ["s2", "s1"], term: 1 }])).events).toEqual([
      { action: "RequestVote", args: { i: "s2", j: "s1" }, state: { currentTerm: at(["s2", 1]) } },
    ]);
  });

  test("takes an argument that a step without parameters logs too", async () => {
    const { events } = await propose(["write", "pause"].map((event) => ({ event, v: 2 })));
    expect(events).toEqual([{ action: "Write", args: { v: 2 } }, { action: "Pause" }]);
  });

  test.each(["2026-03-01T10:00:00Z", "10:00:00", "[1/3]", "0.5 0.7", "-----"])(
    "skips %s, but not a renamed step",
    async (line) => {
      const { maySkip = [] } = (await propose([line, LEADER])).config;
      const isSkipped = (message: string): boolean => maySkip.some((kind) => matchesKind(message, kind));
      expect([line, "took over", "leader.new"].filter(isSkipped)).toEqual([line]);
    },
  );

  test.each(["1780000000", '{"msg":"swordfish"}'])(
    "leaves %s open, because its shape is too broad",
    async (line) => {
      const { config, open } = await propose([line, ...STEPS]);
      expect([config.maySkip, open]).toEqual([
        ["cache warmed up"],
        [expect.stringContaining("1 further record")],
      ]);
    },
  );

  test.each<unknown>(["*****", { what: "stats", n: 1 }])(
    "refuses a new name if the kind of %j matches steps",
    async (line) => {
      const { config } = await propose([line, { what: "pause", n: 1 }]);
      expect(() => config.fromLog({ what: "halt", n: 1 })).toThrow('add "halt" to ACTIONS');
    },
  );

  test("survives an object that cannot become a string, in any field", async () => {
    const step = { ...LEADER, node: 1, role: "LEADER", now: "1", members: "[a, b]", log: "[1]" };
    for (const field of [...Object.keys(step), "source", "msg", "MESSAGE"])
      expect((await propose([step, step, { ...step, [field]: { toString: 1 } }])).events).toHaveLength(
        field === "event" ? 2 : 3,
      );
  });

  test("has the names and values of a log only as data", async () => {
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
    await fc.assert(
      fc.asyncProperty(hostile, hostile, async (first, second) => {
        const step = {
          [first]: `become leader ${second}`,
          [`state${second}`]: { paused: true },
          node: second,
          role: first,
        };
        const { config, text } = await propose([
          step,
          step,
          { [first]: second },
          `10:00:00 ${first.replaceAll(/[\r\n]/g, "")} x`,
        ]);
        const result = callUserFunction(config.fromLog, step);
        expect(result.ok ? JSON.stringify(result.value) : result.reason).toMatch(
          /"paused":true|open question/,
        );
        expect(text).not.toMatch(/[\r\u2028]/);
      }),
      { numRuns: 60 },
    );
  });

  test.each([
    [{ granted: false }, "new fields (granted)"],
    [{ term: undefined, epoch: 2 }, "new fields (epoch)"],
    [{ node: undefined, nodeId: "s1" }, "lacks node"],
  ])("refuses a later step with %j", async (fields, reason) => {
    const { config } = await propose(STEPS);
    expect(config.fromLog({ ...STEPS[0], error: null })).toEqual(EVENTS[0]);
    expect(() => config.fromLog({ ...STEPS[0], ...fields })).toThrow(reason);
  });

  test.each([{ ok: true }, { decision: "withheld" }, { note: "vote rejected" }, { errorMessage: "reset" }])(
    "asks whether %j denies a step",
    async (fields) => {
      const { text } = await propose(STEPS.map((step) => ({ ...step, ...fields })));
      expect(text).toContain(`${Object.keys(fields).join()} may deny the step`);
    },
  );
});
