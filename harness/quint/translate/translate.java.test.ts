import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { createTestSession, withTempDir } from "../../check/fixtures/validate.ts";
import { evaluateDefinition } from "../../evaluator/evaluate.ts";
import { exploreModel } from "../../replay/graph/explore.ts";
import { graphFromTable, NO_LIMITS } from "../../replay/graph/stateGraph.ts";
import { withModel } from "../../replay/model/withModel.ts";
import { success, type Result } from "../../../traces/problem.ts";
import { loadSpec, type LoadedSpec } from "../../spec/load/loadSpec.ts";
import { canonicalText, int, seq } from "../../spec/values/value.ts";
import { CodeGenerator, PRELUDE, VALUE_TYPES } from "../fixtures/generate.ts";
import { openQuintEvaluator } from "../fixtures/quintEvaluator.ts";
import { parseText, translateUnchecked, type Stage } from "../fixtures/quintPackage.ts";
import { withoutUnusedDefinitions } from "../unusedDefinitions.ts";

// Compares the translation, as TLC evaluates it, with the evaluator of Quint's simulator.

const unwrap = <Value>(result: Result<Value>): Value => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems, null, 1));
  return result.value;
};

/** Loads the translation of a spec. It includes the definitions `extra`, but does not check them as invariants. */
const withTranslation = <Value>(
  parsed: Stage,
  extra: readonly string[],
  use: (spec: LoadedSpec, session: ReturnType<typeof createTestSession>) => Promise<Result<Value>>,
): Promise<Value> =>
  withTempDir(async (directory) => {
    const { module, cfg } = unwrap(translateUnchecked(parsed, extra));
    const files = { specFile: path.join(directory, "main.tla"), cfgFile: path.join(directory, "main.cfg") };
    await writeFile(files.specFile, withoutUnusedDefinitions(module));
    await writeFile(files.cfgFile, cfg.replaceAll(/^INVARIANT.*\n/gm, ""));
    const session = createTestSession(path.join(directory, "run"));
    return unwrap(await use(unwrap(await loadSpec({ ...files, ...session })), session));
  });

interface Evaluation {
  readonly expression: string;
  readonly quint: string;
  readonly tlc: string;
}

/** Evaluates expressions on both sides, in the state with `x = 1` and `y = 2`. */
const evaluateBoth = async (expressions: readonly string[]): Promise<readonly Evaluation[]> => {
  const text = `module main { var x: int  var y: int ${PRELUDE}
    action init = move(1, 2)
    action step = move(x, y)
    ${expressions.map((expression, index) => `val case${index} = ${expression}`).join("\n")} }`;
  const parsed = await parseText(text);
  const quint = openQuintEvaluator(parsed);
  quint.take("init");
  const names = expressions.map((_, index) => `case${index}`);
  return withTranslation(parsed, names, (spec, session) =>
    withModel(spec, session, async (_, evaluator) => {
      const evaluations: Evaluation[] = [];
      for (const [index, expression] of expressions.entries()) {
        const answer = await evaluateDefinition(evaluator, `case${index}`, [int(1), int(2)]);
        if (!answer.ok && answer.stop.cause !== "evaluation") throw new Error(JSON.stringify(answer.stop));
        const tlc = answer.ok ? canonicalText(answer.value) : "error";
        evaluations.push({ expression, quint: quint.valueOf(`case${index}`), tlc });
      }
      return success(evaluations);
    }),
  );
};

const NUMBERS = ["(-7)", "(-1)", "0", "2", "3"];
const INDEXES = [-1, 0, 1, 2, 3];

/** Both sides must have the same value, or both an error. */
// prettier-ignore
const EDGE_CASES = [
  ...["/", "%", "^"].flatMap((operator) => NUMBERS.flatMap((a) => NUMBERS.map((b) => `${a} ${operator} ${b}`))),
  ...INDEXES.flatMap((i) => [`[5, 6][${i}]`, `[5, 6].replaceAt(${i}, 0)`, `Set(1, 2).allListsUpTo(${i})`, `1.to(${i})`]),
  ...INDEXES.flatMap((i) => INDEXES.map((j) => `[5, 6].slice(${i}, ${j})`)),
  "[1].tail().head()", "[1].tail().tail()", "Map(1 -> 2).get(2)", "Map(1 -> 2).set(2, 3)", "Map(1 -> 2).setBy(2, negate)",
  'Map("a" -> 1).get("b")', "Map(1 -> 2, 1 -> 3)", "{ val pair = (1, 2)  Map(pair) }", "Set(1, 2).getOnlyElement()",
  "-2147483648", "-2^2", "tuples(Set(1, 2))", "tuples(tuples(Set(1), Set(2)), Set(3))", '"a\\b (* \\n"', "()", "range(3, 3)",
  "{ a: 1, WF_x: 2, _1a: 3 }.fieldNames()", "match Dot { | _ => 1 }", "x > -(2^40)", "2^40 <= x", 'Map("a" -> 1) == Map()',
  "{ val Seq = 1  val WF_x = 2  val Seq_1 = 3  Set(4).map(Seq => Seq + WF_x + Seq_1).union(Set(Seq)) }",
  "[-1, 0, 2, 3].select(a => a.in(0.to(2^40)))", "[-1, 0, 2, 3].select(a => 3.to(2^40).contains(a))",
  "{ val s = Set(x, -4, y)  s.fold(s.fold(0, (_, b) => b), larger) }", 'Set(Line(1), Named("a"), Dot).contains(Group(Set(1)))',
  "{ val s = x.to(0)  s.fold(s.fold(7, (_, b) => b), larger) }",
  "range(0, 3000).foldl(x, (a, b) => (a + a + b) % 1000)", "1.to(300).fold(0, (a, b) => a + b * y)",
  "1.to(10).fold((0, 0), (a, b) => (a._1 + b, a._2 + 1))", "Set(x).fold([], (a, b) => a.append(b))",
  "1.to(40).fold(Map(), (a, b) => a.put(b % 7, b % 7 + x))", "1.to(40).fold(0, (a, b) => if (b * b == 49) b else a)",
  "1.to(30).fold((0, 0), (a, b) => if (b * (20 - b) > a._2) (b, b * (20 - b)) else a)", "1.to(40).fold([], (a, b) => a.append(x))",
  "x == 2^40", "-(2^40) != x", "-7 % 2^64", "-2147483648 % 2^32", "[-1, 0].select(a => a.in((-(2^40)).to(2^40)))",
  "2147483647 + x", "-2147483647 - y", "65536 * 32768", "2^31", "-(-2147483648)", "-2147483648 / -1", "-2147483648 % 2^31",
  "(2^256 - 1) / -7", "-(2^256) % 7", "-(2^70) / 2^35", "Map(2^64 -> 1, 2^64 + 1 -> 2).get(2^64 + 1)", "(2^64).to(2^64 + 2).size()",
  "[5, 6][2^32]", "[5, 6].replaceAt(2^32 + 1, 0)", "[5, 6].slice(0, 2^32 + 1)", "range(2^40, 2^40 + 2)", "Set(2^64 - 2^64, 0).size()",
];

/** Quint's simulator has a value, but the language does not define it. */
// prettier-ignore
const ONLY_OURS_FAILS = [
  "range(3, 1)",
  "Set(1, 2).fold([], (a, b) => a.append(b))", "Set(1, 2).fold(0, (a, b) => b)", "Set((1, 2), (1, 3)).setToMap()",
  "1.to(40).fold(0, (a, b) => b - a)", "1.to(5).fold(Map(), (a, b) => a.put(0, b % 2))",
  "1.to(6).fold((0, 0), (a, b) => if (b * (7 - b) > a._2) (b, b * (7 - b)) else a)",
  "1.to(5).fold(0, (a, b) => if (a == 0 or b == a % 5 + 1) b else a)",
];

/** The sum of `11 + 6ab`. Quint 0.35 overwrites the parameters of the outer calls, and computes something else. */
const NESTED_CALLS =
  "sumBy(Set(1, 2), a => sumBy(Set(3, 4), b => twice(c => twice(d => d + a * b + c, x), y)))";

const compareValues = async (
  count: number,
  depth: number,
  fixed: readonly string[] = [],
): Promise<readonly Evaluation[]> => {
  const generator = new CodeGenerator();
  const generated = Array.from({ length: count }, (_, index) =>
    generator.generate(VALUE_TYPES[index % VALUE_TYPES.length] ?? "int", depth),
  );
  const evaluations = await evaluateBoth([...generated, ...fixed]);
  expect(evaluations.slice(0, count).filter(({ quint, tlc }) => quint !== tlc || quint === "error")).toEqual(
    [],
  );
  return evaluations.slice(count);
};

/** A fold must have the result that all orders have, and otherwise be an error. Both sides are computed by TLC. */
const compareFolds = async (count: number): Promise<void> => {
  const generator = new CodeGenerator();
  const steps = Array.from({ length: count }, (_, index) => generator.generate("step", 2 + (index % 2)));
  const orders = "1.to(4).allListsUpTo(4).filter(l => l.indices().map(i => l[i]).size() == 4)";
  const start = "{ n: x, m: Map(1 -> y) }";
  const evaluations = await evaluateBoth(
    steps.flatMap((step) => [
      `1.to(4).fold(${start}, (acc, elem) => ${step})`,
      `${orders}.map(order => order.foldl(${start}, (acc, elem) => ${step})).getOnlyElement()`,
    ]),
  );
  const resultsAt = (offset: number): readonly (readonly [string, string | undefined])[] =>
    steps.map((step, index) => [step, evaluations[2 * index + offset]?.tlc]);
  expect(resultsAt(0)).toEqual(resultsAt(1));
  const errors = resultsAt(0).filter(([, result]) => result === "error").length;
  expect(Math.min(errors, count - errors)).toBeGreaterThan(count / 10);
};

const STATES = [0, 1, 2].flatMap((x) => [0, 1, 2].map((y) => [x, y] as const));
const MIN_SAMPLES = 30;
const MAX_SAMPLES = 20_000;

/** Compares the steps of generated actions from all states. The variable `which` selects the action. */
const compareSteps = async (count: number, depth: number): Promise<void> => {
  const generator = new CodeGenerator();
  const actions = Array.from({ length: count }, () => generator.generate("action", depth));
  const starts = actions.flatMap((_, which) => STATES.map(([x, y]) => [which, x, y]));
  const text = `module main { var which: int  var x: int  var y: int ${PRELUDE}
    action start(w: int, p: int, q: int): bool = all { which' = w, move(p, q) }
    action init = { nondet s = tuples(0.to(${count - 1}), 0.to(2), 0.to(2)).oneOf()  start(s._1, s._2, s._3) }
    ${actions.map((action, index) => `action act${index} = all { which == ${index}, which' = which, ${action} }`).join("\n")}
    action step = any { ${actions.map((_, index) => `act${index}`).join(", ")} }
    val state = (which, x, y)
    ${starts.map((start) => `action start${start.join("_")} = start(${start.join(", ")})`).join("\n")} }`;
  const parsed = await parseText(text);
  const quint = openQuintEvaluator(parsed);
  const { table } = await withTranslation(parsed, [], (spec, session) =>
    exploreModel(spec, session, NO_LIMITS),
  );
  const graph = graphFromTable(table);
  const textOf = (state = 0): string =>
    canonicalText(seq(["which", "x", "y"].map((name) => graph.stateOf(state).get(name) ?? int(-1))));
  const edges = [...graph.from].map((from, edge) => [textOf(from), textOf(graph.to[edge])] as const);
  expect(graph.initial).toHaveLength(starts.length);
  expect(edges.length).toBeGreaterThan(count);
  for (const start of starts) {
    const from = canonicalText(seq(start.map(int)));
    const ours = new Set(edges.flatMap(([source, target]) => (source === from ? [target] : [])));
    const sampled = new Set<string>();
    for (let tries = 0; tries < (sampled.size < ours.size ? MAX_SAMPLES : MIN_SAMPLES); tries += 1)
      if (quint.take(`start${start.join("_")}`) && quint.take(`act${start[0]}`))
        sampled.add(quint.valueOf("state"));
    expect(ours, `${actions[start[0] ?? 0]} from ${from}`).toEqual(sampled);
  }
};

/** A chain must end in the states in which Quint's evaluator ends it. The variable `which` selects the chain. */
const compareChains = async (count: number): Promise<void> => {
  const generator = new CodeGenerator();
  const link = (): string => `all { which' = which, ${generator.generate("action", 2)} }`;
  const chains = [
    ...FIXED_CHAINS,
    ...Array.from({ length: count }, (_, index) =>
      index % 2 === 0 ? `${link()}.then(${link()})` : `2.reps(_ => ${link()})`,
    ),
  ].map((chain, which) => `start(${which}).then(${chain})`);
  const parsed = await parseText(`module main { var which: int  var x: int  var y: int ${PRELUDE}
    action start(w: int): bool = all { which' = w, move(1, 2) }
    action add(n: int): bool = all { which' = which, x' = x + n, y' = y }
    action addTwice(n: int): bool = add(n).then(add(n))
    val sum = x + y
    ${chains.map((chain, which) => `action chain${which} = ${chain}`).join("\n")}
    action init = any { ${chains.map((_, which) => `chain${which}`).join(", ")} }
    action step = add(0)
    action nothing = true
    val state = (which, x, y) }`);
  const { table } = await withTranslation(parsed, [], (spec, session) =>
    exploreModel(spec, session, NO_LIMITS),
  );
  const graph = graphFromTable(table);
  const ours = [...graph.initial].map((state) =>
    canonicalText(seq(["which", "x", "y"].map((name) => graph.stateOf(state).get(name) ?? int(-1)))),
  );
  const quint = openQuintEvaluator(parsed);
  for (const [which, chain] of chains.entries()) {
    const expected = new Set(ours.filter((state) => state.startsWith(`<<${which},`)));
    const sampled = new Set<string>();
    // Quint reports an error if an action before `then` is not enabled.
    for (let tries = 0; tries < (sampled.size < expected.size ? MAX_SAMPLES : MIN_SAMPLES); tries += 1)
      if (quint.valueOf(`chain${which}`) === "TRUE" && quint.take("nothing"))
        sampled.add(quint.valueOf("state"));
    expect(expected, chain).toEqual(sampled);
  }
};

/** No chain fails halfway inside a choice, because Quint's evaluator then tries the next choice without undoing the steps. */
const FIXED_CHAINS = [
  "3.reps(i => add(i * sum))",
  "addTwice(x).expect(sum == 5).then(add(sum))",
  "{ nondet n = 1.to(3).oneOf()  all { n != 2, add(n) }.then(all { x > 1, addTwice(n) }) }",
  "any { add(1), add(2).then(add(y)) }.then(if (x > 2) add(10) else add(20))",
];

describe("the translation agrees with Quint's evaluator", () => {
  test("on edge cases and some generated expressions", async () => {
    const [nested, ...evaluations] = await compareValues(32, 2, [
      NESTED_CALLS,
      ...EDGE_CASES,
      ...ONLY_OURS_FAILS,
    ]);
    expect(nested?.tlc).toBe("170");
    const disagreements = evaluations.filter(({ quint, tlc }) => quint !== tlc);
    expect(disagreements.map(({ expression, tlc }) => [expression, tlc])).toEqual(
      ONLY_OURS_FAILS.map((expression) => [expression, "error"]),
    );
  });

  test("on many generated expressions", { tags: "nightly" }, async () => {
    await compareValues(300, 3);
  });

  test("on generated folds, in all orders", { tags: "nightly" }, async () => {
    await compareFolds(150);
  });

  test("on the initial states of chains of actions", { tags: "nightly" }, async () => {
    await compareChains(30);
  });

  test("on the steps of generated actions", { tags: "nightly" }, async () => {
    await compareSteps(50, 3);
  });
});
