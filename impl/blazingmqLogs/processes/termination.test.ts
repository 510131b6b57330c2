// How the end of a process is inferred from its log and its standard output.
import { describe, expect, test } from "vitest";
import { buildCluster } from "./buildCluster.ts";
import { linesOf } from "./cluster.ts";
import { exitState } from "../lines/exitState.ts";
import { eventsOf, ledgerEvents, parseLog, parseScript } from "../fixtures/parseScripts.ts";
import {
  applies,
  broadcasts,
  connection,
  HEALED,
  heardStatus,
  on,
  renderScript,
  restarts,
  type Script,
  sendsAck,
  setsQuorum,
  snapshot,
  update,
} from "../fixtures/scriptedLogs.ts";
import { nodeState } from "../steps/ledgerValues.ts";
import { parseLogLine } from "../lines/logLine.ts";
import { buildTimeline } from "../timeline/timeline.ts";

const withOutput = (script: Script, ...output: readonly string[]) =>
  buildCluster([
    ...parseScript(script),
    ...parseLog("node0.out", ["STARTING bmqbrkr [pid: 100]", ...output]),
  ]);

const endsWithOutput = (script: Script, ...output: readonly string[]) =>
  withOutput(script, ...output).brokers[0]?.incarnations.map(({ end }) => end);

test("an alarm that is only printed without a timestamp is the reason of an exit", () => {
  expect(endsWithOutput(HEALED, "ALARM: ALARM [X] aborting")).toMatchObject([
    { kind: "selfTerminated", reason: "ALARM [X] aborting" },
  ]);
  expect(endsWithOutput(HEALED, "ALARM: ALARM [PLUGIN_MISSING] none")).toMatchObject([{ kind: "running" }]);
});

describe.each([
  ["ALARM [X] unexpected event: CSL_CMT_SUCCESS", "UNEXPECTED_COMMIT"],
  ["ALARM [X] This downgrade from primary to replica", "DEPOSED"],
  ["Failed to send follower cluster state request", "SOURCE_GONE"],
])("the fatal alarm %s", (alarm, state) => {
  const printed = `ALARM: ${alarm}`;
  const exit = "#EXIT Terminating with error 'UNSUPPORTED_SCENARIO'";

  test.each([
    ["as the last line", [alarm], []],
    ["before a line of another thread", [alarm, "Connected node2 - x"], []],
    ["before another alarm", [alarm, "ALARM [X] other"], []],
    ["before another alarm and the exit", [alarm, "ALARM [X] other", exit], []],
    ["before a failed assertion", [alarm, "Assertion failed: a"], []],
    ["during a stop", [alarm], ["STOPPED bmqbrkr [pid: 100]"]],
    ["with and without a timestamp", [alarm], [printed]],
    ["without a timestamp", [], [printed]],
    ["without a timestamp, before another alarm", [], [printed, "ALARM: ALARM [X] other"]],
    ["without a timestamp, after another alarm", ["ALARM [X] other"], [printed]],
    ["without a timestamp, before the exit", [exit], [printed]],
    ["without a timestamp, during a stop", [], [printed, "STOPPED bmqbrkr [pid: 100]"]],
  ])("ends the process %s", (_, logged, output) => {
    const cluster = withOutput([...HEALED, ...on(0, ...logged)], ...output);
    expect(ledgerEvents(cluster).filter(({ action }) => action === "Unseen")).toMatchObject([
      { args: { i: 0 }, state: nodeState(0, { fsm: state }) },
    ]);
    expect(buildTimeline(cluster).filter(({ text }) => text.endsWith(alarm))).toHaveLength(1);
  });

  test("is refused if it cannot be attributed to a process", () => {
    expect(() => withOutput([...HEALED, ...restarts(0, 2)], printed)).toThrow("fatal alarm at node0.out:2");
    expect(() => withOutput([...HEALED, ...on(0, alarm), ...restarts(0, 2)], printed)).not.toThrow();
  });
});

test("a line that is cut off at the end of its file is not read, although standard output has a later line", () => {
  const cutOff = broadcasts(update([1, 3])).slice(0, -10);
  const count = (script: Script) =>
    withOutput([...HEALED, ...script], "2026-01-01T00:01:00Z 100 (1) ERROR MQB x.cpp:1 ALARM [X] other")
      .brokers.flatMap(linesOf)
      .filter(({ entry }) => entry.kind === "advisoryBroadcast").length;
  expect(count(on(0, cutOff))).toBe(count([]));
  expect(count(on(0, cutOff, connection(2)))).toBe(count([]) + 1);
});

test("standard output is not attributed by a process id that was used twice", () => {
  const stopped = "STOPPED bmqbrkr [pid: 100]";
  expect(endsWithOutput(HEALED, stopped)?.[0]?.kind).toBe("stopped");
  expect(endsWithOutput([...HEALED, ...restarts(0, 2)], stopped)?.[0]?.kind).toBe("crashed");
});

const DEPOSED = "ALARM [X] This downgrade from primary to replica";
const [STARTING, PRINTED] = ["STARTING bmqbrkr [pid: 100]", `ALARM: ${DEPOSED}`];
const EXITS_AND_RESTARTS = [...HEALED, ...on(0, DEPOSED), ...restarts(0, 2)];

/** Returns the state in which each process of broker 0 has terminated itself. */
const exitsWith = (script: Script, files: Readonly<Record<string, readonly string[]>>) =>
  buildCluster([
    ...parseScript(script),
    ...Object.entries(files).flatMap(([file, lines]) => parseLog(file, lines)),
  ]).brokers[0]?.incarnations.map(exitState);

const logOf = (script: Script) => renderScript(script).get("node0.log") ?? [];

describe("an alarm without a timestamp", () => {
  test("ends the second process if the first has its own copy", () => {
    const output = [STARTING, PRINTED, STARTING, PRINTED];
    expect(exitsWith(EXITS_AND_RESTARTS, { "node0.out": output })).toEqual(["DEPOSED", "DEPOSED"]);
  });

  test("is refused if it may be the copy of an earlier alarm", () => {
    const output = [STARTING, STARTING, PRINTED];
    expect(() => exitsWith(EXITS_AND_RESTARTS, { "node0.out": output })).toThrow("node0.out:3");
  });

  test("is refused if standard error has more alarms than the log", () => {
    expect(exitsWith(EXITS_AND_RESTARTS, { "node0.err": [PRINTED] })).toEqual(["DEPOSED", undefined]);
    expect(() => exitsWith(EXITS_AND_RESTARTS, { "node0.err": [PRINTED, PRINTED] })).toThrow("node0.err:1");
  });

  test("is not attributed by the order of files", () => {
    const files = { "node0.current": [STARTING], "node0.previous": [STARTING, PRINTED] };
    expect(exitsWith(EXITS_AND_RESTARTS, files)).toEqual(["DEPOSED", undefined]);
  });

  test("is attributed by the time of another line in its file", () => {
    const script = [...HEALED, ...restarts(0, 2)];
    const files = {
      "node0.current": [STARTING],
      "node0.previous": [STARTING, ...logOf(HEALED).slice(-1), PRINTED],
    };
    expect(exitsWith(script, files)).toEqual(["DEPOSED", undefined]);
  });

  test("may have happened at any time until the end of the logs", () => {
    const events = ledgerEvents(withOutput([...HEALED, ...on(1, "idle", "idle", connection(2))], PRINTED));
    const exit = events.find(({ action }) => action === "Unseen");
    expect(exit?.at).toBeCloseTo(Math.max(...events.map(({ at }) => Number(at))), 1);
    expect(exit?.late).toHaveProperty("ms");
  });
});

test("a connection after the end of a broker's last process shows that a log is missing", () => {
  const later = on(1, connection(0, "unavailable"), ...Array<string>(20).fill("idle"), connection(0));
  const truncated = (text: string, script: Script) =>
    buildCluster(parseScript([...HEALED, ...on(0, text), ...script])).truncated.map(({ id }) => id);
  const exit = "#EXIT Terminating with error 'STORAGE'";
  expect(truncated(exit, later)).toEqual([0]);
  expect(truncated(exit, later.slice(0, -1))).toEqual([]);
  expect(() => truncated(DEPOSED, later)).toThrow("its logs end before the restart");
  expect(truncated(DEPOSED, later.slice(0, -1))).toEqual([]);
});

test("a quorum command is a step before a fatal alarm, but not after it", () => {
  const actions = (...texts: readonly string[]) =>
    eventsOf(ledgerEvents, 0, ...texts).map(({ action }) => action);
  expect(actions(setsQuorum(1), DEPOSED)).toContain("SetQuorum");
  expect(actions(DEPOSED, setsQuorum(1))).toEqual(["Unseen"]);
});

test("an acknowledged snapshot is not the record that a later alarm rejects", () => {
  const written = [applies(0, snapshot([1, 3], 0, 2)), sendsAck([1, 3], 0)];
  const [event] = eventsOf(ledgerEvents, 1, ...written, DEPOSED);
  expect(event).toEqual(eventsOf(ledgerEvents, 1, ...written)[0]);
});

test.each([connection(1), heardStatus(1, "E_AVAILABLE")])(
  "no prefix of this line has another meaning: %s",
  (text) => {
    const [line = ""] = logOf(on(0, text));
    const entries = Array.from(
      line,
      (_, index) => parseLogLine(line.slice(0, index + 1))?.entry ?? [],
    ).flat();
    expect(new Set(entries.map((entry) => JSON.stringify(entry))).size).toBe(1);
  },
);
