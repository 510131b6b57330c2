import { joinNames } from "../../common/text.ts";
import type { StateMultiplier, StuckReport } from "../checkReport.ts";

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

const MAX_VARIABLES = 6;

export const describeVariables = (variables: readonly string[]): string =>
  `the states at that point differ in ${joinNames(variables, MAX_VARIABLES)}`;

/** Formats what has multiplied the states of a search, for its progress and for the report. */
export const formatMultipliers = (
  { states, multipliers, variables = [] }: Omit<StuckReport, "next">,
  runFile: string,
): readonly string[] => [
  ...(multipliers.length > 0 ? [`  what multiplied its ${states.toLocaleString("en-US")} states:`] : []),
  ...multipliers.flatMap((multiplier) => [
    `    ${describeMultiplier(multiplier, states, runFile)}`,
    `      try: ${multiplier.repair}`,
  ]),
  ...(variables.length > 0 ? [`  ${describeVariables(variables)}`] : []),
];
