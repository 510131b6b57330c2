import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { PRINT_TAG } from "../../check/module/printed.ts";
import {
  leafOccurrences,
  occurrenceText,
  type ActionOccurrence,
  type Binder,
} from "../../spec/actionContext.ts";
import { unfoldNext } from "../../spec/actions.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { createModelValueNames, type ModelValueNames } from "../../spec/moduleText.ts";
import { printValue, type TlaValue } from "../../spec/value.ts";
import { readTlaValue } from "../../spec/valueParser.ts";
import { stateTuple, writeModule, type GeneratedFiles } from "../../spec/writeModule.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { graphLabel, named, type GraphLabel } from "./stateGraph.ts";
import { problemsOfRun, runStage, type StageRun } from "./tlcStage.ts";

/** A step of Next with all of its state-independent existentials fixed, or none. */
export interface ActionInstance {
  /** The step, with what the action chooses in its own definition as further arguments. */
  readonly inside: ActionOccurrence;
  /** Bound name -> value. */
  readonly bindings: ReadonlyMap<string, TlaValue>;
  readonly label: GraphLabel;
}

/**
 * Lets TLC print every instance of every action, in a separate run. Where TLC cannot, as for `f[n]` beside a condition
 * that keeps n in the domain of f, that action is taken without arguments, and TLC runs again for the others. Problems:
 * SPC and CFG of the input; INC050.
 */
export const findInstances = async (
  spec: LoadedSpec,
  session: TlcSession,
): Promise<Result<readonly ActionInstance[]>> => {
  const whole = new Set<ActionOccurrence>();
  for (;;) {
    const files = await writeInstanceModule(spec, whole, path.join(session.runDir, "instances"));
    const steps = stepsOf(spec, whole);
    const run = await runStage({ ...files, onUserLine: (line) => readLine(steps, line) }, spec, session);
    // TLC goes on with the next assumption.
    const untold = steps.filter(({ isComplete, printed }) => !isComplete && printed !== null);
    if (untold.length === 0 || !hasNoValue(run)) {
      const problems = problemsOfRun(run);
      if (problems.length > 0) return failure(...problems);
      return success(steps.flatMap((step) => step.printed ?? [instanceOf(step, [], [])]));
    }
    for (const { occurrence } of untold) whole.add(occurrence);
  }
};

/** TLC reports an assumption that it cannot evaluate as an input error. */
const hasNoValue = (run: Result<StageRun>): boolean =>
  run.ok
    ? run.value.problem !== undefined && run.value.exhausted !== true
    : run.problems.every(({ code }) => code === "INC050");

/**
 * Writes a module without behaviour. Its true assumptions print every instance of every step,
 * `<<"Conf", number, bindings, arguments>>`, and at the end `<<"Conf", number>>`. The steps in `whole` are left out.
 */
const writeInstanceModule = (
  spec: LoadedSpec,
  whole: ReadonlySet<ActionOccurrence>,
  runDir: string,
): Promise<GeneratedFiles> => {
  const questions = leafOccurrences(spec).flatMap((occurrence, index) => {
    if (whole.has(occurrence)) return [];
    const names = knownNames(occurrence).join(", ");
    const args = knownArguments(occurrence).map(({ text }) => text);
    const print = `Conf_Print(<<"${PRINT_TAG}", ${index + 1}, <<${names}>>, <<${args.join(", ")}>>>>)`;
    const every = occurrence.binders
      .filter(({ constant }) => constant)
      .reduceRight((inner, { text }) => `\\A ${text} : (${inner})`, print);
    return [`ASSUME (${every}) /\\ Conf_Print(<<"${PRINT_TAG}", ${index + 1}>>)`];
  });
  return writeModule(spec, {
    runDir,
    names: createModelValueNames(),
    name: "Conf_Instances",
    lines: [
      `Conf_Init == FALSE /\\ (${spec.behaviour.init})`,
      `Conf_Next == UNCHANGED ${stateTuple(spec)}`,
      ...questions,
    ],
  });
};

const knownNames = ({ binders }: ActionOccurrence): readonly string[] =>
  binders.flatMap(({ constant, names }) => (constant ? names : []));

const knownArguments = ({ args }: ActionOccurrence) => args.filter(({ constant }) => constant);

/** Above this, TLC spends more time on naming the step than on taking it. */
const MAX_INSTANCES = 5000;

/** A step of Next, and what TLC has printed of it. */
interface Step extends Pick<ActionInstance, "inside"> {
  readonly occurrence: ActionOccurrence;
  /** Null: it has one instance without arguments, because they cannot be read, or are too many. */
  printed: ActionInstance[] | null;
  /** Whether TLC has printed all of its instances. */
  isComplete: boolean;
}

/** The steps before TLC has printed anything; those in `whole` have no arguments. */
const stepsOf = (spec: LoadedSpec, whole: ReadonlySet<ActionOccurrence>): readonly Step[] => {
  // These also show what their actions choose.
  const others = leafOccurrences({ shape: unfoldNext(spec.behaviour.next, spec.model, true) });
  return leafOccurrences(spec).map((occurrence, place) => {
    const other = others[place];
    const inside =
      other?.name === occurrence.name && other.args.length > occurrence.args.length ? other : occurrence;
    return { occurrence, inside, printed: whole.has(occurrence) ? null : [], isComplete: false };
  });
};

/** Adds what TLC has printed to its step. */
const readLine = (steps: readonly Step[], line: string): void => {
  // The spec may print too.
  const step = steps[printedStep(line) - 1];
  if (step === undefined || step.printed === null) return;
  const parts = stepParts(line);
  const [values, args] = parts ?? [];
  if (parts === null) step.printed = null;
  else if (values?.kind !== "seq" || args?.kind !== "seq") step.isComplete = true;
  else step.printed.push(instanceOf(step, values.elements, args.elements));
  const counts = steps.map(({ printed }) => printed?.length ?? 0);
  if (counts.reduce((sum, count) => sum + count, 0) <= MAX_INSTANCES) return;
  const largest = steps[counts.indexOf(Math.max(...counts))];
  if (largest !== undefined) largest.printed = null;
};

/** The number of the step that a line was printed for, even if the rest cannot be read; NaN for other lines. */
export const printedStep = (line: string): number => Number(STEP.exec(line)?.[1]);

/** What such a line says of the step, null if it cannot be read. Unlike a trace's strings, the spec's own are not encoded. */
export const stepParts = (line: string): readonly TlaValue[] | null => {
  const text = readTlaValue(line);
  const tuple = text?.kind === "string" ? readTlaValue(text.value) : null;
  return tuple?.kind === "seq" ? tuple.elements.slice(2) : null;
};

const STEP = new RegExp(`^"<<\\\\"${PRINT_TAG}\\\\", (\\d+)`);

/** The parameters that get no argument here are chosen. */
const instanceOf = (
  { occurrence, inside }: Step,
  values: readonly TlaValue[],
  args: readonly TlaValue[],
): ActionInstance => {
  const known = knownArguments(occurrence).slice(0, args.length);
  const chosen = parametersOf(occurrence.args.filter((argument) => !known.includes(argument)));
  const own = parametersOf(inside.args.slice(occurrence.args.length));
  const label = graphLabel(
    occurrence.name,
    Object.fromEntries(named(parametersOf(known), args)),
    chosen,
    own,
  );
  return { inside, bindings: new Map(named(knownNames(occurrence), values)), label };
};

const parametersOf = (args: ActionOccurrence["args"]): readonly string[] =>
  args.map(({ parameter }) => parameter);

/** The step itself, wherever its names are bound: `\E Conf_b7 \in {Conf_m1} : ((guard) /\ (RequestVote(Conf_b7)))`. */
export const instanceText = (
  { inside, bindings }: ActionInstance,
  names: ModelValueNames,
  beside: { readonly first: readonly string[]; readonly last: readonly string[] },
): string => {
  // The value is the spec's own: unlike a trace's strings, its strings are as SANY can read them.
  const style = { ...names.style, text: (text: string): string => text };
  const fixed = (binder: Binder): readonly Binder[] =>
    binder.names.flatMap((name) => {
      const value = bindings.get(name);
      return value === undefined
        ? []
        : [{ ...binder, text: `${name} \\in {${printValue(value, style)}}`, names: [name] }];
    });
  const binders = inside.binders.flatMap((binder) =>
    binder.names.some((name) => bindings.has(name)) ? fixed(binder) : [binder],
  );
  return occurrenceText({ ...inside, binders }, beside);
};

/** The arguments that its label does not have, as a tuple of expressions inside the step. */
export const chosenTuple = ({
  inside: { args },
  label: { chosen = [], own = [] },
}: ActionInstance): string => {
  const names = [...chosen, ...own];
  return `<<${args.flatMap(({ parameter, text }) => (names.includes(parameter) ? [text] : [])).join(", ")}>>`;
};

/** Whether TLC must print values beside the steps of a label. */
export const isPrinted = ({ chosen, own }: GraphLabel): boolean => chosen !== undefined || own !== undefined;
