import { isObject } from "../../../traces/format/jsonValue.ts";
import { escapeCiCommands } from "../../common/text.ts";
import { PLUGIN_NAME } from "./vitestChannel.ts";

export type PrintLines = (lines: readonly string[]) => void;

/** The reporters whose output on stdout is for people. Any other, such as `json` or a custom one, may be parsed. */
const TEXT_REPORTERS: ReadonlySet<unknown> = new Set([
  ...["default", "basic", "verbose", "dot", "tree", "agent", "minimal"],
  ...["github-actions", "hanging-process", "html", "blob", PLUGIN_NAME],
]);

/** Vitest's config has a reporter as a name with options, or as an instance. */
const nameOf = (reporter: unknown): unknown =>
  Array.isArray(reporter) ? reporter[0] : isObject(reporter) ? reporter["name"] : reporter;

/** Creates the function that prints the plugin's messages. It uses stderr if they could corrupt a report on stdout. */
export const createPrinter =
  (reporters: readonly unknown[]): PrintLines =>
  (lines) => {
    const isText = reporters.every((reporter) => TEXT_REPORTERS.has(nameOf(reporter)));
    (isText ? process.stdout : process.stderr).write(
      ["", " tla-conformance", ...lines.map((line) => ` ${escapeCiCommands(line)}`), "", ""].join("\n"),
    );
  };
