import type { DriverContext } from "../driverFile/driverContext.ts";
import type { HostedDriver } from "../driverFile/hostedDriver.ts";
import { plainState, plainStep } from "../driverFile/plainValue.ts";
import { answerOf } from "../driverFile/wrapDriver.ts";
import type { PlainOutcome } from "./overlap.ts";
import type { Race, RaceOutcome, Racer } from "./race.ts";

/** Steps at the same time in an asynchronous driver: their promises overlap. */
export const createHostedRacer = ({ race: run }: HostedDriver, context: DriverContext): Racer => {
  const outcomeOf = ({ way, together }: Race, raw: PlainOutcome): RaceOutcome => {
    if ("broken" in raw) return { kind: "broken", reason: raw.broken };
    return {
      kind: "done",
      wayAnswers: way.map((step, place) => answerOf(raw.wayAnswers[place], step, context)),
      before: context.shown(raw.before),
      answers: together.map((step, place) => answerOf(raw.answers[place], step, context)),
      shown: context.shown(raw.shown),
    };
  };
  return (race, milliseconds) => {
    const plain = {
      start: plainState(race.start),
      way: race.way.map(plainStep),
      together: race.together.map(plainStep),
    };
    const { seen, canOverlap } = context.call("perform", () => run({ ...plain, milliseconds }));
    return { seen: seen.map((one) => ({ ...one, outcome: outcomeOf(race, one.outcome) })), canOverlap };
  };
};
