import path from "node:path";
import { isObject } from "../../traces/format/jsonValue.ts";
import { errorToString } from "../text.ts";
import { describePlace } from "./clientErrors.ts";
import { renameSpec } from "./history.ts";
import type { ClusterOptions } from "./options.ts";
import { planRuns, type PlannedRun, type PlanRequest } from "./plan.ts";
import { toPrintable } from "./printable.ts";
import { runCluster, type ClusterRun, type RunRequest } from "./runCluster.ts";
import { ClusterError, hasHistory, toSettings, type Settings } from "./settings.ts";

interface Request extends PlanRequest, Pick<RunRequest, "mutant" | "signal"> {
  readonly folder: string;
  readonly spec?: string;
  readonly progress: (text: string) => void;
}

type View = "history" | "logs";

/** Records the runs of a cluster for up to two systems: one validates their histories, and the other their logs. */
export class ClusterRecordings {
  readonly #settings: Settings;
  /** The runs that only one of the systems has asked for so far. */
  readonly #unshared = new Map<string, { readonly view: View; readonly run: ClusterRun }>();
  /** The data of a server can be large, so it is kept for only one failure. */
  #hasFailed = false;

  constructor(options: ClusterOptions) {
    this.#settings = toSettings(options);
  }

  async record(
    request: Request,
    view: View,
  ): Promise<Readonly<Record<"tracePaths" | "inconclusive" | "notes", readonly string[]>>> {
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
    const nameOf = ({ directory }: ClusterRun): string => path.relative(".", directory);
    return {
      tracePaths: runs.flatMap(({ logs, history }) => (usesLogs ? logs : (history ?? []))),
      inconclusive: runs
        .flatMap((run) => run.doubts.map((doubt) => `${nameOf(run)}: ${doubt}`))
        .concat(errors),
      notes: runs.map((run) => `${nameOf(run)}: ${run.summary}`),
    };
  }

  async #obtain(
    { name, schedule, seed }: PlannedRun,
    request: Request,
    view: View,
    announce: () => void,
  ): Promise<ClusterRun> {
    const { folder, spec = "Spec", configDir, mutant, signal } = request;
    const key = JSON.stringify([name, seed, mutant, schedule]);
    const other = this.#unshared.get(key);
    if (other !== undefined && other.view !== view) {
      this.#unshared.delete(key);
      if (view === "history" && other.run.history !== undefined) renameSpec(other.run.history, spec);
      return other.run;
    }
    announce();
    const run = await runCluster(this.#settings, {
      schedule,
      seed,
      directory: path.join(folder, name),
      spec,
      configDir,
      mutant,
      signal,
      keepsFailedData: !this.#hasFailed,
    });
    this.#hasFailed ||= run.doubts.length > 0;
    this.#unshared.set(key, { view, run });
    return run;
  }
}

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
