import type { Cases } from "../case.ts";
import { CONFORMS, DIVERGES, packedFile, verdicts } from "./common.ts";

/** The exports, types and files of the package. */
export const PACKAGE: Cases = {
  "package: functions": {
    run: "node programs/api.mjs",
    json: {
      check: ["diverges", "conforms", 6, 3, 0],
      divergence: [5, 4, "Release", "state", "string"],
      merged: ["conforms", 1],
      chosen: "conforms",
      wrong: [null, "TRC001", 0],
      model: ["conforms", 16, 31, null],
      replay: ["conforms", 68, 68, 162, 3],
      part: "inconclusive",
      way: "conforms",
      late: ["diverges", true, true],
      same: true,
      said: true,
    },
  },
  "package: recorder": {
    run: "rm -rf rec; node programs/record.mjs rec > ids.txt && node programs/record.cjs rec >&2 && tla check rec/esm.ndjson rec/cjs.ndjson --json",
    json: verdicts("conforms", "conforms"),
    files: { "ids.txt": /^recorded office.1 office.2/m },
  },
  "package: types": {
    needs: "typescript",
    run: "node ../node_modules/typescript/bin/tsc --noEmit --strict --skipLibCheck --module nodenext --target es2022 --lib es2023,dom programs/types.mts",
  },
  "package: vitest": {
    needs: "vitest",
    cwd: "project/tested",
    run: "node ../../node_modules/vitest/vitest.mjs run --root . 2>&1",
    exit: 1,
    out: [/2 passed|1 failed/, DIVERGES, /lock\.test\.mjs > gives it to the last/],
  },
  "package: later types": {
    needs: "typescript",
    run: "node ../node_modules/typescript/bin/tsc --noEmit --strict --skipLibCheck --module nodenext --target es2022 --lib es2023,dom programs/later.mts",
  },
  "package: vitest, nodes and retries": {
    needs: "vitest",
    cwd: "project/nodes",
    run: "node ../../node_modules/vitest/vitest.mjs run --root . > said.txt 2>&1 && tla check runs/tests --json",
    json: { traces: Array(2).fill({ verdict: "conforms", matched: 3 }) },
    files: { "said.txt": CONFORMS },
  },
  "package: files to copy": {
    run: `ls ${["driver.schema.json", "SKILL.md", "tla.go", "tla.rs", "Tla.java", "tla.py", "tla.hpp"].map(packedFile).join(" ")} && node -p 'require("tla-conformance/package.json").name; import("tla-conformance/suite").then((it) => console.log(typeof it.runDriverSuite))'`,
    out: [/^function$/m],
  },
  "package: schema, documents": {
    run: `ls "$PACKAGE/README.md" && cat ${packedFile("trace.schema.json")} && node -p 'require("tla-conformance/package.json").name'`,
    out: [/json-schema.org/, /^tla-conformance$/m],
  },
  "package: TLC comes with it": { run: `find "$PACKAGE" -name '*.jar' -exec grep -l tlc2/TLC.class {} +` },
};
