import { existsSync } from "node:fs";
import { InvalidArgumentError } from "commander";
import { parseReporter, REPORTERS, type Reporter } from "../../report/reporter.ts";
import type { Shard } from "../../common/shard.ts";
import { MAX_OPTION_VALUE, parseDuration } from "../session/options.ts";

// Option value parsers. Commander rejects invalid values before the command starts.

/** Returns a parser for an integer from 1 to `max`. */
export const integerParser =
  (max = MAX_OPTION_VALUE, min = 1) =>
  (text: string): number => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}.`);
  };

/** Parses `all`, `none` or a fraction into a number from 0 to 1. */
export const parseFraction = (text: string): number => {
  const value = text === "all" ? 1 : text === "none" ? 0 : Number(text);
  if (value === 1 || value === 0 || /^0?\.\d+$/.test(text)) return value;
  throw new InvalidArgumentError("Expected all, none or a fraction such as 0.01.");
};

const MAX_SHARDS = 1000;

/** Parses the value of `--shard`, such as `2/5`. */
export const parseShard = (text: string): Shard => {
  const [, index = 0, of = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (index >= 1 && index <= of && of <= MAX_SHARDS) return { index, of };
  throw new InvalidArgumentError(
    "Expected a shard number and the number of shards, such as 2/5 for the second of five.",
  );
};

/** Parses one `--reporter` value and appends it to the previous ones. */
export const parseReporterOption = (
  text: string,
  previous: readonly Reporter[] = [],
): readonly Reporter[] => {
  const reporter = parseReporter(text);
  if (reporter === null) throw new InvalidArgumentError(`Available reporters: ${REPORTERS.join(", ")}.`);
  if (reporter.name === "blob" && reporter.file === undefined)
    throw new InvalidArgumentError("The blob reporter needs a file: blob=FILE.");
  return [...previous, reporter];
};

/** Parses one `--acknowledge` value and appends it to the previous ones. */
export const parseProblemCode = (text: string, previous: readonly string[] = []): readonly string[] => {
  if (/^[A-Z]{3}\d{3}$/.test(text)) return [...previous, text];
  throw new InvalidArgumentError("Expected the code of one warning, such as TRC071.");
};

/** Parses the value of `--simulate`: a number of behaviours, or a duration, which stays text. */
export const parseSimulationSize = (text: string): number | string => {
  if (/^\d+$/.test(text)) return integerParser()(text);
  if (parseDuration(text) > 0) return text;
  throw new InvalidArgumentError("Expected a number of behaviours, or a time such as 60s, 10m or 1h.");
};

/** Checks a duration, which stays text. */
export const parseTimeLimit = (text: string): string => {
  if (parseDuration(text) > 0) return text;
  throw new InvalidArgumentError("Expected a time such as 60s, 10m or 1h.");
};

/** Parses one word after `--invariants`, which takes all words up to the next option, and appends it to the others. */
export const parseInvariantName = (text: string, previous?: readonly string[] | false): readonly string[] => {
  if (existsSync(text) || /^(?:-|[^\s()]*(?:[/\\*][^\s()]*|\.\w+))$/.test(text))
    throw new InvalidArgumentError(
      "This looks like a file, but every word up to the next option is an invariant. Put files before --invariants, or after --. If it is an invariant, pass it to --invariant.",
    );
  return [...(previous || []), text];
};
