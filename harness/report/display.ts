import type { LoggedValue } from "../../traces/format/itf.ts";
import { isObject } from "../../traces/format/jsonValue.ts";
import { formatDifferences, showLoggedValue } from "../check/explain/differenceText.ts";
import { toDifference } from "../check/matcher/valueDifference.ts";
import { hasNotations, notationOf, type Place, type Printer } from "../common/notation.ts";
import type { LeafDifference } from "../spec/values/value.ts";
import { displayedValue } from "../spec/values/valueDisplay.ts";
import {
  BINDING_KEYS,
  ELEMENT_KEYS,
  FAILURE_KEYS,
  hasLoggedValues,
  isVerbatim,
  LEAF_KEYS,
  SENTENCE_KEYS,
  VERBATIM_KEYS,
  type Field,
  type Fields,
} from "./reportFields.ts";
import { unsortedOf, withSortedValues } from "./sortedValues.ts";
import { mergeVariants } from "./variantDifferences.ts";

// Results have names and values in TLA+ syntax, because later stages and stored files parse them again. Each output
// format works on a copy that is in numeric order and, for a translated spec, in the author's notation.

/** Links the objects of a copy to their originals. The link survives spreading, so formatters can call each other. */
const DISPLAYED = Symbol("displayed");

export const isDisplayed = (part: object): boolean => DISPLAYED in part;

/** Returns the object of which a part of a report is the displayed copy, or else the part itself. */
export const originalOf = <Part extends object>(part: Part): Part =>
  unsortedOf(DISPLAYED in part ? (part[DISPLAYED] as Part) : part);

export interface DisplayOptions {
  /** The spec of the parts that do not name theirs. */
  readonly specFile?: string | undefined;
  /** Whether logged values stay JSON, instead of becoming texts. */
  readonly keepsLoggedValues?: boolean;
}

/** Returns a report, or a part of one, in the notation of its spec. */
export const toDisplayed = <Part>(part: Part, { specFile, keepsLoggedValues }: DisplayOptions = {}): Part => {
  const sorted = withSortedValues(part, isDisplayed);
  if (!hasNotations()) return sorted;
  const printer = specFile === undefined ? undefined : notationOf(specFile)?.printer;
  return rewriteWhole(sorted, printer, keepsLoggedValues);
};

/** Like `toDisplayed`, for the browser viewer, in which no spec is loaded. */
export const displayWith = <Part>(part: Part, printer: Printer | undefined): Part => {
  const sorted = withSortedValues(part, isDisplayed);
  return printer === undefined ? sorted : rewriteWhole(sorted, printer);
};

const rewriteWhole = <Part>(part: Part, printer: Printer | undefined, keepsLoggedValues = false): Part =>
  rewrite(part, "", { printer, keepsLoggedValues, known: new Map(), sentences: new Map() }) as Part;

/** Makes a formatter show its report in the notation of the spec. */
export const displaying =
  <Report, Rest extends unknown[], Text>(format: (report: Report, ...rest: Rest) => Text) =>
  (report: Report, ...rest: Rest): Text =>
    format(toDisplayed(report), ...rest);

interface Context {
  readonly printer: Printer | undefined;
  readonly keepsLoggedValues: boolean;
  /** The rewritten paths and the source texts of one failure, which its sentences may quote. */
  readonly known: Map<string, string>;
  /** The rewritten summaries, which the causes of a report repeat. */
  readonly sentences: Map<string, string>;
  /** The expression at which paths start, inside a comparison. */
  readonly root?: string | undefined;
}

type PrinterContext = Context & { readonly printer: Printer };

const rewrite = (part: unknown, key: string, context: Context): unknown => {
  if (Array.isArray(part))
    return mergeVariants(part, context).map((item) =>
      rewrite(item, key, FAILURE_KEYS.has(key) ? { ...context, known: new Map() } : context),
    );
  if (!isObject(part) || isDisplayed(part)) return part;
  const specFile = isObject(part["spec"]) ? part["spec"]["file"] : part["spec"];
  const printer = typeof specFile === "string" ? notationOf(specFile)?.printer : context.printer;
  if (printer !== undefined) return rewriteFields(part, key, { ...context, printer });
  if (specFile !== undefined) return part;
  // This may be the report of several systems.
  return Object.fromEntries(
    Object.entries(part).map(([name, field]) => [name, rewrite(field, name, context)]),
  );
};

const rewriteFields = (owner: Fields, ownerKey: string, context: PrinterContext): Fields => {
  const { known } = context;
  for (const text of [owner["conjunct"], owner["expression"]])
    if (typeof text === "string" && !known.has(text)) known.set(text, text);
  if (owner["kind"] === "value" && Array.isArray(owner["leaves"])) addMergedLeaves(owner["leaves"], context);
  if (ownerKey === "comparison") {
    const differences = rewrite(owner["differences"], "", { ...context, root: String(owner["logged"]) });
    return { ...owner, differences };
  }
  const copy: Record<string | symbol, unknown> = { ...owner, [DISPLAYED]: owner };
  const difference = rewriteDifference(owner, context);
  // Sentences come last, because they quote the other fields.
  const rank = (key: string): number => Number(SENTENCE_KEYS.has(key) || key === "causes");
  for (const key of Object.keys(owner).toSorted((left, right) => rank(left) - rank(right)))
    if (!VERBATIM_KEYS.has(key))
      copy[key] = difference[key] ?? rewriteField({ owner, ownerKey, key }, context);
  return copy;
};

/** The text of a possible cause lists its leaves, which must be merged like the leaves themselves. */
const addMergedLeaves = (leaves: readonly unknown[], context: PrinterContext): void => {
  const merged = mergeVariants(leaves, context);
  const format = (items: readonly unknown[]): string =>
    formatDifferences((items as readonly LeafDifference[]).map(toDifference));
  if (merged !== leaves) context.known.set(format(leaves), context.printer.sentence(format(merged)));
};

const rewriteField = (field: Field, context: PrinterContext): unknown => {
  const { owner, key } = field;
  const { printer } = context;
  const part = owner[key];
  if (BINDING_KEYS.has(key)) return rewriteBindings(part, field, context);
  if (key === "paths") return mapTexts(part, (path) => rewritePath({ path }, context));
  if (key === "actions" && isObject(part))
    return Object.fromEntries(Object.entries(part).map(([name, counts]) => [printer.names(name), counts]));
  // Traces use the author's names, whereas drivers and the config file may need the generated ones.
  if (key === "repair" && typeof part === "string")
    return printer.advice(/^(?:TRC|VAC)/.test(String(owner["code"])) ? printer.names(part) : part);
  const rewritten = rewrite(part, key, context);
  if (!SENTENCE_KEYS.has(key) || isVerbatim(field)) return rewritten;
  // These problems quote JSON, commands and the paths of JavaScript values.
  if (/^(?:TRC|CFG|USE|DRV)/.test(String(owner["code"])))
    return mapTexts(rewritten, (text) => printer.advice(printer.names(text)));
  return mapTexts(rewritten, (text) => {
    const isSummary = key === "summary" || key === "reason";
    const sentence =
      (field.ownerKey === "causes" ? context.sentences.get(text) : undefined) ??
      printer.advice(printer.sentence(text, context.known));
    if (isSummary) context.sentences.set(text, sentence);
    return sentence;
  });
};

const mapTexts = (part: unknown, map: (text: string) => string): unknown => {
  if (typeof part === "string") return map(part);
  return Array.isArray(part) ? part.map((item) => mapTexts(item, map)) : part;
};

const rewritePath = (place: Place, { printer, known }: PrinterContext): string => {
  const path = printer.path(place);
  if (!known.has(place.path)) known.set(place.path, path);
  return path;
};

/** Returns the rewritten fields of an object that has values at a `path`, and none for any other object. */
const rewriteDifference = (owner: Fields, context: PrinterContext): Fields => {
  const { printer, root } = context;
  const { path, sets, firstIndex } = owner;
  if (typeof path !== "string" || "command" in owner) return {};
  const place = { path, root };
  const rewriteValues = (fields: Fields): Fields =>
    Object.fromEntries(
      Object.entries(fields).flatMap(([key, part]) => {
        if (LEAF_KEYS.has(key)) return [[key, mapTexts(part, (text) => printer.value(text, place))]];
        return ELEMENT_KEYS.has(key) ? [[key, mapTexts(part, (text) => printer.element(text, place))]] : [];
      }),
    );
  const index = typeof firstIndex === "number" ? printer.index(firstIndex, place) : undefined;
  const indexText = (number: unknown): string => `difference at index ${String(number)}`;
  if (index !== undefined && !context.known.has(indexText(firstIndex)))
    context.known.set(indexText(firstIndex), indexText(index));
  return {
    ...rewriteValues(owner),
    path: rewritePath(place, context),
    sets: isObject(sets) ? rewriteValues(sets) : undefined,
    firstIndex: index,
  };
};

const rewriteBindings = (part: unknown, field: Field, context: PrinterContext): unknown => {
  const { printer, known } = context;
  if (typeof part === "string") return printer.value(part);
  if (Array.isArray(part)) return part.map((item) => rewriteBindings(item, field, context));
  if (!isObject(part)) return part;
  // In the debugger, a state has its variables in a field.
  if (isObject(part["variables"]) && "history" in part) return rewrite(part, field.key, context);
  const { owner, key } = field;
  const action = key === "args" && typeof owner["action"] === "string" ? owner["action"] : undefined;
  const isLogged = hasLoggedValues(field);
  const entries = Object.entries(part).flatMap(([root, value]) => {
    const authorName = printer.name(root);
    if (authorName === null) return [];
    // A name that shadows another one keeps its suffix.
    const name = Object.hasOwn(part, authorName) ? root : authorName;
    if (!known.has(root)) known.set(root, name);
    if (isLogged && context.keepsLoggedValues) return [[name, value]];
    const place = { path: root, root, action };
    const logged = isLogged && "seq" in owner ? printer.fromTrace(value, place) : value;
    const printed = printer.value(
      isLogged ? showLoggedValue(logged as LoggedValue, new Set()) : String(value),
      place,
    );
    // A variant without a payload is an operator in TLA+, but a literal for the author.
    if (key === "values" && printed === name) return [];
    return [[name, isLogged ? displayedValue(printed) : printed]];
  });
  return Object.fromEntries(entries);
};
