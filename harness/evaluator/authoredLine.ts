import { authoredLocation } from "../spec/load/authoredSource.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { SourceRange } from "../tlc/messages.ts";

/** Returns `file:line` for the first range that the user has written, and that is not in a library or generated. */
export const firstAuthoredLine = (
  ranges: readonly SourceRange[],
  { modules }: LoadedSpec,
): string | undefined => {
  const isAuthored = (range: SourceRange): boolean =>
    modules.notation === undefined
      ? range.module !== modules.extension &&
        modules.byName.get(range.module)?.file.includes(".jar") === false
      : modules.notation.expressionAt(range) != null;
  const range = ranges.find(isAuthored);
  if (range === undefined) return undefined;
  const { file, line } = authoredLocation(modules, range);
  return line === undefined ? file : `${file}:${line}`;
};
