import path from "node:path";
import { isInitialEvent } from "../../../traces/ordering/processes.ts";
import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { authorNameOf } from "../../check/input/authoredNames.ts";
import { computeSpecVersion } from "../../check/result/coverageFiles.ts";
import { catchProblems, defineCommand, commandError, orFail } from "../session/command.ts";
import { isGeneratedTypes } from "./types.ts";
import { realPath } from "../../files.ts";
import { formatDriftSummary, formatLocation } from "../../report/text/driftText.ts";
import type { CodeLocation, DriftReport } from "../../report/report.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { signatureOf } from "../../spec/actions/specSignature.ts";
import { pluralize, joinNames, problemLines, suggestName } from "../../text.ts";
import { exitCode, strictVerdicts } from "../../verdict.ts";
import { applyAcknowledgements, isAcknowledged, warningLines } from "../../warnings.ts";
import type { Project } from "../config/project.ts";
import { changesSince, type Changes } from "../drift/git.ts";
import { scanSources, type FileLink, type FileMention } from "../drift/scanSources.ts";
import { CLIENT_FILE, listProjectFiles } from "../drift/sourceFiles.ts";
import { selectProjects, openSpec } from "../session/openProject.ts";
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
  const specs: DriftSpec[] = [];
  for (const project of projects) {
    const spec = orFail(await openSpec(project, session));
    specs.push({ project, spec, actions: listActionNames(spec) });
  }
  const directory = path.dirname(path.resolve(projects[0]?.file ?? "none"));
  const changes = since === undefined ? null : orFail(await changesSince(directory, since));
  const files = await findSourceFiles(directory);
  const actionNames = [...new Set(specs.flatMap(({ actions }) => actions))];
  const { links, mentions } = scanSources(directory, files, {
    actionNames,
    drivers: projects.map(driverPath),
    isGenerated: isGeneratedTypes,
    cache: session.cache?.sourceScan(directory),
  });
  session.cache?.close();
  // A composed event represents several steps and has its own name.
  const composedEvents = projects.flatMap(({ declarations }) => [...declarations.compose.keys()]);
  const known = [...actionNames, ...composedEvents];
  if (links.some((link) => unknownActionWarnings(link, known).length > 0))
    known.push(...(await listOtherActionNames(projects, session)));
  const actions = actionNames.map((name) => {
    const linkLocations = links.filter((link) => link.actions.includes(name)).map(toLocation);
    const declarationLocations = mentions
      .filter(({ action, usage }) => action === name && usage === "declared")
      .map(toLocation);
    return {
      name,
      places: linkLocations,
      alike: linkLocations.length === 0 && declarationLocations.length > 0 ? declarationLocations : undefined,
    };
  });
  const changeWarnings = changes && (await changedCodeWarnings(specs, links, changes, since ?? ""));
  return {
    command: "drift",
    files: files.length,
    since,
    actions,
    errors: [],
    warnings: applyAcknowledgements(
      [
        ...distinctProblems(specs.flatMap((spec) => unlinkedActionWarnings(spec, links, mentions))),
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
    const spec = await openSpec(project, session);
    if (spec.ok) names.push(...listActionNames(spec.value), ...project.declarations.compose.keys());
  }
  return names;
};

const toLocation = ({ file, line }: CodeLocation): CodeLocation => ({ file, line });

interface DriftSpec {
  readonly project: Project;
  readonly spec: LoadedSpec;
  readonly actions: readonly string[];
}

/**
 * Returns the action names of a spec. Anonymous disjuncts of Next are excluded, because code cannot refer to
 * them.
 */
const listActionNames = (spec: LoadedSpec): readonly string[] => {
  const members = signatureOf(spec)?.actions ?? [];
  const names = leafOccurrences(spec).flatMap(({ name, isAnonymous }) => {
    const authorName = authorNameOf(members, name);
    // A link cannot contain a qualified name.
    return isAnonymous ? [] : [authorName.includes("::") ? name : authorName];
  });
  return [...new Set(names)];
};

/** Matches the files that are not implementation code: tests, data, documentation and specs. */
const NON_SOURCE_FILES =
  /(?:^|\/)(?:tests?|__tests__|fixtures)\/|[._-]test\.|_spec\.|Tests?\.\w+$|(?:^|\/)test_|\.(?:tla|qnt|cfg|md|mdx|rst|adoc|txt|html?|css|svg|png|jpe?g|gif|pdf|json|ndjson|jsonl|lock|toml|ya?ml|xml|csv|log|gz|zip|jar|class|map|out)$/i;
const MAX_FILES = 50_000;

const findSourceFiles = async (directory: string): Promise<readonly string[]> => {
  const allFiles = await listProjectFiles(directory);
  // A subdirectory with its own config file is a separate project.
  const nestedProjects = allFiles.flatMap((file) => /^(.+\/)conformance\.config\.\w+$/.exec(file)?.[1] ?? []);
  const files = allFiles
    .filter(
      (file) =>
        !NON_SOURCE_FILES.test(file) &&
        !CLIENT_FILE.test(file) &&
        !nestedProjects.some((prefix) => file.startsWith(prefix)),
    )
    .sort();
  if (files.length <= MAX_FILES) return files;
  throw commandError({
    code: "USE071",
    file: directory,
    message: `the directory has ${files.length} source files; drift reads at most ${MAX_FILES}`,
    repair: "Move the config file into the directory of the code that the spec describes.",
  });
};

const driverPath = ({ driver }: Project): string | null =>
  typeof driver === "string" ? realPath(driver) : null;

/** Warns about actions that have neither a link nor a declaration with the same name. */
const unlinkedActionWarnings = (
  { project, actions }: DriftSpec,
  links: readonly FileLink[],
  mentions: readonly FileMention[],
): readonly Problem[] => {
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
  links: readonly FileLink[],
  changes: Changes,
  since: string,
): Promise<readonly Problem[]> => {
  const problems: Problem[] = [];
  for (const { project, spec, actions } of specs) {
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
