import { type Edit, MATCH_MODE, type Variant } from "./variant.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { stateTuple } from "../../../spec/writeModule.ts";
import { tupleText } from "../../../spec/moduleText.ts";
import type { TlaValue } from "../../../spec/value.ts";
import { prepareBatch } from "../../module/batch.ts";
import { bindersWithoutLargeDomains } from "../../module/binders.ts";
import { eventWithoutStateText, writeTraceSpec } from "../../module/traceSpec.ts";
import type { StepRecorder } from "../../module/stepRecorder.ts";
import { planSilentStepsOf, type SilentPlan } from "../../module/silentSteps.ts";
import { occurrenceText, type ActionOccurrence } from "../../../spec/actionContext.ts";
import { printText, parseStep } from "../../module/moduleMessages.ts";
import { createNumbering } from "../../../collections.ts";
import { runTraceSpec } from "../../module/runTraceSpec.ts";
import type { ProbeSession } from "../probeRun.ts";
import type { BatchTables } from "../../module/tables.ts";
import { tuple } from "../../module/tlaText.ts";
import type { EnabledAction } from "../../checkReport.ts";

/** A trace and the variants to try on it. `failedIndex` is the index of the unmatched event. */
export interface CorrectionTask {
  readonly trace: Trace;
  readonly failedIndex: number;
  readonly variants: readonly Variant[];
}

/** An edit that lets more of the trace match. */
export interface Correction {
  readonly edit: Edit;
  /** The index of the first event that does not match after the edit. */
  readonly reachedIndex: number;
  /** Whether the edited trace matches to its end, or at least `HORIZON` events past the unmatched event. */
  readonly isComplete: boolean;
  /**
   * The step that TLC chose, as its number in the spec's shape and its arguments, or the state after the
   * step.
   */
  readonly recordedValue: TlaValue;
}

/**
 * Tries all variants of all traces in one TLC run. `correctionsByTask` holds the successful edits, indexed
 * like the input.
 */
export const runCorrections = async (
  tasks: readonly CorrectionTask[],
  spec: LoadedSpec,
  session: ProbeSession,
) => {
  const tables = buildCorrectionTables(tasks);
  const traces = tasks.map(({ trace }) => trace);
  const batch = prepareBatch(traces, spec, session.clashes);
  const plan = planSilentStepsOf(traces, spec);
  batch.registers.allocate("Conf_TryStates", "0", [traces.length]);
  batch.registers.allocate("Conf_TryBest", `Conf_Offset(Conf_TryK[Conf_n], ${MIN_PROGRESS})`, [
    traces.length,
  ]);
  const files = await writeTraceSpec(spec, {
    ...batch,
    runDir: session.runDir,
    name: "Conf_Hypotheses",
    recorders: [VARIANT_RECORDER],
    silent: plan,
    lines: [
      ...generateEditLines(spec, batch.tables),
      ...generateVariantLines(plan),
      ...generateConstraintLines(),
    ],
    exploredPredicate: "Conf_Less(Conf_l, Conf_TryB[Conf_tid])",
    next: "Conf_TryRepair",
    constraint: "Conf_TryRepairs",
    data: tables.lines,
  });
  const correctionsByTask = tasks.map((): Correction[] => []);
  const run = await runTraceSpec(files, spec, session, (message) => {
    if (message.kind !== "variantResult") return;
    const traceIndex = message.trace - 1;
    const variant = tables.findVariant(traceIndex, message.variant);
    const reachedIndex = message.position - 1;
    const isComplete = reachedIndex >= (tables.lastPositions[traceIndex] ?? Infinity);
    if (variant !== undefined)
      correctionsByTask[traceIndex]?.push({
        edit: variant.edit,
        reachedIndex,
        isComplete,
        recordedValue: message.recordedValue,
      });
  });
  return { ...run, correctionsByTask };
};

/**
 * The maximum number of states for all variants of one trace together. Variants beyond the budget are not
 * reported.
 */
const STATE_BUDGET = 3_000;

/**
 * A variant that matches this many events past the unmatched event is reported even if it does not reach the
 * end.
 */
const MIN_PROGRESS = 3;

/**
 * The extra variables of the trace spec. `Conf_variant` is the current variant, or 0 on the unedited trace.
 * `Conf_item` is the next item of the variant's splice, or 0 after the last item. `Conf_found` is the step
 * that the variant chose.
 */
const VARIANT_RECORDER: StepRecorder = {
  variables: { Conf_variant: "0", Conf_item: "0", Conf_found: "<<>>" },
  identity: ["Conf_variant", "Conf_item", "Conf_found"],
  everyStep: "Conf_variant' = 0 /\\ Conf_item' = 0 /\\ Conf_found' = <<>>",
  eventStep: "Conf_Less(Conf_l, Conf_TryK[Conf_tid])",
};

/**
 * Generates the definitions that apply edits. `Conf_TryRepair` matches each trace up to its unmatched event.
 * Variants branch off along the way, so the events before an edit are matched only once. A variant that stops
 * matching has no successor state.
 */
const generateEditLines = (spec: LoadedSpec, tables: BatchTables): readonly string[] => [
  `Conf_TryThen == ${stateTuple(spec, (name) => `${name}'`)}`,
  `Conf_TryBlank(Conf_e) == ${eventWithoutStateText(tables)}`,
  ...generateWildcardStep(spec, tables),
  "Conf_TryPlace(Conf_o) == Conf_Offset(Conf_TryB[Conf_tid], Conf_o)",
  "Conf_TryDo(Conf_e, Conf_m) ==",
  `  IF Conf_m = ${MATCH_MODE.asLogged} THEN Conf_Take(Conf_e) /\\ Conf_found' = Conf_found`,
  `  ELSE IF Conf_m = ${MATCH_MODE.withoutState} THEN Conf_Take(Conf_TryBlank(Conf_e)) /\\ Conf_found' = Conf_TryThen`,
  `  ELSE IF Conf_m = ${MATCH_MODE.anyStep} THEN Conf_Working /\\ Conf_TryWild(0, FALSE, TRUE) /\\ Conf_StepHolds`,
  "  ELSE /\\ Conf_Working",
  "       /\\ Conf_CompleteState(Conf_e)",
  `       /\\ Conf_TryWild(Conf_e[1], Conf_m = ${MATCH_MODE.otherArguments}, Conf_m = ${MATCH_MODE.otherAction})`,
  "       /\\ Conf_Patterns(Conf_e)",
  "       /\\ Conf_StepHolds",
];

/**
 * Generates the actions by which a variant branches off, runs through the items of its splice, and rejoins
 * the trace.
 */
const generateVariantLines = (silent: SilentPlan | undefined): readonly string[] => {
  const eventCondition = silent === undefined ? "TRUE" : "Conf_EventStep";
  return [
    "Conf_TryItem(Conf_x, Conf_n) ==",
    "  /\\ (IF Conf_n = Conf_Len(Conf_TryV[Conf_x][1])",
    "      THEN Conf_item' = 0 /\\ Conf_l' = Conf_TryPlace(Conf_TryV[Conf_x][2])",
    "      ELSE Conf_item' = Conf_Inc(Conf_n) /\\ Conf_l' = Conf_l)",
    "  /\\ \\E Conf_s \\in {Conf_TryV[Conf_x][1][Conf_n]} :",
    "       \\E Conf_e \\in {Conf_E[Conf_T[Conf_tid][Conf_TryPlace(Conf_s[1])]]} : Conf_TryDo(Conf_e, Conf_s[2])",
    "Conf_TryTail(Conf_p) ==",
    "  /\\ ~ Conf_Less(Conf_TryN[Conf_tid], Conf_p)",
    "  /\\ Conf_item' = 0",
    "  /\\ Conf_l' = Conf_Inc(Conf_p)",
    "  /\\ Conf_found' = Conf_found",
    "  /\\ \\E Conf_e \\in {Conf_E[Conf_T[Conf_tid][Conf_p]]} : Conf_Take(Conf_e)",
    "Conf_TryBegin(Conf_x) ==",
    "  /\\ Conf_variant' = Conf_x",
    "  /\\ (IF Conf_Len(Conf_TryV[Conf_x][1]) = 0 THEN Conf_TryTail(Conf_TryPlace(Conf_TryV[Conf_x][2])) ELSE Conf_TryItem(Conf_x, 1))",
    "Conf_TryBranch ==",
    "  /\\ ~ Conf_Less(Conf_l, Conf_TryB[Conf_tid])",
    "  /\\ ~ Conf_Less(Conf_TryK[Conf_tid], Conf_l)",
    "  /\\ Conf_tid' = Conf_tid",
    `  /\\ ${eventCondition}`,
    "  /\\ \\E Conf_u \\in {Conf_TryM[Conf_TryS[Conf_tid][Conf_Offset(Conf_l, Conf_TryZ[Conf_tid])]]} :",
    "       \\E Conf_n \\in Conf_Upto(Conf_Len(Conf_u)) : Conf_TryBegin(Conf_u[Conf_n])",
    "Conf_TryAt == IF Conf_item = 0 THEN Conf_l ELSE Conf_TryPlace(Conf_TryV[Conf_variant][1][Conf_item][1])",
    "Conf_TryStride ==",
    "  /\\ Conf_tid' = Conf_tid",
    "  /\\ Conf_variant' = Conf_variant",
    `  /\\ ((${eventCondition} /\\ (IF Conf_item = 0 THEN Conf_TryTail(Conf_l) ELSE Conf_TryItem(Conf_variant, Conf_item)))`,
    silent === undefined
      ? "     )"
      : `      \\/ (Conf_item' = Conf_item /\\ Conf_found' = Conf_found /\\ Conf_Silent(${silent.max}, Conf_TryAt)))`,
    "Conf_TryRepair == IF Conf_variant = 0 THEN Conf_Follow \\/ Conf_TryBranch ELSE Conf_TryStride",
  ];
};

/**
 * Generates the state constraint. It enforces the state budget and prints each variant that reaches the end
 * or gets at least as far as any other variant of its trace.
 */
const generateConstraintLines = (): readonly string[] => {
  const printVariant = printText("looks", "Conf_variant", "Conf_l", "Conf_found");
  return [
    "Conf_TrySpent == LET Conf_r == Conf_TryStates[Conf_tid] IN",
    `  Conf_Less(Conf_Register(Conf_r), ${STATE_BUDGET}) /\\ Conf_SetRegister(Conf_r, Conf_Inc(Conf_Register(Conf_r)))`,
    "Conf_TryPrint == LET Conf_r == Conf_TryBest[Conf_tid] IN",
    `  IF Conf_Less(Conf_TryN[Conf_tid], Conf_l) THEN ${printVariant} /\\ FALSE`,
    `  ELSE IF Conf_Less(Conf_Register(Conf_r), Conf_l) THEN Conf_SetRegister(Conf_r, Conf_l) /\\ ${printVariant}`,
    `  ELSE IF Conf_Register(Conf_r) = Conf_l THEN ${printVariant} ELSE TRUE`,
    "Conf_TryRepairs == /\\ Conf_StateHolds",
    "  /\\ (IF Conf_variant = 0 THEN TRUE ELSE Conf_TrySpent /\\ (IF Conf_item = 0 THEN Conf_TryPrint ELSE TRUE))",
  ];
};

/**
 * Generates `Conf_TryWild`, which takes a step of action number `Conf_c` (if `Conf_own`) or of any other
 * action (if `Conf_other`) and records the step.
 */
const generateWildcardStep = (spec: LoadedSpec, { actions, constants }: BatchTables): readonly string[] => [
  "Conf_TryWild(Conf_c, Conf_own, Conf_other) == FALSE",
  ...spec.shape.occurrences.flatMap((occurrence, index) => {
    const condition = generateWildcardGuard(occurrence, actions.indexOf(occurrence.name) + 1);
    if (condition === null) return [];
    const args = tuple(occurrence.args.map(({ text }) => text));
    const after = [...occurrence.after, `Conf_found' = <<${index + 1}, ${args}>>`];
    const binders = bindersWithoutLargeDomains(occurrence, constants);
    const step = occurrenceText({ ...occurrence, after }, { beforeAction: [], afterAction: [], binders });
    return [`  \\/ ((${condition}) /\\ (${step}))`];
  }),
];

const generateWildcardGuard = ({ leaf }: ActionOccurrence, number: number): string | null => {
  if (number === 0) return leaf ? "Conf_other" : null;
  const sameAction = `Conf_own /\\ Conf_c = ${number}`;
  return leaf ? `(${sameAction}) \\/ (Conf_other /\\ Conf_c # ${number})` : sameAction;
};

/**
 * The number of events that a variant must match after the unmatched event. Getting that far counts as
 * reaching the end.
 */
export const HORIZON = 100;

/**
 * Encodes the variants of a batch as TLA+ tables. Variants of different traces share an entry if they are
 * equal relative to their base positions. A trace's base is the first position at which one of its variants
 * starts.
 *
 * - `Conf_TryV`: the variants, as `<<items, next>>`, with positions relative to the trace's base.
 * - `Conf_TryM`: the variant groups. A group lists the variants that start at one position.
 * - `Conf_TryS`: for each trace, its groups from the base to the unmatched event.
 * - `Conf_TryB`, `Conf_TryK`, `Conf_TryN`: for each trace, the base, the unmatched event and the last event
 *   to match.
 * - `Conf_TryZ`: for each trace, the offset from a position to the index of its group.
 */
export const buildCorrectionTables = (tasks: readonly CorrectionTask[]) => {
  const [variants, variantGroups] = [createNumbering(), createNumbering()];
  const variantsByTrace = tasks.map(() => new Map<number, Variant>());
  const bases = tasks.map(({ failedIndex, variants: traceVariants }) =>
    Math.min(failedIndex, ...traceVariants.map(({ start }) => start)),
  );
  const encodeGroups = (
    { failedIndex, variants: traceVariants }: CorrectionTask,
    traceIndex: number,
  ): string => {
    const base = bases[traceIndex] ?? 0;
    const numbers = Array.from({ length: failedIndex - base + 1 }, (_, index) => {
      const startingVariants = traceVariants.filter(({ start }) => start === base + index);
      const variantGroup = startingVariants.map((variant) => {
        const number = variants.number(encodeVariant(variant, base));
        variantsByTrace[traceIndex]?.set(number, variant);
        return number;
      });
      return variantGroups.number(tuple(variantGroup));
    });
    return tuple(numbers);
  };
  const groupsByTrace = tasks.map(encodeGroups);
  const lastPositions = tasks.map(({ trace, failedIndex }) =>
    Math.min(trace.events.length, failedIndex + 1 + HORIZON),
  );
  // TLC cannot parse every negative number as a literal.
  const offsets = bases.map((base) => (base === 0 ? "0" : `Conf_Below(${base - 1})`));
  return {
    lines: [
      `Conf_TryV == ${tupleText(variants.items)}`,
      `Conf_TryM == ${tupleText(variantGroups.items)}`,
      `Conf_TryS == ${tupleText(groupsByTrace)}`,
      `Conf_TryB == <<${bases.map((base) => base + 1).join(", ")}>>`,
      `Conf_TryZ == <<${offsets.join(", ")}>>`,
      `Conf_TryK == <<${tasks.map(({ failedIndex }) => failedIndex + 1).join(", ")}>>`,
      `Conf_TryN == <<${lastPositions.join(", ")}>>`,
    ],
    /** Returns a trace's variant by its number in the generated module. */
    findVariant: (traceIndex: number, number: number): Variant | undefined =>
      variantsByTrace[traceIndex]?.get(number),
    /** For each trace, the last position (1-based) that a variant must match. */
    lastPositions,
  };
};

const encodeVariant = ({ items, rejoinIndex }: Variant, base: number): string =>
  `<<<<${items.map(({ at, matchMode }) => `<<${at - base}, ${matchMode}>>`).join(", ")}>>, ${rejoinIndex - base}>>`;

/** Decodes the step that a variant recorded as its number in the spec's shape and its arguments. */
export const decodeRecordedStep = (value: TlaValue, { shape }: LoadedSpec): readonly EnabledAction[] => {
  const step = parseStep(value, shape.occurrences);
  return step === null ? [] : [step];
};
