import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { tupleText } from "../../spec/moduleText.ts";
import type { Registers } from "../../spec/writeModule.ts";
import type { Segment } from "../input/composition.ts";
import type { Recorder } from "./recorder.ts";
import { clashesAll, clashesIn, directNeeds } from "./laneOrder.ts";
import { createFootprints } from "./footprint.ts";
import { silentSteps } from "./silentSteps.ts";
import { tlaSet, truth, tuple } from "./tlaText.ts";
import { countDue } from "./unanswered.ts";

/** Explains the names used here. */
export const LANE_MODULE = "Conf_Lanes";

/**
 * `first`: in each state only the first event that is possible. `apart`: every order that can make a difference. `all`:
 * every order. `every`: the same, until an event could be next and is not possible; that is then the last one taken.
 */
export type Orders = "first" | "apart" | "all" | "every";

/** Takes the events of a run in any order that is possible, and records which. */
export const laneRecorder = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  registers: Registers,
  orders: Orders,
): Recorder => {
  registers.take("Conf_Served", "{}");
  // After silent steps a state with fewer calls may not be able to do the same.
  const isUncertain =
    silentSteps(spec) === undefined &&
    traces.some(({ events }) => events.some(({ unanswered }) => unanswered === true));
  const most = Math.max(...traces.map(({ events }) => countDue(events) + 1));
  registers.take("Conf_Seen", "{}", isUncertain ? [traces.length, most] : [1, 1]);
  const take = "(\\E Conf_e \\in {Conf_E[Conf_T[Conf_tid][Conf_k]]} : Conf_Take(Conf_e))";
  const from = (groups: string): string =>
    `\\E Conf_g \\in ${groups}(Conf_r) : \\E Conf_k \\in Conf_g : ` +
    `Conf_IsServed(Conf_g) /\\ Conf_Advance(Conf_k) /\\ ${take} /\\ Conf_Serve(Conf_g)`;
  // An event that an invariant forbids is not possible either.
  const each = `\\E Conf_k \\in Conf_g : Conf_Advance(Conf_k) /\\ ${take} /\\ (Conf_StateHolds)' /\\ Conf_AddServed(Conf_k)`;
  return {
    initially: "Conf_NothingTaken",
    identity: ["Conf_at"],
    working: [
      "Conf_NoneServed",
      ...(orders === "every" ? [] : ["Conf_IsSought"]),
      ...(isUncertain ? ["Conf_UsesFewest(Conf_Here)"] : []),
    ].join(" /\\ "),
    silentStep: "Conf_TakeNone",
    now: ["Conf_took"],
    at: ["Conf_took"],
    event:
      orders === "every"
        ? `\\E Conf_g \\in Conf_Groups(Conf_Ready) : ((${each}) \\/ Conf_Misses(Conf_g, Conf_Explored))`
        : `\\E Conf_r \\in {Conf_Ready} : ((${from("Conf_Looking")}) \\/ (Conf_IsUnserved /\\ ${from("Conf_Singles")}) \\/ (Conf_IsUnserved /\\ ${from("Conf_Groups")}))`,
  };
};

/** The order of each trace, as constants. Events that are composed of several steps have as many numbers. */
export const laneData = (traces: readonly Segment[], spec: LoadedSpec, orders: Orders): readonly string[] => {
  // A silent step may have to do with any event.
  const footprint =
    orders === "every" || silentSteps(spec) !== undefined ? undefined : createFootprints(spec);
  const all = traces.map((trace) => lanesOf(trace, footprint, orders));
  const table = (name: string, text: (one: ReturnType<typeof lanesOf>) => string): string =>
    `${name} == ${tupleText(all.map(text))}`;
  return [
    table("Conf_Lanes", ({ lanes }) => tupleText(lanes.map(tuple))),
    table("Conf_LaneOf", ({ laneOf }) => tuple(laneOf)),
    table("Conf_Needs", ({ needs }) => tupleText(needs.map(placesText))),
    table("Conf_Clashes", ({ clashes, triesAll }) => tupleText(triesAll ? [] : clashes.map(placesText))),
    table("Conf_TriesAll", ({ triesAll }) => truth(triesAll)),
    `Conf_Due == ${tuple(all.map(({ due }) => due))}`,
    table("Conf_Looks", ({ looks }) => tlaSet(looks)),
    table("Conf_Joined", ({ joined }) => tlaSet(joined)),
  ];
};

const placesText = (places: readonly Place[]): string => tlaSet(places.map(tuple));

type Place = readonly [lane: number, place: number];

/** The order of one trace, with all numbers from 1. */
const lanesOf = (
  { events, order = { lanes: [], needs: [] } }: Segment,
  footprint: ReturnType<typeof createFootprints> | undefined,
  orders: Orders,
) => {
  // The steps of each event of the log.
  const steps: number[][] = [[]];
  for (const [index, { goesOn }] of events.entries()) {
    steps.at(-1)?.push(index + 1);
    if (goesOn !== true) steps.push([]);
  }
  const lanes = order.lanes.map((lane) => lane.flatMap((event) => steps[event] ?? []));
  const places: Place[] = [];
  for (const [lane, numbers] of lanes.entries())
    for (const [place, number] of numbers.entries()) places[number - 1] = [lane + 1, place + 1];
  const endOf = (event: number | undefined): Place => places[(steps[event ?? -1]?.at(-1) ?? 0) - 1] ?? [0, 0];
  /** Only the first step of an event can wait. */
  const forFirst = (all: readonly (readonly Place[])[]): readonly (readonly Place[])[] =>
    all.flatMap((some, event) => (steps[event] ?? []).map((_, step) => (step > 0 ? [] : some)));
  const footprints = steps.map((some) =>
    some.flatMap((number) => footprint?.(events[number - 1]?.event ?? { seq: 1 }) ?? []),
  );
  const looks = steps.flatMap(([number = 0, ...others], event) =>
    footprint !== undefined &&
    others.length === 0 &&
    events[number - 1]?.optional === undefined &&
    footprints[event]?.every(({ how }) => how === "read")
      ? [number]
      : [],
  );
  const triesAll = orders === "all" || orders === "every" || (orders === "apart" && clashesAll(footprints));
  const clashes = orders === "apart" && !triesAll ? clashesIn(order, footprints) : order.needs.map(() => []);
  const isUnanswered = (number: number): boolean => events[number - 1]?.unanswered === true;
  // Nothing depends on whether somebody looked, if nobody heard what he saw.
  const used = lanes.map((lane) => lane.filter((number) => !isUnanswered(number) || !looks.includes(number)));
  return {
    lanes: used,
    laneOf: places.map(([lane]) => lane),
    needs: forFirst(directNeeds(order).map((before) => before.map(endOf))),
    clashes: forFirst(
      clashes.map((some) =>
        some
          .filter(([lane]) => used[lane]?.length !== 0)
          .map(([lane, place]) => endOf(order.lanes[lane]?.[place])),
      ),
    ),
    /** No event can be taken without trying the others. */
    triesAll,
    joined: steps.flatMap((some) => some.slice(1)),
    /** How many lanes have events that must happen. */
    due: lanes.filter((lane) => !lane.every(isUnanswered)).length,
    /** Events that change nothing. */
    looks: looks.filter((number) => !isUnanswered(number)),
  };
};
