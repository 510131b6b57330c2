import type { Cases } from "../case.ts";
import { PASSES, divergesAt } from "./common.ts";
import { SEPARATE_RUNS, separateRunsIn } from "./declarations.ts";

const QUINT = { cwd: "project/quint", needs: "@informalsystems/quint" } as const;

/** The features that release c5bbaef added. The default directory of these cases is project/keys. */
export const SINCE_C5BBAEF: Cases = {
  "a log with many keys, --compact": {
    lacks: SEPARATE_RUNS,
    run: "tla check good.log wrong.log --json --compact",
    exit: 1,
    json: {
      counts: { traces: 12, conforms: 10, diverges: 2, inconclusive: 0, events: 34, matched: 32 },
      causes: [{ verdict: "diverges", summary: String, count: 2, example: /p2/, others: [/p5/] }],
      "traces.0": divergesAt(12, { action: "Deliver" }),
      "traces.0.records": { read: Number, mapped: Number, skipped: Number, skippedKinds: Array },
      mustReach: [{ name: "Deliver", reachedBy: /good\.log/ }],
    },
  },
  "maySkip, mustReach": {
    run: "tla check unknown.log --json; REACH=Return tla check good.log --json",
    exit: 2,
    json: {
      "0.errors.0.code": "CFG095",
      "1.errors.0.code": "INC062",
      "1.mustReach": [{ name: "Return", reachedBy: null }],
    },
  },
  mustReject: {
    lacks: [separateRunsIn("conformance.config.mjs")],
    run: "tla run --json && REJECT=one-right.log tla run --json",
    exit: 1,
    json: { "0.verdict": "conforms" },
  },
  "--follow on standard input, --keep-going": {
    run: "tla check --follow --keep-going - --json < wrong.log",
    exit: 1,
    json: { counts: { conforms: 4, diverges: 2 } },
  },
  "a key stays in its shard": {
    run: `for n in 1 2; do tla check wrong.log --shard $n/2 --reporter blob=own/$n.blob --json; done; tla merge-shards own --json`,
    exit: 1,
    json: { "0.counts.traces": 6, "2.counts": { traces: 6, diverges: 2 } },
  },
  "a Quint spec, with options": {
    ...QUINT,
    run: `tla check good.ndjson --json &&
      tla check good.ndjson --spec shop.qnt --main small --init start --step day --invariant littleTea --json`,
    exit: 1,
    json: { "0.traces": [{ ...PASSES, matched: 3 }], "1.traces": [divergesAt(3)] },
  },
  "a Quint spec, with a driver": {
    ...QUINT,
    run: "tla replay --driver driver.mjs --json",
    json: { verdict: "conforms", states: 18, edgesCovered: 21 },
  },
  "cluster(), record --schedule": {
    cwd: "project/servers",
    run: `tla record --schedule calm --runs 1 --out calm >&2 && tla record --schedule lost --runs 1 --out lost >&2 &&
      ls runs/*/traces/calm-1/{history.ndjson,schedule.scenario,timeline.txt,logs} >&2 && tla check calm --json && tla check lost --json`,
    exit: 1,
    json: { "0.verdict": "conforms", "1.verdict": "diverges" },
  },
};
