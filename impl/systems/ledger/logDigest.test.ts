import { expect, it } from "vitest";
import { appendRecord, emptyLog, toRecord } from "../../ledger/log.ts";
import { createLogDigester } from "./logDigest.ts";

const withQueue = (queue: string, log = emptyLog(1)) =>
  appendRecord(log, toRecord([1, log.records + 1], { kind: "queue", queue, apps: [] }));

it("gives a recovered log the digest of the written one, and tells logs with the same LSN and size apart", () => {
  const first = withQueue("a");
  const logs = [emptyLog(1), first, withQueue("b", first), withQueue("b", withQueue("c")), withQueue("c")];
  const written = logs.map(createLogDigester());
  expect(logs.map((log) => createLogDigester()(structuredClone(log)))).toEqual(written);
  expect(new Set(written).size).toBe(logs.length);
});
