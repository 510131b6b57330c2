import type { Problem } from "../../../traces/problem.ts";
import { splitActionNames, type CompositionStep } from "../../spec/actions/actionContext.ts";
import { allPicksOf, hasArgument, pickNamesOf, rivalNamesOf } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";

// An argument of an event may have the name of a choice that it does not constrain (TRC076). Whether the user means
// that choice is unknown.

export interface UncheckedChoice {
  readonly action: string;
  readonly name: string;
  /** The keys of `EventStats.args` that show that the argument is logged. */
  readonly loggedAs: readonly string[];
  /** The composed event, if the choice is not one of an alternative. */
  readonly event?: string;
  /** `tests`: the value need only pass one of the tests with its name in a branch. */
  readonly cause?: "tests";
}

export const findUncheckedChoices = ({
  shape: { occurrences },
  declarations,
}: LoadedSpec): readonly UncheckedChoice[] => [
  // An event can give an ambiguous choice only as the parameter of another alternative.
  ...occurrences.flatMap((occurrence) =>
    [...new Set(allPicksOf(occurrence))]
      .filter(
        (name) => !hasArgument(occurrence, name) && occurrences.some((other) => hasArgument(other, name)),
      )
      .filter((name) => !occurrence.exposesPicks && !pickNamesOf(occurrence).includes(name))
      .map((name) => ({ action: occurrence.name, name, loggedAs: [`${occurrence.name}.${name}`] })),
  ),
  ...occurrences.flatMap((occurrence) =>
    rivalNamesOf(occurrence).map((name): UncheckedChoice => {
      const action = occurrence.name;
      return { action, name, loggedAs: [`${action}.${name}`], cause: "tests" };
    }),
  ),
  ...[...(declarations?.compose ?? [])].flatMap(([event, steps]) =>
    steps.flatMap(({ action, omittedPicks = [] }) =>
      omittedPicks.map((name) => ({ event, action, name, loggedAs: receiversOf(name, steps) })),
    ),
  ),
];

const receiversOf = (argument: string, steps: readonly CompositionStep[]): readonly string[] =>
  steps.flatMap(({ action, args = {} }) =>
    Object.keys(args)
      .filter((parameter) => args[parameter] === argument)
      .flatMap((parameter) => splitActionNames(action).map((name) => `${name}.${parameter}`)),
  );

/** The statistics count the steps of a composed event, so a run that logs such a step on its own is affected too. */
export const uncheckedChoiceWarnings = (
  traces: readonly ValidatedTrace[],
  choices: readonly UncheckedChoice[] = [],
): readonly Problem[] =>
  choices
    .filter(({ loggedAs }) =>
      loggedAs.some((key) => traces.some(({ outcome }) => Object.hasOwn(outcome.facts.args, key))),
    )
    .map((choice) => ({
      code: "TRC076",
      about: [`${choice.action}.${choice.name}`],
      advisory: true,
      ...describe(choice),
    }));

const describe = ({ action, name, event, cause }: UncheckedChoice): Pick<Problem, "message" | "repair"> => {
  if (event !== undefined)
    return {
      message: `the argument ${name} of ${event} does not constrain the ${name} that its step ${action} chooses`,
      repair: `In compose, write the step as { "action": "${action}", "args": { "${name}": "${name}" } }, and add its parameters to args. If the choice is another value, omit ${name} from args.`,
    };
  return {
    message:
      cause === "tests"
        ? `a branch of ${action} has several tests of ${name}, and the logged value need only pass one of them`
        : `the logged ${name} does not constrain the alternative ${action}, in which that name is ambiguous`,
    repair: `Give each \\E of ${action} its own name.`,
  };
};
