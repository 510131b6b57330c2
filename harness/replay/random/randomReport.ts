import { describeFailure, pathText } from "../pathText.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { StateGraph } from "../graph/stateGraph.ts";
import type { ReplayFailure, ReplayReport, ReplayResult } from "../replayReport.ts";
import { decideVerdict } from "../replayVerdict.ts";
import type { RandomWalks, ShrunkDifference, WalksOptions } from "./randomWalks.ts";
import { IN_CFG } from "../../../traces/specTerms.ts";

/**
 * The JSON document of `tla-conformance replay --random`. Keys shared with ReplayReport have the same
 * meaning.
 */
export interface RandomReport extends ReplayResult, Pick<ReplayReport, "states" | "edges"> {
  /** The number of edges that some random walk took. */
  readonly edgesCovered: number;
  /** The number of random walks. */
  readonly tests: number;
  readonly steps: number;
  /** The counts of the disabled steps that the walks requested. */
  readonly negative: Readonly<Record<"checked" | "excused" | "exempt" | "ignored", number>>;
  readonly deviations: readonly [];
  readonly failures: readonly RandomFailure[];
  /** The statistics of the random walks. `wanted` is the number of walks requested. */
  readonly random: Omit<RandomWalks, "difference"> &
    Pick<WalksOptions, "length" | "seed"> & { readonly wanted: number };
}

interface RandomFailure extends ReplayFailure {
  /**
   * The seed, the index of the failing walk among those of that seed, and the number of edits that shortened it.
   * The names are those of fast-check, and are part of the JSON format.
   */
  readonly fastCheck: { readonly seed: number; readonly path: string; readonly shrinks: number };
  /** The command that replays the shrunk walk and prints every step. */
  readonly follow: string;
}

/** The commands that reproduce a failure, by repeating the random walks or by replaying one path. */
interface RandomCommands {
  readonly repeatWalks: (request: { readonly walks: number; readonly seed: number }) => string;
  readonly replayPath: (path: string) => string;
}

/**
 * Builds the report. The verdict "conforms" means only that none of the requested walks found a difference.
 */
export const randomReport = (
  graph: StateGraph,
  result: RandomWalks,
  run: { readonly options: WalksOptions; readonly commands: RandomCommands; readonly durationMs: number },
): RandomReport => {
  const { walks: requested, length, seed } = run.options;
  const { difference, ...stats } = result;
  const { refused, excused, exempt, ignored } = result.asked;
  const failures = difference === null ? [] : [toFailure(difference, run.commands)];
  const warnings = randomWarnings(result, requested);
  return {
    command: "replay",
    verdict: decideVerdict({
      failures: failures.length,
      tested: result.steps,
      isComplete: warnings.length === 0,
    }),
    states: graph.states,
    edges: graph.edges,
    edgesCovered: result.edgesTaken,
    tests: result.walks,
    steps: result.steps,
    negative: { checked: refused + excused + exempt + ignored, excused, exempt, ignored },
    deviations: [],
    failures,
    failuresTotal: failures.length,
    random: { ...stats, length, seed, wanted: requested },
    warnings,
    durationMs: run.durationMs,
  };
};

const toFailure = (
  { shortest, seed, walks, shrinks, passesAlone }: ShrunkDifference,
  { repeatWalks, replayPath }: RandomCommands,
): RandomFailure => ({
  ...describeFailure(shortest, shortest),
  ...(passesAlone && { passesAlone }),
  seed,
  command: repeatWalks({ walks, seed }),
  fastCheck: { seed, path: String(walks - 1), shrinks },
  follow: replayPath(pathText(shortest.graph, shortest.path)),
});

const randomWarnings = ({ stopped, walks, open }: RandomWalks, requested: number): readonly Problem[] => {
  const warnings: Problem[] = [];
  if (stopped !== null)
    warnings.push({
      code: "INC092",
      message: `${stopped === "aborted" ? "stopped on request" : "timed out"} after ${walks} of ${requested} walks`,
      repair: "Request fewer random walks, or raise --timeout.",
    });
  if (open > 0)
    warnings.push({
      code: "INC091",
      message: `${open} random walks ended early: the implementation hit a known deviation, chose an outcome outside the graph, or made a choice that the driver does not report`,
      repair: `To continue after a deviation, implement \`load\` in the driver. Otherwise relax the constraint ${IN_CFG}.`,
    });
  return warnings;
};
