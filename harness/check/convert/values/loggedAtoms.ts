import {
  DECIMAL,
  isInt32,
  MAX_DIGITS,
  type ItfRecord,
  type ItfValue,
} from "../../../../traces/format/itf.ts";
import { isBigInt, isList } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import type { Literal, ValueClass } from "./valueClass.ts";

/** A logged number or string. */
export type Atom = number | string | { readonly "#bigint": string };

export const isAtom = (value: ItfValue): value is Atom =>
  typeof value === "object" ? isBigInt(value) : typeof value !== "boolean";

export const atomText = (atom: Atom): string => (typeof atom === "object" ? atom["#bigint"] : String(atom));

export const isIntegerText = (text: string): boolean => text.length <= MAX_DIGITS && DECIMAL.test(text);

/** Returns the logged form of an integer. */
export const toAtom = (digits: string): Atom =>
  Number.isSafeInteger(Number(digits)) ? Number(digits) : { "#bigint": digits };

/** Returns an atom in the form in which a class has its literals. */
export const literalOf = (atom: Atom): Literal => {
  if (typeof atom === "string" || (typeof atom === "number" && !Number.isInteger(atom))) return atom;
  const integer = BigInt(typeof atom === "number" ? atom : atom["#bigint"]);
  return isInt32(Number(integer)) ? Number(integer) : integer;
};

export const hasFraction = (value: ItfValue | undefined): boolean => {
  if (typeof value !== "object") return typeof value === "number" && !Number.isInteger(value);
  if (isList(value)) return value.some(hasFraction);
  for (const key in value) if (hasFraction(value[key as keyof object])) return true;
  return false;
};

export const eventHasFraction = ({ args, state, before, where, silent }: Partial<TraceEvent>): boolean =>
  hasFraction(args) ||
  hasFraction(state) ||
  hasFraction(before) ||
  hasFraction(where) ||
  silent?.some(eventHasFraction) === true;

/** Where a value is logged. */
export interface Site {
  readonly file: string;
  readonly line: number;
  /** The name of the place, in the syntax of `values`. */
  readonly place: string;
  /** Undefined for a part that neither the spec nor `values` refers to. */
  readonly valueClass: ValueClass | undefined;
}

/** A distinct value of a class, and the first place where it is logged. */
export interface Sample {
  readonly atom: Atom;
  readonly text: string;
  readonly site: Site;
}

/** The classes of the values that a trace logs. */
export interface LoggedClasses {
  readonly classOfName: (name: string) => ValueClass | undefined;
  readonly classOfArgument: (action: string, name: string) => ValueClass | undefined;
}

export interface AtomVisitor {
  readonly replace: (atom: Atom, site: Site) => Atom;
  readonly onBoolean?: (value: boolean, site: Site) => void;
  /** Replaces a plain array, after its elements have been replaced. */
  readonly replaceList?: (list: readonly ItfValue[], site: Site) => ItfValue;
  /** Called with each value that has parts, after their atoms have been replaced. */
  readonly onComposite?: (value: ItfValue, site: Site) => void;
}

/** Returns a trace in which each atom in the constants, arguments and states is replaced, including keys. */
export const replaceAtoms = (trace: Trace, plan: LoggedClasses, visitor: AtomVisitor): Trace => {
  const replaceFields = (fields: ItfRecord, file: string, line: number, action?: string): ItfRecord =>
    Object.fromEntries(
      Object.entries(fields).map(([name, value]) => {
        const valueClass = action === undefined ? plan.classOfName(name) : plan.classOfArgument(action, name);
        const place = action === undefined || action.includes("|") ? name : `${action}.${name}`;
        return [name, replaceIn(value, { file, line, place, valueClass }, visitor)];
      }),
    );
  const replaceStep = (
    { action, args, state, where }: Partial<TraceEvent>,
    file: string,
    line: number,
  ): Pick<TraceEvent, "args" | "state" | "where"> => ({
    ...(args && { args: replaceFields(args, file, line, action) }),
    ...(state && { state: replaceFields(state, file, line) }),
    ...(where && {
      where: Object.fromEntries(
        Object.entries(where).map(([name, operands]) => [name, replaceFields(operands, file, line, name)]),
      ),
    }),
  });
  const replaceEvents = (events: Trace["events"]): Trace["events"] =>
    events.map((located) => {
      const { file = trace.file, line, event } = located;
      const values = {
        ...replaceStep(event, file, line),
        ...(event.before && { before: replaceFields(event.before, file, line) }),
        ...(event.silent && {
          silent: event.silent.map((rule) => ({ ...rule, ...replaceStep(rule, file, line) })),
        }),
      };
      return { ...located, event: { ...event, ...values } };
    });
  const { header, events, afterLeadingGap } = trace;
  return {
    ...trace,
    header: {
      ...header,
      ...(header.constants && { constants: replaceFields(header.constants, trace.file, 1) }),
    },
    events: replaceEvents(events),
    ...(afterLeadingGap && {
      afterLeadingGap: { ...afterLeadingGap, events: replaceEvents(afterLeadingGap.events) },
    }),
  };
};

type Pair = readonly [ItfValue, ItfValue];

/** Returns a logged value in which each atom is replaced. */
export const replaceIn = (value: ItfValue, site: Site, visitor: AtomVisitor): ItfValue => {
  if (typeof value === "boolean") {
    visitor.onBoolean?.(value, site);
    return value;
  }
  if (isAtom(value)) return visitor.replace(value, site);
  // The excluded values belong to the place itself, not to its parts.
  if ("#noneOf" in value)
    return {
      "#noneOf": (value["#noneOf"] as readonly ItfValue[]).map((excluded) =>
        replaceIn(excluded, site, visitor),
      ),
    };
  const replaced = replaceParts(value, site, visitor);
  visitor.onComposite?.(replaced, site);
  return replaced;
};

const replaceParts = (value: ItfValue & object, site: Site, visitor: AtomVisitor): ItfValue => {
  const { fields, item, key: keyClass } = site.valueClass?.facts ?? {};
  const part = (inner: ItfValue, step: string, valueClass: ValueClass | undefined): ItfValue =>
    replaceIn(inner, { ...site, place: site.place + step, valueClass }, visitor);
  const image = (key: ItfValue, inner: ItfValue): ItfValue => {
    if (item !== undefined || !isAtom(key)) return part(inner, "[]", item);
    if (typeof key === "string")
      return part(inner, /^[\w-]+$/.test(key) ? `.${key}` : "[]", fields?.get(key));
    const component = fields?.get(literalOf(key));
    return part(inner, component ? `[${atomText(key)}]` : "[]", component);
  };
  const pair = ([key, inner]: Pair): Pair => [part(key, "[key]", keyClass), image(key, inner)];
  const components = (items: readonly ItfValue[]): readonly ItfValue[] =>
    items.map((inner, index) => image(index + 1, inner));
  const payload = (tag: string, content: ItfValue): ItfValue => {
    if (typeof content !== "object" || !isList(content)) return content;
    if (tag === "#noneOf") return content.map((inner) => replaceIn(inner, site, visitor));
    if (tag === "#tup") return components(content);
    if (["#map", "#at", "#changed"].includes(tag)) return (content as readonly Pair[]).map(pair);
    const isBag = keyClass !== undefined && (tag === "#added" || tag === "#removed");
    return content.map((inner) => (isBag ? part(inner, "[key]", keyClass) : part(inner, "[]", item)));
  };
  if (isList(value)) return visitor.replaceList?.(components(value), site) ?? components(value);
  const entries = Object.entries<ItfValue>(value);
  if (entries.some(([name]) => name.startsWith("#")))
    return Object.fromEntries(entries.map(([tag, content]) => [tag, payload(tag, content)]));
  // JSON writes the keys of a map as strings, which a mapping may turn into numbers.
  const pairs = entries.map(pair);
  return pairs.every(([key]) => typeof key === "string")
    ? (Object.fromEntries(pairs) as ItfRecord)
    : { "#map": pairs };
};
