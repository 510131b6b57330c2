import { traceProblem } from "../../format/codes.ts";
import type { Problem } from "../../problem.ts";

/**
 * Returns whether a text starts like the output of TLC's `-dumpTrace json`, on one line or many. Older builds write the
 * counterexample without the object around it. In an event, neither `action` nor `state` is an array.
 */
export const isTlcDumpStart = (text: string): boolean =>
  /^\s*\{\s*(?:"vars"\s*:\s*\[[^\]]*\]\s*,\s*)?(?:"counterexample"\s*:\s*\{\s*)?"(?:action|state)"\s*:\s*\[\s*[[\]]/u.test(
    text,
  );

/** The dump is not read, because it writes a set like a sequence, and the keys of any function as strings. */
export const tlcDumpProblem = (file: string): Problem => ({
  ...traceProblem(
    "TRC020",
    { file, line: 1 },
    "this is TLC's JSON dump of a counterexample (-dumpTrace json), which is not a trace",
  ),
  repair:
    "Convert it with fromLog in the config file: fromLog: (dump) => (dump.counterexample ?? dump).state.map(([, state]) => ({ state })).",
});
