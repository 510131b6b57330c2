import { countRepeats } from "./repeatedProblems.ts";
import type { Problem } from "../problem.ts";
import { DEFAULT_TO_NIL, VALUE_FOR_NULL } from "../specTerms.ts";

/** The documentation of one problem code. docs/reference/codes.md is also generated from this table. */
export interface TraceCode {
  readonly title: string;
  /** When the code is reported. */
  readonly meaning: string;
  /** The suggested fix. */
  readonly repair: string;
}

const code = (title: string, meaning: string, repair: string): TraceCode => ({ title, meaning, repair });

/** All codes with which a trace can be rejected. */
export const TRACE_CODES = {
  // Files and directories
  TRC001: code(
    "path not found",
    "there is no file or directory at the path",
    "Correct the path. In a config file, it is relative to that file.",
  ),
  TRC002: code(
    "cannot be read",
    "the operating system could not open, read or list the path",
    "Check the permissions and the disk.",
  ),
  TRC003: code(
    "not a regular file",
    "the path is a directory, FIFO, socket or device, but a file is expected",
    "Write the trace to a regular file first.",
  ),
  TRC004: code(
    "changed while being read",
    "the file's size or modification time changed while it was being read",
    "Wait until the producer has closed the file.",
  ),
  TRC005: code(
    "no trace found, or files not read",
    "no path was given, a directory contains no traces or logs, or (warning) some of its files are not read",
    'Pass the files by name, or with a quoted pattern such as "logs/*.txt".',
  ),

  // Bytes, lines and JSON text
  TRC010: code(
    "empty file",
    "the file contains no lines",
    "Record again: a trace starts with a header line.",
  ),
  TRC011: code(
    "no events",
    "the file contains only a header; an empty trace would conform to any spec",
    "Record at least one event.",
  ),
  TRC013: code(
    "not UTF-8",
    "the file has bytes that are not lines of UTF-8, or of UTF-16 with a byte order mark: a legacy code page, compression other than gzip and zstd, or NUL bytes left by a crash",
    "If the input is an archive, or compressed with a tool such as xz, extract it. If it is Windows-1252 text: iconv -f WINDOWS-1252 -t UTF-8 OLD > NEW.",
  ),
  TRC014: code("line too long", "a line is longer than the limit (8 MiB)", "Log only what changed (#at)."),
  TRC015: code(
    "nested too deeply",
    "values are nested more deeply than the limit (64 levels)",
    "Log a flatter value.",
  ),
  TRC016: code(
    "too many events",
    "the trace has more events than the limit (2,000,000); the rest is not read",
    "Split the run.",
  ),
  TRC018: code(
    "not JSON",
    "a line is not exactly one JSON value",
    "Write each event on one line with a JSON library, such as JSON.stringify or json.dumps.",
  ),
  TRC019: code(
    "truncated last line",
    "the last line has no newline and is not JSON: the producer stopped while writing it. For a log, this is a warning that the line may be truncated",
    "Remove the last line, or record again.",
  ),

  // Fields of the header and of events
  TRC020: code(
    "no header, or not a trace",
    "the first line is neither a header nor an event, or the whole file is not a trace",
    'Start a trace with {"format":"tla-trace","version":1,"spec":"..."}. For a log in another format, write patterns or fromLog, or start with init --log.',
  ),
  TRC021: code(
    "wrong format",
    "`format` is not tla-trace; nothing else is read",
    "Pass a file in the tla-trace format.",
  ),
  TRC022: code(
    "wrong version",
    "`version` is not 1; nothing else is read",
    "Record again with this version, or use the version that wrote it.",
  ),
  TRC023: code(
    "second header",
    "the file contains two runs; reading stops there",
    "Split the file so that each run has its own file.",
  ),
  TRC024: code(
    "unknown field",
    "the trace format does not define this field",
    "Remove it or correct its spelling.",
  ),
  TRC025: code("missing field", "a required field is absent", "Add the field."),
  TRC026: code("wrong value", "a field has a value of the wrong type", "Use a value of the expected type."),
  TRC027: code(
    "duplicate key",
    "a JSON object has the same key twice, so one of the values would be lost",
    "Keep one of them.",
  ),
  TRC028: code(
    "null",
    "a value is null, which TLA+ does not have",
    `Omit the field, or replace null with ${VALUE_FOR_NULL}.`,
  ),
  TRC029: code(
    "empty event",
    "an event has neither an action nor the value of a variable",
    "Log the action, the state after the step, or both.",
  ),
  TRC034: code(
    "args without action",
    "an event has arguments but no action",
    "Log the action the arguments belong to.",
  ),
  TRC035: code(
    "expect refers to no event",
    "there is no event at the line and seq given by the header's `expect`",
    "Correct expect.line and expect.seq.",
  ),
  TRC036: code(
    "unknown node",
    "an event's `node` is not among the header's `nodes`",
    "Add the node to the header's nodes, or correct its spelling.",
  ),
  TRC037: code(
    "response before invocation",
    "an operation's `ended` is earlier than its `began`",
    "If the operation got no response, omit `ended`. Otherwise take both times from one monotonic clock.",
  ),
  TRC038: code(
    "rounded number",
    "a value or time has more digits than a floating-point number holds, and the verdict could depend on them",
    "Pass the number as a string, or from fromLog as a bigint.",
  ),

  // TLA+ values
  TRC030: code(
    "integer out of range",
    "an integer has more than 19,728 digits, or is too large for the form in which it is written",
    'Write a large integer with all its digits, or as {"#bigint":"..."}.',
  ),
  TRC031: code(
    "not an integer",
    "a number has a fractional part, but TLC supports only integers",
    "Log an integer, or map the value with `values` in the config file (docs/reference/values.md).",
  ),
  TRC032: code(
    "malformed value",
    "a #bigint, #tup, #set, #map, #at or change is malformed, or an unknown key starts with #",
    "See the table of values in traces/README.md.",
  ),

  // Names that must be checked against the spec, which harness/check reports
  TRC040: code(
    "unknown action",
    "no action of the spec has this name",
    "Use the name of an action in the spec's Next.",
  ),
  TRC041: code(
    "unknown argument",
    "the action has no such parameter",
    "Use the parameter names of the action's definition.",
  ),
  TRC042: code("unknown variable", "the spec declares no such variable", "Use the name of a variable."),
  TRC043: code("unknown constant", "the spec declares no such constant", "Use the name of a constant."),
  TRC044: code(
    "wrong spec",
    "the header names a different spec",
    "Check the trace against the spec that its header names, or correct the header.",
  ),
  TRC045: code(
    "change over several steps",
    "an event composed of several steps logs a change, and it is ambiguous which state the change is relative to",
    "Log the value after the event, or parts of it (#at).",
  ),

  // Values that the config file maps or returns
  TRC046: code(
    "value cannot be mapped",
    "a logged value does not match its entry in `values` in the config file",
    "Choose another mapping or unit (docs/reference/values.md), or convert the value in fromLog.",
  ),
  TRC047: code(
    "values rounded to their unit",
    "a warning: an offset in `values` rounded values down, so a pass applies to the rounded values, and a mismatch may be inconclusive",
    "Write the spec in the unit of the log, and remove the entry from values.",
  ),
  TRC048: code(
    "not a TLA+ value",
    "fromLog or fromRun returned a value that TLA+ does not have, such as null, NaN or a promise",
    `Convert the value, as in \`value ${DEFAULT_TO_NIL}\`, or return undefined to leave it unconstrained.`,
  ),

  // Ordering within a file and across the files of a run
  TRC050: code("duplicate seq", "an earlier event has the same `seq`", "Number the events 1, 2, 3, ..."),
  TRC051: code("missing seq", "`seq` is missing, or a number was skipped", "Number the events 1, 2, 3, ..."),
  TRC052: code(
    "nodeSeq not increasing",
    "a `nodeSeq` is not greater than the previous one of the same node",
    "Number each node's events in the order they happened.",
  ),
  TRC053: code(
    "receive before send",
    "a message is received before it is sent, or in the same event",
    "Order the events by causality, not by clocks.",
  ),
  TRC054: code(
    "duplicate id",
    "two sends have the same message id, or two events share an id that another event refers to",
    "Give every message an id that is unique, even across restarts.",
  ),
  TRC055: code(
    "inconsistent clock",
    "a vector clock decreases, or is behind the clock of an event that happens before it",
    "Log each node's vector clock after incrementing it for the event and merging in the clock of the received message.",
  ),
  TRC060: code(
    "different runs",
    "files to be merged differ in `spec` or `constants`",
    "Merge only the files of one run.",
  ),
  TRC061: code(
    "receive without send",
    "an event refers to a message or event that appears in no file of the run",
    "Add the file of the other node, or log the send.",
  ),
  TRC062: code(
    "causal cycle",
    "the happens-before relation has a cycle, so the files cannot be merged in causal order",
    "Check the message ids and the order within each file.",
  ),
  TRC063: code(
    "unordered events of a node",
    "a node appears in several files, and nodeSeq is missing or duplicated in its events",
    "Log nodeSeq, or keep each node in one file. If its program was restarted, name the earlier file a.ndjson.1 and the later one a.ndjson.",
  ),
  TRC064: code(
    "clock without events",
    "a vector clock counts events of a node that has no events in any file",
    "Add the file of that node, or remove the node from the clocks.",
  ),
  TRC065: code(
    "restarts or rotated logs",
    "a program was restarted, or files may be parts of one log, so it is unclear whether they are one run or several",
    "Use --merge to validate all incarnations as one run, or keep the files of different runs in different directories.",
  ),
  TRC066: code(
    "clock skew exceeded",
    "an event's timestamp is earlier than that of an event that happens before it, by more than `skew`",
    "Set `skew` in the config file to the maximum difference between the clocks.",
  ),
  TRC067: code(
    "concurrent operations",
    "operations overlap in time, so the line order does not determine the order of the steps",
    "Use the check command, which searches for a linearization.",
  ),
  TRC068: code(
    "unknown run",
    "a path ends with the name of a run, but its logs have no such run",
    'Name the run as reports do, such as "orders.log (order-17)".',
  ),
  TRC069: code(
    "an interleaving does not match",
    "with `--every-order`: the logs allow an interleaving of their events that is not a behaviour of the spec",
    "If this interleaving is impossible, log the ordering that rules it out: a message, or a preceding event (after).",
  ),
  TRC070: code(
    "logs from several directories",
    "a warning: logs are merged, so the files that were passed form one run, whereas directories with one log each are separate runs",
    "Pass the files with --merge if they are one run, and otherwise pass their directories.",
  ),
  TRC071: code(
    "timestamps not compared",
    "a warning: the timestamps of several logs may give another verdict, but the maximum clock skew is not configured",
    'Add "skew": 0 to the config file (the milliseconds by which the clocks may differ).',
  ),
  TRC072: code(
    "invalid use of an operator",
    "a predicate in `where`, or an operator with parameters in `state` or `before`, cannot be applied to the logged values, or would pass them to an I/O operator",
    "Name an operator of the spec or of `definitions`, with a value for each parameter (docs/reference/trace-specs.md#predicates).",
  ),
  TRC073: code(
    "invalid silent rule",
    "a rule in an event's `silent` names a composed event, or has invalid `times`",
    "Name an action of the spec, with min <= max <= 1000. For more steps, define one action that takes their number (docs/reference/trace-specs.md).",
  ),
  TRC074: code(
    "ambiguous value for a Quint spec",
    "a value does not have exactly one meaning, such as a variant without its value, or a map with the same key in two forms",
    "Write the value in ITF (docs/quint.md#values).",
  ),
  TRC075: code(
    "ambiguous nodes of a test",
    "the traces of a test may be one run or several, and only one of these readings conforms",
    'Add "merge": true, "skew": 0 to the config file if they are one run, and otherwise "merge": false.',
  ),
  TRC076: code(
    "unchecked choice",
    "an argument of an event has the name of a choice that it does not constrain, or of several tests in one branch",
    "Give args for the step of the composed event, or give each quantifier of the action its own name.",
  ),
  TRC077: code(
    "failed validation in a passing test",
    "a warning: the traces of a test do not conform, but the test expects a failure or has caught the error",
    "Expect only the program's own error, inside the validated block.",
  ),
  TRC078: code(
    "step after the end of a test",
    "a step was recorded after the traces of its test were validated",
    "Wait for the system to stop before the test ends.",
  ),
  TRC079: code(
    "lines may have been missed",
    "a warning: a log was truncated or rotated in a way that may have hidden lines from live checking, or --keep-going has left out a record with an error",
    "Rotate the log by renaming it, and keep the previous file in the same directory.",
  ),
  TRC080: code(
    "separate clocks in one file",
    "acknowledging this code declares that `skew` also applies between the operations of different nodes in one file",
    'If each node has its own clock, add { "code": "TRC080", "reason": "..." } to acknowledge in the config file, or merge one file for each node.',
  ),
  TRC081: code(
    "one clock in each file",
    "a pass with `--every-order` assumes that the nodes of a file with operations share a clock",
    "Write the events of each node to a file of its own.",
  ),
  TRC082: code(
    "steps that the vitest plugin does not validate",
    "a vitest project does not inherit the plugin, or a setup file creates a recorder with `file`",
    "Set `extends: true` in the project, and omit the recorder's `file`.",
  ),
  TRC090: code(
    "more problems",
    "only the first problems of a file are shown (100)",
    "Fix the first problems; they often have a common cause.",
  ),
} as const satisfies Record<string, TraceCode>;

export type TraceCodeName = keyof typeof TRACE_CODES;

export type ProblemLocation = Pick<Problem, "file" | "line">;

/**
 * Creates a problem with the suggested fix from the table. The message should state what was expected and
 * what was found.
 */
export const traceProblem = (name: TraceCodeName, location: ProblemLocation, message: string): Problem => ({
  code: name,
  message,
  ...location,
  repair: TRACE_CODES[name].repair,
});

export type ProblemList = ReturnType<typeof createProblemList>;

/** The maximum number of problems reported in full per file. */
const MAX_PROBLEMS = 100;

/** Creates a collector for the problems of one file. It keeps the first ones and only counts the rest. */
export const createProblemList = (file: string, limit: number = MAX_PROBLEMS) => {
  const reported: Problem[] = [];
  let omittedCount = 0;
  return {
    file,
    /** Adds a problem. `line` is 1-based, and is omitted if the problem concerns the whole file. */
    add: (
      code: TraceCodeName,
      message: string,
      line?: number,
      repair: string = TRACE_CODES[code].repair,
    ): void => {
      if (reported.length >= limit) omittedCount++;
      else
        reported.push({
          ...traceProblem(code, line === undefined ? { file } : { file, line }, message),
          repair,
        });
    },
    /**
     * Returns whether further problems are only counted, so that callers can skip building their messages.
     */
    isFull: (): boolean => reported.length >= limit,
    /**
     * Returns the problems sorted by line, with whole-file problems first and the count of omitted problems
     * last.
     */
    problems: (): readonly Problem[] => [
      ...reported.toSorted((left, right) => (left.line ?? 0) - (right.line ?? 0)),
      ...(omittedCount > 0
        ? [traceProblem("TRC090", { file }, `at least ${omittedCount} more problems`)]
        : []),
    ],
  };
};

/** Creates a collector for the problems of a converted log, where one mistake can affect every line. */
export const createCountingProblemList = (file: string): ProblemList => {
  const list = createProblemList(file, Infinity);
  return { ...list, problems: () => countRepeats(list.problems()) };
};
