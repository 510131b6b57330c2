import { jsonText } from "../../../traces/format/jsonValue.ts";
import type { ConfigAdvice, SkippedStep, TraceReport } from "../../check/checkReport.ts";
import { pluralize, quoteCommand } from "../../common/text.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import { flattenLines, type Lines } from "../lines.ts";

const START_TEXTS = {
  init: "",
  before: ", and an added Init event whose `state` is the `before` of event 1",
  state: ", and event 1 replaced by an Init event with the same `state`",
};

/** Formats the change of the config file with which a diverging run matches. */
export const formatAdvice = ({ advice }: TraceReport): Lines => {
  if (advice === undefined) return [];
  const { config, startFrom, skipped = [] } = advice;
  const keys = flattenLines(
    config.silent && `\`silent: [${config.silent.map((name) => JSON.stringify(name)).join(", ")}]\``,
    config.start && '`start: "logged"`',
  );
  const conditions = flattenLines(
    config.silent && "takes these steps without logging them (docs/unlogged-actions.md)",
    config.start && "is meant to start in that state (docs/reference/logs.md#logged-start)",
  );
  const flag =
    config.silent && !config.start ? ` (or ${quoteCommand(["--silent", config.silent.join()])})` : "";
  return [
    ...formatSkippedSteps(skipped),
    `  advice: ${skipped.length === 0 ? "" : "otherwise, "}with ${keys.join(" and ")} in the config file${flag}${START_TEXTS[startFrom ?? "init"]}, ${formatEffect(advice)}`,
    `    the mismatch may just as well be a real bug: make this change only if the implementation ${conditions.join(", and ")}`,
  ];
};

const formatSkippedSteps = (steps: readonly SkippedStep[]): readonly string[] =>
  steps.length === 0
    ? []
    : [
        "  advice: skipped records have the name of an action that no event has; if they are its steps, map them to it in the config file",
        ...steps.map(
          ({ action, kind, count, file, line }) =>
            `    ${action}: ${pluralize(count, "record")} like ${jsonText(kind)}, ${count === 1 ? "" : "first "}at ${toDisplayPath(file)}:${line}`,
        ),
      ];

const formatEffect = ({ verdict, matched, events, isPrefix }: ConfigAdvice): string => {
  if (isPrefix && verdict === "conforms")
    return `the first ${events} events match (the others were not tried)`;
  if (verdict === "conforms") return events === 1 ? "the event matches" : `all ${events} events match`;
  const rest = verdict === "diverges" ? "still diverges" : "is then inconclusive";
  return `${matched} of ${isPrefix ? "the first " : ""}${events} events match, but the run ${rest}`;
};

/** Names a run that conforms in only some of the interleavings that its logs allow. */
export const formatOrderDependence = (traces: readonly TraceReport[]): Lines => {
  const [first, ...others] = traces.filter(({ dependsOnOrder }) => dependsOnOrder);
  if (first === undefined) return [];
  const suffix =
    others.length === 0 ? "" : ` (likewise in at least ${pluralize(others.length, "other run")})`;
  return `interleavings: the logs of ${toDisplayPath(first.file)} also allow an order that does not match${suffix}; if every order must match, use --every-order`;
};
