import { useEffect, useMemo } from "preact/hooks";
import { Graph, layout, type EdgeLabel, type GraphLabel, type NodeLabel, type Point } from "@dagrejs/dagre";
import { groupBy } from "../../../traces/groupBy.ts";
import { moduleFileName } from "../../common/notation.ts";
import { countLines } from "../../report/lineCounts.ts";
import type { PageModules, PageSpec } from "../../report/html/pageData.ts";
import { linkTo } from "./route.ts";
import { usePart } from "./data.ts";
import { ArrowHead } from "./eventDiagram.tsx";

interface SpecViewProps {
  readonly spec: PageSpec;
  readonly number: number;
  readonly module: string | null;
  readonly line: number | null;
}

/** Shows the source of a spec, annotated with the coverage of the traces. */
export const SpecView = ({ spec, number, module, line }: SpecViewProps) => {
  const modules = usePart<PageModules>(spec.part);
  useEffect(() => {
    document.getElementById(`line-${line ?? 0}`)?.scrollIntoView({ block: "center" });
  }, [line, modules]);
  if (modules === null) return <p class="note">Loading…</p>;
  const moduleName = module ?? spec.name;
  return (
    <>
      <h1>{spec.title}</h1>
      <p class="note">{formatCoverageSummary(spec)}</p>
      <FlowGraph spec={spec} linkOf={(action) => linkToAction(number, modules, action)} />
      <nav class="modules" aria-label="Modules">
        {Object.keys(modules).map((name) => (
          <a
            key={name}
            href={linkTo("spec", number, name)}
            aria-current={name === moduleName ? "page" : undefined}
          >
            {name}
          </a>
        ))}
      </nav>
      <Source
        source={modules[moduleName] ?? ""}
        coverage={annotateLines(spec, modules, moduleName)}
        selectedLine={line}
      />
    </>
  );
};

const formatCoverageSummary = ({ actions, coverage }: PageSpec): string => {
  const actionCount = Object.keys(actions).length;
  if (coverage !== undefined) {
    const { actionsTaken, actionsTotal, branchesTaken, branchesTotal } = coverage;
    const legend =
      branchesTaken < branchesTotal
        ? " A line with * was reached, but has a branch that some action never took."
        : "";
    return `The traces cover ${actionsTaken} of ${actionsTotal} actions and ${branchesTaken} of ${branchesTotal} branches.${legend}`;
  }
  if (actionCount === 0) return "No traces were validated against this spec.";
  return `The traces cover ${actionCount} ${actionCount === 1 ? "action" : "actions"}. Run check with --coverage to see which actions and branches are not covered.`;
};

const linkToAction = (number: number, modules: PageModules, action: string): string => {
  const location = findDefinition(action, modules);
  return location === null ? linkTo("spec", number) : linkTo("spec", number, location.module, location.line);
};

/** Finds the location at which an operator is defined. */
export const findDefinition = (name: string, modules: PageModules) => {
  for (const [module, text] of Object.entries(modules)) {
    const index = text.split("\n").findIndex((line) => definedName(line) === name);
    if (index >= 0) return { module, line: index + 1, column: 1 };
  }
  return null;
};

/** Returns the operator whose definition a line starts, as in `Acquire(c) ==`, or `action acquire(c) =` in Quint. */
export const definedName = (line: string): string | undefined =>
  (/^(\w+)(?:\([^=]*\))?\s*==/.exec(line) ??
    /^ {0,2}(?:action|val|def|pure val|pure def) (\w+).*=(?!=)/.exec(line))?.[1];

interface LineCoverage {
  readonly count: number;
  /** The branches that start on the line and were never taken, as the text report lists them. */
  readonly untaken: readonly string[];
}

/** Returns the coverage of a module by line. Without measured coverage, only the first line of each action is known. */
const annotateLines = (
  { actions, coverage }: PageSpec,
  modules: PageModules,
  module: string,
): ReadonlyMap<number, LineCoverage> => {
  if (coverage === undefined)
    return new Map(
      Object.entries(actions).flatMap(([action, count]) => {
        const at = findDefinition(action, modules);
        return at?.module === module ? [[at.line, { count, untaken: [] }]] : [];
      }),
    );
  const untakenBranches = coverage.actions.flatMap(({ action, branches }) =>
    branches.flatMap(({ at, text, taken }) =>
      taken === 0 && at.module === module ? { line: at.line, text: `${action}: ${text}` } : [],
    ),
  );
  const untakenByLine = groupBy(untakenBranches, ({ line }) => line);
  const lines = (modules[module] ?? "").split(/\r?\n/);
  return new Map(
    countLines({ module, file: moduleFileName(module), lines }, coverage.actions).map(([line, count]) => [
      line,
      { count, untaken: untakenByLine.get(line)?.map(({ text }) => text) ?? [] },
    ]),
  );
};

interface SourceProps {
  readonly source: string;
  readonly coverage: ReadonlyMap<number, LineCoverage>;
  readonly selectedLine: number | null;
}

const Source = ({ source, coverage, selectedLine }: SourceProps) => (
  <pre class="module">
    {source.split("\n").map((text, index) => {
      const line = index + 1;
      const { count, untaken = [] } = coverage.get(line) ?? {};
      const kind = count === undefined ? "" : count > 0 ? "taken" : "never";
      return (
        <div
          key={line}
          id={`line-${line}`}
          class={line === selectedLine ? `${kind} chosen` : kind}
          title={untaken.length === 0 ? undefined : ["Never taken:", ...untaken].join("\n")}
        >
          <span class="count">
            {kind === "taken" && untaken.length > 0 && "*"}
            {count}
          </span>
          <span class="number">{line}</span>
          {text}
        </div>
      );
    })}
  </pre>
);

const FlowGraph = ({
  spec,
  linkOf,
}: {
  readonly spec: PageSpec;
  readonly linkOf: (action: string) => string;
}) => {
  const graphLayout = useMemo(() => layOutFlow(spec), [spec]);
  if (graphLayout === null) return null;
  const { width, height, nodes, edges } = graphLayout;
  return (
    <details>
      <summary>Action flow per node</summary>
      <svg
        class="flow"
        viewBox={`0 0 ${width} ${height}`}
        style={{ maxWidth: `${width}px` }}
        role="img"
        aria-label="Graph of consecutive actions on the same node"
      >
        <defs>
          <ArrowHead id="flow" refX="7" markerWidth="7" markerHeight="7" />
        </defs>
        {edges.map(({ path, weight, title }) => (
          <path key={title} class="edge" d={path} stroke-width={weight} marker-end="url(#flow)">
            <title>{title}</title>
          </path>
        ))}
        {nodes.map(({ name, x, y, width: nodeWidth }) => (
          <a key={name} href={linkOf(name)}>
            <rect x={x - nodeWidth / 2} y={y - 13} width={nodeWidth} height={26} rx={6} />
            <text x={x} y={y + 4} text-anchor="middle">
              {name}
            </text>
          </a>
        ))}
      </svg>
    </details>
  );
};

/** The maximum number of edges, beyond which the graph is unreadable. The most frequent edges are drawn. */
const MAX_EDGES = 80;

/** Lays out the action flow graph. Returns null if it has no edges. */
const layOutFlow = ({ flow }: Pick<PageSpec, "flow">) => {
  if (flow.length === 0) return null;
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({ rankdir: "TB", nodesep: 24, ranksep: 36, marginx: 8, marginy: 8 });
  graph.setDefaultEdgeLabel(() => ({}));
  const visibleEdges = flow.toSorted((left, right) => right[2] - left[2]).slice(0, MAX_EDGES);
  const names = [...new Set(visibleEdges.flatMap(([from, to]) => [from, to]))];
  for (const name of names) graph.setNode(name, { width: 16 + 7 * name.length, height: 26 });
  for (const [from, to] of visibleEdges) graph.setEdge(from, to);
  layout(graph);
  const { width = 0, height = 0 } = graph.graph();
  return {
    width,
    height,
    nodes: names.map((name) => ({ name, x: 0, y: 0, ...graph.node(name) })),
    edges: visibleEdges.map(([from, to, count]) => ({
      path: toSvgPath(graph.edge(from, to).points ?? []),
      weight: 1 + Math.log10(count),
      title: `${from}, then ${to}: ${count} times`,
    })),
  };
};

const toSvgPath = (points: readonly Point[]): string =>
  points.map(({ x, y }, index) => `${index === 0 ? "M" : "L"}${x} ${y}`).join("");
