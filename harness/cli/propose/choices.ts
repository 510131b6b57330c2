// The declarations that state a fact about the system. A log cannot show them, so no answer is preferred.
import type { Choice } from "../../../traces/problem.ts";

export const MERGE_CHOICE: Choice = {
  question: "Do the logs belong to one run?",
  options: [
    {
      declarations: { merge: true },
      meaning: "they are the logs of its processes, or the files of a rotated log",
    },
    { declarations: { merge: false }, meaning: "each file is a run of its own" },
  ],
};

/** `timeStep` says what else a number needs, if the times are not read yet. */
export const skewChoice = (isConditional: boolean, timeStep?: string): Choice => ({
  question: [
    `${isConditional ? "If they are one run, by" : "By"} how many milliseconds may the clocks of the logs differ?`,
    ...(timeStep === undefined ? [] : [`With a number, ${timeStep}.`]),
  ].join(" "),
  options: [
    { declarations: { skew: 0 }, meaning: "the processes ran on one machine" },
    { declarations: { skew: 100 }, meaning: "or any other bound that your machines keep" },
    {
      declarations: { skew: "unknown" },
      meaning: "any interleaving may match, even one that the times contradict",
    },
  ],
});

export const ZONE_CHOICE: Choice = {
  question: "In which zone are the times, if skew or a deadline compares them?",
  options: [
    { declarations: { timeZone: "UTC" }, meaning: "the clocks are never changed" },
    { declarations: { timeZone: "Europe/Berlin" }, meaning: "or any other zone of the IANA database" },
  ],
};
