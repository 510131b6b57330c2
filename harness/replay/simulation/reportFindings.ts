import { pluralize } from "../../common/text.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { isStopRequested } from "../../tlc/signalWatchdog.ts";
import type { ReplayDriver } from "../driver.ts";
import { describeFailure } from "../pathText.ts";
import type { ReplayFailure } from "../replayReport.ts";
import { reproduceInNewProcess } from "../reproduce.ts";
import { SHRINK_SECONDS } from "../shrinker.ts";
import { behaviourPath } from "./behaviourGraph.ts";
import type { Findings, SimulationFinding } from "./findings.ts";
import type { BehaviourGenerator } from "./generator.ts";
import { executionToPath, type SavedPath } from "./pathFile.ts";
import type { Execution } from "./runBehaviour.ts";
import { shrinkFailure } from "./shrink.ts";

export interface SimulationFailure extends ReplayFailure {
  /** What similar failures have in common. */
  readonly kind: string;
  /** The number of the behaviour that failed. */
  readonly behaviour: number;
  /** The file in which the shortest path was saved. */
  readonly file?: string;
}

/** The shrunk findings of a simulation. They are part of the blob format. */
export interface ReportedFindings {
  readonly failures: readonly SimulationFailure[];
}

export interface FindingsContext extends Pick<TlcSession, "signal" | "progress"> {
  readonly generator: BehaviourGenerator;
  readonly seed: number;
  /** Writes a path to a file, and returns the command that runs it. */
  readonly save: (path: SavedPath) => Promise<{ readonly file: string; readonly command: string }>;
  /** Returns the command that repeats the simulation up to a behaviour. */
  readonly repeatCommand: (behaviour: number) => string;
}

/** Shrinks and saves the findings of a simulation, shortest first. The driver may be unusable afterward. */
export const reportFindings = async <World>(
  findings: Findings,
  driver: ReplayDriver<World>,
  context: FindingsContext,
): Promise<ReportedFindings> => {
  const { generator, signal, progress } = context;
  const deadline = performance.now() + 1000 * SHRINK_SECONDS;
  /** Each finding may use half of the remaining time. */
  const nextShrinkContext = () => {
    const end = (performance.now() + deadline) / 2;
    return { generator, isStopped: () => isStopRequested(signal) || performance.now() > end };
  };
  const lengthOf = ({ execution }: SimulationFinding): number => execution.behaviour.transitions.length;
  const shrunk: ShrunkFinding[] = [];
  for (const [kind, finding] of [...findings.failures].sort(
    ([, left], [, right]) => lengthOf(left) - lengthOf(right),
  )) {
    progress(`behaviour ${finding.number} fails after ${pluralize(lengthOf(finding), "step")}; shrinking it`);
    shrunk.push({
      ...finding,
      kind,
      shortest: await shrinkFailure(finding.execution, driver, nextShrinkContext()),
    });
  }
  const confirmAll = <Copy>(fresh: ReplayDriver<Copy>) =>
    shrunk.map((finding) => confirm(finding, fresh, generator));
  const confirmed = shrunk.length === 0 ? [] : (driver.withCopy?.(confirmAll) ?? confirmAll(driver));
  const failures = await Promise.all(
    shrunk.map((finding, index) => toFailure(finding, confirmed[index], context)),
  );
  return { failures };
};

interface ShrunkFinding extends SimulationFinding {
  readonly kind: string;
  readonly shortest: Execution;
}

/** Returns the shortest execution that does not pass in a new process, as the saved path will run in one. */
const confirm = <World>(
  { shortest, execution }: ShrunkFinding,
  driver: ReplayDriver<World>,
  { model }: BehaviourGenerator,
): Execution | undefined =>
  [...new Set([shortest, execution])].find(({ behaviour, disabledStep, passesAlone }) => {
    if (passesAlone === true) return false;
    const { graph, path } = behaviourPath(behaviour, disabledStep, model);
    return reproduceInNewProcess({ graph, driver }, path)?.length !== 0;
  });

const toFailure = async (
  { execution, kind, number, count }: ShrunkFinding,
  confirmed: Execution | undefined,
  { generator, seed, save, repeatCommand }: FindingsContext,
): Promise<SimulationFailure> => {
  const toFailedPath = ({ behaviour, disabledStep, reasons }: Execution) => ({
    ...behaviourPath(behaviour, disabledStep, generator.model),
    reasons,
  });
  const description = describeFailure(toFailedPath(execution), confirmed ? toFailedPath(confirmed) : null);
  const failure = { ...description, count, seed, kind, behaviour: number };
  return confirmed === undefined
    ? { ...failure, passesAlone: true, command: repeatCommand(number) }
    : { ...failure, ...(await save(executionToPath(confirmed))) };
};
