import { createYielder } from "../../../common/createYielder.ts";
import { commandError, INTERRUPTED } from "../../session/command.ts";

/** Lets signals arrive during long work, and throws if the command was interrupted. */
export type Pause = () => Promise<void>;

export const createPause = (signal?: AbortSignal): Pause => {
  const yieldToEventLoop = createYielder();
  return async () => {
    await yieldToEventLoop();
    if (signal?.aborted === true) throw commandError(INTERRUPTED);
  };
};
