import type { Case, Cases } from "../case.ts";
import { PASSES, divergesAt } from "./common.ts";
import { SEPARATE_RUNS } from "./declarations.ts";

const checkLog = (converter: string): Case => ({
  run: `CONVERTER=${converter} tla check right.log overdraft.log --config logs.config.mjs --json`,
  lacks: SEPARATE_RUNS,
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
  "large integers and nanoseconds in a log": checkLog("exact"),
  "a plain division of nanoseconds": {
    ...checkLog("divided"),
    upgrade: {
      step: "A converter must convert a bigint before it divides it",
      exit: 65,
      out: /Number\(ts\)/,
      run: checkLog("exact").run,
    },
  },
};
