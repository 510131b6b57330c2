import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { packageFile } from "../../common/files.ts";
import type { Divergence } from "../checkReport.ts";
import { classifyFinding } from "./traceVerdict.ts";

const search = { mode: "default", reductions: [], moves: 1 } as const;
const divergence = { line: 4 } as Divergence;
const gap = { cause: "gap", reason: "a line is lost" } as const;
const mapping = { cause: "value-mapping", reason: "a value is rounded" } as const;

test.each([
  ["a witness", { hasWitness: true, reasons: [undefined] }, { verdict: "conforms" }, "witness"],
  [
    "a refutation",
    { hasWitness: false, divergence, reasons: [] },
    { verdict: "diverges", divergence },
    "refutation",
  ],
  ["neither", { hasWitness: false, reasons: [] }, { verdict: "inconclusive" }, null],
  [
    "a doubted witness",
    { hasWitness: true, reasons: [undefined, gap] },
    { verdict: "inconclusive", ...gap },
    null,
  ],
  [
    "a refutation with two doubts",
    { hasWitness: false, divergence, reasons: [gap, mapping] },
    { verdict: "inconclusive", ...gap },
    null,
  ],
  [
    "a refutation of mapped values",
    { hasWitness: false, divergence, reasons: [mapping] },
    { verdict: "inconclusive", mismatch: divergence, ...mapping },
    null,
  ],
])("decides the verdict for %s", (_, finding, expected, decidedBy) => {
  expect(classifyFinding({ ...finding, search })).toEqual({
    ...expected,
    search: { ...search, decidedBy },
  });
});

test("no other code in harness/check sets a verdict", () => {
  const cwd = packageFile("harness", "check");
  const setters = globSync("**/*.ts", { cwd, ignore: ["**/*.test.ts", "**/fixtures/**"] }).filter((file) =>
    /\bverdict: "/u.test(readFileSync(`${cwd}/${file}`, "utf8")),
  );
  expect(setters).toEqual(["decide/traceVerdict.ts"]);
});
