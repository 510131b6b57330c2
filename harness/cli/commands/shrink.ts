import path from "node:path";
import { shrink as shrinkTrace } from "../../check/shrink/shrink.ts";
import { SCHEDULE_SUFFIX } from "../../cluster/schedule.ts";
import { formatShrinkReport } from "../../report/text/shrinkText.ts";
import { exitCode } from "../../common/verdict.ts";
import { defineCommand, usageError } from "../session/command.ts";
import { openInput, type InputOptions } from "./check/findInput.ts";
import type { CommandContext, CommandResult } from "../session/options.ts";
import { shrunkKind } from "../session/outputKinds.ts";
import { writeText } from "../session/userFiles.ts";
import type { ShrinkOptions } from "./shrinkSchedule.ts";

/** Runs `tla-conformance shrink TRACE|DIR ...`, or shrinks a schedule of a cluster. */
export const shrink = defineCommand(
  "shrink",
  async (
    paths: readonly string[],
    options: ShrinkOptions & InputOptions,
    context: CommandContext,
  ): Promise<CommandResult> => {
    const [file = ""] = paths;
    if (paths.length === 1 && file.endsWith(SCHEDULE_SUFFIX))
      return (await import("./shrinkSchedule.ts")).shrinkSchedule(file, options, context);
    if ((options.mutant ?? options.timeLimit) !== undefined)
      throw usageError(
        "USE025",
        "--mutant and --time-limit apply only to a .scenario file",
        "Omit them for a trace.",
      );
    const { force, verbose = false } = options;
    const { session, spec, input } = await openInput("shrink", paths, options, context);
    const out = options.out ?? path.join(session.runDir, defaultOutputName(file));
    const output = { file: out, write: (text: string) => writeText(out, text, shrunkKind(force)) };
    const report = await shrinkTrace(input, spec, { session, output });
    const verdicts = report.verdict === null ? [] : [report.verdict];
    return {
      json: report,
      text: formatShrinkReport(report, verbose),
      exitCode: exitCode(verdicts, report.errors),
    };
  },
);

const defaultOutputName = (file: string): string =>
  `${path.basename(file).replace(/\.ndjson$/u, "")}.shrunk.ndjson`;
