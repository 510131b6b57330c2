import type { FailureSides, SourceLine } from "../../common/failureSides.ts";

type Position = Partial<Pick<SourceLine, "line" | "column">>;

/** The number of lines shown for each side. The other formats have the rest. */
const MAX_LINES = 3;

/**
 * Formats the lines of the spec and of the code. `explained` has the positions in the spec that the report has
 * explained already. They are repeated only next to code, and without their notes.
 */
export const formatSides = (
  sides: FailureSides | undefined,
  explained: readonly (Position | undefined)[],
): readonly string[] => {
  const { spec = [], code = [] } = sides ?? {};
  const isExplained = ({ line, column }: SourceLine): boolean =>
    explained.some((position) => position?.line === line && position.column === column);
  const specLines = spec.flatMap((source, index) =>
    isExplained(source) ? (index === 0 && code.length > 0 ? { ...source, note: "" } : []) : source,
  );
  return [...formatSide("spec", specLines), ...formatSide("code", code)];
};

const formatSide = (side: string, lines: readonly SourceLine[]): readonly string[] =>
  lines.slice(0, MAX_LINES).map(({ file, line, note }) => `    ${side}: ${file}:${line}  ${note}`.trimEnd());

/** Formats the first line of each side, as in `spec: Lock.tla:8` and `code: lock.ts:21`. */
export const formatFirstLines = (sides: FailureSides | undefined): readonly string[] =>
  (["spec", "code"] as const).flatMap((side) =>
    (sides?.[side] ?? []).slice(0, 1).map(({ file, line }) => `${side}: ${file}:${line}`),
  );
