import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../fixtures/temporaryDirectory.ts";
import { readLog } from "../fixtures/readLog.ts";
import { statelessConverter } from "../fixtures/statelessConverter.ts";
import type { FromLog, FromRun, LogLine, LogPlace, ReturnedEvent } from "../logEvent.ts";
import { readRunLogs } from "./fromRun.ts";

const file = path.join(directoryForSuite(), "batches.log");

/** `maySkip` allows a tick, and no converter knows a theft. */
interface Item {
  readonly msg: "step" | "tick" | "theft" | "boot";
}

const batchesOf = (...messages: readonly Item["msg"][]): fc.Arbitrary<readonly (readonly Item[])[]> =>
  fc.array(
    fc.array(
      fc.constantFrom(...messages).map((msg) => ({ msg })),
      { minLength: 1, maxLength: 4 },
    ),
    { minLength: 1, maxLength: 2 },
  );

const write = (records: readonly unknown[]): void =>
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));

const STEP: ReturnedEvent = { action: "A" };

const STARTS = {
  none: () => [],
  name: (run) => [{ run }],
  init: (run) => [{ run, action: "Init" }],
  constants: (run) => [{ run, constants: { N: 1 } }],
  "name and constants": (run) => [{ run }, { constants: { N: 1 } }],
} satisfies Record<string, (run: number) => readonly ReturnedEvent[]>;

test("no added result hides an item that gives no event", () =>
  fc.assert(
    fc.property(
      fc.record({
        batches: batchesOf("step", "step", "tick", "theft"),
        isWrapped: fc.boolean(),
        start: fc.constantFrom(...Object.values(STARTS)),
        startsEachItem: fc.boolean(),
        empty: fc.constantFrom(null, {}, "filtered" as const),
        addedStep: fc.constantFrom("none", "none", "at the end of the log", "before each batch"),
      }),
      async ({ batches, isWrapped, start, startsEachItem, empty, addedStep }) => {
        // Nothing distinguishes an added step from the step of an item that was filtered out.
        fc.pre(empty !== "filtered" || addedStep === "none");
        // A name without any event is the start of a run, as for a record that is no batch.
        const hasSteps = batches.every((items) => items.some(({ msg }) => msg === "step"));
        fc.pre(empty !== "filtered" || start !== STARTS.name || hasSteps);
        write(batches.map((items) => (isWrapped ? { items } : items)));
        const fromLog = (record: unknown, { line, isLast }: LogPlace): unknown => [
          ...(startsEachItem ? [] : start(10 * line)),
          ...(addedStep === "before each batch" && !startsEachItem ? [STEP] : []),
          ...(isWrapped ? (record as { items: Item[] }).items : (record as Item[])).flatMap(
            ({ msg }, index) => [
              ...(startsEachItem ? start(10 * line + index) : []),
              ...(msg === "step" ? [STEP] : empty === "filtered" ? [] : [empty]),
            ],
          ),
          ...(addedStep === "at the end of the log" && isLast ? [STEP] : []),
        ];
        const traces = await readLog(file, {
          spec: "S",
          fromLog: statelessConverter(fromLog as FromLog, { maySkip: ["tick"] }),
        });
        const isRefused = !traces.ok && traces.problems.some(({ code }) => code === "CFG095");
        const has = (message: string): boolean => batches.flat().some(({ msg }) => msg === message);
        if (has("theft")) expect(isRefused).toBe(true);
        else if (!has("tick") || (empty !== "filtered" && addedStep !== "before each batch"))
          expect(isRefused).toBe(false);
      },
    ),
    { numRuns: 400 },
  ));

test.each<readonly [string, readonly string[], readonly string[], boolean]>([
  ["is doubted, because an item may have been filtered out", ["boot", "step"], [], false],
  ["is accepted if maySkip lists its item", ["boot", "step"], ["boot"], true],
  ["is accepted if its item has the name of the action", ["did init", "step"], [], true],
  ["is accepted if a null shows that nothing was filtered out", ["boot", "tick", "step"], ["tick"], true],
])("the start of a run in place of an item %s", async (_, messages, maySkip, isAccepted) => {
  write([{ items: messages.map((msg) => ({ msg })) }]);
  const fromLog = (record: unknown): unknown =>
    (record as { items: Item[] }).items.map(({ msg }) =>
      msg === "tick" ? null : { action: msg === "step" ? "A" : "Init" },
    );
  const traces = await readLog(file, {
    spec: "S",
    fromLog: statelessConverter(fromLog as FromLog, { maySkip }),
  });
  expect(traces.ok).toBe(isAccepted);
});

test("the events that fromRun makes of one item hide no other item of its line", () =>
  fc.assert(
    fc.property(
      batchesOf("step", "step", "tick", "theft"),
      fc.constantFrom("array", "elements", "wrapped"),
      fc.integer({ min: 1, max: 3 }),
      async (batches, form, length) => {
        write([[{ msg: "step" }], ...batches].map((items) => (form === "wrapped" ? { items } : items)));
        const fromLog = (record: Partial<Item> & { items?: unknown }): unknown =>
          form === "elements" ? record.msg && record : (record.items ?? record);
        const fromRun = (items: readonly (Item & LogLine)[]) =>
          items
            .filter(({ msg }) => msg === "step")
            .flatMap((item) => Array.from({ length }, () => ({ ...STEP, file, line: item.line })));
        const run = await readRunLogs([file], {
          spec: "S",
          fromLog: statelessConverter(fromLog as FromLog, { maySkip: ["tick"] }),
          fromRun: fromRun as unknown as FromRun,
        });
        expect(run.ok).toBe(batches.flat().every(({ msg }) => msg !== "theft"));
      },
    ),
    { numRuns: 100 },
  ));
