import { statSync } from "node:fs";
import path from "node:path";
import { LineClusters } from "./lineClusters.ts";
import { isWord } from "../../../../traces/logs/patterns/lineTokens.ts";
import { textsOf } from "../../../../traces/logs/patterns/recordText.ts";
import { RecordCounter } from "../../../../traces/logs/recordCounts.ts";
import { thresholds } from "../../../../traces/thresholds.ts";
import { tryOrNull } from "../../../common/files.ts";
import type { Declarations } from "../../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { joinNames } from "../../../common/text.ts";
import { commandError, orFail } from "../../session/command.ts";
import { renderConfig } from "./configText.ts";
import { describeMapping, type Findings } from "./findings.ts";
import { mapLog, type Mapping } from "./mapping.ts";
import type { Pause } from "./pause.ts";
import { findLogs, readSample, scanLog, type Sample } from "./sample.ts";
import { outlineSpec, type SpecOutline } from "./specOutline.ts";
import { buildTable, countLines, MAX_ROWS, rankKinds, type Row } from "./table/rows.ts";
import { describeTable, renderRows, renderTableConfig } from "./table/tableText.ts";
import { specWordsOf } from "./table/specWords.ts";

/** A config file for a log: a table of patterns for text, and a `fromLog` for records with fields. */
export interface Draft {
  readonly log: string;
  readonly samples: readonly Sample[];
  readonly format: string;
  /** The number of records that were read, and whether these are all. */
  readonly records: number;
  readonly isWhole: boolean;
  readonly findings: Findings;
  /** `settings` are the lines for the spec and the driver. */
  readonly render: (settings: readonly string[]) => string;
  /** For a table, the rows that the existing one lacks. */
  readonly additions?: readonly string[] | undefined;
}

/** Reads a log, or all logs in a directory. Problems: USE044, and those of an unreadable file. */
export const draftFor = async (
  log: string,
  spec: LoadedSpec,
  pause: Pause,
  existing?: Declarations,
): Promise<Draft> => {
  const isDirectory = tryOrNull(() => statSync(log))?.isDirectory() === true;
  const files = isDirectory ? findLogs(log).toSorted() : [log];
  const samples: Sample[] = [];
  const limit = Math.ceil(thresholds.sampleRecords * Math.min(1, 5 / files.length));
  for (const file of files) {
    await pause();
    const sample = await readSample(file, limit);
    // Empty logs and traces need no converter.
    if (sample.ok || !isDirectory || sample.problems[0]?.code !== "USE044") samples.push(orFail(sample));
  }
  const outline = orFail(outlineSpec(spec));
  const source = samples.length === 1 ? (samples[0]?.file ?? log) : log;
  const draft = await toDraft({ log: source, samples }, outline, pause, existing);
  if (draft !== undefined) return draft;
  const names = joinNames([...outline.actions.map(({ name }) => name), ...outline.variables.keys()]);
  throw commandError({
    code: "USE044",
    file: log,
    message:
      samples.length > 0
        ? `no record resembles an action or a variable of ${outline.name} (${names})`
        : "the directory has no log",
    repair:
      "Pass a log that has some steps and at most 1,000 different fields, or write fromLog yourself (docs/existing-logs.md).",
  });
};

/** Looks in the usual directories, and returns undefined unless a log clearly belongs to the spec. */
export const findDraft = async (spec: LoadedSpec, pause: Pause): Promise<Draft | undefined> => {
  let best = { file: "", evidence: 1 };
  let outline: SpecOutline | undefined;
  for (const file of findLogs()) {
    const sample = await readSample(file);
    if (!sample.ok) continue;
    outline ??= orFail(outlineSpec(spec));
    // Only the start of each log is examined, because it may be large and unrelated.
    const draft = await toDraft({ log: file, samples: [{ ...sample.value, isWhole: true }] }, outline, pause);
    const evidence = draft?.findings.open.length === 0 ? draft.findings.mapped.length : 0;
    if (evidence > best.evidence) best = { file, evidence };
  }
  return best.file === "" ? undefined : draftFor(best.file, spec, pause);
};

/** A longer `fromLog` is harder to complete than a table. */
const MAX_CONVERTER_LINES = 100;

export const toDraft = async (
  { log, samples }: Pick<Draft, "log" | "samples">,
  outline: SpecOutline,
  pause: Pause,
  existing?: Declarations,
): Promise<Draft | undefined> => {
  const { patterns, maySkip = [] } = existing?.fromLog ?? {};
  const words = specWordsOf(outline);
  const clusters = new LineClusters(words);
  const counter = new RecordCounter({ maySkip });
  const isCovered = (record: unknown): boolean =>
    (patterns?.rows[patterns.find(record)?.index ?? -1]?.pattern ?? "*") !== "*" ||
    counter.skip({ record }, { file: log, line: 1 });
  let count = 0;
  const add = async (file: string, next: Sample["records"]): Promise<true> => {
    for (const { value, line } of next) {
      if ((count += 1) % 100 === 0) await pause();
      if (patterns === undefined || !isCovered(value)) clusters.add(value, `${path.basename(file)}:${line}`);
    }
    return true;
  };
  const records = samples.flatMap((sample) => sample.records);
  for (const sample of samples) await add(sample.file, sample.records);
  const mapping = patterns
    ? undefined
    : await findMapping(records, await rankKinds(clusters, words, pause), outline, pause);
  if (mapping !== undefined)
    return {
      log,
      samples,
      format: mapping.reading.format,
      records: count,
      isWhole: samples.every(({ isWhole }) => isWhole),
      findings: describeMapping(mapping),
      render: (settings) => renderConfig(mapping, settings),
    };
  for (const sample of samples.filter(({ isWhole }) => !isWhole)) {
    let position = 0;
    orFail(
      await scanLog(sample.file, (next) =>
        add(
          sample.file,
          next.filter(() => (position += 1) > sample.records.length),
        ),
      ),
    );
  }
  const table = await buildTable(clusters, words, pause);
  if (table.rows.length === 0 && existing === undefined) return undefined;
  return {
    log,
    samples,
    format: "text",
    records: count,
    isWhole: true,
    findings: describeTable(table),
    render: (settings) => renderTableConfig(table, outline, settings),
    additions: patterns && renderRows(table),
  };
};

/** Returns undefined if a table suits the log better. */
const findMapping = async (
  records: Sample["records"],
  kinds: readonly Row[],
  outline: SpecOutline,
  pause: Pause,
): Promise<Mapping | undefined> => {
  const rows = kinds.filter(({ tokens }) => tokens.some(isWord));
  if (rows.filter(({ mentions }) => mentions.length === 0).length > MAX_ROWS) return undefined;
  const mapping = await mapLog(records, outline, pause);
  if (mapping === undefined || isText(rows, mapping)) return undefined;
  const isLong =
    mapping.unlisted.length > 0 || renderConfig(mapping, []).split("\n").length > MAX_CONVERTER_LINES;
  const hasMessages = 2 * countLines(rows) > records.length;
  return isLong && hasMessages && describeMapping(mapping).open.length > 0 ? undefined : mapping;
};

/** A log is text if its messages have values in them, unless its fields name the same steps. */
const isText = (rows: readonly Row[], { nameField, steps }: Mapping): boolean => {
  const named = rows.filter(({ mentions }) => mentions.length > 0);
  const hasSentence = ({ tokens, example }: Row): boolean =>
    (tokens.some(({ isValue, text }) => isValue || text === "=") ||
      textsOf(example)[0]?.includes('{"') === true) &&
    tokens.some(
      (token, index) => isWord(token) && tokens[index - 1]?.text !== "=" && tokens[index + 1]?.text !== "=",
    );
  const relevant = named.length > 0 ? named : rows;
  const isProse = 2 * countLines(relevant.filter(hasSentence)) >= Math.max(1, countLines(relevant));
  const sure = steps.filter(({ isOpen }) => !isOpen);
  const recordCount = sure.reduce((sum, { entries }) => sum + entries.length, 0);
  if (nameField === undefined) return 2 * countLines(named) > recordCount || (isProse && sure.length === 0);
  const actions = new Set(named.flatMap(({ mentions }) => mentions));
  return isProse && sure.length < Math.max(1, actions.size);
};
