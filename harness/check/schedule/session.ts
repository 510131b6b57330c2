import type { ReadOptions } from "../assemble/runReader.ts";
import type { RunFilter } from "../../common/shard.ts";
import type { TraceOutcome, VerdictStore } from "../decide/traceOutcome.ts";
import type { CostMeter } from "../decide/validationResult.ts";
import type { BatchSession } from "./batches.ts";
import type { Prefetcher } from "./prefetch.ts";

export interface ValidationSession
  extends Omit<BatchSession, "coverage">, Pick<ReadOptions, "onRead" | "converted" | "assembled"> {
  /** Whether to report which branches of the spec the traces took. */
  readonly coverage?: boolean;
  /** The cache of verdicts from earlier checks. */
  readonly verdicts?: VerdictStore | undefined;
  /** Trace files that were prefetched while the spec was loading. */
  readonly prefetcher?: Pick<Prefetcher, "take"> | undefined;
  /** Receives each outcome. After it has returned true, the runs whose search has not begun may be left out. */
  readonly endsAt?: ((outcome: TraceOutcome) => boolean) | undefined;
  /** Set if the traces in memory are as they were logged, and their verdicts may be reported. */
  readonly isLogged?: true | undefined;
  /** Selects the runs of this shard. */
  readonly ownsRun?: RunFilter | undefined;
}

export interface MeteredSession extends ValidationSession {
  /** The statistics shared by all validation passes that contribute to one report. */
  readonly meter: CostMeter;
}
