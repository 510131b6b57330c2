import path from "node:path";
import { jsonText } from "../../../../traces/format/jsonValue.ts";
import type { LogConverter } from "../../../../traces/logs/converters/converter.ts";
import { pluralize, quoteCommand } from "../../../common/text.ts";
import { withActionNames } from "../../../spec/actions/actionNames.ts";
import type { Project } from "../../config/project.ts";
import { commandError } from "../../session/command.ts";
import { toRelativePath } from "../../init/initCommand.ts";
import { formatModelKeys, type ProjectModel } from "../../init/projectFiles.ts";
import { describeKind, describeRest, patternOf, renderConfig, renderRows } from "./configText.ts";
import { draftRows, type Draft } from "./draft.ts";
import { listLogs } from "../readLogs.ts";
import { outlineSpec } from "./specOutline.ts";
import { MERGE_CHOICE, skewChoice } from "../choices.ts";
import { formatChoice } from "../proposalText.ts";

export const PROPOSED_CONFIG_FILE = "conformance.config.mjs";

/** A proposed config file, as `init --json` reports it. */
export interface ProposalReport {
  readonly log: string;
  /** `text` for a table of patterns, even if its texts are the messages of JSON records, and `JSON` for a `fromLog`. */
  readonly format: "text" | "JSON";
  readonly records: number;
  /** The rows that have an action. */
  readonly mapped: readonly { readonly from: string; readonly to: string }[];
  /** The rows that the user must complete before `check` gives a verdict. */
  readonly open: readonly string[];
  /** The kinds of line that have no row. */
  readonly leftOut: readonly { readonly kind: string; readonly reason: string }[];
  readonly config: string;
}

export interface Proposal {
  readonly report: ProposalReport;
  readonly lines: readonly string[];
  readonly nextSteps: readonly string[];
}

/** The config file that the project already has. `project` is null if it cannot be loaded, or has several systems. */
interface ExistingConfig {
  readonly file: string;
  readonly project: Project | null;
}

/** Only the user can make these declarations. `check` asks for those that are needed, with a header that reads the times. */
const CHOICES_FOR_LOGS = [MERGE_CHOICE, skewChoice(true)].flatMap(formatChoice).map((line) => `  // ${line}`);

/** Proposes a config file for a log, or for all logs in a directory. Problems: USE044, and those of an unreadable file. */
export const propose = async (
  log: string,
  model: ProjectModel,
  existing: ExistingConfig | undefined,
  signal?: AbortSignal,
): Promise<Proposal> => {
  const files = await listLogs(log);
  const outline = outlineSpec(withActionNames(model.spec, "inner"));
  const { specFile, converters } = existing?.project ?? {};
  const converter = specFile === path.resolve(model.specFile) ? converters?.fromLog : undefined;
  const draft = await draftRows(files, outline, converter?.patterns && converter, signal);
  if (draft.rows.length === 0 && converter === undefined)
    throw commandError({
      code: "USE044",
      file: log,
      message:
        "no line has a message with a common word or a word of the spec, or a field that names its kind",
      repair: "Write patterns or fromLog yourself (docs/existing-logs.md).",
    });
  const config = renderConfig(draft, outline, [
    ...formatModelKeys(model),
    `  traces: [${jsonText(toRelativePath(log))}],`,
    ...(files.length > 1 ? CHOICES_FOR_LOGS : []),
  ]);
  const report = toReport(log, draft, config);
  const checkStep = `  ${quoteCommand(["npx", "tla-conformance", "check", log]).padEnd(40)} validates the log`;
  const openStep = `  Replace each "?" in the config file, and name the values to check (docs/${files.length > 1 ? "cluster" : "existing"}-logs.md).`;
  const needsAnswers =
    report.open.length > 0 && (converter === undefined || converter.patterns !== undefined);
  return {
    report,
    lines:
      existing === undefined
        ? summarize(report, draft)
        : describeChange(path.basename(existing.file), converter, report, draft),
    nextSteps: needsAnswers ? [openStep, checkStep] : [checkStep],
  };
};

const toReport = (
  log: string,
  { nameField, records, rows, rest }: Draft,
  config: string,
): ProposalReport => ({
  log,
  format: nameField === undefined ? "text" : "JSON",
  records,
  mapped: rows.flatMap((row) => (row.action === undefined ? [] : { from: patternOf(row), to: row.action })),
  open: rows.flatMap(({ kind, action }) =>
    action === undefined ? `${jsonText(kind.pattern)}: ${pluralize(kind.count, "line")}` : [],
  ),
  leftOut: rest.map((kind) => ({ kind: kind.pattern, reason: `it has no row yet (${describeKind(kind)})` })),
  config,
});

const summarize = ({ log, records, mapped, open }: ProposalReport, draft: Draft): readonly string[] => [
  `${log}: ${pluralize(records, "line")}, ${pluralize(draft.rows.length, "row")} (${open.length} open)`,
  ...mapped.map(({ from, to }) => `  ${jsonText(from)}: ${to}`),
  ...describeRest(draft),
];

/** An existing config file is never changed, so this prints what it lacks. */
const describeChange = (
  file: string,
  converter: LogConverter | undefined,
  { log, config }: ProposalReport,
  draft: Draft,
): readonly string[] => {
  const isJson = file.endsWith(".json");
  if (converter === undefined) {
    const advice = isJson
      ? `replace it by ${PROPOSED_CONFIG_FILE} with this text`
      : "copy these lines into it";
    return [`${file} is unchanged. To read ${log}, ${advice}:`, "", config.trimEnd()];
  }
  if (converter.patterns === undefined)
    return [`${file} has a fromLog, and is unchanged. check names the kinds of record that it skips.`];
  const rows = renderRows(draft);
  if (rows.length === 0) return [`${file} has a row for every kind of line in ${log}.`];
  const note = isJson ? ", without the comments" : "";
  return [
    `${file} is unchanged. Add these rows at the end of its patterns, but above any row "*"${note}:`,
    "",
    ...rows,
  ];
};
