import type { Case, NamedCase } from "./case.ts";

/** Returns the titles of the upgrade steps in a changelog: the bold text that begins each item or row under "Upgrading". */
export const listUpgradeSteps = (changelog: string): ReadonlySet<string> =>
  new Set(
    changelog
      .split(/^#{1,3} /mu)
      .filter((section) => section.startsWith("Upgrading\n"))
      .flatMap((section) => section.match(/(?<=^[-|] \*\*).+?(?=[.,:]?\*\*)/gmu) ?? []),
  );

/**
 * Divides a case with an upgrade step into two: the old program must fail, and must have its old result after the step.
 * Each declaration that it lacks adds a case that must be refused. Throws if the changelog lacks the step.
 */
export const applyUpgrade = (testCase: NamedCase, steps: ReadonlySet<string>): readonly NamedCase[] => {
  const { upgrade, name, lacks: [missing, ...lacks] = [], ...original } = testCase;
  const step = (missing ?? upgrade)?.step;
  if (step !== undefined && !steps.has(step))
    throw new Error(`${name}: the changelog has no upgrade step "${step}"`);
  if (missing !== undefined) {
    const prepare = (run: string): string => `${missing.script}\n${run}`;
    const refusal = { exit: 65, out: [new RegExp(missing.code)], json: {}, files: {} };
    const declared = { ...testCase, lacks, run: prepare(original.run) };
    return [
      { ...original, ...refusal, name: `${name}, refused with ${missing.code}` },
      ...applyUpgrade(
        { ...declared, ...(upgrade && { upgrade: { ...upgrade, run: prepare(upgrade.run) } }) },
        steps,
      ),
    ];
  }
  if (upgrade === undefined) return [testCase];
  const failure: Omit<Case, "run"> = { exit: upgrade.exit, out: [upgrade.out], json: {}, files: {} };
  return [
    { ...original, ...failure, name: `${name}, before the upgrade` },
    { ...original, run: upgrade.run, name: `${name}, after the upgrade` },
  ];
};
