import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { withTempDir } from "../fixtures/validate.ts";
import { readLogRuns, splitSettings, type TestSettings } from "../fixtures/testSpec.ts";

const specWith = (declarations: TestSettings) =>
  ({
    model: { rootModule: "S", constants: [{ name: "N" }], variables: [{ name: "x" }] },
    modules: {},
    shape: { occurrences: [] },
    behaviour: { initConjuncts: [] },
    ...splitSettings({
      isSkewUnknown: true,
      fromLog: toConverter((record) => record as object, { maySkip: ["*"] }),
      ...declarations,
    }),
  }) as unknown as DeclaredSpec;

const read = (logs: Readonly<Record<string, readonly LogEvent[]>>, declarations: TestSettings) =>
  withTempDir((directory) => {
    const files = Object.entries(logs).map(([name, records]) => {
      const file = path.join(directory, name);
      writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
      return file;
    });
    return readLogRuns([{ files }], specWith(declarations));
  });

const step = { action: "A" };

test("constants receives the records of each run from all its logs", async () => {
  const logs = {
    "a.log.1": [{}, { run: 1 }, step],
    "a.log": [step, { run: 2 }, step],
    "b.log": [{ run: 1, ...step }],
  };
  const { traces } = await read(logs, { constantsOf: ({ length }) => ({ N: length }) });
  expect(traces.map(({ header }) => header.constants)).toEqual([{ N: 5 }, { N: 3 }]);
});

test("the start precedes the events of all logs, also with fromRun", async () => {
  const logs = { "a.log": [{ ...step, node: "a", late: 1 }], "b.log": [{ ...step, node: "b" }] };
  const { traces } = await read(logs, {
    startOf: ({ length }) => ({ x: length }),
    fromRun: (records) => records,
  });
  expect(traces[0]?.events.map(({ event }) => event)).toMatchObject([
    { action: "Init", state: { x: 2 } },
    { seq: 2, late: 1 },
    { seq: 3 },
  ]);
  expect(traces[0]?.order).toEqual({ processes: [[0, 1], [2]], predecessors: [[], [], [0]] });
});

test("each part of the start is an Init event", async () => {
  const { traces } = await read({ "a.log": [step] }, { startOf: () => [{ x: 1 }, { x: 2 }] });
  expect(traces[0]?.events.map(({ event }) => event)).toMatchObject([
    { seq: 1, state: { x: 1 } },
    { seq: 2, action: "Init", state: { x: 2 } },
    { seq: 3, ...step },
  ]);
});

test.each<[string, unknown]>([
  ["not an object", undefined],
  ['no constant "M"', { M: 1 }],
  ["NaN", { N: NaN }],
  ["a different value", { N: 2 }],
])("invalid constants are one error: %s", async (text, value) => {
  const { problems } = await read(
    { "a.log": [{ ...step, constants: { N: 1 } }] },
    { constantsOf: () => value as never },
  );
  expect(problems.map(({ message }) => message)).toEqual([expect.stringContaining(text)]);
});

test("fromLog converts a log whose records are also valid events", () =>
  withTempDir(async (directory) => {
    const file = path.join(directory, "a.ndjson");
    writeFileSync(file, '{"action":"A"}\n');
    const fromLog = (): never => {
      throw new Error("called");
    };
    expect(await readLogRuns([file], specWith({ fromLog: toConverter(fromLog) }))).toMatchObject({
      problems: [{ code: "CFG073" }],
    });
  }));
