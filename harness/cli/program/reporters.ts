import { appendFile } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { findConfig } from "../config/project.ts";
import { makeDirectory } from "../../common/files.ts";
import { RECOGNIZED_BYTES, writeOutputs } from "../../common/outputFiles.ts";
import type { Reporter } from "../../report/reporter.ts";
import { escapeCiCommands, escapeControls, problemLines } from "../../common/text.ts";
import { blobReporters, mergeHintLines } from "../session/blob.ts";
import type { Invocation } from "../session/commandOutputs.ts";
import { adaptToInstallation } from "../session/installation.ts";
import { errorReason, type CommandResult, type CommonOptions } from "../session/options.ts";
import { REPORT_KINDS } from "../session/outputKinds.ts";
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
 * files, and returns the text for stdout. `paths` are the arguments of the command.
 */
export const writeReports = async (
  result: CommandResult,
  options: CommonOptions,
  paths: readonly string[] = [],
): Promise<ReporterOutput> => {
  const { command, runDir, shard, errors = [] } = result.json;
  const requested = options.reporter ?? (await readConfiguredReporters(command, options));
  // The files may have changed while the command ran.
  const conflicts = await findReporterConflicts({
    command,
    paths,
    options: { ...options, reporter: requested },
  });
  const isAllowed = ({ file }: Reporter): boolean => conflicts.every((conflict) => conflict.file !== file);
  const reporters = requested.filter(isAllowed);
  const stdoutParts: string[] = [];
  const writeErrors = conflicts.filter(
    ({ code, file }) => !errors.some((error) => error.code === code && error.file === file),
  );
  // Shards emit no GitHub annotations, so that `merge` annotates each finding only once.
  const isGithub =
    process.env["GITHUB_ACTIONS"] === "true" && VERDICT_COMMANDS.has(command) && shard === undefined;
  const activeReporters: readonly Reporter[] = [
    ...(reporters.some(({ file }) => file === undefined) ? [] : [{ name: "text" } as const]),
    ...reporters.filter(({ name }) => name !== "blob"),
    ...blobReporters(result, reporters).filter(isAllowed),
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
    else {
      const content = name === "text" ? withTitle(text.toString(), command) : text;
      const output = { file, kind: REPORT_KINDS[name], content: adaptReportFile(name, content) };
      writeErrors.push(...(await tryWriting(file, () => writeOutputs([output]))));
    }
  }
  const summary = process.env["GITHUB_STEP_SUMMARY"];
  if (isGithub && summary !== undefined && summary !== "") {
    const text = (await getFormatter()).summary();
    writeErrors.push(...(await tryWriting(summary, () => append(summary, text))));
  }
  if (htmlFile !== null && writeErrors.every(({ file }) => file !== htmlFile))
    stdoutParts.push(escapeCiCommands(`report: ${htmlFile} (open it with npx tla-conformance show)`));
  const lines = writeErrors.flatMap((problem) => problemLines("error", problem)).map(escapeCiCommands);
  return { text: [...stdoutParts, ...lines].filter((text) => text !== "").join("\n"), writeErrors };
};

const findReporterConflicts = async (invocation: Invocation): Promise<readonly Problem[]> => {
  const files = invocation.options.reporter?.flatMap(({ file }) => file ?? []) ?? [];
  if (files.length === 0) return [];
  const { findCommandConflicts } = await import("../session/commandOutputs.ts");
  return (await findCommandConflicts(invocation)).filter(({ file = "" }) => files.includes(file));
};

/** Returns the reasons why the reporters of the config file must not write their files, before the command runs. */
export const findConfiguredConflicts = async (invocation: Invocation): Promise<readonly Problem[]> => {
  const { command, options } = invocation;
  const reporter = await readConfiguredReporters(command, options);
  return findReporterConflicts({ ...invocation, options: { ...options, reporter } });
};

/**
 * Returns the reporters in the config file. Errors in the file are ignored, because the command has already
 * reported them.
 */
const readConfiguredReporters = async (
  command: string,
  { config, spec }: CommonOptions,
): Promise<readonly Reporter[]> => {
  const file = config ?? (spec === undefined ? findConfig(process.cwd()) : null);
  if (!VERDICT_COMMANDS.has(command) || file === null) return [];
  const { readConfig } = await import("../config/readConfig.ts");
  const configResult = await readConfig(file);
  return configResult.ok ? configResult.value.reporters : [];
};

const plainText = (result: CommandResult): string =>
  escapeCiCommands(`${[result.text, ...mergeHintLines(result)].join("\n")}\n`);

/** Gives a text report a title if the next command could not recognize it otherwise. */
const withTitle = (text: string, command: string): string =>
  REPORT_KINDS.text.mayReplace(
    Buffer.from(text.slice(0, RECOGNIZED_BYTES)).toString("utf8", 0, RECOGNIZED_BYTES),
    "",
  )
    ? text
    : `tla-conformance ${command}\n${text}`;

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

const append = async (file: string, text: string): Promise<null> => {
  await makeDirectory(path.dirname(path.resolve(file)));
  await appendFile(file, text);
  return null;
};

/**
 * Writes a report file. Returns a problem instead of throwing, so that the remaining reports are still
 * written.
 */
const tryWriting = async (
  file: string,
  write: () => Promise<Problem | null>,
): Promise<readonly Problem[]> => {
  try {
    const conflict = await write();
    return conflict === null ? [] : [conflict];
  } catch (error) {
    const message = `the report cannot be written (${errorReason(error)})`;
    return [{ code: "TLC003", file, message, repair: "Choose a writable path." }];
  }
};
