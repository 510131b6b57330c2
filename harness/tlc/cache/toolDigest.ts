import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { packageFile, packageRoot } from "../../common/files.ts";
import { bundledJarPath } from "../program.ts";

/** The directories with code that affects verdicts, in a source checkout. */
const SOURCE_DIRECTORIES: readonly string[] = ["harness", "traces"];
const CODE_FILE = /(?<!\.test|\.d)\.[jt]s$/;

/**
 * Returns a hash of the running code, so that cached verdicts are not reused after any change to the tool.
 * package.json stands in for the dependencies.
 */
export const toolDigest = (root = packageRoot()): string => {
  const hash = createHash("sha256").update(readFileSync(packageFile("package.json")));
  hash.update(readFileSync(bundledJarPath()));
  // In the built package, this file is the bundle.
  if (!import.meta.filename.endsWith(".ts"))
    return hash.update(readFileSync(import.meta.filename)).digest("hex");
  const files = SOURCE_DIRECTORIES.flatMap((directory) =>
    readdirSync(path.join(root, directory), { recursive: true, encoding: "utf8" }).map((name) =>
      path.join(directory, name),
    ),
  ).filter((file) => CODE_FILE.test(file) && !file.split(path.sep).includes("fixtures"));
  // Sorting makes the hash independent of the order in the file system.
  for (const file of files.toSorted()) hash.update(`\0${file}\0`).update(readFileSync(path.join(root, file)));
  return hash.digest("hex");
};
