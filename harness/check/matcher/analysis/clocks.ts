import { memoize, memoizeByIdentity } from "../../../common/collections.ts";
import { occurrencesOf, type ActionOccurrence } from "../../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { Expression } from "../../../spec/syntax/expression.ts";
import {
  AnalysisError,
  asSelection,
  boundValueOf,
  constantKey,
  createSpecFacts,
  emptyScope,
  operandsOf,
  operatorOf,
  resolveCalls,
  resolveTerm,
  variableOf,
  type BoundValue,
  type SpecFacts,
  type Term,
} from "../../../spec/syntax/terms.ts";
import { planSilentSteps } from "../silentSteps.ts";
import { asFunctionConstructor, flattenTuple } from "./fixedDomain.ts";
import { foldCases, type CaseRules } from "./foldCases.ts";
import { canAnalyzeSteps } from "./footprint.ts";
import {
  areAllAtLeast,
  casesOf,
  isAtLeast,
  withComparisons,
  withCondition,
  withDomains,
  type Floor,
  type Premises,
} from "./lowerBounds.ts";
import { newBoundValue, occurrenceTerms } from "./occurrenceTerms.ts";
import { asAssignment, asInsertion, isFailure } from "./stepAccesses.ts";

// Finds the places in the state that silent steps change, and proves for each action that it leaves the integers there
// unchanged, or does not decrease them. See "Silent clocks" in docs/maintainers/search.md.

/** A variable, or the entries at a path in it. A key is the name of a field, or null for all keys. */
interface Place {
  readonly variable: string;
  readonly path: readonly (string | null)[];
}

/**
 * What holds for each integer at a place after a step, numbered as in Clocks.java. `unchanged` and `rising` both mean
 * that the same entry had an integer before the step, which was equal, or else not greater. `unknown` is always correct.
 * A whole variable is only `unchanged` if it keeps its value, of whatever type.
 */
export const TREND = { unchanged: 0, rising: 1, unknown: 2 } as const;

/** A place that a silent step may change. It may turn out to hold no integer, and then has no effect. */
export interface Clock extends Place {
  readonly silentTrend: number;
  /** Returns the trend of the steps that match an event with this action, or without one. */
  readonly trendOf: (action: string | undefined) => number;
}

/** Longer paths are not followed. */
const MAX_PATH = 3;

/**
 * A variable without a clock is proven to keep its value in every silent step. Returns undefined, which proves nothing,
 * if the user has set the bound on silent steps, because that bound counts every step.
 */
export const clocksOf = memoizeByIdentity((spec: DeclaredSpec) =>
  memoize((constants: Premises["constants"]): readonly Clock[] | undefined => {
    const plan = planSilentSteps(spec);
    if (plan === undefined) return [];
    if (plan.isExplicit) return undefined;
    if (!canAnalyzeSteps(spec)) return spec.model.variables.map(({ name }) => unknownClock(name));
    const facts = createSpecFacts(spec);
    const premises: Premises = { inequalities: [], domains: new Map(), constants };
    const places = new Map<string, Place>();
    const addPlace = (place: Place): void => {
      if (place.path.length <= MAX_PATH) places.set(JSON.stringify([place.variable, place.path]), place);
    };
    for (const { name } of spec.model.variables) addPlace({ variable: name, path: [] });
    const clocks: Clock[] = [];
    // The analysis of a function or record adds the places inside it, which this loop also visits.
    for (const place of places.values()) {
      const silentTrend = new TrendAnalysis(place, facts, addPlace).ofOccurrences(plan.occurrences, premises);
      if (silentTrend === TREND.unchanged) continue;
      const analysis = new TrendAnalysis(place, facts);
      const trendOf = memoize((action: string | undefined) =>
        action === undefined
          ? analysis.ofAnyStep(premises)
          : analysis.ofOccurrences(occurrencesOf(action, spec.shape), premises),
      );
      clocks.push({ ...place, silentTrend, trendOf });
    }
    return clocks;
  }),
);

const unknownClock = (variable: string): Clock => ({
  variable,
  path: [],
  silentTrend: TREND.unknown,
  trendOf: () => TREND.unknown,
});

/** Identifies the value of a key. Keys that cannot be identified are symbols, which differ from all others. */
type Key = BoundValue | string | symbol;

const keyOf = (term: Term): Key => boundValueOf(term) ?? constantKey(term) ?? Symbol();

const fieldOf = (term: Term): string | null => {
  const { expression } = resolveTerm(term);
  return expression.kind === "string" && /^\w+$/u.test(expression.text) ? expression.text : null;
};

const worstOf = (trends: readonly number[]): number => Math.max(TREND.unchanged, ...trends);

/** Returns the occurrences of `@` in the value of an update that belong to that update, and not to an inner one. */
const ownAtsIn = (expression: Expression): readonly Expression[] => {
  if (expression.kind === "at") return [expression];
  if (expression.kind === "let") return ownAtsIn(expression.body);
  if (expression.kind !== "apply") return [];
  const { operator, operands } = expression;
  return (operator.name === "$Except" ? operands.slice(0, 1) : operands).flatMap(ownAtsIn);
};

class TrendAnalysis {
  readonly #place: Place;
  readonly #facts: SpecFacts;
  readonly #onInnerPlace: ((place: Place) => void) | undefined;
  /** The keys of the entry for which each `@` stands. Earlier updates of that entry have their own trend. */
  readonly #ats = new Map<Expression, readonly Key[]>();

  constructor(place: Place, facts: SpecFacts, onInnerPlace?: (place: Place) => void) {
    this.#place = place;
    this.#facts = facts;
    this.#onInnerPlace = onInnerPlace;
  }

  ofOccurrences(occurrences: readonly ActionOccurrence[], premises: Premises): number {
    return worstOf(
      occurrences.map((occurrence) =>
        orUnknown(() => {
          const { groups, conditions, boundArguments, bodyWith } = occurrenceTerms(occurrence, this.#facts);
          const body = bodyWith(boundArguments.map((value) => value ?? newBoundValue()));
          return foldCases([...conditions, body], this.#rules(withDomains(premises, groups)));
        }),
      ),
    );
  }

  /** Without an action, an event may also give any value to a variable outside the subscript of Next. */
  ofAnyStep(premises: Premises): number {
    const { next, unsubscripted } = this.#facts.spec.behaviour;
    if (unsubscripted.includes(this.#place.variable)) return TREND.unknown;
    return orUnknown(() =>
      foldCases([{ expression: next, scope: emptyScope(this.#facts) }], this.#rules(premises)),
    );
  }

  #rules(premises: Premises): CaseRules<number> {
    return {
      ofLeaf: (conjunct) => this.#ofConjunct(conjunct, premises),
      best: (conjuncts, trendOf) => Math.min(this.#ofComparisons(premises), ...conjuncts.map(trendOf)),
      worst: (branches, trendOf) =>
        branches.reduce<number>(
          // No trend is worse than `unknown`, but the other branches may still have inner places.
          (worst, branch, index) =>
            worst === TREND.unknown && this.#onInnerPlace === undefined
              ? worst
              : Math.max(worst, trendOf(branch, index)),
          TREND.unchanged,
        ),
      inConjunction: (conjuncts) => this.#rules(withComparisons(premises, conjuncts)),
      inQuantifier: (groups) => this.#rules(withDomains(premises, groups)),
      inBranch: (branching, index) => this.#rules(withCondition(premises, branching, index)),
    };
  }

  #ofComparisons(premises: Premises): number {
    const isCompared = premises.inequalities.some(
      ([greater, lesser]) => this.#isNextValue(greater) && isAtLeast(lesser, this.#floorAt([]), premises),
    );
    return isCompared ? TREND.rising : TREND.unknown;
  }

  #ofConjunct(conjunct: Term, premises: Premises): number {
    const { variable } = this.#place;
    const unchanged = operandsOf(conjunct, "UNCHANGED").flatMap(flattenTuple).map(variableOf);
    if (unchanged.includes(variable) || operatorOf(conjunct) === "FALSE") return TREND.unchanged;
    const [element, set] = operandsOf(conjunct, "\\in");
    if (element && set && this.#isNextValue(element) && areAllAtLeast(set, this.#floorAt([]), premises))
      return TREND.rising;
    const assignment = asAssignment(conjunct);
    return assignment?.variable === variable ? this.#ofValue(assignment.value, [], premises) : TREND.unknown;
  }

  /** `value` becomes the entry of the variable at `keys`, which follow the path of the place. */
  #ofValue(value: Term, keys: readonly Key[], premises: Premises): number {
    const term = resolveCalls(value);
    if (this.#isOldEntry(term, keys) || isFailure(term)) return TREND.unchanged;
    const cases = casesOf(term, premises);
    if (cases !== undefined)
      return worstOf(cases.map(([branch, known]) => this.#ofValue(branch, keys, known)));
    const [base, ...updates] = operandsOf(term, "$Except");
    if (base !== undefined)
      return worstOf([
        this.#ofValue(base, keys, premises),
        ...updates.map((update) => {
          const [path, image] = operandsOf(update);
          if (path === undefined || image === undefined) throw new AnalysisError();
          const selectors = operandsOf(path);
          for (const at of ownAtsIn(image.expression)) this.#ats.set(at, [...keys, ...selectors.map(keyOf)]);
          return this.#ofEntry(selectors.map(fieldOf), image, [...keys, ...selectors.map(keyOf)], premises);
        }),
      ]);
    const insertion = asInsertion(term);
    if (insertion !== undefined)
      return worstOf([
        this.#ofValue(insertion.base, keys, premises),
        this.#ofEntry([fieldOf(insertion.key)], insertion.image, [...keys, keyOf(insertion.key)], premises),
      ]);
    const constructor = asFunctionConstructor(term);
    if (constructor !== undefined)
      return this.#ofEntry([null], constructor.body, [...keys, constructor.argument], premises);
    if (operatorOf(term) === "$RcdConstructor")
      return worstOf(
        operandsOf(term).map((pair) => {
          const [name, image] = operandsOf(pair);
          if (name === undefined || image === undefined) throw new AnalysisError();
          return this.#ofEntry([fieldOf(name)], image, [...keys, keyOf(name)], premises);
        }),
      );
    const isRising =
      keys.length === this.#place.path.length && isAtLeast(term, this.#floorAt(keys), premises);
    return isRising ? TREND.rising : TREND.unknown;
  }

  /** `fields` describes the last of the `keys`, which select the entry inside a function or record. */
  #ofEntry(fields: Place["path"], value: Term, keys: readonly Key[], premises: Premises): number {
    const { variable, path } = this.#place;
    const rest = path.slice(keys.length - fields.length);
    const isElsewhere = fields.some((field, index) => field !== null && (rest[index] ?? field) !== field);
    if (isElsewhere) return TREND.unchanged;
    if (keys.length <= path.length) return this.#ofValue(value, keys, premises);
    this.#onInnerPlace?.({ variable, path: [...path, ...fields.slice(rest.length)] });
    return TREND.unknown;
  }

  #floorAt(keys: readonly Key[]): Floor {
    return (term) => this.#isOldEntry(term, keys);
  }

  #isNextValue(term: Term): boolean {
    const [operand] = operandsOf(resolveTerm(term), "'");
    return (
      this.#place.path.length === 0 && operand !== undefined && variableOf(operand) === this.#place.variable
    );
  }

  #isOldEntry(term: Term, keys: readonly Key[]): boolean {
    const own = this.#keysOf(term);
    return own?.length === keys.length && own.every((key, index) => key === keys[index]);
  }

  /** Returns the keys of a term that selects an entry of the variable in the current state. */
  #keysOf(value: Term): readonly Key[] | undefined {
    const term = resolveTerm(value);
    if (variableOf(term) === this.#place.variable) return [];
    const [base, key] = asSelection(term) ?? [];
    if (base === undefined || key === undefined) return this.#ats.get(term.expression);
    const outer = this.#keysOf(base);
    return outer && [...outer, keyOf(key)];
  }
}

const orUnknown = (analyze: () => number): number => {
  try {
    return analyze();
  } catch (error) {
    if (error instanceof AnalysisError) return TREND.unknown;
    throw error;
  }
};
