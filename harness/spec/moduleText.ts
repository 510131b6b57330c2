import { PRINT_MARK } from "../tlc/knownOutputs.ts";
import {
  partsOf,
  printValue,
  quote,
  record,
  string,
  type TlaValue,
  type ValueStyle,
  withParts,
} from "./value.ts";

/**
 * Text for generated modules. Every name starts with `Conf_`; a spec that uses the prefix is refused. Model values are
 * accessed through our own declared constants (`CONSTANT Conf_m1 = S1`), so they cannot collide with the spec's
 * symbols.
 */
export interface ModelValueNames {
  readonly style: ValueStyle;
  /** Model value -> declared constant, in order of first use; complete once all text is printed. */
  readonly constants: ReadonlyMap<string, string>;
  /** The content of each long string -> its definition, which all values share. */
  readonly strings: ReadonlyMap<string, string>;
}

export const RESERVED_PREFIX = "Conf_";

/** Collects the model values and the long strings that a generated module mentions. Those in `own` keep their names. */
export const createModelValueNames = (own: readonly string[] = []): ModelValueNames => {
  const constants = new Map(own.map((name) => [name, name]));
  const strings = new Map<string, string>();
  const nameIn = (names: Map<string, string>, letter: string, key: string): string => {
    const name = names.get(key) ?? `${RESERVED_PREFIX}${letter}${names.size + 1}`;
    names.set(key, name);
    return name;
  };
  return {
    constants,
    strings,
    style: {
      modelValue: (name) => nameIn(constants, "m", name),
      text: encodeText,
      literal: (content) =>
        content.length <= LONGEST_LITERAL ? quote(content) : nameIn(strings, "s", content),
      negative,
      emptySequence: `${RESERVED_PREFIX}Empty`,
      functionValue: balancedFunction,
    },
  };
};

/** What a generated module declares for the values that it mentions. */
export const declarationLines = ({ constants, strings }: ModelValueNames): readonly string[] => [
  ...[...constants.values()].map((name) => `CONSTANT ${name}`),
  ...[...strings].map(([content, name]) => `${name} == ${joinedLiteral(content)}`),
];

/**
 * SANY cannot read backticks or characters beyond 8 bits, and control characters are unsafe. A string of the trace that
 * contains any of them is encoded in a form that no spec contains. TLA+ has escapes for five of them.
 */
const encodeText = (text: string): string =>
  text.replace(/Conf_u|[^\u0020-\u005f\u0061-\u007e\u00a0-\u00ff\t\n\f\r]{1,1000}/g, (found) =>
    found === "Conf_u" ? `${encodeUnits("C")}onf_u` : encodeUnits(found),
  );

const encodeUnits = (units: string): string =>
  `Conf_u${Buffer.from(units, "utf16le").swap16().toString("hex")}_`;

const decodeText = (text: string): string =>
  text.replace(/Conf_u((?:[0-9a-f]{4}){1,1000})_/g, (_, codes: string) =>
    Buffer.from(codes, "hex").swap16().toString("utf16le"),
  );

/** Whether a text may contain such strings. */
export const hasEncoded = (text: string): boolean => text.includes("Conf_u");

/** The literal of a string in a text that is otherwise copied into a generated module. */
export const stringLiteral = (text: string): string => quote(encodeText(text));

/** A value that TLC printed, with the original strings of the trace. */
export const decodeStrings = (value: TlaValue): TlaValue => {
  if (value.kind === "string") return string(decodeText(value.value));
  if (value.kind === "record")
    return record(value.fields.map(([name, field]) => [decodeText(name), decodeStrings(field)]));
  return withParts(value, partsOf(value).map(decodeStrings));
};

/** Text of a value inside a generated module. */
export const valueText = (value: TlaValue, names: ModelValueNames): string => printValue(value, names.style);

/** A sequence literal, one element per line. */
export const tupleText = (elements: readonly string[]): string =>
  elements.length === 0 ? "<< >>" : `<<\n  ${elements.join(",\n  ")}\n>>`;

/** A module with its declarations in order. */
export const moduleText = (name: string, lines: readonly string[]): string =>
  [`---- MODULE ${name} ----`, ...lines, "====", ""].join("\n");

/** The spec may only know natural numbers, and TLC cannot parse its own smallest integer. */
const negative = (value: number): string => `${RESERVED_PREFIX}Below(${-(value + 1)})`;

/** The time that SANY takes to read a token grows with the square of its length. */
const LONGEST_LITERAL = 4000;

/** A long string is joined from its halves, and so on. */
const joinedLiteral = (content: string): string => {
  if (content.length <= LONGEST_LITERAL) return quote(content);
  const middle = content.length >> 1;
  return `${RESERVED_PREFIX}Join(${joinedLiteral(content.slice(0, middle))}, ${joinedLiteral(content.slice(middle))})`;
};

/** `:>` and `@@` of the library module, balanced so that large functions do not nest deeply. */
const balancedFunction = (entries: readonly (readonly [string, string])[]): string => {
  const [only] = entries;
  if (only !== undefined && entries.length === 1) return `${RESERVED_PREFIX}Pair(${only[0]}, ${only[1]})`;
  const middle = entries.length >> 1;
  const [left, right] = [entries.slice(0, middle), entries.slice(middle)].map(balancedFunction);
  return `${RESERVED_PREFIX}Merge(${left ?? ""}, ${right ?? ""})`;
};

/** Standard modules that generated modules can access as `Conf_Naturals!..`, if a module of the spec uses them. */
export const LIBRARY_INSTANCES = [
  ...["Naturals", "Integers", "Reals", "Sequences", "FiniteSets", "Bags"],
  ...["TLC", "TLCExt", "Json", "Randomization"],
] as const;

/**
 * Makes them accessible. `modules` are the spec's; a standard module that it does not use is best left out: TLC mistakes
 * a variable for an operator of the same name.
 */
export const standardInstances = (modules: readonly string[]): readonly string[] =>
  LIBRARY_INSTANCES.filter((module) => modules.includes(module)).map(
    (module) => `${RESERVED_PREFIX}${module} == INSTANCE ${module}`,
  );

const MARKED = new RegExp(`^"<<\\\\"${PRINT_MARK}\\\\", (.*)>>"$`, "s");

/** The text of the value that a generated module printed on this line; null for a line that the spec printed. */
export const unmarked = (line: string): string | null => {
  const inner = MARKED.exec(line)?.[1];
  return inner === undefined ? null : `"${inner}"`;
};

const SHOWN = new RegExp(`^<<\\s*"${PRINT_MARK}",(.*)>>$`, "s");

/** The text of the value that a generated module printed by `Conf_Show`; null for a line that the spec printed. */
export const unmarkedValue = (line: string): string | null => SHOWN.exec(line)?.[1] ?? null;
