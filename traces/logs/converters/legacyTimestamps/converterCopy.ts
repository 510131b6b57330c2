import { inspect } from "node:util";
import { takeEntryNotes } from "../../../histories/entryNotes.ts";
import { callExactly, type Call } from "./exactCallbacks.ts";
import type { FromLog, LogPlace } from "../../logEvent.ts";
import { createEarlier, toConverter } from "../converter.ts";
import { snapshotEvents, snapshotRecords, type Rounding } from "../snapshot.ts";

/** The functions of one system in a config file, which may share state. */
export type Functions = Readonly<Record<string, unknown>>;

/** The `fromLog` of a config file that was loaded again. It gets its own copy of each record, with its own rounding. */
export class ConverterCopy {
  readonly functions: Functions;
  /** For each log, the records that this copy has received, of which `filled` are in its `earlier`. */
  readonly logs = new Map<string, { readonly records: unknown[]; earlier: unknown[]; filled: number }>();
  readonly #rounding: Rounding;

  constructor(functions: Functions, rounding: Rounding) {
    this.functions = functions;
    this.#rounding = rounding;
  }

  /** The copy whose events count needs the reader's `earlier`, on which a history keeps its pending operations. */
  call(original: unknown, place: LogPlace, isProbe: boolean): Call {
    const fromLog = this.functions["fromLog"] as FromLog;
    const converter = toConverter(fromLog);
    const log = this.logs.get(place.file) ?? { records: [], earlier: createEarlier(converter), filled: 0 };
    this.logs.set(place.file, log);
    if (!isProbe && log.earlier !== place.earlier)
      [log.earlier, log.filled] = [place.earlier as unknown[], 0];
    const position = converter.keepsEarlier ? place.earlier.length : 0;
    for (; log.filled < position; log.filled += 1) log.earlier[log.filled] = log.records[log.filled];
    const snapshot = this.functions["fromRun"] === undefined ? snapshotEvents : snapshotRecords;
    // Copying `place` would tell the reader that `isLast` was used.
    const readersEarlier = place.earlier;
    Object.assign(place, { earlier: log.earlier });
    const convert = (record: unknown): unknown => {
      log.records[position] ??= record;
      return snapshot(fromLog(record, place));
    };
    const call = callExactly(convert, original, this.#rounding);
    Object.assign(place, { earlier: readersEarlier });
    if (isProbe) takeEntryNotes(log.earlier);
    return call;
  }
}

const BUILT_IN_GLOBALS = new Set(Reflect.ownKeys(globalThis));

/** Describes the global variables, which all copies share. */
export const describeGlobals = (): string =>
  inspect(
    Reflect.ownKeys(globalThis)
      .filter((name) => !BUILT_IN_GLOBALS.has(name))
      .map((name) => Object.getOwnPropertyDescriptor(globalThis, name)),
    { depth: null, maxArrayLength: null, maxStringLength: null, customInspect: false },
  );
