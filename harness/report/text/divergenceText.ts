import { formatPlace } from "../../../traces/formatPlace.ts";
import { formatActionCall as formatAction } from "../../check/explain/corrections/correctionText.ts";
import type {
  Divergence,
  EarlierReasons,
  EnabledAction,
  IncompletePart,
  LikelyCause,
  BlockedEvent,
  DivergenceReason,
  SilentObstacle,
} from "../../check/checkReport.ts";
import { formatAnomaly, isExplainedByAnomaly } from "./anomalyText.ts";
import { formatObligations } from "./obligationText.ts";
import { groupItems } from "../../common/collections.ts";
import {
  firstLine,
  pluralize,
  truncateText,
  truncateAroundDifference,
  joinNames,
} from "../../common/text.ts";
import { flattenLines, joinWithAnd, type Lines, formatBindings, formatSpecLocation } from "../lines.ts";
import { formatElements, formatExpectedSizes } from "../../check/explain/differenceText.ts";
import { leadingReasons } from "../../check/explain/leadingReasons.ts";
import { groupReasons } from "../../check/explain/reasonGroups.ts";
import { formatFalseCondition, formatFalseConditions } from "./conditionText.ts";
import { formatSides } from "./sidesText.ts";
import { formatStates } from "./stateText.ts";
import { formatEncodingHints } from "../encodingHints.ts";
import { originalOf } from "../display.ts";

export { formatCalls, formatFalseCondition, type FalseCondition } from "./conditionText.ts";

/** The maximum number of enabled steps listed. */
const MAX_ENABLED = 12;

export interface DetailOptions {
  /** Whether to print everything, including the frontier states. */
  readonly verbose: boolean;
  /** Whether a verbose report has several failures, so that it shows fewer states and values of each. */
  readonly isBrief?: boolean | undefined;
  /** The command that prints the verbose report, or null if there is none. */
  readonly command?: string | null;
}

const showsAllValues = ({ verbose, isBrief }: DetailOptions): boolean => verbose && isBrief !== true;

/** Formats where and why a trace diverges. */
export const formatDivergence = (
  traceFile: string,
  divergence: Divergence,
  detail: DetailOptions,
): readonly string[] => {
  const { file = traceFile, line, event, incomplete = [], frontier } = divergence;
  if (divergence.unmet !== undefined)
    return [
      `  ${file}:${line}: ${divergence.unmet.passedAt ? "after" : "at"} event ${event}, ${formatEventStep(divergence)}, ${divergence.summary}`,
      ...formatSilentBound(divergence),
      ...formatObligations(traceFile, divergence.unmet.obligations, detail.verbose),
      ...formatDivergenceSides(divergence),
    ];
  const anomaly = flattenLines(
    divergence.anomaly &&
      formatAnomaly(traceFile, divergence.anomaly, formatReason, divergence.merged?.values),
    divergence.merged && formatMerging(divergence.merged),
  );
  if (divergence.merged?.isReached === false)
    return flattenLines(
      anomaly,
      !divergence.anomaly && `  ${file}:${line}: ${formatEventStep(divergence)} cannot be linearized`,
      formatDivergenceSides(divergence),
    );
  const heading = flattenLines(
    anomaly,
    divergence.anomaly && "  the longest valid order stops here:",
    event === 0
      ? `  ${traceFile}: the spec has no valid initial state`
      : `  ${file}:${line}: event ${event}, ${formatEventPart(divergence)}${formatUnmatchedEvent(divergence)}`,
    formatOtherLines(file, divergence),
  );
  if (!detail.verbose && isExplainedByAnomaly(divergence))
    return flattenLines(
      heading,
      addsToAnomaly(divergence)
        ? formatReasons({ ...divergence, looksLike: [] }, detail)
        : formatDivergenceSides(divergence),
      typeof detail.command === "string" && `  some details are omitted; to see all, run: ${detail.command}`,
    );
  const listsActions = hasEnabledActions(divergence);
  return flattenLines(
    heading,
    formatReasons(divergence, detail, traceFile),
    listsActions && formatEnabledActions(divergence),
    formatIncompleteParts(incomplete),
    formatFrontierSize(listsActions ? divergence : { ...divergence, enabled: [] }),
    detail.verbose && formatStates(frontier, detail.isBrief === true),
  );
};

/** Returns whether the event was compared with the steps of a state, so that `enabled` has a meaning. */
export const hasEnabledActions = ({ event, initial, before, merged, unmet }: Divergence): boolean =>
  event !== 0 && !initial && !before && merged?.isReached !== false && unmet === undefined;

/** Returns the remark on the event's own step, which is enabled only if its state or a predicate rules the event out. */
export const formatObjection = ({ why: reasons }: Divergence): string =>
  reasons.some(({ kind }) => kind === "state")
    ? ", but with a different next state"
    : ", but not as the event describes it";

const formatOtherLines = (file: string, { invoked, also = [] }: Divergence): Lines => {
  const places = also.filter((line) => line !== invoked).map((line) => `${file}:${line}`);
  return flattenLines(
    invoked !== undefined && `    the operation was invoked at ${file}:${invoked}`,
    places.length > 0 && `    the event was combined from several lines, including ${places.join(", ")}`,
  );
};

const formatMerging = ({ values, isReached }: NonNullable<Divergence["merged"]>): Lines =>
  flattenLines(
    `  no order is valid even if all values${values.length === 0 ? "" : ` other than ${joinWithAnd(values)}`} count as equal`,
    !isReached && "  the search stopped early, so the number of matched events does not locate the conflict",
  );

/**
 * The anomaly may lack a reason for the diverging event, or explain only one of many lost elements. After value
 * merging, the reason describes one of many untried orders, and may name values that do not matter.
 */
const addsToAnomaly = ({ anomaly, merged, event, why: [reason] }: Divergence): boolean =>
  merged === undefined &&
  (anomaly?.operations.find((operation) => operation.event === event)?.blockedAfter === undefined ||
    (reason?.kind === "state" && reason.elements !== undefined) ||
    (reason?.kind === "guard" && reason.comparison !== undefined));

/**
 * Formats a prefix that identifies the unmatched step of a composed event, such as
 * `step 2 of 3 of HandleVote, ` or `Poll, 1 to 3 times `.
 */
export const formatEventPart = ({ part }: Divergence): string => {
  if (part === undefined) return "";
  const { event, step, of: stepCount, times } = part;
  const label = stepCount === 1 ? event : `step ${step} of ${stepCount} of ${event}`;
  if (times === undefined) return `${label}, `;
  const [min, max] = times;
  return `${label}, ${min === max ? "" : `${min} to `}${pluralize(max, "time")} `;
};

/** Formats the next events of the run's other processes or pending operations, and why each is blocked. */
export const formatBlockedEvents = (file: string, blockedEvents: readonly BlockedEvent[]): Lines => {
  const lines = blockedEvents.flatMap(({ after, why: reasons, ...event }) => {
    const prefix = `    ${event.file ?? file}:${event.line}: ${formatEventStep(event)}`;
    return after === undefined
      ? [
          `${prefix} ${event.assertion ? "does not hold" : "is not allowed by the spec"}`,
          ...formatReasonGroups(reasons, event, false).map((line) => `      ${line}`),
        ]
      : [`${prefix} must wait for ${after.file ?? file}:${after.line}, which happens before it`];
  });
  return lines.length > 0 && ["  the next events of the other processes are blocked too:", ...lines];
};

/** Formats the reasons why an event does not match, and the possible causes. */
export const formatReasons = (
  divergence: Divergence,
  detail: DetailOptions,
  traceFile?: string,
): readonly string[] => [
  ...formatSilentBound(divergence),
  ...formatReasonGroups(leadingReasons(divergence), divergence, showsAllValues(detail)).map(
    (line) => `    ${line}`,
  ),
  ...formatSilentObstacles(divergence, showsAllValues(detail)).map((line) => `    ${line}`),
  ...formatLaterReasons(divergence, detail, traceFile),
  ...(divergence.typeHint === undefined
    ? formatEncodingHints(leadingReasons(divergence), "traceHint")
    : [`    try: ${divergence.typeHint}`]),
  ...formatConstantsHint(divergence),
  ...formatUnloggedIds(divergence),
  ...formatDivergenceSides(divergence),
  ...formatLikelyCauses(divergence.looksLike ?? [], detail, traceFile),
];

const formatSilentObstacles = (
  { silentObstacles = [] }: Pick<Divergence, "silentObstacles">,
  verbose: boolean,
  isNested = false,
): readonly string[] =>
  silentObstacles.flatMap((obstacle) => [
    describeSilentObstacle(obstacle, isNested),
    ...[
      ...formatReasonGroups(obstacle.why, { action: null, args: {} }, verbose),
      ...formatLastTaken(obstacle),
      ...formatSilentObstacles(obstacle, verbose, true),
    ].map((line) => `  ${line}`),
  ]);

export const formatLastTaken = ({ lastTaken }: SilentObstacle): readonly string[] =>
  lastTaken === undefined
    ? []
    : [
        `such a step was last taken ${lastTaken.isSilent ? "silently before" : "at"} ${formatPlace(lastTaken)}`,
      ];

/** Returns the sentence that precedes the reasons of an obstacle. A nested one is about the step of the outer one. */
export const describeSilentObstacle = (
  { kind, steps, modelValues }: SilentObstacle,
  isNested: boolean,
): string => {
  const calls = groupItems(
    steps.map((step) => formatEventStep({ ...step, modelValues })),
    String,
  )
    .map(([call, ...repetitions]) =>
      repetitions.length === 0 ? call : `${call} (${repetitions.length + 1} times)`,
    )
    .join(", ");
  if (kind === "disabled")
    return `the silent step ${calls} is not possible before ${isNested ? "that step" : "the event"}:`;
  const subject = isNested ? "that step would be possible" : "the event would match";
  return kind === "bound"
    ? `${subject} after ${pluralize(steps.length, "more silent step")}, which the bound does not allow: ${calls}`
    : `${subject} after the silent ${steps.length === 1 ? "step" : "steps"} ${calls}, but:`;
};

/** Formats the reasons after the longest order, if those of an earlier order come first. */
const formatLaterReasons = (
  divergence: Divergence,
  detail: DetailOptions,
  traceFile?: string,
): readonly string[] =>
  divergence.earlier === undefined
    ? []
    : [
        `    ${formatEarlierOrder(divergence.earlier, traceFile)}:`,
        ...formatReasonGroups(divergence.why, divergence, showsAllValues(detail)).map(
          (line) => `      ${line}`,
        ),
      ];

export const formatEarlierOrder = ({ precedes }: EarlierReasons, traceFile?: string): string =>
  `that is the reason before ${formatEventStep(precedes)} (${formatLine(precedes, traceFile)}); the event is not allowed after it either`;

const formatLine = (place: Pick<BlockedEvent, "file" | "line">, traceFile?: string): string => {
  const { file = traceFile, line } = place;
  return formatPlace({ file, line });
};

export const formatDivergenceSides = (divergence: Divergence): readonly string[] =>
  formatSides(
    divergence.sides,
    leadingReasons(divergence).flatMap((reason) => {
      if (reason.kind === "disabled") return reason.at;
      const condition = reason.kind === "law" ? reason.broken : reason.kind === "guard" ? reason : undefined;
      return condition ? [condition, ...(condition.calls ?? [])].map(({ at }) => at) : [];
    }),
  );

const formatConstantsHint = ({ limitingConstants: names }: Divergence): readonly string[] =>
  names === undefined
    ? []
    : [
        `    try: If the logged value is correct, change ${joinWithAnd(names)} in the cfg, or use constants in the config file (docs/existing-logs.md#constants-from-the-log).`,
      ];

const formatUnloggedIds = ({ unloggedIds = [] }: Divergence): readonly string[] =>
  unloggedIds.flatMap(({ constant, set, argument }) => [
    `    the event does not log ${argument}, and "ids" gives ${constant} only the members that the run names: ${constant} = ${set}`,
    `    try: If the step uses another member, log ${argument}, or list all members in the cfg and remove ${constant} from constants in the config file.`,
  ]);

/** Formats the bound on silent steps, because the verdict holds only for that bound. */
export const formatSilentBound = ({ silent }: Divergence): readonly string[] => {
  if (silent === undefined) return [];
  const suffix = silent.boundReached ? " (the bound was reached)" : "";
  return [`  with at most ${pluralize(silent.max, "silent step")} before each event${suffix}`];
};

const formatUnmatchedEvent = (divergence: Divergence): string => {
  if (divergence.before || divergence.assertion)
    return divergence.action === null
      ? "the state does not match the spec"
      : `the state before ${formatEventStep(divergence)} does not match the spec`;
  if (!divergence.initial) return `${formatEventStep(divergence)} is not allowed by the spec`;
  const violatesProperty = divergence.why[0]?.kind === "law";
  return violatesProperty
    ? "is an initial state that violates a property"
    : "is not an initial state of the spec";
};

/**
 * Formats an event's step, such as `RequestVote(i = S1, j = S2)`, or a placeholder for an event without an
 * action.
 */
export const formatEventStep = (step: Step): string => truncateText(formatWholeStep(step));

const formatWholeStep = ({ action, args, modelValues, assertion }: Step): string => {
  if (assertion) return "the state assertion";
  return action === null ? "a step to this state" : formatAction({ action, args }, new Set(modelValues));
};

type Step = Pick<Divergence, "action" | "args" | "modelValues" | "assertion">;

/** Formats one reason as a single line. `step` is the event, if it is shown next to the reason. */
export const formatReason = (reason: DivergenceReason, step?: Step): string => {
  switch (reason.kind) {
    case "state":
      return formatDifference(reason);
    case "guard":
      return formatFalseCondition(reason, step && formatWholeStep(step));
    case "law":
      return reason.broken === undefined
        ? `the step would violate ${reason.name}`
        : formatViolation(reason) + formatFalseCondition(reason.broken);
    case "disabled":
      return reason.message + (reason.at === undefined ? "" : ` (${formatSpecLocation(reason.at)})`);
    case "evaluation":
      return `TLC could not evaluate the step: ${firstLine(reason.message)}`;
  }
};

const formatViolation = ({ name, broken }: Extract<DivergenceReason, { kind: "law" }>): string =>
  `the step would violate ${name}: ${broken?.of === "state" ? "in the next state, " : ""}`;

/** The maximum number of states or instances whose values are shown for a condition without `verbose`. */
const MAX_ALTERNATIVES = 10;

/** Formats each false condition once, with its values in all states that match the preceding events. */
export const formatReasonGroups = (
  reasons: readonly DivergenceReason[],
  step: Step,
  verbose: boolean,
): readonly string[] =>
  groupReasons(reasons).flatMap(([first, ...others]) => {
    const limit = verbose ? Infinity : MAX_ALTERNATIVES;
    if (first.kind === "guard")
      return formatFalseConditions(
        [first, ...others.filter((other) => other.kind === "guard")],
        formatWholeStep(step),
        limit,
      );
    if (first.kind === "law" && first.broken !== undefined) {
      const conditions = others.flatMap((other) => (other.kind === "law" && other.broken) || []);
      const [line = "", ...rest] = formatFalseConditions([first.broken, ...conditions], "", limit);
      return [formatViolation(first) + line, ...rest];
    }
    const domains = others.filter((other) => other.kind === "disabled");
    const lines = [...new Set(domains.map(({ values = {} }) => formatBindings(values).join(" and ")))].filter(
      (text) => text !== "",
    );
    return flattenLines(
      formatReason(first, step),
      lines.slice(0, limit - 1).map((text) => `  or where ${text}`),
      lines.length >= limit && `  and ${lines.length - limit + 1} more`,
    );
  });

const formatDifference = (reason: Extract<DivergenceReason, { kind: "state" }>): string => {
  const { path, expected, others = [], logged, elements } = reason;
  if (elements !== undefined) {
    const suffix = others.length === 0 ? "" : ", compared with the closest value that the spec allows";
    return `${elements.path}: the trace ${formatElements(elements)}${suffix}`;
  }
  const [specText, traceText] =
    others.length === 0
      ? truncateAroundDifference(expected, logged)
      : [truncateText([expected, ...others].join(" or ")), truncateText(logged)];
  const original = originalOf(reason);
  const sizes = formatExpectedSizes([original.expected, ...(original.others ?? [])], original.logged);
  return `${path}: the spec expects ${sizes === undefined ? specText : `${sizes} (${specText})`}, the trace has ${traceText}`;
};

/** The maximum number of possible causes shown without `verbose`. */
const MAX_LIKELY_CAUSES = 4;

const formatLikelyCauses = (
  causes: readonly LikelyCause[],
  { verbose, command }: DetailOptions,
  traceFile: string | undefined,
): readonly string[] => {
  const visibleCauses = verbose ? causes : causes.slice(0, MAX_LIKELY_CAUSES);
  const omittedCount = causes.length - visibleCauses.length;
  return flattenLines(
    visibleCauses.map(
      (cause) => `  possible cause: ${formatCause(cause, traceFile)}${formatEvidence(cause)}`,
    ),
    omittedCount > 0 &&
      `  and ${pluralize(omittedCount, "other possible cause")}${command ? `; to see all, run: ${command}` : ""}`,
  );
};

/** Formats a possible cause after the location of its event. */
export const formatCause = (cause: LikelyCause, traceFile?: string): string =>
  `${formatLine(cause, traceFile)}: ${cause.text}`;

/** Describes how much of the trace supports a possible cause. */
export const formatEvidence = ({ rest: matchedAfterCount, whole: reachesEnd }: LikelyCause): string => {
  if (matchedAfterCount === 0) return reachesEnd ? " (no later event confirms this)" : "";
  if (matchedAfterCount === 1)
    return ` (with this correction, the ${reachesEnd ? "last" : "next"} event matches)`;
  return ` (with this correction, ${reachesEnd ? `all ${matchedAfterCount} remaining` : `at least the next ${matchedAfterCount}`} events match)`;
};

const formatEnabledActions = (divergence: Divergence): readonly string[] => {
  const { enabled, forbidden: violatingSteps = [], incomplete = [] } = divergence;
  const modelValues = new Set(divergence.modelValues);
  const eventStep = formatEventStep(divergence);
  const objection = formatObjection(divergence);
  const lines = formatActions(enabled, modelValues).map(
    (line) => `    ${line}${line === eventStep ? objection : ""}`,
  );
  const omittedCount = lines.length - MAX_ENABLED;
  const isIncomplete = incomplete.some(({ what: part }) => part === "enabled");
  const noneEnabledText = `  no other action was ${violatingSteps.length > 0 ? "allowed" : "enabled"} either`;
  return flattenLines(
    enabled.length > 0 ? "  enabled actions:" : !isIncomplete && noneEnabledText,
    lines.slice(0, MAX_ENABLED),
    omittedCount > 0 && `    and ${omittedCount} more`,
    groupItems(violatingSteps, ({ violates }) => violates.join(" and ")).map((steps) => {
      const names = joinNames(formatActions(steps, modelValues), MAX_VIOLATING_STEPS);
      return `  enabled, but would violate ${steps[0].violates.join(" and ")}: ${names}`;
    }),
  );
};

/** The maximum number of steps listed per set of violated properties. */
const MAX_VIOLATING_STEPS = 6;

/** Formats the parts of the explanation that could not be computed, with one line per reason. */
const formatIncompleteParts = (incomplete: readonly IncompletePart[]): readonly string[] =>
  groupItems(incomplete, ({ reason }) => reason).map((parts) => {
    const unknown = joinWithAnd(parts.map(({ what: part }) => INCOMPLETE_LABELS[part]));
    return `  could not determine ${unknown}: ${truncateText(firstLine(parts[0].reason))}`;
  });

const INCOMPLETE_LABELS: Readonly<Record<IncompletePart["what"], string>> = {
  states: "all states that match the preceding events",
  guards: "the false conditions",
  successors: "the closest step",
  enabled: "all enabled actions",
};

const formatFrontierSize = ({ frontierStates: count, incomplete = [], enabled }: Divergence): Lines => {
  const isPartial = incomplete.some(({ what: part }) => part === "states");
  if (isPartial && count === 0) return [];
  const states = `${isPartial ? "at least " : ""}${pluralize(count, "state")}`;
  const suffix =
    count > 1 && enabled.length > 1 ? "; each enabled action is enabled in at least one of them" : "";
  return `  ${states} of the spec ${count === 1 ? "matches" : "match"} the trace before this event${suffix}`;
};

/**
 * The maximum number of instances listed per action, so that an action with many instances, such as a fault,
 * does not hide the others.
 */
const MAX_INSTANCES = 3;

const formatActions = (
  steps: readonly EnabledAction[],
  modelValues: ReadonlySet<string>,
): readonly string[] =>
  groupItems(steps, ({ action }) => action)
    .toSorted((left, right) => left.length - right.length)
    .flatMap((instances) =>
      instances.length <= MAX_INSTANCES
        ? instances.map((step) => truncateText(formatAction(step, modelValues)))
        : `${instances[0].action} (${instances.length} instances), such as ${truncateText(formatAction(instances[0], modelValues))}`,
    );
