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
    ["pretty-printed JSON", JSON.stringify([{ action: "Open" }, { action: "Shut" }], null, 2)],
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
    [
      "pretty-printing",
      `${JSON.stringify(HEADER, null, 2)}\n`,
      [1, 2, 3, 4, 5].map((line) => `TRC018:${line}`),
    ],
  ])("keeps its precise errors: %s", async (_, text, expected) => {
    expect((await problemsOf(text)).map(({ code, line }) => `${code}:${line}`)).toEqual(expected);
  });
});
