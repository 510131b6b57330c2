import path from "node:path";
import { convertPathToPattern, globSync } from "tinyglobby";
import { isRegularFile } from "../../../../common/files.ts";
import { isObject } from "../../../../../traces/format/jsonValue.ts";
import type { CheckReport, Divergence } from "../../../../check/checkReport.ts";
import type { SourceLine } from "../../../../common/failureSides.ts";
import type { JointTrace } from "./jointTrace.ts";
import type { TestTrace } from "./testTrace.ts";

// Call sites are sent with the request and are not part of a trace, so they affect neither verdicts nor their cache.

/** Adds the lines of code that recorded each unmatched event. */
export const withCallSites = (
  report: CheckReport,
  traces: readonly TestTrace[],
  joint: JointTrace | undefined,
): CheckReport => {
  const findLines = (file: string, line: number, note: string): readonly SourceLine[] => {
    const origin = path.resolve(file) === joint?.file ? joint.origins.get(line) : { file, line };
    const trace = traces.find((candidate) => candidate.file === path.resolve(origin?.file ?? ""));
    const seq = trace?.events.find((located) => located.line === origin?.line)?.event.seq;
    return trace === undefined || seq === undefined ? [] : findCallSite(trace, seq, note);
  };
  const annotate = (divergence: Divergence, traceFile: string): Divergence => {
    const { file = traceFile, line, invoked, action, sides = { action, spec: [] } } = divergence;
    const event = findLines(file, line, "recorded the event");
    const [begin] = invoked === undefined ? [] : findLines(file, invoked, "recorded the invocation");
    const isNew = begin && !event.some((other) => other.file === begin.file && other.line === begin.line);
    const code = isNew ? [...event, begin] : event;
    if (code.length === 0) return divergence;
    return { ...divergence, sides: { ...sides, code: [...code, ...(sides.code ?? [])] } };
  };
  return {
    ...report,
    traces: report.traces.map((trace) => ({
      ...trace,
      ...(trace.divergence && { divergence: annotate(trace.divergence, trace.file) }),
      ...(trace.mismatch && { mismatch: annotate(trace.mismatch, trace.file) }),
    })),
  };
};

const findCallSite = (
  { callSites, directory }: TestTrace,
  seq: number,
  note: string,
): readonly SourceLine[] => {
  const sites = Object.entries(isObject(callSites) ? callSites : {});
  const [site = ""] = sites.find(([, seqs]) => Array.isArray(seqs) && seqs.includes(seq)) ?? [];
  const lines: SourceLine[] = [];
  for (const frame of site.split("\n")) {
    const [, name, line] = /^(.+):([1-9]\d*)$/.exec(frame) ?? [];
    if (name === undefined) break;
    const file = findSourceFile(name, directory);
    lines.push({ file, line: Number(line), note: lines.length === 0 ? note : "called that function" });
  }
  return lines;
};

const GENERATED = ["**/node_modules", "target", "build"];

/**
 * Rust names a file relative to its workspace, Java relative to a source root, and Go with `-trimpath` by the path of
 * its module. The name is kept if it matches no file or several.
 */
const findSourceFile = (name: string, directory: string): string => {
  if (path.isAbsolute(name)) return name;
  for (let parent = directory; parent !== path.dirname(parent); parent = path.dirname(parent))
    if (isRegularFile(path.join(parent, name))) return path.join(parent, name);
  const options = { cwd: directory, ignore: GENERATED, followSymbolicLinks: false, absolute: true };
  const [file = name, ...others] = globSync(`**/${convertPathToPattern(name)}`, options);
  return others.length === 0 ? file : name;
};
