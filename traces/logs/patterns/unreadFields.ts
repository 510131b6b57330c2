import { excerpt, jsonText } from "../../format/jsonValue.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";
import { findEmbeddedJson } from "../recordKinds.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isOutcomeField, isOutcomeValue } from "./outcomeWords.ts";
import type { Message, PatternRow } from "./patternTypes.ts";
import { fieldSourcesOf } from "./recordText.ts";

const MAX_FIELD_DEPTH = 16;

/** The number of unread fields that a suggested row may name. */
const MAX_FIELDS = 10;

const isContainer = (value: unknown): value is object => typeof value === "object" && value !== null;

/** Most fields next to a message are only context, but a boolean or an error may say that the step failed. */
export const findUnreadOutcomes = (
  row: PatternRow,
  { text, end }: TextMatch,
  record: unknown,
  { texts }: Message,
): readonly string[] => {
  if (row.endsWithStar || (typeof record === "string" && texts.length === 1 && end === text.length))
    return [];
  const paths: string[] = [];
  const search = (source: unknown, prefix: string, depth: number): void => {
    if (!isContainer(source) || depth === MAX_FIELD_DEPTH) return;
    for (const key in source) {
      // A duplicate key has a getter that throws.
      const value: unknown = Object.getOwnPropertyDescriptor(source, key)?.value;
      const isSecondMessage = key === "message" && "msg" in source;
      const isOutcome =
        value !== text &&
        value !== null &&
        value !== "" &&
        (isOutcomeValue(key, value) || isOutcomeField(key) || isSecondMessage);
      if ((!isOutcome && !isContainer(value)) || row.fields.has(prefix + key)) continue;
      if (!isOutcome) search(value, `${prefix}${key}.`, depth + 1);
      else if (paths.length < MAX_FIELDS && !paths.includes(prefix + key)) paths.push(prefix + key);
    }
  };
  for (const source of fieldSourcesOf(record, texts.slice(texts.indexOf(text) + 1))) search(source, "", 0);
  search(findEmbeddedJson(text.slice(end))?.[1], "", 0);
  return paths;
};

export const unreadOutcomeError = ({ pattern }: PatternRow, field: string): RecordDoubt => ({
  code: "CFG123",
  isError: true,
  describe: () => ({
    message: `the pattern ${jsonText(pattern)} ignores the field ${excerpt(field)}, which may say that the step failed`,
    repair: `Add ${jsonText(`{_=${field}}`)} to the pattern if every such record is a step, and otherwise write fromLog in place of patterns.`,
  }),
});
