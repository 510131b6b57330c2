import path from "node:path";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { outcomeOf, runGenerated } from "../../../spec/runModule.ts";
import { createRegisters, stateTuple, type GeneratedFiles } from "../../../spec/writeModule.ts";
import { findErrorPosition } from "../../module/runTraceSpec.ts";
import type { TlcOutcome } from "../../../tlc/outcome.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { PRINT_TAG } from "../../module/moduleMessages.ts";
import { createModelValueNames, decodeStrings } from "../../../spec/moduleText.ts";
import { canonicalText } from "../../../spec/value.ts";
import { parseTlaValue } from "../../../spec/valueParser.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { constantDefinitions } from "../../module/batch.ts";
import { createNumbering, memoize } from "../../../collections.ts";
import { planSilentStepsOf } from "../../module/silentSteps.ts";
import { writeTraceSpec } from "../../module/traceSpec.ts";
import { NEVER_TYPE_SAFE } from "../../module/analysis/typeClashes.ts";
import { buildTables } from "../../module/tables.ts";

/** A trace whose semantics should be computed, skipping the first `from` events. */
export interface SemanticsTask {
  readonly trace: Trace;
  readonly from: number;
  /** The maximum number of states and steps to print. If a trace has more, its semantics remain unknown. */
  readonly printLimit: number;
}

/**
 * The behaviours that a trace allows: its possible initial states and, for each event, the possible
 * transitions from the reachable states.
 */
export interface TraceSemantics {
  readonly initial: ReadonlySet<number>;
  readonly steps: readonly TransitionRelation[];
}

/**
 * The transition relation of one event, from each state to its successors. States are numbered consistently
 * across all traces of a TLC run.
 */
export type TransitionRelation = ReadonlyMap<number, ReadonlySet<number>>;

/** The semantics of each trace for which TLC could print all states. */
export type SemanticsByTrace = ReadonlyMap<Trace, TraceSemantics>;

/**
 * The maximum number of TLC runs. If a run ends early, it is retried without the trace that caused the
 * failure.
 */
const MAX_RUNS = 4;

/**
 * Computes the semantics of traces with equal constants. TLC explores every way to match each trace, normally
 * in a single run.
 */
export const computeSemantics = async (
  tasks: readonly SemanticsTask[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{ readonly semanticsByTrace: SemanticsByTrace; readonly runs: number }> => {
  let remaining = tasks.filter(({ trace }) => hasOnlySingleSteps(trace, spec));
  let runs = 0;
  while (remaining.length > 0 && runs < MAX_RUNS) {
    runs += 1;
    const runDir = path.join(session.runDir, `meaning-${runs}`);
    const { outcome, semanticsByTrace } = await runSemanticsModule(remaining, spec, {
      ...session,
      runDir,
    });
    if (outcome.kind === "finished") return { semanticsByTrace, runs };
    const failedTask = remaining[findErrorPosition(outcome)?.index ?? -1];
    if (failedTask === undefined) break;
    remaining = remaining.filter((task) => task !== failedTask);
  }
  return { semanticsByTrace: new Map(), runs };
};

/**
 * Returns whether every event corresponds to one step. A composed event has no single transition to compare.
 */
const hasOnlySingleSteps = ({ events }: Trace, { declarations }: LoadedSpec): boolean =>
  events.every(({ event: { action } }) => action === undefined || declarations?.compose.has(action) !== true);

const runSemanticsModule = async (
  tasks: readonly SemanticsTask[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{ readonly outcome: TlcOutcome; readonly semanticsByTrace: SemanticsByTrace }> => {
  const files = await writeSemanticsModule(tasks, spec, session.runDir);
  const linesByTask = tasks.map((): PrintedLine[] => []);
  const parseStates = createStateReader();
  const onUserLine = (line: string): void => {
    const [, trace, position, next, text] = PRINTED_LINE.exec(line) ?? [];
    const [state, after] = text === undefined ? [] : parseStates(text);
    if (state !== undefined)
      linesByTask[Number(trace) - 1]?.push({
        position: Number(position),
        state,
        nextPosition: Number(next),
        successor: after,
      });
  };
  const run = await runGenerated({ ...files, onUserLine }, spec, session);
  const semanticsByTrace = new Map<Trace, TraceSemantics>();
  for (const [index, task] of tasks.entries()) {
    const semantics = buildSemantics(linesByTask[index] ?? [], task);
    if (semantics !== null) semanticsByTrace.set(task.trace, semantics);
  }
  return { outcome: outcomeOf(run, spec), semanticsByTrace };
};

/**
 * Writes a trace spec that explores every way to match each trace, rather than stopping at the first, and
 * prints each state and step.
 */
const writeSemanticsModule = (
  tasks: readonly SemanticsTask[],
  spec: LoadedSpec,
  runDir: string,
): Promise<GeneratedFiles> => {
  const traces = tasks.map(({ trace }) => trace);
  const names = createModelValueNames();
  const registers = createRegisters();
  const plan = planSilentStepsOf(traces, spec);
  registers.allocate("Conf_Printed", "0", [tasks.length]);
  return writeTraceSpec(spec, {
    ...{ runDir, names, registers },
    tables: buildTables(traces, spec, { names, clashes: NEVER_TYPE_SAFE }),
    constants: constantDefinitions(traces, spec, names),
    name: "Conf_Meaning",
    recorders: [],
    silent: plan,
    lines: printingDefinitions(tasks, spec),
    next: "Conf_FollowAndPrint",
    constraint: "Conf_PrintState",
  });
};

const printingDefinitions = (tasks: readonly SemanticsTask[], spec: LoadedSpec): readonly string[] => [
  `Conf_PrintFrom == <<${tasks.map(({ from }) => from).join(", ")}>>`,
  `Conf_PrintLimit == <<${tasks.map(({ printLimit }) => printLimit).join(", ")}>>`,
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

const PRINTED_LINE = new RegExp(
  `^"<<\\\\"${PRINT_TAG}\\\\", \\\\"(?:state|step)\\\\", (\\d+), (\\d+)(?:, (\\d+))?, (<<.*)>>"$`,
  "u",
);

/**
 * A state or step that TLC printed. `position` is the 1-based index of the next event in `state`. For a step,
 * `successor` is the next state and `nextPosition` is its position.
 */
interface PrintedLine {
  readonly position: number;
  readonly state: number;
  readonly nextPosition: number;
  readonly successor: number | undefined;
}

/**
 * Returns a function that parses one or two printed states into state numbers. Most lines repeat those of
 * another trace, so each distinct text is parsed only once.
 */
const createStateReader = (): ((text: string) => readonly number[]) => {
  const { number } = createNumbering(String);
  return memoize((text: string) => readStates(text).map(number), String);
};

/**
 * Parses one or two states into their canonical texts. The input is escaped, because TLC printed it inside a
 * string literal.
 */
const readStates = (escaped: string): readonly string[] => {
  const text = parseTlaValue(`"<<${escaped}>>"`);
  const states = text.kind === "string" ? decodeStrings(parseTlaValue(text.value)) : null;
  return states?.kind === "seq" ? states.elements.map(canonicalText) : [];
};

/**
 * Builds the semantics of a trace from the printed lines. Returns null if the output was truncated or
 * contains a silent step, because such traces cannot be compared event by event.
 */
const buildSemantics = (
  lines: readonly PrintedLine[],
  { trace, from, printLimit }: SemanticsTask,
): TraceSemantics | null => {
  const steps = lines.filter(({ successor }) => successor !== undefined);
  if (lines.length >= printLimit || steps.some(({ position, nextPosition }) => nextPosition !== position + 1))
    return null;
  const states = Array.from({ length: trace.events.length - from + 1 }, () => new Set<number>());
  for (const { position, state, successor } of lines)
    if (successor === undefined) states[position - 1 - from]?.add(state);
  const relations = trace.events.slice(from).map(() => new Map<number, Set<number>>());
  for (const { position, state, successor } of lines) {
    const index = position - 1 - from;
    // Ignore steps into states that violate a property.
    if (successor === undefined || states[index + 1]?.has(successor) !== true) continue;
    const reached = relations[index]?.get(state) ?? new Set();
    relations[index]?.set(state, reached.add(successor));
  }
  return { initial: states[0] ?? new Set(), steps: relations };
};
