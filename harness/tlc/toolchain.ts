import { failure, success, type Result } from "../../traces/problem.ts";
import { createClassArchive, type ClassArchive } from "./classArchive.ts";
import { findJar } from "./install/findJar.ts";
import { DOWNLOADS, type Downloads } from "./install/releases.ts";
import { cacheDirectory, packageFile, type Environment } from "../common/files.ts";
import { findJava, type Java } from "./java.ts";
import { prepareBuild, type TlcBuild } from "./probe.ts";
import { scratchProblem } from "./shutdown.ts";
import type { Child } from "./supervise.ts";
import type { ParseCache } from "./cache/parseCache.ts";
import { codePageProblems } from "./codePage.ts";

/** A cache of the output of earlier TLC runs, under keys that cover everything that the output depends on. */
export interface OutputCache {
  /** Returns a cached run, whose output can be read as if the JVM were printing it now. */
  readonly get: (key: string) => Child | undefined;
  /** Caches the output file of a run, provided that the same run would produce the same result again. */
  readonly put: (key: string, status: number | null, file: string) => void;
  /** The same for the evaluator's replies, which are ASCII. */
  readonly getText: (key: string) => string | undefined;
  readonly putText: (key: string, text: string) => void;
}

/** A Java installation and a TLC jar that both work. */
export interface Toolchain {
  readonly java: Java;
  readonly jar: TlcBuild;
  /** The class archive that speeds up JVM startup. */
  readonly classArchive?: ClassArchive;
  /** The output cache. If it is absent, every run needs a JVM. */
  readonly outputCache?: OutputCache;
  /** The translations of Quint specs that this build of the tool has made. */
  readonly translationCache?: ParseCache;
  /** Called if a limit has shortened an answer of the evaluator, so that results which rest on it are not cached. */
  readonly onLimitedAnswer?: () => void;
  /** Called with the modules of a spec whose evaluation may have side effects, so that its results are not cached. */
  readonly onSideEffect?: (modules: object) => void;
}

export interface ToolchainRequest {
  /** The path of a jar, which overrides all other sources. */
  readonly tla2tools?: string;
  /** The directory from which to search upwards for a lock file. If it is absent, none is used. */
  readonly projectDirectory?: string;
  readonly env: Environment;
  /** Whether to query the versions of Java and the bundled jar even if they are already known. */
  readonly ignoreCache?: boolean;
  readonly progress?: (text: string) => void;
  /** The download functions. Tests pass their own. */
  readonly downloads?: Downloads;
}

/**
 * Locates and verifies Java (JAV codes) and TLC (JAR codes). It reports the problems with both at once,
 * unless there is no temporary directory in which to run them (TLC003). On a machine without a jar, the first
 * call downloads 2 to 3 MB, and later calls only verify the checksum.
 */
export const findToolchain = async (request: ToolchainRequest): Promise<Result<Toolchain>> => {
  const { env } = request;
  const tmpProblem = await scratchProblem();
  if (tmpProblem !== undefined) return failure(tmpProblem);
  const directory = cacheDirectory(env);
  const cache = {
    directory,
    env,
    downloads: request.downloads ?? DOWNLOADS,
    bundledDirectory: request.downloads === undefined ? packageFile("dist") : undefined,
    progress: request.progress ?? (() => undefined),
  };
  const java = await findJava(env, { directory, ignoreCache: request.ignoreCache === true });
  const jar = await findJar(request, cache);
  if (!java.ok) return failure(...java.problems, ...(jar.ok ? [] : jar.problems));
  if (!jar.ok) return jar;
  const host = { java: java.value, env, directory };
  const pathProblems = process.platform === "win32" ? await codePageProblems(host, jar.value.path) : [];
  if (pathProblems.length > 0) return failure(...pathProblems);
  const build = await prepareBuild(jar.value, host, request.ignoreCache === true);
  if (!build.ok) return build;
  const classArchive = createClassArchive({ ...host, jar: build.value });
  return success({ java: java.value, jar: build.value, classArchive });
};
