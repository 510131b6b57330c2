import { expect, it } from "vitest";
import type { Divergence } from "../check/checkReport.ts";
import { createShopNotation, SHOP_FILE } from "../quint/report/fixtures/shop.ts";
import type { ReplayFailure } from "../replay/replayReport.ts";
import { originalOf, toDisplayed } from "./display.ts";
import { formatDivergence } from "./text/divergenceText.ts";
import { formatReplayFailure } from "./text/replayText.ts";

createShopNotation();
const specFile = SHOP_FILE;

const divergence: Divergence = {
  line: 3,
  event: 2,
  action: "L_tick",
  args: { items: ["x"] },
  frontier: [{ owners: "<<>>", queue: "<<>>", L_c: "1" }],
  frontierStates: 1,
  why: [{ kind: "state", path: "queue[1]", expected: "5", logged: "6" }],
  enabled: [{ action: "buy", args: { items: [1] } }],
  summary: "L_tick leads to queue[1] = 5, the trace has 6",
};

it("shows a divergence with Quint's names, values and indexes", () => {
  const displayed = toDisplayed(divergence, { specFile });
  expect(displayed.summary).toBe("L::tick leads to queue[0] = 5, the trace has 6");
  expect(formatDivergence("run.ndjson", displayed, { verbose: true })).toEqual([
    '  run.ndjson:3: event 2, L::tick(items = Map(1 -> "x")) is not allowed by the spec',
    "    queue[0]: the spec expects 5, the trace has 6",
    "  enabled actions:",
    "    buy(items = [1])",
    "  1 state of the spec matches the trace before this event",
    "  state:",
    "    owners = Map()",
    "    queue = []",
    "    L::c = 1",
  ]);
});

it("shows the position in a list as the trace has it", () => {
  const shown = (part: object): string => JSON.stringify(toDisplayed(part, { specFile }));
  const step = (position: number) => ({ action: "buy", args: { items: { "#at": [[position, 5]] } } });
  expect(shown({ seq: 1, ...step(0) })).toContain("[0: 5, ...]");
  expect(shown({ ...divergence, ...step(1) })).toContain("[0: 5, ...]");
});

it("keeps both arguments if one shadows the other", () => {
  const { args } = toDisplayed({ action: "buy", args: { "L::c": 1, L_c: 2 } }, { specFile });
  expect(Object.keys(args)).toEqual(["L::c", "L_c"]);
});

it("does not shift an index in the text of a condition", () => {
  const condition = { conjunct: "queue[1] > 0", at: { module: "shop.qnt", line: 3, column: 5 } };
  const values = { "queue[1]": "0", "queue.tail()": "<<0>>", None: '[tag |-> "None", value |-> <<>>]' };
  const why = [{ kind: "guard", action: "buy", ...condition, values, args: { Quint_1: "1" } }] as const;
  const summary = "buy is not enabled: queue[1] > 0 is false";
  const displayed = toDisplayed({ ...divergence, why, summary }, { specFile });
  expect(displayed.summary).toBe(summary);
  expect(formatDivergence("run.ndjson", displayed, { verbose: false })[1]).toBe(
    "    this condition is false: queue[1] > 0, where queue[1] = 0 and queue.tail() = [0] (shop.qnt:3:5)",
  );
});

it.each([
  [
    [
      ["last.value[1]", "3", "absent"],
      ["last.value[2]", '"x"', "absent"],
    ],
    "None",
    'Some((3, "x"))',
    "None",
  ],
  [[["last.value[1]", "3", "4"]], "Many", "Some(...)", "Many(...)"],
  [[["last.value", '<<3, "x">>', "{}"]], "Many", 'Some((3, "x"))', "Many(Set())"],
])("shows variants with different tags as one difference: %#", (payloads, tag, expected, logged) => {
  const leaves = [["last.tag", '"Some"', `"${tag}"`], ...payloads, ["order.id", "1", "2"]];
  const why = leaves.map((leaf) => ({ path: leaf[0], expected: leaf[1], logged: leaf[2] }));
  expect(toDisplayed(why, { specFile })).toMatchObject([
    { path: "last", expected, logged },
    { path: "order.id" },
  ]);
});

it("counts the first difference of two lists from 0", () => {
  const elements = { path: "stock.a", missing: ["3"], extra: [], firstIndex: 2 };
  const summary = "the trace's stock.a is missing 3 (first difference at index 2)";
  expect(toDisplayed({ why: [{ elements }], summary }, { specFile })).toMatchObject({
    why: [{ elements: { path: 'stock.get("a")', firstIndex: 1 } }],
    summary: 'the trace\'s stock.get("a") is missing 3 (first difference at index 1)',
  });
});

it("shows a failed test, but keeps its command and the implementation's output", () => {
  const failure: ReplayFailure = {
    path: ["buy(items = <<1>>)"],
    step: 1,
    why: [
      { kind: "state", path: "last", expected: '[tag |-> "None", value |-> <<>>]', logged: '"None"' },
      { kind: "failed", reason: "threw {1}" },
    ],
    shortest: null,
    counterexample: [{ action: "buy", args: { items: "<<1>>" }, state: { pair: '<<1, "x">>' } }],
    count: 1,
    examples: [],
    seed: 0,
    command: "replay --path 'buy(items = <<1>>)'",
  };
  const displayed = toDisplayed(failure, { specFile });
  expect(formatReplayFailure(displayed).slice(1)).toEqual([
    "  1. buy(items = [1])",
    expect.stringMatching(/^ {4}last: .* None, .* "None"$/),
    "    threw {1}",
    "    reproduce: replay --path 'buy(items = <<1>>)'",
  ]);
  expect(displayed.counterexample[0]).toMatchObject({ args: { items: "[1]" }, state: { pair: '(1, "x")' } });
  expect(originalOf(displayed)).toBe(failure);
});

it("rewrites only the parts about a Quint spec, and each of them once", () => {
  const checkOf = (file: string) => ({ spec: { file, cfg: file }, traces: [{ divergence }] });
  const report = { targets: [{ check: checkOf("Shop.tla") }, { check: checkOf(specFile) }] };
  const [tla, quint] = toDisplayed(toDisplayed(report)).targets;
  expect(tla?.check).toBe(report.targets[0]?.check);
  expect(quint?.check.traces[0]?.divergence.why).toMatchObject([{ path: "queue[0]" }]);
});

it("keeps logged values as JSON on request", () => {
  expect(toDisplayed(divergence, { specFile, keepsLoggedValues: true }).args).toEqual({ items: ["x"] });
});

it("merges the variants in the text of a possible cause", () => {
  const leaves = [
    { path: "last.tag", expected: '"Many"', logged: '"None"' },
    { path: "last.value[1]", expected: "3", logged: "absent" },
  ];
  const text = 'wrong: last.tag = "None" instead of "Many", last.value[1] = absent instead of 3';
  expect(toDisplayed({ kind: "value", leaves, text }, { specFile }).text).toBe(
    "wrong: last = None instead of Many([3])",
  );
});

it("gives advice without a cfg, and with the names that the user must write", () => {
  const repairOf = (code: string, repair: string): string =>
    toDisplayed({ code, repair }, { specFile }).repair;
  expect(repairOf("VAC030", "Raise the bounds in the cfg's CONSTRAINT.")).toBe(
    "Raise the bounds in the spec.",
  );
  expect(repairOf("TRC040", "Did you mean L_tick?")).toBe("Did you mean L::tick?");
  expect(repairOf("DRV010", "Did you mean L_tick?")).toBe("Did you mean L_tick?");
});
