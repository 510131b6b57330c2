import { writeFile } from "node:fs/promises";
import path from "node:path";
import { failure, success, type Problem, type Result } from "../../traces/problem.ts";
import { packageFile, type Environment } from "../common/files.ts";
import { joinNames } from "../common/text.ts";
import { NEWEST_TESTED_TLC } from "./advice.ts";
import { RELEASES } from "./install/releases.ts";
import { describeError, readJarEntry, TLC_CLASS, type Jar } from "./jar.ts";
import { type Java, memoryProblem, readCachedJson, writeCachedJson } from "./java.ts";
import { CODE, isError, readMessages } from "./messages.ts";
import type { Issue } from "./patches/patch.ts";
import {
  bundledJarPath,
  bundledSpecProgram,
  RESIDENT_ARGUMENTS,
  residentRequest,
  runProgram,
  shortRunJavaArguments,
  trainingSpec,
  type ProgramRun,
  TLC_WITHOUT_PORTS,
} from "./program.ts";
import { withScratch } from "./shutdown.ts";
import { findSupportJar, type SupportJar } from "./supportJar.ts";

/** What a probe finds out about a build of TLC. */
interface Capabilities {
  /** TLC's version string, such as `2.18 of 20 March 2023`. */
  readonly version: string;
  /**
   * Whether TLC accepts `-noGenerateSpecTE`. Newer versions write a trace exploration spec next to the module
   * by default, and older versions reject the option.
   */
  readonly noGenerateSpecTE: boolean;
  readonly supportsResidentJvm: boolean;
  /** False if the patches for large integers could be applied, but do not work. */
  readonly allowsLargeIntegers: boolean;
}

/** A TLC jar that is ready to run. */
export interface TlcBuild extends Jar, Partial<Capabilities> {
  readonly support: SupportJar;
}

export interface Host {
  readonly java: Java;
  readonly env: Environment;
}

const RELEASE_CAPABILITIES: Capabilities = {
  version: "",
  noGenerateSpecTE: false,
  supportsResidentJvm: true,
  allowsLargeIntegers: true,
};

/**
 * Builds the support jar for a jar, and tests the two together. The result is cached in `directory`, and is
 * known for the pinned releases. Fails with JAR002 if TLC does not start, with JAR008 if it has a known bug
 * despite the patches, and with JAR009 if our classes cannot be linked with it. A build with which
 * large integers do not work gets a support jar that refuses them.
 */
export const prepareBuild = async (
  jar: Jar,
  host: Host & { readonly directory: string },
  ignoreCache: boolean,
): Promise<Result<TlcBuild>> => {
  const support = await findSupportJar(jar, host.directory).catch(describeError);
  if (typeof support === "string") return failure(startFailedProblem(jar, support));
  if (support.missingMembers.length > 0) return failure(incompatibleProblem(jar, support.missingMembers));
  const file = path.join(host.directory, `${support.digest}.json`);
  const release = RELEASES.find(({ sha256 }) => sha256 === jar.sha256);
  const known =
    release === undefined
      ? await readCachedJson(file, RELEASE_CAPABILITIES)
      : { ...RELEASE_CAPABILITIES, version: release.version };
  const buildWith = async (allowsLargeIntegers: boolean): Promise<TlcBuild> => ({
    ...jar,
    support: allowsLargeIntegers ? support : await findSupportJar(jar, host.directory, false),
  });
  if (known !== undefined && !ignoreCache)
    return success({ ...(await buildWith(known.allowsLargeIntegers)), ...known });
  const noGenerateSpecTE = (await readJarEntry(jar.path, TLC_CLASS))?.includes("-noGenerateSpecTE") === true;
  const integers = support.hasLargeIntegers
    ? await runAlone({ ...jar, support, noGenerateSpecTE }, host, "Conf_IntegerProbe")
    : undefined;
  const allowsLargeIntegers =
    integers === undefined || (integers.status === 0 && integers.stdout.includes(INTEGERS_WORK));
  const build = await buildWith(allowsLargeIntegers);
  const probed = await probe({ ...build, noGenerateSpecTE }, host);
  if (!probed.ok) return probed;
  const capabilities = { ...probed.value, noGenerateSpecTE, allowsLargeIntegers };
  // A probe that was killed or ran out of time says nothing about the build.
  if (integers?.status !== null) await writeCachedJson(file, capabilities);
  return success({ ...build, ...capabilities });
};

/** Returns the known evaluation bugs that occur in a jar without the patches, or undefined if TLC fails. */
export const probeUnpatched = async (build: TlcBuild, host: Host): Promise<readonly Issue[] | undefined> => {
  const unpatched = { ...build, support: { ...build.support, path: bundledJarPath() } };
  const run = await runAlone(unpatched, host, "Probe", TLC_WITHOUT_PORTS);
  return run.status === 0 ? bugsIn(run) : undefined;
};

export const formatIssues = (issues: readonly Issue[]): string =>
  `tlaplus ${issues.map((issue) => (typeof issue === "number" ? `#${issue}` : issue)).join(", ")}`;

const OTHER_BUILD_FIX =
  `The newest TLC that is known to work is ${NEWEST_TESTED_TLC}. ` +
  "Update tla-conformance, or use the included TLC: omit --tla2tools, TLA2TOOLS_JAR and tlc.lock.json.";

const BANNER = /\bVersion (.+)$/m;

/** The last line that Conf_IntegerProbe.tla prints. */
const INTEGERS_WORK = '"Large integers work"';

const probe = async (
  jar: TlcBuild,
  host: Host,
): Promise<Result<Pick<Capabilities, "version" | "supportsResidentJvm">>> => {
  const [alone, resident] = await Promise.all([runAlone(jar, host), runTwiceInOneJvm(jar, host)]);
  const messages = readMessages(alone.stdout);
  const version = BANNER.exec(messages.find(({ code }) => code === CODE.version)?.text ?? "")?.[1];
  const output = `${alone.failure ?? ""}${alone.stderr}${alone.stdout}`;
  const expected = probeValues(alone);
  if (version === undefined || alone.status !== 0 || expected === "")
    return failure(
      memoryProblem(host.java.path, output) ??
        startFailedProblem(
          jar,
          `Java printed: ${messages.find(isError)?.text ?? (output.trim() || "nothing")}`,
        ),
    );
  const bugs = bugsIn(alone);
  if (bugs.length > 0) {
    const message = `this build of TLC evaluates some expressions incorrectly, and cannot be patched: ${formatIssues(bugs)}`;
    return failure({ code: "JAR008", file: jar.path, message, repair: OTHER_BUILD_FIX });
  }
  const isRepeatable = probeValues(resident) === expected.repeat(2);
  const supportsResidentJvm =
    isRepeatable &&
    jar.support.missingForResident.length === 0 &&
    resident.status === 0 &&
    resident.stdout.includes("</modules>");
  return success({ version: version.trim(), supportsResidentJvm });
};

const bugsIn = ({ stdout }: ProgramRun): readonly Issue[] =>
  [...stdout.matchAll(/^<<"bug", (?:(\d+)|"(\w+)")>>/gm)].map(
    ([, number, commit]) => commit ?? Number(number),
  );

const probeValues = ({ stdout }: ProgramRun): string =>
  (stdout.match(/^<< ?"(?:bug|order)",[^]*?>>/gm) ?? []).join("");

const probeSpec = (module = "Probe"): string => packageFile("dist", "tla", `${module}.tla`);

const runAlone = (
  build: TlcBuild,
  host: Host,
  module?: string,
  mainClass = "tlc2.TLC",
): Promise<ProgramRun> =>
  withScratch((scratch) =>
    runJava(
      build,
      host,
      scratch,
      bundledSpecProgram(probeSpec(module), path.join(scratch, "states"), build.noGenerateSpecTE).with(
        0,
        mainClass,
      ),
    ),
  );

/** Runs the probe spec in a resident JVM, after SANY and again after another spec. */
const runTwiceInOneJvm = (build: TlcBuild, host: Host): Promise<ProgramRun> =>
  withScratch(async (scratch) => {
    const checks = [probeSpec(), trainingSpec(), probeSpec()].map((spec, index) =>
      bundledSpecProgram(spec, path.join(scratch, `states-${index}`), build.noGenerateSpecTE),
    );
    const programs = [["tla2sany.xml.XMLExporter", "-o", trainingSpec()], ...checks];
    await writeFile(
      path.join(scratch, "requests"),
      programs.map((program) => residentRequest(scratch, program)).join(""),
    );
    return runJava(build, host, scratch, [...RESIDENT_ARGUMENTS, "requests"]);
  });

const PROBE_SECONDS = 60;

const runJava = (build: TlcBuild, { java, env }: Host, cwd: string, program: readonly string[]) => {
  const args = [...shortRunJavaArguments({ java, jar: build }, cwd), ...program];
  return runProgram({ file: java.path, args, cwd, env, timeoutSeconds: PROBE_SECONDS });
};

const incompatibleProblem = (jar: Jar, missing: readonly string[]): Problem => ({
  code: "JAR009",
  file: jar.path,
  message: `this build of TLC is not compatible with tla-conformance: it lacks ${joinNames(missing, 3)}`,
  repair: OTHER_BUILD_FIX,
});

const startFailedProblem = (jar: Jar, reason: string): Problem => ({
  code: "JAR002",
  message: `TLC does not start from this jar; ${reason.slice(0, 400)}`,
  file: jar.path,
  repair: "Set TLA2TOOLS_JAR (or --tla2tools) to the path of a complete tla2tools.jar.",
});
