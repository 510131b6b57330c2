import { statSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { isItfStart, isTraceStart } from "../../../traces/files/fileStart.ts";
import { readRegularFile } from "../../../traces/files/regularFile.ts";
import { isObject } from "../../../traces/format/jsonValue.ts";
import type { LogRecord } from "../../../traces/logs/logRecords.ts";
import { RecordStream, type FileRecords } from "../../../traces/logs/recordStream.ts";
import type { Result } from "../../../traces/problem.ts";
import { tryOrNull } from "../../common/files.ts";
import { commandError, orFail } from "../session/command.ts";

const LOG_NAMES = "**/*.{log,jsonl,ndjson,logfmt}{,.[0-9]*,-[0-9]*,.gz,.zst}";

/** Returns the file, or the logs in the directory, without those that are empty or traces. Problems: USE044. */
export const listLogs = async (log: string): Promise<readonly string[]> => {
  const isDirectory = tryOrNull(() => statSync(log))?.isDirectory() === true;
  const files = isDirectory
    ? globSync(LOG_NAMES, { cwd: log, followSymbolicLinks: false }).map((name) => path.join(log, name))
    : [log];
  const [logs, traces]: [string[], string[]] = [[], []];
  for (const file of files.toSorted())
    await scanLog(file, ([first]) => {
      if (first === undefined) return true;
      (isTrace(first) ? traces : logs).push(file);
      return false;
    });
  if (logs.length > 0) return logs;
  const [message, repair] =
    traces.length > 0
      ? ["this is already a trace, so it needs no patterns", "Run init without --log, and then check it."]
      : [
          isDirectory ? "the directory has no log" : "the log is empty",
          "Pass a log in which the program takes some steps.",
        ];
  throw commandError({ code: "USE044", file: log, message, repair });
};

/** A trace may omit its header. */
const isTrace = ({ text, value }: LogRecord): boolean =>
  isTraceStart(text) ||
  isItfStart(text) ||
  (isObject(value) &&
    value["seq"] === 1 &&
    Object.keys(value).every((name) => /^(?:seq|action|args|state)$/.test(name)));

/** Reads a log as `check` would with `patterns`, for as long as `visit` returns true. */
export const scanLog = async (
  file: string,
  visit: (records: readonly LogRecord[]) => boolean | Promise<boolean>,
): Promise<void> => {
  const visitAll = (parts: Result<readonly FileRecords[]>) =>
    visit(orFail(parts).flatMap(({ records }) => records));
  orFail(
    await readRegularFile(file, async (chunks) => {
      const stream = new RecordStream(file, { hasPatterns: true });
      for await (const text of chunks) if (!(await visitAll(stream.push({ file, text })))) return;
      await visitAll(stream.end());
    }),
  );
};

const MAX_SAMPLED_RECORDS = 20_000;

/** Returns the first records of each log, which show its layout. */
export const sampleRecords = async (files: readonly string[]): Promise<readonly unknown[]> => {
  const sample: unknown[] = [];
  for (const file of files.slice(0, MAX_SAMPLED_RECORDS / 100)) {
    const limit = sample.length + Math.max(100, MAX_SAMPLED_RECORDS / files.length);
    await scanLog(file, (records) => {
      for (const { value } of records) if (sample.length < limit) sample.push(value);
      return sample.length < limit;
    });
  }
  return sample;
};
