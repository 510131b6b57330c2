import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import type { EnabledAction } from "../../checkReport.ts";
import { nameOf, scalarsOf } from "./neededArguments.ts";
import type { ForcedStep } from "./whatIf.ts";

// If the request that a logged response needs is gone, an older request would produce that response too, as if its
// conditions were true. These conditions are not the reason.

/** A field of a silent step's argument, with the value that it should have. */
export interface NeededField {
  readonly parameter: string;
  readonly field: string;
  readonly value: string | number;
}

/**
 * Returns the field by which a forced step evidently handles another element than the event needs: a forced condition
 * compares it with the value that the event logs for a field of that name, as in `m.term = term[i]`.
 */
export const findNeededField = (
  { step, parts }: ForcedStep,
  logged: EnabledAction["args"],
): NeededField | undefined => {
  const loggedScalars = [...scalarsOf(logged)];
  for (const [path, actual] of scalarsOf(step.args)) {
    const [parameter = "", field] = path.split(".");
    const [, value = actual] = loggedScalars.find(([source]) => nameOf(source) === field) ?? [];
    if (field === undefined || value === actual) continue;
    const isCompared = parts.some(({ condition }) => {
      const terms = Object.entries(condition.values);
      return (
        terms.some(([term, text]) => term.endsWith(`.${field}`) && denotes(text, actual)) &&
        terms.some(([, text]) => denotes(text, value))
      );
    });
    if (isCompared) return { parameter, field, value };
  }
  return undefined;
};

/** A name may be a string or a model value. */
const denotes = (text: string, value: string | number): boolean =>
  text === String(value) || text === JSON.stringify(value);

/** Returns a step for any element that has the needed field. */
export const withNeededField = (
  { action, args }: EnabledAction,
  { parameter, field, value }: NeededField,
): TraceEvent => ({ seq: 0, action, args: { ...args, [parameter]: { "#at": [[field, value]] } } });
