import path from "node:path";
import { jsonText } from "../../../traces/format/jsonValue.ts";
import { OPEN_ACTION } from "../../../traces/logs/patterns/patternTable.ts";
import type { Choice, ConfigKeys } from "../../../traces/problem.ts";
import { escapeLine, pluralize } from "../../common/text.ts";
import type { Proposal } from "./proposeDeclarations.ts";

// Text from a log reaches these lines only through `jsonText`, so it stays data in the config file.

/** Formats a proposal as lines that can be pasted. Comments are left out for a config file in JSON. */
export const formatProposal = (proposal: Proposal, configFile: string): readonly string[] => {
  const { declarations, choices, rows, unsettled } = proposal;
  const keys = formatKeys(proposal, !configFile.endsWith(".json"));
  const open = rows.filter(({ action }) => action === OPEN_ACTION);
  const skips = "maySkip" in declarations || rows.some(({ action }) => action === null);
  return [
    ...(keys.length === 0
      ? []
      : [`Paste this into ${escapeLine(path.basename(configFile))}, in place of any such keys:`, ...keys]),
    ...(skips
      ? [
          `Read ${rows.length > 0 ? "every new row with null" : "every new entry of maySkip"} first. Its lines are skipped unchecked, and only you know whether they are steps.`,
        ]
      : []),
    ...(rows.some(({ action }) => action !== null && action !== OPEN_ACTION)
      ? ["Check that the further words of each new row with an action still mean that step."]
      : []),
    ...open.map(
      ({ pattern, place }) =>
        `Replace the "?" of ${jsonText(pattern)} with an action${nullAdviceFor(pattern)}. See ${escapeLine(place)}.`,
    ),
    ...(unsettled === undefined ? [] : [`Some lines still need a row, such as ${escapeLine(unsettled)}.`]),
    ...choices.flatMap((choice) => formatChoice(choice)),
  ];
};

/** A row that is no step must not name a value. */
const nullAdviceFor = (pattern: string): string => {
  const unnamed = pattern.replaceAll(/\{\{|\}\}|\{(?![@_])[^{}]*\}/g, (part) =>
    part.length === 2 ? part : "{_}",
  );
  return unnamed === pattern ? " or null" : `, or the row with ${jsonText(unnamed)}: null`;
};

const formatKeys = ({ declarations, rows }: Proposal, hasComments: boolean): readonly string[] => {
  const commentOn = (pattern: string): string => {
    const { count, place = "" } = (hasComments && rows.find((row) => row.pattern === pattern)) || {};
    return count === undefined
      ? ""
      : ` // new: ${pluralize(count, "line")}, first at ${jsonText(place).slice(1, -1)}`;
  };
  return Object.entries(declarations).flatMap(([key, value]) => {
    if (typeof value !== "object" || value === null) return `  ${formatInline({ [key]: value })}`;
    const isList = Array.isArray(value);
    const items = Object.entries(value).map(([name, item], index, { length }) => {
      const text = isList ? formatValue(item) : `${jsonText(name)}: ${formatValue(item)}`;
      return `    ${text}${index < length - 1 ? "," : ""}${isList ? "" : commentOn(name)}`;
    });
    return [`  "${key}": ${isList ? "[" : "{"}`, ...items, `  ${isList ? "]" : "}"},`];
  });
};

const formatValue = (value: unknown): string =>
  typeof value === "string" ? jsonText(value) : JSON.stringify(value);

const formatInline = (keys: ConfigKeys): string =>
  Object.entries(keys)
    .map(([key, value]) => `"${key}": ${formatValue(value)},`)
    .join(" ");

export const formatChoice = ({ question, options }: Choice): readonly string[] => {
  const width = Math.max(...options.map(({ declarations }) => formatInline(declarations).length));
  return [
    `${question} Add one of these:`,
    ...options.map(({ declarations, meaning }) =>
      `  ${formatInline(declarations).padEnd(width)}   ${meaning}`.trimEnd(),
    ),
  ];
};
