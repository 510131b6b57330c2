import type { Cases, NamedCase } from "./case.ts";
import { AGENTS } from "./cases/agents.ts";
import { CHECK } from "./cases/check.ts";
import { OTHER_LANGUAGES } from "./cases/languages.ts";
import { LOGS } from "./cases/logs.ts";
import { PACKAGE } from "./cases/package.ts";
import { REPLAY } from "./cases/replay.ts";
import { RUN } from "./cases/run.ts";
import { SINCE_188175E } from "./cases/since188175e.ts";
import { SINCE_B72DA68 } from "./cases/sinceB72da68.ts";
import { SINCE_C5BBAEF } from "./cases/sinceC5bbaef.ts";
import { storedCases } from "./cases/stored.ts";
import { USAGE } from "./cases/usage.ts";

const withNames = (cases: Cases, prefix: string, directory: (cwd?: string) => string): readonly NamedCase[] =>
  Object.entries(cases).map(([name, testCase]) => ({
    ...testCase,
    name: `${prefix}${name}`,
    cwd: directory(testCase.cwd),
  }));

/** Lists the cases for the sample project, followed by those for the stored projects of the given releases. */
export const listCases = (releases: readonly string[]): readonly NamedCase[] => [
  ...[USAGE, CHECK, REPLAY, RUN, LOGS, OTHER_LANGUAGES, AGENTS, PACKAGE].flatMap((cases) =>
    withNames(cases, "", (cwd = "project") => cwd),
  ),
  ...withNames(SINCE_188175E, "since 188175e: ", (cwd = "project") => cwd),
  ...withNames(SINCE_B72DA68, "since b72da68: ", (cwd = "project/jobs") => cwd),
  ...withNames(SINCE_C5BBAEF, "since c5bbaef: ", (cwd = "project/keys") => cwd),
  ...releases.flatMap((release) =>
    withNames(storedCases(release), `${release}: `, (cwd = ".") => `stored/${release}/${cwd}`),
  ),
];
