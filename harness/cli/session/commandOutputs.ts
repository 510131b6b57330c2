import { existsSync } from "node:fs";
import path from "node:path";
import { isStandardInput } from "../../../traces/files/streams.ts";
import { findTraces, listFiles } from "../../../traces/files/findTraces.ts";
import type { Problem } from "../../../traces/problem.ts";
import { findOutputConflicts, type Output, type OutputKind } from "../../common/outputFiles.ts";
import { findConfig } from "../config/findConfig.ts";
import { splitRunName } from "./namedRun.ts";
import type { CommonOptions } from "./options.ts";
import * as kinds from "./outputKinds.ts";
import { expandGlobs } from "./userFiles.ts";

/** A command with its arguments, and the options that name files. */
export interface Invocation {
  readonly command: string;
  readonly paths: readonly string[];
  readonly options: CommonOptions & {
    readonly out?: string;
    readonly force?: boolean;
    readonly lcov?: string;
    readonly driver?: string;
    readonly path?: string;
  };
}

/** Returns the reasons why a command must not write the files that its options name. */
export const findCommandConflicts = async (invocation: Invocation): Promise<readonly Problem[]> => {
  const outputs = listOutputs(invocation);
  if (outputs.length === 0) return [];
  const { outDir } = invocation.options;
  // If another file has one of these names, the command only warns.
  const results = ["verdicts.ndjson", "coverage.json"].flatMap((name) =>
    outDir === undefined ? [] : { file: path.join(outDir, name), kind: OUT_DIR_RESULT },
  );
  const isReplacing = outputs.some(({ file, kind }) => kind !== kinds.REPORT_KINDS.blob && existsSync(file));
  const inputs = [
    ...(await listNamedInputs(invocation)),
    ...(isReplacing ? await listConfiguredTraces(invocation) : []),
  ];
  const problems = await findOutputConflicts([...results, ...outputs], inputs);
  return problems.filter(({ file }) => outputs.some((output) => output.file === file));
};

const OUT_DIR_RESULT: OutputKind = { name: "a result of --out-dir", mayReplace: () => true };

const listOutputs = ({ command, options }: Invocation): readonly Output[] => {
  const { reporter = [], lcov, out } = options;
  const candidates = [
    ...reporter.map(({ name, file }) => ({ file, kind: kinds.REPORT_KINDS[name] })),
    { file: lcov, kind: kinds.LCOV },
    { file: out, kind: kindOfOut(command, options) },
  ];
  return candidates.flatMap(({ file, kind }) =>
    file === undefined || kind === undefined ? [] : { file, kind },
  );
};

/** Returns undefined if `--out` is a directory, whose files are guarded when they are written. */
const kindOfOut = (command: string, { out = "", force }: Invocation["options"]): OutputKind | undefined =>
  ({
    coverage: kinds.COVERAGE,
    graph: out.endsWith(".json") ? kinds.JSON_GRAPH : kinds.DOT_GRAPH,
    record: out.endsWith(".ndjson") ? kinds.recordedKind(force) : undefined,
    shrink: kinds.shrunkKind(force),
    types: kinds.TYPES,
  })[command];

const listNamedInputs = async ({ command, paths, options }: Invocation): Promise<readonly string[]> => {
  const { spec, cfg, config = findConfig(process.cwd()), driver, path: pathFile, tla2tools } = options;
  // The arguments of `record` belong to the recorder.
  const args = command === "record" ? [] : (await splitRunName(paths)).paths;
  return [
    ...[spec, cfg, config, driver, pathFile, tla2tools].flatMap((file) => file ?? []),
    ...(await expandInputs(
      command,
      args.map((arg) => (isStandardInput(arg) ? "/dev/stdin" : arg)),
    )),
  ];
};

/** A config file that does not load has no traces. The command reports why. */
const listConfiguredTraces = async ({ command, options }: Invocation): Promise<readonly string[]> => {
  const file = options.config ?? (options.spec === undefined ? findConfig(process.cwd()) : null);
  if (!["check", "run"].includes(command) || file === null) return [];
  const config = await (await import("../config/readConfig.ts")).readConfig(file);
  const projects = config.ok ? config.value.projects : [];
  return expandInputs(
    command,
    projects.flatMap(({ traces, mustReject = [] }) => [...traces, ...mustReject.map(({ file }) => file)]),
  );
};

/** Returns the paths, and the files that the command reads from the directories among them. */
const expandInputs = async (command: string, patterns: readonly string[]): Promise<readonly string[]> => {
  const paths = await expandGlobs(patterns);
  const contents = await Promise.all(
    paths.map(async (directory) => {
      if (command === "merge")
        return (await listFiles(directory).catch(() => [])).filter((file) => file.endsWith(".blob"));
      const traces = await findTraces([directory]);
      return traces.ok ? traces.value : [];
    }),
  );
  return [...paths, ...contents.flat()];
};
