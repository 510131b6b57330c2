import type { Problem } from "../../../traces/problem.ts";
import { joinNames } from "../../common/text.ts";
import {
  splitActionNames,
  type ActionArgument,
  type ActionOccurrence,
} from "../../spec/actions/actionContext.ts";
import { countConstantEvents, mergeStats, EMPTY_STATS, type EventStats } from "../assemble/traceStats.ts";
import type { CoverageReport } from "../coverage/coverageReport.ts";
import { STOP_CAUSES } from "./inconclusiveReasons.ts";
import { sumActions, type ValidatedTrace } from "./traceOutcome.ts";
import { IN_NEXT } from "../../../traces/specTerms.ts";

/** A trace that conforms. */
export interface ConformingTrace {
  readonly file: string;
  /** A key that is equal for traces with the same events. It is empty if the trace is not to be compared. */
  readonly contentKey: string;
  /** Whether every event can be matched by a stuttering step. */
  readonly canAllStutter: boolean;
  /** Whether more than half of the events have no action and can be matched by stuttering steps. */
  readonly mostlyStutters?: boolean;
}

/**
 * The input of the vacuity analysis. `stats` and `conformingTraces` cover only conforming traces, because
 * only a pass can be vacuous.
 */
export interface VacuityInput {
  readonly stats: EventStats;
  readonly conformingTraces: readonly ConformingTrace[];
  /** The number of traces that have a verdict, and the total number of their matched events. */
  readonly validatedCount: number;
  readonly matched: number;
  /** Whether every trace is inconclusive because TLC failed or was stopped, so that no event was refuted. */
  readonly hasOnlyErrors?: boolean;
  /**
   * The number of matched events per action, if coverage attributed every event. Otherwise the logged action
   * names are used.
   */
  readonly actionCounts?: ReadonlyMap<string, number> | undefined;
  /** Whether some event names alternatives, as in `A | B`. */
  readonly hasAlternatives?: boolean;
  /** The number of silent steps. */
  readonly silentSteps?: number;
  /** The actions of the silent steps. */
  readonly silentActions?: ReadonlySet<string>;
  /** The number of negative traces, whether or not they diverge. */
  readonly negativeCount?: number;
}

/**
 * Aggregates the traces for the vacuity analysis. Negative traces are no evidence of conformance and are
 * counted separately.
 */
export const collectVacuityInput = (
  traces: readonly ValidatedTrace[],
  coverage?: CoverageReport,
  totals: readonly ValidatedTrace[] = [],
): VacuityInput => {
  const positiveTraces = traces.filter(({ outcome }) => !outcome.expected);
  const allConformingTraces = traces
    .filter(({ outcome }) => outcome.report.verdict === "conforms")
    .toSorted(compareByFile);
  const conformingTraces = allConformingTraces.filter(({ outcome }) => !outcome.expected);
  const silent = conformingTraces.flatMap(({ outcome }) => outcome.report.silent ?? []);
  const counted = conformingTraces.concat(
    totals.filter(({ outcome }) => outcome.report.verdict === "conforms"),
  );
  const loggedCounts = Object.entries(sumActions(counted.map(({ outcome }) => outcome.actions)));
  return {
    stats: counted.reduce(
      (stats, { outcome: { facts } }) => (facts.traces === 0 ? stats : mergeStats(stats, facts)),
      EMPTY_STATS,
    ),
    conformingTraces: conformingTraces.map(({ file, position, outcome: { idle, facts, report } }) => ({
      file,
      canAllStutter: idle,
      // The runs in one log, such as its orders or sessions, are naturally alike.
      contentKey: position === undefined ? facts.content : "",
      mostlyStutters: (report.stuttering ?? 0) > report.matched / 2,
    })),
    validatedCount: positiveTraces.length,
    hasOnlyErrors: positiveTraces.every(
      ({ outcome }) => outcome.report.cause === "evaluation" || STOP_CAUSES.has(outcome.report.cause),
    ),
    // The event at which an obligation is unmet does match.
    matched: positiveTraces.reduce(
      (sum, { outcome: { report } }) => sum + report.matched + (report.divergence?.unmet ? 1 : 0),
      0,
    ),
    // The counts are incomplete if some traces had to be validated with coverage turned off.
    actionCounts:
      coverage === undefined || coverage.unattributed > 0
        ? undefined
        : new Map(coverage.actions.map(({ action, taken }) => [action, taken])),
    hasAlternatives: loggedCounts.some(([action]) => splitActionNames(action).length > 1),
    silentSteps: silent.reduce((sum, { steps }) => sum + steps, 0),
    silentActions: new Set([
      ...silent.flatMap(({ taken }) => taken.map(({ action }) => action)),
      ...loggedCounts.flatMap(([action, { silent: count = 0 }]) => (count > 0 ? action : [])),
    ]),
    negativeCount: traces.length - positiveTraces.length,
  };
};

/** Compares traces by file name. */
export const compareByFile = (left: { readonly file: string }, right: { readonly file: string }): number =>
  left.file < right.file ? -1 : 1;

/** The minimum number of events for which a constant value is suspicious. */
const MIN_EVENTS_FOR_CONSTANT = 10;
/** The fraction of silent steps above which a warning is reported. */
const MAX_SILENT_FRACTION = 0.5;

/** The information about a spec that the vacuity warnings need. */
export interface SpecShape {
  readonly shape: { readonly occurrences: readonly ActionShape[] };
  readonly model: { readonly variables: readonly VariableShape[] };
}

interface VariableShape {
  readonly name: string;
  /** The definitions that depend on this variable. An event may log one of them instead. */
  readonly definitions?: readonly string[];
}

type ActionShape = Pick<ActionOccurrence, "name" | "path" | "leaf"> & {
  /** The name of a leaf under the outer naming, if that differs. */
  readonly outerName?: string | undefined;
  readonly args: readonly Pick<ActionArgument, "parameter">[];
  /** The groups of parameters that the action compares with the state (see checkedArguments.ts). */
  readonly checkedArguments?: readonly (readonly string[])[];
  /** For each parameter, the variables whose next values are computed from it. */
  readonly storedArguments?: Readonly<Record<string, readonly string[]>>;
};

/**
 * Returns the reasons why a pass may be vacuous, with one warning per kind for the whole set of traces
 * (docs/reference/results.md).
 */
export const collectVacuityWarnings = (input: VacuityInput, spec: SpecShape): readonly Problem[] => {
  if (input.conformingTraces.length === 0) return warnNothingMatched(input);
  return [
    ...warnFullyStuttering(input),
    ...warnMostlyStuttering(input),
    ...warnUnloggedVariables(input, spec),
    ...warnUnmatchedActions(input, spec),
    ...warnConstantVariables(input, spec),
    ...warnConstantArguments(input),
    ...warnIdenticalTraces(input),
    ...warnMostlySilent(input),
    ...warnUnloggedArguments(input, spec),
    ...warnUncheckedChoices(input),
  ];
};

const createWarning = (
  code: string,
  message: string,
  suggestedFix: string,
  subjectNames?: readonly string[],
): readonly Problem[] => [
  { code, message, repair: suggestedFix, ...(subjectNames && { about: subjectNames }) },
];

/** Formats a field of an event with placeholders, such as `"state":{"holder":VALUE}`. */
const exampleField = (field: string, names: readonly string[]): string =>
  `"${field}":{${names
    .slice(0, 2)
    .map((name) => `"${name}":VALUE`)
    .join(",")}}`;

const warnNothingMatched = ({
  validatedCount,
  matched,
  hasOnlyErrors = false,
  negativeCount = 0,
}: VacuityInput): readonly Problem[] => {
  // A set that contains only negative traces is not expected to pass.
  if (matched > 0 || (validatedCount === 0 && negativeCount > 0)) return [];
  return createWarning(
    "VAC010",
    validatedCount === 0 ? "no trace was validated" : "no event matched in any trace",
    validatedCount === 0 || hasOnlyErrors
      ? "Fix the reported errors first."
      : "Compare the spec's initial state and constants with those of the implementation.",
  );
};

const warnFullyStuttering = ({ conformingTraces }: VacuityInput): readonly Problem[] => {
  const stutteringTraces = conformingTraces.filter((trace) => trace.canAllStutter);
  if (stutteringTraces.length === 0) return [];
  return createWarning(
    "VAC001",
    `${formatFraction(stutteringTraces.length, conformingTraces.length, "trace")} can be matched by stuttering steps alone, ` +
      `without any state change: ${joinNames(stutteringTraces.map(({ file }) => file))}`,
    "Log each event's action and the resulting state, so that only the intended step can match.",
  );
};

/** Warns about traces that mostly stutter. Traces that stutter entirely are covered by VAC001. */
const warnMostlyStuttering = ({ conformingTraces }: VacuityInput): readonly Problem[] => {
  const stuttering = conformingTraces.filter(
    ({ mostlyStutters, canAllStutter }) => mostlyStutters === true && !canAllStutter,
  );
  if (stuttering.length === 0) return [];
  return createWarning(
    "VAC013",
    `in ${formatFraction(stuttering.length, conformingTraces.length, "trace")}, more than half of the events have no action and ` +
      `can be matched by stuttering steps: ${joinNames(stuttering.map(({ file }) => file))}`,
    "Log an event only when the implementation takes a step, and include its action.",
  );
};

/**
 * Warns about unlogged variables. If no state is logged at all, the warning says so instead of listing every
 * variable.
 */
const warnUnloggedVariables = ({ stats }: VacuityInput, { model, shape }: SpecShape): readonly Problem[] => {
  if (stats.withoutState === stats.events && isHistoryWithResults(stats, shape)) return [];
  if (stats.withoutState === stats.events)
    return createWarning(
      "VAC006",
      "no event logs any state, so whatever state the actions produce is accepted",
      `Log the state after each step, as in ${exampleField(
        "state",
        model.variables.map(({ name }) => name),
      )}.`,
    );
  const unloggedVariables = model.variables
    .filter(({ name, definitions = [] }) =>
      [name, ...definitions].every((loggedName) => stats.variables[loggedName] === undefined),
    )
    .map(({ name }) => name)
    .sort();
  if (unloggedVariables.length === 0) return [];
  return createWarning(
    "VAC002",
    `${formatFraction(unloggedVariables.length, model.variables.length, "variable")} ${unloggedVariables.length === 1 ? "is" : "are"} never logged: ${joinNames(unloggedVariables)}`,
    `Log ${unloggedVariables.length === 1 ? "it" : "them"} after each step, as in ${exampleField("state", unloggedVariables)}.`,
    unloggedVariables,
  );
};

/**
 * Returns whether most events are operations, and some log arguments that the spec compares with its state.
 * The clients of a system cannot observe its state in any other way.
 */
const isHistoryWithResults = (
  { events, operations = 0, args }: EventStats,
  { occurrences }: SpecShape["shape"],
): boolean =>
  operations > events / 2 &&
  occurrences.some(({ name, checkedArguments = [] }) =>
    checkedArguments.some((group) => group.every((parameter) => args[`${name}.${parameter}`] !== undefined)),
  );

const warnUnmatchedActions = (input: VacuityInput, spec: SpecShape): readonly Problem[] => {
  const { stats, actionCounts } = input;
  if (stats.withoutAction === stats.events && actionCounts === undefined)
    return createWarning(
      "VAC007",
      "no event logs an action, so any step of the spec that reaches the logged state is accepted",
      "Log each event's action, using the name of the operator in the spec.",
    );
  // A trace cannot name a step that is unnamed in the spec (`Next@12`).
  const actionNames = listLeafActions(input, spec).filter((name) => !name.includes("@"));
  const unmatchedActions = actionNames.filter((name) => !mayHaveMatched(name, input, spec));
  if (unmatchedActions.length === 0) return [];
  const hasUnnamedEvents = actionCounts === undefined && stats.withoutAction > 0;
  const hasAlternatives = actionCounts === undefined && input.hasAlternatives === true;
  const fix = hasUnnamedEvents
    ? "Add --coverage, which shows the actions that the unnamed events matched."
    : hasAlternatives
      ? "Add --coverage, which may find more: without it, all alternatives of an event `A | B` count as matched."
      : `Record a run that takes ${unmatchedActions.length === 1 ? "this action" : "these actions"}.`;
  return createWarning(
    "VAC003",
    `${formatFraction(unmatchedActions.length, actionNames.length, "action")} ${unmatchedActions.length === 1 ? "was" : "were"} never matched${hasUnnamedEvents ? " by name" : ""}` +
      `${input.validatedCount > input.conformingTraces.length ? " in a conforming trace" : ""}: ${joinNames(unmatchedActions)}`,
    fix,
    unmatchedActions,
  );
};

/** If the events tell the wrappers of an action apart, as `Slow` and `Stop` around `Set`, each wrapper must be matched. */
const listLeafActions = ({ stats, silentActions }: VacuityInput, { shape }: SpecShape): readonly string[] => {
  const isLogged = (action = ""): boolean => (stats.actions[action] ?? 0) > 0;
  const leaves = shape.occurrences.filter(({ leaf }) => leaf);
  const usesOuterNames = (action: string): boolean =>
    stats.withoutAction === 0 &&
    !isLogged(action) &&
    silentActions?.has(action) !== true &&
    leaves.some(({ name, outerName }) => name === action && isLogged(outerName));
  return [...new Set(leaves.map(({ name, outerName = name }) => (usesOuterNames(name) ? outerName : name)))];
};

/**
 * Returns whether some event may have matched an action. An event that names an operator combining several
 * actions may have matched any of them. An event that names an operator inside an action matched that action.
 */
const mayHaveMatched = (
  name: string,
  { stats, actionCounts, silentActions }: VacuityInput,
  { shape }: SpecShape,
): boolean => {
  if (silentActions?.has(name) === true) return true;
  const isCounted = shape.occurrences.some((occurrence) => occurrence.leaf && occurrence.name === name);
  if (actionCounts !== undefined && isCounted) return (actionCounts.get(name) ?? 0) > 0;
  const isLogged = (action: string): boolean => (stats.actions[action] ?? 0) > 0;
  return shape.occurrences.some((occurrence) =>
    occurrence.name === name
      ? [name, ...occurrence.path].some(isLogged)
      : occurrence.path.includes(name) && isLogged(occurrence.name),
  );
};

const findConstantNames = (valueStats: EventStats["args"], traces: number): readonly string[] =>
  Object.entries(valueStats)
    .filter(([, summary]) => countConstantEvents(summary, traces) >= MIN_EVENTS_FOR_CONSTANT)
    .map(([name]) => name)
    .sort();

const hasOnlyBooleans = ({ whole, points }: EventStats["variables"][string]): boolean =>
  [whole, ...Object.values(points)].every((text) => text === null || text === "true" || text === "false");

const warnConstantVariables = ({ stats }: VacuityInput, { model }: SpecShape): readonly Problem[] => {
  const isVariable = (name: string): boolean => model.variables.some((variable) => variable.name === name);
  // A predicate that is logged with one truth value is an assertion.
  const observed = Object.entries(stats.variables).filter(
    ([name, summary]) => isVariable(name) || !hasOnlyBooleans(summary),
  );
  const names = findConstantNames(Object.fromEntries(observed), stats.traces);
  if (names.length === 0) return [];
  const kinds = new Set(names.map((name) => (isVariable(name) ? "variables" : "definitions")));
  return createWarning(
    "VAC004",
    `these ${[...kinds].join(" and ")} have the same value in every event that logs them: ${joinNames(names)}`,
    "Check that the recorder reads them after each step, and record runs in which they change.",
    names,
  );
};

const warnConstantArguments = ({ stats }: VacuityInput): readonly Problem[] => {
  const args = findConstantNames(stats.args, stats.traces);
  if (args.length === 0) return [];
  return createWarning(
    "VAC005",
    `these arguments have the same value in every event of their action: ${joinNames(args)}`,
    "Check that the recorder does not log a constant, and record runs with different values.",
    args,
  );
};

/** The maximum number of duplicates listed. Each takes two paths. */
const MAX_DUPLICATES = 3;

const warnIdenticalTraces = ({ conformingTraces }: VacuityInput): readonly Problem[] => {
  const firstFileByContent = new Map<string, string>();
  const duplicates: string[] = [];
  for (const { file, contentKey } of conformingTraces) {
    if (contentKey === "") continue;
    const original = firstFileByContent.get(contentKey);
    if (original === undefined) firstFileByContent.set(contentKey, file);
    else duplicates.push(`${file} = ${original}`);
  }
  if (duplicates.length === 0) return [];
  return createWarning(
    "VAC008",
    `${formatFraction(duplicates.length, conformingTraces.length, "trace")} ${duplicates.length === 1 ? "is" : "are"} identical to another trace: ${joinNames(duplicates, MAX_DUPLICATES)}`,
    "Record different runs: duplicates add no coverage.",
  );
};

const warnMostlySilent = ({ stats, silentSteps = 0 }: VacuityInput): readonly Problem[] => {
  const totalSteps = stats.events + silentSteps;
  if (totalSteps === 0 || silentSteps / totalSteps <= MAX_SILENT_FRACTION) return [];
  return createWarning(
    "VAC009",
    `${silentSteps} of ${totalSteps} steps (more than ${MAX_SILENT_FRACTION * 100}%) are silent: they have no event in the trace`,
    "Log more actions, or declare fewer actions as silent.",
  );
};

/**
 * Warns about arguments that are never logged and so may have any value. Only actions named by some event are
 * considered. An argument shows in the state if all those events log a variable that the action computes from it.
 */
const warnUnloggedArguments = ({ stats }: VacuityInput, { shape }: SpecShape): readonly Problem[] => {
  const parameters = shape.occurrences
    .filter(({ name }) => (stats.actions[name] ?? 0) > 0)
    .flatMap(({ name, args, storedArguments = {} }) => {
      const isLogged = (variable: string): boolean =>
        stats.results?.[`${name}.${variable}`] === stats.actions[name];
      const shown = Object.keys(storedArguments).filter((parameter) =>
        storedArguments[parameter]?.some(isLogged),
      );
      return args.flatMap(({ parameter }) => (shown.includes(parameter) ? [] : `${name}.${parameter}`));
    });
  const unloggedArguments = [...new Set(parameters)].filter((name) => stats.args[name] === undefined);
  if (unloggedArguments.length === 0) return [];
  return createWarning(
    "VAC011",
    `these arguments are never logged, so any value is accepted: ${joinNames(unloggedArguments)}`,
    `Log the arguments by name, as in ${exampleField("args", [unloggedArguments[0]?.split(".").at(-1) ?? ""])}.`,
    unloggedArguments,
  );
};

/**
 * Warns about unchecked choices. A Quint trace records each step's nondeterministic choices, but a choice
 * made inside an action is not one of its arguments.
 */
const warnUncheckedChoices = ({
  stats: { unused: uncheckedChoices = [] },
}: VacuityInput): readonly Problem[] =>
  uncheckedChoices.length === 0
    ? []
    : createWarning(
        "VAC011",
        `these nondeterministic choices in the trace are not arguments of any action, so any value is accepted: ${joinNames(uncheckedChoices)}`,
        `Choose the value ${IN_NEXT}, and pass it to the action as a parameter.`,
      );

/** Formats a fraction as `1 of 3 traces`, `all 3 traces` or `the only trace`. */
export const formatFraction = (count: number, total: number, noun: string): string => {
  if (total === 1) return `the only ${noun}`;
  return count === total ? `all ${total} ${noun}s` : `${count} of ${total} ${noun}s`;
};
