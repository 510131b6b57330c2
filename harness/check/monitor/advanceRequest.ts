import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { Answer } from "../../evaluator/answer.ts";
import { encodeFields, encodeList, type Fields } from "../../evaluator/fields.ts";
import {
  containsUnlistedSet,
  createLoggedValueReader,
  itemAt,
  LOGGED_VALUES,
  type EncodedValue,
  type ValueReader,
} from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { valueText } from "../../spec/generate/moduleText.ts";
import { obligationsOf } from "../../spec/properties/obligations.ts";
import { UNNAMED } from "../decide/takenSteps.ts";
import { isInitialStep, type ExpandedStep, type Segment } from "../convert/composition.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";
import { planSilentSteps, toSilentCycle, type LocatedCycle } from "../matcher/silentSteps.ts";
import type { BatchTables } from "../matcher/tables.ts";
import type { Vocabulary } from "../matcher/vocabulary.ts";
import type { CostMeter } from "../decide/validationResult.ts";
import { createTimingSerializer } from "../search/obligationInput.ts";
import type { SearchOptions } from "../search/runSearch.ts";
import { settingsFields, stepFlags } from "../search/searchInput.ts";
import { elementsOf } from "../search/states.ts";
import { withTraceEvaluator, type TraceSession } from "../search/traceEvaluator.ts";
import type { AnswerCache, Outcome, Refusal, StateSet, Timer } from "./answerCache.ts";
import { shortestDeadline, timersOf } from "./deadlines.ts";
import type { Fact, FactList, FactTable } from "./stepCounts.ts";

export interface MonitorSession extends TraceSession, Pick<SearchOptions, "coverage" | "search"> {
  readonly meter: CostMeter;
}

export interface QuestionEvent {
  readonly steps: readonly ExpandedStep[];
  /** What an obligation records as the event that has triggered it. */
  readonly placeholder: number;
}

/** To which states do these events lead? The answer to a question without events also has the values of the states. */
export interface Question {
  readonly states: StateSet;
  readonly events: readonly QuestionEvent[];
  /** Whether the run ends here. The answer then has one state, with the instances that are still pending. */
  readonly isEnd: boolean;
  readonly isComplete: boolean;
}

/** The answer of Advance.java. */
interface AdvanceOutput {
  readonly answers: readonly (Refusal | EncodedTransition)[];
  /** A silent step is given by the number of its action occurrence. */
  readonly facts: readonly (Fact | { readonly silent: number })[];
  readonly values: readonly EncodedValue[];
}

interface EncodedTransition {
  readonly stop?: undefined;
  readonly ends: readonly (readonly [state: number, isIdle: number, from: number, ...facts: number[]])[];
  readonly isBounded?: true;
  readonly isStartInitial?: true;
  readonly cycles?: readonly (readonly [event: number, actions: readonly number[]])[];
}

/** The flag of Event.java for an event that logs the initial state. */
const INITIAL_EVENT = 8;

const UNSURE: Refusal = { stop: "unsure" };

/** Sends the questions of a monitor to the evaluator, and decodes the answers. */
export class AdvanceClient {
  /** The names that events have used so far. The module is only loaded again when they grow. */
  vocabulary: Vocabulary | undefined;
  /** The first occurrence of each cycle of silent actions. */
  readonly cycles = new Map<string, LocatedCycle>();

  readonly #spec: DeclaredSpec;
  readonly #session: MonitorSession;
  readonly #cache: AnswerCache;
  readonly #facts: FactTable;
  readonly #hasObligations: boolean;
  readonly #isTimed: boolean;

  constructor(spec: DeclaredSpec, session: MonitorSession, cache: AnswerCache, facts: FactTable) {
    this.#spec = spec;
    this.#session = session;
    this.#cache = cache;
    this.#facts = facts;
    this.#hasObligations = obligationsOf(spec).obligations.length > 0;
    this.#isTimed = shortestDeadline(spec) < Infinity;
    this.vocabulary = session.vocabulary;
  }

  async ask(questions: readonly Question[], header: TraceHeader): Promise<Answer<readonly Outcome[]>> {
    const segments = questions.map(({ events }): Segment => ({
      file: "",
      header,
      events: events.flatMap(({ steps }) => steps),
    }));
    const session = { ...this.#session, vocabulary: this.vocabulary };
    const answer = await withTraceEvaluator(
      segments,
      this.#spec,
      session,
      ({ evaluator, tables, batchFields }) => {
        const { actions, parameters, variables, stateVariables, predicates, constants, hasStart } = tables;
        this.vocabulary = { actions, parameters, variables, stateVariables, predicates, constants, hasStart };
        session.meter.runs += evaluator.runs;
        const fields = { ...batchFields, ...this.#questionFields(questions, tables, header) };
        return evaluator.request<AdvanceOutput>("advance", fields, { isTransient: true });
      },
    );
    return answer.ok ? { ok: true, value: this.#read(answer.value, questions) } : answer;
  }

  #questionFields(questions: readonly Question[], tables: BatchTables, header: TraceHeader): Fields {
    const spec = this.#spec;
    const { coverage, search } = this.#session;
    const serializeTiming = createTimingSerializer({ file: "", header, events: [] }, spec);
    const firstWith = new Map(tables.initialValues.map((values, index) => [values, index + 1]));
    const texts = questions.map(({ states, events, isEnd, isComplete }, index) => {
      let offset = 0;
      const eventTexts = events.map(({ steps, placeholder }) => {
        const first = itemAt(steps, 0);
        const kinds = itemAt(tables.kinds, index).slice(offset, offset + steps.length);
        // Only the second step of an event can have rules.
        const rules = (steps[1] && tables.silentRules[index]?.get(offset + 1)) ?? [];
        offset += steps.length;
        const flags = offset === steps.length && isInitialStep(first, spec) ? INITIAL_EVENT : 0;
        return `${placeholder} ${flags} ${encodeList(kinds)} ${encodeList(steps.map(stepFlags))} ${encodeList(rules.flat())}${serializeTiming(first)}`;
      });
      const first = firstWith.get(itemAt(tables.initialValues, index)) ?? 0;
      return encodeFields({ events: eventTexts, first, continues: !isEnd, isComplete, starts: states.text });
    });
    const settings = settingsFields({ coverage, firstPassBudget: 0, wantsStates: false }, [], spec);
    return { ...settings, reduces: search !== "exhaustive", questions: texts };
  }

  #read({ answers, facts, values }: AdvanceOutput, questions: readonly Question[]): readonly Outcome[] {
    const valueAt = createLoggedValueReader(values);
    const occurrences = labelledOccurrences(this.#spec);
    const factNumbers = facts.map((fact) =>
      "silent" in fact
        ? this.#facts.actionNumber(itemAt(occurrences, fact.silent - 1).name, "silent")
        : this.#facts.number(fact),
    );
    const hasUnlistedSet = values.some(
      (entry, index) =>
        typeof entry === "object" && entry[0] === "model" && containsUnlistedSet(valueAt(index)),
    );
    return answers.map((answer, index) => {
      if (answer.stop !== undefined) return answer;
      if (hasUnlistedSet && answer.ends.some(([state]) => containsUnlistedSet(valueAt(state)))) return UNSURE;
      const question = itemAt(questions, index);
      this.#addCycles(answer, question);
      return this.#toTransition(answer, question, valueAt, factNumbers);
    });
  }

  #toTransition(
    answer: EncodedTransition,
    { events }: Question,
    valueAt: ValueReader,
    factNumbers: readonly number[],
  ): Outcome {
    const ends = answer.ends
      .map(([state, isIdle, from, ...facts]) => ({
        state,
        text: `${isIdle} ${valueText(valueAt(state), LOGGED_VALUES)}`,
        instances: this.#hasObligations ? elementsOf(elementsOf(valueAt(state)).at(-1)).length : 0,
        from,
        facts: facts.map((item, index) => (index % 2 === 0 ? itemAt(factNumbers, item) : item)),
      }))
      // At the end of a run, the first state that is allowed is that of the witness, whose instances are reported.
      .sort((left, right) => left.instances - right.instances || (left.text < right.text ? -1 : 1));
    const { facts } = itemAt(ends, 0);
    const doPathsDiffer = ends.length > 1 && ends.some((end) => end.facts.join() !== facts.join());
    const isIdle = answer.ends.some((end) => end[1] === 1);
    const text = [ends.length, ...ends.map((end) => end.text)].join(" ");
    const timers = this.#isTimed
      ? ends.flatMap(({ state }) => timersOf(valueAt(state), this.#spec))
      : NO_TIMERS;
    return {
      states: this.#cache.stateSet({ text, isIdle, timers }),
      facts: this.#actionFacts(events).concat(doPathsDiffer ? [] : facts),
      paths: ends.map((end) => ({ from: end.from, facts: doPathsDiffer ? end.facts : NO_FACTS })),
      doPathsDiffer,
      isBounded: answer.isBounded === true,
      isStartInitial: answer.isStartInitial === true,
      values: events.length === 0 ? ends.map(({ state }) => valueAt(state)) : undefined,
    };
  }

  #actionFacts(events: readonly QuestionEvent[]): FactList {
    const facts: number[] = [];
    for (const { steps } of events)
      for (const { event, optional, checkedEvent } of steps)
        if (checkedEvent === undefined)
          facts.push(this.#facts.actionNumber(event.action ?? UNNAMED, optional ? "optional" : "matched"), 1);
    return facts;
  }

  #addCycles({ cycles = [] }: EncodedTransition, { events }: Question): void {
    for (const [index, numbers] of cycles) {
      const { actions } = toSilentCycle(0, numbers, planSilentSteps(this.#spec));
      const { file, line, event } = itemAt(itemAt(events, index).steps, 0);
      if (!this.cycles.has(actions.join()))
        this.cycles.set(actions.join(), { file, line, event: event.seq, actions });
    }
  }
}

const NO_FACTS: FactList = [];
const NO_TIMERS: readonly Timer[] = [];
