import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { textOfModule } from "../../spec/modules.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { moduleCode } from "../../spec/readInput.ts";
import { isIdentifier, printValue, quote, type TlaValue, type ValueStyle } from "../../spec/value.ts";

// The text of a witness is for people, so its names are ordinary words. A name that the spec uses gets underscores.

export interface WitnessNames {
  /** The name of one of the witness's own modules, variables, definitions or parameters. */
  readonly own: (wanted: string) => string;
  /** TLA+ text of a value, for the data module. */
  readonly value: (value: TlaValue) => string;
  /** Gives readable names to the generated symbols of a printed expression. `fixed` has the text for some of them. */
  readonly readable: (text: string, fixed?: ReadonlyMap<string, string>) => string;
  /** Model value -> the constant that stands for it. Complete once all values are printed. */
  readonly modelValues: ReadonlyMap<string, string>;
  /** Standard module -> the name of its instance. Complete once all expressions are printed. */
  readonly instances: ReadonlyMap<string, string>;
}

/** A string literal, or a symbol that `printExpression` has generated. */
const GENERATED = /"(?:[^"\\]|\\.)*"|\bConf_(?:b(\d+)\w*|f_\w+|(\w+)(?=!))/g;

/** What the modules that the data module instantiates define. */
const STANDARD_NAMES =
  "Nat Int Seq Len Append Head Tail SubSeq SelectSeq Print PrintT Assert JavaTime TLCGet TLCSet Permutations SortSeq RandomElement Any ToString TLCEval";

export const createWitnessNames = ({ model, modules }: LoadedSpec): WitnessNames => {
  const code = model.modules.map((module) => moduleCode(textOfModule(modules, module))).join("\n");
  const globals = new Set([
    ...[...model.named.keys()].map((name) => name.replace(/!.*/, "")),
    ...[...model.constants, ...model.variables].map(({ name }) => name),
    // SANY's model has no names of theorems and assumptions.
    ...[...code.matchAll(/\b(?:THEOREM|LEMMA|PROPOSITION|COROLLARY|ASSUME|ASSUMPTION|AXIOM)\s+(\w+)/g)].map(
      ([, name = ""]) => name,
    ),
  ]);
  // TLC confuses a variable or constant with any symbol of the same name, even a bound one in another module.
  const taken = new Set([
    ...[...globals, ...model.modules, ...modules.byName.keys(), ...STANDARD_NAMES.split(" ")],
    ...[...model.parameters.values(), ...model.definitions.values()].map(({ name }) => name),
    ...(code.replaceAll(/"(?:[^"\\\n]|\\.)*"/g, "").match(/\w+/g) ?? []),
  ]);
  const ours = new Set<string>();
  const nameIn = (names: Map<string, string>, key: string, wanted = key): string => {
    const name = names.get(key) ?? unused(wanted, (one) => taken.has(one) || ours.has(one));
    names.set(key, name);
    ours.add(name);
    return name;
  };
  const [own, modelValues, instances] = [
    new Map<string, string>(),
    new Map<string, string>(),
    new Map<string, string>(),
  ];
  const style = plainStyle((name) => nameIn(modelValues, name));
  const readable: WitnessNames["readable"] = (text, fixed = new Map()) => {
    const bound = new Map(fixed);
    return text.replace(GENERATED, (token, uid?: string, module?: string) => {
      if (token.startsWith('"')) return token;
      if (module !== undefined) return nameIn(instances, module, `Standard${module}`);
      const wanted = (model.parameters.get(uid ?? "") ?? model.definitions.get(uid ?? ""))?.name ?? "op";
      const others = [...bound.values()];
      const name =
        bound.get(token) ??
        unused(wanted, (one) => globals.has(one) || ours.has(one) || others.includes(one));
      bound.set(token, name);
      return name;
    });
  };
  return {
    own: (wanted) => nameIn(own, wanted),
    value: (value) => printValue(value, style),
    readable,
    modelValues,
    instances,
  };
};

const unused = (wanted: string, isTaken: (name: string) => boolean): string => {
  let name = isIdentifier(wanted) ? wanted : `x${wanted.replaceAll(/\W/g, "_")}`;
  while (isTaken(name)) name += "_";
  return name;
};

const plainStyle = (modelValue: ValueStyle["modelValue"]): ValueStyle => ({
  modelValue,
  // The same strings as in the search, so that the spec computes the same results.
  text: createModelValueNames().style.text,
  literal,
  // TLC cannot parse its own smallest integer.
  negative: (value) => (value === -(2 ** 31) ? `(${value + 1} - 1)` : String(value)),
  emptySequence: "<<>>",
  functionValue,
});

/** The time that SANY takes to read a token grows with the square of its length. */
const LONGEST_LITERAL = 4000;

const literal = (content: string): string => {
  if (content.length <= LONGEST_LITERAL) return quote(content);
  const middle = content.length >> 1;
  return `(${literal(content.slice(0, middle))} \\o ${literal(content.slice(middle))})`;
};

/** SANY and TLC use the stack for each operand of a chain. */
const LONGEST_CHAIN = 16;

const functionValue: ValueStyle["functionValue"] = (entries) => {
  if (entries.length <= LONGEST_CHAIN)
    return `(${entries.map(([key, image]) => `${key} :> ${image}`).join(" @@ ")})`;
  const middle = entries.length >> 1;
  return `(${functionValue(entries.slice(0, middle))} @@ ${functionValue(entries.slice(middle))})`;
};

/**
 * Any text as part of a one-line comment. Characters that could end the comment, begin another one, or look like the
 * border of a module or a PlusCal algorithm are written as `<U+000A>`, and so is all that is not printable ASCII.
 */
export const commentText = (text: string): string =>
  text.replace(
    /[^ -_a-~]|(?<=\()\*|\*(?=\))|(?<=-)-|(?<==)=|^[*=-]|\*$/gu,
    (character) => `<U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}>`,
  );
