import type { Unit } from "../converters/batches.ts";
import type { LogRecord } from "../logRecords.ts";
import { LogClock } from "./logClock.ts";
import type { PrintedTime } from "./printedTime.ts";

/** Reads the times of the items of batches. Only the converter's results show that a record has such parts. */
export class PartClock {
  readonly #clock = new LogClock();

  /** Returns the time of a part, or else that of its record. */
  read({ record, part }: Unit, { value, printed }: LogRecord): PrintedTime | undefined {
    const own = part === undefined ? record : part.value;
    return own === value ? printed : (this.#clock.read(own) ?? printed);
  }
}
