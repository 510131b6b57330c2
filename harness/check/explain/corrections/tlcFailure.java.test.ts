// @module-tag nightly
import path from "node:path";
import { expect, test } from "vitest";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateWithSpec,
  createTestSession,
} from "../../fixtures/validate.ts";
import { int } from "../../../spec/values/value.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import type { TraceOutcome, VerdictStore } from "../../decide/traceOutcome.ts";
import { explainTraces } from "../explain.ts";
import { findLikelyCauses } from "./corrections.ts";

const push = { action: "Push" };
const wait = { action: "Wait" };
const pop = { action: "Pop" };
const TRACES = [
  // If the first event is dropped, the second event pops an empty stack.
  { name: "diverging", events: [wait, pop] },
  { name: "conforming", events: [push, push, pop] },
];

test("explains a divergence although another action cannot be evaluated", () =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Stumbles", directory);
    const cachedOutcomes: TraceOutcome[] = [];
    const verdicts: VerdictStore = {
      find: () => Promise.resolve(undefined),
      save: (_, outcome) => cachedOutcomes.push(outcome),
    };
    const session = { ...createTestSession(path.join(directory, "run")), verdicts };
    const { reportFor, report } = await validateWithSpec(TRACES, spec, { directory, session });
    expect(report.warnings.filter(({ code }) => code === "INC070")).toEqual([]);
    const { verdict, divergence } = reportFor("diverging");
    expect(verdict).toBe("diverges");
    expect(divergence?.why).toMatchObject([{ kind: "guard", conjunct: "n > 5", values: { n: "0" } }]);
    expect(divergence?.looksLike).toMatchObject([{ kind: "action", action: "Push" }]);
    // Push was enabled, but Pop could not be evaluated.
    expect(divergence?.enabled).toEqual([{ action: "Push", args: {} }]);
    expect(divergence?.incomplete).toMatchObject([{ what: "enabled" }]);
    expect(divergence?.incomplete?.[0]?.reason).toMatch(/Head|Tail/u);
    // The failure is deterministic, so the verdict is cached.
    expect(cachedOutcomes.map(({ report: { verdict }, untried }) => [verdict, untried]).toSorted()).toEqual([
      ["conforms", undefined],
      ["diverges", undefined],
    ]);
  }));

test("reports SANY's first message if it rejects a generated module", () =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Stumbles", directory);
    const [first, ...rest] = spec.shape.occurrences.filter(({ leaf }) => leaf);
    if (first === undefined) throw new Error("the spec has no action");
    const occurrences = [{ ...first, call: "Nonsense" }, ...rest];
    const brokenSpec: DeclaredSpec = { ...spec, shape: { ...spec.shape, occurrences } };
    const events = [push, wait].map((event, index) => ({
      line: index + 2,
      event: { seq: index + 1, ...event },
    }));
    const header = { format: "tla-trace", version: 1, spec: "Stumbles" };
    const result = { trace: { file: "t", header, events }, matched: 1 } as unknown as SegmentResult;
    const { outcomes } = await findLikelyCauses(
      [{ result, enumerationFailed: false }],
      brokenSpec,
      createTestSession(path.join(directory, "run")),
    );
    const [answer, ...others] = [...outcomes.values()];
    expect(others).toEqual([]);
    expect(answer?.likelyCauses).toBeUndefined();
    expect(answer?.tlcFailure?.isTransient).toBe(false);
    expect(answer?.tlcFailure?.reason).toContain("Unknown operator: `Nonsense'");
    // The frontier states and the enabled steps cannot be computed either.
    const rejected = {
      ...result,
      input: result.trace,
      frontier: { count: 1, states: [() => [int(0)]] },
      outcome: "rejected",
      blockingProperties: [],
      search: { ...result.search, reductions: [] },
      silent: [],
    } as const;
    const session = {
      ...createTestSession(path.join(directory, "explain")),
      includeLikelyCauses: false,
    };
    const { explained } = await explainTraces([rejected], brokenSpec, session);
    const { divergence, isComplete } = explained[0]?.explanation ?? {};
    expect(isComplete).toBe(false);
    const { why, enabled, incomplete } = divergence ?? {};
    expect(why).toMatchObject([{ kind: "disabled", message: "could not determine why Wait is not allowed" }]);
    expect(enabled).toEqual([]);
    expect(incomplete?.map(({ what }) => what)).toEqual(["states", "guards", "successors", "enabled"]);
    expect(incomplete?.[0]?.reason).toMatch(/Unknown operator: `Nonsense'/u);
  }));

test("marks the causes as transient if a timeout has reduced the corrections", () =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Stalls", directory);
    const header = { format: "tla-trace", version: 1, spec: "Stalls" };
    const events = [{ line: 2, event: { seq: 1, ...wait } }];
    const result = { trace: { file: "t", header, events }, matched: 0 } as unknown as SegmentResult;
    const session = { ...createTestSession(path.join(directory, "run")), timeoutSeconds: 10 };
    const { outcomes } = await findLikelyCauses([{ result, enumerationFailed: false }], spec, session);
    expect([...outcomes.values()]).toMatchObject([{ likelyCauses: [{ kind: "extra" }], isTransient: true }]);
  }));
