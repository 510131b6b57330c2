// Notes whether a converter has got the fields of its line from one of the package's parsers.

/** A global symbol, because the config file may have imported another copy of this module. */
const KEY = Symbol.for("tla-conformance.parsedFormats");

if (!(KEY in process)) Object.defineProperty(process, KEY, { value: { json: false, logfmt: false } });

/** The formats in which a parser has found fields since the latest call of a converter began. */
export const parsedFormats = Reflect.get(process, KEY) as Record<"json" | "logfmt", boolean>;
