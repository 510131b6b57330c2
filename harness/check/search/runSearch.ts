import { writeFile } from "node:fs/promises";
import path from "node:path";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { outcomeOf, runGenerated } from "../../spec/runModule.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { SEARCH_INPUT } from "../../tlc/outputCache.ts";
import type { TlcOutcome } from "../../tlc/outcome.ts";
import type { SearchReport } from "../checkReport.ts";
import type { Segment } from "../input/composition.ts";
import { prepareBatch } from "../module/batch.ts";
import type { CoveragePlan } from "../module/analysis/coveragePlan.ts";
import type { TypeClashes } from "../module/analysis/typeClashes.ts";
import { toRunEvents } from "./runEvents.ts";
import { serializeSearchInput } from "./searchInput.ts";
import { writeSearchModule } from "./searchModule.ts";
import type { AnomalyRequest, SearchProgress, SearchedRun, SearchOutput } from "./searchOutput.ts";

export interface SearchOptions {
  /** The search mode. `exhaustive` disables all reductions. */
  readonly search?: SearchReport["mode"] | undefined;
  /**
   * Whether every interleaving that a run's logs allow must match. By default, one matching interleaving is
   * enough.
   */
  readonly everyOrder?: boolean | undefined;
  /** If set, the search records the branches of the spec that the matched steps take. */
  readonly coverage?: CoveragePlan | undefined;
  /** Whether the results include the states of their witnesses. */
  readonly wantsWitness?: boolean | undefined;
  /**
   * The number of moves that the first search pass may waste before the later passes start. Tests set it to 1
   * to reach those passes on small runs.
   */
  readonly firstPassBudget?: number | undefined;
  /** Whether the search is known to be long enough for the JVM's optimizing compiler to pay off. */
  readonly isLong?: boolean | undefined;
}

export interface SearchSession extends TlcSession, SearchOptions {
  readonly clashes: TypeClashes;
  /** If set, there is one request for each segment. */
  readonly anomalies?: readonly AnomalyRequest[];
}

/** The result of one TLC run that searched a list of segments in order. */
interface SearchRun {
  readonly runs: readonly SearchedRun[];
  /** The outputs for a prefix of `runs`. */
  readonly outputs: readonly SearchOutput[];
  readonly outcome: TlcOutcome;
  /** The progress on the next segment when TLC exited, if its search had started. */
  readonly progress: SearchProgress | undefined;
  /** Whether TLC was stopped because it made no progress for `stallTimeoutMs`. */
  readonly isStalled: boolean;
}

/**
 * The search stops by itself at the time limit. TLC is killed this much later, because a single evaluation
 * may never terminate.
 */
const GRACE_SECONDS = 3;

const PROGRESS_MILLISECONDS = 10_000;

/** Generates the search module and its input for the segments, and runs the search in one TLC run. */
export const runSearch = async (
  segments: readonly Segment[],
  spec: LoadedSpec,
  session: SearchSession,
  stallTimeoutMs: number,
): Promise<SearchRun> => {
  const {
    runDir,
    clashes,
    timeoutSeconds,
    search: mode = "default",
    everyOrder = false,
    firstPassBudget = 2000,
  } = session;
  const runs = segments.map((segment, index) => {
    const isEveryOrder = everyOrder && segment.order !== undefined && !isTotalOrder(segment.order);
    // The final states of a segment include those after its last operation, even if that operation is
    // indeterminate.
    const events = toRunEvents(segment, !isEveryOrder && segment.hasNextSegment !== true);
    return {
      segment,
      events,
      isEveryOrder,
      mode: isEveryOrder ? "exhaustive" : mode,
      anomaly: session.anomalies?.[index],
    };
  });
  const batch = prepareBatch(segments, spec, clashes);
  const { values, branchVariables, ...files } = await writeSearchModule(batch, spec, session);
  const request = { runs, tables: batch.tables, values, branchVariables, timeoutSeconds, firstPassBudget };
  const input = serializeSearchInput({ ...request, wantsStates: session.wantsWitness === true }, spec);
  await writeFile(path.join(runDir, SEARCH_INPUT), input);

  const reader = createOutputReader(runs, session, stallTimeoutMs);
  const { outputs, initialStarts, onUserLine, stalled, latest, close } = reader;
  const signal = AbortSignal.any([stalled, ...(session.signal ? [session.signal] : [])]);
  const limits = { signal, timeoutSeconds: timeoutSeconds && timeoutSeconds + GRACE_SECONDS };
  const job = { ...files, onUserLine, isLongRun: session.isLong };
  const run = await runGenerated(job, spec, { ...session, ...limits }).finally(close);
  // Runs with the same logged start share one evaluation of the initial states.
  const { initialValues } = batch.tables;
  const initial = new Set(initialStarts.map((number) => initialValues[number - 1]));
  return {
    ...{ runs, outcome: outcomeOf(run, spec) },
    outputs: outputs.map((output) =>
      Object.assign(output, { isStartInitial: initial.has(initialValues[output.run]) }),
    ),
    progress: latest().run === outputs.length ? latest() : undefined,
    isStalled: stalled.aborted && session.signal?.aborted !== true,
  };
};

/**
 * Collects the output of the search. `stalled` is aborted if a run makes no progress for `stallTimeoutMs`.
 */
const createOutputReader = (
  runs: readonly SearchedRun[],
  { progress }: SearchSession,
  stallTimeoutMs: number,
) => {
  const outputs: SearchOutput[] = [];
  /** The numbers of the runs whose logged start is an initial state, as printed by Conf_Init. */
  const initialStarts: number[] = [];
  const stall = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  let latest: SearchProgress = { run: -1, matched: 0, moves: 0 };
  let lastReportTime = performance.now();
  const close = (): void => clearTimeout(timer);
  const onUserLine = (line: string): void => {
    const message = JSON.parse(JSON.parse(line) as string) as SearchOutput | SearchProgress | number;
    if (typeof message === "number") return void initialStarts.push(message);
    if ("end" in message) {
      outputs.push(message);
      close();
      return;
    }
    if (stallTimeoutMs < Infinity && (message.run !== latest.run || message.matched > latest.matched)) {
      close();
      timer = setTimeout(() => stall.abort(), stallTimeoutMs);
    }
    latest = message;
    const run = runs[message.run];
    if (run === undefined || performance.now() - lastReportTime < PROGRESS_MILLISECONDS) return;
    lastReportTime = performance.now();
    progress(
      `searching ${run.segment.file}: ${message.matched} of ${run.events.length} events matched so far`,
    );
  };
  return { outputs, initialStarts, onUserLine, stalled: stall.signal, latest: () => latest, close };
};
