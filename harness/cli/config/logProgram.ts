import { receiveMessageOnPort } from "node:worker_threads";
import type { FromLog, LogEvent } from "../../../traces/logEvent.ts";
import type { ProgramStart } from "../../replay/driverFile/guardedProgram.ts";
import { DEFAULT_TIMEOUT, startThread } from "../../replay/driverFile/thread.ts";
import type { Heard, LogHostStart } from "./logHost.ts";

/**
 * `fromLog` as a program in any language. It gets each record as a line of JSON, `{"file":..,"line":..,"record":..}`, and
 * answers each with a line: an event, a list of events, or null.
 */
export const fromProgram = (program: ProgramStart): FromLog => {
  let ask: FromLog | undefined;
  return (record, place) => (ask ??= startProgram(program))(record, place);
};

/** A project file that is read again, as with `--watch`, begins with a new program. */
const running = new Map<string, () => void>();

const startProgram = (program: ProgramStart): FromLog => {
  const name = JSON.stringify([program.folder, program.command]);
  running.get(name)?.();
  const posted = new Int32Array(new SharedArrayBuffer(4));
  // Python would keep its answers until it ends.
  const start: LogHostStart = { ...program, posted, environment: { PYTHONUNBUFFERED: "1" } };
  const { port, worker } = startThread("logHost", start, import.meta.url);
  running.set(name, () => void worker.terminate());
  let over: string | undefined;
  const heard = (): Heard => {
    const until = performance.now() + DEFAULT_TIMEOUT;
    for (;;) {
      const count = Atomics.load(posted, 0);
      const message = receiveMessageOnPort(port)?.message as Heard | undefined;
      if (message !== undefined) return message;
      if (performance.now() > until) return { end: SILENT };
      Atomics.wait(posted, 0, count, DEFAULT_TIMEOUT);
    }
  };
  return (record, { file, line, isLast }) => {
    if (over === undefined)
      port.postMessage(JSON.stringify({ file, line, ...(isLast && { isLast }), record }));
    const answer = over === undefined ? heard() : { end: over };
    if ("end" in answer) {
      over = answer.end;
      throw new ProgramError(`${program.command.join(" ")}: ${over}`);
    }
    return eventIn(answer.line);
  };
};

const SILENT = `did not answer within ${DEFAULT_TIMEOUT / 1000} s. It must write a line for each record, null if it is no step, and flush its output after it`;

const eventIn = (line: string): LogEvent | readonly LogEvent[] | null => {
  try {
    return JSON.parse(line) as LogEvent | readonly LogEvent[] | null;
  } catch {
    throw new ProgramError(`it must answer with JSON, and wrote: ${line.slice(0, 200)}`);
  }
};

/** No line of this tool is to blame. */
class ProgramError extends Error {
  override readonly stack = "";
}
