import { statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import type { CheckReport } from "../../../check/checkReport.ts";
import { tryOrNull } from "../../../files.ts";
import { formatCheckReport } from "../../../report/checkText.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { commandLine, formatTable, joinNames, pluralize } from "../../../text.ts";
import type { Verdict } from "../../../verdict.ts";
import { check } from "../../commands/check/check.ts";
import { commandError, orFail } from "../../session/command.ts";
import type { CommandContext, CommonOptions } from "../../session/options.ts";
import { literal, pathText } from "./code.ts";
import { renderConfig } from "./configText.ts";
import { describeMapping, type Findings } from "./findings.ts";
import { mapLog, tiedMappings, type Mapping } from "./mapping.ts";
import { findLogs, readSample, sampleText, type Sample } from "./sample.ts";
import { outlineSpec } from "./specOutline.ts";

/** A proposed config file, as `init --json` reports it. */
export interface ProposalReport extends Findings {
  readonly log: string;
  readonly format: string;
  /** The number of records that were read, and whether these are all. */
  readonly records: number;
  readonly isWhole: boolean;
  readonly config: string;
  /** The verdict on the sample, or null if it could not be validated. */
  readonly verdict: Verdict | null;
}

export interface Proposal {
  readonly report: ProposalReport;
  readonly lines: readonly string[];
}

export interface MappedSample {
  readonly sample: Sample;
  readonly mapping: Mapping;
}

/**
 * Maps a log, or the best log in a directory. Without a path, it looks in the usual directories, and returns undefined
 * unless a log clearly belongs to the spec. Problems: USE044, and those of an unreadable file.
 */
export const mapSample = async (
  log: string | undefined,
  spec: LoadedSpec,
): Promise<MappedSample | undefined> => {
  const isFile = log !== undefined && tryOrNull(() => statSync(log))?.isDirectory() !== true;
  const samples: Sample[] = [];
  for (const file of isFile ? [log] : findLogs(log)) {
    const sample = await readSample(file);
    if (sample.ok || isFile) samples.push(orFail(sample));
  }
  const outline = samples.length === 0 ? undefined : orFail(outlineSpec(spec));
  const evidence = ({ steps, state }: Mapping): number =>
    steps.filter(({ doubt, actions }) => doubt === undefined && actions.length > 0).length + state.length;
  const [best] = samples
    .flatMap((sample) => {
      const mapping = outline && mapLog(sample.records, outline);
      return mapping === undefined || (log === undefined && evidence(mapping) < 2)
        ? []
        : [{ sample, mapping }];
    })
    .toSorted((first, second) => evidence(second.mapping) - evidence(first.mapping));
  if (best !== undefined || log === undefined) return best;
  const names = joinNames([
    ...(outline?.actions ?? []).map(({ name }) => name),
    ...(outline?.variables.keys() ?? []),
  ]);
  throw commandError({
    code: "USE044",
    file: log,
    message: outline
      ? `no record resembles an action or a variable of ${outline.name} (${names})`
      : "the directory has no log",
    repair:
      "Pass a log that has some steps and at most 1,000 different fields, or write fromLog yourself (docs/existing-logs.md).",
  });
};

export interface TrialSetup {
  /** The lines of the config file for the spec and the driver. */
  readonly settings: readonly string[];
  /** The keys that select the spec, with absolute paths. */
  readonly model: object;
  readonly runDir: string;
  readonly options: CommonOptions;
  readonly context: CommandContext;
}

/** The number of further checks that may break ties, and the time limit of each check in seconds. */
const MAX_TIE_BREAKS = 3;
const TRIAL_TIMEOUT = "30";

/**
 * Validates the sample with the mapping. If it diverges, the mappings that names and types rate equally are tried too.
 * These check the same state and records with the same silent actions, so a divergence cannot remove any of them.
 */
export const propose = async ({ sample, mapping }: MappedSample, setup: TrialSetup): Promise<Proposal> => {
  let best = await tryMapping(mapping, sample, setup, 0);
  const tried = new Set<string>();
  while (best.report.verdict === "diverges" && tried.size < MAX_TIE_BREAKS) {
    const failed = best.report.traces.map(({ divergence }) => divergence?.action);
    const open = tiedMappings(best.mapping).filter(([choice]) => !tried.has(choice));
    const [choice, other] = open.find(([name]) => failed.includes(name)) ?? open[0] ?? [];
    if (choice === undefined || other === undefined) break;
    const trial = await tryMapping(other, sample, setup, tried.add(choice).size);
    if (isBetter(trial, best)) best = trial;
  }
  const report: ProposalReport = {
    log: sample.file,
    format: best.mapping.reading.format,
    records: sample.records.length,
    isWhole: sample.isWhole,
    ...describeMapping(best.mapping),
    config: renderConfig(best.mapping, setup.settings),
    verdict: best.report.verdict,
  };
  const heading =
    report.unsure.length > 0 && report.verdict !== null
      ? ["If the unsure lines are right, this is the verdict:"]
      : [];
  return { report, lines: [...formatFindings(report), "", ...heading, ...best.text.split("\n")] };
};

interface Trial {
  readonly mapping: Mapping;
  readonly report: Pick<CheckReport, "verdict" | "traces">;
  readonly text: string;
}

/** Each run starts in an initial state, so the numbers of matched events are comparable only for the same runs. */
const isBetter = (trial: Trial, best: Trial): boolean => {
  const matched = ({ report }: Trial): number => report.traces.reduce((sum, trace) => sum + trace.matched, 0);
  return (
    trial.report.verdict === "conforms" ||
    (trial.mapping.runKey === best.mapping.runKey && matched(trial) > matched(best))
  );
};

const tryMapping = async (
  mapping: Mapping,
  sample: Sample,
  setup: TrialSetup,
  number: number,
): Promise<Trial> => {
  if (mapping.steps.every(({ entries }) => entries.length === 0))
    return {
      mapping,
      report: { verdict: null, traces: [] },
      text: "The sample was not validated, because it gives no event yet.",
    };
  const { model, runDir, options, context } = setup;
  const directory = path.join(runDir, `proposal-${number}`);
  const config = path.join(directory, "conformance.config.mjs");
  const log = sample.isWhole ? sample.file : path.join(directory, "sample.log");
  await mkdir(directory, { recursive: true });
  await writeFile(config, renderConfig(mapping, [`...${literal(model)},`]));
  if (!sample.isWhole) await writeFile(log, sampleText(sample));
  const { memory } = options;
  const { env, signal, progress } = context;
  progress(number === 0 ? "validating the sample" : "validating the sample with another choice");
  const checkOptions = { config, outDir: directory, timeout: TRIAL_TIMEOUT, ...(memory && { memory }) };
  // The progress of the check would name files that are about to be removed.
  const { json, text } = await check([log], checkOptions, { env, signal, progress: () => undefined });
  if (!("traces" in json)) return { mapping, report: { verdict: null, traces: [] }, text };
  // The report must name the user's files, and not these copies.
  const output = formatCheckReport({ ...json, explain: commandLine("explain", {}) }, false);
  return {
    mapping,
    report: json,
    text: sample.isWhole
      ? output
      : output.replaceAll(log, sample.file).replaceAll(path.relative("", log), sample.file),
  };
};

const formatFindings = ({
  log,
  format,
  records,
  isWhole,
  mapped,
  unsure,
  leftOut,
}: ProposalReport): readonly string[] => {
  const section = (title: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`)];
  const reasons = [
    ...new Set(leftOut.filter(({ field }) => field !== undefined).map(({ reason }) => reason)),
  ];
  const kinds = leftOut.flatMap(({ kind }) => (kind === undefined ? [] : [literal(kind)]));
  const fieldsWith = (reason: string): string =>
    leftOut
      .flatMap((item) => (item.reason === reason ? [pathText(item.field?.split(".") ?? [])] : []))
      .join(", ");
  return [
    `${log}: ${isWhole ? "" : "the first "}${pluralize(records, "record")} (${format})`,
    ...section("mapped", formatTable(mapped.map(({ from, to }) => [from, "->", to]))),
    ...section("unsure", unsure),
    ...section("left out", [
      ...reasons.map((reason) => `${fieldsWith(reason)}: ${reason}`),
      ...(kinds.length === 0 ? [] : [`the records ${joinNames(kinds, 30)}: no action has such a name`]),
    ]),
  ];
};
