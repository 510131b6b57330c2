import { expect, test } from "vitest";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { fromItf } from "../../spec/values/value.ts";
import { validateFixture } from "../../check/fixtures/validate.ts";
import { stateDifferences } from "../../check/matcher/requiredValue.ts";
import { createRandom, itemAt, type Random } from "./fixtures/random.ts";

// The oracle tries every message for each partial element. Messages are represented by their indexes.

const MESSAGES = [1, 2].flatMap((a) => [1, 2].map((b) => ({ a, b })));
const IDS = [0, 1, 2, 3];
const ACTIONS = { set: "AsSet", bag: "AsBag", seq: "AsSeq" } as const;
type Ids = readonly number[];
type Item = { readonly logged: ItfValue; readonly ids: Ids };

const message = (id: number) => itemAt(MESSAGES, id);
const count = (ids: Ids, id: number): number => ids.filter((other) => other === id).length;

const describeMessage = (id: number, random: Random): Item => {
  const { a, b } = message(id);
  return random.pick<Item>([
    { logged: { a, b }, ids: [id] },
    { logged: { "#at": [["a", a]] }, ids: IDS.filter((other) => message(other).a === a) },
    {
      logged: { "#at": [["b", { "#noneOf": [3 - b, "x"] }]] },
      ids: IDS.filter((other) => message(other).b === b),
    },
    { logged: { "#noneOf": [message(3 - id)] }, ids: IDS.filter((other) => other !== 3 - id) },
  ]);
};

const choices = ([item, ...rest]: readonly Item[], present: Ids): readonly Ids[] =>
  item === undefined
    ? [[]]
    : item.ids
        .filter((id) => item.ids.length === 1 || present.includes(id))
        .flatMap((id) => choices(rest, present).map((ids) => [id, ...ids]));

const generateCase = (seed: number) => {
  const random = createRandom(seed);
  const kind = random.pick(["set", "set", "bag", "bag", "seq"] as const);
  const someIds = (): Ids => Array.from({ length: random.between(0, 3) }, () => random.pick(IDS));
  const [kept, gained, lost] = [someIds(), someIds(), kind === "seq" ? [] : someIds()];
  const [before, after] = [
    [...kept, ...lost],
    [...kept, ...gained],
  ];
  const describe = (ids: Ids): readonly Item[] =>
    (random.chance(0.3) ? someIds() : ids).map((id) => describeMessage(id, random));
  const [added, removed] = [describe(gained), kind === "seq" ? [] : describe(lost)];
  const yieldsAfter = (plus: Ids, minus: Ids): boolean =>
    kind === "seq"
      ? [...before, ...plus].join() === after.join()
      : IDS.every((id) =>
          kind === "bag"
            ? count(after, id) === count(before, id) + count(plus, id) - count(minus, id)
            : after.includes(id) === (plus.includes(id) || (before.includes(id) && !minus.includes(id))),
        );
  const holds = choices(added, after).some((plus) =>
    choices(removed, before).some((minus) => yieldsAfter(plus, minus)),
  );
  const log = (items: readonly Item[]): ItfValue => items.map(({ logged }) => logged);
  const change: ItfValue =
    kind === "seq" ? { "#appended": log(added) } : { "#added": log(added), "#removed": log(removed) };
  return { name: String(seed), kind, before, after, holds, state: { x: { "#at": [[kind, change]] } } };
};

const generateCases = (length: number) => Array.from({ length }, (_, seed) => generateCase(seed));

test("explanations find a difference exactly if no choice of elements yields the new value", () => {
  const shape = { variables: ["x"], modelValues: new Set<string>() };
  const wrong = generateCases(2000).filter(({ kind, before, after, holds, state }) => {
    const stateOf = (ids: Ids) => {
      const bag = { "#map": ids.map((id) => [message(id), count(ids, id)]) };
      const value = { set: { "#set": ids.map(message) }, bag, seq: ids.map(message) }[kind];
      return [fromItf({ [kind]: value }, shape.modelValues)];
    };
    const step = { before: stateOf(before), after: stateOf(after) };
    return holds !== (stateDifferences({ seq: 1, state }, step, shape).length === 0);
  });
  expect(wrong).toEqual([]);
});

test("TLC agrees with the oracle", { tags: "nightly" }, async () => {
  const cases = generateCases(300);
  const traces = cases.map(({ name, kind, before, after, state }) => ({
    name,
    events: [
      { action: ACTIONS[kind], args: { s: before.map(message) } },
      { action: ACTIONS[kind], args: { s: after.map(message) }, state },
    ],
  }));
  const { reportFor } = await validateFixture(traces, "Changes", { includeLikelyCauses: false });
  const wrong = cases.filter(
    ({ name, holds }) => reportFor(name).verdict !== (holds ? "conforms" : "diverges"),
  );
  expect(wrong.map(({ name }) => reportFor(name))).toEqual([]);
  expect(new Set(cases.map(({ kind, holds }) => `${kind} ${holds}`)).size).toBe(6);
});
