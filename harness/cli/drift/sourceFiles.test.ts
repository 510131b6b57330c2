import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { withScratch } from "../../tlc/shutdown.ts";
import { listProjectFiles } from "./sourceFiles.ts";

test("a Python virtual environment is not part of the project", () =>
  withScratch(async (directory) => {
    const own = ["env/settings.py", "pyvenv.cfg", "tools/py3-setup.py"];
    for (const file of [...own, "tools/py3/pyvenv.cfg", "tools/py3/lib/site-packages/a.py"]) {
      mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
      writeFileSync(path.join(directory, file), "");
    }
    expect((await listProjectFiles(directory)).toSorted()).toEqual(own);
  }));
