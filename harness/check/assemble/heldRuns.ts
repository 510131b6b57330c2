import { traceProblem } from "../../../traces/format/codes.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { HeldRuns, HoldReason, StreamingReport } from "../checkReport.ts";

const IF_IN_ORDER = "If the lines of each run are in the order of its steps,";

/** For each reason, what it says about a run, and what avoids it. */
const REASONS: Readonly<Record<HoldReason, readonly [cause: string, repair?: string]>> = {
  severalLogs: [
    "it has events in several logs",
    "Write all events of a run to one log. If their times give their exact order, merge the logs by time before the check.",
  ],
  late: [
    "one of its records has `late`, or is lost and may have been late",
    "Return `late` only for lines that can be late, or log each step before the next one of its run can begin.",
  ],
  order: [
    "`order` moves one of its records",
    "Return `order` for every step, and sort the log by it before the check.",
  ],
  step: [
    "its records have `step`",
    "Join the records of each step into one before the check, and omit `step`.",
  ],
  operations: [
    "it has operations",
    "If the operations of a run never overlap and always take effect, log them in order, and omit `began` and `ended`.",
  ],
  causality: [
    "it has messages, vector clocks or `after`",
    `${IF_IN_ORDER} omit \`sent\`, \`received\`, \`clock\` and \`after\`.`,
  ],
  skew: ["`skew` lets times order the events of its nodes", `${IF_IN_ORDER} remove \`skew\`.`],
  needs: [
    "a `needs` is not the id of its previous record, or an id repeats",
    "Log every run from its start, and let `needs` name the latest `id` of the run.",
  ],
  lateConstants: [
    "its constants follow its first step, or differ between records",
    "Return the constants with the first record of each run.",
  ],
  restart: ["it starts again, or starts from a logged state after a gap"],
  unordered: [
    "its lines alone do not give the order of its steps (operations, messages, clocks, skew or late)",
  ],
  invalid: ["one of its events is not valid for the spec"],
  setup: [
    "`constants` or `start` in the config file needs all its records",
    "Put the constants in the cfg. Or return `constants`, or an `Init` event with the state, from `fromLog` for the first record of each run.",
  ],
  values: [
    "it has fractions, or `values` in the config file converts all its values together",
    "Convert the values to integers in `fromLog`, and remove them from `values`.",
  ],
  search: ["a witness or an exhaustive search was requested", "Omit --witness and --search exhaustive."],
  manyConstants: [
    "the log has more than 64 different sets of constants",
    "Use constants that cover all runs, and log what differs as arguments or state.",
  ],
  impure: [
    "the spec is not a function of its state, as with TLCGet or RandomElement",
    "Remove such operators from the spec.",
  ],
  undecided: [
    "only a search can decide one of its events, for example because of a fraction, a deadline that may have passed, or many silent steps",
    "Convert fractions to integers in `fromLog`, give every event a time if there is a deadline, and log more of the silent steps.",
  ],
  fromRun: [
    "`fromRun` receives all its records",
    "Return the events from `fromLog`, with their key as `run`, and remove `fromRun`.",
  ],
  smallLog: ["its log is small"],
};

export const heldRunProblem = (file: string, reason: HoldReason): Problem => ({
  ...traceProblem(
    "TRC016",
    { file },
    `this run has more than 2,000,000 events, and must be held in memory because ${REASONS[reason][0]}`,
  ),
  repair: "Split it into independent runs, for example by returning the key of each event as run in fromLog.",
});

/** The example is the least of the names, so it does not depend on how the runs are divided among shards. */
export const describeHeldRuns = (reason: HoldReason, count: number, names: readonly string[]): HeldRuns => {
  const example =
    reason === "smallLog" ? undefined : names.reduce((least, name) => (name < least ? name : least));
  const [message, repair] = REASONS[reason];
  return {
    reason,
    count,
    ...(example !== undefined && { example }),
    message,
    ...(repair !== undefined && { repair }),
  };
};

/** Adds up the counts of several logs or shards. Returns undefined if they have no runs. */
export const sumStreaming = (
  parts: readonly Omit<StreamingReport, "held">[],
): StreamingReport | undefined => {
  const countRuns = (all: readonly HeldRuns[]): number => all.reduce((sum, { count }) => sum + count, 0);
  const groups = groupBy(
    parts.flatMap((part) => part.reasons),
    ({ reason }) => reason,
  );
  const reasons = [...groups.values()]
    .map((group) => {
      const examples = group.flatMap((held) => held.example ?? []);
      return describeHeldRuns(group[0].reason, countRuns(group), examples);
    })
    .sort((left, right) => right.count - left.count || left.reason.localeCompare(right.reason, "en"));
  const streamed = parts.reduce((sum, part) => sum + part.streamed, 0);
  return streamed + reasons.length === 0 ? undefined : { streamed, held: countRuns(reasons), reasons };
};
