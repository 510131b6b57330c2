import path from "node:path";
import { suggestName } from "../../common/text.ts";
import { traceProblem, type ProblemLocation } from "../../../traces/format/codes.ts";
import { containsChange } from "../../../traces/format/itf.ts";
import { countRepeats } from "../../../traces/format/repeatedProblems.ts";
import { OMITTED_HEADER } from "../../../traces/format/decode.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import { memoize } from "../../common/collections.ts";
import { splitActionNames, occurrencesOf } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { INITIAL_NAMES } from "../../spec/actions/aliases.ts";
import { allPicksOf, exposedPicksOf, loggableArgumentsOf } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isStandardModule } from "../../spec/syntax/specModel.ts";
import { composedArguments } from "./composition.ts";
import { loggableOperators } from "../../spec/syntax/loggableOperators.ts";
import { checkOperators, operatorProblem } from "./checkOperators.ts";
import { checkAmbiguousValues } from "./authoredForms.ts";
import { jsonText } from "../../../traces/format/jsonValue.ts";

/**
 * Reports the names in a trace that the spec does not define: actions (TRC040), arguments (TRC041), variables
 * (TRC042), constants (TRC043) and the spec itself (TRC044). Without this check, a misspelled name would
 * constrain nothing and the trace would pass. Also reports changes logged by composed events (TRC045).
 */
export const checkTraceNames = (trace: Trace, spec: DeclaredSpec): readonly Problem[] => {
  // A merged run renumbers the first event of each trace file. In a log, an event on that line may be the second.
  const startsFile = ({ line, file }: LocatedEvent, index: number): boolean =>
    line === FIRST_EVENT_LINE && trace.events.findIndex((other) => other.file === file) === index;
  const problems: Problem[] = [];
  trace.events.forEach((located, index) => {
    for (const problem of checkEventNames(trace, located, spec, startsFile(located, index)))
      problems.push(problem);
  });
  return [...checkHeaderNames(trace, spec), ...countRepeats(problems)];
};

/** Checks the spec name and the constants in the header. */
export const checkHeaderNames = (
  { file, header }: Pick<Trace, "file" | "header">,
  { model, modules }: LoadedSpec,
): readonly Problem[] => {
  const declaredConstants = model.constants.map(({ name }) => name);
  const unknownConstants = Object.keys(header.constants ?? {}).filter(
    (name) => !declaredConstants.includes(name),
  );
  const constantProblems = unknownConstants.map((name) => ({
    code: "TRC043",
    file,
    line: 1,
    message: `the header sets a constant ${name} that ${model.rootModule} does not declare`,
    repair: suggestName(name, declaredConstants),
  }));
  if (header.spec === OMITTED_HEADER.spec) return constantProblems;
  // A model is often a separate module that extends the spec, such as the Toolbox's MC.
  if (model.modules.includes(header.spec) && !isStandardModule(header.spec)) return constantProblems;
  if (quintModuleNames(modules).includes(header.spec)) return constantProblems;
  const message = `the trace was recorded for spec ${header.spec}, but is being checked against ${model.rootModule}`;
  const repair = `If it is a trace of ${model.rootModule}, replace "spec":${jsonText(header.spec)} with "spec":"${model.rootModule}".`;
  return [{ code: "TRC044", file, line: 1, message, repair }, ...constantProblems];
};

/** Returns the names of the files and modules of a Quint spec, whose main module is often an instance of another. */
const quintModuleNames = ({ quint }: LoadedSpec["modules"]): readonly string[] =>
  Object.entries(quint?.files ?? {}).flatMap(([file, text]) => [
    path.parse(file).name,
    ...(text.match(/(?<=\bmodule\s+)\w+/g) ?? []),
  ]);

/** Checks the action, argument and variable names in one event. */
export const checkEventNames = (
  trace: Pick<Trace, "file">,
  { event, line, file }: LocatedEvent,
  spec: DeclaredSpec,
  startsFile = false,
): readonly Problem[] => {
  const { first, later } = knownNames(spec);
  const isFirst = startsFile || event.seq === 1;
  const isValid = hasValidNames(event, isFirst ? first : later);
  // Except with Quint, the other checks do not concern the action or its arguments.
  const logsState = (event.state ?? event.before ?? event.where ?? event.silent) !== undefined;
  if (isValid && !logsState && spec.modules.quint === undefined) return NO_PROBLEMS;
  const location = { file: file ?? trace.file, line };
  if (isValid) {
    const problems = checkAmbiguousChanges(event, location, spec);
    for (const check of VALUE_CHECKS)
      for (const problem of check(event, spec)) problems.push({ ...problem, ...location });
    for (const rule of event.silent ?? []) problems.push(...checkSilentRule(rule, location, spec));
    return problems;
  }
  const { action = "" } = event;
  const isInitial = first.actions.has(action) && !later.actions.has(action);
  if (isInitial && !isFirst) {
    const message = `${action} sets the initial state, but is not the first event: a second run starts here`;
    return [traceProblem("TRC023", location, message)];
  }
  // Do not suggest names of the initial state for a misspelled action.
  const names = isInitial ? first : later;
  return [...checkAction(event, location, names), ...checkVariables(event, location, names)];
};

/** Returns the names that an event with this action may have in its arguments and its state. */
export const loggableNamesOf = (
  action: string,
  spec: DeclaredSpec,
): Readonly<Record<"args" | "state", readonly string[]>> => {
  const { first } = knownNames(spec);
  const args = new Set([...(argumentsOf(action, first) ?? []), ...first.choicesOf(action).loggable]);
  return { args: [...args], state: [...first.variables] };
};

/** A predicate is a test on exactly one step of an action. */
const checkPredicateStep = ({ action, where }: TraceEvent, spec: DeclaredSpec): readonly Problem[] => {
  if (where === undefined || Object.keys(where).length === 0) return [];
  const repair = "To test the state after or before the event, log the operator in state or before.";
  if (action === undefined || argumentsOf(action, knownNames(spec).later) === undefined)
    return [operatorProblem("an event with where must name an action of the next-state relation", repair)];
  const steps = spec.declarations.compose.get(action) ?? [];
  return steps.length > 1 || steps[0]?.times?.some((count) => count !== 1) === true
    ? [operatorProblem(`${action} is composed of several steps, but where tests a single step`, repair)]
    : [];
};

const VALUE_CHECKS = [checkPredicateStep, checkOperators, checkAmbiguousValues];

const NO_PROBLEMS: readonly Problem[] = [];

/** The maximum number of steps that one rule in an event's `silent` may allow. */
const MAX_RULE_STEPS = 1000;

/** Checks a rule in an event's `silent` like an event of its own. */
const checkSilentRule = (
  { times: [min, max], ...rule }: NonNullable<TraceEvent["silent"]>[number],
  location: ProblemLocation,
  spec: DeclaredSpec,
): readonly Problem[] => {
  const { later } = knownNames(spec);
  const event = { seq: 0, ...rule };
  const problems = [...checkAction(event, location, later), ...checkVariables(event, location, later)];
  if (problems.length === 0) problems.push(...checkOperators(event, spec));
  if (later.composed.has(rule.action))
    problems.push({
      code: "TRC073",
      message: `${rule.action} is a composed event, not an action`,
      repair: "Write one rule for each of its actions.",
    });
  if (min > max || max > MAX_RULE_STEPS)
    problems.push({
      code: "TRC073",
      message: `${rule.action} has times [${min}, ${max}]`,
      repair:
        min > max
          ? `Write [min, max] with min <= max <= ${MAX_RULE_STEPS}.`
          : `A rule allows at most ${MAX_RULE_STEPS} steps. For more, write one action that takes their number as a parameter, in definitions in the config file (docs/reference/trace-specs.md#one-line-for-several-steps).`,
    });
  return problems.map((problem) => ({ ...problem, ...location, message: `in silent, ${problem.message}` }));
};

/**
 * Rejects changes logged by an event with several steps. A change is relative to the state before a step,
 * which is ambiguous there.
 */
const checkAmbiguousChanges = (
  { action = "", state = {} }: TraceEvent,
  location: ProblemLocation,
  { declarations }: DeclaredSpec,
): Problem[] => {
  const steps = declarations.compose.get(action);
  if (steps === undefined || (steps.length === 1 && (steps[0]?.times?.[1] ?? 1) === 1)) return [];
  return Object.entries(state)
    .filter(([, logged]) => containsChange(logged))
    .map(([name]) => `${action} is composed of several steps, so it cannot log ${name} as a change`)
    .map((message) => traceProblem("TRC045", location, message));
};

/** The line after the header. */
const FIRST_EVENT_LINE = 2;

/** The names that events may use with a given spec. */
interface KnownNames {
  readonly rootModule: string;
  readonly variables: ReadonlySet<string>;
  /** The argument names of each action or composed event. */
  readonly actions: ReadonlyMap<string, ReadonlySet<string>>;
  /** The names of the composed events. */
  readonly composed: ReadonlySet<string>;
  /** The names that a Quint spec binds with `nondet`. */
  readonly picks: ReadonlySet<string>;
  /** Returns the names that an action's own quantifiers bind: all of them, and those that an event may give. */
  readonly choicesOf: (action: string) => Readonly<Record<"all" | "loggable", readonly string[]>>;
}

/**
 * Returns the argument names that an event accepts, or undefined if the spec lacks its action or one of its
 * alternatives.
 */
const argumentsOf = (action: string, { actions, composed }: KnownNames): ReadonlySet<string> | undefined => {
  const parameters = actions.get(action);
  if (parameters !== undefined || !action.includes("|")) return parameters;
  const names = splitActionNames(action);
  return names.every((name) => actions.has(name) && !composed.has(name))
    ? new Set(names.flatMap((name) => [...(actions.get(name) ?? [])]))
    : undefined;
};

/**
 * The valid names for the first event and for later events. The first event may also set the initial state,
 * under a name that is not an action.
 */
type NamesByPosition = Readonly<Record<"first" | "later", KnownNames>>;

/** Caches the names per spec, because a trace may have millions of events. */
const NAME_CACHE = new WeakMap<LoadedSpec, NamesByPosition>();

const knownNames = (spec: DeclaredSpec): NamesByPosition => {
  const names = NAME_CACHE.get(spec) ?? collectNames(spec);
  NAME_CACHE.set(spec, names);
  return names;
};

const collectNames = (spec: DeclaredSpec): NamesByPosition => {
  const { shape, model, declarations } = spec;
  const actions = new Map<string, Set<string>>();
  for (const occurrence of shape.occurrences) {
    const { name, args } = occurrence;
    const parameters = actions.get(name) ?? new Set();
    actions.set(name, parameters);
    for (const { parameter } of args) parameters.add(parameter);
    for (const pick of exposedPicksOf(occurrence)) parameters.add(pick);
  }
  for (const name of declarations.compose.keys())
    actions.set(name, new Set(composedArguments(name, declarations)));
  const later = {
    actions,
    composed: new Set(declarations.compose.keys()),
    picks: new Set(Object.values(spec.modules.quint?.sourceMap.types.picks ?? {}).flatMap(Object.keys)),
    choicesOf: memoize((action: string) => {
      const all = declarations.compose.has(action) ? [] : occurrencesOf(action, shape).flatMap(allPicksOf);
      return { all, loggable: loggableArgumentsOf(action, spec).filter((name) => all.includes(name)) };
    }, String),
    rootModule: model.rootModule,
    variables: new Set([
      ...model.variables.map(({ name }) => name),
      ...[...loggableOperators(model)].flatMap(([name, { level }]) =>
        level <= 1 && spec.modules.notation?.printer.name(name) !== null ? name : [],
      ),
    ]),
  };
  const initial = initialNames(spec).map((name) => [name, new Set<string>()] as const);
  return { later, first: { ...later, actions: new Map([...initial, ...actions]) } };
};

/** Returns the names that denote the initial state, both conventional ones and the spec's own. */
export const initialNames = ({ behaviour: { initConjuncts } }: LoadedSpec): readonly string[] => [
  ...INITIAL_NAMES,
  ...initConjuncts.flatMap((conjunct) => (conjunct.kind === "apply" ? conjunct.operator.name : [])),
];

const hasValidNames = ({ action, args, state, before }: TraceEvent, validNames: KnownNames): boolean => {
  const { variables } = validNames;
  for (const name in state) if (!variables.has(name)) return false;
  for (const name in before) if (!variables.has(name)) return false;
  if (action === undefined) return true;
  const parameters = argumentsOf(action, validNames);
  if (parameters === undefined) return false;
  for (const name in args)
    if (!parameters.has(name) && !validNames.choicesOf(action).loggable.includes(name)) return false;
  return true;
};

const checkVariables = (
  { state = {}, before = {} }: TraceEvent,
  location: ProblemLocation,
  { rootModule, variables }: KnownNames,
): readonly Problem[] =>
  Object.keys({ ...before, ...state })
    .filter((name) => !variables.has(name))
    .map((name) => ({
      ...location,
      code: "TRC042",
      message: `${rootModule} has no variable or state function named ${name}`,
      repair: suggestName(name, [...variables]),
    }));

const checkAction = (
  { action, args = {} }: TraceEvent,
  location: ProblemLocation,
  validNames: KnownNames,
): readonly Problem[] => {
  if (action === undefined) return [];
  const { rootModule, actions, composed } = validNames;
  const parameters = argumentsOf(action, validNames);
  if (parameters === undefined) {
    const names = splitActionNames(action);
    const invalidName =
      names.find((name) => !actions.has(name)) ?? names.find((name) => composed.has(name)) ?? action;
    if (actions.has(invalidName)) {
      const message = `${invalidName} is composed of several steps, so it cannot be one of several alternative actions`;
      const repair =
        'Put the alternatives into one step of a composition, as in "Take": ["Deliver", "Read | Discard"].';
      return [{ ...location, code: "TRC040", message, repair }];
    }
    const message = `${invalidName} is not an action in the next-state relation of ${rootModule}`;
    return [{ ...location, code: "TRC040", message, repair: suggestName(invalidName, [...actions.keys()]) }];
  }
  return Object.keys(args)
    .filter((name) => !parameters.has(name) && !validNames.choicesOf(action).loggable.includes(name))
    .map((name) => ({
      ...location,
      code: "TRC041",
      ...describeUnknownArgument(action, name, parameters, validNames),
    }));
};

const describeUnknownArgument = (
  action: string,
  name: string,
  parameters: ReadonlySet<string>,
  { picks, choicesOf }: KnownNames,
): Pick<Problem, "message" | "repair"> => {
  const { all, loggable } = choicesOf(action);
  const accepted = [...new Set([...parameters, ...loggable])];
  const message = `the action ${action} has no parameter ${name}`;
  if (picks.has(name))
    return {
      message,
      repair: `Omit ${name} if the action does not use it. Otherwise move nondet ${name} to the start of the action, or log the state that reveals it. The action accepts ${accepted.join(", ") || "no arguments"}.`,
    };
  if (all.includes(name))
    return {
      message: `${name} is ambiguous: one step of ${action} may choose it more than once, or in a formula that cannot be unfolded`,
      repair: `Give each \\E of the action its own name, or log the state that reveals ${name}.`,
    };
  const repair =
    accepted.length > 0
      ? suggestName(name, accepted)
      : `The action has no parameters, and chooses no ${name} for its step. Log the state that reveals the value.`;
  return { message, repair };
};
