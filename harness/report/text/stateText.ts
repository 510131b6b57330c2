import type { Divergence } from "../../check/checkReport.ts";
import { joinNames, pluralize, truncateAroundDifference, truncateText } from "../../common/text.ts";
import { flattenLines, formatBindings } from "../lines.ts";

type State = Divergence["frontier"][number];

/** The length at which values are truncated in the report on a single failure. */
const MAX_VALUE_LENGTH = 4000;

/**
 * Formats the first of the states before an event, and how the others differ from it. A brief report, which is one of
 * several, has shorter values and only names the variables that differ.
 */
export const formatStates = ([first, ...others]: readonly State[], isBrief: boolean): readonly string[] => {
  if (first === undefined) return [];
  const differing = (state: State): readonly string[] =>
    Object.keys(state).filter((name) => state[name] !== first[name]);
  if (isBrief) {
    const names = [...new Set(others.flatMap(differing))];
    return flattenLines(
      "  state:",
      formatBindings(first).map((binding) => `    ${binding}`),
      names.length > 0 &&
        `  ${pluralize(others.length, "other state")} ${others.length === 1 ? "differs" : "differ"} in ${joinNames(names, Infinity)}`,
    );
  }
  return flattenLines(
    "  state:",
    Object.entries(first).map(([name, value]) => `    ${name} = ${truncateText(value, MAX_VALUE_LENGTH)}`),
    others.flatMap((state) =>
      flattenLines(
        differing(state).length > 0 && "  or the same state, except:",
        differing(state).map(
          (name) => `    ${name} = ${formatVariant(state[name] ?? "", first[name] ?? "")}`,
        ),
      ),
    ),
  );
};

/** The length up to which a value of another state is shown as a whole. */
const MAX_VARIANT_LENGTH = 600;

const formatVariant = (value: string, first: string): string =>
  value.length <= MAX_VARIANT_LENGTH ? value : truncateAroundDifference(value, first)[0];
