import { hasCalls } from "../../../traces/times.ts";
import type { Registers } from "../../spec/writeModule.ts";
import type { Segment } from "../input/composition.ts";
import { printText } from "./printed.ts";
import type { Recorder } from "./recorder.ts";

// A trace conforms if one behaviour fits it, and where a log leaves much open, many often do. So a search that has
// become wide goes on from a few states only. If one of them leads to the end, that is the verdict. If none does, nothing
// is known, and the trace is followed again with more of them.

/** From how many states TLC goes on at each depth of a trace, in one attempt after the other. */
export const WIDTHS: readonly number[] = [4, 64, Infinity];

/**
 * The first attempt is exact until TLC has found this many states, and this many more for each event; a wider one for
 * longer. A search that is wide only here and there would otherwise be made three times.
 */
const [PLENTY, PLENTY_EACH, WIDER] = [5000, 3, 8];

/** The states that TLC has found so far, and the steps that led to this one. */
const [FOUND, DEPTH] = ['Conf_Register("distinct")', 'Conf_Register("level")'];

/** Leaves out the states beyond a width, and says so once for each trace. */
export const narrowRecorder = (traces: readonly Segment[], width: number, registers: Registers): Recorder => {
  // For each trace: the depth of the search, its states at that depth so far, and whether one was ever left out.
  registers.take("Conf_Breadth", "<<0, 0, FALSE>>", [traces.length]);
  const events = traces.reduce((sum, trace) => sum + trace.events.length, 0);
  // Clients that are busy at once are mostly so all the time.
  const isOfCalls = traces.every((trace) => trace.order !== undefined && hasCalls(trace.events));
  const plenty = (PLENTY + PLENTY_EACH * events) * (width === WIDTHS[0] || isOfCalls ? 1 : WIDER);
  const note = (count: string, isNarrowed: string): string =>
    `Conf_SetRegister(Conf_Breadth[Conf_tid], <<${DEPTH}, ${count}, ${isNarrowed}>>)`;
  return {
    definitions: [
      "Conf_IsAmongFirst ==",
      // The next piece of a trace needs all states, and so does the question whether all events can stutter.
      `  IF Conf_Less(${FOUND}, ${plenty}) \\/ Conf_tid \\in Conf_GoesOn \\/ ~ Conf_Less(Conf_Register(Conf_LastIdle), Conf_l)`,
      "  THEN TRUE ELSE \\E Conf_b \\in {Conf_Register(Conf_Breadth[Conf_tid])} :",
      `    IF Conf_b[1] /= ${DEPTH} THEN ${note("1", "Conf_b[3]")}`,
      `    ELSE IF Conf_Less(Conf_b[2], ${width}) THEN ${note("Conf_Inc(Conf_b[2])", "Conf_b[3]")}`,
      `    ELSE /\\ ~ Conf_b[3] /\\ ${note("Conf_b[2]", "TRUE")}`,
      `         /\\ ${printText("narrowed", "Conf_l")} /\\ FALSE`,
    ],
    working: "Conf_IsAmongFirst",
  };
};
