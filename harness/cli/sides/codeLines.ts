import path from "node:path";
import { distinctItems } from "../../collections.ts";
import type { SourceLine } from "../../failureSides.ts";
import { toDisplayPath } from "../../report/cases/displayPath.ts";
import type { SourceScan } from "../drift/scanSources.ts";

/** A converter or a list of silent actions has the names of actions, but does not implement them. */
const CONFIG_FILE = /conformance\.config\.\w+$/;

/**
 * Returns the code of an action, most likely first:
 * 1. the code that a `tla:` comment links to the action
 * 2. a function with the action's name, in a file that records the action
 * 3. the calls that record the action
 * 4. without any of these, the other functions with that name, or else the other declarations
 */
export const rankCodeLines = (action: string, { links, mentions }: SourceScan): readonly SourceLine[] => {
  const toLine = (file: string, line: number, verb: string): SourceLine => ({
    file: toDisplayPath(path.resolve(file)),
    line,
    note: `${verb} ${action}`,
  });
  const linked = links.filter(({ actions }) => actions.includes(action));
  const calls = linked.filter(({ target }) => target === undefined);
  const declarations = mentions.filter(
    (mention) => mention.action === action && mention.usage === "declared" && !CONFIG_FILE.test(mention.file),
  );
  const functions = declarations.filter(({ isFunction }) => isFunction);
  const named =
    linked.length > 0
      ? functions.filter(({ file }) => calls.some((call) => call.file === file))
      : functions.length > 0
        ? functions
        : declarations;
  const lines = [
    ...linked.flatMap(({ file, target }) => (target === undefined ? [] : toLine(file, target, "implements"))),
    ...named.map(({ file, line, isFunction }): SourceLine => ({
      ...toLine(file, line, "is named after"),
      ...(!isFunction && { locationOnly: true }),
    })),
    ...calls.map(({ file, line }) => toLine(file, line, "records")),
  ];
  return distinctItems(lines, ({ file, line }) => `${file}:${line}`);
};
