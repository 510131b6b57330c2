import { appendFile } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { findConfig } from "../config/project.ts";
import { makeDirectory, replaceFile } from "../../common/files.ts";
import type { Reporter } from "../../report/reporter.ts";
import { escapeCiCommands, escapeControls, problemLines } from "../../common/text.ts";
import { blobReporters, mergeHintLines } from "../session/blob.ts";
import { adaptToInstallation } from "../session/installation.ts";
import { errorReason, type CommandResult, type CommonOptions } from "../session/options.ts";
import type { createReportFormatter } from "../session/reportFormats.ts";
import { HTML_REPORT_FILE } from "../session/userFiles.ts";

/** The commands that produce a verdict. */
const VERDICT_COMMANDS: ReadonlySet<string> = new Set(["check", "merge", "model", "replay", "run"]);

interface ReporterOutput {
  /** The text to print on stdout. */
  readonly text: string;
  readonly writeErrors: readonly Problem[];
}

/**
 * Runs the reporters from the command line, or else those from the config file. Writes the reports that go to
 * files, and returns the text for stdout.
 */
export const writeReports = async (
  result: CommandResult,
  options: CommonOptions,
): Promise<ReporterOutput> => {
  const reporters = options.reporter ?? (await readConfiguredReporters(result, options));
  const stdoutParts: string[] = [];
  const writeErrors: Problem[] = [];
  const { command, runDir, shard } = result.json;
  // Shards emit no GitHub annotations, so that `merge` annotates each finding only once.
  const isGithub =
    process.env["GITHUB_ACTIONS"] === "true" && VERDICT_COMMANDS.has(command) && shard === undefined;
  const activeReporters: readonly Reporter[] = [
    ...(reporters.some(({ file }) => file === undefined) ? [] : [{ name: "text" } as const]),
    ...reporters.filter(({ name }) => name !== "blob"),
    ...blobReporters(result, reporters),
    ...(isGithub && !reporters.some(({ name }) => name === "github") ? [{ name: "github" } as const] : []),
  ];
  // For combined shard results, the run directory is on another machine.
  const isLocalRun = command === "run" && result.read === undefined;
  const htmlFile = isLocalRun && runDir !== undefined ? path.join(runDir, HTML_REPORT_FILE) : null;
  let cachedFormatter: ReturnType<typeof createReportFormatter> | undefined;
  // Import the other formats lazily, because most commands print only text.
  const getFormatter = async () =>
    (cachedFormatter ??= (await import("../session/reportFormats.ts")).createReportFormatter(result));
  for (const { name, file } of htmlFile === null
    ? activeReporters
    : [...activeReporters, { name: "html", file: htmlFile } as const]) {
    const text = name === "text" ? plainText(result) : await (await getFormatter()).render(name);
    if (file === undefined) stdoutParts.push(escapeForStdout(name, text.toString().trimEnd()));
    else writeErrors.push(...(await writeReportFile(file, adaptReportFile(name, text))));
  }
  const summary = process.env["GITHUB_STEP_SUMMARY"];
  if (isGithub && summary !== undefined && summary !== "")
    writeErrors.push(...(await writeReportFile(summary, (await getFormatter()).summary(), appendFile)));
  if (htmlFile !== null && writeErrors.every(({ file }) => file !== htmlFile))
    stdoutParts.push(escapeCiCommands(`report: ${htmlFile} (open it with npx tla-conformance show)`));
  const lines = writeErrors.flatMap((problem) => problemLines("error", problem)).map(escapeCiCommands);
  return { text: [...stdoutParts, ...lines].filter((text) => text !== "").join("\n"), writeErrors };
};

/**
 * Returns the reporters in the config file. Errors in the file are ignored, because the command has already
 * reported them.
 */
const readConfiguredReporters = async (
  { json }: CommandResult,
  { config, spec }: CommonOptions,
): Promise<readonly Reporter[]> => {
  const file = config ?? (spec === undefined ? findConfig(process.cwd()) : null);
  if (!VERDICT_COMMANDS.has(json.command) || file === null) return [];
  const { readConfig } = await import("../config/readConfig.ts");
  const configResult = await readConfig(file);
  return configResult.ok ? configResult.value.reporters : [];
};

const plainText = (result: CommandResult): string =>
  escapeCiCommands(`${[result.text, ...mergeHintLines(result)].join("\n")}\n`);

/** A page adapts its commands before it compresses them, and a blob is read by another installation. */
const adaptReportFile = (format: Reporter["name"], content: string | Buffer): string | Buffer => {
  if (format === "text" || format === "sarif") return adaptToInstallation(content.toString());
  if (format !== "junit") return content;
  const command = adaptToInstallation("npx tla-conformance").replaceAll(
    /[&<>"]/g,
    (character) => `&#${character.charCodeAt(0)};`,
  );
  return content.toString().replaceAll("npx tla-conformance", () => command);
};

/** The github format consists of commands, and escapes its own text. A page has CSS such as `::before`. */
const escapeForStdout = (format: Reporter["name"], text: string): string =>
  format === "github" || format === "html" ? escapeControls(text) : escapeCiCommands(text);

/**
 * Writes a report file. Returns a problem instead of throwing, so that the remaining reports are still
 * written.
 */
const writeReportFile = async (
  file: string,
  text: string | Buffer,
  write: (file: string, text: string | Buffer) => Promise<void> = replaceFile,
): Promise<readonly Problem[]> => {
  try {
    await makeDirectory(path.dirname(path.resolve(file)));
    await write(file, text);
    return [];
  } catch (error) {
    const message = `the report cannot be written (${errorReason(error)})`;
    return [{ code: "TLC003", file, message, repair: "Choose a writable path." }];
  }
};
