import type { LoggedValue } from "../../../traces/format/itf.ts";
import type { Anomaly, AnomalyOperation, Divergence, DivergenceReason } from "../../check/checkReport.ts";
import { formatActionCall } from "../../check/explain/corrections/correctionText.ts";
import { showLoggedValue } from "../../check/explain/differenceText.ts";
import { partTexts } from "../../spec/values/valueDisplay.ts";
import { joinNames, truncateText } from "../../common/text.ts";
import { flattenLines, joinWithAnd } from "../lines.ts";

type ReasonFormatter = (reason: DivergenceReason) => string;

/**
 * Formats the operations that show why a history is not linearizable. `traceFile` is the history, and `keptValues`
 * are those that value merging has told apart.
 */
export const formatAnomaly = (
  traceFile: string,
  anomaly: Anomaly,
  formatReason: ReasonFormatter,
  keptValues: readonly string[] = [],
): readonly string[] => {
  const list = (conflicts: boolean): readonly string[] =>
    anomaly.operations
      .filter((operation) => operation.conflicts === conflicts)
      .flatMap((operation) => {
        const { file = traceFile, line, node, server } = operation;
        const place = server === undefined ? "" : ` on node ${server}`;
        const number = sharesLine(operation, anomaly) ? `event ${operation.event}, ` : "";
        return flattenLines(
          `    ${file}:${line}: ${number}${formatOperation(operation, anomaly)}${node === undefined ? "" : ` by ${node}${place}`}`,
          [
            ...describeOperation(operation, anomaly, formatReason),
            ...describeContents(operation, anomaly, keptValues),
          ].map((text) => `      ${text}`),
        );
      });
  const related = list(false);
  return flattenLines(
    `  not linearizable: ${summarizeAnomaly(anomaly)}`,
    list(true),
    related.length > 0 && "  related operations:",
    related,
  );
};

/** One record of a log may hold many operations, which are then told apart by their event numbers. */
const sharesLine = ({ event, file, line }: AnomalyOperation, { operations }: Anomaly): boolean =>
  operations.some((other) => other.event !== event && other.line === line && other.file === file);

/** In an operation with more values than this, a reader cannot see at once whether it has a particular one. */
const MAX_EVIDENT_VALUES = 10;

const describeContents = (
  { args, before = {}, state = {} }: AnomalyOperation,
  { modelValues }: Anomaly,
  keptValues: readonly string[],
): readonly string[] => {
  if (keptValues.length === 0) return [];
  const parts = partTexts(
    [args, before, state].flatMap((fields) => Object.values(fields)),
    new Set(modelValues),
  );
  return parts.length <= MAX_EVIDENT_VALUES
    ? []
    : keptValues.map((value) => `${parts.includes(value) ? "contains" : "does not contain"} ${value}`);
};

/**
 * Returns whether the diverging event conflicts with other operations. The remaining details of the divergence
 * describe just one order, and would then distract from the conflict.
 */
export const isExplainedByAnomaly = (divergence: Divergence | undefined): boolean => {
  const conflict = divergence?.anomaly?.operations.filter(({ conflicts }) => conflicts) ?? [];
  return conflict.length > 1 && conflict.some(({ event }) => event === divergence?.event);
};

export const summarizeAnomaly = ({ operations, assumed }: Anomaly, determiner?: string): string => {
  const { length } = operations.filter(({ conflicts }) => conflicts);
  if (length > 1)
    return `${assumed > 0 ? "given the rest of the history, " : ""}no valid order includes ${length === 2 ? "both" : `all ${length}`} of ${determiner ?? "these"} operations`;
  return `no ${assumed > 0 ? "order" : "order or subset"} of the other operations explains ${determiner ?? "this"} one`;
};

/** A transaction is only useful with all its reads and writes, so operations may be longer than other values. */
const MAX_OPERATION_LENGTH = 500;

export const formatOperation = (
  { action, args, before, state }: AnomalyOperation,
  anomaly: Anomaly,
): string => {
  const modelValues = new Set(anomaly.modelValues);
  const formatState = (verb: string, values: Readonly<Record<string, LoggedValue>> = {}): readonly string[] =>
    Object.entries(values).map(([name, value]) => {
      const text = showLoggedValue(value, modelValues);
      return `${verb} ${name} = ${truncateText(text)}`;
    });
  const call =
    action !== null && truncateText(formatActionCall({ action, args }, modelValues), MAX_OPERATION_LENGTH);
  return flattenLines(call, formatState("sees", before), formatState("leaves", state)).join(", ");
};

/** Names an operation by its line, with its file if the anomaly spans several files. */
export const nameOperation = (operation: AnomalyOperation, anomaly: Anomaly): string => {
  const { event, file, line } = operation;
  if (sharesLine(operation, anomaly)) return `event ${event}`;
  return anomaly.operations.every((other) => other.file === file) ? `line ${line}` : `${file}:${line}`;
};

/** Describes how an operation relates to the other operations of the anomaly. */
export const describeOperation = (
  operation: AnomalyOperation,
  anomaly: Anomaly,
  formatReason: ReasonFormatter,
): readonly string[] => {
  const { operations } = anomaly;
  const { event, after, enables, values, indeterminate, conflicts, blockedAfter } = operation;
  const mention = (matches: (other: AnomalyOperation) => boolean): string =>
    joinWithAnd(
      operations
        .filter((other) => other !== operation && matches(other))
        .map((other) => nameOperation(other, anomaly)),
    );
  const earlier = operations.filter((other) => after.includes(other.event));
  const previous = mention(
    (other) =>
      (conflicts || other.conflicts) &&
      earlier.includes(other) &&
      !earlier.some((between) => between.conflicts && between.after.includes(other.event)),
  );
  const concurrent = mention(
    (other) => other.conflicts && !earlier.includes(other) && !other.after.includes(event),
  );
  const enabled = mention((other) => enables.includes(other.event));
  const disabled = mention((other) => !conflicts && other.blockedAfter?.event === event);
  const relations = flattenLines(
    enabled !== "" && `produces the state needed by ${enabled}`,
    disabled !== "" && `leaves a state that rules out ${disabled}`,
    values &&
      enabled + disabled === "" &&
      `has ${joinNames(values)}, about which the spec and the history disagree`,
    previous !== "" && `happened after ${previous}`,
    concurrent !== "" && `concurrent with ${concurrent}`,
    indeterminate && "had no response",
  );
  return flattenLines(
    relations.length > 0 && relations.join("; "),
    blockedAfter &&
      `if it comes after ${mention((other) => other.event === blockedAfter.event)}, ${formatReason(blockedAfter.why)}`,
  );
};
