import { writeFile } from "node:fs/promises";
import path from "node:path";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { cacheDirectory } from "../../common/files.ts";
import { sha256 } from "../cache/store.ts";
import { describeError } from "../jar.ts";
import { classifyRun } from "../outcome.ts";
import { runTlc } from "../run.ts";
import { withScratch } from "../shutdown.ts";
import { findToolchain, type Toolchain, type ToolchainRequest } from "../toolchain.ts";
import {
  cachedJarPath,
  fetchJar,
  findLockFile,
  isUrl,
  LOCK_FILE_NAME,
  LOCKED_JARS,
  storeJar,
  unavailableProblem,
  writeLockFile,
  type LockedJar,
  type Pin,
} from "./lockFile.ts";

/** The official locations, in the order in which they are tried. The current TLC build has two tags. */
const UPSTREAM: Readonly<Record<LockedJar, readonly string[]>> = {
  "tla2tools.jar": [
    "https://github.com/tlaplus/tlaplus/releases/download/rolling",
    "https://github.com/tlaplus/tlaplus/releases/download/v1.8.0",
  ],
  "CommunityModules-deps.jar": ["https://github.com/tlaplus/CommunityModules/releases/latest/download"],
};

type InstallRequest = Required<Pick<ToolchainRequest, "env" | "progress" | "projectDirectory">>;

/**
 * Fetches TLC and the CommunityModules into the cache, from GitHub or from the URL or directory of a mirror.
 * The project's lock file is written only if the two work together. Returns its path.
 */
export const installTlc = async (
  mirror: string | undefined,
  { env, progress, projectDirectory }: InstallRequest,
): Promise<Result<string>> => {
  const lockFile = findLockFile(projectDirectory) ?? path.join(projectDirectory, LOCK_FILE_NAME);
  const directory = path.dirname(lockFile);
  const [tlcName, modulesName] = LOCKED_JARS;
  try {
    const fetchOne = (name: LockedJar) => {
      const bases = mirror === undefined ? UPSTREAM[name] : [mirrorLocation(mirror, directory)];
      return fetchFirst(
        bases.map((base) => `${base}/${name}`),
        directory,
        progress,
      );
    };
    const [tlc, modules] = [await fetchOne(tlcName), await fetchOne(modulesName)];
    const pins = { [tlcName]: tlc.pin, [modulesName]: modules.pin };
    const tla2tools = cachedJarPath(cacheDirectory(env), pins, tlcName);
    await storeJar(tla2tools, tlc.bytes);
    await storeJar(cachedJarPath(cacheDirectory(env), pins, modulesName), modules.bytes);
    const toolchain = await findToolchain({ env, progress, tla2tools });
    if (!toolchain.ok) return failure(...toolchain.problems.map((problem) => aboutSource(problem, tlc.pin)));
    const mismatch = await tryCommunityModules(toolchain.value);
    if (mismatch !== undefined) {
      const message = `${modules.pin.from} does not work with TLC ${toolchain.value.jar.version ?? ""}: ${mismatch}`;
      return failure({
        code: "JAR009",
        message,
        repair: "Install a TLC 1.8 and CommunityModules of about the same date.",
      });
    }
    await writeLockFile(lockFile, toolchain.value.jar.version ?? "", pins);
    progress(`wrote ${lockFile}; commit it, so that every machine uses these jars`);
    return success(lockFile);
  } catch (error) {
    return failure(unavailableProblem(describeError(error)));
  }
};

/** Names the source of a jar in place of its copy in the cache. Only a damaged jar may be the fault of the download. */
const aboutSource = (problem: Problem, { from }: Pin): Problem => {
  if (!problem.code.startsWith("JAR")) return problem;
  const message = `${from}: ${problem.message}`;
  return problem.code === "JAR002" ? unavailableProblem(message) : { ...problem, file: undefined, message };
};

/** Returns a mirror as the lock file in a directory records it. */
const mirrorLocation = (mirror: string, directory: string): string => {
  if (!isUrl(mirror)) return path.relative(directory, mirror).replaceAll(path.sep, "/") || ".";
  const { username, password } = new URL(mirror);
  if (username + password !== "")
    throw new Error("the URL contains credentials, which must not be written to the lock file");
  return mirror.replace(/\/+$/, "");
};

const fetchFirst = async (
  locations: readonly string[],
  directory: string,
  progress: InstallRequest["progress"],
): Promise<{ readonly bytes: Buffer; readonly pin: Pin }> => {
  const reasons: string[] = [];
  for (const location of locations) {
    try {
      progress(`fetching ${location}`);
      const { bytes, redirects } = await fetchJar(location, directory);
      // GitHub redirects `latest` to the permanent URL of a release, and that to a URL which expires.
      const from = redirects.find((url) => /\/releases\/download\/[^?]+$/.test(url)) ?? location;
      return { bytes, pin: { from, sha256: sha256(bytes) } };
    } catch (error) {
      reasons.push(`${location}: ${describeError(error)}`);
    }
  }
  throw new Error(reasons.join("; "));
};

/** Uses operators that the CommunityModules implement in Java, against TLC's internal classes. */
const TRIAL_SPEC = `---- MODULE Trial ----
EXTENDS Naturals, SequencesExt
ASSUME FoldLeft(+, 0, SetToSeq({1, 2})) = 3
====
`;

/** Returns the reason why TLC cannot use the CommunityModules, or undefined if it can. */
const tryCommunityModules = (toolchain: Toolchain): Promise<string | undefined> =>
  withScratch(async (runDir) => {
    const [module, config] = [path.join(runDir, "Trial.tla"), path.join(runDir, "Trial.cfg")];
    await Promise.all([writeFile(module, TRIAL_SPEC), writeFile(config, "")]);
    const limits = { workers: 1, memoryMiB: 256, timeoutSeconds: 60, isShortRun: true, checkDeadlock: false };
    const outcome = classifyRun(await runTlc({ toolchain, runDir, module, config, ...limits }));
    if (outcome.kind === "finished") return undefined;
    return outcome.kind === "inputError"
      ? outcome.problems.map(({ message }) => message).join("; ")
      : outcome.message;
  });
