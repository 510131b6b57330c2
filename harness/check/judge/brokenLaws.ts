import path from "node:path";
import type { Trace } from "../../../traces/trace.ts";
import { NOTHING_DECLARED } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { TlcSession } from "../../tlc/job.ts";
import type { BrokenLaw } from "../checkReport.ts";
import { expandTrace, type Segment } from "../input/composition.ts";
import { followSilently } from "../follow/attempts.ts";
import type { SegmentResult } from "../follow/follow.ts";
import { stepProperties } from "../module/followModule.ts";
import { createTypeClashes } from "../module/typeClashes.ts";
import { createFixed } from "../module/laneOrder.ts";

interface LawSession {
  readonly spec: LoadedSpec;
  readonly session: TlcSession;
}

/**
 * Finds runs that break a property in every order, and where: follows them as far as possible, whatever properties say.
 * `stopped` are those with an event that is no step.
 */
export const findBrokenLaws = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: TlcSession,
): Promise<{
  readonly laws: ReadonlyMap<Trace, readonly BrokenLaw[]>;
  readonly stopped: ReadonlySet<Trace>;
  readonly runs: number;
}> => {
  const segments = new Map<Segment, Trace>();
  for (const trace of traces) segments.set(expandTrace(trace, spec.declarations ?? NOTHING_DECLARED), trace);
  const { followed, runs } = await follow([...segments.keys()], true, { spec, session });
  const open = followed.flatMap((one) => {
    const trace = segments.get(one.trace);
    if (trace === undefined || (one.ended !== "accepted" && one.ended !== "rejected")) return [];
    const certain = certainLaws(one, trace, spec);
    return certain.size === 0 ? [] : [{ one, trace, certain }];
  });
  const laws = new Map<Trace, BrokenLaw[]>();
  let more = 0;
  for (const { one, trace, certain } of open) {
    const names = [...new Set((one.broken ?? []).map(({ name }) => name))];
    const found: BrokenLaw[] = [];
    for (const name of names) {
      const events = (one.broken ?? []).flatMap((law) => (law.name === name ? law.event : []));
      // The log may leave open what the state was: then a property may hold in one of several.
      const alone = names.length > 1 ? await follow([one.trace], name, { spec, session }) : undefined;
      more += alone?.runs ?? 0;
      if ((alone?.followed[0]?.matched ?? -1) >= one.matched) continue;
      const { line = 1, file } = one.trace.events[Math.max(0, Math.min(...events) - 1)] ?? {};
      found.push({ name, line, ...(file !== undefined && { file }) });
    }
    if (found.some(({ name }) => certain.has(name))) laws.set(trace, found);
  }
  const stopped = open.flatMap(({ one, trace }) =>
    one.ended === "rejected" && laws.has(trace) ? trace : [],
  );
  return { laws, stopped: new Set(stopped), runs: runs + more };
};

const follow = (segments: readonly Segment[], goesOn: true | string, { spec, session }: LawSession) =>
  followSilently(segments, spec, {
    ...{
      ...session,
      runDir: path.join(session.runDir, `goes-on-${goesOn === true ? "all" : goesOn}`),
      goesOn,
    },
    clashes: createTypeClashes(spec.modelValues),
  });

/** Which properties do not hold at a place that all orders have in common. */
const certainLaws = (
  { trace: segment, broken = [] }: SegmentResult,
  { order }: Trace,
  spec: LoadedSpec,
): ReadonlySet<string> => {
  const steps = new Set(stepProperties(spec).map(({ name }) => name));
  const isFixed = createFixed(order);
  const places = placesIn(segment);
  const certain = broken.filter(({ event, name }) => {
    const place = places[event - 1] ?? 0;
    return isFixed(place) && (!steps.has(name) || isFixed(place - 1));
  });
  return new Set(certain.map(({ name }) => name));
};

/** The place of the event in the trace to which each step belongs. */
const placesIn = ({ events }: Segment): readonly number[] => {
  let place = 0;
  return events.map(({ goesOn }) => (goesOn === true ? place : place++));
};
