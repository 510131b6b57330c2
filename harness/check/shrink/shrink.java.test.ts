import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { encodeTrace } from "../../../traces/format/encode.ts";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { callCommand } from "../../cli/fixtures/callCommand.ts";
import { withTempDir, createTestSession } from "../fixtures/validate.ts";
import { fill, note, makeTrace, turn, type DraftEvent } from "../mutate/fixtures/traces.ts";
import { loadValve } from "../mutate/fixtures/valve.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { shrink } from "./shrink.ts";
import type { ShrinkReport } from "./phases.ts";

interface ShrinkResult {
  readonly report: ShrinkReport;
  /** The event lines of the shrunk trace file. */
  readonly lines: readonly string[];
}

const shrinkEvents = (
  events: readonly DraftEvent[],
  overrides: Partial<TlcSession> = {},
): Promise<ShrinkResult> =>
  withTempDir(async (directory) => {
    const file = path.join(directory, "long.ndjson");
    const out = path.join(directory, "short.ndjson");
    await writeFile(file, encodeTrace(makeTrace(events)));
    const spec = await loadValve(directory);
    const write = (text: string) => writeFile(out, text).then(() => null);
    const session = createTestSession(path.join(directory, "run"), overrides);
    const report = await shrink({ runs: [file] }, spec, { session, output: { file: out, write } });
    const text = report.shrunk === null ? "" : await readFile(out, "utf8");
    return { report, lines: text.trimEnd().split("\n").slice(1) };
  });

const UNIT_FILLS = Array.from({ length: 9 }, (_, index) => [fill(1, index + 1), note("a", ["a"])]).flat();

describe("shrink", () => {
  test(
    "finds the shortest trace by removing events and taking a shorter path to the same state",
    { tags: "nightly" },
    async () => {
      const longTrace = [
        turn(true),
        turn(false),
        turn(true),
        ...UNIT_FILLS,
        fill(3, 12),
        turn(false),
        note("b", ["a", "b"]),
      ];
      const { report, lines } = await shrinkEvents(longTrace);
      expect(report.errors).toEqual([]);
      expect(report.original).toMatchObject({ events: 24, divergence: { event: 22 } });
      // The valve is opened and filled by 3, 3 and 1. At level 7 there is no room for 3 more.
      expect(report.shrunk).toMatchObject({ events: 5, minimalEvents: true, minimalFacts: true });
      expect(report.shrunk).toMatchObject({
        checkedAgain: true,
        shortestWay: true,
        divergence: { event: 5 },
      });
      const [original, shrunk] = [report.original?.divergence.why[0], report.shrunk?.divergence.why[0]];
      expect(original).toMatchObject({ kind: "guard", conjunct: "level + n <= 9" });
      expect(shrunk).toMatchObject({ kind: "guard", conjunct: "level + n <= 9" });
      expect(report.steps[0]).toMatchObject({ step: "suffix", events: 22 });
      expect(report.steps.map(({ step }) => step)).toContain("shorter");
      // Each step of the shorter path is logged with its action name.
      expect(lines.map((line) => (JSON.parse(line) as DraftEvent).action)).toEqual([
        "Turn",
        ...Array<string>(4).fill("Fill"),
      ]);
    },
  );

  test(
    "reduces an action that is disabled in the initial state to a single minimal event",
    { tags: "nightly" },
    async () => {
      const { report, lines } = await shrinkEvents([note("a", ["a"]), turn(true), turn(false), fill(2, 2)]);
      expect(report.shrunk).toMatchObject({ events: 1, checkedAgain: true, shortestWay: true });
      expect(lines).toEqual(['{"seq":1,"action":"Fill"}']);
    },
  );

  test("preserves a divergence caused by a wrong value", { tags: "nightly" }, async () => {
    const { report, lines } = await shrinkEvents([note("a", ["a"]), turn(true), fill(2, 3), turn(false)]);
    expect(report.shrunk?.divergence.why[0]).toMatchObject({ kind: "state", path: "level" });
    expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
      { seq: 1, action: "Turn" },
      expect.objectContaining({ seq: 2, action: "Fill", state: { level: expect.any(Number) as number } }),
    ]);
  });

  test("takes a shorter path before it removes events, and repeats the wrong change on that path", async () => {
    const turns = Array.from({ length: 101 }, (_, index) => turn(index % 2 === 0));
    const { report, lines } = await shrinkEvents([...turns, fill(3, 3), fill(2, 5), fill(2, 5)]);
    expect(report.steps[0]).toMatchObject({ step: "shorter", events: 2 });
    expect(report.shrunk).toMatchObject({ checkedAgain: true, minimalEvents: true, shortestWay: true });
    // The original event leaves the level unchanged.
    expect(JSON.parse(lines[1] ?? "")).toMatchObject({ action: "Fill", state: { level: 0 } });
  });

  test("does not shrink a conforming trace, and reports an interruption", async () => {
    const conforming = await shrinkEvents([turn(true)]);
    expect(conforming.report).toMatchObject({ verdict: "conforms", shrunk: null, errors: [] });
    const abortedAtStart = await shrinkEvents([fill(2, 2)], { signal: AbortSignal.abort() });
    expect(abortedAtStart.report).toMatchObject({ shrunk: null, interrupted: true });
    const controller = new AbortController();
    const progress = (text: string): void => {
      if (text.includes("reduced to")) controller.abort();
    };
    const events = [turn(true), turn(false), note("a", ["a"]), fill(3, 3)];
    const { report, lines } = await shrinkEvents(events, { signal: controller.signal, progress });
    expect(report).toMatchObject({ interrupted: true, shrunk: { checkedAgain: false, minimalFacts: false } });
    expect(report.shrunk?.events).toBe(lines.length);
    expect(lines.length).toBeLessThan(events.length);
  });
});

test.for([2, 3, 5])("keeps the branch of a bug that needs %i earlier steps", { tags: "nightly" }, (size) =>
  withTempDir(async (directory) => {
    // The full buffer fails to evict its first element.
    const items = Array.from({ length: size + 1 }, (_, index) => index + 1);
    const events = items.map((v) => ({ action: "Put", args: { v }, state: { buffer: items.slice(0, v) } }));
    const spec = String.raw`---- MODULE Ring ----
EXTENDS Naturals, Sequences
VARIABLE buffer
Init == buffer = << >>
Put(v) == IF Len(buffer) < ${size} THEN buffer' = Append(buffer, v)
          ELSE buffer' = Append(Tail(buffer), v)
Next == \E v \in 1..6 : Put(v)
====`;
    const trace = events.map((event) => `${JSON.stringify(event)}\n`).join("");
    writeFiles({ "Ring.tla": spec, "Ring.cfg": "INIT Init NEXT Next", "ring.ndjson": trace }, directory);
    const args = "shrink ring.ndjson --spec Ring.tla --cfg Ring.cfg --json".split(" ");
    const { shrunk } = JSON.parse((await callCommand(args, directory)).stdout) as ShrinkReport;
    expect(shrunk).toMatchObject({ events: size + 1, divergence: { assignments: [{ at: { line: 6 } }] } });
  }),
);
