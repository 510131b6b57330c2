type Fields = Readonly<Record<string, unknown>>;

/** A function or record that is known only at some keys. */
export interface PartialFunction {
  readonly "#at": readonly (readonly [key: unknown, value: unknown])[];
}

const definedEntries = (fields: Fields): readonly (readonly [string, unknown])[] =>
  Object.entries(fields).filter(([, value]) => value !== undefined);

/** Returns a value that matches every record with these fields. Fields that are undefined are not checked. */
export const withFields = (fields: Fields): PartialFunction => ({ "#at": definedEntries(fields) });

/** Restricts several variables at one key: `atKey("s1", { term: 2 })` means `term["s1"] = 2`. */
export const atKey = (key: unknown, variables: Fields): Readonly<Record<string, PartialFunction>> =>
  Object.fromEntries(definedEntries(variables).map(([name, value]) => [name, { "#at": [[key, value]] }]));
