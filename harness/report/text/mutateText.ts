import type { MutateReport, SurvivorReport, Tally } from "../../check/mutate/mutate.ts";
import { firstLine, pluralize, formatSeconds, formatTable } from "../../common/text.ts";
import { warningLines } from "../../common/warningText.ts";
import { flattenLines, joinLines, formatErrors, type Lines, formatListLine } from "../lines.ts";

/** The maximum number of survivors shown per operator without --verbose. The JSON report has all of them. */
const MAX_SURVIVORS = 8;

/** Formats the text report of `tla-conformance mutate`. */
export const formatMutateReport = (report: MutateReport, verbose: boolean): string =>
  joinLines(
    report.originals
      .filter(({ verdict }) => verdict !== "conforms")
      .map(
        ({ file, verdict }) =>
          `${verdict.padEnd(12)} ${file}: skipped, because only conforming traces can be mutated`,
      ),
    formatErrors(report.errors),
    warningLines(report.warnings),
    report.total.mutants === 0
      ? "no mutants were validated"
      : formatResults(report, verbose ? Infinity : MAX_SURVIVORS),
    `${pluralize(report.originals.length, "trace")}, ${pluralize(report.total.mutants, "mutant")} in ` +
      `${pluralize(report.tlc.runs, "TLC run")}, ${formatSeconds(report.durationMs)}; seed ${report.seed}`,
  );

const formatResults = (report: MutateReport, limit: number): Lines =>
  flattenLines(
    formatSurvivors(report.survivors, limit),
    report.inconclusive
      .slice(0, limit)
      .map(({ name, change, reason }) => `inconclusive ${name}: ${change}: ${firstLine(reason)}`),
    formatTable([
      [
        "operator",
        "mutants",
        "killed",
        "rejected",
        "at event",
        "later",
        "equivalent",
        "survived",
        "inconclusive",
        "score",
      ],
      ...report.operators.map((tally) => toRow(tally.operator, tally)),
      toRow("all", report.total),
    ]),
    formatListLine("equivalent by", formatCounts(report.equivalentBy)),
    formatListLine("rejected by", formatCounts(report.refusedBy)),
    `score ${formatPercent(report.total.score)}; ${formatPercent(report.withoutDrop.score)} without the drop operator, which cannot make a trace invalid`,
  );

const COUNT_COLUMNS = ["mutants", "killed", "refused", "there", "later", "equivalent", "survived"] as const;

const toRow = (name: string, tally: Tally): readonly (string | number)[] => [
  name,
  ...COUNT_COLUMNS.map((count) => tally[count]),
  tally.inconclusive,
  formatPercent(tally.score),
];

/** Formats a score such as `92.3 %`, or a dash if there were no mutants to kill. */
const formatPercent = (fraction: number | null): string =>
  fraction === null ? "-" : `${(Math.floor(fraction * 1000) / 10).toFixed(1)} %`;

const formatCounts = (counts: Readonly<Record<string, number | undefined>>): readonly string[] =>
  Object.entries(counts).map(([name, count]) => `${name} ${count ?? 0}`);

/** Lists the first `limit` survivors of each operator. */
const formatSurvivors = (survivors: readonly SurvivorReport[], limit: number): Lines => {
  const counts = new Map<string, number>();
  const lines = survivors.flatMap(
    ({ file, line, operator, change, means: explanation, meaning: classification, written: outputFile }) => {
      const count = (counts.get(operator) ?? 0) + 1;
      counts.set(operator, count);
      if (count > limit) return [];
      return flattenLines(
        `survived     ${file}:${line}: ${operator}: ${change}`,
        `    ${explanation}`,
        classification === "unknown" &&
          "    possibly harmless: equivalence is not computed for long traces, or if events are concurrent or not single steps",
        outputFile !== undefined && `    written to ${outputFile}`,
      );
    },
  );
  const omittedCounts = [...counts].flatMap(([operator, count]) =>
    count > limit ? `${operator} ${count - limit}` : [],
  );
  return flattenLines(lines, formatListLine("more survivors (use --verbose to list them)", omittedCounts));
};
