import { rm } from "node:fs/promises";
import { traceProblem } from "../../../../traces/format/codes.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import type { Problem } from "../../../../traces/problem.ts";
import { conformWithoutSteps } from "../../../check/decide/decide.ts";
import { formatErrors, joinLines } from "../../../report/lines.ts";
import { applyAcknowledgements, isOnlyCounted } from "../../../common/warnings.ts";
import { catchProblems } from "../../session/command.ts";
import type { CommandContext } from "../../session/options.ts";
import { formatFailure } from "./host/failureText.ts";
import { hadNoEffect } from "./host/hadNoEffect.ts";
import { areSplitBySettings, groupTestTraces, type Reading, type TraceGroup } from "./host/readings.ts";
import { readTestTraces, type RecordedFile, type TestTrace } from "./host/testTrace.ts";
import { validateRun, type RunResult } from "./host/validateRun.ts";
import { WarmProjects, type WarmProject } from "./host/warmProjects.ts";
import { openErrors } from "../../../common/acceptableErrors.ts";
import { problemLines } from "../../../common/text.ts";
import { describeDoubt, openDoubts } from "../../../common/doubts.ts";
import { warningLine } from "../../../common/warningText.ts";

// Decides whether a test passes, for every test integration (docs/reference/tests.md).

export interface TestRequest {
  readonly test: string;
  /** Where the search for the config file starts. */
  readonly directory: string;
  /** All traces of the test, in the order in which they were started. */
  readonly traces: readonly RecordedFile[];
  readonly mayBeEmpty?: boolean | undefined;
  /** Set if the caller requires a step of the whole suite, so that one test may check only the initial state. */
  readonly mayBeStepless?: boolean;
}

export interface TestResponse {
  readonly passed: boolean;
  /** Why the test fails. It may be absent if `events` is 0. */
  readonly reason?: "diverges" | "inconclusive" | "unavailable" | "other";
  readonly events: number;
  /** The failure, as the test should show it. */
  readonly text: string;
  /** The warnings that this host has not returned before. */
  readonly warnings: string;
  /** The files on which the verdict depends, other than the traces. */
  readonly inputs: readonly string[];
  /** The outcome of each doubt that only the client can detect, by its code. */
  readonly doubts?: Readonly<Record<string, Pick<TestResponse, "passed" | "text">>>;
}

export const failedResponse = (text: string): TestResponse => ({
  passed: false,
  events: 0,
  text,
  warnings: "",
  inputs: [],
});

const errorResponse = (
  problems: readonly Problem[],
  { isUnavailable }: { isUnavailable: boolean },
): TestResponse => ({
  ...failedResponse(joinLines(formatErrors(problems))),
  ...(isUnavailable && { reason: "unavailable" }),
});

/** Validates the traces of one test at a time, and keeps TLC running between tests. */
export class CheckHost {
  readonly #projects: WarmProjects;
  readonly #selectNewWarnings = createWarningFilter();

  /** `scratch` is the directory for TLC's files. */
  constructor(scratch: string, context: CommandContext) {
    this.#projects = new WarmProjects(scratch, context);
  }

  async validate(request: TestRequest): Promise<TestResponse> {
    const response = await catchProblems(() => this.#validate(request));
    if (response.ok) return response.value;
    return errorResponse(response.problems, { isUnavailable: response.problems.some(isToolchainProblem) });
  }

  close(): Promise<void> {
    return this.#projects.close();
  }

  async #validate({
    test,
    directory,
    traces: files,
    mayBeEmpty = false,
    mayBeStepless = mayBeEmpty,
  }: TestRequest): Promise<TestResponse> {
    if (files.length === 0 && !mayBeEmpty)
      return failedResponse("the test recorded no trace, so nothing was validated");
    const traces = (await readTestTraces(files, directory)).filter(
      (trace) => !(mayBeEmpty && hadNoEffect(trace)),
    );
    const failures: string[] = [];
    const verdicts: string[] = [];
    const warnings: [problems: readonly Problem[], specFile: string][] = [];
    const projects: WarmProject[] = [];
    let events = 0;
    const systems = groupBy(traces, ({ header, options }) => JSON.stringify([header.spec, options]));
    for (const system of systems.values()) {
      const [{ header, options }] = system;
      // A node may stay idle, as long as its system takes a step.
      const recorded = system.filter((trace) => !isEmpty(trace));
      const noStep = `the test recorded no step of ${header.spec}, so nothing was validated`;
      if (recorded.length === 0) {
        if (!mayBeEmpty) failures.push(noStep);
        continue;
      }
      const siblings = traces.filter((trace) => !isEmpty(trace) && targetOf(trace) === targetOf(system[0]));
      const opened = await catchProblems(() => this.#projects.open(directory, header.spec, options));
      if (!opened.ok) return errorResponse(opened.problems, { isUnavailable: true });
      let hasStep = false;
      for (const project of opened.value) {
        projects.push(project);
        const isSplit = areSplitBySettings(siblings, project.mergeSettings);
        const groups = [];
        for (const group of groupTestTraces(recorded, project.mergeSettings))
          groups.push(await validateGroup(group, project, test));
        if (!conformWithoutSteps(groups.flatMap(({ reports }) => reports))) hasStep = true;
        else if (!mayBeStepless) failures.push(noStep);
        for (const outcome of [reportProblems(isSplit ? [settingsWarning(test)] : [], project), ...groups]) {
          failures.push(...outcome.failures);
          verdicts.push(...outcome.verdicts);
          warnings.push([outcome.warnings, project.opened.project.specFile]);
        }
      }
      // Clients find out from this count whether all examples of a test were empty.
      if (hasStep) events += system.reduce((sum, trace) => sum + trace.events.length, 0);
    }
    const reason = (["diverges", "inconclusive"] as const).find((verdict) => verdicts.includes(verdict));
    return {
      passed: failures.length === 0,
      ...(failures.length > 0 && { reason: reason ?? "other" }),
      events,
      text: [...new Set(failures)].join("\n\n"),
      warnings: warnings.flatMap((args) => this.#selectNewWarnings(...args)).join("\n"),
      inputs: [...new Set(projects.flatMap(({ inputs }) => inputs))],
      ...(projects.length > 0 && { doubts: decideClientDoubts(test, projects) }),
    };
  }
}

const isToolchainProblem = ({ code }: Problem): boolean => /^(?:JAV|JAR)/.test(code);

const isEmpty = ({ events, gap }: TestTrace): boolean => events.length === 0 && gap === undefined;

const targetOf = ({ header, options: { config, project, spec, cfg } }: TestTrace): string =>
  JSON.stringify([header.spec, config, project, spec, cfg]);

interface ReadingResult {
  readonly reading: Reading;
  readonly runs: readonly RunResult[];
}

const hasPassed = ({ runs }: ReadingResult): boolean => runs.every(({ passed }) => passed);

const countMatched = ({ runs }: ReadingResult): number =>
  runs.flatMap(({ report }) => report.traces).reduce((sum, { matched }) => sum + matched, 0);

/**
 * A group passes if one of its readings does, and has an error if another one fails. If none passes, the reading that
 * matches the most events is explained.
 */
const validateGroup = async ({ readings, order }: TraceGroup, project: WarmProject, test: string) => {
  const results: ReadingResult[] = [];
  for (const reading of readings) {
    if (reading.isFallback === true && results.some(hasPassed)) break;
    const runs: RunResult[] = [];
    for (const run of reading.runs) runs.push(await validateRun(run, order, project));
    results.push({ reading, runs });
  }
  const accepted = results.find(hasPassed);
  const rejected = results.find((result) => !hasPassed(result));
  const { runs } =
    accepted ?? results.reduce((best, result) => (countMatched(result) > countMatched(best) ? result : best));
  const ambiguity = reportProblems(
    accepted && rejected ? [ambiguityWarning(test, accepted.reading, rejected.reading)] : [],
    project,
  );
  const failed = (ambiguity.failures.length > 0 && rejected ? rejected.runs : runs).filter(
    ({ passed }) => !passed,
  );
  for (const run of results.flatMap((result) => result.runs))
    if (run.jointFile !== undefined && !failed.includes(run)) await rm(run.jointFile, { force: true });
  const reports = runs.flatMap(({ report }) => report.traces);
  return {
    reports,
    failures: [
      ...ambiguity.failures,
      ...(await Promise.all(failed.map((run) => formatFailure(run, project)))),
    ],
    verdicts: [...ambiguity.verdicts, ...reports.map(({ verdict }) => verdict)],
    warnings: [...ambiguity.warnings, ...runs.flatMap(({ report }) => report.warnings)],
  };
};

const reportProblems = (problems: readonly Problem[], { opened: { project } }: WarmProject) => {
  const open = openDoubts(problems, project.acknowledge);
  return {
    verdicts: open.map(() => "inconclusive"),
    failures: [
      ...open.map((doubt) => `the validation is inconclusive, because ${describeDoubt(doubt)}`),
      ...openErrors(problems, project.acknowledge).map((error) => problemLines("error", error).join("\n")),
    ],
    warnings: applyAcknowledgements(problems, project.acknowledge),
  };
};

/** These problems arise after the response, when the traces and the host may be gone, so they are decided in advance. */
const decideClientDoubts = (
  test: string,
  projects: readonly WarmProject[],
): NonNullable<TestResponse["doubts"]> =>
  Object.fromEntries(
    [
      traceProblem("TRC077", {}, `${test} expects or catches a failure, which hides that of its traces`),
      traceProblem(
        "TRC078",
        {},
        `${test}: a step was recorded after its trace was validated, and was not checked`,
      ),
    ].map((doubt) => {
      const [failure] = projects.flatMap(
        (project) => reportProblems([{ ...doubt, about: [test] }], project).failures,
      );
      return [doubt.code, { passed: failure === undefined, text: failure ?? "" }];
    }),
  );

const settingsWarning = (test: string): Problem => ({
  ...traceProblem(
    "TRC075",
    {},
    `the traces of ${test || "this test"} are validated as separate runs only because their constants or options differ`,
  ),
  repair:
    'Give them the same constants and options if they are one run, and otherwise add "merge": false to the config file.',
  about: [test],
});

const READING_NAMES: Readonly<Record<Reading["kind"], string>> = {
  run: "one run",
  rows: "separate runs that reuse the names of nodes",
  instances: "independent instances",
};

const ambiguityWarning = (test: string, accepted: Reading, rejected: Reading): Problem => {
  const message = `the traces of ${test || "this test"} conform as ${READING_NAMES[accepted.kind]}, but not as ${READING_NAMES[rejected.kind]}`;
  return { ...traceProblem("TRC075", {}, message), about: [test] };
};

/** These warnings ask for more varied runs, which no single test is expected to supply, or restate its failure. */
const SUITE_WARNINGS: ReadonlySet<string> = new Set([
  "VAC003",
  "VAC004",
  "VAC005",
  "VAC008",
  "VAC010",
  "VAC016",
]);

/** Creates a function that formats those warnings about a spec's traces that it has not formatted before. */
const createWarningFilter = () => {
  const shown = new Set<string>();
  return (warnings: readonly Problem[], specFile: string): readonly string[] =>
    warnings.flatMap((warning) => {
      const { code, about, message } = warning;
      if (SUITE_WARNINGS.has(code) || isOnlyCounted(warning)) return [];
      // A message about a trace has its file name or its counts, and so differs for each test.
      const subjects = about ?? [/^(?:VAC|TRC)/.test(code) ? "" : message];
      const countBefore = shown.size;
      for (const subject of subjects) shown.add(`${specFile} ${code} ${subject}`);
      return shown.size > countBefore ? [warningLine(warning)] : [];
    });
};
