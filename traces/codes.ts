import type { Problem } from "./problem.ts";

/** The meaning of one code. docs/codes.md is generated from this table, too. */
export interface TraceCode {
  readonly title: string;
  /** When it is reported. */
  readonly meaning: string;
  /** What to try next. */
  readonly repair: string;
}

const code = (title: string, meaning: string, repair: string): TraceCode => ({ title, meaning, repair });

/** Every code for refusing a trace, in numerical order. */
export const TRACE_CODES = {
  // Files and folders
  TRC001: code("path not found", "there is no file or folder at the path", "Check the spelling of the path."),
  TRC002: code(
    "cannot be read",
    "the system refused to open, read or list it",
    "Check the permissions and the disk.",
  ),
  TRC003: code(
    "not a regular file",
    "a folder, FIFO, socket or device where a file is expected; it is not opened",
    "Write the trace to a regular file first.",
  ),
  TRC004: code(
    "changed while read",
    "size or modification time differ before and after reading",
    "Wait until the producer has closed the file.",
  ),
  TRC005: code(
    "no trace found",
    "a folder without any *.ndjson file, or no path at all",
    "Name a trace file, or a folder that holds *.ndjson files.",
  ),

  // Bytes, lines and JSON text
  TRC010: code("empty file", "not a single line", "Record again: a trace starts with a header line."),
  TRC011: code(
    "no events",
    "a header and nothing else; an empty trace conforms to everything",
    "Record at least one event.",
  ),
  TRC013: code(
    "not UTF-8",
    "bytes that are no text in UTF-8 or UTF-16: an old code page, or zeros that a crash left",
    "Save the file as UTF-8. From Windows-1252: iconv -f WINDOWS-1252 -t UTF-8 OLD > NEW.",
  ),
  TRC014: code("line too long", "longer than the limit (8 MiB)", "Log only what changed (#at)."),
  TRC015: code(
    "nested too deeply",
    "more brackets inside each other than the limit (64)",
    "Log a flatter value.",
  ),
  TRC016: code("too many events", "more than the limit (2,000,000); the rest is not read", "Split the run."),
  TRC018: code("not JSON", "a line that is not one JSON value", "Write one JSON object a line."),
  TRC019: code(
    "torn last line",
    "the last line has no newline and is not JSON: the producer stopped while writing it. For a log, a warning that it may have",
    "Remove the last line, or record again.",
  ),

  // Fields of the header and of events
  TRC020: code(
    "no header",
    "the first line is not a header",
    'Start the file with {"format":"tla-trace","version":1,"spec":"..."}.',
  ),
  TRC021: code("wrong format", "`format` is not tla-trace; nothing else is read", "Name a TLA+ trace."),
  TRC022: code(
    "wrong version",
    "`version` is not 1; nothing else is read",
    "Record again with this version, or use the version that wrote it.",
  ),
  TRC023: code(
    "second header",
    "two runs in one file; reading stops there",
    "Split the file: one run, one file.",
  ),
  TRC024: code("unknown field", "a field the format does not have", "Remove it or correct its spelling."),
  TRC025: code("missing field", "a required field is absent", "Add the field."),
  TRC026: code("wrong value", "a field holds another kind of value", "Write the kind of value named."),
  TRC027: code(
    "duplicate key",
    "one JSON object names a field twice: one of the two would be lost",
    "Keep one of them.",
  ),
  TRC028: code("null", "TLA+ has no null", "Leave the field out, or log the model value that stands for it."),
  TRC029: code(
    "says nothing",
    "an event with neither an action nor the value of a variable",
    "Log the action, the state after the step, or both.",
  ),
  TRC034: code("args without action", "arguments of no action", "Log the action the arguments belong to."),
  TRC035: code(
    "expect names no event",
    "`expect` of the header gives a line and seq at which there is no event",
    "Correct expect.line and expect.seq.",
  ),
  TRC036: code(
    "unknown node",
    "an event's `node` is not among the header's `nodes`",
    "Add the node to the header's nodes, or correct its spelling.",
  ),

  // TLA+ values
  TRC030: code(
    "integer out of range",
    "beyond 32 bits signed, where TLC overflows",
    "Log a smaller number, e.g. relative to the start of the run.",
  ),
  TRC031: code("not an integer", "TLC has integers only", "Log an integer, or leave the value out."),
  TRC032: code(
    "malformed value",
    "#bigint, #tup, #set, #map, #at or a change not as the format says, or another key that starts with #",
    "See the table of values in traces/README.md.",
  ),

  // Names that only the spec can check; harness/check reports them
  TRC040: code("unknown action", "no action of the spec has this name", "Use a name of the spec's Next."),
  TRC041: code("unknown argument", "the action has no such parameter", "Use the operator's own parameters."),
  TRC042: code("unknown variable", "the spec declares no such variable", "Use the name of a variable."),
  TRC043: code("unknown constant", "the spec declares no such constant", "Use the name of a constant."),
  TRC044: code("another spec", "the header names another spec", "Check it against the spec it names."),
  TRC045: code(
    "change over several steps",
    "an event composed of several steps logs a change, and it is not known since which step",
    "Log the value after the event, or parts of it (#at).",
  ),

  // Order within a file, and of several files of one run
  TRC050: code("duplicate seq", "a `seq` that an earlier event has", "Number the events 1, 2, 3, ..."),
  TRC051: code("missing seq", "no `seq`, or a number was left out", "Number the events 1, 2, 3, ..."),
  TRC052: code(
    "nodeSeq going back",
    "a `nodeSeq` not above the one before of the same node",
    "Number each node's events in the order they happened.",
  ),
  TRC053: code(
    "receive before send",
    "a message is received before, or in the same event as, it is sent",
    "Order the events by causality, not by clocks.",
  ),
  TRC054: code(
    "duplicate id",
    "two sends have the same message id, or two events the id that another one names",
    "Give every message its own id, also after a restart.",
  ),
  TRC055: code(
    "inconsistent clock",
    "a vector clock goes back, or knows less than an event before it",
    "Log each node's own clock after it has counted the event and taken in the clock of the message.",
  ),
  TRC060: code(
    "different runs",
    "files to be merged differ in `spec` or `constants`",
    "Merge only the files of one run.",
  ),
  TRC061: code(
    "receive without send",
    "no file of the run sends the message, or has the event, that an event names",
    "Add the file of the other node, or log the send.",
  ),
  TRC062: code(
    "causal cycle",
    "events wait for each other: no order of the files is causal",
    "Check the message ids and the order within each file.",
  ),
  TRC063: code(
    "node without order",
    "a node is in several files, and its events have no nodeSeq or the same one",
    "Log nodeSeq, or keep each node in one file. If its program was restarted, name the earlier file a.ndjson.1 and the later one a.ndjson.",
  ),
  TRC064: code(
    "clock without events",
    "a vector clock counts events of a node that has none in any file",
    "Add the file of that node, or leave it out of the clocks.",
  ),
  TRC065: code(
    "several starts",
    "a program was started several times, or files may be parts of one log: one run, or several?",
    "Judge all starts as one run with --merge, or keep the files of different runs in different folders.",
  ),
  TRC066: code(
    "clocks too far apart",
    "an event has a time before that of its cause, by more than `skew`",
    "Set `skew` in the project file to what the clocks may be apart.",
  ),
  TRC067: code(
    "calls that overlap",
    "events with a beginning and an end, whose lines are not in the order of their steps",
    "Use check, which looks for an order that fits.",
  ),
  TRC068: code(
    "several runs",
    "a log has several runs, and this command takes one",
    "Copy the lines of one run into a file of its own.",
  ),
  TRC069: code(
    "an order that does not fit",
    "with `--every-order`: the logs allow an order of their events that is no behaviour of the spec",
    "If it cannot have been this one, log what forbids it: a message, or what came before (after).",
  ),
  TRC070: code(
    "logs of several folders",
    "a warning: the project file merges logs, so all that were named are one run",
    "If they are runs of their own, name their folders.",
  ),
  TRC071: code(
    "times that order nothing",
    "a warning: the calls of several logs have times, and nobody has said how far their clocks may be apart",
    'Set `skew` in the project file to these milliseconds: "skew": 0 for processes on one machine.',
  ),
  TRC090: code(
    "more problems",
    "only the first problems of a file are shown (100)",
    "Repair the first ones; often they have one cause.",
  ),
} as const satisfies Record<string, TraceCode>;

export type TraceCodeName = keyof typeof TRACE_CODES;

export type ProblemPlace = Pick<Problem, "file" | "line">;

/** A problem from this table: the message says what was expected and found, the repair comes from the table. */
export const traceProblem = (name: TraceCodeName, place: ProblemPlace, message: string): Problem => ({
  code: name,
  message,
  ...place,
  repair: TRACE_CODES[name].repair,
});

export type ProblemList = ReturnType<typeof createProblemList>;

/** Problems of one file that are reported in full. */
const MOST_PROBLEMS = 100;

/** The problems of one file: the first ones in full, the rest as a number. */
export const createProblemList = (file: string) => {
  const kept: Problem[] = [];
  let unshown = 0;
  return {
    /** `line` is 1-based; without it the problem concerns the whole file. */
    add: (code: TraceCodeName, message: string, line?: number): void => {
      if (kept.length >= MOST_PROBLEMS) unshown++;
      else kept.push(traceProblem(code, line === undefined ? { file } : { file, line }, message));
    },
    /** Whether further problems are only counted, so that they need no explanation. */
    isFull: (): boolean => kept.length >= MOST_PROBLEMS,
    /** By line; problems of the whole file first, the number of hidden ones last. */
    problems: (): readonly Problem[] => [
      ...kept.toSorted((left, right) => (left.line ?? 0) - (right.line ?? 0)),
      ...(unshown > 0 ? [traceProblem("TRC090", { file }, `at least ${unshown} more problems`)] : []),
    ],
  };
};
