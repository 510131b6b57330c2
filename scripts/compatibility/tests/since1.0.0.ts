import type { Case, Cases } from "../case.ts";
import { PASSES, divergesAt, restingOn } from "./common.ts";

const checkLog = (converter: string): Case => ({
  run: `CONVERTER=${converter} tla check right.log overdraft.log --config logs.config.mjs --json`,
  exit: 1,
  json: { traces: [PASSES, divergesAt(2)], errors: [] },
});

/** The features that release 1.0.0 added. The default directory of these cases is project/wallet. */
export const SINCE_1_0_0: Cases = {
  "large integers in a driver": {
    run: "tla replay --json && WALLET=broken tla replay --json",
    exit: 1,
    json: { "0.verdict": "conforms", "1.verdict": "diverges" },
  },
  "a trace without a header, compressed, on standard input": {
    run: `echo '{"action":"Deposit","args":{"amount":{"#bigint":"18446744073709551617"}}}' | gzip | tla check - --json`,
    json: { traces: [{ ...PASSES, matched: 1 }] },
  },
  "nanoseconds in a log whose converter gives each event a random id": restingOn(["CFG098"], {
    run: "tla check right.log overdraft.log --config randomId.config.mjs --json",
    exit: 1,
    json: { traces: [PASSES, divergesAt(2)], errors: [] },
  }),
  ...Object.fromEntries(
    ["exact", "divided", "called", "relative"].map((converter) => [
      `large integers and nanoseconds in a log: ${converter}`,
      converter === "exact" ? checkLog(converter) : restingOn(["CFG098"], checkLog(converter)),
    ]),
  ),
};
