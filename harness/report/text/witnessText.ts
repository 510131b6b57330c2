import type { TraceReport } from "../../check/checkReport.ts";
import { flattenLines } from "../lines.ts";

/** The maximum number of witness commands printed without `verbose`. */
const MAX_WITNESSES = 10;

/** Formats the command that checks each witness with plain TLC, or the reason why a trace has no witness. */
export const formatWitnesses = (
  traces: readonly TraceReport[],
  verbose: boolean,
  prefix = "",
): readonly string[] => {
  const witnesses = traces.flatMap(({ file, witness }) => (witness ? [{ file, ...witness }] : []));
  const checkableWitnesses = witnesses.filter(({ command }) => command !== undefined);
  const omittedCount = verbose ? 0 : checkableWitnesses.length - MAX_WITNESSES;
  return flattenLines(
    checkableWitnesses
      .slice(0, verbose ? undefined : MAX_WITNESSES)
      .flatMap(({ file, command = "" }) => [`witness      ${prefix}${file}: check it with`, `  ${command}`]),
    checkableWitnesses.some(({ integerJar }) => integerJar !== undefined) &&
      `needs        ${prefix}integers.jar before TLC on the class path, where a command names it: plain TLC has only 32-bit integers`,
    omittedCount > 0 && `and ${omittedCount} more (use --verbose or --json to list all witnesses)`,
    witnesses.flatMap(({ file, itf, reason }) =>
      reason === undefined
        ? []
        : `no witness   ${prefix}${file}: ${reason}${itf === undefined ? "" : `; the states are in ${itf}`}`,
    ),
    [...new Set(witnesses.flatMap(({ mappedValues }) => mappedValues ?? []))].map(
      (note) => `not covered  ${prefix}${note}`,
    ),
  );
};
