import { readRegularFile } from "../../../traces/files/regularFile.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";
import { runExclusively } from "../../../traces/logs/converters/deferredResults.ts";
import { isMapped } from "../../../traces/logs/converters/fromLog.ts";
import { readRunLogs } from "../../../traces/logs/converters/fromRun.ts";
import { shapeOf } from "../../../traces/logs/lineShape.ts";
import { detached } from "../../../traces/logs/logEntry.ts";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { LogReader, type ReaderOptions } from "../../../traces/logs/logReader.ts";
import { kindOf, matchesKind, messageOf, hasOwnWord } from "../../../traces/logs/recordKinds.ts";
import { CausalLinks, type Links } from "../../check/assemble/logClocks.ts";
import type { Converters } from "../../check/convert/converters.ts";

/** What the events of a function show, and the `maySkip` that allows its other records. */
interface Reading {
  readonly maySkip: readonly string[] | undefined;
  readonly hasCauses: boolean;
  readonly hasTimes: boolean;
}

/** Bounds the memory, if the messages have names in them. */
const MAX_KINDS = 5000;

/** Converts the logs with `fromLog`, and proposes entries for the kinds of record that give no event. */
export const proposeSkips = async (
  runs: readonly (readonly string[])[],
  { fromLog, fromRun }: Converters,
  signal?: AbortSignal,
): Promise<Reading> => {
  /** One message of each kind. */
  const [skipped, steps] = [new Map<string, string>(), new Map<string, string>()];
  const keep = (messages: Map<string, string>, message: string, kind: string): void => {
    if (messages.size < MAX_KINDS && !messages.has(kind)) messages.set(detached(kind), detached(message));
  };
  const facts = { hasCauses: true, hasTimes: false };
  let links = new CausalLinks();
  const note = (log: string, event: Pick<LogEvent, "at" | "began" | "action"> & Links): void => {
    if (event.action !== "Init") links.add(log, event);
    facts.hasTimes ||= (event.at ?? event.began) !== undefined;
  };
  if (fromLog === undefined) return { ...facts, maySkip: undefined };
  const declared = fromLog.maySkip ?? [];
  const lenient: LogConverter = {
    ...fromLog,
    maySkip: ["*"],
    onSkip: (message) => {
      if (typeof declared === "object" && !declared.some((entry) => matchesKind(message, entry)))
        keep(skipped, message, kindOf(message));
    },
  };
  const watch =
    (log: string): ReaderOptions["onRecord"] =>
    ({ value }, events) => {
      for (const event of events) if (isMapped(event)) note(log, event);
      if (steps.size < MAX_KINDS && events.some(isMapped))
        keep(steps, messageOf(value), kindOf(messageOf(value)));
    };
  for (const files of runs) {
    if (signal?.aborted === true) break;
    if (fromRun === undefined)
      for (const log of groupRotatedFiles(files).logs)
        await runExclusively(() =>
          convertLog(log, { file: log.at(-1) ?? "", fromLog: lenient, onRecord: watch(log.join()) }, signal),
        );
    else {
      const read = await readRunLogs(files, { spec: "Spec", fromLog: lenient, fromRun });
      for (const { file, events } of read.ok ? read.value.traces : [])
        for (const { event } of events) note(file, event);
    }
    facts.hasCauses &&= links.ordersAllLogs;
    links = new CausalLinks();
  }
  const added = toEntries(skipped, [...steps.values()]);
  return {
    ...facts,
    maySkip: typeof declared === "object" && added.length > 0 ? [...declared, ...added] : undefined,
  };
};

const convertLog = async (
  files: readonly string[],
  options: ReaderOptions,
  signal?: AbortSignal,
): Promise<void> => {
  const reader = new LogReader(options);
  for (const file of files) {
    const read = await readRegularFile(file, async (chunks) => {
      let lineOffset: number | undefined = 0;
      for await (const text of chunks) {
        if (signal?.aborted === true || !(await reader.push({ file, lineOffset, text })).ok) return false;
        lineOffset = undefined;
      }
      return true;
    });
    if (!read.ok || !read.value.value) return;
  }
  await reader.end();
};

/**
 * An entry goes into the config file, so it has only the shape of a message. If that shape has no word, or is also that of a
 * step, it would allow a step that has been reworded, and the entry keeps the words. A message without words is kept whole.
 */
const toEntries = (skipped: ReadonlyMap<string, string>, steps: readonly string[]): readonly string[] => {
  const entries = [...skipped].flatMap(([kind, message]) => {
    const isName = /^[\w.:-]*$/.test(kind) || /^\{.*\}$/.test(kind);
    const isNarrow = (entry: string): boolean =>
      hasOwnWord(entry) && !steps.some((step) => matchesKind(step, entry));
    const wide = isName ? [kind] : [...[shapeOf(kind)].filter(isNarrow), ...[kind].filter(hasOwnWord)];
    return [...wide, message].find((entry) => entry !== "*" && matchesKind(message, entry)) ?? [];
  });
  return [...new Set(entries)];
};
