import { mistakeOf } from "../../traces/format/repeatedProblems.ts";
import { groupItems } from "../common/collections.ts";
import type { Problem } from "../../traces/problem.ts";
import type { BranchLocation } from "../check/coverage/coverageReport.ts";
import { escapeLine, truncateText, problemLines } from "../common/text.ts";
import { formatModulePlace } from "../common/definitionsPlace.ts";

/** Zero or more lines. Allowing `false` lets a caller write a conditional line as `count > 0 && "..."`. */
export type Lines = string | readonly string[] | false | undefined;

/** Each string becomes exactly one line, whatever logged text it contains. Split a longer text with `hangingLines`. */
export const flattenLines = (...parts: readonly Lines[]): readonly string[] =>
  parts.flat().flatMap((part) => (typeof part === "string" ? escapeLine(part) : []));

export const joinLines = (...parts: readonly Lines[]): string => flattenLines(...parts).join("\n");

/** Returns the lines of a formatted report, so that it can be part of another. */
export const linesOfReport = (text: string): readonly string[] => text.split("\n");

/** Formats `title: a, b, c`, or no line for an empty list. */
export const formatListLine = (title: string, items: readonly string[]): Lines =>
  items.length > 0 && `${title}: ${items.join(", ")}`;

/** Formats errors. A mistake that occurs in several logs or runs is shown once, at its first location. */
export const formatErrors = (errors: readonly Problem[]): readonly string[] =>
  groupItems(errors, (problem) =>
    /^(?:TRC0[34]\d|CFG07[34]|CFG(?:095|10[02]|12[23]))$/u.test(problem.code)
      ? mistakeOf(problem)
      : JSON.stringify(problem),
  ).flatMap((group) => {
    const [first] = group;
    if (group.length === 1) return problemLines("error", first);
    const files = new Set(group.map(({ file }) => file)).size;
    const counts = new Map(group.map(({ file, line, count = 1 }) => [JSON.stringify([file, line]), count]));
    const lines = [...counts.values()].reduce((sum, count) => sum + count);
    // Some errors end the reading of a file, so one error per file is no count of lines.
    const extent = flattenLines(lines > files && `on ${lines} lines`, files > 1 && `in ${files} files`).join(
      " ",
    );
    const message = extent === "" ? first.message : `${first.message} (${extent})`;
    return problemLines("error", { ...first, count: undefined, message });
  });

/** Formats each value as `x = 1`, truncating long values. */
export const formatBindings = (values: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(values).map(([name, value]) => `${name} = ${truncateText(value)}`);

export const formatSpecLocation = ({ module, line, column }: BranchLocation): string =>
  formatModulePlace(module, line, column);

/** Joins items as `a, b and c`. */
export const joinWithAnd = (parts: readonly string[]): string =>
  parts.length < 2 ? parts.join("") : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1) ?? ""}`;
