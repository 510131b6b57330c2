import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { isIndeterminate } from "../../../traces/ordering/times.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { itemAt } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { obligationsOf } from "../../spec/properties/obligations.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import { expandEvent } from "../convert/composition.ts";
import { childValues, seq, withChildValues, type TlaValue } from "../../spec/values/value.ts";
import { elementsOf } from "../search/states.ts";
import { eventHasFraction, hasFraction } from "../convert/values/loggedAtoms.ts";
import type { AdvanceClient, MonitorSession, Question, QuestionEvent } from "./advanceRequest.ts";
import {
  INITIAL_STATES,
  type AnswerCache,
  type Outcome,
  type Refusal,
  type Transition,
} from "./answerCache.ts";
import { isInTime, shortestDeadline, triggerTime } from "./deadlines.ts";
import { IdRenamer, type EventContent } from "./idRenamer.ts";
import { mayOmitInitialStates } from "../matcher/initialValues.ts";
import { isInitialEvent } from "./initialEvent.ts";
import type { RunState } from "./runState.ts";
import {
  allocateSlot,
  hasNumericId,
  restoreInstance,
  restoreValue,
  freeSlots,
  numberPlaceholder,
} from "./slots.ts";
import type { FactTable } from "./stepCounts.ts";

/** What all runs of a monitor share. */
export interface MonitorParts {
  readonly spec: DeclaredSpec;
  readonly session: MonitorSession;
  readonly cache: AnswerCache;
  readonly facts: FactTable;
  readonly client: AdvanceClient;
}

/** The new events of a run. */
export interface Cursor {
  readonly run: RunState;
  readonly events: readonly LocatedEvent[];
  /** The index of the next event. */
  position: number;
  /** The maximum number of events in the next question. */
  limit: number;
}

/** An event as the spec is asked about it. */
interface RenamedEvent {
  readonly content: EventContent;
  /** The slot with the location of the event, if the spec has obligations. */
  readonly slot: number;
}

/** A question that has not been sent yet, with the runs that wait for its answer. */
interface OpenQuestion extends Question {
  /** Absent if the answer is not to be remembered. */
  readonly key: string | undefined;
  readonly cursors: Cursor[];
}

/**
 * Only the answer for a single event can be used again, but many events in one question cost less. The monitor
 * therefore asks about single events only while it has credit, whose unit is about the cost of evaluating one event.
 */
const CREDIT = { initial: 5000, max: 20_000, event: 0.1, hit: 0.5, request: -30, character: -0.01, miss: -1 };

const NO_EVENTS: readonly LocatedEvent[] = [];
const UNSURE: Refusal = { stop: "unsure" };

/** Advances the runs that have the same constants, and so the same module. */
export class RunGroup {
  readonly #parts: MonitorParts;
  readonly #header: TraceHeader;
  readonly #number: number;
  readonly #renamer: IdRenamer;
  readonly #hasObligations: boolean;
  /** Whether a deadline is in milliseconds. */
  readonly #isTimed: boolean;
  readonly #isCached: boolean;
  #isUsable: boolean;
  #hasStarted = false;
  #credit = CREDIT.initial;
  #open = new Map<string | Cursor, OpenQuestion>();
  #openEvents = 0;
  #openCharacters = 0;

  constructor(number: number, header: TraceHeader, parts: MonitorParts) {
    const { spec, session } = parts;
    const { obligations } = obligationsOf(spec);
    this.#parts = parts;
    this.#header = header;
    this.#number = number;
    this.#renamer = new IdRenamer(spec, header);
    this.#hasObligations = obligations.length > 0;
    this.#isTimed = shortestDeadline(spec) < Infinity;
    this.#isCached = session.search !== "exhaustive";
    this.#isUsable = !isImpure(spec) && !hasFraction(header.constants) && this.#renamer.mapsValues;
  }

  async advance(cursors: readonly Cursor[]): Promise<void> {
    if (!this.#hasStarted) this.#learnNames(cursors);
    for (const { events } of cursors) this.#credit += CREDIT.event * events.length;
    for (let waiting = cursors; waiting.length > 0;) {
      const blocked: Cursor[] = [];
      for (const cursor of waiting) {
        if (this.#followCache(cursor)) blocked.push(cursor);
        if (this.#isRequestFull()) await this.#send();
      }
      await this.#send();
      waiting = blocked;
    }
    this.#credit = Math.min(this.#credit, CREDIT.max);
  }

  /** Takes an event if it is known to match. Otherwise returns false, and leaves the run as it was. */
  takeKnown(run: RunState, located: LocatedEvent): boolean {
    if (!this.#hasStarted || !this.#isCached) return false;
    const renamed = this.#rename(run, located, NO_EVENTS);
    const outcome = renamed && this.#lookUpKnown(run, renamed);
    if (outcome === undefined || outcome.stop !== undefined) {
      freeSlots(run.slots, run.states.slots);
      return false;
    }
    this.#credit = Math.min(this.#credit + CREDIT.event + CREDIT.hit, CREDIT.max);
    if (run.matched === 0) this.#noteFirstEvent(run, located);
    this.#noteTime(run, located);
    run.take(outcome, 1, this.#parts.facts);
    return true;
  }

  /** Checks the obligations of runs that have no further events. */
  async end(runs: readonly RunState[], isComplete: boolean): Promise<void> {
    for (const run of runs) {
      if (run.matched === 0 || !this.#isCurrent(run)) run.stop ??= "unsure";
      if (run.stop !== undefined || !this.#hasObligations) continue;
      const key = `${this.#number} ${run.states.number} end ${isComplete}`;
      const cursor = { run, events: [], position: 0, limit: 0 };
      const question = { states: run.states, events: [], isEnd: true, isComplete, cursors: [cursor] };
      const known = this.#parts.cache.get(key);
      if (known === undefined) this.#enqueue({ ...question, key: this.#isCached ? key : undefined }, cursor);
      else this.#apply(cursor, question, known);
      if (this.#isRequestFull()) await this.#send();
    }
    await this.#send();
  }

  /** Returns the states of a run with its real ids, or null if they are not known. */
  async statesOf(run: RunState): Promise<readonly (readonly TlaValue[])[] | null> {
    const { declarations, model } = this.#parts.spec;
    const question = {
      states: run.states,
      events: [],
      isEnd: false,
      isComplete: declarations.complete === true,
    };
    const outcome = itemAt(await this.#ask([question]), 0);
    if (outcome.stop !== undefined || outcome.values === undefined) return null;
    const { slots } = run;
    const states = outcome.values.map(elementsOf);
    // The classes of the values in the monitors and obligations, which follow the variables, are not known.
    const isRestorable = (value: TlaValue, index: number): boolean => {
      const variable = model.variables[index];
      return variable ? this.#renamer.isRestorable(variable.name, value, slots) : !hasNumericId(value, slots);
    };
    if (!states.every((state) => state.every(isRestorable))) return null;
    return states.map((state) =>
      state.map((value, index) =>
        this.#hasObligations && index === state.length - 1
          ? withChildValues(
              value,
              childValues(value).map((instance) => seq(restoreInstance(instance, slots))),
            )
          : restoreValue(value, slots),
      ),
    );
  }

  /** A name that only appears later can invalidate the placeholders of all runs. */
  #learnNames(cursors: readonly Cursor[]): void {
    this.#hasStarted = true;
    for (const { events } of cursors) for (const { event } of events) this.#renamer.rename(event, []);
    this.#isUsable &&= this.#renamer.mapsValues;
  }

  #isCurrent(run: RunState): boolean {
    return this.#isUsable && run.version === this.#renamer.version;
  }

  #isRequestFull(): boolean {
    return (
      this.#openEvents >= thresholds.requestEvents || this.#openCharacters >= thresholds.requestCharacters
    );
  }

  /** Takes the events whose answers are known. Returns whether the run has to wait for an answer. */
  #followCache(cursor: Cursor): boolean {
    const { run, events } = cursor;
    if (run.matched === 0 && events[0]) this.#noteFirstEvent(run, events[0]);
    while (run.stop === undefined && cursor.position < events.length) {
      const renamed = this.#rename(run, itemAt(events, cursor.position), NO_EVENTS);
      if (renamed === undefined) {
        run.refuse(UNSURE);
        return false;
      }
      const text = this.#isCached ? eventText(renamed) : undefined;
      const outcome = text === undefined ? undefined : this.#lookUp(run, text);
      if (outcome === undefined) return this.#wait(cursor, renamed, text && this.#keyOf(run, text));
      this.#credit += CREDIT.hit;
      if (outcome.stop === undefined) this.#take(cursor, outcome, 1);
      else run.refuse(outcome);
    }
    return false;
  }

  #take(cursor: Cursor, transition: Transition, count: number): void {
    const { run, events, position } = cursor;
    for (let index = position; index < position + count; index++) this.#noteTime(run, itemAt(events, index));
    run.take(transition, count, this.#parts.facts);
    cursor.position += count;
  }

  #noteFirstEvent(run: RunState, located: LocatedEvent): void {
    if (located.event.action !== undefined) return;
    const { spec } = this.#parts;
    const [first] = expandEvent(located, spec);
    run.isBounded ||= first !== undefined && mayOmitInitialStates(first.event, spec, true);
  }

  #noteTime(run: RunState, located: LocatedEvent): void {
    if (!this.#isTimed) return;
    run.lastTime = triggerTime(located);
    run.firstTime ??= run.lastTime;
  }

  /** Like `#lookUp`, but builds no key for an answer that it has found before. */
  #lookUpKnown(run: RunState, renamed: RenamedEvent): Outcome | undefined {
    const { cache } = this.#parts;
    const known = cache.recall(this.#number, run.states, renamed);
    if (known !== undefined) return known;
    const outcome = this.#lookUp(run, eventText(renamed));
    if (outcome !== undefined) cache.index(this.#number, run.states, renamed, outcome);
    return outcome;
  }

  #lookUp(run: RunState, text: string): Outcome | undefined {
    const { cache } = this.#parts;
    const outcome = cache.get(this.#keyOf(run, text));
    if (outcome !== undefined) return outcome;
    // The cache may have been emptied since the run's last event.
    const states = cache.stateSet(run.states);
    if (states === run.states) return undefined;
    run.states = states;
    return cache.get(this.#keyOf(run, text));
  }

  #keyOf(run: RunState, text: string): string {
    return `${this.#number} ${run.states.number} ${text}`;
  }

  /** Returns undefined for an event that only the search can handle. `earlier` precede it in the same question. */
  #rename(run: RunState, located: LocatedEvent, earlier: readonly LocatedEvent[]): RenamedEvent | undefined {
    const { event, line, file } = located;
    if (isIndeterminate(event) || (located.isOptional ?? located.tookEffect) !== undefined) return undefined;
    if (this.#isTimed && !isInTime(run, located, earlier, this.#parts.spec)) return undefined;
    const { version } = this.#renamer;
    const content = this.#renamer.rename(event, run.slots);
    if (version !== this.#renamer.version) this.#isUsable &&= this.#renamer.mapsValues;
    if (run.matched + earlier.length === 0) run.version = this.#renamer.version;
    if (content === undefined || !this.#isCurrent(run)) return undefined;
    if (!this.#hasObligations) return { content, slot: 0 };
    const location = { event: event.seq, line, file, action: event.action ?? "", time: triggerTime(located) };
    return { content, slot: allocateSlot(run.slots, location) };
  }

  /** Adds a question about the next event of a run, or about several. Returns false if the run has stopped instead. */
  #wait(cursor: Cursor, renamed: RenamedEvent, key: string | undefined): boolean {
    const { run, events, position } = cursor;
    const open = key === undefined ? undefined : this.#open.get(key);
    if (open !== undefined) {
      open.cursors.push(cursor);
      return true;
    }
    const remaining = Math.min(cursor.limit, events.length - position);
    const isSingle = key !== undefined && this.#credit > 0;
    if (isSingle && remaining > 1) this.#credit += CREDIT.miss + CREDIT.character * run.states.text.length;
    const asked: QuestionEvent[] = [];
    const earlier: LocatedEvent[] = [];
    for (const located of events.slice(position, position + (isSingle ? 1 : remaining))) {
      const next = asked.length === 0 ? renamed : this.#rename(run, located, earlier);
      const event = next && this.#toQuestionEvent(located, next, run.matched + asked.length === 0);
      if (event === undefined) break;
      asked.push(event);
      earlier.push(located);
    }
    if (asked.length === 0) {
      run.refuse(UNSURE);
      return false;
    }
    const isComplete = this.#parts.spec.declarations.complete === true;
    const question = { states: run.states, events: asked, isEnd: false, isComplete, cursors: [cursor] };
    this.#enqueue({ ...question, key: asked.length === 1 ? key : undefined }, cursor);
    return true;
  }

  #toQuestionEvent(
    located: LocatedEvent,
    { content, slot }: RenamedEvent,
    isFirst: boolean,
  ): QuestionEvent | undefined {
    const { spec } = this.#parts;
    const { file, line } = located;
    const event = { seq: located.event.seq, ...content };
    // The initial states depend on all events that log them.
    if (eventHasFraction(content) || (!isFirst && isInitialEvent(located, spec))) return undefined;
    const steps = expandEvent({ file, line, event }, spec);
    return { steps, placeholder: numberPlaceholder(slot) };
  }

  #enqueue(question: OpenQuestion, cursor: Cursor): void {
    const open = question.key === undefined ? undefined : this.#open.get(question.key);
    if (open !== undefined) {
      open.cursors.push(cursor);
      return;
    }
    this.#open.set(question.key ?? cursor, question);
    this.#openEvents += Math.max(1, question.events.length);
    this.#openCharacters += question.states.text.length;
  }

  async #send(): Promise<void> {
    const questions = [...this.#open.values()];
    if (questions.length === 0) return;
    if (this.#credit > 0) this.#credit += CREDIT.request;
    this.#open = new Map();
    this.#openEvents = 0;
    this.#openCharacters = 0;
    const outcomes = await this.#ask(questions);
    for (const [index, question] of questions.entries()) {
      const outcome = withoutDoubtfulRejection(itemAt(outcomes, index), question);
      if (question.key !== undefined) this.#parts.cache.set(question.key, outcome);
      for (const cursor of question.cursors) this.#apply(cursor, question, outcome);
    }
  }

  async #ask(questions: readonly Question[]): Promise<readonly Outcome[]> {
    const answer = this.#isUsable ? await this.#parts.client.ask(questions, this.#header) : undefined;
    if (answer?.ok === true) return answer.value;
    // The search reports the cause. Any other than a full heap would end later requests too.
    this.#isUsable &&= answer?.stop.cause === "memory";
    return questions.map(() => UNSURE);
  }

  #apply(cursor: Cursor, { events, isEnd }: Question, outcome: Outcome): void {
    const { run } = cursor;
    if (outcome.stop === undefined && isEnd) {
      run.count(outcome, this.#parts.facts);
      run.ending = outcome.values;
    } else if (outcome.stop === undefined) this.#take(cursor, outcome, events.length);
    else if (events.length > 1 && outcome.retry !== undefined) {
      // The run stops at a single event, so that its states are those before that event.
      cursor.limit = Math.max(1, Math.min(outcome.retry, events.length - 1));
      freeSlots(run.slots, run.states.slots);
    } else run.refuse(outcome);
  }
}

const eventText = ({ slot, content }: RenamedEvent): string => `${slot} ${JSON.stringify(content)}`;

/** A first event without an action may be a step from an initial state that TLC cannot enumerate. */
const withoutDoubtfulRejection = (outcome: Outcome, { states, events }: Question): Outcome =>
  outcome.stop === "rejected" &&
  states === INITIAL_STATES &&
  events.length === 1 &&
  events[0]?.steps[0]?.event.action === undefined
    ? UNSURE
    : outcome;
