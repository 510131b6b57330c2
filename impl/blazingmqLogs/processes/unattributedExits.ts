// Refuses logs that show a fatal alarm which no process accounts for. Skipping it could hide a bug.
import type { Incarnation } from "./cluster.ts";
import { exitState, fatalCause, isFatalAlarm } from "../lines/exitState.ts";
import type { BrokerLine } from "../lines/logLine.ts";

/**
 * Checks the fatal alarms that one broker has printed without a timestamp. Each is the copy of a logged alarm, or has
 * ended a process that logged none. The latter is certain only if the logged alarms have their own copies.
 */
export const requireAttributedAlarms = (
  incarnations: readonly Incarnation[],
  stdoutLines: readonly BrokerLine[],
): void => {
  const printed = stdoutLines.filter((line) => line.at === null && isFatalAlarm(line));
  const known = incarnations.flatMap(({ lines }) => lines);
  const alarm = printed.find((line) => {
    const isOnlySource = incarnations.some(
      (process) => process.end.isUndated === true && exitState(process) === fatalCause(line.entry),
    );
    return (
      countInFile(line, printed) > withCauseOf(line, known).length ||
      (isOnlySource && withCauseOf(line, printed).length < withCauseOf(line, known).length)
    );
  });
  if (alarm !== undefined)
    throw new Error(
      `cannot determine which process printed the fatal alarm at ${alarm.file}:${alarm.line}: include the log of each process of that broker, and its standard output and standard error in one file`,
    );
};

const withCauseOf = ({ entry }: BrokerLine, lines: readonly BrokerLine[]): readonly BrokerLine[] =>
  lines.filter((other) => fatalCause(other.entry) === fatalCause(entry));

/** Several files may have copies of one line, so each is counted separately. */
const countInFile = (line: BrokerLine, lines: readonly BrokerLine[]): number =>
  withCauseOf(line, lines).filter(({ file }) => file === line.file).length;
