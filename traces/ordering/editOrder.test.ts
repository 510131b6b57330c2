import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { RunOrder } from "../format/trace.ts";
import { concatOrders, indexRange, projectOrder, withFixedPrefix } from "./editOrder.ts";

const orders = fc
  .array(fc.tuple(fc.nat(3), fc.array(fc.nat(8), { maxLength: 2 })), { maxLength: 9 })
  .map((events): RunOrder => ({
    processes: [0, 1, 2, 3].map((process) =>
      events.flatMap(([owner], index) => (owner === process ? index : [])),
    ),
    predecessors: events.map(([, earlier], index) => earlier.filter((other) => other < index)),
  }));

const precedes = (order: RunOrder, left: number, right: number): boolean =>
  [
    ...(order.predecessors[right] ?? []),
    ...(order.processes.find((process) => process.includes(right)) ?? []).filter((index) => index < right),
  ].some((earlier) => earlier === left || precedes(order, left, earlier));

const expectRelation = (order: RunOrder, expected: (left: number, right: number) => boolean): void => {
  const indexes = indexRange(0, order.predecessors.length);
  const pairs = indexes.flatMap((right) => indexRange(0, right).map((left) => [left, right] as const));
  expect(order.processes.flat().toSorted((left, right) => left - right)).toEqual(indexes);
  expect(pairs.filter((pair) => precedes(order, ...pair))).toEqual(pairs.filter((pair) => expected(...pair)));
};

test("deleting and repeating events keeps exactly the order of the others", () =>
  fc.assert(
    fc.property(orders, fc.array(fc.nat(2)), (order, copies) => {
      const sources = order.predecessors.flatMap((_, index) => Array<number>(copies[index] ?? 1).fill(index));
      expectRelation(
        projectOrder(order, sources),
        (left, right) =>
          sources[left] === sources[right] || precedes(order, sources[left] ?? 0, sources[right] ?? 0),
      );
    }),
  ));

test("a fixed prefix precedes everything, and leaves the rest as it was", () =>
  fc.assert(
    fc.property(orders, fc.nat(), (order, number) => {
      const length = number % (order.predecessors.length + 1);
      expectRelation(
        withFixedPrefix(order, length),
        (left, right) => left < length || precedes(order, left, right),
      );
    }),
  ));

test("in a concatenation, the first run precedes the second", () =>
  fc.assert(
    fc.property(orders, orders, (first, second) => {
      const { length } = first.predecessors;
      expectRelation(concatOrders(first, second), (left, right) =>
        right < length
          ? precedes(first, left, right)
          : left < length || precedes(second, left - length, right - length),
      );
    }),
  ));
