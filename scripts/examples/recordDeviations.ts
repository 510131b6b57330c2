import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { packageFile } from "../../harness/files.ts";
import { deviationFiles } from "./deviationFiles.ts";

// `npx tsx scripts/examples/recordDeviations.ts` regenerates traces/deviations, except for its scenarios.

const files = deviationFiles();
for (const spec of ["election", "published"]) {
  rmSync(packageFile("traces", "deviations", spec), { recursive: true, force: true });
  mkdirSync(packageFile("traces", "deviations", spec), { recursive: true });
}
for (const file of files) writeFileSync(packageFile(...file.path.split("/")), file.text);
console.log(`${files.length} traces recorded`);
