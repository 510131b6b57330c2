// @module-tag nightly
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { CheckReport } from "./checkReport.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateWithSpec,
  createTestSession,
  type FixtureReport,
  type TestTrace,
  validateRunsToReport,
} from "./fixtures/validate.ts";
import { applyDeclarations } from "./assemble/applyDeclarations.ts";
import { findRuns } from "./assemble/mergedRuns.ts";

const COMPOSE = new Map([
  ["HandleVote", [{ action: "ReceiveVote" }, { action: "Reply", args: { i: "j" } }]],
  ["Clean", [{ action: "Wipe", args: { amount: "found" } }]],
]);

const votes = (...pairs: readonly (readonly [string, string])[]) => ({
  votes: { "#set": pairs.map((pair) => ({ "#tup": [...pair] })) },
});
const handleVote = (i: string, j: string, state = {}) => ({ action: "HandleVote", args: { i, j }, state });

const traces: readonly TestTrace[] = [
  { name: "both steps", events: [handleVote("a", "b", votes(["a", "b"])), handleVote("b", "a")] },
  { name: "renamed", events: [{ action: "Clean", args: { found: 0 } }, handleVote("a", "b")] },
  { name: "first step", events: [handleVote("a", "b"), handleVote("b", "b")] },
  {
    name: "second step",
    events: [
      { action: "ReceiveVote", args: { i: "a", j: "b" } },
      { action: "Reply", args: { i: "b" } },
      handleVote("b", "a"),
      { action: "Clean", args: { found: 2 } },
      handleVote("a", "b"),
    ],
  },
  {
    name: "replied before",
    events: [
      handleVote("a", "b"),
      { action: "ReceiveVote", args: { i: "b", j: "a" } },
      { action: "Reply", args: { i: "a" } },
      { action: "Reply", args: { i: "b" } },
    ],
  },
  { name: "not initial", events: [{ action: "Init", state: { dust: 1 } }] },
  { name: "wrong final state", events: [handleVote("a", "b", { ...votes(), replies: { "#set": ["b"] } })] },
];

describe("composed events", () => {
  let result: FixtureReport;
  let unknownNamesResult: FixtureReport;
  beforeAll(async () => {
    await withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Lamp", directory);
      const declarations = { silent: ["Grow"], maxSilent: 3, compose: COMPOSE };
      const loaded = applyDeclarations(spec, declarations, { silentOnCommandLine: false });
      if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
      const session = {
        ...createTestSession(`${directory}/run`),
        coverage: true,
        includeLikelyCauses: false,
      };
      result = await validateWithSpec(traces, loaded.value, { directory: `${directory}/good`, session });
      const eventsWithUnknownNames = [
        { action: "HandleVote", args: { i: "a", k: "b" } },
        { action: "Handle" },
      ];
      const invalidTraces = [{ name: "names", events: eventsWithUnknownNames }];
      unknownNamesResult = await validateWithSpec(invalidTraces, loaded.value, {
        directory: `${directory}/bad`,
        session,
      });
      const unknownDeclarations = applyDeclarations(
        spec,
        {
          silent: ["Grwo"],
          compose: new Map([["E", [{ action: "Repli" }, { action: "Reply", args: { j: "j" } }]]]),
        },
        { file: "conf.json", silentOnCommandLine: false },
      );
      expect(unknownDeclarations).toMatchObject({
        problems: [
          { code: "CFG061", file: "conf.json", repair: "Did you mean Grow?" },
          { code: "CFG061", file: "conf.json", repair: "Did you mean Reply?" },
          { code: "CFG061", file: "conf.json", repair: expect.stringMatching(/ with i\.$/) as string },
        ],
      });
    });
  });

  test("conform if all their steps are allowed and the last step leads to the logged state", () => {
    expect(result.report.errors).toEqual([]);
    expect(result.reportFor("both steps")).toMatchObject({ verdict: "conforms", events: 2, matched: 2 });
    expect(result.reportFor("renamed")).toMatchObject({ verdict: "conforms", events: 2, matched: 2 });
  });

  test("report a divergence with the failing step and the location of the event", () => {
    expect(result.reportFor("first step").divergence).toMatchObject({
      line: 3,
      event: 2,
      action: "ReceiveVote",
      args: { i: "b", j: "b" },
      part: { event: "HandleVote", step: 1, of: 2 },
    });
    expect(result.reportFor("first step").matched).toBe(1);
    expect(result.reportFor("second step")).toMatchObject({
      events: 5,
      matched: 4,
      divergence: { line: 6, event: 5, part: { event: "HandleVote", step: 1, of: 2 } },
    });
    expect(result.reportFor("second step").silent?.taken.map(({ before, line }) => [before, line])).toEqual([
      [4, 5],
      [4, 5],
    ]);
    expect(result.reportFor("replied before").divergence).toMatchObject({ event: 4, action: "Reply" });
    expect(result.reportFor("replied before").divergence).not.toHaveProperty("part");
    expect(result.reportFor("wrong final state").divergence).toMatchObject({
      line: 2,
      event: 1,
      action: "Reply",
      args: { i: "b" },
      part: { event: "HandleVote", step: 2, of: 2 },
      why: [{ kind: "state", path: "votes" }],
    });
    expect(result.reportFor("wrong final state").matched).toBe(0);
  });

  test("allow no silent step before the initial state", () => {
    expect(result.reportFor("not initial").divergence).toMatchObject({
      event: 1,
      initial: true,
      why: [{ path: "dust" }],
    });
  });

  test("count their steps toward the actions of the spec", () => {
    const { actions, coverage } = result.report;
    expect(Object.keys(actions).sort()).toEqual(["Grow", "ReceiveVote", "Reply", "Wipe"]);
    // A step is counted as soon as it matches, even if the rest of its event does not.
    expect(actions["ReceiveVote"]).toEqual({ matched: 9 });
    expect(coverage?.actions.find(({ action }) => action === "ReceiveVote")?.taken).toBe(9);
    expect(coverage?.unattributed).toBe(0);
  });

  test("are rejected if they use a name that is neither in the spec nor declared", () => {
    const errorWithCode = (code: string) =>
      unknownNamesResult.report.errors.find((problem) => problem.code === code);
    expect(errorWithCode("TRC041")?.line).toBe(2);
    expect(errorWithCode("TRC041")?.repair).toMatch(/ with one of: i, j\.$/);
    expect(errorWithCode("TRC040")?.line).toBe(3);
    expect(errorWithCode("TRC040")?.repair).toMatch(/HandleVote/);
  });
});

describe("a run in several files", () => {
  const HEADER = { format: "tla-trace", version: 1, spec: "Lossy" };
  const message = { action: "Send", args: { i: "a", j: "b" } };
  const nodeEvents = (name: string, events: readonly object[]) =>
    events.map((event, index) => ({ seq: index + 1, node: name, nodeSeq: index + 1, ...event }));
  const sender = nodeEvents("a", [
    { ...message, sent: ["m1"] },
    { ...message, sent: ["m2"] },
  ]);
  const receives = [
    { action: "Receive", args: { i: "b", id: 2 }, received: "m2" },
    { action: "Receive", args: { i: "b", id: 1 }, received: "m1" },
  ];
  const receivesWithDuplicate = [...receives, { action: "Receive", args: { i: "b", id: 1 } }];
  let report: CheckReport;
  let reversedReport: CheckReport;
  let root = "";
  beforeAll(async () => {
    await withTempDir(async (directory) => {
      root = directory;
      const files = [
        ...[
          writeTrace(`${directory}/one/b.ndjson`, nodeEvents("b", receivesWithDuplicate)),
          writeTrace(`${directory}/one/a.ndjson`, sender),
        ],
      ];
      writeTrace(`${directory}/runs/1/a.ndjson`, sender);
      writeTrace(`${directory}/runs/1/b.ndjson`, nodeEvents("b", receives));
      const spec = await loadFixtureSpec("Lossy", directory);
      const validate = async (paths: readonly string[], name: string) => {
        const runs = await findRuns(paths);
        if (!runs.ok) throw new Error(JSON.stringify(runs.problems));
        return validateRunsToReport(runs.value, spec, {
          ...createTestSession(`${directory}/${name}`),
          includeLikelyCauses: false,
        });
      };
      report = await validate([...files, `${directory}/runs`], "run");
      reversedReport = await validate([...files.toReversed(), `${directory}/runs`], "reversed");
    });
  });

  const writeTrace = (file: string, events: readonly object[]): string => {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, [HEADER, ...events].map((line) => `${JSON.stringify(line)}\n`).join(""));
    return file;
  };

  test("is validated as one trace, and a divergence names the file that contains the event", () => {
    expect(report.errors).toEqual([]);
    expect(report.traces).toMatchObject([
      {
        verdict: "diverges",
        events: 5,
        matched: 4,
        divergence: { file: `${root}/one/b.ndjson`, line: 4, event: 5, action: "Receive" },
      },
      { file: `${root}/runs/1`, verdict: "conforms", events: 4, matched: 4 },
    ]);
  });

  test("has the same result in any file order", () => {
    expect(reversedReport.traces).toEqual(report.traces);
  });
});
