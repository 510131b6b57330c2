import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import type { Choice, ConfigKeys, Problem } from "../../../traces/problem.ts";
import { declaresSkew } from "../../check/assemble/logClocks.ts";
import { timeUseOf } from "../../check/assemble/timeStats.ts";
import { MERGE_CHOICE, skewChoice, ZONE_CHOICE } from "./choices.ts";
import { describeTimes, proposeHeaders } from "./proposeHeader.ts";
import { proposeRows, type ProposedRow } from "./proposeRows.ts";
import { proposeSkips } from "./proposeSkips.ts";
import { withHeader, withRows } from "./trialTables.ts";
import { sampleRecords } from "./readLogs.ts";
import type { Project } from "../config/project.ts";

/** All that a config file lacks for some logs. */
export interface Proposal {
  readonly declarations: ConfigKeys;
  readonly choices: readonly Choice[];
  /** The new rows of `patterns`. */
  readonly rows: readonly ProposedRow[];
  /** The first line for which no row could be written, as in `app.log:7`. */
  readonly unsettled?: string | undefined;
}

interface Declared extends Pick<Project, "declarations" | "converters"> {
  /** The actions of the spec that no row takes. */
  readonly unmappedActions?: readonly string[];
}

type Runs = readonly (readonly string[])[];

/** Reads the logs, and tries each proposal on them. Each of `runs` has the files that `merge` would make one run. */
export const proposeDeclarations = async (
  runs: Runs,
  { declarations, converters, unmappedActions = [] }: Declared,
  errors: readonly Problem[],
  signal?: AbortSignal,
): Promise<Proposal> => {
  const { fromLog, fromRun } = converters;
  const { merge, skew } = declarations;
  const lacksMerge = merge === undefined && fromRun === undefined && runs.flat().length > 1;
  const isMerged = merge !== false || fromRun !== undefined;
  const hasSeveralClocks = isMerged && runs.some((files) => groupRotatedFiles(files).logs.length > 1);
  const lacksSkew = hasSeveralClocks && !declaresSkew(declarations);
  const mergeChoices = lacksMerge ? [MERGE_CHOICE] : [];
  if (fromLog?.patterns === undefined) {
    const { maySkip, hasCauses, hasTimes } = await proposeSkips(runs, converters, signal);
    const asksSkew =
      (lacksSkew && !hasCauses) ||
      (!declaresSkew(declarations) && errors.some(({ code }) => code === "CFG134"));
    const timeStep = hasTimes ? undefined : "fromLog must return the time of each record as at";
    return {
      declarations: maySkip ? { maySkip } : {},
      choices: [...mergeChoices, ...(asksSkew ? [skewChoice(lacksMerge, timeStep)] : [])],
      rows: [],
    };
  }
  const { hasDeadlines } = timeUseOf(declarations);
  const usesTimes = hasDeadlines || lacksSkew || (hasSeveralClocks && skew !== undefined);
  const sample = await sampleRecords(runs.flat());
  const headers = proposeHeaders(fromLog.patterns, sample, usesTimes);
  const table = withHeader(fromLog.patterns, headers[0]);
  const { patterns, rows, unsettled } = await proposeRows(
    runs.flat(),
    { ...fromLog, patterns: table, unmappedActions },
    sample,
    signal,
  );
  const times = describeTimes(patterns ? withRows(table, patterns) : table, sample);
  const lacksZone = usesTimes && times === "local" && declarations.timeZone === undefined;
  const timeStep = times === "unread" ? "header must read the time with {@time:LAYOUT}" : undefined;
  return {
    declarations: { ...(headers.length === 1 && { header: headers[0] }), ...(patterns && { patterns }) },
    choices: [
      ...(headers.length > 1 ? [dateOrderChoice(headers)] : []),
      ...mergeChoices,
      ...(lacksSkew ? [skewChoice(lacksMerge, timeStep)] : []),
      ...(lacksZone || errors.some(({ code }) => code === "CFG135") ? [ZONE_CHOICE] : []),
    ],
    rows,
    unsettled,
  };
};

const dateOrderChoice = (headers: readonly string[]): Choice => ({
  question: "In which order do the dates have their day, month and year?",
  options: headers.map((header) => ({ declarations: { header }, meaning: "" })),
});
