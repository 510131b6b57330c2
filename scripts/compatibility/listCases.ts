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

/** Selects the latest release, and the last one whose cases include the hand-written files and all languages. */
export const selectQuickReleases = (releases: readonly string[]): readonly string[] => [
  "dc8a0cc",
  ...releases
    .filter((name) => name.includes("."))
    .toSorted((left, right) => left.localeCompare(right, "en", { numeric: true }))
    .slice(-1),
];
