import { useMemo } from "preact/hooks";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { PageData, PageRun } from "../../report/html/pageData.ts";
import { diffValues } from "../../spec/values/value.ts";
import { usePart } from "./data.ts";
import { EventDiagram } from "./eventDiagram.tsx";
import { createRunModel, createDiagram, type RunModel } from "./runModel.ts";
import { linkTo, replaceRoute } from "./route.ts";
import { ChangeTable, VariableValue } from "./value.tsx";

interface CompareViewProps {
  readonly data: PageData;
  readonly entry: number;
  readonly other: number;
  /** The 1-based position of the selected event. */
  readonly event: number | null;
}

/** Shows two runs side by side, initially at their first difference. */
export const CompareView = ({ data, entry, other, event }: CompareViewProps) => {
  const [left, right] = [data.entries[entry], data.entries[other]];
  const leftRun = usePart<PageRun>(left?.part ?? null);
  const rightRun = usePart<PageRun>(right?.part ?? null);
  const comparison = useMemo(
    () => leftRun && rightRun && compareRuns(leftRun, rightRun),
    [leftRun, rightRun],
  );
  if (left?.part == null || right?.part == null)
    return <p class="note">This report does not include the events of both runs.</p>;
  if (comparison === null) return <p class="note">Loading…</p>;
  const { firstDifference, diagrams } = comparison;
  const names = [left.name, right.name];
  const lastIndex = Math.max(...diagrams.map(({ events }) => events.length)) - 1;
  const selectedIndex = Math.max(0, Math.min(lastIndex, event === null ? firstDifference : event - 1));
  return (
    <>
      <h1>{formatHeadline(firstDifference, diagrams)}</h1>
      <div class="split even">
        {diagrams.map((diagram, side) => (
          <div key={side}>
            <h2>{names[side]}</h2>
            <EventDiagram
              label={`Events of ${names[side] ?? ""}`}
              diagram={diagram}
              selected={Math.min(selectedIndex, diagram.events.length - 1)}
              onSelect={(index) => replaceRoute(linkTo("compare", entry, other, index + 1))}
            />
          </div>
        ))}
      </div>
      <StateDifference runs={diagrams} names={names} index={selectedIndex} />
    </>
  );
};

const compareRuns = (left: PageRun, right: PageRun) => ({
  firstDifference: findFirstDifference(left.events, right.events),
  // Do not fold events, because a fold could hide the difference.
  diagrams: [left, right].map((run) => createDiagram(createRunModel(run), { focus: null })),
});

/** Names the event at an index as the diagram of the first run that has it does, such as `event 5` or `step 4`. */
const nameEvent = (index: number, runs: readonly RunModel[]): string => {
  const run = runs.find(({ events }) => index < events.length);
  return `${run?.unit.toLowerCase() ?? "event"} ${run?.events[index]?.seq ?? index + 1}`;
};

const formatHeadline = (firstDifference: number, runs: readonly RunModel[]): string => {
  if (firstDifference < 0) return "The runs are identical";
  return firstDifference === 0
    ? "The runs differ at the first event"
    : `The runs are identical up to ${nameEvent(firstDifference - 1, runs)}, then differ`;
};

/**
 * Returns the index of the first differing event, or -1 if there is none. Sequence numbers and message ids
 * are ignored, because they mean nothing to the spec.
 */
const findFirstDifference = (left: readonly LocatedEvent[], right: readonly LocatedEvent[]): number => {
  const eventKey = (traceEvent?: LocatedEvent): string => {
    const { node, action, args, state } = traceEvent?.event ?? {};
    return JSON.stringify([traceEvent === undefined, node, action, args, state]);
  };
  const longerEvents = left.length > right.length ? left : right;
  return longerEvents.findIndex((_, index) => eventKey(left[index]) !== eventKey(right[index]));
};

interface StateDifferenceProps {
  readonly runs: readonly RunModel[];
  readonly names: readonly string[];
  readonly index: number;
}

const StateDifference = ({ runs, names, index }: StateDifferenceProps) => {
  const [left, right] = runs.map(({ stateAt }) => stateAt(index));
  const leaves = [...(left ?? [])].flatMap(([name, { value }]) => {
    const rightValue = right?.get(name)?.value;
    return rightValue === undefined ? [] : diffValues(name, value, rightValue);
  });
  const unshared = runs.flatMap((run, side) =>
    findUnsharedVariables(run, runs[1 - side] ?? run, index).map((variable) => ({ ...variable, side })),
  );
  const steps = runs.map(({ events, textOf }) => (index < events.length ? textOf(index) : "no event"));
  const event = nameEvent(index, runs);
  const printer = runs[0]?.printer;
  const isPartial = [...(left ?? []), ...(right ?? [])].some(([, { isComplete }]) => !isComplete);
  return (
    <section class="panel" aria-label="Difference">
      <h2>
        {steps[0]} {steps[0] === steps[1] ? "in both runs" : `vs. ${steps[1] ?? ""}`}
      </h2>
      {unshared.map(({ side, name, value, otherSeq }) => (
        <div key={name} class="unshared">
          {otherSeq === undefined ? "Up to" : "At"} {event}, only {names[side]} logs{" "}
          <code>{printer?.name(name) ?? name}</code>:{" "}
          <VariableValue name={name} value={value} printer={printer} />
          {otherSeq !== undefined && <small> (the other run last logged it at event {otherSeq})</small>}
        </div>
      ))}
      {leaves.length > 0 && (
        <>
          <p class="note">
            {names.join(" → ")}
            {isPartial && ". A dash may mark a part that only the other run logs."}
          </p>
          <ChangeTable changes={leaves} printer={printer} />
        </>
      )}
      {leaves.length + unshared.length === 0 && (
        <p class="note">
          {left?.size === 0
            ? `Up to ${event}, neither run logs a variable.`
            : `After ${event} the logged state is the same in both runs.`}
        </p>
      )}
    </section>
  );
};

/** Returns the variables that a run has logged up to an event and the other has not, or that only it logs at the event. */
const findUnsharedVariables = (run: RunModel, other: RunModel, index: number) => {
  const otherState = other.stateAt(index);
  return [...run.stateAt(index)].flatMap(([name, { value, lastLoggedSeq }]) => {
    const otherSeq = otherState.get(name)?.lastLoggedSeq;
    const isOnlyLoggedHere =
      lastLoggedSeq === run.events[index]?.seq && otherSeq !== other.events[index]?.seq;
    return otherSeq === undefined || isOnlyLoggedHere ? { name, value, otherSeq } : [];
  });
};
