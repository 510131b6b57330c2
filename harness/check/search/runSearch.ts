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
import { describeMultipliers } from "./multipliers.ts";
import { formatMultipliers } from "./multiplierText.ts";
import { RunEvents } from "./runEvents.ts";
import { searchFields } from "./searchInput.ts";
import type { AnomalyRequest, SearchProgress, SearchedRun, SearchOutput } from "./searchOutput.ts";
import { slowChoiceAdvice, type SlowChoice } from "./slowChoice.ts";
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
  /** Set if a property took nearly all of the time there. */
  readonly timeoutAdvice: string | undefined;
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
    const timer = new StallTimer(stallPolicy, () => {
      reader.advise();
      evaluator.cancel();
    });
    const reader = new OutputReader(runs, spec, session, timer);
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
      timeoutAdvice: evaluator.timeoutAdvice,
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
/** After this time, the progress says why the search of a run is slow. */
const SLOW_MS = 4000;

/** A stalled search is repeated, but its advice is not. */
const advisedSegments = new WeakSet<Segment>();

/** Collects the outputs of a search, and passes its progress to the user and to the stall timer. */
class OutputReader {
  readonly outputs: SearchOutput[] = [];
  latest: SearchProgress | undefined;
  point = new FurthestPoint();

  #startTime = 0;
  #lastAdvanceTime = 0;
  /** The counts that have already been examined for advice. */
  #examinedCounts: FurthestPoint["counts"];
  readonly #runs: readonly SearchedRun[];
  readonly #spec: DeclaredSpec;
  readonly #session: SearchSession;
  readonly #report: (text: () => string) => void;
  readonly #timer: StallTimer;

  constructor(runs: readonly SearchedRun[], spec: DeclaredSpec, session: SearchSession, timer: StallTimer) {
    this.#runs = runs;
    this.#spec = spec;
    this.#session = session;
    this.#report = throttleProgress(session.progress);
    this.#timer = timer;
  }

  addOutput(output: SearchOutput): void {
    this.outputs.push(output);
    this.#timer.stop();
  }

  addProgress(progress: SearchProgress): void {
    const isNewRun = progress.run !== this.latest?.run;
    if (isNewRun) [this.point, this.#startTime] = [new FurthestPoint(), performance.now()];
    if (isNewRun || progress.advances !== this.latest?.advances) this.#lastAdvanceTime = performance.now();
    this.point.update(progress);
    this.latest = progress;
    this.#timer.update(progress);
    const run = this.#runs[progress.run];
    if (run === undefined) return;
    this.#report(() => `searching ${run.segment.file}: ${this.#describePlace(run)}`);
    // The advice names variables if it has a sample of the states, so it waits a little for one.
    const delayMs = this.point.sample === undefined ? 1.5 * SLOW_MS : SLOW_MS;
    if (performance.now() - this.#startTime > delayMs) this.advise();
  }

  /** Says why the current search is slow, as soon as that is known, and once for each run. */
  advise(): void {
    const { latest, point } = this;
    const run = latest && this.#runs[latest.run];
    if (run === undefined || advisedSegments.has(run.segment)) return;
    const { file } = run.segment;
    const choice = latest?.slowChoice && slowChoiceAdvice(latest.slowChoice, this.#spec, this.#session);
    const causes =
      point.counts === this.#examinedCounts ? undefined : describeMultipliers(point, run, this.#spec);
    this.#examinedCounts = point.counts;
    const multipliers = causes?.multipliers.length ? formatMultipliers(causes, file) : [];
    if (choice === undefined && multipliers.length === 0) return;
    advisedSegments.add(run.segment);
    const heading = `the search of ${file} is slow: ${this.#describePlace(run)}`;
    for (const line of [heading, ...(choice === undefined ? [] : [`  ${choice}`]), ...multipliers])
      this.#session.progress(line);
  }

  #describePlace({ segment, events }: SearchedRun): string {
    const lines = this.point.next
      .map((index) => events.firstStep(index))
      .map(({ file = segment.file, line }) => `${file}:${line}`);
    const isStuck = this.#timer.isStalled || performance.now() - this.#lastAdvanceTime > STUCK_MS;
    const place =
      lines.length === 0 ? "" : `; ${isStuck ? "stuck at" : "next is"} ${joinNames(lines, MAX_LINES)}`;
    return `${this.latest?.matched ?? 0} of ${events.length} events matched so far${place}`;
  }
}
