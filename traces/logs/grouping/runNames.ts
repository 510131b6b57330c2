import type { Problem } from "../../problem.ts";
import { isMapped, isPartOfStep } from "../converters/fromLog.ts";
import { detached } from "../logEntry.ts";
import type { LogLine, ReturnedEvent } from "../logEvent.ts";

/**
 * Finds events whose run is unknown. A log names each run either once, at its start, or in every record. An event
 * without a name continues the previous run in the first case, but in the second it may belong to any run. A log is
 * known to be *keyed*, which is the second case, once a step repeats the name of a step or returns to an earlier run.
 */
export class RunNameCheck {
  readonly #onError: (problem: Problem) => void;
  /** Until the log is keyed, what has named each run. An ordinary step is also how a keyed log begins. */
  readonly #namers = new Map<string, Namer>();
  #current: string | undefined;
  #isKeyed = false;
  /** The first event that was accepted without a name. */
  #unnamed: LogLine | undefined;
  #hasUnnamedStep = false;

  /** Problems: CFG073, CFG100. */
  constructor(onError: (problem: Problem) => void) {
    this.#onError = onError;
  }

  /** Checks the events of one record, of which the first may name the run for the others. Returns whether all have a run. */
  add(events: readonly ReturnedEvent[], place: LogLine): boolean {
    let isNamed = false;
    for (const event of events)
      if (event.run !== undefined) {
        isNamed = true;
        if (!this.#isKeyed) this.#addName(String(event.run), namerOf(event));
      } else if (!(isNamed && !("run" in event)) && !this.#addUnnamed(event, place)) return false;
    return true;
  }

  #addName(name: string, namer: Namer): void {
    const previous = this.#namers.get(name);
    this.#isKeyed =
      namer !== "record" && previous !== undefined && (previous !== "record" || name !== this.#current);
    const hasOnlyConstants = this.#current === undefined && !this.#hasUnnamedStep;
    if (this.#unnamed !== undefined && (this.#isKeyed || hasOnlyConstants)) {
      this.#report(this.#unnamed, this.#hasUnnamedStep ? IN_KEYED_LOG : CONSTANTS);
      this.#unnamed = undefined;
    }
    this.#current = detached(name);
    if (this.#isKeyed) this.#namers.clear();
    else this.#namers.set(this.#current, namer === "record" ? (previous ?? namer) : namer);
  }

  #addUnnamed(event: ReturnedEvent, place: LogLine): boolean {
    const isStep = isPartOfStep(event);
    if (!isStep && (event.constants === undefined || !isMapped(event))) return true;
    // If the key is missing in every record, or in all but the first of each run, the log does not look keyed.
    const lacksKey = isStep && "run" in event;
    const isNamedByStep = this.#current !== undefined && this.#namers.get(this.#current) === "step";
    const isNeverNamed = lacksKey && this.#current === undefined;
    if (this.#isKeyed || isNeverNamed || (lacksKey && isNamedByStep)) {
      this.#report(place, isNeverNamed ? NEVER_NAMED : isStep ? IN_KEYED_LOG : CONSTANTS);
      return false;
    }
    if (isStep && isNamedByStep) {
      this.#onError({ code: "CFG100", file: place.file, line: place.line, ...AFTER_NAMED_STEP });
      return false;
    }
    if (this.#unnamed === undefined || (isStep && !this.#hasUnnamedStep)) this.#unnamed = place;
    this.#hasUnnamedStep ||= isStep;
    return true;
  }

  #report({ file, line }: LogLine, text: Text): void {
    this.#onError({ code: "CFG073", file, line, ...text });
  }
}

type Namer = "record" | "first step" | "step";

const namerOf = (event: ReturnedEvent): Namer => {
  if (!isPartOfStep(event)) return "record";
  return event.action === "Init" || event.constants !== undefined ? "first step" : "step";
};

type Text = Pick<Problem, "message" | "repair">;

const IN_KEYED_LOG: Text = {
  message: "this event names no run, although other events each name theirs, so its run is unknown",
  repair:
    "Return its key as run. If the record has no key, return { lost: true } for it, or nothing if it is not a step. If the runs follow each other, start each with [{ run: key }, event].",
};

const NEVER_NAMED: Text = {
  message: "the run of this event is undefined or null, and no earlier record names a run",
  repair: "Check the field that the key is taken from. If the log has only one run, leave out the field run.",
};

const CONSTANTS: Text = {
  message: "these constants name no run, so they would not apply to the runs of this log",
  repair: "Return them with the first event of each run, or compute them with constants in the config file.",
};

const AFTER_NAMED_STEP: Text = {
  message: "this step names no run, although the step above does",
  repair:
    "Give every step the field run. If the runs follow each other, start each with [{ run: key }, event].",
};
