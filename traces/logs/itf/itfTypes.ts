/**
 * A type from Apalache's `varTypes`. Only the type tells a variant from a record with the fields `tag` and
 * `value`, because ITF writes both in the same way.
 */
export interface ItfType {
  readonly kind: "variant" | "record" | "other";
  /**
   * The types of the components: by tag, field name or tuple index, as `element` for a set or a sequence, and
   * as `key` and `value` for a function.
   */
  readonly parts: ReadonlyMap<string, ItfType | undefined>;
}

const MAX_TYPE_LENGTH = 100_000;

/** Parses a type such as `Int -> Set(Ping(Str) | Stop(UNIT))`. Returns undefined if it has no known components. */
export const parseItfType = (source: unknown): ItfType | undefined => {
  if (typeof source !== "string" || source.length > MAX_TYPE_LENGTH) return undefined;
  const text = source.trim();
  const [key, ...range] = splitAt("->", text);
  if (range.length > 0) return typeOf("other", Object.entries({ key, value: range.join("->") }));
  if (text.startsWith("(")) return parseItfType(text.slice(1, -1));
  if (text.startsWith("<<")) return typeOf("other", Object.entries(splitAt(",", text.slice(2, -2))));
  if (/^[{[]/.test(text))
    return typeOf("record", namedParts(splitAt(",", text.slice(1, -1)), /^(\w+)\s*:(.*)$/s));
  const options = namedParts(splitAt("|", text), /^(\w+)\((.*)\)$/s);
  const [name, element] = options[0] ?? [];
  if (name === undefined) return undefined;
  const isCollection = options.length === 1 && (name === "Set" || name === "Seq");
  return isCollection ? typeOf("other", [["element", element]]) : typeOf("variant", options);
};

type Parts = readonly (readonly [name: string, type: string | undefined])[];

const typeOf = (kind: ItfType["kind"], parts: Parts): ItfType => ({
  kind,
  parts: new Map(parts.map(([name, type]) => [name, parseItfType(type)])),
});

const namedParts = (texts: readonly string[], pattern: RegExp): Parts =>
  texts.flatMap((text) => {
    const [, name, type] = pattern.exec(text.trim()) ?? [];
    return name === undefined ? [] : [[name, type] as const];
  });

/** Splits a type at the separators that are outside all brackets. */
const splitAt = (separator: "->" | "," | "|", text: string): readonly string[] => {
  const parts: string[] = [];
  let start = 0;
  let depth = 0;
  for (const { 0: token, 1: opening, 2: closing, index } of text.matchAll(
    /->|[,|]|(<<|[([{])|(>>|[)\]}])/g,
  )) {
    if (opening !== undefined) depth += 1;
    if (closing !== undefined) depth -= 1;
    if (token !== separator || depth > 0) continue;
    parts.push(text.slice(start, index));
    start = index + token.length;
  }
  return [...parts, text.slice(start)];
};
