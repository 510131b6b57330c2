import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { formatReason } from "../../report/text/divergenceText.ts";
import { pluralize, truncateText } from "../../common/text.ts";
import { AnomalyHeading, AnomalyTable } from "./anomalyView.tsx";
import {
  layOutAnomaly,
  layOutHistory,
  type HistoryLayout,
  type OperationBar,
  type Timeline,
} from "./historyLayout.ts";
import { ValueList } from "./failure.tsx";
import { afterNavigation } from "./route.ts";
import type { RunModel } from "./runModel.ts";

interface HistoryDiagramProps {
  readonly model: RunModel;
  /** The index of the failing event, or of the event at which the search stopped. */
  readonly failedIndex: number;
  readonly selected: number;
  readonly linkTo: (index: number) => string;
  /** Called when the user has followed the link of an operation. */
  readonly onFollow: () => void;
}

/** Shows the operations around the event at which validation stopped, and the timeline of the run. */
export const History = (props: Omit<HistoryDiagramProps, "failedIndex">) => {
  const { stopIndex, trace, run } = props.model;
  const { timeline = [] } = run.header;
  return (
    <div class="history">
      {stopIndex !== null && !trace?.divergence?.unmet && (
        <HistoryDiagram {...props} failedIndex={stopIndex} />
      )}
      {timeline.length > 0 && <TimelineList timeline={timeline} />}
    </div>
  );
};

/**
 * Draws a concurrent history, with one row per client and a bar for each operation from its invocation to its
 * response.
 */
const HistoryDiagram = (props: HistoryDiagramProps) => {
  const { model, failedIndex } = props;
  // An inconclusive history may still have a linearization that the search did not reach.
  const isDiverging = model.trace?.verdict === "diverges";
  const { anomaly } = model.trace?.divergence ?? {};
  const { timeline } = model.run.header;
  const [showsAll, setShowsAll] = useState(false);
  const layout = useMemo(
    () => (model.trace ? layOutHistory(model.run, failedIndex, timeline) : null),
    [model, failedIndex],
  );
  const anomalyLayout = useMemo(() => anomaly && layOutAnomaly(model.run, anomaly, timeline), [model]);
  if (layout === null) return null;
  const toggle = anomalyLayout && (
    <button type="button" onClick={() => setShowsAll(!showsAll)}>
      {showsAll ? "Show only the conflict" : "Show the surrounding operations"}
    </button>
  );
  if (anomaly && anomalyLayout && !showsAll)
    return (
      <section class="calls" aria-label="Operations">
        <AnomalyHeading anomaly={anomaly} />
        <Bars {...props} layout={anomalyLayout} />
        <AnomalyTable anomaly={anomaly} />
        <p class="note">
          {describeAxis(anomalyLayout)} All other operations are hidden. {toggle}
        </p>
      </section>
    );
  return (
    <section class={isDiverging ? "calls" : "calls undecided"} aria-label="Operations">
      <Explanation model={model} failedIndex={failedIndex} />
      <Bars {...props} layout={layout} />
      <p class="note">
        {layout.rows.some((client) => client !== "") && "Each row is a client. "}
        {describeAxis(layout)} Numbers show the linearization order, and dashed operations were not
        linearized. Operations that touch the shaded band are concurrent with {describeFocus(isDiverging)}.
        {describeOmissions(layout.omittedEarlier, layout.omittedConcurrent)} {toggle}
      </p>
    </section>
  );
};

const describeAxis = ({ isTimed, isOrderComplete }: HistoryLayout): string =>
  [
    isTimed
      ? "Each bar is an operation, from its invocation to its response (… marks an indeterminate operation). The horizontal axis shows order, not duration."
      : "Each bar is an event (… marks an indeterminate operation). It is left of another only if the logs show that it happened first.",
    ...(isOrderComplete ? [] : ["The logs also order some bars that overlap."]),
  ].join(" ");

const Bars = ({
  model,
  selected,
  linkTo,
  onFollow,
  layout,
}: HistoryDiagramProps & { readonly layout: HistoryLayout }) => {
  const isDiverging = model.trace?.verdict === "diverges";
  const container = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => scrollToFailure(container.current), [layout]);
  const { bars, marks, rows, columns } = layout;
  const firstRow = marks.length > 0 ? 2 : 1;
  const [failedBar, ...otherFailedBars] = bars.filter(({ kind }) => kind === "failed");
  return (
    <div
      class="clients"
      ref={container}
      style={{
        gridTemplateColumns: `max-content repeat(${columns}, minmax(var(--min-column, max-content), 1fr))`,
      }}
    >
      {marks.length > 0 && <Marks marks={marks} rowCount={rows.length + 1} />}
      {rows.map((client, row) => (
        <span key={row} class="client" style={{ gridRow: firstRow + row }} title={client}>
          {client}
        </span>
      ))}
      {failedBar && otherFailedBars.length === 0 && (
        <i
          class="strip"
          style={{ ...gridColumnStyle(failedBar), gridRow: `${firstRow} / span ${rows.length}` }}
        />
      )}
      {bars.map((bar) => {
        const seq = model.events[bar.index]?.seq ?? 0;
        const text = truncateText(model.textOf(bar.index), MAX_LABEL_LENGTH);
        return (
          <a
            key={bar.index}
            class={`bar ${bar.kind}${bar.overlaps ? " overlaps" : ""}${bar.isIndeterminate ? " open" : ""}`}
            style={{ ...gridColumnStyle(bar), gridRow: firstRow + bar.row }}
            href={linkTo(bar.index)}
            onClick={afterNavigation(onFollow)}
            aria-current={bar.index === selected ? "true" : undefined}
            title={`${truncateText(model.textOf(bar.index))}: ${describeBar(bar, seq, isDiverging)}`}
          >
            <span>
              <b>{{ failed: isDiverging ? "✕" : "?", taken: seq, other: "", related: "" }[bar.kind]}</b>{" "}
              {text}
              {bar.isIndeterminate ? " …" : ""}
            </span>
          </a>
        );
      })}
    </div>
  );
};

/** Draws the first row, with the entries of the timeline, and a line through all rows at the time of each. */
const Marks = ({ marks, rowCount }: Pick<HistoryLayout, "marks"> & { readonly rowCount: number }) => (
  <>
    <span class="client marks">timeline</span>
    {marks.flatMap((mark, index) => [
      <i
        key={`line${index}`}
        class="mark-line"
        style={{ gridColumn: mark.from + 2, gridRow: `1 / span ${rowCount}` }}
      />,
      <div key={index} class="mark" style={gridColumnStyle(mark)} title={truncateText(mark.text)}>
        <span>{truncateText(mark.text, MAX_LABEL_LENGTH)}</span>
      </div>,
    ])}
  </>
);

/** Lists the whole timeline of a trace's header, of which the diagram shows only a part. */
const TimelineList = ({ timeline }: { readonly timeline: Timeline }) => {
  const entries = timeline.toSorted((left, right) => left.at - right.at);
  return (
    <details class="timeline-list">
      <summary>Timeline of the run</summary>
      <ol>
        {entries.map(({ at, text }, index) => (
          <li key={index}>
            <span class="note">+{((at - (entries[0]?.at ?? at)) / 1000).toFixed(3)} s</span> {text}
          </li>
        ))}
      </ol>
    </details>
  );
};

const MAX_LABEL_LENGTH = 40;

const describeOmissions = (earlier: number, concurrent: number): string => {
  const omissions = [
    ...(earlier > 0 ? [pluralize(earlier, "earlier operation")] : []),
    ...(concurrent > 0 ? [pluralize(concurrent, "concurrent operation")] : []),
  ];
  return omissions.length === 0
    ? ""
    : ` Not shown: ${omissions.join(" and ")}. The list below includes every operation.`;
};

/**
 * Scrolls the failing operations to the center, or the first one if they do not all fit. The labels of bars that
 * start further left stay next to the client names.
 */
const scrollToFailure = (container: HTMLElement | null): void => {
  const bars = [...(container?.querySelectorAll<HTMLElement>(".bar.failed") ?? [])];
  const [bar] = bars;
  if (!container || !bar) return;
  const namesWidth = container.querySelector<HTMLElement>(".client")?.offsetWidth ?? 0;
  container.style.setProperty("--names", `${namesWidth}px`);
  const left = Math.min(...bars.map(({ offsetLeft }) => offsetLeft));
  const right = Math.max(...bars.map(({ offsetLeft, offsetWidth }) => offsetLeft + offsetWidth));
  const center =
    right - left <= container.clientWidth - namesWidth
      ? (left + right) / 2
      : bar.offsetLeft + bar.offsetWidth / 2;
  container.scrollLeft = center - (container.clientWidth + namesWidth) / 2;
  container.scrollTop = bar.offsetTop - container.clientHeight / 2;
};

const describeFocus = (isDiverging: boolean): string =>
  isDiverging ? "the failing operation" : "the operation at which the search stopped";

/** Returns the grid columns of a bar. The first column holds the client names. */
const gridColumnStyle = ({ from, to }: Pick<OperationBar, "from" | "to">) => ({
  gridColumn: `${from + 2} / ${to + 2}`,
});

/** Describes a bar in words, for its tooltip. */
const describeBar = (
  { kind, overlaps, isIndeterminate }: OperationBar,
  seq: number,
  isDiverging: boolean,
): string =>
  [
    {
      failed: isDiverging ? "cannot be linearized" : "not linearized yet",
      taken: `linearized at position ${seq}`,
      other: "not linearized",
      related: "related to the conflict",
    }[kind],
    ...(overlaps ? [`concurrent with ${describeFocus(isDiverging)}`] : []),
    ...(isIndeterminate ? ["indeterminate"] : []),
  ].join(", ");

/** Shows why the operation cannot be linearized, and the state before it. */
const Explanation = ({ model, failedIndex }: Pick<HistoryDiagramProps, "model" | "failedIndex">) => {
  if (model.trace?.verdict !== "diverges")
    return <h2>The search for a linearization stopped at {truncateText(model.textOf(failedIndex))}</h2>;
  const { divergence } = model.trace;
  const [state] = divergence?.frontier ?? [];
  const [reason] = divergence?.why ?? [];
  const stateCountText = (divergence?.frontierStates ?? 1) > 1 ? ` (1 of ${divergence?.frontierStates})` : "";
  return (
    <>
      <h2>Not linearizable: no valid order includes {truncateText(model.textOf(failedIndex))}</h2>
      {reason && <p>After the numbered operations, {formatReason(reason)}</p>}
      {state && (
        <div class="before">
          <span class="note">State before the operation{stateCountText}:</span>
          <ValueList values={state} />
        </div>
      )}
    </>
  );
};
