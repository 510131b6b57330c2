import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import type { LocatedEvent } from "../format/trace.ts";
import { withThresholds } from "../fixtures/thresholds.ts";
import { exactTimesOf, withExactTimes } from "../ordering/exactTimes.ts";
import { stepRangeOf, timeWidthOf, WHOLE_NUMBER, withStepRange, withTimeWidth } from "../ordering/times.ts";
import { EventTable, slicesOf } from "./eventTable.ts";

const key = fc.oneof(fc.constantFrom("__proto__", "event", "#set", "0", "\n"), fc.string({ unit: "binary" }));
const value = fc.anything({
  key,
  values: [
    fc.boolean(),
    fc.double(),
    fc.integer(),
    fc.bigInt(),
    fc.constantFrom(undefined, null, -0, 2 ** 28, 2 ** 28 - 1, -(2 ** 28), -(2 ** 28) - 1, "\ud800"),
    key,
  ],
  withMap: true,
  withDate: true,
  maxDepth: 3,
});
const someFields = (...names: string[]) =>
  fc
    .shuffledSubarray(names)
    .chain((chosen) =>
      fc
        .tuple(...chosen.map((name) => fc.tuple(fc.constant(name), value)))
        .map((fields): object => Object.fromEntries(fields)),
    );
const located = fc
  .tuple(someFields("line", "file"), someFields("seq", "action", "args", "at"), someFields("rank", "printed"))
  .map(([before, event, after]) => ({ ...before, event, ...after }) as LocatedEvent);

test.for([
  ["in one block", {}],
  ["in many blocks", { tableBlockBytes: 200, tableSliceEvents: 3 }],
  ["on the disk", { tableBlockBytes: 200, tableSliceEvents: 3, tableMemoryBytes: 0 }],
] as const)("a table %s returns what an array does, also while it grows", ([, lower]) =>
  withThresholds(lower, async () => {
    const lists = fc.array(fc.tuple(fc.array(located), fc.nat(30), fc.nat(30)), { maxLength: 3 });
    await fc.assert(
      fc.property(lists, (parts) => {
        const [table, array] = [new EventTable(), [] as LocatedEvent[]];
        for (const [events, from, to] of parts) {
          for (const event of events) table.add(event);
          array.push(...events);
          expect(table.length).toBe(array.length);
          expect(table.slice(from, to)).toStrictEqual(array.slice(from, to));
          expect([...slicesOf(table, from)].flat()).toStrictEqual(array.slice(from));
        }
        const keysOf = (row: LocatedEvent) => [Object.keys(row), Object.keys(row.event)];
        expect(table.slice().map(keysOf)).toEqual(array.map(keysOf));
      }),
    );
  }),
);

test("an event keeps what is known about its times", () =>
  withThresholds({ tableMemoryBytes: 0 }, () => {
    const exact = withExactTimes({ seq: 1, at: 1e18 }, { at: "1000000000000000001" });
    const range = { ...stepRangeOf(exact), earliest: -Infinity };
    const event = withStepRange(withTimeWidth(exact, WHOLE_NUMBER), range);
    const read = EventTable.of([{ line: 2, event }]).slice()[0]?.event ?? { seq: 0 };
    expect(exactTimesOf(read)).toEqual({ at: "1000000000000000001" });
    expect(timeWidthOf(read)).toBe(WHOLE_NUMBER);
    expect(stepRangeOf(read)).toEqual(range);
    return Promise.resolve();
  }));

test("an operation of a history still refers to what its reader has observed", () =>
  withThresholds({ tableMemoryBytes: 0 }, () => {
    const observation = { attempts: [] };
    const key = Symbol("observation");
    const operation = { line: 2, event: { seq: 1 }, [key]: observation };
    const [read = {}] = EventTable.of([operation]).slice();
    expect(read).toStrictEqual(operation);
    expect(Reflect.get(read, key)).toBe(observation);
    return Promise.resolve();
  }));

test.for(["", "missing"])("a large table leaves no file, and needs none (%s)", async (subdirectory) => {
  const directory = mkdtempSync(path.join(tmpdir(), "table-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  for (const name of ["TMPDIR", "TEMP"]) vi.stubEnv(name, path.join(directory, subdirectory));
  vi.resetModules();
  const { thresholds } = await import("../thresholds.ts");
  const fresh = await import("./eventTable.ts");
  Object.assign(thresholds, { tableMemoryBytes: 0 });
  const events = [{ line: 2, event: { seq: 1, action: "Secret" } }];
  expect(fresh.EventTable.of(events).slice()).toEqual(events);
  expect(readdirSync(directory)).toEqual([]);
});
