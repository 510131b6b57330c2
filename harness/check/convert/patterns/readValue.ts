import { isIPv6 } from "node:net";
import { MAX_DIGITS } from "../../../../traces/format/itf.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { unquote } from "../../../../traces/logs/logfmt.ts";
import { escapePattern } from "../../../../traces/logs/patterns/parsePattern.ts";
import {
  LineError,
  namedKindOf,
  parseGroup,
  splitAtCommas,
  splitEntry,
  splitItems,
  ValueScanner,
  type Group,
} from "../../../../traces/logs/patterns/printedValues.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import type { MappingPlan } from "../values/mappingPlan.ts";
import { isNoneName, typesOf, ValueClass, type Literal } from "../values/valueClass.ts";

// A line does not say whether 4711 is a number or a name, so a value gets the type that the spec has in its place.

/** What the spec says about the values in one place. */
const describe = memoizeByIdentity((place: ValueClass) => {
  const { modelValues, literals, elementOf, fields } = place.facts;
  const types = typesOf(place);
  const names = new Set([...modelValues, ...[...literals].filter((literal) => typeof literal === "string")]);
  const isComposite = place.parts.length > 0;
  // Constants that are sets of model values or of ids have no type.
  const isUntyped = types.length === 0 && !isComposite;
  return {
    names,
    nones: [...names].filter(isNoneName),
    isComposite,
    isList: place.facts.item !== undefined && ![...fields.keys()].some((field) => typeof field === "string"),
    isOfConstant: elementOf.size > 0,
    isVariant: fields.has("tag") && fields.has("value"),
    isUnknown: isUntyped && elementOf.size === 0,
    hasNumbers: types.includes("number"),
    hasBooleans: types.includes("boolean"),
    hasStrings: isUntyped || types.includes("string"),
  };
});

export const UNKNOWN_PLACE: ValueClass = new ValueClass();

const NULL_WORDS: ReadonlySet<string> = new Set(["None", "null", "nil", "<nil>", "Optional.empty"]);

/** These may also be ordinary strings, so they mean "none" only where the spec has such a value. */
const OTHER_NULL_WORD =
  /^(?:[<(]?(?:none|null|nil|nothing|undef(?:ined)?|nullptr|(?:std::)?nullopt)[>)]?|Optional(?:Int|Long|Double)?\.(?:empty|absent)(?:\(\))?|\(\*[\w.]+\)\(nil\)|%!\w\(<nil>\))$/i;

/** These may be text, but are no ids. */
const NO_ID = /^(?:-+|n\/a|[<(](?:empty|unset)[>)])$/i;

const UNCLEAR_NULL_WORD = /^(?:|\?|-1|empty|unset|absent|unknown|nobody|no-?one)$/i;

export const isOptionText = (text: string): boolean =>
  OPTION_NAME.test(/^[\w.]+(?=[([])/.exec(text)?.[0] ?? "");

export const mayMeanNone = (text: string): boolean =>
  OTHER_NULL_WORD.test(text) || NO_ID.test(text) || UNCLEAR_NULL_WORD.test(text);

export const isSpecName = (name: string, place: ValueClass): boolean => describe(place).names.has(name);

/** Returns whether a string may stand for the spec's value for "none". */
export const mayBeNone = (value: string, place: ValueClass): boolean =>
  describe(place).nones.length > 0 && mayMeanNone(value);

/** Returns whether a word that `ValueReader` takes for "none" could also be a name, as `-` and `NULL` could. */
export const isAmbiguousNone = (text: string, place: ValueClass): boolean =>
  describe(place).hasStrings && /^[a-z/-]+$/i.test(text) && mayBeNone(text, place) && !NULL_WORDS.has(text);

const OPTION_NAME = /^(?:Some|Optional(?:Int|Long|Double|\.of)?)$/;

const isString = ({ opener }: Group): boolean => opener === '"' || opener === "'";

const toInteger = (text: string): number | bigint =>
  Number.isSafeInteger(Number(text)) ? Number(text) || 0 : BigInt(text);

const hasKey = (item: string): boolean => new ValueScanner(item).split(/: /y).length > 1;

/** Letters and digits, the marks of names, paths and addresses, and the padding of Base64. */
const ID_CHARACTERS = /^(?:[\p{L}\p{M}\p{N}_.:/\\@+~%#$\u200c\u200d-]|(?<=\p{L})['’](?=\p{L}))*={0,2}$/u;

/** Matches a colon before a word, as in `n2:denied`, but not before a port, a hash or a path. */
const COLON_BEFORE_WORD = /:(?![\d/\\]|[a-f]+\d[\da-f]*(?![\p{L}\p{N}]))/iu;

const MAC_ADDRESS = /^[\da-f]{2}(?::[\da-f]{2}){5,}$/i;

/** Matches an IPv6 address in brackets, alone or as a host. */
const BRACKETED_ADDRESS = /(?<=^|[/@])\[([\w:.%-]+)\]/;

/**
 * Returns whether a text is an id without quotes. Any other text may be several fields, as `17,attempt=1` is, or the
 * notation of a language, as `<<"ann">>` is.
 */
export const isPlainId = (text: string): boolean => {
  if (/^[\w.-]*$/.test(text)) return true;
  const name = text.replace(BRACKETED_ADDRESS, (host, address: string) => (isIPv6(address) ? "host" : host));
  return (
    ID_CHARACTERS.test(name) && (!COLON_BEFORE_WORD.test(name) || isIPv6(name) || MAC_ADDRESS.test(name))
  );
};

/** Matches the first word that may be an id, and is no key. */
const FIRST_ID = /[\p{L}\p{N}][\p{L}\p{M}\p{N}_./@-]*(?::\d+)?(?<![/-])(?![\w.-]*=)/u;

const MAX_EXAMPLE_LENGTH = 100;

const toPattern = (text: string): string => escapePattern(text).replaceAll(/\b\d+\b/g, "{_}");

/** Says how a row can read a text that is no id. */
const describeFix = (text: string): string => {
  // Either part of `user:ann` and `n2:denied` may be the id.
  const [, before, after] = /^([\w.:/-]{1,50}[:/])([\w.-]{1,50})$/.exec(text) ?? [];
  if (before !== undefined && after !== undefined)
    return `write {NAME}${toPattern(text.slice(text.indexOf(":")))} or ${toPattern(before)}{NAME} in the pattern, whichever part is the id`;
  const { 0: id, index = 0 } = FIRST_ID.exec(text.slice(0, MAX_EXAMPLE_LENGTH)) ?? {};
  if (id === undefined) return "add a row that has this text in place of the placeholder";
  const rest = text.length > MAX_EXAMPLE_LENGTH ? "*" : toPattern(text.slice(index + id.length));
  return `to read ${excerpt(id)}, write ${toPattern(text.slice(0, index))}{NAME}${rest} in the pattern`;
};

/** Throws a `LineError` unless a text is an id without quotes. */
export const requirePlainId = (text: string, isElement = false): void => {
  if (isPlainId(text)) return;
  const rule = "an id without quotes has only letters, digits and the marks of names and addresses";
  throw new LineError(
    isElement
      ? `${excerpt(text)} is no id: ${rule}; ${describeFix(text)} for each element, or read the collection in fromLog`
      : `${rule}; ${describeFix(text)}`,
  );
};

/** What shows where a value ends: its quotes, the brackets of the pattern, its collection, or nothing. */
type Bounds = "quotes" | "pattern" | "collection" | "none";

/** Returns a text without its quotes. */
export const readText = (text: string): string => {
  const group = parseGroup(text);
  return group && isString(group) ? unquote(text.slice(group.name.length)) : text;
};

/** Removes the brackets that a pattern has around a placeholder, unless they are those of a collection. */
export const withoutEnclosure = (text: string, place: ValueClass): string => {
  const content = text.slice(1, -1).trim();
  const isCollection =
    describe(place).isComposite && (/^[[{]/.test(text) || (text.startsWith("(") && !parseGroup(content)));
  return isCollection || /^["']/.test(text) ? text : content;
};

/** Converts printed values to those of an event. Throws a `LineError` if a text is not a value of the spec's type. */
export class ValueReader {
  readonly #mappings: MappingPlan["mappings"];
  readonly #isQuint: boolean;
  readonly #nameSets: readonly string[];

  /** `nameSets` are the constants that are sets of model values in the cfg, but whose elements the log determines. */
  constructor({ mappings }: Pick<MappingPlan, "mappings">, isQuint: boolean, nameSets: readonly string[]) {
    this.#nameSets = nameSets;
    this.#mappings = mappings;
    this.#isQuint = isQuint;
  }

  read(text: string, place: ValueClass = UNKNOWN_PLACE, bounds: Bounds = "none"): unknown {
    const { names, nones, isComposite, isUnknown, isVariant } = describe(place);
    if (names.has(text)) return text;
    const group = parseGroup(text);
    if (group && isString(group))
      return isComposite
        ? this.read(readText(text), place, "pattern")
        : this.#readAtom(readText(text), place, "quotes");
    if (isVariant && this.#isQuint && !group) return text;
    if (isVariant && this.#isQuint && group?.opener === "(")
      return { tag: group.name, value: this.read(group.content, place.facts.fields.get("value")) };
    if (NULL_WORDS.has(text)) {
      if (nones.length === 1) return nones[0];
      throw new LineError("the spec does not have exactly one value such as None or Nil there");
    }
    if (
      nones.length === 1 &&
      (OTHER_NULL_WORD.test(text) || (describe(place).isOfConstant && NO_ID.test(text)))
    )
      return nones[0];
    if (group && OPTION_NAME.test(group.name)) return this.read(group.content, place, bounds);
    // In "Thread-1 (worker)", this is only a remark on the word before it.
    if (text.startsWith("(") && group && !isComposite && !isUnknown)
      throw new LineError("the spec has no tuple there; if the value is inside, put ( and ) in the pattern");
    return group && (isComposite || (isUnknown && (group.name === "" || namedKindOf(group) !== undefined)))
      ? this.#readCollection(group, place)
      : this.#readAtom(text, place, bounds);
  }

  /** Returns the elements of a list such as `1,2,3`, or undefined if the text has another meaning in this place. */
  readBareList(printed: string, place: ValueClass): readonly unknown[] | undefined {
    const { isList, names, hasStrings, hasNumbers, hasBooleans } = describe(place);
    if (!isList || hasStrings || hasNumbers || hasBooleans) return undefined;
    const text = readText(printed);
    if (text === "") return [];
    if (names.has(text) || (mayMeanNone(text) && text !== "-1") || /[;|=()[\]{}<>]|[^,\s]\s|,$/.test(text))
      return undefined;
    const nameSet = this.#nameSetAt(place);
    if (nameSet !== undefined && !text.includes(","))
      throw new LineError(`the spec may have a list there, or a model value of ${nameSet}`);
    return this.#readCollection({ name: "", opener: "[", content: text }, place) as readonly unknown[];
  }

  #nameSetAt(place: ValueClass): string | undefined {
    return this.#nameSets.find((name) => place.facts.elementOf.has(name));
  }

  #readAtom(text: string, place: ValueClass, bounds: Bounds): unknown {
    const { names, isUnknown, hasNumbers, hasBooleans, hasStrings } = describe(place);
    if (names.has(text) || (bounds === "quotes" && hasStrings)) return text;
    // With `values`, 0x1f or 007 may be an id.
    const isMapped = this.#mappings.has(place.root);
    if ((hasNumbers || isUnknown) && text.length <= MAX_DIGITS) {
      if (/^(?:0|-?[1-9]\d*)$/.test(text)) return toInteger(text);
      if (!hasStrings && !isMapped && /^(?:[+-]?\d+|0x[\da-f]+)$/i.test(text)) return toInteger(text);
    }
    if ((hasBooleans || isUnknown) && /^(?:true|false)$/i.test(text)) return text.length === 4;
    // The spec may compare a model value with anything, so the other types in its place say nothing about it.
    const nameSet = this.#nameSetAt(place);
    if (hasStrings || isMapped || (nameSet !== undefined && !hasNumbers)) {
      if ((bounds === "none" || bounds === "collection") && !mayBeNone(text, place))
        requirePlainId(text, bounds === "collection");
      return text;
    }
    if (hasNumbers) {
      const remark =
        nameSet === undefined
          ? ""
          : `, and a name that the cfg does not list in ${nameSet} is a string, not a model value`;
      throw new LineError(
        `the spec has an integer there${remark} (for ids, fractions and dates, see docs/reference/values.md)`,
      );
    }
    throw new LineError(`the spec has ${hasBooleans ? "a boolean" : "a collection or a record"} there`);
  }

  #readCollection(group: Group, place: ValueClass): unknown {
    const { name, opener, content } = group;
    const kind = namedKindOf(group);
    const items = kind === undefined ? splitItems(content) : splitAtCommas(content);
    const { item, key, fields } = place.facts;
    const isSet = key === undefined && fields.size === 0;
    const isRecord = [...fields.keys()].some((field) => typeof field === "string");
    // Python wraps a collection in the name of its class, as in `deque([1], maxlen=2)`.
    const isCall = name !== "" && opener === "(" && items.length > 0;
    const [inner, ...others] = items.filter((text) => !/^maxlen=|^<class /.test(text));
    if (isCall && others.length === 0 && /^[[{].*[\]}]$/s.test(inner ?? ""))
      return this.read(inner ?? "", place);
    if (isCall && kind === undefined && !isRecord && item !== undefined)
      throw new LineError(`${name}(...) is not a list of elements`);
    if (items.some((text) => /^$|^(?:\.\.(?!\/)|…)|(?:\.\.\.|…)$/.test(text)))
      throw new LineError("some of its elements are left out");
    const partAt = (position: unknown): ValueClass | undefined => item ?? fields.get(position as Literal);
    const readPart = (text: string, part: ValueClass | undefined): unknown =>
      this.read(text, part, "collection");
    // Go has no sets, and uses maps of empty structs for them.
    if (
      name === "map" &&
      isSet &&
      (item !== undefined || items.length > 0) &&
      items.every((text) => text.endsWith(":{}"))
    )
      return items.map((text) => readPart(text.slice(0, -":{}".length), item));
    if (kind === "set" && !isSet) throw new LineError("the spec has no set there");
    const isMap =
      name === "map" ||
      kind === "map" ||
      (opener === "{" && !name.startsWith("[]") && (!isSet || items.some(hasKey)));
    if (isMap && isSet && item !== undefined) throw new LineError("the spec has a set there, and not a map");
    if (!isRecord && !isMap) return items.map((text, index) => readPart(text, partAt(index + 1)));
    const entries = new Map<unknown, unknown>();
    for (const entry of items) {
      const [keyText, valueText = ""] = splitEntry(entry) ?? [];
      if (keyText === undefined) throw new LineError(`${excerpt(entry)} is not one key with one value`);
      const position = readPart(keyText, key);
      if (entries.has(position)) throw new LineError("it has a key twice");
      entries.set(position, readPart(valueText, partAt(position)));
    }
    const hasFieldNames =
      key === undefined && [...entries.keys()].every((field) => /^[A-Za-z]/.test(String(field)));
    return hasFieldNames ? Object.fromEntries(entries) : entries;
  }
}
