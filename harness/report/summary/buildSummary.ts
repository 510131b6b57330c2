import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import { firstLine, joinNames, pluralize } from "../../common/text.ts";
import { overallVerdict } from "../../common/verdict.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import { displaying } from "../display.ts";
import { describeHangs } from "../hangs.ts";
import { flattenLines, type Lines } from "../lines.ts";
import { actionKey, untakenActionNames, type ProjectCoverage } from "../projectCoverage.ts";
import { declaresNoTraces, type ProjectReport, type RunReport } from "../report.ts";
import { describeMissingChecks } from "../text/modelText.ts";
import { describeUnusedPatterns } from "../text/recordsText.ts";
import { isOnlyOutdated, listCheckOutcomes, listUnreached, type CheckOutcome } from "./checkOutcomes.ts";
import { groupBySpec, type SpecGroup } from "./specGroups.ts";
import type { SummaryLine, SummaryRow, SummarySpec, SummaryTable } from "./summaryTable.ts";

/** Summarizes a run, with a row for each system that says what was compared with its code, or which checks failed. */
export const buildSummary = displaying((report: RunReport): SummaryTable => {
  // The evidence for a pass would only distract from a failure.
  const hasPassed = report.verdict === "conforms";
  const groups = hasPassed && report.shard === undefined ? groupBySpec(report.targets) : [];
  return {
    specs: groups.map((group) => describeSpec(group, report.targets.length === 1)),
    rows: report.targets.map((project) => {
      const row = buildRow(
        project,
        report,
        groups.find(({ projects }) => projects.includes(project)),
      );
      return {
        ...row,
        lines: [...line(undefined, describeHangs(project.check?.traces ?? [])), ...row.lines],
      };
    }),
    notes: [...(hasPassed ? [...modelNote(report), ...selfTestNote(report)] : []), ...slowChecksNote(report)],
  };
});

const describeSpec = (
  { module, file, projects, coverage }: SpecGroup,
  isOnlySystem: boolean,
): SummarySpec => {
  const share = `${coverage.actionsTaken} of ${pluralize(coverage.actionsTotal, "action")}`;
  const source = projects.length === 1 ? "" : `, by these ${projects.length} projects together`;
  return {
    name: `${module} (${toDisplayPath(file)})`,
    coverage: `${share} of the spec compared with the code${source}`,
    projects: projects.flatMap(({ name, description }) =>
      description === undefined ? (isOnlySystem ? [] : name) : `${name}: ${description}`,
    ),
  };
};

const buildRow = (project: ProjectReport, report: RunReport, group: SpecGroup | undefined): SummaryRow => {
  const { name, stopped } = project;
  const isShard = report.shard !== undefined;
  const outcomes = listCheckOutcomes(project, isShard);
  const result = decideResult(outcomes, project, report);
  const checksWith = (wanted: CheckOutcome["verdict"]): readonly string[] => [
    ...new Set(outcomes.flatMap(({ check, verdict }) => (verdict === wanted ? check : []))),
  ];
  const failures = [
    ...line("failed", checksWith("diverges"), checksWith(null)),
    ...line("inconclusive", checksWith("inconclusive")),
  ];
  if (failures.length > 0) return { name, result, actions: "-", lines: failures };
  if (project.hasErrors)
    return { name, result, actions: "-", lines: line(undefined, "an error prevented a check") };
  // Other shards compare other actions, so only `merge` shows the coverage.
  const coverage = isShard || stopped ? undefined : project.coverage;
  const actions = coverage === undefined ? "-" : `${coverage.actionsTaken} of ${coverage.actionsTotal}`;
  const compared = listCompared(project);
  if (compared.length === 0)
    return { name, result, actions, lines: line(undefined, explainNothing(project, isShard)) };
  return {
    name,
    result,
    actions,
    lines: [
      { items: compared },
      ...(coverage ? listUntaken(coverage, group?.coverage ?? coverage) : []),
      ...line("not reached in this shard", listUnreached(project)),
      ...listLimits(project).map((text) => ({ items: [text] })),
    ],
  };
};

/** Tells the actions that no system has compared from those that another system of the same spec has. */
const listUntaken = (own: ProjectCoverage, shared: ProjectCoverage): readonly SummaryLine[] => {
  const taken = new Set(shared.actions.filter(({ takenBy }) => takenBy.length > 0).map(actionKey));
  const untaken = own.actions.filter(({ takenBy }) => takenBy.length === 0);
  const { true: elsewhere = [], false: nowhere = [] } = Object.groupBy(
    untaken,
    (action) => `${taken.has(actionKey(action))}`,
  );
  return [
    ...line(
      own.unattributed === 0 ? "actions not compared" : "actions not known to be compared",
      untakenActionNames({ ...own, actions: nowhere }),
    ),
    ...line(
      "actions left to other projects",
      elsewhere.map(({ action }) => action),
    ),
  ].map((names) => ({ ...names, mayAbridge: true }));
};

const decideResult = (
  outcomes: readonly CheckOutcome[],
  { stopped, hasErrors, selfTest }: ProjectReport,
  { errors, targets }: RunReport,
): SummaryRow["result"] => {
  if (isOnlyOutdated(outcomes) && !hasErrors && !stopped) return "outdated";
  const verdict = overallVerdict(outcomes.map((outcome) => outcome.verdict ?? "inconclusive"));
  if (verdict !== null && verdict !== "conforms") return verdict;
  if (hasErrors) return "inconclusive";
  if (stopped) return "stopped";
  if (errors.length > 0) return targets.length === 1 || verdict === null ? "inconclusive" : "no failure";
  // A shard may test only the mutants.
  return verdict ?? (selfTest.mutants === null ? "not run" : "no failure");
};

const explainNothing = (project: ProjectReport, isShard: boolean): string => {
  if (declaresNoTraces(project) && project.notDeclared.includes("driver"))
    return "nothing: the config file sets no traces, record or driver";
  if (project.stopped) return "nothing before --bail stopped the run";
  return isShard ? "nothing in this shard" : "nothing";
};

const listCompared = ({ check, replays, simulations = [], regressions = [] }: ProjectReport) => {
  const traces = check?.traces ?? [];
  const events = formatShare(sum(traces, "matched"), sum(traces, "events"), "event");
  const records = sumRecordCounts(traces.map((trace) => trace.records));
  const source = records ? ` from ${formatShare(records.mapped, records.read, "log record")}` : "";
  const deviations = [...replays, ...simulations].flatMap((report) => report.deviations);
  return flattenLines(
    traces.length > 0 && `${pluralize(traces.length, "trace")} (${events}${source})`,
    replays.length > 0 && formatShare(sum(replays, "edgesCovered"), sum(replays, "edges"), "transition"),
    count(sum(simulations, "tests"), "simulated behaviour"),
    count(regressions.length, "regression test"),
    count(new Set(deviations.map(({ id }) => id)).size, "known deviation").map((text) => `with ${text}`),
  );
};

/** Lists what else a pass of the system does not show. */
const listLimits = ({ check, replays, recording }: ProjectReport): readonly string[] => {
  const traces = check?.traces ?? [];
  const pendingCount = traces.filter(({ pending }) => pending?.obligations.length).length;
  return flattenLines(
    count(sum(replays, "outside"), "transition").map((text) => `not tested: ${text} outside the model`),
    count(pendingCount, "trace").map((text) => `${text} with pending obligations`),
    describeUnusedPatterns(sumRecordCounts(traces.map(({ records }) => records)), 3),
    // The notes of a cluster only describe each of its runs.
    recording?.clusterRuns === undefined && listNotes(recording?.notes ?? []),
  );
};

const MAX_NOTES = 3;

const listNotes = (notes: readonly string[]): readonly string[] =>
  flattenLines(
    notes.slice(0, MAX_NOTES).map(firstLine),
    count(Math.max(0, notes.length - MAX_NOTES), "more note").map((text) => `and ${text} (see --verbose)`),
  );

const modelNote = ({ targets }: RunReport): readonly SummaryLine[] => {
  const models = targets.flatMap(({ model }) => model.models);
  const unviolated = models.filter(({ violated }) => violated === null);
  const explored = unviolated.filter(({ checked }) => checked && describeMissingChecks(checked));
  const bounded = unviolated.filter(({ maxSteps }) => maxSteps !== undefined);
  const passedCount = unviolated.length - explored.length;
  return line(
    "model checking",
    count(passedCount, "model").map((text) => `${text} passed`),
    count(models.length - unviolated.length, "intended counterexample").map((text) => `${text} found`),
    count(explored.length, "model").map((text) => `${text} only explored (no invariant or property is set)`),
    bounded.map(({ name, maxSteps = 0 }) => `${name} only up to step ${maxSteps}`),
  );
};

const selfTestNote = ({ targets }: RunReport): readonly SummaryLine[] => {
  const mutants = targets.flatMap(({ selfTest }) => selfTest.mutants ?? []);
  const survivors = mutants.flatMap(({ name, caughtBy }) => (caughtBy === null ? name : []));
  const detected = mutants.length - survivors.length;
  const hint = survivors.length > 0 ? ` (not ${joinNames(survivors, 3)}, which --all may detect)` : "";
  const negativeTraces = targets.flatMap(({ selfTest }) => selfTest.badTraces ?? []);
  const witnesses = targets.flatMap(({ selfTest }) => selfTest.witnesses ?? []);
  return line(
    "self-test",
    count(mutants.length, "seeded bug").map((text) => `${detected} of ${text} detected${hint}`),
    count(sum(negativeTraces, "refused"), "deliberately wrong trace").map((text) => `${text} rejected`),
    count(sum(witnesses, "unevaluated"), "sampled trace").map(
      (text) => `plain TLC could not evaluate ${text}`,
    ),
  );
};

const slowChecksNote = ({ verdict, targets, slowProjects = [] }: RunReport): readonly SummaryLine[] => {
  // An interruption also leaves mutants untested, even with --all.
  const selfTests = verdict === "conforms" ? targets.map(({ selfTest }) => selfTest) : [];
  return line(
    "not run without --all",
    slowProjects,
    count(sum(targets, "leftOut"), "slow model"),
    count(sum(selfTests, "untried"), "more seeded bug"),
  );
};

/** Returns one line, or none if it would have no items. */
const line = (label: string | undefined, ...parts: readonly Lines[]): readonly SummaryLine[] => {
  const items = flattenLines(...parts);
  return items.length === 0 ? [] : [{ label, items }];
};

/** Formats a count with its noun, unless it is zero. */
const count = (number: number, noun: string): readonly string[] =>
  number === 0 ? [] : [pluralize(number, noun)];

const formatShare = (part: number, total: number, noun: string): string =>
  `${part === total ? "" : `${part} of `}${pluralize(total, noun)}`;

const sum = <Key extends string>(
  items: readonly Readonly<Partial<Record<Key, number | undefined>>>[],
  key: Key,
): number => items.reduce((total, item) => total + (item[key] ?? 0), 0);
