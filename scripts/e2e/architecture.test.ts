import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";

const page = readFileSync(packageFile("docs", "maintainers", "architecture.md"), "utf8");

/** Matches a reference such as "`loadSpec` in `harness/spec/load/loadSpec.ts`". */
const DEFINITION_REFERENCE = /`(\w+)` in `([\w./]+\.ts)`/gu;

/** Matches the path of a file or directory, relative to the repository root. */
const REPOSITORY_PATH = /`((?:docs|harness|traces|impl|languages|scripts)\/[\w./-]*)`/gu;

test("every identifier in architecture.md is defined in the file that the page names", () => {
  const references = [...page.matchAll(DEFINITION_REFERENCE)];
  expect(references.length).toBeGreaterThan(10);
  for (const [, name = "", file = ""] of references)
    expect(readFileSync(packageFile(file), "utf8"), `${name} in ${file}`).toMatch(
      new RegExp(`^(?:export )?(?:const|class) ${name}\\b`, "mu"),
    );
});

test("every path in architecture.md exists", () => {
  const paths = [...page.matchAll(REPOSITORY_PATH)].map(([, path = ""]) => path);
  expect(paths.length).toBeGreaterThan(10);
  expect(paths.filter((path) => !existsSync(packageFile(path)))).toEqual([]);
});
