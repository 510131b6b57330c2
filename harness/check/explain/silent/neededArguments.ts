import { isPartialFunction, type ItfValue, type LoggedValue } from "../../../../traces/format/itf.ts";
import { isObject } from "../../../../traces/format/jsonValue.ts";
import type { EnabledAction } from "../../checkReport.ts";
import type { Producer } from "./whatIf.ts";

type Arguments = EnabledAction["args"];

/**
 * Returns the arguments with which a silent action would produce the instance that an event logs. If `Vote(a, b)` adds
 * `Count(b, a)`, then `Count(c, d)` needs `Vote(d, c)`. An argument, or a field of one, is omitted if the producers do
 * not determine it. The result only selects the step that a report explains.
 */
export const neededArguments = (producers: readonly Producer[], logged: Arguments): Arguments => {
  const pairs = producers.flatMap(({ step, added }) =>
    added.map(({ args }) => ({ silent: scalarsOf(step.args), event: scalarsOf(args) })),
  );
  const loggedScalars = [...scalarsOf(logged)];
  const needed = [...(pairs[0]?.silent ?? [])].flatMap(([path, example]) => {
    // Two numbers in a single example may be equal by chance.
    const isEvident = typeof example === "string" || pairs.some(({ silent }) => silent.get(path) !== example);
    const values = loggedScalars
      .filter(([source]) => isEvident || nameOf(source) === nameOf(path))
      .filter(([source]) => pairs.every(({ silent, event }) => silent.get(path) === event.get(source)))
      .map(([, value]) => value);
    const [value, ...others] = new Set(values);
    return value === undefined || others.length > 0 ? [] : [{ path: path.split("."), value }];
  });
  const whole = needed.filter(({ path }) => path.length === 1);
  // A field of a message usually repeats such an argument.
  const fields = needed.filter(({ value }) => !whole.some((argument) => argument.value === value));
  return Object.fromEntries<ItfValue>([
    ...whole.map(({ path: [name = ""], value }) => [name, value] as const),
    ...[...Map.groupBy(fields, ({ path: [name = ""] }) => name)].map(
      ([name, ofRecord]) =>
        [name, { "#at": ofRecord.map(({ path: [, field = ""], value }) => [field, value]) }] as const,
    ),
  ]);
};

export const nameOf = (path: string): string | undefined => path.split(".").at(-1);

/** Returns the names and numbers among the arguments and their fields, by paths such as `m.term`. */
export const scalarsOf = (args: Arguments): ReadonlyMap<string, string | number> =>
  new Map(
    Object.entries(args)
      .flatMap(([name, value]) => [
        [name, value] as const,
        ...fieldsOf(value).map(([field, inner]) => [`${name}.${field}`, inner] as const),
      ])
      .flatMap(([path, value]) =>
        typeof value === "string" || typeof value === "number" ? [[path, value]] : [],
      ),
  );

const fieldsOf = (value: LoggedValue): readonly (readonly [string, ItfValue])[] => {
  if (isPartialFunction(value))
    return value["#at"].flatMap(([key, inner]) => (typeof key === "string" ? [[key, inner] as const] : []));
  return isObject(value) ? Object.entries(value as Arguments).filter(([key]) => !key.startsWith("#")) : [];
};
