import path from "node:path";
import { uncompressedName } from "../../../../traces/files/compression.ts";
import { parseLogParts } from "../../../../traces/files/rotatedLogs.ts";
import { isStandardInput } from "../../../../traces/files/streams.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { FILE_FIELD } from "../../../../traces/logs/patterns/parsePattern.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";

const EXTENSION = /(?<=.)\.(?:log|txt|out|err|trace|csv|tsv|jsonl?|ndjson)$/i;

/** The saved copy of standard input, and a file descriptor such as `/dev/fd/63` or its copy. */
const STREAM_NAME = /^(?:stdin\.log|\d+)$/;

/** Returns the value of `@file` or `@file:zk-*.log` for a log. Throws a `LineError`. */
export const fileValueOf = (field: string, file: string): string => {
  const [, template] = FILE_FIELD.exec(field) ?? [];
  if (isStandardInput(file) || STREAM_NAME.test(path.basename(file)))
    throw new LineError("@file needs a log with a name such as n1.log, and not a pipe");
  const log = parseLogParts([file])[0]?.log ?? file;
  if (template === undefined) return path.basename(log).replace(EXTENSION, "");
  const [before = "", after = ""] = template.split("*");
  // The template may describe a date, which looks like the suffix of a rotated file.
  const name = [log, uncompressedName(file)]
    .map((candidate) => path.resolve(candidate).split(path.sep).slice(-template.split("/").length).join("/"))
    .find((tail) => tail.length >= template.length && tail.startsWith(before) && tail.endsWith(after));
  if (name === undefined) throw new LineError(`the path of the log does not end with ${excerpt(template)}`);
  return name.slice(before.length, name.length - after.length);
};
