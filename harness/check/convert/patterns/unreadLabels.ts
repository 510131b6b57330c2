import { jsonText } from "../../../../traces/format/jsonValue.ts";
import type { PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { findUnreadIds, findUnreadVariables } from "./resolveTargets.ts";

/** Returns CFG124 if a `null` row names a variable or an id, which looks as if the row read it. */
export const findLabelProblem = (row: PatternRow, spec: DeclaredSpec): Problem | undefined => {
  const [variables, ids] = [findUnreadVariables(row, spec), findUnreadIds(row, spec)];
  const subject = `the pattern ${jsonText(row.pattern)} has no action, so its value for`;
  if (variables.length > 0)
    return {
      code: "CFG124",
      message: `${subject} ${variables.join(" and ")} is not checked`,
      repair: `Change the row to ${rewriteRow(row, variables, (target) => `@before.${target}`)}: null to check the state at this line. To ignore the value, write {_} for it.`,
    };
  if (ids.length === 0) return undefined;
  return {
    code: "CFG124",
    message: `${subject} ${ids.join(" and ")} does not become a member of a set of "ids"`,
    repair: `Give the set in the cfg as many members as your system has, and change the row to ${rewriteRow(row, ids, () => "_")}: null.`,
  };
};

/** Returns the pattern of a row, in which some targets are replaced. */
const rewriteRow = (
  { pattern }: PatternRow,
  labels: readonly string[],
  rewrite: (target: string) => string,
): string =>
  jsonText(
    pattern.replaceAll(/\{\{|\{([^{}=]+)/g, (token, targets?: string) => {
      const names = targets?.split(",").map((target) => target.trim());
      return names?.some((name) => labels.includes(name)) === true
        ? `{${names.map((name) => (labels.includes(name) ? rewrite(name) : name)).join(", ")}`
        : token;
    }),
  );
