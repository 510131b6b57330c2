import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { GENERATE_COMMAND, generatedFiles } from "./generatedFiles.ts";

test.each([...(await generatedFiles())])("%s is up to date", (file, content) => {
  expect(readFileSync(packageFile(file), "utf8"), `${file} is stale: run \`${GENERATE_COMMAND}\``).toBe(
    content,
  );
});
