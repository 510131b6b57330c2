// @module-tag nightly
import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { loadFixtureSpec, withTempDir, createTestSession } from "../../fixtures/validate.ts";
import type { Edit, Mutant } from "../mutant.ts";
import { compareWithOriginals } from "./equivalence.ts";
import { computeSemantics } from "./semantics.ts";

const traceOf = (...events: readonly Omit<TraceEvent, "seq">[]): Trace => ({
  file: "t.ndjson",
  header: { format: "tla-trace", version: 1, spec: "Laws" },
  events: events.map((event, index) => ({ line: index + 2, event: { seq: index + 1, ...event } })),
});
const mutantOf = (original: Trace, edit: Pick<Edit, "before" | "suffix">): Mutant => ({
  name: "m",
  original,
  operator: edit.suffix === undefined ? "rename" : "splice",
  events: [],
  edit: { change: "", means: "", removed: 1, added: () => [{}], ...edit },
});

const SPECIFIC = traceOf({ action: "Set", args: { v: 1 } }, { action: "Set" });
const UNSPECIFIC = traceOf({ action: "Set" }, { action: "Set" });
const COMPOSED = traceOf({ action: "Both" }, { action: "Set" });

describe("trace semantics computed by TLC", () => {
  test("contains the steps that the properties allow, and is omitted if incomplete", async () => {
    await withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Laws", directory);
      const task = { trace: traceOf({ action: "Set" }), from: 0, limit: 1_000 };
      const truncatedTask = { trace: traceOf({ action: "Set" }), from: 0, limit: 10 };
      const { semanticsByTrace } = await computeSemantics(
        [task, truncatedTask],
        spec,
        createTestSession(`${directory}/plain`),
      );
      // For each owner: from 0 to any size below 5, and from 1 to any of those sizes except 0.
      const sizes = [...(semanticsByTrace.get(task.trace)?.steps[0]?.values() ?? [])].map(({ size }) => size);
      expect(sizes.toSorted()).toEqual([4, 4, 5, 5]);
      expect(semanticsByTrace.has(truncatedTask.trace)).toBe(false);
      const silentSpec = { ...spec, declarations: { silent: ["Give"], compose: new Map() } };
      const emptyTask = { trace: traceOf(), from: 0, limit: 1_000 };
      const silentResult = await computeSemantics(
        [task, emptyTask],
        silentSpec,
        createTestSession(`${directory}/silent`),
      );
      // Silent steps cannot be compared with events. TLC finished, so the semantics of the empty trace is
      // still known.
      expect([...silentResult.semanticsByTrace.keys()]).toEqual([emptyTask.trace]);
    });
  });

  test("respects the state before an event, and is omitted if the lines do not match in their order", async () => {
    await withTempDir(async (directory) => {
      const tasks = [
        traceOf({ action: "Toggle" }),
        traceOf({ action: "Toggle", before: { n: 1 } }),
        // The second step violates StaysLocked.
        traceOf({ action: "Toggle" }, { action: "Toggle" }),
        traceOf({ action: "Divide" }),
      ].map((trace) => ({ trace, from: 0, limit: 100 }));
      const spec = await loadFixtureSpec("Gate", directory);
      const { semanticsByTrace } = await computeSemantics(tasks, spec, createTestSession(directory));
      const sourceCounts = tasks.map(({ trace }) => semanticsByTrace.get(trace)?.steps[0]?.size);
      expect(sourceCounts).toEqual([2, 1, undefined, undefined]);
    });
  });

  test("proves a splice equivalent only if the second trace allows every state of the first, and proves nothing about composed steps", async () => {
    await withTempDir(async (directory) => {
      const spec = await loadFixtureSpec("Laws", directory);
      const declarations = {
        silent: [],
        compose: new Map([["Both", [{ action: "Set" }, { action: "Set" }]]]),
      };
      const equivalentSplice = mutantOf(SPECIFIC, { before: 1, suffix: { trace: UNSPECIFIC, from: 1 } });
      const differentSplice = mutantOf(UNSPECIFIC, { before: 1, suffix: { trace: SPECIFIC, from: 1 } });
      const composedMutant = mutantOf(SPECIFIC, { before: 0 });
      const { comparisons } = await compareWithOriginals(
        [
          ...[equivalentSplice, differentSplice].map((mutant) => ({ mutant, trace: UNSPECIFIC })),
          { mutant: composedMutant, trace: COMPOSED },
        ],
        { ...spec, declarations },
        createTestSession(directory),
      );
      const results = [equivalentSplice, differentSplice, composedMutant].map((mutant) =>
        comparisons.get(mutant),
      );
      expect(results).toEqual(["meeting", "different", "unknown"]);
    });
  });
});
