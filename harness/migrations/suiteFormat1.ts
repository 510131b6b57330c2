/** The first line of a suite in format 1. */
export const SUITE_FORMAT_1 = "tla-conformance suite 1";

/** Format 1 also lists its test paths, which are now computed from the graph. */
export const isObsoleteBlock = (keyword: string): boolean => keyword === "test";

/** Format 1 has the tool's former name in its command. */
export const upgradeCommand = (command: string): string =>
  command.replace(/^conformance /, "npx tla-conformance ");
