import { joinNames } from "../common/text.ts";
import type { ProjectReport, RunReport } from "./report.ts";

/** Says for which systems a run has checked no code, because its verdict alone would suggest otherwise. */
export const describeUncheckedCode = ({ targets, shard }: RunReport): string | undefined => {
  if (targets.some(({ stopped }) => stopped)) return "--bail skipped the checks after the first failure";
  const names = targets.filter((project) => !hasCheckedCode(project)).map(({ name }) => name);
  if (names.length === 0) return undefined;
  const systems = names.length === targets.length ? "" : ` for ${joinNames(names)}`;
  return `no code was checked${systems}${shard === undefined ? "" : " in this shard"}`;
};

const hasCheckedCode = ({
  check,
  replays,
  simulations = [],
  regressions = [],
  failures,
  selfTest,
}: ProjectReport): boolean =>
  check !== null ||
  [replays, simulations, regressions, failures, selfTest.mutants ?? []].some(({ length }) => length > 0);
