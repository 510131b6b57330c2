import { success, type Result } from "../../../traces/problem.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Converters, ConvertibleSpec } from "./converters.ts";
import { bindPatterns } from "./patterns/bindPatterns.ts";

/** Tells the converters of a config file what they need to know of the spec. Problems: those of `bindPatterns`. */
export const bindConverters = (converters: Converters, spec: DeclaredSpec): Result<ConvertibleSpec> => {
  const { fromLog } = converters;
  if (fromLog === undefined) return success({ spec, converters });
  const hasDeadlines = Object.values(spec.declarations.deadlines ?? {}).some(({ ms }) => ms !== undefined);
  return bindPatterns({ spec, converters: { ...converters, fromLog: { ...fromLog, hasDeadlines } } });
};
