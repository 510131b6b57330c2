import { isObject, jsonText, scanJson } from "../../../traces/format/jsonValue.ts";
import { parsePatternTable } from "../../../traces/logs/patterns/patternTable.ts";
import { isTimeZone } from "../../../traces/logs/times/timeZone.ts";
import type { SystemConfig } from "./configTypes.ts";
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";

/** Returns why the keys for logs in a config file are invalid, or cannot be combined. */
export const findLogKeyError = (system: Partial<SystemConfig>): string | undefined => {
  const { patterns, header, fromLog, constants, start, maySkip, lateEvents, timeZone } = system;
  if (timeZone !== undefined && patterns === undefined)
    return "timeZone needs patterns, because the at of fromLog or of a trace file is taken as it is";
  if (timeZone !== undefined && !isTimeZone(timeZone))
    return `timeZone must be "UTC", a name such as "Europe/Berlin" or an offset such as "+05:30", not ${jsonText(timeZone)}`;
  if (patterns !== undefined) {
    const other = (["fromLog", "fromRun", "lateEvents"] as const).find((key) => system[key] !== undefined);
    if (other !== undefined) return `patterns cannot be combined with ${other}`;
    const table = parsePatternTable(patterns, header);
    return typeof table === "string" ? table : undefined;
  }
  if (header !== undefined) return "header needs patterns, because fromLog receives the whole line";
  if (fromLog !== undefined) return undefined;
  if (constants !== undefined || typeof start === "function")
    return 'constants, or a function for start, needs fromLog or patterns. A trace file has its constants in the header, and its start in an Init event (start: "logged")';
  if (maySkip !== undefined)
    return "maySkip needs fromLog or patterns, because no line of a trace file is skipped";
  return lateEvents === undefined
    ? undefined
    : "lateEvents needs fromLog; in a trace file, write late in every line";
};

/** JSON keeps the last of two equal keys, whereas the first matching row should win. */
export const findRepeatedRow = (json: string, config: unknown): string | undefined => {
  const systems = isObject(config) ? [config, config["projects"]].flat() : [];
  const rows = systems.filter(isObject).flatMap(({ patterns }) => Object.keys(patterns ?? {}));
  const repeated = scanJson(json).duplicateKeys.find((key) => rows.includes(key));
  return repeated && `patterns has the row ${jsonText(repeated)} twice`;
};

/** Returns the converter for valid patterns. It cannot be called until `bindPatterns` has given it a spec. */
export const unboundConverter = (
  rows: NonNullable<SystemConfig["patterns"]>,
  header: SystemConfig["header"],
  maySkip: LogConverter["maySkip"],
): LogConverter => {
  const patterns = parsePatternTable(rows, header);
  if (typeof patterns === "string") throw new Error(patterns);
  const convert = (): never => {
    throw new Error("expected the patterns to be bound to a spec");
  };
  return {
    convert,
    keepsEarlier: false,
    patterns,
    maySkip,
    lateEvents: false,
  };
};
