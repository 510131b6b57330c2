import path from "node:path";
import { writeFollower } from "../check/module/followModule.ts";
import type { RecordedSteps, Recorder } from "../check/module/recorder.ts";
import { leafOccurrences, occurrenceText } from "../spec/actionContext.ts";
import { PRINT_TAG, printedParts } from "../check/module/printed.ts";
import { stepOf } from "../check/explain/repairs/repairRun.ts";
import type { EnabledAction } from "../check/checkReport.ts";
import type { Segment } from "../check/input/composition.ts";
import { ALL_CLASH, NO_CLASHES, type TypeClashes } from "../check/module/typeClashes.ts";
import type { LoadedSpec } from "../spec/loadSpec.ts";
import { outcomeOf, runGenerated } from "../spec/runModule.ts";
import { createRegisters, stateTuple } from "../spec/writeModule.ts";
import { stateText, type TlaValue } from "../spec/value.ts";
import type { TlcOutcome } from "../tlc/outcome.ts";
import type { TlcSession } from "../tlc/job.ts";
import type { StateValues } from "./state.ts";
import { constantDefinitions } from "../check/module/batchFiles.ts";
import { silentSteps } from "../check/module/silentSteps.ts";
import { buildTables } from "../check/module/tables.ts";
import { createModelValueNames } from "../spec/moduleText.ts";

/** The states along a trace, and the steps between them. */
export interface Walk {
  readonly outcome: TlcOutcome;
  /** The states that match so many events; first those from which the trace goes on furthest. */
  readonly statesAt: (position: number) => readonly StateValues[];
  /** Whether some states, or steps to them, are left out there. */
  readonly isCut: (position: number) => boolean;
  /** The states at the second position that can be reached from a state at the first. */
  readonly onward: (from: number, state: StateValues, to: number) => readonly Arrival[];
}

/** A state, and the steps that led there: silent ones, and those of events. */
export interface Arrival {
  readonly state: StateValues;
  readonly steps: readonly EnabledAction[];
}

/** Follows a trace along every path. States that match fewer than `first` events are not kept. */
export const walk = async (
  segment: Segment,
  spec: LoadedSpec,
  session: TlcSession & { readonly first: number },
): Promise<Walk> => {
  const exact = await walkOnce(segment, spec, { ...session, clashes: NO_CLASHES });
  if (exact.outcome.kind !== "evaluation") return exact;
  // TLC may have stopped at values of different types.
  const runDir = path.join(session.runDir, "careful");
  return walkOnce(segment, spec, { ...session, runDir, clashes: ALL_CLASH });
};

interface WalkSession extends TlcSession {
  readonly clashes: Pick<TypeClashes, "isRisky">;
  readonly first: number;
}

const walkOnce = async (segment: Segment, spec: LoadedSpec, session: WalkSession): Promise<Walk> => {
  const files = await writeWalkFiles(segment, spec, session);
  const nodes = createNodes(spec);
  const onUserLine = (line: string): void => nodes.read(printedParts(line) ?? []);
  const outcome = outcomeOf(await runGenerated({ ...files, onUserLine }, spec, session), spec);
  return { outcome, ...nodes };
};

/** A state at a position; `quiet`: after so many silent steps since the last event. */
interface Node {
  readonly position: number;
  readonly quiet: number;
  readonly state: StateValues;
  /** The steps from here. */
  readonly next: { readonly node: Node; readonly steps: readonly EnabledAction[] }[];
  /** Set by `furthest`. */
  reach?: number;
}

/** The last position that can be reached from a node. Every step leads to a later one, or to one more silent step. */
const furthest = (node: Node): number =>
  (node.reach ??= Math.max(node.position, ...node.next.map((step) => furthest(step.node))));

const createNodes = (spec: LoadedSpec) => {
  const nodes = new Map<string, Node>();
  const full = new Set<number>();
  const nodeOf = ([place, quiet, state]: readonly (TlaValue | undefined)[]): Node | null => {
    if (place?.kind !== "int" || quiet?.kind !== "int" || state?.kind !== "seq") return null;
    const position = place.value - 1;
    const key = keyOf(position, quiet.value, state.elements);
    const node = nodes.get(key) ?? { position, quiet: quiet.value, state: state.elements, next: [] };
    nodes.set(key, node);
    return node;
  };
  const read = ([kind, place, quiet, past, by, state]: readonly TlaValue[]): void => {
    if (kind?.kind !== "string") return;
    if (kind.value === "full" && place?.kind === "int") full.add(place.value - 1);
    if (kind.value !== "walk" || past?.kind !== "seq" || by === undefined) return;
    const node = nodeOf([place, quiet, state]);
    const from = nodeOf(past.elements);
    if (node === null || from === null) return;
    const next = { node, steps: stepOf(by, spec) };
    // An event that may give the state as it is, such as the initial one, needs no action that changes nothing.
    const isStill = next.steps.length === 0 && stateText(from.state) === stateText(node.state);
    if (isStill) from.next.unshift(next);
    else from.next.push(next);
  };
  const at = (position: number): readonly Node[] =>
    [...nodes.values()]
      .filter((node) => node.position === position && node.quiet === 0)
      .toSorted((left, right) => furthest(right) - furthest(left));
  return {
    read,
    isCut: (position: number) => full.has(position),
    statesAt: (position: number) => at(position).map(({ state }) => state),
    onward: (from: number, state: StateValues, to: number): readonly Arrival[] => {
      const start = nodes.get(keyOf(from, 0, state));
      const ways = new Map(start === undefined ? [] : [[start, [] as readonly EnabledAction[]]]);
      // Grows during the iteration; the first way to a state is the shortest.
      for (const [{ next }, steps] of ways)
        for (const { node, steps: further } of next)
          if (node.position <= to && !ways.has(node)) ways.set(node, [...steps, ...further]);
      return at(to).flatMap((node) => {
        const steps = ways.get(node);
        return steps === undefined ? [] : [{ state: node.state, steps }];
      });
    },
  };
};

const keyOf = (position: number, quiet: number, state: StateValues): string =>
  `${position} ${quiet} ${stateText(state)}`;

/** Lines to print for each position; a log of names may match a million states. */
const MOST_LINES = 100;

/**
 * Writes a module that follows a trace and prints each step on the way: `<<tag, "walk", position, silent steps since
 * the last event, <<the same two and the state before>>, <<number of the action, arguments>>, state>>`. Positions count
 * from 1, as in `Conf_l`; those of fewer than `first` events are left out. `full` instead of `walk` says that there are more.
 */
const writeWalkFiles = (segment: Segment, spec: LoadedSpec, { runDir, clashes, first }: WalkSession) => {
  const names = createModelValueNames();
  const registers = createRegisters();
  const plan = silentSteps(spec);
  const quiet = plan === undefined ? "0" : "Conf_quiet";
  registers.take("Conf_Lines", "0", [2, segment.events.length + 1]);
  return writeFollower(spec, {
    ...{ runDir, names, registers },
    tables: buildTables([segment], spec, { names, clashes }),
    constants: constantDefinitions([segment], spec, names),
    name: "Conf_Walk",
    recorders: [stepRecorder(spec, quiet)],
    silent: plan,
    lines: printLines(spec, first, quiet),
    constraint: "Conf_WalkPrint",
  });
};

/** Every step records where it comes from, and what it is. */
const stepRecorder = (spec: LoadedSpec, quiet: string): Recorder => {
  const { occurrences } = spec.shape;
  const of: RecordedSteps["of"] = (occurrence, given) => {
    const args = occurrence.args.map(({ text }) => text).join(", ");
    // Not the same object: a silent step has one conjunct more.
    const number = occurrences.findIndex(({ args }) => args === occurrence.args) + 1;
    const by = `Conf_by' = <<${number}, <<${args}>>>>`;
    return occurrenceText({ ...occurrence, after: [...occurrence.after, by] }, given);
  };
  const leaves = leafOccurrences(spec).map((occurrence) => `(${of(occurrence)})`);
  return {
    variables: { Conf_past: "<<>>", Conf_by: NO_STEP },
    everyStep: `Conf_past' = <<Conf_l, ${quiet}, ${stateTuple(spec)}>>`,
    steps: {
      of,
      any: `(${[...leaves, `((${spec.behaviour.nextText}) /\\ Conf_by' = ${NO_STEP})`].join(" \\/ ")})`,
      stutter: `Conf_by' = ${NO_STEP}`,
    },
  };
};

const NO_STEP = "<<0, <<>>>>";

/** A register for each position counts its lines, and another one those after silent steps. */
const printLines = (spec: LoadedSpec, first: number, quiet: string): readonly string[] => [
  `Conf_WalkLines == Conf_Lines[IF ${quiet} = 0 THEN 1 ELSE 2][Conf_l]`,
  "Conf_WalkPrint == /\\ Conf_StateHolds",
  `  /\\ (IF Conf_Less(Conf_l, ${first + 1}) THEN TRUE ELSE`,
  "      \\E Conf_n \\in {Conf_Register(Conf_WalkLines)} :",
  `        IF Conf_Less(${MOST_LINES}, Conf_n) THEN TRUE ELSE`,
  "        /\\ Conf_SetRegister(Conf_WalkLines, Conf_Inc(Conf_n))",
  `        /\\ (IF Conf_n = ${MOST_LINES}`,
  `            THEN Conf_Print(<<"${PRINT_TAG}", "full", Conf_l, ${quiet}>>)`,
  `            ELSE Conf_Print(<<"${PRINT_TAG}", "walk", Conf_l, ${quiet}, Conf_past, Conf_by, ${stateTuple(spec)}>>)))`,
];
