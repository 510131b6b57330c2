import { stripVTControlCharacters } from "node:util";

/** Makes the output of a server or client safe for a terminal. It keeps line feeds and tabs. */
export const toPrintable = (text: string): string =>
  stripVTControlCharacters(text).replaceAll(/(?![\n\t])[\p{Cc}\p{Bidi_Control}]/gu, "\uFFFD");
