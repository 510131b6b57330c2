import { tracksPendingOperations } from "../histories/pendingOperations.ts";
import type { Problem } from "../problem.ts";
import { DeferredResult } from "./deferredResults.ts";
import { callExactly, roundFields, type Call, type Rounding } from "./exactCallbacks.ts";
import { findTimestamps, toNumbers } from "./findTimestamps.ts";
import type { FromLog, FromRecords, FromRun, LogConverter, LogPlace, Reread } from "./logEvent.ts";
import { snapshotRecords } from "./snapshot.ts";
import { hasParsedBigInt } from "../format/exactJson.ts";

/** The functions of one system in a config file, which may share state. */
export type Functions = Readonly<Record<string, unknown>>;

type AnyFunction = (input: unknown, place?: LogPlace) => unknown;

/** A trial goes on for this many calls after the one that failed, to see the records of other kinds. */
const FURTHER_CALLS = 200;

const END_OF_TRIAL = new Error("the trial has ended");

/**
 * Calls the functions of a config file with exact integers, and rounds only the timestamps that they need as numbers
 * (findTimestamps.ts). `fromLog` may keep state, which a failed call leaves in an unknown condition. Each trial
 * therefore loads the config file again, and gives it all records so far. So does the copy that continues.
 */
export class ExactFunctions {
  #functions: Functions;
  readonly #reload: () => Promise<Functions | undefined>;
  /** For each log, how to read it again, and the number of calls that it has made. */
  readonly #logs = new Map<string, { readonly reread: Reread; calls: number }>();
  #timestamps: readonly string[] = [];
  #rounding: Rounding | undefined;
  #hasGivenUp = false;

  constructor(functions: Functions, reload: () => Promise<Functions | undefined>) {
    this.#functions = functions;
    this.#reload = reload;
  }

  fromLog(): LogConverter {
    const convert = (record: unknown, place: LogPlace): unknown => {
      const log = this.#logs.get(place.file);
      if (log !== undefined) log.calls += 1;
      const call = callFromLog(this.#functions, record, place, this.#rounding);
      // The pending operations of a history cannot be moved to another copy.
      if (
        !call.hasMixedTypes ||
        log === undefined ||
        this.#hasGivenUp ||
        tracksPendingOperations(place.earlier)
      )
        return call.result();
      throw new DeferredResult(
        this.#recover(record, place).then((retry) => (retry ?? call).result as () => undefined),
      );
    };
    // The readers keep earlier records only for a function that has a parameter for them.
    Object.defineProperty(convert, "length", { value: (this.#functions["fromLog"] as FromLog).length });
    return Object.assign(convert as FromLog, {
      addLog: (file: string, reread: Reread): void => {
        this.#logs.delete(file);
        this.#logs.set(file, { reread, calls: 0 });
      },
      warnings: (): readonly Problem[] => this.#timestamps.map(roundingWarning),
    });
  }

  /** Adapts a function of all records of a run. It may be called any number of times, so it needs no new copy. */
  ofRecords(name: "fromRun" | "constants" | "start"): FromRun & FromRecords {
    const call = (records: unknown, rounding: Rounding | undefined): Call =>
      callExactly(this.#functions[name] as AnyFunction, copyIfLarge(records), rounding);
    return ((records: unknown): unknown => {
      const first = call(records, this.#rounding);
      if (!first.hasMixedTypes) return first.result();
      const search = findTimestamps(this.#timestamps);
      let step = search.next();
      while (step.done !== true) {
        const trial = call(records, step.value);
        step = search.next(trial.hasMixedTypes ? undefined : [resultOf(trial)]);
      }
      return (step.value === undefined ? first : call(records, this.#adopt(step.value))).result();
    }) as FromRun & FromRecords;
  }

  /** Calls the `maySkip` of the copy that shares its state with `fromLog`. */
  readonly maySkip = (record: unknown): unknown => (this.#functions["maySkip"] as AnyFunction)(record);

  #adopt(timestamps: readonly string[]): Rounding {
    this.#timestamps = timestamps;
    return (this.#rounding = toNumbers(timestamps));
  }

  /** Finds the timestamps, and repeats the failed call with a new copy. Returns undefined if that is impossible. */
  async #recover(record: unknown, place: LogPlace): Promise<Call | undefined> {
    const search = findTimestamps(this.#timestamps);
    let step = search.next();
    while (step.done !== true)
      step = search.next((await this.#replay(step.value, place, FURTHER_CALLS))?.results);
    const copy = step.value && (await this.#replay(toNumbers(step.value), place, -1));
    this.#hasGivenUp = copy === undefined;
    if (step.value === undefined || copy === undefined) return undefined;
    this.#functions = copy.functions;
    const rounding = this.#adopt(step.value);
    roundFields([record, place.earlier], rounding);
    return callFromLog(copy.functions, copy.nextRecord, place, rounding);
  }

  /**
   * Repeats all calls with a new copy, up to `further` calls after the failed one. Returns the results from that one on,
   * and the record of the next call, or undefined if the copy does not get that far.
   */
  async #replay(rounding: Rounding, failed: LogPlace, further: number) {
    const functions = await this.#reload();
    const results: unknown[] = [];
    let nextRecord: unknown;
    const logs = [...this.#logs].toSorted(
      ([left], [right]) => Number(left === failed.file) - Number(right === failed.file),
    );
    for (const [file, { reread, calls }] of functions === undefined ? [] : logs) {
      const limit = file === failed.file ? calls + further : calls;
      let count = 0;
      let hasEnded = false;
      await reread((record, place) => {
        if (!hasEnded && count === limit) [nextRecord, hasEnded] = [record, true];
        const call = hasEnded ? undefined : callFromLog(functions ?? {}, record, place, rounding);
        hasEnded ||= call?.hasMixedTypes === true;
        if (call === undefined || hasEnded) throw END_OF_TRIAL;
        if ((count += 1) >= calls && file === failed.file) results.push(resultOf(call));
        return call.result() as undefined;
      });
      if (count < Math.min(calls, limit)) return undefined;
    }
    return functions && { functions, results, nextRecord };
  }
}

const callFromLog = (
  functions: Functions,
  record: unknown,
  place: LogPlace,
  rounding: Rounding | undefined,
): Call => callExactly((input) => (functions["fromLog"] as AnyFunction)(input, place), record, rounding);

const resultOf = ({ result }: Call): unknown => {
  try {
    return snapshotRecords(result());
  } catch {
    // The real call reports the error.
    return undefined;
  }
};

/** A failed call may have changed its input. */
const copyIfLarge = (records: unknown): unknown => (hasParsedBigInt() ? snapshotRecords(records) : records);

const roundingWarning = (name: string): Problem => ({
  code: "CFG098",
  message: `the config file uses the field ${JSON.stringify(name)} as a number, so its values were rounded to 16 digits`,
  repair: "Convert it explicitly, as in Number(ts) / 1e6, or compute with bigints, as in ts / 1000000n.",
  advisory: true,
});
