import type { FromLog, LogEvent } from "../../../traces/logEvent.ts";
import type { ProgramStart } from "../../replay/driverFile/guardedProgram.ts";
import { DEFAULT_TIMEOUT, startThread } from "../../replay/driverFile/thread.ts";
import type { Heard } from "./logHost.ts";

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
  // Python would keep its answers until it ends.
  const start: ProgramStart = { ...program, environment: { PYTHONUNBUFFERED: "1" } };
  const { port, worker, receive } = startThread("logHost", start, import.meta.url);
  running.set(name, () => void worker.terminate());
  let over: string | undefined;
  const heard = (): Heard => (receive(DEFAULT_TIMEOUT) as Heard | undefined) ?? { end: SILENT };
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
