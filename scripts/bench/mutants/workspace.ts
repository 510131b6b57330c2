import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { globSync } from "tinyglobby";
import { cacheDirectory, packageFile, packageRoot } from "../../../harness/common/files.ts";

/** It is installed on first use, because it would add 25 MB to `npm ci`. Another version numbers mutants differently. */
const INSTRUMENTER = { name: "@stryker-mutator/instrumenter", version: "9.6.1" };

const MUTATED_FILES = [
  "impl/elector/*.ts",
  "impl/ledger/*.ts",
  "impl/broker/{core,codec}.ts",
  "!**/*.test.ts",
];

/** The limit for one command, because a mutant may loop forever. */
const TIMEOUT_MS = 300_000;

export interface Mutant {
  readonly id: string;
  /** The location, the original code and its replacement. */
  readonly description: string;
}

interface SourceFile {
  readonly name: string;
  readonly content: string;
}

/** Lines and columns count from 0. */
interface StrykerMutant {
  readonly id: string;
  readonly fileName: string;
  readonly replacement: string;
  readonly location: Readonly<Record<"start" | "end", { readonly line: number; readonly column: number }>>;
}

interface Stryker {
  readonly Instrumenter: new (logger: object) => {
    instrument: (
      files: readonly SourceFile[],
      options: object,
    ) => Promise<{ files: readonly SourceFile[]; mutants: readonly StrykerMutant[] }>;
  };
}

/** Builds a copy of the repository that contains all mutants, of which `runNode` switches one on. */
export const createWorkspace = async (directory: string): Promise<readonly Mutant[]> => {
  const { stdout } = await execa("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
    cwd: packageRoot(),
  });
  for (const file of [...stdout.split("\0"), "dist"])
    if (file !== "" && existsSync(packageFile(file)))
      cpSync(packageFile(file), path.join(directory, file), { recursive: true });
  symlinkSync(packageFile("node_modules"), path.join(directory, "node_modules"), "junction");
  const sources = globSync(MUTATED_FILES, { cwd: directory })
    .sort()
    .map((name) => ({ name, content: readFileSync(path.join(directory, name), "utf8"), mutate: true }));
  const { Instrumenter } = await loadStryker();
  const logger = {
    debug: () => undefined,
    info: () => undefined,
    warn: console.warn,
    isDebugEnabled: () => false,
  };
  const { files, mutants } = await new Instrumenter(logger).instrument(sources, {
    plugins: null,
    excludedMutations: [],
    ignorers: [],
  });
  for (const { name, content } of files) writeFileSync(path.join(directory, name), content);
  await execa(process.execPath, ["scripts/build.js"], { cwd: directory });
  return mutants.map((mutant) => ({ id: mutant.id, description: describeMutant(mutant, sources) }));
};

const loadStryker = async (): Promise<Stryker> => {
  const { name, version } = INSTRUMENTER;
  const prefix = path.join(cacheDirectory(process.env), `stryker-${version}`);
  mkdirSync(prefix, { recursive: true });
  if (!existsSync(path.join(prefix, "package-lock.json")))
    await execa("npm", [
      "install",
      "--prefix",
      prefix,
      "--ignore-scripts",
      "--no-audit",
      `${name}@${version}`,
    ]);
  return (await import(
    pathToFileURL(createRequire(path.join(prefix, "package.json")).resolve(name)).href
  )) as Stryker;
};

const describeMutant = (
  { fileName, replacement, location: { start, end } }: StrykerMutant,
  sources: readonly SourceFile[],
): string => {
  const line = sources.find(({ name }) => name === fileName)?.content.split("\n")[start.line] ?? "";
  const original =
    start.line === end.line ? line.slice(start.column, end.column) : `${line.slice(start.column)} ...`;
  return `${fileName}:${start.line + 1}:${start.column + 1}  ${original}  ->  ${replacement.replaceAll(/\s+/gu, " ").slice(0, 100)}`;
};

/** Runs Node in the workspace. Its child processes inherit the mutant. */
export const runNode = (
  args: readonly string[],
  mutant: Mutant | undefined,
  { directory, signal }: { readonly directory: string; readonly signal: AbortSignal },
) =>
  execa(process.execPath, args, {
    cwd: directory,
    env: { __STRYKER_ACTIVE_MUTANT__: mutant?.id },
    timeout: TIMEOUT_MS,
    cancelSignal: signal,
    reject: false,
  });
