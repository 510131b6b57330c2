import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Declarations } from "../../spec/load/declarations.ts";
import { linearizations, randomHistories, type Operation } from "../../check/fixtures/linearizations.ts";
import { checkRuns, event, log, SEARCHES, wrongVerdicts } from "../../check/fixtures/runs.ts";

const NIGHTLY = { tags: "nightly" };

type Rule = readonly [text: string, min: number, max: number];
type State = Readonly<Record<string, number>>;

const silently = (...rules: readonly Rule[]) => ({
  silent: rules.map(([text, ...times]) => event(text, { times })),
});

const step = (state: State, text: string): readonly State[] => {
  const [register, value] = [text.charAt(3), Number(text[5])];
  const current = state[register] ?? 0;
  if (text.startsWith("Get")) return current === value ? [state] : [];
  return [{ ...state, [register]: text.startsWith("Inc") ? current + 1 : value }];
};

const afterRules = (state: State, rules: readonly Rule[]): readonly State[] => [
  ...(rules.every(([, min]) => min <= 0) ? [state] : []),
  ...rules.flatMap(([text, min, max], index) =>
    max === 0
      ? []
      : step(state, text).flatMap((next) => afterRules(next, rules.with(index, [text, min - 1, max - 1]))),
  ),
];

const isValid = (order: readonly Operation[], rulesOf: (operation: Operation) => readonly Rule[]) => {
  let states: readonly State[] = [{ X: 0, Y: 0 }];
  for (const operation of order) {
    const next = states
      .flatMap((state) => afterRules(state, rulesOf(operation)))
      .flatMap((state) => step(state, operation.text));
    states = [...new Map(next.map((state) => [JSON.stringify(state), state])).values()];
  }
  return states.length > 0;
};

describe("the silent steps of an event", () => {
  test("have the given arguments and numbers, in any order, and apply to no other event", async () => {
    const reports = await checkRuns(
      {
        "conforms: interleaved": [log(event("GetX 6", silently(["IncX", 2, 2], ["SetX 5", 0, 1])))],
        "diverges: too many": [log(event("GetX 3", silently(["IncX", 0, 2])))],
        "diverges: a required step is impossible": [log(event("Ping", silently(["GetX 1", 1, 1])))],
        "diverges: a wrong state before the action": [
          log(event("Ping", { ...silently(["IncX", 0, 2]), before: { x: 3 } })),
        ],
        "diverges: other arguments": [log(event("GetX 2", silently(["SetX 1", 0, 2])))],
        "diverges: the next event has none": [log(event("GetX 1", silently(["IncX", 0, 9])), "GetX 2")],
        "conforms: only a later event needs the step": [
          log(event("Ping", silently(["IncX", 0, 9])), "GetX 2"),
        ],
      },
      { reasons: "all", coverage: true },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    const [interleaved, tooMany, impossible, wrongState] = Object.values(reports);
    expect(interleaved?.silent?.taken.map(({ action }) => action)).toEqual(["IncX", "SetX", "IncX"]);
    expect(tooMany?.divergence).toMatchObject({ action: "GetX", frontierStates: 3 });
    expect(tooMany?.divergence?.why[0]).toMatchObject({ kind: "guard", conjunct: "x = v" });
    expect(impossible?.divergence?.summary).toContain("at least 1 GetX");
    expect(wrongState?.divergence).toMatchObject({ before: true, frontierStates: 3 });
  });

  test("also replace the silent actions after optional steps that are skipped", NIGHTLY, async () => {
    const optional = { action: "IncY", times: [0, 2] } as const;
    const read = { action: "GetX", args: { v: "v" } };
    const compose: Declarations["compose"] = new Map([
      ["Poll", [optional, read]],
      ["Stuck", [{ action: "Drip", times: [0, 2] } as const, read]],
      ["Maybe", [{ action: "Drip", times: [0, 1] } as const, { action: "IncY", times: [0, 1] } as const]],
    ]);
    const none = { silent: [] };
    const reports = await checkRuns(
      {
        "diverges: no step was possible": [log(event("Stuck 1", none))],
        "diverges: no rules": [log(event("Poll 1", none), "GetY 0")],
        "diverges: a state before": [log(event("Stuck 1", { before: { x: 0 } }))],
        "diverges: other rules": [log(event("Stuck 1", silently(["SetY 2", 0, 1])))],
        "diverges: in a history": [log(event("Stuck 1", { ...none, began: 1, ended: 2 }))],
        "diverges: twice the bound": [log(event("Maybe", { state: { x: 2, y: 1 } }))],
        "conforms: within the bound": [log(event("Maybe", { state: { x: 1, y: 1 } }))],
        "conforms: between two steps that are taken": [log(event("Poll 1", none), "GetY 1")],
        "conforms: without a restriction": [log("Stuck 1")],
        "conforms: before the next event": [log(event("Maybe", none), "GetY 0", "GetX 1")],
      },
      {
        reasons: "all",
        declarations: { silent: ["IncX"], maxSilent: 1, compose },
      },
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    const { divergence } = reports["diverges: no step was possible"] ?? {};
    expect(divergence).toMatchObject({ frontierStates: 1, why: [{ kind: "guard", conjunct: "x = v" }] });
  });

  test.each([1, 100])(
    "decide which silent actions may precede it, in segments of %i",
    NIGHTLY,
    async (segmentEvents) => {
      const read = event("GetX 1", { began: 10, ended: 20, silent: [] });
      const reports = await checkRuns(
        {
          "conforms: before an indeterminate read": [log(event("Positive", { began: 0 }), read)],
          "diverges: before an operation without effect": [log(event("GetY 5", { began: 0 }), read)],
        },
        { declarations: { silent: ["SetX"], ...(segmentEvents === 1 && { maxSilent: 1 }) }, segmentEvents },
      );
      expect(wrongVerdicts(reports)).toEqual([]);
    },
  );

  const rule = fc
    .tuple(
      fc.constantFrom("IncX", "SetX 1", "SetY 1", "SetY 0", "GetX 1"),
      fc.constantFrom(0, 0, 1, 2),
      fc.nat(1),
    )
    .map(([text, min, more]): Rule => [text, min, min + more]);
  const cases = SEARCHES.flatMap(([name, options]) =>
    [[], ["IncX"]].map((silent) => [name, silent, options] as const),
  );

  test.each(cases)(
    "agree with a brute-force search: %s, silent actions %j",
    NIGHTLY,
    async (_, silent, options) => {
      const histories = (
        await randomHistories(["SetX 0", "IncX", "GetX 1", "GetX 2", "SetY 0", "GetY 1", "GetY 0"], 400)
      ).map((history) => history.slice(0, 5));
      const samples = await fc.sample(fc.option(fc.array(rule, { maxLength: 2 }), { freq: 2 }), {
        numRuns: histories.flat().length,
      });
      const rules = new Map(histories.flat().map((operation, index) => [operation, samples[index]]));
      const rulesOf = (operation: Operation) =>
        rules.get(operation) ?? silent.map((text): Rule => [text, 0, 1]);
      const runs = histories.map((history) => {
        const lines = history.map((operation) => {
          const { text, ...times } = operation;
          return event(text, { ...times, ...(rules.get(operation) && silently(...rulesOf(operation))) });
        });
        const verdict = linearizations(history).some((order) => isValid(order, rulesOf))
          ? "conforms"
          : "diverges";
        return [`${verdict}: ${JSON.stringify(lines)}`, [lines]] as const;
      });
      const reports = await checkRuns(Object.fromEntries(runs), {
        ...options,
        declarations: { silent, maxSilent: 1 },
      });
      expect(wrongVerdicts(reports)).toEqual([]);
      expect(
        Object.values(reports).filter((report) => report.verdict === "conforms" && report.silent?.steps)
          .length,
      ).toBeGreaterThan(20);
    },
  );
});
