import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { packageFile, packageRoot, tryOrNull } from "../../harness/common/files.ts";
import { modelsFileOf, withStateCounts } from "./stateCounts.ts";

const read = (file: string): string => readFileSync(packageFile(file), "utf8");

const rewrite = (cfg: string): string =>
  withStateCounts(read(modelsFileOf(cfg)), { cfg: packageFile(cfg), generated: 3, distinct: 2, depth: 1 });

it.each(["election", "ledger", "published"])("each state count of %s belongs to one cfg", (name) => {
  const text = read(`spec/${name}/models.js`);
  const lines = text.split("\n");
  const changed = globSync(`spec/${name}/*.cfg`, { cwd: packageRoot() }).flatMap((cfg) =>
    (tryOrNull(() => rewrite(cfg)) ?? text)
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
