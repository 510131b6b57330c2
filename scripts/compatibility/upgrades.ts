import type { Case, NamedCase } from "./case.ts";

/** Returns the titles of the upgrade steps in a changelog: the bold text that begins each item under "Upgrading". */
export const listUpgradeSteps = (changelog: string): ReadonlySet<string> =>
  new Set(
    changelog
      .split(/^#+ /mu)
      .filter((section) => section.startsWith("Upgrading\n"))
      .flatMap((section) => section.match(/(?<=^- \*\*).+?(?=[.,:]?\*\*)/gmu) ?? []),
  );

/**
 * Divides a case with an upgrade step into two: the old program must fail, and must have its old result after the step.
 * Throws if the changelog lacks the step.
 */
export const applyUpgrade = (testCase: NamedCase, steps: ReadonlySet<string>): readonly NamedCase[] => {
  const { upgrade, name, ...original } = testCase;
  if (upgrade === undefined) return [testCase];
  if (!steps.has(upgrade.step))
    throw new Error(`${name}: the changelog has no upgrade step "${upgrade.step}"`);
  const failure: Omit<Case, "run"> = { exit: upgrade.exit, out: [upgrade.out], json: {}, files: {} };
  return [
    { ...original, ...failure, name: `${name}, before the upgrade` },
    { ...original, run: upgrade.run, name: `${name}, after the upgrade` },
  ];
};
