import { occurrencesOf, occurrenceText } from "../../spec/actionContext.ts";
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
import { SILENT_MODULE, silentLines, silentRecorder, type SilentOptions } from "./silentModule.ts";
import { CHECK } from "../input/composition.ts";
import { stateConditions } from "./costlyInvariants.ts";
import { argumentConstraints } from "./givenBinders.ts";
import { initialText, saysInitial } from "./initialValues.ts";
import { CHANGE } from "./patterns.ts";
import { recorded, type RecordedSteps, type Recorder } from "./recorder.ts";
import { OPTIONAL, type BatchTables } from "./tables.ts";
import { tlaSet, truth, tuple } from "./tlaText.ts";

/** The part that is the same for every spec; it explains the names used here. */
const FOLLOWER_MODULE = "Conf_Follower";

/** A module that follows the traces of a batch through the spec. */
interface FollowerModule extends Omit<GeneratedModule, "behaviour" | "view"> {
  readonly registers: Registers;
  readonly tables: BatchTables;
  readonly recorders: readonly Recorder[];
  readonly silent?: SilentOptions;
  /** Properties forbid nothing, but for this one if it is named: it is only printed where they do not hold. */
  readonly goesOn?: boolean | string;
  /** TLA+ that is true in the states which an earlier run has explored. TLC prints no progress for them. */
  readonly isFamiliar?: string;
  /** The next-state relation: by default it only follows the traces. */
  readonly next?: string;
}

export const writeFollower = (spec: LoadedSpec, module: FollowerModule): Promise<GeneratedFiles> => {
  const { tables, registers, recorders, silent, next = "Conf_Follow", data = [], fixed = [] } = module;
  const isLate = module.constraint === undefined && looksLate(module);
  const traces = tables.traces.length;
  registers.take("Conf_Latest", "<<0, 0>>");
  registers.take("Conf_Furthest", "<<0, 0>>", [traces]);
  for (const name of ["Conf_Known", "Conf_Stuttered", "Conf_Begun"]) registers.take(name, "0", [traces]);
  const notes = recorded([...recorders, ...(silent ? [silentRecorder(silent, registers, traces)] : [])]);
  registers.take("Conf_LastIdle", notes.all("event").length === 0 ? "1" : "0");
  registers.take("Conf_Idle", "<<1, {}, 0>>", [traces]);
  return writeModule(spec, {
    ...module,
    lines: [...followLines(spec, module, notes, isLate), ...module.lines],
    data: [...traceData(tables), ...data],
    fixed: [FOLLOWER_MODULE, ...(silent === undefined ? [] : [SILENT_MODULE]), ...fixed],
    behaviour: { init: "Conf_Init", next },
    constraint: module.constraint ?? (isLate ? undefined : "Conf_Progress"),
    view: notes.initially.length > 0 ? "Conf_View" : undefined,
  });
};

/**
 * TLC evaluates a constraint for every step that leads to a state. A log without state matches many states, each reached
 * in several ways: then `Conf_Progress` is asked once for each state, when TLC explores it.
 */
const looksLate = ({ tables: { variables, more }, recorders, silent }: FollowerModule): boolean =>
  variables.length === 0 &&
  !more.includes(true) &&
  silent === undefined &&
  recorders.every(({ reached }) => reached === undefined);

/** The traces, as constants. */
const traceData = (tables: BatchTables): readonly string[] => [
  `Conf_A == ${tupleText(tables.args)}`,
  ...tables.variables.flatMap((_, index) => [
    `Conf_W${index + 1} == ${tupleText(tables.whole[index] ?? [])}`,
    `Conf_P${index + 1} == ${tupleText(tables.patterns[index] ?? [])}`,
    `Conf_C${index + 1} == ${tupleText(tables.cells[index] ?? [])}`,
  ]),
  `Conf_R == ${tupleText(tables.events)}`,
  `Conf_E == Conf_Table([Conf_n \\in DOMAIN Conf_R |-> <<${eventParts(tables).join(", ")}>>])`,
  `Conf_T == ${tupleText(tables.traces.map(tuple))}`,
  `Conf_End == <<${tables.traces.map(({ length }, index) => length + 1 - (tables.unanswered[index] ?? 0)).join(", ")}>>`,
  ...(saysInitial(tables) ? [`Conf_First == ${tupleText(tables.firsts)}`] : []),
  ...(hasDirect(tables) ? [`Conf_Direct == ${tupleText(tables.direct.map(tlaSet))}`] : []),
  `Conf_GoesOn == ${tlaSet(tables.more.flatMap((more, index) => (more ? [index + 1] : [])))}`,
  ...(isWhole(tables) ? [] : [`Conf_Starts == ${tupleText(tables.starts.map(tupleText))}`]),
];

const hasDirect = ({ direct }: BatchTables): boolean => direct.some((steps) => steps.length > 0);

/** Whether all traces begin in the spec's initial states. */
const isWhole = ({ starts }: BatchTables): boolean => starts.every((states) => states.length === 0);

/** Of the event number Conf_n: its action, arguments and logged variables, and whether it may change nothing. */
const eventParts = ({ variables, optional }: BatchTables): readonly string[] => [
  "Conf_R[Conf_n][1]",
  "Conf_R[Conf_n][2]",
  ...variables.map((_, index) => `Conf_C${index + 1}[Conf_R[Conf_n][${index + 3}]]`),
  ...(optional ? [`Conf_R[Conf_n][${variables.length + 3}]`] : []),
];

/** What the event Conf_e says about a variable: `<<number of the whole value or 0, <<numbers of patterns>>>>`. */
const logged = (index: number): string => `Conf_e[${index + 3}]`;

/** Whether the event Conf_e may change nothing; only if some events are optional. */
const mayStandStill = ({ variables }: BatchTables): string => `Conf_e[${variables.length + 3}]`;

/** The event Conf_e, without its logged state. */
export const withoutStateText = (tables: BatchTables): string =>
  `<<Conf_e[1], Conf_e[2]${", <<0, <<>>>>".repeat(tables.variables.length)}${tables.optional ? `, ${mayStandStill(tables)}` : ""}>>`;

/** `Conf_Take(event)` takes the step of an event, `Conf_Follow` the next step of any trace. */
const followLines = (
  spec: LoadedSpec,
  { tables, silent, registers, goesOn = false, isFamiliar }: FollowerModule,
  notes: ReturnType<typeof recorded>,
  isLate: boolean,
): readonly string[] => {
  const { all } = notes;
  const [now, at] = [all("now"), all("at")];
  const isSilent = silent !== undefined;
  const steps = notes.steps ?? { of: occurrenceText, any: `(${spec.behaviour.nextText})`, stutter: "TRUE" };
  const quiet = silent && silentLines(silent, steps.of, hasDirect(tables));
  const silentSteps = quiet?.steps.map((step) => `(${[...all("silentStep"), step].join(" /\\ ")})`) ?? [];
  const variables = spec.model.variables.map(({ name }) => name);
  return [
    ...(notes.variables.length === 0 ? [] : [`VARIABLES ${notes.variables.join(", ")}`]),
    ...all("definitions"),
    `Conf_Here == Conf_Text(${stateTuple(spec)})`,
    `Conf_There == Conf_Text(${stateTuple(spec, (name) => `${name}'`)})`,
    `Conf_View == ${tuple([...variables, "Conf_tid", "Conf_l", ...all("identity")])}`,
    ...junction("Conf_Init", ["Conf_l = 1", `(${initialStates(spec, tables)})`, ...notes.initially]),
    ...stepDefinitions(spec, tables, steps),
    ...patternsDefinition(tables),
    ...stutterLines(spec, tables, steps.stutter),
    ...(tables.optional ? spareLines(tables, isSilent) : []),
    ...stepCases(spec, tables, steps.any, isSilent),
    ...propertyDefinitions(spec, { goesOn, registers }, isSilent),
    ...takeLines(spec, tables, isSilent),
    ...junction("Conf_Event", [
      ...all("eventStep"),
      // Bound, not passed: TLC would look the event up again at every use of the parameter.
      all("event").at(-1) ??
        "Conf_l' = Conf_Inc(Conf_l) /\\ \\E Conf_e \\in {Conf_E[Conf_T[Conf_tid][Conf_l]]} : Conf_Take(Conf_e)",
    ]),
    ...(quiet?.lines ?? []),
    ...junction("Conf_Working", [
      ...all("working"),
      now.length === 0 ? turnText(isFamiliar) : `Conf_PrintNow(${tuple(now)})`,
    ]),
    // Of every state: whether properties allow it, and how far it follows the trace.
    ...junction("Conf_Progress", [
      "Conf_StateHolds",
      ...all("reached").map((text) => (isSilent ? `(IF Conf_quiet = 0 THEN ${text} ELSE TRUE)` : text)),
      ...(tables.more.includes(true) ? [`Conf_Part(${stateTuple(spec)})`] : []),
      `(IF Conf_IsKnown THEN TRUE ELSE Conf_Reach(${truth(at.length > 0)}, ${tuple(at)}))`,
    ]),
    ...junction("Conf_Follow", [
      ...(isLate ? ["Conf_Progress"] : []),
      "~ Conf_IsOver",
      "Conf_Working",
      "Conf_tid' = Conf_tid",
      ...all("everyStep"),
      silent?.needed === undefined
        ? `(${["Conf_Event", ...silentSteps].join(" \\/ ")})`
        : `((Conf_Event /\\ Conf_Happens) \\/ (Conf_IsStuck /\\ (${silentSteps.join(" \\/ ")})))`,
    ]),
  ];
};

const turnText = (isFamiliar: string | undefined): string =>
  isFamiliar === undefined ? "Conf_Turn" : `(IF ${isFamiliar} THEN TRUE ELSE Conf_Turn)`;

/** A definition that is a list of conjuncts. */
const junction = (head: string, conjuncts: readonly string[], around = ""): readonly string[] => [
  `${head} == ${around}`.trimEnd(),
  ...conjuncts.map((conjunct) => `  /\\ ${conjunct}`),
];

/** The spec's initial states for whole traces, otherwise those in which the previous piece ended. */
const initialStates = (spec: LoadedSpec, tables: BatchTables): string => {
  const { model, cfg } = spec;
  const all = "Conf_tid \\in DOMAIN Conf_T";
  const conditions = propertiesOf(cfg, model).initial.map(
    ({ name, text }) =>
      ` /\\ (IF (${text}) THEN TRUE ELSE Conf_Forbid("stateProperty", ${quote(name)}, ${stateTuple(spec)}))`,
  );
  const init = initialText(spec, tables);
  // Which values are given depends on the trace.
  const whole = (saysInitial(tables) ? `${all} /\\ ${init}` : `${init} /\\ ${all}`) + conditions.join("");
  if (isWhole(tables)) return whole;
  const values = model.variables.map(({ name }, index) => `${name} = Conf_first[${index + 1}]`);
  const begun = `\\E Conf_m \\in DOMAIN Conf_Starts[Conf_tid] : \\E Conf_first \\in {Conf_Starts[Conf_tid][Conf_m]} : ${values.join(" /\\ ")}`;
  return `(${all} /\\ Conf_Len(Conf_Starts[Conf_tid]) = 0 /\\ ${init}${conditions.join("")}) \\/ (${all} /\\ (${begun}))`;
};

/** `Conf_Step1(Conf_a)`: a step of the first action with the arguments of an event. */
const stepDefinitions = (
  spec: LoadedSpec,
  { actions, parameters: known, constants }: BatchTables,
  steps: RecordedSteps,
): readonly string[] =>
  actions.map((action, index) => {
    const parameters = known[index] ?? [];
    const disjuncts = occurrencesOf(action, spec.shape).map(
      (occurrence) => `(${steps.of(occurrence, argumentConstraints(occurrence, { parameters, constants }))})`,
    );
    const head = `Conf_Step${index + 1}${parameters.length === 0 ? "" : "(Conf_a)"}`;
    return `${head} == ${disjuncts.join(" \\/ ") || "FALSE"}`;
  });

/** After the action: only a known value can be compared with a pattern. */
const patternsDefinition = ({ variables, patterns }: BatchTables): readonly string[] =>
  junction("Conf_Patterns(Conf_e)", [
    "TRUE",
    ...variables.flatMap((name, index) => {
      const texts = patterns[index] ?? [];
      const fits = texts.some((text) => CHANGE.test(text))
        ? `Conf_Became((${name})', ${name}, `
        : `Conf_Is((${name})', `;
      const pattern = `Conf_P${index + 1}[${logged(index)}[2][Conf_q]]`;
      return texts.length === 0 ? [] : `(\\A Conf_q \\in DOMAIN ${logged(index)}[2] : ${fits}${pattern}))`;
    }),
  ]);

/**
 * `[][Next]_v` allows a stuttering step even if Next does not: `Conf_Stutter` is that step for an event that names no
 * action, or that gives the initial state.
 */
const stutterLines = (
  { model, behaviour }: LoadedSpec,
  tables: BatchTables,
  stutter: string,
): readonly string[] =>
  junction("Conf_Stutter(Conf_e)", [
    ...model.variables.map(({ name }) => variableUnchanged(name, tables, behaviour.outside.includes(name))),
    stutter,
    "Conf_Patterns(Conf_e)",
    "Conf_SameAgain",
  ]);

/** If its whole value is logged, the variable already has it. */
const variableUnchanged = (name: string, { variables, whole }: BatchTables, isOutside: boolean): string => {
  const index = variables.indexOf(name);
  if ((whole[index] ?? []).length === 0) return `${name}' = ${name}`;
  const same = `${isOutside ? "Conf_e[1] = 0 \\/ " : ""}${name}' = ${name}`;
  return `(IF ${logged(index)}[1] = 0 THEN ${name}' = ${name} ELSE ${same})`;
};

/** `Conf_Spare` replaces an optional step that does not happen: every step is one level of the search either way. */
const spareLines = (tables: BatchTables, isSilent: boolean): readonly string[] => {
  const may = mayStandStill(tables);
  const atOnce = isSilent ? "Conf_quiet = 0" : "TRUE";
  return junction("Conf_Spare(Conf_e)", [
    `(IF ${may} = ${OPTIONAL.atOnce} THEN ${atOnce} ELSE ${may} /= ${OPTIONAL.no})`,
    "Conf_Stutter(Conf_e)",
  ]);
};

/** By the action's number, so that no other action is evaluated. */
const stepCases = (
  { shape }: LoadedSpec,
  { actions, parameters }: BatchTables,
  any: string,
  isSilent: boolean,
): readonly string[] => {
  const cases = actions.map((action, index) => {
    const given = parameters[index]?.length === 0 ? "" : "(Conf_A[Conf_e[2]])";
    // An event that names no action of the spec gives the initial state, which no silent step may precede.
    const step =
      occurrencesOf(action, shape).length > 0
        ? `Conf_Step${index + 1}${given}`
        : `${isSilent && action !== CHECK ? "Conf_quiet = 0 /\\ " : ""}Conf_Stutter(Conf_e)`;
    return `Conf_e[1] = ${index + 1} -> (${step})`;
  });
  const unnamed = `(${any} \\/ Conf_Stutter(Conf_e))`;
  return [
    "Conf_Step(Conf_e) ==",
    `  ${cases.length === 0 ? unnamed : `CASE ${[...cases, `OTHER -> ${unnamed}`].join("\n    [] ")}`}`,
  ];
};

/**
 * Invariants and action properties of the cfg, as conditions that report and prune: as INVARIANT lines the
 * first violation would end the run for every trace of the batch. One that forbids a silent step does not count
 * against the event, which other paths may reach.
 */
const propertyDefinitions = (
  spec: LoadedSpec,
  { goesOn, registers }: Pick<FollowerModule, "goesOn" | "registers">,
  isSilent: boolean,
): readonly string[] => {
  const holds = ({ name, text }: Property, kind: string, quiet: string, state: string): string => {
    const isNoted = goesOn !== false && goesOn !== name;
    const report = isNoted
      ? `Conf_Notice("${kind}", ${quote(name)}, <<>>)`
      : `Conf_Forbid("${kind}", ${quote(name)}, ${state})`;
    const unlessSilent = isNoted ? `${quiet} /= 0 \\/ ` : `${quiet} = 0 /\\ `;
    return `(IF (${text}) THEN TRUE ELSE ${isSilent ? unlessSilent : ""}${report})`;
  };
  const initial = `IF Conf_l = 1 THEN ${stateTuple(spec)} ELSE <<>>`;
  const { state, step } = propertiesOf(spec.cfg, spec.model);
  const check = (property: Property): string => holds(property, "stateProperty", "Conf_quiet", initial);
  // Where a search goes on in spite of a property, getting past it does not show that it holds.
  const { around, conjuncts } =
    goesOn === false
      ? stateConditions(state, { model: spec.model, registers }, check)
      : { around: "", conjuncts: state.map(check) };
  const ofSteps = step.map((property) => holds(property, "stepProperty", "Conf_quiet'", "<<>>"));
  return [
    ...junction("Conf_StateHolds", ["TRUE", ...conjuncts], around),
    ...junction("Conf_StepHolds", ["TRUE", ...ofSteps]),
  ];
};

/** Properties of the cfg of the form [][A]_v, as actions; other properties need whole behaviours. */
export const stepProperties = (spec: LoadedSpec): readonly Property[] =>
  propertiesOf(spec.cfg, spec.model).step;

/** `Conf_Whole` comes before the action: a known next value turns a choice from a large set into a test. */
const takeLines = (spec: LoadedSpec, tables: BatchTables, isSilent: boolean): readonly string[] => {
  const known = tables.variables.flatMap((name, index) => {
    const number = `${logged(index)}[1]`;
    return tables.whole[index]?.length === 0
      ? []
      : `(IF ${number} = 0 THEN TRUE ELSE ${name}' = Conf_W${index + 1}[${number}])`;
  });
  return [
    ...junction("Conf_Whole(Conf_e)", ["TRUE", ...known]),
    ...junction("Conf_Take(Conf_e)", [
      // What constrains nothing is left out: it would be evaluated in every step.
      ...(known.length === 0 ? [] : ["Conf_Whole(Conf_e)"]),
      tables.optional
        ? `((${mayStandStill(tables)} /= ${OPTIONAL.leftOut} /\\ Conf_Step(Conf_e)) \\/ Conf_Spare(Conf_e))`
        : "Conf_Step(Conf_e)",
      ...(tables.patterns.some((texts) => texts.length > 0) ? ["Conf_Patterns(Conf_e)"] : []),
      ...(stepProperties(spec).length > 0 ? ["Conf_StepHolds"] : []),
      // The test is here, because TLC prepares the arguments of a call for every step.
      `(IF Conf_Register(Conf_LastIdle) = 0 THEN TRUE ELSE Conf_IdleStep(Conf_Here, Conf_There, ${truth(!isSilent)}))`,
    ]),
  ];
};
