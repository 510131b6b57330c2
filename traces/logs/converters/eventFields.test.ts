import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../fixtures/temporaryDirectory.ts";
import { integers64 } from "../../fixtures/integers.ts";
import { decodeTrace } from "../../format/decode.ts";
import { mistakeOf } from "../../format/repeatedProblems.ts";
import type { Trace } from "../../format/trace.ts";
import { mergeTraces } from "../../ordering/merge.ts";
import { compare } from "../../ordering/times.ts";
import type { Result } from "../../problem.ts";
import { readRunLogs } from "./fromRun.ts";
import type { FromLog, FromRun } from "../logEvent.ts";
import { toConverter } from "./converter.ts";
import { readLog } from "../fixtures/readLog.ts";
import { parseExactJson } from "../../format/exactJson.ts";

const directory = directoryForSuite();
const file = path.join(directory, "app.log");

type Fields = Readonly<Record<"id" | "start" | "end", number>>;
type Converter = (record: Fields) => unknown;

const read = async (text: string, fromLog: (record: never) => unknown): Promise<Result<Trace>> => {
  writeFileSync(file, text);
  const traces = await readLog(file, { spec: "S", fromLog: toConverter(fromLog as unknown as FromLog) });
  return traces.ok ? mergeTraces(traces.value) : traces;
};

const eventsOf = (trace: Result<Trace>) => {
  if (!trace.ok) throw new Error(JSON.stringify(trace.problems));
  return trace.value.events.map(({ event }) => event);
};

const problemOf = (result: Result<unknown>): string =>
  result.ok
    ? ""
    : result.problems.map(({ code, line, message }) => `${code}:${line ?? ""} ${message}`).join();

const ID = "1541815603606036481";
const RECORD = `{"id":${ID},"start":1766420000000000001,"end":1766420000000000002}`;
const withValue = (v: unknown) => ({ action: "A", args: { v } });

test.for([
  ["a field of the wrong type", (n: number) => `{"id":${n}}`, ({ id }: Fields) => ({ action: id })],
  [
    "a rounded number",
    (n: number) => `{"id":${ID}${n}}`,
    ({ id }: Fields) => withValue(Number(id as unknown)),
  ],
] as const)("%s is one mistake, whatever its values", async ([, recordOf, fromLog]) => {
  const problems = [];
  for (const n of [1, 2]) {
    const result = await read(`${recordOf(n)}\n`, fromLog);
    problems.push(...(result.ok ? [] : result.problems));
  }
  expect(new Set(problems.map(({ message }) => message)).size).toBe(2);
  expect(new Set(problems.map(mistakeOf)).size).toBe(1);
});

const round = (value: unknown): number => Number(value);

describe("a large number", () => {
  const parse = (json: string) => withValue((parseExactJson(json) as Fields).id);
  test.each<readonly [string, string, (record: never) => unknown]>([
    ["in an array", `[\n${RECORD}\n]`, ({ id }: Fields) => withValue(id)],
    ["next to a duplicate key", `{"a":1,"a":2,"id":${ID}}`, ({ id }: Fields) => withValue(id)],
    ["in a line of text", `INFO ${RECORD}`, (line: string) => parse(line.slice(5))],
    [
      "in Docker's wrapper",
      JSON.stringify({ log: `${RECORD}\n`, stream: "stdout" }),
      ({ log }: { log: string }) => parse(log),
    ],
    [
      "next to a divided time",
      RECORD,
      ({ id, start }: Fields) => ({ ...withValue(id), at: round(start) / 1e6 }),
    ],
  ])("arrives exactly %s", async (_, text, fromLog) => {
    expect(eventsOf(await read(text, fromLog))).toMatchObject([withValue({ "#bigint": ID })]);
  });
});

test("no integer beyond 2^53 reaches an event in a rounded form, however the converter reads it", () =>
  fc.assert(
    fc.property(
      fc.oneof(fc.bigInt(2n ** 53n, 2n ** 54n), fc.bigInt(2n ** 53n, 2n ** 70n)),
      fc.constantFrom<BufferEncoding>("utf8", "base64"),
      fc.constantFrom(
        withValue,
        (id: unknown) => ({ action: "A", state: { v: [{ id }] } }),
        ...["run", "node", "received", "id"].map((field) => (id: unknown) => ({ action: "A", [field]: id })),
      ),
      async (id, encoding, toEvent) => {
        const line = `x ${Buffer.from(`{"id":${id}}`).toString(encoding)}`;
        const fromLog = (text: string) =>
          toEvent((JSON.parse(Buffer.from(text.slice(2), encoding).toString()) as Fields).id);
        expect((await read(line, fromLog)).ok).toBe(false);
      },
    ),
  ));

test("a UUID is not taken for a rounded number", async () => {
  const text = `{"request":"7b9e6f3c-524e-412f-9c1e-712345678912","id":${ID}}`;
  expect(eventsOf(await read(text, () => withValue(0)))).toMatchObject([withValue(0)]);
});

test.each<readonly [RegExp, Converter]>([
  [/CFG073:1 .*loses precision/, ({ id }) => withValue(`id-${round(id)}`)],
  [/CFG073:1 .*arrives as a bigint/, ({ id }) => withValue(id % 16)],
  [/CFG073:1 .*Number\(ts\)/, ({ start, end }) => ({ ...withValue(end - start), at: end / 1e6 })],
  [/TRC048:1 v is \d+, a rounded number/, ({ id }) => withValue(round(id) * 2)],
  [/CFG073:1 .*order is rounded/, ({ id }) => ({ action: "A", order: round(id) * 2 })],
  [/TRC048:1 v.0 is null/, () => withValue([null])],
  [/TRC048:1 v is NaN/, () => withValue(NaN)],
  [/TRC048:1 v is an object \(Promise\)/, () => withValue(Promise.resolve(1))],
  [/TRC048:1 N is null/, () => ({ action: "A", constants: { N: null } })],
  [/CFG073:1 .*returned Promise/, () => [Promise.resolve({ action: "A" })]],
  [/CFG073:1 .*args is Map/, () => ({ action: "A", args: new Map([["v", 1]]) })],
  [/CFG073:1 .*ended is NaN/, () => ({ action: "A", began: 1, ended: NaN })],
  [/CFG073:1 .*at is Invalid Date/, () => ({ action: "A", at: new Date("") })],
  [/CFG073:1 .*lost is 3/, () => ({ lost: 3 })],
  [/CFG073:1 .*after is "a"/, () => ({ action: "A", after: "a" })],
  [/CFG073:1 .*run is \{/, () => ({ action: "A", run: { key: 1 } })],
  [/TRC037:1/, () => ({ action: "A", began: 10, ended: -1 })],
  [/TRC037:1/, ({ start, end }) => ({ action: "A", began: end, ended: start })],
])("refuses with %s", async (problem, fromLog) => {
  expect(problemOf(await read(RECORD, fromLog))).toMatch(problem);
});

test("an integer beyond 2^53 is the same value however a record writes it", () =>
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 99 }), fc.integer({ min: 16, max: 40 }), async (digits, zeros) => {
      const plain = `${digits}${"0".repeat(zeros)}`;
      const forms = [plain, `${plain}.0`, `${digits}e${zeros}`, `${digits}.0E+${zeros} `];
      const trace = await read(forms.map((id) => `{"id":${id}}\n`).join(""), ({ id }: Fields) =>
        withValue(id),
      );
      expect(eventsOf(trace).map(({ args }) => args?.["v"])).toEqual(forms.map(() => ({ "#bigint": plain })));
    }),
  ));

describe("operations that are nanoseconds apart", () => {
  const LOG = `${RECORD}\n{"id":2,"start":1766420000000000003,"end":1766420000000000004}\n`;
  test.each<readonly [string, Converter]>([
    ["bigints", ({ start, end }) => ({ action: "A", began: start, ended: end })],
    ["strings", ({ start, end }) => ({ action: "A", began: String(start), ended: String(end) })],
    ["rounded numbers", ({ start, end }) => ({ action: "A", began: round(start), ended: round(end) })],
    [
      "milliseconds",
      ({ start, end }) => ({ action: "A", began: round(start) / 1e6, ended: round(end) / 1e6 }),
    ],
    [
      "two records",
      ({ id, start, end }) => [
        { step: id, action: "A", began: start },
        { step: id, ended: end },
      ],
    ],
  ])("keep their order as %s", async (_, fromLog) => {
    const [first, second] = eventsOf(await read(LOG, fromLog));
    expect(first?.ended).toBeLessThan(second?.began ?? 0);
  });

  test("are refused if their digits are lost", async () => {
    const fromLog: Converter = ({ start, end }) => ({
      action: "A",
      began: round(start) + 1024,
      ended: round(end) + 1024,
    });
    expect(problemOf(await read(LOG, fromLog))).toMatch(/^TRC038:1/);
  });

  test("are sorted exactly or refused, whatever the unit of their order", () =>
    fc.assert(
      fc.property(
        fc.bigInt({ min: 2n ** 60n, max: 2n ** 62n }),
        fc.bigInt({ min: 1n, max: 2000n }),
        fc.constantFrom(1, 1e3, 1e6, 1e9),
        async (time, step, divisor) => {
          const log = `{"id":2,"start":${time + step}}\n{"id":1,"start":${time}}\n`;
          const trace = await read(log, ({ id, start }: Fields) => ({
            ...withValue(id),
            order: round(start) / divisor,
          }));
          if (trace.ok) expect(eventsOf(trace).map(({ args }) => args?.["v"])).toEqual([1, 2]);
          else expect(problemOf(trace)).toMatch(/^CFG073:. .*order is rounded/);
        },
      ),
    ));

  test("may be logged next to a coarser time that is the sort key", async () => {
    const log = '{"end":1790000000001,"start":1790000000001000001}\n';
    expect(await read(log, ({ end }: Fields) => ({ action: "A", order: end }))).toMatchObject({ ok: true });
  });

  test("keep their order in a trace, for any 64-bit times", () =>
    fc.assert(
      fc.property(integers64, async (times) => {
        const lines = times.map((time, index) => `{"seq":${index + 1},"action":"A","at":${time}}`);
        const trace = await decodeTrace(
          "t",
          ['{"format":"tla-trace","version":1,"spec":"S"}', ...lines].join("\n"),
        );
        const merged = eventsOf(trace.ok ? mergeTraces([trace.value]) : trace).map(({ at = 0 }) => at);
        const relation = (list: readonly (number | bigint)[]) =>
          list.map((left) => list.map((right) => compare(left, right)).join());
        expect(relation(merged)).toEqual(relation(times));
      }),
    ));
});

describe("the result of fromRun", () => {
  const readRun = (result: unknown) => {
    writeFileSync(file, RECORD);
    return readRunLogs([file], {
      spec: "S",
      fromLog: toConverter(() => ({})),
      fromRun: (() => result) as FromRun,
    });
  };
  const events = [{ action: "A", file, line: 1 }];

  test("sets the constants of the run", async () => {
    expect(await readRun({ events, constants: { N: 3 } })).toMatchObject({
      value: { traces: [{ header: { constants: { N: 3 } } }] },
    });
  });

  test.each([
    [/returned undefined/, undefined],
    [/unknown field "constant"/, { events, constant: {} }],
    [/events\[1\] is null/, [...events, null]],
    [/timeline\[0\] is "x"/, { events, timeline: ["x"] }],
    [/N is 2 here, but 3/, { events: [{ ...events[0], constants: { N: 2 } }], constants: { N: 3 } }],
    [/loses precision/, [{ ...events[0], ...withValue(String(Number(ID))) }]],
  ])("is refused with %s", async (problem, result) =>
    expect(problemOf(await readRun(result))).toMatch(problem),
  );
});
