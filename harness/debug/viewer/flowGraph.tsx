import { Graph, layout, type EdgeLabel, type GraphLabel, type NodeLabel, type Point } from "@dagrejs/dagre";
import { useMemo } from "preact/hooks";
import type { PageSpec } from "../../report/html/pageData.ts";
import { ArrowHead } from "./eventDiagram.tsx";

interface FlowGraphProps {
  readonly spec: PageSpec;
  readonly linkOf: (action: string) => string;
}

/** In pixels. A large graph shrinks to fit the window, but scrolls in a narrower window than this. */
const MIN_WIDTH = 1000;

/** Draws which actions follow each other on the same node. */
export const FlowGraph = ({ spec, linkOf }: FlowGraphProps) => {
  const graphLayout = useMemo(() => layOutFlow(spec), [spec]);
  if (graphLayout === null) return null;
  const { left, top, width, height, nodes, edges } = graphLayout;
  return (
    <details>
      <summary>Action flow per node</summary>
      <div class="scrolling">
        <svg
          class="flow"
          viewBox={`${left} ${top} ${width} ${height}`}
          style={{ minWidth: `${Math.min(MIN_WIDTH, width)}px`, maxWidth: `${width}px` }}
          role="img"
          aria-label="Graph of consecutive actions on the same node"
        >
          <defs>
            <ArrowHead id="flow" refX="7" markerWidth="10" markerHeight="10" markerUnits="userSpaceOnUse" />
          </defs>
          {edges.map(({ points, weight, title }) => (
            <path
              key={title}
              class="edge"
              d={toSvgPath(points)}
              stroke-width={weight}
              marker-end="url(#flow)"
            >
              <title>{title}</title>
            </path>
          ))}
          {nodes.map(({ name, x, y, width: nodeWidth }) => (
            <a key={name} href={linkOf(name)}>
              <rect
                x={x - nodeWidth / 2}
                y={y - NODE_HEIGHT / 2}
                width={nodeWidth}
                height={NODE_HEIGHT}
                rx={6}
              />
              <text x={x} y={y + 4} text-anchor="middle">
                {name}
              </text>
            </a>
          ))}
        </svg>
      </div>
    </details>
  );
};

/** The maximum number of edges, beyond which the graph is unreadable. The most frequent edges are drawn. */
const MAX_EDGES = 80;

/** In pixels. A loop fits into the gap between two nodes. */
const [NODE_HEIGHT, NODE_GAP, LOOP_WIDTH] = [26, 36, 22];

/** Returns null if the graph has no edges. */
const layOutFlow = ({ flow }: Pick<PageSpec, "flow">) => {
  if (flow.length === 0) return null;
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({ rankdir: "TB", nodesep: NODE_GAP, ranksep: 36 });
  graph.setDefaultEdgeLabel(() => ({}));
  const visibleEdges = flow.toSorted((left, right) => right[2] - left[2]).slice(0, MAX_EDGES);
  const names = [...new Set(visibleEdges.flatMap(([from, to]) => [from, to]))];
  for (const name of names) graph.setNode(name, { width: 16 + 7 * name.length, height: NODE_HEIGHT });
  // Dagre routes a loop far from its node.
  for (const [from, to] of visibleEdges) if (from !== to) graph.setEdge(from, to);
  layout(graph);
  const nodeOf = (name: string) => ({ name, x: 0, y: 0, ...graph.node(name) });
  const nodes = names.map(nodeOf);
  const edges = visibleEdges.map(([from, to, count]) => ({
    points: from === to ? routeLoop(nodeOf(from)) : (graph.edge(from, to).points ?? []),
    weight: 1 + Math.log10(count),
    title: `${from}, then ${to}: ${count} times`,
  }));
  // Dagre's own size covers only the nodes.
  const corners = nodes.flatMap(({ x, y, width }) =>
    [-0.5, 0.5].map((side) => ({ x: x + side * width, y: y + side * NODE_HEIGHT })),
  );
  return { ...boundsOf([...corners, ...edges.flatMap(({ points }) => points)]), nodes, edges };
};

const routeLoop = ({ x, y, width }: Point & { readonly width: number }): readonly Point[] =>
  [
    [0, -7],
    [LOOP_WIDTH, -7],
    [LOOP_WIDTH, 7],
    [0, 7],
  ].map(([right = 0, down = 0]) => ({ x: x + width / 2 + right, y: y + down }));

const MARGIN = 8;

const boundsOf = (
  points: readonly Point[],
): Readonly<Record<"left" | "top" | "width" | "height", number>> => {
  const [xs, ys] = [points.map(({ x }) => x), points.map(({ y }) => y)];
  const [left, top] = [Math.min(...xs) - MARGIN, Math.min(...ys) - MARGIN];
  return { left, top, width: Math.max(...xs) + MARGIN - left, height: Math.max(...ys) + MARGIN - top };
};

const toSvgPath = (points: readonly Point[]): string =>
  points.map(({ x, y }, index) => `${index === 0 ? "M" : "L"}${x} ${y}`).join("");
