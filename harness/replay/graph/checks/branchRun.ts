import path from "node:path";
import { toBranchLocation } from "../../../check/result/coverage.ts";
import { freshName } from "../../../spec/scope.ts";
import {
  conjunction,
  createRegisters,
  stateTuple,
  writeModule,
  type Registers,
} from "../../../spec/writeModule.ts";
import { type ActionOccurrence, leafOccurrences, occurrenceText } from "../../../spec/actionContext.ts";
import { PRINT_TAG, parsePrintedTuple } from "../../../check/module/moduleMessages.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { problemsOfRun, runStage } from "../tlcStage.ts";
import { createModelValueNames } from "../../../spec/moduleText.ts";
import { branchesOf } from "../../../spec/branches.ts";
import type { Definition, Expression } from "../../../spec/expression.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import { leafActions, definitionRange, overriddenOperators } from "../../../spec/coveragePlan.ts";
import { branchLabels } from "../../../spec/branchLabels.ts";
import {
  leafBranches,
  countMarks,
  type BranchArm,
  type ActionFragment,
} from "../../../spec/actionFragment.ts";
import { assignedVariables } from "../../../spec/unassignedVariables.ts";
import type {
  BlockingConjunct,
  BranchesReport,
  Conjunct,
  DeadBranch,
  NamedBranch,
  UntakenAction,
} from "./checksReport.ts";

/**
 * The status that TLC prints for a branch: taken only by steps that leave the constraint, or taken within it.
 */
const [OUTSIDE, TAKEN] = [1, 2];

/**
 * Finds the branches that no step takes, and the conjunct that blocks each. `deadActions` comes from the
 * graph.
 */
export const checkBranches = async (
  spec: LoadedSpec,
  session: TlcSession,
  deadActions: readonly UntakenAction[],
): Promise<BranchesReport> => {
  const plan = planBranches(spec);
  const { branchStatus, holdCounts, problems } = await runBranches(spec, plan, session);
  const branches = plan.actions.flatMap((action) => nameBranches(action, spec));
  const taken = branches.filter(({ number }) => branchStatus.get(number) === TAKEN);
  // If TLC did not finish, a branch that was not taken is not known to be dead.
  const caveats = problems.map(({ message }) => message);
  // Both TLC runs must take the same actions; otherwise this run proves nothing about branches.
  const [takenActions, dead] = [
    taken.map(({ namedBranch }) => namedBranch.action),
    deadActions.map(({ name }) => name),
  ];
  const mismatches = plan.actions
    .map(({ name }) => name)
    .filter((name) => takenActions.includes(name) === dead.includes(name));
  if (caveats.length === 0 && mismatches.length > 0)
    caveats.push(
      `the instrumented copies of these actions take different steps than in the graph: ${mismatches.join(", ")}`,
    );
  return {
    verdict: caveats.length === 0 ? "known" : "inconclusive",
    total: branches.length,
    taken: taken.length,
    dead: branches.flatMap(({ number, namedBranch, branch }) =>
      branchStatus.has(number) ? [] : [describeDeadBranch(namedBranch, branch, holdCounts, spec)],
    ),
    outside: branches.flatMap(({ number, namedBranch }) =>
      branchStatus.get(number) === OUTSIDE ? [namedBranch] : [],
    ),
    notes: [...symmetryNote(spec), ...plan.notes, ...caveats],
  };
};

/**
 * Explores the graph's states again with every action instrumented. The generated module calls a branch a
 * "way". It prints `<<"Conf", "way", n, status>>` once for each branch and status (1: so far taken only by
 * steps that leave the constraint; 2: taken). It prints `<<"Conf", "held", counter, times>>` when a conjunct
 * has held 1, 2, 4, 8, ... times. The marker variables `Conf_k1`, `Conf_k2`, ... record the branches of the
 * latest step and are excluded from the view.
 */
const runBranches = async (spec: LoadedSpec, plan: BranchPlan, session: TlcSession) => {
  const registers = createRegisters();
  const files = await writeModule(spec, {
    runDir: path.join(session.runDir, "ways"),
    registers,
    names: createModelValueNames(),
    name: "Conf_Ways",
    lines: moduleLines(spec, plan, registers),
    view: "Conf_View",
    // Symmetry is sound here, because symmetric states take the same branches with permuted arguments.
    symmetry: spec.cfg.symmetry,
  });
  /** The status (OUTSIDE or TAKEN) of each branch. Branches are numbered from 1 across all actions. */
  const branchStatus = new Map<number, number>();
  /** How often each counter's conjunct held, rounded down to a power of two. */
  const holdCounts = new Map<number, number>();
  const onUserLine = (line: string): void => {
    const [tag, number, value] = parsePrintedTuple(line) ?? [];
    if (tag?.kind !== "string" || number?.kind !== "int" || value?.kind !== "int") return;
    if (tag.value === "way") branchStatus.set(number.value, value.value);
    if (tag.value === "held") holdCounts.set(number.value, value.value);
  };
  return {
    branchStatus,
    holdCounts,
    problems: problemsOfRun(await runStage({ ...files, onUserLine }, spec, session)),
  };
};

const markerName = (slot: number): string => `Conf_k${slot + 1}`;

/** Returns a conjunct that records the branch of the current step in a marker variable. */
const setMarker = (slot: number, branch: number): string => `${markerName(slot)}' = ${branch}`;

const incrementCounter = (counter: number): string => `Conf_Tick(${counter})`;

const moduleLines = (spec: LoadedSpec, plan: BranchPlan, registers: Registers): readonly string[] => {
  const names = Array.from({ length: plan.markerCount }, (_, slot) => markerName(slot));
  const branchCount = plan.actions.reduce((sum, { branches }) => sum + branches.length, 0);
  const steps = leafOccurrences(spec).map((occurrence) => `  \\/ (${stepText(occurrence, plan)})`);
  registers.allocate("Conf_Held", "0", [plan.counterCount]);
  registers.allocate("Conf_Ways", "0", [branchCount]);
  return [
    `VARIABLES ${names.join(", ")}`,
    `Conf_View == ${stateTuple(spec)}`,
    `Conf_Init == (${spec.behaviour.init}) /\\ ${names.map((name) => `${name} = 0`).join(" /\\ ")}`,
    `Conf_Bound == ${conjunction(spec.cfg.constraints)}`,
    `Conf_Inside == ${conjunction(spec.cfg.actionConstraints)}`,
    `Conf_Powers == {${Array.from({ length: 31 }, (_, bit) => 2 ** bit).join(", ")}}`,
    "Conf_Tick(Conf_n) ==",
    "  \\E Conf_c \\in {Conf_Inc(Conf_Register(Conf_Held[Conf_n]))} :",
    "    /\\ Conf_SetRegister(Conf_Held[Conf_n], Conf_c)",
    `    /\\ (IF Conf_c \\in Conf_Powers THEN Conf_Print(<<"${PRINT_TAG}", "held", Conf_n, Conf_c>>) ELSE TRUE)`,
    "Conf_Way(Conf_n) ==",
    "  \\E Conf_r \\in {Conf_Ways[Conf_n]} :",
    "    IF Conf_Register(Conf_r) = 2 THEN TRUE ELSE",
    "    \\E Conf_v \\in {IF Conf_Bound' /\\ Conf_Inside THEN 2 ELSE 1} :",
    "      IF Conf_Less(Conf_Register(Conf_r), Conf_v)",
    `      THEN Conf_SetRegister(Conf_r, Conf_v) /\\ Conf_Print(<<"${PRINT_TAG}", "way", Conf_n, Conf_v>>) ELSE TRUE`,
    "Conf_Took(Conf_before, Conf_k) ==",
    "  IF Conf_k = 0 THEN TRUE ELSE Conf_Way(Conf_Offset(Conf_before, Conf_k))",
    ...plan.actions.flatMap((action, index) => bodyLines(action, index)),
    steps.length === 0 ? "Conf_Next == FALSE" : "Conf_Next == Conf_Bound /\\ (FALSE",
    ...steps,
    ...(steps.length === 0 ? [] : ["  )"]),
  ];
};

const bodyLines = ({ definition, text }: InstrumentedAction, index: number): readonly string[] => {
  const parameters = definition.parameters.map(({ uid }) => freshName(uid));
  return text === null ? [] : [`${bodyCall(index, parameters)} == ${text}`];
};

/** Returns the name of an instrumented action with its parameters or arguments. */
const bodyCall = (index: number, args: readonly string[]): string =>
  `Conf_Body${index + 1}${args.length === 0 ? "" : `(${args.join(", ")})`}`;

/**
 * Returns an instrumented step, which reports its branches once all conditions except the constraints hold.
 */
const stepText = (occurrence: ActionOccurrence, { actions, markerCount }: BranchPlan): string => {
  const index = actions.findIndex(({ name }) => name === occurrence.name);
  const action = actions[index];
  if (action === undefined) throw new Error(`${occurrence.name} is not an action of the plan`);
  const texts = occurrence.args.map(({ text }) => text);
  const call = action.text === null ? `${occurrence.call} /\\ ${setMarker(0, 1)}` : bodyCall(index, texts);
  const usedMarkerCount = Math.max(1, action.markerCount);
  const resets = Array.from({ length: markerCount - usedMarkerCount }, (_, slot) =>
    setMarker(usedMarkerCount + slot, 0),
  );
  const reports = Array.from(
    { length: usedMarkerCount },
    (_, slot) => `Conf_Took(${action.offset}, ${markerName(slot)}')`,
  );
  const after = [...occurrence.after, ...reports, ...resets, "Conf_Inside"];
  return occurrenceText({ ...occurrence, call, after });
};

/** The instrumented actions of a spec, and the numbers of marker variables and counters that they need. */
interface BranchPlan {
  readonly actions: readonly InstrumentedAction[];
  readonly markerCount: number;
  readonly counterCount: number;
  /** Explains where several branches had to be counted as one. */
  readonly notes: readonly string[];
}

interface InstrumentedAction {
  readonly name: string;
  readonly definition: Definition;
  /** Null if the action cannot be instrumented. It is then called unchanged and counts as one branch. */
  readonly text: string | null;
  readonly branches: readonly InstrumentedBranch[];
  /** The number of marker variables that the text sets. The others are set to 0. */
  readonly markerCount: number;
  /**
   * The number of branches in earlier actions. Branch n (from 1) of this action has the global number
   * `offset + n`.
   */
  readonly offset: number;
}

/** Instruments every action of Next to distinguish its branches and count its conjuncts. */
const planBranches = (spec: LoadedSpec): BranchPlan => {
  let counters = 0;
  const reserve: Reserve = (count) => {
    counters += count;
    return counters - count + 1;
  };
  const actions: InstrumentedAction[] = [];
  const notes: string[] = [];
  const options = { model: spec.model, overridden: overriddenOperators(spec), splitAllConjunctions: true };
  let branchOffset = 0;
  for (const definition of leafActions(spec)) {
    const analysis = branchesOf(definition, options);
    notes.push(...analysis.notes);
    const range = definitionRange(definition);
    const instrumented =
      analysis.body === null
        ? { text: null, branches: [{ at: range, calls: [], probes: [] }], markerCount: 0 }
        : instrumentAction(analysis.body, range, reserve);
    actions.push({ name: definition.name, definition, offset: branchOffset, ...instrumented });
    branchOffset += instrumented.branches.length;
  }
  return {
    actions,
    markerCount: Math.max(1, ...actions.map(({ markerCount }) => markerCount)),
    counterCount: counters,
    notes,
  };
};

/** A conjunct of a branch, and the counter that records how often it held. */
interface Probe {
  /** Null for the probe at the entry to an arm of an IF, CASE or disjunction. */
  readonly expression: Expression | null;
  readonly counter: number;
}

/** A branch of an action. An action without alternatives has a single branch. */
interface InstrumentedBranch {
  readonly at: SourceRange;
  /** The call sites of the enclosing operators, outermost first. */
  readonly calls: readonly SourceRange[];
  /** The probes in TLC's evaluation order. Those that follow an alternative are appended later. */
  readonly probes: Probe[];
}

/** Reserves consecutive counters and returns the number of the first. */
type Reserve = (count: number) => number;

/**
 * Instruments the body of an action to count each conjunct that holds and to record which branch was taken,
 * numbered from 1 in the order of the returned `branches`. Conjuncts that follow an alternative are counted
 * separately for each of its branches.
 */
export const instrumentAction = (body: ActionFragment, range: SourceRange, reserve: Reserve) => {
  const writer: Writer = { reserve, branches: [], branchCount: leafBranches(body).length };
  const entryCounter = reserve(1);
  const { text, probes } = write(
    body,
    { slot: 0, probes: [{ expression: null, counter: entryCounter }] },
    writer,
  );
  const countedText = `${incrementCounter(entryCounter)} /\\ ${text}`;
  return writer.branchCount > 0
    ? { text: `(${countedText})`, branches: writer.branches, markerCount: countMarks(body) }
    : {
        text: `(${countedText} /\\ ${setMarker(0, 1)})`,
        branches: [{ at: range, calls: [], probes: [...probes] }],
        markerCount: 1,
      };
};

interface Writer {
  readonly reserve: Reserve;
  readonly branches: InstrumentedBranch[];
  /** The number of branches in the whole action. */
  readonly branchCount: number;
}

/** The first free marker variable, and the probes that precede this position. */
interface Position {
  readonly slot: number;
  readonly probes: readonly Probe[];
}

interface Fragment {
  readonly text: string;
  readonly probes: readonly Probe[];
}

const write = (fragment: ActionFragment, position: Position, writer: Writer): Fragment => {
  switch (fragment.kind) {
    case "text":
      return { text: fragment.text, probes: position.probes };
    case "wrapped": {
      const { text, probes } = write(fragment.inner, position, writer);
      return { text: fragment.before + text + fragment.after, probes };
    }
    case "conjunction":
      return writeAll(fragment, position, writer);
    case "choice": {
      const end = position.slot + countMarks(fragment);
      const arms = fragment.arms.map((arm) => writeArm(arm, { ...position, end }, writer));
      return {
        text: fragment.separators.map((text, index) => text + (arms[index] ?? "")).join(""),
        probes: position.probes,
      };
    }
  }
};

const writeAll = (
  { conjuncts, expressions = [] }: Extract<ActionFragment, { kind: "conjunction" }>,
  { slot: first, probes: precedingProbes }: Position,
  writer: Writer,
): Fragment => {
  const firstBranch = writer.branches.length;
  let [slot, probes] = [first, precedingProbes];
  const texts = conjuncts.flatMap((part, index) => {
    const openBranches = writer.branches.slice(firstBranch);
    const fragment = write(part, { slot, probes }, writer);
    const expression = expressions[index];
    if (expression === undefined) throw new Error("a conjunct without an expression");
    const newProbes = part.kind === "text" ? [{ expression, counter: writer.reserve(1) }] : [];
    probes = [...fragment.probes, ...newProbes];
    const ticks = newProbes.map(({ counter }) => incrementCounter(counter));
    if (openBranches.length > 0) {
      // A conjunct after an alternative gets one counter per branch, plus one for no branch. The
      // alternative's marker variables select the counter.
      const firstCounter = writer.reserve(writer.branchCount + 1);
      for (const [offset, branch] of openBranches.entries())
        branch.probes.push({ expression, counter: firstCounter + firstBranch + offset + 1 });
      for (let earlier = first; earlier < slot; earlier += 1)
        ticks.push(`Conf_Tick(Conf_Offset(${firstCounter}, ${markerName(earlier)}'))`);
    }
    slot += countMarks(part);
    return [fragment.text, ...ticks];
  });
  return { text: `(${texts.join(" /\\ ")})`, probes };
};

const writeArm = (
  { at: range, callSites, fragment: armBody }: BranchArm,
  { slot, end, probes }: Position & { readonly end: number },
  writer: Writer,
): string => {
  const { reserve, branches } = writer;
  const entryCounter = reserve(1);
  const position = { slot, probes: [...probes, { expression: null, counter: entryCounter }] };
  const innerMarkerCount = countMarks(armBody);
  const fragment = write(armBody, position, writer);
  if (innerMarkerCount === 0) branches.push({ at: range, calls: callSites, probes: [...fragment.probes] });
  const marks = innerMarkerCount === 0 ? [setMarker(slot, branches.length)] : [];
  const used = slot + Math.max(1, innerMarkerCount);
  const resets = Array.from({ length: end - used }, (_, index) => setMarker(used + index, 0));
  return `(${[incrementCounter(entryCounter), fragment.text, ...marks, ...resets].join(" /\\ ")})`;
};

const symmetryNote = ({ cfg }: LoadedSpec): readonly string[] =>
  cfg.symmetry === null
    ? []
    : [
        `branches: states are explored up to SYMMETRY ${cfg.symmetry}, which is assumed to be a valid symmetry`,
      ];

const nameBranches = ({ name, definition, branches, offset }: InstrumentedAction, { source }: LoadedSpec) => {
  const texts = branchLabels(branches, { definition, source });
  return branches.map((branch, index) => {
    const namedBranch: NamedBranch = {
      action: name,
      at: toBranchLocation(branch.at),
      ...(branch.calls.length > 0 && { calls: branch.calls.map(toBranchLocation) }),
      text: texts[index] ?? "",
    };
    return { number: offset + index + 1, branch, namedBranch };
  });
};

const describeDeadBranch = (
  namedBranch: NamedBranch,
  { at: range, probes }: InstrumentedBranch,
  counts: ReadonlyMap<number, number>,
  spec: LoadedSpec,
): DeadBranch => {
  const times = (probe: Probe | undefined): number => (probe && counts.get(probe.counter)) ?? 0;
  const end = probes.findIndex((probe) => times(probe) === 0);
  const heldProbes = end < 0 ? probes : probes.slice(0, end);
  const heldConjuncts = heldProbes.flatMap((probe) =>
    probe.expression === null ? [] : [{ ...describeConjunct(probe.expression, spec), times: times(probe) }],
  );
  const blocking = probes[end];
  if (blocking === undefined) return { ...namedBranch, blocked: null, held: heldConjuncts };
  const { expression } = blocking;
  const tried = times(heldProbes.at(-1));
  const blocked: BlockingConjunct =
    expression === null
      ? {
          kind: "entry",
          conjunct: truncate(spec.source(range)),
          at: toBranchLocation(range),
          tried,
          again: [],
        }
      : {
          kind: classifyConjunct(expression),
          ...describeConjunct(expression, spec),
          tried,
          again: expression.level < 2 ? [] : findReassignments(expression, heldProbes, spec),
        };
  return { ...namedBranch, blocked, held: heldConjuncts };
};

const classifyConjunct = (expression: Expression): BlockingConjunct["kind"] => {
  if (expression.kind === "apply" && expression.operator.name === "$BoundedExists") return "choice";
  return expression.level < 2 ? "guard" : "step";
};

/**
 * Returns the variables that a conjunct assigns although an earlier conjunct already does, each with that
 * conjunct.
 */
const findReassignments = (
  expression: Expression,
  heldProbes: readonly Probe[],
  spec: LoadedSpec,
): BlockingConjunct["again"] => {
  const variables = assignedVariables(expression, spec.model);
  const steps = heldProbes
    .flatMap((probe) => probe.expression ?? [])
    .filter((conjunct) => classifyConjunct(conjunct) === "step");
  return spec.model.variables.flatMap(({ uid, name }) => {
    const earlier = variables.has(uid)
      ? steps.find((step) => assignedVariables(step, spec.model).has(uid))
      : undefined;
    return earlier === undefined ? [] : [{ variable: name, ...describeConjunct(earlier, spec) }];
  });
};

const describeConjunct = (expression: Expression, { source }: LoadedSpec): Conjunct => ({
  conjunct: truncate(source(headRange(expression))).replace(/\s*:$/, ""),
  at: toBranchLocation(expression.at),
});

/** Returns the source range of an expression, excluding the body of an existential quantifier. */
const headRange = (expression: Expression): SourceRange => {
  const { at: range } = expression;
  const body =
    classifyConjunct(expression) === "choice" && expression.kind === "apply"
      ? expression.operands[0]
      : undefined;
  return body === undefined ? range : { ...range, endLine: body.at.line, endColumn: body.at.column - 1 };
};

/** The maximum length of a conjunct's text. */
const MAX_TEXT = 120;

const truncate = (text: string): string => {
  const line = text.replace(/\s+/g, " ").trim();
  return line.length <= MAX_TEXT ? line : `${line.slice(0, MAX_TEXT - 3)}...`;
};
