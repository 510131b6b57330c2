import { propertiesOf, type Property } from "../../spec/properties.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { tupleText } from "../../spec/moduleText.ts";
import { quote } from "../../spec/value.ts";
import {
  stateTuple,
  writeModule,
  type GeneratedFiles,
  type GeneratedModule,
  type Registers,
} from "../../spec/writeModule.ts";
import { SILENT_MODULE, SILENT_RECORDER, silentRuleTable, silentStepLines } from "./silentModule.ts";
import { initialPredicateText, hasInitialValues } from "./initialValues.ts";
import { combineRecorders, type StepRecorder } from "./stepRecorder.ts";
import type { SilentPlan } from "./silentSteps.ts";
import { eventTable, conjunctionLines, specSteps, stepLines, valueTables } from "./stepModule.ts";
import { OPTIONAL, type BatchTables } from "./tables.ts";
import { tlaSet, tuple } from "./tlaText.ts";

/** The spec-independent part of the trace spec. It documents the TLA+ names used in this file. */
const TRACE_SPEC_BASE_MODULE = "Conf_TraceSpec";

/**
 * Describes a trace spec: a module whose behaviours are the behaviours of the spec that match the traces of a
 * batch. TLC's model checker explores it for explanations, mutants and the debugger. Verdicts come from the
 * search instead.
 */
interface TraceSpec extends Omit<GeneratedModule, "behaviour" | "view"> {
  readonly registers: Registers;
  readonly tables: BatchTables;
  readonly recorders: readonly StepRecorder[];
  readonly silent?: SilentPlan | undefined;
  /**
   * A TLA+ predicate that is true in the states that an earlier TLC run has explored. TLC prints no progress
   * for these states.
   */
  readonly exploredPredicate?: string;
  /** The name of the next-state relation. The default only matches the events of the traces. */
  readonly next?: string;
}

/** Generates a trace spec and writes its files to the run directory. */
export const writeTraceSpec = (spec: LoadedSpec, module: TraceSpec): Promise<GeneratedFiles> => {
  const {
    tables,
    registers,
    recorders,
    silent,
    next = "Conf_Follow",
    data = [],
    bundled: staticModules = [],
  } = module;
  registers.allocate("Conf_Latest", "<<0, 0>>");
  registers.allocate("Conf_Begun", "0");
  const combinedRecorder = combineRecorders([...recorders, ...(silent ? [SILENT_RECORDER] : [])]);
  return writeModule(spec, {
    ...module,
    lines: [...traceSpecLines(spec, module, combinedRecorder), ...module.lines],
    data: [...traceData(tables), ...(silent ? [silentRuleTable(tables)] : []), ...data],
    bundled: [TRACE_SPEC_BASE_MODULE, ...(silent === undefined ? [] : [SILENT_MODULE]), ...staticModules],
    behaviour: { init: "Conf_Init", next },
    view: combinedRecorder.initially.length > 0 ? "Conf_View" : undefined,
  });
};

/** Returns the constant definitions that encode the traces. */
const traceData = (tables: BatchTables): readonly string[] => [
  ...[...valueTables(tables)].map(([name, texts]) => `${name} == ${tupleText(texts)}`),
  eventTable(tables),
  `Conf_T == ${tupleText(tables.traces.map(tuple))}`,
  `Conf_End == <<${tables.traces.map(({ length }) => length + 1).join(", ")}>>`,
  ...(hasInitialValues(tables) ? [`Conf_First == ${tupleText(tables.initialValues)}`] : []),
  ...(hasLoggedPreStates(tables)
    ? [`Conf_Direct == ${tupleText(tables.stepsWithLoggedPreState.map(tlaSet))}`]
    : []),
  ...(maySkipDirectStep(tables) ? [`Conf_Inner == ${tupleText(tables.innerOptionalSteps.map(tlaSet))}`] : []),
  ...(startsInInit(tables) ? [] : [`Conf_Starts == ${tupleText(tables.startStates.map(tupleText))}`]),
];

const hasLoggedPreStates = ({ stepsWithLoggedPreState }: BatchTables): boolean =>
  stepsWithLoggedPreState.some((steps) => steps.length > 0);

const maySkipDirectStep = (tables: BatchTables): boolean =>
  tables.hasOptionalEvents && hasLoggedPreStates(tables);

/** Returns whether all traces start in the spec's initial states. */
const startsInInit = ({ startStates }: BatchTables): boolean =>
  startStates.every((states) => states.length === 0);

/**
 * Returns the TLA+ expression for the `OPTIONAL` mode of the event Conf_e. It is only defined if the batch
 * has optional events.
 */
const optionalModeText = ({ variables }: BatchTables): string => `Conf_e[${variables.length + 3}]`;

/** Returns the TLA+ expression for the event Conf_e without its logged state. */
export const eventWithoutStateText = (tables: BatchTables): string =>
  `<<Conf_e[1], Conf_e[2]${", <<0, <<>>>>".repeat(tables.variables.length)}${tables.hasOptionalEvents ? `, ${optionalModeText(tables)}` : ""}>>`;

/**
 * Returns the definitions of the trace spec. `Conf_Take(event)` takes the step for one event, and
 * `Conf_Follow` takes the next step of any trace.
 */
const traceSpecLines = (
  spec: LoadedSpec,
  { tables, silent, exploredPredicate }: TraceSpec,
  combinedRecorder: ReturnType<typeof combineRecorders>,
): readonly string[] => {
  const { collect } = combinedRecorder;
  const hasSilentSteps = silent !== undefined;
  const steps = combinedRecorder.steps ?? specSteps(spec);
  const variables = spec.model.variables.map(({ name }) => name);
  return [
    ...(combinedRecorder.variables.length === 0
      ? []
      : [`VARIABLES ${combinedRecorder.variables.join(", ")}`]),
    ...collect("definitions"),
    `Conf_StateKey == Conf_Text(${stateTuple(spec)})`,
    `Conf_NextStateKey == Conf_Text(${stateTuple(spec, (name) => `${name}'`)})`,
    `Conf_View == ${tuple([...variables, "Conf_tid", "Conf_l", ...collect("identity")])}`,
    ...conjunctionLines("Conf_Init", [
      "Conf_l = 1",
      `(${initialPredicate(spec, tables)})`,
      ...combinedRecorder.initially,
    ]),
    ...stepLines(spec, tables, steps, hasSilentSteps ? "Conf_silentCount = 0 /\\ " : ""),
    ...(tables.hasOptionalEvents ? skipStepLines(tables, hasSilentSteps) : []),
    ...propertyDefinitions(spec, hasSilentSteps),
    ...takeEventLines(tables),
    ...conjunctionLines("Conf_Event", [
      ...collect("eventStep"),
      `Conf_l' = Conf_Inc(Conf_l) /\\ ${nextEventText(tables, hasSilentSteps)}`,
    ]),
    ...(silent ? silentStepLines(silent, steps.forOccurrence, hasLoggedPreStates(tables)) : []),
    `Conf_Working == ${progressText(exploredPredicate)}`,
    ...conjunctionLines("Conf_Follow", [
      "~ Conf_IsOver",
      "Conf_Working",
      "Conf_tid' = Conf_tid",
      ...collect("everyStep"),
      silent ? `(Conf_Event \\/ Conf_Silent(${silent.max}, Conf_l))` : "Conf_Event",
    ]),
  ];
};

/** Returns the action that takes the next step of the trace, and records whether silent steps may follow. */
const nextEventText = (tables: BatchTables, hasSilentSteps: boolean): string => {
  const event = "Conf_E[Conf_T[Conf_tid][Conf_l]]";
  // The event is bound by a quantifier, not passed directly, because TLC would otherwise look it up again at every
  // use of the parameter.
  const take = (value: string): string => `\\E Conf_e \\in {${value}} : Conf_Take(Conf_e)`;
  if (!hasSilentSteps) return take(event);
  const ordinary = `Conf_ruleCounts' = <<>> /\\ ${take(event)}`;
  if (!maySkipDirectStep(tables)) return ordinary;
  const isDirect = "Conf_l \\in Conf_Direct[Conf_tid] \\/ Conf_ruleCounts = Conf_StillDirect";
  const withMode = (mode: number): string =>
    take(`[${event} EXCEPT ![${tables.variables.length + 3}] = ${mode}]`);
  const taken = `Conf_ruleCounts' = <<>> /\\ ${withMode(OPTIONAL.never)}`;
  const skipped = `Conf_ruleCounts' = Conf_StillDirect /\\ ${withMode(OPTIONAL.alwaysSkipped)}`;
  return `IF Conf_l \\in Conf_Inner[Conf_tid] /\\ (${isDirect}) THEN (${taken}) \\/ (${skipped}) ELSE ${ordinary}`;
};

const progressText = (exploredPredicate: string | undefined): string =>
  exploredPredicate === undefined ? "Conf_Turn" : `(IF ${exploredPredicate} THEN TRUE ELSE Conf_Turn)`;

/**
 * Returns the initial predicate. A trace starts in the spec's initial states, and a later segment starts in
 * the final states of the previous segment.
 */
const initialPredicate = (spec: LoadedSpec, tables: BatchTables): string => {
  const { model, cfg } = spec;
  const anyTrace = "Conf_tid \\in DOMAIN Conf_T";
  const conditions = propertiesOf(cfg, model).initial.map(
    ({ name, text }) =>
      ` /\\ (IF (${text}) THEN TRUE ELSE Conf_Forbid("stateProperty", ${quote(name)}, ${stateTuple(spec)}))`,
  );
  const init = initialPredicateText(spec, {
    ...tables,
    hasInitialValues: hasInitialValues(tables),
    hasStart: tables.initialValues.some((text) => text.startsWith("<<3,")),
  });
  // The logged initial values depend on the trace, so Conf_tid must be chosen first.
  const fromInit =
    (hasInitialValues(tables) ? `${anyTrace} /\\ ${init}` : `${init} /\\ ${anyTrace}`) + conditions.join("");
  if (startsInInit(tables)) return fromInit;
  const values = model.variables.map(({ name }, index) => `${name} = Conf_first[${index + 1}]`);
  const fromPreviousSegment = `\\E Conf_m \\in DOMAIN Conf_Starts[Conf_tid] : \\E Conf_first \\in {Conf_Starts[Conf_tid][Conf_m]} : ${values.join(" /\\ ")}`;
  return `(${anyTrace} /\\ Conf_Len(Conf_Starts[Conf_tid]) = 0 /\\ ${init}${conditions.join("")}) \\/ (${anyTrace} /\\ (${fromPreviousSegment}))`;
};

/**
 * Defines `Conf_SkipStep`, the stuttering step that replaces a skipped optional step. Each step thus takes one
 * level of the search, whether or not it happens.
 */
const skipStepLines = (tables: BatchTables, hasSilentSteps: boolean): readonly string[] => {
  const mode = optionalModeText(tables);
  const noSilentStepTaken = hasSilentSteps ? "Conf_silentCount = 0" : "TRUE";
  return conjunctionLines("Conf_SkipStep(Conf_e)", [
    `(IF ${mode} = ${OPTIONAL.beforeSilentSteps} THEN ${noSilentStepTaken} ELSE ${mode} /= ${OPTIONAL.never})`,
    "Conf_Stutter(Conf_e)",
  ]);
};

/**
 * Defines the cfg's invariants and action properties as conditions that report a violation and prune the
 * state. If they were listed under INVARIANT, the first violation would end the TLC run for every trace in
 * the batch. A violation by a silent step is not reported against the event, which other paths may still
 * reach.
 */
const propertyDefinitions = (spec: LoadedSpec, hasSilentSteps: boolean): readonly string[] => {
  const checkText = ({ name, text }: Property, kind: string, silentCount: string, state: string): string =>
    `(IF (${text}) THEN TRUE ELSE ${hasSilentSteps ? `${silentCount} = 0 /\\ ` : ""}Conf_Forbid("${kind}", ${quote(name)}, ${state}))`;
  const initial = `IF Conf_l = 1 THEN ${stateTuple(spec)} ELSE <<>>`;
  const { state, step } = propertiesOf(spec.cfg, spec.model);
  return [
    ...conjunctionLines("Conf_StateHolds", [
      "TRUE",
      ...state.map((property) => checkText(property, "stateProperty", "Conf_silentCount", initial)),
    ]),
    ...conjunctionLines("Conf_StepHolds", [
      "TRUE",
      ...step.map((property) => checkText(property, "stepProperty", "Conf_silentCount'", "<<>>")),
    ]),
  ];
};

const takeEventLines = (tables: BatchTables): readonly string[] =>
  conjunctionLines("Conf_Take(Conf_e)", [
    "Conf_CompleteState(Conf_e)",
    tables.hasOptionalEvents
      ? `((${optionalModeText(tables)} /= ${OPTIONAL.alwaysSkipped} /\\ Conf_Step(Conf_e)) \\/ Conf_SkipStep(Conf_e))`
      : "Conf_Step(Conf_e)",
    "Conf_Patterns(Conf_e)",
    "Conf_StepHolds",
  ]);
