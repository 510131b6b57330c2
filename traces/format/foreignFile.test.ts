import { describe, expect, it } from "vitest";
import { decodeTrace } from "./decode.ts";

const problemsOf = async (text: string | Buffer, file = "logs/app.log") => {
  const result = await decodeTrace(file, [Buffer.from(text)]);
  return result.ok ? [] : result.problems;
};

const HEADER = { format: "tla-trace", version: 1, spec: "Gate" };

describe("a file that is not a trace", () => {
  it.each([
    ["text", "12:00:01 INFO gate opened\n".repeat(3)],
    ["text without a final newline", "opened\nshut"],
    ["logfmt", "level=info action=Open state=open\n".repeat(500)],
    ["pino", '{"level":30,"time":1,"pid":7,"hostname":"h","action":"Open","msg":"opened"}\n'.repeat(3)],
    ["JSON with fields that events have too", '{"id":1,"node":"a","op":"Open"}\n'.repeat(3)],
    ["JSON with a field that headers have", '{"format":"a4","job":1,"user":"eva"}\n'.repeat(3)],
    ["JSON after a banner", 'listening\n{"kind":"step"}\n'],
    ["pretty-printed JSON", JSON.stringify([{ op: "Open" }, { op: "Shut" }], null, 2)],
    ["text with times in brackets", "[12:00:01] opened\n".repeat(3)],
    ["one JSON document", '{"threads":{"t0":[]}}'],
  ])("gets one error that leads to a converter: %s", async (_, text) => {
    const [problem, ...others] = await problemsOf(text);
    expect(others).toEqual([]);
    expect(problem).toMatchObject({ code: "TRC020", file: "logs/app.log" });
    expect(problem?.repair).toMatch(/fromLog.* init --log logs\/app\.log$/);
  });

  it.each(["-", "/dev/stdin", "my app.log", "$(x).log"])("does not put %s into a command", async (file) => {
    expect((await problemsOf("opened\n", file))[0]?.repair).toMatch(/--log FILE$/);
  });

  it("is not read to its end", async () => {
    function* infiniteLog(): Generator<Buffer> {
      for (;;) yield Buffer.from("opened\n");
    }
    expect(await decodeTrace("app.log", infiniteLog())).toMatchObject({ problems: [{ code: "TRC020" }] });
  });
});

describe("a trace with mistakes", () => {
  it.each([
    ["a misspelled field", '{"acton":"Open"}\n'.repeat(2), ["TRC020:1", "TRC024:2"]],
    ["an extra field", '{"action":"Open","ts":1}\n'.repeat(2), ["TRC020:1", "TRC024:2"]],
    ["a misspelled header", '{"fromat":"tla-trace","version":1,"spec":"Gate"}\n', ["TRC020:1"]],
    ["output before the header", `starting\n${JSON.stringify(HEADER)}\n{"action":"Open"}\n`, ["TRC018:1"]],
    ["single quotes", "{'action': 'Open'}\n".repeat(2), ["TRC018:1", "TRC018:2"]],
    ["a truncated header", '{"form', ["TRC019:1"]],
    ["another encoding", Buffer.from("caf\xe9\n", "latin1"), ["TRC013:1"]],
  ])("keeps its precise errors: %s", async (_, text, expected) => {
    expect((await problemsOf(text)).map(({ code, line }) => `${code}:${line}`)).toEqual(expected);
  });
});

describe("a trace that is a JSON document", () => {
  const events = Array.from({ length: 200 }, () => ({ action: "Open", args: { by: ["eva"] } }));
  const lines = [HEADER, ...events].map((value) => JSON.stringify(value));

  it.each([
    ["an array on one line", JSON.stringify(events), "one JSON array", ".[]"],
    ["an array with an element on each line", `[\n${lines.join(",\n")}\n]\n`, "one JSON array", ".[]"],
    ["an array that starts with its first element", `[${lines.join(",\r\n")}]`, "one JSON array", ".[]"],
    ["a pretty-printed array", JSON.stringify([HEADER, ...events], null, 2), "one JSON array", ".[]"],
    ["an array in an object", JSON.stringify({ run: 1, events }, null, 2), 'array "events"', ".events[]"],
    [
      "a nested array",
      JSON.stringify({ tags: ["a"], run: { events } }, null, 2),
      'array "run.events"',
      ".run.events[]",
    ],
    [
      "events with another first key",
      JSON.stringify({ log: [{ at: 1, ...events[0] }] }, null, 2),
      'array "log"',
      ".log[]",
    ],
    ["pretty-printed lines", `${JSON.stringify(HEADER, null, 2)}\n`, "span several lines", "."],
  ])("gets one error with a conversion: %s", async (_, text, layout, filter) => {
    const [problem, ...others] = await problemsOf(text, "run.json");
    expect(others).toEqual([]);
    expect(problem).toMatchObject({ code: "TRC020", line: 1 });
    expect(problem?.message).toContain(layout);
    expect(problem?.source).toMatch(/^[[{]/);
    expect(problem?.repair).toContain(`jq -c "${filter}" run.json > run.lines.ndjson`);
  });
});
