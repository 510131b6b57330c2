import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { failure, success, type Problem, type Result } from "../../traces/problem.ts";
import { thresholds } from "../../traces/thresholds.ts";
import { archiveOptions } from "./classArchive.ts";
import {
  collectOutput,
  SANY_JAVA_OPTIONS,
  shortRunJavaArguments,
  startProcess,
  type ProgramRun,
} from "./program.ts";
import { canUseResidentJvm, startInResidentJvm } from "./resident/residents.ts";
import { checkInputFile } from "./job.ts";
import { memoryProblem } from "./java.ts";
import { DEFAULT_PARSE_SECONDS, stoppedParseProblem, type ParseLimits } from "./parseLimits.ts";
import { sanyProblems, sanyWarnings } from "./sanyText.ts";
import { orUnpackFailure } from "./unpackFailure.ts";
import { withScratch } from "./shutdown.ts";
import type { StopReason } from "./supervise.ts";
import type { Toolchain } from "./toolchain.ts";

export interface SanyRequest extends Omit<ParseLimits, "progress"> {
  readonly toolchain: Toolchain;
  /** The root module, a `.tla` file. */
  readonly module: string;
  /**
   * The module that the root module merely extends. Errors in it take precedence, because they are the ones
   * that the user can fix.
   */
  readonly extendedModule?: string;
  /** The directory for SANY's output (sany.out) and its XML (sany.xml). */
  readonly runDir: string;
  /** The total size of the modules. */
  readonly sourceBytes?: number;
  /** The heap size of the TLC runs that follow, so that they can share a JVM with SANY. */
  readonly memoryMiB?: number;
  /**
   * Called once SANY has started. SANY takes a third of a second, which the caller can use for other work.
   */
  readonly onStarted?: () => void;
  /** The files whose warnings to collect, which takes a further run for each. It covers the modules that they extend. */
  readonly warningSources?: readonly string[];
}

interface XmlExport {
  readonly xml: string;
  readonly warnings: readonly string[];
}

/**
 * Exports a module and all its dependencies as SANY's XML. Fails with SPC03x for each error in the modules,
 * or with TLC002 if SANY itself fails. The exporter alone does not report errors reliably: it swallows the
 * text of syntax errors, and exits with status 0 on modules with level errors. See README.md.
 */
export const exportXml = async (request: SanyRequest): Promise<Result<XmlExport>> => {
  const fileProblems = await checkInputFile(request.module, ".tla");
  if (fileProblems.length > 0) return failure(...fileProblems);
  if (request.signal?.aborted === true) return failure(stoppedSanyProblem("aborted", request));
  await mkdir(request.runDir, { recursive: true });
  return withScratch((scratch) => exportInScratch(scratch, request));
};

const exportInScratch = async (scratch: string, request: SanyRequest): Promise<Result<XmlExport>> => {
  const [exportRun, warningText] = await runExporter(scratch, request);
  await writeFile(path.join(request.runDir, "sany.out"), exportRun.stderr);
  if (isCompleteExport(exportRun) && sanyProblems(exportRun.stderr).length === 0) {
    await writeFile(path.join(request.runDir, "sany.xml"), exportRun.stdout);
    return success({ xml: exportRun.stdout, warnings: [...new Set(sanyWarnings(warningText))] });
  }
  if (exportRun.stopped !== undefined) return failure(stoppedSanyProblem(exportRun.stopped, request));
  const { extendedModule, module } = request;
  let text = extendedModule === undefined ? "" : await runParser(scratch, request, extendedModule);
  if (sanyProblems(text).length === 0) text = await runParser(scratch, request, module);
  await writeFile(path.join(request.runDir, "sany.out"), text);
  if (request.signal?.aborted === true) return failure(stoppedSanyProblem("aborted", request));
  return failure(...orUnpackFailure(diagnoseFailure(request, exportRun, text)));
};

/**
 * Runs the XML exporter. It also returns a text with SANY's warnings, which the exporter itself suppresses.
 */
const runExporter = async (scratch: string, request: SanyRequest): Promise<[ProgramRun, string]> => {
  const file = path.resolve(request.module);
  // The exporter only finds the modules next to the root module if their directory is passed with -I.
  // -t turns off the indentation of newer builds. Older builds ignore it, provided that another option follows.
  const program = ["tla2sany.xml.XMLExporter", "-t", "-I", path.dirname(file), "-o", file];
  const residentRun = fitsResidentJvm(request) ? await runSany(scratch, request, program, true) : undefined;
  // If the resident JVM ran out of memory, retry in a separate JVM, which may use a larger heap.
  const isUsable = residentRun?.stderr.includes("OutOfMemoryError") === false;
  return Promise.all([
    isUsable ? residentRun : runSany(scratch, request, program),
    collectWarnings(request, isUsable),
  ]);
};

/** In a heap that is nearly full, the JVM would collect garbage for minutes before it gives up. */
const fitsResidentJvm = (request: SanyRequest): boolean =>
  canUseResidentJvm(request) &&
  (request.sourceBytes ?? 0) <= (request.memoryMiB ?? 0) * thresholds.parseBytesPerMiB;

const collectWarnings = async (request: SanyRequest, usesResidentJvm: boolean): Promise<string> => {
  const texts: string[] = [];
  for (const file of request.warningSources ?? [])
    await withScratch(async (scratch) => {
      const program = ["tla2sany.SANY", path.resolve(file)];
      const run = usesResidentJvm ? await runSany(scratch, request, program, true) : undefined;
      texts.push(run?.status === 0 ? run.stdout : await runParser(scratch, request, file));
    });
  return texts.join("\n");
};

/** Runs SANY itself on a module and returns its complete output. */
const runParser = async (scratch: string, request: SanyRequest, module: string): Promise<string> => {
  const { stdout, stderr } = await runSany(scratch, request, ["tla2sany.SANY", path.resolve(module)]);
  return `${stdout}\n${stderr}`;
};

const runSany = async (scratch: string, request: SanyRequest, program: string[], usesResidentJvm = false) => {
  const { toolchain, parseTimeoutSeconds: timeoutSeconds = DEFAULT_PARSE_SECONDS, signal } = request;
  const cwd = path.dirname(path.resolve(request.module));
  // SANY gains too little from the class archive to wait for it to be built.
  const archive = usesResidentJvm ? undefined : await toolchain.classArchive?.getIfBuilt();
  const args = [
    ...archiveOptions(archive),
    ...SANY_JAVA_OPTIONS,
    ...shortRunJavaArguments(toolchain, scratch),
    ...program,
  ];
  const child = await (usesResidentJvm
    ? startInResidentJvm({ ...request, timeoutSeconds }, cwd, program)
    : startProcess({ file: toolchain.java.path, args, cwd, timeoutSeconds, signal }));
  request.onStarted?.();
  return collectOutput(child);
};

const isCompleteExport = ({ status, stdout }: ProgramRun): boolean =>
  status === 0 && stdout.startsWith("<?xml") && stdout.trimEnd().endsWith("</modules>");

const diagnoseFailure = (request: SanyRequest, exportRun: ProgramRun, text: string): readonly Problem[] => {
  const problems = [sanyProblems(text), sanyProblems(exportRun.stderr)].find((list) => list.length > 0);
  if (problems !== undefined) return problems;
  const outOfMemory = memoryProblem(
    request.toolchain.java.path,
    `${exportRun.failure ?? ""}${exportRun.stderr}`,
  );
  if (outOfMemory !== null) return [outOfMemory];
  const details = (exportRun.failure ?? exportRun.stderr.trim()).slice(-600) || "nothing";
  return [
    { ...exportProblemBase(request), message: `SANY could not export the module; it printed: ${details}` },
  ];
};

export const stoppedSanyProblem = (reason: StopReason, limits: ParseLimits): Problem =>
  stoppedParseProblem(reason, "SANY was parsing the spec", limits);

const exportProblemBase = ({ module, extendedModule = module }: SanyRequest) => ({
  code: "TLC002",
  file: extendedModule,
  repair: "See sany.out in the run directory, and run the doctor command.",
});
