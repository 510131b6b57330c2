import type { Cases } from "../case.ts";
import { LOCK, PASSES } from "./common.ts";

const NEW_PROJECT = "mkdir new && cp lock.log ../Lock.tla ../Lock.cfg new && cd new";

/** The features that release 1.1.0 added. The default directory of these cases is project/raw. */
export const SINCE_1_1_0: Cases = {
  "init --log --vscode": {
    run: `${NEW_PROJECT} && tla init --log lock.log --vscode --json && tla check lock.log --json`,
    json: {
      "0.proposal": { log: "lock.log", records: 5, mapped: Array },
      "1.traces": [{ ...PASSES, matched: 5 }],
    },
    files: { "new/.vscode/tasks.json": /problemMatcher/ },
  },
  advice: {
    cwd: "project",
    run: `echo '{"action":"Release"}' | tee raw/late.ndjson >&2 && tla check raw/late.ndjson ${LOCK} --json`,
    exit: 1,
    json: {
      "traces.0.advice": { config: { silent: ["Acquire"] }, verdict: "conforms", matched: 1, events: 1 },
    },
  },
  "random walks": {
    cwd: "project/gate",
    run: "tla replay --walk-steps 50 --json && CONFORMANCE_WALK_STEPS=0 tla replay --json",
    json: {
      "0.walks": { count: Number, steps: Number, seed: Number, failed: false },
      "1.verdict": "conforms",
    },
  },
  "the location of a failing action": {
    cwd: "project/gate",
    run: "GATE=broken tla replay --json",
    exit: 1,
    json: { "failures.0.location": { file: /Gate\.tla$/, line: 15, column: Number } },
  },
  "the effects of faults": {
    cwd: "project/servers",
    run: "tla record --schedule lost --runs 1 --out effects --json",
    json: { clusterRuns: [{ directory: String, faults: Array, links: Array }] },
  },
  "parseLogfmt, brokerProjects": {
    run: `node --input-type=module -e '
      import { parseLogfmt } from "tla-conformance";
      import { brokerProjects } from "tla-conformance/blazingmq";
      console.log(JSON.stringify({ ...parseLogfmt("a=b"), projects: brokerProjects }))'`,
    json: { a: "b", projects: [{ spec: String }, { spec: String }] },
  },
};
