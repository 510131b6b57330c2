import type { Registers } from "../../spec/writeModule.ts";
import type { Recorder, RecordedSteps } from "./recorder.ts";
import type { SilentPlan } from "./silentSteps.ts";

/** Explains the names used here. */
export const SILENT_MODULE = "Conf_Silent";

/** Silent steps in a module that follows traces. */
export interface SilentOptions {
  readonly plan: SilentPlan;
  /** Whether the steps on the path to the last event are asked for, and whether the bound has cut any off. */
  readonly path: boolean;
  /**
   * Take them only in front of an event that could not happen otherwise, and only those that can matter to it
   * (Conf_Needed): the possible numbers of the next event, as text.
   */
  readonly needed?: string;
  /** The number of the step that would directly follow the last one, as text; default: the one whose turn it is. */
  readonly following?: string | undefined;
}

export const silentRecorder = (
  { path, needed }: SilentOptions,
  registers: Registers,
  traces: number,
): Recorder => {
  registers.take("Conf_Circles", "{}", [traces]);
  registers.take("Conf_Cuts", "0", [traces]);
  if (needed !== undefined) registers.take("Conf_Happened", "FALSE");
  const working = [
    // With the number of the state (trail.ts).
    ...(path ? ["Conf_PrintVia(Conf_Register(Conf_Explored))"] : []),
    ...(needed === undefined ? [] : ["Conf_SetRegister(Conf_Happened, FALSE)"]),
  ];
  return {
    initially: "Conf_NothingSilent",
    identity: ["Conf_quiet"],
    eventStep: "Conf_Aloud",
    working: working.length > 0 ? working.join(" /\\ ") : undefined,
  };
};

/** Defines the silent steps; their texts are the alternatives to an event. */
export const silentLines = (
  { plan, path, needed, following = "Conf_l" }: SilentOptions,
  step: RecordedSteps["of"],
  hasDirect: boolean,
) => {
  const alternatives = plan.occurrences.map((occurrence, index) => {
    const args = occurrence.args.map(({ text }) => text).join(", ");
    const via = `Conf_via' = <<${index + 1}, <<${args}>>>>`;
    // Others may only be defined where the action is possible.
    const fixed = occurrence.args.map(({ text, constant }) => (constant ? text : "0")).join(", ");
    const first = needed === undefined ? [] : [`Conf_MayHelp(${index + 1}, <<${fixed}>>)`];
    return `(${step({ ...occurrence, after: [...occurrence.after, via] }, { first, last: [] })})`;
  });
  // An explicit bound is part of the claim: what lies beyond it does not matter.
  const asksBeyond = path && !plan.given && needed === undefined;
  return {
    lines: [
      ...(needed === undefined ? [] : mayHelpLines(needed)),
      // Bound, so that the text is built once and not at every use.
      "Conf_Quietly == \\E Conf_h \\in {Conf_BeenHere(Conf_Here)} :",
      ...(hasDirect ? [`  /\\ ${following} \\notin Conf_Direct[Conf_tid]`] : []),
      "  /\\ Conf_Quiet(Conf_h)",
      `  /\\ (${alternatives.join(" \\/ ")})`,
      "  /\\ Conf_StepHolds",
      "  /\\ \\E Conf_x \\in {Conf_There} : Conf_IsNew(Conf_h, Conf_x)",
      "Conf_Silent(Conf_n) == Conf_Less(Conf_quiet, Conf_n) /\\ Conf_Quietly",
      "Conf_Cut(Conf_n) == Conf_MayCut(Conf_n) /\\ Conf_Quietly /\\ Conf_CutOff",
    ],
    steps: [`Conf_Silent(${plan.max})`, ...(asksBeyond ? [`Conf_Cut(${plan.max})`] : [])],
  };
};

/** Whether a silent step can matter to the next event: its arguments are those of some way in which it does. */
const mayHelpLines = (next: string): readonly string[] => [
  "Conf_Happens == Conf_SetRegister(Conf_Happened, TRUE)",
  "Conf_IsStuck == ~ Conf_Register(Conf_Happened)",
  "Conf_MayHelp(Conf_k, Conf_a) ==",
  `  \\E Conf_n \\in ${next} : \\E Conf_w \\in {Conf_Needed[Conf_n][Conf_k]} : \\E Conf_i \\in DOMAIN Conf_w :`,
  "    \\A Conf_q \\in DOMAIN Conf_w[Conf_i] : Conf_Text(Conf_a[Conf_w[Conf_i][Conf_q][1]]) \\in Conf_w[Conf_i][Conf_q][2]",
];
