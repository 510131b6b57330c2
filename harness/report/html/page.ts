import { existsSync, readFileSync } from "node:fs";
import { promisify } from "node:util";
import { deflateRaw } from "node:zlib";
import path from "node:path";
import { ownModuleFile } from "../../spec/load/toolbox.ts";
import { selectCases, type CaseSelection } from "./caseSelection.ts";
import type { PageData, PageEntry, PageRun, PageSpec, PageTimelineEntry } from "./pageData.ts";
import type { CheckReport, TraceReport } from "../../check/checkReport.ts";
import { memoize } from "../../common/collections.ts";
import { packageFile, packageVersion } from "../../common/files.ts";
import { pluralize } from "../../common/text.ts";
import { overallVerdict, strictVerdicts, type Verdict } from "../../common/verdict.ts";
import { loadCaseBehaviour, createLineReader, type ReportSources } from "../behaviour/caseBehaviour.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import { findSpecFiles, notationOfCase, type Case, type CaseSubject } from "../cases/case.ts";
import type { DisplayedRun } from "../behaviour/behaviour.ts";
import { formatProjectCoverage, summarizeProjectCoverage } from "../text/coverageText.ts";
import { formatAdvice } from "../text/adviceText.ts";
import { flattenLines } from "../lines.ts";
import { toDisplayed } from "../display.ts";
import { formatStepNumber, shownPathOf, unusedDeviationOf } from "../failedStep.ts";
import { checkReportsIn, type Report } from "../report.ts";
import type { ReportInput } from "../reportInput.ts";
import { nameLogs } from "../behaviour/logNames.ts";
import { assignNodes } from "../behaviour/nodeAssignment.ts";
import type { TimelineEntry } from "../../../traces/logs/logEvent.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { projectOrder } from "../../../traces/ordering/editOrder.ts";
import { allPredecessors } from "../../../traces/ordering/runOrder.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";
import { isTraceStart } from "../../../traces/files/fileStart.ts";
import { notationOf } from "../../common/notation.ts";
import { findImports } from "../../tlc/imports.ts";
import { buildSummary } from "../summary/buildSummary.ts";
import { excerptSides } from "./sourceExcerpts.ts";
import { chooseSpecTitles, type SpecIdentity } from "./specTitles.ts";

const VIEWER_TEMPLATE = packageFile("dist", "viewer.html");

/**
 * Renders a report as a single HTML file. The data is Base64-encoded so that nothing in a trace can become
 * markup, and the content security policy blocks all other scripts and external resources. With `debug`, the
 * page is served by the debugger and includes all events.
 */
export const write = async (input: ReportInput, debug?: true): Promise<string> => {
  const { cases, json, sources } = input;
  const { errors, durationMs, caveat } = cases;
  const parts = createPartStore(sources);
  const specs = createSpecRegistry(checkReportsIn(json), parts, sources.textOf);
  const selection = selectCases(cases.cases, checkReportsIn(json));
  const entries = await buildEntries({ ...selection, sources }, parts, specs, debug === true);
  const data: PageData = {
    version: packageVersion(),
    command: json.command,
    created: new Date().toISOString(),
    durationMs,
    verdict: computePageVerdict(json, errors.length > 0),
    caveat,
    summary: "targets" in json ? buildSummary(json) : undefined,
    systems: listDescribedSystems(json),
    coverage: listCoverage(json),
    clusterRuns: listClusterRuns(json),
    entries,
    unlisted: selection.unlisted,
    unlistedCauses: selection.unlistedCauses,
    specs: specs.all(),
    errors,
    warnings: json.warnings ?? [],
    debug,
  };
  const texts = [await pack(data, sources), ...parts.texts];
  const scripts = texts.map((text, index) => `<script type="text/plain" id="part${index}">${text}</script>`);
  const template = existsSync(VIEWER_TEMPLATE) ? readFileSync(VIEWER_TEMPLATE, "utf8") : "";
  return (
    template
      // Only the debugger's page may send requests.
      .replace("default-src 'none'", (policy) => `${policy}${debug ? "; connect-src 'self'" : ""}`)
      .replace("<!--data-->", () => scripts.join("\n"))
  );
};

const listDescribedSystems = (report: Report): PageData["systems"] =>
  report.command === "run" && "targets" in report
    ? report.targets.flatMap(({ name, description }) =>
        description === undefined ? [] : { name, description },
      )
    : [];

const listCoverage = (report: Report): PageData["coverage"] =>
  ("targets" in report && report.shard === undefined ? report.targets : []).flatMap((project) => {
    if (project.coverage === undefined) return [];
    const coverage = toDisplayed(project.coverage);
    const [figure, remark] = summarizeProjectCoverage(coverage, project);
    return {
      name: project.name,
      summary: `${figure} actions; ${remark}`,
      details: formatProjectCoverage(coverage),
    };
  });

const listClusterRuns = (report: Report): PageData["clusterRuns"] => {
  const targets = report.command === "run" && "targets" in report ? report.targets : [];
  const runs = targets.flatMap(({ recording }) => recording?.clusterRuns ?? []);
  return [...new Map(runs.map((run) => [run.directory, run])).values()];
};

/**
 * Returns the verdict that corresponds to the exit code: an unreadable file, or a warning under --strict, is
 * not a pass.
 */
const computePageVerdict = (report: Report, hasErrors: boolean): Verdict | null => {
  const { verdict = null, warnings = [] } = report;
  const isStrict = "strict" in report && report.strict === true;
  const verdicts = [...(verdict === null ? [] : [verdict]), ...strictVerdicts(isStrict, warnings)];
  return overallVerdict(hasErrors && verdicts.length > 0 ? [...verdicts, "inconclusive"] : verdicts);
};

const buildEntries = async (
  { cases, unlistedDuplicates, exampleOf, sources }: CaseSelection & Pick<ReportInput, "sources">,
  parts: PartStore,
  specs: ReturnType<typeof createSpecRegistry>,
  includeAllEvents: boolean,
): Promise<readonly PageEntry[]> => {
  // Skip trace files, whose lines are just the events themselves.
  const linesOf = createLineReader((file) => {
    const text = sources.textOf(file);
    return text !== null && isTraceStart(text) ? null : text;
  });
  // Key the timelines by run name, because a run may have been validated against several specs.
  const timelines = new Map(
    cases.flatMap(({ name, subject }) =>
      subject?.kind === "trace" && subject.trace.story ? [[name, subject.trace.story] as const] : [],
    ),
  );
  const caseIndexes = new Map<Case | undefined, number>(cases.map((testCase, index) => [testCase, index]));
  const entries = new Map<Case, PageEntry>();
  // Process failures first, so that they are included if the size limit is reached.
  for (const testCase of cases.toSorted((left, right) => casePriority(left) - casePriority(right))) {
    const { subject, suite, name, verdict, message, location } = testCase;
    const behaviour = subject === undefined ? null : await loadCaseBehaviour(subject, sources);
    const spec = subject === undefined ? null : await specs.indexOf(subject);
    if (behaviour !== null && spec !== null && subject?.kind === "trace") specs.addTraceFlow(spec, behaviour);
    const isEmpty = behaviour === null && verdict === "conforms";
    const timeline = timelines.get(name);
    const add = includeAllEvents ? parts.add : parts.addIfRoom;
    const part = isEmpty
      ? null
      : await add(withSourceText(buildPageRun(testCase, behaviour, includeAllEvents), testCase, linesOf));
    const missingFileNote = subject?.kind === "trace" ? MISSING_FILE_NOTE : undefined;
    const tooLargeNote = part === null ? TOO_LARGE_NOTE : undefined;
    entries.set(testCase, {
      suite,
      name,
      verdict,
      message,
      location,
      rank: testCase.rank,
      isExpectedViolation: isExpectedViolation(testCase),
      duplicateOf: caseIndexes.get(exampleOf(testCase)) ?? null,
      unlistedDuplicates: unlistedDuplicates.get(testCase),
      part,
      spec,
      summary: formatCaseSummary(testCase),
      timeline: timeline && attachTimeline(timeline, behaviour?.events ?? [], name),
      missingReason: isEmpty ? missingFileNote : tooLargeNote,
    });
  }
  return cases.flatMap((testCase) => entries.get(testCase) ?? []);
};

const MISSING_FILE_NOTE = "The trace file is missing or too large.";
const TOO_LARGE_NOTE = "The events are omitted to limit the size of this report.";

const casePriority = ({ verdict, duplicateOf }: Case): number =>
  verdict === "conforms" ? 2 : duplicateOf === undefined ? 0 : 1;

/**
 * Attaches each timeline entry to an event. A log describes a step on or after the line of its event. `run`
 * is the default file for events that have none.
 */
const attachTimeline = (
  timeline: readonly TimelineEntry[],
  events: readonly LocatedEvent[],
  run: string,
): readonly PageTimelineEntry[] =>
  timeline.map(({ text, isWrong, at: [location] }) => {
    const fileEvents =
      location === undefined ? [] : events.filter(({ file = run }) => file === location.file);
    const event = fileEvents.findLast(({ line }) => line <= (location?.line ?? 0)) ?? fileEvents[0];
    return { text, isWrong, event: event?.event.seq ?? null };
  });

/** The maximum number of characters shown of a log line. */
const MAX_LINE_LENGTH = 4_000;

/** After `merge`, `linesOf` reads only the files inside the blobs, so a blob cannot expose a file of this machine. */
const withSourceText = (
  run: PageRun,
  { sides }: Case,
  linesOf: ReturnType<typeof createLineReader>,
): PageRun => ({
  ...withLogLines(run, linesOf),
  sides: sides && excerptSides(sides, linesOf),
});

/** Adds the original log lines, if the events were converted from a log. */
const withLogLines = (run: PageRun, linesOf: ReturnType<typeof createLineReader>): PageRun => {
  const { subject } = run;
  if (subject?.kind !== "trace") return run;
  // If a line has several records, it would also show those that are no steps.
  const sharesLines = subject.trace.records?.skippedKinds.some((skipped) =>
    run.events.some(({ file = subject.trace.file, line }) => line === skipped.line && file === skipped.file),
  );
  if (sharesLines === true) return run;
  const logLines = run.events.map(
    ({ file = subject.trace.file, line }) => linesOf(file)[line - 1]?.slice(0, MAX_LINE_LENGTH) ?? null,
  );
  return logLines.every((line) => line === null) ? run : { ...run, logLines };
};

const isExpectedViolation = ({ subject, verdict }: Case): boolean =>
  verdict === "conforms" && subject?.kind === "model" && subject.model.violated !== null;

const formatCaseSummary = ({ subject }: Case): string => {
  switch (subject?.kind) {
    case "trace":
      return `${subject.trace.matched} of ${pluralize(subject.trace.events, "event")}`;
    case "model":
      return pluralize(subject.model.distinct, "state");
    case "replay": {
      const { failure } = subject;
      if (unusedDeviationOf(failure) !== undefined) return "";
      const others = failure.count > 1 ? `, and ${pluralize(failure.count - 1, "similar failure")}` : "";
      return `fails at ${formatStepNumber(shownPathOf(failure).length)}${others}`;
    }
    case undefined:
      return "";
  }
};

/** The maximum number of events per run in a page. */
const MAX_EVENTS = 200_000;

/** The number of events kept after the failing event when a run is truncated. */
const EVENTS_AFTER_FAILURE = 10_000;

/** Builds the page data for a case. A case without events may still have details. */
const buildPageRun = (
  { subject, details, name, verdict }: Case,
  behaviour: DisplayedRun | null,
  includeAllEvents: boolean,
): PageRun => {
  const { header = { spec: name }, events = [], modelValues = [], gap, interleaving } = behaviour ?? {};
  const failedIndex = subject?.kind === "trace" ? subject.trace.matched : events.length;
  const limit = includeAllEvents ? events.length : MAX_EVENTS;
  const end = Math.min(events.length, Math.max(failedIndex + EVENTS_AFTER_FAILURE, limit));
  const omittedBefore = Math.max(0, end - limit);
  return {
    header,
    events: events.slice(omittedBefore, end),
    predecessors:
      interleaving && verdict !== "conforms" && hasOperations(events)
        ? allPredecessors(projectOrder(interleaving.of, interleaving.indexes.slice(omittedBefore, end)))
        : undefined,
    logNames: nameLogs(events),
    omittedBefore,
    omittedAfter: events.length - end,
    modelValues,
    vocabulary: subject && notationOfCase(subject)?.vocabulary,
    gap: gap?.reason,
    details,
    advice: subject?.kind === "trace" ? listAdvice(subject.trace, details) : undefined,
    subject: subject ?? null,
    command: findReproduceCommand(subject),
  };
};

const listAdvice = (trace: TraceReport, details: readonly string[]): readonly string[] => [
  ...details.filter((line) => /^ +try: /u.test(line)),
  ...flattenLines(formatAdvice(trace)),
];

const findReproduceCommand = (subject: CaseSubject | undefined): string | null => {
  if (subject?.kind === "trace") return subject.command;
  return subject?.kind === "replay" ? subject.failure.command : null;
};

/** Creates the registry of a page's specs. Each spec is stored once, with the coverage from its check. */
const createSpecRegistry = (
  checks: readonly CheckReport[],
  parts: PartStore,
  textOf: ReportSources["textOf"],
) => {
  const specs: (Omit<PageSpec, "flow" | "title"> & SpecIdentity & { readonly flow: Flow })[] = [];
  const add = async ([file, check]: [string, CheckReport?]): Promise<number | null> => {
    const modules = loadModuleSources(file, textOf);
    const [name] = Object.keys(modules);
    if (name === undefined) return null;
    // Skip "(none)", which counts the events without an action.
    const actionCounts = Object.entries(check?.actions ?? {}).flatMap(([action, { matched, silent = 0 }]) =>
      action.startsWith("(") || matched + silent === 0 ? [] : [[action, matched + silent] as const],
    );
    const part = await parts.add(modules);
    const { coverage } = check ?? {};
    const actions = Object.fromEntries(actionCounts);
    const cfg = check && toDisplayPath(check.spec.cfg);
    return specs.push({ name, file: toDisplayPath(file), cfg, part, actions, coverage, flow: new Map() }) - 1;
  };
  const addOnce = memoize(add, ([file, check]) => JSON.stringify([file, check?.spec.cfg]));
  return {
    indexOf: async (subject: CaseSubject): Promise<number | null> => {
      const files = findSpecFiles(subject);
      if (files === undefined) return null;
      const specChecks = checks.filter(({ spec }) => spec.file === files.file);
      return addOnce([files.file, specChecks.find(({ spec }) => spec.cfg === files.cfg) ?? specChecks[0]]);
    },
    /** Counts the pairs of consecutive actions on each node of a trace. */
    addTraceFlow: (spec: number, behaviour: DisplayedRun): void =>
      countActionPairs(specs[spec]?.flow, behaviour),
    all: (): readonly PageSpec[] => {
      const titles = chooseSpecTitles(specs);
      return specs.map(({ name, part, actions, coverage, flow }, index) => ({
        name,
        title: titles[index] ?? name,
        part,
        actions,
        coverage,
        flow: [...flow.values()],
      }));
    },
  };
};

/** The counts of consecutive actions on a node, keyed by the pair, such as `Send Receive`. */
type Flow = Map<string, PageSpec["flow"][number]>;

const countActionPairs = (flow: Flow = new Map(), { header, events }: DisplayedRun): void => {
  const traceEvents = events.map(({ event }) => event);
  const { nodeIndexes } = assignNodes(events, header.nodes, nameLogs(events));
  const lastActions = new Map<number, string>();
  for (const [index, { action }] of traceEvents.entries()) {
    if (action === undefined) continue;
    const node = nodeIndexes[index] ?? -1;
    const previousAction = lastActions.get(node);
    const pair = `${previousAction ?? ""} ${action}`;
    if (previousAction !== undefined)
      flow.set(pair, [previousAction, action, (flow.get(pair)?.[2] ?? 0) + 1]);
    lastActions.set(node, action);
  }
};

const compress = promisify(deflateRaw);

/**
 * The maximum total size of a page's parts, in characters. Browsers and GitHub are still fast at this size.
 */
const MAX_CHARACTERS = 48 * 1024 * 1024;

type PartStore = ReturnType<typeof createPartStore>;

const createPartStore = (sources: ReportInput["sources"]) => {
  const texts: string[] = [];
  let characters = 0;
  const store = (text: string): number => {
    characters += text.length;
    return texts.push(text);
  };
  return {
    /** Adds a part and returns its number. Numbers start at 1, because part 0 is the page's index. */
    add: async (value: unknown) => store(await pack(value, sources)),
    /** Like `add`, but returns null if the page would become too large. */
    addIfRoom: async (value: unknown) => {
      if (characters >= MAX_CHARACTERS) return null;
      const text = await pack(value, sources);
      return characters + text.length > MAX_CHARACTERS ? null : store(text);
    },
    texts,
  };
};

/** Serializes a value as compressed JSON in Base64, which is inert in HTML. */
const pack = async (value: unknown, { adaptCommands = String }: ReportInput["sources"]): Promise<string> =>
  (await compress(adaptCommands(JSON.stringify(value)))).toString("base64");

/** The maximum number of modules included per spec. Any more are probably a library. */
const MAX_MODULES = 40;

/**
 * Returns the source of a spec's modules by name: the root module first, then the modules in the same
 * directory that it transitively extends or instantiates.
 */
export const loadModuleSources = (
  specFile: string,
  read: ReportSources["textOf"],
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    notationOf(specFile)?.files.map(({ module, text }) => [module, text]) ??
      [...readModules(specFile, read)].map(([file, text]) => [path.basename(file, ".tla"), text]),
  );

/** Returns the paths of the modules that `loadModuleSources` reads. */
export const listModuleFiles = (specFile: string, read: ReportSources["textOf"]): readonly string[] => [
  ...readModules(specFile, read).keys(),
];

const readModules = (specFile: string, read: ReportSources["textOf"]): ReadonlyMap<string, string> => {
  const texts = new Map([[specFile, read(specFile)]]);
  // The map grows during iteration.
  for (const [, text] of texts)
    for (const { module: name } of findImports(text ?? "")) {
      const file = ownModuleFile(specFile, name);
      if (!texts.has(file) && texts.size < MAX_MODULES) texts.set(file, read(file));
    }
  return new Map([...texts].flatMap(([file, text]) => (text === null ? [] : [[file, text]])));
};
