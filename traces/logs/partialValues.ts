type Fields = Readonly<Record<string, unknown>>;

/** A function or record that is known only at some keys. */
export interface PartialFunction {
  readonly "#at": readonly (readonly [key: unknown, value: unknown])[];
}

/** The names that `withFields` has left out. A global symbol, because the config file may import another copy of this module. */
const UNDEFINED_FIELDS = Symbol.for("tla-conformance.undefinedFields");

/** Returns a value that matches every record with these fields. Fields that are undefined are not checked. */
export const withFields = (fields: Fields): PartialFunction => {
  const entries = Object.entries(fields);
  const lacking = entries.filter(([, value]) => value === undefined);
  const defined = { "#at": entries.filter(([, value]) => value !== undefined) };
  return lacking.length === 0 ? defined : Object.assign(defined, { [UNDEFINED_FIELDS]: lacking });
};

/** Returns the fields of a partial value, including those that `withFields` has left out. */
export const fieldsOfPartial = (value: object): PartialFunction["#at"] => {
  const { "#at": known = [], [UNDEFINED_FIELDS]: lacking } = value as Partial<
    Record<"#at" | typeof UNDEFINED_FIELDS, PartialFunction["#at"]>
  >;
  return lacking === undefined ? known : [...known, ...lacking];
};

/** Restricts several variables at one key: `atKey("s1", { term: 2 })` means `term["s1"] = 2`. */
export const atKey = (
  key: unknown,
  variables: Fields,
): Readonly<Record<string, PartialFunction | undefined>> =>
  Object.fromEntries(
    Object.entries(variables).map(([name, value]) => [
      name,
      value === undefined ? value : { "#at": [[key, value]] },
    ]),
  );
