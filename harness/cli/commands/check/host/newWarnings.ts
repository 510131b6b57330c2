import type { Problem } from "../../../../../traces/problem.ts";
import { isOnlyCounted } from "../../../../common/warnings.ts";
import { warningLine } from "../../../../common/warningText.ts";

/** These warnings ask for more varied runs, which no single test is expected to supply, or restate its failure. */
const SUITE_WARNINGS: ReadonlySet<string> = new Set([
  "VAC003",
  "VAC004",
  "VAC005",
  "VAC008",
  "VAC010",
  "VAC016",
]);

/** Creates a function that formats those warnings about a spec's traces that it has not formatted before. */
export const createWarningFilter = () => {
  const shown = new Set<string>();
  return (warnings: readonly Problem[], specFile: string): readonly string[] =>
    warnings.flatMap((warning) => {
      const { code, about, message } = warning;
      if (SUITE_WARNINGS.has(code) || isOnlyCounted(warning)) return [];
      // A message about a trace has its file name or its counts, and so differs for each test.
      const subjects = about ?? [/^(?:VAC|TRC)/.test(code) ? "" : message];
      const countBefore = shown.size;
      for (const subject of subjects) shown.add(`${specFile} ${code} ${subject}`);
      return shown.size > countBefore ? [warningLine(warning)] : [];
    });
};
