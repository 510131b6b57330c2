import { rm, mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { formatCheckReport } from "../../../report/text/checkText.ts";
import { commandLine, formatTable, joinNames, pluralize } from "../../../common/text.ts";
import type { Verdict } from "../../../common/verdict.ts";
import { check } from "../../commands/check/check.ts";
import type { CommandContext, CommonOptions } from "../../session/options.ts";
import { toRelativePath } from "../initCommand.ts";
import { literal, pathText } from "./code.ts";
import type { Draft } from "./draft.ts";
import type { Findings } from "./findings.ts";
import { sampleText, type Sample } from "./sample.ts";

/** A proposed config file, as `init --json` reports it. */
export interface ProposalReport extends Findings, Pick<Draft, "log" | "format" | "records" | "isWhole"> {
  readonly config: string;
  /** The verdict on the sample, or null if it could not be validated. */
  readonly verdict: Verdict | null;
}

export interface Proposal {
  readonly report: ProposalReport;
  readonly lines: readonly string[];
  /** Whether the config file already converts logs, so that the lines only say what it lacks. */
  readonly isAddition: boolean;
}

export interface TrialSetup {
  /** The lines of the config file for the spec and the driver. */
  readonly settings: readonly string[];
  /** The keys that select the spec, with absolute paths. */
  readonly model: object;
  /** The existing config file, if it converts logs. */
  readonly config: string | undefined;
  /** Whether the proposal is printed instead of written, so that the report need not repeat its comments. */
  readonly isPrinted: boolean;
  readonly runDir: string;
  readonly options: CommonOptions;
  readonly context: CommandContext;
}

/** The time limit of the check in seconds. */
const TRIAL_TIMEOUT = "30";

const MERGE_DOUBT =
  "each file is validated as a run of its own; if they are the logs of the processes of one run, set merge: true";

/** Matches the comments with which a template suggests `traces`. */
const TRACES_HINT = /^ *\/\/ (?:Stored traces|traces:)/;

/** Validates the sample with the draft. The verdict never changes the draft, because the sample may have a bug. */
export const propose = async (draft: Draft, setup: TrialSetup): Promise<Proposal> => {
  const { log, format, records, isWhole, findings, samples, additions } = draft;
  const mayMerge = samples.length > 1 && setup.config === undefined;
  const [sample] = samples;
  const isOpen = setup.config === undefined ? findings.open.length > 0 : Boolean(additions?.length);
  const reason = isOpen ? "the config file is not complete yet" : `it has ${samples.length} files`;
  const { verdict, text } =
    isOpen || sample === undefined || samples.length > 1
      ? { verdict: null, text: `The log was not validated, because ${reason}.` }
      : await validateSample(sample, draft, setup);
  const unsure = [...findings.unsure, ...(mayMerge ? [MERGE_DOUBT] : [])];
  const config = draft.render([
    ...setup.settings.filter((line) => !TRACES_HINT.test(line)),
    `  traces: [${literal(toRelativePath(log))}],`,
    ...(mayMerge ? [`  // merge: true, // unsure: ${MERGE_DOUBT}`] : []),
  ]);
  const report = { log, format, records, isWhole, ...findings, unsure, config, verdict };
  const caveat = unsure.length > 0 && verdict ? ["If the unsure lines are right, this is the verdict:"] : [];
  const lines =
    setup.config === undefined
      ? [
          ...formatFindings(report, describeFormat(draft)).slice(0, setup.isPrinted ? 1 : undefined),
          "",
          ...caveat,
        ]
      : formatAdditions(draft, path.basename(setup.config));
  return { report, lines: [...lines, ...text.split("\n")], isAddition: setup.config !== undefined };
};

const validateSample = async (
  sample: Sample,
  { render }: Draft,
  { model, runDir, options: { memory }, context: { env, signal, progress }, config: existing }: TrialSetup,
): Promise<{ readonly verdict: Verdict | null; readonly text: string }> => {
  const directory = path.join(runDir, "proposal");
  const config = existing ?? path.join(directory, "conformance.config.mjs");
  const log = sample.isWhole ? sample.file : path.join(directory, "sample.log");
  await mkdir(directory, { recursive: true });
  if (existing === undefined) await writeFile(config, render([`...${literal(model)},`]));
  if (!sample.isWhole) await writeFile(log, sampleText(sample));
  progress("validating the sample");
  const options = { config, outDir: directory, timeout: TRIAL_TIMEOUT, ...(memory && { memory }) };
  // The progress of the check would name files that are about to be removed.
  const { json, text } = await check([log], options, { env, signal, progress: () => undefined }).finally(
    // The lines that are no steps may have secrets.
    () => (sample.isWhole ? undefined : rm(log, { force: true })),
  );
  if (!("traces" in json)) return { verdict: null, text };
  const output = formatCheckReport({ ...json, explain: commandLine("check", { "--verbose": true }) }, false);
  if (sample.isWhole) return { verdict: json.verdict, text: output };
  // The report must name the user's file, and not its copy.
  const renamed = output.replaceAll(log, sample.file).replaceAll(path.relative("", log), sample.file);
  return {
    verdict: json.verdict,
    text: `${renamed}\nOnly the first ${sample.records.length} records were validated.`,
  };
};

const formatAdditions = ({ log, additions }: Draft, config: string): readonly string[] => {
  if (additions === undefined)
    return [`${config} has a fromLog, and is unchanged. check names the kinds of record that it skips.`, ""];
  if (additions.length === 0) return [`${config} has a row for every kind of line in ${log}.`, ""];
  const note = config.endsWith(".json") ? ", without the comments" : "";
  return [
    `${config} is unchanged. Add these rows at the end of its patterns, but above any row "*"${note}:`,
    "",
    ...additions,
    "",
  ];
};

/** The format of a table is always `text`, even if its texts are the messages of JSON records. */
const describeFormat = ({ format, samples }: Draft): string => {
  const records = samples.flatMap((sample) => sample.records);
  const isJson = 2 * records.filter(({ value }) => typeof value !== "string").length > records.length;
  return format === "text" && isJson ? "JSON, matched by message" : format;
};

const formatFindings = (report: ProposalReport, formatName: string): readonly string[] => {
  const { log, format, records, isWhole, mapped, open, unsure, leftOut } = report;
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
  const doubts = unsure.filter((doubt) => !open.includes(doubt));
  const reasons = [...new Set(leftOut.flatMap(({ field, reason }) => (field === undefined ? [] : reason)))];
  const kinds = leftOut.flatMap(({ kind }) => (kind === undefined ? [] : [literal(kind)]));
  const fieldsWith = (reason: string): string =>
    leftOut
      .flatMap((item) => (item.reason === reason ? [pathText(item.field?.split(".") ?? [])] : []))
      .join(", ");
  return [
    `${log}: ${isWhole ? "" : "the first "}${pluralize(records, "record")} (${formatName})`,
    ...section("mapped", formatTable(mapped.map(({ from, to }) => [from, "->", to]))),
    ...section("open", open),
    ...section("unsure", doubts),
    ...section("left out", [
      ...reasons.map((reason) => `${fieldsWith(reason)}: ${reason}`),
      ...(kinds.length === 0 || format === "text"
        ? []
        : [`the records ${joinNames(kinds)}: not recognized as steps`]),
    ]),
  ];
};
