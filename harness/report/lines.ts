import type { Problem } from "../../traces/problem.ts";
import type { BranchLocation } from "../check/result/coverageReport.ts";
import { truncateText, problemLines } from "../text.ts";

/** Zero or more lines. Allowing `false` lets a caller write a conditional line as `count > 0 && "..."`. */
export type Lines = string | readonly string[] | false | undefined;

export const flattenLines = (...parts: readonly Lines[]): readonly string[] =>
  parts.flat().filter((part) => typeof part === "string");

export const joinLines = (...parts: readonly Lines[]): string => flattenLines(...parts).join("\n");

/** Formats `title: a, b, c`, or no line for an empty list. */
export const formatListLine = (title: string, items: readonly string[]): Lines =>
  items.length > 0 && `${title}: ${items.join(", ")}`;

export const formatErrors = (errors: readonly Problem[]): readonly string[] =>
  errors.flatMap((problem) => problemLines("error", problem));

/** Formats each value as `x = 1`, truncating long values. */
export const formatBindings = (values: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(values).map(([name, value]) => `${name} = ${truncateText(value)}`);

export const formatSpecLocation = ({ module, line, column }: BranchLocation): string =>
  `${module}.tla:${line}:${column}`;

/** Joins items as `a, b and c`. */
export const joinWithAnd = (parts: readonly string[]): string =>
  parts.length < 2 ? parts.join("") : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1) ?? ""}`;
