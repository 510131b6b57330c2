import { joinNames, pluralize } from "../../common/text.ts";
import type { Verdict } from "../../common/verdict.ts";
import { declaresNoTraces, survivingMutants, type ProjectReport, type RunReport } from "../report.ts";

export interface CheckOutcome {
  /** Names the check, and for a failure also its extent. */
  readonly check: string;
  /** Null if the check ended with an error, which then determines the exit code. */
  readonly verdict: Verdict | null;
  readonly outdated?: true | undefined;
}

/** Returns whether state counts are outdated, and every other check has passed. */
export const isOnlyOutdated = (outcomes: readonly CheckOutcome[]): boolean =>
  outcomes.some(({ outdated }) => outdated) &&
  outcomes.every(({ verdict, outdated }) => outdated ?? verdict === "conforms");

export const isOutdatedRun = ({ targets, errors, shard }: RunReport): boolean =>
  errors.length === 0 &&
  targets.every(({ stopped }) => !stopped) &&
  isOnlyOutdated(targets.flatMap((project) => listCheckOutcomes(project, shard !== undefined)));

/** Lists the outcomes that decide the verdict of a system. Its self-tests count only if they fail. */
export const listCheckOutcomes = (project: ProjectReport, isShard: boolean): readonly CheckOutcome[] => {
  const { model, replays, simulations = [], regressions = [], failures } = project;
  const unreached = isShard ? [] : listUnreached(project);
  return [
    ...model.models.map(({ name, verdict, outdated }) => ({
      check: `${outdated ? "state counts of " : ""}model ${name}`,
      verdict,
      outdated,
    })),
    ...outcomeIf(failures.length > 0, "recording", "diverges"),
    ...traceOutcomes(project, isShard),
    ...outcomeIf(unreached.length > 0, `mustReach (${joinNames(unreached)})`, null),
    ...replays.map(({ verdict }) => ({ check: "model-based testing", verdict })),
    ...simulations.map(({ verdict }) => ({ check: "simulation", verdict })),
    ...regressions.map(({ verdict }) => ({ check: "regression tests", verdict })),
    ...selfTestOutcomes(project),
  ];
};

export const listUnreached = ({ mustReach = [] }: ProjectReport): readonly string[] =>
  mustReach.flatMap(({ name, reachedBy }) => (reachedBy === null ? name : []));

const outcomeIf = (applies: boolean, check: string, verdict: Verdict | null): readonly CheckOutcome[] =>
  applies ? [{ check, verdict }] : [];

const traceOutcomes = (project: ProjectReport, isShard: boolean): readonly CheckOutcome[] => {
  const { check, stopped = false } = project;
  // In a sharded run, another shard may validate the traces.
  if (check === null)
    return outcomeIf(!declaresNoTraces(project) && !isShard && !stopped, "trace validation", "inconclusive");
  const verdict = check.verdict ?? "inconclusive";
  const { length } = check.traces.filter((trace) => trace.verdict === verdict);
  const extent = `${length} of ${pluralize(check.traces.length, "trace")}`;
  return [{ check: length === 0 ? "trace validation" : extent, verdict }];
};

const selfTestOutcomes = (project: ProjectReport): readonly CheckOutcome[] => {
  const { badTraces, mistakes: traceMutations, witnesses } = project.selfTest;
  const accepted = badTraces === null ? 0 : badTraces.total - badTraces.refused;
  const survivors = survivingMutants(project).length;
  return [
    ...outcomeIf(accepted > 0, `negative traces (${accepted} not rejected as expected)`, "diverges"),
    ...outcomeIf(survivors > 0, `mutants (${survivors} not detected)`, "diverges"),
    ...outcomeIf(traceMutations?.killed === 0, "trace mutations (none detected)", "inconclusive"),
    ...outcomeIf((witnesses?.rejected ?? 0) > 0, "independent recheck (rejected by plain TLC)", null),
  ];
};
