import type { LogEvent } from "./logEvent.ts";

// Only the end of a log shows which calls have no answer, and who reads calls may never get its last record. So it leaves
// a function with the log, which is known by its list of `earlier` records.

/** A call without an answer, at the line in which it began. */
export interface OpenCall {
  readonly line: number;
  readonly event: LogEvent;
}

type Take = () => readonly OpenCall[];

/** The project file may have imported another copy of this module. */
const KEY = Symbol.for("tla-conformance.openCalls");

const takersOf = (earlier: readonly unknown[]): Take[] => {
  if (!(KEY in earlier)) Object.defineProperty(earlier, KEY, { value: [] });
  return Reflect.get(earlier, KEY) as Take[];
};

/** Has a function called when the log has ended. */
export const atEndOfLog = (earlier: readonly unknown[], take: Take): void =>
  void takersOf(earlier).push(take);

/** Whether the calls of a log have a record for their beginning, and one for their end. */
export const tracksOpenCalls = (earlier: readonly unknown[]): boolean => takersOf(earlier).length > 0;

/** The log has ended. Throws what the functions of the project file throw. */
export const takeOpenCalls = (earlier: readonly unknown[]): readonly OpenCall[] =>
  takersOf(earlier).flatMap((take) => take());
