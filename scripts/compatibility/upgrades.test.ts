import { expect, test } from "vitest";
import { applyUpgrade, listUpgradeSteps } from "./upgrades.ts";

const STEPS = listUpgradeSteps(
  "## [2.0.0]\n\n### Fixed\n\n- **A fault.** Text.\n\n### Upgrading\n\n- **Doubts count.** Settle **them**.\n",
);
const CASE = { name: "a log", cwd: ".", run: "old", json: { verdict: "conforms" } };
const UPGRADE = { step: "Doubts count", exit: 2, out: /CFG123/, run: "new" } as const;

test("an old program must fail, and have its old result after the upgrade step", () => {
  expect(applyUpgrade({ ...CASE, upgrade: UPGRADE }, STEPS)).toEqual([
    { ...CASE, name: "a log, before the upgrade", exit: 2, out: [/CFG123/], json: {}, files: {} },
    { ...CASE, name: "a log, after the upgrade", run: "new" },
  ]);
});

test("a step counts only under Upgrading", () => {
  expect(() => applyUpgrade({ ...CASE, upgrade: { ...UPGRADE, step: "A fault" } }, STEPS)).toThrow(
    'no upgrade step "A fault"',
  );
});

test("a step may be a row of a table in a subsection", () => {
  const changelog = "### Upgrading\n\n#### Logs\n\n| **Logs need `merge`.** Text. | CFG133 |\n";
  expect([...listUpgradeSteps(changelog)]).toEqual(["Logs need `merge`"]);
});

test("a missing declaration is refused first, and is then part of both scripts", () => {
  const lacks = [{ step: "Doubts count", code: "CFG133", script: "declare" }];
  expect(applyUpgrade({ ...CASE, lacks, upgrade: UPGRADE }, STEPS)).toMatchObject([
    { run: "old", exit: 65, out: [/CFG133/] },
    { run: "declare\nold", exit: 2 },
    { run: "declare\nnew", json: CASE.json },
  ]);
});
