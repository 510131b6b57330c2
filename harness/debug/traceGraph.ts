import path from "node:path";
import { writeTraceSpec } from "../check/module/traceSpec.ts";
import type { StepTexts, StepRecorder } from "../check/module/stepRecorder.ts";
import { leafOccurrences, occurrenceText } from "../spec/actionContext.ts";
import { PRINT_TAG, parsePrintedTuple } from "../check/module/moduleMessages.ts";
import { decodeRecordedStep } from "../check/explain/corrections/correctionRun.ts";
import type { EnabledAction } from "../check/checkReport.ts";
import type { Segment } from "../check/input/composition.ts";
import { ALWAYS_TYPE_SAFE, NEVER_TYPE_SAFE, type TypeClashes } from "../check/module/analysis/typeClashes.ts";
import type { LoadedSpec } from "../spec/loadSpec.ts";
import { outcomeOf, runGenerated } from "../spec/runModule.ts";
import { createRegisters, stateTuple } from "../spec/writeModule.ts";
import { stateText, type TlaValue } from "../spec/value.ts";
import type { TlcOutcome } from "../tlc/outcome.ts";
import type { TlcSession } from "../tlc/job.ts";
import type { StateValues } from "./state.ts";
import { constantDefinitions } from "../check/module/batch.ts";
import { planSilentStepsOf } from "../check/module/silentSteps.ts";
import { buildTables } from "../check/module/tables.ts";
import { createModelValueNames } from "../spec/moduleText.ts";

/** The graph of the states along a trace and the steps between them. */
export interface TraceGraph {
  readonly outcome: TlcOutcome;
  /**
   * Returns the states that match the first `position` events. States from which the trace continues furthest
   * come first.
   */
  readonly statesAt: (position: number) => readonly StateValues[];
  /** Returns whether some states at a position, or steps to them, were omitted. */
  readonly isTruncated: (position: number) => boolean;
  /** Returns the transitions from a state at position `from` to the states at position `to`. */
  readonly transitionsFrom: (from: number, state: StateValues, to: number) => readonly Transition[];
}

/** A state and the steps that led to it, including silent steps. */
export interface Transition {
  readonly state: StateValues;
  readonly steps: readonly EnabledAction[];
}

/**
 * Matches a trace along every possible path and returns the resulting graph. States that match fewer than
 * `firstPosition` events are omitted.
 */
export const buildTraceGraph = async (
  segment: Segment,
  spec: LoadedSpec,
  session: TlcSession & { readonly firstPosition: number },
): Promise<TraceGraph> => {
  const graph = await buildGraphOnce(segment, spec, { ...session, clashes: NEVER_TYPE_SAFE });
  if (graph.outcome.kind !== "evaluation") return graph;
  // The error may come from comparing values of different types, so retry with type-safe comparisons.
  const runDir = path.join(session.runDir, "type-safe");
  return buildGraphOnce(segment, spec, { ...session, runDir, clashes: ALWAYS_TYPE_SAFE });
};

interface GraphSession extends TlcSession {
  readonly clashes: Pick<TypeClashes, "needsSafeComparison">;
  readonly firstPosition: number;
}

const buildGraphOnce = async (
  segment: Segment,
  spec: LoadedSpec,
  session: GraphSession,
): Promise<TraceGraph> => {
  const files = await writeGraphModule(segment, spec, session);
  const builder = createGraphBuilder(spec);
  const onUserLine = (line: string): void => builder.read(parsePrintedTuple(line) ?? []);
  const outcome = outcomeOf(await runGenerated({ ...files, onUserLine }, spec, session), spec);
  return { outcome, ...builder };
};

/** A state at a position, reached by `silentSteps` silent steps since the last event. */
interface GraphNode {
  readonly position: number;
  readonly silentSteps: number;
  readonly state: StateValues;
  /** The outgoing edges. */
  readonly edges: { readonly node: GraphNode; readonly steps: readonly EnabledAction[] }[];
  /** The cached result of `findMaxPosition`. */
  maxPosition?: number;
}

/**
 * Returns the last position reachable from a node. The recursion terminates because every step increases
 * either the position or the number of silent steps.
 */
const findMaxPosition = (node: GraphNode): number =>
  (node.maxPosition ??= Math.max(node.position, ...node.edges.map((edge) => findMaxPosition(edge.node))));

const createGraphBuilder = (
  spec: LoadedSpec,
): Omit<TraceGraph, "outcome"> & { readonly read: (parts: readonly TlaValue[]) => void } => {
  const nodes = new Map<string, GraphNode>();
  const truncatedPositions = new Set<number>();
  const getOrCreateNode = ([positionValue, silentSteps, state]: readonly (
    TlaValue | undefined
  )[]): GraphNode | null => {
    if (positionValue?.kind !== "int" || silentSteps?.kind !== "int" || state?.kind !== "seq") return null;
    const position = positionValue.value - 1;
    const key = nodeKey(position, silentSteps.value, state.elements);
    const node = nodes.get(key) ?? {
      position,
      silentSteps: silentSteps.value,
      state: state.elements,
      edges: [],
    };
    nodes.set(key, node);
    return node;
  };
  const read = ([kind, positionValue, silentSteps, source, action, state]: readonly TlaValue[]): void => {
    if (kind?.kind !== "string") return;
    if (kind.value === "full" && positionValue?.kind === "int")
      truncatedPositions.add(positionValue.value - 1);
    if (kind.value !== "walk" || source?.kind !== "seq" || action === undefined) return;
    const node = getOrCreateNode([positionValue, silentSteps, state]);
    const from = getOrCreateNode(source.elements);
    if (node === null || from === null) return;
    const edge = { node, steps: decodeRecordedStep(action, spec) };
    // An event may just log the current state, such as the initial one. Prefer that reading to an action that
    // changes nothing.
    const isStutter = edge.steps.length === 0 && stateText(from.state) === stateText(node.state);
    if (isStutter) from.edges.unshift(edge);
    else from.edges.push(edge);
  };
  const nodesAt = (position: number): readonly GraphNode[] =>
    [...nodes.values()]
      .filter((node) => node.position === position && node.silentSteps === 0)
      .toSorted((left, right) => findMaxPosition(right) - findMaxPosition(left));
  return {
    read,
    isTruncated: (position: number) => truncatedPositions.has(position),
    statesAt: (position: number) => nodesAt(position).map(({ state }) => state),
    transitionsFrom: (from: number, state: StateValues, to: number): readonly Transition[] => {
      const start = nodes.get(nodeKey(from, 0, state));
      const paths = new Map(start === undefined ? [] : [[start, [] as readonly EnabledAction[]]]);
      // This is a breadth-first search: the map grows during iteration, and the first path to a node is the
      // shortest.
      for (const [{ edges }, steps] of paths)
        for (const { node, steps: edgeSteps } of edges)
          if (node.position <= to && !paths.has(node)) paths.set(node, [...steps, ...edgeSteps]);
      return nodesAt(to).flatMap((node) => {
        const steps = paths.get(node);
        return steps === undefined ? [] : [{ state: node.state, steps }];
      });
    },
  };
};

const nodeKey = (position: number, silentSteps: number, state: StateValues): string =>
  `${position} ${silentSteps} ${stateText(state)}`;

/**
 * The maximum number of lines printed per position. A trace that logs only action names may match a million
 * states.
 */
const MAX_LINES = 100;

/**
 * Writes a trace spec that prints each step as
 * `<<tag, "walk", position, silent steps since the last event, <<previous position, previous silent steps, previous state>>, <<action number, arguments>>, state>>`.
 *
 * Positions are 1-based, like `Conf_l`, and those that match fewer than `firstPosition` events are omitted. A line
 * with `full` instead of `walk` means that the output for its position was truncated.
 */
const writeGraphModule = (
  segment: Segment,
  spec: LoadedSpec,
  { runDir, clashes, firstPosition }: GraphSession,
) => {
  const names = createModelValueNames();
  const registers = createRegisters();
  const plan = planSilentStepsOf([segment], spec);
  const silentCountExpression = plan === undefined ? "0" : "Conf_silentCount";
  registers.allocate("Conf_Lines", "0", [2, segment.events.length + 1]);
  return writeTraceSpec(spec, {
    ...{ runDir, names, registers },
    tables: buildTables([segment], spec, { names, clashes }),
    constants: constantDefinitions([segment], spec, names),
    name: "Conf_Walk",
    recorders: [createStepRecorder(spec, silentCountExpression)],
    silent: plan,
    lines: generatePrintLines(spec, firstPosition, silentCountExpression),
    constraint: "Conf_WalkPrint",
  });
};

/** Creates a recorder with which every step records its source state and its action. */
const createStepRecorder = (spec: LoadedSpec, silentCountExpression: string): StepRecorder => {
  const { occurrences } = spec.shape;
  const formatOccurrence: StepTexts["forOccurrence"] = (occurrence, options) => {
    const args = occurrence.args.map(({ text }) => text).join(", ");
    // Compare by `args`, because a silent step is a copy of the occurrence with an extra conjunct.
    const number = occurrences.findIndex(({ args }) => args === occurrence.args) + 1;
    const recordAction = `Conf_by' = <<${number}, <<${args}>>>>`;
    return occurrenceText({ ...occurrence, after: [...occurrence.after, recordAction] }, options);
  };
  const leaves = leafOccurrences(spec).map((occurrence) => `(${formatOccurrence(occurrence)})`);
  return {
    variables: { Conf_past: "<<>>", Conf_by: NO_STEP },
    everyStep: `Conf_past' = <<Conf_l, ${silentCountExpression}, ${stateTuple(spec)}>>`,
    steps: {
      forOccurrence: formatOccurrence,
      anyStep: `(${[...leaves, `((${spec.behaviour.nextText}) /\\ Conf_by' = ${NO_STEP})`].join(" \\/ ")})`,
      stutter: `Conf_by' = ${NO_STEP}`,
    },
  };
};

const NO_STEP = "<<0, <<>>>>";

/**
 * Generates the constraint that prints the steps. Each position has one register that counts its lines, and
 * another for lines after silent steps.
 */
const generatePrintLines = (
  spec: LoadedSpec,
  firstPosition: number,
  silentCountExpression: string,
): readonly string[] => [
  `Conf_WalkLines == Conf_Lines[IF ${silentCountExpression} = 0 THEN 1 ELSE 2][Conf_l]`,
  "Conf_WalkPrint == /\\ Conf_StateHolds",
  `  /\\ (IF Conf_Less(Conf_l, ${firstPosition + 1}) THEN TRUE ELSE`,
  "      \\E Conf_n \\in {Conf_Register(Conf_WalkLines)} :",
  `        IF Conf_Less(${MAX_LINES}, Conf_n) THEN TRUE ELSE`,
  "        /\\ Conf_SetRegister(Conf_WalkLines, Conf_Inc(Conf_n))",
  `        /\\ (IF Conf_n = ${MAX_LINES}`,
  `            THEN Conf_Print(<<"${PRINT_TAG}", "full", Conf_l, ${silentCountExpression}>>)`,
  `            ELSE Conf_Print(<<"${PRINT_TAG}", "walk", Conf_l, ${silentCountExpression}, Conf_past, Conf_by, ${stateTuple(spec)}>>)))`,
];
