import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { groupItems } from "../../common/collections.ts";
import { describeDoubt, DOUBTS, isDoubt } from "../../common/edition.ts";
import type { TraceOutcome, ValidatedTrace } from "./traceOutcome.ts";
import { decideTraceVerdict, NO_SEARCH } from "./traceVerdict.ts";
import type { TraceReport } from "../checkReport.ts";
import type { InconclusiveReason } from "../search/segmentResult.ts";

/** The open doubts of a check, by what they concern. */
export interface CheckDoubts {
  readonly ofRun: (trace: ValidatedTrace) => readonly Problem[];
  /** A doubt concerns all runs in the files that it names. If it names no input, as for a spec, it concerns every run. */
  readonly ofFiles: readonly Problem[];
}

/** Makes each verdict inconclusive that a doubt affects. Cached verdicts and shard results do not include this step. */
export const withDoubts = (
  traces: readonly ValidatedTrace[],
  { ofRun, ofFiles }: CheckDoubts,
): readonly ValidatedTrace[] => {
  const { byInput, general } = assignToInputs(ofFiles, traces);
  return traces.map((trace) => {
    const { verdict } = trace.outcome.report;
    if (verdict === "inconclusive") return trace;
    const unaffected = verdict === "conforms" ? "divergence" : "pass";
    const doubts = [...ofRun(trace), ...(byInput.get(inputOf(trace)) ?? []), ...general];
    const doubt = doubts.find((open) => isDoubt(open) && DOUBTS[open.code][0] !== unaffected);
    if (doubt === undefined) return trace;
    const reason = `that rests on a guess: ${describeDoubt(doubt)}`;
    return {
      ...trace,
      outcome: toInconclusive(trace.file, trace.outcome, { cause: "doubt", doubt: doubt.code, reason }),
    };
  });
};

const inputOf = ({ file, input = file }: ValidatedTrace): string => input;

/** Either a doubt or an input may be named after a directory. */
const assignToInputs = (doubts: readonly Problem[], traces: readonly ValidatedTrace[]) => {
  const [inputsAt, inputsBelow] = [new Map<string, string[]>(), new Map<string, string[]>()];
  for (const [trace] of doubts.length === 0 ? [] : groupItems(traces, inputOf))
    for (const name of new Set([inputOf(trace), ...(trace.outcome.report.files ?? [])])) {
      append(inputsAt, path.resolve(name), inputOf(trace));
      for (const parent of parentsOf(path.resolve(name))) append(inputsBelow, parent, inputOf(trace));
    }
  const inputsWith = (file: string): readonly string[] => [
    ...(inputsBelow.get(file) ?? []),
    ...[file, ...parentsOf(file)].flatMap((name) => inputsAt.get(name) ?? []),
  ];
  const byInput = new Map<string, Problem[]>();
  const general: Problem[] = [];
  for (const doubt of doubts) {
    const files = doubt.files ?? (doubt.file === undefined ? [] : [doubt.file]);
    const inputs = new Set(files.flatMap((file) => inputsWith(path.resolve(file))));
    if (inputs.size === 0) general.push(doubt);
    for (const input of inputs) append(byInput, input, doubt);
  }
  return { byInput, general };
};

const append = <Item>(lists: Map<string, Item[]>, key: string, item: Item): void => {
  if (lists.get(key)?.push(item) === undefined) lists.set(key, [item]);
};

const parentsOf = (file: string): readonly string[] => {
  const parent = path.dirname(file);
  return parent === file ? [] : [parent, ...parentsOf(parent)];
};

/** Withdraws the verdict of a run. The reason follows "all events match the spec, but", or the place of the mismatch. */
export const toInconclusive = (
  file: string,
  outcome: TraceOutcome,
  doubt: InconclusiveReason & Pick<TraceReport, "doubt">,
): TraceOutcome => {
  const { divergence, expected, search = NO_SEARCH, ...report } = outcome.report;
  const finding = divergence
    ? `${divergence.file ?? file}:${divergence.line} does not match the spec`
    : "all events match the spec";
  const decided = decideTraceVerdict({
    hasWitness: report.verdict === "conforms",
    divergence,
    doubts: [{ ...doubt, reason: `${finding}, but ${doubt.reason}` }],
    search,
  });
  const unmet = expected && { expected: { ...expected, met: false } };
  return { ...outcome, causeKey: undefined, report: { ...report, ...NO_VERDICT, ...decided, ...unmet } };
};

/** Removes the details that only a conclusive verdict has. */
const NO_VERDICT = {
  waiting: undefined,
  broken: undefined,
  findings: undefined,
  assumption: undefined,
  dependsOnOrder: undefined,
};

export const addDoubt = (outcome: TraceOutcome, doubt: Problem): TraceOutcome => ({
  ...outcome,
  doubts: [...(outcome.doubts ?? []), doubt],
});
