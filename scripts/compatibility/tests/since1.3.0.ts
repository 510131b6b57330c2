import type { Cases } from "../case.ts";
import { PASSES, divergesAt, packedFile, withEndingModel } from "./common.ts";
import { SEPARATE_RUNS, unknownSkewIn, rowsIn } from "./declarations.ts";

const matches = (matched: number): object => ({ ...PASSES, matched });

/** The features that release 1.3.0 added. The default directory of these cases is project/doubts. */
export const SINCE_1_3_0: Cases = {
  "rows that leave words unmatched, with and without edition": {
    lacks: [
      ...SEPARATE_RUNS,
      rowsIn("conformance.config.json", {
        "* lock taken by {c}": "Acquire",
        "lock dropped by {c} *": "Release",
      }),
    ],
    run: `grep -v edition conformance.config.json > without.json
      tla check logs/a-accepted.log logs/b-denied.log --json; tla check logs/b-denied.log --config without.json --json`,
    json: { "0.traces": [matches(2), matches(3)], "1.traces": [matches(3)] },
  },
  "times, lists and state assertions in patterns": {
    lacks: SEPARATE_RUNS,
    run: "tla check forms --config forms.json --no-advice --json",
    exit: 1,
    json: { traces: [...[1, 1, 1, 3, 2, 2].map(matches), divergesAt(2)], errors: [] },
  },
  "values from the file name": {
    lacks: [unknownSkewIn("servers.json")],
    run: "tla check servers --config servers.json --json",
    json: { traces: [matches(3)] },
  },
  "the clocks of a history": {
    run: `sed s/TRC080/TRC081/ hosts.json > threads.json
      tla check hosts.ndjson --config hosts.json --json; tla check hosts.ndjson --config threads.json --no-advice --json`,
    exit: 1,
    json: { "0.verdict": "conforms", "1.verdict": "diverges" },
  },
  "the calls that lead to a false condition": {
    run: "tla check early.ndjson --config board.json --no-advice --json",
    exit: 1,
    json: { "traces.0.divergence.why.0.calls": [{ expression: /IsFar/, at: { line: 13 } }] },
  },
  "choices inside IF": {
    run: "tla replay --config board.json --json && tla graph --config board.json --no-branches --out new.json >&2 && cat new.json",
    json: { 0: { ...PASSES, edgesCovered: 4 }, "1.states.c338e5.furtherChoices": [{ to: 2 }, { to: 1 }] },
  },
  "a cfg for BlazingMQLedger with Protocol": withEndingModel(
    (line) => `(cat Small.cfg && echo 'Protocol = "0.95" ${line}') > Older.cfg &&
      tla model --spec ${packedFile("BlazingMQLedger.tla")} --cfg Older.cfg --json`,
    { cwd: "project/ledger", json: { ...PASSES, distinct: 152 } },
  ),
  "an instance of BlazingMQLedger with Protocol": withEndingModel(
    (
      line,
    ) => `mkdir -p instance && cd instance && cp "$(dirname ${packedFile("BlazingMQLedger.tla")})"/*.tla . &&
      printf '%s\\n' '---- MODULE Own ----' 'EXTENDS BlazingMQLedger' 'Old == INSTANCE BlazingMQLedger WITH Protocol <- "0.95"' 'ASSUME Old!IsOlder' ==== > Own.tla &&
      (cat ../Small.cfg && echo 'Protocol = "main" ${line}') > Own.cfg && tla model --spec Own.tla --cfg Own.cfg --json`,
    { cwd: "project/ledger", json: PASSES },
  ),
  "outdated figures": {
    run: "tla model --config board.json --json",
    exit: 1,
    json: { verdict: "diverges", outdated: true },
  },
};
