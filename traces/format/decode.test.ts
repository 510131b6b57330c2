import { describe, expect, test, vi } from "vitest";
import { TRACE_CODES } from "./codes.ts";
import { decodeTrace, type DecodeOptions } from "./decode.ts";
import type { Problem } from "../problem.ts";

// These tests can be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const HEADER = '{"format":"tla-trace","version":1,"spec":"Spec"}';
const event = (seq: number, extraFields = ""): string => `{"seq":${seq},"action":"Next"${extraFields}}`;
const file = (...lines: string[]): string => [HEADER, ...lines, ""].join("\n");
const traceWithValue = (value: string): string => file(`{"seq":1,"state":{"x":${value}}}`);

const problemsOf = async (source: string | Buffer, options?: DecodeOptions): Promise<readonly Problem[]> => {
  const stream = (async function* () {
    for (let at = 0; at < source.length; at += 7)
      yield await Promise.resolve(Buffer.from(source.slice(at, at + 7)));
  })();
  const decoded = await decodeTrace("t.ndjson", typeof source === "string" ? source : stream, options);
  return decoded.ok ? [] : decoded.problems;
};
const codesAndLines = async (source: string | Buffer, options?: DecodeOptions): Promise<readonly string[]> =>
  (await problemsOf(source, options)).map(({ code, line }) => `${code}:${line ?? "file"}`);

/** A trace with one event per clock. Each event belongs to the first node in its clock. */
const traceWithClocks = (...clocks: readonly Readonly<Record<string, number>>[]): string =>
  file(
    ...clocks.map((clock, index) =>
      event(index + 1, `,"node":"${Object.keys(clock)[0] ?? ""}","clock":${JSON.stringify(clock)}`),
    ),
  );

/** The title, the expected `code:line`, the file content, and any non-default options. */
type RejectedCase = readonly [string, string, string | Buffer, DecodeOptions?];

const REJECTED: readonly RejectedCase[] = [
  ["empty file", "TRC010:file", ""],
  ["header only", "TRC011:1", file()],
  ["header only, no newline", "TRC011:1", HEADER],
  ["not UTF-8", "TRC013:3", Buffer.from(file(event(1), event(2, ',"node":"\xe9"')), "latin1")],
  ["long line", "TRC014:3", file(event(1), event(2, `,"node":"${"0".repeat(2 ** 23)}"`))],
  ["deep value", "TRC015:2", traceWithValue(`${"[".repeat(63)}${"]".repeat(63)}`)],
  [
    "nesting deep enough to overflow the stack",
    "TRC015:2",
    traceWithValue(`${"[".repeat(500_000)}${"]".repeat(500_000)}`),
  ],
  ["too many events", "TRC016:4", file(event(1), event(2), event(3), event(4)), { maxEvents: 2 }],
  ["NUL bytes left by a crash", "TRC013:3", file(event(1), "\0".repeat(40), event(2))],
  ["not JSON", "TRC018:3", file(event(1), "seq 2", event(3))],
  ["a comment above the header", "TRC018:1", `// by hand\n${file(event(1))}`],
  ["two values on a line", "TRC018:2", file(`${event(1)}${event(2)}`)],
  ["truncated last line", "TRC019:3", `${file(event(1))}{"seq":2,"act`],
  ["truncated inside a character", "TRC019:2", Buffer.from(`${file()}{"seq":1,"node":"é`).subarray(0, -1)],
  ["neither a header nor an event", "TRC020:1", `{"level":"info"}\n${event(1)}\n`],
  ["the header and the first event are lost", "TRC051:1", `${event(2)}\n${event(3)}\n`],
  ["a header after an event", "TRC023:2", `${event(1)}\n${file(event(2))}`],
  ["header not an object", "TRC020:1", `[]\n${event(1)}\n`],
  ["wrong format", "TRC021:1", file(event(7)).replace("tla-trace", "itf")],
  ["wrong version", "TRC022:1", file(event(7)).replace('"version":1', '"version":2')],
  ["version as a string", "TRC022:1", file(event(7)).replace('"version":1', '"version":"1"')],
  ["no version", "TRC022:1", file(event(7)).replace('"version":1,', "")],
  ["second header", "TRC023:3", file(event(1), HEADER, event(1))],
  ["unknown field of an event", "TRC024:2", file(event(1, ',"states":{}'))],
  ["unknown field __proto__", "TRC024:2", file(event(1, ',"__proto__":{}'))],
  ["unknown field of the header", "TRC024:1", file(event(1)).replace('"spec"', '"sepc":1,"spec"')],
  ["header without spec", "TRC025:1", file(event(1)).replace(',"spec":"Spec"', "")],
  ["producer without name", "TRC025:1", file(event(1)).replace("}", ',"producer":{}}')],
  ["seq as a string", "TRC026:2", file('{"seq":"1","action":"Next"}')],
  ["seq 0", "TRC026:2", file(event(0))],
  ["empty action", "TRC026:2", file('{"seq":1,"action":""}')],
  ["received as an array", "TRC026:2", file(event(1, ',"received":["m"]'))],
  ["event not an object", "TRC026:2", file("[1]")],
  ["duplicate field", "TRC027:2", file(event(1, ',"action":"Other"'))],
  ["duplicate variable", "TRC027:2", file('{"seq":1,"state":{"x":1,"y":[],"\\u0078":2}}')],
  ["duplicate next to a large integer", "TRC027:2", file('{"seq":1,"state":{"x":1,"x":9007199254740993}}')],
  ["null value", "TRC028:2", traceWithValue("[1,null]")],
  ["null argument", "TRC028:2", file(event(1, ',"args":{"i":null}'))],
  ["null field", "TRC028:2", file(event(1, ',"node":null'))],
  ["null constant", "TRC028:1", file(event(1)).replace("}", ',"constants":{"N":null}}')],
  ["neither action nor state", "TRC029:2", file('{"seq":1,"node":"S1"}')],
  ["no action and an empty state", "TRC029:2", file('{"seq":1,"state":{}}')],
  ["a response before its invocation", "TRC037:2", file('{"seq":1,"action":"A","began":10,"ended":-1}')],
  [
    "a response one nanosecond early",
    "TRC037:2",
    file('{"seq":1,"action":"A","began":1766420000000000002,"ended":1766420000000000001}'),
  ],
  [
    "an early response on its own line",
    "TRC037:3",
    file('{"seq":1,"action":"A","id":"a","began":10}', '{"seq":2,"id":"a","ended":0}'),
  ],
  ["infinite", "TRC030:2", traceWithValue("1e999")],
  ["too many digits", "TRC030:2", traceWithValue("9".repeat(19_729))],
  ["a fraction that rounds to an integer", "TRC038:2", traceWithValue("1.00000000000000000001")],
  ["a fraction that rounds to zero", "TRC038:2", traceWithValue("1e-999")],
  ["fraction as seq", "TRC031:2", file('{"seq":1.5,"action":"Next"}')],
  ["#set that is not an array", "TRC032:2", traceWithValue('{"#set":{"a":1}}')],
  ["#tup with another key", "TRC032:2", traceWithValue('{"#tup":[],"a":1}')],
  ["#map of triples", "TRC032:2", traceWithValue('{"#map":[[1,2,3]]}')],
  ["#map with a duplicate key", "TRC032:2", traceWithValue('{"#map":[[1,"a"],[{"#bigint":"1"},"b"]]}')],
  ["#at inside a key", "TRC032:2", traceWithValue('{"#map":[[{"#at":[[1,2]]},1]]}')],
  ["a change in args", "TRC032:2", file(event(1, ',"args":{"i":{"#added":[1]}}'))],
  ["a change inside a record", "TRC032:2", traceWithValue('{"a":{"#appended":[1]}}')],
  ["#at with another key", "TRC032:2", traceWithValue('{"#at":[[1,2]],"a":1}')],
  ["an empty #at", "TRC032:2", traceWithValue('{"#at":[]}')],
  ["#at with an entry that is not a pair", "TRC032:2", traceWithValue('{"#at":[["S1"]]}')],
  ["#at with a duplicate key", "TRC032:2", traceWithValue('{"#at":[["S1",1],["S1",2]]}')],
  ["#bigint with a leading zero", "TRC032:2", traceWithValue('{"#bigint":"007"}')],
  ["unknown # key", "TRC032:2", traceWithValue('{"#unserializable":"x"}')],
  ["a variable name that starts with #", "TRC032:2", file('{"seq":1,"state":{"#set":[]}}')],
  ["args without action", "TRC034:2", file('{"seq":1,"state":{"x":1},"args":{"i":1}}')],
  ["expect refers to a line without an event", "TRC035:1", file(event(1)).replace("}", expectField(3, 2))],
  ["expect with the wrong seq", "TRC035:1", file(event(1), event(2)).replace("}", expectField(3, 1))],
  [
    "a node that the header does not list, reported once",
    "TRC036:3",
    file(event(1, ',"node":"A"'), event(2, ',"node":"B"'), event(3, ',"node":"B"')).replace(
      "}",
      ',"nodes":["A"]}',
    ),
  ],
  ["duplicate seq", "TRC050:4", file(event(1), event(2), event(2), event(3))],
  ["duplicate seq in place of another", "TRC050:4", file(event(1), event(2), event(2), event(4))],
  ["missing seq", "TRC051:4", file(event(1), event(2), event(4), event(5))],
  ["first seq is not 1", "TRC051:2", file(event(2), event(3))],
  ["a skipped seq after an event without one", "TRC051:4", file(event(1), '{"action":"Next"}', event(4))],
  [
    "nodeSeq decreases",
    "TRC052:3",
    file(event(1, ',"node":"A","nodeSeq":2'), event(2, ',"node":"A","nodeSeq":1')),
  ],
  [
    "nodeSeq decreases once, then increases",
    "TRC052:3",
    file(event(1, ',"nodeSeq":5'), event(2, ',"nodeSeq":3'), event(3, ',"nodeSeq":4')),
  ],
  ["duplicate nodeSeq", "TRC052:3", file(event(1, ',"nodeSeq":2'), event(2, ',"nodeSeq":2'))],
  ["receive before send", "TRC053:2", file(event(1, ',"received":"m"'), event(2, ',"sent":["m"]'))],
  ["receive in the sending event", "TRC053:2", file(event(1, ',"received":"m","sent":["m"]'))],
  ["message sent twice", "TRC054:3", file(event(1, ',"sent":["m"]'), event(2, ',"sent":["n","m"]'))],
  ["event listed after its causal successor", "TRC055:3", traceWithClocks({ A: 1, B: 1 }, { B: 1 })],
  ["clock decreases", "TRC055:3", traceWithClocks({ A: 1, B: 2 }, { A: 2, B: 1 })],
  ["clock without node", "TRC055:2", file(event(1, ',"clock":{"A":1}'))],
  ["message twice in one event", "TRC054:2", file(event(1, ',"sent":["m","m"]'))],
];

function expectField(line: number, seq: number): string {
  return `,"expect":{"verdict":"diverges","line":${line},"seq":${seq},"mistake":"m"}}`;
}

describe("an invalid trace produces exactly one problem, with a code and a line", () => {
  const cases = REJECTED.map(([title, expected, source, options]) => ({ title, expected, source, options }));
  test.each(cases)("$title: $expected", async ({ expected, source, options }) => {
    expect(await codesAndLines(source, options)).toEqual([expected]);
  });

  test("the cases above cover every code that applies to a single file", () => {
    const tested = new Set(REJECTED.map(([, expected]) => expected.slice(0, 6)));
    const names = Object.keys(TRACE_CODES);
    const singleFileCodes = names.filter((name) => /^TRC0([123]|5)/u.test(name));
    expect([...tested].sort()).toEqual(singleFileCodes.sort());
  });

  test("a problem includes the file, the expected and actual values, and a suggested fix", async () => {
    const [problem] = await problemsOf(traceWithValue('{"a":[1,{"b c":null}]}'));
    expect(problem).toEqual({
      code: "TRC028",
      file: "t.ndjson",
      line: 2,
      message: 'state.x.a[1]["b c"]: expected a TLA+ value, found null',
      repair: 'Replace null with the name of the model value that represents null, such as "Nil".',
    });
  });
});

test("each node that the header does not list is reported", async () => {
  const text = file(event(1, ',"node":"B"'), event(2, ',"node":"C"')).replace("}", ',"nodes":["A"]}');
  expect(await codesAndLines(text)).toEqual(["TRC036:2", "TRC036:3"]);
});

describe("a trace is accepted", () => {
  const ACCEPTED: readonly (readonly [string, string])[] = [
    ["no newline at the end", `${HEADER}\n${event(1)}`],
    ["carriage returns", file(event(1), event(2)).replaceAll("\n", "\r\n")],
    ["blank lines", `\n${file(event(1), " \t", event(2), "\r")}\n\n  `],
    ["state alone", traceWithValue("1")],
    [
      "the smallest and largest 32-bit integers",
      traceWithValue('[2147483647,-2147483648,{"#bigint":"-2147483648"}]'),
    ],
    ["64 levels of nesting", traceWithValue(`${"[".repeat(62)}${"]".repeat(62)}`)],
    ["a message sent in another file", file(event(1, ',"received":"elsewhere"'))],
    [
      "a message received twice",
      file(event(1, ',"sent":["m"]'), event(2, ',"received":"m"'), event(3, ',"received":"m"')),
    ],
    ["nodeSeq that skips a number", file(event(1, ',"nodeSeq":1'), event(2, ',"nodeSeq":3'))],
    ["an expectation", file(event(1)).replace("}", expectField(2, 1))],
    ["the same key in different objects", traceWithValue('[{"a":1},{"a":{"a":2}},"\\"a\\":1,\\"a\\":2"]')],
    ["a fractional Unix timestamp", file(event(1, ',"at":1767225600000.25'))],
  ];

  test.each(ACCEPTED)("%s", async (_, text) => {
    expect(await codesAndLines(text)).toEqual([]);
    expect(await codesAndLines(Buffer.from(text))).toEqual([]);
  });

  test("and decoded to a header and events with line numbers", async () => {
    const decoded = await decodeTrace("t.ndjson", file(event(1), event(2, ',"state":{"x":{"#set":["a"]}}')));
    expect(decoded).toEqual({
      ok: true,
      value: {
        file: "t.ndjson",
        header: { format: "tla-trace", version: 1, spec: "Spec" },
        events: [
          { line: 2, event: { seq: 1, action: "Next" } },
          { line: 3, event: { seq: 2, action: "Next", state: { x: { "#set": ["a"] } } } },
        ],
      },
    });
  });

  test("without events, if allowed", async () => {
    expect(await codesAndLines(file(), { allowNoEvents: true })).toEqual([]);
  });
});

describe("multiple problems", () => {
  test("are all reported in one pass, in line order", async () => {
    const text = file(
      '{"seq":1,"received":"m","foo":null}',
      "oops",
      event(3),
      event(5, ',"sent":["m"]'),
      event(5),
    );
    expect(await codesAndLines(text)).toEqual(["TRC024:2", "TRC018:3", "TRC051:5", "TRC050:6"]);
  });

  test("a receive before two sends is reported once, and so is the duplicate send", async () => {
    const send = ',"sent":["m"]';
    const text = file(event(1, ',"received":"m"'), event(2, send), event(3, send));
    expect(await codesAndLines(text)).toEqual(["TRC053:2", "TRC054:4"]);
  });

  test("are only counted beyond the limit", async () => {
    const lines = Array.from({ length: 250 }, (_, index) => `{"seq":${index + 1},"node":"A"}`);
    const problems = await problemsOf(file(...lines));
    expect(problems).toHaveLength(101);
    expect(problems.at(99)?.line).toBe(101);
    expect(problems.at(100)?.code).toBe("TRC090");
    expect(problems.at(100)?.message).toContain("150");
  });

  test("decoding stops at a second header or an unsupported version", async () => {
    expect(await codesAndLines(file(event(1), HEADER, event(1), "oops"))).toEqual(["TRC023:3"]);
    expect(await codesAndLines(`${HEADER.replace("1", "9")}\noops\n`)).toEqual(["TRC022:1"]);
  });
});

test.each([
  ["a header", `${event(1)}\n${event(2)}\n`],
  ["seq", file('{"action":"Next"}', '{"action":"Next"}')],
  ["both", '{"action":"Next"}\n{"action":"Next"}\n'],
])("a trace may omit %s", async (_, text) => {
  expect(await decodeTrace("a.ndjson", text)).toMatchObject({
    value: { events: [{ event: { seq: 1, action: "Next" } }, { event: { seq: 2, action: "Next" } }] },
  });
});

test("a late field before a gap shows that the lost events may have been late, even if it is 0", async () => {
  const gapOf = async (fields: string) => {
    const trace = await decodeTrace("a.ndjson", file(event(1, fields), '{"gap":"lost"}'));
    return trace.ok && trace.value.gap?.unread;
  };
  expect([await gapOf(""), await gapOf(',"late":0')]).toEqual([undefined, ["late"]]);
});

test("every field with values keeps the digits of a large integer", async () => {
  const fields = (value: string): string =>
    `,"args":{"n":${value}},"state":{"x":[${value}]},"before":{"x":${value}},"where":{"P":{"n":${value}}},"silent":[{"action":"A","times":[0,1],"args":{"n":${value}}}]`;
  const digits = "18446744073709551617";
  expect(await decodeTrace("a.ndjson", file(event(1, fields(digits))))).toMatchObject({
    value: { events: [{ event: JSON.parse(event(1, fields(`{"#bigint":"${digits}"}`))) as unknown }] },
  });
});
