import { DOUBTS, type DoubtCode } from "../../harness/common/doubts.ts";

// Generates the entries of docs/reference/doubts.md. The tests raise each doubt with the input in
// harness/cli/commands/check/fixtures/doubtExamples.ts.

/** An input that raises the doubt, and optionally what else a user must know about it. */
type Entry = readonly [example: string, details?: string];

// prettier-ignore
const ENTRIES: Readonly<Record<DoubtCode, Entry>> = {
  CFG125: ['The row `"booked id={o} *"` reads the line `booked id=s12 id=p88`.', "The doubt also names a word such as `rejected` where an id may be missing; an empty column between tabs; a file name such as `ann.error` as a node; and a line without a newline that lacks an argument or its node."],
  CFG126: ['The row `"owner {c}"` matches `owner unknown`, and the spec has a value such as `None` there.', "An empty string, and `null` or `Some(7)` as the name of a run or node, are treated alike."],
  CFG127: ["`Mar 1 00:00:01` follows `Feb 28 23:59:59`, and a deadline or `skew` is set."],
  CFG128: ["A line from `10:00:01` is below a line from `10:00:02`, and sorting them [changes the verdict](event-order.md#second-readings).", "Every run of a log gets this doubt if the log is out of order where it breaks off, or if it has its newest line first and some equal times. A line that a shipper has repeated exactly raises it too, if the verdict changes without the repeat."],
  CFG129: ["A job runs from `02:10` to `02:20` in the hour that its `timeZone` repeats, and its deadline is 30 minutes."],
  CFG130: ['With `Server: "ids"` and three servers in the cfg, only `n1` logs, so its one vote looks like a quorum.'],
  TRC005: ["You check the directory `logs`, which has `a.log` and `b.txt`, so only `a.log` is read.", "A file raises no doubt if `patterns` find no step in it. With `fromLog`, only a `.csv` or `.tsv` file next to logs of another format raises none."],
  TRC019: ["The log ends with `paid 2` and no newline, and the run diverges at that line."],
  TRC047: ['The mapping `"offset/100"` rounds the logged value `150`.'],
  TRC065: ["A log has a file for each day, except for `a.log.2026-01-03`.", "The doubt also names a missing month, week or hour among [rotated files](log-files.md#rotated-logs), a date whose first numbered file is missing, timestamps that may contradict the numbers, a line that is cut between two files and cannot be joined with certainty, and a second record that begins within a line."],
  TRC071: ["Without `skew`, merged trace files conform only if an event from `10:00:05` precedes another file's event from `10:00:01`."],
  TRC077: ["A test in Python, Go, Rust or Java expects to fail, and its trace diverges."],
  TRC079: ["logrotate's `copytruncate` empties a log that `--follow` reads.", "With `--keep-going`, an error in a record that names no run also raises this doubt. With `fromRun` or a group of systems, so does a file that shrinks or disappears."],
  VAC015: ['An event has `"at":1800000000`, which is in seconds, and a deadline is `{ ms: 500 }`.', "Times in whole seconds also raise this doubt if a [second reading](event-order.md#second-readings) changes the verdict. So does a run of several operations without any response, and a [deadline that may have passed](specs.md#deadlines) after the last step of a run."],
  VAC017: ['One operation of a node has `"ended":2`, its next has `"began":2`, and the history conforms only if they are swapped.', "A step without a time that moves past an operation of its node raises the doubt too. A node whose operations overlap by more than an instant raises neither."],
};

const LIMITS = {
  both: "",
  pass: " This affects only a pass.",
  divergence: " This affects only a divergence.",
};

export const doubtEntries = (): string =>
  (Object.keys(DOUBTS) as DoubtCode[])
    .map((code) => {
      const [affects, guess, settledBy] = DOUBTS[code];
      const [example, details] = ENTRIES[code];
      return [
        `### ${code}\n`,
        `- **Example:** ${example}`,
        `- **Guess:** ${guess}${LIMITS[affects]}`,
        `- **Fix:** ${settledBy}.`,
        ...(details === undefined ? [] : [`\n${details}`]),
      ].join("\n");
    })
    .join("\n\n");
