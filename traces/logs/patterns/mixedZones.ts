import type { Problem } from "../../problem.ts";
import type { RecordCounts } from "../logEvent.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";

const describeMixedZones = (): Pick<Problem, "message" | "repair"> => ({
  message: "only some times of this run have a zone, so the others are read as UTC",
  repair: "Log the zone with each time.",
});

export const ZONED_TIME: RecordDoubt = { code: "CFG129", form: "zoned", describe: describeMixedZones };
export const UNZONED_TIME: RecordDoubt = { ...ZONED_TIME, form: "unzoned" };

/** Returns CFG129 if the logs of a run have times with and without a zone. It names the row that began the mix. */
export const findMixedZones = ({ timeForms }: Pick<RecordCounts, "timeForms"> = {}): Problem | undefined =>
  timeForms?.zoned === undefined || timeForms.unzoned === undefined
    ? undefined
    : { code: "CFG129", ...describeMixedZones(), about: Object.values(timeForms).slice(1) };
