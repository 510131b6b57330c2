import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseScenario } from "../cluster/scenario/parse.ts";
import { defaultConfig } from "../elector/create.ts";
import { electionLanguage, parseExpectation, setQuorum } from "./scenario.ts";

const parse = (text: string) => parseScenario({ text, file: "x.scenario" }, electionLanguage);
const validEnding = "run 1\nexpect leader none\n";

describe("parsing a scenario", () => {
  test("converts every statement", () => {
    const result = parse(`# comment
nodes 3   # S1 to S3
seed 7
wait S2 9000
delay 1..5
delay S1>S2 3000..4000
memory ledger
quorum 2
at 30000 pause S1 for 25000
run 60000
pause S2
at 70000 resume S2
run 5
expect leader S2 term 1
`);
    const disk = { term: 0, memory: "ledger", config: { ...defaultConfig, quorum: 2 } };
    expect(result).toEqual({
      ok: true,
      value: {
        nodes: ["S1", "S2", "S3"],
        disks: {
          S1: disk,
          S2: { ...disk, config: { ...disk.config, initialWaitTimeoutMs: 9000 } },
          S3: disk,
        },
        seed: 7,
        elapsed: 60005,
        instructions: [
          { kind: "command", line: 5, at: 0, command: { kind: "delay", range: { min: 1, max: 5 } } },
          {
            kind: "command",
            line: 6,
            at: 0,
            command: { kind: "delay", range: { min: 3000, max: 4000 }, link: { from: "S1", to: "S2" } },
          },
          { kind: "command", line: 9, at: 30000, command: { kind: "pause", node: "S1", forMs: 25000 } },
          { kind: "run", until: 60000 },
          { kind: "command", line: 11, at: 60000, command: { kind: "pause", node: "S2" } },
          { kind: "command", line: 12, at: 70000, command: { kind: "resume", node: "S2" } },
          { kind: "run", until: 60005 },
          {
            kind: "expect",
            line: 14,
            text: "expect leader S2 term 1",
            expectation: expect.any(Function) as unknown,
          },
        ],
      },
    });
  });

  test.each([
    ["leader S2 term 1", { kind: "leader", node: "S2", term: 1 }],
    ["leader none", { kind: "noLeader" }],
    [
      "S1 role Follower leader S2 tentative none term 1 reason NONE",
      {
        kind: "node",
        node: "S1",
        expected: { role: "Follower", leader: "S2", tentative: null, term: 1, reason: "NONE" },
      },
    ],
    ["happened S1 HeartbeatTimeout", { kind: "action", node: "S1", action: "HeartbeatTimeout" }],
    ["happened S1 LEADER_PREEMPTED", { kind: "reason", node: "S1", reason: "LEADER_PREEMPTED" }],
  ])("reads the expectation %s", (text, expectation) => {
    expect(parseExpectation(text.split(" "), { nodes: ["S1", "S2", "S3"] })).toEqual(expectation);
  });

  test("sets the initial wait of a single node to 0, whatever is configured", () => {
    expect(parse(`nodes 1\nwait S1 9\n${validEnding}`)).toMatchObject({
      value: { disks: { S1: { config: { initialWaitTimeoutMs: 0 } } } },
    });
  });
});

describe("parsing faults", () => {
  const link = (from: string, to: string) => ({ from, to });
  const promptDetection = { min: 10, max: 100 };
  test.each([
    [
      "cut S1 S2",
      { kind: "cut", links: [link("S1", "S2"), link("S2", "S1")], detectionDelay: promptDetection },
    ],
    ["cut S1>S2 unnoticed", { kind: "cut", links: [link("S1", "S2")], detectionDelay: null }],
    [
      "cut S1 | S2 S3 noticed in 5..6",
      {
        kind: "cut",
        links: [link("S1", "S2"), link("S2", "S1"), link("S1", "S3"), link("S3", "S1")],
        detectionDelay: { min: 5, max: 6 },
      },
    ],
    ["heal S3>S1", { kind: "heal", links: [link("S3", "S1")] }],
    ["heal S2 | S3", { kind: "heal", links: [link("S2", "S3"), link("S3", "S2")] }],
    ["disconnect S2 S1", { kind: "disconnect", link: link("S2", "S1"), detectionDelay: promptDetection }],
    [
      "disconnect S2 S1 noticed in 0..0",
      { kind: "disconnect", link: link("S2", "S1"), detectionDelay: { min: 0, max: 0 } },
    ],
    ["crash S2", { kind: "crash", node: "S2", detectionDelay: promptDetection }],
    ["crash S2 term 3 unnoticed", { kind: "crash", node: "S2", surviving: 3, detectionDelay: null }],
    ["restart S2", { kind: "restart", node: "S2" }],
    ["stop S2", { kind: "stop", node: "S2" }],
    ["start S2", { kind: "start", node: "S2" }],
    ["quorum S2 99", setQuorum(99, "S2")],
    ["quorum all 0", setQuorum(0)],
    ["force S3", { kind: "macro", name: "force", node: "S3", commands: expect.any(Function) as unknown }],
    ["skew S3 0.5", { kind: "skew", node: "S3", factor: 0.5 }],
  ])("reads %s, with and without a time", (text, command) => {
    const result = parse(`nodes 3\n${text}\nat 7 ${text}\n${validEnding}`);
    const { instructions } = result.ok ? result.value : { instructions: [] };
    expect(instructions.slice(0, 2)).toEqual([
      { kind: "command", at: 0, line: 2, command },
      { kind: "command", at: 7, line: 3, command },
    ]);
  });

  test("applies a bare heal to every link, and treats a quorum without a node as the initial quorum", () => {
    const result = parse(`nodes 3\nquorum 5\nheal\n${validEnding}`);
    expect(result).toMatchObject({
      ok: true,
      value: { disks: { S2: { config: { quorum: 5 }, memory: "durable" } } },
    });
    const [instruction] = result.ok ? result.value.instructions : [];
    expect(
      instruction?.kind === "command" && instruction.command.kind === "heal" && instruction.command.links,
    ).toHaveLength(6);
  });
});

describe("an invalid scenario", () => {
  test.each([
    ["SCN001", "jump S1"],
    ["SCN001", "at 5 jump S1"],
    ["SCN001", "at 5 run 7"],
    ["SCN001", "pause S4"],
    ["SCN001", "wait S0 5"],
    ["SCN001", "delay S1>S9 1..2"],
    ["SCN001", "cut S1 S4"],
    ["SCN001", "cut S1 | S2 S4"],
    ["SCN001", "heal S4>S1"],
    ["SCN001", "crash S4"],
    ["SCN001", "quorum S4 1"],
    ["SCN001", "quorum none 1"],
    ["SCN001", "skew S0 1"],
    ["SCN001", "expect S1 supporters S1,S4"],
    ["SCN001", "expect leader S4"],
    ["SCN001", "expect S1 leader S4"],
    ["SCN003", "run soon"],
    ["SCN003", "run 1.5"],
    ["SCN003", "run 1e3"],
    ["SCN003", "run 86400001"],
    ["SCN003", "seed 99999999999999999999"],
    ["SCN003", "delay a..b"],
    ["SCN003", "quorum S1 many"],
    ["SCN003", "quorum 1.5"],
    ["SCN003", "quorum all 1001"],
    ["SCN003", "crash S1 term x"],
    ["SCN003", "skew S1 fast"],
    ["SCN003", "skew S1 1e1"],
    ["SCN003", "skew S1 0"],
    ["SCN003", "skew S1 11"],
    ["SCN003", "skew S1 -2"],
    ["SCN003", "quorum S1 -1"],
    ["SCN003", "crash S1 term -1"],
    ["SCN003", "cut S1 S2 noticed in -5..5"],
    ["SCN003", "run -1"],
    ["SCN003", "at -5 resume S1"],
    ["SCN003", "pause S1 for -3"],
    ["SCN003", "delay -1..4"],
    ["SCN003", "delay 5..1"],
    ["SCN003", "delay 5"],
    ["SCN003", "delay 1..2..3"],
    ["SCN003", "crash S1 noticed in 5"],
    ["SCN006", "cut"],
    ["SCN006", "cut S1"],
    ["SCN006", "cut S1 S2 S3"],
    ["SCN006", "cut S1 S1"],
    ["SCN006", "cut S1 |"],
    ["SCN006", "cut S1 | S2 S1"],
    ["SCN006", "cut S1 S2 noticed"],
    ["SCN006", "cut S1 S2 noticed 1..2"],
    ["SCN006", "cut unnoticed"],
    ["SCN006", "heal S1"],
    ["SCN006", "disconnect S1"],
    ["SCN006", "disconnect S1>S2"],
    ["SCN006", "disconnect S1 S2 unnoticed"],
    ["SCN006", "disconnect S1 | S2"],
    ["SCN006", "crash"],
    ["SCN006", "crash S1 durable"],
    ["SCN006", "crash S1 term"],
    ["SCN006", "restart"],
    ["SCN006", "stop S1 S2"],
    ["SCN006", "start"],
    ["SCN006", "force"],
    ["SCN006", "quorum"],
    ["SCN006", "quorum S1 1 2"],
    ["SCN006", "at 5 quorum 1"],
    ["SCN006", "skew S1"],
    ["SCN006", "memory"],
    ["SCN006", "memory weak"],
    ["SCN006", "run"],
    ["SCN006", "run 1 2"],
    ["SCN006", "pause S1 25000"],
    ["SCN006", "pause S1 for"],
    ["SCN006", "resume S1 now"],
    ["SCN006", "delay S1>S1 1..2"],
    ["SCN006", "delay S1 1..2"],
    ["SCN006", "at 5"],
    ["SCN006", "expect"],
    ["SCN006", "expect S1"],
    ["SCN006", "expect S1 role"],
    ["SCN006", "expect S1 term 1 term 1"],
    ["SCN006", "expect leader S1 term"],
    ["SCN006", "expect leader none term 1"],
    ["SCN007", "nodes 3"],
    ["SCN001", "expect S1 mood Follower"],
    ["SCN001", "expect S1 role Boss"],
    ["SCN001", "expect happened S1 Magic"],
  ])("is rejected with %s for the statement %s", (code, statement) => {
    const result = parse(`nodes 3\n\n${statement}\n${validEnding}`);
    expect(result).toMatchObject({ ok: false, problems: [{ code, file: "x.scenario", line: 3 }] });
    if (!result.ok)
      for (const { message, repair } of result.problems)
        expect(Math.min(message.length, repair.length)).toBeGreaterThan(5);
  });

  test.each([
    ["SCN007", "", 1],
    ["SCN007", "seed 1\nnodes 3\n", 1],
    ["SCN001", "node 3\n", 1],
    ["SCN003", "nodes 0\n", 1],
    ["SCN003", "nodes 10\n", 1],
    ["SCN007", `nodes 3\n${validEnding}seed 1\n`, 4],
    ["SCN007", `nodes 3\n${validEnding}wait S1 1\n`, 4],
    ["SCN007", `nodes 3\n${validEnding}memory ledger\n`, 4],
    ["SCN007", `nodes 3\n${validEnding}quorum 2\n`, 4],
    ["SCN007", "nodes 3\nrun 100\nat 99 pause S1\nexpect leader none\n", 3],
    ["SCN007", "nodes 3\nexpect leader none\n", 1],
    ["SCN007", "nodes 3\nrun 5\n", 1],
  ])("is rejected with %s for the file %j", (code, text, line) => {
    expect(parse(text)).toMatchObject({ ok: false, problems: [{ code, line }] });
  });

  test("has all its problems reported, in file order", () => {
    const result = parse("nodes 3\njump\nrun x\npause S7\n");
    expect(result.ok ? [] : result.problems.map(({ code, line }) => [code, line])).toEqual([
      ["SCN001", 2],
      ["SCN003", 3],
      ["SCN001", 4],
    ]);
  });

  test("never causes an exception, whatever the text", async () => {
    const word = fc.constantFrom(
      "nodes",
      "3",
      "seed",
      "at",
      "run",
      "pause",
      "S1",
      "for",
      "delay",
      "1..5",
      "S1>S2",
      "|",
      "S2",
      "cut",
      "heal",
      "disconnect",
      "crash",
      "term",
      "noticed",
      "in",
      "unnoticed",
      "quorum",
      "all",
      "skew",
      "memory",
      "-1",
      "expect",
      "leader",
      "happened",
      "none",
      "#",
      "\n",
      "\n",
      "toString",
      "__proto__",
    );
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          fc.array(word).map((words) => `nodes 2\n${words.join(" ")}`),
        ),
        (text) => {
          const result = parse(text);
          if (!result.ok) expect(result.problems.length).toBeGreaterThan(0);
          else expect(result.value.nodes.length).toBeGreaterThan(0);
        },
      ),
      { numRuns: 500 },
    );
  });
});

describe("an oversized scenario file", () => {
  const longScenario = (count: number): string =>
    `nodes 3\n${"run 1\n".repeat(count)}expect S1 role Follower\n`;
  const codes = (text: string) => {
    const result = parseScenario({ text, file: "long.scenario" }, electionLanguage);
    return result.ok ? [] : result.problems.map(({ code }) => code);
  };

  test("is rejected before it is parsed", () => {
    expect(codes(longScenario(10))).toEqual([]);
    expect(codes(longScenario(5000))).toEqual(["SCN011"]);
    expect(codes(`${longScenario(10)}# ${"x".repeat(1_000_000)}`)).toEqual(["SCN011"]);
  });
});
