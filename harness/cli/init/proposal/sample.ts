import { statSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { isItfStart, isTraceStart } from "../../../../traces/files/fileStart.ts";
import { readRegularFile } from "../../../../traces/files/regularFile.ts";
import { stringifyExactJson } from "../../../../traces/format/exactJson.ts";
import { isObject } from "../../../../traces/format/jsonValue.ts";
import type { LogRecord } from "../../../../traces/logs/logRecords.ts";
import { RecordStream, type FileRecords } from "../../../../traces/logs/recordStream.ts";
import { failure, success, type Result } from "../../../../traces/problem.ts";
import { thresholds } from "../../../../traces/thresholds.ts";
import { tryOrNull } from "../../../common/files.ts";

/** The first records of a log. */
export interface Sample {
  readonly file: string;
  readonly records: readonly LogRecord[];
  readonly isWhole: boolean;
}

const MAX_SAMPLE_BYTES = 4 * 1024 * 1024;

const recordsOf = (parts: readonly FileRecords[]): readonly LogRecord[] =>
  parts.flatMap(({ records }) => records);

/** Reads a log as `fromLog` would receive it, for as long as `visit` returns true. Returns whether it reached the end. */
export const scanLog = async (
  file: string,
  visit: (records: readonly LogRecord[], size: number) => boolean | Promise<boolean>,
): Promise<Result<boolean>> => {
  const read = await readRegularFile(file, async (chunks): Promise<Result<boolean>> => {
    const stream = new RecordStream(file);
    let size = 0;
    for await (const chunk of chunks) {
      const next = stream.push({ file, text: chunk });
      if (!next.ok) return next;
      if (!(await visit(recordsOf(next.value), (size += chunk.length)))) return success(false);
    }
    const rest = stream.end();
    return rest.ok ? success(await visit(recordsOf(rest.value), size)) : rest;
  });
  return read.ok ? read.value.value : read;
};

/** Reads a bounded part of a log. Problems: those of an unreadable file, and USE044. */
export const readSample = async (file: string, limit = thresholds.sampleRecords): Promise<Result<Sample>> => {
  let records: readonly LogRecord[] = [];
  const isWhole = await scanLog(file, (next, size) => {
    records = records.concat(next);
    return records.length <= limit && size <= MAX_SAMPLE_BYTES;
  });
  if (!isWhole.ok) return isWhole;
  const [first] = records;
  const refuse = (message: string, repair: string): Result<never> =>
    failure({ code: "USE044", file, message, repair });
  if (first === undefined)
    return isWhole.value
      ? refuse("the log is empty", "Pass a log in which the program takes some steps.")
      : refuse(
          "the first record of the log is larger than 4 MiB",
          "Write one record per line, for example with jq -c.",
        );
  return isTraceStart(first.text) || isItfStart(first.text) || isEvent(first.value)
    ? refuse(
        "this file is already a trace, so it needs no fromLog",
        "Run init without --log, and then check the file.",
      )
    : success({ file, records: records.slice(0, limit), isWhole: isWhole.value });
};

/** A trace may omit its header. */
const isEvent = (value: unknown): boolean =>
  isObject(value) &&
  value["seq"] === 1 &&
  Object.keys(value).every((name) => /^(?:seq|action|args|state)$/.test(name));

/** Returns the records as a log, on the lines that they have in their file. */
export const sampleText = ({ records }: Sample): string => {
  let line = 1;
  return records
    .map((record) => {
      const padding = "\n".repeat(Math.max(0, record.line - line));
      line += padding.length + 1;
      return `${padding}${typeof record.value === "string" ? record.text : stringifyExactJson(record.value)}\n`;
    })
    .join("");
};

const LOG_NAMES = "*.{log,jsonl,ndjson,logfmt}{,.[0-9]*,-[0-9]*,.gz,.zst}";
const LOG_DIRECTORIES = "{log,logs,trace,traces,var/log,out,output,tmp,testdata}";
const MAX_LOGS = 20;

/** Finds all logs in a directory, or else the newest in the places where projects usually have them. */
export const findLogs = (directory?: string): readonly string[] =>
  globSync(directory === undefined ? [LOG_NAMES, `${LOG_DIRECTORIES}/**/${LOG_NAMES}`] : `**/${LOG_NAMES}`, {
    cwd: directory ?? ".",
    deep: directory === undefined ? 3 : Infinity,
    followSymbolicLinks: false,
  })
    .map((name) => path.join(directory ?? "", name))
    .toSorted()
    .map((file) => ({ file, time: tryOrNull(() => statSync(file))?.mtimeMs ?? 0 }))
    .toSorted((first, second) => second.time - first.time)
    .slice(0, directory === undefined ? MAX_LOGS : Infinity)
    .map(({ file }) => file);
