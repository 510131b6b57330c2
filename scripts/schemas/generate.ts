import { writeFileSync } from "node:fs";
import { packageFile } from "../../harness/common/files.ts";
import { generatedFiles } from "./generatedFiles.ts";

// npm run schemas: regenerates the JSON Schemas and the types of the trace format and the config file, and the
// tables of the command and config references.

for (const [file, content] of await generatedFiles()) {
  writeFileSync(packageFile(file), content);
  console.log(`wrote ${file}`);
}
