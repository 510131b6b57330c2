import { isCompleteValue, type ItfValue } from "../../../traces/format/itf.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { fromItf, int, interpretationsOf, seq, type TlaValue } from "../../spec/values/value.ts";
import { startEvents } from "../convert/loggedStart.ts";
import { loggedEntries } from "./requiredValue.ts";
import { tuple } from "./tlaText.ts";
import type { ValueEncoder } from "./valueEncoder.ts";

// A logged start is an initial state of the spec in which the logged parts are replaced. The Init events are then
// matched against it as usual, which detects logs that contradict each other and keys that do not exist.

/** A variable, or the part of it that `keys` select, and its value at the start. */
export interface StartPart {
  readonly variable: string;
  readonly keys: readonly TlaValue[];
  readonly value: TlaValue;
}

/** Returns the parts that the Init events replace. */
export const startParts = (events: readonly LocatedEvent[], spec: DeclaredSpec): readonly StartPart[] => {
  const decode = (value: ItfValue): TlaValue => fromItf(value, spec.modelValues);
  const partsOf = (variable: string, keys: readonly TlaValue[], logged: ItfValue): readonly StartPart[] => {
    if (isCompleteValue(logged)) return [{ variable, keys, value: decode(logged) }];
    // A form such as #size does not determine a value, and is only checked.
    if (Object.keys(logged).some((key) => /^#(?!at$|map$|tup$)/.test(key))) return [];
    return loggedEntries(logged, decode).entries.flatMap(([key, image]) =>
      partsOf(variable, [...keys, key], image),
    );
  };
  return startEvents(events, spec)
    .flatMap(({ event }) => Object.entries(event.state ?? {}))
    .filter(([variable]) => spec.model.variables.some(({ name }) => name === variable))
    .flatMap(([variable, logged]) => partsOf(variable, [], logged));
};

/**
 * Encodes parts as `<<paths, patterns, interpretations>>`. A path consists of the patterns of the keys that lead to
 * a part from the tuple of all variables. An interpretation has the values of all parts; there are several if a name
 * may be either a model value or a string.
 */
export const encodeStartParts = (
  parts: readonly StartPart[],
  { model }: LoadedSpec,
  { print, pattern }: ValueEncoder,
): string => {
  const patterns = (values: readonly TlaValue[]): string => tuple(values.map(pattern));
  const paths = parts.map(({ variable, keys }) =>
    patterns([int(model.variables.findIndex(({ name }) => name === variable) + 1), ...keys]),
  );
  const values = parts.map(({ value }) => value);
  return tuple([tuple(paths), patterns(values), tuple(interpretationsOf(seq(values)).map(print))]);
};

/**
 * Returns the predicate for a logged start, whose encoded parts are `parts`. `initActions` are actions that lead to
 * initial states, of which the first that is enabled is used. `onInitialStart` is evaluated if one of these states has
 * all the logged parts.
 *
 * TLC cannot assign a variable twice, so the initial states are first collected in a register, as a side effect of
 * evaluating ENABLED. An initial state is dropped if another one agrees with the log in the same parts and more. A
 * log that does start in an initial state therefore keeps the relations between the variables that Init requires.
 */
export const startPredicateText = (
  { model }: LoadedSpec,
  parts: string,
  initActions: readonly string[],
  onInitialStart: string,
): string => {
  const register = "Conf_Begun";
  const state = tuple(model.variables.map(({ name }) => `${name}'`));
  const store = `Conf_SetRegister(${register}, Conf_Append(Conf_Register(${register}), ${state}))`;
  const collect = initActions.map(
    (action) =>
      `(IF Conf_Len(Conf_Register(${register})) = 0 THEN ~ ENABLED (${action} /\\ ${store} /\\ FALSE) ELSE TRUE)`,
  );
  return [
    `(LET Conf_paths == ${parts}[1]`,
    "  RECURSIVE Conf_Agrees(_, _, _), Conf_Replaced(_, _, _, _)",
    // Conf_v is the value that the first Conf_d keys of a path lead to.
    "  Conf_Agrees(Conf_v, Conf_d, Conf_p) ==",
    `    IF Conf_d = Conf_Len(Conf_paths[Conf_p]) THEN Conf_Is(Conf_v, ${parts}[2][Conf_p])`,
    "    ELSE Conf_IsFunction(Conf_v) /\\ \\E Conf_k \\in DOMAIN Conf_v :",
    "      Conf_Is(Conf_k, Conf_paths[Conf_p][Conf_Inc(Conf_d)]) /\\ Conf_Agrees(Conf_v[Conf_k], Conf_Inc(Conf_d), Conf_p)",
    "  Conf_Differing(Conf_v) == {Conf_p \\in DOMAIN Conf_paths : ~ Conf_Agrees(Conf_v, 0, Conf_p)}",
    "  Conf_Replaced(Conf_v, Conf_d, Conf_ps, Conf_values) ==",
    "    IF \\E Conf_p \\in Conf_ps : Conf_Len(Conf_paths[Conf_p]) = Conf_d",
    "    THEN Conf_values[CHOOSE Conf_p \\in Conf_ps : Conf_Len(Conf_paths[Conf_p]) = Conf_d]",
    "    ELSE IF Conf_ps = {} \\/ ~ Conf_IsFunction(Conf_v) THEN Conf_v",
    "    ELSE [Conf_k \\in DOMAIN Conf_v |-> Conf_Replaced(Conf_v[Conf_k], Conf_Inc(Conf_d),",
    "      {Conf_p \\in Conf_ps : Conf_Is(Conf_k, Conf_paths[Conf_p][Conf_Inc(Conf_d)])}, Conf_values)]",
    `IN (${[`Conf_SetRegister(${register}, <<>>)`, ...collect].join(" /\\ ")}) = TRUE /\\`,
    `  \\E Conf_states \\in {Conf_Register(${register})} :`,
    "  \\E Conf_differences \\in {{Conf_Differing(Conf_states[Conf_n]) : Conf_n \\in DOMAIN Conf_states}} :",
    `  (IF {} \\in Conf_differences THEN ${onInitialStart} ELSE TRUE) /\\`,
    "  \\E Conf_n \\in DOMAIN Conf_states : \\E Conf_ps \\in {Conf_Differing(Conf_states[Conf_n])} :",
    "    (\\A Conf_qs \\in Conf_differences : Conf_qs \\subseteq Conf_ps => Conf_qs = Conf_ps) = TRUE /\\",
    `    \\E Conf_i \\in DOMAIN ${parts}[3] : \\E Conf_s \\in {Conf_Replaced(Conf_states[Conf_n], 0, Conf_ps, ${parts}[3][Conf_i])} :`,
    `      ${model.variables.map(({ name }, index) => `${name} = Conf_s[${index + 1}]`).join(" /\\ ")})`,
  ].join("\n      ");
};
