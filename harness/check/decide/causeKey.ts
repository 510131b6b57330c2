import { QUOTED } from "../../../traces/format/jsonValue.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { collectReachable, type SpecModel } from "../../spec/syntax/expression.ts";
import type { Divergence, DivergenceReason, TraceReport } from "../checkReport.ts";
import { leadingReasons } from "../explain/leadingReasons.ts";

/** What is known about a check when its failures are compared. */
export interface KeyOptions {
  /** The strings and field names in the spec. Any other name is an id. A blob may lack them. */
  readonly literals?: ReadonlySet<string> | undefined;
  /** Whether there are too many failures to read them all, so that a key has to say more about the cause. */
  readonly isMany: boolean;
}

export const literalsOf = memoizeByIdentity((model: SpecModel): ReadonlySet<string> => {
  const bodies = [...model.definitions.values()].map(({ body }) => body);
  const { expressions } = collectReachable(bodies, model);
  return new Set(expressions.flatMap((part) => (part.kind === "string" ? [part.text] : [])).sort());
});

/**
 * Returns a key that is equal for runs that fail for the same cause, whatever their ids and lines, or undefined if
 * the run is to be reported on its own.
 */
export const causeKey = (report: Omit<TraceReport, "file">, options: KeyOptions): string | undefined => {
  const { verdict, divergence, mismatch, cause, fault, reason = "" } = report;
  if (divergence !== undefined)
    return divergence.why.length > 0 || options.isMany ? divergenceKey(divergence, options) : undefined;
  if (report.doubt !== undefined && mismatch === undefined) return JSON.stringify([cause, report.doubt]);
  if (!options.isMany) return undefined;
  const detail = mismatch ? divergenceKey(mismatch, options) : withoutIds(reason);
  return JSON.stringify([verdict, cause, fault?.action, detail]);
};

const divergenceKey = (divergence: Divergence, options: KeyOptions): string => {
  const { action, anomaly, event, unmet } = divergence;
  const reasons = [...new Set(leadingReasons(divergence).map((reason) => reasonKey(reason, options)))].sort();
  // The event at which an obligation expires has nothing to do with it, and most of many runs lack their anomaly.
  if (options.isMany) return JSON.stringify([unmet?.by ?? action, reasons]);
  const conflict = anomaly?.operations.filter(({ conflicts }) => conflicts) ?? [];
  const isInConflict = conflict.length > 1 && conflict.some((operation) => operation.event === event);
  return JSON.stringify([action, isInConflict, reasons]);
};

/** Identifies the false condition or the differing part of the state. */
const reasonKey = (reason: DivergenceReason, options: KeyOptions): string => {
  switch (reason.kind) {
    case "guard": {
      // `phase = "open"` fails for one cause in the phase "new", and for another in the phase "closed".
      const values = reason.conjunct.includes('"') ? Object.values(reason.values) : [];
      return JSON.stringify([
        reason.at,
        reason.calls,
        values.filter((value) => isEnumerated(value, options)),
      ]);
    }
    case "state": {
      const values = [reason.expected, reason.logged];
      const isNamed = values.every((value) => isEnumerated(value, options));
      return JSON.stringify([withoutIndexes(reason.path, options), isNamed && values]);
    }
    case "law":
      return JSON.stringify([reason.name, reason.broken?.at, reason.broken?.calls]);
    case "disabled":
      // The values follow the colon.
      return JSON.stringify([reason.action, reason.at ?? reason.message.split(":", 1)]);
    case "evaluation":
      return withoutIds(reason.message);
  }
};

/** Returns whether a value in TLA+ syntax is a word of the spec. A string such as "c1" names an id even there. */
const isEnumerated = (value: string, { literals, isMany }: KeyOptions): boolean =>
  isMany && /^"\D*"$/.test(value) && literals?.has(value.slice(1, -1)) === true;

/** Gives `log[S1][2].term` and `log[S2][7].term` the same text, and also `owner.job17` and `owner.job18`. */
const withoutIndexes = (path: string, { literals }: KeyOptions): string =>
  path
    .replace(/^\(.* ((?:added to|removed from) .*)\)$/s, "$1")
    .replaceAll(/\[[^[\]]*(?:\[[^\]]*\][^[\]]*)*\]/g, "[]")
    .replaceAll(/\.(\w+)/g, (field, name: string) => (literals?.has(name) === false ? "[]" : field));

/** Removes strings, and words that contain a digit, such as numbers and locations. */
const withoutIds = (text: string): string =>
  text.replaceAll(new RegExp(String.raw`${QUOTED}|[^\s"]+`, "g"), (word) =>
    /["\d]/.test(word) ? "_" : word,
  );
