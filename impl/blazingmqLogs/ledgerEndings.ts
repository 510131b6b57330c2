// How a broker's process ends in `spec/ledger`, and which records it loses.
import type { Cluster, Incarnation } from "./cluster.ts";
import { nodeState, partial, tuple } from "./ledgerValues.ts";
import type { Lsn } from "./logEntry.ts";
import { monotonicLines, terminationSteps, type Step } from "./steps.ts";
import { DEPOSED_ALARM, markUnwrittenRecords } from "./unwrittenRecords.ts";

/**
 * Returns the final steps of an incarnation. A broker may exit before all of its lines reach the log, so
 * these steps are inferred from its exit message and from the last LSN in its ledger.
 */
export const finalSteps = (
  i: number,
  incarnation: Incarnation,
  next: Incarnation | undefined,
): readonly Step[] => {
  const last = monotonicLines(incarnation).at(-1);
  const [, fsm] = EXIT_REASONS.find(([pattern]) => pattern.test(incarnation.end.reason ?? "")) ?? [];
  const [writtenLsn, recoveredLsn] = [lastLsn(incarnation), next && firstLsn(next)];
  const hasUnloggedRecords =
    recoveredLsn !== undefined &&
    isLsnBefore(writtenLsn ?? firstLsn(incarnation) ?? EMPTY_LEDGER, recoveredLsn);
  const hasLostRecords =
    writtenLsn !== undefined && recoveredLsn !== undefined && isLsnBefore(recoveredLsn, writtenLsn);
  const unloggedState = {
    ...(fsm !== undefined && { fsm }),
    ...(hasUnloggedRecords && { log: partial({ lsn: tuple(recoveredLsn) }) }),
  };
  const hasUnloggedSteps = Object.keys(unloggedState).length > 0;
  // The steps happened between the last line and the crash.
  const ms = incarnation.end.kind === "crashed" ? incarnation.end.at - (last?.at ?? Infinity) : 0;
  const log = hasLostRecords ? { state: nodeState(i, { log: partial({ lsn: tuple(recoveredLsn) }) }) } : {};
  const unseen = { action: "Unseen", args: { i }, ...(ms > 0 && { late: { ms } }) };
  const rounds = [
    ...(hasUnloggedRecords && fsm === undefined
      ? Array.from({ length: MAX_UNSEEN_ROUND_TRIPS }, () => unseen)
      : []),
    ...(hasUnloggedSteps ? [{ ...unseen, state: nodeState(i, unloggedState) }] : []),
  ];
  return [
    ...rounds.flatMap((event) => terminationSteps(event, incarnation, last)),
    // In the spec, a process that has terminated itself does not crash until it is restarted.
    ...(fsm !== undefined && next === undefined
      ? []
      : terminationSteps(
          { action: hasLostRecords ? "PowerFailure" : "Crash", args: { i }, ...log },
          incarnation,
          fsm === undefined ? last : (next?.lines[0] ?? last),
        )),
  ];
};

const EMPTY_LEDGER: Lsn = [0, 0];

/** Between the lost steps of a killed broker, the leader may answer its registration and its acknowledgement. */
const MAX_UNSEEN_ROUND_TRIPS = 2;

/**
 * The reasons why a broker terminates itself: a pattern for its log message, and the corresponding state in
 * the spec.
 */
const EXIT_REASONS: readonly (readonly [pattern: RegExp, fsm: string])[] = [
  [/unexpected event: CSL_CMT_SUCCESS/, "UNEXPECTED_COMMIT"],
  [/Failed to send follower cluster state request/, "SOURCE_GONE"],
  [DEPOSED_ALARM, "DEPOSED"],
];

const isLsnBefore = ([term, sequence]: Lsn, [otherTerm, otherSequence]: Lsn): boolean =>
  term < otherTerm || (term === otherTerm && sequence < otherSequence);

/** Returns the last LSN that an incarnation wrote to its ledger, according to its log. */
const lastLsn = (incarnation: Incarnation): Lsn | undefined =>
  markUnwrittenRecords(incarnation)
    .lines.flatMap(({ entry }) =>
      entry.kind === "advisoryBroadcast" ||
      (entry.kind === "record" && entry.type !== "ACK" && !entry.isIgnored)
        ? [entry.kind === "advisoryBroadcast" ? entry.advisory.lsn : entry.lsn]
        : [],
    )
    .at(-1);

const firstLsn = ({ lines }: Incarnation): Lsn | undefined =>
  lines.flatMap(({ entry }) => (entry.kind === "latestLsn" ? [entry.lsn] : []))[0];

/**
 * Returns the constant `Losses`. A ledger that is shorter after a restart lost records in a power failure. If
 * no ledger did, the set is empty, so that the spec does not keep older records.
 */
export const possibleLosses = ({ brokers }: Cluster): ReadonlySet<number> => {
  const hasLostRecords = brokers.some(({ incarnations }) =>
    incarnations.some((incarnation, index) => {
      const [writtenLsn, recoveredLsn] = [
        lastLsn(incarnation),
        incarnations[index + 1] && firstLsn(incarnations[index + 1] ?? incarnation),
      ];
      return writtenLsn !== undefined && recoveredLsn !== undefined && isLsnBefore(recoveredLsn, writtenLsn);
    }),
  );
  return new Set(hasLostRecords ? Array.from({ length: MAX_LOST_RECORDS }, (_, index) => index + 1) : []);
};

const MAX_LOST_RECORDS = 20;
