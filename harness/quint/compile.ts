import { on } from "node:events";
import { readFileSync } from "node:fs";
import path from "node:path";
import { failure, type Problem, type Result } from "../../traces/problem.ts";
import { tryOrNull } from "../common/files.ts";
import { errorToString } from "../common/text.ts";
import { startHost } from "../common/threads.ts";
import { repeatProgress } from "../common/throttleProgress.ts";
import { digestOf } from "../tlc/cache/store.ts";
import { DEFAULT_PARSE_SECONDS, stoppedParseProblem, type ParseLimits } from "../tlc/parseLimits.ts";
import { MAX_TIMER_MILLISECONDS } from "../tlc/supervise.ts";
import type { Toolchain } from "../tlc/toolchain.ts";
import { findQuint, quintSearchPath, withVersionProblem } from "./findQuint.ts";
import type { QuintOptions, QuintOrigin } from "./origin.ts";
import type { QuintType, Translation } from "./translation.ts";

export interface CompileRequest {
  readonly file: string;
  readonly packageDirectory: string;
  readonly options: QuintOptions;
  /** An expression to translate in place of the invariants. */
  readonly expression?: string;
}

/** A translation, with the sources that it was made from. */
export interface CompiledSpec extends Translation, Pick<QuintOrigin, "files" | "uncheckedVals"> {
  readonly warnings: readonly Problem[];
  readonly expressionType?: QuintType | undefined;
}

/** The worker announces each stage after the first, and finally sends the result. */
export type CompileStage = "parsing" | "checking types" | "translating to TLA+";

interface CompileContext extends ParseLimits {
  readonly cache?: Toolchain["translationCache"];
}

/**
 * Translates a Quint spec to TLA+. A cached translation is reused while the spec and all files that it imports are
 * unchanged. Problems: SPC090 to SPC094, or an INC problem if it is stopped.
 */
export const compileQuint = async (
  specFile: string,
  options: QuintOptions,
  { cache, ...limits }: CompileContext = {},
): Promise<Result<CompiledSpec>> => {
  const quint = findQuint(specFile, quintSearchPath(specFile, process.env));
  if (!quint.ok) return quint;
  const file = path.resolve(specFile);
  const { main, init, step, invariants } = options;
  const key = digestOf(quint.value.version, file, main, init, step, invariants);
  const compile = () => runQuint({ file, packageDirectory: quint.value.directory, options }, limits);
  const compiled = await (cache === undefined ? compile() : cache(key, compile, isCurrent));
  return withVersionProblem(compiled, quint.value);
};

/** Translates a spec with an expression. The only invariant of the cfg is then a sequence that holds its value. */
export const compileExpression = async (
  specFile: string,
  options: QuintOptions,
  expression: string,
  limits: ParseLimits = {},
): Promise<Result<CompiledSpec>> => {
  const quint = findQuint(specFile, quintSearchPath(specFile, process.env));
  if (!quint.ok) return quint;
  return runQuint(
    { file: path.resolve(specFile), packageDirectory: quint.value.directory, options, expression },
    limits,
  );
};

const isCurrent = ({ files }: CompiledSpec): boolean =>
  Object.entries(files).every(
    ([file, text]) =>
      tryOrNull(() => withUnixLineEnds(readFileSync(file, "utf8"))) === withUnixLineEnds(text),
  );

/** Quint converts the line ends of the files that it imports. */
const withUnixLineEnds = (text: string): string => text.replaceAll("\r\n", "\n");

/** Quint and the translator recurse over the syntax tree. */
const STACK_MIB = 64;

const runQuint = async (request: CompileRequest, limits: ParseLimits): Promise<Result<CompiledSpec>> => {
  const { signal, progress, parseTimeoutSeconds = DEFAULT_PARSE_SECONDS } = limits;
  const name = path.basename(request.file);
  const worker = startHost("quintHost", import.meta.url, {
    workerData: request,
    resourceLimits: { stackSizeMb: STACK_MIB },
    // Whatever Quint prints must not end up in a report.
    stdout: true,
    stderr: true,
  });
  let stage: CompileStage = "parsing";
  const stopProgress = repeatProgress(progress, () => `compiling ${name}: ${stage}`);
  const timeLimit = AbortSignal.timeout(Math.min(parseTimeoutSeconds * 1000, MAX_TIMER_MILLISECONDS));
  const exit = new AbortController();
  worker.once("exit", (status) => exit.abort(`it ended with status ${status}`));
  const stop = AbortSignal.any([exit.signal, timeLimit, signal ?? []].flat());
  try {
    for await (const event of on(worker, "message", { signal: stop })) {
      const [message] = event as [CompileStage | Result<CompiledSpec>];
      if (typeof message !== "string") return message;
      stage = message;
    }
    throw new Error("expected a result");
  } catch (error) {
    const activity = `Quint was compiling ${name}`;
    if (signal?.aborted === true) return failure(stoppedParseProblem("aborted", activity, limits));
    if (timeLimit.aborted) return failure(stoppedParseProblem("timeout", activity, limits));
    return failure({
      code: "SPC094",
      file: request.file,
      message: `the spec could not be compiled: ${errorToString(stop.aborted ? stop.reason : error)}`,
      repair:
        "If `quint compile --target json` accepts the spec, please report this bug with your version of Quint.",
    });
  } finally {
    stopProgress();
    await worker.terminate();
  }
};
