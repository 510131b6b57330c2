import { isOperation } from "../../../../traces/times.ts";
import type { LocatedEvent } from "../../../../traces/trace.ts";
import { WINDOW } from "../../repairWindow.ts";

/** A possible mistake in a trace, as the edit that would repair it; positions are indexes of its events, from 0. */
export type Edit =
  /** The event should not be there. */
  | { readonly kind: "drop"; readonly at: number }
  /** The event should come before the event that is now at `to`. */
  | { readonly kind: "move"; readonly at: number; readonly to: number }
  /** An event is missing before this one. */
  | { readonly kind: "insert"; readonly at: number }
  /** The event's action, if it names one, and arguments are right; its logged state is not. */
  | { readonly kind: "value"; readonly at: number }
  /** The event's action is right, its arguments are not. */
  | { readonly kind: "argument"; readonly at: number }
  /** The event is another action. */
  | { readonly kind: "action"; readonly at: number };

export type Move = Extract<Edit, { kind: "move" }>;

/** How to take an event inside a splice; the generated module uses these numbers. */
export const TAKE = { asLogged: 0, withoutState: 1, otherArguments: 2, otherAction: 3, anyStep: 4 } as const;

type Take = (typeof TAKE)[keyof typeof TAKE];

/** An edit as TLC follows it: leave the trace at `start`, take the items, then continue the trace at `next`. */
export interface Variant {
  readonly edit: Edit;
  readonly start: number;
  readonly items: readonly { readonly at: number; readonly take: Take }[];
  readonly next: number;
}

/** The trace to repair. */
export interface Repair {
  readonly events: readonly LocatedEvent[];
  /** Index of the event that could not happen. */
  readonly failed: number;
  /** Whether TLC can evaluate the failed event as logged, at another place. */
  readonly asLogged: boolean;
  /** Whether it can evaluate unknown steps; there may be many, and some that cannot be evaluated. */
  readonly anyStep: boolean;
}

/** Every edit to try on a trace, each only once. */
export const variantsOf = (repair: Repair): readonly Variant[] => {
  const { events, failed, asLogged, anyStep } = repair;
  const places = range(asLogged ? Math.max(0, failed - WINDOW) : failed, failed + 1).toReversed();
  const having = (field: "args" | "state", at: number): boolean =>
    Object.keys(events[at]?.event[field] ?? {}).length > 0;
  const isNamed = (at: number): boolean => events[at]?.event.action !== undefined;
  // Nothing else is known about an event that names no action.
  const valued = places.filter((at) => having("state", at) && (isNamed(at) || anyStep));
  const otherwise = (at: number): readonly Variant[] => [
    ...(having("args", at) ? [changed("argument", at)] : []),
    changed("action", at),
  ];
  // Calls were tried in every order. And where they may overlap, an unknown step explains nearly anything further back.
  const isCall = isOperation(events[failed]?.event ?? { seq: 0 });
  const guessed = isCall ? [failed] : places;
  return [
    ...(asLogged && !isCall ? moves(repair, places.slice(1)) : []),
    ...places.flatMap((at) => dropped(repair, at)),
    ...valued.map((at) => changed("value", at)),
    ...(anyStep ? guessed.filter(isNamed).flatMap(otherwise) : []),
    ...(anyStep ? guessed.map((at) => changed("insert", at)) : []),
  ];
};

/** Equal for events that say the same. */
export const eventKey = (located: LocatedEvent | undefined): string | undefined => {
  const event = located?.event;
  return event && JSON.stringify([event.action, event.args, event.state]);
};

/** In a run of equal events the last one represents all. */
const dropped = ({ events, failed }: Repair, at: number): readonly Variant[] =>
  at < failed && eventKey(events[at]) === eventKey(events[at + 1])
    ? []
    : [{ edit: { kind: "drop", at }, start: at, items: [], next: at + 1 }];

const moves = ({ failed, events }: Repair, before: readonly number[]): readonly Variant[] => {
  const later = range(failed + 2, failed + 2 + WINDOW).filter((to) => to <= events.length);
  return [
    ...[...before, ...later].flatMap((to) => moved(events, failed, to)),
    ...before.slice(1).flatMap((at) => moved(events, at, failed + 1)),
    ...before.slice(1).flatMap((at) => moved(events, at + 1, at)),
  ];
};

/** Moving an event past an equal one is the same as a shorter move. */
const moved = (events: Repair["events"], at: number, to: number): readonly Variant[] => {
  const passed = to < at ? to : to - 1;
  if (eventKey(events[at]) === eventKey(events[passed])) return [];
  const edit = { kind: "move", at, to } as const;
  return to < at
    ? [{ edit, start: to, items: [logged(at), ...range(to, at).map(logged)], next: at + 1 }]
    : [{ edit, start: at, items: [...range(at + 1, to).map(logged), logged(at)], next: to }];
};

const logged = (at: number) => ({ at, take: TAKE.asLogged });

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);

/** An unknown step before an event, or in its place. */
const changed = (kind: keyof typeof CHANGED, at: number): Variant => ({
  edit: { kind, at },
  start: at,
  items: [{ at, take: CHANGED[kind] }],
  next: kind === "insert" ? at : at + 1,
});

const CHANGED = {
  insert: TAKE.anyStep,
  value: TAKE.withoutState,
  argument: TAKE.otherArguments,
  action: TAKE.otherAction,
} as const;
