import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { packageFile, packageRoot } from "../../files.ts";
import { ownJar } from "../program.ts";

/** Folders with code that affects verdicts: those of the sources, or those of the package. */
const SOURCES: readonly string[] = ["harness", "traces"];
const BUILT: readonly string[] = ["dist/chunks"];
const CODE = /(?<!\.test|\.d)\.[jt]s$/;

/**
 * A hash of this program's running code: after any change, verdicts of the previous version are not reused. Its
 * package.json stands for the packages it uses.
 */
export const toolDigest = (root = packageRoot()): string => {
  const hash = createHash("sha256").update(readFileSync(packageFile("package.json")));
  hash.update(readFileSync(ownJar()));
  const files = (import.meta.filename.endsWith(".ts") ? SOURCES : BUILT)
    .flatMap((folder) =>
      readdirSync(path.join(root, folder), { recursive: true, encoding: "utf8" }).map((name) =>
        path.join(folder, name),
      ),
    )
    .filter((file) => CODE.test(file) && !file.split(path.sep).includes("fixtures"));
  // Their order in the file system does not matter.
  for (const file of files.toSorted()) hash.update(`\0${file}\0`).update(readFileSync(path.join(root, file)));
  return hash.digest("hex");
};
