import type { Cases, NamedCase } from "./case.ts";
import { AGENTS } from "./tests/agents.ts";
import { CHECK } from "./tests/check.ts";
import { OTHER_LANGUAGES } from "./tests/languages.ts";
import { LOGS } from "./tests/logs.ts";
import { PACKAGE } from "./tests/package.ts";
import { REPLAY } from "./tests/replay.ts";
import { RUN } from "./tests/run.ts";
import { SINCE_1_0_0 } from "./tests/since1.0.0.ts";
import { SINCE_1_1_0 } from "./tests/since1.1.0.ts";
import { SINCE_1_2_0 } from "./tests/since1.2.0.ts";
import { SINCE_1_3_0 } from "./tests/since1.3.0.ts";
import { SINCE_188175E } from "./tests/since188175e.ts";
import { SINCE_B72DA68 } from "./tests/sinceB72da68.ts";
import { SINCE_C5BBAEF } from "./tests/sinceC5bbaef.ts";
import { storedCases } from "./tests/stored.ts";
import { USAGE } from "./tests/usage.ts";

const withNames = (cases: Cases, prefix: string, directory: (cwd?: string) => string): readonly NamedCase[] =>
  Object.entries(cases).map(([name, testCase]) => ({
    ...testCase,
    name: `${prefix}${name}`,
    cwd: directory(testCase.cwd),
  }));

const SAMPLE_CASES: readonly NamedCase[] = [
  ...[USAGE, CHECK, REPLAY, RUN, LOGS, OTHER_LANGUAGES, AGENTS, PACKAGE].flatMap((cases) =>
    withNames(cases, "", (cwd = "project") => cwd),
  ),
  ...withNames(SINCE_188175E, "since 188175e: ", (cwd = "project") => cwd),
  ...withNames(SINCE_B72DA68, "since b72da68: ", (cwd = "project/jobs") => cwd),
  ...withNames(SINCE_C5BBAEF, "since c5bbaef: ", (cwd = "project/keys") => cwd),
  ...withNames(SINCE_1_0_0, "since 1.0.0: ", (cwd = "project/wallet") => cwd),
  ...withNames(SINCE_1_1_0, "since 1.1.0: ", (cwd = "project/raw") => cwd),
  ...withNames(SINCE_1_2_0, "since 1.2.0: ", (cwd = "project/rows") => cwd),
  ...withNames(SINCE_1_3_0, "since 1.3.0: ", (cwd = "project/doubts") => cwd),
];

/** Lists the cases of the sample project, the manual, and the stored project of each release. These are independent. */
export const listCases = (releases: readonly string[], manual: Cases): readonly (readonly NamedCase[])[] => [
  SAMPLE_CASES,
  withNames(manual, "manual: ", () => "manual"),
  ...releases.map((release) =>
    withNames(storedCases(release), `${release}: `, (cwd = ".") => `stored/${release}/${cwd}`),
  ),
];

/** The cases of `--quick` in the sample project: the main commands, and what the package exports. */
const QUICK_SAMPLE_CASES = [
  "help",
  "check: json",
  "check: divergence",
  "check: fromLog",
  "check: merge in the project file",
  "model",
  "replay",
  "replay: JSON lines",
  "run: everything",
  "package: functions",
  "package: recorder",
  "package: files to copy",
];

/** The cases of `--quick` in the first release, whose formats differ most from the current ones. */
const QUICK_FIRST_CASES = [
  "recorded traces",
  "a written suite",
  "a saved test",
  "shards of a check",
  "shards of a replay",
  "kept coverage",
].map((name) => `10ec786: ${name}`);

/** The cases of `--quick` in the latest release, for the kinds of file that the first release did not write. */
const QUICK_LATEST_CASES = [
  "calls and races in Python",
  "recorded calls",
  "a saved failure",
  "a lock file",
  "large integers in traces and a shard",
  "choices in a suite",
  "choices in a graph file and a path file",
  "a proposed table of patterns",
  "a shard of a run with a simulation",
  "shards with doubts",
];

/** Returns the names of the cases that `--quick` runs. None of them may need the files of a case that is left out. */
export const listQuickCases = (releases: readonly string[], manual: Cases): readonly string[] => {
  const latest = releases
    .filter((name) => name.includes("."))
    .toSorted((left, right) => left.localeCompare(right, "en", { numeric: true }))
    .at(-1);
  return [
    ...QUICK_SAMPLE_CASES,
    ...Object.entries(manual).flatMap(([name, { isSlow }]) => (isSlow === true ? [] : [`manual: ${name}`])),
    ...QUICK_FIRST_CASES,
    ...QUICK_LATEST_CASES.map((name) => `${latest}: ${name}`),
  ];
};
