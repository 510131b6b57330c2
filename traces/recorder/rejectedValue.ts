/**
 * A recorder that cannot encode a value writes a gap line in place of the event. This matches the reasons that the
 * recorders of all languages give, also in stored traces.
 */
const REJECTED_VALUE =
  /TLA\+|TLC integers|model value|a rounded number|nested too deeply|more than \d+ levels/;

export const isRejectedValue = (gapReason: string): boolean => REJECTED_VALUE.test(gapReason);
