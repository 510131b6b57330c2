// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import {
  createTestSession,
  loadFixtureSpec,
  validateRunsToReport,
  validateWithSpec,
  withTempDir,
} from "../../check/fixtures/validate.ts";
import { createRandom } from "./fixtures/random.ts";
import { splitSettings } from "../../check/fixtures/testSpec.ts";

const generateCase = (seed: number) => {
  const random = createRandom(seed);
  const people = (): readonly string[] =>
    Array.from({ length: random.between(0, 3) }, () => random.pick(["a", "b", "c"]));
  const g = people();
  const [group = [], who = []] = [0, 1].map(() => (random.chance(0.8) ? random.shuffled(g) : people()));
  const queue = random.chance(0.8) ? [1, 2] : [2, 1];
  const state = { group, past: { "#appended": [{ who }] }, queues: [queue], either: [] };
  const isSameSet = (list: readonly string[]): boolean =>
    [...list, ...g].every((name) => list.includes(name) && g.includes(name));
  return {
    event: { action: "Meet", args: { g, q: [1, 2] }, before: { group: [], past: [] }, state },
    verdict: isSameSet(group) && isSameSet(who) && queue[0] === 1 ? "conforms" : "diverges",
  };
};

test("an array is a set only in a log, and only where the spec has a set", () =>
  withTempDir(async (directory) => {
    const settings = splitSettings({ fromLog: toConverter((record: unknown) => record as LogEvent) });
    const spec = { ...(await loadFixtureSpec("Groups", directory)), ...settings };
    const session = { ...createTestSession(path.join(directory, "run")), includeLikelyCauses: false };
    const cases = Array.from({ length: 60 }, (_, seed) => ({
      ...generateCase(seed),
      file: path.join(directory, `${seed}.jsonl`),
    }));
    for (const { file, event } of cases) writeFileSync(file, `${JSON.stringify(event)}\n`);
    const report = await validateRunsToReport(
      cases.map(({ file }) => file),
      spec,
      session,
    );
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(cases.map(({ verdict }) => verdict));
    const stored = { name: "stored", events: [{ action: "Meet", args: { g: ["a"], q: [] } }] };
    const { reportFor } = await validateWithSpec([stored], spec, { directory, session });
    expect(reportFor("stored").verdict).toBe("diverges");
  }));
