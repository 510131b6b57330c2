import { existsSync, mkdirSync, readdirSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { IGNORE_ALL } from "../../../traces/files/generatedDirectory.ts";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { GENERATED_AT } from "../../common/generatedFile.ts";
import { pruneRun } from "./pruneRun.ts";

const GENERATED = {
  ".gitignore": IGNORE_ALL,
  "verdicts.ndjson": '{"file":"a","verdict":"conforms"}\n',
  "search-1/Conf_Check.tla": "EXTENDS Lock",
  "search-1/Lock.tla": "INSTANCE Queue",
  "search-1/Queue.tla": "",
  "search-1/tlc.out": "",
  "model/command.txt": `java tlc2.TLC ${path.join("model", "spec", "Lock.tla")}`,
  "model/spec/Lock.tla": "",
};

const createRun = (files: Readonly<Record<string, string>>): string => {
  const runDir = path.join(directoryForTest(), "run");
  for (const [name, text] of Object.entries({ ...GENERATED, ...files })) {
    mkdirSync(path.dirname(path.join(runDir, name)), { recursive: true });
    writeFileSync(path.join(runDir, name), text);
    if (name in GENERATED && name.endsWith(".tla"))
      utimesSync(path.join(runDir, name), GENERATED_AT, GENERATED_AT);
  }
  return runDir;
};

const listFiles = (directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) =>
      path.relative(directory, path.join(parentPath, name)).replaceAll(path.sep, "/"),
    )
    .toSorted();

test("deletes a run directory that has only generated files", async () => {
  const runDir = createRun({});
  expect([await pruneRun(runDir), existsSync(runDir)]).toEqual([true, false]);
});

test("keeps recordings, saved failures and the user's files, and nothing else", async () => {
  const kept = [
    ...["Lock/traces/a.ndjson", "Lock/traces/user.out", "mutants/slow/node.log", "stdin.log"],
    ...[
      "a.shrunk.ndjson",
      "Lock-Acquire-0.path.json",
      "notes.md",
      "Mine.tla",
      "search-1/Mine.tla",
      "report.html",
    ],
  ];
  const runDir = createRun(Object.fromEntries(kept.map((name) => [name, "mine"])));
  expect(await pruneRun(runDir)).toBe(false);
  expect(listFiles(runDir)).toEqual([".gitignore", ...kept].toSorted());
});

test("keeps a module that was edited, and does not follow a link", async () => {
  const [runDir, otherDir] = [createRun({}), createRun({})];
  writeFileSync(path.join(runDir, "search-1", "Lock.tla"), "edited");
  symlinkSync(otherDir, path.join(runDir, "link"), "junction");
  await pruneRun(runDir);
  expect(readdirSync(runDir).toSorted()).toEqual([".gitignore", "link", "search-1"]);
  expect(readdirSync(path.join(runDir, "search-1"))).toEqual(["Lock.tla"]);
  expect(listFiles(otherDir)).toEqual(Object.keys(GENERATED).toSorted());
});
