import type { RunEvidence } from "../../cluster/evidence.ts";
import type { FromLog, FromRecords, FromRun, LogPlace } from "../../../traces/logs/logEvent.ts";
import type { SpecTypes } from "../../../traces/recorder/specTypes.ts";

// The signatures of the functions in a config file, which a schema cannot describe. Those that take records are
// declared as methods because method parameters are bivariant: users may declare the record type of their own log.

/** Converts one log record to events. */
export type LogFunction<Spec extends SpecTypes> = {
  fromLog(record: object, place: LogPlace): ReturnType<FromLog<Spec>>;
}["fromLog"];

/** Returns whether a record that gives no event may be skipped. */
export type SkipFunction = {
  maySkip(record: object): boolean;
}["maySkip"];

/** Converts the records that `fromLog` kept from all logs of a run to events. */
export type RunFunction<Spec extends SpecTypes> = {
  fromRun(records: readonly object[]): ReturnType<FromRun<Spec>>;
}["fromRun"];

/** Computes the values of constants or variables from the records of all logs of a run. */
export type RecordsFunction = {
  fromRecords(records: readonly unknown[]): ReturnType<FromRecords>;
}["fromRecords"];

/** Runs the implementation and writes traces (`.ndjson`) to `request.folder`. A thrown error is reported. */
export type RecordFunction =
  ((request: RecordRequest) => void) | ((request: RecordRequest) => RecordResult | Promise<RecordResult>);

export interface RecordResult {
  /** Failures detected during the runs, such as a failed assertion. Any failure makes the verdict "diverges". */
  readonly failures?: readonly string[];
  /** The reasons why a run may have tested too little. Any reason makes the verdict at best "inconclusive". */
  readonly inconclusive?: readonly string[];
  /** The files or directories to validate. Default: `folder`. */
  readonly tracePaths?: readonly string[];
  /** Messages to include in the output. */
  readonly notes?: readonly string[];
  /** From `cluster()`: the traffic of each run, and what each fault did. */
  readonly clusterRuns?: readonly RunEvidence[];
}

export interface RecordRequest {
  /** The seed for all random choices. */
  readonly seed: number;
  /** An empty directory to write the traces to. */
  readonly folder: string;
  /** The name of the spec's module. */
  readonly spec?: string;
  /** The name of the project. */
  readonly project?: string | undefined;
  /** The directory of the config file. */
  readonly configDir?: string;
  /** The directory with the system's saved failures, which need not exist. */
  readonly regressions?: string | undefined;
  /** True with `run --all`, which requests more and longer runs. */
  readonly all: boolean;
  /** The mutant to enable: a key of `mutants`. */
  readonly mutant?: string;
  /** The arguments that follow `--` in the `record` command. */
  readonly args: readonly string[];
  /** Aborted on Ctrl-C. */
  readonly signal: AbortSignal;
  /** Displays a progress message. */
  readonly progress: (text: string) => void;
}
