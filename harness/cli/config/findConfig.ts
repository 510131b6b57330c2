import { ignoredFileMessages, trustedFiles } from "../../common/searchUpwards.ts";

/** The names of a config file, in order of precedence. */
const CONFIG_NAMES = ["ts", "mts", "js", "mjs", "json", "cjs"].map(
  (extension) => `conformance.config.${extension}`,
);

/** Returns the trusted config file in `directory` or in its nearest ancestor that has one, or null. */
export const findConfig = (directory: string): string | null =>
  trustedFiles(directory, CONFIG_NAMES)[0] ?? null;

/** Describes the config files that `findConfig` passes over. */
export const ignoredConfigMessages = (directory: string): readonly string[] =>
  ignoredFileMessages(directory, CONFIG_NAMES).map((message) => `${message}; to use it, pass it to --config`);
