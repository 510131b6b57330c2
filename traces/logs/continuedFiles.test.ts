import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import type { LogEvent } from "./logEvent.ts";
import { toConverter } from "./converters/converter.ts";
import { readLog } from "./fixtures/readLog.ts";

const directory = directoryForSuite();

/** Returns the actions of each trace, with a question mark for an operation without a response. */
const read = async (...files: readonly (readonly LogEvent[])[]): Promise<string> => {
  const paths = files.map((records, index) => {
    const file = path.join(directory, `${index}.log`);
    writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
    return file;
  });
  const traces = await readLog(paths, { spec: "S", fromLog: toConverter((record) => record as LogEvent) });
  if (!traces.ok) return traces.problems.map(({ message }) => message).join();
  const describe = ({ action, began, ended }: LogEvent) => `${action}${began && !ended ? "?" : ""}`;
  return traces.value.map(({ events }) => events.map(({ event }) => describe(event)).join("")).join(" ");
};

const invocation = { step: 1, action: "A", began: 1 };
const at = (order: number, action: string): LogEvent => ({ action, order });
const NOW = 1_790_000_000;

test.each<readonly [string, readonly (readonly LogEvent[])[], string]>([
  ["a response joins its invocation", [[invocation], [{ step: 1, ended: 2 }]], "A"],
  [
    "a response with an action joins its invocation",
    [[invocation], [at(1, "B")], [{ step: 1, action: "C", ended: 2 }]],
    "C B",
  ],
  [
    "the name of a step may be used again after a restart",
    [[invocation], [invocation, { step: 1, ended: 2 }]],
    "A? A",
  ],
  ["times sort the events of both files", [[at(NOW + 1, "A"), at(NOW + 3, "C")], [at(NOW + 2, "B")]], "ABC"],
  ["a counter may start again", [[at(1, "A"), at(2, "B")], [at(1, "C")]], "AB C"],
  ["Init starts again", [[at(NOW, "A"), at(NOW + 2, "B")], [at(NOW + 1, "Init")]], "AB Init"],
])("in a rotated log, %s", async (_, files, expected) => {
  expect(await read(...files)).toBe(expected);
});

test("a counter that goes back only a little is refused", async () => {
  expect(await read([at(1, "A"), at(3, "C")], [at(2, "B")])).toMatch(
    "unknown whether the program was restarted",
  );
});

test("a step without an order is refused, unless it is first in a sorted log, or Init", async () => {
  expect(await read([at(1, "A"), { action: "B" }])).toMatch("this event has no order");
  expect(await read([{ action: "C" }, at(2, "B"), at(1, "A")])).toMatch("this event has no order");
  expect(await read([{ action: "A" }, at(1, "B")])).toBe("AB");
  expect(await read([at(2, "B"), at(1, "A"), { action: "Init" }])).toBe("InitAB");
  expect(await read([at(1, "A"), { ...at(2, "B"), step: 1 }, { step: 1, args: { v: 1 } }])).toBe("AB");
});
