import path from "node:path";
import { glob } from "tinyglobby";
import { runDirectoryOf } from "../../../../traces/files/clusterRun.ts";
import { success, type Problem } from "../../../../traces/problem.ts";
import { decideRuns } from "../../../check/decide/decide.ts";
import { withInputWarnings } from "../../../check/decide/validationResult.ts";
import { readFileStart } from "../../../common/files.ts";
import type { ReplayDriver } from "../../../replay/driver.ts";
import { createDriveRequest } from "../../../replay/driveRequest.ts";
import { driveAndStop } from "../../../replay/driverFile/loadDriver.ts";
import { walkStepsFromEnvironment } from "../../../replay/random/walkSteps.ts";
import { firstDifference, type DifferenceSearch } from "../../../replay/firstDifference.ts";
import { runInSlices, runToCompletion } from "../../../replay/pausableTask.ts";
import type { MutantReport, SelfTestReport } from "../../../report/report.ts";
import { pluralize } from "../../../common/text.ts";
import type { Project } from "../../config/project.ts";
import { isInterrupted } from "../../session/command.ts";
import { openSpecForTraces } from "../../session/openSpec.ts";
import type { Session } from "../../session/session.ts";
import { inSubdirectory, isAborted, runExclusively, type RunSettings } from "./projectSession.ts";
import { groupIntoRuns, mergesLogs } from "../../session/groupRuns.ts";
import { defaultRecordRequest, recordRuns } from "./recordRuns.ts";
import { openSpecDriver } from "../../session/testDriver.ts";
import type { ModelGraph } from "./replayModels.ts";
import { simulateMutant, type SimulatedModel } from "./simulateModel.ts";
import { withCachedVerdicts } from "./validateProject.ts";
import type { ConvertibleSpec } from "../../../check/convert/converters.ts";
import { RunStore } from "../../../check/runStore.ts";

interface MutantResults extends Pick<SelfTestReport, "mutants" | "untried"> {
  readonly problems: readonly Problem[];
}

export const NO_MUTANTS: MutantResults = { mutants: null, untried: 0, problems: [] };

/** The maximum number of mutants tested without `--all`. The seed determines which ones. */
const SAMPLE_SIZE = 15;

interface MutantInput extends RunSettings {
  readonly graphs: readonly ModelGraph[];
  /** The simulations that the unchanged implementation has passed. */
  readonly simulations: readonly SimulatedModel[];
  /** The spec that validated the system's traces, or null if another shard validates them. */
  readonly opened: ConvertibleSpec | null;
  readonly session: Session;
}

/** The results so far, which each technique adds to. */
interface MutantProgress extends MutantInput {
  /** The mutants that this technique should try to kill. */
  readonly survivors: () => readonly string[];
  readonly killed: Map<string, Pick<MutantReport, "caughtBy" | "where">>;
  /**
   * The errors of mutants that crashed before their first step. Such a crash is not a kill, because the
   * implementation may simply not recognize the mutant's name.
   */
  readonly startupErrors: Map<string, readonly Problem[]>;
  /** The errors in recording each mutant. They do not matter if a later replay or simulation kills it. */
  readonly recordingErrors: Map<string, readonly Problem[]>;
  readonly problems: Problem[];
}

/** The techniques that can kill a mutant, fastest first. */
const TECHNIQUES: readonly ((project: Project, progress: MutantProgress) => Promise<void>)[] = [
  (project, progress) => {
    const maxSteps = firstReplaySteps(project, progress);
    return killByReplay(project, { ...progress, graphs: progress.graphs.slice(0, 1) }, { maxSteps });
  },
  (project, progress) => killByTraces(project, progress),
  (project, progress) => {
    const graphs = progress.graphs.slice(firstReplaySteps(project, progress) === Infinity ? 1 : 0);
    return killByReplay(project, { ...progress, graphs });
  },
  async (project, progress) => {
    // The replay of the unchanged implementation reports an invalid value.
    const steps = walkStepsFromEnvironment(process.env);
    if (steps.ok)
      await killByReplay(project, progress, { negativeTests: true, walks: { steps: steps.value } });
  },
  (project, progress) => killBySimulation(project, progress),
];

/** A replay of this many steps usually takes less time than recording and validating traces. */
const CHEAP_REPLAY_STEPS = 500;

/**
 * Returns how many steps of the first graph a mutant gets before its traces are tried. A mutant that survives a quarter
 * of the edges usually survives them all. The cover has far more steps, but its common prefixes run only once.
 */
const firstReplaySteps = ({ record }: Project, { graphs }: MutantInput): number => {
  const { cover, graph } = graphs[0]?.builtGraph ?? {};
  const [steps, edges] = [cover?.steps ?? 0, graph?.edges ?? 0];
  return record === null || steps <= 2 * CHEAP_REPLAY_STEPS
    ? Infinity
    : Math.max(CHEAP_REPLAY_STEPS, edges / 4);
};

/**
 * Tries to kill each of a system's mutants. A technique takes longest when it finds nothing, so each mutant is
 * first given to the technique that killed it in the previous run.
 */
export const testMutants = async (project: Project, input: MutantInput): Promise<MutantResults> => {
  const declared = Object.entries(project.mutants);
  if (declared.length === 0) return NO_MUTANTS;
  const { all, seed, session } = input;
  const stride = all ? 1 : Math.ceil(declared.length / SAMPLE_SIZE);
  const sample = declared.filter((_, index) => (index + seed) % stride === 0);
  const killed: MutantProgress["killed"] = new Map();
  const survivors = (): readonly string[] => sample.flatMap(([name]) => (killed.has(name) ? [] : [name]));
  const progress: MutantProgress = {
    ...input,
    survivors,
    killed,
    startupErrors: new Map(),
    recordingErrors: new Map(),
    problems: [],
  };
  const hint = session.cache?.hint<[string, number][]>(path.resolve(project.file ?? ""), project.name);
  const [previousKillers, killers] = [new Map(hint?.previous), new Map(hint?.previous)];
  for (const isHinted of [true, false])
    for (const [index, technique] of TECHNIQUES.entries()) {
      const targets = survivors().filter((name) => (previousKillers.get(name) === index) === isHinted);
      if (targets.length === 0 || isAborted(session)) continue;
      await technique(project, { ...progress, survivors: () => targets.filter((name) => !killed.has(name)) });
      for (const name of targets) if (killed.has(name)) killers.set(name, index);
    }
  // After Ctrl-C, a terminated implementation cannot be distinguished from one that its mutant crashed.
  if (await isInterrupted(session.signal)) return { ...NO_MUTANTS, untried: declared.length };
  hint?.save([...killers]);
  const notStarted = [...progress.startupErrors].filter(([name]) => !killed.has(name));
  const mutants = sample
    .filter(([name]) => killed.has(name) || !progress.startupErrors.has(name))
    .map(([name, description]) => ({ name, description, caughtBy: null, where: null, ...killed.get(name) }));
  return {
    mutants: mutants.length === 0 ? null : mutants,
    untried: declared.length - sample.length,
    problems: [
      ...progress.problems,
      ...[...progress.recordingErrors].flatMap(([name, problems]) =>
        ["replay", "simulation"].includes(killed.get(name)?.caughtBy ?? "") ? [] : problems,
      ),
      ...notStarted.flatMap(([name, problems]) => attributeTo(name, problems)),
    ],
  };
};

const attributeTo = (mutant: string, problems: readonly Problem[]): readonly Problem[] =>
  problems.map((problem) => ({ ...problem, message: `with mutant ${mutant}: ${problem.message}` }));

/** The codes for an implementation that threw, exited or did not respond. */
const CRASH_CODES: ReadonlySet<string> = new Set(["DRV003", "DRV006", "DRV007", "DRV008"]);

const killByReplay = async (
  project: Project,
  { graphs, session, survivors, killed, startupErrors, problems }: MutantProgress,
  search: DifferenceSearch = {},
): Promise<void> => {
  const { driver } = project;
  if (driver === null) return;
  for (const { name, spec, builtGraph, isFallback } of graphs) {
    const { graph } = builtGraph;
    const drive = async <R>(
      mutant: string,
      callback: <World>(driver: ReplayDriver<World>, isSliced: boolean) => R | Promise<R>,
    ) =>
      // Opening a driver may switch its mutant on in a module that another system shares.
      runExclusively(async () => {
        const loaded = await openSpecDriver({ ...project, driver }, spec, session, mutant);
        if (!loaded.ok) return loaded;
        const isSliced = session.sharesThread === true && loaded.value.isImmutable === true;
        return driveAndStop(loaded.value, () =>
          loaded.value.use(createDriveRequest(graph), (active) => callback(active, isSliced)),
        );
      });
    const reachesInitialState = async (mutant: string): Promise<boolean> => {
      let hasState = false;
      await drive(mutant, (activeDriver) => {
        activeDriver.project(activeDriver.initial(graph.stateOf(graph.initial[0] ?? 0)));
        hasState = true;
      });
      return hasState;
    };
    const mutants = survivors();
    session.progress(`replaying ${name} against ${pluralize(mutants.length, "mutant")}`);
    for (const mutant of mutants) {
      if (await isInterrupted(session.signal)) return;
      const result = await drive(mutant, (activeDriver, isSliced) => {
        const task = firstDifference(builtGraph, activeDriver, search);
        return isSliced ? runInSlices(task, session.signal) : runToCompletion(task);
      });
      if (!result.ok) {
        const isCrash = result.problems.every(({ code }) => CRASH_CODES.has(code));
        if (isCrash && (await reachesInitialState(mutant)))
          killed.set(mutant, { caughtBy: "replay", where: `${name}: crashes after starting` });
        // Nobody has asked for a fallback, so it causes no error.
        else if (isFallback) continue;
        else if (!isCrash) return void problems.push(...attributeTo(mutant, result.problems));
        else startupErrors.set(mutant, result.problems);
        continue;
      }
      if (result.value === null) continue;
      const location = `${name}: ${result.value.step ?? "the initial state"}`;
      killed.set(mutant, {
        caughtBy: search.negativeTests === true && !result.value.isInWalk ? "forbidden step" : "replay",
        where: location,
      });
    }
  }
};

const killBySimulation = async (project: Project, progress: MutantProgress): Promise<void> => {
  const { simulations, session, survivors, killed, startupErrors, problems } = progress;
  const { driver } = project;
  for (const simulation of simulations)
    for (const mutant of survivors()) {
      if (driver === null || (await isInterrupted(session.signal))) return;
      const { name } = simulation.report;
      session.progress(`simulating ${name} against mutant ${mutant}`);
      const mutantSession = inSubdirectory(session, path.join("simulation", name, mutant));
      const { result, hasStarted } = await runExclusively(() =>
        simulateMutant({ ...project, driver }, mutant, simulation, mutantSession),
      );
      const kill = (where: string) =>
        killed.set(mutant, { caughtBy: "simulation", where: `${name}: ${where}` });
      if (result.ok) {
        if (result.value !== undefined) kill(`behaviour ${result.value}`);
      } else if (!result.problems.every(({ code }) => CRASH_CODES.has(code)))
        return void problems.push(...attributeTo(mutant, result.problems));
      else if (hasStarted) kill("crashes after starting");
      else startupErrors.set(mutant, result.problems);
    }
};

const killByTraces = async (project: Project, progress: MutantProgress): Promise<void> => {
  const { seed, session, survivors, killed, startupErrors, recordingErrors } = progress;
  if (project.record === null) return;
  const loaded =
    progress.opened === null ? await openSpecForTraces(project, session) : success(progress.opened);
  if (!loaded.ok) return;
  const { spec } = loaded.value;
  const mutants = survivors();
  session.progress(`recording traces of ${pluralize(mutants.length, "mutant")}`);
  const mutantByRun = new Map<string, string>();
  const files: string[] = [];
  const record = (mutant: string | undefined, directory: string) =>
    recordRuns(project, { ...defaultRecordRequest(session), seed, mutant, folder: directory }, spec);
  // A crash counts as a kill only if the recorder succeeds without any mutant.
  let baseline: ReturnType<typeof record> | undefined;
  for (const mutant of mutants) {
    if (await isInterrupted(session.signal)) return;
    const directory = path.join(session.runDir, "mutants", mutant);
    const recording = await record(mutant, directory);
    const crash = recording.problems.find(({ code }) => code === "CFG070");
    if (
      crash !== undefined &&
      (await (baseline ??= record(undefined, path.join(session.runDir, "baseline")))).problems.length === 0
    ) {
      if (await containsEvents(directory)) killed.set(mutant, { caughtBy: "trace", where: crash.message });
      else startupErrors.set(mutant, [crash]);
      continue;
    }
    for (const file of recording.files)
      mutantByRun.set(mergesLogs(spec.declarations) ? runDirectoryOf(file) : file, mutant);
    files.push(...recording.files);
    // A mutant may prevent the implementation from writing any trace. That is neither an error nor a kill.
    recordingErrors.set(
      mutant,
      recording.problems.filter(({ code }) => code !== "CFG071"),
    );
  }
  if (mutantByRun.size === 0) return;
  const { runs, warnings } = await groupIntoRuns(files, spec.declarations);
  const result = await progress.schedule.validating(session, (queued) =>
    new RunStore(runs).validate(loaded.value, withCachedVerdicts(queued, spec)),
  );
  for (const { file, outcome } of decideRuns(withInputWarnings(result, warnings)).traces) {
    const { verdict, divergence } = outcome.report;
    const mutant = mutantByRun.get(file);
    if (mutant !== undefined && verdict === "diverges" && !killed.has(mutant))
      killed.set(mutant, { caughtBy: "trace", where: `${file}:${divergence?.line ?? 1}` });
  }
};

/** An upper bound on the size of a trace header. */
const MAX_HEADER_BYTES = 1 << 20;

/** Returns whether a recorder wrote anything other than trace headers. */
const containsEvents = async (directory: string): Promise<boolean> => {
  for (const file of await glob("**/*", { cwd: directory, absolute: true })) {
    const lines = (await readFileStart(file, MAX_HEADER_BYTES)).split("\n");
    if (lines.some((line) => line.trim() !== "" && !line.includes('"tla-trace"'))) return true;
  }
  return false;
};
