import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { openQuintEvaluator } from "../../quint/fixtures/quintEvaluator.ts";
import { parseText } from "../../quint/fixtures/quintPackage.ts";
import { check, model } from "./index.ts";

const SPEC = `module folds {
  var s: Set[int]
  var x: List[int]
  var y: List[int]
  pure def listOf(items: Set[int]): List[int] = items.fold([], (list, n) => list.append(n))
  pure val RANKS = Set(3, 1, 2).fold([], (list, n) => list.append(n))
  pure val LAZY = Set(1, 2).powerset().filter(items => items.size() == 2 and listOf(items)[0] == 1)
  action show(p: List[int], q: List[int]): bool = all { s' = s, x' = p, y' = q }
  action init = all { s' = Set(2, 1), x' = listOf(Set(8, 7)), y' = [] }
  action grow = all { s' = Set(3).union(s), x' = x, y' = y }
  action rebuild = all { s' = Set(1).union(s), x' = x, y' = y }
  action clear = show([], [])
  action once = { val list = listOf(s)  all { s' = s, x' = list, y' = list } }
  action twice = show(listOf(s), listOf(Set(1).union(s)))
  action sites = show(listOf(s), s.fold([], (list, n) => list.append(n)))
  action subsets = { nondet items = 1.to(4).powerset().oneOf()  show(listOf(items), []) }
  action guarded = all { listOf(s)[0] == 2, show(x, y) }
  action large = show([1.to(20).fold(0, (sum, n) => n - sum)], [])
  action ranks = all { s' = s, x' = RANKS, y' = [] }
  action lazy = all { s' = s, x' = [LAZY.size()], y' = [] }
  action some = all { s' = s, x' = [s.chooseSome()], y' = [] }
  action broken = show(listOf(s),
    [x[9]])
  action step = any { grow, rebuild, clear, once, twice, sites, subsets, guarded, large, ranks, lazy, some, broken }
  val sorted = listOf(s)[0] == 1
  val unsorted = listOf(s)[0] == 2
  val summed = s.fold((0, 0), (pair, n) => (pair._2 + n, pair._1 + n))._1 >= 3
}`;

type Event = string | readonly [action: string, x: readonly number[], y?: readonly number[]];
const lineOf = (text: string): number => SPEC.split("\n").findIndex((line) => line.includes(text)) + 1;

// prettier-ignore
const RUNS: Readonly<Record<string, readonly Event[]>> = {
  "conforms: another order in each step": [["once", [1, 2]], ["once", [2, 1]], "grow", ["once", [3, 1, 2]]],
  "diverges: no order": [["once", [2, 1]], ["once", [2, 2]]],
  "diverges: one call with two results": [["once", [1, 2], [2, 1]]],
  "diverges: after steps that hide their results": ["once", "grow", "once", ["clear", [1]]],
  "conforms: two folds over one set": [["sites", [1, 2], [2, 1]]],
  "inconclusive: two calls of one fold differ": [["twice", [1, 2], [2, 1]]],
  "diverges: no order of two calls": [["twice", [1, 2], [2, 2]]],
  "conforms: a fold in each branch": [["subsets", [4, 1, 3]]],
  "diverges: no order in any branch": [["subsets", [4, 1, 4]]],
  "conforms: a guard that only another order passes": ["guarded", ["once", [1, 2]]],
  "conforms: one order of a large set": [["large", [10]], ["once", [2, 1]]],
  "inconclusive: another order of a large set": [["large", [-10]]],
  "conforms: a constant": [["ranks", [2, 3, 1]], "clear", ["ranks", [2, 3, 1]]],
  "diverges: a constant changes": [["ranks", [2, 3, 1]], "clear", ["ranks", [1, 2, 3]]],
  "conforms: a filtered constant is empty": [["lazy", [0]]],
  "conforms: a filtered constant is not empty": [["lazy", [1]]],
  "conforms: chooseSome": [["some", [2]], "grow", ["some", [1]]],
  "diverges: chooseSome changes": [["some", [2]], "clear", ["some", [1]]],
  "diverges: chooseSome invents an element": [["some", [3]]],
  "inconclusive: an error after a fold": ["broken"],
};

const toEvent = (event: Event): object =>
  typeof event === "string" ? { action: event } : { action: event[0], state: { x: event[1], y: event[2] } };

/** Validates traces against SPEC, and returns their reports by name. */
const validate = (runs: Readonly<Record<string, readonly object[]>>, options: object = {}) =>
  withTempDir(async (directory) => {
    const spec = path.join(directory, "folds.qnt");
    writeFileSync(spec, SPEC);
    const files = Object.values(runs).map((events, index) => {
      const file = path.join(directory, `${index}.ndjson`);
      const header = { format: "tla-trace", version: 1, spec: "folds" };
      const lines = [header, ...events.map((event, at) => ({ seq: at + 1, ...event }))];
      writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
      return file;
    });
    const { traces, errors } = await check(files, { spec, outDir: directory, ...options });
    expect(errors).toEqual([]);
    const reportOf = (index: number) => traces.find(({ file }) => path.basename(file) === `${index}.ndjson`);
    return new Map(Object.keys(runs).map((name, index) => [name, reportOf(index)]));
  });

describe("a result that Quint leaves open", () => {
  it(
    "is that of any order in a witness, and of all orders in a refutation",
    { tags: "nightly" },
    async () => {
      const reports = await validate(
        Object.fromEntries(Object.entries(RUNS).map(([name, events]) => [name, events.map(toEvent)])),
      );
      expect([...reports].filter(([name, report]) => report?.verdict !== name.split(":")[0])).toEqual([]);
      const textOf = (name: string): string => JSON.stringify(reports.get(`inconclusive: ${name}`));
      expect(textOf("two calls of one fold differ")).toContain(`folds.qnt:${lineOf("def listOf")}`);
      expect(textOf("another order of a large set")).toContain(`folds.qnt:${lineOf("action large")}`);
      expect(textOf("an error after a fold")).toContain(`folds.qnt:${lineOf("x[9]")}`);
    },
  );

  it("covers the orders of Quint's simulator", { tags: "nightly" }, async () => {
    const quint = openQuintEvaluator(await parseText(SPEC.replace(/}$/, "val xs = x  val ys = y }")));
    const listOf = (name: string): readonly number[] => (quint.valueOf(name).match(/\d+/g) ?? []).map(Number);
    const actions = ["grow", "rebuild", "once", "sites", "subsets", "guarded", "ranks"];
    const runs = new Map<string, readonly object[]>();
    for (let seed = 0; seed < actions.length ** 2; seed += 1) {
      quint.take("init");
      const events = [seed, Math.floor(seed / actions.length), 2, seed + 3, 3].flatMap((index): Event[] => {
        const action = actions[index % actions.length] ?? "";
        return quint.take(action) ? [[action, listOf("xs"), listOf("ys")]] : [];
      });
      runs.set(`conforms: ${seed}`, events.map(toEvent));
      const repeated = listOf("xs").map(() => 1);
      runs.set(`diverges: ${seed}`, [...events.slice(0, -1), ["sites", repeated] as const].map(toEvent));
    }
    const reports = await validate(Object.fromEntries(runs));
    expect([...reports].filter(([name, report]) => report?.verdict !== name.split(":")[0])).toEqual([]);
  });

  it.each([
    ["sorted", "inconclusive"],
    ["unsorted", "inconclusive"],
    ["summed", "conforms"],
  ])("decides no invariant: %s", { tags: "nightly" }, async (invariant, verdict) => {
    const reports = await validate({ run: [toEvent(["once", [2, 1]])] }, { invariant: [invariant] });
    expect(reports.get("run")?.verdict).toBe(verdict);
  });

  it("is an error in model checking", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const spec = path.join(directory, "folds.qnt");
      writeFileSync(spec, SPEC);
      const { verdict, reason } = await model({ spec, outDir: directory });
      expect(verdict).toBe("inconclusive");
      expect(reason).toMatch(new RegExp(`folds.qnt:${lineOf("def listOf")}:.*depends on the order`));
    }),
  );
});
