import type { Point } from "@dagrejs/dagre";
import type { ComponentProps } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import { truncateText } from "../../common/text.ts";
import { layOutColumns, MIN_LABEL_WIDTH } from "./columnLayout.ts";
import type { Diagram, Row } from "./runModel.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { Message } from "../../report/behaviour/behaviour.ts";

export interface EventDiagramProps {
  readonly label: string;
  readonly diagram: Diagram;
  readonly selected: number;
  readonly onSelect: (index: number) => void;
  /** Expands a fold. Not needed for a diagram without folds. */
  readonly onOpen?: (fold: number) => void;
}

/** The number of rows rendered above and below the viewport. */
const OVERSCAN_ROWS = 12;

/**
 * Draws a space-time diagram with one column per node and time running downward. Only the visible rows are
 * rendered.
 */
export const EventDiagram = (props: EventDiagramProps) => {
  const { diagram, selected, label, onOpen } = props;
  const { events, rows, rowOf, nodeAssignment } = diagram;
  const [container, viewport] = useViewport();
  const row = rowOf[selected] ?? 0;
  const column = nodeAssignment.nodeIndexes[selected] ?? 0;
  const { columnWidth, headHeight, isVertical } = layOutColumns(nodeAssignment.nodes, viewport.width);
  useLayoutEffect(() => scrollToRow(container.current, row, headHeight), [row, headHeight]);
  useLayoutEffect(() => scrollToColumn(container.current, column, columnWidth), [column, columnWidth]);
  // A key or a link may select an event that a fold hides.
  useLayoutEffect(() => {
    const selectedRow = rows[row];
    if (selectedRow?.kind === "fold") onOpen?.(selectedRow.from);
  }, [selected]);
  useEffect(() => focusIfInView(container.current, headHeight), []);
  const first = Math.max(0, Math.floor(viewport.top / ROW_HEIGHT) - OVERSCAN_ROWS);
  const last = Math.min(
    rows.length,
    Math.ceil((viewport.top + viewport.height) / ROW_HEIGHT) + OVERSCAN_ROWS,
  );
  const width = Math.max(1, nodeAssignment.nodes.length) * columnWidth;
  return (
    <div
      class="event-list"
      style={{ "--nodes-width": `${width}px`, "--text": `${MIN_LABEL_WIDTH}px` }}
      ref={container}
      role="listbox"
      tabIndex={0}
      aria-label={label}
      aria-activedescendant={`event-${events[selected]?.seq ?? 0}`}
      onKeyDown={(keyEvent) => handleKey(keyEvent, props)}
    >
      <div
        class={isVertical ? "heads vertical" : "heads"}
        style={{ height: `${headHeight}px` }}
        aria-hidden="true"
      >
        {nodeAssignment.nodes.map((node, index) => (
          <span key={node} class={`lane${index % 8}`} title={node} style={{ width: `${columnWidth}px` }}>
            {node}
          </span>
        ))}
        <div />
      </div>
      <div class="canvas" style={{ height: `${rows.length * ROW_HEIGHT}px` }}>
        <Arrows columnWidth={columnWidth} diagram={diagram} selected={selected} first={first} last={last} />
        {rows.slice(first, last).map((row, index) => (
          <DiagramRow
            key={first + index}
            {...props}
            row={row}
            style={{ top: `${(first + index) * ROW_HEIGHT}px` }}
          />
        ))}
      </div>
    </div>
  );
};

const useViewport = () => {
  const container = useRef<HTMLDivElement>(null);
  const [viewport, setViewport] = useState({ top: 0, width: Infinity, height: 800 });
  useLayoutEffect(() => {
    const { current } = container;
    if (current === null) return;
    const updateViewport = (): void =>
      setViewport({ top: current.scrollTop, width: current.clientWidth, height: current.clientHeight });
    updateViewport();
    const observer = new ResizeObserver(updateViewport);
    observer.observe(current);
    current.addEventListener("scroll", updateViewport, { passive: true });
    return () => observer.disconnect();
  }, []);
  return [container, viewport] as const;
};

/** Takes the focus so that the arrow keys work immediately, unless the user would see no row. */
const focusIfInView = (container: HTMLDivElement | null, headHeight: number): void => {
  if (container === null || document.activeElement !== document.body) return;
  if (container.getBoundingClientRect().top + headHeight < innerHeight)
    container.focus({ preventScroll: true });
};

/** Scrolls a row into view. A nearby row is scrolled as little as possible, and a distant row is centered. */
const scrollToRow = (container: HTMLDivElement | null, row: number, headHeight: number): void => {
  if (container === null) return;
  const [top, height] = [row * ROW_HEIGHT, container.clientHeight - headHeight - ROW_HEIGHT];
  if (top >= container.scrollTop && top <= container.scrollTop + height - ROW_HEIGHT) return;
  const isNear =
    top > container.scrollTop - 3 * ROW_HEIGHT && top < container.scrollTop + height + 3 * ROW_HEIGHT;
  const end = top < container.scrollTop ? top : top - height + ROW_HEIGHT;
  container.scrollTop = Math.max(0, isNear ? end : top - height / 2);
};

/** Scrolls a column into view. If the columns do not all fit, the event labels cover the rightmost ones. */
const scrollToColumn = (container: HTMLDivElement | null, column: number, columnWidth: number): void => {
  if (container === null) return;
  const [left, width] = [column * columnWidth, container.clientWidth - MIN_LABEL_WIDTH];
  if (left < container.scrollLeft || left + columnWidth > container.scrollLeft + width)
    container.scrollLeft = left + (columnWidth - width) / 2;
};

interface RowProps extends EventDiagramProps {
  readonly row: Row;
  readonly style: Readonly<Record<string, string>>;
}

const DiagramRow = ({ row, style, diagram, selected, onSelect, onOpen }: RowProps) => {
  if (row.kind === "fold")
    return (
      <div class="row fold" style={style}>
        <div>
          <button type="button" tabIndex={-1} onClick={() => onOpen?.(row.from)}>
            {row.to - row.from} more events
          </button>
        </div>
      </div>
    );
  if (row.kind === "timeline")
    return (
      <div class={`row story${row.entry.isWrong ? " failed" : ""}`} style={style} title={row.entry.text}>
        <div>{row.entry.text}</div>
      </div>
    );
  if (row.kind === "silent")
    return (
      <div class="row silent" style={style} title="Silent step: inferred by TLC, not in the trace.">
        <div>{truncateText(formatActionCall(row.step, diagram.modelValues))}</div>
      </div>
    );
  const { seq = 0 } = diagram.events[row.index] ?? {};
  const text = truncateText(diagram.textOf(row.index));
  const isSelected = row.index === selected;
  const isFailed = row.index === diagram.failedIndex;
  const isAfterFailure = diagram.failedIndex !== null && row.index > diagram.failedIndex;
  return (
    <div
      class={`row${isSelected ? " selected" : ""}${isFailed ? " failed" : ""}${isAfterFailure ? " after" : ""}`}
      style={style}
      role="option"
      id={`event-${seq}`}
      aria-selected={isSelected}
      aria-posinset={row.index + 1}
      aria-setsize={diagram.events.length}
      aria-label={`${seq}, ${diagram.nodeOf(row.index) ?? "no node"}: ${text}${isFailed ? ", not allowed by the spec" : ""}`}
      title={text}
      onClick={() => onSelect(row.index)}
    >
      <div>
        <span class="number">{seq}</span> {text}
      </div>
    </div>
  );
};

/**
 * Handles keyboard navigation. Up and down move through all events, and left and right through the events of
 * the same node.
 */
const handleKey = (keyEvent: KeyboardEvent, { selected, onSelect, diagram }: EventDiagramProps): void => {
  const { events, nodeAssignment } = diagram;
  const findOnSameNode = (step: number): number => {
    let index = selected + step;
    while (
      index >= 0 &&
      index < events.length &&
      nodeAssignment.nodeIndexes[index] !== nodeAssignment.nodeIndexes[selected]
    )
      index += step;
    return index;
  };
  const targets: Readonly<Record<string, () => number>> = {
    ArrowDown: () => selected + 1,
    ArrowUp: () => selected - 1,
    ArrowRight: () => findOnSameNode(1),
    ArrowLeft: () => findOnSameNode(-1),
    PageDown: () => Math.min(events.length - 1, selected + 20),
    PageUp: () => Math.max(0, selected - 20),
    Home: () => 0,
    End: () => events.length - 1,
  };
  const target = targets[keyEvent.key]?.();
  if (target === undefined || keyEvent.ctrlKey || keyEvent.metaKey || keyEvent.altKey) return;
  keyEvent.preventDefault();
  if (target >= 0 && target < events.length) onSelect(target);
};

/** In pixels. */
const ROW_HEIGHT = 24;

interface ArrowsProps extends Pick<EventDiagramProps, "diagram" | "selected"> {
  readonly columnWidth: number;
  /** The range of rows to draw. */
  readonly first: number;
  readonly last: number;
}

/**
 * Draws the node lines, messages and events of the visible rows. It is hidden from screen readers, which use
 * the rows' labels.
 */
const Arrows = ({ diagram, selected, columnWidth, first, last }: ArrowsProps) => {
  const columnCenter = (column: number): number => (column + 0.5) * columnWidth;
  const { events, rows, rowOf, nodeAssignment, messages, failedIndex } = diagram;
  const pointOf = (index: number): Point => ({
    x: columnCenter(nodeAssignment.nodeIndexes[index] ?? 0),
    y: ((rowOf[index] ?? 0) - first + 0.5) * ROW_HEIGHT,
  });
  const visibleMessages = messages.filter(
    ({ from, to }) => (rowOf[from] ?? 0) < last && (rowOf[to ?? from] ?? 0) >= first,
  );
  const [width, height] = [
    Math.max(1, nodeAssignment.nodes.length) * columnWidth,
    (last - first) * ROW_HEIGHT,
  ];
  return (
    <svg
      class="arrows"
      aria-hidden="true"
      style={{ top: `${first * ROW_HEIGHT}px` }}
      width={width}
      height={height}
    >
      <defs>
        <ArrowHead id="head" refX="10" markerWidth="9" markerHeight="9" markerUnits="userSpaceOnUse" />
      </defs>
      {nodeAssignment.nodes.map((node, column) => (
        <line
          key={node}
          class={`lane lane${column % 8}`}
          x1={columnCenter(column)}
          x2={columnCenter(column)}
          y2={height}
        />
      ))}
      {visibleMessages.map((message) => (
        <Arrow
          key={`${message.id} ${message.to ?? ""}`}
          message={message}
          pointOf={pointOf}
          selected={selected}
        />
      ))}
      {rows.slice(first, last).map((row) => {
        if (row.kind !== "event" || (nodeAssignment.nodeIndexes[row.index] ?? -1) < 0) return null;
        const { x, y } = pointOf(row.index);
        const className = `dot lane${(nodeAssignment.nodeIndexes[row.index] ?? 0) % 8}${isFault(events[row.index]) ? " fault" : ""}`;
        const cross = `M${x - 6} ${y - 6}L${x + 6} ${y + 6}M${x + 6} ${y - 6}L${x - 6} ${y + 6}`;
        if (row.index === failedIndex) return <path key={row.index} class="cross" d={cross} />;
        return <circle key={row.index} class={className} cx={x} cy={y} r={row.index === selected ? 7 : 5} />;
      })}
    </svg>
  );
};

/** An SVG arrowhead. `refX` is the point within it at which the arrow's line ends. */
export const ArrowHead = (props: ComponentProps<"marker">) => (
  <marker viewBox="0 0 8 8" refY="4" orient="auto" {...props}>
    <path d="M0 0L8 4L0 8z" />
  </marker>
);

interface ArrowProps {
  readonly message: Message;
  readonly pointOf: (index: number) => Point;
  readonly selected: number;
}

const Arrow = ({ message: { id, from, to }, pointOf, selected }: ArrowProps) => {
  const start = pointOf(from);
  const className = from === selected || to === selected ? "message near" : "message";
  if (to === null)
    return (
      <path class={`${className} lost`} d={`M${start.x} ${start.y}l16 10`}>
        <title>{id} is not received in the events shown</title>
      </path>
    );
  const end = pointOf(to);
  return <path class={className} d={`M${start.x} ${start.y}L${end.x} ${end.y}`} marker-end="url(#head)" />;
};

/**
 * Returns whether an event looks like a fault. Specs do not declare their faults, so this guesses from the
 * action's name.
 */
const isFault = (event: TraceEvent | undefined): boolean =>
  /crash|restart|fail|lose|lost|drop|kill|partition|disconnect/i.test(event?.action ?? "");
