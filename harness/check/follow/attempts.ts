import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { Segment } from "../input/composition.ts";
import { WIDTHS } from "../module/narrowing.ts";
import { silentSteps } from "../module/silentSteps.ts";
import { followBatch, type FollowResult, type SegmentResult } from "./follow.ts";
import type { FollowSession } from "./runFollow.ts";

// A cheap search is enough to show that a trace fits. Only the whole search shows that it does not.

/**
 * Follows traces, first with silent steps only in front of events that need them, which is nearly always enough. Only all
 * of them show that a trace does not fit, and in which states a piece can end.
 */
export const followSilently = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  session: FollowSession,
): Promise<FollowResult> => {
  const isAtOnce = silentSteps(spec) === undefined || session.search === "thorough";
  const short = isAtOnce ? [] : traces.filter(({ more }) => more !== true);
  if (short.length === 0) return followNarrowly(traces, spec, session);
  const runDir = path.join(session.runDir, "needed");
  const needed = await followNarrowly(short, spec, { ...session, runDir, onlyNeeded: true });
  const known = needed.followed.filter(
    ({ ended }) => ended === "accepted" || (ended === "rejected" && session.search === "quick"),
  );
  const decided = new Map(known.map((one) => [one.trace, one]));
  const open = traces.filter((trace) => !decided.has(trace));
  if (open.length === 0 || needed.problems.length > 0) return { ...needed, followed: known, aside: [] };
  const { orders, timeoutSeconds = Infinity } = session;
  const limited = { ...session, timeoutSeconds: timeoutSeconds / SHARE };
  const whole = await followNarrowly(open, spec, orders === undefined ? session : limited);
  const likeliest = new Map(needed.followed.map((one) => [one.trace, one]));
  for (const one of whole.followed) {
    const isCut = orders !== undefined && one.ended === "unknown";
    const reason = `${one.reason ?? ""}; with silent steps, this search gets 1/${SHARE} of --timeout`;
    decided.set(one.trace, orLikeliest(isCut ? { ...one, reason } : one, likeliest.get(one.trace)));
  }
  const followed = traces.flatMap((trace) => decided.get(trace) ?? []);
  return { ...whole, followed, runs: needed.runs + whole.runs };
};

/** With silent steps, trying all orders can take hours: the search gets this part of the time limit. */
const SHARE = 20;

/** Follows traces from few states first, and from more only those that then do not get to their ends (narrowing.ts). */
const followNarrowly = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  session: FollowSession,
): Promise<FollowResult> => {
  const { coverage, goesOn, orders } = session;
  // These ask what all matching states do; but the first search for an order is only an attempt itself.
  if (coverage !== undefined || goesOn !== undefined || orders === "every" || orders === "first")
    return followBatch(traces, spec, session);
  const decided = new Map<Segment, SegmentResult>();
  const first = new Map<Segment, SegmentResult>();
  const [aside, problems]: [Segment[], Problem[]] = [[], []];
  let [open, runs] = [traces, 0];
  for (const [attempt, width] of WIDTHS.entries()) {
    const runDir = attempt === 0 ? session.runDir : path.join(session.runDir, `wider-${attempt}`);
    const result = await followBatch(open, spec, { ...session, runDir, width });
    runs += result.runs;
    aside.push(...result.aside);
    problems.push(...result.problems);
    const widened = result.followed.map((one) => {
      if (attempt === 0) first.set(one.trace, one);
      // Several workers count only roughly, and the first attempt was exact at its beginning.
      const { states, narrowedAt = 0 } = first.get(one.trace) ?? one;
      const counted = { ...one, states: [...states.slice(0, narrowedAt), ...one.states.slice(narrowedAt)] };
      return one.fault === undefined ? orLikeliest(counted, decided.get(one.trace)) : counted;
    });
    for (const trace of open) decided.delete(trace);
    for (const one of widened) decided.set(one.trace, one);
    const stuck = result.followed.filter(mayGetFurther);
    open = stuck.map(({ trace }) => trace);
    if (open.length === 0) break;
    if (WIDTHS[attempt + 1] !== Infinity) continue;
    // The whole search may take hours: other traces do not wait for it.
    if (traces.length > 1) {
      for (const trace of open) decided.delete(trace);
      aside.push(...open);
      break;
    }
    for (const one of stuck) session.progress(`${failedText(one)} in the first ${width} ways; trying all`);
  }
  return { followed: traces.flatMap((trace) => decided.get(trace) ?? []), aside, runs, problems };
};

/** How far a search had got when it ran out of time says nothing: then a search that has tried less says more. */
const orLikeliest = (one: SegmentResult, likeliest: SegmentResult | undefined): SegmentResult => {
  const { ended, reason } = one;
  if (ended !== "unknown" || likeliest === undefined) return one;
  return { ...likeliest, ended, ...(reason && { reason }) };
};

export const failedText = ({ trace, matched }: SegmentResult): string => {
  const failed = trace.events[Math.max(0, matched)];
  return `${failed?.file ?? trace.file}:${failed?.line ?? 1} does not fit the spec`;
};

/** Not if time or memory ran out: a wider search needs more of both. */
const mayGetFurther = ({ narrowedAt, ended, fault }: SegmentResult): boolean =>
  narrowedAt !== undefined && (ended === "rejected" || fault !== undefined);
