import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { listCases, listQuickCases } from "./listCases.ts";
import { extractManualCases } from "./manualCases.ts";
import { applyUpgrade, listUpgradeSteps } from "./upgrades.ts";

const RELEASES = ["10ec786", "dc8a0cc", "1.4.0"];

test("the quick cases exist, and the changelog has the upgrade step of every case", async () => {
  const manual = await extractManualCases(directoryForTest());
  const cases = listCases(RELEASES, manual).flat();
  const names = new Set(cases.map(({ name }) => name));
  expect(listQuickCases(RELEASES, manual).filter((name) => !names.has(name))).toEqual([]);

  const steps = listUpgradeSteps(readFileSync(packageFile("CHANGELOG.md"), "utf8"));
  expect(() => cases.flatMap((testCase) => applyUpgrade(testCase, steps))).not.toThrow();
});
