/** Returns a file name for a suggested command. Other names would need quoting, or stand for standard input. */
export const toArgument = (file: string): string => (/^(?!-|\/dev\/)[\w./-]+$/.test(file) ? file : "FILE");

/** Formats the command that proposes how to read a log. */
export const initCommandFor = (file: string): string => `npx tla-conformance init --log ${toArgument(file)}`;
