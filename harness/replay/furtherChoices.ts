import { memoizeByIdentity } from "../common/collections.ts";
import type { SpecAction } from "./driver.ts";

// Drivers rely on `args` having only the choices of an action's first quantifiers. The engine keeps the further choices
// among the arguments too, under names that TLA+ cannot have, and a driver receives them only in `choices`.

const PREFIX = "choices.";

type Arguments = SpecAction["args"];

export const furtherChoiceName = (name: string): string => PREFIX + name;

export const isFurtherChoice = (name: string): boolean => name.startsWith(PREFIX);

/** Returns only the further choices, under their names in the spec. */
export const furtherChoicesIn = (args: Arguments): Arguments =>
  Object.fromEntries(
    Object.entries(args).flatMap(([name, value]) =>
      isFurtherChoice(name) ? [[name.slice(PREFIX.length), value]] : [],
    ),
  );

const omitFurther = memoizeByIdentity((args: Arguments): Arguments =>
  Object.fromEntries(Object.entries(args).filter(([name]) => !isFurtherChoice(name))),
);

export const withoutFurtherChoices = (args: Arguments): Arguments => {
  for (const name in args) if (isFurtherChoice(name)) return omitFurther(args);
  return args;
};

const choicesByArguments = new WeakMap<Arguments, Arguments | undefined>();

/** Returns all values that a step chooses inside its action, or undefined if it has none. */
export const choicesOf = ({ args, own }: SpecAction): Arguments | undefined => {
  if (own === undefined) return undefined;
  if (!choicesByArguments.has(args)) {
    const entries = Object.entries(args)
      .filter(([name]) => own.includes(name))
      .map(([name, value]) => [name.replace(PREFIX, ""), value] as const);
    choicesByArguments.set(args, entries.length === 0 ? undefined : Object.fromEntries(entries));
  }
  return choicesByArguments.get(args);
};
