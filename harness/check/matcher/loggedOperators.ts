import { isPartialFunction, type LoggedValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { applicationText, operatorParameters } from "../../spec/syntax/loggableOperators.ts";
import { fromItf, quote, seq, set, type TlaValue } from "../../spec/values/value.ts";

// Applies operators to logged values: the predicates in `where`, and operators with parameters in `state`. The
// values stay data in the tables, and convert/checkOperators.ts has checked that the spec defines the names.

/** Returns each predicate of an event with the tuple of its operands. */
export const predicateOperands = (
  where: TraceEvent["where"],
  { model, modelValues }: LoadedSpec,
): readonly (readonly [name: string, operands: TlaValue])[] =>
  Object.entries(where ?? {}).map(([name, args]) => [
    name,
    seq(operatorParameters(name, model).map((parameter) => fromItf(args[parameter] ?? [], modelValues))),
  ]);

/** Returns the TLA+ sequence of `<<predicate number, operands>>` in an argument vector. */
export const predicatesInVector = (vector: string): string => `${vector}[Conf_Len(${vector})]`;

/** Every formula that applies an operator which an event names must be marked by this. */
export const guardedText = (name: string, formula: string): string =>
  `Conf_OfEvent(${quote(name)}, ${formula})`;

/** Defines `Conf_Satisfies`, which evaluates one `<<predicate number, operands>>`. */
export const satisfiesDefinition = (predicates: readonly string[], { model }: LoadedSpec): string => {
  const cases = predicates.map(
    (name, index) =>
      `Conf_p[1] = ${index + 1} -> ${guardedText(name, applicationText(name, "Conf_p[2]", model))}`,
  );
  return `Conf_Satisfies(Conf_p) == CASE ${cases.join(" [] ")}`;
};

/** Returns the set of points at which an operator is logged. */
export const loggedPoints = (logged: LoggedValue | undefined, { modelValues }: LoadedSpec): TlaValue =>
  set(
    logged !== undefined && isPartialFunction(logged)
      ? logged["#at"].map(([point]) => fromItf(point, modelValues))
      : [],
  );

/** Returns the TLA+ for a name in `state`. An operator with parameters becomes a function on the set `points`. */
export const loggedNameText = (name: string, points: string, { model }: LoadedSpec): string => {
  const { length } = operatorParameters(name, model);
  if (length === 0) return name;
  return `[Conf_point \\in ${points} |-> ${length === 1 ? `${name}(Conf_point)` : applicationText(name, "Conf_point", model)}]`;
};
