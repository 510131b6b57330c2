import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { LogNames } from "./nodeAssignment.ts";

/** Names each log of a run by the part of its path that tells it from the others. A single log gets no name. */
export const nameLogs = (events: readonly LocatedEvent[]): LogNames => {
  const { logs } = groupRotatedFiles([...new Set(events.flatMap(({ file }) => file ?? []))]);
  if (logs.length < 2) return [];
  // The parts are the directories, the name and each extension, with the separator before each.
  const paths = logs.map((files) => `/${files.at(-1) ?? ""}`.split(/(?=[\\/]|\.[^\\/]*$)/));
  const [first = []] = paths;
  const shortest = Math.min(...paths.map(({ length }) => length));
  const isShared = (index: number): boolean => paths.every((parts) => parts.at(index) === first.at(index));
  let [leading, trailing] = [0, 0];
  while (leading < shortest - 1 && isShared(leading)) leading += 1;
  while (leading + trailing < shortest - 1 && isShared(-1 - trailing)) trailing += 1;
  return logs.flatMap((files, index) => {
    const parts = paths[index] ?? [];
    const name = parts.slice(leading, parts.length - trailing).join("");
    return files.map((file) => [file, name.slice(1)] as const);
  });
};
