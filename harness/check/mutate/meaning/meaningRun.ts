import path from "node:path";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { outcomeOf, runGenerated } from "../../../spec/runModule.ts";
import { createRegisters, stateTuple, type GeneratedFiles } from "../../../spec/writeModule.ts";
import { culpritOf } from "../../module/runFollow.ts";
import type { TlcOutcome } from "../../../tlc/outcome.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { PRINT_TAG } from "../../module/printed.ts";
import { createModelValueNames, decodeStrings } from "../../../spec/moduleText.ts";
import { canonicalText } from "../../../spec/value.ts";
import { parseTlaValue } from "../../../spec/valueParser.ts";
import type { Trace } from "../../../../traces/trace.ts";
import { constantDefinitions } from "../../module/batchFiles.ts";
import { createNumbering, remembered } from "../../../distinct.ts";
import { silentSteps } from "../../module/silentSteps.ts";
import { writeFollower } from "../../module/followModule.ts";
import { NO_CLASHES } from "../../module/typeClashes.ts";
import { buildTables } from "../../module/tables.ts";

/** A trace whose meaning is wanted, starting before event `from` + 1. */
export interface MeaningTask {
  readonly trace: Trace;
  readonly from: number;
  /** Most states and steps to print; the meaning of a trace with more is unknown. */
  readonly most: number;
}

/** The meaning of a trace: its possible initial states, and the possible steps of each event from reachable states. */
export interface Meaning {
  readonly initial: ReadonlySet<number>;
  readonly steps: readonly Step[];
}

/** The states one event later, for each state. Equal states have the same number in all traces of a run. */
export type Step = ReadonlyMap<number, ReadonlySet<number>>;

/** Only of traces whose states TLC could all print. */
export type Meanings = ReadonlyMap<Trace, Meaning>;

/** Most runs that may end early; each time the trace that caused it is left out. */
const MOST_RUNS = 4;

/** Has TLC follow traces with equal constants along every path, all in one run. */
export const findMeanings = async (
  tasks: readonly MeaningTask[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{ readonly meanings: Meanings; readonly runs: number }> => {
  let open = tasks.filter(({ trace }) => isPlain(trace, spec));
  let runs = 0;
  while (open.length > 0 && runs < MOST_RUNS) {
    runs += 1;
    const runDir = path.join(session.runDir, `meaning-${runs}`);
    const { outcome, meanings } = await runMeaning(open, spec, { ...session, runDir });
    if (outcome.kind === "finished") return { meanings, runs };
    const culprit = open[culpritOf(outcome)?.index ?? -1];
    if (culprit === undefined) break;
    open = open.filter((task) => task !== culprit);
  }
  return { meanings: new Map(), runs };
};

/** An event that stands for several steps has no single step to compare. */
const isPlain = ({ events }: Trace, { declarations }: LoadedSpec): boolean =>
  events.every(({ event: { action } }) => action === undefined || declarations?.compose.has(action) !== true);

const runMeaning = async (
  tasks: readonly MeaningTask[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{ readonly outcome: TlcOutcome; readonly meanings: Meanings }> => {
  const files = await writeMeaningFiles(tasks, spec, session.runDir);
  const linesOf = tasks.map((): PrintedLine[] => []);
  const statesIn = createStateReader();
  const onUserLine = (line: string): void => {
    const [, trace, position, next, text] = LINE.exec(line) ?? [];
    const [state, after] = text === undefined ? [] : statesIn(text);
    if (state !== undefined)
      linesOf[Number(trace) - 1]?.push({ position: Number(position), state, next: Number(next), after });
  };
  const run = await runGenerated({ ...files, onUserLine }, spec, session);
  const meanings = new Map<Trace, Meaning>();
  for (const [index, task] of tasks.entries()) {
    const meaning = meaningOf(linesOf[index] ?? [], task);
    if (meaning !== null) meanings.set(task.trace, meaning);
  }
  return { outcome: outcomeOf(run, spec), meanings };
};

/** Writes a module that follows each trace along every path, not only to its end, and prints each state and step. */
const writeMeaningFiles = (
  tasks: readonly MeaningTask[],
  spec: LoadedSpec,
  runDir: string,
): Promise<GeneratedFiles> => {
  const traces = tasks.map(({ trace }) => trace);
  const names = createModelValueNames();
  const registers = createRegisters();
  const plan = silentSteps(spec);
  registers.take("Conf_Printed", "0", [tasks.length]);
  return writeFollower(spec, {
    ...{ runDir, names, registers },
    tables: buildTables(traces, spec, { names, clashes: NO_CLASHES }),
    constants: constantDefinitions(traces, spec, names),
    name: "Conf_Meaning",
    recorders: [],
    silent: plan,
    lines: meaningLines(tasks, spec),
    next: "Conf_FollowAndPrint",
    constraint: "Conf_PrintState",
  });
};

const meaningLines = (tasks: readonly MeaningTask[], spec: LoadedSpec): readonly string[] => [
  `Conf_PrintFrom == <<${tasks.map(({ from }) => from).join(", ")}>>`,
  `Conf_PrintLimit == <<${tasks.map(({ most }) => most).join(", ")}>>`,
  `Conf_StateNow == ${stateTuple(spec)}`,
  `Conf_StateNext == ${stateTuple(spec, (name) => `${name}'`)}`,
  "Conf_PrintAtMost(Conf_v) == LET Conf_r == Conf_Printed[Conf_tid] IN",
  "  /\\ Conf_Less(Conf_Register(Conf_r), Conf_PrintLimit[Conf_tid])",
  "  /\\ Conf_SetRegister(Conf_r, Conf_Inc(Conf_Register(Conf_r)))",
  "  /\\ Conf_Print(Conf_v)",
  "Conf_IsPrinted == Conf_Less(Conf_PrintFrom[Conf_tid], Conf_l)",
  "Conf_FollowAndPrint == /\\ Conf_Follow",
  `  /\\ (IF Conf_IsPrinted THEN Conf_PrintAtMost(<<"${PRINT_TAG}", "step", Conf_tid, Conf_l, Conf_l', Conf_StateNow, Conf_StateNext>>) ELSE TRUE)`,
  "Conf_PrintState == /\\ Conf_StateHolds",
  `  /\\ (IF Conf_IsPrinted THEN Conf_PrintAtMost(<<"${PRINT_TAG}", "state", Conf_tid, Conf_l, Conf_StateNow>>) ELSE TRUE)`,
];

const LINE = new RegExp(
  `^"<<\\\\"${PRINT_TAG}\\\\", \\\\"(?:state|step)\\\\", (\\d+), (\\d+)(?:, (\\d+))?, (<<.*)>>"$`,
  "u",
);

/** A state in which the event at a position (from 1) is next, or a step from it; `next` is the position after the step. */
interface PrintedLine {
  readonly position: number;
  readonly state: number;
  readonly next: number;
  readonly after: number | undefined;
}

/** Reads one or two states as numbers. Most lines repeat those of another trace: each distinct text is parsed once. */
const createStateReader = (): ((text: string) => readonly number[]) => {
  const { number } = createNumbering(String);
  return remembered((text: string) => readStates(text).map(number), String);
};

/** The canonical texts of one or two states; TLC printed the string literal of their text. */
const readStates = (escaped: string): readonly string[] => {
  const text = parseTlaValue(`"<<${escaped}>>"`);
  const states = text.kind === "string" ? decodeStrings(parseTlaValue(text.value)) : null;
  return states?.kind === "seq" ? states.elements.map(canonicalText) : [];
};

/** Null if lines are missing, or for a silent step: such traces cannot be compared event by event. */
const meaningOf = (lines: readonly PrintedLine[], { trace, from, most }: MeaningTask): Meaning | null => {
  const steps = lines.filter(({ after }) => after !== undefined);
  if (lines.length >= most || steps.some(({ position, next }) => next !== position + 1)) return null;
  const states = Array.from({ length: trace.events.length - from + 1 }, () => new Set<number>());
  for (const { position, state, after } of lines)
    if (after === undefined) states[position - 1 - from]?.add(state);
  const taken = trace.events.slice(from).map(() => new Map<number, Set<number>>());
  for (const { position, state, after } of lines) {
    const place = position - 1 - from;
    // Steps into states that violate a property do not count.
    if (after === undefined || states[place + 1]?.has(after) !== true) continue;
    const reached = taken[place]?.get(state) ?? new Set();
    taken[place]?.set(state, reached.add(after));
  }
  return { initial: states[0] ?? new Set(), steps: taken };
};
