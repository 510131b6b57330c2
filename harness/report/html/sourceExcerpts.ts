import type { FailureSides, SourceLine } from "../../common/failureSides.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import type { PageExcerpt, PageSides } from "./pageData.ts";

type Context = readonly [linesBefore: number, linesAfter: number];

const SPEC_CONTEXT: Context = [5, 5];

/** A line of code is usually the start of a function. */
const CODE_CONTEXT: Context = [2, 24];

const MAX_LINE_LENGTH = 200;

/** Adds the surrounding source text to each line that a failure points to. */
export const excerptSides = (
  { action, spec, code }: FailureSides,
  linesOf: (file: string) => readonly string[],
): PageSides => ({
  action,
  spec: spec.map((source) => excerpt(source, linesOf(source.file), SPEC_CONTEXT)),
  code: code?.map((source) => excerpt(source, source.locationOnly ? [] : linesOf(source.file), CODE_CONTEXT)),
});

const excerpt = (
  { file, line, note, locationOnly }: SourceLine,
  fileLines: readonly string[],
  [before, after]: Context,
): PageExcerpt => {
  const firstLine = Math.max(1, line - before);
  const lines = fileLines[line - 1] === undefined ? [] : fileLines.slice(firstLine - 1, line + after);
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((index) => index >= 0));
  return {
    file: toDisplayPath(file),
    line,
    note,
    locationOnly,
    firstLine,
    lines: lines.map((text) => shorten(text.slice(indent))),
  };
};

const shorten = (text: string): string =>
  text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text;
