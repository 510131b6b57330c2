import { escapeCharacter, jsonText } from "../../../../traces/format/jsonValue.ts";

// Pieces of the generated JavaScript. Text from a log reaches the file only through `literal`, `property`, `member` and
// `regExpText`, so it stays data, also in a comment.

export const literal: (value: unknown) => string = jsonText;

const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;

/** Formats the key of an object literal. Without the brackets, `__proto__` would set the prototype. */
export const property = (name: string): string => {
  if (name === "__proto__") return `[${literal(name)}]`;
  return IDENTIFIER.test(name) ? name : literal(name);
};

/** Formats the access to a nested field, which gives undefined if a part is missing. */
export const member = (object: string, path: readonly string[]): string =>
  path.reduce((code, name, index) => {
    const access = index > 0 ? "?." : "";
    return IDENTIFIER.test(name) ? `${code}${access || "."}${name}` : `${code}${access}[${literal(name)}]`;
  }, object);

export const objectCode = (entries: readonly (readonly [name: string, code: string])[]): string =>
  entries.length === 0
    ? "{}"
    : `{ ${entries.map(([name, code]) => `${property(name)}: ${code}`).join(", ")} }`;

/** Escapes a text for a regular expression literal. */
export const regExpText = (text: string): string =>
  text.replaceAll(/[\\^$.*+?()[\]{}|/]/g, "\\$&").replaceAll(/[^ -~]/g, escapeCharacter);

/** Formats the path of a field for a message or a comment. */
export const pathText = (path: readonly string[]): string =>
  path.every((name) => /^[\w@$-]+$/.test(name)) ? path.join(".") : literal(path.join("."));

export const IMPORTS = ["atKey", "parseLogfmt", "withFields"] as const;

/** The functions that a config file defines if it needs them. Each leaves an absent field undefined, so it is not checked. */
export const HELPERS = {
  parseJson: `const parseJson = (text) => {
  try {
    return text.includes('{"') ? JSON.parse(text.slice(text.indexOf('{"'))) : {};
  } catch {
    return {};
  }
};`,
  numberIn: "const numberIn = (id) => (/\\d$/.test(id) ? Number(/\\d+$/.exec(id)) : id);",
  rename: "const rename = (value, names) => (Object.hasOwn(names, value) ? names[value] : value);",
  someFields:
    "const someFields = (fields) => (Object.values(fields).some((value) => value !== undefined) ? withFields(fields) : undefined);",
  size: 'const size = (count) => (count === undefined ? undefined : { "#size": count });',
  toInteger:
    "const toInteger = (text) => (/^-?\\d+$/.test(text) ? (String(text).length < 16 ? Number(text) : BigInt(text)) : text);",
  toList:
    "const toList = (text) => (text === undefined ? undefined : (String(text).match(/[^\\s,;[\\]{}'\"]+/g) ?? []));",
} as const;

export type Helper = (typeof IMPORTS)[number] | keyof typeof HELPERS;

/** Records that the file needs a function, and returns its name. */
export type Use = (helper: Helper) => string;

/** Returns the code that computes something from the value of an expression. */
export type Code = (expression: string, use: Use) => string;
