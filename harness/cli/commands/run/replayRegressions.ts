import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { failure, partitionResults, success, type Result } from "../../../../traces/problem.ts";
import { groupItems } from "../../../common/collections.ts";
import { createModelDriveRequest } from "../../../replay/driveRequest.ts";
import { withGenerator } from "../../../replay/simulation/generator.ts";
import { PATH_FILE_SUFFIX, readPathFile, type PathFile } from "../../../replay/simulation/pathFile.ts";
import { replayPathFile, type PathFileReport } from "../../../replay/simulation/replayPathFile.ts";
import { resolvePathFile, type ResolvedPath } from "../../../replay/simulation/resolvePathFile.ts";
import { createTally } from "../../../replay/simulation/statistics.ts";
import type { CoveragePart } from "../../../report/projectCoverage.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { Project } from "../../config/project.ts";
import { catchProblems, orFail } from "../../session/command.ts";
import { openSpec } from "../../session/openSpec.ts";
import type { Session } from "../../session/session.ts";
import { specForDriver } from "../../session/specForDriver.ts";
import type { DrivenProject, DriverUnderTest } from "../../session/testDriver.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import { coverageOfBehaviours } from "./coverageParts.ts";
import { commandForProject, inSubdirectory, isAborted, testDriverExclusively } from "./projectSession.ts";

/** Returns the saved failures of a system, relative to the current directory. */
export const listRegressionFiles = ({ regressions, driver }: Project): readonly string[] =>
  regressions === null ||
  driver === null ||
  statSync(regressions, { throwIfNoEntry: false })?.isDirectory() !== true
    ? []
    : readdirSync(regressions)
        .filter((name) => name.endsWith(PATH_FILE_SUFFIX))
        .sort()
        .map((name) => path.relative(process.cwd(), path.join(regressions, name)));

/** Runs the saved failures of a system as regression tests. The paths of one model share a TLC and a driver. */
export const replayRegressions = async (project: Project, session: Session) => {
  const { driver } = project;
  const files = partitionResults(await Promise.all(listRegressionFiles(project).map(readPathFile)));
  const results: Result<ReplayedPath>[] = [];
  for (const [index, paths] of groupItems(files.values, ({ specFile, cfgFile, quint }) =>
    JSON.stringify([specFile, cfgFile, quint]),
  ).entries()) {
    if (driver === null || isAborted(session)) break;
    const group = await catchProblems(() =>
      replayPaths(paths, { ...project, driver }, inSubdirectory(session, String(index + 1))),
    );
    results.push(...(group.ok ? group.value : [group]));
  }
  const { values, problems } = partitionResults(results);
  return { replayed: values, problems: [...files.problems, ...problems] };
};

interface ReplayedPath {
  readonly report: PathFileReport;
  readonly coverage: CoveragePart;
}

const withCoverage = (report: PathFileReport, { model, behaviour }: ResolvedPath): ReplayedPath => {
  const tally = createTally(model, behaviour.transitions.length);
  if (report.verdict === "conforms") tally.add(behaviour, 1);
  return { report, coverage: coverageOfBehaviours(model.spec, tally.result(), "regressions") };
};

const replayPaths = async (
  paths: readonly [PathFile, ...PathFile[]],
  project: DrivenProject,
  session: Session,
): Promise<readonly Result<ReplayedPath>[]> => {
  const [model] = paths;
  session.progress(`running the regression tests of ${path.basename(model.cfgFile)}`);
  const loaded = orFail(specForDriver(orFail(await openSpec(project, model, session)), project));
  const resolveAll = async (spec: LoadedSpec) =>
    orFail(
      await withGenerator(spec, session, (generator) =>
        Promise.all(paths.map((saved) => resolvePathFile(generator, saved))),
      ),
    );
  // Other systems may be tested while TLC starts.
  const resolved = await resolveAll(loaded);
  const run = async ({ spec, driver }: DriverUnderTest) => {
    const reports: Result<ReplayedPath>[] = [];
    for (const testPath of spec === loaded ? resolved : await resolveAll(spec)) {
      if (!testPath.ok) {
        reports.push(testPath);
        continue;
      }
      const command = commandForProject("replay", project, { "--path": testPath.value.saved.file });
      const finish = driver.use(createModelDriveRequest(spec), (activeDriver) =>
        replayPathFile(testPath.value, activeDriver, command),
      );
      const report = await finish(session);
      const context = { project, spec, session };
      reports.push(
        report.ok
          ? success(withCoverage(await addReplaySides(report.value, context), testPath.value))
          : report,
      );
    }
    return reports;
  };
  const { result, errors } = await testDriverExclusively(project, loaded, session, run);
  return [...orFail(result), ...errors.map((problem) => failure(problem))];
};
