import type { ItfValue } from "../../../traces/format/itf.ts";
import { toItf } from "./value.ts";
import { parseTlaValue } from "./valueParser.ts";

/**
 * Parses a value that is logged as TLC prints it, such as `[to |-> s1, acks |-> {1, 2}]`, for use in `fromLog`.
 * The text is never evaluated. Throws if it is not a value.
 */
export const fromTla = (text: string): ItfValue => toItf(parseTlaValue(text));
