import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hasSameSemantics } from "./equivalence.ts";
import type { TraceSemantics, TransitionRelation } from "./semantics.ts";

const stepOf = (pairs: readonly (readonly [number, number])[]): TransitionRelation => {
  const step = new Map<number, Set<number>>();
  for (const [from, to] of pairs) step.set(from, (step.get(from) ?? new Set()).add(to));
  return step;
};

/** Enumerates all state sequences, omitting the states strictly inside the window. */
const sequences = ({ initial, steps }: TraceSemantics, before: number, size: number): readonly string[] => {
  let paths = [...initial].map((state) => [state]);
  for (const step of steps)
    paths = paths.flatMap((path) => [...(step.get(path.at(-1) ?? -1) ?? [])].map((next) => [...path, next]));
  const outside = paths.map((path) => [...path.slice(0, before + 1), ...path.slice(before + size)].join(" "));
  return [...new Set(outside)].sort();
};

const states = fc.nat(2);
const step = fc.array(fc.tuple(states, states), { maxLength: 5 }).map(stepOf);

/** Removes the steps from unreachable states, which TLC does not print. */
const pruneUnreachable = ({ initial, steps }: TraceSemantics): TraceSemantics => {
  let currentStates: ReadonlySet<number> = initial;
  const prunedSteps = steps.map((relation) => {
    const reachable = new Map([...relation].filter(([from]) => currentStates.has(from)));
    currentStates = new Set([...reachable.values()].flatMap((to) => [...to]));
    return reachable;
  });
  return { initial, steps: prunedSteps };
};

const hasPath = (semantics: TraceSemantics): boolean => sequences(semantics, 0, 0).length > 0;

test("two traces have the same semantics if and only if they allow the same state sequences outside the window", async () => {
  const cases = fc.record({
    initial: fc.uniqueArray(states, { minLength: 1 }).map((values) => new Set(values)),
    start: fc.array(step, { maxLength: 2 }),
    windows: fc.tuple(fc.array(step, { maxLength: 2 }), fc.array(step, { maxLength: 2 })),
    end: fc.array(step, { maxLength: 2 }),
  });
  let equivalentCount = 0;
  await fc.assert(
    fc.property(cases, ({ initial, start, windows: [leftWindow, rightWindow], end }) => {
      const left = pruneUnreachable({ initial, steps: [...start, ...leftWindow, ...end] });
      const right = pruneUnreachable({ initial, steps: [...start, ...rightWindow, ...end] });
      fc.pre(hasPath(left) && hasPath(right));
      const window = { before: start.length, removed: leftWindow.length, added: rightWindow.length };
      // An empty window has a single boundary state, while any other window has one at each end.
      const padded = (size: number, semantics: TraceSemantics): TraceSemantics =>
        size > 0 ? semantics : { ...semantics, steps: semantics.steps.toSpliced(start.length, 0, identity) };
      const expected =
        sequences(padded(leftWindow.length, left), start.length, Math.max(1, leftWindow.length)).join() ===
        sequences(padded(rightWindow.length, right), start.length, Math.max(1, rightWindow.length)).join();
      expect(hasSameSemantics(left, right, window)).toBe(expected);
      if (expected) equivalentCount += 1;
    }),
    { numRuns: 3000 },
  );
  expect(equivalentCount).toBeGreaterThan(50);
});

test("a trace differs from its proper prefix", () => {
  const shorter: TraceSemantics = { initial: new Set([0]), steps: [stepOf([[0, 1]])] };
  const longer: TraceSemantics = { initial: new Set([0]), steps: [stepOf([[0, 1]]), stepOf([[1, 2]])] };
  const window = { before: 0, removed: 1, added: 1 };
  expect(hasSameSemantics(shorter, longer, window)).toBe(false);
  expect(hasSameSemantics(longer, shorter, window)).toBe(false);
});

const identity: TransitionRelation = new Map([0, 1, 2].map((state) => [state, new Set([state])]));
