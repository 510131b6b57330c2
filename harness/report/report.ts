import type { Problem } from "../../traces/problem.ts";
import type { CheckReport, RequirementReport, TraceReport } from "../check/checkReport.ts";
import type { CoverageDocument } from "../check/coverage/coverageFiles.ts";
import type { CoverageReport } from "../check/coverage/coverageReport.ts";
import type { MutateReport, Tally } from "../check/mutate/mutate.ts";
import type { ShrinkReport } from "../check/shrink/phases.ts";
import type { RunEvidence } from "../cluster/evidence.ts";
import type { ScheduleShrinkResult } from "../cluster/shrinkSchedule.ts";
import type { GraphReport } from "../replay/graph/graph.ts";
import type { ParallelReport } from "../replay/parallel/parallelReport.ts";
import type { PathReport } from "../replay/pathText.ts";
import type { PathFileReport } from "../replay/simulation/replayPathFile.ts";
import type { SimulateReport, SimulationReplayReport } from "../replay/simulation/simulationReport.ts";
import type { ReplayReport } from "../replay/replayReport.ts";
import type { ModelReport } from "../spec/model/modelReport.ts";
import type { DoctorCheck } from "../tlc/doctor.ts";
import type { Verdict } from "../common/verdict.ts";
import type { ProjectCoverage } from "./projectCoverage.ts";

/** The result of a command. It is printed by `--json`, and every other report format is derived from it. */
export type Report = ResultReport | (BaseReport & FailedReport);

/** The report of a command that has run. Its tag is `command`. */
type ResultReport = BaseReport &
  (
    | CheckReport
    | MultiSpecReport
    | ModelReport
    | ReplayReport
    | PathReport
    | PathFileReport
    | SimulationReplayReport
    | ParallelReport
    | RunReport
    | GraphReport
    | SimulateReport
    | MutateReport
    | ShrinkReport
    | ScheduleShrinkReport
    | CoverageFilesReport
    | DriftReport
    | ReportWithoutVerdict
  );

/** The fields that any report may have. */
interface BaseReport {
  readonly command: string;
  readonly verdict?: Verdict | null;
  /**
   * The shard, such as `2/5`, if the report covers only part of the work. The other shards' results are null
   * or empty.
   */
  readonly shard?: string;
  readonly errors?: readonly Problem[];
  readonly warnings?: readonly Problem[];
  readonly durationMs?: number;
  readonly runDir?: string;
  /** After `merge`: the number of traces that were omitted from the shard results because of their size. */
  readonly leftOut?: number;
}

/** The fields of every command that has a verdict. */
interface ReportWithVerdict extends BaseReport {
  readonly verdict: Verdict | null;
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
  readonly durationMs: number;
}

/**
 * The results of validating the same traces against several specs, such as `broker/election` and
 * `broker/state`.
 */
export interface MultiSpecReport extends ReportWithVerdict {
  readonly command: "check";
  readonly checks: readonly (CheckReport & { readonly name: string })[];
}

/** The report of a command that could not start. */
export interface FailedReport<Command extends string = string> {
  readonly command: Command;
  readonly verdict: null;
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** The results of all checks that a config file declares. */
export interface RunReport extends ReportWithVerdict {
  readonly command: "run";
  readonly all: boolean;
  /** False with `--no-mutation`. */
  readonly mutation?: boolean;
  readonly seed: number;
  readonly doctor: readonly DoctorCheck[];
  /** The results for each system in the config file. */
  readonly targets: readonly ProjectReport[];
  /** The names of the slow systems that did not run. */
  readonly slowProjects?: readonly string[];
  readonly tlc: { readonly version: string };
  readonly runDir: string;
  /** Absent if no source file is linked to an action. */
  readonly drift?: DriftReport;
  /** The changes since the `--since` commit or the base of the pull request, in at most five lines. */
  readonly since?: readonly string[];
}

/**
 * The results for one system. Checks that the config file does not declare are null and listed in
 * `notDeclared`.
 */
export interface ProjectReport {
  readonly name: string;
  /** What the system is. Present only if the config file sets `description`. */
  readonly description?: string | undefined;
  readonly model: ModelReport;
  /** The results for the traces that must conform. */
  readonly check: CheckReport | null;
  /** Present only if the config file sets `mustReach`. */
  readonly mustReach?: readonly RequirementReport[] | undefined;
  /** One report per replayed state graph, named after its cfg file. */
  readonly replays: readonly (ReplayReport & { readonly name: string })[];
  /** The first element of `replays`. */
  readonly replay: ReplayReport | null;
  /** One report per simulated model. Absent in the shard results of versions that did not simulate. */
  readonly simulations?: readonly NamedSimulation[];
  /** What all checks together compared with the code. Absent if the run was stopped or the spec has errors. */
  readonly coverage?: ProjectCoverage | undefined;
  /** Set if `--bail` stopped the run before this system was finished. */
  readonly stopped?: true | undefined;
  /** Set if one of the run's `errors` prevented a check of this system. */
  readonly hasErrors?: true | undefined;
  /** The results of the saved failures. Absent if there are none. */
  readonly regressions?: readonly PathFileReport[];
  readonly selfTest: SelfTestReport;
  readonly notDeclared: readonly ("traces" | "record" | "driver" | "mutants")[];
  /** The number of slow models that were skipped. */
  readonly leftOut: number;
  /** How many of those would test the driver. A blob may lack this number. */
  readonly testsLeftOut?: number;
  /** The warnings that belong to none of the checks. */
  readonly warnings?: readonly Problem[] | undefined;
  /** The failures that the recorder itself reported. */
  readonly failures: readonly string[];
  /** Absent if there is nothing to say about the recording. */
  readonly recording?: RecordingReport | undefined;
}

export type NamedSimulation = SimulationReplayReport & { readonly name: string };

interface RecordingReport {
  readonly notes: readonly string[];
  /** The commands that shrink the diverging schedules of a cluster. */
  readonly shrink: readonly string[];
  /** Present only for a cluster. */
  readonly clusterRuns?: readonly RunEvidence[];
  readonly warnings?: readonly Problem[];
}

/** The result of shrinking a schedule of a cluster. */
export interface ScheduleShrinkReport extends Omit<ReportWithVerdict, "verdict">, ScheduleShrinkResult {
  readonly command: "shrink";
  /** The file of the original schedule, and the file to which the result was written. */
  readonly schedule: string;
  readonly saved: string | null;
  readonly runDir: string;
}

/** Evidence that the checks are able to fail. */
export interface SelfTestReport {
  /**
   * The negative traces, for which the header or `mustReject` specifies where they must be rejected. `refused`
   * counts those that were rejected as expected, and `missed` describes the others, if there are any.
   */
  readonly badTraces: {
    readonly total: number;
    readonly refused: number;
    readonly missed?: readonly string[];
  } | null;
  /** The mutations applied to conforming traces. */
  readonly mistakes: Tally | null;
  /** The mutants of the implementation that were tested. */
  readonly mutants: readonly MutantReport[] | null;
  /** The number of mutants that only `--all` tests. */
  readonly untried: number;
  /** Absent unless the config file requests witnesses and at least one trace conforms. */
  readonly witnesses?: WitnessTally;
}

/** The results of checking a sample of witnesses with plain TLC. */
export interface WitnessTally {
  readonly accepted: number;
  readonly rejected: number;
  readonly unevaluated: number;
}

/** The result for one mutant (a seeded bug in the implementation). */
export interface MutantReport {
  readonly name: string;
  readonly description: string;
  /** What killed the mutant first: a replay, a negative test (`forbidden step`), a recorded trace or a simulation. */
  readonly caughtBy: "replay" | "forbidden step" | "trace" | "simulation" | null;
  /** The cfg file and step, or the trace file and line, that killed the mutant. */
  readonly where: string | null;
}

export const declaresNoTraces = ({ notDeclared }: ProjectReport): boolean =>
  notDeclared.includes("traces") && notDeclared.includes("record");

/** Returns the mutants that fail a run. A slow model that tests the driver, and was skipped, might still kill one. */
export const survivingMutants = ({
  selfTest,
  leftOut,
  testsLeftOut = leftOut,
}: ProjectReport): readonly MutantReport[] =>
  testsLeftOut > 0 ? [] : (selfTest.mutants ?? []).filter(({ caughtBy }) => caughtBy === null);

export interface CodeLocation {
  readonly file: string;
  readonly line: number;
}

/** The links between source code and the actions of the specs. */
export interface DriftReport {
  readonly command: "drift";
  /** The number of source files scanned. */
  readonly files: number;
  /** The base commit. Linked code that has changed since this commit is reported. */
  readonly since?: string;
  readonly actions: readonly {
    readonly name: string;
    /** The code locations that are explicitly linked to the action. */
    readonly places: readonly CodeLocation[];
    /**
     * If there are no explicit links: the declarations (functions, constants and so on) with the action's
     * name.
     */
    readonly alike?: readonly CodeLocation[];
  }[];
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** The combined coverage of several checks. */
export interface CoverageFilesReport extends Pick<CoverageDocument, "spec" | "checks" | "traces"> {
  readonly command: "coverage";
  readonly files: readonly string[];
  readonly coverage: CoverageReport;
}

/** The reports of commands that have no verdict. */
type ReportWithoutVerdict =
  | { readonly command: "debug"; readonly traces: readonly TraceReport[] }
  | { readonly command: "doctor"; readonly healthy: boolean; readonly facts: readonly DoctorCheck[] }
  | { readonly command: "init"; readonly written: readonly string[]; readonly kept: readonly string[] }
  | { readonly command: "show"; readonly file: string; readonly opened: boolean }
  | { readonly command: "types"; readonly file: string | null; readonly text: string }
  | {
      readonly command: "record";
      readonly traces: readonly {
        readonly file: string;
        readonly events: number;
        readonly operations: number;
        readonly otherEvents: number;
      }[];
      readonly failures: readonly string[];
      readonly notes: readonly string[];
    };

/** Returns whether a command has run. The report of one that could not start has neither a verdict nor a duration. */
export const hasResults = (report: Report): report is ResultReport =>
  report.verdict !== null || report.durationMs !== undefined;

/** Returns the trace validation reports contained in a report. */
export const checkReportsIn = (report: Report): readonly CheckReport[] => {
  if (!hasResults(report)) return [];
  if (report.command === "run") return report.targets.flatMap(({ check }) => check ?? []);
  if (report.command !== "check") return [];
  return "checks" in report ? report.checks : [report];
};
