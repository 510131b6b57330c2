import path from "node:path";
import type { Problem } from "../../../../traces/problem.ts";
import { once } from "../../../common/collections.ts";
import { addActionArguments } from "../../../debug/counterexampleSteps.ts";
import { combineCoverage } from "../../../report/projectCoverage.ts";
import { uncheckedPartProblems } from "../../../common/warnings.ts";
import { survivingMutants, type ProjectReport } from "../../../report/report.ts";
import { checkModels } from "../../../spec/model/checkModels.ts";
import type { ModelReport } from "../../../spec/model/modelReport.ts";
import { isModelChecked, type Project, type ProjectModel } from "../../config/project.ts";
import { openSpec, withSpecFiles } from "../../session/openSpec.ts";
import type { Session } from "../../session/session.ts";
import { createAnnouncer } from "./announce.ts";
import type { Bail } from "./bail.ts";
import { coverageOfReplay, emptyCoverage } from "./coverageParts.ts";
import { inSubdirectory, isAborted, type RunSettings } from "./projectSession.ts";
import { describeRecording } from "./recordRuns.ts";
import type { RunProgress, Stage } from "./runProgress.ts";
import { runBoth } from "./schedule.ts";
import { undecidedMutantWarnings } from "./untestedDriver.ts";
import { testModels } from "./testModels.ts";
import { NO_MUTANTS, testMutants } from "./testMutants.ts";
import { collectTraces, NOT_VALIDATED, validateProject, type ProjectValidation } from "./validateProject.ts";
import {
  hasRunsToValidate,
  listSteps,
  selectModels,
  testsDriver,
  unitName,
  type ProjectTask,
  type Step,
} from "./workUnits.ts";
import { withSpecErrors } from "../../../spec/model/modelErrors.ts";
import { quoteReport } from "../../session/quoteLines.ts";

interface ProjectOptions extends RunSettings {
  /** Returns whether a unit of work belongs to this shard. */
  readonly isInShard: (unit: string) => boolean;
  readonly progress: RunProgress;
  readonly bail: Bail;
}

interface ProjectResult extends Pick<ProjectValidation, "traceOf"> {
  readonly report: ProjectReport;
  /** The errors that prevented a check from running. */
  readonly problems: readonly Problem[];
}

/** Compares one system with its spec. Returns the function that runs its self-tests and completes its report. */
export const runProject = async (
  project: Project,
  options: ProjectOptions,
): Promise<{ readonly runSelfTests: () => Promise<ProjectResult> }> => {
  const context = createContext(project, options);
  const { sessionFor, bail, schedule } = context;
  const models = selectModels(project, options.all);
  const [model, [tests, validation]] = await runBoth(
    schedule,
    () => checkSpec(project, models, context),
    () => checkCode(project, models, context),
  );
  const coverage = await measureCoverage(project, validation, tests, sessionFor("coverage"));
  const { check, badTraces, failures } = validation;
  const mustReach = validation.mustReach ?? listUnreached(project, options);
  const hasSelfTests =
    validation.selfTests !== undefined || options.isInShard(unitName.task(project.name, "mutants"));
  const isFinished = !bail.hasStopped && !hasSelfTests;
  const earlierProblems = [
    model.errors,
    tests.problems,
    validation.problems,
    unreadLogProblems(project),
  ].flat();
  context.finish("checks");
  const runSelfTests = async (): Promise<ProjectResult> => {
    const { problems: selfTestProblems, ...selfTest } = await testChecks(project, tests, validation, context);
    const skipped = countSkippedModels(project, models);
    const mutantWarnings = undecidedMutantWarnings(project, selfTest.mutants, skipped.testsLeftOut);
    const undecidedMutants = uncheckedPartProblems(mutantWarnings, project.acknowledge);
    const warnings = [...tests.warnings, ...mutantWarnings];
    const problems = [...earlierProblems, ...selfTestProblems, ...undecidedMutants];
    const report: ProjectReport = {
      name: project.name,
      description: project.description,
      model,
      check,
      mustReach,
      failures,
      recording: describeRecording(project, validation.recording, check?.traces ?? []),
      ...listTestReports(tests),
      coverage,
      selfTest: { badTraces, ...selfTest },
      notDeclared: listUnsetKeys(project),
      ...skipped,
      ...(warnings.length > 0 && { warnings }),
      ...(bail.hasStopped && !isFinished && { stopped: true }),
      hasErrors: problems.length > 0 || undefined,
    };
    if (survivingMutants(report).length + undecidedMutants.length > 0) bail.reportFailure(project.name);
    context.finish("self-tests");
    return { report, traceOf: validation.traceOf, problems };
  };
  return { runSelfTests };
};

type ProjectContext = ReturnType<typeof createContext>;

const createContext = (project: Project, options: ProjectOptions) => {
  const [{ name }, { isInShard, bail, schedule }] = [project, options];
  return {
    ...options,
    ...trackProgress(project, options, { ...schedule.session, signal: bail.signalFor(name) }),
    recorderProgress: (text: string) => options.progress.message(name, text),
    runTask: async <T>(task: ProjectTask, run: () => Promise<T>, hasFailed: (result: T) => boolean) =>
      isInShard(unitName.task(name, task)) ? bail.check(name, run, hasFailed) : null,
  };
};

const checkSpec = async (
  project: Project,
  models: readonly ProjectModel[],
  context: ProjectContext,
): Promise<ModelReport> => {
  context.begin("model checking");
  const model = await checkShardModels(project, models, context, context.sessionFor("model"));
  context.announce({ model, problems: model.errors });
  return model;
};

/** Runs the model-based tests, and validates the traces. */
const checkCode = async (project: Project, models: readonly ProjectModel[], context: ProjectContext) => {
  const { begin, sessionFor, runTask, schedule } = context;
  let release: (() => void) | undefined;
  const whileReading = (): Promise<void> => new Promise((resolve) => (release = resolve));
  const collect = once(() => {
    begin("trace validation");
    return collectTraces(project, { ...context, whileReading }, sessionFor("check"));
  });
  const validate = async (): Promise<ProjectValidation> => {
    const validation = await validateProject(project, await collect(), context, sessionFor("check"));
    if (release === undefined || validation.selfTests === undefined) return validation;
    // The self-tests also read the traces, which may be gone later.
    const result = await validation.selfTests();
    return { ...validation, selfTests: () => Promise.resolve(result) };
  };
  const checkTraces = once(
    async () => (await runTask("traces", validate, hasFailedValidation)) ?? NOT_VALIDATED,
  );
  try {
    // TLC can then validate while the driver is tested. The driver and the recorder may need the same resources.
    if (schedule.overlapsChecks) await runTask("traces", collect, () => false);
    if (release !== undefined) await checkTraces().then(release);
    const checkDriver = (): Promise<ModelTests> => {
      begin("model-based testing");
      return testModels(project, models, context);
    };
    return await runBoth(schedule, checkDriver, checkTraces);
  } finally {
    release?.();
  }
};

/** Runs the self-tests: the recheck of witnesses, the trace mutations and the mutants. */
const testChecks = async (
  project: Project,
  { graphs, simulations }: ModelTests,
  { opened, selfTests }: ProjectValidation,
  { begin, sessionFor, runTask, ...settings }: ProjectContext,
) => {
  const mutate = async () => {
    begin("mutation testing");
    const input = {
      ...settings,
      graphs,
      simulations: simulations.passed,
      opened,
      session: sessionFor("mutants"),
    };
    // A simulation that fails without a mutant cannot test one, which would then seem to survive.
    return simulations.hasFailures ? NO_MUTANTS : testMutants(project, input);
  };
  const [traces, mutants] = await runBoth(
    settings.schedule,
    async () =>
      selfTests &&
      runTask("traces", selfTests, ({ problems, mistakes }) => problems.length > 0 || mistakes?.killed === 0),
    async () => (await runTask("mutants", mutate, ({ problems }) => problems.length > 0)) ?? NO_MUTANTS,
  );
  const { mistakes = null, witnesses, problems = [] } = traces ?? {};
  return {
    mistakes,
    ...mutants,
    ...(witnesses && { witnesses }),
    problems: [...problems, ...mutants.problems],
  };
};

const countSkippedModels = ({ models, driver }: Project, selected: readonly ProjectModel[]) => {
  const skipped = models.filter((model) => !selected.includes(model));
  return { leftOut: skipped.length, testsLeftOut: driver === null ? 0 : skipped.filter(testsDriver).length };
};

type ModelTests = Awaited<ReturnType<typeof testModels>>;

const listTestReports = ({ replayed, regressions, simulations: { reported } }: ModelTests) => ({
  replays: replayed.map(({ report }) => report),
  replay: replayed[0]?.report ?? null,
  simulations: reported.map(({ report }) => report),
  regressions: regressions?.map(({ report }) => report),
});

const hasFailedValidation = ({
  problems,
  failures,
  mustReach = [],
  badTraces,
  check,
}: ProjectValidation): boolean =>
  problems.length + failures.length > 0 ||
  mustReach.some(({ reachedBy }) => reachedBy === null) ||
  badTraces?.missed !== undefined ||
  (check?.verdict ?? "conforms") !== "conforms";

/** Combines the coverage of all checks. An aborted run has none, because it would list what was merely skipped. */
const measureCoverage = async (
  project: Project,
  validation: ProjectValidation,
  { replayed, regressions = [], simulations }: ModelTests,
  session: Session,
): Promise<ProjectReport["coverage"]> => {
  if (isAborted(session)) return undefined;
  const parts = [...regressions, ...simulations.reported].map(({ coverage }) => coverage);
  if (validation.coverage !== undefined) parts.unshift(validation.coverage);
  else {
    // If the spec cannot be loaded with its own cfg, the checks that need it report that.
    const spec = await openSpec(project, "names", session);
    if (spec.ok) parts.unshift(emptyCoverage(spec.value));
  }
  for (const graph of replayed)
    parts.push(await coverageOfReplay(graph, parts, inSubdirectory(session, graph.report.name)));
  return isAborted(session) ? undefined : combineCoverage(parts);
};

const checkShardModels = async (
  project: Project,
  models: readonly ProjectModel[],
  { isInShard, bail }: ProjectOptions,
  session: Session,
): Promise<ModelReport> => {
  const { name, acknowledge } = project;
  const selected = models.filter(
    (model) => isModelChecked(model) && isInShard(unitName.model(name, model.name)),
  );
  const report = await bail.check(
    name,
    async () => withSpecErrors(await checkAndExplainModels(project, selected, session), acknowledge),
    ({ errors, verdict }) => errors.length > 0 || (verdict ?? "conforms") !== "conforms",
  );
  return report ?? checkModels([], session);
};

/** Model-checks, and adds the action arguments to the counterexamples that the report shows. */
const checkAndExplainModels = async (
  project: Project,
  selected: readonly ProjectModel[],
  session: Session,
): Promise<ModelReport> => {
  const requests = await withSpecFiles(project, selected, session);
  const report = await quoteReport(await checkModels(requests, session), session.startedAt);
  const models = await Promise.all(
    report.models.map(async (model, index) =>
      model.verdict === "conforms" || isAborted(session)
        ? model
        : addActionArguments(model, requests[index] ?? {}, session, project.actionNames),
    ),
  );
  return { ...report, ...models[0], verdict: report.verdict, models };
};

/** Returns a function that announces a system's steps, and the sessions whose messages are their details. */
const trackProgress = (
  project: Project,
  { all, isInShard, progress, bail }: ProjectOptions,
  session: Session,
) => {
  const steps = listSteps(project, all, isInShard);
  const detail = (text: string): void => progress.detail(project.name, text);
  return {
    // With --bail, the report itself follows at once.
    announce: createAnnouncer(project.name, (text) => {
      if (!bail.isEnabled && !isAborted(session)) progress.message(project.name, `${text}\n`);
    }),
    begin: (step: Step): void => {
      if (steps.includes(step) && !isAborted(session)) progress.beginStep(project.name, step);
    },
    finish: (stage: Stage): void => {
      if (!isAborted(session)) progress.finish(project.name, stage);
    },
    sessionFor: (stage: string): Session => ({
      ...inSubdirectory(session, path.join(project.name, stage)),
      progress: detail,
      progressBar: session.progressBar && ((_, text) => detail(text)),
    }),
  };
};

/** Returns the requirements of a system whose runs were not validated, unless that is due to sharding or `--bail`. */
const listUnreached = (project: Project, { isInShard, bail }: ProjectOptions): ProjectReport["mustReach"] =>
  !bail.hasStopped && (isInShard(unitName.task(project.name, "traces")) || !hasRunsToValidate(project))
    ? project.declarations.mustReach?.map((name) => ({ name, reachedBy: null }))
    : undefined;

const listUnsetKeys = ({ traces, record, driver, mutants }: Project): ProjectReport["notDeclared"] => [
  ...(traces.length === 0 ? (["traces"] as const) : []),
  ...(record === null ? (["record"] as const) : []),
  ...(driver === null ? (["driver"] as const) : []),
  ...(Object.keys(mutants).length === 0 ? (["mutants"] as const) : []),
];

/** Returns an error if the config file says how to read a system's logs, but gives `run` nothing to compare. */
const unreadLogProblems = ({
  name,
  file,
  traces,
  record,
  driver,
  declarations,
}: Project): readonly Problem[] => {
  // Every other key for logs needs `patterns` or `fromLog`, both of which declare a converter.
  const readsLogs = (declarations.conversion ?? declarations.start) !== undefined;
  if (!readsLogs || traces.length > 0 || record !== null || driver !== null) return [];
  return [
    {
      code: "INC067",
      ...(file !== null && { file: path.relative(process.cwd(), file) }),
      message: `the config file says how to read the logs of ${name}, but sets no traces, record or driver, so no code was checked`,
      repair: 'Add the logs to the config file, as in "traces": ["logs/*.log"].',
    },
  ];
};
