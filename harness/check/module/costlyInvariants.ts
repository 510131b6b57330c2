import { impureIn } from "../../spec/actionContext.ts";
import { reachOf, type SpecModel } from "../../spec/expression.ts";
import type { Property } from "../../spec/properties.ts";
import { ownName } from "../../spec/scope.ts";
import type { Registers } from "../../spec/writeModule.ts";

// An invariant that compares all logs of all servers takes longer than any step, and most steps change no log. So it is
// only evaluated again when a variable that it reads has changed. Conf_Follower.tla explains the names.

/** TLC keeps every text in memory. After so many characters, all invariants are evaluated in every state. */
const ROOM = 32_000_000;

/** The conjunction of the conditions on a state. `check` makes a conjunct of a text that says whether one holds. */
export const stateConditions = (
  properties: readonly Property[],
  { model, registers }: { readonly model: SpecModel; readonly registers: Registers },
  check: (property: Property) => string,
): { readonly around: string; readonly conjuncts: readonly string[] } => {
  const reads = properties.map((property) => readIfCostly(property, model));
  const watched = [...new Set(reads.flat())];
  if (watched.length === 0) return { around: "", conjuncts: properties.map(check) };
  registers.take("Conf_Held", `<<<<>>, ${ROOM}>>`);
  const texts = watched.map((name) => `Conf_Text(${name})`);
  const conjuncts = properties.map((property, index) => {
    const places = reads[index]?.map((name) => watched.indexOf(name) + 1) ?? [];
    const known = `Conf_IsAsHeld(Conf_Held, Conf_now, {${places.join(", ")}})`;
    return check(places.length === 0 ? property : { ...property, text: `${known} \\/ (${property.text})` });
  });
  return {
    around: `\\E Conf_now \\in {Conf_IfRoom(Conf_Held, <<${texts.join(", ")}>>)} :`,
    conjuncts: [...conjuncts, "Conf_NoteHeld(Conf_Held, Conf_now)"],
  };
};

/**
 * The variables that decide a condition. None if it is as quick as a comparison of their values, or if it may depend on
 * more than them.
 */
const readIfCostly = ({ expression }: Property, model: SpecModel): readonly string[] => {
  const { expressions, symbols } = reachOf([expression], model);
  const bound = expressions.flatMap((part) => (part.kind === "apply" ? part.bound : []));
  const isUnknown =
    impureIn([expression], model).length > 0 ||
    expressions.some((part) => part.kind === "opaque" && part.level > 0) ||
    [...symbols].some((uid) => /^TLC[GS]et$/u.test(ownName(model.definitions.get(uid)?.name ?? "")));
  if (isUnknown || bound.flatMap(({ uids }) => uids).length < 2) return [];
  return model.variables.filter(({ uid }) => symbols.has(uid)).map(({ name }) => name);
};
