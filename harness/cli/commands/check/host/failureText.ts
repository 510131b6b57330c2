import { existsSync } from "node:fs";
import path from "node:path";
import type { LocatedEvent, Trace } from "../../../../../traces/format/trace.ts";
import type { TraceReport } from "../../../../check/checkReport.ts";
import { packageFile } from "../../../../common/files.ts";
import { formatTrace } from "../../../../report/text/checkText.ts";
import { toDisplayed } from "../../../../report/display.ts";
import { formatEventStep } from "../../../../report/text/divergenceText.ts";
import { flattenLines, formatErrors, joinLines } from "../../../../report/lines.ts";
import type { LoadedSpec } from "../../../../spec/load/loadSpec.ts";
import { flagWords, quoteCommand } from "../../../../common/text.ts";
import { strictWarnings } from "../../../../common/verdict.ts";
import { warningLine } from "../../../../common/warningText.ts";
import { currentInstallation } from "../../../session/installation.ts";
import { pickFlags } from "../../../session/options.ts";
import { parseQuintOptions, quintFlags } from "../../../session/quintOptions.ts";
import { writeJointTrace } from "./jointTrace.ts";
import type { RunResult } from "./validateRun.ts";
import type { WarmProject } from "./warmProjects.ts";

/** Formats a run that did not pass like a failed assertion. */
export const formatFailure = async (run: RunResult, project: WarmProject): Promise<string> => {
  const { traces, errors, warnings, strict } = run.report;
  const failed = traces.filter(({ verdict }) => verdict !== "conforms");
  const isDueToWarnings = strict === true && failed.length + errors.length === 0;
  return joinLines(
    ...(await Promise.all(failed.map((report) => formatFailedTrace(report, run, project)))),
    formatErrors(errors),
    isDueToWarnings && [
      "--strict treats these warnings as failures:",
      ...strictWarnings(warnings).map(warningLine),
    ],
  );
};

const formatFailedTrace = async (report: TraceReport, run: RunResult, project: WarmProject) => {
  const { spec } = project.opened;
  const trace = (await run.traceOf?.(report.file)) ?? undefined;
  const displayed = toDisplayed(report, { specFile: spec.specFile });
  const { divergence } = displayed;
  const { name } = path.parse(spec.specFile);
  // `debug` takes one file, so it gets the interleaving that the report explains.
  const isMerged = trace?.events.some(({ file = report.file }) => file !== report.file) === true;
  const file = isMerged ? (await writeJointTrace(run.firstTrace, trace, spec)).file : report.file;
  return flattenLines(
    divergence === undefined
      ? `the validation against ${name} is inconclusive`
      : `the trace diverges from ${name}${divergence.event > 0 ? ` at ${formatEventStep(divergence)}` : ""}`,
    trace && formatLastEvents(trace, report, spec),
    formatTrace(displayed, { verbose: project.options.verbose === true }).slice(1),
    run.jointFile !== undefined &&
      '  the nodes of this test are one run; if they are independent, omit `node` or set "merge": false in the config file',
    `  to step through the trace, run: ${debugCommand(file, project)}`,
  );
};

const PRECEDING_EVENTS = 5;

const formatLastEvents = ({ events }: Trace, report: TraceReport, spec: LoadedSpec): readonly string[] => {
  const failure = report.divergence ?? report.mismatch ?? report.fault ?? report.stuck?.next[0];
  const index = events.findIndex(
    ({ line, file = report.file }) => line === failure?.line && file === (failure.file ?? report.file),
  );
  const start = Math.max(0, index - PRECEDING_EVENTS);
  return events.slice(start, index + 1).map((located, offset) => {
    const number = String(start + offset + 1).padStart(String(index + 1).length);
    return `  ${start + offset === index ? ">" : " "} ${number}  ${formatEvent(located, spec)}`;
  });
};

const formatEvent = ({ event }: LocatedEvent, { modelValues, specFile }: LoadedSpec): string => {
  const { action = null, args = {}, node } = event;
  const step = toDisplayed({ action, args, modelValues: [...modelValues] }, { specFile });
  return `${node === undefined ? "" : `${node}: `}${action === null ? "(no action)" : formatEventStep(step)}`;
};

/** All paths are absolute, including that of the tool, because npx finds the tool only inside the project. */
const debugCommand = (file: string, { options, opened: { project } }: WarmProject): string => {
  const { executable } = currentInstallation();
  const tool =
    executable !== null && existsSync(executable) ? [executable] : ["node", packageFile("dist", "cli.js")];
  const flags = flagWords({
    ...pickFlags(options, "config", "project", "spec", "cfg", "library", "silent", "maxSilent", "tla2tools"),
    ...pickFlags(options, "acknowledge"),
    ...(project.file !== null && { "--config": path.resolve(project.file) }),
    ...quintFlags(parseQuintOptions(options)),
    "--complete": options.complete === true || undefined,
  });
  return quoteCommand([...tool, "debug", path.resolve(file), ...flags]);
};
