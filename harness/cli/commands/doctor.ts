import { readdir, rm, stat } from "node:fs/promises";
import path from "node:path";
import { pluralize, errorToString } from "../../common/text.ts";
import { formatDoctorReport } from "../../report/text/modelText.ts";
import { EXIT_CODES } from "../../common/verdict.ts";
import { doctor as runDoctor, type DoctorCheck } from "../../tlc/doctor.ts";
import { cacheDirectory, type Environment } from "../../common/files.ts";
import { JRE_VERSION_TO_INSTALL, installJava } from "../../tlc/install/installJava.ts";
import { codeDirectory } from "../program/codeCache.ts";
import { defineCommand, usageError, orFail } from "../session/command.ts";
import type { CommandContext, CommonOptions } from "../session/options.ts";
import { archiveDirectory } from "../../tlc/classArchive.ts";
import { installTlc } from "../../tlc/install/installTlc.ts";
import { storeDirectories } from "../session/resultCache.ts";
import { projectDirectory } from "../session/session.ts";
import { ENTRY_FILE_NAME } from "../../tlc/cache/store.ts";

interface DoctorOptions extends CommonOptions {
  /** Whether to clear the cache first. */
  readonly clearCache?: boolean;
  /** Whether to download a JRE first. */
  readonly installJava?: boolean;
  /** Whether to install the current TLC first, or the URL or directory to install it from. */
  readonly installTlc?: string | boolean;
  /** Whether to skip the confirmation prompt. */
  readonly yes?: boolean;
}

/** Runs `tla-conformance doctor`. */
export const doctor = defineCommand("doctor", async (options: DoctorOptions, context: CommandContext) => {
  const { env, progress } = context;
  if (options.installJava === true) await confirmAndInstallJava(options, context);
  const clearFailures = options.clearCache === true ? await clearCache(env) : [];
  const request = {
    env,
    progress,
    tla2tools: options.tla2tools,
    projectDirectory: projectDirectory(options),
  };
  const { installTlc: mirror = false } = options;
  if (mirror !== false) orFail(await installTlc(mirror === true ? undefined : mirror, request));
  const diagnosis = await runDoctor(request);
  const diagnosticChecks = await Promise.all(diagnosis.checks.map((check) => withCacheUsage(check, env)));
  const checks = [...diagnosticChecks, ...clearFailures];
  const healthy = checks.every(({ state }) => state !== "failure");
  return {
    json: { command: "doctor", healthy, facts: checks, errors: diagnosis.problems, warnings: [] },
    text: formatDoctorReport(checks),
    exitCode: healthy ? EXIT_CODES.conforms : EXIT_CODES.tool,
  };
});

const confirmAndInstallJava = async (
  { yes = false }: DoctorOptions,
  { env, confirm, progress }: CommandContext,
) => {
  const description = `Java ${JRE_VERSION_TO_INSTALL} (Eclipse Temurin's JRE, about 50 MB) into ${cacheDirectory(env)}`;
  const answer = yes || ((await confirm?.(`Download ${description}?`)) ?? null);
  if (answer === null) {
    const repair = "Add --yes to download it without confirmation.";
    throw usageError(
      "USE041",
      "cannot ask for confirmation to download Java: there is no interactive terminal",
      repair,
    );
  }
  if (!answer)
    throw usageError("USE041", "nothing was downloaded", "Install Java yourself, or run this command again.");
  progress(`downloading ${description}`);
  orFail(await installJava(env));
};

/** Adds the number and size of the cached entries to the result of the cache check. */
const withCacheUsage = async (check: DoctorCheck, env: Environment): Promise<DoctorCheck> => {
  if (check.name !== "cache") return check;
  const { verdicts, specs, graphs, outputs } = storeDirectories(env);
  const kinds = { verdict: verdicts, spec: specs, graph: graphs, "TLC output": outputs };
  const counts: string[] = [];
  let bytes = 0;
  for (const [kind, directory] of Object.entries(kinds)) {
    const sizes = await entrySizes(directory);
    counts.push(pluralize(sizes.length, kind));
    bytes = sizes.reduce((sum, size) => sum + size, bytes);
  }
  return { ...check, found: `${check.found}: ${counts.join(", ")} in ${Math.ceil(bytes / 1024)} KiB` };
};

/** Returns the sizes of the cache entries in a directory, skipping any that cannot be read. */
const entrySizes = async (directory: string): Promise<readonly number[]> => {
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  const files = names.filter((name) => ENTRY_FILE_NAME.test(name)).map((name) => path.join(directory, name));
  const stats = await Promise.all(files.map((file) => stat(file).catch(() => null)));
  return stats.flatMap((stat) => stat?.size ?? []);
};

/**
 * Deletes the cached results, the JVM class archive and the compiled code. A failure is returned as a failed check for the
 * report.
 */
const clearCache = async (env: Environment): Promise<readonly DoctorCheck[]> => {
  try {
    for (const directory of [
      ...Object.values(storeDirectories(env)),
      archiveDirectory(cacheDirectory(env)),
      codeDirectory(env),
    ])
      await rm(directory, { recursive: true, force: true });
    return [];
  } catch (error) {
    return [{ name: "cache", state: "failure", found: `it could not be cleared: ${errorToString(error)}` }];
  }
};
