import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { FROM_RUN_PRODUCER } from "../../check/input/fileKind.ts";
import { groupIntoRuns } from "./groupRuns.ts";

const directory = directoryForSuite();

it("merges a saved result of fromRun neither with logs nor with another one", async () => {
  const header = { format: "tla-trace", version: 1, spec: "S", producer: { name: FROM_RUN_PRODUCER } };
  const files = ["a.log", "b.log", "c.ndjson", "d.ndjson"].map((name) => path.join(directory, name));
  for (const file of files)
    writeFileSync(file, `${JSON.stringify(file.endsWith(".log") ? { file } : header)}\n`);
  const { runs } = await groupIntoRuns(files, { fromRun: () => [] });
  expect(runs).toMatchObject([{ files: files.slice(0, 2) }, { files: [files[2]] }, { files: [files[3]] }]);
});
