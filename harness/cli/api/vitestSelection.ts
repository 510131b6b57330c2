import { readFileSync } from "node:fs";
import type { TestModule, TestSpecification, Vitest } from "vitest/node";
import { tryOrNull } from "../../common/files.ts";

/** The options that the types of vitest do not show. */
interface HiddenOptions {
  readonly config: { readonly cliExclude?: readonly string[] };
  readonly configOverride?: { readonly testNamePattern?: RegExp };
  readonly _cliOptions?: { readonly dir?: string };
}

/**
 * Returns whether a test run has left out tests because of a shard or a filter, or has not executed them at all, as
 * `--merge-reports` does. A test that is skipped in its source belongs to no run, so it does not make one partial.
 */
export const isPartialRun = async (
  vitest: Vitest,
  specifications: readonly TestSpecification[],
  modules: readonly TestModule[],
): Promise<boolean> => {
  if (hasSelectingOption(vitest) || specifications.some(selectsTests) || modules.some(mayUseOnly))
    return true;
  // This covers the filters for file names, `--changed`, `related` and the reruns of watch mode.
  const executed = new Set(specifications.map(keyOf));
  return (await vitest.globTestSpecifications()).some((specification) => !executed.has(keyOf(specification)));
};

const keyOf = ({ project, moduleId }: TestSpecification): string => JSON.stringify([project.name, moduleId]);

const hasSelectingOption = (vitest: Vitest): boolean => {
  const { shard, mergeReports, testNamePattern, project, tagsFilter } = vitest.config;
  const { config, configOverride, _cliOptions: cliOptions } = vitest as HiddenOptions;
  return (
    (shard?.count ?? 1) > 1 ||
    [mergeReports, testNamePattern, configOverride?.testNamePattern, cliOptions?.dir].some(Boolean) ||
    [project, tagsFilter, config.cliExclude].some(isNonEmpty)
  );
};

const isNonEmpty = (list: readonly unknown[] | undefined): boolean => (list?.length ?? 0) > 0;

/** A line number after the name of a file selects tests, and so do editors. */
const selectsTests = ({ testLines, testIds, testNamePattern, testTagsFilter }: TestSpecification): boolean =>
  testNamePattern !== undefined || [testLines, testIds, testTagsFilter].some(isNonEmpty);

/**
 * Vitest reports a test that `.only` has excluded like one that is skipped, so only the source shows the difference.
 * In CI, `.only` is not allowed by default, and the source is then not read.
 */
const mayUseOnly = ({ project, moduleId, children }: TestModule): boolean =>
  project.config.allowOnly &&
  [...children.allTests()].some(({ options }) => options.mode === "skip") &&
  /\.only\b|\bonly\s*:\s*true\b/.test(tryOrNull(() => readFileSync(moduleId, "utf8")) ?? "");
