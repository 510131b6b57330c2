import { DOUBTS, type DoubtCode } from "../../harness/common/doubts.ts";

// Generates the entries of docs/reference/doubts.md. The tests raise each doubt with the input in
// harness/cli/commands/check/fixtures/doubtExamples.ts.

/** An input that raises the doubt, and optionally what else a user must know about it. */
type Entry = readonly [example: string, details?: string];

// prettier-ignore
const ENTRIES: Readonly<Record<DoubtCode, Entry>> = {
  CFG041: ["The cfg's `SPECIFICATION` has `WF_vars(Pay) \\/ WF_vars(Ship)`, and the run is declared `complete`.", "The warning names the [parts of a formula that are not checked](specs.md#temporal-properties)."],
  CFG100: ['`{"action":"Ship"}` follows `{"action":"Pay","run":"order-1"}`.'],
  CFG101: ["`maySkip` is set, and `fromLog` returns two events for the line `pay;ship`, which is not a [batch](logs.md#record-counts).", "A second record that begins within a line, as after a crash, also raises this doubt."],
  CFG102: ['`fromLog` returns `{ action: "Pay", args: { o: undefined } }` for the line `starting up`, or an event with `state` and an undefined `action`.', "The first kind of event is a step only if `fromLog` returns no step for another line of text in the log. Otherwise the line is skipped, or is an error if `maySkip` does not allow it."],
  CFG112: ["The config file has the systems `shop/orders` and `shop/stock`, and `check` selects neither.", "This also applies to `check` without paths if another system has `traces`, and to a test whose spec several systems validate differently."],
  CFG122: ['The row is `"paid {o}"`, and a line has only `paid`.', "This also applies if a `null` row skips such a line only for its level, thread or logger, or for some of the same words."],
  CFG123: ['The row `"vote {n}"` matches `rejected vote a`, and leaves a [word unmatched](patterns.md#unmatched-words).'],
  CFG124: ['The row is `"counted {cash}": null`, and `cash` is a variable, or a parameter from a set of `"ids"`.'],
  CFG125: ['The row `"from {n}"` reads `n2:denied` from the line `from n2:denied`.', "The doubt also names a repeated key, as in `id=s12 id=p88`; a word such as `rejected` where an id may be missing; an empty column between tabs; a file name such as `ann.error` as a node; and a line without a newline that lacks an argument or its node."],
  CFG126: ['The row `"owner {c}"` matches `owner unknown`, and the spec has a value such as `None` there.', "An empty string, and `null` or `Some(7)` as the name of a run or node, are treated alike."],
  CFG127: ["`Mar 1 00:00:01` follows `Feb 28 23:59:59`, and a deadline or `skew` is set."],
  CFG128: ["A line from `10:00:01` is below a line from `10:00:02`, and sorting them [changes the verdict](event-order.md#second-readings).", "Every run of a log gets this doubt if the log is out of order where it breaks off, or if it has its newest line first and some equal times."],
  CFG129: ["One log has `2026-01-01 10:00:05Z` and another has `2026-01-01 12:00:01`, while `skew` or a deadline is set.", "A `*` that passes over `p.m.`, `(EST)` or `America/New_York` also raises this doubt. No key sets a zone, so add the offset of a local time in `fromLog`: `at: Date.parse(time + \"-06:00\")`. Without an offset, `Date.parse` uses the zone of the machine that runs the check."],
  CFG130: ['With `Server: "ids"` and three servers in the cfg, only `n1` logs, so its one vote looks like a quorum.'],
  CFG131: ['With `Server: "ids"`, the log names `n1` and `n2`, but the cfg has `Quorum = {{a1, a2}}`.', "A mismatch that involves such a member is inconclusive even if the doubt is acknowledged, if the member is evidently a placeholder."],
  CFG132: ["A step diverges before `{ lost: true }`, and the config file does not set `lateEvents`.", "A gap among lines whose times go backwards also raises this doubt."],
  CFG140: ['The only model with `replay` is `slow`, and `run` cannot [use the state graph of `cfg`](run.md#which-model-tests-the-driver) in its place.', "This also applies if a mutant survives while a slow model with `replay` or `simulate` is skipped. To accept that, list the mutant in `about`."],
  SPC054: ['An event has `"state":{"tips":7}`, but its action says nothing about `tips\'`.'],
  SPC057: ["The algorithm has `x := 2`, but its translation still has `x' = 1` and the old checksums."],
  SPC065: ["`spec` is `Till.toolbox/Model_1/MC.tla`, and `Till.tla` differs from the copy that is used."],
  SPC096: ["An imported file has `pure val MAX = = 3`."],
  TRC005: ["You check the directory `logs`, which has `a.log` and `b.txt`, so only `a.log` is read.", "Unless its name says that it is a log, a file raises no doubt if `patterns` find no step in it. With `fromLog`, only a `.csv` or `.tsv` file next to logs of another format raises none."],
  TRC019: ["The log ends with `paid 2` and no newline, and the run diverges at that line."],
  TRC047: ['The mapping `"offset/100"` rounds the logged value `150`.'],
  TRC065: ["A directory has `a.log` and `a.log.1`, and `merge` is not set.", "The doubt also names a missing month, week, day or hour among [rotated files](log-files.md#rotated-logs), a date whose first numbered file is missing, timestamps that may contradict the numbers, and a line that is cut between two files and cannot be joined with certainty."],
  TRC070: ['`merge` is set, and `traces: ["logs/*/app.log"]` finds one log in each directory, so nothing is merged.'],
  TRC071: ["Without `skew`, a run conforms only if a line from `10:00:05` precedes another log's line from `10:00:01`."],
  TRC075: ["The nodes `left` and `right` of a test conform separately, but not together, and [no value names them](tests.md#ambiguous-nodes).", "The doubt also arises if only their constants, or options such as `--timeout`, separate the traces of different nodes."],
  TRC076: ['The row is `"done {a}": "Pay | Count"`, and `Count` only tests a value of that name, as in `\\E a \\in Amount : a <= cash`.', "The doubt also arises if a composed step without `args`, or an ambiguous or unrelated alternative, leaves such a [choice](specs.md#action-arguments) open."],
  TRC077: ["A test in Python, Go, Rust or Java expects to fail, and its trace diverges."],
  TRC078: ["In Python, Go, Rust or Java, a thread records a step after its test has been validated."],
  TRC079: ["logrotate's `copytruncate` empties a log that `--follow` reads.", "With `--keep-going`, an error in a record that names no run also raises this doubt. With `fromRun` or a group of systems, so does a file that shrinks or disappears."],
  TRC081: ["With `skew` and `--every-order`, a file has the operations of two nodes, and passes only if they [share a clock](histories.md#clocks)."],
  TRC082: ["A setup file calls `recordTrace` with a `file`, or a vitest project lacks the plugin that the root config has.", "To keep the file, run `check` on it, and acknowledge the doubt with its path from the working directory in `about`."],
  VAC015: ['An event has `"at":1800000000`, which is in seconds, and a deadline is `{ ms: 500 }`.', "Times in whole seconds also raise this doubt if a [second reading](event-order.md#second-readings) changes the verdict. So does a run of several operations without any response."],
  VAC016: ['The events have `"at":0` and `"at":60`, and a deadline is `{ ms: 500 }`.'],
  VAC017: ['One operation of a node has `"ended":2`, its next has `"began":2`, and the history conforms only if they are swapped.', "A step without a time that moves past an operation of its node raises the doubt too. A node whose operations overlap by more than an instant raises neither."],
  VAC019: ["`fromRun` returns a `timeline` and `events: []`.", "The warning quotes the first entry of the timeline as the reason, which `about` can name."],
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
