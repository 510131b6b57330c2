import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { parseJson } from "../../../traces/format/parseJson.ts";
import { tryOrNull, cacheDirectory, replaceFile, type Environment } from "../../common/files.ts";
import { toCases } from "../../report/cases/cases.ts";
import type { RunReport } from "../../report/report.ts";
import { pluralize, joinNames } from "../../common/text.ts";
import { makePrivateDirectory } from "../../tlc/cache/privateDirectory.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import {
  changesSince,
  findMergeBase,
  resolveCommit,
  firstParentHistory,
  readParents,
  repositoryPrefix,
} from "./git.ts";

/** The base that the results on a branch are compared with. */
export interface Base {
  /** The revision to pass to Git. */
  readonly commit: string;
  /** The name to show in messages. */
  readonly name: string;
  /**
   * Whether this clone is expected to contain the commit. CI services may fetch only the commit under test.
   */
  readonly isAvailable: boolean;
}

/**
 * Returns the base from `--since`, or else the base of the GitHub pull request under test. In a pull request,
 * HEAD normally merges the branch into its base.
 */
export const findBase = async (since: string | undefined, env: Environment): Promise<Base | null> => {
  if (since !== undefined) return { commit: since, name: since, isAvailable: true };
  const directory = process.cwd();
  const [name = "", head] = [env["GITHUB_BASE_REF"], await resolveCommit(directory)];
  if (name === "" || head === null) return null;
  const [firstParent, secondParent] = await readParents(directory, head);
  // A workflow may also check out the branch itself, whose last commit may be an unrelated merge.
  const isMerge = secondParent !== undefined && (env["GITHUB_SHA"] ?? head) === head;
  const commit = isMerge && firstParent !== undefined ? firstParent : `origin/${name}`;
  return { commit, name, isAvailable: (await findMergeBase(directory, commit)) !== null };
};

/** The summary of a `run` command that is cached for later comparisons. */
interface Baseline {
  readonly commit: string;
  /** The names of the checks that diverge. */
  readonly wrong: readonly string[];
  /** The actions that at least one trace takes. */
  readonly taken: readonly string[];
  /** The number of distinct states of each model. */
  readonly states: Readonly<Record<string, number>>;
}

const toBaseline = (report: RunReport, commit: string): Baseline => ({
  commit,
  wrong: toCases(report).cases.flatMap(({ verdict, suite, name }) =>
    verdict === "diverges" ? [`${suite}: ${name}`] : [],
  ),
  taken: report.targets.flatMap(({ name, check }) =>
    Object.keys(check?.actions ?? {}).map((action) => `${name}: ${action}`),
  ),
  states: Object.fromEntries(
    report.targets.flatMap(({ name, model }) =>
      model.models.map((modelResult) => [`${name}: ${modelResult.name}`, modelResult.distinct] as const),
    ),
  ),
});

/**
 * Describes, in at most five lines, how the results differ from those of the base. To make this possible, the
 * results for a clean checkout are cached as a baseline. Only baselines of the base or of its ancestors are
 * used, because any other may contain the bugs of this branch or of a third one.
 */
export const compareWithBase = async (
  report: RunReport,
  { base, env, file }: { readonly base: Base | null; readonly env: Environment; readonly file: string },
): Promise<readonly string[]> => {
  const directory = path.dirname(file);
  const head = await resolveCommit(directory);
  if (head === null) return [];
  const cacheKeyParts = [
    await repositoryPrefix(directory),
    path.parse(file).name,
    ...report.targets.map(({ name }) => name),
  ];
  const cacheDir = path.join(cacheDirectory(env), "bases", sha256(cacheKeyParts.join("\n")).slice(0, 16));
  const current = toBaseline(report, head);
  const lines = base === null ? [] : await formatComparison(base, current, { directory, cacheDir });
  if (base === null || (await findMergeBase(directory, base.commit)) === head) {
    const changes = await changesSince(directory, "HEAD");
    // If the cache cannot be written, only a later comparison is lost.
    if (changes.ok && changes.value.files.length === 0)
      await saveBaseline(cacheDir, current).catch(() => undefined);
  }
  const driftWarnings = report.drift?.warnings.filter(({ code }) => code === "VAC042") ?? [];
  if (base === null || driftWarnings.length === 0) return lines;
  const locations = driftWarnings.map(({ file = "", line = 1 }) => `${file}:${line}`);
  const summary = `code: ${pluralize(driftWarnings.length, "location")} changed without a change to the spec or a trace`;
  return [...lines, `${summary}: ${joinNames(locations, MAX_LISTED)}`];
};

const formatComparison = async (
  { commit, name }: Base,
  current: Baseline,
  { directory, cacheDir }: { readonly directory: string; readonly cacheDir: string },
): Promise<readonly string[]> => {
  // Start at the merge base, because this branch does not contain the later commits of the base.
  const history = await firstParentHistory(directory, (await findMergeBase(directory, commit)) ?? commit);
  const commitsBehind = history.findIndex((ancestor) => existsSync(baselineFile(cacheDir, ancestor)));
  const baseline =
    commitsBehind < 0 ? null : readBaseline(baselineFile(cacheDir, history[commitsBehind] ?? ""));
  if (baseline === null)
    return [
      `since ${name}: no baseline for ${name} at ${(history[0] ?? "").slice(0, 8)}. To create one, run on a clean checkout of that commit`,
    ];
  const uncheckedNote =
    commitsBehind <= 0
      ? ""
      : `; ${pluralize(commitsBehind, "later commit")} never checked, which may explain the differences`;
  return [
    `since ${name} (${baseline.commit.slice(0, 8)}${uncheckedNote}):`,
    ...formatDifferences(baseline, current),
  ];
};

const formatDifferences = (baseline: Baseline, current: Baseline): readonly string[] => {
  const subtract = (names: readonly string[], excluded: readonly string[]): readonly string[] =>
    names.filter((name) => !excluded.includes(name));
  const [newDivergences, fixedDivergences] = [
    subtract(current.wrong, baseline.wrong),
    subtract(baseline.wrong, current.wrong),
  ];
  const [lost, gained] = [subtract(baseline.taken, current.taken), subtract(current.taken, baseline.taken)];
  const states = Object.entries(current.states).flatMap(([name, count]) => {
    const delta = count - (baseline.states[name] ?? 0);
    return delta === 0 ? [] : [`${name} ${count} states (${delta > 0 ? "+" : ""}${delta})`];
  });
  return [
    `divergences: ${newDivergences.length} new${newDivergences.length === 0 ? "" : ` (${joinNames(newDivergences, MAX_LISTED)})`}, ${fixedDivergences.length} fixed`,
    `actions in traces: ${lost.length === 0 ? "none lost" : `lost: ${joinNames(lost, MAX_LISTED)}`}${gained.length === 0 ? "" : `; new: ${joinNames(gained, MAX_LISTED)}`}`,
    `models: ${states.length === 0 ? "state counts unchanged" : joinNames(states, MAX_LISTED)}`,
  ];
};

const MAX_LISTED = 5;

const MAX_BASELINES = 200;

const baselineFile = (cacheDir: string, commit: string): string => path.join(cacheDir, `${commit}.json`);

const saveBaseline = async (cacheDir: string, baseline: Baseline): Promise<void> => {
  await makePrivateDirectory(cacheDir);
  await replaceFile(baselineFile(cacheDir, baseline.commit), JSON.stringify(baseline));
  for (const oldFile of listNewestFirst(cacheDir).slice(MAX_BASELINES)) rmSync(oldFile, { force: true });
};

/** Lists the files in a directory, newest first. */
const listNewestFirst = (cacheDir: string): readonly string[] =>
  readdirSync(cacheDir)
    .map((name) => path.join(cacheDir, name))
    .sort((left, right) => statSync(right).mtimeMs - statSync(left).mtimeMs);

const readBaseline = (file: string): Baseline | null =>
  tryOrNull(() => parseJson(readFileSync(file, "utf8")) as Baseline);
