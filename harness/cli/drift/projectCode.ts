import { statSync } from "node:fs";
import path from "node:path";
import { authorNameOf } from "../../check/convert/authoredNames.ts";
import { realPath } from "../../common/files.ts";
import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { signatureOf } from "../../spec/actions/specSignature.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isGeneratedTypes } from "../commands/types.ts";
import type { Project } from "../config/project.ts";
import { commandError } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { expandGlobs } from "../session/userFiles.ts";
import { isInProgrammingLanguage } from "./codeExtensions.ts";
import { scanSources, type SourceScan } from "./scanSources.ts";
import { CLIENT_FILE, listProjectFiles } from "./sourceFiles.ts";

/** Returns the name by which code refers to an action. A link cannot contain a qualified name. */
export const linkNameOf = (action: string, spec: LoadedSpec): string => {
  const authorName = authorNameOf(signatureOf(spec)?.actions ?? [], action);
  return authorName.includes("::") ? action : authorName;
};

/** Anonymous disjuncts of Next are excluded, because code cannot refer to them. */
export const listActionNames = (spec: LoadedSpec): readonly string[] => [
  ...new Set(
    leafOccurrences(spec).flatMap(({ name, isAnonymous }) => (isAnonymous ? [] : linkNameOf(name, spec))),
  ),
];

export const directoryOf = (project: Project | undefined): string =>
  path.dirname(path.resolve(project?.file ?? "none"));

/** Scans the files that some projects share. */
export const scanCode = (
  projects: readonly Project[],
  files: readonly string[],
  actionNames: readonly string[],
  { cache }: Session,
): SourceScan =>
  scanSources(directoryOf(projects[0]), files, {
    actionNames,
    drivers: projects.map(driverPath),
    isGenerated: isGeneratedTypes,
    cache: cache?.sourceScan([directoryOf(projects[0]), ...(projects[0]?.code ?? [])].join("\n")),
  });

/** Paths relative to the project's directory, in the order of `code`. */
interface CodeFiles {
  /** The files that are in a programming language, or that `code` names. Reports may quote only these. */
  readonly code: readonly string[];
  /** Also has the files of unknown kinds, in which `drift` accepts explicit links. */
  readonly all: readonly string[];
}

/** Lists the source files of a project. Throws USE071 and USE074. */
export const listCodeFiles = async (project: Project): Promise<CodeFiles> => {
  const directory = directoryOf(project);
  const files = new Set(project.code === undefined ? await findSourceFiles(directory) : []);
  const named = new Set<string>();
  for (const entry of project.code ?? []) {
    const paths = await expandGlobs([entry]);
    const matches = (await Promise.all(paths.map(listEntry))).flat();
    if (matches.length === 0)
      throw commandError({
        code: "USE074",
        file: project.file ?? undefined,
        message: `\`code\` lists ${path.relative(directory, entry) || "."}, which matches no source file`,
        repair: "Correct the path, which is relative to the config file.",
      });
    for (const file of matches) files.add(path.relative(directory, file));
    // Like a directory, `src/**` says nothing about the kinds of its files.
    if (!OPEN_ENDED.test(entry)) for (const file of paths) named.add(path.relative(directory, file));
  }
  const all = withinLimit([...files], directory);
  const code = all.filter((file) => named.has(file) || isInProgrammingLanguage(path.join(directory, file)));
  return { code, all };
};

/** Matches a glob pattern that ends with a star, or has an alternative that does. */
const OPEN_ENDED = /\*(?:$|[,}/]$|,)/;

const listEntry = async (entry: string): Promise<readonly string[]> => {
  const stats = statSync(entry, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true) return stats === undefined ? [] : [entry];
  return (await findSourceFiles(entry)).map((file) => path.join(entry, file));
};

/** Matches the files that are not implementation code: tests, data, documentation and specs. */
const NON_SOURCE_FILES =
  /(?:^|\/)(?:tests?|__tests__|fixtures)\/|[._-]test\.|_spec\.|(?:^|[^a-z]|unit|conf|doc)tests?\.\w+$|(?:^|\/)test_|\.(?:tla|qnt|cfg|md|mdx|rst|adoc|txt|html?|css|svg|png|jpe?g|gif|pdf|json|ndjson|jsonl|lock|toml|ya?ml|xml|csv|log|gz|zip|jar|class|map|out)$/i;
/** Matches `LockTest.java`, but not `latest.js` or `CONTEST.C`. */
const TEST_CLASS_FILE = /Tests?\.\w+$/;
const MAX_FILES = 50_000;

const findSourceFiles = async (directory: string): Promise<readonly string[]> => {
  const allFiles = await listProjectFiles(directory);
  // A subdirectory with its own config file is a separate project.
  const nestedProjects = allFiles.flatMap((file) => /^(.+\/)conformance\.config\.\w+$/.exec(file)?.[1] ?? []);
  return allFiles
    .filter(
      (file) =>
        !NON_SOURCE_FILES.test(file) &&
        !TEST_CLASS_FILE.test(file) &&
        !CLIENT_FILE.test(file) &&
        !nestedProjects.some((prefix) => file.startsWith(prefix)),
    )
    .sort();
};

const withinLimit = (files: readonly string[], directory: string): readonly string[] => {
  if (files.length <= MAX_FILES) return files;
  throw commandError({
    code: "USE071",
    file: directory,
    message: `the directory has ${files.length} source files; drift reads at most ${MAX_FILES}`,
    repair: "List the code that the spec describes under `code` in the config file.",
  });
};

const driverPath = ({ driver }: Project): string | null =>
  typeof driver === "string" ? realPath(driver) : null;
