import type { LoadedSpec } from "../../spec/loadSpec.ts";
import {
  type ActionOccurrence,
  occurrencesOf,
  occurrenceText,
  splitActionNames,
} from "../../spec/actionContext.ts";
import type { Registers } from "../../spec/writeModule.ts";
import type { Segment } from "../input/composition.ts";
import { loggedDefinitions } from "../input/checkNames.ts";
import { prepareBatch } from "./batch.ts";
import { writeTraceSpec } from "./traceSpec.ts";
import { rewriteBinders } from "./binders.ts";
import { buildGuardQueries, type GuardQueries } from "./guardQueries.ts";
import { printText } from "./moduleMessages.ts";
import { planSilentStepsOf } from "./silentSteps.ts";
import type { BatchTables } from "./tables.ts";
import type { ComparisonPolicy } from "./analysis/typeClashes.ts";
import { containsChange } from "../../../traces/format/itf.ts";
import { operatorParameters } from "../../spec/loggableOperators.ts";
import { tupleText, valueText, type ModelValueNames } from "../../spec/moduleText.ts";
import { loggedNameText, loggedPoints, predicatesInVector } from "./loggedOperators.ts";

/**
 * How much to evaluate for a trace. TLC may fail to evaluate some queries, so the caller can fall back to a
 * higher value:
 * - 0 evaluates everything.
 * - 1 skips the other actions.
 * - 2 also skips the guards.
 * - 3 only reports the states reached.
 */
export type ProbeDepth = 0 | 1 | 2 | 3;

/**
 * Writes the modules that match each trace up to its second-to-last event and then probe the states reached.
 * They report which steps of the probed occurrences are enabled and, depending on each trace's depth, why the
 * last event is not allowed. TLC identifies the returned `guards` by number, and prints the values of the
 * logged `definitions` after the variables in every state.
 */
export const writeProbeFiles = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  { runDir, clashes, probes, depths }: ProbeOptions,
) => {
  const batch = prepareBatch(traces.map(withoutLastState), spec, clashes, traces);
  const eventNumbers = batch.tables.traces;
  const tables = { ...batch.tables, traces: eventNumbers.map((events) => events.slice(0, -1)) };
  const guardQueries = depths.some((depth) => depth <= 1) ? buildGuardQueries(spec, tables) : undefined;
  const plan = planSilentStepsOf(traces, spec);
  const definitions = loggedDefinitions(traces, spec);
  const files = await writeTraceSpec(spec, {
    ...{ ...batch, runDir, tables, recorders: [] },
    name: "Conf_Explain",
    silent: plan,
    lines: probeLines(spec, { tables, probes, depths, guardQueries, definitions, maxSilent: plan?.max }),
    // The last matched step leads to the state in which the guards are evaluated.
    exploredPredicate: "Conf_Less(Conf_Inc(Conf_l), Conf_End[Conf_tid])",
    next: "Conf_FollowOrProbe",
    constraint: "Conf_Report",
    bundled: ["Conf_Budget"],
    data: [
      `Conf_F == <<${eventNumbers.map((events) => events.at(-1) ?? 0).join(", ")}>>`,
      ...definitions.flatMap((name, index) =>
        operatorParameters(name, spec.model).length === 0
          ? []
          : `Conf_Points${index + 1} == ${tupleText(traces.map((trace) => pointsText(name, trace, spec, batch.names)))}`,
      ),
      ...budgetData(traces.length, probes.length, batch.registers),
    ],
  });
  return { ...files, guards: guardQueries?.guards ?? [], definitions };
};

interface ProbeOptions {
  readonly runDir: string;
  /** The values that need a type-safe comparison. */
  readonly clashes: ComparisonPolicy;
  readonly probes: readonly ActionOccurrence[];
  readonly depths: readonly ProbeDepth[];
}

/**
 * Removes the logged state of the last event. That state is compared with the successors outside TLC, because
 * the comparison could cause a TLC error.
 */
const withoutLastState = (trace: Segment): Segment => {
  const last = trace.events
    .slice(-1)
    .map((located) => ({ ...located, event: { ...located.event, state: {} } }));
  return { ...trace, events: [...trace.events.slice(0, -1), ...last] };
};

/**
 * Returns the points at which an operator with parameters is evaluated before and after the last step. It may be
 * undefined elsewhere, so these are only the points that the event is compared with.
 */
const pointsText = (name: string, { events }: Segment, spec: LoadedSpec, names: ModelValueNames): string => {
  const step = events.at(-1);
  const logged = step?.event.state?.[name];
  const points = valueText(loggedPoints(logged, spec), names);
  const mayStutter =
    step?.optional !== undefined || occurrencesOf(step?.event.action, spec.shape).length === 0;
  return `<<${mayStutter || containsChange(logged ?? {}) ? points : "{}"}, ${points}>>`;
};

interface ProbeRequest extends Pick<ProbeOptions, "probes" | "depths"> {
  readonly tables: BatchTables;
  readonly definitions: readonly string[];
  readonly maxSilent: number | undefined;
  readonly guardQueries: GuardQueries | undefined;
}

/**
 * Returns the definitions that compute which steps are possible after the last matched event. Each trace is
 * matched to its end, where `Conf_Probes` prints every successor of each probed occurrence without generating
 * further states. The frontier states are printed too. Nothing is pruned, because every frontier state
 * matters.
 */
const probeLines = (
  spec: LoadedSpec,
  { tables, probes, depths, guardQueries, definitions, maxSilent }: ProbeRequest,
): readonly string[] => {
  const values = (select: (points: string) => string): readonly string[] => [
    ...spec.model.variables.map(({ name }) => name),
    ...definitions.map((name, index) =>
      loggedNameText(name, select(`Conf_Points${index + 1}[Conf_tid]`), spec),
    ),
  ];
  const nextValues = values((points) => `(IF Conf_logged THEN ${points}[2] ELSE {})`);
  const hasPredicates = tables.predicates.length > 0;
  const appliesOperators =
    hasPredicates || definitions.some((name) => operatorParameters(name, spec.model).length > 0);
  const predicatesText = hasPredicates
    ? ` \\cup (IF Conf_logged THEN Conf_FalsePredicates(${predicatesInVector("Conf_A[Conf_E[Conf_F[Conf_tid]][2]]")}) ELSE {})`
    : "";
  // Evaluating properties is expensive, so it is done only on request.
  const violationsText =
    guardQueries === undefined
      ? "{}"
      : `IF Conf_IsQueried(1) THEN Conf_Violated(Conf_own)${predicatesText} ELSE {}`;
  return [
    `Conf_Current == <<${values((points) => `${points}[1]`).join(", ")}>>`,
    `Conf_Successor(Conf_logged) == <<${nextValues.map((name) => `(${name})'`).join(", ")}>>`,
    `Conf_D == <<${depths.join(", ")}>>`,
    "Conf_LoggedAction == Conf_E[Conf_F[Conf_tid]][1]",
    "Conf_IsQueried(Conf_d) == ~ Conf_Less(Conf_d, Conf_D[Conf_tid])",
    "Conf_AtEnd == Conf_l = Conf_Inc(Conf_Len(Conf_T[Conf_tid]))",
    ...(guardQueries?.lines ?? []),
    `Conf_ViolatedIfAsked(Conf_own, Conf_logged) == ${violationsText}`,
    ...probes.map((probe, index) => probeDefinition(probe, index + 1, tables, appliesOperators)),
    "Conf_Probes == /\\ Conf_AtEnd",
    "  /\\ Conf_Working",
    "  /\\ Conf_l' = Conf_Inc(Conf_l)",
    "  /\\ Conf_tid' = Conf_tid",
    `  /\\ (FALSE ${probes.map((_, index) => `\\/ Conf_Probe${index + 1}`).join(" ")})`,
    ...nextStateLines(maxSilent),
    `Conf_AskGuards == ${guardQueries?.report ?? "TRUE"}`,
    "Conf_Report == /\\ Conf_StateHolds",
    "  /\\ (IF Conf_AtEnd",
    `      THEN ${beyondBoundText(maxSilent)}`,
    `           ${printText("frontier", "Conf_Current")} /\\ (IF Conf_IsQueried(1) THEN Conf_AskGuards ELSE TRUE)`,
    "      ELSE TRUE)",
  ];
};

/**
 * Defines the next-state relation. Silent steps may follow the last matched event, because another event was
 * due. One step beyond the bound is also taken.
 */
const nextStateLines = (maxSilent: number | undefined): readonly string[] =>
  maxSilent === undefined
    ? ["Conf_FollowOrProbe == Conf_Follow \\/ Conf_Probes"]
    : [
        `Conf_Beyond == Conf_AtEnd /\\ Conf_tid' = Conf_tid /\\ Conf_Silent(${maxSilent + 1}, Conf_l)`,
        "Conf_FollowOrProbe == Conf_Follow \\/ Conf_Probes \\/ Conf_Beyond",
      ];

/**
 * Returns TLA+ that prints a state beyond the silent-step bound and prunes it. This shows whether the bound
 * hid any states.
 */
const beyondBoundText = (maxSilent: number | undefined): string =>
  maxSilent === undefined
    ? ""
    : `IF Conf_Less(${maxSilent}, Conf_silentCount) /\\ Conf_ruleCounts = <<>> THEN ${printText("beyond", "Conf_Current")} /\\ FALSE ELSE`;

const probeDefinition = (
  probe: ActionOccurrence,
  number: number,
  { actions, parameters, constants }: BatchTables,
  appliesOperators: boolean,
): string => {
  const isEventAction = isEventActionText(probe, actions.map(splitActionNames));
  // The arguments of an event with several alternatives are not available below, so its large domains are skipped.
  const isOnlyAction = isEventActionText(
    probe,
    actions.map((action) => [action]),
  );
  const actionIndex = actions.indexOf(probe.name);
  // This is not a disjunction, because TLC would take the step once for each true disjunct.
  const isRequested = `IF ${isEventAction} THEN Conf_IsQueried(2) ELSE ${probe.leaf ? "Conf_IsQueried(0)" : "FALSE"}`;
  const args = `<<${probe.args.map(({ text }) => text).join(", ")}>>`;
  const printConjunct = `(\\E Conf_logged \\in {${appliesOperators ? isLoggedStepText(probe, { actions, parameters }) : "FALSE"}} : ${printSuccessor(number, args, isEventAction)}) /\\ FALSE`;
  const loggedNames = { parameters: parameters[actionIndex] ?? [], constants };
  // For a large domain, only the event's own arguments are tried.
  const binders = rewriteBinders(probe, loggedNames, ({ set, isLarge, values }) => {
    const fallback = `(IF ${isOnlyAction} THEN ${set} ELSE Conf_Unlisted(Conf_tid, {}))`;
    const largeDomain =
      values === null
        ? fallback
        : `(IF ${values.isLogged} THEN Conf_Unlisted(Conf_tid, ${values.members}) ELSE ${fallback})`;
    return `(IF ${isLarge} THEN ${largeDomain} ELSE ${set})`;
  });
  const after = [...probe.after, printConjunct];
  const step = occurrenceText({ ...probe, after }, { beforeAction: [], afterAction: [], binders });
  const noArguments = `<<${loggedNames.parameters.map(() => "<<>>").join(", ")}>>`;
  const loggedArgs = `IF Conf_LoggedAction = ${actionIndex + 1} THEN Conf_A[Conf_E[Conf_F[Conf_tid]][2]] ELSE ${noArguments}`;
  return `Conf_Probe${number} == (${isRequested}) /\\ \\E Conf_a \\in {${actionIndex < 0 ? noArguments : loggedArgs}} : (${step})`;
};

/** Returns a TLA+ test of whether a step has the action and arguments of the failed event. */
const isLoggedStepText = (
  probe: ActionOccurrence,
  { actions, parameters }: Pick<BatchTables, "actions" | "parameters">,
): string => {
  const tests = actions.flatMap((action, index) => {
    if (!splitActionNames(action).includes(probe.name)) return [];
    const matches = probe.args.flatMap(({ parameter, text }) => {
      const position = (parameters[index] ?? []).indexOf(parameter) + 1;
      return position === 0 ? [] : `Conf_Matches(${text}, Conf_A[Conf_E[Conf_F[Conf_tid]][2]][${position}])`;
    });
    return `(${[`Conf_LoggedAction = ${index + 1}`, ...matches].join(" /\\ ")})`;
  });
  return ["Conf_LoggedAction = 0", ...tests].join(" \\/ ");
};

/**
 * Returns TLA+ that prints a successor if the budget allows. Properties are expensive, so they are evaluated
 * only for steps that may be printed.
 */
const printSuccessor = (number: number, args: string, isEventAction: string): string =>
  `\\E Conf_x \\in {Conf_Text(${args})} : \\E Conf_s \\in {IF ${isEventAction} THEN Conf_Spend(Conf_tid, ${number}) ELSE FALSE} : ` +
  `IF Conf_s \\/ Conf_MayBeNew(Conf_tid, ${number}, Conf_x) ` +
  `THEN \\E Conf_w \\in {Conf_ViolatedIfAsked(${isEventAction}, Conf_logged)} : ` +
  `IF Conf_IsNewStep(Conf_tid, ${number}, <<Conf_x, Conf_w = {}>>) \\/ Conf_s ` +
  `THEN ${printText("next", number, args, "Conf_Current", "Conf_Successor(Conf_logged)", "Conf_w")} ELSE TRUE ELSE TRUE`;

/**
 * Returns a TLA+ test of whether the failed event belongs to the occurrence's action. An event that names no
 * action may belong to any action.
 */
const isEventActionText = (
  { name, leaf }: ActionOccurrence,
  actions: readonly (readonly string[])[],
): string => {
  const numbers = actions.flatMap((names, index) => (names.includes(name) ? index + 1 : []));
  const isNamed = numbers.map((number) => `Conf_LoggedAction = ${number}`).join(" \\/ ") || "FALSE";
  return leaf ? `(${isNamed} \\/ Conf_LoggedAction = 0)` : `(${isNamed})`;
};

/**
 * Limits on the successors printed per trace and per TLC run. The number of other traces matters only once
 * the limit per run is reached.
 */
const MAX_SUCCESSORS_PER_TRACE = 6_000;
const MIN_SUCCESSORS_PER_TRACE = 500;
const MAX_SUCCESSORS_PER_RUN = 300_000;

/**
 * Returns the limits on the successors printed for each trace: a limit per probe, a limit shared by all
 * probes, and a higher shared limit up to which successors are sampled. They become the fields `each`,
 * `first` and `last` of Conf_Limits (see Conf_Budget.tla).
 */
export const successorBudget = (traceCount: number, probeCount: number) => {
  const share = Math.floor(MAX_SUCCESSORS_PER_RUN / Math.max(1, traceCount));
  const limit = Math.max(MIN_SUCCESSORS_PER_TRACE, Math.min(MAX_SUCCESSORS_PER_TRACE, share));
  const perProbeLimit = Math.max(20, Math.floor(limit / 4 / Math.max(1, probeCount)));
  return { perProbeLimit, sharedLimit: Math.floor(limit / 2), sampledLimit: Math.floor((limit * 3) / 4) };
};

/** Allocates the registers and returns the definitions that Conf_Budget.tla requires. */
const budgetData = (traceCount: number, probeCount: number, registers: Registers): readonly string[] => {
  const { perProbeLimit, sharedLimit, sampledLimit } = successorBudget(traceCount, probeCount);
  registers.allocate("Conf_Usage", "[successors |-> 0, skipped |-> 0, steps |-> 0, told |-> {}]", [
    traceCount,
  ]);
  registers.allocate("Conf_Spent", "[successors |-> 0, count |-> 0, steps |-> {}]", [traceCount, probeCount]);
  return [`Conf_Limits == [each |-> ${perProbeLimit}, first |-> ${sharedLimit}, last |-> ${sampledLimit}]`];
};
