import { printValue, quote, type TlaValue, type ValueStyle } from "../values/value.ts";

/**
 * The names that a generated module uses for model values and long strings. Every generated name starts with
 * `Conf_`, and a spec that uses this prefix is rejected. Model values are accessed through generated
 * constants (`CONSTANT Conf_m1 = S1`), so they cannot collide with the spec's symbols.
 */
export interface ModelValueNames {
  readonly style: ValueStyle;
  /**
   * Maps each model value to its constant, in order of first use. The map is complete once all values have
   * been printed.
   */
  readonly constants: ReadonlyMap<string, string>;
  /** Maps each long string to the name of its definition, which all values share. */
  readonly strings: ReadonlyMap<string, string>;
}

export const RESERVED_PREFIX = "Conf_";

/**
 * Creates a collector for the model values and long strings of a generated module. Those in `preservedNames`
 * are not renamed.
 */
export const createModelValueNames = (preservedNames: readonly string[] = []): ModelValueNames => {
  const constants = new Map(preservedNames.map((name) => [name, name]));
  const strings = new Map<string, string>();
  const allocateName = (names: Map<string, string>, letter: string, key: string): string => {
    const name = names.get(key) ?? `${RESERVED_PREFIX}${letter}${names.size + 1}`;
    names.set(key, name);
    return name;
  };
  return {
    constants,
    strings,
    style: {
      modelValue: (name) => allocateName(constants, "m", name),
      transformText: encodeText,
      literal: (content) =>
        content.length <= MAX_LITERAL_LENGTH ? quote(content) : allocateName(strings, "s", content),
      negative: negativeLiteral,
      emptySequence: `${RESERVED_PREFIX}Empty`,
      functionValue: balancedFunction,
    },
  };
};

/** Returns the declarations that a generated module needs for the values that it uses. */
export const declarationLines = ({ constants, strings }: ModelValueNames): readonly string[] => [
  ...[...constants.values()].map((name) => `CONSTANT ${name}`),
  ...[...strings].map(([content, name]) => `${name} == ${joinedLiteral(content)}`),
];

/**
 * Encodes the characters that are unsafe in a module, in a form that no spec contains. SANY cannot read
 * backticks or characters beyond 8 bits, and control characters are unsafe unless TLA+ has an escape sequence
 * for them.
 */
const encodeText = (text: string): string =>
  text.replace(/Conf_u|[^\u0020-\u005f\u0061-\u007e\u00a0-\u00ff\t\n\f\r]{1,1000}/g, (match) =>
    match === "Conf_u" ? `${encodeUnits("C")}onf_u` : encodeUnits(match),
  );

const encodeUnits = (units: string): string =>
  `Conf_u${Buffer.from(units, "utf16le").swap16().toString("hex")}_`;

/** Restores the original strings of the trace in a text that TLC printed. */
export const decodeText = (text: string): string =>
  text.replace(/Conf_u((?:[0-9a-f]{4}){1,1000})_/g, (_, codes: string) =>
    Buffer.from(codes, "hex").swap16().toString("utf16le"),
  );

/** Returns whether a text may contain encoded characters. */
export const hasEncodedText = (text: string): boolean => text.includes("Conf_u");

/** Returns the string literal for use in text that is otherwise copied verbatim into a generated module. */
export const stringLiteral = (text: string): string => quote(encodeText(text));

/** Formats a value for use in a generated module. */
export const valueText = (value: TlaValue, names: Pick<ModelValueNames, "style">): string =>
  printValue(value, names.style);

/** Formats a sequence literal with one element per line. */
export const tupleText = (elements: readonly string[]): string =>
  elements.length === 0 ? "<< >>" : `<<\n  ${elements.join(",\n  ")}\n>>`;

/** Returns a disjunction in parentheses. */
export const disjunctionText = (formulas: readonly string[]): string =>
  `(${formulas.map((formula) => `(${formula})`).join(" \\/ ") || "FALSE"})`;

/** Formats a module from its name and the lines of its body. */
export const moduleText = (name: string, lines: readonly string[]): string =>
  [`---- MODULE ${name} ----`, ...lines, "====", ""].join("\n");

/**
 * Formats a negative number with a library operator, because the spec may not extend Integers. The operand
 * of a 32-bit integer has 32 bits too.
 */
const negativeLiteral = (value: bigint): string => `${RESERVED_PREFIX}Below(${-(value + 1n)})`;

/** The maximum length of a string literal. SANY's time to read a token is quadratic in the token's length. */
const MAX_LITERAL_LENGTH = 4000;

/** Formats a long string as a balanced concatenation of shorter literals. */
const joinedLiteral = (content: string): string => {
  if (content.length <= MAX_LITERAL_LENGTH) return quote(content);
  const middle = content.length >> 1;
  return `${RESERVED_PREFIX}Join(${joinedLiteral(content.slice(0, middle))}, ${joinedLiteral(content.slice(middle))})`;
};

/**
 * Formats a function with the library's versions of `:>` and `@@`, as a balanced tree that keeps the nesting
 * shallow.
 */
const balancedFunction = (entries: readonly (readonly [string, string])[]): string => {
  const [first] = entries;
  if (first !== undefined && entries.length === 1) return `${RESERVED_PREFIX}Pair(${first[0]}, ${first[1]})`;
  const middle = entries.length >> 1;
  const [left, right] = [entries.slice(0, middle), entries.slice(middle)].map(balancedFunction);
  return `${RESERVED_PREFIX}Merge(${left ?? ""}, ${right ?? ""})`;
};

/**
 * The standard modules that generated modules can access through instances such as `Conf_Naturals`, if the
 * spec uses them.
 */
export const LIBRARY_INSTANCES = [
  ...["Naturals", "Integers", "Reals", "Sequences", "FiniteSets", "Bags"],
  ...["TLC", "TLCExt", "Json", "Randomization"],
] as const;

/**
 * Returns the instance definitions for the standard modules among the spec's `modules`. Unused standard
 * modules are omitted, because TLC confuses a variable with a standard operator of the same name.
 */
export const standardInstances = (modules: readonly string[]): readonly string[] =>
  LIBRARY_INSTANCES.filter((module) => modules.includes(module)).map(
    (module) => `${RESERVED_PREFIX}${module} == INSTANCE ${module}`,
  );
