import type { Problem } from "../../traces/problem.ts";
import type { BranchPlace } from "../check/result/coverageReport.ts";
import { cut, problemLines } from "../text.ts";

/** A line, several, or none: `count > 0 && "..."` is a line that only some reports have. */
export type Lines = string | readonly string[] | false | undefined;

export const asLines = (...parts: readonly Lines[]): readonly string[] =>
  parts.flat().filter((part) => typeof part === "string");

export const asText = (...parts: readonly Lines[]): string => asLines(...parts).join("\n");

/** `title: a, b, c`; no line for an empty list. */
export const listLine = (title: string, items: readonly string[]): Lines =>
  items.length > 0 && `${title}: ${items.join(", ")}`;

export const errorLines = (errors: readonly Problem[]): readonly string[] =>
  errors.flatMap((problem) => problemLines("error", problem));

/** `x = 1` for each name; long values are cut. */
export const equations = (values: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(values).map(([name, value]) => `${name} = ${cut(value)}`);

export const placeText = ({ module, line, column }: BranchPlace): string => `${module}.tla:${line}:${column}`;
