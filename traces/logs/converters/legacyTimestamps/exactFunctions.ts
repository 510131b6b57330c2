import { bigInts } from "../../../format/exactJson.ts";
import { tracksPendingOperations } from "../../../histories/pendingOperations.ts";
import type { Problem } from "../../../problem.ts";
import { callUserFunction } from "../callUserFunction.ts";
import { ConverterCopy, describeGlobals, type Functions } from "./converterCopy.ts";
import { DeferredResult } from "../deferredResults.ts";
import { callExactly, refuse, resultOf, type Call } from "./exactCallbacks.ts";
import { findTimestamps, toNumbers } from "./findTimestamps.ts";
import type { FromLog, FromRecords, FromRun, LogPlace } from "../../logEvent.ts";
import { toConverter, type LogConverter, type Reread } from "../converter.ts";
import { createProbes, findDifferences, LABELS, restoreDigits, type Output } from "./roundingProbes.ts";
import { snapshotRecords, type Rounding } from "../snapshot.ts";

type AnyFunction = (input: unknown, place?: LogPlace) => unknown;

const END_OF_REPLAY = new Error("the replay has ended");

/**
 * Calls the functions of a config file with exact integers. `ts / 1e6` then throws, but must keep working, so trials
 * find the fields to round (findTimestamps.ts), and probes check each result from then on (roundingProbes.ts).
 * `fromLog` may keep state, so each trial and probe loads the config file again, and gives it all records so far.
 * README.md has a worked example.
 */
export class ExactFunctions {
  #functions: Functions;
  readonly #reload: () => Promise<Functions | undefined>;
  /** For each log, how to read it again, and the number of calls that it has made. */
  readonly #logs = new Map<string, { readonly reread: Reread; calls: number }>();
  readonly #rounded = new Set<string>();
  #timestamps: readonly string[] = [];
  /** Once fields are rounded: the copy whose events count, and then its probes. */
  #copies: readonly ConverterCopy[] = [];
  /** The labels that two copies with the same rounding have returned differently. */
  #randomLabels: readonly string[] = [];
  #hasEvents = false;
  #mayBeRandom = LABELS;
  #globals: string | undefined;
  #hasGivenUp = false;

  constructor(functions: Functions, reload: () => Promise<Functions | undefined>) {
    this.#functions = functions;
    this.#reload = reload;
  }

  fromLog(): LogConverter {
    const convert = (record: unknown, place: LogPlace): ReturnType<FromLog> => {
      const log = this.#logs.get(place.file);
      if (log !== undefined) log.calls += 1;
      const call =
        this.#copies[0]?.call(record, place, false) ??
        callExactly((input) => (this.#functions["fromLog"] as AnyFunction)(input, place), record);
      if (call.hasMixedTypes) throw this.#defer(this.#recover(call, place));
      const differences = this.#probe(call, record, place);
      if (differences.length > 0) throw this.#defer(this.#acceptIfRandom(call, differences, place));
      return this.#deliver(call);
    };
    return toConverter(this.#functions["fromLog"] as FromLog, {
      convert,
      addLog: (file: string, reread: Reread): void => {
        this.#globals ??= describeGlobals();
        for (const logs of [this.#logs, ...this.#copies.map((copy) => copy.logs)]) logs.delete(file);
        this.#logs.set(file, { reread, calls: 0 });
      },
      warnings: (): readonly Problem[] => [...this.#rounded].map(roundingWarning),
    });
  }

  /** Adapts a function of all records of a run. It may be called any number of times, so it needs no new copy. */
  ofRecords(name: "fromRun" | "constants" | "start"): FromRun & FromRecords {
    const [output, labels] = name === "fromRun" ? (["events", LABELS] as const) : (["values", []] as const);
    return ((records: unknown): unknown => {
      const callWith = (rounding?: Rounding): Call => {
        // A call may change its input, and the objects that an earlier call has returned.
        const callback = this.#functions[name] as AnyFunction;
        if (rounding !== undefined)
          return callExactly((input) => snapshotRecords(callback(input)), records, rounding);
        return callExactly(callback, bigInts.areParsed ? snapshotRecords(records) : records);
      };
      const first = callWith();
      if (!first.hasMixedTypes) return resultOf(first);
      const search = findTimestamps([]);
      let step = search.next();
      while (step.done !== true) step = search.next({ call: callWith(step.value) });
      if (step.value === undefined) return resultOf(first);
      const { call, names } = step.value;
      const value = resultOf(call);
      const differencesFrom = (rounding: Rounding) => findDifferences(call, callWith(rounding), output);
      const differences = createProbes(names).flatMap(differencesFrom);
      if (differences.length > 0 && !areRandom(differences, differencesFrom(toNumbers(names)), labels))
        return resultOf(refuseRounding(names));
      for (const field of names) this.#rounded.add(field);
      return value;
    }) as FromRun & FromRecords;
  }

  /** Calls the `maySkip` of the copy that shares its state with `fromLog`. */
  readonly maySkip = (record: unknown): unknown =>
    (this.#functions["maySkip"] as AnyFunction)(
      this.#copies.length === 0 ? record : snapshotRecords(record, toNumbers(this.#timestamps)),
    );

  get #output(): Output {
    return this.#functions["fromRun"] === undefined ? "events" : "records";
  }

  #deliver(call: Call): ReturnType<FromLog> {
    this.#hasEvents ||= Boolean(call.value);
    return resultOf(call) as ReturnType<FromLog>;
  }

  /** A refusal ends the log, whereas a reader may answer a thrown error by converting the record in another way. */
  #defer(pending: Promise<Call>): DeferredResult {
    return new DeferredResult(
      pending.then((call) => {
        const result = call.hasMixedTypes ? callUserFunction(resultOf, call) : undefined;
        return result?.ok === false ? result.reason : () => this.#deliver(call);
      }),
    );
  }

  /** Returns the fields in which the probes differ from a call. */
  #probe(call: Call, record: unknown, place: LogPlace): readonly string[] {
    if (this.#copies.length === 0) return [];
    const probes = this.#copies.slice(1).map((copy) => copy.call(record, place, true));
    if (call.failure !== undefined) return [];
    if (this.#output === "records") restoreDigits(call.value, probes[0]?.value);
    const differences: string[] = [];
    for (const probe of probes)
      for (const field of findDifferences(call, probe, this.#output))
        if (!this.#randomLabels.includes(field)) differences.push(field);
    return differences;
  }

  async #acceptIfRandom(call: Call, differences: readonly string[], place: LogPlace): Promise<Call> {
    const twin = await this.#try(toNumbers(this.#timestamps), place);
    if (!twin || !areRandom(differences, findDifferences(call, twin.call, this.#output), this.#mayBeRandom))
      return refuseRounding(this.#timestamps);
    this.#randomLabels = [...new Set([...this.#randomLabels, ...differences])];
    return call;
  }

  /** Finds the timestamps, and repeats the failed call with new copies. Returns the failed call if that is impossible. */
  async #recover(failed: Call, place: LogPlace): Promise<Call> {
    // The pending operations of a history cannot be moved to another copy.
    if (this.#hasGivenUp || tracksPendingOperations(place.earlier)) return failed;
    if (describeGlobals() !== this.#globals) return failed;
    this.#hasGivenUp = true;
    const search = findTimestamps(this.#timestamps);
    let step = search.next();
    while (step.done !== true) step = search.next(await this.#try(step.value, place));
    if (step.value === undefined) return failed;
    const { names } = step.value;
    const copies: ConverterCopy[] = [];
    let record: unknown;
    for (const rounding of [toNumbers(names), ...createProbes(names)]) {
      const replayed = await this.#replay(rounding, place);
      if (replayed === undefined) return failed;
      copies.push(replayed.copy);
      record = replayed.record;
    }
    const main = copies[0] as ConverterCopy;
    const call = main.call(record, place, false);
    [this.#copies, this.#functions, this.#timestamps] = [copies, main.functions, names];
    // The new copy has drawn other random labels than those in the events so far:
    //   line 1, from the old copy:  { sent: "x7" }
    //   line 2, from the new copy:  { received: "k2" }, because it drew "k2" when it repeated line 1
    // The two events would lose their connection. Only `id` may still be random, because it refers to no other event.
    if (this.#hasEvents) [this.#mayBeRandom, this.#randomLabels] = [["id"], []];
    const differences = this.#probe(call, record, place);
    // State that the copies share shows in a result that is not that of the trial.
    const changes = call.failure ? [] : findDifferences(call, step.value.call, this.#output);
    if (
      describeGlobals() !== this.#globals ||
      !areRandom([...differences, ...changes], changes, this.#mayBeRandom)
    )
      return refuseRounding(names);
    this.#hasGivenUp = false;
    this.#randomLabels = changes;
    for (const name of names) this.#rounded.add(name);
    return call;
  }

  async #try(rounding: Rounding, place: LogPlace): Promise<{ readonly call: Call } | undefined> {
    const replayed = await this.#replay(rounding, place);
    return replayed && { call: replayed.copy.call(replayed.record, place, true) };
  }

  /**
   * Repeats all calls before the current one with a new copy. Returns the copy and the current record, which the
   * failed call may have changed, or undefined if the copy does not get that far.
   */
  async #replay(rounding: Rounding, current: LogPlace) {
    const functions = await this.#reload();
    if (functions === undefined) return undefined;
    const copy = new ConverterCopy(functions, rounding);
    const logs = [...this.#logs].toSorted(
      ([left], [right]) => Number(left === current.file) - Number(right === current.file),
    );
    for (const [file, { reread, calls }] of logs) {
      let remaining = file === current.file ? calls - 1 : calls;
      const unconverted: unknown[] = [];
      const convert: FromLog = (record, place) => {
        const call = remaining > 0 && unconverted.length === 0 ? copy.call(record, place, true) : undefined;
        if (call === undefined || call.hasMixedTypes) {
          unconverted.push(record);
          throw END_OF_REPLAY;
        }
        remaining -= 1;
        return resultOf(call) as undefined;
      };
      await reread(toConverter(convert));
      if (remaining > 0) return undefined;
      if (file === current.file && unconverted.length > 0) return { copy, record: unconverted[0] };
    }
    return undefined;
  }
}

/** Returns whether all differences are in labels that also change if the rounding is the same. */
const areRandom = (
  differences: readonly string[],
  changes: readonly string[],
  labels: readonly string[],
): boolean => differences.every((field) => labels.includes(field) && changes.includes(field));

const refuseRounding = (names: readonly string[]): Call =>
  refuse(
    `it uses ${names.map((name) => JSON.stringify(name)).join(" and ")} as a number, which loses precision, and repeated calls differ in more than their times`,
  );

const roundingWarning = (name: string): Problem => ({
  code: "CFG098",
  message: `the config file uses the field ${JSON.stringify(name)} as a number, so its values were rounded to 16 digits`,
  repair: `Write Number(${name}) where a rounded value is enough, as for a time.`,
  advisory: true,
});
