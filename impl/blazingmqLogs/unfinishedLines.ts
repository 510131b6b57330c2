import type { Incarnation } from "./cluster.ts";

/**
 * Takes from the last line of a process only what is certain. The line may be cut off. If it announces a record, the
 * broker may have been about to reject that record, unless the logs lack the lines that confirm a write anyway.
 */
export const settleLastLine = (incarnation: Incarnation, logsAcks: boolean): Incarnation => {
  const last = incarnation.lines.at(-1);
  const earlier = incarnation.lines.slice(0, -1);
  if (last === undefined || earlier.length === 0) return incarnation;
  const { entry } = last;
  if ("advisory" in entry && entry.advisory?.isCutOff === true) return { ...incarnation, lines: earlier };
  return logsAcks && entry.kind === "record" && entry.type !== "ACK"
    ? {
        ...incarnation,
        lines: [
          ...earlier,
          { ...last, entry: { ...entry, isIgnored: true, isUnconfirmed: !entry.isIgnored } },
        ],
      }
    : incarnation;
};
