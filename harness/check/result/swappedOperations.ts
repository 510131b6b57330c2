import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import { pluralize } from "../../common/text.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";

/** Warns about the first trace that conforms only if events of one node are swapped, for equal and for missing times. */
export const swappedOperationWarnings = (traces: readonly ValidatedTrace[]): readonly Problem[] => {
  const swaps = traces
    .flatMap(({ file, outcome: { swapped, report } }) =>
      swapped && report.verdict === "conforms" ? { file, ...swapped } : [],
    )
    .toSorted((left, right) => (left.file < right.file ? -1 : 1));
  return [...groupBy(swaps, ({ time }) => time === undefined).values()].map(([swap, ...others]) => {
    const { file, node, time, first, second, isNeeded } = swap;
    const suffix = others.length === 0 ? "" : ` (likewise in ${pluralize(others.length, "other trace")})`;
    const earlier = first.file === second.file ? `line ${first.line}` : `${first.file ?? file}:${first.line}`;
    const claim = isNeeded ? "conforms only" : "may conform only";
    const event = `this event of the node ${JSON.stringify(node)}`;
    const [cause, remedy] =
      time === undefined
        ? [
            `${event} was ordered before ${earlier}, which a step without a time allows`,
            "give each step its time in at",
          ]
        : [
            `${event} was ordered before ${earlier}, which ends at the same time (${time}) as this one begins`,
            "log the times with a finer clock",
          ];
    return {
      code: "VAC017",
      file: second.file ?? file,
      line: second.line,
      message: `the run ${claim} because ${cause}${suffix}`,
      repair: `If each node is one thread, ${remedy}.`,
    };
  });
};
