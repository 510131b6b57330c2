import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { show } from "./show.ts";

const outDir = directoryForSuite();

// In CI, `show` does not open a browser.
const context = { env: { CI: "true" } };

test("finds the most recent report, and reports a usage error if there is none", async () => {
  writeFileSync(path.join(outDir, ".gitignore"), "*\n");
  expect(await show(undefined, { outDir }, context)).toMatchObject({ exitCode: 64 });
  for (const runDirName of ["2026-01-01T000000-run", "2026-01-02T000000-run", "2026-01-03T000000-check"])
    mkdirSync(path.join(outDir, runDirName));
  for (const runDirName of ["2026-01-01T000000-run", "2026-01-02T000000-run"])
    writeFileSync(path.join(outDir, runDirName, "report.html"), "");
  const file = path.join(outDir, "2026-01-02T000000-run", "report.html");
  expect(await show(undefined, { outDir }, context)).toMatchObject({
    exitCode: 0,
    json: { file, opened: false },
  });
  expect(await show("gone.html", { outDir }, context)).toMatchObject({ exitCode: 64 });
});
