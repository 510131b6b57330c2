import { mkdir, opendir, readdir, readFile, stat } from "node:fs/promises";
import path from "node:path";
import { allOf, failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { RESERVED_PREFIX } from "../generate/moduleText.ts";
import { embeddedParts } from "./embedded.ts";
import { moduleDirectories, outdatedCopyProblem, toolboxOriginals } from "./toolbox.ts";
import type { Notation } from "../../common/notation.ts";
import { errorCode } from "../../common/files.ts";
import { findCodeEncodingError, encodingProblem, readTlaSource } from "./readInput.ts";
import { moduleCode } from "../../tlc/comments.ts";
import { reachedModules } from "../../tlc/imports.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { systemProblem } from "../../../traces/files/regularFile.ts";
import { normalizeText } from "../../../traces/files/textEncoding.ts";
import { JAR_MODULE_PATH } from "../../tlc/jar.ts";
import { readZip } from "../../tlc/zip.ts";
import {
  DEFINITIONS_MODULE,
  registerDefinitions,
  type DefinitionsPlace,
} from "../../common/definitionsPlace.ts";
import { createDefinitionsModule, type ConfigDefinitions } from "./configDefinitions.ts";
import type { QuintOrigin } from "../../quint/origin.ts";
import { writeGenerated } from "../../common/generatedFile.ts";

/**
 * The modules of a spec, by name. TLC and SANY only read copies of them, because TLC would run any Java
 * classes next to a module, and because a file may change while a command is running.
 */
export interface SpecModules {
  /** The name of the root module, which may differ from its file name. */
  readonly root: string;
  /** The module that extends the root with the definitions of the config file, if it has any. */
  readonly extension?: string;
  readonly definitionsPlace?: DefinitionsPlace;
  readonly byName: ReadonlyMap<string, SpecModule>;
  readonly warnings: readonly Problem[];
  /** The user's libraries that may contain Java classes. TLC runs no other classes of the user. */
  readonly classPath: readonly string[];
  /** Set if the root module was translated from another language. */
  readonly notation?: Notation;
  /** Set if that language is Quint. */
  readonly quint?: QuintOrigin;
}

const SPEC_FILE = {
  code: "SPC001",
  noun: "spec",
  maxBytes: 4 * 1024 * 1024,
  repair: "Name a readable .tla file as the spec.",
};

/**
 * Reads a spec and every module that it may use, which is any available module whose name occurs as a word in
 * a module that has already been read. This overapproximates the dependencies but needs no parser. Modules
 * next to the spec take precedence, followed by the user's libraries in order and the other modules in the spec's file. Fails with SPC001, SPC036 or
 * SPC040.
 *
 * `tlcJars` are the jars from which TLC loads modules by itself. Those modules may need one of the user's.
 */
export const readModules = async (
  specFile: string,
  libraries: readonly string[] = [],
  tlcJars: readonly string[] = [],
  definitions?: ConfigDefinitions,
): Promise<Result<SpecModules>> => {
  if (path.extname(specFile) !== ".tla") return failure(wrongExtensionProblem(specFile));
  const rootText = await readTlaSource(specFile, SPEC_FILE);
  if (!rootText.ok) return rootText;
  const userLibraries = allOf(await Promise.all(libraries.map(openLibrary)));
  if (!userLibraries.ok) return userLibraries;
  const directories = moduleDirectories(specFile);
  const conventionalLibraries = await openConventionalLibraries(directories);
  const specDirectories = await Promise.all(directories.map(openDirectory));
  const sources = [
    ...userLibraries.value,
    ...conventionalLibraries,
    openEmbedded(specFile, rootText.value),
    findStub,
  ];
  const fileName = path.basename(specFile, ".tla");
  const root = HEADER.exec(rootText.value)?.[1] ?? fileName;
  const byName = new Map<string, SpecModule>([
    [root, { file: specFile, bytes: Buffer.from(rootText.value) }],
  ]);
  const extension = definitions && (await createDefinitionsModule(definitions, root));
  if (extension?.ok === false) return extension;
  if (extension !== undefined) {
    const { text, place } = extension.value;
    byName.set(DEFINITIONS_MODULE, { file: place.file, bytes: Buffer.from(text) });
    registerDefinitions(place);
  }
  const tlcLibraries = (await Promise.all(tlcJars.map(openJar))).flatMap((library) => library ?? []);
  const reached = new Map(byName);
  // The map grows during the iteration.
  for (const [, { bytes }] of reached)
    for (const name of extractWords(bytes)) {
      if (reached.has(name) || name.startsWith(RESERVED_PREFIX)) continue;
      const userModule =
        (await findModule(specDirectories, name)) ??
        (BUILT_IN_MODULES.has(name) ? undefined : await findModule(sources, name));
      if (userModule !== undefined) byName.set(name, userModule);
      const module = userModule ?? (await findModule(tlcLibraries, name));
      if (module !== undefined) reached.set(name, module);
    }
  const encodingProblems = findEncodingProblems(byName);
  if (encodingProblems.length > 0) return failure(...encodingProblems);
  const warnings = [
    ...(root === fileName ? [] : [nameMismatchProblem(specFile, root)]),
    ...(await outdatedCopyProblems(specFile, byName)),
  ];
  const classPath = await findClassPath(libraries);
  return success({
    root,
    byName,
    warnings,
    classPath,
    ...(extension && { extension: DEFINITIONS_MODULE, definitionsPlace: extension.value.place }),
  });
};

const findEncodingProblems = (byName: SpecModules["byName"]): readonly Problem[] =>
  [...byName.values()].flatMap(({ file, bytes, problem }) => {
    if (problem !== undefined) return [problem];
    const encodingError = findCodeEncodingError(bytes);
    return encodingError === undefined ? [] : [encodingProblem(file, SPEC_FILE, encodingError)];
  });

const findClassPath = async (libraries: readonly string[]): Promise<readonly string[]> => {
  const classPath: string[] = [];
  for (const library of libraries) if (await mayHaveClasses(library)) classPath.push(path.resolve(library));
  return classPath;
};

/** Compares the modules in the directory of a Toolbox model with their originals. */
const outdatedCopyProblems = async (
  specFile: string,
  byName: SpecModules["byName"],
): Promise<readonly Problem[]> => {
  const originals = toolboxOriginals(specFile);
  if (originals === undefined) return [];
  const textOf = ({ bytes }: SpecModule): string => bytes.toString().replaceAll("\r\n", "\n");
  const problems: Problem[] = [];
  for (const [name, { file }] of byName) {
    // MC is generated, so a module of that name among the originals is unrelated.
    if (name === "MC") continue;
    const copy = await readModule(path.join(path.dirname(specFile), `${name}.tla`));
    const original = await readModule(path.join(originals, `${name}.tla`));
    if (copy !== undefined && original !== undefined && textOf(copy) !== textOf(original))
      problems.push(outdatedCopyProblem(copy.file, original.file, file !== original.file));
  }
  return problems;
};

/** A directory with more entries than this is assumed to contain classes. */
const MAX_SCANNED_ENTRIES = 2000;

/**
 * Returns whether a library may contain Java classes. A library without classes needs no separate JVM, and
 * verdicts that depend on it can be cached.
 */
const mayHaveClasses = async (library: string): Promise<boolean> => {
  let entryCount = 0;
  try {
    for await (const entry of await opendir(library, { recursive: true }))
      if (entry.name.endsWith(".class") || entry.isSymbolicLink() || (entryCount += 1) > MAX_SCANNED_ENTRIES)
        return true;
    return false;
  } catch {
    return true;
  }
};

/** TLC has built-in Java implementations of these modules, which take precedence over any library. */
const BUILT_IN_MODULES = new Set(
  "Naturals Integers Reals Sequences FiniteSets Bags TLC Randomization RealTime Toolbox".split(" "),
);

/** The subdirectories in which third-party modules are conventionally stored. */
const LIBRARY_DIRECTORIES = ["lib", "library", "modules"];

const openConventionalLibraries = (directories: readonly string[]): Promise<readonly Library[]> =>
  Promise.all(
    directories.flatMap((directory) =>
      LIBRARY_DIRECTORIES.map((name) => openDirectory(path.join(directory, name))),
    ),
  );

const findModule = async (sources: readonly Library[], name: string): Promise<SpecModule | undefined> => {
  for (const source of sources) {
    const module = await source(name);
    if (module !== undefined) return module;
  }
  return undefined;
};

const findStub: Library = (name) =>
  Promise.resolve(name === "TLAPS" ? { file: "TLAPS.tla", bytes: Buffer.from(TLAPS_STUB) } : undefined);

/**
 * Creates a new directory for copies of modules. An existing directory might belong to the user or contain
 * another spec's modules.
 */
export const createModuleDirectory = async (parent: string): Promise<string> => {
  await mkdir(parent, { recursive: true });
  for (let number = 1; ; number += 1) {
    const directory = path.join(parent, number === 1 ? "spec" : `spec-${number}`);
    try {
      await mkdir(directory);
      return directory;
    } catch (error) {
      if (errorCode(error) !== "EEXIST") throw error;
    }
  }
};

/** Writes copies of the modules to a directory for TLC and SANY, and returns the path of the root module. */
export const writeModules = async (directory: string, { root, byName }: SpecModules): Promise<string> => {
  const file = (name: string): string => path.join(directory, `${name}.tla`);
  await mkdir(directory, { recursive: true });
  await Promise.all([...byName].map(([name, { bytes }]) => writeGenerated(file(name), bytes)));
  return file(root);
};

/** Returns the path of the user's file for a module, or only a file name for a module that ships with TLC. */
export const fileOfModule = ({ byName }: SpecModules, module: string): string =>
  byName.get(module)?.file ?? `${module}.tla`;

/** Returns the modules that plain TLC cannot read from the user's files, because this tool has written them or they are misnamed. */
export const generatedModules = ({ root, extension, byName, notation }: SpecModules): readonly string[] =>
  [...byName].flatMap(([name, { file, translation }]) =>
    name === extension ||
    translation ||
    (name === root && (notation || path.basename(file) !== `${name}.tla`))
      ? [name]
      : [],
  );

type ModuleSources = Pick<SpecModules, "byName">;

/** Returns the text of one of the spec's modules, or "" for any other module. */
export const textOfModule = ({ byName }: ModuleSources, module: string): string =>
  byName.get(module)?.bytes.toString() ?? "";

/** Creates a function that returns the source text of a range, joined into one line. */
export const createSourceReader = (modules: ModuleSources): ((range: SourceRange) => string) => {
  const files = new Map<string, readonly string[]>();
  return (range) => {
    const { module } = range;
    const lines = files.get(module) ?? textOfModule(modules, module).split(/\r?\n/).map(expandTabs);
    files.set(module, lines);
    return sliceRange(lines, range);
  };
};

const TAB_WIDTH = 8;

/** Expands tabs, because SANY counts columns as a terminal displays them. */
const expandTabs = (line: string): string => {
  const [first = "", ...rest] = line.split("\t");
  return rest.reduce((text, part) => text + " ".repeat(TAB_WIDTH - (text.length % TAB_WIDTH)) + part, first);
};

const sliceRange = (lines: readonly string[], { line, column, endLine, endColumn }: SourceRange): string =>
  lines
    .slice(line - 1, endLine)
    .map((text, index, rangeLines) => {
      const from = index === 0 ? column - 1 : 0;
      const to = index === rangeLines.length - 1 ? endColumn : text.length;
      return text.slice(from, to).trim();
    })
    .join(" ");

/**
 * Returns the names and strings of a spec in the order in which TLC encounters them: in the cfg, then in the
 * root module, then in the modules that it uses. `usedModules` lists the modules that SANY read.
 *
 * TLC sorts strings, model values and record fields in this order. The order determines what CHOOSE returns
 * and whether two records with differently typed fields are comparable, so a generated module must reproduce
 * it to get the same results as the spec.
 */
export const nameOrder = (
  cfgNames: readonly string[],
  modules: Pick<SpecModules, "root" | "extension" | "byName">,
  usedModules: readonly string[],
): readonly string[] => {
  const names = new Set(cfgNames);
  // The definitions of the config file come last, so that they do not change what the spec's CHOOSE returns.
  for (const start of [modules.root, modules.extension ?? []].flat()) {
    const reached = new Set([start]);
    // Modules are added during the iteration.
    for (const module of reached)
      for (const name of extractNames(textOfModule(modules, module))) {
        names.add(name);
        if (usedModules.includes(name)) reached.add(name);
      }
  }
  return [...names].filter((name) => UNESCAPED_TEXT.test(name));
};

/** Matches text that needs no escaping in a string literal. */
const UNESCAPED_TEXT = /^[ !#-[\]-~]+$/;

/**
 * Matches names and strings. It also consumes `\in`, `]_` and `WF_`, so that these are not mistaken for parts
 * of names.
 */
const TOKEN = /\\[A-Za-z]+|\]_|[WS]F_|"((?:[^"\\\n]|\\.)*)"|(\w*[A-Za-z_]\w*)/g;

/** Returns the names and strings in a module. */
const extractNames = (text: string): readonly string[] =>
  [...moduleCode(text).matchAll(TOKEN)].flatMap(([, string, name]) => string ?? name ?? []);

const HEADER = /-{4,}[ \t]*MODULE\s+(\w+)/;

const extractWords = (bytes: Buffer): ReadonlySet<string> => new Set(bytes.toString("latin1").match(/\w+/g));

const wrongExtensionProblem = (file: string): Problem => ({
  code: "SPC036",
  message: "TLC reads only files that end in .tla",
  file,
  repair: "Rename it to end in .tla.",
});

const nameMismatchProblem = (file: string, root: string): Problem => ({
  code: "SPC036",
  file,
  message: `the file ${path.basename(file)} contains the module ${root} and is read under that name; standalone TLC would reject it`,
  repair: `Rename the file to ${root}.tla.`,
});

/**
 * The proof backends and tactics (as in BY SMT, PTL) that the stub of the TLAPS module defines. The stub is
 * used if the real module is missing. TLC ignores proofs, so only the names matter.
 */
const PROOF_METHODS = (
  "SMT Z3 CVC3 CVC4 Yices veriT Cooper Zenon SlowZenon SlowerZenon VerySlowZenon SlowestZenon Isa Auto Force Blast Spass " +
  "SimpleArithmetic SimplifyAndSolve Simplification AutoUSE PTL PropositionalTemporalLogic LS4 AllProvers AllSMT AllIsa " +
  "IsaWithSetExtensionality ExpandENABLED ExpandCdot Lambdify ENABLEDaxioms ENABLEDrewrites ENABLEDrules LevelComparison"
).split(" ");

const TIMED_PROOF_METHODS =
  "SMTT Z3T CVC3T CVC4T YicesT veriTT ZenonT IsaT SpassT AllProversT AllSMTT AllIsaT".split(" ");

const TLAPS_STUB = [
  "---- MODULE TLAPS ----",
  ...PROOF_METHODS.map((name) => `${name} == TRUE`),
  ...[...TIMED_PROOF_METHODS, "IsaM"].map((name) => `${name}(choice) == TRUE`),
  "IsaMT(tactic, seconds) == TRUE",
  "THEOREM SetExtensionality == \\A S, T : (\\A x : x \\in S <=> x \\in T) => S = T OBVIOUS",
  "THEOREM NoSetContainsEverything == \\A S : \\E x : x \\notin S OBVIOUS",
  "====",
  "",
].join("\n");

/** The source of one module of a spec. */
export interface SpecModule {
  /** The path of the original file. Problems refer to this path rather than to the copy that TLC reads. */
  readonly file: string;
  /** The content in UTF-8, regardless of the file's encoding. */
  readonly bytes: Buffer;
  /** Why the file cannot be turned into text. It is an error only if the spec names the module. */
  readonly problem?: Problem;
  /** Set if `bytes` has a PlusCal translation that the file lacks: its lines, and by how many the text grew. */
  readonly translation?: Readonly<Record<"algorithmLine" | "first" | "last" | "added", number>>;
}

/** Returns a module by name, if the library has it. */
type Library = (name: string) => Promise<SpecModule | undefined>;

/** Opens a directory or a jar that the user specified. Fails with SPC040. */
const openLibrary = async (library: string): Promise<Result<Library>> => {
  const stats = await stat(library).catch(() => undefined);
  if (stats?.isDirectory() === true) return success(await openDirectory(library));
  const jar = stats?.isFile() === true ? await openJar(library) : undefined;
  return jar === undefined ? failure(invalidLibraryProblem(library)) : success(jar);
};

/** Opens the modules that follow the first one in a file as a library. */
const openEmbedded = (file: string, text: string): Library => {
  const modules = new Map(
    [...embeddedParts(text, "MODULE")].map(([name, part]) => [name, { file, bytes: Buffer.from(part) }]),
  );
  return (name) => Promise.resolve(modules.get(name));
};

/** Opens a directory as a library. A missing directory is treated as empty. */
const openDirectory = async (directory: string): Promise<Library> => {
  const names = new Set(await readdir(directory).catch(() => []));
  return (name) =>
    names.has(`${name}.tla`) ? readModule(path.join(directory, `${name}.tla`)) : Promise.resolve(undefined);
};

/**
 * Reads a module. Returns undefined for a non-regular or oversized file, which is probably not the module
 * that the user means. If it is, SANY reports the module as missing.
 */
const readModule = async (file: string): Promise<SpecModule | undefined> => {
  const stats = await stat(file).catch(() => undefined);
  if (stats?.isFile() !== true || stats.size > SPEC_FILE.maxBytes) return undefined;
  return toModule(file, await readFile(file));
};

const toModule = (file: string, bytes: Buffer): SpecModule => {
  try {
    return { file, bytes: normalizeText(bytes) };
  } catch (error) {
    const problem = systemProblem(file, error);
    return { file, bytes: Buffer.alloc(0), problem: { ...problem, code: SPEC_FILE.code } };
  }
};

const openJar = async (jar: string): Promise<Library | undefined> => {
  const zipOptions = { filter: (name: string) => JAR_MODULE_PATH.test(name), maxBytes: SPEC_FILE.maxBytes };
  // A file that is not a valid zip file is not a library.
  const entries = await readZip(jar, zipOptions).catch(() => undefined);
  if (entries === undefined) return undefined;
  const modules = new Map(
    [...entries].map(([entry, bytes]) => [
      JAR_MODULE_PATH.exec(entry)?.[1],
      toModule(`${jar}!/${entry}`, bytes),
    ]),
  );
  return (name) => Promise.resolve(modules.get(name));
};

const invalidLibraryProblem = (file: string): Problem => ({
  code: "SPC040",
  file,
  message: "a library must be a directory of modules or a jar, but this path is neither",
  repair: "Check the paths passed to --library or listed under libraries in the config file.",
});

const CHECKSUMS = /\\\*+\s*BEGIN TRANSLATION.*\bch(?:ec)?ksum.*/gi;

const hasChecksum = ({ bytes }: SpecModule): boolean => bytes.toString("latin1").search(CHECKSUMS) >= 0;

/** Returns whether any module has a PlusCal translation with checksums. */
export const hasChecksums = (modules: SpecModules): boolean => [...modules.byName.values()].some(hasChecksum);

/** Returns the modules with checksums that only `INSTANCE` reaches. SANY checks those only if it parses them alone. */
export const instancedTranslations = (modules: SpecModules): readonly string[] => {
  const translated = [...modules.byName].flatMap(([name, module]) => (hasChecksum(module) ? name : []));
  if (translated.length === 0) return [];
  const codeOf = (name: string): string => moduleCode(textOfModule(modules, name));
  const extended = reachedModules(modules.extension ?? modules.root, ["extends"], codeOf);
  return translated.filter((name) => !extended.includes(name));
};

/**
 * Disables the checksums of PlusCal translations. Otherwise TLC would parse the PlusCal again in every run
 * only to repeat SANY's warning, which takes longer than parsing the TLA+.
 */
export const withoutChecksums = memoizeByIdentity((modules: SpecModules): SpecModules => {
  const disableChecksum = (line: string): string =>
    line.replaceAll(/\bchksum(?=\((?:pcal|tla)\))/g, "unused");
  const byName = [...modules.byName].map(([name, module]) => {
    const text = module.bytes.toString("latin1").replaceAll(CHECKSUMS, disableChecksum);
    return [name, { ...module, bytes: Buffer.from(text, "latin1") }] as const;
  });
  return { ...modules, byName: new Map(byName) };
});
