import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { errorToString } from "../../common/text.ts";
import { displayWith } from "../../report/display.ts";
import type { PageData, PageEntry, PageRun } from "../../report/html/pageData.ts";
import type { DebuggedTrace, TraceList, TraceSummary } from "../protocol.ts";
import { usePart } from "./data.ts";
import { seqAt } from "./editing.tsx";
import { Explorer } from "./explorer.tsx";
import { sendRequest } from "./requests.tsx";
import { linkTo, replaceRoute } from "./route.ts";
import { printerOf, type RunModel } from "./runModel.ts";
import { Badge } from "./value.tsx";
import { changesOf, currentWork, updateWork, useWork } from "./work.ts";

interface OpenTrace {
  readonly entry: PageEntry;
  readonly run: PageRun;
}

/** What the debugger adds to the view of a run. */
export interface DebuggedRun extends OpenTrace {
  /** The `seq` of the selected event. */
  readonly event: number | null;
  /** Renders the debugger's controls for an event. */
  readonly explorer: (index: number, textOf: RunModel["textOf"]) => ComponentChildren;
}

interface DebugViewProps {
  readonly data: PageData;
  /** 0 is the opened trace, and the others are its edits. */
  readonly number: number;
  /** The `seq` of the event that the URL selects. A number above the last one selects the end of the trace. */
  readonly event: number | null;
  readonly renderRun: (run: DebuggedRun) => ComponentChildren;
}

/** The debugger's view: the opened trace and the edited traces derived from it. */
export const DebugView = ({ data, number, event, renderRun }: DebugViewProps) => {
  const [entry] = data.entries;
  const openedRun = usePart<PageRun>(entry?.part ?? null);
  const { traces, edit, requested, error } = useTraceList(number);
  const shown = useMemo(() => {
    if (entry === undefined || openedRun === null) return undefined;
    const opened = { entry, run: openedRun };
    if (number === 0) return opened;
    return edit?.number === number ? toEditedTrace(edit, opened) : undefined;
  }, [openedRun, edit?.number === number && edit, number]);
  useLayoutEffect(
    () => updateWork({ link: linkTo("run", number, ...(event === null ? [] : [event])) }),
    [number, event],
  );
  if (entry === undefined) return null;
  const renderShown = (trace: OpenTrace): ComponentChildren => {
    const { run } = trace;
    const end = run.events.length;
    const isAtEnd = event !== null && event >= seqAt(run, end);
    return renderRun({
      ...trace,
      event: isAtEnd ? seqAt(run, end - 1) : event,
      explorer: (index, textOf) => (
        <Explorer run={run} trace={number} position={isAtEnd ? end : index} textOf={textOf} />
      ),
    });
  };
  const isLoading = openedRun === null || requested !== number;
  return (
    <div class="debugger">
      <nav class="modules" aria-label="Traces">
        <TraceLink number={0} verdict={entry.verdict} name={entry.name} shown={number} />
        {traces.slice(1).map((trace) => (
          <TraceLink key={trace.number} {...trace} name={`edit ${trace.number}`} shown={number} />
        ))}
        {edit?.number === number && edit.isOrderFixed && (
          <span class="note">with the order fixed up to the last change</span>
        )}
      </nav>
      {shown === undefined ? (
        <p class="history note">{isLoading ? "Loading…" : (error ?? "The debugger has no such trace.")}</p>
      ) : (
        renderShown(shown)
      )}
    </div>
  );
};

/** Goes to the place that this tab showed last, or else to the latest trace. */
export const ResumeDebugging = () => {
  const { link } = currentWork();
  const { traces, requested } = useTraceList(0);
  useEffect(() => {
    if (link !== undefined || requested !== null)
      replaceRoute(link ?? linkTo("run", traces.at(-1)?.number ?? 0));
  }, [requested]);
  return <p class="note">Loading…</p>;
};

interface LoadedList extends TraceList {
  /** The trace for which the list was loaded, or null before the first response. */
  readonly requested: number | null;
  readonly error?: string;
}

const useTraceList = (trace: number): LoadedList => {
  const [list, setList] = useState<LoadedList>({ traces: [], requested: null });
  useEffect(() => {
    let isCurrent = true;
    void sendRequest({ kind: "traces", trace })
      .catch((error: unknown) => ({ traces: list.traces, error: errorToString(error) }))
      .then((response) => {
        if (isCurrent) setList({ ...response, requested: trace });
      });
    return () => {
      isCurrent = false;
    };
  }, [trace]);
  return list;
};

interface TraceLinkProps extends TraceSummary {
  readonly name: string;
  readonly shown: number;
}

const revealLink = (link: HTMLElement | null): void => link?.scrollIntoView({ block: "nearest" });

const TraceLink = ({ number, verdict, name, shown }: TraceLinkProps) => (
  <a
    href={linkTo("run", number)}
    aria-current={number === shown ? "page" : undefined}
    ref={number === shown ? revealLink : undefined}
  >
    <Badge verdict={verdict} /> {name}
    {changesOf(useWork(), number).length > 0 && <small> (changed)</small>}
  </a>
);

const toEditedTrace = (trace: DebuggedTrace, { entry, run }: OpenTrace): OpenTrace => {
  const { logNames, modelValues, vocabulary, subject } = run;
  const report = displayWith(trace.report, printerOf(run));
  const { number, header, events } = trace;
  const logLines = new Map(
    run.events.map(({ file, line }, index) => [`${line} ${file ?? ""}`, run.logLines?.[index]]),
  );
  return {
    entry: { ...entry, name: `edit ${number}`, verdict: report.verdict },
    run: {
      header,
      events,
      logLines: events.map(({ file, line }) =>
        file === undefined ? null : (logLines.get(`${line} ${file}`) ?? null),
      ),
      logNames,
      modelValues,
      vocabulary,
      omittedBefore: 0,
      omittedAfter: 0,
      command: null,
      details: [report.divergence?.summary ?? report.reason ?? report.verdict],
      subject: subject?.kind === "trace" ? { ...subject, trace: report, command: null } : null,
    },
  };
};
