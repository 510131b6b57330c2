import { parseTraceLine } from "../format/exactLine.ts";
import type { TraceHeader } from "../format/traceTypes.ts";
import { isTraceHeader } from "../format/validateLine.ts";
import { readTextPrefix } from "./regularFile.ts";

// What the name and the start of a file say about its format.

/** Returns whether a text starts with a trace header. */
export const isTraceStart = (text: string): boolean => /^\s*\{[^\n]*"format"\s*:\s*"tla-trace"/.test(text);

/** Returns the header of a trace. Without a valid one, the reader of the trace reports why. */
export const readHeader = async (file: string): Promise<TraceHeader | undefined> => {
  const [line = ""] = ((await readTextPrefix(file)) ?? "").trimStart().split("\n", 1);
  try {
    const header = parseTraceLine(line);
    return isTraceHeader(header) ? header : undefined;
  } catch {
    return undefined;
  }
};

/** Returns whether a file's name marks it as ITF, the Informal Trace Format of Apalache and Quint. */
export const isItfFile = (file: string): boolean => file.endsWith(".itf.json");

/**
 * Returns whether a text starts like an ITF file. The tools write ITF under any file name that they are
 * given.
 */
export const isItfStart = (text: string): boolean =>
  /^\s*(?:\[\s*)?\{/.test(text) && /"format"\s*:\s*"ITF"|015adr-trace/.test(text.slice(0, 2000));
