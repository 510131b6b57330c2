import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { packageFile, packageRoot, tryOrNull } from "../../harness/common/files.ts";
import { withStateCounts } from "./stateCounts.ts";

const config = readFileSync(packageFile("conformance.config.js"), "utf8");

const rewrite = (cfg: string): string =>
  withStateCounts(config, { cfg: packageFile(cfg), generated: 3, distinct: 2, depth: 1 });

it("each cfg rewrites a line of its own, and together they reach all state counts", () => {
  const lines = config.split("\n");
  const changed = globSync("spec/*/*.cfg", { cwd: packageRoot() }).flatMap((cfg) =>
    (tryOrNull(() => rewrite(cfg)) ?? config)
      .split("\n")
      .flatMap((line, index) => (line === lines[index] ? [] : index)),
  );
  expect(changed.sort((left, right) => left - right)).toEqual(
    lines.flatMap((line, index) => (line.includes("holds(") ? index : [])),
  );
});

it("writes a depth only where there was one", () => {
  expect(rewrite("spec/election/one-server.cfg")).toContain('"one-server": holds(3, 2, 1)');
  expect(rewrite("spec/election/nobody-clings.cfg")).toContain("holds(3, 2)");
});
