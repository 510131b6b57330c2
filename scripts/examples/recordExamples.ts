import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { packageFile } from "../../harness/files.ts";
import { exampleFiles } from "./exampleFiles.ts";

// `npx tsx scripts/examples/recordExamples.ts` regenerates traces/valid and traces/invalid, and removes all other
// files there.

const files = exampleFiles();
for (const directory of ["valid", "invalid"].map((name) => packageFile("traces", name))) {
  mkdirSync(directory, { recursive: true });
  const expectedNames = new Set(files.map((file) => path.basename(file.path)));
  for (const name of readdirSync(directory)) if (!expectedNames.has(name)) rmSync(path.join(directory, name));
}
for (const file of files) writeFileSync(packageFile(...file.path.split("/")), file.text);
console.log(`${files.length} examples recorded`);
