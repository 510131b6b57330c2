import { existsSync } from "node:fs";
import path from "node:path";

/** Returns the root directory of this package, whether it runs from the sources or from the build. */
export const packageRoot = (): string => {
  let directory = import.meta.dirname;
  while (!existsSync(path.join(directory, "package.json"))) {
    const parent = path.dirname(directory);
    if (parent === directory)
      throw new Error("cannot find the root directory of the tla-conformance package");
    directory = parent;
  }
  return directory;
};
