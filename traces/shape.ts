import type { TraceCodeName } from "./codes.ts";
import { CHANGES, DECIMAL, isInt32, saysSomething, type ItfValue } from "./itf.ts";
import { excerpt, hasDuplicateKey, isObject, jsonText } from "./jsonValue.ts";
import {
  ACCEPTED,
  checkOf,
  fieldsOf,
  inFields,
  inList,
  isTag,
  MISSING_FIELD,
  recordOf,
  refused,
  UNKNOWN_FIELD,
  within,
  type Check,
  type Refusal,
  type Rule,
} from "./rule.ts";
import type { TraceEvent, TraceGap, TraceHeader } from "./schema.ts";
import definition from "./trace.schema.json" with { type: "json" };

// Traces are checked by trace.schema.json, except for what JSON Schema cannot say: the keys of a function differ, no key
// stands in an object twice, and a `#bigint` has 32 bits.

export const isTraceEvent = (value: unknown): value is TraceEvent =>
  checkEvent(value).length === 0 && isComplete(value);

/** An event constrains the spec, or it says that a call had no effect (calls.ts). */
const isComplete = (value: unknown): boolean => {
  const event = value as TraceEvent;
  return saysSomething(event) || (event.id !== undefined && event.ended !== undefined && !event.args);
};

/** Events are missing here. */
export const isTraceGap = (value: unknown): value is TraceGap => checkGap(value).length === 0;

export const isTraceHeader = (value: unknown): value is TraceHeader => checkHeader(value).length === 0;

export const isItfValue = (value: unknown): value is ItfValue => checkValue(value).length === 0;

/** One reason to refuse a line. */
export interface Finding {
  readonly code: TraceCodeName;
  /** Place within the line, expected, found. */
  readonly text: string;
}

/** Every reason to refuse a value as an event; empty if it is one. */
export const eventFindings = (value: unknown): readonly Finding[] => {
  const found = checkEvent(value).map(findingOf);
  if (found.length > 0 || isComplete(value)) return found;
  return isObject(value) && "args" in value
    ? [{ code: "TRC034", text: "args: expected an action, found none" }]
    : [{ code: "TRC029", text: "expected an action or the state of a variable, found neither" }];
};

/** Every reason to refuse a value as a header; empty if it is one. */
export const headerFindings = (value: unknown): readonly Finding[] => checkHeader(value).map(findingOf);

const findingOf = ({ code, expected, found, place }: Refusal): Finding => {
  const path = place.toReversed();
  const where = path.map((key, index) => segment(key, index === 0)).join("");
  const at = where === "" ? "" : `${where}: `;
  if (code === UNKNOWN_FIELD && path.length === 2 && NAMES.has(path[0]))
    return { code: "TRC032", text: `${at}expected a name, found ${excerpt(path[1])}` };
  const what = code === UNKNOWN_FIELD ? "unknown field" : `expected ${expected}`;
  const isSeq = code === MISSING_FIELD && path[0] === "seq";
  return { code: isSeq ? "TRC051" : code, text: `${at}${what}, found ${excerpt(found)}` };
};

/** Fields whose own fields have names of the spec. */
const NAMES: ReadonlySet<unknown> = new Set(["args", "before", "state", "constants"]);

/** `state.currentTerm["#at"][0][1]` */
const segment = (key: string | number, isFirst: boolean): string => {
  if (typeof key === "number") return `[${key}]`;
  if (!/^[A-Za-z_]\w*$/u.test(key)) return `[${jsonText(key)}]`;
  return isFirst ? key : `.${key}`;
};

/** One kind of line: an object with some fields that have values of the spec. */
const lineOf = ({ properties = {}, required = [] }: Rule): Check =>
  fieldsOf(
    "object",
    Object.entries(properties).map(([name, field]) => {
      const [named]: readonly Rule[] = Object.values(field.patternProperties ?? {});
      return [name, named?.$ref === undefined ? checkOf(field) : recordOf(valueOf(named))];
    }),
    required,
  );

const VALUES: Readonly<Record<string, Rule>> = definition.$defs as Readonly<Record<string, Rule>>;
const prepared = new Map<string, Check>();

/** Some forms of a value are those of another kind. */
const formsOf = (reference: string): readonly Rule[] =>
  (VALUES[reference.replace("#/$defs/", "")]?.anyOf ?? []).flatMap((form: Rule) =>
    form.$ref === undefined ? [form] : formsOf(form.$ref),
  );

/** A TLA+ value. Its type, or its key with #, says which form it must have: the first one of that kind. */
const valueOf = ({ $ref = "" }: Rule = {}): Check => {
  const known = prepared.get($ref);
  if (known !== undefined) return known;
  const check: Check = (value) => {
    if (typeof value === "string" || typeof value === "boolean") return ACCEPTED;
    if (typeof value === "number") return isInt32(value) ? ACCEPTED : otherNumber(value);
    if (Array.isArray(value)) return inList(value, item);
    if (!isObject(value)) return refused("a TLA+ value", value);
    const keys = Object.keys(value);
    const tag = keys.find(isTag);
    return tag === undefined ? inFields(value, keys, field) : inTagged(value, tag, contents);
  };
  // Values contain values: the checks of its parts need this one.
  prepared.set($ref, check);
  const forms = formsOf($ref);
  const item = valueOf(forms.find(({ type }) => type === "array")?.items);
  const field = valueOf(forms.flatMap(({ patternProperties = {} }) => Object.values(patternProperties))[0]);
  const tagged = forms.flatMap(({ properties = {} }) => Object.entries(properties)).toReversed();
  const contents = new Map(tagged.map(([tag, rule]) => [tag, contentOf(rule)]));
  return check;
};

const otherNumber = (value: number): readonly Refusal[] =>
  Number.isFinite(value) && !Number.isInteger(value)
    ? refused("an integer", value)
    : refused("an integer of 32 bits", value, "TRC030");

const malformed = (expected: string, found: unknown): readonly Refusal[] =>
  refused(expected, found, "TRC032");

/** `contents`: what may stand under each key with #. */
const inTagged = (
  value: Readonly<Record<string, unknown>>,
  tag: string,
  contents: ReadonlyMap<string, Check>,
): readonly Refusal[] => {
  const content = contents.get(tag);
  if (content === undefined) return misplaced(value, tag);
  const keys = Object.keys(value);
  if (keys.length === 1) return within(tag, content(value[tag]));
  if (!CHANGES.has(tag)) return [...notAlone(tag, keys), ...within(tag, content(value[tag]))];
  // A set may gain and lose elements at once.
  const isExchange = keys.every((key) => key === "#added" || key === "#removed");
  return [
    ...(isExchange ? [] : notAlone(keys[0], keys)),
    ...keys.filter(isTag).flatMap((key) => {
      const change = contents.get(key === "#changed" ? key : "#added") ?? content;
      return within(key, change(value[key]));
    }),
  ];
};

const notAlone = (key = "", keys: readonly string[]): readonly Refusal[] =>
  malformed(
    `${key} alone`,
    keys.filter((other) => other !== key),
  );

const misplaced = (value: unknown, tag: string): readonly Refusal[] => {
  if (tag === "#at" || tag === "#size")
    return malformed(`a whole value: ${tag} leaves parts of it out`, value);
  return CHANGES.has(tag)
    ? malformed(
        "a value: changes stand directly under a variable of state, or at a point of #at there",
        value,
      )
    : malformed("#bigint, #tup, #set, #map or keys without #", tag);
};

/** What stands under a key with #: digits, a number, a list, or pairs. */
const contentOf = ({ type, items = {}, minItems = 0 }: Rule): Check => {
  if (type === "string") return checkDigits;
  if (type === "integer") return checkSize;
  const { prefixItems } = items;
  const item = prefixItems === undefined ? valueOf(items) : pairOf(prefixItems);
  return (value) => {
    if (!Array.isArray(value))
      return malformed(prefixItems ? "an array of [key, value] pairs" : "an array", value);
    // An empty value would constrain nothing.
    if (value.length < minItems) return malformed("at least one; leave the variable out", value);
    const found = inList(value, item);
    return found.length === 0 && prefixItems && mayHaveDuplicate(value) && hasDuplicateKey(value)
      ? malformed("different keys", value)
      : found;
  };
};

const checkDigits: Check = (value) => {
  if (typeof value !== "string" || !DECIMAL.test(value))
    return malformed("decimal digits in a string", value);
  return isInt32(Number(value)) ? ACCEPTED : refused("an integer of 32 bits", value, "TRC030");
};

const checkSize: Check = (value) =>
  isInt32(Number(value)) && typeof value === "number" && value >= 0
    ? ACCEPTED
    : malformed("a number of elements", value);

const pairOf = ([key, image]: readonly Rule[]): Check => {
  const [checkKey, checkImage] = [valueOf(key), valueOf(image)];
  return (value) => {
    if (!Array.isArray(value) || value.length !== 2) return malformed("a [key, value] pair", value);
    const [inKey, inImage] = [within(0, checkKey(value[0])), within(1, checkImage(value[1]))];
    return inKey.length === 0 ? inImage : [...inKey, ...inImage];
  };
};

/** Compares the usual keys, strings and tuples of strings, without their canonical texts; true for any others. */
const mayHaveDuplicate = (pairs: readonly (readonly [ItfValue, ItfValue])[]): boolean => {
  if (pairs.length < 2) return false;
  const names = pairs.map(([key]) => usualName(key));
  return names.includes(undefined) || new Set(names).size < names.length;
};

/** Equal for equal keys of the two usual kinds; different keys may share one. */
const usualName = (key: ItfValue): string | undefined => {
  if (typeof key === "string") return key;
  const items = typeof key === "object" && "#tup" in key ? key["#tup"] : undefined;
  return Array.isArray(items) && items.every((item) => typeof item === "string") ? items.join() : undefined;
};

const checkHeader = lineOf(definition.$defs.TraceHeader);
const checkGap = lineOf(definition.$defs.TraceGap);
// The other two kinds of lines are named.
const checkEvent = lineOf(definition.anyOf.find(({ properties }) => properties !== undefined) ?? {});
const checkValue = valueOf({ $ref: "#/$defs/ItfValue" });
