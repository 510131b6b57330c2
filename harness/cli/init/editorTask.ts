import path from "node:path";
import { globSync } from "tinyglobby";
import { groupBy } from "../../../traces/groupBy.ts";
import { isQuintFile } from "../../quint/origin.ts";
import { findQuintImports } from "../../spec/load/quintImports.ts";
import type { Project } from "../config/project.ts";
import {
  adaptToInstallation,
  currentInstallation,
  pathInProject,
  type Installation,
} from "../session/installation.ts";
import { readReportText } from "../session/userFiles.ts";
import type { NewFile } from "./projectFiles.ts";

// The VS Code task that `init --vscode` writes. Projects keep their copy, so a change to the lines that these
// patterns match breaks the tasks that exist.

/** Tells VS Code which lines of the output are problems. The first matcher that matches a line decides. */
export interface ProblemMatcher {
  readonly owner: string;
  readonly source: string;
  /** The directory of relative paths. With `autoDetect`, a path may also be absolute. */
  readonly fileLocation: readonly ["autoDetect" | "relative", string];
  /** Several patterns match consecutive lines. */
  readonly pattern: ProblemPattern | readonly ProblemPattern[];
}

/** A regular expression, and the numbers of its groups. The default severity is `error`. */
export interface ProblemPattern extends Readonly<
  Partial<Record<"severity" | "code" | "file" | "line" | "column" | "message", number>>
> {
  readonly regexp: string;
}

export interface EditorTask {
  readonly label: string;
  readonly type: "shell";
  readonly command: string;
  readonly group: "test";
  readonly problemMatcher: readonly ProblemMatcher[];
}

export type SpecSources = Pick<Project, "specFile" | "libraries">;

const NAME = "tla-conformance";
const WORKSPACE = "${workspaceFolder}";

/** Returns the task that runs the checks of some systems from the current directory. */
export const createEditorTask = (
  systems: readonly SpecSources[],
  installation: Installation = currentInstallation(),
): EditorTask => ({
  label: NAME,
  type: "shell",
  command: adaptToInstallation("npx tla-conformance run", withoutActivation(installation)),
  group: "test",
  problemMatcher: [
    ...PATH_PATTERNS.map((pattern) => createMatcher(["autoDetect", WORKSPACE], pattern)),
    ...createModuleMatchers(systems),
  ],
});

export const editorTaskFile = (task: EditorTask): NewFile => ({
  file: ".vscode/tasks.json",
  text: `${JSON.stringify({ version: "2.0.0", tasks: [task] }, null, 2)}\n`,
});

/** A task does not activate the project's virtual environment, so the wheel's script is not in its PATH. */
const withoutActivation = (installation: Installation): Installation => {
  const { executable, sitePackages, env } = installation;
  return executable !== null && sitePackages !== undefined && pathInProject(executable) !== null
    ? { ...installation, env: { ...env, PATH: "" } }
    : installation;
};

const createMatcher = (
  fileLocation: ProblemMatcher["fileLocation"],
  pattern: ProblemMatcher["pattern"],
): ProblemMatcher => ({ owner: NAME, source: NAME, fileLocation, pattern });

/**
 * Matches `FILE:LINE: MESSAGE`, with an optional column. A path may contain spaces, but a colon only after a drive
 * letter. It starts with a character other than a space, so that the indentation of a line is significant.
 */
const LOCATED_MESSAGE = String.raw`((?:[A-Za-z]:)?[^\s:"][^:"]*):(\d+)(?::(\d+))?: (.*)$`;

/** Requires an extension or a directory, so that a time or an address in a timeline is not taken for a location. */
const LOOKS_LIKE_PATH = String.raw`(?=(?:[A-Za-z]:)?[^:]*(?:[/\\]|\.[A-Za-z]))`;

/** The patterns of lines that give the path of a file. */
const PATH_PATTERNS: readonly ProblemMatcher["pattern"][] = [
  // An error or a warning.
  {
    regexp: String.raw`^ *(error|warning) ([A-Z]{3}\d+) ${LOCATED_MESSAGE}`,
    severity: 1,
    code: 2,
    file: 3,
    line: 4,
    column: 5,
    message: 6,
  },
  // The event at which a trace fails or should have failed, or the action at which a test of `replay` fails.
  {
    regexp: `^ {2}(?:the config file expects a divergence at )?${LOOKS_LIKE_PATH}${LOCATED_MESSAGE}`,
    file: 1,
    line: 2,
    column: 3,
    message: 4,
  },
  // The first operation of a conflict. After value merging, the report has no other location.
  [
    { regexp: "^ {2}(not linearizable: .*)$", message: 1 },
    { regexp: `^ {4}${LOCATED_MESSAGE}`, file: 1, line: 2, column: 3, message: 4 },
  ],
];

/**
 * Returns the matchers for a false condition or an evaluation error, whose location has no directory. The editor's
 * search for a file is of no use here, because it takes MCRaft.tla for Raft.tla, and also finds copies. So each
 * directory has a matcher for its modules, and that of the first spec also gets the modules that are added later.
 */
const createModuleMatchers = (systems: readonly SpecSources[]): readonly ProblemMatcher[] => {
  const modules = systems.flatMap(listModules);
  const distinct = modules.filter(
    ({ name }, index) => modules.findIndex((other) => other.name === name) === index,
  );
  const mainDirectory = path.resolve(path.dirname(systems[0]?.specFile ?? ""));
  const others = groupBy(
    distinct.filter(
      ({ directory, name }) => directory !== mainDirectory || !new RegExp(`^${ANY_MODULE}$`).test(name),
    ),
    ({ directory }) => directory,
  );
  return [
    ...[...others].map(([directory, files]) =>
      createModuleMatcher(directory, files.map(({ name }) => name.replaceAll(/[^\w/ -]/g, "\\$&")).join("|")),
    ),
    createModuleMatcher(mainDirectory, ANY_MODULE),
  ];
};

const ANY_MODULE = String.raw`[^\s:()"]+\.(?:tla|qnt)`;

interface ModuleFile {
  readonly directory: string;
  /** The path from the directory, as reports print it. */
  readonly name: string;
}

const listModules = ({ specFile, libraries }: SpecSources): readonly ModuleFile[] => {
  const directory = path.resolve(path.dirname(specFile));
  if (isQuintFile(specFile))
    return [specFile, ...findQuintImports(specFile, readReportText)].map((file) => ({
      directory,
      name: toSlashPath(directory, file),
    }));
  return [directory, ...libraries.map((library) => path.resolve(library))].flatMap((cwd) =>
    globSync("*.tla", { cwd })
      .toSorted()
      .map((name) => ({ directory: cwd, name })),
  );
};

const toSlashPath = (from: string, to: string): string => path.relative(from, to).split(path.sep).join("/");

/** The start of an evaluation error, whose location may follow a label, such as the name of a model. */
const BEFORE_ERROR = String.raw` *(?!warning |acknowledged )(?:\S[^:]*: )?`;

/** The start of a false condition, whose location is in parentheses, like that of an untaken branch. */
const BEFORE_CONDITION = String.raw` {4}.*this condition is false: .* \(`;

/** The message is the whole line. */
const createModuleMatcher = (directory: string, names: string): ProblemMatcher =>
  createMatcher(["relative", `${WORKSPACE}/${toSlashPath("", directory)}`.replace(/\/$/, "")], {
    regexp: String.raw`^(?= *(\S.*))(?:${BEFORE_ERROR}|${BEFORE_CONDITION})(${names}):(\d+):(\d+)(?:: |\)$)`,
    message: 1,
    file: 2,
    line: 3,
    column: 4,
  });
