import type { Problem } from "../../../traces/problem.ts";
import { groupItems } from "../../common/collections.ts";
import { firstLine, pluralize, truncateText } from "../../common/text.ts";
import { flattenLines, formatErrors } from "../lines.ts";

/** A bug in the implementation also makes its drivers, recorders and clusters fail, or miss a required state. */
const CONSEQUENCES: ReadonlySet<string> = new Set([
  "CFG070",
  "CFG071",
  "DRV003",
  "DRV004",
  "INC062",
  "INC063",
]);

const MAX_MESSAGE_LENGTH = 200;

/** Formats the errors of `run`. One that repeats another, or may follow from a divergence, is shortened or counted. */
export const formatRunErrors = (errors: readonly Problem[], hasDivergence: boolean): readonly string[] => {
  const groups = groupItems(errors, (error) => {
    if (!CONSEQUENCES.has(error.code)) return error;
    return hasDivergence ? error.code : JSON.stringify([error.code, error.file, firstLine(error.message)]);
  });
  return groups.flatMap(([error, ...others]) => {
    const rest = others.length > 0 && `and ${pluralize(others.length, "more error")} with this code`;
    if (!hasDivergence || !CONSEQUENCES.has(error.code))
      return flattenLines(formatErrors([error]), rest && `    ${rest} (see --verbose)`);
    const message = flattenLines(truncateText(firstLine(error.message), MAX_MESSAGE_LENGTH), rest).join("; ");
    return formatErrors([{ ...error, message: `${message} (see --verbose)`, repair: undefined }]);
  });
};
