import { groupBy } from "../../../traces/groupBy.ts";
import type { PageData, PageEntry } from "../../report/html/pageData.ts";
import { linkTo, replaceRoute } from "./route.ts";
import { Badge, LongList, resultOf } from "./value.tsx";

/** An entry with its index in the report, which links use to identify it. */
export type NumberedEntry = PageEntry & { readonly number: number };

/** Returns a link to the results of a project, or undefined if it has none. The names of its suites start with its own. */
export const linkToProject = (name: string, entries: readonly PageEntry[]): string | undefined =>
  entries.some(({ suite }) => suite.startsWith(`${name}: `)) ? linkTo("results", `${name}:`) : undefined;

/** A filter matches any part of a result's suite and name, except that `PROJECT:` matches only that project. */
const createMatcher = (filter: string, suites: readonly string[]): ((text: string) => boolean) => {
  if (suites.some((suite) => suite.startsWith(`${filter} `) && filter.endsWith(":")))
    return (text) => text.startsWith(`${filter} `);
  return (text) => text.toLowerCase().includes(filter.toLowerCase());
};

interface ResultsProps extends Pick<PageData, "unlisted"> {
  readonly entries: readonly NumberedEntry[];
  readonly filter: string;
}

/** A longer suite is closed, unless there is a filter. */
const MAX_OPEN_ENTRIES = 12;

/** Lists the results that match a filter, by suite. */
export const Results = ({ entries, filter, unlisted = {} }: ResultsProps) => {
  const matches = createMatcher(filter, [...new Set(entries.map(({ suite }) => suite))]);
  const suites = groupBy(
    entries.filter(({ suite, name }) => matches(`${suite}: ${name}`)),
    ({ suite }) => suite,
  );
  return (
    <section class={filter === "" ? "results" : "results filtered"} aria-label="Results">
      <h2>All results</h2>
      <p>
        <input
          type="search"
          placeholder="Filter by name or project"
          aria-label="Filter by name or project"
          value={filter}
          onInput={({ currentTarget: { value } }) =>
            replaceRoute(value === "" ? linkTo() : linkTo("results", value))
          }
        />
      </p>
      {suites.size === 0 && filter !== "" && <p class="note">No result matches the filter.</p>}
      {[...suites].map(([name, suiteEntries]) => (
        <details key={`${name}\n${filter}`} open={filter !== "" || suiteEntries.length <= MAX_OPEN_ENTRIES}>
          <summary>
            {name}: {formatVerdictCounts(suiteEntries, matches(`${name}: `) ? unlisted[name] : {})}
          </summary>
          {unlisted[name] && (
            <p class="note">This page lists a selection. The JSON and JUnit reports have every trace.</p>
          )}
          <EntryList entries={suiteEntries} />
        </details>
      ))}
    </section>
  );
};

/** Moves the window and the focus to the results, for a link to a project. */
export const revealResults = (): void => {
  const results = document.querySelector(".results");
  results?.scrollIntoView();
  results?.querySelector("input")?.focus({ preventScroll: true });
};

const formatVerdictCounts = (
  entries: readonly NumberedEntry[],
  unlisted: Partial<Record<string, number>> = {},
): string => {
  const words = {
    diverges: "diverge",
    inconclusive: "inconclusive",
    conforms: "conform",
    "expected violation": "with an expected violation",
  };
  return Object.entries(words)
    .map(([verdict, word]) => [
      entries.filter((entry) => resultOf(entry) === verdict).length + (unlisted[verdict] ?? 0),
      word,
    ])
    .filter(([count]) => count !== 0)
    .map((counts) => counts.join(" "))
    .join(", ");
};

/** The number of entries shown initially. */
const INITIAL_ENTRIES = 200;

export const EntryList = ({ entries }: { readonly entries: readonly NumberedEntry[] }) => (
  <LongList class="entries" items={entries} initialCount={INITIAL_ENTRIES}>
    {(entry) => (
      <li key={entry.number}>
        <Badge verdict={resultOf(entry)} />{" "}
        {entry.part === null ? entry.name : <a href={linkTo("run", entry.number)}>{entry.name}</a>}{" "}
        <small>{entry.missingReason ?? entry.summary}</small>
      </li>
    )}
  </LongList>
);
