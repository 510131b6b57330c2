import { setTimeout as delay } from "node:timers/promises";
import { DeferredResult } from "../../../traces/logs/converters/deferredResults.ts";
import type { FromLog, LogEvent, LogPlace } from "../../../traces/logs/logEvent.ts";
import type { SpawnOptions } from "../../replay/driverFile/spawnGuarded.ts";
import { DEFAULT_TIMEOUT, START_TIMEOUT_MS, startThread } from "../../replay/driverFile/thread.ts";
import { onShutdown } from "../../tlc/shutdown.ts";
import type { ParserMessage } from "./logHost.ts";
import { parseExactJson, stringifyExactJson, toBigIntOrNumber } from "../../../traces/format/exactJson.ts";
import { escapeCiCommands } from "../../common/text.ts";

/**
 * Implements `fromLog` with an external parser in any language. The parser receives each record as one line
 * of JSON, `{"file":..,"line":..,"record":..}`, and responds with one line: an event, an array of events, or
 * null.
 */
export const createProgramFromLog = (program: SpawnOptions, system?: string): FromLog => {
  let parseRecord: FromLog | undefined;
  return (record, location) => (parseRecord ??= startProgram(program, system))(record, location);
};

/**
 * The functions that stop the running parsers. Reloading the config file, as `--watch` does, restarts its
 * parsers. Each system has its own.
 */
const stopFunctions = new Map<string, () => void>();

const startProgram = (program: SpawnOptions, system: string | undefined): FromLog => {
  const key = JSON.stringify([program.directory, program.command, system]);
  stopFunctions.get(key)?.();
  // Python would otherwise buffer its responses until it exits, and use a legacy code page on Windows.
  const environment = { PYTHONUNBUFFERED: "1", PYTHONIOENCODING: "utf-8" };
  const spawnOptions: SpawnOptions = { ...program, environment };
  const { port, worker, receive } = startThread("logHost", spawnOptions, import.meta.url);
  stopFunctions.set(key, () => void worker.terminate());
  const name = program.command.join(" ");
  const receiveMessage = (timeoutMs: number) => receive(timeoutMs) as ParserMessage | undefined;
  const awaitResponse = createResponseWaiter(name, receiveMessage, () => void worker.terminate());
  let endReason: string | undefined;
  const fail = (reason: string): never => {
    endReason ??= reason;
    // An ordinary error would be ignored for a damaged record, and with --keep-going.
    throw new DeferredResult(Promise.resolve(`${name}: ${endReason}`));
  };
  /**
   * Fails if the parser wrote an extra line. That line would be taken for the next response, and the last
   * records would be lost.
   */
  const rejectExtraOutput = (timeoutMs: number): void => {
    const extra = receiveMessage(timeoutMs);
    if (extra === undefined) return;
    if ("end" in extra) return void (endReason ??= extra.end);
    fail(`it wrote more lines than it received records: ${extra.line.slice(0, 200)}. ${PROTOCOL_HINT}`);
  };
  let timeoutMs = START_TIMEOUT_MS;
  return (record, location) => {
    const { file, line, isLast } = location;
    rejectExtraOutput(0);
    if (endReason !== undefined) fail(endReason);
    port.postMessage(stringifyExactJson({ file, line, ...(isLast && { isLast }), record }));
    const handleResponse = (response: ParserMessage): ReturnType<FromLog> => {
      if ("end" in response) return fail(response.end);
      timeoutMs = DEFAULT_TIMEOUT;
      if (isLast) rejectExtraOutput(EXTRA_OUTPUT_WAIT_MS);
      return parseResponse(response.line);
    };
    const message = awaitResponse(location, timeoutMs);
    if (!(message instanceof Promise)) return handleResponse(message);
    throw new DeferredResult(message.then((response) => () => handleResponse(response)));
  };
};

/**
 * The main thread blocks for at most `MAX_BLOCK_MS` at a time, so that it can handle signals. After
 * `SLOW_MS`, it prints what it is waiting for.
 */
const [MAX_BLOCK_MS, SLOW_MS] = [100, 3000];

/**
 * Returns a function that waits for the response to a record. On Ctrl-C, it stops the parser and rejects the
 * promise.
 */
const createResponseWaiter = (
  name: string,
  receiveMessage: (timeoutMs: number) => ParserMessage | undefined,
  stop: () => void,
) => {
  let lastYieldTime = performance.now();
  let hasWarned = false;
  const controller = new AbortController();
  const interrupt = (): void => {
    stop();
    controller.abort();
  };
  const poll = async ({ file, line }: LogPlace, timeoutMs: number): Promise<ParserMessage> => {
    const release = onShutdown({ interrupt, destroy: stop });
    try {
      for (const startTime = performance.now(); ;) {
        await delay(2, undefined, { signal: controller.signal });
        lastYieldTime = performance.now();
        const message = receiveMessage(0);
        if (message !== undefined) return message;
        if (lastYieldTime - startTime > timeoutMs)
          return { end: `did not respond within ${timeoutMs / 1000} s. ${PROTOCOL_HINT}` };
        if (hasWarned || lastYieldTime - startTime < SLOW_MS) continue;
        hasWarned = true;
        const text = `waiting for ${name} to respond to ${file}:${line}. Does it flush its output after each line?`;
        process.stderr.write(`${process.stderr.isTTY ? "\r\x1b[K" : ""}${escapeCiCommands(text)}\n`);
      }
    } finally {
      release();
    }
  };
  return (location: LogPlace, timeoutMs: number): ParserMessage | Promise<ParserMessage> => {
    const remainingMs = lastYieldTime + MAX_BLOCK_MS - performance.now();
    return (remainingMs > 0 ? receiveMessage(remainingMs) : undefined) ?? poll(location, timeoutMs);
  };
};

const PROTOCOL_HINT =
  "It must write exactly one line per record (a JSON array for several events) and flush its output after each line";

/** How long to wait for an extra line at the end of a log. */
const EXTRA_OUTPUT_WAIT_MS = 20;

/** A fraction with too many digits becomes a string, which times and `values` read as a number. */
const readNumeral = (numeral: string): bigint | string => {
  const number = toBigIntOrNumber(numeral);
  return typeof number === "bigint" ? number : numeral;
};

const parseResponse = (line: string): LogEvent | readonly LogEvent[] | null => {
  try {
    return parseExactJson(line, readNumeral) as LogEvent | readonly LogEvent[] | null;
  } catch {
    throw new ProgramError(`it must respond with JSON, but wrote: ${line.slice(0, 200)}`);
  }
};

/** An error in the external parser. It has no stack trace, because the cause is not in this tool's code. */
class ProgramError extends Error {
  override readonly stack = "";
}
