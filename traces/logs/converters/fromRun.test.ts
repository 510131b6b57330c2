import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { FromLog, FromRun, LogLine, RunEvent } from "../logEvent.ts";
import { toConverter } from "./converter.ts";
import { readRunLogs } from "./fromRun.ts";

let directory = "";
beforeEach(() => void (directory = mkdtempSync(path.join(os.tmpdir(), "from-run-"))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const writeLog = (name: string, ...lines: readonly string[]): string => {
  const file = path.join(directory, name);
  writeFileSync(file, `${lines.join("\n")}\n`);
  return file;
};

/**
 * Parses lines such as `takes 3`. Lines such as `ann 3`, in `names.log`, give the owner of each tool number.
 */
const fromLog: FromLog = (record) => {
  const [, word = "", number] = /^(\w+) (\w+)$/.exec(String(record)) ?? [];
  return word === "" ? undefined : ({ word, number } as object);
};

type ParsedLine = LogLine & { readonly word: string; readonly number: string };

const fromRun: FromRun = (records) => {
  const parsedLines = records as readonly ParsedLine[];
  const owners = new Map(
    parsedLines.flatMap(({ word, number }) => (word === "takes" ? [] : [[number, word]])),
  );
  return {
    events: parsedLines.flatMap(({ word, number, file, line }) => {
      const node = owners.get(number) ?? "nobody";
      return word === "takes"
        ? { file, line, node, action: "Take", constants: { [node]: Number(number) } }
        : [];
    }),
    timeline: [{ text: `${parsedLines.length} lines`, at: [] }],
  };
};

const read = (files: readonly string[], overrides: Partial<{ fromLog: FromLog; fromRun: FromRun }> = {}) =>
  readRunLogs(files, {
    spec: "Shop",
    fromRun,
    ...overrides,
    fromLog: toConverter(overrides.fromLog ?? fromLog, { maySkip: ["*"] }),
  });

describe("readRunLogs", () => {
  test("lists the other lines of the same file for a step that is logged on several lines", async () => {
    const files = [writeLog("a.log", "takes 1", "takes 1"), writeLog("b.log", "takes 1")];
    const result = await read(files, {
      fromRun: (records) =>
        records.map(({ file, line }) => ({ file, line, node: "ann", action: "Take", step: 1 })),
    });
    const events = result.ok ? result.value.traces.flatMap((trace) => trace.events) : [];
    expect(events).toMatchObject([{ file: files[0], line: 1, also: [2] }]);
  });

  test("numbers an event without a line by its position in the returned list", async () => {
    const file = writeLog("steps.log", "takes 1");
    const events = [
      { file, line: 1, node: "ann", action: "Take" },
      { node: "end", before: { done: true } },
    ];
    const result = await read([file], { fromRun: () => events as readonly RunEvent[] });
    expect(result).toMatchObject({ value: { traces: [{}, { file: "end", events: [{ line: 2 }] }] } });
  });

  test("interprets one log using another, and returns one trace per node, all with the same constants", async () => {
    const files = [
      writeLog("steps.log", "takes 1", "a long banner", "takes 2", "takes 1"),
      writeLog("names.log", "ann 1", "ben 2"),
    ];
    const result = await read(files);
    expect(result).toMatchObject({ ok: true, value: { story: [{ text: "5 lines" }] } });
    const traces = result.ok ? result.value.traces : [];
    expect(traces.map(({ file, events }) => [file, events.map(({ line }) => line)])).toEqual([
      ["ann", [1, 4]],
      ["ben", [3]],
    ]);
    expect(traces.map(({ header }) => header.constants)).toEqual([
      { ann: 1, ben: 2 },
      { ann: 1, ben: 2 },
    ]);
    expect(traces.flatMap(({ events }) => events.map(({ file }) => file))).toEqual(
      ["steps.log", "steps.log", "steps.log"].map((name) => path.join(directory, name)),
    );
  });

  test("rejects a misspelled field at its line", async () => {
    const misspelledFromRun = (): readonly RunEvent[] => [
      { file: "a.log", line: 7, acton: "Take" } as unknown as RunEvent,
    ];
    expect(await read([writeLog("a.log", "takes 1")], { fromRun: misspelledFromRun })).toMatchObject({
      ok: false,
      problems: [
        { code: "CFG073", file: "a.log", line: 7, repair: expect.stringContaining("action") as unknown },
      ],
    });
  });

  test("reports an exception from the config file with its location", async () => {
    const fail = (): never => {
      throw new Error("no names");
    };
    const file = writeLog("a.log", "takes 1");
    expect(await read([file], { fromRun: fail })).toMatchObject({
      problems: [
        {
          code: "CFG073",
          message: expect.stringMatching(/failed: no names .*fromRun\.test\.ts:/) as unknown,
        },
      ],
    });
    expect(await read([file], { fromLog: fail })).toMatchObject({
      problems: [{ code: "CFG073", file, line: 1 }],
    });
  });

  test("reports an error if there are no events, unless fromRun also returns a timeline", async () => {
    const file = writeLog("a.log", "takes 1");
    expect(await read([file], { fromRun: () => [] })).toMatchObject({ problems: [{ code: "CFG074" }] });
    expect(await read([file], { fromRun: () => ({ events: [], timeline: [] }) })).toEqual({
      ok: true,
      value: { traces: [], story: [] },
    });
  });
});

test.each([
  ["is a gap that may explain any event", "", 2],
  ["is no gap if fromLog reads it", "kept", undefined],
])("a truncated JSON record %s", async (_, prefix, gapLine) => {
  const runs = await readRunLogs([writeLog("a.log", '{"action":"Take"}', `{"${prefix}action":"Ta`)], {
    spec: "Workshop",
    fromLog: toConverter(
      (record) => (typeof record !== "string" || record.includes("kept") ? {} : undefined),
      { maySkip: ["*"] },
    ),
    fromRun: (records) => records.slice(0, 1).map((record) => ({ ...record, action: "Take" })),
  });
  const [trace] = runs.ok ? runs.value.traces : [];
  expect(trace?.events.map(({ missingPredecessor }) => missingPredecessor !== undefined)).toEqual([
    gapLine !== undefined,
  ]);
  expect(trace?.gap?.line).toBe(gapLine);
});
