import { render, type ComponentChildren } from "preact";
import { useState, useMemo, useRef } from "preact/hooks";
import type { PageData, PageRun, PageEntry } from "../../report/html/pageData.ts";
import { loadPart, usePart } from "./data.ts";
import { Advice } from "./advice.tsx";
import { KeptView } from "./keptView.tsx";
import { useReveal } from "./reveal.ts";
import { findConflictReason } from "./anomalyView.tsx";
import { Overview } from "./overview.tsx";
import { afterNavigation, linkTo, useRoute, replaceRoute } from "./route.ts";
import { Sides, withoutSpecNotes } from "./sides.tsx";
import { SpecView } from "./specView.tsx";
import { Badge, ChangeTable, CopyButton, resultOf, VariableValue, type ChangedLeaf } from "./value.tsx";
import { DebugView, ResumeDebugging, type DebuggedRun } from "./debugView.tsx";
import { Failure } from "./failure.tsx";
import { History } from "./historyDiagram.tsx";
import { EventDiagram } from "./eventDiagram.tsx";
import { createRunModel, createDiagram, type RunModel } from "./runModel.ts";
import { diffValues } from "../../spec/values/value.ts";
import { formatPending } from "../../report/text/obligationText.ts";
import { CompareView } from "./compare.tsx";
import { truncateText } from "../../common/text.ts";

const Page = ({ data }: { readonly data: PageData }) => (
  <>
    <header>
      {data.debug === undefined ? <OverviewLink /> : <a href={linkTo()}>Trace</a>}
      {data.specs.length > 1 && <span class="note">Specs:</span>}
      {data.specs.map(({ title }, number) => (
        <a key={number} href={linkTo("spec", number)}>
          {title}
        </a>
      ))}
    </header>
    <main>
      <Content data={data} />
    </main>
  </>
);

/** Returns from another view to the overview with its last filter. */
const OverviewLink = () => {
  const route = useRoute();
  const lastFilter = useRef<string | undefined>(undefined);
  if (route.page === "overview") lastFilter.current = route.filter;
  const filter = route.page === "overview" ? undefined : lastFilter.current;
  return <a href={filter === undefined ? linkTo() : linkTo("results", filter)}>Overview</a>;
};

const Content = ({ data }: { readonly data: PageData }) => {
  const route = useRoute();
  switch (route.page) {
    case "overview":
      if (data.debug !== undefined) return <ResumeDebugging />;
      return (
        <KeptView>
          <Overview data={data} filter={route.filter} />
        </KeptView>
      );
    case "run": {
      const selection = { data, number: route.entry, event: route.event };
      if (data.debug === undefined) return <RunView {...selection} />;
      return (
        <DebugView
          {...selection}
          renderRun={(run) => <RunDetails key={route.entry} {...selection} {...run} />}
        />
      );
    }
    case "compare":
      return <CompareView key={`${route.entry} ${route.other}`} data={data} {...route} />;
    case "spec": {
      const spec = data.specs[route.spec];
      return spec === undefined ? (
        <p class="note">This report has no such spec.</p>
      ) : (
        <SpecView key={route.spec} spec={spec} number={route.spec} module={route.module} line={route.line} />
      );
    }
  }
};

const start = async (): Promise<void> => {
  const data = await loadPart<PageData>(0);
  document.title = `${data.verdict ?? "no verdict"}: tla-conformance ${data.command}`;
  const root = document.getElementById("page");
  if (root === null) return;
  // A report with a single cause of failure opens on that failure, unless it has the summary of a run.
  const [failure, ...otherFailures] = data.entries.filter(
    ({ verdict, duplicateOf }) => verdict !== "conforms" && duplicateOf === null,
  );
  if (
    location.hash === "" &&
    data.debug === undefined &&
    data.summary === undefined &&
    failure?.part != null &&
    otherFailures.length + data.errors.length === 0
  )
    replaceRoute(linkTo("run", data.entries.indexOf(failure)));
  root.textContent = "";
  render(<Page data={data} />, root);
};

interface RunSelection {
  readonly data: PageData;
  /**
   * The number of a trace. In the debugger, 0 is the opened trace and the others are edits made on this page.
   */
  readonly number: number;
  /** The `seq` of the event that the URL selects. */
  readonly event: number | null;
}

const MAX_MESSAGE_LENGTH = 400;

const RunView = (selection: RunSelection) => {
  const { data, number } = selection;
  const entry = data.entries[number];
  const run = usePart<PageRun>(entry?.part ?? null);
  if (entry === undefined) return <p class="note">This report has no such run.</p>;
  const { name, message, summary } = entry;
  return (
    <>
      <div class="heading">
        <h1>
          <Badge verdict={resultOf(entry)} /> {name}
        </h1>
        <p class="note">
          {[entry.suite, summary].filter((text) => text !== "").join(", ")}
          {run?.header.purpose === undefined ? "" : `. ${run.header.purpose}`}
        </p>
        {run?.sides && !hasOtherConflictReason(run) && (
          <p class="reason">{truncateText(message, MAX_MESSAGE_LENGTH)}</p>
        )}
        <Advice lines={run?.advice ?? []} />
        <p class="tools">
          {run && (
            <CopyButton text={() => toClipboardText([name, message, ...run.details])} label="Copy as text" />
          )}
          <CopyButton text={() => location.href} label="Copy link" />
          <CompareSelect data={data} number={number} />
          {entry.spec === null ? null : <a href={linkTo("spec", entry.spec)}>Spec</a>}
          {entry.duplicateOf === null ? null : (
            <a href={linkTo("run", entry.duplicateOf)}>Shortest failure with this cause</a>
          )}
        </p>
      </div>
      {run === null ? (
        <p class="note">
          {entry.part === null ? (entry.missingReason ?? "There are no events to show.") : "Loading…"}
        </p>
      ) : (
        <RunDetails key={number} {...selection} entry={entry} run={run} />
      )}
    </>
  );
};

/** Returns whether the values of the longest valid order would seem to contradict the table of the conflict. */
const hasOtherConflictReason = ({ subject }: PageRun): boolean =>
  subject?.kind === "trace" && findConflictReason(subject.trace.divergence) !== undefined;

const toClipboardText = (lines: readonly string[]): string =>
  [...lines, location.href].filter((line) => line !== "").join("\n");

/** The maximum number of runs offered for comparison. */
const MAX_COMPARE_OPTIONS = 500;

const CompareSelect = ({ data, number }: { readonly data: PageData; readonly number: number }) => {
  const { spec, suite } = data.entries[number] ?? {};
  const candidates = data.entries.flatMap((entry, otherNumber) =>
    entry.part !== null && entry.spec === spec && otherNumber !== number ? [{ entry, otherNumber }] : [],
  );
  return candidates.length === 0 ? null : (
    <select
      aria-label="Compare with another run"
      value=""
      onChange={({ currentTarget }) => (location.hash = linkTo("compare", number, currentTarget.value))}
    >
      <option value="">Compare with…</option>
      {candidates.slice(0, MAX_COMPARE_OPTIONS).map(({ entry, otherNumber: other }) => (
        <option key={other} value={other}>
          {entry.suite === suite ? entry.name : `${entry.suite}: ${entry.name}`}
        </option>
      ))}
    </select>
  );
};

interface RunDetailsProps extends RunSelection {
  readonly entry: PageEntry;
  readonly run: PageRun;
  readonly explorer?: DebuggedRun["explorer"];
}

/** Shows the diagram of a run, with the details of the selected event next to it. */
const RunDetails = ({ data, number, entry, run, event, explorer }: RunDetailsProps) => {
  const model = useMemo(() => createRunModel(run), [run]);
  const [openFolds, setOpenFolds] = useState<ReadonlySet<number>>(new Set());
  const diagram = useMemo(
    () => createDiagram(model, { open: openFolds, focus: model.stopIndex, timeline: entry.timeline ?? [] }),
    [model, openFolds],
  );
  const linkedIndex = event === null ? -1 : model.events.findIndex(({ seq }) => seq === event);
  const selected = linkedIndex >= 0 ? linkedIndex : (diagram.stopIndex ?? 0);
  const linkOf = (index: number): string => linkTo("run", number, model.events[index]?.seq ?? 1);
  const select = (index: number): void => replaceRoute(linkOf(index));
  const [split, reveal] = useReveal(linkedIndex >= 0);
  const selectAndReveal = (index: number): void => {
    select(index);
    reveal();
  };
  const spec = entry.spec === null ? undefined : data.specs[entry.spec];
  const { failedIndex } = diagram;
  // A failure may not belong to any event, in which case it is always shown.
  const showsFailure = failedIndex === null ? entry.verdict !== "conforms" : selected === failedIndex;
  // The panes of the debugger leave no room for excerpts.
  const sides = explorer ? undefined : run.sides;
  return (
    <>
      <History model={model} selected={selected} linkTo={linkOf} onFollow={reveal} />
      {sides && <Sides {...(hasOtherConflictReason(run) ? withoutSpecNotes(sides) : sides)} />}
      <div class={entry.isExpectedViolation ? "split expected" : "split"} ref={split}>
        <EventDiagram
          label={`Events of ${entry.name}`}
          diagram={diagram}
          selected={selected}
          onSelect={selectAndReveal}
          onOpen={(fold) => setOpenFolds(new Set([...openFolds, fold]))}
        />
        <div class="panel">
          {failedIndex === null || selected === failedIndex ? null : (
            <p>
              <a href={linkOf(failedIndex)} onClick={afterNavigation(reveal)}>
                Go to the failing event
              </a>
            </p>
          )}
          {showsFailure && explorer && <FailedLine model={model} index={selected} />}
          {showsFailure ? <Failure run={{ ...run, sides }} modules={spec?.part ?? null} /> : null}
          {entry.verdict === "conforms" && model.trace?.pending && (
            <pre class="details">{formatPending(model.trace, false).join("\n")}</pre>
          )}
          <EventView model={model} index={selected} linkTo={linkOf} />
          <OmissionNotes run={run} />
        </div>
      </div>
      {explorer?.(selected, model.textOf)}
    </>
  );
};

/** Tells the user about any events that the report omits. */
const OmissionNotes = ({ run: { omittedBefore, omittedAfter, gap } }: { readonly run: PageRun }) => (
  <>
    {omittedBefore > 0 ? (
      <p class="note">{omittedBefore} earlier events are omitted from this report.</p>
    ) : null}
    {omittedAfter > 0 ? <p class="note">{omittedAfter} later events are omitted from this report.</p> : null}
    {gap === undefined ? null : (
      <p class="note">
        The log has a gap after these events ({gap}). Events after the gap are not validated.
      </p>
    )}
  </>
);

interface EventProps {
  readonly model: RunModel;
  readonly index: number;
  readonly linkTo: (index: number) => string;
}

/** Shows the log line above a failure, whose explanation may fill the pane. */
const FailedLine = ({ model: { run, trace }, index }: Omit<EventProps, "linkTo">) => {
  const { file = trace?.file, line } = run.events[index] ?? {};
  const text = run.logLines?.[index] ?? null;
  return text === null || trace?.records === undefined ? null : (
    <pre class="logged" tabIndex={0}>
      <b>
        {file}:{line}
      </b>{" "}
      {text}
    </pre>
  );
};

const EventView = ({ model, index, linkTo }: EventProps) => {
  const traceEvent = model.run.events[index];
  if (traceEvent === undefined) return null;
  const { event, line, file } = traceEvent;
  const logLine = model.run.logLines?.[index] ?? null;
  const node = model.nodeOf(index);
  const isTrace = model.trace !== undefined;
  return (
    <section aria-label="Event">
      <h2>{model.textOf(index)}</h2>
      <p class="note">
        {model.unit} {event.seq}
        {node === undefined ? "" : `, on ${node}`}
        {isTrace ? `, line ${line}${file === undefined ? "" : ` of ${file}`}` : ""}
        {event.at === undefined ? "" : `, at ${event.at} ms`}
      </p>
      {logLine === null ? null : <pre class="logged">{logLine}</pre>}
      <Messages index={index} model={model} linkTo={linkTo} />
      {event.state === undefined || Object.keys(event.state).length > 0 || isTrace ? (
        <StateView model={model} index={index} />
      ) : (
        <p class="note">{model.missingStateNote}</p>
      )}
    </section>
  );
};

const Messages = ({ index, model, linkTo }: EventProps) => {
  const messages = model.messages.filter(({ from, to }) => from === index || to === index);
  if (messages.length === 0) return null;
  const renderEventLink = (event: number): ComponentChildren => (
    <>
      {model.nodeOf(event) ?? "?"}, <a href={linkTo(event)}>event {model.events[event]?.seq}</a>
    </>
  );
  return (
    <ul class="messages">
      {messages.map(({ id, from, to }) => (
        <li key={`${id} ${to ?? ""}`}>
          <code>{id}</code>{" "}
          {to === null ? "is not received in the events shown" : to === index ? "received from " : "sent to "}
          {to === null ? null : renderEventLink(to === index ? from : to)}
        </li>
      ))}
    </ul>
  );
};

/** Shows the changes that an event made and the state after it. */
const StateView = ({ model, index }: Omit<EventProps, "linkTo">) => {
  const [before, after] = [model.stateAt(index - 1), model.stateAt(index)];
  const changes = [...after].flatMap(([name, { value }]): readonly ChangedLeaf[] => {
    const previousValue = before.get(name)?.value;
    return previousValue === undefined
      ? [{ path: name, expected: "", logged: "", value }]
      : diffValues(name, previousValue, value);
  });
  const isSpecState = model.run.subject?.kind === "replay";
  return (
    <>
      {index > 0 && (
        <>
          <h3>{isSpecState ? "State changes in the spec" : "State changes"}</h3>
          {changes.length === 0 ? (
            <p class="note">No logged variable changed.</p>
          ) : (
            <ChangeTable changes={changes} printer={model.printer} />
          )}
        </>
      )}
      {after.size > 0 && <h3>{isSpecState ? "Spec state after the event" : "State after the event"}</h3>}
      <dl class="state">
        {[...after].map(([name, { value, lastLoggedSeq, isComplete }]) => (
          <div key={name}>
            <dt>
              {model.printer?.name(name) ?? name}
              {isComplete ? null : <small> partially logged</small>}
              {lastLoggedSeq === model.events[index]?.seq ? null : (
                <small> last logged by event {lastLoggedSeq}</small>
              )}
            </dt>
            <dd>
              <VariableValue name={name} value={value} printer={model.printer} />
            </dd>
          </div>
        ))}
      </dl>
    </>
  );
};

void start();
