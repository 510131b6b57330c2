import { appendFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite, directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../../traces/fixtures/thresholds.ts";
import { writeFiles } from "../../../../traces/fixtures/writeFiles.ts";
import { check } from "./check.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";
import { DEADLINE, EVENTS, LIVE, tillProject, type Files } from "./fixtures/till.ts";

// The till must be emptied within 500 ms. These runs end with money in it, while their logs go on.

const root = directoryForSuite();

const START = Date.UTC(2026, 2, 2, 10) + 1;

/** Returns lines such as `100 in 1`, with a date in place of the milliseconds. */
const text = (...lines: readonly string[]): string =>
  lines
    .map((line) => `${line.replace(/^\d+/, (ms) => new Date(START + Number(ms)).toISOString())}\n`)
    .join("");

const json = (...events: readonly (readonly [ms: number, fields?: object])[]): string =>
  events.map(([ms, fields]) => `${JSON.stringify({ at: START + ms, ...fields })}\n`).join("");

const rowsWith = (tick: string): string =>
  `maySkip: [], patterns: { "{@time} in {a}": "In", "{@time} out {a}": "Out", "${tick}": null }`;
const ROWS = rowsWith("{@time} tick");
const RECORDS = `maySkip: ["*"], ${EVENTS}`;
const MERGED = `${ROWS}, merge: true, skew: 100`;
const NODES = `header: "{@time} {@node}", patterns: { "in {a}": "In", "out {a}": "Out", tick: null }`;
const IN = { action: "In", args: { a: 1 } };
const OUT = { action: "Out", args: { a: 1 } };
const HANG = text("0 in 1", "600 tick");

type Case = readonly [name: string, keys: string, logs: Files | string, results: readonly string[]];

const QUICK: readonly Case[] = [
  ["a null row after the deadline", ROWS, HANG, ["diverges"]],
  ["a null row at the deadline", ROWS, text("0 in 1", "500 tick"), ["conforms"]],
  ["a time that is only printed", rowsWith("* tick"), HANG, ["VAC015"]],
  [
    "the steps of other runs",
    RECORDS,
    json(
      [0, { ...IN, run: 1 }],
      [400, { ...IN, run: 2 }],
      [600, { ...OUT, run: 2 }],
      [700, { ...IN, run: 3 }],
    ),
    ["diverges", "conforms", "conforms"],
  ],
];

const fromRun = (events: string): string => `${RECORDS}, fromRun: (all) => ({ events: ${events} })`;

const FURTHER: readonly Case[] = [
  ["a met obligation", ROWS, text("0 in 1", "100 out 1", "9000 tick"), ["conforms"]],
  ["a printed time before the deadline", rowsWith("* tick"), text("0 in 1", "400 tick"), ["conforms"]],
  ["a record with only a time", RECORDS, json([0, IN], [600]), ["diverges"]],
  ["a silent step that meets it", `${ROWS}, silent: ["Out"]`, HANG, ["conforms"]],
  [
    "an operation that may have met it",
    RECORDS,
    json([0, { ...IN, node: "a" }], [100, { ...OUT, node: "b", at: undefined, began: START + 100 }], [900]),
    ["conforms"],
  ],
  ["lines that may be late", `${RECORDS}, lateEvents: true`, json([0, IN], [600]), ["VAC015"]],
  ["times that go back", ROWS, text("0 in 1", "600 tick", "300 tick"), ["VAC015"]],
  ["a gap", RECORDS, json([0, IN], [100, { lost: true }], [600]), ["gap"]],
  [
    "a lost line among the steps of another run",
    RECORDS,
    json([0, { ...IN, run: 1 }], [50, { ...IN, run: 2 }], [100, { lost: true }], [600]),
    ["VAC015", "gap"],
  ],
  ["a cut line that shows the time", ROWS, HANG.trimEnd(), ["VAC015"]],
  ["a cut line after the deadline", ROWS, text("0 in 1", "600 tick", "700 tick").trimEnd(), ["diverges"]],
  [
    "runs that follow each other",
    RECORDS,
    json([0, { run: 1, at: undefined }], [0, IN], [0, { run: 2, at: undefined }], [900, IN], [2000]),
    ["conforms", "diverges"],
  ],
  [
    "two logs that go on",
    MERGED,
    { "a.log": text("0 in 1", "700 tick"), "b.log": text("1 in 1", "800 tick") },
    ["diverges"],
  ],
  [
    "two logs within their skew",
    MERGED,
    { "a.log": HANG, "b.log": text("1 in 1", "600 tick") },
    ["conforms"],
  ],
  [
    "one of two logs that goes on",
    MERGED,
    { "a.log": text("0 in 1", "900 tick"), "b.log": text("1 in 1") },
    ["VAC015"],
  ],
  [
    "a log without the run that ends early",
    `${RECORDS}, merge: true, skew: 0`,
    {
      "a.log": json([0, { ...IN, run: 1 }], [900]),
      "b.log": json([0, { ...IN, run: 2 }], [1, { ...OUT, run: 2 }]),
    },
    ["VAC015", "conforms"],
  ],
  ["a node whose lines may still arrive", `${NODES}, skew: 0`, text("0 a in 1", "900 b tick"), ["VAC015"]],
  ["nodes that all go on", `${NODES}, skew: 0`, text("0 a in 1", "900 b tick", "901 a tick"), ["diverges"]],
  [
    "a time from another, unknown clock",
    `${NODES}, skew: "unknown"`,
    text("0 a in 1", "900 b tick"),
    ["VAC015"],
  ],
  [
    "a step with another, unknown clock",
    `${NODES}, skew: "unknown"`,
    text("0 a in 1", "900 b out 1"),
    ["missing-times"],
  ],
  ["a time from fromRun", fromRun("all"), json([0, IN], [600]), ["diverges"]],
  [
    "a time that fromRun drops",
    fromRun("all.filter(({ action }) => action)"),
    json([0, IN], [600]),
    ["VAC015"],
  ],
];

const checkLogs = (keys: string, logs: Files | string) =>
  checkFiles(
    root,
    tillProject(`${keys}, ${DEADLINE}`, typeof logs === "string" ? { "a.log": logs } : logs, LIVE),
    ["logs"],
  );

describe.each([
  ["whole", {}],
  ["streamed", { smallLogRecords: 0 }],
  ["streamed as long runs", { smallLogRecords: 0, longRunRecords: 1 }],
])("logs that are %s", (route, limits) => {
  for (const row of [...QUICK, ...FURTHER]) {
    const [name, keys, logs, expected] = row;
    const isQuick = QUICK.includes(row) && route === "streamed";
    test(`with ${name}`, { tags: isQuick ? [] : ["nightly"] }, async () => {
      expect((await withThresholds(limits, () => checkLogs(keys, logs))).results).toEqual(expected);
    });
  }
});

test("the report cites the line that shows the time, and counts no further event", async () => {
  const { traces, text: report } = await checkLogs(ROWS, HANG);
  expect(traces).toMatchObject([
    { events: 1, divergence: { unmet: { by: "deadline", passedAt: { line: 2 } } } },
  ]);
  expect(report).toMatch(
    /a\.log:1: after event 1, .* no further step until \S+a\.log:2, and so misses the deadline/,
  );
});

test("live checking ends by itself when a deadline passes", { tags: "nightly" }, async () => {
  const directory = directoryForTest();
  writeFiles(tillProject(`${ROWS}, ${DEADLINE}`, { "a.log": text("0 in 1") }, LIVE), directory);
  const log = path.join(directory, "logs", "a.log");
  const progress = (message: string): void => {
    if (message.includes("so far")) appendFileSync(log, text("600 tick"));
  };
  const config = path.join(directory, "conformance.config.mjs");
  const { exitCode } = await check(
    [log],
    { config, follow: true, outDir: path.join(directory, "runs") },
    { env: process.env, progress, signal: new AbortController().signal },
  );
  expect(exitCode).toBe(1);
});
