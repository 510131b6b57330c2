import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { smallIntOf, toItf, type TlaValue } from "../../spec/values/value.ts";
import { elementsOf } from "./states.ts";

/** Decodes the label of a step, `<<occurrence number, <<arguments>>, picks...>>`. Any other value has no occurrence. */
export const decodeLabel = (label: TlaValue | undefined, occurrences: readonly ActionOccurrence[]) => {
  const [number, args, ...picks] = elementsOf(label);
  const occurrence = occurrences[(smallIntOf(number) ?? 0) - 1];
  return { occurrence, args: elementsOf(args), ...(picks.length > 0 && { picks }) };
};

/** Returns the step of a label as a report shows it, or null if the value is not a label. */
export const parseStep = (label: TlaValue | null, occurrences: readonly ActionOccurrence[]) => {
  const { occurrence, args } = decodeLabel(label ?? undefined, occurrences);
  return occurrence === undefined
    ? null
    : { action: occurrence.name, args: namedArguments(occurrence, args) };
};

/** Returns the arguments of a step, keyed by parameter name. */
export const namedArguments = ({ args }: ActionOccurrence, values: readonly TlaValue[]) =>
  Object.fromEntries(
    args.flatMap(({ parameter }, index) => {
      const value = values[index];
      return value === undefined ? [] : [[parameter, toItf(value)] as const];
    }),
  );
