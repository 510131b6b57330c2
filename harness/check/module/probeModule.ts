import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { type ActionOccurrence, occurrenceText } from "../../spec/actionContext.ts";
import type { Registers } from "../../spec/writeModule.ts";
import type { Segment } from "../input/composition.ts";
import { loggedDefinitions } from "../input/names.ts";
import { startBatch } from "./batchFiles.ts";
import { writeFollower } from "./followModule.ts";
import { bindersWith } from "./givenBinders.ts";
import { guardQuestions, type GuardQuestions } from "./guardModule.ts";
import { printText } from "./printed.ts";
import { silentSteps } from "./silentSteps.ts";
import type { BatchTables } from "./tables.ts";
import type { Risks } from "./typeClashes.ts";

/**
 * What to ask about a trace, from everything to almost nothing, because TLC may fail to evaluate some of it: 0
 * everything; 1 nothing about other actions; 2 no guards either; 3 only the states reached.
 */
export type ProbeDepth = 0 | 1 | 2 | 3;

/**
 * Writes the modules that follow each trace up to its second-to-last event, and ask there which steps the probes allow
 * and, depending on the depth (one per trace), what forbids the last event. TLC prints the `guards` by number, and in
 * every state the values of the `definitions` that the traces log after those of the variables.
 */
export const writeProbeFiles = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  { runDir, clashes, probes, depths }: ProbeOptions,
) => {
  const batch = startBatch(traces.map(withoutLastState), spec, clashes, traces);
  const numbers = batch.tables.traces;
  const tables = { ...batch.tables, traces: numbers.map((events) => events.slice(0, -1)) };
  const questions = depths.some((depth) => depth <= 1) ? guardQuestions(spec, tables) : undefined;
  const plan = silentSteps(spec);
  const definitions = loggedDefinitions(traces, spec);
  const files = await writeFollower(spec, {
    ...{ ...batch, runDir, tables, recorders: [] },
    name: "Conf_Explain",
    silent: plan,
    lines: probeLines(spec, { tables, probes, depths, questions, definitions }),
    // The last step leads to the state in which the guards are evaluated.
    isFamiliar: "Conf_Less(Conf_Inc(Conf_l), Conf_End[Conf_tid])",
    next: "Conf_FollowOrProbe",
    constraint: "Conf_Report",
    fixed: ["Conf_Budget"],
    data: [
      `Conf_F == <<${numbers.map((events) => events.at(-1) ?? 0).join(", ")}>>`,
      ...budgetData(traces.length, probes.length, batch.registers),
    ],
  });
  return { ...files, guards: questions?.guards ?? [], definitions };
};

interface ProbeOptions {
  readonly runDir: string;
  /** Values to compare with care. */
  readonly clashes: Risks;
  readonly probes: readonly ActionOccurrence[];
  readonly depths: readonly ProbeDepth[];
}

/** The logged state of the last event is compared with the successors outside of TLC, which might stop at it. */
const withoutLastState = (trace: Segment): Segment => {
  const last = trace.events.slice(-1).map((one) => ({ ...one, event: { ...one.event, state: {} } }));
  return { ...trace, events: [...trace.events.slice(0, -1), ...last] };
};

interface ProbeRequest extends Pick<ProbeOptions, "probes" | "depths"> {
  readonly tables: BatchTables;
  readonly definitions: readonly string[];
  readonly questions: GuardQuestions | undefined;
}

/**
 * The part that asks what could have happened after the last matched event. `Conf_Probes` follows each trace to its
 * end. There it prints the frontier states and every successor of each probed occurrence, and generates no further
 * state. Nothing is pruned: every state of the frontier counts.
 */
const probeLines = (
  spec: LoadedSpec,
  { tables, probes, depths, questions, definitions }: ProbeRequest,
): readonly string[] => {
  const values = [...spec.model.variables.map(({ name }) => name), ...definitions];
  // Properties cost time.
  const broken = questions === undefined ? "{}" : "IF Conf_Asks(1) THEN Conf_Broken(Conf_own) ELSE {}";
  const maxSilent = silentSteps(spec)?.max;
  return [
    `Conf_Now == <<${values.join(", ")}>>`,
    `Conf_Then == <<${values.map((name) => `(${name})'`).join(", ")}>>`,
    `Conf_D == <<${depths.join(", ")}>>`,
    "Conf_Wanted == Conf_E[Conf_F[Conf_tid]][1]",
    "Conf_Asks(Conf_d) == ~ Conf_Less(Conf_d, Conf_D[Conf_tid])",
    "Conf_AtEnd == Conf_l = Conf_Inc(Conf_Len(Conf_T[Conf_tid]))",
    ...(questions?.lines ?? []),
    `Conf_BrokenIfAsked(Conf_own) == ${broken}`,
    ...probes.map((probe, index) => probeDefinition(probe, index + 1, tables)),
    "Conf_Probes == /\\ Conf_AtEnd",
    "  /\\ Conf_Working",
    "  /\\ Conf_l' = Conf_Inc(Conf_l)",
    "  /\\ Conf_tid' = Conf_tid",
    `  /\\ (FALSE ${probes.map((_, index) => `\\/ Conf_Probe${index + 1}`).join(" ")})`,
    ...followOrProbe(maxSilent),
    `Conf_AskGuards == ${questions?.report ?? "TRUE"}`,
    "Conf_Report == /\\ Conf_StateHolds",
    "  /\\ (IF Conf_AtEnd",
    `      THEN ${beyondBound(maxSilent)}`,
    `           ${printText("frontier", "Conf_Now")} /\\ (IF Conf_Asks(1) THEN Conf_AskGuards ELSE TRUE)`,
    "      ELSE TRUE)",
  ];
};

/** Silent steps may follow the last matched event, because another event was to come; and one beyond the bound. */
const followOrProbe = (maxSilent: number | undefined): readonly string[] =>
  maxSilent === undefined
    ? ["Conf_FollowOrProbe == Conf_Follow \\/ Conf_Probes"]
    : [
        `Conf_Beyond == Conf_AtEnd /\\ Conf_tid' = Conf_tid /\\ Conf_Silent(${maxSilent + 1})`,
        "Conf_FollowOrProbe == Conf_Follow \\/ Conf_Probes \\/ Conf_Beyond",
      ];

/** Prints a state beyond the bound, to show whether the bound cut anything off, and does not follow it. */
const beyondBound = (maxSilent: number | undefined): string =>
  maxSilent === undefined
    ? ""
    : `IF Conf_Less(${maxSilent}, Conf_quiet) THEN ${printText("beyond", "Conf_Now")} /\\ FALSE ELSE`;

const probeDefinition = (
  probe: ActionOccurrence,
  number: number,
  { actions, parameters, constants }: BatchTables,
): string => {
  const own = ownStep(probe, actions);
  const named = actions.indexOf(probe.name);
  // Not a disjunction: TLC would take the step once for each part that holds.
  const asked = `IF ${own} THEN Conf_Asks(2) ELSE ${probe.leaf ? "Conf_Asks(0)" : "FALSE"}`;
  const args = `<<${probe.args.map(({ text }) => text).join(", ")}>>`;
  const printed = `(${printSuccessor(number, args, own)}) /\\ FALSE`;
  const given = { parameters: parameters[named] ?? [], constants };
  // Of a large set only the event's own arguments count.
  const binders = bindersWith(probe, given, ({ set, isLarge, values }) => {
    const others = `(IF ${own} THEN ${set} ELSE Conf_Unlisted(Conf_tid))`;
    const asked = values === null ? others : `(IF ${values.isGiven} THEN ${values.members} ELSE ${others})`;
    return `(IF ${isLarge} THEN ${asked} ELSE ${set})`;
  });
  const after = [...probe.after, printed];
  const step = occurrenceText({ ...probe, after }, { first: [], last: [], binders });
  const nothing = `<<${given.parameters.map(() => "<<>>").join(", ")}>>`;
  const logged = `IF Conf_Wanted = ${named + 1} THEN Conf_A[Conf_E[Conf_F[Conf_tid]][2]] ELSE ${nothing}`;
  return `Conf_Probe${number} == (${asked}) /\\ \\E Conf_a \\in {${named < 0 ? nothing : logged}} : (${step})`;
};

/** Properties cost time: they are only evaluated for steps that are printed, or may have to be. */
const printSuccessor = (number: number, args: string, own: string): string =>
  `\\E Conf_x \\in {Conf_Text(${args})} : \\E Conf_s \\in {IF ${own} THEN Conf_Spend(Conf_tid, ${number}) ELSE FALSE} : ` +
  `IF Conf_s \\/ Conf_MayBeNew(Conf_tid, ${number}, Conf_x) ` +
  `THEN \\E Conf_w \\in {Conf_BrokenIfAsked(${own})} : ` +
  `IF Conf_IsNewStep(Conf_tid, ${number}, <<Conf_x, Conf_w = {}>>) \\/ Conf_s ` +
  `THEN ${printText("next", number, args, "Conf_Now", "Conf_Then", "Conf_w")} ELSE TRUE ELSE TRUE`;

/** Whether the event in question is of this step's action; one that names no action may be any. */
const ownStep = ({ name, leaf }: ActionOccurrence, actions: readonly string[]): string => {
  const number = actions.indexOf(name) + 1;
  const named = number === 0 ? "FALSE" : `Conf_Wanted = ${number}`;
  return leaf ? `(${named} \\/ Conf_Wanted = 0)` : `(${named})`;
};

/** Limits per trace and per run: the other traces of a run only matter beyond them. */
const MOST_OF_TRACE = 6_000;
const LEAST_OF_TRACE = 500;
const MOST_IN_RUN = 300_000;

/** How many successors to print per trace. Conf_Budget.tla explains what is counted, and how. */
export const successorBudget = (traces: number, probes: number) => {
  const share = Math.floor(MOST_IN_RUN / Math.max(1, traces));
  const most = Math.max(LEAST_OF_TRACE, Math.min(MOST_OF_TRACE, share));
  const each = Math.max(20, Math.floor(most / 4 / Math.max(1, probes)));
  return { each, first: Math.floor(most / 2), last: Math.floor((most * 3) / 4) };
};

/** What Conf_Budget.tla needs. */
const budgetData = (traces: number, probes: number, registers: Registers): readonly string[] => {
  const { each, first, last } = successorBudget(traces, probes);
  registers.take("Conf_Purse", "[successors |-> 0, skipped |-> 0, steps |-> 0, told |-> {}]", [traces]);
  registers.take("Conf_Spent", "[successors |-> 0, count |-> 0, steps |-> {}]", [traces, probes]);
  return [`Conf_Limits == [each |-> ${each}, first |-> ${first}, last |-> ${last}]`];
};
