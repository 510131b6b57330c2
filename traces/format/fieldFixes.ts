import { closeName } from "../problem.ts";
import { VALUE_FOR_NULL } from "../specTerms.ts";
import { UNKNOWN_FIELD, type Violation } from "./jsonSchemaValidator.ts";
import { excerpt } from "./jsonValue.ts";

/** Returns the fix for an invalid field of a trace's line, if there is a more specific one than that of its code. */
export const fixForField = ({ code, expected, found, reversePath }: Violation): string | undefined => {
  const [key, ...parents] = reversePath;
  const field = excerpt(key);
  if (code === UNKNOWN_FIELD) {
    const similar = closeName(String(key), expected.split(", "));
    return similar === undefined ? `Remove the field ${field}.` : `Did you mean ${similar}?`;
  }
  if (code === "TRC028" && parents.length > 0) return `Replace null with ${VALUE_FOR_NULL}.`;
  if (parents.length > 0) return undefined;
  if (code === "TRC028") return `Give ${field} a value, or omit the field.`;
  if (code !== "TRC026") return undefined;
  if (expected === "number" && typeof found === "string" && /^(?:0|[1-9]\d{0,14})$/.test(found))
    return `Replace ${field}:"${found}" with ${field}:${found}.`;
  if (expected === "string" && typeof found === "number")
    return `Replace ${field}:${found} with ${field}:"${found}".`;
  return expected === "object" ? `Give each value its name, as in ${field}:{"NAME":VALUE}.` : undefined;
};
