import { decodeTrace } from "../../../traces/format/decode.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { ReportSources } from "../../report/behaviour/caseBehaviour.ts";
import { toCases } from "../../report/cases/cases.ts";
import { formatGithubSummary } from "../../report/cases/github.ts";
import { loadModuleSources } from "../../report/html/page.ts";
import { writeReport, type ReporterName } from "../../report/reporter.ts";
import { modelValuesOf, parseCfg } from "../../spec/load/cfg.ts";
import { classifyModelValues, type ModelValues } from "../../spec/values/value.ts";
import { encodeBlob, unpackTrace } from "./blob.ts";
import { adaptToInstallation } from "./installation.ts";
import type { CommandResult, ReadFile } from "./options.ts";
import { readReportFile } from "./userFiles.ts";

/** Creates the formatter that renders one command result as reports. */
export const createReportFormatter = (result: CommandResult) => {
  const { json, specStates, traceOf, read = readReportFile } = result;
  const cases = toCases(json);
  const sources = createReportSources(read, traceOf);
  const since = "targets" in json ? json.since : undefined;
  return {
    /** Renders the result in any format except plain text, which the command result already contains. */
    render: async (format: ReporterName) =>
      (await writeReport(format, { cases, json, sources, specStates })) ??
      encodeBlob(result, read, sources, cases.cases),
    /** Renders the GitHub Actions job summary. */
    summary: () => adaptToInstallation(formatGithubSummary(cases, since)),
  };
};

/**
 * Creates the accessors for the files that reports show. `traceOf` supplies logs and merged runs, which are
 * not trace files.
 */
export const createReportSources = (read: ReadFile, traceOf?: CommandResult["traceOf"]): ReportSources => {
  const textOf = (file: string): string | null => read(file)?.toString() ?? null;
  const modelValuesCache = new Map<string, ModelValues>();
  const decodeFile = async (file: string): Promise<Trace | null> => {
    const text = textOf(file);
    const embeddedTrace = text === null ? null : unpackTrace(text);
    if (embeddedTrace !== null) return embeddedTrace;
    const trace = text === null ? null : await decodeTrace(file, text);
    return trace?.ok === true ? trace.value : null;
  };
  return {
    textOf,
    adaptCommands: adaptToInstallation,
    traceOf: async (file, spec) => (await traceOf?.(file, spec)) ?? (await decodeFile(file)),
    modelValuesOf: ({ file, cfg }) => {
      const key = JSON.stringify([file, cfg]);
      const modelValues =
        modelValuesCache.get(key) ??
        parseModelValues(textOf(cfg) ?? "", Object.values(loadModuleSources(file, textOf)));
      modelValuesCache.set(key, modelValues);
      return modelValues;
    },
  };
};

const parseModelValues = (cfg: string, modules: readonly string[]): ModelValues => {
  const parsed = parseCfg("", cfg);
  return classifyModelValues(parsed.ok ? modelValuesOf(parsed.value) : new Set(), modules);
};
