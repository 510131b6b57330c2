import type { CheckReport } from "../../check/checkReport.ts";
import type { ModelReport } from "../../spec/model/modelReport.ts";
import { setDriverActive } from "../../replay/driverMode.ts";
import type { ReplayReport as InternalReplayReport } from "../../replay/replayReport.ts";
import type { Verdict } from "../../common/verdict.ts";
import { createContext, toCommandOptions } from "./commandOptions.ts";

export { fromHistory } from "../../../traces/histories/fromHistory.ts";
export type { HistoryCall } from "../../../traces/histories/fromHistory.ts";
export { atKey, withFields } from "../../../traces/logs/partialValues.ts";
export { parseExactJson } from "./parseExactJson.ts";
export { parseLogfmt } from "../../../traces/logs/logfmt.ts";
export { fromTla } from "../../spec/values/valueFromText.ts";
export { cluster } from "./cluster.ts";
export type { ClusterNode, ClusterOptions, ClusterRecorder, OperationContext } from "./cluster.ts";
export { defineConfig } from "../config/defineConfig.ts";
export type {
  Config,
  LogEvent,
  LogPlace,
  ModelConfig,
  PlainDriver,
  PlainState,
  PlainStep,
  RecordRequest,
  RunEvent,
  StatefulDriver,
  TimelineEntry,
  SpecTypes,
  SystemConfig,
} from "../config/defineConfig.ts";
export type { CheckReport } from "../../check/checkReport.ts";
export type { ModelReport } from "../../spec/model/modelReport.ts";

/**
 * The options that all functions accept. They correspond to the command-line options and have the same
 * defaults. See docs/reference/cli.md.
 */
export interface Options {
  /** The path of the config file. Default: the nearest one in the current directory or a parent. */
  readonly config?: string;
  /** The name of a system in the config file. Default: the first system. */
  readonly project?: string;
  /** The spec to use instead of a config file: a TLA+ module, which requires `cfg`, or a Quint file. */
  readonly spec?: string;
  /** The TLC cfg file. A bare name refers to a cfg next to the project's spec. */
  readonly cfg?: string;
  /** The main module of a Quint spec. Default: the only module, or the one that is named like the file. */
  readonly main?: string;
  /** The initializer of a Quint spec. Default: `init`. */
  readonly init?: string;
  /** The step action of a Quint spec. Default: `step`. */
  readonly step?: string;
  /** The invariants of a Quint spec. Default: the `invariant` definitions of the main module. */
  readonly invariant?: readonly string[];
  /** Directories or jars that contain additional TLA+ modules. */
  readonly library?: readonly string[];
  /** The codes of the warnings and doubts to accept, in addition to those of the config file. */
  readonly acknowledge?: readonly string[];
  /** The directory in which each call creates its run directory. Default: `runs`. */
  readonly outDir?: string;
  /** The number of parallel TLC runs, or of workers in a single run. Default: the number of cores. */
  readonly jobs?: number;
  /** The time limit per TLC run, in seconds. Default: 600. */
  readonly timeout?: number;
  /** The heap size per TLC run, in MiB. Default: 2048. */
  readonly memory?: number;
  /** Whether to read and write the result cache. Default: true. */
  readonly cache?: boolean;
  /** The path of the tla2tools.jar to use. */
  readonly tla2tools?: string;
  /** Stops TLC when aborted. The report then contains the results obtained so far. */
  readonly signal?: AbortSignal;
  /** Receives progress messages. */
  readonly progress?: (text: string) => void;
}

/** The options of {@link check}. */
export interface CheckOptions extends Options {
  /** The silent actions: actions of the spec that are never logged. */
  readonly silent?: readonly string[];
  /** The maximum number of silent steps before each event. Default: 3. */
  readonly maxSilent?: number;
  /** Whether nothing happens after the last event, so that a pending liveness property is a divergence. */
  readonly complete?: boolean;
  /** `exhaustive` disables all search reductions. It is slower, and more often inconclusive. */
  readonly search?: "default" | "exhaustive";
  /** Whether to try, after a mismatch, if `silent` or `start` in the config file would help. Default: true. */
  readonly advice?: boolean;
  /** Whether to merge the named files into one run. Each directory is a separate run. */
  readonly merge?: boolean;
  /** Whether to count how often each action and each branch of the spec is taken. */
  readonly coverage?: boolean;
}

/** The options of {@link replay}. */
export interface ReplayOptions extends Options {
  /** The path of the driver module for the implementation. Default: the driver in the config file. */
  readonly driver?: string;
  /** The name of a mutant (seeded bug) to test, as declared in the config file. */
  readonly mutant?: string;
  /** The random seed. Default: 1. */
  readonly seed?: number;
  /**
   * The maximum number of states to explore. A truncated graph makes the verdict inconclusive. Default:
   * 2,000,000.
   */
  readonly maxStates?: number;
  /** Explores only the states within this many steps of an initial state. */
  readonly maxDepth?: number;
  /** Runs only this test path, written as in reports: `Join(c = Ann) > Serve`. */
  readonly path?: string;
  /** The fraction of disabled actions to try as negative tests, from 0 to 1. */
  readonly negative?: number;
  /** The number of steps in the random walks that follow the cover, or 0 for none. Default: up to 10,000. */
  readonly walkSteps?: number;
}

/** The result of {@link replay}. */
export interface ReplayReport extends Omit<InternalReplayReport, "verdict"> {
  /** The overall verdict, or null if no test could be run. */
  readonly verdict: Verdict | null;
}

/**
 * Validates traces against the spec, and checks histories for linearizability. `traces` names files, or
 * directories of trace files.
 *
 * Invalid traces and options do not reject the promise. They are reported in the `errors` field of the
 * result.
 */
export const check = async (
  traces: string | readonly string[],
  options: CheckOptions = {},
): Promise<CheckReport> => {
  const command = await import("../commands/check/check.ts");
  const paths = typeof traces === "string" ? [traces] : traces;
  const { json } = await command.check(paths, toCommandOptions(options), createContext(options));
  return { ...EMPTY_CHECK_REPORT, ...json };
};

/**
 * Runs model-based tests: generates a test for every transition in the spec's state graph, and runs it
 * against the implementation through its driver.
 */
export const replay = async (options: ReplayOptions = {}): Promise<ReplayReport> => {
  const { replay: run } = await import("../commands/replay/replay.ts");
  setDriverActive(true);
  const { json } = await run(toCommandOptions(options), createContext(options)).finally(() =>
    setDriverActive(false),
  );
  return { ...EMPTY_REPLAY_REPORT, ...(json as ReplayReport) };
};

/**
 * Model-checks the project's models with TLC, or only the model that `cfg` names. Set `all` to include the
 * models that are marked as slow.
 */
export const model = async (options: Options & { readonly all?: boolean } = {}): Promise<ModelReport> => {
  const command = await import("../commands/model.ts");
  const { json } = await command.model(toCommandOptions(options), createContext(options));
  return { ...EMPTY_MODEL_REPORT, ...json };
};

// A command that fails to start reports only its errors. These defaults fill in the rest of the report, so
// that API callers always get every field.

const EMPTY_TLC_INFO = { version: "unknown", runs: 0 };

const EMPTY_CHECK_REPORT = {
  counts: { traces: 0, conforms: 0, diverges: 0, inconclusive: 0, events: 0, matched: 0 },
  causes: [],
  durationMs: 0,
  traces: [],
  actions: {},
  tlc: EMPTY_TLC_INFO,
  spec: { file: "", cfg: "" },
  runDir: "",
};

const EMPTY_STATISTICS = {
  generated: 0,
  distinct: 0,
  depth: 0,
  actions: {},
  violated: null,
  counterexample: [],
};

const EMPTY_MODEL_REPORT = {
  name: "",
  spec: "",
  cfg: "",
  ...EMPTY_STATISTICS,
  durationMs: 0,
  models: [],
  tlc: EMPTY_TLC_INFO,
  runDir: "",
};

const EMPTY_REPLAY_REPORT = {
  states: 0,
  edges: 0,
  edgesCovered: 0,
  tests: 0,
  steps: 0,
  performed: 0,
  seed: 0,
  durationMs: 0,
  negative: { pairs: 0, checked: 0, rate: 0, seed: 0, exempt: {}, excused: 0, ignored: 0 },
  unobserved: { edges: 0, chosen: 0, actions: {} },
  deviations: [],
  failures: [],
  failuresTotal: 0,
  failureKinds: 0,
  actions: {},
  compared: [],
};
