import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { bool, int, canonicalText, model } from "../../spec/values/value.ts";
import { loadTestSpec } from "../fixtures/runs.ts";
import {
  createTestSession,
  createUncachedSession,
  loadFixtureSpec,
  withTempDir,
} from "../fixtures/validate.ts";
import { listSteps, type SpecStep, type StepList, type StepQuery } from "./steps.ts";
import type { TraceSession } from "./traceEvaluator.ts";

const header = { format: "tla-trace", version: 1, spec: "Gate" } as const;
const show = ({ occurrence, args, state, violated }: SpecStep) =>
  `${occurrence?.name ?? ""}(${args.map((value) => canonicalText(value)).join()}) ${canonicalText(state[0] ?? int(-1))} ${violated.join() || "allowed"}`;
const ZERO = [int(0), bool(false)];

type Ask = (
  queries: readonly StepQuery[],
  overrides?: Partial<TraceSession>,
  limit?: number,
) => ReturnType<typeof listSteps>;

const withGate = (use: (ask: Ask, directory: string) => Promise<void>) =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Gate", directory);
    const session = createUncachedSession(path.join(directory, "run"));
    await withEvaluatorPool(session, (pooled) =>
      use(
        (queries, overrides, limit = 50) =>
          listSteps({ header, queries, limit }, spec, { ...pooled, ...overrides }),
        session.runDir,
      ),
    );
  });

const listsOf = (answer: Awaited<ReturnType<Ask>>): readonly StepList[] => {
  if (!answer.ok) throw new Error(JSON.stringify(answer.stop));
  return answer.value;
};

test("one TLC run lists steps, violations, errors and truncated lists", () =>
  withGate(async (ask, directory) => {
    const first = await ask([{ states: [ZERO] }, { states: [ZERO, [int(1), bool(false)]], isSummary: true }]);
    const [list, summary] = listsOf(first);
    // Neither the error, nor the large domain of Jump, nor the limit that Spin reaches hides the other steps.
    expect(list?.steps.map(show)).toEqual(["Add(1) 1 allowed", "Add(9) 9 Small", "Toggle() 0 allowed"]);
    expect(list).toMatchObject({
      hasLargeDomain: true,
      isTruncated: true,
      error: { operator: "Divide", at: { line: 7 } },
    });
    expect(summary?.steps.map(show)).toEqual([
      "Add(1) -1 allowed",
      "Add(9) -1 Small",
      "Toggle() -1 allowed",
      "Divide() -1 allowed",
    ]);

    // The state carries the monitor of the temporal property from one request to the next.
    const second = await ask([{ states: [list?.steps[2]?.state ?? []] }]);
    expect(listsOf(second)[0]?.steps.map(show)).toContain("Toggle() 0 StaysLocked");
    expect([first.runs, second.runs]).toEqual([1, 0]);

    if (process.platform === "win32") return;
    const repeated = execSync(readFileSync(path.join(directory, "command.txt"), "utf8"), {
      encoding: "utf8",
    });
    expect(repeated.match(/:\d+ answer /g)).toHaveLength(2);
  }));

test("a set that is too large to list comes back as any version of TLC prints it", () =>
  withTempDir(async (directory) => {
    const module = String.raw`EXTENDS Integers
VARIABLE s
Init == s = {}
Has == {-3, 9} \in s /\ s' = {}
Next == Has`;
    const spec = await loadTestSpec(directory, { module });
    await withEvaluatorPool(createTestSession(directory), async (session) => {
      const ask = (...texts: readonly string[]) => {
        const queries = texts.map((text) => ({ states: [[model(text)]] }));
        return listSteps({ header, queries, limit: 5 }, spec, session);
      };
      const lists = listsOf(await ask("SUBSET -3..9", "SUBSET (-3..9)", "SUBSET (-2..10)"));
      expect(lists.map(({ steps, error }) => error ?? steps.length)).toEqual([1, 1, 0]);
      expect(JSON.stringify(await ask(String.raw`SUBSET -3..9 \ Nat`))).toContain("too large to list");
    });
  }));

test(
  "an evaluation that does not end is killed, and the next request loads the module again",
  { tags: "nightly" },
  () =>
    withGate(async (ask) => {
      await ask([{ states: [ZERO] }]);
      const timedOut = await ask([{ states: [ZERO] }], { timeoutSeconds: 0.5 }, 2e9);
      expect(timedOut).toMatchObject({ ok: false, stop: { cause: "timeout" } });
      expect(await ask([{ states: [ZERO] }])).toMatchObject({ ok: true, runs: 1 });
    }),
);
