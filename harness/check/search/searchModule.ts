import type { ActionOccurrence } from "../../spec/actionContext.ts";
import { hasSilentRules } from "../module/tables.ts";
import type { Expression } from "../../spec/expression.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { tupleText } from "../../spec/moduleText.ts";
import { monitorsOf } from "../../spec/monitors.ts";
import { propertiesOf, type Property } from "../../spec/properties.ts";
import { writeModule, type GeneratedFiles } from "../../spec/writeModule.ts";
import { memoizeByIdentity } from "../../collections.ts";
import type { GeneratedBatch } from "../module/batch.ts";
import { createBranchRecorder } from "../module/branchRecorder.ts";
import type { CoveragePlan } from "../module/analysis/coveragePlan.ts";
import type { StepTexts } from "../module/stepRecorder.ts";
import { initialPredicateText } from "../module/initialValues.ts";
import { planSilentSteps, type SilentPlan } from "../module/silentSteps.ts";
import { eventTable, conjunctionLines, specSteps, stepLines, valueTables } from "../module/stepModule.ts";
import { variablesRead } from "../module/analysis/variablesRead.ts";
import { obligationDefinitions } from "./obligationInput.ts";
import { relevantSilentSteps } from "./relevantSilentSteps.ts";

/** A property of the cfg, or a part of one, in the form in which the search checks it. */
export interface SearchProperty {
  readonly name: string;
  readonly kind: "initial" | "state" | "step" | "monitor";
  /** A superset of the variables on which the property depends. */
  readonly variables: readonly string[];
  /** Returns the TLA+ lines that define the property under the given name. */
  readonly define: (name: string) => readonly string[];
}

export const searchProperties = memoizeByIdentity((spec: LoadedSpec): readonly SearchProperty[] => {
  const dependenciesOf = (expressions: readonly (Expression | undefined)[]): readonly string[] => [
    ...new Set(expressions.flatMap((expression) => (expression ? variablesRead(expression, spec) : []))),
  ];
  const conditions = (kind: SearchProperty["kind"], properties: readonly Property[]) =>
    properties.map(({ name, text, expression, subscript }): SearchProperty => ({
      ...{ name, kind, variables: dependenciesOf([expression, subscript]) },
      define: (operatorName) => [`${operatorName} == IF (${text}) THEN TRUE ELSE FALSE`],
    }));
  const { initial, state, step } = propertiesOf(spec.cfg, spec.model);
  const monitors = monitorsOf(spec.cfg, spec.model).map(
    ({ name, expression, definitions, start, resume, next }): SearchProperty => ({
      ...{ name, kind: "monitor", variables: dependenciesOf([expression]) },
      define: (operatorName) => [
        ...definitions,
        `${operatorName} == ${next("Conf_given")}`,
        `${operatorName}Start == ${start}`,
        `${operatorName}Resume == ${resume}`,
      ],
    }),
  );
  return [
    ...conditions("initial", initial),
    ...conditions("step", step),
    ...conditions("state", state),
    ...monitors,
  ];
});

/**
 * Writes the module whose actions the search evaluates. The module contains no events: its tables are empty,
 * and the search fills them with `values`, so that SANY never has to parse them. The search also sets
 * `Conf_given` before each evaluation.
 */
export const writeSearchModule = async (
  batch: GeneratedBatch,
  spec: LoadedSpec,
  { runDir, coverage }: { readonly runDir: string; readonly coverage?: CoveragePlan | undefined },
): Promise<
  GeneratedFiles & {
    readonly values: ReadonlyMap<string, string>;
    readonly branchVariables: readonly string[];
  }
> => {
  const recorder = coverage && createBranchRecorder(spec, coverage);
  const steps = recorder?.steps ?? specSteps(spec);
  const { tables, names, registers } = batch;
  const plan = planSilentSteps(spec);
  const values = new Map([...valueTables(tables)].map(([name, texts]) => [name, tupleText(texts)]));
  values.set("Conf_First", tupleText(tables.initialValues));
  if (plan !== undefined)
    values.set("Conf_Relevant", relevantSilentSteps(tables.representativeEvents, plan, spec));
  registers.allocate("Conf_Begun", "0", [tables.initialValues.length]);
  const generatedNames = ["Conf_Empty", ...names.constants.values(), ...names.strings.values()];
  const files = await writeModule(spec, {
    ...{ ...batch, runDir, name: "Conf_Check", bundled: ["Conf_Search"] },
    data: [
      ...[...values.keys()].map((name) => `${name} == <<>>`),
      eventTable(tables),
      `Conf_Names == [${generatedNames.map((name) => `${name} |-> ${name}`).join(", ")}]`,
      "Conf_given == 0",
    ],
    lines: [
      ...(recorder?.lines ?? []),
      // TLC requires an initial predicate and a next-state action that use a variable. TLC's own model
      // checker finds no states in this module.
      "VARIABLE Conf_unused",
      `Conf_Init == \\E Conf_tid \\in {Conf_given} : Conf_tid /= 0 /\\ Conf_unused = 0 /\\ ${initialPredicateText(spec, tables, "Conf_Print(Conf_tid)")}`,
      "Conf_Next == FALSE /\\ Conf_unused' = 0",
      ...stepLines(spec, tables, hasSilentRules(tables) ? withLabels(steps, spec) : steps),
      ...eventAction("Conf_Take", "Conf_Step(Conf_e) /\\ Conf_Patterns(Conf_e)"),
      "Conf_TakeSilently == Conf_Take /\\ Conf_Label(0)",
      ...eventAction("Conf_Stay", "Conf_Stutter(Conf_e)"),
      ...(plan === undefined ? [] : silentStepLines(plan, steps.forOccurrence)),
      ...searchProperties(spec).flatMap(({ define }, index) => define(`Conf_Property${index}`)),
      ...obligationDefinitions(spec),
      "ASSUME Conf_RunSearch(Conf_Mark)",
    ],
  });
  return { ...files, values, branchVariables: recorder?.variables ?? [] };
};

/** The occurrences that the labels of silent steps refer to: first the silent actions, then all actions. */
export const labelledOccurrences = (spec: LoadedSpec): readonly ActionOccurrence[] => [
  ...(planSilentSteps(spec)?.occurrences ?? []),
  ...spec.shape.occurrences,
];

const labelText = ({ args }: ActionOccurrence, index: number): string =>
  `Conf_Label(<<${index + 1}, <<${args.map(({ text }) => text).join(", ")}>>>>)`;

/** Makes every step report its action and arguments, because the silent rules of an event may leave them open. */
const withLabels = (steps: StepTexts, spec: LoadedSpec): StepTexts => ({
  ...steps,
  forOccurrence: (occurrence, constraints = { beforeAction: [], afterAction: [] }) => {
    const label = labelText(occurrence, labelledOccurrences(spec).indexOf(occurrence));
    return occurrence.args.length === 0
      ? `(${steps.forOccurrence(occurrence, constraints)}) /\\ ${label}`
      : steps.forOccurrence(occurrence, { ...constraints, afterAction: [...constraints.afterAction, label] });
  },
});

const eventAction = (name: string, step: string): readonly string[] =>
  conjunctionLines(name, ["Conf_CompleteState(Conf_e)", step], "\\E Conf_e \\in {Conf_given} :");

/**
 * Defines the silent steps. `Conf_RelevantSilent` allows only those that are relevant to the events whose
 * numbers are in `Conf_given`.
 */
const silentStepLines = (
  { occurrences }: SilentPlan,
  step: StepTexts["forOccurrence"],
): readonly string[] => {
  const steps = (isFiltered: boolean): string =>
    occurrences
      .map((occurrence, index) => {
        const label = `${labelText(occurrence, index)} /\\ Conf_Label(0)`;
        // Non-constant arguments may only be defined where the action is enabled.
        const constantArgs = occurrence.args.map(({ text, constant }) => (constant ? text : "0")).join(", ");
        const relevanceCheck = isFiltered
          ? [`Conf_IsRelevant(${index + 1}, <<${constantArgs}>>) = TRUE`]
          : [];
        return `(${step(occurrence, { beforeAction: relevanceCheck, afterAction: [label] })})`;
      })
      .join(" \\/ ") || "FALSE";
  return [
    "Conf_IsRelevant(Conf_k, Conf_a) ==",
    "  \\E Conf_n \\in DOMAIN Conf_given : \\E Conf_w \\in {Conf_Relevant[Conf_given[Conf_n]][Conf_k]} : \\E Conf_i \\in DOMAIN Conf_w :",
    "    \\A Conf_q \\in DOMAIN Conf_w[Conf_i] : Conf_Text(Conf_a[Conf_w[Conf_i][Conf_q][1]]) \\in Conf_w[Conf_i][Conf_q][2]",
    `Conf_AnySilent == ${steps(false)}`,
    `Conf_RelevantSilent == ${steps(true)}`,
  ];
};
