import { access, constants } from "node:fs/promises";
import os from "node:os";
import { makeDirectory, cacheDirectory, type Environment, cacheAdvice } from "../common/files.ts";
import { findToolchain, type Toolchain, type ToolchainRequest } from "./toolchain.ts";
import { jarFiles, type Jar } from "./jar.ts";
import { formatIssues, probeUnpatched } from "./probe.ts";
import { zipEntries } from "./zip.ts";
import type { Problem } from "../../traces/problem.ts";
import { errorToString } from "../common/text.ts";

/**
 * The result of one check of the `doctor` command. The state `note` means that something optional is missing.
 */
export interface DoctorCheck {
  readonly name:
    | "java"
    | "jar"
    | "tlc"
    | "bugs"
    | "integers"
    | "resident"
    | "features"
    | "classes"
    | "cache"
    | "memory"
    | "cores";
  readonly state: "ok" | "note" | "failure";
  /** A one-line description of what was found. */
  readonly found: string;
  /** A one-sentence suggested fix, if any action is needed. */
  readonly repair?: string;
}

export interface Diagnosis {
  readonly checks: readonly DoctorCheck[];
  /** The toolchain, if TLC can run. */
  readonly toolchain?: Toolchain;
  /** The problems that prevent TLC from running. */
  readonly problems: readonly Problem[];
}

/** Checks everything that TLC needs in order to run. It reports problems in its result and never rejects. */
export const doctor = async (request: ToolchainRequest): Promise<Diagnosis> => {
  const result = await findToolchain({ ...request, ignoreCache: true });
  if (!result.ok)
    return {
      checks: [...result.problems.map(failedCheck), ...(await machineChecks(request.env))],
      problems: result.problems,
    };
  const toolchain = result.value;
  const checks = [
    ...(await describeSetup(toolchain, request.env)),
    await checkBugs(toolchain, request.env),
    checkIntegers(toolchain),
    checkResidentJvm(toolchain),
  ];
  return { checks, toolchain, problems: [] };
};

/** Describes a working toolchain and the machine, without probing TLC again. */
export const describeSetup = async (
  toolchain: Toolchain,
  env: Environment,
): Promise<readonly DoctorCheck[]> => [
  ...toolchainChecks(toolchain),
  await checkFeatures(toolchain.jar),
  await checkClassArchive(toolchain),
  ...(await machineChecks(env)),
];

const machineChecks = async (env: Environment): Promise<readonly DoctorCheck[]> => [
  await checkCacheDirectory(env),
  checkMemory(),
  { name: "cores", state: "ok", found: String(os.availableParallelism()) },
];

const toolchainChecks = ({ java, jar }: Toolchain): readonly DoctorCheck[] => [
  { name: "java", state: "ok", found: `${java.version} (${java.path})` },
  { name: "jar", state: "ok", found: `${jar.path} (by ${jar.source}, sha256 ${jar.sha256})` },
  { name: "tlc", state: "ok", found: jar.version ?? "unknown version" },
];

const failedCheck = ({ code, message, file, repair }: Problem): DoctorCheck => ({
  name: code.startsWith("JAV") ? "java" : "jar",
  state: "failure",
  found: `${code}: ${message}${file === undefined ? "" : ` (${file})`}`,
  repair,
});

/**
 * The features that only some TLC versions have, each with the jar entry that indicates it. Only the XML
 * export is required.
 */
const FEATURES = {
  "XML export": "tla2sany/xml/XMLExporter.class",
  "distributed mode": "tlc2/tool/distributed/TLCServer.class",
  TLCExt: "tla2sany/StandardModules/TLCExt.tla",
  debugger: "tlc2/debug/TLCDebugger.class",
  "depth-first queue": "tlc2/tool/queue/StateDeque.class",
  "community modules": "tlc2/overrides/TLCOverrides.class",
};

const REQUIRED_FEATURE = "XML export";

/** Reports which optional features a jar has. Exported for tests. */
export const checkFeatures = async (jar: Jar): Promise<DoctorCheck> => {
  const listings = await Promise.all(jarFiles(jar).map((file) => zipEntries(file.path)));
  const entries = new Set(listings.flatMap((listing) => [...(listing ?? [])]));
  const features = Object.entries(FEATURES);
  const present = features.filter(([, entry]) => entries.has(entry)).map(([name]) => name);
  const absent = features.filter(([, entry]) => !entries.has(entry)).map(([name]) => name);
  const found = `${present.join(", ") || "none"}${absent.length === 0 ? "" : `; not in this jar: ${absent.join(", ")}`}`;
  if (present.includes(REQUIRED_FEATURE)) return { name: "features", state: "ok", found };
  const repair = "Use TLC 1.7.4 or newer: set TLA2TOOLS_JAR to its tla2tools.jar.";
  return { name: "features", state: "failure", found, repair };
};

/**
 * Reports the known bugs of the jar. A toolchain only exists if none of them occurs with the patches, so they
 * matter only for runs of TLC outside this tool.
 */
const checkBugs = async ({ java, jar }: Toolchain, env: Environment): Promise<DoctorCheck> => {
  const reproduced = await probeUnpatched(jar, { java, env });
  if (reproduced === undefined)
    return { name: "bugs", state: "note", found: "the probe only finishes with the patches" };
  const others = jar.support.patchedIssues.filter((issue) => !reproduced.includes(issue));
  const findings = [
    reproduced.length === 0
      ? "no known evaluation bug in this jar"
      : `reproduced in this jar, and worked around: ${formatIssues(reproduced)}`,
    ...(others.length === 0 ? [] : [`also patched: ${formatIssues(others)}`]),
  ];
  return { name: "bugs", state: "ok", found: findings.join("; ") };
};

const checkIntegers = ({ jar }: Toolchain): DoctorCheck =>
  jar.support.hasLargeIntegers
    ? { name: "integers", state: "ok", found: "exact up to 65,536 bits" }
    : {
        name: "integers",
        state: "note",
        found: "this build of TLC cannot be patched for large integers, so it refuses those outside 32 bits",
        repair: "Update tla-conformance, or use another build of TLC.",
      };

const checkResidentJvm = ({ jar }: Toolchain): DoctorCheck =>
  jar.supportsResidentJvm === true
    ? { name: "resident", state: "ok", found: "short TLC runs can share a JVM" }
    : {
        name: "resident",
        state: "note",
        found: "this build of TLC cannot run twice in one JVM, so checks take longer",
        repair: "Update tla-conformance, or use another build of TLC.",
      };

/** Builds the class archive now, so that no later command has to wait for it. */
const checkClassArchive = async ({ java, classArchive }: Toolchain): Promise<DoctorCheck> => {
  if (java.identity === undefined)
    return {
      name: "classes",
      state: "note",
      found: `the JVM behind ${java.path} cannot be identified, so neither its classes nor TLC's output are cached`,
      repair: "Set JAVA_HOME to the directory of a Java installation.",
    };
  const archive = await classArchive?.ensureBuilt();
  if (archive !== undefined) return { name: "classes", state: "ok", found: `archived in ${archive}` };
  const repair = "Use a writable cache directory, then run with --clear-cache.";
  return {
    name: "classes",
    state: "note",
    found: "no class archive, so the JVM starts slightly slower",
    repair,
  };
};

const checkCacheDirectory = async (env: Environment): Promise<DoctorCheck> => {
  const directory = cacheDirectory(env);
  try {
    await makeDirectory(directory);
    await access(directory, constants.W_OK);
    return { name: "cache", state: "ok", found: directory };
  } catch (error) {
    const reason = errorToString(error);
    const repair = `${cacheAdvice()}, or set TLA2TOOLS_JAR to your own jar.`;
    return { name: "cache", state: "note", found: `${directory} is not writable: ${reason}`, repair };
  }
};

/** With less memory than this, the default heap of a long check does not fit. */
const RECOMMENDED_MIB = 4096;

const checkMemory = (): DoctorCheck => {
  const mebibytes = (bytes: number): number => Math.floor(bytes / (1024 * 1024));
  const found = `${mebibytes(os.totalmem())} MiB, ${mebibytes(os.freemem())} MiB free`;
  if (mebibytes(os.totalmem()) >= RECOMMENDED_MIB) return { name: "memory", state: "ok", found };
  return { name: "memory", state: "note", found, repair: "Set --memory to about half of the total." };
};
