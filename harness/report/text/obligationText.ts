import type { PendingObligation, TraceReport } from "../../check/checkReport.ts";
import { groupItems } from "../../common/collections.ts";
import { pluralize, truncateText } from "../../common/text.ts";
import { flattenLines, formatBindings } from "../lines.ts";

/** The maximum number of instances listed per property without `verbose`. */
const MAX_INSTANCES = 5;

/** Lists obligations, one per line. `file` is the trace. */
export const formatObligations = (
  file: string,
  obligations: readonly PendingObligation[],
  verbose: boolean,
): readonly string[] =>
  groupItems(obligations, ({ name }) => name).flatMap((instances) => {
    const listed = verbose ? instances : instances.slice(0, MAX_INSTANCES);
    return flattenLines(
      listed.map((instance) => `    ${formatObligation(file, instance)}`),
      listed.length < instances.length &&
        `    and ${instances.length - listed.length} more of ${instances[0].name}`,
    );
  });

const formatObligation = (file: string, { name, goal, args, since, deadline }: PendingObligation): string => {
  const instance = formatBindings(args).join(", ");
  const start =
    since === null
      ? "the start"
      : `event ${since.event}${since.action === null ? "" : `, ${since.action}`} (${since.file ?? file}:${since.line})`;
  const limit = deadline?.steps === undefined ? `${deadline?.ms} ms` : pluralize(deadline.steps, "step");
  return `${name}${instance && ` for ${instance}`}: waiting for ${truncateText(goal)} since ${start}${deadline ? `, with a deadline of ${limit}` : ""}`;
};

/** Formats the obligations that are pending at the end of a trace that does not diverge. */
export const formatPending = ({ file, pending }: TraceReport, verbose: boolean): readonly string[] => {
  if (pending === undefined) return [];
  const { obligations, hasOtherOrders, untracked = [] } = pending;
  return flattenLines(
    obligations.length > 0 &&
      `  still pending at the end${hasOtherOrders ? ", in the order that was found" : ""}:`,
    formatObligations(file, obligations, verbose),
    untracked.map((reason) => `  unknown whether anything is pending, because ${truncateText(reason, 300)}`),
  );
};
