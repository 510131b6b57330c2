import type { CheckReport } from "../../check/checkReport.ts";
import type { ModelReport } from "../../spec/model/modelReport.ts";
import { setDriven } from "../../replay/driven.ts";
import type { ReplayReport as Replayed } from "../../replay/replayReport.ts";
import type { Verdict } from "../../verdict.ts";

export { fromHistory } from "../../../traces/history.ts";
export type { HistoryCall } from "../../../traces/history.ts";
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
  StoryLine,
  SpecTypes,
  SystemConfig,
} from "../config/defineConfig.ts";
export type { CheckReport } from "../../check/checkReport.ts";
export type { ModelReport } from "../../spec/model/modelReport.ts";

/** What the command line calls --config, --project and so on, with the same defaults (docs/commandLine.md). */
export interface Options {
  /** The project file; default: the nearest one, from the current folder upwards. */
  readonly config?: string;
  readonly project?: string;
  readonly spec?: string;
  readonly cfg?: string;
  readonly library?: readonly string[];
  readonly outDir?: string;
  readonly jobs?: number;
  /** Seconds. */
  readonly timeout?: number;
  /** MiB. */
  readonly memory?: number;
  readonly cache?: boolean;
  readonly tla2tools?: string;
  /** Ends TLC; what is known until then is in the report. */
  readonly signal?: AbortSignal;
  readonly progress?: (text: string) => void;
}

export interface CheckOptions extends Options {
  readonly silent?: readonly string[];
  readonly maxSilent?: number;
  /** `exhaustive` turns off every reduction of the search. */
  readonly search?: "default" | "exhaustive";
  /** The named files are one run, and so are those of each folder. */
  readonly merge?: boolean;
  readonly coverage?: boolean;
}

export interface ReplayOptions extends Options {
  /** The module that drives the implementation; default: that of the project file. */
  readonly driver?: string;
  readonly mutant?: string;
  readonly seed?: number;
  readonly maxStates?: number;
  readonly maxDepth?: number;
  /** One way through the graph, as reports print it: `Join(c = Ann) > Serve`. */
  readonly path?: string;
  /** The share of the steps that the spec does not have that are tried, from 0 to 1. */
  readonly negative?: number;
}

export interface ReplayReport extends Omit<Replayed, "verdict"> {
  /** Null when nothing could be replayed. */
  readonly verdict: Verdict | null;
}

/** Judges traces: files, or folders of them. What is wrong with them or with the options is in `errors`. */
export const check = async (
  traces: string | readonly string[],
  options: CheckOptions = {},
): Promise<CheckReport> => {
  const command = await import("../check.ts");
  const paths = typeof traces === "string" ? [traces] : traces;
  const { json } = await command.check(paths, asTyped(options), contextOf(options));
  return { ...NO_TRACES, ...json };
};

/** Replays the state graph of a model against the implementation. */
export const replay = async (options: ReplayOptions = {}): Promise<ReplayReport> => {
  const { replay: run } = await import("../replay.ts");
  setDriven(true);
  const { json } = await run(asTyped(options), contextOf(options)).finally(() => setDriven(false));
  return { ...NO_REPLAY, ...(json as ReplayReport) };
};

/** Checks the models of a project, or the one that `cfg` names. `all`: also those that are declared slow. */
export const model = async (options: Options & { readonly all?: boolean } = {}): Promise<ModelReport> => {
  const command = await import("../model.ts");
  const { json } = await command.model(asTyped(options), contextOf(options));
  return { ...NO_MODEL, ...json };
};

/** The commands take most options as text, as people type them. */
const asTyped = (options: Options): object =>
  Object.fromEntries(
    (Object.entries(options) as [string, string | number | undefined][]).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, TEXTS.has(name) ? String(value) : value]],
    ),
  );

const TEXTS = new Set(["jobs", "timeout", "memory", "seed", "silent", "maxSilent"]);

const contextOf = ({ signal, progress }: Options) => ({
  env: process.env,
  signal: signal ?? new AbortController().signal,
  progress: progress ?? ((): void => undefined),
});

// A command that could not start reports only its errors. Here the rest of its report is empty, and not missing.

const NO_TLC = { version: "unknown", runs: 0 };

const NO_TRACES = {
  durationMs: 0,
  traces: [],
  actions: {},
  tlc: NO_TLC,
  spec: { file: "", cfg: "" },
  runDir: "",
};

const NO_FIGURES = { generated: 0, distinct: 0, depth: 0, actions: {}, violated: null, counterexample: [] };

const NO_MODEL = {
  name: "",
  spec: "",
  cfg: "",
  ...NO_FIGURES,
  durationMs: 0,
  models: [],
  tlc: NO_TLC,
  runDir: "",
};

const NO_REPLAY = {
  ...{ states: 0, edges: 0, edgesCovered: 0, tests: 0, steps: 0, performed: 0, seed: 0, durationMs: 0 },
  negative: { pairs: 0, checked: 0, rate: 0, seed: 0, exempt: {}, excused: 0, ignored: 0 },
  unobserved: { edges: 0, chosen: 0, actions: {} },
  ...{ deviations: [], failures: [], failuresTotal: 0, failureKinds: 0, actions: {}, compared: [] },
};
