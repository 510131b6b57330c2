import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { packageFile, packageRoot } from "../../common/files.ts";

const definitionsIn = (text: string): readonly string[] =>
  [...text.matchAll(/(?:^|[`"'])(Conf_\w+)(?:\([^)]*\))? ==/gmu)].map(([, name = ""]) => name);

// A clash makes SANY reject the generated module, and some modules are only generated in nightly tests.
test("generated modules do not redefine an operator of Conf_Lib", () => {
  const library = new Set(
    definitionsIn(readFileSync(packageFile("harness", "spec", "generate", "Conf_Lib.tla"), "utf8")),
  );
  const generated = globSync("harness/**/*.ts", { cwd: packageRoot(), ignore: "**/*.test.ts" }).flatMap(
    (file) => definitionsIn(readFileSync(packageFile(file), "utf8")).map((name) => ({ file, name })),
  );
  expect(Math.min(library.size, generated.length)).toBeGreaterThan(10);
  expect(generated.filter(({ name }) => library.has(name))).toEqual([]);
});
