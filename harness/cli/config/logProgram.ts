import type { FromLog, LogEvent, LogPlace } from "../../../traces/logEvent.ts";
import type { ProgramStart } from "../../replay/driverFile/guardedProgram.ts";
import { DEFAULT_TIMEOUT, STARTING_MS, startThread } from "../../replay/driverFile/thread.ts";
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
  const end = (reason: string): never => {
    over ??= reason;
    throw new ProgramError(`${program.command.join(" ")}: ${over}`);
  };
  /** A line too many would be taken for the next answer, and the last records would be lost. */
  const refuseMore = (wait: number): void => {
    const more = receive(wait) as Heard | undefined;
    if (more === undefined) return;
    if ("line" in more)
      end(`it wrote more lines than it got records: ${more.line.slice(0, 200)}. ${ONE_LINE}`);
    else over = more.end;
  };
  let asked: LogPlace | undefined;
  return (record, place) => {
    const { file, line, isLast } = place;
    refuseMore(0);
    if (over !== undefined) end(over);
    port.postMessage(JSON.stringify({ file, line, ...(isLast && { isLast }), record }));
    const limit = asked === undefined ? STARTING_MS : DEFAULT_TIMEOUT;
    const silent = { end: `did not answer within ${limit / 1000} s. ${ONE_LINE}` };
    const answer = (receive(limit) as Heard | undefined) ?? silent;
    if ("end" in answer) return end(answer.end);
    // The parts of a record have its place.
    if (isLast && place !== asked) refuseMore(LATE_MS);
    asked = place;
    return eventIn(answer.line);
  };
};

const ONE_LINE =
  "It must write one line for each record, with a list if that is several steps, and flush its output after it";

/** How long a line too many is waited for at the end of a log. */
const LATE_MS = 20;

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
