import { stat } from "node:fs/promises";
import type { Problem } from "../../../traces/problem.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { isNotFoundError } from "../../common/files.ts";
import { writeOutputs } from "../../common/outputFiles.ts";
import { checkGraph, checksWarnings } from "../../replay/graph/checks/checks.ts";
import { graphLines } from "../../replay/emit/graphDot.ts";
import { readGraphHeader } from "../../replay/emit/graphHeader.ts";
import { buildGraph } from "../../replay/graph/graph.ts";
import { withOpenPicks } from "../../replay/model/instances.ts";
import { simulate, withSimulator, type BehaviourConsumer } from "../../replay/simulation/simulate.ts";
import { simulateReport } from "../../replay/simulation/simulationReport.ts";
import type { StateGraph } from "../../replay/graph/stateGraph.ts";
import { formatGraphReport } from "../../report/text/graphText.ts";
import { formatSimulationReport } from "../../report/text/simulationText.ts";
import { withNamesOf } from "../../spec/actions/actionNames.ts";
import { errorToString } from "../../common/text.ts";
import { exitCode, strictVerdicts } from "../../common/verdict.ts";
import { applyAcknowledgements } from "../../common/warnings.ts";
import { defineCommand, failOn, orFail } from "../session/command.ts";
import { openModel, type OpenedModel } from "../session/openProject.ts";
import { usageProblem, type CommandContext, type CommandResult } from "../session/options.ts";
import { DOT_GRAPH } from "../session/outputKinds.ts";
import { emitGraph, graphToJson, type EmitInput } from "./replay/emit.ts";
import { validateDepthOption, type RandomOptions } from "./replay/replayJob.ts";
import { createSimulationRequest } from "./replay/simulate.ts";
import { createGraphRequest, type GraphOptions as Limits } from "../session/session.ts";
import { quoteReport } from "../session/quoteLines.ts";

interface GraphOptions extends Limits, RandomOptions {
  readonly out?: string;
  readonly branches?: boolean;
  readonly strict?: boolean;
}

/** Runs `tla-conformance graph [--out FILE] [--strict] [--no-branches]`. */
export const graph = defineCommand("graph", async (options: GraphOptions, context: CommandContext) => {
  const { out } = options;
  const openedProject = await openModel("graph", options, context, {
    purpose: "graph",
    resolveInput: async () =>
      failOn(validateDepthOption(options) ?? (out === undefined ? null : await validateGraphPath(out))),
  });
  return options.simulate === undefined
    ? withEvaluatorPool(openedProject.session, (session) =>
        exploreGraph({ ...openedProject, session }, options),
      )
    : simulateGraph(openedProject, options);
});

const exploreGraph = async (
  { project, spec: loadedSpec, session }: OpenedModel<void>,
  options: GraphOptions,
): Promise<CommandResult> => {
  const { out, strict = false, branches = true } = options;
  // A regenerated graph file keeps its naming, because a driver depends on it.
  const previous = out?.endsWith(".json") === true ? await readGraphHeader(out) : null;
  const spec = withNamesOf(loadedSpec, previous?.actions ?? [], project.actionNames);
  const request = createGraphRequest(spec, session, options);
  const { graph, report: buildReport } = orFail(await buildGraph(spec, session, request));
  const input = { spec, project, graph };
  const writeErrors = out === undefined ? [] : await writeGraph(out, input);
  const startTime = performance.now();
  const checks = await checkGraph(graph, spec, { session, branches });
  const checkWarnings = checksWarnings(checks, Object.keys(buildReport.actions).length);
  const unquoted = {
    ...buildReport,
    checks,
    // The check of the branches starts TLC only if the graph came from the cache.
    tlc: {
      ...buildReport.tlc,
      runs: Math.max(buildReport.tlc.runs, Number(checks.branches.verdict === "known")),
    },
    durationMs: buildReport.durationMs + Math.round(performance.now() - startTime),
    graph: options.json === true ? await graphToJson(input) : undefined,
    warnings: applyAcknowledgements(
      [...buildReport.warnings, ...checkWarnings, ...(session.cache?.close() ?? [])],
      project.acknowledge,
    ),
    errors: [...buildReport.errors, ...writeErrors],
  };
  const report = await quoteReport(unquoted, session.startedAt);
  const verdicts = ["conforms" as const, ...strictVerdicts(strict, report.warnings)];
  const hasPicks = out?.endsWith(".json") && withOpenPicks(spec, Object.keys(buildReport.actions)) !== spec;
  const text = `${formatGraphReport(report)}${hasPicks ? `\n${PICKS_NOTE}` : ""}`;
  return { json: report, text, exitCode: exitCode(verdicts, report.errors) };
};

/** This command loads no driver, so it cannot know which picks the implementation makes. */
const PICKS_NOTE =
  "In this file, the tests dictate every nondet pick. If your driver has `chooses`, write the file with `replay --emit json` instead.";

/** Runs `tla-conformance graph --simulate N`, which reports statistics on random behaviours. */
const simulateGraph = async (
  { spec, session }: OpenedModel<void>,
  options: GraphOptions,
): Promise<CommandResult> => {
  const startTime = performance.now();
  const request = createSimulationRequest(options, session);
  const consumer: BehaviourConsumer = {
    length: request.depth,
    expansionRate: 1,
    run: (behaviour) => Promise.resolve(behaviour),
    isDone: () => false,
  };
  const simulation = await withSimulator(spec, session, request, (generator) =>
    simulate(generator, request, consumer, session),
  );
  const report = simulateReport(orFail(simulation), {
    tlc: { version: session.toolchain.jar.version ?? "unknown", runs: 1 },
    spec: { file: spec.specFile, cfg: spec.cfgFile },
    runDir: session.runDir,
    durationMs: Math.round(performance.now() - startTime),
  });
  return {
    json: report,
    text: formatSimulationReport(report),
    exitCode: exitCode([report.verdict], report.errors),
  };
};

/** Writes the graph as JSON, for programs and tests in any language, or in dot format, for visualization. */
const writeGraph = async (file: string, input: EmitInput): Promise<readonly Problem[]> => {
  if (!file.endsWith(".json")) return writeGraphFile(file, input.graph);
  const result = await emitGraph(file, input);
  return result.ok ? [] : result.problems;
};

/** Checks the output path before TLC runs. Returns USE002 if it is not a usable file. */
export const validateGraphPath = async (file: string): Promise<Problem | null> => {
  if (file === "") return writeProblem(file, "the file name is empty");
  try {
    return (await stat(file)).isDirectory() ? writeProblem(file, "it is a directory") : null;
  } catch (error) {
    return isNotFoundError(error) ? null : writeProblem(file, errorToString(error));
  }
};

/**
 * Writes the graph atomically: an existing file is replaced only once the graph is complete. Reports USE002
 * on failure.
 */
export const writeGraphFile = async (file: string, graph: StateGraph): Promise<readonly Problem[]> => {
  try {
    const conflict = await writeOutputs([{ file, content: graphLines(graph), kind: DOT_GRAPH }]);
    return conflict === null ? [] : [conflict];
  } catch (error) {
    return [writeProblem(file, errorToString(error))];
  }
};

const writeProblem = (file: string, reason: string): Problem =>
  usageProblem(
    "USE002",
    `the graph cannot be written to "${file}": ${reason}`,
    "Pass a writable path to --out.",
  );
