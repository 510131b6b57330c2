import path from "node:path";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { SpecModel } from "../syntax/expression.ts";
import { moduleText, RESERVED_PREFIX } from "../generate/moduleText.ts";
import { parseSpecModel } from "../syntax/specModel.ts";
import { isIdentifier } from "../values/value.ts";
import { repeatProgress } from "../../common/throttleProgress.ts";
import type { ParseLimits } from "../../tlc/parseLimits.ts";
import { exportXml, stoppedSanyProblem } from "../../tlc/sany.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import {
  createModuleDirectory,
  writeModules,
  type SpecModules,
  hasChecksums,
  instancedTranslations,
} from "./modules.ts";
import { quoteDefinition, type ConfigDefinitions } from "./configDefinitions.ts";
import type { QuintOptions } from "../../quint/origin.ts";
import { writeGenerated } from "../../common/generatedFile.ts";

/** The paths of a spec's files. */
export interface SpecFiles {
  readonly specFile: string;
  /** For a Quint spec, which has no cfg, this is the spec file again. */
  readonly cfgFile: string;
  readonly quint?: QuintOptions | undefined;
  /** Bounds the length of the behaviours of a Quint spec. Only for model checking. */
  readonly maxSteps?: number | undefined;
  /** Whether the module of a Quint spec includes the definitions that its model does not use. Only for traces. */
  readonly needsAllDefinitions?: boolean | undefined;
  /** The directories and jars that contain additional modules. */
  readonly libraries?: readonly string[];
  readonly definitions?: ConfigDefinitions | undefined;
}

/** Returns the name of a model: that of its cfg, or of the main module of a Quint spec. */
export const modelName = ({ cfgFile, quint }: Pick<SpecFiles, "cfgFile" | "quint">): string =>
  quint?.main ?? path.basename(cfgFile).replace(/\.(?:cfg|qnt)$/, "");

/** The options for parsing a spec with SANY. */
export interface ParseOptions extends ParseLimits {
  readonly toolchain: Toolchain;
  /** The directory for SANY's output. */
  readonly runDir: string;
  /** The heap size of the TLC runs that follow, so that they can share a JVM with SANY. */
  readonly memoryMiB?: number;
  /** Called once SANY is running, so that the caller can do other work in the meantime. */
  readonly whileParsing?: () => void;
}

export interface ModelSource extends SpecFiles, ParseOptions {
  readonly modules: SpecModules;
}

/**
 * The name of a module that only extends the spec, and therefore sees the same definitions as generated
 * modules do.
 */
const WRAPPER_MODULE = `${RESERVED_PREFIX}View`;

/**
 * Parses a spec with SANY and returns its semantic model. SANY's XML does not mark LOCAL definitions, so this
 * function parses a wrapper module that extends the spec. If that fails, the spec is parsed by itself, so
 * that the problems (SPC03x, TLC002) refer to the spec.
 */
export const loadModel = async (source: ModelSource): Promise<Result<SpecModel>> => {
  const stopProgress = repeatProgress(
    source.progress,
    () => `parsing ${path.basename(source.specFile)} with SANY`,
  );
  try {
    return await parseModules(source);
  } catch (error) {
    if (source.signal?.aborted !== true) throw error;
    return failure(stoppedSanyProblem("aborted", source));
  } finally {
    stopProgress();
  }
};

const parseModules = async (source: ModelSource): Promise<Result<SpecModel>> => {
  const { specFile, modules, runDir, toolchain, memoryMiB, whileParsing, signal, parseTimeoutSeconds } =
    source;
  const { root, extension } = modules;
  if (!isIdentifier(root)) return failure(invalidNameProblem(specFile, root));
  const absoluteRunDir = path.resolve(runDir);
  if (isUnsupportedPath(absoluteRunDir)) return failure(unsupportedPathProblem(specFile, absoluteRunDir));
  const directory = await createModuleDirectory(runDir);
  const rootCopy = await writeModules(directory, modules);
  const wrapperFile = path.join(directory, `${WRAPPER_MODULE}.tla`);
  await writeGenerated(wrapperFile, moduleText(WRAPPER_MODULE, [`EXTENDS ${extension ?? root}`]));
  const exportResult = await exportXml({
    toolchain,
    runDir,
    memoryMiB,
    signal,
    parseTimeoutSeconds,
    sourceBytes: [...modules.byName.values()].reduce((total, { bytes }) => total + bytes.length, 0),
    module: wrapperFile,
    extendedModule: extension === undefined ? rootCopy : path.join(directory, `${extension}.tla`),
    onStarted: whileParsing,
    warningSources: [
      ...(hasChecksums(modules) ? [wrapperFile] : []),
      ...instancedTranslations(modules).map((name) => path.join(directory, `${name}.tla`)),
    ],
  });
  if (!exportResult.ok) return failure(...mapToUserFiles(exportResult.problems, source));
  return success({
    ...(await parseSpecModel(exportResult.value.xml, root, signal)),
    staleTranslationWarnings: exportResult.value.warnings,
  });
};

/**
 * Returns whether SANY would misread a directory path. SANY splits path lists at the delimiter and reads
 * names line by line.
 */
const isUnsupportedPath = (directory: string): boolean =>
  [path.delimiter, "\n", "\r"].some((character) => directory.includes(character));

const unsupportedPathProblem = (file: string, directory: string): Problem => ({
  code: "SPC039",
  file,
  message: `TLC cannot read modules from a directory whose path contains a "${path.delimiter}" or a line break: ${JSON.stringify(directory)}`,
  repair: "Choose another output directory with --out-dir.",
});

const invalidNameProblem = (file: string, name: string) => ({
  code: "SPC036",
  file,
  message: `the name of this file, ${JSON.stringify(name)}, is not a valid module name`,
  repair: "Name the file after its module, using only letters, digits and _.",
});

/** The file name of an unchanged copy of the user's cfg. */
export const CFG_COPY: string = `${RESERVED_PREFIX}Model.cfg`;

/**
 * Maps the locations in problems from TLC or SANY back from the copies to the user's files. An error in a
 * generated module is always a bug in this tool (BUG001). An error in a generated cfg is attributed to the
 * user's cfg, because it contains the user's constants.
 */
export const mapToUserFiles = (
  problems: readonly Problem[],
  { modules, cfgFile }: { readonly modules: SpecModules; readonly cfgFile: string },
): readonly Problem[] =>
  problems.map((problem) => {
    const { file, code, message, repair } = problem;
    if (file === undefined) return problem;
    const { name, ext: extension } = path.parse(file);
    const userModule = extension === ".tla" ? modules.byName.get(name) : undefined;
    if (userModule !== undefined && name === modules.extension && modules.definitionsPlace)
      return quoteDefinition(problem, String(userModule.bytes), modules.definitionsPlace);
    if (userModule !== undefined) return { ...problem, file: userModule.file };
    if (name + extension === CFG_COPY) return { ...problem, file: cfgFile };
    if (!name.startsWith(RESERVED_PREFIX)) return problem;
    return extension === ".cfg"
      ? { code, file: cfgFile, message, repair }
      : generatedModuleProblem(problem, file);
  });

const generatedModuleProblem = ({ message, line }: Problem, file: string): Problem => ({
  code: "BUG001",
  file,
  line,
  message: `a generated module is invalid, which is a bug in tla-conformance and not in the spec: ${message}`,
  repair: `Please report the bug and attach the directory ${path.dirname(file)}, which contains everything needed to reproduce it.`,
});
