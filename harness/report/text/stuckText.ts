import type { BlockedEvent, TraceReport } from "../../check/checkReport.ts";
import { formatMultipliers } from "../../check/search/multiplierText.ts";
import { flattenLines } from "../lines.ts";
import { formatEventStep, formatReasonGroups } from "./divergenceText.ts";

export const PROVISIONAL_NOTE = "a state or an order that was not tried may still match";

/** Formats the furthest point of a search that was stopped, and what multiplied its states. */
export const formatStuck = ({ file, stuck }: TraceReport, verbose: boolean): readonly string[] => {
  if (stuck === undefined) return [];
  const { next } = stuck;
  return flattenLines(
    next.length > 0 && `  the search got no further than this (provisional: ${PROVISIONAL_NOTE}):`,
    next.flatMap((event) => [
      `    ${describeNextEvent(event, file)}`,
      ...formatReasonGroups(event.why, event, verbose).map((line) => `      ${line}`),
    ]),
    formatMultipliers(stuck, file),
  );
};

export const describeNextEvent = (event: BlockedEvent, runFile: string): string => {
  const { file = runFile, line, after, why: reasons } = event;
  const prefix = `${file}:${line}: ${formatEventStep(event)}`;
  if (after !== undefined) return `${prefix} must wait for ${after.file ?? runFile}:${after.line}`;
  return `${prefix} ${reasons.length === 0 ? "was next" : "did not match"}`;
};
