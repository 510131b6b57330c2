import type { DateOrder } from "../times/parseTime.ts";
import { compileTimeLayout, TIME_UNITS, type TimeLayout } from "../times/timeLayout.ts";
import { CLOSERS } from "./printedValues.ts";

/** A `{...}` in a pattern. */
export interface Placeholder {
  /** What the value gives, such as `s`, `term[s]` or `@node`. */
  readonly targets: readonly string[];
  /** Set for `{c=client}`, which takes its value from a field of the record, and matches no text. */
  readonly field?: string | undefined;
  /** Whether the pattern has quotes or brackets around it. Its text then includes them. */
  readonly isEnclosed?: boolean;
  /** Set if it belongs to the header, whose names count only in the rows that have a use for them. */
  readonly isOfHeader?: boolean;
  /** Set for `{@time:dmy}`. */
  readonly dateOrder?: DateOrder | undefined;
  /** Set for `{@time:LAYOUT}`, and for a unit since 1970. */
  readonly timeLayout?: TimeLayout | undefined;
  /** The pattern, of a row or of a header, that it is a part of. */
  readonly pattern?: string;
}

export const DATE_ORDERS: readonly DateOrder[] = ["ymd", "dmy", "mdy"];

export const isUnchecked = ({ targets }: Placeholder): boolean => targets.every((target) => target === "_");

/** Returns the values of a match without those of `{_}`. */
export const withoutUnchecked = (
  placeholders: readonly Placeholder[],
  values: readonly string[],
): readonly string[] =>
  values.filter((_, index) => placeholders[index] !== undefined && !isUnchecked(placeholders[index]));

/** In a row without an action, such a target makes the line a state assertion. */
export const isAsserted = (target: string): boolean => /^@(?:before|state)\./.test(target);

/** The field that stands for the name of the log, with an optional template such as `zk-*.log`. */
export const FILE_FIELD: RegExp = /^@file(?::(.*))?$/s;

/** A placeholder that matches text, and the literal text after it. */
export interface Capture {
  readonly placeholder: Placeholder;
  readonly suffix: string;
}

/** The part of a pattern between two stars. */
export interface Segment {
  readonly prefix: string;
  readonly captures: readonly Capture[];
}

export interface Pattern {
  readonly segments: readonly Segment[];
  /** Those that match text come first, in their order. */
  readonly placeholders: readonly Placeholder[];
}

export const MAX_PATTERN_LENGTH = 2000;

export const TIME_TARGET = "@time";

const TOKEN = /\{\{|\}\}|\*\*|\{[^{}]*\}|[^]/g;

/** Escapes a text, so that a pattern matches it literally. */
export const escapePattern = (text: string): string => text.replaceAll(/[{}*]/g, "$&$&");

/** Returns the parts of a pattern, or what is wrong with it. A header that reads only fields has no segments. */
export const parsePattern = (source: string, isHeader = false): Pattern | string => {
  if (source.length > MAX_PATTERN_LENGTH) return `it has more than ${MAX_PATTERN_LENGTH} characters`;
  if (/^\d+$/.test(source)) return "it is only a number, which loses its place in the order of the rows";
  const fields: Placeholder[] = [];
  const tokens: (string | Placeholder)[] = [];
  for (const token of source.match(TOKEN) ?? []) {
    if (token === "{" || token === "}")
      return `its ${token} has no partner; write ${token}${token} for a brace`;
    if (!/^\{[^]*\}$/.test(token)) tokens.push(token);
    else {
      const time = splitTimeFormat(token.slice(1, -1));
      if (typeof time === "string") return time;
      const { rest, ...format } = time;
      const [names = "", field] = rest.split(/=(.*)/s);
      const targets = names.split(",").map((name) => name.trim());
      const [, template = "*"] = FILE_FIELD.exec(field?.trim() ?? "") ?? [];
      if (template.split("*").length !== 2)
        return "the name after @file: needs exactly one *, as in @file:node-*.log";
      (field === undefined ? tokens : fields).push({
        targets,
        field: field?.trim(),
        pattern: source,
        ...format,
      });
    }
  }
  const isText = (token: string | Placeholder): boolean => typeof token !== "string" || token.trim() !== "";
  if (isHeader && fields.length > 0 && !tokens.some(isText)) return { segments: [], placeholders: fields };
  if (!tokens.some(isText)) return "it has no text to match; write * for any line";
  const segments = splitAtStars(tokens.slice(tokens.findIndex(isText), tokens.findLastIndex(isText) + 1));
  if (segments.some(({ captures }) => captures.slice(0, -1).some(({ suffix }) => suffix === "")))
    return "it has two values with no text between them";
  const inline = segments.flatMap(({ captures }) => captures.map(({ placeholder }) => placeholder));
  return { segments, placeholders: [...inline, ...fields] };
};

/** A layout extends to the field or the brace, so it may have commas. Only a keyword may precede another target. */
const TIME_FORMAT = new RegExp(
  String.raw`(?<=^(?:[^=]*,)?\s*${TIME_TARGET}):(?:(?:${[...DATE_ORDERS, ...TIME_UNITS.keys()].join("|")})(?=\s*,)|(?:'[^']*'|[^=])*)`,
);

/** Takes what follows `@time:` out of the text of a placeholder. Returns what is wrong with it, if anything. */
const splitTimeFormat = (
  text: string,
): ({ readonly rest: string } & Pick<Placeholder, "dateOrder" | "timeLayout">) | string => {
  const format = TIME_FORMAT.exec(text)?.[0].slice(1).trim();
  const rest = text.replace(TIME_FORMAT, "");
  const dateOrder = DATE_ORDERS.find((order) => order === format);
  if (format === undefined || dateOrder !== undefined) return { rest, dateOrder };
  const timeLayout = compileTimeLayout(format);
  return typeof timeLayout === "string" ? `in the layout of its time, ${timeLayout}` : { rest, timeLayout };
};

const splitAtStars = (tokens: readonly (string | Placeholder)[]): readonly Segment[] => {
  let segment = { prefix: "", captures: [] as { placeholder: Placeholder; suffix: string }[] };
  const segments = [segment];
  const characterAt = (index: number): string => {
    const token = tokens[index];
    return typeof token === "string" ? token.charAt(0) : "";
  };
  for (const [index, token] of tokens.entries()) {
    const last = segment.captures.at(-1);
    if (token === "*") segments.push((segment = { prefix: "", captures: [] }));
    else if (typeof token !== "string") {
      const isEnclosed =
        CLOSERS[characterAt(index - 1)] === characterAt(index + 1) && !token.targets.includes(TIME_TARGET);
      segment.captures.push({ placeholder: { ...token, isEnclosed }, suffix: "" });
    } else if (last === undefined) segment.prefix += characterAt(index);
    else last.suffix += characterAt(index);
  }
  return segments;
};
