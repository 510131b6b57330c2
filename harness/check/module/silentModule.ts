import { tupleText } from "../../spec/moduleText.ts";
import type { BatchTables } from "./tables.ts";
import { tlaSet, tuple } from "./tlaText.ts";
import type { StepRecorder, StepTexts } from "./stepRecorder.ts";
import type { SilentPlan } from "./silentSteps.ts";

/** The static module for silent steps. It documents the TLA+ names used in this file. */
export const SILENT_MODULE = "Conf_Silent";

export const SILENT_RECORDER: StepRecorder = {
  initially: "Conf_NothingSilent",
  identity: ["Conf_silentCount", "Conf_ruleCounts"],
  eventStep: "Conf_ResetCount /\\ Conf_HasEnoughSteps",
};

/** Defines `Conf_RuleTable`, which has the pairs `<<position, rules>>` of each trace. */
export const silentRuleTable = ({ silentRules }: BatchTables): string =>
  `Conf_RuleTable == ${tupleText(silentRules.map((steps) => tlaSet([...steps].map(([index, rules]) => tuple([index + 1, tuple(rules.map(tuple))])))))}`;

/**
 * Defines `Conf_Silent(n, p)`, which takes a silent step before the step at position p. If that step has no rules of
 * its own, at most n silent steps may be taken in a row.
 */
export const silentStepLines = (
  plan: SilentPlan,
  step: StepTexts["forOccurrence"],
  hasLoggedPreStates: boolean,
): readonly string[] => [
  // The history is bound by a quantifier, so that the state's string is built once and not at every use.
  "Conf_DeclaredSilent(Conf_n, Conf_p) == Conf_Less(Conf_silentCount, Conf_n) /\\ \\E Conf_h \\in {Conf_Append(Conf_visited, Conf_StateKey)} :",
  ...(hasLoggedPreStates
    ? ["  /\\ Conf_p \\notin Conf_Direct[Conf_tid] /\\ Conf_ruleCounts /= Conf_StillDirect"]
    : []),
  "  /\\ Conf_SilentStep(Conf_h)",
  `  /\\ (${plan.occurrences.map((occurrence) => `(${step(occurrence)})`).join(" \\/ ") || "FALSE"})`,
  "  /\\ Conf_StepHolds",
  "  /\\ \\E Conf_x \\in {Conf_NextStateKey} : \\A Conf_i \\in DOMAIN Conf_h : Conf_h[Conf_i] /= Conf_x",
  "Conf_Silent(Conf_n, Conf_p) == \\E Conf_r \\in {Conf_RulesAt(Conf_p)} :",
  "  IF Conf_r = <<>> THEN Conf_DeclaredSilent(Conf_n, Conf_p)",
  "  ELSE \\E Conf_i \\in DOMAIN Conf_r : Conf_RuleStep(Conf_r, Conf_i) /\\ \\E Conf_e \\in {Conf_E[Conf_r[Conf_i][1]]} : Conf_Take(Conf_e)",
];
