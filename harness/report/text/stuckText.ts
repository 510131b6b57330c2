import type { BlockedEvent, StateMultiplier, TraceReport } from "../../check/checkReport.ts";
import { flattenLines } from "../lines.ts";
import { formatEventStep, formatReasonGroups } from "./divergenceText.ts";

export const PROVISIONAL_NOTE = "a state or an order that was not tried may still match";

/** Formats the furthest point of a search that was stopped, and what multiplied its states. */
export const formatStuck = ({ file, stuck }: TraceReport, verbose: boolean): readonly string[] => {
  if (stuck === undefined) return [];
  const { next, states, multipliers } = stuck;
  return flattenLines(
    next.length > 0 && `  the search got no further than this (provisional: ${PROVISIONAL_NOTE}):`,
    next.flatMap((event) => [
      `    ${describeNextEvent(event, file)}`,
      ...formatReasonGroups(event.why, event, verbose).map((line) => `      ${line}`),
    ]),
    multipliers.length > 0 && `  what multiplied its ${states.toLocaleString("en-US")} states:`,
    multipliers.flatMap((multiplier) => [
      `    ${describeMultiplier(multiplier, states, file)}`,
      `      try: ${multiplier.repair}`,
    ]),
  );
};

export const describeNextEvent = (event: BlockedEvent, runFile: string): string => {
  const { file = runFile, line, after, why: reasons } = event;
  const prefix = `${file}:${line}: ${formatEventStep(event)}`;
  if (after !== undefined) return `${prefix} must wait for ${after.file ?? runFile}:${after.line}`;
  return `${prefix} ${reasons.length === 0 ? "was next" : "did not match"}`;
};

const KIND_NAMES: Readonly<Record<StateMultiplier["kind"], string>> = {
  silent: "silent steps",
  choice: "values that events do not log",
  initial: "initial states",
  order: "orders of concurrent events",
  late: "positions of late events",
  indeterminate: "indeterminate operations",
};

export const describeMultiplier = (multiplier: StateMultiplier, total: number, runFile: string): string => {
  const { kind, states, action, file = runFile, line } = multiplier;
  const share = `${Math.round((100 * states) / total)}% ${KIND_NAMES[kind]}`;
  if (line !== undefined) return `${share}, such as ${action ?? "the event"} at ${file}:${line}`;
  return action === undefined ? share : `${share} of ${action}`;
};
