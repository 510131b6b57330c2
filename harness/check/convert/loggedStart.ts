import { containsChange } from "../../../traces/format/itf.ts";
import type { LocatedEvent, Trace } from "../../../traces/format/trace.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { checkTraceNames, initialNames } from "./checkNames.ts";
import { isInitialStep } from "./composition.ts";
import { fromItf, interpretationsOf, seq, type TlaValue } from "../../spec/values/value.ts";

export const setsInitialState = (located: Pick<LocatedEvent, "event">, spec: LoadedSpec): boolean =>
  initialNames(spec).includes(located.event.action ?? "") && isInitialStep(located, spec);

const leadingInitialEvents = (events: readonly LocatedEvent[], spec: LoadedSpec): readonly LocatedEvent[] => {
  const count = events.findIndex((located) => !setsInitialState(located, spec));
  return count < 0 ? events : events.slice(0, count);
};

/** Returns the events whose variables replace those of Init. There are none unless the config file sets `start`. */
export const startEvents = (events: readonly LocatedEvent[], spec: DeclaredSpec): readonly LocatedEvent[] =>
  spec.declarations.start === undefined ? [] : leadingInitialEvents(events, spec);

/** Returns the event in the form in which the check of names lets it set the initial state. */
export const asFirstEvent = (located: LocatedEvent): LocatedEvent => ({
  ...located,
  event: { ...located.event, seq: 1 },
});

/** Checks the names and the start of a run. Each log may begin with an Init event, or with several if `start` is set. */
export const checkRun = (trace: Trace, spec: DeclaredSpec): readonly Problem[] => {
  const initial = leadingInitialEvents(trace.events, spec).map((located, index, all) =>
    spec.declarations.start !== undefined || located.file !== all[index - 1]?.file
      ? asFirstEvent(located)
      : located,
  );
  const events = initial.length === 0 ? trace.events : [...initial, ...trace.events.slice(initial.length)];
  return [...checkTraceNames({ ...trace, events }, spec), ...checkStart(trace, spec)];
};

export const checkStart = (trace: Pick<Trace, "file" | "events">, spec: DeclaredSpec): readonly Problem[] => {
  const values: TlaValue[] = [];
  for (const { file = trace.file, line, event } of startEvents(trace.events, spec))
    for (const [name, value] of Object.entries(event.state ?? {})) {
      const problem = (message: string, repair: string): Problem => ({
        code: "CFG086",
        file,
        line,
        message,
        repair,
      });
      if (containsChange(value))
        return [
          problem(
            `the start gives ${name} as a change, but no state precedes it`,
            'Give its value, or parts of it with "#at".',
          ),
        ];
      values.push(fromItf(value, spec.modelValues));
      if (interpretationsOf(seq(values)).length === 0)
        return [
          problem(
            `the start of ${name} has too many names that may be either a model value or a string`,
            "In the cfg, give the model values names that are not strings of the spec.",
          ),
        ];
    }
  return [];
};

/** Says what a logged start assumes. It names no file, so that the runs of a check share one warning. */
export const startWarnings = (events: readonly LocatedEvent[], spec: DeclaredSpec): readonly Problem[] => {
  const logged = new Set(startEvents(events, spec).flatMap(({ event }) => Object.keys(event.state ?? {})));
  const names = spec.model.variables.map(({ name }) => name).filter((name) => logged.has(name));
  if (names.length === 0) return [];
  return [
    {
      code: "CFG087",
      message: `the start is assumed: the values given for ${names.join(", ")} replace those of Init`,
      repair: "The invariants are checked in that state, but not whether the spec can reach it.",
      advisory: true,
    },
  ];
};
