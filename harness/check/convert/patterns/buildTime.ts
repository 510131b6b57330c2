import type { RecordDoubt } from "../../../../traces/logs/converters/convertResult.ts";
import type { LogPlace } from "../../../../traces/logs/logEvent.ts";
import type { TextMatch } from "../../../../traces/logs/patterns/matchPattern.ts";
import { TIME_TARGET } from "../../../../traces/logs/patterns/parsePattern.ts";
import type { PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import { unknownLeapDay } from "../../../../traces/logs/patterns/valueDoubts.ts";
import { parseLoggedTime, parseSince1970 } from "../../../../traces/logs/times/parseTime.ts";
import { requireOneMeaning } from "../../../../traces/logs/times/secondMeanings.ts";
import type { TimeReader } from "./readTime.ts";

type TimeBuilder = (
  text: string,
  line: { readonly match: TextMatch; readonly place: LogPlace; readonly doubts: RecordDoubt[] },
) => string;

const MISSING_ZONE: RecordDoubt = {
  code: "CFG135",
  isError: true,
  describe: () => ({
    message: "the time of this line has no zone, and skew or a deadline compares it with others",
    repair:
      'Add the zone of the clock that wrote the log to the config file: "timeZone": "UTC", a name such as "Europe/Berlin", or an offset such as "+05:30".',
  }),
};

/** Returns the function that gives `at` from the placeholder with the index `source`, if the target is a time. */
export const createTimeBuilder = (
  target: string,
  row: PatternRow,
  source: number,
  times: TimeReader,
): TimeBuilder | undefined => {
  if (target === "@seconds" || target === "@ms")
    return (text, { place }) => times.read(parseSince1970(text, target === "@ms" ? 0 : 3), place);
  if (target !== TIME_TARGET) return undefined;
  const { dateOrder, timeLayout, field, pattern = "" } = row.placeholders[source] ?? {};
  return (text, { match, place, doubts }) => {
    if (timeLayout === undefined && field === undefined) {
      const rest = match.text.slice((match.starts[source] ?? 0) + text.length);
      requireOneMeaning(text, rest, pattern, dateOrder);
    }
    const logged = timeLayout?.parse(text) ?? parseLoggedTime(text, dateOrder);
    if (times.needsZone(logged)) doubts.push(MISSING_ZONE);
    const time = times.read(logged, place);
    if (times.mayFollowLeapDay) doubts.push(unknownLeapDay(row));
    return time;
  };
};
