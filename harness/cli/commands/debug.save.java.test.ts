// @module-tag nightly
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import type { CheckReport } from "../../check/checkReport.ts";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { runTerminal } from "../../debug/terminal/terminal.ts";
import { orFail } from "../session/command.ts";
import { check } from "./check/check.ts";
import { openDebugger } from "./debug.ts";
import { oneLog, writeInput } from "./fixtures/inputKinds.ts";

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

/** Runs commands, saves the trace, and checks the file if there is one. */
const saveAfter = (form: Parameters<typeof writeInput>[1], commands: string) =>
  withTempDir(async (directory) => {
    const { input, options } = writeInput(directory, form);
    const file = path.join(directory, "saved.ndjson");
    const { traceDebugger } = orFail(await openDebugger([input], options, context));
    const output = new PassThrough();
    const lines = Readable.from([`${commands.replaceAll("; ", "\n")}\nsave ${file}\n`]);
    await runTerminal(traceDebugger, { ...context, input: lines, output, isInteractive: false }).finally(() =>
      traceDebugger.close(),
    );
    const printed = await text(output.end());
    if (!existsSync(file)) return { printed };
    const { verdict } = (await check([file], options, context)).json as CheckReport;
    return { printed, verdict, text: readFileSync(file, "utf8") };
  });

const add = (n: number, fields = {}) => ({ action: "Add", args: { n }, ...fields });
const see = (n: number, fields = {}) => ({ action: "See", args: { n }, ...fields });
const LOST = { lost: true };
const [A, B] = [
  { node: "a", began: 10, ended: 40 },
  { node: "b", began: 20, ended: 45 },
];

const LOGS = {
  after: oneLog([add(1, { ...A, id: "w" }), see(0, { ...B, after: ["w"] })]),
  message: oneLog([add(1, { ...A, sent: ["m"] }), see(0, { ...B, received: "m" })]),
  overlap: oneLog([add(1, A), see(0, B)]),
  indeterminate: oneLog([
    add(1, { node: "a", began: 10 }),
    see(0, B),
    see(1, { node: "b", began: 50, ended: 60 }),
  ]),
  late: oneLog([add(1), see(2), LOST], "lateEvents: true"),
  gap: oneLog([add(1), see(1), see(1), LOST, see(3)]),
  midRun: oneLog([LOST, see(5, { state: { count: 5 } }), add(6), see(9), LOST, see(1)]),
};

test.each<[keyof typeof LOGS, string, string, RegExp]>([
  ["after", "validate", "diverges", /"after":\["w"\]/u],
  ["after", "goto 1; skip; validate", "conforms", /See/u],
  ["message", "validate", "diverges", /"received":"m"/u],
  ["overlap", "where", "conforms", /began/u],
  ["overlap", "goto 1; first 2", "diverges", /Add.*See/su],
  ["overlap", "goto 1; set n = 1", "conforms", /began/u],
  ["indeterminate", "goto 2; first 2; validate", "conforms", /^(?!.*ended)/su],
  ["late", "where", "inconclusive", /"late":0/u],
  ["late", "validate", "inconclusive", /"late":0/u],
  ["gap", "goto 2; skip; validate", "inconclusive", /gap/u],
  ["gap", "goto 3; skip; validate", "inconclusive", /gap/u],
  ["gap", "goto 3; skip", "inconclusive", /gap/u],
  ["gap", "goto 2; take Add(n = 2)", "conforms", /"count":2/u],
  ["midRun", "validate", "diverges", /gap.*"count":5.*gap/su],
  ["midRun", "set n = 6", "inconclusive", /gap.*"count":5.*gap/su],
  ["midRun", "goto 3; take See(n = 5)", "inconclusive", /"count":5.*"count":5/su],
])("the log %s is saved after `%s` with the verdict %s", async (name, commands, verdict, content) => {
  const saved = await saveAfter(LOGS[name], commands);
  expect(saved.verdict, saved.printed).toBe(verdict);
  expect(saved.text).toMatch(content);
});

test("a run is not saved without its doubt", async () => {
  const config = 'patterns: { "{@node} add {n}": "Add" }';
  const saved = await saveAfter({ config, files: { "a.log": "null add 1\n" }, path: "a.log" }, "where");
  expect(saved.printed).toContain('from "inconclusive" to "conforms"');
  expect(saved.text).toBeUndefined();
});

test("a log that starts mid-run has the logged state and the event numbers of check", async () => {
  const { printed } = await saveAfter(LOGS.midRun, "goto 1; goto 3; count + 100");
  expect(printed).toMatch(/event 4 of 4.*count = 6.*from event 3.*count: 5 -> 6.*^105$/msu);
});
