import { countRepeats } from "./repeatedProblems.ts";
import type { Problem } from "../problem.ts";
import { DEFAULT_TO_NIL, VALUE_FOR_NULL } from "../specTerms.ts";

/** The documentation of one problem code. docs/reference/codes.md is also generated from this table. */
export interface TraceCode {
  /** When the code is reported, as a sentence in Markdown. */
  readonly meaning: string;
  /** The suggested fix of a message that has none of its own. */
  readonly repair: string;
}

const code = (meaning: string, repair: string): TraceCode => ({ meaning, repair });

/** All codes with which a trace can be rejected. */
export const TRACE_CODES = {
  // Files and directories
  TRC001: code(
    "The path does not exist.",
    "Correct the path. In a config file, it is relative to that file.",
  ),
  TRC002: code("The path cannot be read.", "Check the permissions and the disk."),
  TRC003: code("The path is not a regular file.", "Write the trace to a regular file first."),
  TRC004: code("The file changed while it was being read.", "Wait until the producer has closed the file."),
  TRC005: code(
    "No trace was found, or some files of a directory are not read.",
    'Pass the files by name, or with a quoted pattern such as "logs/*.txt".',
  ),

  // Bytes, lines and JSON text
  TRC010: code("The file is empty.", "Record again: a trace starts with a header line."),
  TRC011: code("The trace has a header but no events.", "Record at least one event."),
  TRC013: code(
    "The file is not text in UTF-8, or in UTF-16 with a byte order mark.",
    "If the input is an archive, or compressed with a tool such as xz, extract it. If it is Windows-1252 text: iconv -f WINDOWS-1252 -t UTF-8 OLD > NEW.",
  ),
  TRC014: code("A line is longer than 8 MiB.", "Log only what changed (#at)."),
  TRC015: code("A value is nested more than 64 levels deep.", "Log a flatter value."),
  TRC016: code("A run has more than 2,000,000 events.", "Split the run."),
  TRC018: code(
    "A line is not exactly one JSON value.",
    "Write each event on one line with a JSON library, such as JSON.stringify or json.dumps.",
  ),
  TRC019: code(
    "The last line has no newline, and may be truncated.",
    "Remove the last line, or record again.",
  ),

  // Fields of the header and of events
  TRC020: code(
    "The file has no header, or is not a trace.",
    'Start a trace with {"format":"tla-trace","version":1,"spec":"..."}. For a log in another format, write patterns or fromLog, or start with init --log.',
  ),
  TRC021: code("The header's `format` is not `tla-trace`.", "Pass a file in the tla-trace format."),
  TRC022: code(
    "The header's `version` is not 1.",
    "Record again with this version, or use the version that wrote it.",
  ),
  TRC023: code("The file has a second header.", "Split the file so that each run has its own file."),
  TRC024: code("A field is not part of the trace format.", "Remove it or correct its spelling."),
  TRC025: code("A required field is missing.", "Add the field."),
  TRC026: code("A field has a value of the wrong type.", "Use a value of the expected type."),
  TRC027: code("A JSON object has the same key twice.", "Keep one of them."),
  TRC028: code(
    "A value is `null`, which TLA+ does not have.",
    `Omit the field, or replace null with ${VALUE_FOR_NULL}.`,
  ),
  TRC029: code(
    "An event has neither an action nor a state.",
    "Log the action, the state after the step, or both.",
  ),
  TRC034: code("An event has arguments but no action.", "Log the action the arguments belong to."),
  TRC035: code("The header's `expect` refers to no event.", "Correct expect.line and expect.seq."),
  TRC036: code(
    "An event's `node` is not among the header's `nodes`.",
    "Add the node to the header's nodes, or correct its spelling.",
  ),
  TRC037: code(
    "An operation ends before it begins.",
    "If the operation got no response, omit `ended`. Otherwise take both times from one monotonic clock.",
  ),
  TRC038: code(
    "A number has too many digits to be read exactly.",
    "Pass the number as a string, or from fromLog as a bigint.",
  ),

  // TLA+ values
  TRC030: code(
    "An integer has more than 19,728 digits, or is too large for its notation.",
    'Write a large integer with all its digits, or as {"#bigint":"..."}.',
  ),
  TRC031: code(
    "A number is not an integer.",
    "Log an integer, or map the value with `values` in the config file (docs/reference/values.md).",
  ),
  TRC032: code(
    "A tagged value, such as `#set` or `#at`, is malformed.",
    "See the table of values in traces/README.md.",
  ),

  // Names that must be checked against the spec, which harness/check reports
  TRC040: code("An event names an unknown action.", "Use the name of an action in the spec's Next."),
  TRC041: code("An event names an unknown argument.", "Use the parameter names of the action's definition."),
  TRC042: code("An event names an unknown variable.", "Use the name of a variable."),
  TRC043: code("The trace names an unknown constant.", "Use the name of a constant."),
  TRC044: code(
    "The header names a different spec.",
    "Check the trace against the spec that its header names, or correct the header.",
  ),
  TRC045: code(
    "An event of several steps logs a change instead of a value.",
    "Log the value after the event, or parts of it (#at).",
  ),

  // Values that the config file maps or returns
  TRC046: code(
    "A logged value does not match its entry in `values`.",
    "Choose another mapping or unit (docs/reference/values.md), or convert the value in fromLog.",
  ),
  TRC047: code(
    "An offset in `values` has rounded logged values.",
    "Write the spec in the unit of the log, and remove the entry from values.",
  ),
  TRC048: code(
    "`fromLog` or `fromRun` returned a value that TLA+ does not have.",
    `Convert the value, as in \`value ${DEFAULT_TO_NIL}\` for null, or omit its key to leave it unconstrained.`,
  ),

  // Ordering within a file and across the files of a run
  TRC050: code("Two events have the same `seq`.", "Number the events 1, 2, 3, ..."),
  TRC051: code("`seq` is missing, or skips a number.", "Number the events 1, 2, 3, ..."),
  TRC052: code(
    "A node's `nodeSeq` does not increase.",
    "Number each node's events in the order they happened.",
  ),
  TRC053: code("A message is received before it is sent.", "Order the events by causality, not by clocks."),
  TRC054: code(
    "Two messages or events have the same id.",
    "Give every message an id that is unique, even across restarts.",
  ),
  TRC055: code(
    "A vector clock contradicts the order of the events.",
    "Log each node's vector clock after incrementing it for the event and merging in the clock of the received message.",
  ),
  TRC060: code("The files to be merged differ in `spec` or `constants`.", "Merge only the files of one run."),
  TRC061: code(
    "An event refers to a message or event that is in no file of the run.",
    "Add the file of the other node, or log the send.",
  ),
  TRC062: code(
    "The happens-before relation has a cycle.",
    "Check the message ids and the order within each file.",
  ),
  TRC063: code(
    "Nothing orders the events of a node that appears in several files.",
    "Log nodeSeq, or keep each node in one file. If its program was restarted, name the earlier file a.ndjson.1 and the later one a.ndjson.",
  ),
  TRC064: code(
    "A vector clock counts events of a node that has none.",
    "Add the file of that node, or remove the node from the clocks.",
  ),
  TRC065: code(
    "It is unclear how rotated logs or restarts form a run.",
    "Use --merge to validate all incarnations as one run, or keep the files of different runs in different directories.",
  ),
  TRC066: code(
    "Timestamps contradict the causal order by more than `skew`.",
    "Set `skew` in the config file to the maximum difference between the clocks.",
  ),
  TRC067: code(
    "`--follow` cannot check a trace of concurrent operations.",
    "Use the check command, which searches for a linearization.",
  ),
  TRC068: code(
    "The logs have no run with the given name.",
    'Name the run as reports do, such as "orders.log (order-17)".',
  ),
  TRC069: code(
    "With `--every-order`, an interleaving does not match the spec.",
    "If this interleaving is impossible, log the ordering that rules it out: a message, or a preceding event (after).",
  ),
  TRC070: code(
    "It is unclear whether logs from several directories are one run.",
    "Pass the files with --merge if they are one run, and otherwise pass their directories.",
  ),
  TRC071: code(
    "Timestamps could change the verdict, but `skew` is not set.",
    'Add "skew": 0 to the config file (the milliseconds by which the clocks may differ).',
  ),
  TRC072: code(
    "An [operator in an event](trace-specs.md#predicates) cannot be applied to the logged values.",
    "Name an operator of the spec or of `definitions`, with a value for each parameter (docs/reference/trace-specs.md#predicates).",
  ),
  TRC073: code(
    "A rule in an event's `silent` is invalid.",
    "Name an action of the spec, with min <= max <= 1000. For more steps, define one action that takes their number (docs/reference/trace-specs.md).",
  ),
  TRC074: code("A value is ambiguous for a Quint spec.", "Write the value in ITF (docs/quint.md#values)."),
  TRC075: code(
    "The traces of a test may be one run or several.",
    'Add "merge": true, "skew": 0 to the config file if they are one run, and otherwise "merge": false.',
  ),
  TRC076: code(
    "An argument has the name of a choice that it does not constrain.",
    "Give args for the step of the composed event, or give each quantifier of the action its own name.",
  ),
  TRC077: code(
    "A test expects or catches a failure, and its traces do not conform.",
    "Expect only the program's own error, inside the validated block.",
  ),
  TRC078: code(
    "A step was recorded after its test's traces were validated.",
    "Wait for the system to stop before the test ends.",
  ),
  TRC079: code(
    "Live checking may have missed lines.",
    "Rotate the log by renaming it, and keep the previous file in the same directory.",
  ),
  TRC080: code(
    "Acknowledging this code declares that each node in a file has its own clock.",
    'If each node has its own clock, add { "code": "TRC080", "reason": "..." } to acknowledge in the config file, or merge one file for each node.',
  ),
  TRC081: code(
    "A pass with `--every-order` assumes that the nodes in a file share a clock.",
    "Write the events of each node to a file of its own.",
  ),
  TRC082: code(
    "The vitest plugin does not validate some recorded steps.",
    "Set `extends: true` in the project, and omit the recorder's `file`.",
  ),
  TRC090: code(
    "A file has more than the 100 problems that are shown.",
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
