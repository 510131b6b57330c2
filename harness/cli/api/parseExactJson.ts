import * as exactJson from "../../../traces/format/exactJson.ts";
import { parsedFormats } from "../../../traces/logs/parsedFormats.ts";

/** Like `JSON.parse`, but returns a bigint for an integer from 2^53 on. Use it for JSON inside a record of a log. */
// oxlint-disable-next-line typescript/no-explicit-any -- It takes the place of JSON.parse.
export const parseExactJson = (text: string): any => {
  const value = exactJson.parseRecordJson(text);
  if (typeof value === "object" && value !== null && Object.keys(value).length > 0) parsedFormats.json = true;
  return value;
};
