import path from "node:path";
import { parseJson } from "../../../../traces/format/parseJson.ts";
import type { DriverReference, Project } from "../../config/project.ts";
import { failure, type Problem, type Result } from "../../../../traces/problem.ts";
import { leafOccurrences } from "../../../spec/actions/actionContext.ts";
import type { StateGraph } from "../../../replay/graph/stateGraph.ts";
import {
  graphContent,
  graphFileName,
  inDeclarationOrder,
  writeGraphJson,
} from "../../../replay/emit/graphJson.ts";
import {
  relativeImport,
  runnerText,
  suiteSources,
  writeSuite,
  type WrittenSuite,
} from "../../../replay/emit/writeSuite.ts";
import { NO_ENABLED_STEP } from "../../../replay/replayVerdict.ts";
import type { Suite } from "../../../replay/emit/suite.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { flagWords, quoteCommand } from "../../../common/text.ts";
import { usageProblem } from "../../session/options.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";
import { adaptToInstallation } from "../../session/installation.ts";
import { modelName } from "../../../spec/load/loadModel.ts";
import { modelFlags } from "../../session/quintOptions.ts";
import { quintSignatureOf } from "../../../spec/actions/specSignature.ts";

type EmitOptions = Pick<ReplayCommandOptions, "emit" | "out">;

/**
 * Validates `--emit` and `--out`. Returns USE025 if only one is given, or if vitest cannot load the driver.
 */
export const validateEmitOptions = (driver: DriverReference, { emit, out }: EmitOptions): Problem | null => {
  if ((emit === undefined) !== (out === undefined))
    return usageProblem(
      "USE025",
      "--emit and --out must be used together",
      "Example: --emit vitest --out suites",
    );
  if (emit !== "vitest" || typeof driver === "string") return null;
  const repair = "Use --emit json instead. See languages/README.md.";
  return usageProblem("USE025", "vitest cannot test a program in another language", repair);
};

/** The input for generating a test suite. */
export interface EmitInput {
  readonly spec: LoadedSpec;
  readonly graph: StateGraph;
  /** The system. If it comes from a config file (`file`), it can be selected with `--project NAME`. */
  readonly project: Pick<Project, "name" | "file" | "libraries">;
}

/**
 * Writes the test suite for a graph into a directory, either for vitest or as JSON for any other test runner.
 * Fails with RPL006 or RPL009.
 */
export const emitSuite = async (
  driver: DriverReference,
  { emit, out: directory = "." }: EmitOptions,
  input: EmitInput,
): Promise<Result<WrittenSuite>> => {
  const name = `${input.project.name}-${modelName(input.spec)}`.replace(/[^\w-]+/g, "-");
  if (emit === "json" || typeof driver !== "string")
    return emitGraph(path.join(directory, graphFileName(name)), input);
  const args = [...modelArguments(input, directory), "--driver", relativeImport(directory, driver)];
  const command = formatRegenerateCommand("replay", ...args, "--emit", "vitest", "--out", ".");
  const suite = await buildSuite(input, directory, { name, command });
  return writeSuite(suite, { directory, runner: runnerText(name, directory, driver) });
};

/** Writes a graph to a JSON file, unless it has no transition: the test of a client would then compare no step. */
export const emitGraph = async (file: string, input: EmitInput): Promise<Result<WrittenSuite>> =>
  input.graph.edges === 0 && input.graph.isUnexplored === undefined
    ? failure({
        ...NO_ENABLED_STEP,
        file,
        message: "not written, because no step is enabled in any initial state of the model",
      })
    : writeGraphJson(await buildGraphSuite(file, input), file);

/**
 * Returns the content that `emitGraph` would write, or null if the graph is truncated or too large for a
 * report.
 */
export const graphToJson = async (input: EmitInput): Promise<unknown> => {
  if (input.graph.edges > MAX_JSON_EDGES) return null;
  const file = graphFileName(input.spec.model.rootModule);
  const text = graphContent(await buildGraphSuite(file, input), ".");
  return text.ok ? parseJson(text.value) : null;
};

const MAX_JSON_EDGES = 100_000;

const buildGraphSuite = (file: string, input: EmitInput): Promise<Suite> => {
  const directory = path.dirname(file);
  const model = modelArguments(input, directory);
  // Only `replay` asks the project's driver which picks the implementation makes.
  const command =
    input.spec.openActions !== undefined && input.project.file !== null
      ? formatRegenerateCommand("replay", ...model, "--emit", "json", "--out", ".")
      : formatRegenerateCommand("graph", ...model, "--out", path.basename(file));
  const graph = inDeclarationOrder(input.graph, input.spec.model.variables);
  return buildSuite({ ...input, graph }, directory, {
    name: path.basename(file).replace(/(\.graph)?\.json$/, ""),
    command,
  });
};

/** Combines a graph with the metadata that a suite file contains. */
const buildSuite = async (
  { spec, graph }: EmitInput,
  directory: string,
  metadata: Pick<Suite["header"], "name" | "command">,
): Promise<Suite> => ({
  header: {
    ...metadata,
    sources: await suiteSources(spec, directory),
    actions: [...new Set(leafOccurrences(spec).map(({ name }) => name))],
    modelValues: [...spec.modelValues],
    signature: quintSignatureOf(spec),
  },
  graph,
});

/**
 * Formats the command that regenerates a file when run in its directory, regardless of how and where it was
 * first generated.
 */
const formatRegenerateCommand = (...args: readonly string[]): string =>
  adaptToInstallation(quoteCommand(["npx", "tla-conformance", ...args], "posix"));

/** Returns the arguments that select the model, with paths relative to `directory`. */
const modelArguments = ({ spec, project }: EmitInput, directory: string): readonly string[] => {
  const libraries = project.libraries.flatMap((library) => ["--library", relativeImport(directory, library)]);
  const system =
    project.file === null
      ? ["--spec", relativeImport(directory, spec.specFile), ...libraries]
      : ["--project", project.name];
  return [...system, ...flagWords(modelFlags(spec, (file) => relativeImport(directory, file)))];
};
