import { useState } from "preact/hooks";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { PageData, PageEntry } from "../../report/html/pageData.ts";
import { pluralize, formatSeconds } from "../../text.ts";
import type { Verdict } from "../../verdict.ts";
import { ClusterRuns } from "./clusterRuns.tsx";
import { ComparedActions } from "./comparedActions.tsx";
import { Badge, LongList } from "./value.tsx";
import { linkTo } from "./route.ts";

/** An entry with its index in the report, which links use to identify it. */
type NumberedEntry = PageEntry & { readonly number: number };

/** Shows the overall verdict, the causes of failures, and all results. */
export const Overview = ({ data }: { readonly data: PageData }) => {
  const entries = data.entries.map((entry, number) => ({ ...entry, number }));
  const failures = entries.filter(({ verdict }) => verdict !== "conforms");
  const byCause = groupBy(failures, ({ duplicateOf }) => duplicateOf);
  const causes = byCause.get(null) ?? [];
  // A run may have been validated against several specs, so show its timeline only once.
  const timelineEntries = entries.filter(
    (entry) => entry.timeline && entries.find(({ name }) => name === entry.name) === entry,
  );
  return (
    <>
      <h1>
        <Badge verdict={data.verdict} />{" "}
        {formatHeadline(data, failures.length, causes.length + (data.unlistedCauses ?? 0))}
        {data.caveat !== undefined && `; ${data.caveat}`}
      </h1>
      <p class="note">
        {new Date(data.created).toLocaleString()}, {formatSeconds(data.durationMs)}, tla-conformance{" "}
        {data.version}
      </p>
      {data.systems?.map(({ name, description }) => (
        <p key={name}>
          <strong>{name}</strong>: {description}
        </p>
      ))}
      {timelineEntries.map((entry) => (
        <Timeline key={entry.number} {...entry} />
      ))}
      <ul class="causes">
        {causes.map((entry) => (
          <Cause key={entry.number} entry={entry} duplicates={byCause.get(entry.number) ?? []} />
        ))}
      </ul>
      <Problems label="Errors" problems={data.errors} />
      <ComparedActions systems={data.coverage ?? []} />
      <Suites entries={entries} unlisted={data.unlisted} />
      <ClusterRuns runs={data.clusterRuns ?? []} />
      <Problems label="Warnings" problems={data.warnings} />
    </>
  );
};

const Timeline = ({ name, timeline = [], number }: NumberedEntry) => (
  <section class="happened">
    <h2>{name}</h2>
    <ul>
      {timeline.map(({ text, isWrong, event }, index) => (
        <li key={index} class={isWrong ? "wrong" : undefined}>
          {event === null ? text : <a href={linkTo("run", number, event)}>{text}</a>}
        </li>
      ))}
    </ul>
  </section>
);

const formatHeadline = (
  { entries, errors, verdict, unlisted = {} }: PageData,
  listedFailures: number,
  causeCount: number,
): string => {
  const count = (wanted: Verdict): number =>
    Object.values(unlisted).reduce((sum, counts) => sum + (counts[wanted] ?? 0), 0);
  const unlistedFailures = count("diverges") + count("inconclusive");
  const failureCount = listedFailures + unlistedFailures;
  const results = pluralize(entries.length + unlistedFailures + count("conforms"), "result");
  const parts = [
    ...(failureCount === 0 ? [] : [`${pluralize(causeCount, "cause")} in ${failureCount} of ${results}`]),
    ...(errors.length === 0 ? [] : [pluralize(errors.length, "error")]),
  ];
  if (parts.length > 0) return parts.join(", ");
  return verdict === "conforms" ? `${results}, no failures` : results;
};

interface CauseProps {
  readonly entry: NumberedEntry;
  /** The other entries that have the same cause. */
  readonly duplicates: readonly NumberedEntry[];
}

const Cause = ({
  entry: { number, verdict, message, suite, name, location, unlistedDuplicates = 0 },
  duplicates,
}: CauseProps) => (
  <li>
    <a href={linkTo("run", number)}>
      <Badge verdict={verdict} /> <strong>{message}</strong>
    </a>
    <p class="note">
      {suite}: {location?.line === undefined ? name : `${location.file}:${location.line}`}
    </p>
    {duplicates.length > 0 && (
      <details>
        <summary>{duplicates.length + unlistedDuplicates} more with the same cause</summary>
        <EntryList entries={duplicates} />
        {unlistedDuplicates > 0 && <p class="note">and {unlistedDuplicates} more</p>}
      </details>
    )}
  </li>
);

const Problems = ({ label, problems }: { readonly label: string; readonly problems: readonly Problem[] }) =>
  problems.length === 0 ? null : (
    <>
      <h2>{label}</h2>
      <ul class="problems">
        {problems.map(({ code, file, line, message, repair: suggestedFix, acknowledged }, index) => (
          <li key={index}>
            <strong>{code}</strong> {[file, line].filter((part) => part !== undefined).join(":")} {message}
            {acknowledged === undefined ? (
              suggestedFix !== undefined && <p class="note">{suggestedFix}</p>
            ) : (
              <p class="note">Acknowledged: {acknowledged}</p>
            )}
          </li>
        ))}
      </ul>
    </>
  );

interface SuitesProps extends Pick<PageData, "unlisted"> {
  readonly entries: readonly NumberedEntry[];
}

const Suites = ({ entries, unlisted = {} }: SuitesProps) => {
  const [filter, setFilter] = useState("");
  const names = [...new Set(entries.map(({ suite }) => suite))];
  const visibleEntries = entries.filter(({ name }) => name.toLowerCase().includes(filter.toLowerCase()));
  return (
    <>
      <h2>All results</h2>
      <p>
        <input
          type="search"
          placeholder="Filter by name"
          aria-label="Filter by name"
          value={filter}
          onInput={({ currentTarget }) => setFilter(currentTarget.value)}
        />
      </p>
      {names.map((name) => {
        const suiteEntries = visibleEntries.filter(({ suite }) => suite === name);
        return suiteEntries.length === 0 ? null : (
          <details key={name} open={filter !== "" || suiteEntries.length <= 12}>
            <summary>
              {name}: {formatVerdictCounts(suiteEntries, filter === "" ? unlisted[name] : {})}
            </summary>
            {unlisted[name] && (
              <p class="note">This page lists a selection. The JSON and JUnit reports have every trace.</p>
            )}
            <EntryList entries={suiteEntries} />
          </details>
        );
      })}
    </>
  );
};

const formatVerdictCounts = (
  entries: readonly NumberedEntry[],
  unlisted: Partial<Record<string, number>> = {},
): string => {
  const words = { diverges: "diverge", inconclusive: "inconclusive", conforms: "conform" };
  return Object.entries(words)
    .map(([verdict, word]) => [
      entries.filter((entry) => entry.verdict === verdict).length + (unlisted[verdict] ?? 0),
      word,
    ])
    .filter(([count]) => count !== 0)
    .map((counts) => counts.join(" "))
    .join(", ");
};

/** The number of entries shown initially. */
const INITIAL_ENTRIES = 200;

const EntryList = ({ entries }: { readonly entries: readonly NumberedEntry[] }) => (
  <LongList class="entries" items={entries} initialCount={INITIAL_ENTRIES}>
    {({ number, verdict, name, part, missingReason, summary }) => (
      <li key={number}>
        <Badge verdict={verdict} /> {part === null ? name : <a href={linkTo("run", number)}>{name}</a>}{" "}
        <small>{missingReason ?? summary}</small>
      </li>
    )}
  </LongList>
);
