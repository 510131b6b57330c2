import { createContext, type ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import type { PageExcerpt, PageModules, PageRun } from "../../report/html/pageData.ts";
import { CopyButton, LongList, Text } from "./value.tsx";
import { findConflictReason } from "./anomalyView.tsx";
import { usePart } from "./data.ts";
import type { DifferenceReason, ReplayFailure } from "../../replay/replayReport.ts";
import type { ModelResult } from "../../spec/model/modelReport.ts";
import { definedName, findDefinition } from "./specView.tsx";
import type {
  Divergence,
  TraceReport,
  StuckReport,
  DivergenceReason,
  EnabledAction,
  LikelyCause,
} from "../../check/checkReport.ts";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import {
  describeSilentObstacle,
  formatSilentBound,
  formatCalls,
  formatCause,
  formatEarlierOrder,
  formatEvidence,
  formatLastTaken,
  formatEventPart,
  formatEventStep,
  formatObjection,
  hasEnabledActions,
  type FalseCondition,
} from "../../report/text/divergenceText.ts";
import { describeMultiplier, describeVariables } from "../../check/search/multiplierText.ts";
import { describeNextEvent, PROVISIONAL_NOTE } from "../../report/text/stuckText.ts";
import { shownPathOf, unusedDeviationOf } from "../../report/failedStep.ts";
import { findClosestStep } from "../../report/html/closestStep.ts";
import { leadingReasons } from "../../check/explain/leadingReasons.ts";
import { groupReasons, type ReasonGroup } from "../../check/explain/reasonGroups.ts";
import { distinctItems, splitCommon } from "../../common/collections.ts";
import { sortNumerically } from "../../common/numericOrder.ts";
import { pluralize, truncateText } from "../../common/text.ts";
import { formatDifferences, showLoggedValue } from "../../check/explain/differenceText.ts";
import type { LeafDifference } from "../../spec/values/value.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { formatModulePlace } from "../../common/definitionsPlace.ts";
import { moduleFileName } from "../../common/notation.ts";

/** The source text of the spec's modules. */
const ModulesContext = createContext<PageModules>({});

/** The lines of the spec that the page already shows with their surroundings. */
const ShownLinesContext = createContext<readonly PageExcerpt[]>([]);

interface FailureProps {
  readonly run: PageRun;
  /** The number of the report part that holds the spec's modules. */
  readonly modules: number | null;
}

/** Shows why a run diverges from the spec, or the property violation that TLC found. */
export const Failure = ({ run, modules }: FailureProps) => {
  const { command } = run;
  const texts = usePart<PageModules>(modules) ?? {};
  return (
    <section class="failure" aria-label="Failure">
      <ModulesContext.Provider value={texts}>
        <ShownLinesContext.Provider value={run.sides?.spec ?? []}>
          <Reasons run={run} />
        </ShownLinesContext.Provider>
      </ModulesContext.Provider>
      {command === null ? null : (
        <>
          <h3>To reproduce</h3>
          <p class="command">
            <code>{command}</code> <CopyButton text={() => command} label="Copy" />
          </p>
        </>
      )}
    </section>
  );
};

const Reasons = ({ run: { subject, details, command } }: { readonly run: PageRun }) => {
  if (subject?.kind === "trace" && subject.trace.divergence !== undefined && !subject.trace.divergence.unmet)
    return <DivergenceDetails trace={subject.trace} divergence={subject.trace.divergence} />;
  if (subject?.kind === "trace" && subject.trace.stuck?.next[0] !== undefined)
    return <StuckDetails trace={subject.trace} stuck={subject.trace.stuck} />;
  if (subject?.kind === "model" && subject.model.violated !== null)
    return <ViolationDetails model={subject.model} violated={subject.model.violated} />;
  // The command has a section of its own.
  const lines = subject?.kind === "replay" && command !== null ? details.slice(0, -1) : details;
  const text = <pre class="details">{lines.join("\n")}</pre>;
  if (subject?.kind !== "replay" || unusedDeviationOf(subject.failure) !== undefined) return text;
  return <ReplayDetails failure={subject.failure}>{text}</ReplayDetails>;
};

interface ReplayDetailsProps {
  readonly failure: ReplayFailure;
  /** The text report, for a failure that a table of differences does not describe fully. */
  readonly children: ComponentChildren;
}

const ReplayDetails = ({ failure, children }: ReplayDetailsProps) => {
  const { why: reasons, location, count, passesAlone } = failure;
  const step = shownPathOf(failure).length;
  const differences = extractDifferences(reasons);
  const module = Object.keys(useContext(ModulesContext)).find((name) =>
    location?.file.replaceAll("\\", "/").endsWith(`/${moduleFileName(name)}`),
  );
  return (
    <>
      <h2>{step === 0 ? "Initial state" : `Step ${step}`}: the implementation diverges from the spec</h2>
      {differences.length < reasons.length || passesAlone ? (
        children
      ) : (
        <>
          <ComparisonTable headings={["Implementation", "Spec"]} rows={differences} />
          {count > 1 && <p class="note">And {pluralize(count - 1, "similar failure")}.</p>}
        </>
      )}
      {location && (
        <Definition at={{ ...location, module: module ?? location.file.replace(/.*[/\\]/, "") }} />
      )}
    </>
  );
};

const ViolationDetails = ({
  model,
  violated,
}: {
  readonly model: ModelResult;
  readonly violated: string;
}) => {
  const { lassoTo, expectation, verdict } = model;
  const at = findDefinition(violated, useContext(ModulesContext));
  return (
    <>
      <h2>
        {violated === "deadlock" ? "Deadlock: no action is enabled" : `${violated} is violated`}
        {verdict === "conforms" ? ", as expected" : ""}
      </h2>
      {at && <Definition at={at} />}
      {lassoTo === undefined ? null : (
        <p>
          {lassoTo === "stuttering"
            ? "The behaviour then stutters forever."
            : `The behaviour then loops back to state ${lassoTo}.`}
        </p>
      )}
      {verdict !== "conforms" && expectation !== undefined && <p class="note">Expected: {expectation}</p>}
    </>
  );
};

/** Shows the source of a definition, up to the next blank line or the next definition. */
const Definition = ({ at }: Pick<ExcerptProps, "at">) => {
  const source = useContext(ModulesContext)[at.module];
  if (source === undefined) return <p class="note">Defined at {formatModulePlace(at.module, at.line)}.</p>;
  const [first, ...laterLines] = source.split("\n").slice(at.line - 1);
  const end = laterLines.findIndex((line) => /^\s*$|^={4}/.test(line) || definedName(line) !== undefined);
  return <SpecText at={at}>{[first, ...laterLines.slice(0, end < 0 ? undefined : end)].join("\n")}</SpecText>;
};

const DivergenceDetails = ({
  trace,
  divergence,
}: {
  readonly trace: TraceReport;
  readonly divergence: Divergence;
}) => {
  const conflict = findConflictReason(divergence);
  const explanation = <DivergenceExplanation divergence={divergence} />;
  return (
    <>
      <h2>{formatHeadline(divergence)}</h2>
      {conflict === undefined ? (
        explanation
      ) : (
        <>
          <p>If it comes directly after {conflict.after}:</p>
          <ReasonList reasons={[conflict.why]} />
          <details class="other-order">
            <summary>
              It is not allowed after the longest valid order either, where the values may differ
            </summary>
            {explanation}
          </details>
        </>
      )}
      {trace.expected === undefined ? null : <p class="note">Expected error: {trace.expected.mistake}</p>}
    </>
  );
};

/** Explains a divergence in the states after the events that match. */
const DivergenceExplanation = ({ divergence }: { readonly divergence: Divergence }) => (
  <>
    {divergence.part === undefined ? null : (
      <p>Part of a composed event: {formatEventPart(divergence).replace(/,? $/, "")}.</p>
    )}
    {formatSilentBound(divergence).map((line) => (
      <p key={line}>Searched {line.trim()}.</p>
    ))}
    <ReasonList reasons={leadingReasons(divergence)} />
    <SilentObstacles obstacles={divergence.silentObstacles} isNested={false} />
    {divergence.earlier && (
      <details>
        <summary>{formatEarlierOrder(divergence.earlier)}</summary>
        <ReasonList reasons={divergence.why} />
      </details>
    )}
    <LikelyCauses heading="Likely causes" causes={divergence.looksLike?.filter(isConfirmed)} />
    {divergence.earlier && (
      <p class="note">
        The states and steps below are those after {formatEventStep(divergence.earlier.precedes)}.
      </p>
    )}
    <FrontierState divergence={divergence} />
    <LikelyCauses
      heading="Unconfirmed guesses"
      causes={divergence.looksLike?.filter((cause) => !isConfirmed(cause))}
    />
    <div class="guess">
      <ComparisonTable
        headings={["Trace", "Closest step of the spec"]}
        rows={compareWithClosestStep(divergence)}
      />
    </div>
    <EnabledActions divergence={divergence} />
  </>
);

const SilentObstacles = ({
  obstacles = [],
  isNested,
}: {
  readonly obstacles: Divergence["silentObstacles"];
  readonly isNested: boolean;
}) => (
  <>
    {obstacles.map((obstacle, index) => (
      <div key={index}>
        <p>{describeSilentObstacle(obstacle, isNested).replace(/^t/u, "T")}</p>
        <ReasonList reasons={obstacle.why} />
        {formatLastTaken(obstacle).map((line) => (
          <p key={line} class="note">
            {line}
          </p>
        ))}
        <SilentObstacles obstacles={obstacle.silentObstacles} isNested />
      </div>
    ))}
  </>
);

const StuckDetails = ({
  trace: { file, matched, reason },
  stuck: { next, states, multipliers, variables },
}: {
  readonly trace: TraceReport;
  readonly stuck: StuckReport;
}) => (
  <>
    <h2>The search got no further than {pluralize(matched, "event")}</h2>
    <p>{reason}</p>
    <p class="note">This is provisional: {PROVISIONAL_NOTE}.</p>
    {next.map((event, position) => (
      <div key={position}>
        <h3>{describeNextEvent(event, file)}</h3>
        <ReasonList reasons={event.why} />
      </div>
    ))}
    {multipliers.length > 0 && (
      <>
        <h3>What multiplied its {states.toLocaleString("en-US")} states</h3>
        <ul>
          {multipliers.map((multiplier, index) => (
            <li key={index}>
              {describeMultiplier(multiplier, states, file)}
              <small>{multiplier.repair}</small>
            </li>
          ))}
        </ul>
      </>
    )}
    {variables && <p>{describeVariables(variables).replace(/^t/u, "T")}.</p>}
  </>
);

const formatHeadline = ({
  event,
  action,
  initial,
  before,
  assertion,
  merged,
  why: reasons,
}: Divergence): string => {
  if (event === 0) return "The spec has no valid initial state";
  if (merged?.isReached === false) return `Event ${event}: this operation cannot be linearized`;
  if (initial)
    return `Event ${event}: ${reasons[0]?.kind === "law" ? "this initial state violates a property" : "this is not an initial state of the spec"}`;
  if (before || assertion)
    return `Event ${event}: the state${action === null ? "" : " before the event"} does not match the spec`;
  const isPropertyViolation = reasons.length > 0 && reasons.every(({ kind }) => kind === "law");
  return `Event ${event}: ${isPropertyViolation ? "this step violates a property" : "the spec does not allow this step"}`;
};

const ReasonList = ({ reasons }: { readonly reasons: Divergence["why"] }) => (
  <>
    <ComparisonTable headings={["Trace", "Spec"]} rows={extractDifferences(reasons)} />
    {groupReasons(reasons).map((group, index) => (
      <Reason key={index} reasons={group} />
    ))}
  </>
);

const Reason = ({ reasons }: { readonly reasons: ReasonGroup }) => {
  const [reason] = reasons;
  const conditions = reasons.map((other) =>
    other.kind === "law"
      ? { ...other.broken }
      : other.kind === "guard" || other.kind === "disabled"
        ? other
        : {},
  );
  switch (reason.kind) {
    case "guard":
      return <Condition heading="This condition is false" conditions={conditions} />;
    case "law":
      return <Condition heading={`The step would violate ${reason.name}`} conditions={conditions} />;
    case "disabled":
      return <Condition heading={reason.message} conditions={conditions} />;
    case "evaluation":
      return <p>TLC could not evaluate the step: {reason.message}</p>;
    case "state":
      // The comparison table above already shows state differences, but not their elements.
      return reason.elements ? <p>In the trace, {formatDifferences([reason.elements])}.</p> : null;
  }
};

interface ConditionProps {
  readonly heading: string;
  /** The same condition in each state or instance. */
  readonly conditions: readonly Partial<FalseCondition>[];
}

/** Shows the false condition that rules out a step, as far as it is known. The values that differ are listed last. */
const Condition = ({ heading, conditions }: ConditionProps) => {
  const tables = conditions.map(({ args, values }) => Object.entries({ ...args, ...values }));
  const { common, varying } = splitCommon(tables, (binding) => JSON.stringify(binding));
  const variants = distinctItems(
    conditions.map(({ comparison }, index) => ({
      comparison,
      values: Object.fromEntries(varying[index] ?? []),
    })),
    (variant) => JSON.stringify(variant),
  );
  const [{ at, conjunct = "", calls, comparison: first } = {}] = conditions;
  return (
    <>
      <h3>{heading}</h3>
      {at && <Excerpt at={at} text={conjunct} />}
      {calls && <p class="note">{formatCalls(conditions).join(", ")}</p>}
      {first && variants.length === 1 && <p>{formatDifferences(first.differences)}</p>}
      <ValueList values={Object.fromEntries(common)} />
      {variants.length > 1 && (
        <LongList
          class="alternatives"
          items={sortNumerically(variants, ({ values }) => JSON.stringify(values))}
          initialCount={10}
        >
          {({ comparison, values }, index) => (
            <li key={index}>
              <ValueList values={values} />
              {comparison && <small>{formatDifferences(comparison.differences)}</small>}
            </li>
          )}
        </LongList>
      )}
    </>
  );
};

export const ValueList = ({ values }: { readonly values: Readonly<Record<string, string>> }) => (
  <dl class="values">
    {Object.entries(values).map(([text, value]) => (
      <div key={text}>
        <dt>
          <code>{text}</code>
        </dt>
        <dd>
          = <Text text={value} />
        </dd>
      </div>
    ))}
  </dl>
);

/** Returns whether the correction makes the rest of the trace match, and there is a rest. */
const isConfirmed = ({ rest, whole }: LikelyCause): boolean => whole && rest > 0;

const LikelyCauses = ({
  heading,
  causes = [],
}: {
  readonly heading: string;
  readonly causes: Divergence["looksLike"];
}) =>
  causes.length === 0 ? null : (
    <>
      <h3>{heading}</h3>
      <ul>
        {causes.map((cause) => (
          <li key={cause.text}>
            {formatCause(cause)}
            <small>{formatEvidence(cause)}</small>
          </li>
        ))}
      </ul>
    </>
  );

const EnabledActions = ({ divergence }: { readonly divergence: Divergence }) => {
  const { enabled, forbidden: violatingSteps = [], action, args } = divergence;
  const modelValueSet = new Set(divergence.modelValues);
  const eventText = action === null ? null : formatActionCall({ action, args }, modelValueSet);
  const steps = [
    ...enabled.map((step) => {
      const text = formatActionCall(step, modelValueSet);
      return {
        action: step.action,
        text: text === eventText ? text + formatObjection(divergence) : text,
      };
    }),
    ...violatingSteps.map((step) => ({
      action: step.action,
      text: `${formatActionCall(step, modelValueSet)} would violate ${step.violates.join(" and ")}`,
    })),
  ];
  if (!hasEnabledActions(divergence)) return null;
  const omission = divergence.incomplete?.find(({ what: part }) => part === "enabled");
  const note = omission && <p class="note">Could not determine all enabled actions: {omission.reason}</p>;
  if (steps.length === 0) return note ?? <p>No other action was enabled.</p>;
  return (
    <>
      <h3>Enabled actions</h3>
      <ul class="steps">
        {[...groupBy(steps, (step) => step.action)].map(([name, instances]) => (
          <ActionInstances key={name} name={name} texts={instances.map(({ text }) => text)} />
        ))}
      </ul>
      {note}
    </>
  );
};

/**
 * Groups the instances of one action, so that an action with many instances, such as a fault, does not hide
 * the others.
 */
const ActionInstances = ({ name, texts }: { readonly name: string; readonly texts: readonly string[] }) => {
  const items = texts.map((text) => (
    <li key={text}>
      <code>{truncateText(text)}</code>
    </li>
  ));
  if (items.length === 1) return <>{items}</>;
  return (
    <li>
      <details>
        <summary>
          {name} ({texts.length} instances)
        </summary>
        <ul class="steps">{items}</ul>
      </details>
    </li>
  );
};

const FrontierState = ({ divergence: { frontier, frontierStates } }: { readonly divergence: Divergence }) => {
  const [state] = frontier;
  return state === undefined ? null : (
    <details class="frontier" open>
      <summary>
        Spec state before the event{frontierStates > 1 ? ` (1 of ${frontierStates} matching states)` : ""}
      </summary>
      <ValueList values={state} />
    </details>
  );
};

interface ExcerptProps {
  readonly at: FalseCondition["at"];
  /** The text to highlight at that location. Its whitespace may differ from the source. */
  readonly text: string;
}

const LINES_BEFORE = 3;
const LINES_AFTER = 2;

/** Shows a few lines of the spec with one expression highlighted. */
const Excerpt = ({ at, text }: ExcerptProps) => {
  const source = useContext(ModulesContext)[at.module];
  const isShown = useContext(ShownLinesContext).some(
    ({ file, line, lines }) =>
      line === at.line && file.endsWith(moduleFileName(at.module)) && lines.length > 0,
  );
  if (source === undefined || isShown)
    return (
      <SpecText at={at}>
        <mark>{text}</mark>
      </SpecText>
    );
  const start = lineStart(source, at.line) + at.column - 1;
  const end = findTextEnd(source, start, text);
  return (
    <SpecText at={at}>
      {source.slice(lineStart(source, at.line - LINES_BEFORE), start)}
      <mark>{source.slice(start, end)}</mark>
      {source.slice(end, lineEnd(source, end, LINES_AFTER))}
    </SpecText>
  );
};

const SpecText = ({ at, children }: Pick<ExcerptProps, "at"> & { readonly children: ComponentChildren }) => (
  <figure class="source">
    <figcaption>{formatModulePlace(at.module, at.line)}</figcaption>
    <pre>{children}</pre>
  </figure>
);

/**
 * Returns the offset at which `text` ends in the source, or the end of the line if it does not match.
 * Whitespace is ignored, because the explanation reformats the text.
 */
export const findTextEnd = (source: string, start: number, text: string): number => {
  let offset = start;
  for (const character of text.replaceAll(/\s/g, "")) {
    while (/\s/.test(source[offset] ?? "")) offset += 1;
    if (source[offset] !== character) return lineEnd(source, start, 0);
    offset += 1;
  }
  return offset === start ? lineEnd(source, start, 0) : offset;
};

/** Returns the offset at which a 1-based line starts. */
const lineStart = (source: string, line: number): number =>
  source
    .split("\n")
    .slice(0, Math.max(0, line - 1))
    .reduce((length, text) => length + text.length + 1, 0);

/** Returns the offset at which the line ends, after skipping `extraLines` further lines. */
const lineEnd = (source: string, from: number, extraLines: number): number => {
  let end = source.indexOf("\n", from);
  for (let line = 0; line < extraLines && end >= 0; line += 1) end = source.indexOf("\n", end + 1);
  return end < 0 ? source.length : end;
};

interface ComparisonTableProps {
  readonly headings: readonly [logged: string, spec: string];
  readonly rows: readonly LeafDifference[];
}

const ComparisonTable = ({ headings, rows }: ComparisonTableProps) =>
  rows.length === 0 ? null : (
    <table class="beside">
      <thead>
        <tr>
          <td />
          {headings.map((heading) => (
            <th key={heading} scope="col">
              {heading}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ path, logged, expected }) => (
          <tr key={path} class={logged === expected ? "" : "differs"}>
            <th scope="row">{path}</th>
            <td>
              <Text text={logged} />
            </td>
            <td>
              <Text text={expected} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );

/** Extracts the state differences from a list of reasons. */
const extractDifferences = (
  reasons: readonly (DivergenceReason | DifferenceReason)[],
): readonly LeafDifference[] =>
  reasons.flatMap((reason) => {
    if (reason.kind !== "state") return [];
    const alternatives = "others" in reason ? (reason.others ?? []) : [];
    return [{ ...reason, expected: [reason.expected, ...alternatives].join(" or ") }];
  });

/** Compares the logged step with the closest enabled step. Returns no rows if there is none, or only the state differs. */
const compareWithClosestStep = (divergence: Divergence): readonly LeafDifference[] => {
  if (!isAboutStep(divergence) || extractDifferences(divergence.why).length > 0) return [];
  const loggedStep = { action: divergence.action ?? "any step", args: divergence.args };
  const step = findClosestStep(divergence);
  return step === undefined ? [] : compareSteps(loggedStep, step, divergence);
};

/** Returns false if the event fails before any step is tried. */
const isAboutStep = (divergence: Divergence): boolean =>
  hasEnabledActions(divergence) && !divergence.assertion;

const compareSteps = (
  loggedStep: EnabledAction,
  specStep: EnabledAction,
  { modelValues = [] }: Divergence,
): readonly LeafDifference[] => {
  const modelValueSet = new Set(modelValues);
  const formatValue = (value: ItfValue | undefined): string =>
    value === undefined ? "" : showLoggedValue(value, modelValueSet);
  const names = new Set([...Object.keys(loggedStep.args), ...Object.keys(specStep.args)]);
  return [
    { path: "action", logged: loggedStep.action, expected: specStep.action },
    ...[...names].map((path) => ({
      path,
      logged: formatValue(loggedStep.args[path]),
      expected: formatValue(specStep.args[path]),
    })),
  ];
};
