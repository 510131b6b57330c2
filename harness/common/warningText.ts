import { groupBy } from "../../traces/groupBy.ts";
import type { Problem } from "../../traces/problem.ts";
import { isDoubt } from "./doubts.ts";
import { escapeLine, pluralize, problemLines } from "./text.ts";
import { acknowledgementOf, isAcknowledged, isOnlyCounted } from "./warnings.ts";

/** Formats a warning on a single line, with its suggested fix or the reason why it is acknowledged. */
export const warningLine = ({ repair, acknowledged, ...warning }: Problem): string => {
  const [head] = problemLines(acknowledged === undefined ? "warning" : "acknowledged", {
    ...warning,
    message: escapeLine(warning.message),
  });
  const rest = acknowledged === undefined ? repair : `Reason: ${acknowledged}`;
  return escapeLine([head, rest].filter(Boolean).join(". "));
};

/** Formats the warnings of a report. Without `verbose`, the acknowledged warnings are only counted. */
export const warningLines = (warnings: readonly Problem[], verbose = false): readonly string[] => {
  const counted = verbose ? [] : warnings.filter(isOnlyCounted);
  const listed = verbose ? warnings : withoutRepeats(warnings.filter((warning) => !isOnlyCounted(warning)));
  const open = warnings.filter((warning) => !isAcknowledged(warning));
  const codes = [...new Set(counted.map(({ code }) => code))].join(", ");
  return [
    ...listed.flatMap((warning) =>
      isAcknowledged(warning) ? warningLine(warning) : problemLines("warning", warning),
    ),
    ...formatAcknowledgements(open),
    ...(counted.length === 0 ? [] : [`${pluralize(counted.length, "warning")} acknowledged: ${codes}`]),
  ];
};

/**
 * Shows a doubt only for the first file that has it, and counts the others. Doubts are the same if they have the same
 * subject, such as a row of `patterns`, and the same fix.
 */
const withoutRepeats = (warnings: readonly Problem[]): readonly Problem[] => {
  const keyOf = (warning: Problem): string | Problem =>
    isDoubt(warning) && warning.file !== undefined && !isAcknowledged(warning)
      ? JSON.stringify([warning.code, warning.about, warning.repair ?? warning.message])
      : warning;
  return [...groupBy(warnings, keyOf).values()].flatMap(([first, ...others]) => {
    const { size } = new Set(others.map(({ file }) => file).filter((file) => file !== first.file));
    const suffix = size === 0 ? "" : ` (likewise in ${pluralize(size, "other file")})`;
    const isShown = ({ file, message, source }: Problem): boolean =>
      file === first.file && message !== first.message && (first.about === undefined || source === undefined);
    return [{ ...first, message: first.message + suffix }, ...others.filter(isShown)];
  });
};

/** The entry for a code covers all of its doubts. */
const formatAcknowledgements = (warnings: readonly Problem[]): readonly string[] => {
  const doubts = warnings.filter(isDoubt);
  if (doubts.length === 0) return [];
  const byCode = groupBy(doubts, ({ code }) => code);
  const flags = [...byCode.keys()].map((code) => `--acknowledge ${code}`).join(" ");
  const entries = [...byCode.values()].map(acknowledgementOf).join(", ");
  return [
    `To accept the result without a fix, pass ${flags}, or add this to the config file: "acknowledge": [${entries}]`,
  ];
};
