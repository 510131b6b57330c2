import type { ActionOccurrence } from "../../spec/actionContext.ts";
import { toItf, type TlaValue } from "../../spec/value.ts";

/** Parses the label of a step, `<<occurrence number, <<arguments>>>>`. Returns null for any other value. */
export const parseStep = (value: TlaValue | null, occurrences: readonly ActionOccurrence[]) => {
  const [number, args] = value?.kind === "seq" ? value.elements : [];
  const occurrence = number?.kind === "int" ? occurrences[number.value - 1] : undefined;
  if (occurrence === undefined || args?.kind !== "seq") return null;
  return { action: occurrence.name, args: namedArguments(occurrence, args.elements) };
};

/** Returns the arguments of a step, keyed by parameter name. */
export const namedArguments = ({ args }: ActionOccurrence, values: readonly TlaValue[]) =>
  Object.fromEntries(
    args.flatMap(({ parameter }, index) => {
      const value = values[index];
      return value === undefined ? [] : [[parameter, toItf(value)] as const];
    }),
  );
