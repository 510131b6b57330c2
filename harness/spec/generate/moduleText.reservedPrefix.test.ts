import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { RESERVED_PREFIX } from "./moduleText.ts";

const harnessDirectory = path.resolve(import.meta.dirname, "..", "..");
const files = readdirSync(harnessDirectory, { recursive: true, encoding: "utf8" })
  .filter((file) => /^Conf_\w+\.tla$/u.test(path.basename(file)))
  .map((file) => path.join(harnessDirectory, file));

test("finds the modules that ship with the tool", () => {
  expect(files.length).toBeGreaterThan(0);
});

test.each(files)(
  "every definition in %s has the reserved prefix, so it cannot clash with a spec variable",
  (file) => {
    const text = readFileSync(file, "utf8");
    const names = [...text.matchAll(/^(?:LOCAL +)?(\w+)(?:\(.*\))? ==/gmu)].map(([, name = ""]) => name);
    expect(names.length).toBeGreaterThan(0);
    expect(names.filter((name) => !name.startsWith(RESERVED_PREFIX))).toEqual([]);
  },
);
