import { useLayoutEffect } from "preact/hooks";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { PageData } from "../../report/html/pageData.ts";
import { pluralize, formatSeconds } from "../../common/text.ts";
import type { Verdict } from "../../common/verdict.ts";
import { ClusterRuns } from "./clusterRuns.tsx";
import { ComparedActions } from "./comparedActions.tsx";
import { EntryList, Results, revealResults, type NumberedEntry } from "./results.tsx";
import { Badge } from "./value.tsx";
import { Summary } from "./summary.tsx";
import { isOnlyCounted } from "../../common/warnings.ts";
import { linkTo } from "./route.ts";

/** Shows the overall verdict, the causes of failures, and all results. */
export const Overview = ({
  data,
  filter = "",
}: {
  readonly data: PageData;
  readonly filter?: string | undefined;
}) => {
  useLayoutEffect(() => {
    if (filter !== "") revealResults();
  }, []);
  const entries = data.entries.map((entry, number) => ({ ...entry, number }));
  const failures = entries.filter(({ verdict }) => verdict !== "conforms");
  const byCause = groupBy(failures, ({ duplicateOf }) => duplicateOf);
  const causes = (byCause.get(null) ?? []).toSorted((left, right) => (left.rank ?? 0) - (right.rank ?? 0));
  // A run may have been validated against several specs, so show its timeline only once, with a failure if it has one.
  const timelineEntries = [
    ...groupBy(
      [...failures, ...entries].filter(({ timeline }) => timeline),
      ({ name }) => name,
    ).values(),
  ].flatMap((group) => group.slice(0, 1));
  const acknowledged = data.warnings.filter(isOnlyCounted);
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
      <Summary summary={data.summary} systems={data.systems} entries={entries} />
      <ul class="causes">
        {causes.map((entry) => (
          <Cause key={entry.number} entry={entry} duplicates={byCause.get(entry.number) ?? []} />
        ))}
      </ul>
      <Problems label="Errors" problems={data.errors} />
      <Problems label="Warnings" problems={data.warnings.filter((warning) => !isOnlyCounted(warning))} />
      {timelineEntries.length > 0 && <h2>What the logs show</h2>}
      {timelineEntries.map((entry) => (
        <Timeline
          key={entry.number}
          entry={entry}
          isOpen={data.summary === undefined || entry.verdict !== "conforms"}
        />
      ))}
      <ComparedActions systems={data.coverage ?? []} />
      <Results entries={entries} filter={filter} unlisted={data.unlisted} />
      <ClusterRuns runs={data.clusterRuns ?? []} />
      {acknowledged.length > 0 && (
        <details class="acknowledged">
          <summary>{pluralize(acknowledged.length, "warning")} acknowledged</summary>
          <Problems problems={acknowledged} />
        </details>
      )}
    </>
  );
};

/** An incident, such as a crash, is no failure in a run that conforms, so it is not red there. */
const Timeline = ({ entry, isOpen }: { readonly entry: NumberedEntry; readonly isOpen: boolean }) => {
  const { name, timeline = [], number, verdict } = entry;
  const { length } = timeline.filter(({ isWrong }) => isWrong);
  const conforms = verdict === "conforms";
  return (
    <details class="happened" open={isOpen}>
      <summary>
        {name}
        {length > 0 &&
          `: ${pluralize(length, "incident")}${conforms ? " in a run that conforms to the spec" : ""}`}
      </summary>
      <ul>
        {timeline.map(({ text, isWrong, event }, index) => (
          <li key={index} class={isWrong ? (conforms ? "incident" : "wrong") : undefined}>
            {event === null ? text : <a href={linkTo("run", number, event)}>{text}</a>}
          </li>
        ))}
      </ul>
    </details>
  );
};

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
  <li class={verdict}>
    <a href={linkTo("run", number)}>
      <Badge verdict={verdict} /> <strong>{message}</strong>
    </a>
    <p class="note">
      {suite}: {location?.line === undefined ? name : `${location.file}:${location.line}`}
    </p>
    {duplicates.length + unlistedDuplicates > 0 && (
      <details>
        <summary>{duplicates.length + unlistedDuplicates} more with the same cause</summary>
        <EntryList
          entries={duplicates.map((other) =>
            other.suite === suite ? other : { ...other, name: `${other.suite}: ${other.name}` },
          )}
        />
        {unlistedDuplicates > 0 && <p class="note">and {unlistedDuplicates} more</p>}
      </details>
    )}
  </li>
);

const Problems = ({ label, problems }: { readonly label?: string; readonly problems: readonly Problem[] }) =>
  problems.length === 0 ? null : (
    <>
      {label !== undefined && <h2>{label}</h2>}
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
