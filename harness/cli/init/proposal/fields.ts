import { isObject } from "../../../../traces/format/jsonValue.ts";
import { hasWordOf, stemsOf } from "../../../common/words.ts";
import type { Entry } from "./readings.ts";
import type { SpecOutline } from "./specOutline.ts";

/** A field of the records, at any depth. */
export interface Field {
  readonly path: readonly string[];
  /** Its value in each entry that has it. */
  readonly values: ReadonlyMap<Entry, unknown>;
  /** Whether it is an object whose own fields are listed too. An object whose keys are ids is not. */
  readonly isGroup: boolean;
}

const MAX_DEPTH = 5;

/** A log with more fields gets no proposal. Objects are entered only up to half of this number. */
export const MAX_FIELDS = 1000;

export const isAtom = (value: unknown): value is string | number | bigint | boolean =>
  value !== null && value !== undefined && typeof value !== "object";

/** Lists the fields of the entries, the outer ones first. */
export const listFields = (entries: readonly Entry[], { variables }: SpecOutline): readonly Field[] => {
  const ids = new Set<unknown>([
    ...entries
      .flatMap(({ fields }) => Object.values(fields))
      .filter(isAtom)
      .map(String),
    ...[...variables.values()].flatMap(({ key }) => key?.atoms ?? []),
  ]);
  const variableNames = new Set([...variables.keys()].map((name) => stemsOf(name).join()));
  const isId = (key: string): boolean =>
    (ids.has(key) || /\d/.test(key)) && !variableNames.has(stemsOf(key).join());
  const fields: Field[] = [];
  const addChildren = (parent: readonly string[], objects: ReadonlyMap<Entry, unknown>): void => {
    const children = new Map<string, Map<Entry, unknown>>();
    for (const [entry, object] of objects)
      for (const [name, value] of typeof object === "object" ? Object.entries(object ?? {}) : [])
        if (value !== undefined)
          children.set(name, (children.get(name) ?? new Map<Entry, unknown>()).set(entry, value));
    for (const [name, values] of children) {
      const keys = [...values.values()].filter(isObject).flatMap(Object.keys);
      // Rust's tracing lists the enclosing spans, each with its fields.
      const isGroup =
        (name === "spans" || keys.filter(isId).length < keys.length / 2) &&
        parent.length < MAX_DEPTH &&
        fields.length < MAX_FIELDS / 2;
      fields.push({ path: [...parent, name], values, isGroup });
    }
  };
  addChildren([], new Map(entries.map((entry) => [entry, entry.fields])));
  // The list grows during iteration.
  for (const { path, values, isGroup } of fields) if (isGroup) addChildren(path, values);
  return fields;
};

export const nameOf = ({ path }: Field): string => path.at(-1) ?? "";

/** Returns the values that a field has in some entries. */
export const valuesIn = ({ values }: Field, entries: readonly Entry[]): readonly unknown[] =>
  entries.filter((entry) => values.has(entry)).map((entry) => values.get(entry));

/** Returns whether one field is the other or a part of it. */
export const isWithin = (inner: Field, outer: Field): boolean =>
  outer.path.every((name, index) => inner.path[index] === name);

export const overlap = (first: Field, second: Field): boolean =>
  isWithin(first, second) || isWithin(second, first);

const isStateName = hasWordOf("state after before post pre");
export const isInputName = hasWordOf("msg message request packet rpc args arguments params parameters input");

/** Returns whether a field is in an object whose name says that it has the state, or else the input of a step. */
export const groupOf = ({ path }: Field): "state" | "input" | undefined => {
  const group = path.slice(0, -1).findLast((name) => isStateName(name) || isInputName(name));
  return group === undefined ? undefined : isStateName(group) ? "state" : "input";
};

export const LOGGER_FIELD: RegExp =
  /^[@_]*(?:t|ts|time|asctime|timestamp|date|level|levelname|lvl|severity|pid|host|hostname|logger|name|v|caller|file|line|func|module|service|app|env|version|stream|stack|stacktrace|err|error|\w*UnixNano)$/i;

const isMeasurement = hasWordOf("duration elapsed latency took ms us ns millis micros uptime span");

/** Returns whether a name says where a record was written, in the deployment or in the program. */
export const isPlaceName =
  hasWordOf(`pod host hostname region zone az dc datacenter rack site container instance
  machine ip addr address environment component package class function method route`);

/** Returns whether a field is a measurement, or one that loggers add themselves. */
export const isLoggerField = (field: Field): boolean => {
  const [name = "", ...rest] = field.path;
  // `source` is a place in the code in some logs, and the sender of a message in others.
  if (name === "source")
    return (
      rest.length > 0 ||
      [...field.values.values()].every((value) => typeof value === "string" && /\.\w+:\d+$/.test(value))
    );
  return isMeasurement(nameOf(field)) || (rest.length === 0 && LOGGER_FIELD.test(name));
};

/** Returns whether the values of a field are timestamps or log levels, which no variable of that name means. */
export const hasLoggerValues = (field: Field): boolean =>
  isLoggerField(field) &&
  [...field.values.values()].every((value) => {
    const text = isAtom(value) ? String(value) : "";
    return (
      /^\d{10}|\d\d:\d\d|^(?:trace|debug|info|warn|error|fatal)/i.test(text) ||
      (nameOf(field) === "level" && /^[1-6]0$/.test(text))
    );
  });
