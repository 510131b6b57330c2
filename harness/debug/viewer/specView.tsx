import { useEffect } from "preact/hooks";
import { groupBy } from "../../../traces/groupBy.ts";
import { moduleFileName } from "../../common/notation.ts";
import { countLines } from "../../report/lineCounts.ts";
import type { PageModules, PageSpec } from "../../report/html/pageData.ts";
import { linkTo } from "./route.ts";
import { usePart } from "./data.ts";
import { FlowGraph } from "./flowGraph.tsx";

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
