import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { Stop } from "../../evaluator/answer.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { joinNames } from "../../common/text.ts";
import { throttleProgress } from "../../common/throttleProgress.ts";
import type { Segment } from "../convert/composition.ts";
import { FurthestPoint } from "./furthestPoint.ts";
import { RunEvents } from "./runEvents.ts";
import { searchFields } from "./searchInput.ts";
import type { AnomalyRequest, SearchProgress, SearchedRun, SearchOutput } from "./searchOutput.ts";
import type { SlowChoice } from "./slowChoice.ts";
import { NEVER_STALLS, StallTimer, type StallPolicy } from "./stallTimer.ts";
import { withTraceEvaluator, type TraceSession } from "./traceEvaluator.ts";

export interface SearchOptions extends Pick<TraceSession, "isLong" | "search"> {
  /** If set, the results include the branches of the spec that the steps take. */
  readonly coverage?: CoveragePlan | undefined;
  /**
   * Whether every interleaving that a run's logs allow must match. By default, one matching interleaving is
   * enough.
   */
  readonly everyOrder?: boolean | undefined;
  /** Whether to try a second interleaving of a few accepted runs, to report if their passes depend on the order. */
  readonly triesOtherOrder?: boolean | undefined;
  /** Whether the results include the states of their witnesses. */
  readonly wantsWitness?: boolean | undefined;
}

export interface SearchSession extends TraceSession, SearchOptions {
  /** If set, there is one request for each segment. */
  readonly anomalies?: readonly AnomalyRequest[];
}

/** The result of one request that searched a list of segments in order. */
interface SearchRun {
  readonly runs: readonly SearchedRun[];
  /** The outputs for a prefix of `runs`. */
  readonly outputs: readonly SearchOutput[];
  /** Why the request has no answer. A search that notices its limit has an output for it instead. */
  readonly stop: Stop | undefined;
  /** The progress on the next segment, if its search had started. */
  readonly progress: SearchProgress | undefined;
  /** The choice that took most of the time of the last segment whose search had started. */
  readonly slowChoice: SlowChoice | undefined;
  /** The furthest point of that segment. */
  readonly point: FurthestPoint;
  /** The line of the spec that was being evaluated at the time limit. */
  readonly timeoutLocation: string | undefined;
  /** The definition that has exhausted the memory. */
  readonly memoryLocation: string | undefined;
  /** Whether the search was stopped because it had stalled. */
  readonly isStalled: boolean;
  readonly assumptionError: EvaluationError | undefined;
  readonly tlcRuns: number;
}

/** Asks the evaluator to search the segments. */
export const runSearch = (
  segments: readonly Segment[],
  spec: DeclaredSpec,
  session: SearchSession,
  stallPolicy: StallPolicy = NEVER_STALLS,
): Promise<SearchRun> => {
  const { search: mode = "default", everyOrder = false } = session;
  const { firstPassBudget } = thresholds;
  const runs = segments.map((segment, index) => {
    const isEveryOrder = everyOrder && segment.order !== undefined && !isTotalOrder(segment.order);
    // The final states of a segment include those after its last operation, even if that operation is
    // indeterminate.
    const events = new RunEvents(segment, !isEveryOrder && segment.hasNextSegment !== true);
    return {
      segment,
      events,
      isEveryOrder,
      mode: isEveryOrder ? "exhaustive" : mode,
      anomaly: session.anomalies?.[index],
    };
  });
  return withTraceEvaluator(segments, spec, session, async ({ evaluator, tables, batchFields }) => {
    const { coverage } = session;
    const wantsStates = session.wantsWitness === true;
    const fields = {
      ...batchFields,
      ...searchFields({ runs, tables, firstPassBudget, coverage, wantsStates }, spec),
    };
    const timer = new StallTimer(stallPolicy, () => evaluator.cancel());
    const reader = new OutputReader(runs, session.progress, timer);
    const answer = await evaluator
      .request("search", fields, {
        onPart: (part) => reader.addOutput(part as SearchOutput),
        onProgress: (progress) => reader.addProgress(progress as SearchProgress),
      })
      .finally(() => timer.stop());
    const isStalled = timer.isStalled && session.signal?.aborted !== true;
    // A stalled search is repeated later, so it has not run out of time.
    const outputs = reader.outputs.filter(({ end }) => !isStalled || end !== "OutOfTime");
    return {
      runs,
      outputs,
      stop: answer.ok ? undefined : answer.stop,
      progress: reader.latest?.run === outputs.length ? reader.latest : undefined,
      slowChoice: reader.latest?.slowChoice,
      point: reader.point,
      timeoutLocation: evaluator.timeoutLocation,
      memoryLocation: evaluator.memoryLocation,
      isStalled,
      assumptionError: evaluator.assumptionError,
      tlcRuns: evaluator.runs,
    };
  });
};

/** After this time without an advance, the progress line calls a search stuck. */
const STUCK_MS = 3000;
const MAX_LINES = 3;

/** Collects the outputs of a search, and passes its progress to the user and to the stall timer. */
class OutputReader {
  readonly outputs: SearchOutput[] = [];
  latest: SearchProgress | undefined;
  point = new FurthestPoint();

  #lastAdvanceTime = 0;
  readonly #runs: readonly SearchedRun[];
  readonly #report: (text: () => string) => void;
  readonly #timer: StallTimer;

  constructor(runs: readonly SearchedRun[], report: SearchSession["progress"], timer: StallTimer) {
    this.#runs = runs;
    this.#report = throttleProgress(report);
    this.#timer = timer;
  }

  addOutput(output: SearchOutput): void {
    this.outputs.push(output);
    this.#timer.stop();
  }

  addProgress(progress: SearchProgress): void {
    const isNewRun = progress.run !== this.latest?.run;
    if (isNewRun) this.point = new FurthestPoint();
    if (isNewRun || progress.advances !== this.latest?.advances) this.#lastAdvanceTime = performance.now();
    this.point.update(progress);
    this.latest = progress;
    this.#timer.update(progress);
    const run = this.#runs[progress.run];
    if (run === undefined) return;
    this.#report(
      () =>
        `searching ${run.segment.file}: ${progress.matched} of ${run.events.length} events matched so far${this.#describePlace(run)}`,
    );
  }

  #describePlace({ segment, events }: SearchedRun): string {
    const lines = this.point.next
      .map((index) => events.firstStep(index))
      .map(({ file = segment.file, line }) => `${file}:${line}`);
    const isStuck = performance.now() - this.#lastAdvanceTime > STUCK_MS;
    return lines.length === 0 ? "" : `; ${isStuck ? "stuck at" : "next is"} ${joinNames(lines, MAX_LINES)}`;
  }
}
