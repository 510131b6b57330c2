import { readdir, rm, rmdir } from "node:fs/promises";
import path from "node:path";
import { moduleDirectories } from "../../spec/load/toolbox.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { ItfValue } from "../../../traces/format/itf.ts";
import type { Problem } from "../../../traces/problem.ts";
import { errorCode, readFileStart, type NewFile } from "../../common/files.ts";
import { writeOutputs } from "../../common/outputFiles.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { toItf, type TlaValue } from "../../spec/values/value.ts";
import { quoteCommand, errorToString } from "../../common/text.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { forUserShell } from "../../tlc/javaEnvironment.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { findImpureNames } from "../../tlc/outputCache.ts";
import { noStatisticsOption, finalFieldOptions, NO_HOST_LOOKUP } from "../../tlc/program.ts";
import { buildIntegerJar } from "../../tlc/supportJar.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import type { WitnessReport } from "../checkReport.ts";
import type { Witness } from "../search/witness.ts";
import { recheckUnlessCached, type WitnessInputs } from "./cachedRecheck.ts";
import { toWitnessEntries, type WitnessEntry, type Fields } from "./entries.ts";
import { largeIntegerUse } from "./largeIntegers.ts";
import {
  MAX_DATA_CHARACTERS,
  WITNESS_MARK,
  generateWitnessModules,
  mappedValuesNote,
} from "./witnessModules.ts";
import { generatedModules, textOfModule } from "../../spec/load/modules.ts";

/**
 * The output directory for the witnesses of one check, and the information needed to build their TLC command.
 */
export interface WitnessTarget {
  readonly directory: string;
  /** The project. Several projects may validate the same runs and share the directory. */
  readonly project: { readonly name: string; readonly libraries: readonly string[] };
  readonly spec: DeclaredSpec;
  readonly toolchain: Toolchain;
}

export interface WrittenWitness {
  readonly report: WitnessReport;
  /** The JVM arguments that run plain TLC on the witness. Absent if no module was written. */
  readonly javaArguments?: readonly string[];
  /** Set if the result of that run may be cached. */
  readonly inputs?: WitnessInputs | undefined;
  /** Whether a rejection by TLC proves that the witness is wrong. */
  readonly isReproducible?: boolean;
  /** Whether an intermediate result may leave 32 bits, so that `addIntegerJarIfNeeded` has to run TLC. */
  readonly mayOverflow?: boolean;
  readonly problem?: Problem;
}

const ITF_FILE = "witness.itf.json";
const INTEGER_JAR = "integers.jar";

/**
 * Returns the directory for a run's witness. Its name does not depend on other runs, so shards and projects
 * can share the target.
 */
const witnessDirectory = (run: string, { directory, project, spec }: WitnessTarget): string => {
  const relative = (file: string): string => path.relative(process.cwd(), file).replaceAll(path.sep, "/");
  const digest = sha256([project.name, ...[spec.specFile, spec.cfgFile, run].map(relative)].join("\0"));
  const stem = path
    .basename(run)
    .replace(/\.(?:ndjson|log)$/, "")
    .replaceAll(/\W+/g, "-")
    .slice(0, 40);
  return path.join(directory, `${stem.replace(/^-|-$/g, "") || "run"}-${digest.slice(0, 10)}`);
};

/**
 * Writes the witness of a run, replacing any earlier one. The promise never rejects; failures are returned in
 * `problem`.
 */
export const writeWitness = async (witness: Witness, target: WitnessTarget): Promise<WrittenWitness> => {
  const directory = witnessDirectory(witness.file, target);
  try {
    await removeWitness(witness.file, target);
    if (witness.steps.length === 0) return { report: { reason: "a state is too large to export" } };
    return await writeFiles(witness, directory, target);
  } catch (error) {
    return notWritten(error, directory);
  }
};

const notWritten = (error: unknown, directory: string): WrittenWitness => {
  const reason = errorToString(error);
  const message = `the witness cannot be written: ${reason}`;
  const repair =
    "Pass a writable directory to --witness, and move your own files out of the witness directory.";
  // Unless a file is in the way, the options are right, and the result cannot be written.
  if (!["EEXIST", "ENOTDIR", undefined].includes(errorCode(error))) {
    const fix = "Check disk space and permissions, or pass another directory to --witness.";
    return { report: { reason }, problem: { code: "TLC003", file: directory, message, repair: fix } };
  }
  return { report: { reason }, problem: { code: "USE002", file: directory, message, repair } };
};

const writeNewFiles = async (files: readonly NewFile[]): Promise<void> => {
  const conflict = await writeOutputs(files.map((file) => ({ ...file, kind: { name: "a witness" } })));
  if (conflict !== null)
    throw new Error(`${path.basename(conflict.file ?? "")} already exists and is not part of a witness`);
};

const writeFiles = async (
  witness: Witness,
  directory: string,
  target: WitnessTarget,
): Promise<WrittenWitness> => {
  const { spec, toolchain } = target;
  const entries = toWitnessEntries(witness, spec);
  const itf = path.join(directory, ITF_FILE);
  const write = async (
    moduleFiles: readonly { readonly file: string; readonly content: string }[],
  ): Promise<void> => {
    await writeNewFiles([{ file: itf, content: itfLines(witness, entries, spec) }, ...moduleFiles]);
  };
  const [mappedValues] = mappedValuesNote(witness);
  const modules = generateWitnessModules(witness, entries, spec);
  if (modules === null) {
    await write([]);
    return {
      report: {
        itf,
        mappedValues,
        reason: `the states have more than ${MAX_DATA_CHARACTERS} characters, too many for a TLA+ module`,
      },
    };
  }
  const { root, notCovered, isReproducible } = modules;
  const module = path.join(directory, `${root}.tla`);
  const data = path.join(directory, `${modules.data}.tla`);
  const cfg = path.join(directory, `${root}.cfg`);
  await write([
    { file: module, content: modules.rootText },
    { file: data, content: modules.dataText },
    { file: cfg, content: modules.cfgText },
    ...generatedModules(spec.modules).map((name) => ({
      file: path.join(directory, `${name}.tla`),
      content: `\\* ${WITNESS_MARK}\n${textOfModule(spec.modules, name)}`,
    })),
  ]);
  const javaArguments = plainTlcArguments(module, target);
  const command = printedCommand(toolchain.java, javaArguments);
  const written = {
    report: { itf, module, data, cfg, command, notCovered, mappedValues },
    javaArguments,
    inputs: readsOnlyModules(target)
      ? {
          generatedFiles: [module, data, cfg],
          directories: [directory, ...libraryDirectories(target)],
          modules: spec.model.modules,
        }
      : undefined,
    isReproducible,
  };
  if (!toolchain.jar.support.hasLargeIntegers) return written;
  const use = largeIntegerUse(spec, [modules.dataText, modules.cfgText]);
  return use === "certainly"
    ? addIntegerJar(written, module, target)
    : { ...written, mayOverflow: use === "possibly" };
};

const printedCommand = (java: Toolchain["java"], javaArguments: readonly string[]): string =>
  quoteCommand(forUserShell([java.path, ...javaArguments], process.cwd(), process.env));

const integerJarOf = memoizeByIdentity((jar: Toolchain["jar"]) =>
  buildIntegerJar(
    jar,
    `${WITNESS_MARK}. Before TLC ${jar.version ?? ""} (SHA-256 ${jar.sha256}) on the class path, this jar gives TLC exact integers of up to 65,536 bits. It has none of the code that found the witness.\n`,
  ),
);

/** Writes the jar for large integers next to a witness, and adds it to the command. */
const addIntegerJar = async (
  written: WrittenWitness,
  module: string,
  target: WitnessTarget,
): Promise<WrittenWitness> => {
  const { java, jar } = target.toolchain;
  const integerJar = path.join(path.dirname(module), INTEGER_JAR);
  await writeNewFiles([{ file: integerJar, content: await integerJarOf(jar) }]);
  const javaArguments = plainTlcArguments(module, target, [integerJar]);
  const command = printedCommand(java, javaArguments);
  return {
    ...written,
    report: { ...written.report, command, integerJar },
    javaArguments,
    inputs: written.inputs && { ...written.inputs, hasIntegerJar: true },
    mayOverflow: false,
  };
};

/**
 * Finds out whether an intermediate result leaves 32 bits, by running plain TLC on the witness. The search
 * cannot tell, because TLC also evaluates the actions that the run did not take. The promise never rejects.
 */
export const addIntegerJarIfNeeded = async (
  plain: WrittenWitness,
  target: WitnessTarget,
  session: TlcSession,
): Promise<WrittenWitness> => {
  const {
    javaArguments,
    report: { module },
  } = plain;
  if (plain.mayOverflow !== true || javaArguments === undefined || module === undefined) return plain;
  try {
    const { result, output, isFinished } = await recheckUnlessCached({ ...plain, javaArguments }, session);
    if (result === "accepted") return plain;
    const exact = await addIntegerJar(plain, module, target);
    if (!isFinished || output.includes("Overflow when computing")) return exact;
    // Some of TLC's operators wrap around instead of reporting an overflow.
    const exactCheck = { ...exact, javaArguments: exact.javaArguments ?? [] };
    if ((await recheckUnlessCached(exactCheck, session)).result === "accepted") return exact;
    await rm(path.join(path.dirname(module), INTEGER_JAR));
    return plain;
  } catch (error) {
    return notWritten(error, path.dirname(module));
  }
};

/** Removes the files that an earlier check wrote for a run, and nothing else. */
export const removeWitness = async (run: string, target: WitnessTarget): Promise<void> => {
  const directory = witnessDirectory(run, target);
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    const file = path.join(directory, entry.name);
    // A copy with a different name belongs to the user.
    const hasWitnessName =
      entry.isFile() &&
      (/^(?:Witness(?:Data)?_*\.(?:tla|cfg)|ConfigDefinitions\.tla|witness\.itf\.json|integers\.jar)$/.test(
        entry.name,
      ) ||
        target.spec.modules.byName.has(path.basename(entry.name, ".tla")));
    if (hasWitnessName && (await readFileStart(file, 100)).includes(WITNESS_MARK)) await rm(file);
  }
  await rmdir(directory).catch(() => undefined);
};

/** Returns whether TLC's result depends on nothing but the modules and the cfg. */
const readsOnlyModules = ({ spec: { modules }, toolchain }: WitnessTarget): boolean => {
  const texts = [...modules.byName.values()].map(({ bytes }) => bytes.toString("latin1"));
  const names = [...modules.byName.keys()].map((name) => `${name}.tla`);
  return modules.classPath.length === 0 && findImpureNames({ names, texts }, toolchain.jar).length === 0;
};

/** Returns the directories in which plain TLC finds the user's modules. */
const libraryDirectories = ({ spec, project }: WitnessTarget): readonly string[] => {
  const usedDirectories = spec.model.modules.flatMap((name) => {
    const file = spec.modules.byName.get(name)?.file;
    return file === undefined || file.includes(".jar!/") ? [] : path.dirname(file);
  });
  const libraries = project.libraries.filter((library) => !library.endsWith(".jar"));
  return [...new Set([...moduleDirectories(spec.specFile), ...libraries, ...usedDirectories].map(shortPath))];
};

/**
 * Returns the JVM arguments for plain TLC. TLC reads the user's original spec files, not copies, and loads
 * none of the tool's classes, except for those in `firstJars`.
 */
const plainTlcArguments = (
  module: string,
  target: WitnessTarget,
  firstJars: readonly string[] = [],
): readonly string[] => {
  const { spec, toolchain } = target;
  return [
    ...["-XX:+UseParallelGC", "-Xss32m", "-Dfile.encoding=UTF-8", noStatisticsOption(), NO_HOST_LOOKUP],
    ...(firstJars.length === 0 ? [] : finalFieldOptions(toolchain.java)),
    `-DTLA-Library=${libraryDirectories(target).join(path.delimiter)}`,
    ...[
      "-cp",
      [...firstJars, toolchain.jar.path, ...spec.modules.classPath].map(shortPath).join(path.delimiter),
    ],
    ...["tlc2.TLC", "-cleanup", ...(toolchain.jar.noGenerateSpecTE === true ? ["-noGenerateSpecTE"] : [])],
    // TLC ignores TLA-Library if the module is given as a relative path with a directory.
    path.resolve(module),
  ];
};

/** Returns a relative path if the file is under the current directory, and otherwise an absolute path. */
const shortPath = (file: string): string => {
  const relative = path.relative(process.cwd(), file);
  return relative.startsWith("..") ? path.resolve(file) : relative || ".";
};

/** Yields the witness in the Informal Trace Format (ITF) of Apalache and Quint, with one state per line. */
function* itfLines(
  witness: Witness,
  entries: readonly WitnessEntry[],
  { model }: LoadedSpec,
): Generator<string> {
  const meta = {
    description: WITNESS_MARK,
    format: "ITF",
    source: `${model.rootModule}.tla`,
    run: witness.file,
    constants: witness.header.constants,
    notCovered: mappedValuesNote(witness)[0],
  };
  const vars = model.variables.map(({ name }) => name);
  yield `{"#meta":${JSON.stringify(meta)},\n"vars":${JSON.stringify(vars)},\n"states":[`;
  const values = (fields: Fields) =>
    Object.fromEntries(fields.map(([name, value]) => [name, toStrictItf(value)]));
  for (const [index, { origin, action, args, state }] of entries.entries()) {
    const step = { "#meta": { index, origin, action, args: values(args) }, ...values(state) };
    yield `${index === 0 ? "" : ","}\n${JSON.stringify(step)}`;
  }
  yield "\n]}\n";
}

/** Converts a value to strict ITF, in which every number is a `#bigint`. */
const toStrictItf = (value: TlaValue): ItfValue => {
  const convert = (part: ItfValue): ItfValue => {
    if (typeof part !== "object") return typeof part === "number" ? { "#bigint": String(part) } : part;
    if (Array.isArray(part)) return part.map(convert);
    return Object.fromEntries(
      Object.entries(part).map(([key, child]: [string, ItfValue]) => [key, convert(child)]),
    );
  };
  return convert(toItf(value));
};
