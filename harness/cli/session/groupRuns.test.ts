import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { FROM_RUN_PRODUCER } from "../../check/read/fileKind.ts";
import { groupIntoRuns } from "./groupRuns.ts";
import { catchProblems } from "./command.ts";

const directory = directoryForSuite();

it("merges a saved result of fromRun neither with logs nor with another one", async () => {
  const header = { format: "tla-trace", version: 1, spec: "S", producer: { name: FROM_RUN_PRODUCER } };
  const files = ["a.log", "b.log", "c.ndjson", "d.ndjson"].map((name) => path.join(directory, name));
  for (const file of files)
    writeFileSync(file, `${JSON.stringify(file.endsWith(".log") ? { file } : header)}\n`);
  const { runs } = await groupIntoRuns(files, { conversion: "fromRun" });
  expect(runs).toMatchObject([{ files: files.slice(0, 2) }, { files: [files[2]] }, { files: [files[3]] }]);
});

const TRACE = `${JSON.stringify({ format: "tla-trace", version: 1, spec: "S" })}\n`;

it.each<[string, string, { named?: string; text?: string; merge?: boolean }, boolean]>([
  ["one log in each directory", "a/app.log b/app.log", {}, true],
  ["one rotated log in each directory", "a/app.log a/app.log.1 b/app.log", {}, true],
  ["two directories that are not named", "a/app.log b/app.log c/app.log", { named: "c" }, true],
  ["named directories", "a/app.log b/app.log", { named: "a b" }, false],
  ["a single directory", "a/app.log", {}, false],
  ["a directory with two logs", "a/app.log a/db.log b/app.log", {}, false],
  ["traces", "a/t.ndjson b/t.ndjson", { text: TRACE }, false],
  ["fromRun without merge", "a/app.log b/app.log", { merge: false }, false],
])(
  "whether merging is refused for %s",
  async (title, names, { named, text = "line\n", merge = true }, expected) => {
    const files = names.split(" ").map((name) => path.join(directory, title, name));
    for (const file of files) {
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
    const paths = named?.split(" ").map((name) => path.join(directory, title, name));
    const result = await catchProblems(() =>
      groupIntoRuns(files, { merge, conversion: merge ? undefined : "fromRun" }, paths),
    );
    expect((result.ok ? result.value.warnings : result.problems).map(({ code }) => code)).toEqual(
      expected ? ["TRC070"] : [],
    );
  },
);
