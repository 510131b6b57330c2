import path from "node:path";
import { distinctItems, memoize } from "../../common/collections.ts";
import type { SourceLine } from "../../common/failureSides.ts";
import { realPath } from "../../common/files.ts";
import { toDisplayPath } from "../../report/cases/displayPath.ts";
import type { SourceScan } from "../drift/scanSources.ts";
import { readSource } from "../drift/sourceFiles.ts";

/** Matches a config file by its name, or by a key that names a spec. `--config` accepts any name. */
const CONFIG_NAME = /\.config\.[cm]?[jt]s$/;
const CONFIG_TEXT =
  /^(?:export default|module\.exports)\b[^]*?\bspec["']?\s*:\s*["'`][^"'`\n]*\.(?:tla|qnt)["'`]/m;

/** Matches the driver that `init` writes, by its name or by a placeholder of its templates. */
const STUB_NAME = /\bconformanceDriver\.\w+$/;
const STUB_TEXT = "write this part of the driver";

/**
 * Removes what was found in config files and driver stubs, which name the actions but do not implement them. A `tla:`
 * comment counts in any file.
 */
export const withoutSetupFiles = ({ links, mentions }: SourceScan, configFile: string): SourceScan => {
  const isSetup = memoize((file: string): boolean => {
    if (CONFIG_NAME.test(file) || STUB_NAME.test(file) || realPath(file) === realPath(configFile))
      return true;
    const text = readSource(file);
    return CONFIG_TEXT.test(text) || text.includes(STUB_TEXT);
  });
  return {
    links: links.filter(({ file, target }) => target !== undefined || !isSetup(file)),
    mentions: mentions.filter(({ file }) => !isSetup(file)),
  };
};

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
    (mention) => mention.action === action && mention.usage === "declared",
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
