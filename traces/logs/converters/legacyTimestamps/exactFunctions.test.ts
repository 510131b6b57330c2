import { writeFileSync } from "node:fs";
import { Session } from "node:inspector";
import path from "node:path";
import { describe, expect, test, vi } from "vitest";
import { directoryForSuite } from "../../../fixtures/temporaryDirectory.ts";
import type { Trace } from "../../../format/trace.ts";
import type { Result } from "../../../problem.ts";
import type { Functions } from "./converterCopy.ts";
import { ExactFunctions } from "./exactFunctions.ts";
import { readRunLogs } from "../fromRun.ts";
import type { LogPlace } from "../../logEvent.ts";
import { readLog } from "../../readLog.ts";

const directory = directoryForSuite();

/** The types claim numbers, as the released converters do. */
type Fields = Readonly<{ op: string; id: number; ts: number; inner: string }>;
type Converter = (record: Fields, place: LogPlace) => unknown;

const [ID, TIME] = [1541815603606036481n, 1767225600123456789n];

const recordOf = (op: string, index: number): string => {
  const fields = `"id":${ID + BigInt(index)},"ts":${TIME + BigInt(index) * 2_000_000n}`;
  return `{"op":"${op}",${fields},"inner":${JSON.stringify(`{${fields}}`)}}\n`;
};

const write = (name: string, ops: readonly string[]): string => {
  writeFileSync(path.join(directory, name), ops.map(recordOf).join(""));
  return path.join(directory, name);
};

/** `load` stands for a config file: each call has its own state. */
const open = (load: () => Functions): ExactFunctions =>
  new ExactFunctions(load(), () => Promise.resolve(load()));

const summarize = (traces: Result<readonly Trace[]>) =>
  traces.ok
    ? {
        args: traces.value.flatMap(({ events }) => events.map(({ event }) => event.args)),
        rounded:
          traces.value[0]?.records?.warnings?.map(({ message }) => /"(\w+)"/u.exec(message)?.[1]) ?? [],
      }
    : traces.problems.map(({ message }) => message).join();

const read = async (create: () => Converter, ops = ["A", "B", "C"]) => {
  const fromLog = open(() => ({ fromLog: create() })).fromLog();
  return summarize(await readLog(write("app.log", ops), { spec: "S", fromLog }));
};

const IDS = [0n, 1n, 2n].map((index) => ({ id: { "#bigint": String(ID + index) } }));
const toMillis = (nanoseconds: number): number => nanoseconds / 1e6;
const attempt = <Value>(compute: () => Value): Value | undefined => {
  try {
    return compute();
  } catch {
    return undefined;
  }
};
const timeOf = (id: number): number => Number(BigInt(id) >> 22n);

test("a converter that computes with bigints gets all digits, however it is written", async () => {
  const converter: Converter = ({ op, id }) => ({
    action: op,
    args: { id: id.toString(16) },
    at: timeOf(id),
  });
  expect(await read(() => converter)).toEqual({
    args: [0n, 1n, 2n].map((index) => ({ id: (ID + index).toString(16) })),
    rounded: [],
  });
});

describe("a timestamp that is used as a number is rounded, and nothing else", () => {
  test.each<readonly [string, Converter]>([
    ["divided", ({ op, id, ts }) => ({ action: op, args: { id }, at: ts / 1e6 })],
    [
      "by another function",
      (record) => ({ action: "A", args: { id: record.id }, order: toMillis(record.ts) }),
    ],
    [
      "with a random id",
      ({ op, id, ts }) => ({ action: op, args: { id }, at: ts / 1e6, id: crypto.randomUUID() }),
    ],
    [
      "with a random id on a later record",
      ({ op, id, ts }) => ({ action: op, args: { id }, at: ts / 1e6, id: op === "B" ? Math.random() : op }),
    ],
    [
      "where only the time would be lost",
      ({ op, id, ts }) => ({ action: op, args: { id }, at: attempt(() => ts / 1e6) }),
    ],
    ["as a date", ({ op, id, ts }) => ({ action: op, args: { id }, at: new Date(Math.floor(ts / 1e6)) })],
    [
      "in embedded JSON",
      ({ op, inner }) => {
        const { id, ts } = JSON.parse(inner) as Fields;
        return { action: op, args: { id }, at: ts * 1e-6 };
      },
    ],
    [
      "relative to an earlier record",
      ({ op, id, ts }, { earlier }) => {
        const first = earlier[0] as Fields | undefined;
        return { action: op, args: { id }, at: first === undefined ? 0 : (ts - first.ts) / 1e6 };
      },
    ],
    [
      "where the converter catches the error",
      ({ op, id, ts }) => {
        try {
          return { action: op, args: { id }, at: op === "A" ? 0 : ts / 1e6 };
        } catch {
          return null;
        }
      },
    ],
    [
      "by a function that also accepts a text",
      ({ op, id, ts }) => ({
        action: op,
        args: { id },
        at: typeof ts === "number" ? ts / 1e6 : Date.parse(ts),
      }),
    ],
    [
      "where a rounded id would be ignored",
      ({ op, id, ts }) => typeof id === "bigint" && { action: op, args: { id }, at: ts / 1e6 },
    ],
  ])("%s", async (_, converter) =>
    expect(await read(() => converter)).toEqual({ args: IDS, rounded: ["ts"] }),
  );

  test("for a converter with state, wherever the first timestamp is", async () => {
    const create = (): Converter => {
      let [count, start] = [0, undefined as number | undefined];
      return ({ op, ts }) => {
        count += 1;
        start ??= ts;
        return op === "A" ? null : { action: op, args: { count, ms: Math.round((ts - start) / 1e6) } };
      };
    };
    expect(await read(create, [...Array<string>(500).fill("A"), "B", "C"])).toEqual({
      args: [
        { count: 501, ms: 1000 },
        { count: 502, ms: 1002 },
      ],
      rounded: ["ts"],
    });
  });

  test("for state that spans several logs", async () => {
    const fromLog = open(() => {
      let count = 0;
      const converter: Converter = ({ op, ts }) => ({
        action: op,
        args: { n: (count += 1) },
        at: op === "A" ? 0 : ts / 1e6,
      });
      return { fromLog: converter };
    }).fromLog();
    await readLog(write("first.log", ["A", "A"]), { spec: "S", fromLog });
    const second = await readLog(write("second.log", ["A", "B"]), { spec: "S", fromLog });
    expect(summarize(second)).toMatchObject({ args: [{ n: 3 }, { n: 4 }] });
  });

  test.each<readonly [string, Converter, (record: Fields) => number]>([
    ["fromLog", (record) => ({ ...record, inner: record.ts / 1e6 }), ({ inner }) => Number(inner)],
    ["fromRun", (record) => record, ({ ts }) => ts / 1e6],
  ])("with fromRun, in %s", async (_, extract, at) => {
    const convert = (records: Fields[]) =>
      records.splice(0).map((record) => ({ action: record.op, args: { id: record.id }, at: at(record) }));
    const functions = open(() => ({ fromLog: extract, fromRun: convert }));
    const converters = {
      spec: "S",
      fromLog: functions.fromLog(),
      fromRun: functions.ofRecords("fromRun"),
    };
    const run = await readRunLogs([write("app.log", ["A", "B", "C"])], converters);
    expect(summarize(run.ok ? { ok: true, value: run.value.traces } : run)).toEqual({
      args: IDS,
      rounded: ["ts"],
    });
  });
});

test.each<readonly [string, Converter]>([
  ["a remainder", ({ op, id }) => ({ action: op, args: { shard: id % 16 } })],
  ["a mask", ({ op, id }) => ({ action: op, args: { low: id & 255 } })],
  ["a binary shift", ({ op, id }) => ({ action: op, args: { high: Math.floor(id / 2) % 64 } })],
  ["a comparison", ({ op, ts }) => ({ action: op, args: { isLate: ts >= TIME }, at: ts / 1e6 })],
  ["an id", ({ op, id }) => ({ action: op, id: `e${id % 4}`, at: id / 1e6 })],
  [
    "the distance to an earlier record",
    ({ op, ts }, { earlier }) => ({
      action: op,
      args: { n: ts - ((earlier[0] as Fields | undefined)?.ts ?? ts) },
      at: ts / 1e6,
    }),
  ],
  [
    "a remainder whose error is caught",
    ({ op, id }) => attempt(() => ({ action: op, args: { n: id % 16 } })),
  ],
  ["an optional value", ({ op, id }) => ({ action: op, args: { n: attempt(() => id % 16) } })],
  ["a sum", ({ op, id }) => ({ action: op, args: { next: id + 1 } })],
  ["a text", ({ op, id }) => ({ action: op, args: { id: id.toString(16) }, at: id / 1e6 })],
  ["a key", ({ op, id }) => ({ action: op, run: id % 4, at: id / 1e6 })],
  ["a later record", ({ op, id }) => ({ action: op, args: { n: op === "C" ? id % 2 : 0 }, at: id / 1e6 })],
  ["a value called at", ({ op, id }) => ({ action: op, args: { at: id % 10 } })],
  [
    "the converter's own bigint",
    ({ op, ts }) => ({ action: op, at: (BigInt(ts) as unknown as number) / 1e6 }),
  ],
])("a field is not rounded if its last digits reach %s", async (_, converter) =>
  expect(await read(() => converter)).toContain("arrives as a bigint"),
);

test("every record is probed, however late it comes", async () => {
  const converter: Converter = ({ op, ts }) => ({
    action: op,
    args: { n: op === "B" ? ts % 1000 : 0 },
    at: ts / 1e6,
  });
  expect(await read(() => converter, [...Array<string>(300).fill("A"), "B"])).toContain("Number(ts) / 1e6");
});

test("a caught error is noticed after many lines of text, and for a bigint of an earlier record", async () => {
  const file = path.join(directory, "text.log");
  writeFileSync(file, `INFO {"ts":${TIME}}\n${"  at a.frame\n".repeat(2100)}INFO {"op":"A"}\n`);
  const fromLog = open(() => {
    let latest = 0;
    const convert = ({ op, ts }: Partial<Fields>) => {
      latest = ts ?? latest;
      return op && { action: op, args: { n: 1 }, at: latest / 1e6 };
    };
    return { fromLog: (line: string) => attempt(() => convert(JSON.parse(line.slice(5)) as Fields)) };
  }).fromLog();
  expect(summarize(await readLog(file, { spec: "S", fromLog }))).toEqual({
    args: [{ n: 1 }],
    rounded: ["ts"],
  });
});

describe("state that the copies share is refused", () => {
  test.each(["before", "after"])("if it changes %s the division", async (when) => {
    const seen = new Set<string>();
    const isNew = (op: string): boolean => seen.size < seen.add(op).size;
    const converter: Converter = ({ op, ts }) => {
      const [wasNew, at] = [when === "before" && isNew(op), ts / 1e6];
      return (wasNew || isNew(op)) && { action: op, at };
    };
    expect(await read(() => converter)).toContain("Number(ts) / 1e6");
  });

  test("if it is a global variable, even if all copies agree", async () => {
    const converter: Converter = ({ ts }) => {
      const action = "hasStarted" in globalThis ? "Step" : "Start";
      vi.stubGlobal("hasStarted", true);
      return { action, at: ts / 1e6 };
    };
    expect(await read(() => converter).finally(vi.unstubAllGlobals)).toContain("Number(ts) / 1e6");
  });
});

test("fromRun gets the digits of a timestamp that fromLog has divided and passed on", async () => {
  const functions = open(() => ({
    fromLog: ({ ts }: Fields) => ({ nanos: ts, millis: ts / 1e6 }),
    fromRun: (records: { nanos: bigint }[]) =>
      records.map(({ nanos }) => ({ action: "A", args: { n: String(nanos) } })),
  }));
  const converters = { spec: "S", fromLog: functions.fromLog(), fromRun: functions.ofRecords("fromRun") };
  const run = await readRunLogs([write("app.log", ["A"])], converters);
  expect(run.ok && summarize({ ok: true, value: run.value.traces })).toMatchObject({
    args: [{ n: String(TIME) }],
  });
});

test("a converter that catches errors is refused without an inspector", async () => {
  vi.resetModules();
  const connect = vi.spyOn(Session.prototype, "connect").mockImplementation(() => {
    throw new Error("access denied");
  });
  const { callExactly } = await import("./exactCallbacks.ts");
  const call = callExactly(() => attempt(() => JSON.parse(String(TIME)) / 1e6), undefined);
  connect.mockRestore();
  expect(String(call.failure?.error)).toContain("inspector");
});

test("a rounded timestamp is refused as a value", async () => {
  const converter: Converter = ({ op, ts }) => ({ action: op, args: { ts }, at: ts / 1e6 });
  expect(await read(() => converter)).toContain("loses precision");
});

test("earlier is never silently empty", async () => {
  const converter = ({ op }: Fields, { earlier }: Partial<LogPlace> = {}) => ({
    action: op,
    args: { n: earlier?.length },
  });
  expect(await read(() => converter)).toContain("earlier is kept only for");
});
