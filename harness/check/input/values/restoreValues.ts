import { isDeepStrictEqual } from "node:util";
import { isObject } from "../../../../traces/format/jsonValue.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { groupBy } from "../../../../traces/groupBy.ts";
import { quote } from "../../../spec/value.ts";
import { atomText } from "./loggedAtoms.ts";
import { STAND_IN, type StandIns } from "./standIns.ts";

/** Copies plain JSON, such as a report, and puts the logged values in place of stand-ins: in texts and in logged fields. */
export type Restorer = <Report>(report: Report) => Report;

export const createRestorer = (original: Trace, mapped: Trace, { originalOf }: StandIns): Restorer => {
  const indexesByLine = groupBy([...mapped.events.keys()], (index): unknown => mapped.events[index]?.line);
  /** A value that was only scaled or rounded has no stand-in of its own, but its event is known. */
  const loggedArguments = ({ file, line, action, args }: Readonly<Record<string, unknown>>): unknown => {
    const index = indexesByLine.get(line)?.find((candidate) => {
      const { file: eventFile, event } = mapped.events[candidate] ?? {};
      return eventFile === file && event?.action === action && isDeepStrictEqual(event?.args, args);
    });
    return original.events[index ?? -1]?.event.args;
  };
  const files = [...new Set([original.file, ...original.events.flatMap(({ file }) => file ?? [])])];
  const filesWithNumber = files.filter((file) => file.match(STAND_IN) !== null);
  const isInFileName = (text: string, offset: number): boolean =>
    filesWithNumber.some((file) => {
      const start = text.lastIndexOf(file, offset);
      return start >= 0 && offset < start + file.length;
    });
  const restoreText = (text: string): string =>
    text.replace(STAND_IN, (standIn, offset: number) => {
      if (isInFileName(text, offset)) return standIn;
      const atom = originalOf(Number(standIn));
      return typeof atom === "string" ? quote(atom) : atomText(atom ?? standIn);
    });
  const restore = (part: unknown, isValue: boolean): unknown => {
    if (typeof part === "string") return restoreText(part);
    if (typeof part === "number") return isValue ? (originalOf(part) ?? part) : part;
    if (Array.isArray(part)) return part.map((item) => restore(item, isValue));
    if (!isObject(part)) return part;
    const restoreField = (name: string, field: unknown): unknown =>
      name === "args"
        ? (loggedArguments(part) ?? restore(field, true))
        : restore(field, isValue || name === "before" || name === "state");
    return Object.fromEntries(
      Object.entries(part).map(([name, field]) => [restoreText(name), restoreField(name, field)]),
    );
  };
  return <Report>(report: Report) => restore(report, false) as Report;
};
