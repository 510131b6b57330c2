import { cpSync } from "node:fs";
import path from "node:path";
import { SCHEDULE_FILE } from "../../traces/files/clusterRun.ts";
import { isObject } from "../../traces/format/jsonValue.ts";
import { errorToString } from "../common/text.ts";
import { describePlace } from "./clientErrors.ts";
import { hadNoEffect, type RunEvidence } from "./evidence.ts";
import { endWithGap, rewriteHistory } from "./history.ts";
import type { ClusterOptions } from "./options.ts";
import { planRuns, type PlannedRun, type PlanRequest } from "./plan.ts";
import { toPrintable } from "./printable.ts";
import { runCluster, type ClusterRun, type RunRequest } from "./runCluster.ts";
import { ClusterError, hasHistory, toSettings, type Settings } from "./settings.ts";

interface Request extends PlanRequest, Pick<RunRequest, "mutant" | "signal"> {
  readonly folder: string;
  readonly spec?: string;
  readonly project?: string | undefined;
  readonly progress: (text: string) => void;
}

type View = "history" | "logs";

interface Recording extends Readonly<Record<"tracePaths" | "inconclusive" | "notes", readonly string[]>> {
  readonly clusterRuns: readonly RunEvidence[];
}

interface SharedRun {
  readonly run: ClusterRun;
  /** The systems that have the run. If one of them asks again, it wants a new run. */
  readonly receivers: Set<string>;
  isHistoryTaken: boolean;
}

const NO_EFFECT = "no fault of any run had an effect: the nodes or links that they aimed at were not in use";

/** Records the runs of a cluster. All systems that validate their histories or their logs get the same runs. */
export class ClusterRecordings {
  readonly #settings: Settings;
  readonly #shared = new Map<string, SharedRun>();
  /** The data of a server can be large, so it is kept for only one failure. */
  #hasFailed = false;

  constructor(options: ClusterOptions) {
    this.#settings = toSettings(options);
  }

  async record(request: Request, view: View): Promise<Recording> {
    const planned = await planRuns(this.#settings, request).catch(rethrow);
    const runs: ClusterRun[] = [];
    const errors: string[] = [];
    for (const next of planned)
      try {
        const announce = (): void =>
          request.progress(`running the cluster: ${next.name} (${runs.length + 1} of ${planned.length})`);
        runs.push(await this.#obtain(next, request, view, announce).catch(rethrow));
      } catch (error) {
        // The earlier runs are still validated.
        if (runs.length === 0) throw error;
        if (!request.signal.aborted)
          errors.push(`the run ${next.name} failed, and no further run was made: ${errorToString(error)}`);
        break;
      }
    const usesLogs = view === "logs" || !hasHistory(this.#settings);
    const faults = runs.flatMap((run) => run.faults);
    if (faults.length > 0 && faults.every(hadNoEffect) && runs.some(({ doubts }) => doubts.length === 0)) {
      errors.push(NO_EFFECT);
      for (const { history } of usesLogs ? [] : runs)
        if (history !== undefined) endWithGap(history, NO_EFFECT);
    }
    const nameOf = ({ directory }: ClusterRun): string => path.relative(".", directory);
    return {
      tracePaths: runs.flatMap(({ logs, history }) => (usesLogs ? logs : (history ?? []))),
      inconclusive: runs
        .flatMap((run) => run.doubts.map((doubt) => `${nameOf(run)}: ${doubt}`))
        .concat(errors),
      notes: runs.map((run) => `${nameOf(run)}: ${run.summary}`),
      clusterRuns: runs.map((run, index) => ({
        directory: nameOf(run),
        isRandom: planned[index]?.isRandom === true,
        faults: run.faults,
        links: run.links,
      })),
    };
  }

  async #obtain(
    { name, schedule, seed }: PlannedRun,
    request: Request,
    view: View,
    announce: () => void,
  ): Promise<ClusterRun> {
    const { folder, spec = "Spec", project, configDir, mutant, signal } = request;
    const directory = path.join(folder, name);
    const key = JSON.stringify([name, seed, mutant, schedule]);
    const receiver = JSON.stringify([project, view]);
    const shared = this.#shared.get(key);
    if (shared !== undefined && !shared.receivers.has(receiver)) {
      shared.receivers.add(receiver);
      return view === "history" ? takeHistory(shared, directory, spec) : shared.run;
    }
    announce();
    const run = await runCluster(this.#settings, {
      schedule,
      seed,
      directory,
      spec,
      configDir,
      mutant,
      signal,
      keepsFailedData: !this.#hasFailed,
    });
    this.#hasFailed ||= run.doubts.length > 0;
    this.#shared.set(key, { run, receivers: new Set([receiver]), isHistoryTaken: view === "history" });
    return run;
  }
}

/** The header of a history names one spec, so each system after the first gets a copy in its own directory. */
const takeHistory = (shared: SharedRun, directory: string, spec: string): ClusterRun => {
  const { run, isHistoryTaken } = shared;
  if (run.history === undefined) return run;
  shared.isHistoryTaken = true;
  const history = isHistoryTaken ? path.resolve(directory, path.basename(run.history)) : run.history;
  if (isHistoryTaken) cpSync(path.join(run.directory, SCHEDULE_FILE), path.join(directory, SCHEDULE_FILE));
  rewriteHistory(run.history, history, spec);
  return { ...run, history };
};

/** Makes an error printable, and adds its place if a function of the user has thrown it. */
const rethrow = (error: unknown): never => {
  const repair = isObject(error) ? error["repair"] : undefined;
  throw new ClusterError(
    toPrintable(errorToString(error) + (error instanceof ClusterError ? "" : describePlace(error))),
    typeof repair === "string"
      ? repair
      : "Correct the config file. docs/reference/clusters.md describes its functions.",
  );
};
