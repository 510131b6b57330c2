import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { PRINT_TAG } from "../../check/module/moduleMessages.ts";
import {
  leafOccurrences,
  occurrenceText,
  type ActionOccurrence,
  type Binder,
} from "../../spec/actionContext.ts";
import { unfoldNamed } from "../../spec/actionNames.ts";
import { historyDependenceProblems } from "../../spec/behaviour.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { createModelValueNames, type ModelValueNames } from "../../spec/moduleText.ts";
import { printValue, type TlaValue } from "../../spec/value.ts";
import { tryParseTlaValue } from "../../spec/valueParser.ts";
import { stateTuple, writeModule, type GeneratedFiles } from "../../spec/writeModule.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { createLabel, zipNames, type GraphLabel } from "./stateGraph.ts";
import { problemsOfRun, runStage, type StageRun } from "./tlcStage.ts";

/**
 * A disjunct of Next in which either all or none of the state-independent existentials are bound to values.
 */
export interface ActionInstance {
  /** The disjunct, with the action's internal choices as additional arguments. */
  readonly unfolded: ActionOccurrence;
  /** The value of each bound name. */
  readonly bindings: ReadonlyMap<string, TlaValue>;
  readonly label: GraphLabel;
}

/**
 * Enumerates every instance of every action in a separate TLC run. If TLC cannot evaluate an action's
 * arguments, as with `f[n]` next to a guard that keeps n in the domain of f, the action gets a single
 * instance without arguments, and TLC runs again for the others. Problems: SPC and CFG for invalid input, and
 * INC050.
 */
export const findInstances = async (
  spec: LoadedSpec,
  session: TlcSession,
): Promise<Result<readonly ActionInstance[]>> => {
  const refusals = historyDependenceProblems(spec);
  if (refusals.length > 0) return failure(...refusals);
  const skipped = new Set<ActionOccurrence>();
  for (;;) {
    const files = await writeInstanceModule(spec, skipped, path.join(session.runDir, "instances"));
    const disjuncts = createDisjuncts(spec, skipped);
    const run = await runStage({ ...files, onUserLine: (line) => readLine(disjuncts, line) }, spec, session);
    // After an evaluation error, TLC continues with the next assumption.
    const unfinished = disjuncts.filter(({ isComplete, instances }) => !isComplete && instances !== null);
    if (unfinished.length === 0 || !isEvaluationError(run)) {
      const problems = problemsOfRun(run);
      if (problems.length > 0) return failure(...problems);
      return success(
        disjuncts.flatMap((disjunct) => disjunct.instances ?? [createInstance(disjunct, [], [])]),
      );
    }
    for (const { occurrence } of unfinished) skipped.add(occurrence);
  }
};

/**
 * Returns whether a run failed on an evaluation error. TLC reports such an error in an assumption as an input
 * error.
 */
const isEvaluationError = (run: Result<StageRun>): boolean =>
  run.ok
    ? run.value.problem !== undefined && run.value.isOutOfResources !== true
    : run.problems.every(({ code }) => code === "INC050");

/**
 * Writes a module without any behaviour, whose assumptions print `<<"Conf", number, bindings, arguments>>`
 * for each instance of a disjunct, followed by `<<"Conf", number>>`. The disjuncts in `skipped` are omitted.
 */
const writeInstanceModule = (
  spec: LoadedSpec,
  skipped: ReadonlySet<ActionOccurrence>,
  runDir: string,
): Promise<GeneratedFiles> => {
  const assumptions = leafOccurrences(spec).flatMap((occurrence, index) => {
    if (skipped.has(occurrence)) return [];
    const names = constantNames(occurrence).join(", ");
    const args = constantArguments(occurrence).map(({ text }) => text);
    const print = `Conf_Print(<<"${PRINT_TAG}", ${index + 1}, <<${names}>>, <<${args.join(", ")}>>>>)`;
    const quantified = occurrence.binders
      .filter(({ constant }) => constant)
      .reduceRight((inner, { text }) => `\\A ${text} : (${inner})`, print);
    return [`ASSUME (${quantified}) /\\ Conf_Print(<<"${PRINT_TAG}", ${index + 1}>>)`];
  });
  return writeModule(spec, {
    runDir,
    names: createModelValueNames(),
    name: "Conf_Instances",
    lines: [
      `Conf_Init == FALSE /\\ (${spec.behaviour.init})`,
      `Conf_Next == UNCHANGED ${stateTuple(spec)}`,
      ...assumptions,
    ],
  });
};

const constantNames = ({ binders }: ActionOccurrence): readonly string[] =>
  binders.flatMap(({ constant, names }) => (constant ? names : []));

const constantArguments = ({ args }: ActionOccurrence) => args.filter(({ constant }) => constant);

/** With more instances than this, TLC spends more time on identifying a step than on taking it. */
const MAX_INSTANCES = 5000;

/** A disjunct of Next, and the instances that TLC has printed for it. */
interface Disjunct extends Pick<ActionInstance, "unfolded"> {
  readonly occurrence: ActionOccurrence;
  /**
   * Null if the instances are unreadable or too many. The disjunct then gets one instance without arguments.
   */
  instances: ActionInstance[] | null;
  /** Whether TLC has printed all of its instances. */
  isComplete: boolean;
}

/** Creates the initial record for each disjunct. Those in `skipped` get no arguments. */
const createDisjuncts = (spec: LoadedSpec, skipped: ReadonlySet<ActionOccurrence>): readonly Disjunct[] => {
  // Unfolding into the actions also exposes their internal choices.
  const unfoldedOccurrences = leafOccurrences({ shape: unfoldNamed(spec, true) });
  return leafOccurrences(spec).map((occurrence, index) => {
    const candidate = unfoldedOccurrences[index];
    const unfolded =
      candidate?.name === occurrence.name && candidate.args.length > occurrence.args.length
        ? candidate
        : occurrence;
    return { occurrence, unfolded, instances: skipped.has(occurrence) ? null : [], isComplete: false };
  });
};

/** Adds a line that TLC printed to its disjunct. */
const readLine = (disjuncts: readonly Disjunct[], line: string): void => {
  // The spec may print lines of its own.
  const disjunct = disjuncts[parseStepNumber(line) - 1];
  if (disjunct === undefined || disjunct.instances === null) return;
  const parts = parseStepValues(line);
  const [values, args] = parts ?? [];
  if (parts === null) disjunct.instances = null;
  else if (values?.kind !== "seq" || args?.kind !== "seq") disjunct.isComplete = true;
  else disjunct.instances.push(createInstance(disjunct, values.elements, args.elements));
  const counts = disjuncts.map(({ instances }) => instances?.length ?? 0);
  if (counts.reduce((sum, count) => sum + count, 0) <= MAX_INSTANCES) return;
  const largest = disjuncts[counts.indexOf(Math.max(...counts))];
  if (largest !== undefined) largest.instances = null;
};

/**
 * Returns the step number of a printed line, even if the rest is unparsable, or NaN for an unrelated line.
 */
export const parseStepNumber = (line: string): number => Number(STEP_LINE.exec(line)?.[1]);

/**
 * Parses the values after the step number, or returns null. Unlike a trace's strings, the spec's strings are
 * not encoded.
 */
export const parseStepValues = (line: string): readonly TlaValue[] | null => {
  const text = tryParseTlaValue(line);
  const tuple = text?.kind === "string" ? tryParseTlaValue(text.value) : null;
  return tuple?.kind === "seq" ? tuple.elements.slice(2) : null;
};

const STEP_LINE = new RegExp(`^"<<\\\\"${PRINT_TAG}\\\\", (\\d+)`);

/** Creates an instance. Parameters that get no argument here are treated as state-dependent. */
const createInstance = (
  { occurrence, unfolded }: Disjunct,
  values: readonly TlaValue[],
  args: readonly TlaValue[],
): ActionInstance => {
  const constantArgs = constantArguments(occurrence).slice(0, args.length);
  const chosen = parametersOf(occurrence.args.filter((argument) => !constantArgs.includes(argument)));
  const internalChoices = parametersOf(unfolded.args.slice(occurrence.args.length));
  const label = createLabel(
    occurrence.name,
    Object.fromEntries(zipNames(parametersOf(constantArgs), args)),
    chosen,
    internalChoices,
  );
  return { unfolded, bindings: new Map(zipNames(constantNames(occurrence), values)), label };
};

const parametersOf = (args: ActionOccurrence["args"]): readonly string[] =>
  args.map(({ parameter }) => parameter);

/**
 * Returns the TLA+ text of an instance with its names bound:
 * `\E Conf_b7 \in {Conf_m1} : ((guard) /\ (RequestVote(Conf_b7)))`.
 */
export const instanceText = (
  { unfolded, bindings }: ActionInstance,
  names: ModelValueNames,
  extraConjuncts: { readonly beforeAction: readonly string[]; readonly afterAction: readonly string[] },
): string => {
  // The value comes from the spec, so unlike a trace's strings, its strings need no encoding for SANY.
  const style = { ...names.style, transformText: (text: string): string => text };
  const bindToValues = (binder: Binder): readonly Binder[] =>
    binder.names.flatMap((name) => {
      const value = bindings.get(name);
      return value === undefined
        ? []
        : [{ ...binder, text: `${name} \\in {${printValue(value, style)}}`, names: [name] }];
    });
  const binders = unfolded.binders.flatMap((binder) =>
    binder.names.some((name) => bindings.has(name)) ? bindToValues(binder) : [binder],
  );
  return occurrenceText({ ...unfolded, binders }, extraConjuncts);
};

/** Returns a TLA+ tuple of the arguments that the instance's label lacks, for use inside the step. */
export const chosenTuple = ({
  unfolded: { args },
  label: { chosen = [], own: internalChoices = [] },
}: ActionInstance): string => {
  const names = [...chosen, ...internalChoices];
  return `<<${args.flatMap(({ parameter, text }) => (names.includes(parameter) ? [text] : [])).join(", ")}>>`;
};

/** Returns whether TLC must print arguments for the steps of a label. */
export const hasPrintedArgs = ({ chosen, own: internalChoices }: GraphLabel): boolean =>
  chosen !== undefined || internalChoices !== undefined;
