import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { SpecFiles } from "../../check/checkReport.ts";
import type { EvaluatorSession } from "../../evaluator/pool.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { ChecksReport } from "./checks/checksReport.ts";
import { exploreModel } from "./explore.ts";
import { countUnexplored, graphWarnings, noStatesProblem, uncoveredProblem } from "./graphProblems.ts";
import type { CachedGraph } from "./graphStore.ts";
import { coverUntilAborted, type EdgeCover } from "./cover.ts";
import {
  graphFromTable,
  labelOf,
  NO_LIMITS,
  type GraphLimits,
  type StateGraph,
  type TableGraph,
} from "./stateGraph.ts";
import type { WorkDirectory } from "./workDirectory.ts";
import { createActionLocator } from "../model/actionLocations.ts";
import { unacceptedViolations } from "../violations.ts";

/** The state graph of a model, the test paths that cover it, and a report on both. */
export interface BuiltGraph extends Pick<OpenGraph, "graph" | "problems"> {
  readonly report: GraphReport;
  readonly cover: EdgeCover;
}

/** The exploration limits, and the cache to use. */
export interface GraphRequest {
  readonly limits?: GraphLimits;
  readonly cacheEntry?: GraphCacheEntry;
}

/** The cache entry for one spec and one set of limits. */
export interface GraphCacheEntry {
  readonly get: () => Promise<CachedGraph | undefined>;
  readonly put: (graph: CachedGraph) => Promise<void>;
  /** Claims a directory for a resumable search. Returns undefined while another process holds it. */
  readonly claimWorkDirectory: () => Promise<WorkDirectory | undefined>;
}

/** A state graph, either just explored or loaded from the cache. */
export interface OpenGraph extends Omit<CachedGraph, "table"> {
  readonly graph: StateGraph;
  /** The number of TLC runs that it took. */
  readonly runs: number;
}

/**
 * Explores a model and labels each edge with an action and its arguments, unless the graph is cached.
 * It continues after a violated property, and only marks the violation.
 *
 * If TLC is stopped or reaches a limit, the explored part is returned with the reason in `problems`. Fails
 * with an SPC or CFG problem for invalid input, and an INC problem if nothing was explored.
 */
export const openGraph = async (
  spec: LoadedSpec,
  session: EvaluatorSession,
  { limits = NO_LIMITS, cacheEntry }: GraphRequest,
): Promise<Result<OpenGraph>> => {
  const cached = await cacheEntry?.get();
  const explored =
    cached === undefined
      ? await exploreModel(spec, session, limits, cacheEntry?.claimWorkDirectory)
      : success({ ...cached, isRepeatable: false, runs: 0 });
  if (!explored.ok) return explored;
  const { table, depth, problems, isRepeatable, runs } = explored.value;
  if (isRepeatable) await cacheEntry?.put({ table, depth, problems });
  const graph = graphOfSpec(table, spec);
  if (graph.states === 0 && problems.length === 0) return failure(noStatesProblem(spec));
  session.progress(
    `graph: ${graph.states} states, ${graph.edges} edges${cached === undefined ? "" : " (cached)"}`,
  );
  return success({ graph, depth, problems, runs });
};

export const graphOfSpec = (table: TableGraph, spec: LoadedSpec): StateGraph => {
  const graph = graphFromTable(table);
  return {
    ...graph,
    printer: spec.modules.notation?.printer,
    locate: createActionLocator(spec),
    violations: graph.violations && unacceptedViolations(graph.violations, spec),
  };
};

/** Opens a graph, computes test paths that cover it, and builds the report. */
export const buildGraph = async (
  spec: LoadedSpec,
  session: EvaluatorSession,
  request: GraphRequest = {},
): Promise<Result<BuiltGraph>> => {
  const started = performance.now();
  const opened = await openGraph(spec, session, request);
  if (!opened.ok) return opened;
  const { graph, depth, problems, runs } = opened.value;
  const cover = await coverUntilAborted(graph, session.signal);
  if (cover === null) return failure(...problems, uncoveredProblem(graph));
  const report: GraphReport = {
    command: "graph",
    states: graph.states,
    edges: graph.edges,
    initial: graph.initial.length,
    actions: countActions(spec, graph),
    cover: { tests: cover.tests.length, steps: cover.steps },
    labels: graph.labels.length,
    beyond: graph.beyond,
    unexplored: countUnexplored(graph),
    errors: problems,
    depth,
    warnings: graphWarnings(spec),
    tlc: { version: session.toolchain.jar.version ?? "unknown", runs },
    spec: { file: spec.specFile, cfg: spec.cfgFile },
    runDir: session.runDir,
    durationMs: Math.round(performance.now() - started),
  };
  return success({ graph, cover, problems, report });
};

const countActions = (spec: LoadedSpec, graph: StateGraph): Readonly<Record<string, number>> => {
  const counts = new Map(leafOccurrences(spec).map(({ name }) => [name, 0]));
  for (const label of graph.label) {
    const { action } = labelOf(graph, label);
    counts.set(action, (counts.get(action) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
};

/** The JSON document of `tla-conformance graph`. */
export interface GraphReport {
  readonly command: "graph";
  readonly states: number;
  readonly edges: number;
  readonly initial: number;
  /** The number of edges of each action; 0 for an action that is never taken. */
  readonly actions: Readonly<Record<string, number>>;
  /** The number of test paths that cover all edges, and their total number of steps. */
  readonly cover: { readonly tests: number; readonly steps: number };
  /** The number of labels (actions with their arguments). */
  readonly labels: number;
  /** The number of states reached outside the constraint. They are not included in `states`. */
  readonly beyond: number;
  /** The number of states that were found but not explored because TLC was stopped early. */
  readonly unexplored: number;
  /** The reasons why the graph is incomplete. */
  readonly errors: readonly Problem[];
  /** The number of states on the longest shortest path. Null if a limit has truncated the graph. */
  readonly depth: number | null;
  readonly warnings: readonly Problem[];
  readonly checks?: ChecksReport;
  readonly tlc: { readonly version: string; readonly runs: number };
  readonly spec: SpecFiles;
  readonly runDir: string;
  readonly durationMs: number;
}
