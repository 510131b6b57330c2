// @module-tag slow
import { expect, test } from "vitest";
import { parseText, translateUnchecked } from "../fixtures/quintPackage.ts";

const ANY_ELEMENT = "s.fold(0, (_, e) => e)";

// The types do not matter here, so `x` stands for every start.
// prettier-ignore
const FOLDS: readonly (readonly [start: string, step: string, operator: string])[] = [
  ...[
    "a + b * 2", "if (b > 0) a - b else 1 + a", "{ val c = b + 1  larger(c, a) }", "add(add(a, b), 1)", "a.union(Set(b))",
    "a.exclude(Set(b)).intersect(s)", "match b { | A(c) => a or c | _ => a }", "a.put(b, a.get(b) + 1)",
    "a.setBy(b, c => c + b)", "if (a <= b * b) a else b * b", "a.append(a.length())", "a.filter(c => c != b)",
    "(a._1 + b, larger(a._2, b))", "{ ...a, n: a.n * b, m: a.m.setBy(b % 2, c => c.union(Set(b))) }",
    "s.fold(a, (c, d) => c + b * d)", "a.put(b % 2, lookUp(a, b % 2, 0) + b)", "mapValues(a, c => c + b)",
    "a.keys().exclude(Set(b)).mapBy(c => a.get(c))", "{ val c = { ...a, n: a.n + b }  { ...c, m: c.m * b } }",
  ].map((step) => ["x", step, "Fold"] as const),
  ...[
    "b", "if (b > 0) b else a", "a.put(b % 2, b)", "{ ...a, n: b }", "s.fold(a, (c, d) => c.put(d, b))",
  ].map((step) => ["x", step, "FoldWithOverwrites"] as const),
  ...[
    "b - a", "a + a + b", "a * 2 + b", "if (b > 0) a + b else a * b", "if (a > 0) a + b else a", "{ val c = a  a + c * b }",
    "{ def f(c) = c * a  a + f(b) }", "a.append(b)", "a.union(Set(a.size() + b))", "a.union(Set(b)).exclude(Set(b + 1))",
    "a.put(b, a.keys().size())", "a.put(b, a.get(0))", "if (a < b) b + 1 else a", "a.filter(c => a.contains(c + b))",
    "if (b > 0) larger(a, b) else if (a < b) a else b", "match a { | A(c) => a + c + b | _ => a }", "apply(c => c + a, a) + b",
    "(a._2 + b, a._1)", "{ ...a, n: a.m + b }", "if (b > 0) { ...a, n: 0 } else { ...a, n: a.n + 1 }", "larger(a + 1, b)",
    "a.setBy(0, c => c * 2 + b)", "a.set(b, a.get(b + 1) + 1)", "a.set(a.get(0), b)", "a.setBy(b, c => c * 2).setBy(0, c => c + 1)",
    "s.fold(0, (c, d) => c + a + b)", "s.fold(a, (c, d) => c + a + b)", "a.fold(a, (c, d) => c.union(Set(d + b)))",
    "a.put(0, lookUp(a, 0, b) + 1)", "a.put(0, lookUp(a, b, 0) + 1)", "a.put(0, if (b > 0) lookUp(a, 0, 0) else lookUp(a, 0, 1))",
    "mapValues(a, c => 0).put(b + 1, 1)", "a.keys().exclude(Set(b)).mapBy(c => a.get(c)).put(b + 1, 1)",
  ].map((step) => ["x", step, "FoldInAnyOrder"] as const),
  [ANY_ELEMENT, "larger(a, b)", "FoldFromElement"],
  [ANY_ELEMENT, "larger(a, -b)", "Fold"],
  [ANY_ELEMENT, "if (b > 0) larger(a, b) else a", "Fold"],
  [ANY_ELEMENT, "a + b", "Fold"],
  ["Set(9).fold(0, (_, e) => e)", "larger(a, b)", "Fold"],
];

test("a fold skips the check of every order only if its steps commute", async () => {
  const parsed = await parseText(`module main {
    var x: int
    val s = Set(x, 1)
    pure def add(p, q) = p + q
    pure def larger(p, q) = if (p > q) p else q
    pure def apply(f: int => int, p: int): int = f(p)
    pure def lookUp(m, key, other) = if (m.keys().contains(key)) m.get(key) else other
    pure def mapValues(m: int -> int, f: int => int): int -> int = m.keys().mapBy(key => f(m.get(key)))
    action init = x' = 0
    action step = x' = x
    ${FOLDS.map(([start, step], index) => `val case${index} = s.fold(${start}, (a, b) => ${step})`).join("\n")} }`);
  const actual = FOLDS.map(([start, step], index) => {
    const result = translateUnchecked(parsed, [`case${index}`]);
    return [start, step, result.ok && /case\d+ ==\s+Quint_(\w+)/.exec(result.value.module)?.[1]];
  });
  expect(actual).toEqual(FOLDS);
});
