import path from "node:path";
import { isInitialEvent } from "../../../traces/ordering/processes.ts";
import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { computeSpecVersion } from "../../check/coverage/coverageFiles.ts";
import { catchProblems, defineCommand, orFail } from "../session/command.ts";
import { distinctItems, groupItems } from "../../common/collections.ts";
import { realPath } from "../../common/files.ts";
import { formatDriftSummary, formatLocation } from "../../report/text/driftText.ts";
import type { CodeLocation, DriftReport } from "../../report/report.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { pluralize, joinNames, problemLines, suggestName } from "../../common/text.ts";
import { exitCode, strictVerdicts } from "../../common/verdict.ts";
import { applyAcknowledgements, isAcknowledged } from "../../common/warnings.ts";
import { warningLines } from "../../common/warningText.ts";
import type { Project } from "../config/project.ts";
import { changesSince, type Changes } from "../drift/git.ts";
import type { FileLink, SourceScan } from "../drift/scanSources.ts";
import { directoryOf, linkNameOf, listActionNames, listCodeFiles, scanCode } from "../drift/projectCode.ts";
import { selectProjects } from "../session/openProject.ts";
import { openSpec } from "../session/openSpec.ts";
import type { CommandContext, CommonOptions } from "../session/options.ts";
import { openSession, type Session } from "../session/session.ts";

interface DriftOptions extends CommonOptions {
  /** The base commit. Linked code that has changed since this commit is reported. */
  readonly since?: string;
  readonly strict?: boolean;
}

/** Runs `tla-conformance drift`, which checks that the code and the spec still refer to the same actions. */
export const drift = defineCommand("drift", async (options: DriftOptions, context: CommandContext) => {
  const projects = await selectProjects(options);
  const report = await findDrift(projects, await openSession("drift", options, context), options.since);
  const { warnings } = report;
  return {
    json: report,
    text: [
      formatDriftSummary(report),
      ...nameOnlyLines(report),
      ...warnings
        .filter((warning) => !isAcknowledged(warning))
        .flatMap((warning) => problemLines("warning", warning)),
      ...warningLines(warnings.filter(isAcknowledged), options.verbose),
    ].join("\n"),
    exitCode: exitCode(["conforms", ...strictVerdicts(options.strict === true, warnings)], []),
  };
});

/** Lists the actions that are matched only by the name of a declaration, which may be a coincidence. */
const nameOnlyLines = ({ actions }: DriftReport): readonly string[] => {
  const names = actions.flatMap(({ name, alike: [first] = [] }) =>
    first === undefined ? [] : [`${name} (${formatLocation(first)})`],
  );
  if (names.length === 0) return [];
  return [
    `${names.length} of them only through a declaration with the same name: ${joinNames(names, MAX_LISTED)}`,
  ];
};

const MAX_LISTED = 20;

/** Returns whether any code is linked to an action. If not, the project does not use links. */
export const hasLinks = ({ actions }: DriftReport): boolean =>
  actions.some(({ places: linkLocations }) => linkLocations.length > 0);

/** Scans a project's source files for links to the actions of its specs, and reports any drift. */
export const findDrift = async (
  projects: readonly Project[],
  session: Session,
  since?: string,
): Promise<DriftReport> => {
  const specs = await scanProjects(projects, session);
  const changes = since === undefined ? null : orFail(await changesSince(directoryOf(projects[0]), since));
  const actionNames = [...new Set(specs.flatMap(({ actions }) => actions))];
  const links = distinctItems(specs.flatMap((spec) => spec.links));
  const mentions = distinctItems(specs.flatMap((spec) => spec.mentions));
  session.cache?.close();
  // A composed event represents several steps and has its own name.
  const composedEvents = projects.flatMap(({ declarations }) => [...declarations.compose.keys()]);
  const called = specs.flatMap(({ spec }) =>
    spec.shape.occurrences.map(({ name }) => linkNameOf(name, spec)),
  );
  const known = [...new Set([...actionNames, ...composedEvents, ...called])];
  if (links.some((link) => unknownActionWarnings(link, known).length > 0))
    known.push(...(await listOtherActionNames(projects, session)));
  const actions = actionNames.map((name) => {
    const linkLocations = links.filter((link) => link.actions.includes(name)).map(toLocation);
    const declarationLocations = mentions
      .filter(({ action, usage }) => action === name && usage === "declared")
      .toSorted((left, right) => Number(right.isFunction === true) - Number(left.isFunction === true))
      .map(toLocation);
    return {
      name,
      places: linkLocations,
      alike: linkLocations.length === 0 && declarationLocations.length > 0 ? declarationLocations : undefined,
    };
  });
  const changeWarnings = changes && (await changedCodeWarnings(specs, changes, since ?? ""));
  return {
    command: "drift",
    files: new Set(specs.flatMap(({ files }) => files)).size,
    since,
    actions,
    errors: [],
    warnings: applyAcknowledgements(
      [
        ...distinctProblems(specs.flatMap(unlinkedActionWarnings)),
        ...links.flatMap((link) => unknownActionWarnings(link, known)),
        ...(changeWarnings ?? []),
      ],
      projects.flatMap(({ acknowledge }) => acknowledge),
    ),
  };
};

/** Returns the events of the config file's other projects, which may share the source files. */
const listOtherActionNames = async (
  selected: readonly Project[],
  session: Session,
): Promise<readonly string[]> => {
  const config = selected[0]?.file ?? null;
  const names: string[] = [];
  const all = config === null ? null : await catchProblems(() => selectProjects({ config }));
  for (const project of all?.ok === true ? all.value : []) {
    if (selected.some(({ name }) => name === project.name)) continue;
    const spec = await openSpec(project, "names", session);
    if (spec.ok) names.push(...listActionNames(spec.value), ...project.declarations.compose.keys());
  }
  return names;
};

const toLocation = ({ file, line }: CodeLocation): CodeLocation => ({ file, line });

/** Projects with the same source files share a scan. */
const scanProjects = async (
  projects: readonly Project[],
  session: Session,
): Promise<readonly DriftSpec[]> => {
  const specs: DriftSpec[] = [];
  const withCode = projects.filter(({ code }) => code?.length !== 0);
  for (const group of groupItems(withCode, ({ code }) => JSON.stringify(code ?? null))) {
    const loaded = [];
    for (const project of group) {
      const spec = orFail(await openSpec(project, "names", session));
      loaded.push({ project, spec, actions: listActionNames(spec) });
    }
    const { all: files, code } = await listCodeFiles(group[0]);
    const scan = scanCode(group, files, [...new Set(loaded.flatMap(({ actions }) => actions))], session);
    const codeFiles = new Set(code.map((file) => path.resolve(directoryOf(group[0]), file)));
    // `TIMEOUT=30` in a settings file does not implement Timeout.
    const mentions = scan.mentions.filter(
      ({ file, isFunction }) => isFunction || codeFiles.has(path.resolve(file)),
    );
    specs.push(...loaded.map((entry) => ({ ...entry, ...scan, mentions, files })));
  }
  return specs;
};

interface DriftSpec extends SourceScan {
  readonly files: readonly string[];
  readonly project: Project;
  readonly spec: LoadedSpec;
  readonly actions: readonly string[];
}

/** Warns about actions that have neither a link nor a declaration with the same name. */
const unlinkedActionWarnings = ({ project, actions, links, mentions }: DriftSpec): readonly Problem[] => {
  const unlinked = actions.filter(
    (name) =>
      !links.some((link) => link.actions.includes(name)) &&
      !mentions.some(({ action, usage }) => action === name && usage === "declared"),
  );
  const problems: Problem[] = [];
  const warn = (message: string, repair: string): void =>
    void problems.push({ code: "VAC040", file: project.specFile, message, repair });
  const total = pluralize(actions.length, "action");
  const stringMentions = unlinked.flatMap((name) => mentions.find(({ action }) => action === name) ?? []);
  const missing = unlinked.filter((name) => !stringMentions.some(({ action }) => action === name));
  const [firstMention] = stringMentions;
  const [first] = missing;
  if (first !== undefined)
    warn(
      `no code is linked to ${missing.length} of ${total}: ${joinNames(missing, MAX_LISTED)}`,
      `Add the comment "tla: ${first}" to the function that implements the action.`,
    );
  if (firstMention !== undefined) {
    const locations = stringMentions.map((mention) => `${mention.action} (${formatLocation(mention)})`);
    warn(
      `the code mentions ${stringMentions.length} of ${total} only in string literals, which may be unrelated: ${joinNames(locations, MAX_LISTED)}`,
      `If that code implements the action, add the comment "tla: ${firstMention.action}" there. Otherwise, add it to the function that does.`,
    );
  }
  return problems;
};

/** Warns about the names in a link that are not actions of the spec. */
const unknownActionWarnings = (
  { actions, file, line, isGuess }: FileLink,
  actionNames: readonly string[],
): readonly Problem[] =>
  actions
    .filter((name) => !actionNames.includes(name) && isGuess !== true && !isInitialEvent({ action: name }))
    .map((name) => ({
      code: "VAC041",
      file,
      line,
      message: `the spec has no action ${name}`,
      repair: suggestName(name, actionNames),
    }));

/** Warns about linked code that has changed while the spec, the cfg and the recorded traces have not. */
const changedCodeWarnings = async (
  specs: readonly DriftSpec[],
  changes: Changes,
  since: string,
): Promise<readonly Problem[]> => {
  const problems: Problem[] = [];
  for (const { project, spec, actions, links } of specs) {
    const { modules } = await computeSpecVersion(spec);
    const paths = [...modules.map(({ file }) => file), spec.cfgFile, ...project.traces.map(globPrefix)];
    const specPaths = paths.map(realPath);
    if (
      changes.files.some((file) =>
        specPaths.some((specPath) => file === specPath || file.startsWith(specPath + path.sep)),
      )
    )
      continue;
    // One function may implement several actions, so group the warnings by function.
    const functions = new Map<string, { readonly link: FileLink; readonly linkedActions: Set<string> }>();
    for (const link of links) {
      const linkedActions = link.actions.filter((name) => actions.includes(name));
      if (linkedActions.length === 0 || !changes.isChanged(realPath(link.file), ...link.functionRange))
        continue;
      const key = `${link.file}:${link.functionRange[0]}`;
      const entry = functions.get(key) ?? { link, linkedActions: new Set() };
      for (const name of linkedActions) entry.linkedActions.add(name);
      functions.set(key, entry);
    }
    for (const { link, linkedActions } of functions.values())
      problems.push({
        code: "VAC042",
        ...toLocation(link),
        message: `the code for ${[...linkedActions].join(", ")} has changed since ${since}, but neither the spec nor a recorded trace has`,
        repair: `Compare the code with ${path.basename(project.specFile)}. If they still agree, record a new trace to confirm it.`,
      });
  }
  return problems;
};

/** Returns the directory prefix of a glob pattern, or the whole path if it has no wildcards. */
const globPrefix = (pattern: string): string =>
  /^[^*?{[]*(?=\/[^/]*[*?{[])|^[^*?{[]+$/.exec(pattern)?.[0] ?? ".";
