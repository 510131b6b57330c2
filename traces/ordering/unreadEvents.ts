import type { LocatedGap, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { isOperation } from "./times.ts";

// The events after a gap are not validated, but they show whether the lost events may precede the lines above it.

export type UnreadFeature = NonNullable<LocatedGap["unread"]>[number];

/** Returns what an event after a gap adds to the gap's `unread`. `firstNode` is the first node of its log. */
export const unreadFeaturesOf = (
  event: TraceEvent,
  firstNode: string | undefined,
): readonly UnreadFeature[] => {
  const late: readonly UnreadFeature[] = event.late === undefined ? [] : ["late"];
  const isOfSecondNode = event.node !== undefined && event.node !== firstNode;
  if (isOperation(event)) return [...late, "operations", ...(isOfSecondNode ? (["clients"] as const) : [])];
  if (!isOfSecondNode) return late;
  if (event.clock !== undefined) return [...late, "clocks"];
  return event.at === undefined ? late : [...late, "times"];
};

/** Notes that the events lost at a gap may have been late, and so may precede the lines above it. */
export const withLateLoss = (gap: LocatedGap): LocatedGap =>
  gap.unread?.includes("late") === true ? gap : { ...gap, unread: [...(gap.unread ?? []), "late"] };

/** Adds to a gap what the other incarnations of its program show. Those after the gap are not validated. */
export const withUnreadParts = (
  gap: LocatedGap,
  validated: Trace["events"],
  laterParts: readonly Pick<Trace, "events" | "gap">[],
): LocatedGap => {
  let firstNode = validated.find(({ event }) => event.node !== undefined)?.event.node;
  const unread = new Set<UnreadFeature>();
  const add = (event: TraceEvent): void => {
    firstNode ??= event.node;
    for (const feature of unreadFeaturesOf(event, firstNode)) unread.add(feature);
  };
  for (const part of [{ events: [], gap }, ...laterParts]) {
    for (const { event } of part.events) add(event);
    if (part.gap?.firstWithNode !== undefined) add(part.gap.firstWithNode);
    for (const feature of part.gap?.unread ?? []) unread.add(feature);
  }
  return unread.size === 0 ? gap : { ...gap, unread: [...unread] };
};

/** Returns whether the lines after a gap show that the order of a log's lines is not that of its steps. */
export const mayPrecedeEarlierLines = (gap: LocatedGap | undefined): boolean =>
  gap?.unread?.some((feature) => feature === "late" || feature === "operations") === true;

/** Returns whether the lines after a gap have a second node, whose events need not follow the lines above them. */
export const hasUnreadNodes = ({ unread = [] }: LocatedGap, skew: number | undefined): boolean =>
  unread.includes("clocks") || (skew !== undefined && unread.includes("times"));
