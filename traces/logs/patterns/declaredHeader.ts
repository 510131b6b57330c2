// The key `header`: the patterns for the text before a message.
import { jsonText } from "../../format/jsonValue.ts";
import { compilePattern, isEmptySegment, type Extent } from "./matchPattern.ts";
import { parsePattern } from "./parsePattern.ts";
import type { Header, Message } from "./patternTypes.ts";
import { textsOf } from "./recordText.ts";

const MAX_HEADERS = 20;

/** Returns the headers, or what is wrong with them. */
export const parseHeaders = (declared: string | readonly string[] = []): readonly Header[] | string => {
  const patterns = [declared].flat();
  if (patterns.length > MAX_HEADERS) return `header may have at most ${MAX_HEADERS} patterns`;
  const headers: Header[] = [];
  for (const pattern of patterns) {
    const parsed = pattern.trim() === "" ? "it is empty" : parsePattern(pattern, true);
    const invalid = `the header ${jsonText(pattern.slice(0, 200))} is invalid`;
    if (typeof parsed === "string") return `${invalid}: ${parsed}`;
    const { segments, placeholders } = parsed;
    if (isEmptySegment(segments.at(-1)))
      return `${invalid}: it ends with *, which does not say where the message begins`;
    headers.push({
      pattern,
      placeholders,
      match: segments.length > 0 ? compilePattern(parsed).match : undefined,
    });
  }
  return headers;
};

const AT_START: Extent = { maxStart: 0, isStart: () => true, isEnd: () => true };

/** Removes the first header that matches. Throws a `LineError` like a row. */
export const splitHeader = (record: unknown, headers: readonly Header[]): Message => {
  const texts = textsOf(record);
  for (const header of headers) {
    if (header.match === undefined) return { texts, header };
    for (let index = texts.length - 1; index >= 0; index -= 1) {
      const line = (texts[index] ?? "").trimStart();
      const headerMatch = header.match(line, AT_START);
      if (headerMatch === undefined) continue;
      const inner = textsOf(line.slice(headerMatch.end).trimStart());
      return { texts: [...inner, ...texts.slice(index + 1)], header, headerMatch };
    }
  }
  return { texts };
};
