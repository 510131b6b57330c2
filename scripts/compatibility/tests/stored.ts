import type { Cases } from "../case.ts";
import { clientCases, recordedOperations, validatingTests } from "./clients.ts";
import { COMMIT, DESK, LOCK, PASSES, WITH_DOUBTS, divergesAt, verdicts } from "./common.ts";
import { inExistingProject } from "./languageProjects.ts";
import { skipsIn, systemFlag, UNTIMED_STEPS } from "./declarations.ts";

/** The files that every release wrote. Each must open, and keep its meaning. */
const STORED: Cases = {
  "recorded traces": {
    run: "tla check traces/esm.ndjson traces/cjs.ndjson saved.ndjson traces/good.itf.json --json",
    json: {
      verdict: "conforms",
      "traces.0.matched": 6,
      "traces.1.matched": 3,
      "traces.3.verdict": "conforms",
      errors: [],
    },
  },
  "traces that diverge": {
    run: "tla check traces/wrong.ndjson traces/shrunk.ndjson --json",
    exit: 1,
    json: { "traces.0.divergence.line": 5, "traces.1.verdict": "diverges", errors: [] },
  },
  "a trace with a gap": {
    // Every event that was written before the size limit must match.
    run: `tla check traces/gap.ndjson --json > gap.json; status=$?; cat gap.json
      [ "$(node -p 'require("./gap.json").traces[0].matched')" = "$(grep -c '"action"' traces/gap.ndjson)" ] && exit $status`,
    exit: 2,
    json: { "traces.0.verdict": "inconclusive", errors: [] },
  },
  "parts, changes, constants": {
    run: `tla check traces/parts.ndjson traces/recorded.ndjson ${DESK} --json`,
    json: { verdict: "conforms", "traces.0.matched": 4, "traces.1.matched": 4, errors: [] },
  },
  "a trace of each node": {
    run: "tla check --merge traces/nodes --spec mail/Mail.tla --cfg mail/Mail.cfg --json",
    json: { verdict: "conforms", "traces.0.matched": 4 },
  },
  "a written suite": {
    run: "cp suite/Desk-Desk.test.ts suite/run.mjs && node --test suite/run.mjs",
    out: [/pass [1-9]/, /fail 0/],
  },
  "a saved test": { run: "cp saved.test.ts saved.mjs && node --test saved.mjs", out: [/pass 1/, /fail 0/] },
  "shards of a check": {
    run: "tla merge-shards blobs/check-1.blob blobs/check-2.blob --json --reporter html=merged.html",
    exit: 1,
    json: { verdict: "diverges", "traces.2.verdict": String },
    files: { "merged.html": /<html/i },
  },
  "shards of a replay": {
    run: "tla merge-shards blobs/replay-1.blob blobs/replay-2.blob --json",
    json: { verdict: "conforms", edgesCovered: 68 },
  },
  "kept coverage": {
    run: `tla coverage coverage.json kept/* --json && tla check good.ndjson ${LOCK} --coverage --out-dir more > /dev/null && tla coverage more/coverage.json --out coverage.json --json`,
    json: { "0.checks": 2, "1.coverage.actionsTaken": 3 },
  },
  "a graph is replaced": {
    run: `tla graph ${LOCK} --no-branches --out lock.dot`,
    files: { "lock.dot": /Acquire/ },
  },
  "the report of a run": {
    run: "tla show --json",
    json: { command: "show", file: /report\.html$/, opened: false },
  },
  "project file: json": {
    run: "tla check forms/json/take.ndjson --config forms/json/conformance.config.json",
  },
  "project file: js": { cwd: "forms/js", run: "tla check ../../good.ndjson" },
  "project file: mjs": {
    cwd: "forms/mjs",
    lacks: [skipsIn("conformance.config.mjs")],
    run: "tla check lock.log --json",
    json: { verdict: "conforms", "traces.0.matched": 4 },
  },
  "project file: ts": {
    cwd: "forms/ts",
    run: "tla check quiet.ndjson --json && tla types >&2",
    json: { silentSteps: 1 },
  },
  "project file: mts": { cwd: "forms/mts", run: "tla replay --json", json: { edgesCovered: 68 } },
  "project file: several": {
    cwd: "forms/several",
    run: "tla check ../../mail/office.ndjson --project mail && tla check ../../good.ndjson",
  },
  "project from init, JavaScript": {
    cwd: "new-js",
    run: 'TLA_TRACE=traces/a.ndjson node -e \'import("./src/trace.js").then(({ trace }) => trace.step("Acquire", { c: "c1" }))\' && tla check traces && tla',
  },
  "project from init, TypeScript": { cwd: "new-ts", run: "tla && tla types" },
  cache: {
    run: "tla check good.ndjson --json && tla graph --no-branches --json",
    set: { XDG_CACHE_HOME: "cache" },
    json: { "0.verdict": "conforms", "1.states": 16 },
  },
};

/** The files that releases have written since dc8a0cc, including the copied client files. */
const STORED_SINCE_DC8A0CC: Cases = {
  "project in Python": { ...inExistingProject("python"), cwd: "new/python" },
  "project in Go": { ...inExistingProject("go"), cwd: "new/go" },
  "project in Rust": { ...inExistingProject("rust"), cwd: "new/rust" },
  "project in Java": { ...inExistingProject("java"), cwd: "new/java" },
  "project in C++": { ...inExistingProject("cpp"), cwd: "new/cpp" },
  "recorded by Python, Go and a restarted program": {
    run: `tla check --merge new/python/traces new/go/traces --spec post/Post.tla --cfg post/Post.cfg --json && tla check --merge again/lock.ndjson ${LOCK} --json`,
    json: { "0.traces": [{ matched: 3 }, { matched: 3 }], "1.traces": [{ matched: 2 }] },
  },
  "logs of several processes": {
    lacks: [systemFlag("good"), UNTIMED_STEPS],
    cwd: "post/several",
    run: "tla check --json",
    json: verdicts(...Array<string>(5).fill("conforms")),
  },
  "a shard of another version": {
    run: "tla check good.ndjson broken.ndjson stolen.ndjson --shard 2/2 --reporter blob=own.blob > own.txt; tla merge-shards blobs/check-1.blob own.blob --json",
    exit: 1,
    json: { verdict: "diverges", "traces.2.verdict": String },
  },
  "a report on several specs": {
    cwd: "post/several",
    run: "tla merge-shards office.blob --json",
    exit: 1,
    // The first spec accepts all events. Most releases have also stored a doubt about their times.
    json: { "checks.0.traces.0.matched": 6, "checks.1.verdict": "diverges" },
  },
  "graphs as data, written anew": {
    cwd: "post",
    run: `for file in Post.graph.json suites/post-Post.graph.json; do
        python3 ../programs/graph.py $file && cp $file old.json || exit
        (cd $(dirname $file) && eval "$(node -p 'JSON.parse(fs.readFileSync(process.argv[1])).command.replace("npx tla-conformance", "tla")' $(basename $file))") || exit
        python3 ../programs/graph.py $file
      done`,
    out: [/(?:"isCurrent": true[^]*){4}/],
  },
};

const STORED_SINCE_188175E: Cases = {
  ...Object.fromEntries(clientCases("../new", "shelf")),
  "what run remembers": {
    cwd: "linked",
    set: { XDG_CACHE_HOME: "../cache" },
    // Without traces in the config file, only the cached result of the base commit can name this action.
    run: `${COMMIT} && sed -i.old 's/, "traces": [^]]*]//' conformance.config.json && rm *.old && tla run --since HEAD --json`,
    json: { since: /\bDeliver\b/ },
  },
  "recorded calls": {
    cwd: "shelf",
    ...recordedOperations("recorded"),
  },
};

/** The upgrade step for the config file next to the stored paths. */
const NAME_ACTIONS = `echo '{ "spec": "Gate.tla", "cfg": "Gate.cfg", "driver": "inner.mjs", "actionNames": "inner" }' > conformance.config.json`;

const STORED_SINCE_B72DA68: Cases = {
  "a saved failure": {
    cwd: "gate",
    run: `${NAME_ACTIONS}; GATE=broken tla replay --path regressions/*.path.json --json; tla run --json`,
    json: {
      "0.failures.0.why.0": { kind: "state", path: "passed", expected: "3", logged: "2" },
      "1.targets.0.regressions": [{ verdict: "conforms" }],
    },
  },
  "a saved counterexample": {
    cwd: "gate",
    run: `${NAME_ACTIONS}; tla replay --path saved/*/*.path.json --json`,
    exit: 1,
    json: { "violation.outcome": "reproduced" },
  },
  "a witness is replaced": {
    cwd: "jobs",
    run: "tla check logs/whole.log --witness witnesses --json && ls witnesses/*/Witness.tla >&2",
    json: { "traces.0.witness.module": /Witness\.tla$/, errors: [] },
  },
  "a lock file": {
    cwd: "pinned",
    // The jars are not stored. The checksum error for other bytes shows that the lock file was read.
    run: "mkdir vendor && echo other | tee vendor/{tla2tools,CommunityModules-deps}.jar >&2 && tla check good.ndjson --json",
    set: { XDG_CACHE_HOME: "cache" },
    exit: 70,
    json: { "errors.0.code": "JAR006" },
  },
};

const STORED_SINCE_C5BBAEF: Cases = {
  "a shard of a log with many keys": {
    cwd: "keys",
    run: "tla check wrong.log --shard 2/2 --reporter blob=own.blob > own.txt; tla merge-shards first.blob own.blob --json",
    exit: 1,
    json: { counts: { traces: 6, diverges: 2 } },
  },
  "a run of a cluster, and its schedule": {
    cwd: "servers",
    run: "tla check kept --json; tla record --schedule kept/schedule.scenario --runs 1 --out again >&2",
    json: { verdict: "diverges" },
  },
};

const STORED_SINCE_1_0_0: Cases = {
  "large integers in traces and a shard": {
    cwd: "wallet",
    run: "tla check traces --json; tla merge-shards all.blob --json",
    exit: 1,
    json: { "0.traces": [divergesAt(3), PASSES], "1.traces": [divergesAt(3), PASSES] },
  },
  "large integers in a path file": {
    cwd: "wallet",
    run: "WALLET=broken tla replay --path regressions/*.path.json --json; tla replay --path regressions/*.path.json --json",
    json: { "0.failures.0.why.0.expected": /^1844674407370955161[78]$/, "1.verdict": "conforms" },
  },
  "large integers in a suite": {
    cwd: "wallet",
    run: "cp suite/*.test.ts suite/run.mjs && node --test suite/run.mjs && ! WALLET=broken node --test suite/run.mjs",
    out: [/pass [1-9]/, /fail 0/],
  },
};

const STORED_SINCE_1_1_0: Cases = {
  "a proposed config file": {
    cwd: "proposed",
    run: "tla check lock.log --json",
    json: { traces: [{ ...PASSES, matched: 5 }] },
  },
  "an editor task": {
    cwd: "proposed",
    // The task's patterns must still find the failing event in the output.
    run: `sed 2d lock.log > wrong.log; tla check wrong.log | node -e '
      const lines = fs.readFileSync(0, "utf8").split("\\n");
      for (const { pattern } of require("./.vscode/tasks.json").tasks[0].problemMatcher)
        for (const match of pattern.regexp ? lines.map((line) => line.match(pattern.regexp)) : [])
          if (match) console.log(match[pattern.file], match[pattern.line])'`,
    out: [/^wrong\.log 3$/m, /^Lock\.tla 32$/m],
  },
};

const STORED_SINCE_1_2_0: Cases = {
  ...validatingTests("../new", "host"),
  "a proposed table of patterns": {
    cwd: "proposed-rows",
    run: "sed 2d sample.log > wrong.log && tla check sample.log --json && tla check wrong.log --no-advice --json",
    exit: 1,
    json: { "0.traces": [{ ...PASSES, matched: 7 }], "1.traces": [divergesAt(4)] },
  },
  "choices in a suite": {
    cwd: "bag",
    run: "cp suite/*.test.ts suite/run.mjs && node --test suite/run.mjs && ! BAG=broken node --test suite/run.mjs",
    out: [/pass [1-9]/, /fail 0/],
  },
  "choices in a graph file and a path file": {
    cwd: "bag",
    // The run fails if it takes the graph file for outdated.
    run: "BAG=broken tla replay --path regressions/*.path.json --json; tla run --no-mutation --json",
    json: { "0.verdict": "diverges", "1.targets.0.regressions": [PASSES] },
  },
  "a shard of a run with a simulation": {
    cwd: "bag",
    run: "tla merge-shards all.blob --json --reporter html=merged.html",
    exit: 1,
    json: {
      "targets.0.replays.0.failures.0.sides.action": "Deliver",
      "targets.0.simulations": [{ verdict: "diverges" }],
    },
    files: { "merged.html": /<html/i },
  },
};

const STORED_SINCE_1_3_0: Cases = {
  "shards with doubts": {
    cwd: "doubts",
    run: "tla merge-shards check-1.blob check-2.blob --json; tla merge-shards run.blob --json",
    exit: 1,
    json: { "0.traces": WITH_DOUBTS, "1.targets.0.check.traces": WITH_DOUBTS },
  },
};

/** The cases that each release added to those of the releases before it. */
const STORED_SINCE: readonly (readonly [release: string, cases: Cases])[] = [
  ["10ec786", STORED],
  ["dc8a0cc", STORED_SINCE_DC8A0CC],
  ["188175e", STORED_SINCE_188175E],
  ["b72da68", STORED_SINCE_B72DA68],
  ["c5bbaef", STORED_SINCE_C5BBAEF],
  ["1.0.0", STORED_SINCE_1_0_0],
  ["1.1.0", STORED_SINCE_1_1_0],
  ["1.2.0", STORED_SINCE_1_2_0],
  ["1.3.0", STORED_SINCE_1_3_0],
];

/** Returns the cases for the project that a release stored. A release that is not listed has all of them. */
export const storedCases = (release: string): Cases => {
  const index = STORED_SINCE.findIndex(([name]) => name === release);
  const all = STORED_SINCE.slice(0, index < 0 ? undefined : index + 1).flatMap(([, cases]) =>
    Object.entries(cases),
  );
  if (["10ec786", "dc8a0cc"].includes(release)) return Object.fromEntries(all);
  // The hand-written files are the same as in dc8a0cc, and the programs in shelf/ test the copied client files.
  return Object.fromEntries(
    all.filter(([name]) => !/^(?:project file|logs |project in (?!Python))/.test(name)),
  );
};
