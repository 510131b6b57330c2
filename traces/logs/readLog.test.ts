import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { FILE_ENCODINGS } from "../fixtures/fileEncodings.ts";
import type { FromLog } from "./logEvent.ts";
import { toConverter } from "./converters/converter.ts";
import { failure, success } from "../problem.ts";
import { readLog } from "./fixtures/readLog.ts";
import { isTraceStart } from "../files/fileStart.ts";
import { statelessConverter } from "./fixtures/statelessConverter.ts";

const directory = directoryForSuite();

const readFirstRun = async (text: string | Buffer, fromLog: FromLog, lateEvents?: boolean) => {
  const file = path.join(directory, "service.log");
  writeFileSync(file, text);
  const runs = await readLog(file, {
    spec: "Lock",
    fromLog: statelessConverter(fromLog, { lateEvents, maySkip: ["*"] }),
  });
  const [firstRun] = runs.ok ? runs.value : [];
  return firstRun === undefined ? failure(...(runs.ok ? [] : runs.problems)) : success(firstRun);
};

interface Line {
  readonly n: number;
  readonly did?: string;
  readonly held?: unknown;
}

const fromLine: FromLog = (record) => {
  const { n, did, held } = record as Line;
  const ids = { id: n, needs: n > 1 ? n - 1 : undefined };
  return {
    ...ids,
    ...(did !== undefined && { action: did }),
    ...(held !== undefined && { state: { held } }),
  };
};

describe("readLog", () => {
  it("returns a trace whose events have the line numbers of the log", async () => {
    const trace = await readFirstRun('{"n":1,"did":"Acquire"}\n\n{"n":2}\n{"n":3,"held":["c1"]}\n', fromLine);
    expect(trace).toMatchObject({
      ok: true,
      value: {
        header: { spec: "Lock" },
        events: [
          { line: 1, event: { seq: 1, action: "Acquire" } },
          { line: 4, event: { seq: 2, state: { held: ["c1"] } } },
        ],
      },
    });
  });

  it("reads plain text or a single JSON document", async () => {
    const fromText: FromLog = (record) => ({ action: /did (\w+)/.exec(String(record))?.[1] ?? "None" });
    expect(await readFirstRun("12:01 did Acquire\n12:02 did Release\n", fromText)).toMatchObject({
      value: { events: [{ event: { action: "Acquire" } }, { event: { action: "Release" } }] },
    });
    expect(
      await readFirstRun('[\n  {"n":1,"did":"Acquire"},\n  {"n":2,"did":"Release"}\n]', fromLine),
    ).toMatchObject({
      value: { events: [{ event: { action: "Acquire" } }, { event: { action: "Release" } }] },
    });
  });

  it("reads a JSON text sequence", async () => {
    const events = [{ event: { action: "A" } }, { event: { action: "B" } }, { event: { action: "C" } }];
    const mixed = '\u001e{"n":1,"did":"A"}\u001e{"n":2,"did":"B"}\n\u001e{\n "n": 3,\n "did": "C"\n}\n';
    expect(await readFirstRun(mixed, fromLine)).toMatchObject({ value: { events } });
    const truncated = '\u001e{"n":1,"did":"A"}\n\u001e{"n":2,"d\u001e{"n":3,"did":"C"}\n';
    expect(await readFirstRun(truncated, fromLine)).toMatchObject({ value: { gap: { line: 2 } } });
  });

  it("notes that a lost record may have been late, if fromLog or another run shows that", async () => {
    const unreadOf = async (text: string, mayBeLate: boolean) => {
      const fromLog = (record: unknown) => record as never;
      const trace = await readFirstRun(
        `{"run":1,"action":"A"}\n{"run":1,"lost":true}\n${text}`,
        fromLog,
        mayBeLate,
      );
      return trace.ok && trace.value.gap?.unread;
    };
    expect(await unreadOf("", false)).toBeUndefined();
    expect(await unreadOf("", true)).toEqual(["late"]);
    expect(await unreadOf('{"run":2,"action":"A","late":1}', false)).toEqual(["late"]);
  });

  it("adds a gap where a record needs another record that is missing", async () => {
    const trace = await readFirstRun('{"n":1,"did":"A"}\n{"n":3,"did":"B"}\n{"n":4,"did":"C"}\n', fromLine);
    expect(trace).toMatchObject({
      value: {
        events: [{ line: 1 }],
        gap: { line: 2, skipped: 2, reason: expect.stringContaining("needs record 2") as unknown },
      },
    });
  });

  it("rejects a log without events, and reports a fromLog that throws or returns an invalid event", async () => {
    expect(await readFirstRun('{"n":1}\n', fromLine)).toMatchObject({
      ok: false,
      problems: [{ code: "CFG074" }],
    });
    const throwingFromLog: FromLog = (record) => {
      throw new Error(`no ${typeof record}`);
    };
    expect(await readFirstRun('{"n":1}\n', throwingFromLog)).toMatchObject({
      ok: false,
      problems: [{ code: "CFG073", line: 1, message: expect.stringContaining("no object") as unknown }],
    });
    const withEmptyAction = await readFirstRun('{"n":1,"did":"A"}\n{"n":2,"did":""}\n', fromLine);
    expect(withEmptyAction).toMatchObject({ ok: false, problems: [{ code: "TRC026", line: 2 }] });
  });

  it.each(FILE_ENCODINGS)("reads a log saved with %s like plain UTF-8", async (_encoding, encode) => {
    const json = '{"n":1,"did":"Acquire"}\n{"n":2,"held":["é"]}\n';
    expect(await readFirstRun(encode(json), fromLine)).toEqual(await readFirstRun(json, fromLine));
    const fromText: FromLog = (record) => ({ action: /did (.*)$/.exec(String(record))?.[1] });
    expect(await readFirstRun(encode("did A\ndid B\n"), fromText)).toMatchObject(
      await readFirstRun("did A\ndid B\n", fromText),
    );
  });

  it("adds a gap at a truncated record, including one inside a line of text", async () => {
    const events = [{ line: 1, event: { action: "A" } }];
    const truncated = '{"n":1,"did":"A"}\n{"n":2,"di\n{"n":3,"did":"B"}\n';
    expect(await readFirstRun(truncated, fromLine)).toMatchObject({ value: { events, gap: { line: 2 } } });
    const fromEmbeddedJson: FromLog = (record) => {
      try {
        return { action: (JSON.parse(String(record).slice(3)) as Line).did };
      } catch {
        return undefined;
      }
    };
    expect(await readFirstRun('1: {"did":"A"}\n2: {"did\n3: ok\n', fromEmbeddedJson)).toMatchObject({
      value: { events, gap: { line: 2 } },
    });
    expect(await readFirstRun('{"n":1,"did":"A"}\nbad answer: {"n":...\n', fromLine)).not.toHaveProperty(
      "value.gap",
    );
    expect(await readFirstRun('{"n":1,"did', fromLine)).toMatchObject({
      problems: [{ code: "TRC018", line: 1 }],
    });
    expect(await readFirstRun(Buffer.from('{"n":1,"did":"\xe9"}\n', "latin1"), fromLine)).toMatchObject({
      problems: [{ code: "TRC013", line: 1 }],
    });
  });

  const fromText: FromLog = (record) => {
    const [, action, c] = /did (\w+)(?: by (\w+))?/.exec(String(record)) ?? [];
    return { action, args: { c } };
  };
  const fromNestedJson: FromLog = (record) => {
    const { log } = record as { readonly log: string };
    return log.startsWith('{"did":"') && log.endsWith("}") && { action: (JSON.parse(log) as Line).did };
  };

  it.each<readonly [name: string, text: string, fromLog: FromLog, gap: number | undefined]>([
    [
      "a truncated object among plain-text events",
      'did A by b\n{"password": "...\nx {"a": [\ndid B by b',
      fromText,
      undefined,
    ],
    ["NUL bytes among plain-text events", "did A by b\n\0\0\0\ndid B by b", fromText, 2],
    [
      "a truncated record nested in a string field",
      '{"log":"{\\"did\\":\\"A\\"}"}\n{"log":"{\\"did\\":"}',
      fromNestedJson,
      2,
    ],
    [
      "invalid JSON in an unused string field",
      '{"log":"{\\"did\\":\\"A\\"}"}\n{"log":"up","body":"{\\"a\\":"}',
      fromNestedJson,
      undefined,
    ],
    [
      "a truncated record that fromLog marks as not lost",
      '{"did":"A"}\n{"password": "...\n{"did":"B"}',
      (record) =>
        typeof record === "string"
          ? { lost: !record.startsWith('{"password') }
          : { action: (record as Line).did },
      undefined,
    ],
    [
      "a line that reports lost records",
      '{"did":"A"}\n3 messages lost',
      (record) =>
        typeof record === "string" ? { lost: / lost$/.test(record) } : { action: (record as Line).did },
      2,
    ],
  ])("decides whether there is a gap for %s", async (...[, text, fromLog, line]) => {
    const trace = await readFirstRun(text, fromLog);
    expect(trace.ok && trace.value.events[0]).toMatchObject({ line: 1, event: { action: "A" } });
    expect(trace.ok && trace.value.gap?.line).toBe(line);
  });

  const fromAnyText: FromLog = (record) =>
    typeof record === "string" ? { action: "Finish" } : { action: (record as Line).did };
  const [first, last] = ['{"did":"A","by":"Zoë"}', '{"did":"C","n":[3]}'];
  it.each<readonly [name: string, line: string | Buffer]>([
    ["the end is missing", '{"did":"B","n":'],
    ["the start is missing", 'd":"B","n":[3]}'],
    ["almost the whole record is missing", "3}"],
    ["a truncated record is followed by another on the same line", '{"did":"B","n{"did":"B"}'],
    ["the tail of a record is followed by another on the same line", 'n":3}{"did":"B"}'],
    ["the line contains NUL bytes", '\0\0\0\0{"did":"B"}'],
    ["the line ends in the middle of a character", Buffer.from('{"did":"B","by":"Zo\xc3', "latin1")],
  ])("adds a gap at a damaged JSON record even if fromLog accepts any text: %s", async (_name, line) => {
    const log = (...lines: readonly (string | Buffer)[]) =>
      Buffer.concat(lines.flatMap((content) => [Buffer.from(content), Buffer.from("\n")]));
    expect(await readFirstRun(log(first, line, last), fromAnyText)).toMatchObject({
      value: { events: [{ event: { action: "A" } }], gap: { line: 2 } },
    });
    expect(await readFirstRun(log(first, last, line).subarray(0, -1), fromAnyText)).toMatchObject({
      value: { events: [{ event: { action: "A" } }, { event: { action: "C" } }], gap: { line: 3 } },
    });
  });

  it("adds a gap where text follows a JSON record, unless the steps are lines of text", async () => {
    expect(await readFirstRun('{"did":"A"}\n{"did":"B"}warning\n', fromLine)).toMatchObject({
      value: { gap: { line: 2 } },
    });
    const trace = await readFirstRun('{"n":1} did A by b\n{"n":2} idle\n', fromText);
    expect(trace.ok && [trace.value.events.length, trace.value.gap]).toEqual([1, undefined]);
  });

  it("reads plain text that contains braces", async () => {
    const text = '{"ann"} takes 1\n{ben} takes {"job":2}\n{"a": {ben} takes 3\nben} takes "4"}\n';
    const trace = await readFirstRun(text, () => ({ action: "Take" }));
    expect(trace.ok && [trace.value.events.length, trace.value.gap]).toEqual([4, undefined]);
  });

  it("refuses a text line whose arguments could not be extracted", async () => {
    const trace = await readFirstRun("up\ndid A by b\ndid B by-c\n", fromText);
    expect(trace).toMatchObject({ problems: [{ code: "CFG102", line: 3 }] });
  });

  it("refuses banners and reads an array on one line, if fromLog always returns an action", async () => {
    const alwaysTake: FromLog = (record) => ({ action: "Take", state: { held: (record as Line).held } });
    const events = [{ event: { state: { held: 1 } } }, { event: { state: { held: 2 } } }];
    const withBanners = await readFirstRun('up on 3000\n{"held":1}\n  at x.js\n{"held":2}\n', alwaysTake);
    expect(withBanners).toMatchObject({ problems: [{ code: "CFG102", line: 1 }] });
    const fromArray = await readFirstRun('[{"held":1},{"held":2}]', alwaysTake);
    expect(fromArray.ok && fromArray.value.events).toMatchObject(events);
  });

  it("sorts the events by their order field", async () => {
    const byTime: FromLog = (record) => {
      const { did, at } = record as { readonly did: string; readonly at: readonly [string, number] };
      return { action: did, order: [BigInt(at[0]), at[1]] };
    };
    const late = '{"did":"C","at":["1765000000000000002",1]}\n';
    const early = '{"did":"B","at":["1765000000000000001",2]}\n{"did":"A","at":["1765000000000000001",1]}\n';
    const trace = await readFirstRun(late + early, byTime);
    expect(trace.ok && trace.value.events.map(({ line, event }) => [line, event.action])).toEqual([
      [3, "A"],
      [2, "B"],
      [1, "C"],
    ]);
    // The lost record may have happened before all the others.
    expect(await readFirstRun(`${late}{"did`, byTime)).toMatchObject({
      value: { events: [], gap: { line: 2 } },
    });
  });

  it.each([
    ["a misspelled field", '{"State":{"a":1}}', /field "State"/, /Did you mean state\?/],
    [
      "an unabbreviated field name",
      '{"action":"A","arguments":{}}',
      /field "arguments"/,
      /Did you mean args\?/,
    ],
    ["an order that is a string", '{"action":"A","order":"12"}', /order is "12"/, /BigInt/],
    ["a duplicate field", '{"action":"A","action":"B"}', /"action" twice/, /./],
  ])("rejects %s", async (...[, text, message, repair]) => {
    const passThrough: FromLog = (record) => ({ ...(record as object) });
    expect(await readFirstRun(text, passThrough)).toMatchObject({
      problems: [
        {
          code: "CFG073",
          line: 1,
          message: expect.stringMatching(message) as unknown,
          repair: expect.stringMatching(repair) as unknown,
        },
      ],
    });
  });

  it("rejects a fromLog result that is not an event", async () => {
    for (const [returnValue, message] of [
      ["Acquire", 'returned "Acquire"'],
      [[{ action: "A" }, 7], "returned 7"],
      [Promise.resolve({ action: "A" }), "asynchronous"],
    ] as const)
      expect(await readFirstRun('{"n":1}\n', () => returnValue as never)).toMatchObject({
        problems: [{ code: "CFG073", line: 1, message: expect.stringContaining(message) as unknown }],
      });
    const onlyActionA: FromLog = (record) => ((record as Line).did === "A" ? { action: "A" } : false);
    expect(await readFirstRun('{"did":"A"}\n{"n":2}\n', onlyActionA)).toMatchObject({ ok: true });
  });

  it("accepts vector clocks, and duplicate or imprecise fields that fromLog does not read", async () => {
    const fromClockRecord: FromLog = (record) => {
      const { did, clock } = record as Line & { readonly clock: Readonly<Record<string, number>> };
      return { action: did, node: "a", clock };
    };
    expect(
      await readFirstRun('{"did":"A","x":1,"x":2,"t":9007199254740993,"clock":{"a":1}}', fromClockRecord),
    ).toMatchObject({
      value: { events: [{ event: { action: "A", node: "a", clock: { a: 1 } } }] },
    });
  });

  it("distinguishes a log from a trace by its first line", () => {
    expect(isTraceStart('{"format":"tla-trace","version":1}')).toBe(true);
    expect(isTraceStart('{"level":30,"msg":"format"}\n{"format":"tla-trace"}')).toBe(false);
  });
});

describe("an array on one line", () => {
  const actionsIn = async (text: string, fromLog: FromLog): Promise<unknown> => {
    const trace = await readFirstRun(text, fromLog);
    return trace.ok ? trace.value.events.map(({ event }) => event.action) : trace.problems[0]?.message;
  };

  it("sets isLast only for its last element", async () => {
    const fromLog: FromLog = (record, { isLast }) => [
      { action: (record as Line).did },
      ...(isLast ? [{ action: "Stop" }] : []),
    ];
    expect(await actionsIn('[{"did":"A"},{"did":"B"}]', fromLog)).toEqual(["A", "B", "Stop"]);
  });

  it("is not skipped because of a problem with one element", async () => {
    const fromLog: FromLog = (record) => ({ action: (record as Line).did?.trim() });
    expect(await actionsIn('{"did":"A"}\n[{"did":"B"},{"did":1}]', fromLog)).toMatch(/not a function/);
    expect(await actionsIn('{"did":"A"}\n[{"did":"B","n":1,"n":2}]', fromLog)).toEqual(["A", "B"]);
    expect(await actionsIn('[{"did":"A","n":NaN}, {"did":"B","did":"C"}]', fromLog)).toMatch(/twice/);
  });

  it.each<readonly [string, string, (record: never) => unknown, string]>([
    [
      "maps it",
      '[{"did":"A"},{"did":"B"}]',
      (list: Line[]) => list.map(({ did }) => ({ action: did })),
      "AB",
    ],
    [
      "takes an object or a list",
      "{}\n[{},{}]",
      (record: unknown) => ({ action: Array.isArray(record) ? "B" : "A" }),
      "AB",
    ],
    ["expects its strings", '["A","B"]', (line: string) => ({ action: line.trim() }), "AB"],
    [
      "expects its rows",
      '["A"]\n[["B"],["A"]]',
      ([did]: unknown[]) => typeof did === "string" && { action: did },
      "ABA",
    ],
  ])("is read if the function %s", async (...[, text, fromLog, actions]) => {
    const trace = await readFirstRun(text, fromLog as never);
    expect(trace.ok && trace.value.events.map(({ event }) => event.action).join("")).toBe(actions);
  });

  it("has a gap if a later array is not closed", async () => {
    const text = '[{"did":"A"}]\n[{"did":"B"},\n{"did":"A"},\n';
    const fromLog: FromLog = (record) => ({ action: (record as Line).did });
    expect(await readFirstRun(text, fromLog)).toMatchObject({ value: { gap: {} } });
  });
});

describe("a log of several runs", () => {
  const fromTestLog: FromLog = (record, { file, line, earlier, isLast }) => {
    const [, run] = /^run (\w+)/.exec(String(record)) ?? [];
    if (run !== undefined) return { run, constants: { N: run.length } };
    const [, id = "", verb = "", value] = /^(\w) (\w+) ?(\d)?/.exec(String(record)) ?? [];
    return [
      verb === "calls"
        ? { step: id, action: "Read", args: { file: path.basename(file) }, began: line }
        : { step: id, ended: line, args: { value: Number(value) }, before: { x: earlier.length } },
      isLast && { action: "Crash" },
    ].filter((event) => event !== false);
  };

  it("yields one trace per run, and joins the records of one step into one event", async () => {
    const file = path.join(directory, "tests.log");
    writeFileSync(file, "run a\n1 calls\n2 calls\n2 gets 5\n1 gets 7\nrun bb\n1 calls\n");
    const runs = await readLog(file, { spec: "Lock", fromLog: toConverter(fromTestLog) });
    const readEvent = (value: number, began: number, ended: number) => ({
      line: began,
      event: { action: "Read", args: { file: "tests.log", value }, began, ended, before: { x: ended - 1 } },
    });
    expect(runs).toMatchObject({
      value: [
        { run: "a", header: { constants: { N: 1 } }, events: [readEvent(7, 2, 5), readEvent(5, 3, 4)] },
        {
          run: "bb",
          header: { constants: { N: 2 } },
          events: [{ line: 7, event: { action: "Read", began: 7 } }, { event: { action: "Crash" } }],
        },
      ],
    });
  });
});
