import { firstLine } from "../../../common/text.ts";
import type { Problem } from "../../../../traces/problem.ts";
import { groupByAction } from "../../../report/cases/actionGroups.ts";
import { toComparisonCases } from "../../../report/cases/cases.ts";
import { toDisplayed } from "../../../report/display.ts";
import type { ProjectReport } from "../../../report/report.ts";
import { formatBriefly } from "../../../report/text/actionGroupText.ts";

type Results = Partial<ProjectReport> & { readonly problems?: readonly Problem[] | undefined };

/** Receives the results of a check as soon as it has ended. */
export type Announce = (results: Results) => void;

/** Shows the first failure of a system in one line, while the other checks go on. */
export const createAnnouncer = (name: string, show: (text: string) => void): Announce => {
  let hasAnnounced = false;
  return (results) => {
    const text = hasAnnounced ? undefined : describeFailure(name, results);
    if (text === undefined) return;
    hasAnnounced = true;
    show(`FAILED: ${firstLine(text)}`);
  };
};

const describeFailure = (name: string, results: Results): string | undefined => {
  const {
    model,
    check,
    replays = [],
    simulations = [],
    regressions = [],
    failures = [],
    problems = [],
  } = results;
  if ([check, ...replays, ...simulations, ...regressions].some((report) => report?.verdict === "diverges")) {
    const cases = toComparisonCases(toDisplayed({ name, check, replays, simulations, regressions }));
    const example = groupByAction(cases)[0]?.cases[0] ?? cases.find(({ verdict }) => verdict === "diverges");
    return example && formatBriefly(example);
  }
  // Outdated state counts would take the place of a later, real failure.
  const failedModel = model?.models.find(({ verdict, outdated }) => verdict === "diverges" && !outdated);
  if (failedModel !== undefined) return `model ${failedModel.name} does not have the expected result`;
  // The codes of limits begin with INC, and a limit is no failure.
  const error = problems.find(({ code }) => !code.startsWith("INC"));
  return failures[0] ?? (error && `${error.code} ${error.message}`);
};
