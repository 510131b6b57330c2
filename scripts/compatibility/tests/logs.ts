import type { Cases } from "../case.ts";
import { LOCK, restingOn, verdicts } from "./common.ts";
import { SEPARATE_RUNS, systemFlag, UNTIMED_STEPS, unknownSkewIn } from "./declarations.ts";

/** Existing logs of one process (project/post/logs) and of several (project/post/several). */
export const LOGS: Cases = {
  "check: all that fromLog may return": {
    lacks: SEPARATE_RUNS,
    cwd: "project/post/logs",
    run: 'tla check "good/*" --json',
    json: { verdict: "conforms", ...verdicts(...Array<string>(14).fill("conforms")) },
  },
  "check: the same, wrong": {
    lacks: SEPARATE_RUNS,
    cwd: "project/post/logs",
    run: 'tla check "wrong/*.log" --json',
    exit: 1,
    json: { "traces.0.divergence.before": true, ...verdicts(...Array<string>(7).fill("diverges")) },
  },
  "check: lost records": {
    cwd: "project/post/logs",
    run: "tla check gaps/lost.log --json",
    exit: 2,
    json: { "traces.0.verdict": "inconclusive", "traces.0.matched": 1 },
  },
  "check: new fields of traces": {
    cwd: "project/post",
    run: "tla check good.ndjson mixed.ndjson --json",
    json: verdicts("conforms", "conforms"),
  },
  "check: merge in the project file": {
    lacks: [systemFlag("good"), UNTIMED_STEPS],
    cwd: "project/post/several",
    run: "tla check --json",
    json: { "traces.0.file": /good.after$/, ...verdicts(...Array<string>(5).fill("conforms")) },
  },
  "check: no order fits": {
    lacks: [UNTIMED_STEPS],
    cwd: "project/post/several",
    run: "tla check --project wrong --json",
    exit: 1,
    json: {
      ...verdicts(...Array<string>(6).fill("diverges")),
      "traces.5.matched": 2,
      "traces.5.divergence.file": /waiting.a.log$/,
      "traces.5.waiting.0.file": /waiting.b.log$/,
      "traces.5.waiting.0.line": 2,
      "traces.5.waiting.0.action": "Deliver",
      "traces.5.waiting.0.why.0.kind": String,
    },
  },
  "check: --every-order": {
    lacks: [UNTIMED_STEPS],
    cwd: "project/post/several",
    run: "tla check --project good --every-order --json",
    exit: 1,
    json: verdicts("conforms", "conforms", "diverges", "diverges", "conforms"),
  },
  "check: several specs, broken properties": restingOn(
    ["VAC015"],
    {
      cwd: "project/post/several",
      run: "tla check --project office --json",
      exit: 1,
      json: {
        command: "check",
        verdict: "diverges",
        "checks.0.name": "office/post",
        "checks.0.verdict": "conforms",
        "checks.1.name": "office/room",
        "checks.1.traces.0.divergence.line": 4,
        "checks.1.traces.0.broken.0.name": "SomeEmpty",
        "checks.1.traces.0.broken.0.line": 4,
        "checks.1.traces.0.broken.0.file": /office.log$/,
      },
    },
    1,
  ),
  "check: fromRun": {
    lacks: [unknownSkewIn("story.config.mjs")],
    cwd: "project/post/several",
    run: "tla check full/bob.log full/office.log --config story.config.mjs --json",
    json: {
      "traces.0.matched": 6,
      "traces.0.story.0": { text: "bob reads", isWrong: true, at: [{ file: "full/bob.log", line: 1 }] },
    },
  },
  "check: fromRun, wrong": {
    cwd: "project/post/several",
    run: "tla check full/office.log --config story.config.mjs --cfg Strict.cfg --json",
    exit: 1,
    json: { "traces.0.divergence.line": 4, "traces.0.divergence.also": [3] },
  },
  "check: --follow": {
    lacks: [UNTIMED_STEPS],
    cwd: "project/post/several",
    run: `mkdir live && head -1 full/office.log > live/office.log
      (sleep 3; sed -n 2,3p full/office.log >> live/office.log; echo '{"action":"Read","args":{"who":"bob"}}' > live/bob.log) &
      tla check --follow "live/*.log" --json`,
    exit: 1,
    json: { "traces.0.matched": 3, "traces.0.divergence.file": "live/bob.log" },
  },
  "check: --follow, Ctrl-C": {
    cwd: "project/post/several",
    run: "node ../../programs/follow.mjs check --follow full/office.log --config followed.config.mjs --json",
    json: { verdict: "conforms", "traces.0.matched": 5 },
  },
  "check: a restarted program": {
    run: `for action in Acquire Release; do node programs/restart.mjs again/lock.ndjson $action; done; tla check --merge again/lock.ndjson ${LOCK} --json`,
    json: { "traces.0.verdict": "conforms", "traces.0.matched": 2 },
    files: { "again/lock.ndjson.1": /"Acquire"/ },
  },
};
