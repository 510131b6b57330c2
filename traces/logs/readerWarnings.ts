import type { Problem } from "../problem.ts";

// What a reader must assume about a log, because only the config file can say. Each warning names the line that says
// it. They are advisory, so that `--strict` keeps its exit code for a config file from before they existed.

export const UNDECLARED_LATE: Problem = {
  code: "CFG099",
  message: "this event has late, but the config file does not declare lateEvents",
  repair:
    "Add lateEvents: true. Otherwise a log that has lost its only late lines may diverge instead of being inconclusive.",
  advisory: true,
};

export const UNNAMED_STEP: Problem = {
  code: "CFG100",
  message:
    "this step names no run, and is taken to continue the run above, although only an ordinary step has named that run",
  repair:
    "If runs can be interleaved, return the key of every step as run. If they follow each other, start each with [{ run: key }, event].",
  advisory: true,
};

export const UNSEEN_PARTS: Problem = {
  code: "CFG101",
  message:
    "fromLog returned a list that matches no list in this record, so maySkip cannot notice a part that it left out",
  repair:
    "If the line stands for several steps, return one event and list its steps in `compose` (docs/unlogged-actions.md#map-one-event-to-several-steps), or acknowledge this warning. If fromLog splits the line into parts, first make it return { action: undefined } for a part that is no step, and throw for an unknown part.",
  advisory: true,
};

export const SKIPPED_STEP: Problem = {
  code: "CFG102",
  message:
    "fromLog returned an action with only undefined values for this line, so such lines are taken for banners and are not validated",
  repair:
    "If a line is a step, leave out the undefined values, as in { action }. Otherwise return null for it.",
  advisory: true,
};

export const FAILED_LOOKUP: Problem = {
  code: "CFG102",
  message:
    "the event for this line has a state, and its action is undefined, so it is taken for a step of any action",
  repair:
    "If the line is not a step, return null for it. Otherwise return its action, or leave out the field action to allow any.",
  advisory: true,
};
