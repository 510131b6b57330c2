// How a broker's process ends in `spec/ledger`, and which records it loses.
import type { Cluster, Incarnation } from "./cluster.ts";
import { nodeState, partial, tuple } from "./ledgerValues.ts";
import { hasSteps, monotonicLines, terminationSteps, type Step } from "./steps.ts";
import {
  countUnloggedRecords,
  endsWithGap,
  findUnloggedRange,
  firstLsn,
  isLsnBefore,
  lastLsn,
} from "./unloggedRecords.ts";
import { DEPOSED_ALARM } from "./unwrittenRecords.ts";

/**
 * Returns the final steps of an incarnation. A broker may exit before all of its lines reach the log, so
 * these steps are inferred from its exit message and from the last LSN in its ledger.
 */
export const finalSteps = (
  i: number,
  incarnation: Incarnation,
  next: Incarnation | undefined,
  cluster: Cluster,
): readonly Step[] => {
  const last = monotonicLines(incarnation).at(-1);
  const [, fsm] = EXIT_REASONS.find(([pattern]) => pattern.test(incarnation.end.reason ?? "")) ?? [];
  const [writtenLsn, recoveredLsn] = [lastLsn(incarnation), next && firstLsn(next)];
  const unlogged = findUnloggedRange(incarnation, next);
  const mayHaveLostLines = incarnation.end.kind !== "stopped";
  if (mayHaveLostLines && last !== undefined && endsWithGap(i, incarnation, next, cluster))
    return [{ event: { lost: true }, sends: [], source: last }];
  const hasLostRecords =
    writtenLsn !== undefined && recoveredLsn !== undefined && isLsnBefore(recoveredLsn, writtenLsn);
  const unloggedState = {
    ...(fsm !== undefined && { fsm }),
    ...(unlogged && { log: partial({ lsn: tuple(unlogged.recovered) }) }),
  };
  const hasUnloggedSteps = Object.keys(unloggedState).length > 0;
  // The steps happened between the last line and the crash. An earlier disconnect may have been a cut link.
  const restart = unlogged && incarnation.end.kind === "crashed" ? next?.lines[0] : undefined;
  const end = { ...incarnation.end, at: restart?.at ?? incarnation.end.at };
  const ms = end.kind === "crashed" ? end.at - (last?.at ?? Infinity) - MARGIN_MS : 0;
  const late = ms > 0 ? { late: { ms } } : {};
  const log = hasLostRecords ? { state: nodeState(i, { log: partial({ lsn: tuple(recoveredLsn) }) }) } : {};
  const unseen = { action: "Unseen", args: { i }, ...late };
  // The peers may take steps between the lost ones: to answer a registration, and once for each record.
  const roundTrips =
    unlogged && mayHaveLostLines ? 1 + countUnloggedRecords(i, incarnation, unlogged, cluster) : 0;
  const rounds = [
    ...Array.from({ length: roundTrips }, () => unseen),
    ...(hasUnloggedSteps ? [{ ...unseen, state: nodeState(i, unloggedState) }] : []),
  ];
  return [
    ...rounds.flatMap((event) => terminationSteps(event, { ...incarnation, end }, last)),
    // In the spec, a process that has terminated itself does not crash until it is restarted.
    ...(fsm !== undefined && next === undefined
      ? []
      : terminationSteps(
          { action: hasLostRecords ? "PowerFailure" : "Crash", args: { i }, ...log, ...(restart && late) },
          { ...incarnation, end },
          fsm === undefined ? last : (next?.lines[0] ?? last),
        )),
  ];
};

/** Keeps the late steps after the last line, although `terminationSteps` dates them slightly before the crash. */
const MARGIN_MS = 0.01;

/**
 * The reasons why a broker terminates itself: a pattern for its log message, and the corresponding state in
 * the spec.
 */
const EXIT_REASONS: readonly (readonly [pattern: RegExp, fsm: string])[] = [
  [/unexpected event: CSL_CMT_SUCCESS/, "UNEXPECTED_COMMIT"],
  [/Failed to send follower cluster state request/, "SOURCE_GONE"],
  [DEPOSED_ALARM, "DEPOSED"],
];

/**
 * Returns the constant `Losses`. A ledger that is shorter after a restart lost records in a power failure. If
 * no ledger did, the set is empty, so that the spec does not keep older records.
 */
export const possibleLosses = ({ brokers }: Cluster): ReadonlySet<number> => {
  const hasLostRecords = brokers.some(({ incarnations }) =>
    incarnations.filter(hasSteps).some((incarnation, index, all) => {
      const [writtenLsn, recoveredLsn] = [
        lastLsn(incarnation),
        all[index + 1] && firstLsn(all[index + 1] ?? incarnation),
      ];
      return writtenLsn !== undefined && recoveredLsn !== undefined && isLsnBefore(recoveredLsn, writtenLsn);
    }),
  );
  return new Set(hasLostRecords ? Array.from({ length: MAX_LOST_RECORDS }, (_, index) => index + 1) : []);
};

const MAX_LOST_RECORDS = 20;
