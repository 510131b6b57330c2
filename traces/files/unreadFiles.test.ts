import { expect, it } from "vitest";
import { directoryForTest } from "../fixtures/temporaryDirectory.ts";
import { writeFiles } from "../fixtures/writeFiles.ts";
import { IGNORE_ALL } from "./generatedDirectory.ts";
import { findTraces } from "./findTraces.ts";
import { unreadFileWarnings, unreadIncarnationWarnings } from "./unreadFiles.ts";

const TRACE = '{"format":"tla-trace","version":1,"spec":"Spec"}\n';
const ITF = '{"#meta":{"format":"ITF"}}';

const warningFor = async (
  contents: Readonly<Record<string, string>>,
  readsLogs: boolean,
): Promise<string> => {
  const directory = directoryForTest();
  writeFiles(contents, directory);
  const files = await findTraces([directory]);
  if (!files.ok) throw new Error(JSON.stringify(files.problems));
  const warnings = await unreadFileWarnings(
    [directory],
    files.value,
    readsLogs ? () => Promise.resolve(true) : undefined,
  );
  return warnings.map(({ message }) => message.split(": ")[1]).join();
};

it("names the earlier recordings of a trace that was found in a directory", () => {
  const directory = directoryForTest();
  writeFiles({ "a.ndjson": TRACE, "b.ndjson": TRACE, "b.ndjson.1": TRACE }, directory);
  const files = [`${directory}/a.ndjson`, `${directory}/b.ndjson`];
  expect(unreadIncarnationWarnings([directory], files)).toMatchObject([{ file: files[1], hint: true }]);
  expect(unreadIncarnationWarnings(files, files)).toEqual([]);
});

it.each([
  [{ "a.log": "A", "a.log.old": "A", "b.txt": "A" }, "a.log.old, b.txt"],
  [{ "a.log": "A", "b.out": "A", "old.tar.gz": "A" }, "b.out, old.tar.gz"],
  [{ "a.ndjson": "A", "b.log": "A" }, "b.log"],
  [{ "a.log": "A", "a.log.gz": "A", "a.log.1": "A", "empty.txt": "", ".git/HEAD": "A" }, ""],
  [{ "a.log": "A", "Spec.tla": "A", README: "A", "conformance.config.json": "{}" }, ""],
  [{ "a.log": "A", "1/.gitignore": IGNORE_ALL, "1/tlc.out": "A" }, ""],
  [{ "a.log": "A", "1/.gitignore": "*\n", "1/b.out": "A" }, "1/b.out"],
  [{ "t/history.edn": "A", "t/jepsen.log": "A", "t/n1/server.log": "A" }, ""],
])("names the unread logs of a directory: %j", async (contents, names) => {
  expect(await warningFor(contents, true)).toBe(names);
});

it.each([
  [{ "a.ndjson": TRACE, "b.ndjson.gz": TRACE, "c.itf.json": ITF }, "b.ndjson.gz, c.itf.json"],
  [{ "a.ndjson": TRACE, "a.ndjson.1": TRACE, "server.log": "A" }, ""],
  [{ "a.itf.json": ITF, "b.itf.json": ITF, "summary.json": "{}" }, ""],
])("names only unread traces if there is no fromLog: %j", async (contents, names) => {
  expect(await warningFor(contents, false)).toBe(names);
});
