import { createHash, randomBytes } from "node:crypto";
import { createReadStream, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { TestModule, TestSpecification, Vitest } from "vitest/node";
import { memoize } from "../../common/collections.ts";
import { packageFile } from "../../common/files.ts";
import { createDirectory, createIgnoredDirectory } from "../../common/ignoredDirectory.ts";
import { problemLines } from "../../common/text.ts";
import { EXIT_CODES } from "../../common/verdict.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { toCommandOptions } from "./commandOptions.ts";
import { check, type CheckOptions } from "./index.ts";
import { readHeader } from "../../../traces/files/fileStart.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import { TRACES } from "../../../traces/recorder/recordFile.ts";
import { findConfig } from "../config/project.ts";
import { CHANNEL, OWN_FILE, PLUGIN_NAME, PREFIX, UNRECORDED, type PluginApi } from "./vitestChannel.ts";
import type { HostPaths } from "./vitestHost.ts";
import { createPrinter, type PrintLines } from "./vitestOutput.ts";
import { finishRecording, RECORDING, removeRecordings } from "./vitestRecordings.ts";
import { isPartialRun } from "./vitestSelection.ts";

interface VitestConfig {
  env?: Readonly<Record<string, string | undefined>>;
  readonly setupFiles?: string[];
  readonly sequence?: { setupFiles?: string };
}

/** The part of vitest's plugin context that this plugin uses. */
interface VitestContext {
  readonly vitest: {
    readonly config: VitestConfig & { readonly root: string; readonly reporters: unknown[] };
  };
  readonly project?: { readonly config: VitestConfig };
}

/** The vitest plugin that {@link conformance} returns. */
export interface ConformancePlugin {
  readonly name: string;
  readonly config: () => object;
  readonly configureVitest: (context: VitestContext) => void;
}

/**
 * Creates a vitest plugin that validates the traces recorded by your tests. A test fails unless its traces
 * conform. After the tests finish, the plugin prints a summary of all traces, with warnings and coverage.
 */
export const conformance = (options: CheckOptions = {}): ConformancePlugin => {
  // The traces are kept until the next test run, because messages refer to their lines.
  const directory = path.resolve(options.outDir ?? "runs", "tests");
  const setup = packageFile("dist", "vitestSetup.js");
  const setupEnd = packageFile("dist", "vitestSetupEnd.js");
  const paths = choosePaths(directory);
  const env = { [TRACES]: directory, [CHANNEL]: paths.address, [PREFIX]: choosePrefix(options) };
  const prefixes: string[] = [];
  const globalSetup = [packageFile("dist", "vitestGlobalSetup.js")];
  const plugin: ConformancePlugin & { readonly api: PluginApi } = {
    name: PLUGIN_NAME,
    api: {
      reportUnvalidated: async (names) => {
        const { describeErrors, projectProblem } = await import("./unvalidatedSteps.ts");
        const lines = await describeErrors(names.map(projectProblem), options);
        if (lines.length > 0)
          throw Object.assign(new Error(lines.join("\n")), { name: "ConformanceError", stack: "" });
      },
    },
    config: () => ({ test: { setupFiles: [setup, setupEnd], globalSetup, env } }),
    configureVitest: ({ vitest, project }) => {
      // A project that shares the root's Vite server inherits the plugin, but not the result of its `config`.
      if (project?.config.setupFiles?.every((file) => path.relative(file, setup) !== "") === true) {
        project.config.setupFiles.push(setup, setupEnd);
        project.config.env = { ...project.config.env, ...env };
      }
      // Before vitest 5, the root config has the `sequence` of all projects.
      for (const config of [vitest.config, project?.config]) orderSetupFiles(setup, setupEnd, config);
      const { reporters } = vitest.config;
      // Vitest calls this hook once per project, but only one reporter is needed.
      if (prefixes.length === 0) reporters.push(createReporter(vitest as Vitest, paths, prefixes, options));
      // If a project has several of these plugins, the last one has set the variable.
      prefixes.push(project?.config.env?.[PREFIX] ?? env[PREFIX]);
    },
  };
  return plugin;
};

/** The user's setup files may create recorders, and add hooks that record. */
const orderSetupFiles = (first: string, last: string, { setupFiles, sequence }: VitestConfig = {}): void => {
  const rank = (file: string): number =>
    Number(path.relative(file, last) === "") - Number(path.relative(file, first) === "");
  setupFiles?.sort((left, right) => rank(left) - rank(right));
  if (sequence !== undefined) sequence.setupFiles = "list";
};

/** Vitest projects that select the same specs share a prefix, because they meet `mustReach` together. */
const choosePrefix = ({ config, spec, cfg, project }: CheckOptions): string => {
  const files = [config ?? findConfig(process.cwd()), spec, cfg].map((file) => path.resolve(file ?? ""));
  return createHash("sha256")
    .update(JSON.stringify([files, project]))
    .digest("hex")
    .slice(0, 8);
};

/** The path of a socket is limited to about 100 bytes. */
const MAX_TMPDIR_BYTES = 70;

const choosePaths = (traces: string): HostPaths => {
  const name = `tla-${randomBytes(8).toString("hex")}`;
  if (process.platform === "win32")
    return { traces, scratch: path.join(tmpdir(), name), address: `\\\\.\\pipe\\${name}` };
  const scratch = path.join(Buffer.byteLength(tmpdir()) > MAX_TMPDIR_BYTES ? "/tmp" : tmpdir(), name);
  return { traces, scratch, address: path.join(scratch, "host") };
};

const createReporter = (
  vitest: Vitest,
  paths: HostPaths,
  prefixes: readonly string[],
  options: CheckOptions,
) => {
  const printLines = createPrinter(vitest.config.reporters);
  let specifications: readonly TestSpecification[] = [];
  let stopHost: (() => Promise<void>) | undefined;
  return {
    name: PLUGIN_NAME,
    onTestRunStart: async (selected: readonly TestSpecification[]) => {
      specifications = selected;
      await (options.outDir === undefined ? createIgnoredDirectory : createDirectory)(paths.traces);
      removeRecordings(paths.traces);
      stopHost ??= await (await import("./vitestHost.ts")).startHost(paths, options);
    },
    onTestRunEnd: async (modules: readonly TestModule[], _errors: unknown, reason: string) => {
      await stopHost?.();
      stopHost = undefined;
      const listFiles = (extension: string): string[] =>
        readdirSync(paths.traces)
          .filter((name) => name.endsWith(extension) && prefixes.some((prefix) => name.startsWith(prefix)))
          .map((name) => path.join(paths.traces, name));
      const unrecorded = listFiles(UNRECORDED).map((file) => readFileSync(file, "utf8"));
      if (unrecorded.length > 0) {
        printLines(unrecorded);
        process.exitCode = 1;
      }
      const ownFiles = new Set(listFiles(OWN_FILE).map((file) => readFileSync(file, "utf8")));
      if (ownFiles.size > 0) await reportOwnFiles([...ownFiles].toSorted(), options, printLines);
      await Promise.all(listFiles(RECORDING).map(finishRecording));
      const files = await selectTracesWithSteps(listFiles(".ndjson"));
      const isPartOfSuite = reason === "interrupted" || (await isPartialRun(vitest, specifications, modules));
      if (files.length === 0 && ownFiles.size === 0)
        reportNoTraces(!isPartOfSuite && declaresSpec(options), printLines);
      for (const [project, group] of await groupByProject(files, options))
        await summarize(group, { ...options, project, isPartOfSuite }, printLines);
    },
  };
};

const declaresSpec = ({ spec, config, project }: CheckOptions): boolean =>
  (spec ?? config ?? project ?? findConfig(process.cwd())) !== null;

const NO_TRACES: Problem = {
  code: "INC068",
  message: "no test recorded a trace, so nothing was validated",
  repair: "Record the steps of the code under test with recordTrace (see docs/instrumenting.md).",
};

const reportNoTraces = (isRequired: boolean, printLines: PrintLines): void => {
  printLines(
    isRequired ? problemLines("error", NO_TRACES) : ["no test recorded a trace (see docs/instrumenting.md)"],
  );
  if (isRequired) failAsInconclusive();
};

/** A failed test keeps its exit code. */
const failAsInconclusive = (): void => {
  if (!process.exitCode) process.exitCode = EXIT_CODES.inconclusive;
};

const reportOwnFiles = async (
  files: readonly string[],
  options: CheckOptions,
  printLines: PrintLines,
): Promise<void> => {
  const { describeErrors, ownFileProblem } = await import("./unvalidatedSteps.ts");
  const lines = await describeErrors(files.map(ownFileProblem), options);
  if (lines.length === 0) return;
  printLines(lines);
  process.exitCode = 1;
};

/** A response after the end of a test may reveal that its only operation had no effect. */
const selectTracesWithSteps = async (files: readonly string[]): Promise<readonly string[]> => {
  const { decodeTrace } = await import("../../../traces/format/decode.ts");
  const { hadNoEffect } = await import("../commands/check/host/hadNoEffect.ts");
  const selected: string[] = [];
  for (const file of files) {
    const trace = await decodeTrace(file, createReadStream(file), { allowNoEvents: true });
    if (!trace.ok || !hadNoEffect(trace.value)) selected.push(file);
  }
  return selected;
};

const groupByProject = async (files: readonly string[], options: CheckOptions) => {
  const { findProjectOfSpec } = await import("../commands/check/host/warmProjects.ts");
  // The check reports an invalid config file.
  const projectOf = memoize(
    (spec: string) => findProjectOfSpec(spec, options).catch(() => undefined),
    String,
  );
  const projects = new Map<string, string | undefined>();
  for (const file of files)
    projects.set(file, options.project ?? (await projectOf((await readHeader(file))?.spec ?? "")));
  return groupBy(files, (file) => projects.get(file));
};

/**
 * Checks the traces of all tests, for what no single test decides: whether there is any step, `mustReach`, vacuity,
 * coverage, steps outside any test, and a divergence that a retry, a skip or `test.fails` has hidden.
 */
const summarize = async (
  files: readonly string[],
  options: CheckOptions & { readonly isPartOfSuite: boolean },
  printLines: PrintLines,
): Promise<void> => {
  const mergedRuns = [...groupBy(files, (file) => path.basename(file).split("_")[0]).values()].map(
    (group) => ({ files: group }),
  );
  const withRuns = { ...options, mergedRuns };
  const report = await check(files, withRuns);
  const { fewConforming, formatCheckReport } = await import("../../report/text/checkText.ts");
  const namesConforming = fewConforming(report.traces).length > 0;
  const tests = new Map<string, string>();
  for (const { file, files: [first = file] = [], verdict } of report.traces)
    if (verdict !== "conforms" || namesConforming) tests.set(file, await readTestName(first));
  const lines = formatCheckReport(report, false).split("\n");
  const listed = new Set(report.causes.flatMap(({ others }) => others));
  printLines(lines.map((line) => withTestName(substituteTestNames(line, tests), listed, tests)));
  if (options.isPartOfSuite && (await requiresStates(options)))
    printLines(["mustReach was not checked, because only some of the tests have run"]);
  if (report.errors.some(({ code }) => code === "INC066")) failAsInconclusive();
  else if (!hasPassed(report)) process.exitCode = 1;
};

const requiresStates = async (options: CheckOptions): Promise<boolean> => {
  const { selectProject } = await import("../session/openProject.ts");
  // The check reports an invalid config file.
  const project = await selectProject(toCommandOptions(options)).catch(() => undefined);
  return project?.declarations.mustReach !== undefined;
};

/**
 * Replaces the paths of traces with the names of their tests, unless the path is followed by a line number.
 */
const substituteTestNames = (line: string, tests: ReadonlyMap<string, string>): string =>
  [...tests].reduce(
    (text, [file, test]) =>
      text.replaceAll(file, (match, offset: number) =>
        /^:\d/.test(text.slice(offset + match.length)) ? match : test,
      ),
    line,
  );

/** The line of a run that is only listed starts with its location, and has no other name. */
const withTestName = (
  line: string,
  listed: ReadonlySet<string>,
  tests: ReadonlyMap<string, string>,
): string => {
  const [, file = ""] = /^ {2}(\S.*?):\d+: /.exec(line) ?? [];
  return listed.has(file) ? `${line} (${tests.get(file) ?? file})` : line;
};

const hasPassed = ({ verdict, errors }: CheckReport): boolean =>
  verdict === "conforms" && errors.length === 0;

/** Returns the name of the test that recorded a trace. The recorder stores it in the header. */
const readTestName = async (file: string): Promise<string> => {
  const purpose = (await readHeader(file))?.purpose;
  return purpose === undefined ? file : path.relative(process.cwd(), purpose);
};
