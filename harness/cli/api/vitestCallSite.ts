import path from "node:path";
import { listUserLines } from "../../../traces/stacks/userFrames.ts";

/** Enough for the frames of this file and of the recorder, and for two of the program. */
const STACK_DEPTH = 10;

/** Vitest applies its source maps when it formats a stack, which is too slow to do for every event. */
const siteByPositions = new Map<string, string>();

const formatPositions = (_: Error, frames: readonly NodeJS.CallSite[]): string =>
  frames.map((frame) => `${frame.getFileName()}:${frame.getPosition()}`).join();

/** Returns the line of the program that is recording an event, and the line of its caller. */
export const captureCallSite = (): string => {
  // oxlint-disable-next-line typescript/unbound-method -- It is only put back.
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Object.assign(Error, { prepareStackTrace: formatPositions, stackTraceLimit: STACK_DEPTH });
    const positions = new Error().stack ?? "";
    Error.prepareStackTrace = prepareStackTrace;
    const site = siteByPositions.get(positions) ?? formatSite(new Error().stack ?? "");
    siteByPositions.set(positions, site);
    return site;
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
};

const formatSite = (stack: string): string =>
  listUserLines(stack)
    .slice(0, 2)
    .map(({ file, line }) => `${path.resolve(file)}:${line}`)
    .join("\n");
