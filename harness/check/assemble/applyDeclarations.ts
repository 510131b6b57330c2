import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { occurrencesOf, splitActionNames } from "../../spec/actions/actionContext.ts";
import {
  type CompositionStep,
  type Declarations,
  type DeclaredSpec,
  withoutDeclarations,
} from "../../spec/load/declarations.ts";
import { statePredicatesOf } from "../../spec/properties/avoidance.ts";
import { argumentsWith, declaredArgumentsOf, loggableArgumentsOf } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { obligationsOf } from "../../spec/properties/obligations.ts";
import { actionIdentifierOf, identifierOf, stateMembersOf } from "../../spec/actions/specSignature.ts";
import { joinNames, suggestName } from "../../common/text.ts";
import { initialAction } from "../../spec/actions/behaviour.ts";
import { ifPrintable } from "../../spec/syntax/scope.ts";
import { authorNameOf } from "../convert/authoredNames.ts";
import { checkIdConstants } from "../convert/idConstants.ts";
import { IN_CFG } from "../../../traces/specTerms.ts";

/**
 * The origin of the declarations, for error messages: the config file, or the command line for silent
 * actions.
 */
export interface DeclarationSource {
  readonly file?: string;
  readonly silentOnCommandLine: boolean;
}

/**
 * Validates the declarations and returns the spec with them attached. Reports CFG061 for an unknown action,
 * parameter or predicate, and USE020 for an unknown action on the command line.
 */
export const applyDeclarations = (
  loaded: LoadedSpec,
  declarations: Declarations,
  { file, silentOnCommandLine }: DeclarationSource,
): Result<DeclaredSpec> => {
  const spec = withoutDeclarations(loaded);
  const location = file === undefined ? {} : { file };
  const actions = [...new Set(spec.shape.occurrences.map(({ name }) => name))];
  const isUnknown = (name: string): boolean => !actions.includes(name);
  const checkCompositionStep = (
    event: string,
    { action, args = {} }: CompositionStep,
  ): readonly Problem[] => {
    const unknownAction = splitActionNames(action).find(isUnknown);
    if (unknownAction !== undefined) {
      const message = `${event} is composed of ${unknownAction}, which is not an action in the next-state relation of ${spec.model.rootModule}`;
      return [{ code: "CFG061", ...location, message, repair: suggestName(unknownAction, actions) }];
    }
    const parameters = argumentsWith(action, Object.keys(args), spec);
    return Object.keys(args)
      .filter((name) => !parameters.includes(name))
      .map((name) => ({
        code: "CFG061",
        ...location,
        repair: suggestName(name, parameters),
        message: `${event} passes an argument to ${action}, which has no parameter ${name}`,
      }));
  };
  const silent = declarations.silent.map((name) => actionIdentifierOf(name, spec));
  const origin = silentOnCommandLine ? { code: "USE020" } : { code: "CFG061", ...location };
  const problems: Problem[] = silent
    .flatMap((name) => checkSilent(name, actions, spec))
    .map((wording) => ({ ...origin, ...wording }));
  const compose = new Map<string, readonly CompositionStep[]>();
  for (const [event, authoredSteps] of declarations.compose) {
    const steps = authoredSteps.map((step) => ({ ...step, action: actionIdentifierOf(step.action, spec) }));
    problems.push(...steps.flatMap((step) => checkCompositionStep(event, step)));
    compose.set(event, withDefaultArguments(steps, spec));
  }
  problems.push(
    ...[
      ...checkDeadlines(declarations, spec),
      ...checkInit(declarations, spec),
      ...checkMustReach(declarations, spec),
      ...checkIdConstants(declarations, spec),
    ].map((problem) => ({
      ...problem,
      ...location,
    })),
  );
  if (problems.length > 0) return failure(...problems);
  return success({ ...spec, declarations: { ...declarations, silent, compose } });
};

const checkInit = ({ start }: Declarations, spec: LoadedSpec): readonly Problem[] => {
  if (start === undefined || ifPrintable(() => initialAction(spec), null) !== null) return [];
  const message = "start cannot be used, because the definitions in the initial predicate cannot be inlined";
  return [{ code: "CFG086", message, repair: `Define the start in TLA+, and name it as INIT ${IN_CFG}.` }];
};

const checkMustReach = ({ mustReach = [] }: Declarations, spec: LoadedSpec): readonly Problem[] =>
  mustReach.flatMap((name) => {
    const names = new Set([
      ...spec.shape.occurrences.map((action) => action.name),
      ...statePredicatesOf(spec).keys(),
    ]);
    if (names.has(identifierOf(name, spec))) return [];
    return {
      code: "CFG061",
      message: `mustReach names ${name}, which is neither an action in the next-state relation nor a state predicate without parameters`,
      repair: spec.model.exported.has(identifierOf(name, spec))
        ? "Define a state predicate without parameters in `definitions`, and name that instead."
        : suggestName(
            name,
            [...names].map((other) => authorNameOf(stateMembersOf(spec), other)),
          ),
    };
  });

const checkDeadlines = ({ deadlines = {} }: Declarations, spec: DeclaredSpec): readonly Problem[] =>
  Object.entries(deadlines).flatMap(([property, { steps, ms }]) => {
    const names = [...new Set(obligationsOf(spec).obligations.map(({ name }) => name))];
    const problem = (message: string, repair: string): Problem => ({ code: "CFG046", message, repair });
    if ((steps === undefined) === (ms === undefined))
      return problem(
        `the deadline of ${property} needs either steps or ms`,
        'Write { "steps": 10 } or { "ms": 500 }.',
      );
    if (names.includes(property)) return [];
    return problem(
      `${property} has a deadline, but it is not a PROPERTY of the cfg with a form such as P ~> Q, <>P or <>[]P`,
      names.length === 0
        ? "See docs/reference/specs.md#liveness for the supported forms."
        : suggestName(property, names),
    );
  });

/** Fills in the default argument mapping, which passes each argument to the parameter of the same name. */
const withDefaultArguments = (
  steps: readonly CompositionStep[],
  spec: LoadedSpec,
): readonly CompositionStep[] =>
  steps.map((step) => {
    if (step.args !== undefined) return step;
    const declared = declaredArgumentsOf(step.action, spec);
    const omittedPicks = loggableArgumentsOf(step.action, spec).filter((name) => !declared.includes(name));
    const args = Object.fromEntries(declared.map((name) => [name, name]));
    return { ...step, args, ...(omittedPicks.length > 0 && { omittedPicks }) };
  });

const checkSilent = (
  name: string,
  actions: readonly string[],
  { shape, model }: LoadedSpec,
): Pick<Problem, "message" | "repair"> | [] => {
  if (!actions.includes(name)) {
    const message = `${name} is declared silent, but it is not an action in the next-state relation of ${model.rootModule}`;
    return { message, repair: suggestName(name, actions) };
  }
  // A helper that has no step of its own does not say which of the actions around it are silent.
  const calls = occurrencesOf(name, shape);
  const owners = [...new Set(calls.flatMap(({ owner }) => owner ?? []))];
  if (owners.length < 2 || calls.some(({ isPart, owner }) => !isPart || owner === undefined)) return [];
  const message = `${name} is declared silent, but it occurs only as a part of ${joinNames(owners)}`;
  return { message, repair: "Declare those of these actions silent that are not logged." };
};
