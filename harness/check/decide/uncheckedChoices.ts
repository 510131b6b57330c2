import type { Problem } from "../../../traces/problem.ts";
import { distinctItems } from "../../common/collections.ts";
import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import {
  allPicksOf,
  hasArgument,
  loggedPicksOf,
  pickNamesOf,
  rivalNamesOf,
} from "../../spec/actions/branchPicks.ts";
import { testedNamesIn } from "../../spec/actions/pickSymbols.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { memoizeBySpec } from "../../spec/load/memoizeBySpec.ts";
import { isUnrelatedPick } from "../convert/values/mappingPlan.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";

// An argument of an event may have the name of a choice that it does not constrain (TRC076). Whether the user means
// that choice is unknown.

export interface UncheckedChoice {
  readonly action: string;
  readonly name: string;
  /** The keys of `EventStats.args`, or the entries of `sharedArgs`, that show that the argument is logged. */
  readonly loggedAs: readonly string[];
  /** The composed event, if the choice is not one of an alternative. */
  readonly event?: string;
  /** Set if a branch has several tests with the name, if an alternative has only tests, or other kinds of value. */
  readonly cause?: "tests" | "guard" | "unrelated";
}

export const findUncheckedChoices = memoizeBySpec((spec: DeclaredSpec): readonly UncheckedChoice[] => {
  // A helper has many calls with the same choices.
  const occurrences = distinctItems(spec.shape.occurrences, (occurrence) =>
    JSON.stringify([
      occurrence.name,
      occurrence.definition.uid,
      occurrence.args.length,
      allPicksOf(occurrence),
    ]),
  );
  const distinct = { ...spec, shape: { occurrences } };
  return [...ambiguousChoices(distinct), ...unrelatedChoices(occurrences, spec), ...testedChoices(distinct)];
});

/** In `Deliver | Peek`, the `m` that `Deliver` takes says nothing about an `m` that `Peek` only tests. */
const testedChoices = ({ shape: { occurrences } }: LoadedSpec): readonly UncheckedChoice[] =>
  occurrences.flatMap((occurrence) => {
    const { name: action, remainder } = occurrence;
    const tested = remainder ? testedNamesIn(remainder.body, remainder.context.scope) : [];
    return [...new Set(tested)]
      .filter((name) => !hasArgument(occurrence, name) && !allPicksOf(occurrence).includes(name))
      .map((name) => ({
        action,
        name,
        loggedAs: [...new Set(occurrences.map((other) => `${other.name}|${action}.${name}`))],
        cause: "guard",
      }));
  });

/** The arguments of an operator that is only an alias have no classes, so they are never taken to be unrelated. */
const unrelatedChoices = (
  all: readonly ActionOccurrence[],
  spec: DeclaredSpec,
): readonly UncheckedChoice[] => {
  const occurrences = all.filter(({ isAlias }) => isAlias !== true);
  return occurrences.flatMap((occurrence) =>
    [...new Set(allPicksOf(occurrence))].flatMap((name): UncheckedChoice | [] => {
      const loggedAs = occurrences
        .filter((other) => hasArgument(other, name) && loggedPicksOf(occurrence, [name]).length > 0)
        .filter((other) => isUnrelatedPick(occurrence, name, other, spec))
        .map((other) => `${other.name}|${occurrence.name}.${name}`);
      return loggedAs.length === 0 ? [] : { action: occurrence.name, name, loggedAs, cause: "unrelated" };
    }),
  );
};

const ambiguousChoices = ({
  shape: { occurrences },
  declarations,
}: DeclaredSpec): readonly UncheckedChoice[] => [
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
  ...[...declarations.compose].flatMap(([event, steps]) =>
    steps.flatMap(({ action, omittedPicks = [] }) =>
      omittedPicks.map((name) => ({ event, action, name, loggedAs: [`${event}.${name}`] })),
    ),
  ),
];

export const uncheckedChoiceWarnings = (
  traces: readonly ValidatedTrace[],
  choices: readonly UncheckedChoice[] = [],
): readonly Problem[] =>
  choices
    .filter(({ loggedAs }) =>
      loggedAs.some((key) =>
        traces.some(
          ({ outcome: { facts } }) => Object.hasOwn(facts.args, key) || facts.sharedArgs?.includes(key),
        ),
      ),
    )
    .map((choice) => ({
      code: "TRC076",
      about: [`${choice.action}.${choice.name}`],
      ...describe(choice),
    }));

const describe = ({ action, name, event, cause }: UncheckedChoice): Pick<Problem, "message" | "repair"> => {
  if (event !== undefined)
    return {
      message: `the argument ${name} of ${event} does not constrain the ${name} that its step ${action} chooses`,
      repair: `In compose, write the step as { "action": "${action}", "args": { "${name}": "${name}" } }, with its parameters in args too.`,
    };
  if (cause === "guard")
    return {
      message: `the logged ${name} is not compared with the ${name} that the alternative ${action} tests`,
      repair: `Define the action as ${action}(${name}) if both are the same value, and otherwise rename its ${name}.`,
    };
  if (cause === "unrelated")
    return {
      message: `the logged ${name} does not constrain the alternative ${action}, which chooses another kind of value under that name`,
      repair: `Rename the ${name} of ${action}.`,
    };
  return {
    message:
      cause === "tests"
        ? `a branch of ${action} has several tests of ${name}, and the logged value need only pass one of them`
        : `the logged ${name} does not constrain the alternative ${action}, in which that name is ambiguous`,
    repair: `Give each \\E of ${action} its own name.`,
  };
};
