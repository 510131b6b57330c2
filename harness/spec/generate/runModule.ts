import path from "node:path";
import { RESERVED_PREFIX } from "./moduleText.ts";
import { originalChoice } from "./originalChoice.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { classifyRun, toOneLineMessage, type TlcOutcome } from "../../tlc/outcome.ts";
import type { TlcJob, TlcSession } from "../../tlc/job.ts";
import { runTlc, type TlcRun } from "../../tlc/run.ts";
import { withoutChecksums, writeModules } from "../load/modules.ts";
import { mapToUserFiles } from "../load/loadModel.ts";
import { locationKey } from "../syntax/expression.ts";
import { findUnboundedChoices } from "../syntax/unboundedChoices.ts";
import { isStandardModule } from "../syntax/specModel.ts";
import { CODE, findLocation, type SourceRange } from "../../tlc/messages.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { GeneratedFiles } from "./writeModule.ts";
import type { EvaluationError } from "./evaluationError.ts";
import { authored, type SpecText } from "../load/authoredSource.ts";
import { formatModulePlace } from "../../common/definitionsPlace.ts";
import { IN_CFG } from "../../../traces/specTerms.ts";

/** A generated root module that extends the spec, with the options for running TLC on it. */
export interface GeneratedRun extends GeneratedFiles, Pick<TlcJob, "dialogue" | "onMessage"> {
  /** Whether the run is long enough to benefit from full JIT optimization. */
  readonly isLongRun?: boolean;
}

/** Copies the spec's modules next to a generated module. */
export const copySpecModules = ({ module }: GeneratedFiles, spec: LoadedSpec): Promise<unknown> =>
  writeModules(path.dirname(module), withoutChecksums(spec.modules));

/** Copies the spec's modules next to a generated module and runs TLC on it. */
export const runGenerated = async (
  run: GeneratedRun,
  spec: LoadedSpec,
  session: TlcSession,
): Promise<TlcRun> => {
  const { module, config, isLongRun = false } = run;
  await copySpecModules(run, spec);
  return runTlc({
    ...session,
    module,
    config,
    dialogue: run.dialogue,
    onMessage: (message) => {
      if (message.code === CODE.sideEffect) session.toolchain.onSideEffect?.(spec.modules);
      run.onMessage?.(message);
    },
    workingDirectory: path.dirname(spec.specFile),
    classPath: spec.modules.classPath,
    workers: 1,
    isShortRun: !isLongRun,
    checkDeadlock: false,
  });
};

/**
 * Classifies a TLC run of a generated module. Such a run does not use TLC's own property checks, so a failed
 * assertion comes from the spec and counts as an evaluation error. Problems are located in the user's files
 * rather than in generated ones.
 */
export const outcomeOf = (run: TlcRun, spec: LoadedSpec): TlcOutcome => {
  const outcome = classifyRun(run);
  if (outcome.kind === "inputError")
    return { kind: "inputError", problems: mapToUserFiles(outcome.problems, spec) };
  return outcome.kind === "violated" && outcome.violationKind === "assertion"
    ? { ...outcome, kind: "evaluation" }
    : outcome;
};

/** Builds the evaluation error of a run. If `model` is given, the error also names the enclosing operator. */
export const toEvaluationError = (
  { message, locations, states }: Omit<Extract<TlcOutcome, { kind: "evaluation" }>, "kind">,
  { model, ...spec }: SpecText & { readonly model?: LoadedSpec["model"] },
): EvaluationError => {
  const oneLine = toOneLineMessage(message);
  const location = findUserLocation(locations, spec);
  const { at, text: expression = "" } = location === undefined ? {} : authored(spec, location);
  return {
    message:
      spec.modules?.notation?.describeError(oneLine) ??
      (location && model && modelValueAdvice(location, model)) ??
      oneLine,
    at: at && { module: at.module, line: at.line, column: at.column },
    expression: expression === "" ? undefined : expression,
    operator: location && model && operatorAt(location, model),
    state: Object.fromEntries(
      (states.at(-1)?.values ?? []).filter(([name]) => !name.startsWith(RESERVED_PREFIX)),
    ),
  };
};

/** TLC advises rewriting a definition such as `None == CHOOSE v : v \notin S`, although the cfg can replace it. */
const modelValueAdvice = (location: SourceRange, model: LoadedSpec["model"]): string | undefined => {
  const choice = findUnboundedChoices(model).find(({ at }) => locationKey(at) === locationKey(location));
  if (choice === undefined) return undefined;
  return `TLC cannot choose without a set. To make ${choice.name} a model value, add this line to the cfg: CONSTANT ${choice.assignment}`;
};

/** An evaluation error as Model.java reports it. */
export interface EvaluationFailure {
  readonly message: string;
  readonly locations: string;
  readonly values: readonly string[];
  /** The symbol of a choice that Quantifiers.java can neither list nor derive from the trace. */
  readonly undetermined: string | null;
}

/** Matches the markers of TLC's tool mode, which TLC also includes in exception messages. */
const MARKERS = /@!@!@(?:START|END)MSG \d+(?::\d+)? @!@!@\n?/g;

export const readEvaluationFailure = (failure: EvaluationFailure, spec: LoadedSpec): EvaluationError => {
  const { undetermined } = failure;
  const original = originalChoice(undetermined ?? "", spec);
  const text = failure.message.replaceAll(MARKERS, "").trim();
  // Only a generated symbol has an original, and no other word of a message is spelled like it.
  const message = original
    ? text.replace(/\w+/g, (word) => (word === undetermined ? original.symbol : word))
    : text;
  const locations = [failure.locations, message]
    .flatMap((text) => text.split("\n"))
    .flatMap((line) => findLocation(line) ?? []);
  const values = spec.model.variables.flatMap(({ name }, index) => {
    const value = failure.values[index];
    return value === undefined ? [] : [[name, value] as const];
  });
  const states = [{ action: null, values }];
  const error = toEvaluationError(
    { message, locations: original === undefined ? locations : [original.at], states },
    spec,
  );
  if (undetermined !== null) return { ...error, kind: "open-choice" };
  return isFailedAssertion(failure, locations, spec) ? { ...error, kind: "assertion" } : error;
};

/** The translation of Quint also uses `Assert` for runtime errors, which all pass through one operator. */
const isFailedAssertion = (
  { message }: EvaluationFailure,
  locations: readonly SourceRange[],
  { model, modules }: LoadedSpec,
): boolean =>
  message.includes(`@!@!@STARTMSG ${CODE.assertFailed}`) &&
  (modules.quint === undefined ||
    (locations.length > 0 && locations.every((location) => operatorAt(location, model) !== "Quint_Fail")));

/**
 * Formats an error with its location:
 * `Queue.tla:10:14: q[Len(q)] in Newest cannot be evaluated: Attempted to apply ...`
 */
export const formatEvaluationError = (error: EvaluationError): string => {
  const { at } = error;
  return (
    (at === undefined ? "" : `${formatModulePlace(at.module, at.line, at.column)}: `) +
    describeEvaluationError(error)
  );
};

/**
 * Formats an error without its location: `q[Len(q)] in Newest cannot be evaluated: Attempted to apply ...`
 */
export const describeEvaluationError = ({ expression, operator, message }: EvaluationError): string => {
  const operatorText = operator === undefined ? "" : ` in ${operator}`;
  const subject =
    expression === undefined
      ? "TLC cannot evaluate the spec"
      : `${truncate(expression)}${operatorText} cannot be evaluated`;
  return `${subject}: ${message}`;
};

/**
 * Returns the innermost of the nested expressions that is in one of the user's modules, skipping the standard
 * modules that it called. Returns undefined if that expression is in a generated module, because the outer
 * expressions have then already been evaluated. The helpers in a translated module count as standard modules.
 */
const findUserLocation = (
  locations: readonly SourceRange[],
  { modules }: SpecText,
): SourceRange | undefined => {
  const location = locations.findLast(({ module }) => !isStandardModule(module));
  if (location?.module.startsWith(RESERVED_PREFIX) === true) return undefined;
  return locations.findLast((range) => modules?.notation?.expressionAt(range) !== undefined) ?? location;
};

/** Returns the name of the innermost definition that contains a location. */
const operatorAt = (location: SourceRange, { definitions }: LoadedSpec["model"]): string | undefined =>
  [...definitions.values()]
    .filter(({ at }) => at.module === location.module && contains(at, location))
    .toSorted((left, right) => (contains(left.at, right.at) ? 1 : -1))
    .at(0)?.name;

/** Returns whether one source range contains another, comparing lines first and then columns. */
const contains = (outer: SourceRange, inner: SourceRange): boolean =>
  (inner.line - outer.line || inner.column - outer.column) >= 0 &&
  (outer.endLine - inner.endLine || outer.endColumn - inner.endColumn) >= 0;

const MAX_EXPRESSION_LENGTH = 160;

const truncate = (text: string): string =>
  text.length <= MAX_EXPRESSION_LENGTH ? text : `${text.slice(0, MAX_EXPRESSION_LENGTH)}...`;

/** Reports a false ASSUME, which stops TLC before it explores any state. */
export const falseAssumptionProblem = (message: string, file: string): Problem => ({
  code: "SPC052",
  file,
  message: `an assumption of the spec is false with these constants: ${message}`,
  repair: `Choose constants that satisfy the spec's ASSUME, both ${IN_CFG} and in the trace header.`,
});
