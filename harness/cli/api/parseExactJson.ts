import * as exactJson from "../../../traces/format/exactJson.ts";

/** Like `JSON.parse`, but returns a bigint for an integer from 2^53 on. Use it for JSON inside a record of a log. */
// oxlint-disable-next-line typescript/no-explicit-any -- It takes the place of JSON.parse.
export const parseExactJson = (text: string): any => exactJson.parseRecordJson(text);
