import { DOUBTS, type DoubtCode } from "../../harness/common/doubts.ts";

// Generates the entries of docs/reference/doubts.md. The tests raise each doubt with the input in
// harness/cli/commands/check/fixtures/doubtExamples.ts.

// prettier-ignore
const EXAMPLES: Readonly<Record<DoubtCode, string>> = {
  CFG125: 'The row `"booked id={o} *"` reads the line `booked id=s12 id=p88`.',
  CFG126: 'The row `"owner {c}"` matches `owner unknown`, and the spec has a value such as `None` there.',
  CFG127: "`Mar 1 00:00:01` follows `Feb 28 23:59:59`, and a deadline or `skew` is set.",
  CFG128: "A line from `10:00:01` is below a line from `10:00:02`, and sorting them [changes the verdict](event-order.md#second-readings).",
  CFG129: "A job runs from `02:10` to `02:20` in the hour that its `timeZone` repeats, and its deadline is 30 minutes.",
  CFG130: 'With `Server: "ids"` and three servers in the cfg, only `n1` logs, so its one vote looks like a quorum.',
  TRC005: "You check the directory `logs`, which has `a.log` and `b.txt`, so only `a.log` is read.",
  TRC019: "The log ends with `paid 2` and no newline, and the run diverges at that line.",
  TRC047: 'The mapping `"offset/100"` rounds the logged value `150`.',
  TRC065: "A log has a file for each day, except for `a.log.2026-01-03`.",
  TRC071: "Without `skew`, merged trace files conform only if an event from `10:00:05` precedes another file's event from `10:00:01`.",
  TRC077: "A test in Python, Go, Rust or Java expects to fail, and its trace diverges.",
  TRC079: "logrotate's `copytruncate` empties a log that `--follow` reads.",
  VAC015: 'An event has `"at":1800000000`, which is in seconds, and a deadline is `{ ms: 500 }`.',
  VAC017: 'One operation of a node has `"ended":2`, its next has `"began":2`, and the history conforms only if they are swapped.',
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
      return [
        `### ${code}\n`,
        `- **Example:** ${EXAMPLES[code]}`,
        `- **Guess:** ${guess}${LIMITS[affects]}`,
        `- **Fix:** ${settledBy}.`,
      ].join("\n");
    })
    .join("\n\n");
