import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { describeFailedSource } from "./failedOperations.ts";
import { fromHistory, type HistoryCall } from "./fromHistory.ts";
import type { FromLog, RunEvent } from "../logs/logEvent.ts";
import { toConverter } from "../logs/converters/converter.ts";
import { mergeTraces } from "../ordering/merge.ts";
import { readLog } from "../logs/fixtures/readLog.ts";
import { readRunLogs } from "../logs/converters/fromRun.ts";

const directory = directoryForSuite();

const fromRegisterHistory = fromHistory(
  {
    read: ({ answer }) => ({ action: "Read", args: { v: answer ?? "None" } }),
    write: ({ asked }) => ({ action: "Write", args: { v: asked } }),
    cas: ({ asked }) => ({ action: "Swap", args: { both: asked } }),
  },
  { cas: ({ asked, error }) => error !== "refused" && { action: "SwapFails", args: { both: asked } } },
);

const writeHistory = (lines: readonly string[], name = "history"): string => {
  writeFileSync(path.join(directory, name), lines.map((line) => `${line}\n`).join(""));
  return path.join(directory, name);
};

const readRunsFromFile = async (file: string | readonly string[], fromLog: FromLog = fromRegisterHistory) => {
  const runs = await readLog(file, {
    spec: "Register",
    fromLog: toConverter(fromLog, fromLog === fromRegisterHistory ? {} : { maySkip: ["*"] }),
  });
  if (!runs.ok) throw new Error(runs.problems.map(({ message }) => message).join());
  return runs.value.map(({ run, events, gap }) => ({
    run,
    gap: gap?.line,
    events: events
      .map(({ event: { node, action, args, began, ended } }) => ({ node, action, args, began, ended }))
      .toSorted((left, right) => (left.began ?? 0) - (right.began ?? 0)),
  }));
};

const readRunsFromLines = (lines: readonly string[], fromLog?: FromLog) =>
  readRunsFromFile(writeHistory(lines), fromLog);

const EDN_LINES = [
  "{:process 0, :type :invoke, :f :write, :value 3, :index 0}",
  "{:process 1, :type :invoke, :f :read, :value nil}",
  "{:process :nemesis, :type :info, :f :start, :value {:from #{:n1}}}",
  "{:process 1, :type :ok, :f :read, :value nil}",
  "{:process 0, :type :info, :f :write, :value 3, :error [:timeout 1.5]}",
  "{:process 2, :type :invoke, :f :cas, :value [3 4]}",
  "{:process 3, :type :invoke, :f :write, :value 5}",
  "{:process 2, :type :fail, :f :cas, :value [3 4]}",
  "{:process 2, :type :invoke, :f :write, :value 6}",
  "{:process 2, :type :fail, :f :write, :value 6}",
];

const ENTRY_FIELDS = EDN_LINES.filter((line) => !line.includes("nemesis")).map((line) =>
  (/:process (\d), :type (:\w+), :f (:\w+), :value (\[.*?\]|\w+)/.exec(line) ?? []).slice(1),
);
const TEXT_LINES = ENTRY_FIELDS.map((parts) => parts.join("\t"));
const OBJECTS = ENTRY_FIELDS.map(([process, type = "", f = "", value = ""]) => ({
  process: Number(process),
  type: type.slice(1),
  f: f.slice(1),
  value: JSON.parse(value.replace("nil", "null").replace(" ", ",")) as unknown,
}));
const JSON_LINES = OBJECTS.map((object) => JSON.stringify(object));

/** The failed write had no effect, and the writes of processes 0 and 3 are indeterminate. */
const EXPECTED_EVENTS = [
  { node: "0", action: "Write", args: { v: 3 }, began: 1 },
  { node: "1", action: "Read", args: { v: "None" }, began: 2, ended: 3 },
  { node: "2", action: "SwapFails", args: { both: [3, 4] }, began: 5, ended: 7 },
  { node: "3", action: "Write", args: { v: 5 }, began: 6 },
];

const withField = (value: string): readonly string[] =>
  EDN_LINES.map((line) => line.replace(/\}$/, `, :x ${value}}`));

describe("fromHistory", () => {
  it.each(
    Object.entries({
      "one map per line": EDN_LINES,
      "a vector of tagged maps": [`[${EDN_LINES.map((line) => `#jepsen.history.Op${line}`).join("\n ")}]`],
      "tags on separate lines": EDN_LINES.map((line) => `#jepsen.history.Op\n${line}`),
      "a vector on one line": [`[${EDN_LINES.join(" ")}]`],
      "a list": [`(${EDN_LINES.join("\n ")}`, " )"],
      "one field per line": EDN_LINES.map((line) => line.replaceAll(", ", ",\r\n ")),
      "arbitrary line breaks": [`[${EDN_LINES.join(" ")}]`.replaceAll(/,? /g, "\n")],
      comments: [
        "; {:process 9, :type :ok}",
        `#_${EDN_LINES[0] ?? ""}`,
        ...EDN_LINES.map((line) => `${line} ; "{`),
      ],
      "special numbers": withField("[##NaN ##Inf ##-Inf 1/2 0x1f 1.5M 7N]"),
      "character and regex literals": withField(String.raw`[\} \" \; \newline #"a\d" "\"}" #'a/b #_ 1]`),
      exceptions: withField('#error {\n :cause "x\n\ny"\n :via\n [\n[1]\n"a"\n]\n :at #object[A 0x1 "a"]}'),
      "maps with non-keyword keys": withField('\n{"n1" #{"n2"}, [1 2] 3, {:a 1} 4, {:a 2} 5}'),
      "nemesis invocations": ["{:process :nemesis, :type :invoke, :f :start}", ...EDN_LINES],
      "history.txt": [":nemesis\t:invoke\t:start\tnil", ...TEXT_LINES, ':nemesis\t:info\t:start\t"cut {'],
      "Jepsen's log": [
        'jepsen.core - Running test\n{:db\n #object[A 0x1 "a"],\n :nodes\n ["n1"]}\n{:name "a",\n :x 1}',
        ...TEXT_LINES.map((line) => `2026-12-22 10:00:00,000 INFO [jepsen worker] jepsen.util: ${line}`),
        "{:valid? false,\n :op\n {:process 1,\n  :type :ok,\n  :f :read,\n  :value 3}}",
      ],
      "Jepsen's log as JSON": [
        "Running test",
        ...TEXT_LINES.map((line) => `${line}\ttwo\nlines`),
        "{:type :ok :f :read :value 1}",
      ].map((message) => JSON.stringify({ level: "INFO", message })),
      "unreadable values that no handler uses": withField('[{1 1, "1" 2} {0 1, 0 2} 1e-999]'),
      "JSON Lines": JSON_LINES,
      "JSON on one line": [JSON.stringify(OBJECTS)],
      "indented JSON": [
        JSON.stringify(OBJECTS, ["process", "f", "type", "value"], 2).replaceAll('":', '" :'),
      ],
    }),
  )("pairs invocations with their responses: %s", async (_, lines) => {
    expect(await readRunsFromLines(lines)).toEqual([{ events: EXPECTED_EVENTS }]);
  });

  it("preserves the precision of large integers", async () => {
    const withStringValues = fromHistory({
      write: ({ asked }) => ({ action: "Write", args: { v: String(asked) } }),
    });
    expect(await readRunsFromLines(["0\t:invoke\t:write\t9007199254740993"], withStringValues)).toMatchObject(
      [{ events: [{ args: { v: "9007199254740993" } }] }],
    );
  });

  it("passes on the client's number, a map's keys, and nil for a missing result", async () => {
    const fromLog = fromHistory({
      read: ({ process, processNumber, input, output }) => ({
        action: "Read",
        args: { process, processNumber, input, isNil: output === null },
      }),
    });
    const lines = ["{:process 3 :type :invoke :f :read :value {0 1}}", "{:process 3 :type :ok :f :read}"];
    expect(await readRunsFromLines(lines, fromLog)).toMatchObject([
      { events: [{ args: { process: "3", processNumber: 3, input: { "#map": [[0, 1]] }, isNil: true } }] },
    ]);
  });

  it.each([0n, 1_800_000_000_000n])(
    "takes milliseconds from :time + %s, and the order from the lines",
    async (start) => {
      const lines = [2n, 5n, 5n, 3n, undefined, 9n].map((time, index) => {
        const field = time === undefined ? "" : `:time ${(start + time) * 1_000_000n}`;
        return `{:process 0 :type ${index % 2 === 0 ? ":invoke" : ":ok"} :f :write :value 1 ${field}}`;
      });
      const [run] = await readRunsFromLines(lines);
      const times = run?.events.flatMap(({ began = NaN, ended = NaN }) => [began, ended]) ?? [];
      expect(times.map((time) => Math.round(100 * (time - Number(start))))).toEqual([
        200, 500, 500, 500, 500, 900,
      ]);
      expect(times).toEqual([...new Set(times)].toSorted((left, right) => left - right));
    },
  );

  it.each<readonly [() => unknown, RegExp]>([
    [() => Promise.reject(new Error("late")), /cannot be asynchronous$/],
    [() => true, /of type Boolean/],
    [() => "Read", /of type String/],
    [() => new Map([["action", "Read"]]), /of type Map/],
    [() => ({ action: "Read", ended: 7 }), /history determines them$/],
  ])("refuses the result of %s", async (read, message) => {
    const fromLog = fromHistory({ read: read as never });
    await expect(readRunsFromLines(["0 :invoke :read nil", "0 :ok :read 1"], fromLog)).rejects.toThrow(
      message,
    );
  });

  it("passes the error of a failed operation to the handler", async () => {
    for (const lines of [
      [...TEXT_LINES, "4\t:invoke\t:cas\t[1 2]", "4\t:fail\t:cas\t[1 2]\t:refused"],
      [
        ...EDN_LINES,
        "{:process 4, :type :invoke, :f :cas}",
        "{:process 4, :type :fail, :f :cas, :error :refused}",
      ],
    ])
      expect(await readRunsFromLines(lines)).toEqual([{ events: EXPECTED_EVENTS }]);
  });

  it('treats a failure for which the handler returns "info" as an operation that ended with :info', async () => {
    const write = ({ input, output }: HistoryCall) => ({ action: "Write", args: { v: input, output } });
    const failures = { write: ({ error }: HistoryCall) => error === "timeout" && ("info" as const) };
    const history = (type: string) => [
      "0\t:invoke\t:write\t1",
      `0\t:${type}\t:write\t1\t:timeout`,
      "0\t:invoke\t:write\t2",
      "0\t:fail\t:write\t2\t:refused",
      "0\t:invoke\t:write\t3",
      "0\t:ok\t:write\t3",
    ];
    const runs = await readRunsFromLines(history("fail"), fromHistory({ write }, failures));
    expect(runs[0]?.events.map(({ args, ended }) => [args?.["v"], ended])).toEqual([
      [1, undefined],
      [3, 6],
    ]);
    expect(runs).toEqual(await readRunsFromLines(history("info"), fromHistory({ write })));
    await expect(readRunsFromLines(history("fail"), fromHistory({}, failures))).rejects.toThrow(
      "needs a handler for it too",
    );
  });

  it("has a gap at a record that is truncated at any position, after the pending operations", async () => {
    const [invokeWrite = "", invokeRead = "", , readResponse = "", , invokeCas = ""] = EDN_LINES;
    const cutPositions = Array.from({ length: invokeCas.length - 1 }, (_, index) => index + 1);
    const truncatedLines = cutPositions.flatMap((position) => [
      invokeCas.slice(0, position),
      invokeCas.slice(position),
      `${invokeCas.slice(0, position)}${invokeCas}`,
    ]);
    const rest = ["{:process 0, :type :ok, :f :write}", "{:process 2, :type :ok, :f :cas}"];
    for (const line of [...truncatedLines, '{:process 2, :error "no'])
      expect(await readRunsFromLines([invokeWrite, invokeRead, readResponse, line, ...rest]), line).toEqual([
        { events: EXPECTED_EVENTS.slice(0, 2), gap: 4 },
      ]);
    for (const [lines, line] of [
      [TEXT_LINES, "2\t:invoke\t:cas\t[3"],
      [TEXT_LINES, "2\t:inv"],
      [TEXT_LINES, "2\t:invoke\t:write\t13\t:invoke\t:write\t5"],
      [JSON_LINES, '{"process":2,"ty'],
    ] as const)
      expect(await readRunsFromLines([...lines.slice(0, 3), line, ...lines.slice(5)]), line).toEqual([
        { events: EXPECTED_EVENTS.slice(0, 2), gap: 4 },
      ]);
    expect(await readRunsFromLines(["{:process 7, :ty", ...EDN_LINES])).toMatchObject([{ gap: 2 }]);
    expect(await readRunsFromLines(["INFO {:a 1", ` ${invokeCas}`, ...EDN_LINES])).toMatchObject([
      { gap: 3 },
    ]);
  });

  describe("with a lost record", () => {
    const passThrough: FromLog = (record) => record as RunEvent;
    const mergedEvents = async (lines: readonly string[], fromLog: FromLog) => {
      const runs = await readLog(writeHistory(lines), { spec: "Register", fromLog: toConverter(fromLog) });
      const run = runs.ok ? mergeTraces(runs.value) : runs;
      if (!run.ok) throw new Error(run.problems[0]?.message);
      return run.value.events.map(({ event, missingPredecessor }) => ({
        ended: event.ended,
        missingPredecessor,
      }));
    };
    const operationLine = (node: string, fields: object) =>
      JSON.stringify({ node, action: "Write", began: 1, ...fields });
    const LOST_RECORD = '{"lost":true}';

    it("marks events as possibly missing a cause if each operation is logged on a single line", async () => {
      expect(await mergedEvents([operationLine("a", { ended: 2 }), LOST_RECORD], passThrough)).toEqual([
        {
          ended: 2,
          missingPredecessor: expect.stringMatching(/^the operation lost at .*history:2 may/) as string,
        },
      ]);
    });

    it("validates the earlier events normally if invocations are logged", async () => {
      const events = await mergedEvents([...EDN_LINES.slice(0, 4), "{:process 7, :ty"], fromRegisterHistory);
      expect(events).toEqual([{ ended: 3 }, {}]);
    });

    it("treats an operation as indeterminate if its response comes after the gap", async () => {
      const [a, b] = [
        (fields = {}) => operationLine("a", { step: 1, ...fields }),
        (fields = {}) => operationLine("b", { step: 2, ...fields }),
      ];
      expect(
        await mergedEvents([a(), b(), a({ ended: 2 }), LOST_RECORD, b({ ended: 4 })], passThrough),
      ).toEqual([{ ended: 2 }, {}]);
    });
  });

  it("keeps every operation that was invoked before a gap in the run", async () => {
    const lines = ["0 :invoke :read nil", "1 :invoke :write 1", "0 :ok :read 1", "0 :invoke :write 2"];
    const file = writeHistory([...lines, "2 :invoke :read nil", "2 :ok :read 2", "3 :inv", "0 :ok :write 2"]);
    const runs = await readLog(file, { spec: "Register", fromLog: toConverter(fromRegisterHistory) });
    expect(runs.ok && mergeTraces(runs.value)).toMatchObject({ value: { events: { length: 4 } } });
  });

  it("emits the indeterminate operations regardless of the last line of the log", async () => {
    const fromLog: FromLog = (line, context) =>
      typeof line === "object" ? fromRegisterHistory(line, context) : undefined;
    expect(await readRunsFromLines([...JSON_LINES, "shutting down"], fromLog)).toEqual([
      { events: EXPECTED_EVENTS },
    ]);
    const fromRun = (records: readonly RunEvent[]) => records;
    const complete = await readRunLogs([writeHistory(EDN_LINES)], {
      spec: "Register",
      fromLog: toConverter(fromRegisterHistory),
      fromRun,
    });
    expect(complete.ok && complete.value.traces.flatMap(({ events }) => events)).toHaveLength(4);
    const truncated = await readRunLogs([writeHistory([...EDN_LINES, "{:pro"])], {
      spec: "Register",
      fromLog: toConverter(fromRegisterHistory),
      fromRun,
    });
    expect(truncated.ok && truncated.value.traces.flatMap(({ gap }) => gap?.line ?? [])).toEqual([11]);
  });

  it("finds the response of an operation in the next file of a rotated log", async () => {
    const files = [
      writeHistory(EDN_LINES.slice(0, 7), "h.edn.1"),
      writeHistory(EDN_LINES.slice(7), "h.edn"),
    ] as const;
    const runs = await readRunsFromFile(files, fromRegisterHistory);
    expect(runs.flatMap(({ events }) => events)).toEqual(EXPECTED_EVENTS);
  });

  it("creates one run per key, and adds a gap to every run for a lost record", async () => {
    const byKey = fromHistory({
      write: ({ asked }) => ({ run: `key ${String(asked)}`, action: "Write" }),
    });
    const lines = ["0 :invoke :write 1", "1 :invoke :write 2", "0 :ok :write 1", "0 :invoke :write 1"];
    expect(await readRunsFromLines(lines, byKey)).toMatchObject([
      { run: "key 2", events: [{ began: 2 }], gap: undefined },
      { run: "key 1", events: [{ began: 1, ended: 3 }, { began: 4 }], gap: undefined },
    ]);
    const truncated = await readRunsFromLines([...lines, "2 :inv", "3 :invoke :write 3"], byKey);
    expect(truncated.map(({ gap }) => gap)).toEqual([5, 5, 5]);
  });

  it("needs a handler for an operation that may have taken effect, even if its failures have one", async () => {
    const write = () => ({ action: "Write" });
    for (const fromLog of [fromHistory({}, { write }), fromHistory({ write: undefined as never })])
      await expect(readRunsFromLines(["0 :invoke :write 1", "0 :ok :write 1"], fromLog)).rejects.toThrow(
        "no handler for the operation write",
      );
  });

  it("passes null for a missing result in JSON", async () => {
    const fromLog = fromHistory({ read: ({ output }) => ({ action: String(output) }) });
    const lines = ["invoke", "ok"].map((type) => JSON.stringify({ process: 0, type, f: "read", result: 1 }));
    expect(await readRunsFromLines(lines, fromLog)).toMatchObject([{ events: [{ action: "null" }] }]);
  });

  it("is not affected if a handler reuses its objects", async () => {
    const args = { v: { n: 0 as unknown } };
    const write = ({ input }: HistoryCall) => ({ action: "Write", args: ((args.v.n = input), args) });
    const entry = (process: number, type: string): string =>
      `{:process ${process} :type ${type} :f :write :value ${process}}`;
    const entries = [0, 1, 2, 3].map((process) => entry(process, ":invoke"));
    const line = `[${[...entries, entry(0, ":ok"), entry(1, ":ok")].join(" ")}]`;
    const [run] = await readRunsFromLines([line], fromHistory({ write }));
    expect(run?.events.map((event) => event.args)).toEqual([0, 1, 2, 3].map((n) => ({ v: { n } })));
  });

  it("counts the entries whose handler returns no step, and other values among the entries, as skipped", async () => {
    const fromLog = fromHistory({ write: () => ({ action: "Write" }), read: () => ({}) });
    const line = `[${[0, 1, 3].map((index) => EDN_LINES[index]).join(" ")} {:note 1}]`;
    expect(
      await readLog(writeHistory([line]), { spec: "Register", fromLog: toConverter(fromLog) }),
    ).toMatchObject({
      value: [{ records: { read: 4, mapped: 1, skipped: 3 } }],
    });
  });

  it("rejects operations without a handler, unpaired invocations and responses, and malformed entries", async () => {
    for (const [message, ...lines] of [
      ["no handler for the operation drain", "0\t:invoke\t:drain\tnil", "0\t:ok\t:drain\tnil"],
      ["no handler for the operation drain", "0\t:invoke\t:drain\tnil"],
      ["0 has a response for read without an invocation", "0\t:ok\t:read\t3"],
      ["0 has a response for read without an invocation", "0\t:invoke\t:write\t3", "0\t:ok\t:read\t3"],
      ["0 has a response for read without an invocation", '[{"process":0,"type":"ok","f":"read"}]'],
      ["0 has a response for write without an invocation", "0\t:info\t:write\t3"],
      ["must be invoke, ok, fail or info", "0\t:invoke\t:read\tnil", "0\t:okay\t:read\t3"],
      ["must be invoke, ok, fail or info", "INFO jepsen.util: 0\t:timeout\t:read\t3"],
      ["while its previous operation is still pending", "0\t:invoke\t:read\tnil", "0\t:invoke\t:read\tnil"],
      ['not "OK"', '{"process":0,"type":"OK","f":"read"}'],
      ["has no f", "{:process 0, :type :ok, :value 1}"],
    ])
      await expect(readRunsFromLines(lines)).rejects.toThrow(message);
    const withArrayHandler = fromHistory({ txn: () => [{ action: "Read" }] as never });
    await expect(readRunsFromLines(["0 :invoke :txn []", "0 :ok :txn []"], withArrayHandler)).rejects.toThrow(
      "not an array",
    );
  });
});

it.each([
  [":time 1", ":time 2", undefined],
  [":time 1", "", true],
  ["", "", true],
])("a history with the times %j and %j is untimed: %s", async (began, ended, isUntimed) => {
  const file = writeHistory([
    `{:process 0 :type :invoke :f :write :value 1 ${began}}`,
    `{:process 0 :type :ok :f :write :value 1 ${ended}}`,
  ]);
  const runs = await readLog(file, { spec: "Register", fromLog: toConverter(fromRegisterHistory) });
  expect(runs.ok && runs.value[0]?.events.map((located) => located.isUntimed)).toEqual([isUntimed]);
});

describe("the fields of an operation", () => {
  it.each([
    ["both entries", ":key :x", ":key :x", { key: "x", first: "x" }],
    ["the invocation", ":key :x", ":key nil", { key: "x", first: "x" }],
    ["the response", "", ":key :y", { key: "y" }],
    ["entries that differ", ":key :x", ":key :y", { key: "y", first: "x" }],
  ])("come from %s", async (_, invocationField, responseField, args) => {
    const fromLog = fromHistory({
      get: ({ fields, invocation }) => ({
        action: "Get",
        args: { key: fields["key"], first: invocation["key"] },
      }),
    });
    const lines = [
      `{:process 0 :type :invoke :f :get ${invocationField}}`,
      `{:process 0 :type :ok :f :get :unused 1e-999 ${responseField}}`,
    ];
    const [run] = await readRunsFromLines(lines, fromLog);
    expect(run?.events.map((event) => event.args)).toEqual([args]);
  });
});

it.each([
  [
    "a list of operations",
    "INFO jepsen.core - Test:\n{:name 1,\n :gen\n ({:type :invoke, :f :read}\n  {:type :invoke, :f :read})}",
  ],
  [
    "operations with a process",
    "{:name 1,\n :gen\n [{:type :invoke, :process 1, :f :read}\n  {:type :ok, :process 5, :f :cas}]}",
  ],
  [
    "a map that starts after the prefix",
    'INFO Test: {:name 1,\n :x {"a" :b}\n :gen\n {:type :invoke, :process 1, :f :read}}',
  ],
  ["a map without commas", "INFO Test: {:gen ({:type :invoke :f :read :value nil})}"],
  ["an operation at the start of a line", "INFO jepsen.core - Generator:\n{:type :invoke, :f :read}"],
])("ignores what Jepsen's log prints before the history: %s", async (_, printed) => {
  const lines = [printed, ...TEXT_LINES.map((line) => `INFO jepsen.util - ${line}`), "{:type :ok, :f :read}"];
  expect(await readRunsFromLines(lines)).toEqual([{ events: EXPECTED_EVENTS }]);
});

it("counts the entries of dropped operations as skipped records", async () => {
  const runs = await readLog(writeHistory(EDN_LINES), {
    spec: "Register",
    fromLog: toConverter(fromRegisterHistory),
  });
  expect(runs.ok && runs.value[0]?.records).toMatchObject({ read: 10, mapped: 7, skipped: 3 });
});

describe("a very long or deep token", () => {
  const long = `"${"x".repeat(12e6)}"`;
  const deep = "[".repeat(20_000) + "]".repeat(20_000);
  it.each([
    ["a string in EDN", `{:process 0 :type :invoke :f :write :value 1 :note ${long}}`],
    ["a deep value in EDN", `{:process 0 :type :invoke :f :write :value 1 :note ${deep}}`],
    ["a string in JSON with NaN", `{"process":0,"type":"invoke","f":"write","value":1,"note":[${long},NaN]}`],
  ])("is read: %s", async (_, line) => {
    expect(await readRunsFromLines([line])).toEqual([
      { events: [{ ...EXPECTED_EVENTS[0], args: { v: 1 } }] },
    ]);
  });

  it.each([
    `{:process 0 :type :ok :f :read :value ${deep}}`,
    `{"process":0,"type":"ok","f":"read","value":1,"x":1,"x":${deep}}`,
  ])("is refused with its line if it cannot be read (%#)", async (line) => {
    const file = writeHistory(["0 :invoke :read nil", line, "done"]);
    expect(
      await readLog(file, { spec: "Register", fromLog: toConverter(fromRegisterHistory) }),
    ).toMatchObject({
      problems: [{ file, line: 2 }],
    });
  });
});

it("reads a history in which every operation failed as a gap", async () => {
  expect(await readRunsFromLines(["0 :invoke :write 1", "0 :fail :write 1"])).toEqual([
    { events: [], gap: 1 },
  ]);
});

it("keeps the failed operations with the events of the trace", async () => {
  const file = writeHistory([
    "0 :invoke :write 6",
    "0 :fail :write 6",
    "1 :invoke :read nil",
    "1 :ok :read 6",
  ]);
  const runs = await readLog(file, { spec: "Register", fromLog: toConverter(fromRegisterHistory) });
  expect(runs.ok && runs.value[0]?.events.map(describeFailedSource)).toEqual([
    expect.stringContaining("at line 2"),
  ]);
});

it.each(["{:process 0, :type :o", "\0\0\0"])(
  "does not pair an invocation with a response beyond the lost record %j",
  async (lost) => {
    const [run] = await readRunsFromLines([
      "{:process 0, :type :invoke, :f :write, :value 1}",
      lost,
      "{:process 0, :type :fail, :f :write, :value 2}",
    ]);
    expect(run).toMatchObject({ gap: 2, events: [{ action: "Write", args: { v: 1 }, ended: undefined }] });
  },
);
