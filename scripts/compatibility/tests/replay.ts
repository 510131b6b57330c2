import type { Cases } from "../case.ts";
import { CONFORMS, DESK, DRIVER, LOCK, REPORT } from "./common.ts";

/** `model`, `graph` and `replay`. */
export const REPLAY: Cases = {
  model: {
    run: `tla model ${LOCK} --json`,
    json: {
      command: "model",
      name: "Lock",
      verdict: "conforms",
      generated: 31,
      distinct: 16,
      depth: Number,
      violated: null,
      counterexample: [],
      "actions.Wait.generated": 12,
      "models.0.name": "Lock",
      "models.0.distinct": 16,
      ...REPORT,
    },
  },
  "model: counterexample": {
    run: "tla model --spec forms/full/Closes.tla --cfg forms/full/closes.cfg --library desk --jobs 1 --timeout 300 --memory 512 --reporter itf=closes.itf.json --json",
    exit: 1,
    json: {
      verdict: "diverges",
      violated: "AlwaysOpen",
      "counterexample.1.action": "Close",
      "counterexample.1.state.open": "FALSE",
    },
    files: { "closes.itf.json": /"#meta"/ },
  },
  "model: text": { run: "tla model --all --verbose", out: [CONFORMS, /\bLock\b/, /\b16\b/] },
  graph: {
    run: `tla graph ${DESK} --json`,
    json: {
      command: "graph",
      states: 46,
      edges: 68,
      initial: 1,
      labels: 5,
      depth: 8,
      "actions.Join": 30,
      "cover.tests": Number,
      "cover.steps": Number,
      "checks.conclusive": true,
      "checks.deadActions": [],
      "checks.deadEnds.stuck.states": 8,
      "checks.branches.total": 3,
      "checks.components.count": 46,
      ...REPORT,
    },
  },
  "graph: flags": {
    run: `tla graph ${DESK} --out desk.dot --no-branches --strict --max-depth 3 --seed 2`,
    exit: 2,
    files: { "desk.dot": /digraph[^]*->/ },
  },
  "graph: simulate": {
    run: `tla graph ${DESK} --simulate 20 --depth 10 --seed 3 --json`,
    json: {
      verdict: "conforms",
      "simulated.behaviours": 20,
      "simulated.steps": Number,
      "simulated.depth": 10,
      "simulated.seed": 3,
      "simulated.neverPossible": [],
    },
  },
  replay: {
    run: `tla replay ${DRIVER} --json`,
    json: {
      command: "replay",
      verdict: "conforms",
      states: 46,
      edges: 68,
      edgesCovered: 68,
      tests: Number,
      steps: Number,
      "negative.pairs": 162,
      "negative.checked": 162,
      "negative.rate": 1,
      "negative.excused": 0,
      failures: [],
      failuresTotal: 0,
      "actions.Join": { edges: 30, covered: 30 },
      deviations: [],
      compared: Array,
      seed: 1,
      errors: Array,
      warnings: Array,
    },
  },
  "replay: text": {
    run: `tla replay ${DRIVER}`,
    out: [CONFORMS, /\b68\b/, /\b162\b/],
  },
  "replay: worlds are values": {
    run: `tla replay ${DESK} --driver desk/plainDriver.mjs --json`,
    json: { edgesCovered: 68 },
  },
  "replay: asynchronous driver": {
    run: `tla replay ${DESK} --driver desk/asyncDriver.mjs --json`,
    json: { edgesCovered: 68 },
  },
  "replay: difference": {
    run: `tla replay ${DESK} --driver desk/brokenDriver.mjs --json`,
    exit: 1,
    json: { verdict: "diverges", failuresTotal: Number, failureKinds: Number, "failures.0": Object },
  },
  "replay: path": {
    run: `tla replay ${DRIVER} --path 'Join(c = Ann) > Serve' --json`,
    json: {
      verdict: "conforms",
      path: "Join(c = Ann) > Serve",
      "steps.2.label": "Serve",
      "steps.2.outcome": "same",
      "steps.2.leaves.0": Object,
    },
  },
  "replay: negative": {
    run: `tla replay ${DRIVER} --negative 0.5 && tla replay ${DRIVER} --negative none`,
    exit: 2,
  },
  "replay: part": {
    run: `tla replay ${DRIVER} --max-states 20 --max-depth 5 --json`,
    exit: 2,
    json: { verdict: "inconclusive", "errors.0.code": "INC051" },
  },
  "replay: simulate": {
    run: `tla replay ${DRIVER} --simulate 10 --depth 10 --seed 1 --json`,
    json: { verdict: "conforms", "simulated.behaviours": 10, "simulated.labelsTaken": Number },
  },
  "replay: emit": {
    run: `tla replay ${DRIVER} --emit vitest --out emitted && tla replay ${DRIVER} --emit vitest --out emitted`,
    files: {
      "emitted/Desk-Desk.suite.txt": /^tla-conformance suite/,
      "emitted/Desk-Desk.test.ts": /runDriverSuite/,
    },
  },
  "replay: mutant": { cwd: "project/forms/full", run: "tla replay --mutant forgetful", exit: 1 },
  "replay: shards": {
    run: `rm -rf t; for n in 1 2; do tla replay ${DRIVER} --shard $n/2 --out-dir t > /dev/null; done; tla merge-shards t/shards --json`,
    json: { command: "replay", verdict: "conforms", edges: 68, "negative.checked": 162 },
  },
};
