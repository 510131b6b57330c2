import { describe, expect, test } from "vitest";
import { electionEvents } from "../events/electionEvents.ts";
import { ledgerEvents } from "../fixtures/parseScripts.ts";
import { HEALED, renderScript, restarts } from "../fixtures/scriptedLogs.ts";
import { buildCluster } from "../processes/buildCluster.ts";
import { maySkipLine, parseLogLine } from "./logLine.ts";

const LOGS = [...renderScript([...HEALED, ...restarts(1, 2)])];
const LINES = LOGS.flatMap(([, lines]) => lines);
const TIME = "2026-01-01T00:00:09.000000000Z";

type Wrap = (line: string, node: string) => unknown;

/** Returns the events of both specs, without their locations. */
const eventsOf = (wrap: Wrap, sharedFile?: string) => {
  const records = LOGS.flatMap(([file, lines]) =>
    lines.map((text) => ({
      text,
      file: sharedFile ?? file,
      parsed: parseLogLine(wrap(text, file.slice(0, 5))),
    })),
  ).toSorted((left, right) => (sharedFile ? left.text.localeCompare(right.text) : 0));
  const cluster = buildCluster(
    records.flatMap(({ file, parsed }, index) => (parsed ? { ...parsed, file, line: index + 1 } : [])),
  );
  return [...electionEvents(cluster), ...ledgerEvents(cluster)].map(({ action, args, state, node, at }) => ({
    action,
    args,
    state,
    node,
    at,
  }));
};

const EXPECTED = eventsOf((line) => line);

test.for<readonly [string, Wrap]>([
  ["containerd", (line) => `${TIME} stdout F ${line}`],
  ["docker logs -t", (line) => `${TIME} ${line}`],
  ["Docker's JSON", (line) => ({ log: `${line}\n`, stream: "stdout" })],
  ["a crash", (line) => `\0\0${line}`],
  ["another thread", (line) => `Shutting down [received signal '${line}`],
])("lines give the same events behind what %s writes", ([, wrap]) => {
  expect(eventsOf(wrap)).toEqual(EXPECTED);
});

/** The first process of each container has the id 1. */
const inContainer = (line: string): string => line.replace(/ \d+ \(/, " 1 (");

test.for<readonly [string, Wrap]>([
  ["docker compose logs", (line, node) => `${node}-1  | ${inContainer(line)}`],
  ["kubectl logs", (line, node) => `[pod/${node}/bmq] ${TIME} ${inContainer(line)}`],
  ["journalctl", (line, node) => `Jan 01 00:00:09 ${node} bmqbrkr[100]: ${line}`],
  ["journalctl -o json", (line, node) => ({ MESSAGE: inContainer(line), CONTAINER_NAME: node })],
])("all brokers may share a file of %s", ([, wrap]) => {
  expect(eventsOf(wrap, "all.log")).toEqual(EXPECTED);
});

describe("a line that cannot be read", () => {
  const state = LINES.find((line) => line.includes("ElectorStateChangeCb")) ?? "";

  test.for<unknown>([
    `bmq> ${state}`,
    `12:00${state.slice(state.indexOf(" "))}`,
    state.replace(/^.*cpp:\d+/, "INFO"),
    { payload: { text: state } },
    "bmq> ALARM: ALARM [X] This downgrade from primary to replica",
  ])("is refused for its format: %j", (record) => {
    expect(() => parseLogLine(record)).toThrow("its prefix or its log format is unknown");
  });

  test("must not be skipped if it has the words of a message that is used", () => {
    const reworded = LINES.map((line) =>
      line.replace(
        /(cpp:\d+ )(.*)/,
        (_, start: string, text: string) => start + text.replaceAll(/\d+|'/g, "?"),
      ),
    );
    const unparsed = reworded.filter((line, index) => !parseLogLine(line) && parseLogLine(LINES[index]));
    expect(unparsed.length).toBeGreaterThan(10);
    expect([...unparsed, ...unparsed.map((line) => `${TIME} ${line}`)].filter(maySkipLine)).toEqual([]);
  });
});

test("other lines may be skipped", () => {
  const others = [
    "",
    { n: 1 },
    'Look for "Latest LSN fetched".',
    `${TIME} 1 (1) INFO a.cpp:1 Broadcasted message to all`,
  ];
  expect([...LINES, ...others].filter((record) => !maySkipLine(record))).toEqual([]);
});
