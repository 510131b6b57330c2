import { fromItf, canonicalText } from "../spec/value.ts";
import type { CheckReport, SilentReport, TraceReport, TraceFault, Why } from "../check/checkReport.ts";
import type { ChecksReport } from "./report.ts";
import { distinctProblems } from "../../traces/problem.ts";
import { breaksOnlyLaws, brokenLines, storyLines } from "./storyText.ts";
import { coverageLines } from "./coverageText.ts";
import { divergenceLines, waitingLines } from "./divergenceText.ts";
import { strictWarnings } from "../verdict.ts";
import { shown } from "./cases/shownPath.ts";
import { counted, cut, listed, problemLines, seconds, shellLine, warningLine } from "../text.ts";
import { stepText } from "../check/explain/repairs/looksLikeText.ts";

/** `tla-conformance check` for people; with `verbose` conforming traces and frontier states too. */
export const checkText = (report: CheckReport, verbose: boolean): string => {
  const { traces, errors, warnings, coverage, explain } = report;
  return [
    ...traces.flatMap((trace) => (trace.story?.length ? [trace.file, ...storyLines(trace), ""] : [])),
    ...(verbose ? traces.flatMap((trace) => traceLines(trace, { verbose })) : groupedLines(traces, explain)),
    ...errors.flatMap((problem) => problemLines("error", problem)),
    ...warnings.map(warningLine),
    ...summaryLines(report),
    ...strictLines(report),
    ...(coverage === undefined ? [] : coverageLines(coverage)),
  ].join("\n");
};

/** Several specs judge the same runs: what happened, and one line for each that conforms. */
export const checksText = (
  { checks, errors, warnings, durationMs }: ChecksReport,
  verbose: boolean,
): string => {
  const judged = checks.flatMap(({ name, traces, explain }) =>
    traces.map((trace) => ({ name, trace, explain })),
  );
  const runs = [...new Set(judged.map(({ trace }) => trace.file))];
  return [
    ...runs.flatMap((run) => {
      const own = judged.filter(({ trace }) => trace.file === run);
      const withStory = own.findLast(({ trace }) => trace.story !== undefined);
      return [run, ...(withStory ? storyLines(withStory.trace) : []), ...own.flatMap(systemLines), ""];
    }),
    ...distinctProblems(errors).flatMap((problem) => problemLines("error", problem)),
    ...(verbose ? warnings.map(warningLine) : []),
    `${counted(runs.length, "run")}, ${seconds(durationMs)}`,
  ].join("\n");
};

interface JudgedBySystem extends Pick<CheckReport, "explain"> {
  readonly name: string;
  readonly trace: TraceReport;
}

const systemLines = ({ name, trace, explain }: JudgedBySystem): readonly string[] => {
  const { verdict, events, matched } = trace;
  const part = verdict === "conforms" ? "" : `${matched} of `;
  return [
    `${verdict.padEnd(12)} ${name}: ${part}${counted(events, "event")}`,
    ...traceLines(trace, { verbose: false, explain }).slice(1),
  ];
};

/** Traces that diverge at the same action for the same reasons. */
interface Cause {
  /** The one with the fewest events before the divergence: it is explained. */
  readonly shortest: TraceReport;
  readonly others: readonly TraceReport[];
}

/** Groups what diverges; a trace whose header says how it must diverge stays alone. */
export const causesOf = (traces: readonly TraceReport[]): readonly Cause[] => {
  const groups = new Map<string, TraceReport[]>();
  for (const trace of traces) {
    if (trace.verdict !== "diverges") continue;
    const key = trace.expected === undefined ? causeKey(trace) : trace.file;
    groups.set(key, [...(groups.get(key) ?? []), trace]);
  }
  return [...groups.values()].flatMap((group) => {
    const [shortest, ...others] = group.toSorted((left, right) => left.matched - right.matched);
    return shortest === undefined ? [] : [{ shortest, others }];
  });
};

const causeKey = ({ file, divergence }: TraceReport): string =>
  divergence === undefined || divergence.why.length === 0
    ? file
    : JSON.stringify([divergence.action, [...new Set(divergence.why.map(reasonKey))].sort()]);

/** A reason without its values: the part of the spec that is false, or the part of the state that differs. */
const reasonKey = (why: Why): string => {
  switch (why.kind) {
    case "guard":
      return JSON.stringify(why.at);
    case "state":
      // `log[S1][2].term` and `log[S2][7].term` are the same part.
      return why.path.replaceAll(/\[(?:[^[\]]|\[[^\]]*\])*\]/g, "[]");
    case "law":
      return JSON.stringify([why.name, why.broken?.at]);
    case "disabled":
      return JSON.stringify([why.action, why.at ?? why.message]);
    case "evaluation":
      return why.message;
  }
};

/** Each cause once, with the shortest trace that shows it; conforming traces are only counted. */
const groupedLines = (traces: readonly TraceReport[], explain: CheckReport["explain"]): readonly string[] => {
  const causes = new Map(causesOf(traces).map((cause) => [cause.shortest, cause]));
  const repeated = new Set([...causes.values()].flatMap(({ others }) => others));
  return traces
    .filter((trace) => !repeated.has(trace))
    .flatMap((trace) => [
      ...traceLines(trace, { verbose: false, explain }),
      ...sameReasonLines(causes.get(trace)?.others ?? []),
    ]);
};

/** How many further files are named that diverge for a reason already explained. */
const MAX_FILES = 3;

const sameReasonLines = (others: readonly TraceReport[]): readonly string[] => {
  if (others.length === 0) return [];
  const diverge = others.length === 1 ? "1 more trace diverges" : `${others.length} more traces diverge`;
  const names = others.map(({ file }) => file);
  return [`  ${diverge} for this reason: ${listed(names, MAX_FILES)} (--verbose explains each)`];
};

/** The command that explains a trace; null where no command has judged it. */
export const commandFor = ({ file, files }: TraceReport, explain: CheckReport["explain"]): string | null => {
  if (explain === undefined) return null;
  // Results of earlier versions, which `merge` reads, have the files of a run only in its name.
  const paths = files ?? (explain.endsWith(" --merge") ? file.split(" + ") : [file]);
  return `${explain} ${shellLine(paths.map((name) => shown(name).replace(/^-/, "./-")))}`;
};

interface TraceDetail extends Pick<CheckReport, "explain"> {
  readonly verbose: boolean;
}

/** One trace with what is known about it. */
export const traceLines = (trace: TraceReport, { verbose, explain }: TraceDetail): readonly string[] => {
  const { file, verdict, events, matched, expected, divergence, waiting = [] } = trace;
  const head = `${verdict.padEnd(12)} ${file}: ${matched} of ${counted(events, "event")} matched`;
  if (verdict === "conforms") return verbose ? [head, ...silentStepLines(trace)] : [];
  const isExplained = divergence === undefined || breaksOnlyLaws(trace);
  const asExpected = expected?.met
    ? "as its header expects"
    : `its header expects line ${expected?.line ?? 0}`;
  return [
    head,
    ...reasonLines(trace),
    ...(isExplained
      ? []
      : divergenceLines(file, divergence, { verbose, command: commandFor(trace, explain) })),
    ...waitingLines(file, waiting),
    ...brokenLines(trace),
    ...(verbose ? silentStepLines(trace) : []),
    ...(expected === undefined ? [] : [`  ${asExpected}: ${expected.mistake}`]),
  ];
};

const strictLines = ({ strict, warnings }: CheckReport): readonly string[] => {
  if (strict !== true) return [];
  const count = strictWarnings(warnings).length;
  return [
    count === 0 ? "strict: no warnings" : `strict: ${counted(count, "warning")}, as bad as a divergence`,
  ];
};

const summaryLines = (report: CheckReport): readonly string[] => {
  const { traces, actions, cache = { hits: 0, misses: 0 } } = report;
  const count = (verdict: string): number => traces.filter((trace) => trace.verdict === verdict).length;
  const sum = (key: "matched" | "events" | "stuttering" | "unanswered"): number =>
    traces.reduce((total, trace) => total + (trace[key] ?? 0), 0);
  const reasons = causesOf(traces).length;
  const forReasons = reasons < count("diverges") ? ` for ${counted(reasons, "reason")}` : "";
  const fromCache = `; ${cache.hits} of ${counted(cache.hits + cache.misses, "verdict")} from the cache`;
  const taken = Object.entries(actions).flatMap(([name, { matched, optional = 0 }]) =>
    matched + optional === 0
      ? []
      : [`${name} ${matched}${optional === 0 ? "" : ` to ${matched + optional}`}`],
  );
  const silent = Object.entries(actions).flatMap(([name, own]) =>
    own.silent ? [`${name} ${own.silent}`] : [],
  );
  return [
    `${counted(traces.length, "trace")}: ${count("conforms")} conform, ${count("diverges")} diverge${forReasons}, ` +
      `${count("inconclusive")} inconclusive; ${sum("matched")} of ${counted(sum("events"), "event")} matched ` +
      `in ${counted(report.tlc.runs, "TLC run")}, ${seconds(report.durationMs)}${cache.hits === 0 ? "" : fromCache}`,
    ...(taken.length === 0 ? [] : [`matched by: ${taken.sort().join(", ")}`]),
    ...(report.silentSteps === undefined
      ? []
      : [
          `silent: ${counted(report.silentSteps, "step")} beside ${counted(sum("matched"), "matched event")}` +
            (silent.length === 0 ? "" : `: ${silent.sort().join(", ")}`),
        ]),
    // An event that only repeats the state matches, but proves nothing.
    ...(sum("stuttering") === 0
      ? []
      : [
          `stuttering: ${counted(sum("stuttering"), "matched event")} without an action may have changed nothing`,
        ]),
    // A program that hung or crashed may well conform.
    ...(sum("unanswered") === 0
      ? []
      : [`unanswered: ${counted(sum("unanswered"), "call")} never ended, and may have happened or not`]),
    ...(count("inconclusive") === 0
      ? []
      : ["inconclusive: docs/verdicts.md has each reason, and what to do"]),
  ];
};

/** Why a trace could not be judged: in one line or, where the spec has no value for something, with all that is known. */
const reasonLines = ({ file, reason, fault }: TraceReport): readonly string[] => {
  if (reason === undefined) return [];
  if (fault === undefined) return [`  ${reason}`];
  return [
    `  ${fault.file ?? file}:${fault.line}: event ${fault.event}, ${eventText(fault)}, cannot be judged`,
    `    ${reason}`,
    ...valueLines("there", fault.values ?? {}),
    ...valueLines("in the state", fault.state),
    "    try: guard the expression in the spec, so that it is evaluated only where it has a value; if the system should never be in this state, look at the events before.",
  ];
};

const eventText = ({ action, args }: TraceFault): string =>
  action === null ? "a step to this state" : cut(stepText({ action, args }, new Set()));

const valueLines = (where: string, values: Readonly<Record<string, string>>): readonly string[] => {
  const texts = Object.entries(values).map(([name, value]) => `${name} = ${cut(value)}`);
  return texts.length === 0 ? [] : [`    ${where}: ${texts.join(", ")}`];
};

/** How many silent steps of one trace are listed before "and more". */
const MAX_TAKEN = 20;

/** The silent steps of a trace, one per line, for those who want all. */
const silentStepLines = ({ silent }: TraceReport): readonly string[] => {
  if (silent === undefined || silent.steps === 0) return [];
  const more = silent.taken.length - MAX_TAKEN;
  return [
    `  with ${counted(silent.steps, "silent step")}:`,
    ...silent.taken.slice(0, MAX_TAKEN).map((step) => `    ${takenText(step)}`),
    ...(more > 0 ? [`    and ${more} more`] : []),
  ];
};

const takenText = ({ action, args, before, line, file }: SilentReport["taken"][number]): string => {
  const values = Object.entries(args).map(
    ([name, value]) => `${name} = ${canonicalText(fromItf(value, new Set()))}`,
  );
  const place = file === undefined ? `line ${line}` : `${file}:${line}`;
  return `${action}${values.length === 0 ? "" : `(${values.join(", ")})`} before event ${before} (${place})`;
};
