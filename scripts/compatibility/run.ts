import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import pLimit from "p-limit";
import { packageFile, tryOrNull } from "../../harness/common/files.ts";
import { COMPILERS, type NamedCase } from "./case.ts";
import { findMismatches } from "./findMismatches.ts";
import { listCases, listQuickCases } from "./listCases.ts";
import { extractManualCases } from "./manualCases.ts";
import { extractStoredProjects } from "./storedProjects.ts";
import { applyUpgrade, listUpgradeSteps } from "./upgrades.ts";
import { createWorkspace } from "./workspace.ts";

// `npm run compatibility -- [--quick] [WORD...]` runs the cases that have one of the words in their names. See README.md.

const { values, positionals: words } = parseArgs({
  options: { quick: { type: "boolean" } },
  allowPositionals: true,
});
const workspace = await createWorkspace();
const releases = await extractStoredProjects(path.join(workspace.directory, "stored"));
const manual = await extractManualCases(workspace.directory);
const steps = listUpgradeSteps(readFileSync(packageFile("CHANGELOG.md"), "utf8"));
const quickCases = listQuickCases(releases, manual);
const projects = listCases(releases, manual).map((cases) =>
  cases
    .filter(({ name }) => values.quick !== true || quickCases.includes(name))
    .flatMap((testCase) => applyUpgrade(testCase, steps))
    .filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word))),
);
const selected = projects.flat();
if (selected.length === 0) throw new Error(`no case has ${words.join(" or ")} in its name`);

const missing = new Set<string | undefined>();
for (const compiler of COMPILERS)
  if ((await workspace.run(`command -v ${compiler}`)).exitCode !== 0) missing.add(compiler);

// Some cases pass the path of TLC's jar to the tool.
const doctor = await workspace.run("tla doctor --json");
const TLA2TOOLS_JAR = /"name":\s*"jar"[^}]*?(\/[^"]*?\.jar)\b/.exec(doctor.stdout)?.[1];
if (TLA2TOOLS_JAR === undefined) throw new Error(`doctor found no TLC:\n${doctor.stdout}${doctor.stderr}`);

const runCase = async (testCase: NamedCase): Promise<readonly string[]> => {
  const { run, cwd, set = {} } = testCase;
  const directory = path.join(workspace.directory, cwd);
  const env: NodeJS.ProcessEnv = { TLA2TOOLS_JAR, ...set };
  // The XDG specification requires an absolute path.
  if (env["XDG_CACHE_HOME"] !== undefined)
    env["XDG_CACHE_HOME"] = path.resolve(directory, env["XDG_CACHE_HOME"]);
  const result = await workspace.run(run, cwd, env);
  if (process.env["VERBOSE"]) console.log(result.stdout, result.stderr);
  const readFile = (name: string): string | null =>
    tryOrNull(() => readFileSync(path.join(directory, name), "utf8"));
  return findMismatches(testCase, { ...result, readFile });
};

let [passed, failed] = [0, 0];
const runAndReport = async (testCase: NamedCase): Promise<void> => {
  const start = performance.now();
  const mismatches = await runCase(testCase);
  if (mismatches.length === 0) passed += 1;
  else {
    failed += 1;
    console.log(`FAILED ${testCase.name}: ${mismatches.join("; ")}`);
  }
  if (process.env["TIMES"])
    console.log(`${((performance.now() - start) / 1000).toFixed(1)} s ${testCase.name}`);
};

const limitProjects = pLimit(Math.min(availableParallelism(), 4));
const limitBuilds = pLimit(1);
const runProject = async (cases: readonly NamedCase[]): Promise<void> => {
  for (const testCase of cases.filter(({ needs }) => !missing.has(needs)))
    await (testCase.sharesBuild === true
      ? limitBuilds(() => runAndReport(testCase))
      : runAndReport(testCase));
};
await Promise.all(projects.map((cases) => limitProjects(() => runProject(cases))));

for (const { name, needs = "" } of selected)
  if (missing.has(needs)) console.log(`NOT RUN ${name}: ${needs} is not installed`);
const notRun = selected.length - passed - failed;
console.log(`${selected.length} cases: ${passed} passed, ${failed} failed, ${notRun} not run`);
process.exitCode = failed === 0 ? 0 : 1;
