import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { NO_DECLARATIONS } from "../spec/load/declarations.ts";
import { createTestSession, loadFixtureSpec, withTempDir } from "./fixtures/validate.ts";
import { applyDeclarations } from "./assemble/applyDeclarations.ts";
import { withEvidence } from "./findEvidence.ts";
import { RunStore } from "./runStore.ts";

/** A run, as the events of each of its logs. */
type Logs = readonly (readonly object[])[];

const [UP, DOWN, TOSS] = [{ action: "Up" }, { action: "Down" }, { action: "Toss" }];
const TOP = { action: "Top" };
const lowerTo = (n: number) => ({ action: "Lower", state: { n } });

const writeRun = (logs: Logs, prefix: string) => ({
  directory: prefix,
  files: logs.map((events, index) => {
    const lines = [
      { format: "tla-trace", version: 1, spec: "Evidence" },
      ...events.map((event, seq) => ({ seq: seq + 1, node: `p${index}`, ...event })),
    ];
    writeFileSync(`${prefix}-${index}.ndjson`, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    return `${prefix}-${index}.ndjson`;
  }),
});

/** Returns the index of the first run that is evidence for the name, or null. All runs must conform. */
const findEvidence = (name: string, runLogs: readonly Logs[], silent: readonly string[] = []) =>
  withTempDir(async (directory) => {
    const declarations = {
      ...NO_DECLARATIONS,
      silent,
      mustReach: [name],
      ...(silent.length > 0 && { maxSilent: 2 }),
    };
    const loaded = await loadFixtureSpec("Evidence", directory);
    const spec = applyDeclarations(loaded, declarations, { silentOnCommandLine: false });
    if (!spec.ok) return spec.problems.map(({ code }) => code);
    const runs = new RunStore(
      runLogs.map((logs, index) => writeRun(logs, path.join(directory, String(index)))),
    );
    const session = createTestSession(path.join(directory, "run"));
    const result = await runs.validate({ spec: spec.value, converters: {} }, session);
    expect(result.traces.map(({ outcome }) => outcome.report.verdict)).toEqual(runLogs.map(() => "conforms"));
    const [requirement] = (await withEvidence(result, runs, spec.value, session)).report.mustReach ?? [];
    expect(requirement?.undecided).toBeUndefined();
    return requirement?.reachedBy == null ? null : Number(path.basename(requirement.reachedBy));
  });

describe("withEvidence", () => {
  test("a state counts only if every order of the events reaches it", async () => {
    const runs = [[[UP]], [[UP, UP], [DOWN]], [[DOWN], [UP, UP]], [[UP, UP, DOWN]]];
    expect(await findEvidence("Two", runs)).toBe(3);
  });

  test("an action counts only if the run cannot be matched without it", async () => {
    const either = { action: "Down | Reset", state: { n: 0 } };
    const indeterminate = { ...DOWN, began: 5 };
    const runs = [
      [[UP, either]],
      [[UP, { state: { n: 0 } }]],
      [[UP, indeterminate]],
      [[UP, UP, { state: { n: 1 } }]],
    ];
    expect(await findEvidence("Down", runs)).toBe(3);
  });

  test("rejects a name that is neither an action nor a predicate without parameters", async () => {
    for (const name of ["Tow", "Above", "n"]) expect(await findEvidence(name, [])).toEqual(["CFG061"]);
  });

  test.for<[string, string, readonly Logs[], readonly string[], number | null]>([
    ["an unlogged value", "Heads", [[[TOSS]], [[{ ...TOSS, args: { c: "heads" } }]]], [], 1],
    ["a part of the logged action", "Refuse", [[[TOSS]], [[UP], [TOSS]], [[UP, TOSS]]], [], 2],
    ["a branch of the logged action", "Fill", [[[TOP]], [[TOP, TOP]]], [], 1],
    [
      "a call with the effect of another branch",
      "Drop",
      [[[TOSS, UP, UP, lowerTo(1)]], [[TOSS, TOP, TOP, lowerTo(2)]]],
      [],
      1,
    ],
    ["an action that encloses the logged one", "Toss", [[[UP]], [[{ action: "Accept" }]]], [], 1],
    ["a silent action", "Up", [[[TOSS]], [[DOWN]]], ["Up"], 1],
    ["another action with the same effect", "Reset", [[[UP, DOWN]]], [], null],
    [
      "a run after the first search",
      "Two",
      [...Array.from({ length: 17 }, () => [[UP]]), [[UP, UP]]],
      [],
      17,
    ],
  ])("decides for %s", { tags: "nightly" }, async ([, name, runs, silent, expected]) => {
    expect(await findEvidence(name, runs, silent)).toBe(expected);
  });
});
