import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { loadSpec, type LoadedSpec, type SpecSnapshot } from "../load/loadSpec.ts";
import { CFG_COPY, type SpecFiles } from "../load/loadModel.ts";
import { createModuleDirectory, writeModules } from "../load/modules.ts";
import { textForTlc, withoutSections, type Cfg } from "../load/cfg.ts";
import { runDistributed, type DistributedRun } from "../../tlc/distributed/runDistributed.ts";
import { parseStatistics, type TlcStatistics } from "../../tlc/statistics.ts";
import { CODE } from "../../tlc/messages.ts";
import {
  classifyRun,
  type TlcOutcome,
  parseCounterexample,
  type CounterexampleState,
} from "../../tlc/outcome.ts";
import { type TlcRun, runTlc } from "../../tlc/run.ts";
import { sanyWarnings } from "../../tlc/sanyText.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { conjunction, stateTuple, writeModule } from "../generate/writeModule.ts";
import { createModelValueNames, valueText, type ModelValueNames } from "../generate/moduleText.ts";
import { parseTlaValue } from "../values/valueParser.ts";
import { writeGenerated } from "../../common/generatedFile.ts";

export interface SearchSession extends TlcSession {
  /** Whether a state without successors is a violation. */
  readonly checkDeadlock: boolean;
}

/** The result of model checking one cfg with TLC. */
export interface ExplorationResult {
  readonly outcome: TlcOutcome;
  readonly statistics: TlcStatistics;
  /** Whether TLC was stopped early, possibly while it was printing the counterexample. */
  readonly wasStopped: boolean;
  /** TLC's warnings about the model. */
  readonly tlcWarnings: readonly string[];
  /** SANY's warnings about PlusCal translations that are out of date. */
  readonly staleTranslationWarnings: readonly string[];
}

export const toExplorationResult = (run: TlcRun): ExplorationResult => ({
  outcome: classifyRun(run),
  statistics: parseStatistics(run),
  wasStopped: run.ended !== "finished",
  staleTranslationWarnings: sanyWarnings(run.sanyText),
  tlcWarnings: run.messages.flatMap(({ severity, text }) => (severity === "warning" ? [text] : [])),
});

/**
 * Model-checks a cfg in TLC's distributed mode, with the server at the given address. Standalone TLC checks
 * the initial states, because the server ignores assumptions. It also rechecks the end of a counterexample,
 * because the server does not report what was violated.
 */
export const exploreDistributed = async (
  source: SpecFiles,
  session: SearchSession,
  address: string,
): Promise<ExplorationResult> => {
  const spec = await loadSpec({ ...source, ...session });
  if (!spec.ok) return inputFailure(spec.problems);
  const unsupported = unsupportedCfgSections(spec.value.cfg);
  if (unsupported.length > 0) return inputFailure(unsupported);
  // This run checks the assumptions and the initial states without taking a step.
  const { init } = spec.value.behaviour;
  const next = `UNCHANGED ${stateTuple(spec.value)}`;
  const initialCheck = toExplorationResult(
    await runBoundedCheck(spec.value, session, { name: "start", init, next }),
  );
  if (initialCheck.outcome.kind !== "finished") return initialCheck;
  const { run, workersLostReason } = await runDistributedSearch(spec.value, session, address);
  // In distributed mode, TLC counts generated states differently and the depth is nondeterministic.
  const result = {
    ...toExplorationResult(run),
    statistics: { ...parseStatistics(run), generated: null, depth: null },
  };
  if (workersLostReason !== undefined)
    return { ...result, outcome: unknownOutcome(workersLostReason), wasStopped: false };
  const counterexampleIndex = run.messages.findIndex(({ code }) => code === CODE.behaviour);
  if (run.ended !== "finished" || counterexampleIndex < 0) return result;
  const { states } = parseCounterexample(run.messages.slice(counterexampleIndex + 1));
  return { ...result, outcome: await explainCounterexample(states, spec.value, session) };
};

const inputFailure = (problems: readonly Problem[]): ExplorationResult => ({
  outcome: { kind: "inputError", problems },
  statistics: parseStatistics({ messages: [], durationMs: 0 }),
  wasStopped: false,
  tlcWarnings: [],
  staleTranslationWarnings: [],
});

/**
 * Reports the cfg sections that TLC's distributed mode accepts but does not check, or does not check in every
 * state. See harness/tlc/distributed/README.md.
 */
export const unsupportedCfgSections = (cfg: Cfg): readonly Problem[] => {
  const reject = (keyword: string, names: readonly string[], repair: string): readonly Problem[] => {
    const message = `TLC's distributed mode does not reliably check ${keyword} ${names.join(", ")}`;
    return names.length === 0 ? [] : [{ code: "CFG051", file: cfg.file, message, repair }];
  };
  const propertyFix =
    "List invariants under INVARIANT, and check properties on a smaller model without --distributed.";
  return [
    ...reject("PROPERTY", cfg.properties, propertyFix),
    ...reject("ACTION_CONSTRAINT", cfg.actionConstraints, "Make it a conjunct of Next, or use CONSTRAINT."),
    ...reject("POSTCONDITION", cfg.postconditions, "Run without --distributed."),
    ...reject("_POSSIBLE", cfg.possible, "Run without --distributed."),
    ...reject("_PERIODIC", cfg.periodic, "Run without --distributed."),
  ];
};

const runDistributedSearch = async (
  spec: LoadedSpec,
  session: SearchSession,
  address: string,
): Promise<DistributedRun> => {
  // The end of a counterexample is checked again, which needs its variables. Older versions of TLC reject both keywords.
  const cfg = withoutSections(spec.cfg, ["ALIAS", "_RL_REWARD"]);
  const job = await prepareSearchJob({ ...spec, cfg }, session);
  return runDistributed({ ...job, isShortRun: false }, { address, progress: session.progress });
};

/**
 * Copies the modules and the cfg of a spec, and returns the options for a TLC job that checks the copy with all workers.
 */
export const prepareSearchJob = async ({ modules, cfg }: SpecSnapshot, session: SearchSession) => {
  const directory = await createModuleDirectory(session.runDir);
  // In distributed mode, the server only looks for the files in its working directory.
  const config = path.join(directory, CFG_COPY);
  // The session decides whether TLC checks for deadlock.
  await writeGenerated(config, textForTlc(withoutSections(cfg, ["CHECK_DEADLOCK"])));
  const root = await writeModules(directory, modules);
  return {
    ...session,
    config,
    module: modules.extension === undefined ? root : path.join(directory, `${modules.extension}.tla`),
    classPath: modules.classPath,
    workers: session.jobs,
  };
};

const unknownOutcome = (message: string): TlcOutcome => ({ kind: "stopped", stopCause: "unknown", message });

const UNEXPLAINED_FAILURE =
  "TLC's distributed workers failed on a step in which standalone TLC finds no error: workers cannot evaluate TLCGet and TLCSet";

/** Repeats the last step of a counterexample in standalone TLC to find out what it violates. */
const explainCounterexample = async (
  states: readonly CounterexampleState[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<TlcOutcome> => {
  const prefix = states.slice(0, Math.max(1, states.length - 1));
  // TLC explores at least two steps from the last of these states, which it printed earlier.
  const names = createModelValueNames();
  const init = (prefix.at(-1)?.values ?? [])
    .map(([name, text]) => `${name} = ${valueText(parseTlaValue(text), names)}`)
    .join(" /\\ ");
  const outcome = classifyRun(
    await runBoundedCheck(spec, session, { name: "end", init, next: spec.behaviour.nextText, names }),
  );
  if (outcome.kind === "finished") return unknownOutcome(UNEXPLAINED_FAILURE);
  if (outcome.kind === "inputError" || outcome.kind === "stopped") return outcome;
  return { ...outcome, states: [...prefix, ...outcome.states.slice(1)] };
};

interface BoundedCheck {
  /** The name of the run's subdirectory. */
  readonly name: string;
  readonly init: string;
  readonly next: string;
  readonly names?: ModelValueNames;
}

const runBoundedCheck = async (
  spec: LoadedSpec,
  session: SearchSession,
  { name, init, next, names = createModelValueNames() }: BoundedCheck,
): Promise<TlcRun> => {
  const { cfg, modules, specFile } = spec;
  const runDir = path.join(session.runDir, name);
  const { checkDeadlock } = session;
  const files = await writeModule(spec, {
    runDir,
    names,
    name: "Conf_Part",
    lines: [
      `Conf_Init == ${init}`,
      `Conf_Next == ${next}`,
      // TLC evaluates the constraint on a new state, with its level in TLC 1.8 and with the previous level before.
      `Conf_FirstLevels == ${conjunction([...cfg.constraints, 'Conf_Less(Conf_Register("level"), 3)'])}`,
    ],
    constraint: "Conf_FirstLevels",
    checks: { invariants: cfg.invariants, checkDeadlock },
  });
  await writeModules(runDir, modules);
  const { classPath } = modules;
  const job = { ...session, ...files, runDir, classPath, workingDirectory: path.dirname(specFile) };
  return runTlc({ ...job, workers: 1, isShortRun: true });
};
