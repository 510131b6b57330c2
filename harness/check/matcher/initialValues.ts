import { isCompleteValue, type ItfValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { PickedEvent } from "../../../traces/logs/itf/itfPicks.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import { ifPrintable, rootScope, type Scope } from "../../spec/syntax/scope.ts";
import { collectReachable, isConjunction, type Expression } from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isEnforced, obligationsOf } from "../../spec/properties/obligations.ts";
import {
  bodyScope,
  resolveCall,
  printExpression,
  substitutionScope,
} from "../../spec/syntax/printExpression.ts";
import { symbolicSetOf, symbolicText, type SymbolicSet } from "../../spec/syntax/symbolicSet.ts";
import { isInitialStep, isSingleProcess, type Segment } from "../convert/composition.ts";
import type { EvaluationError } from "../../spec/generate/evaluationError.ts";
import { formatEvaluationError } from "../../spec/generate/runModule.ts";
import { setsInitialState } from "../convert/loggedStart.ts";
import type { ValueEncoder } from "./valueEncoder.ts";
import { tlaBoolean, tuple } from "./tlaText.ts";
import { initialAction } from "../../spec/actions/behaviour.ts";
import { encodeStartParts, startParts, startPredicateText } from "./startStates.ts";

/** A variable whose initial value Init chooses from a constant set. */
interface InitialChoice extends SymbolicSet {
  readonly variable: string;
  readonly set: string;
  readonly conjunct: Expression;
  /** Whether the rest of Init is known not to mention the variable. */
  readonly isIndependent: boolean;
  /** Whether the variable is known to have no value yet, so that TLC enumerates the set. */
  readonly isEnumerated: boolean;
}

/** What the first event of a trace represents: an ordinary step, the initial state, possibly either, or a logged start. */
const FIRST_EVENT = { step: 0, initial: 1, either: 2, start: 3 } as const;

/** A request may have thousands of traces. */
const choicesOf = memoizeByIdentity((spec: LoadedSpec) => initialChoices(spec));

/** The operators that Quantifiers.java and ResultSearch.java can narrow to the logged values. */
const NARROWED_OPERATORS: ReadonlySet<string> = new Set(["$BoundedExists", "Conformance_OpenResult"]);

const canBeNarrowed = memoizeByIdentity(({ behaviour, model }: LoadedSpec): boolean =>
  collectReachable(behaviour.initConjuncts, model).expressions.some(
    (expression) => expression.kind === "apply" && NARROWED_OPERATORS.has(expression.operator.name),
  ),
);

/**
 * Encodes a trace's information about its initial state as
 * `<<FIRST_EVENT, values of the chosen variables, values of all variables, picks, whether the event may be a step>>`,
 * without the components that are not needed. Evaluator.java narrows the quantifiers of Init if all are present. The
 * events of several processes may be reordered, but initial-state events always come first. For a logged start, the
 * third component holds its parts.
 */
export const encodeInitialValues = (
  { events, order, needsAllInitialStates, hasNextSegment }: Segment,
  spec: DeclaredSpec,
  encoder: ValueEncoder,
): string => {
  const choices = choicesOf(spec);
  const parts = startParts(events, spec);
  if (choices.length + parts.length === 0 && !canBeNarrowed(spec)) return `<<${FIRST_EVENT.step}>>`;
  const variables = spec.model.variables.map(({ name }) => name);
  const [first] = events;
  // Each process may log only its own part of the initial state.
  const initialEvents = events.filter((step) => isInitialStep(step, spec));
  const isInitial = first !== undefined && initialEvents.includes(first);
  const sourceEvents = isInitial ? initialEvents : events.slice(0, 1);
  const state = new Map(sourceEvents.flatMap(({ event }) => Object.entries(event.state ?? {})));
  const mayBeInitial = first?.event.action === undefined && variables.every((name) => state.has(name));
  if (first === undefined || (!isInitial && !(mayBeInitial && isSingleProcess({ order }))))
    return `<<${FIRST_EVENT.step}>>`;
  const encode = (name: string, logged: ItfValue | undefined): string =>
    encoder.argument({ name }, logged !== undefined && isCompleteValue(logged) ? logged : undefined);
  const chosenValues = tuple(choices.map(({ variable }) => encode(variable, state.get(variable))));
  if (parts.length > 0)
    return tuple([FIRST_EVENT.start, chosenValues, encodeStartParts(parts, spec, encoder)]);
  if (
    needsAllInitialStates === true ||
    (hasNextSegment === true && mayOmitInitialStates(first.event, spec, true))
  )
    return `<<${FIRST_EVENT.step}>>`;
  // The monitor remembers the states after the first event, so these must not depend on later events.
  const logged = isSingleProcess({ order }) ? new Map(Object.entries(first.event.state ?? {})) : state;
  const patterns = (): string => tuple(variables.map((name) => encoder.argument({ name }, logged.get(name))));
  const narrows =
    canBeNarrowed(spec) &&
    sourceEvents.every((step, index) => step === events[index] && step.indeterminate !== true) &&
    (isInitial || dependsOnlyOnState(first.event, spec));
  const kind = isInitial ? FIRST_EVENT.initial : FIRST_EVENT.either;
  if (!narrows) return tuple([kind, chosenValues, isInitial ? "<<>>" : patterns()]);
  const picks = encoder.picks((first as PickedEvent).picks);
  return tuple([kind, chosenValues, patterns(), picks, tlaBoolean(!isInitial)]);
};

/**
 * Returns whether it makes no difference if the state of a first event without an action is an initial state, or the
 * result of a step from another initial state. Once the event has matched, properties of the initial state are met.
 */
const dependsOnlyOnState = ({ state = {} }: TraceEvent, spec: DeclaredSpec, isMatched = false): boolean =>
  spec.model.variables.every(({ name }) => state[name] !== undefined && isCompleteValue(state[name])) &&
  checkedProperties(spec).every(({ kind }) => kind !== "monitor" && (isMatched || kind !== "initial")) &&
  !obligationsOf(spec).obligations.some((obligation) => isEnforced(obligation, spec));

/**
 * Returns whether a run with this first event may start in too few states. If Init has many states and one of them
 * matches an event without an action, the others are omitted, although the event may be a step from one of them.
 * A witness remains valid, but a mismatch must be confirmed with `needsAllInitialStates`.
 */
export const mayOmitInitialStates = (first: TraceEvent, spec: DeclaredSpec, isMatched: boolean): boolean =>
  first.action === undefined &&
  choicesOf(spec).length > 0 &&
  spec.model.variables.every(({ name }) => first.state?.[name] !== undefined) &&
  !dependsOnlyOnState(first, spec, isMatched);

/**
 * Returns the predicate for the states in which trace number Conf_tid may start. `onInitialStart` is evaluated if a
 * logged start replaces nothing, because an initial state has the logged values.
 */
export const initialPredicateText = (spec: LoadedSpec, hasStart: boolean, onInitialStart: string): string => {
  const init = specInitText(spec);
  if (!hasStart) return init;
  const action = initialAction(spec);
  const choices = choicesOf(spec);
  // One element can stand for the set only if no other variable depends on the value that is replaced.
  const conjuncts = choices.map(
    (choice, index) =>
      `${choice.variable}' \\in ${candidatesText(choice, index, choice.isIndependent ? oneElementText(choice) : choice.set)}`,
  );
  const shortcuts = choices.length === 0 ? [] : [[areManyText(choices), ...conjuncts, action].join(" /\\ ")];
  const start = startPredicateText(spec, "Conf_f[3]", [...shortcuts, action], onInitialStart);
  return `(IF Conf_First[Conf_tid][1] = ${FIRST_EVENT.start} THEN \\E Conf_f \\in {Conf_First[Conf_tid]} : ${start} ELSE ${init})`;
};

const areManyText = (choices: readonly InitialChoice[]): string =>
  `Conf_IsLarge(${symbolicText(choices.map(({ set }) => `(${set})`).join(" \\X "))})`;

const oneElementText = ({ set }: InitialChoice): string => `Conf_OneElement(${symbolicText(set)})`;

/** Returns the values to try for a choice. `fallback` is used if the logged value is not in the set. */
const candidatesText = ({ set }: InitialChoice, index: number, fallback: string): string => {
  const values = `Conf_Values(Conf_f[2][${index + 1}])`;
  const members = `Conf_Members(${symbolicText(set)}, ${values})`;
  return `(IF ${values} = {} THEN ${set} ELSE IF ${members} = {} THEN ${fallback} ELSE ${members})`;
};

/**
 * Returns the spec's Init. If the spec has many initial states, the values logged by the first event
 * replace the sets from which Init chooses. If a logged value is not in its set, another element is
 * used, so that the report can show what is wrong.
 */
const specInitText = (spec: LoadedSpec): string => {
  const init = `(${spec.behaviour.init})`;
  const choices = choicesOf(spec);
  const wholeInit = [...choices.flatMap(overflowTest), init].join(" /\\ ");
  if (choices.length === 0) return wholeInit;
  const choiceConjuncts = choices.map(
    (choice, index) => `${choice.variable} \\in ${candidatesText(choice, index, oneElementText(choice))}`,
  );
  const stateMatches = spec.model.variables.map(
    ({ name }, index) => `Conf_Matches(${name}, Conf_f[3][${index + 1}])`,
  );
  return [
    "(\\E Conf_f \\in {Conf_First[Conf_tid]} :",
    `    LET Conf_Chosen == ${[...choiceConjuncts, init].join(" /\\ ")} IN`,
    `    IF Conf_f[1] = ${FIRST_EVENT.step} \\/ ~ ${areManyText(choices)} THEN ${wholeInit}`,
    `    ELSE IF Conf_f[1] = ${FIRST_EVENT.initial} THEN Conf_Chosen`,
    // TLC evaluates the first disjunct before the second. If the event's state is an initial state, no other
    // initial state is needed.
    `    ELSE Conf_SetRegister(Conf_Begun, 0) /\\ ((${["Conf_Chosen", ...stateMatches, "Conf_SetRegister(Conf_Begun, 1)"].join(" /\\ ")})`,
    `      \\/ (Conf_Register(Conf_Begun) = 0 /\\ ${choices.some(isInfinite) ? "Conf_Chosen" : wholeInit})))`,
  ].join("\n");
};

/**
 * Returns a conjunct that fails at once if Init enumerates more than 2^31 functions or subsets, which would never
 * finish. TLC computes the size of such a set without enumerating it, and reports an overflow.
 */
const overflowTest = ({ expression, set, isEnumerated }: InitialChoice): readonly string[] =>
  isEnumerated && expression.kind === "apply" && ["$SetOfFcns", "SUBSET"].includes(expression.operator.name)
    ? [`(\\E Conf_size \\in {Conf_SizeOf(${set})} : TRUE)`]
    : [];

const isInfinite = ({ mayBeInfinite }: InitialChoice): boolean => mayBeInfinite;

/**
 * Returns the reason why a mismatch at the first event is inconclusive, if it is. An event that names no
 * action may be a step from an unlogged initial state, and TLC cannot enumerate infinitely many initial
 * states.
 */
export const unknownInitialStateReason = (
  trace: Segment,
  matched: number,
  spec: LoadedSpec,
): string | undefined => {
  const [first] = trace.events;
  const isUndetermined = matched === 0 && trace.start === undefined && first?.event.action === undefined;
  return isUndetermined && initialChoices(spec).some(isInfinite)
    ? `${trace.file}:${first?.line ?? 1} is not an initial state, but it may be a step from one of the spec's infinitely many initial states. Log the action of this event, or Init if it is the initial state`
    : undefined;
};

/** Matches TLC's errors for too many initial states. Their location is not that of the cause. */
const TOO_MANY = /Too many possible next states|Overflow when computing the number/;
const NOT_ENUMERABLE = /not enumerable|non-enumerable|too many elements|compute the number of elements/;

/** Returns the reason why TLC could not compute the initial states of a trace. */
export const initialStatesFailure = (error: EvaluationError, trace: Segment, spec: LoadedSpec): string => {
  const isTooMany = TOO_MANY.test(error.message);
  const advice = isTooMany || NOT_ENUMERABLE.test(error.message) ? openValuesAdvice(trace, spec) : undefined;
  const parts = [isTooMany && advice !== undefined ? [] : formatEvaluationError(error), advice ?? []];
  return `TLC cannot compute the initial states: ${parts.flat().join("; ")}`;
};

/** Names the variables whose initial values neither Init nor the log determines, if there are any. */
const openValuesAdvice = ({ events }: Segment, spec: LoadedSpec): string | undefined => {
  const logged = events
    .filter((located) => setsInitialState(located, spec))
    .flatMap(({ event }) => Object.entries(event.state ?? {}))
    .flatMap(([name, value]) => (isCompleteValue(value) ? name : []));
  const choices = initialChoices(spec).map(({ variable }) => variable);
  const conjuncts = initConjunctsOf(spec);
  const open = spec.model.variables
    .map(({ name }) => name)
    .filter((name) => !(logged.includes(name) && choices.includes(name)))
    .filter((name) => !conjuncts.some(({ variable, operator }) => variable === name && operator === "="));
  if (open.length === 0) return undefined;
  const hidden = open.find((name) => !choices.includes(name));
  return (
    `Init allows too many values for ${open.join(", ")}. ` +
    `Give the complete initial ${open.length === 1 ? "value" : "values"} in an Init event, or with start in the config file (docs/reference/trace-specs.md#an-init-that-chooses-the-future)` +
    (hidden === undefined ? "" : `; this needs a conjunct of Init such as ${hidden} \\in [S -> T]`)
  );
};

type SpecInit = Pick<LoadedSpec, "behaviour" | "model">;

/** A conjunct of Init. `variable` is set if it has the form `variable = e` or `variable \in S`. */
interface InitConjunct {
  readonly expression: Expression;
  readonly scope: Scope;
  readonly operator?: string;
  readonly variable?: string;
}

/** Returns the conjuncts of Init in the order of evaluation, including those of the definitions that it uses. */
const initConjunctsOf = ({ behaviour, model }: SpecInit): readonly InitConjunct[] => {
  const flatten = (expression: Expression, scope: Scope): readonly InitConjunct[] => {
    if (expression.kind === "substitution")
      return flatten(expression.body, substitutionScope(expression, scope));
    if (expression.kind !== "apply") return [{ expression, scope }];
    const { operator, operands } = expression;
    if (isConjunction(expression)) return operands.flatMap((operand) => flatten(operand, scope));
    if (["=", "\\in"].includes(operator.name) && operands[0] !== undefined) {
      const [target] = operands;
      const text = ifPrintable(() => printExpression(target, scope), "").replace(/^\(+|\)+$/gu, "");
      const variable = model.variables.find(({ name }) => name === text)?.name;
      return [{ expression, scope, operator: operator.name, variable }];
    }
    const call = operator.kind === "defined" ? resolveCall(expression, scope) : undefined;
    if (call === undefined || call.definition.recursive || operands.length > 0)
      return [{ expression, scope }];
    return flatten(call.definition.body, bodyScope(call.definition, call.argumentTexts, scope));
  };
  return ifPrintable(() => behaviour.initConjuncts.flatMap((part) => flatten(part, rootScope(model))), []);
};

export const initialChoices = ({ behaviour, model }: SpecInit): readonly InitialChoice[] => {
  const isOnlyMention = (target: Expression, variable: string): boolean =>
    collectReachable(behaviour.initConjuncts, model).expressions.every(
      (expression) =>
        (expression.kind === "apply" && expression.operator.name === variable) === (expression === target),
    );
  const conjuncts = initConjunctsOf({ behaviour, model });
  const choiceIn = ({ expression, scope, operator, variable }: InitConjunct, index: number) => {
    if (operator !== "\\in" || variable === undefined || expression.kind !== "apply") return [];
    const [target, set] = expression.operands;
    if (target === undefined || set?.level !== 0) return [];
    const symbolicSet = symbolicSetOf(set, scope);
    if (symbolicSet === null) return [];
    const isIndependent = isOnlyMention(target, variable);
    const isEnumerated =
      isIndependent ||
      conjuncts.slice(0, index).every((earlier) => (earlier.variable ?? variable) !== variable);
    return {
      ...symbolicSet,
      variable,
      isIndependent,
      isEnumerated,
      set: printExpression(set, scope),
      conjunct: expression,
    };
  };
  return ifPrintable(() => conjuncts.flatMap(choiceIn), []);
};
