import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { BrokenLaw } from "../checkReport.ts";
import { expandTrace, type Segment } from "../input/composition.ts";
import type { SegmentResult } from "../follow/follow.ts";
import { grouped } from "../../distinct.ts";
import { stepProperties } from "../module/followModule.ts";
import { createFixed } from "../module/laneOrder.ts";
import { followIn, type SearchSession } from "./findOrders.ts";

interface BrokenRun {
  readonly trace: Trace;
  readonly broken: readonly BrokenLaw[];
  /** It has an event that is no step. */
  readonly isStopped: boolean;
}

/** Finds runs that break a property in every order, and where: follows them as far as possible, whatever properties say. */
export const findBrokenLaws = async (
  traces: readonly Trace[],
  spec: LoadedSpec,
  session: SearchSession,
): Promise<readonly BrokenRun[]> => {
  const follow = (segments: readonly Segment[], goesOn: true | string) =>
    followIn(`goes-on-${goesOn === true ? "all" : goesOn}`, segments, spec, { ...session, goesOn });
  const segments = new Map<Segment, Trace>(traces.map((one) => [expandTrace(one, spec.declarations), one]));
  const runs: BrokenRun[] = [];
  for (const one of (await follow([...segments.keys()], true)).followed) {
    const trace = segments.get(one.trace);
    if (trace === undefined || (one.ended !== "accepted" && one.ended !== "rejected")) continue;
    const certain = certainLaws(one, trace, spec);
    if (certain.size === 0) continue;
    const laws = grouped(one.broken ?? [], ({ name }) => name);
    const broken: BrokenLaw[] = [];
    for (const places of laws) {
      const [{ name }] = places;
      // The log may leave open what the state was: then a property may hold in one of several.
      const alone = laws.length > 1 ? await follow([one.trace], name) : undefined;
      if ((alone?.followed[0]?.matched ?? -1) >= one.matched) continue;
      const first = Math.min(...places.map(({ event }) => event));
      const { line = 1, file } = one.trace.events[Math.max(0, first - 1)] ?? {};
      broken.push({ name, line, ...(file !== undefined && { file }) });
    }
    const isStopped = one.ended === "rejected";
    if (broken.some(({ name }) => certain.has(name))) runs.push({ trace, broken, isStopped });
  }
  return runs;
};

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
