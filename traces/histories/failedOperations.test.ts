import { describe, expect, it } from "vitest";
import {
  describeFailedSource,
  historyInvocationLine,
  unsuccessfulHistory,
  withoutUnsuccessfulHistories,
} from "./failedOperations.ts";
import { writeFiles } from "../fixtures/writeFiles.ts";
import { readLog } from "../logs/fixtures/readLog.ts";
import { takeEntryNotes } from "./entryNotes.ts";
import { fromHistory } from "./fromHistory.ts";
import { toConverter } from "../logs/converters/converter.ts";

const handler = () => ({ action: "Step" });
const fromLog = fromHistory({
  write: handler,
  cas: handler,
  txn: handler,
  read: handler,
  add: handler,
  sub: handler,
});

const convert = (history: string) => {
  const earlier: unknown[] = [];
  const events = history
    .split("; ")
    .flatMap((entry, index) => fromLog(entry, { file: "h", line: index + 1, earlier, isLast: false }) || []);
  return { events, earlier };
};

const operation = (f: string, input: string, type: string, output = input): string => {
  const process = type === "ok" && f !== "write" ? 9 : 0;
  return `${process} :invoke :${f} ${input}; ${process} :${type} :${f} ${output}`;
};
const write = (value: string, type: string): string => operation("write", value, type);
const add = (amount: string, type: string): string =>
  operation("add", amount, type).replaceAll(/\b9 :/g, "0 :");
const read = (output: string, input = "nil"): string => operation("read", input, "ok", output);

it("remembers the line of an invocation, unless the lines of the log were renumbered", () => {
  const [event] = convert(read("6")).events;
  expect(historyInvocationLine({ ...event, line: 2 })).toBe(1);
  expect(historyInvocationLine({ ...event, line: 7 })).toBeUndefined();
});

it("says in words where skipped entries come from", () => {
  const { earlier } = convert(`${write("6", "fail")}; :nemesis :info :start nil`);
  expect(takeEntryNotes(earlier).filter((note) => note !== "read")).toMatchObject([
    { kind: "fail write", source: 'failed "write" operations' },
    { kind: "fail write" },
    { kind: "nemesis start", source: '"start" operations of the nemesis' },
  ]);
});

describe("the failed operation that explains what process 9 observed", () => {
  it.each<readonly [string, readonly string[], number | undefined]>([
    ["a write", [write("1", "ok"), write("6", "fail"), read("6")], 4],
    ["a write that fails after the read", ["0 :invoke :write 6", read("6"), "0 :fail :write 6"], 4],
    ["the latest of two writes", [write("6", "fail"), write("6", "fail"), read("6")], 4],
    ["an element of a set", [write("1", "ok"), write('"a"', "fail"), read('#{1 "a"}')], 4],
    [
      "a value that another key has too",
      [write("[:x 6]", "fail"), write("[:y 6]", "ok"), read("[:x 6]", "[:x nil]")],
      2,
    ],
    ["a transaction", [operation("txn", "[[:append 3 6]]", "fail"), read("[[:r 3 [6]]]", "[[:r 3 nil]]")], 2],
    ["the expected value of a compare-and-set", [write("6", "fail"), operation("cas", "[6 7]", "ok")], 2],
    ["a value of a map", [write("6", "fail"), read("{7 6}")], 2],
    ["an addition", [add("1", "ok"), add("20", "fail"), read("21")], 4],
    ["the addition that fits", [add("1", "ok"), add("20", "fail"), add("7", "fail"), read("21")], 4],
    ["two additions", [add("1", "ok"), add("20", "fail"), add("7", "fail"), add("3", "fail"), read("28")], 6],
    ["an increment", [add("nil", "ok"), add("nil", "fail"), read("2")], 4],
    ["a subtraction", [add("9", "ok"), operation("sub", "2", "fail"), read("7")], 4],
    ["an addition to an earlier total", [read("100"), add("5", "fail"), read("105")], 4],
    ["an addition next to an indeterminate one", [add("1", "info"), add("20", "fail"), read("21")], 4],
    [
      "an addition to a key",
      [add("[:x 1]", "ok"), add("[:x 5]", "fail"), add("[:y 5]", "fail"), read("[:x 6]", "[:x nil]")],
      4,
    ],
    ["none if the others add up", [add("1", "ok"), add("5", "info"), add("5", "fail"), read("6")], undefined],
    ["none for another total", [add("1", "ok"), add("20", "fail"), read("30")], undefined],
    ["none for a sum of writes", [write("1", "ok"), write("2", "fail"), read("3")], undefined],
    ["none for a key of a map", [write("{:from 7}", "fail"), read("{7 6}")], undefined],
    ["none if a write succeeded", [write("6", "ok"), write("6", "fail"), read("6")], undefined],
    ["none if a write is indeterminate", [write("6", "info"), write("6", "fail"), read("6")], undefined],
    ["none if the write began later", [read("6"), write("6", "fail")], undefined],
    ["none for another value", [write("[:x 5 1e-999]", "fail"), read("[:x 6]", "[:x nil]")], undefined],
  ])("is %s", (_, entries, line) => {
    const reader = convert(entries.join("; ")).events.findLast(({ node }) => node === "9") ?? {};
    expect(describeFailedSource(reader)?.match(/failed at line (\d+)/)?.[1]).toBe(line?.toString());
  });
});

it("gives a gap for a history in which no operation succeeded, unless the run has other logs", () => {
  const traceOf = (history: string) =>
    unsuccessfulHistory(convert(history).earlier, { file: "h", spec: "S" });
  expect(traceOf("no history")).toBeUndefined();
  expect(traceOf(`${write("1", "ok")}; ${write("2", "fail")}`)).toBeUndefined();
  expect(traceOf(":nemesis :info :start nil")).toMatchObject({ events: [], gap: { line: 1 } });
  const failed = [traceOf(write("1", "fail")) ?? []].flat();
  expect(withoutUnsuccessfulHistories(failed)).toMatchObject([{ events: [], gap: { line: 1 } }]);
  const others = failed.map((trace) => ({ ...trace, gap: undefined }));
  expect(withoutUnsuccessfulHistories([...failed, ...others])).toEqual(others);
  const quoting = failed.map(({ gap, ...trace }) => ({
    ...trace,
    gap: { line: 2, reason: gap?.reason ?? "", skipped: 0 },
  }));
  expect(withoutUnsuccessfulHistories([...quoting, ...others])).toEqual([...quoting, ...others]);
});

it.each([
  ["20260105T100000.000Z/history.edn", "", true],
  ["20260105T100000.000+0100/history.edn", "[]\n", true],
  ["20260105T100000.000Z/jepsen.log", "INFO jepsen.db: Setting up DB\n", true],
  ["20260105T100000.000Z/history.edn", "{:client 0, :op :read}\n", false],
  ["logs/history.edn", "", false],
])("accepts %s with %j only as an aborted test of a store", async (name, text, ok) => {
  expect(
    await readLog(writeFiles({ [name]: text }), { spec: "S", fromLog: toConverter(fromLog) }),
  ).toMatchObject({ ok });
});
