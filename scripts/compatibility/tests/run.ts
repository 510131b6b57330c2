import type { Cases } from "../case.ts";
import { CONFORMS, LOCK } from "./common.ts";

/** `run`, `record`, `types` and `init`. */
export const RUN: Cases = {
  "run: everything": {
    cwd: "project/forms/full",
    run: "tla run --all --json --seed 2 --jobs 2 --verbose --out-dir all",
    json: {
      command: "run",
      verdict: "conforms",
      seed: 2,
      all: true,
      "targets.0.name": "desk",
      "targets.0.model.models.1.violated": "AlwaysOpen",
      "targets.0.model.models.2.name": "Slow",
      "targets.0.check.verdict": "conforms",
      "targets.0.replay.verdict": "conforms",
      "targets.0.replays.0.edgesCovered": 68,
      "targets.0.selfTest.mistakes.killed": Number,
      "targets.0.selfTest.mutants.0.name": "forgetful",
      "targets.0.selfTest.mutants.0.caughtBy": String,
      "targets.0.notDeclared": ["traces"],
      doctor: Array,
      runDir: /^all/,
      errors: [],
    },
  },
  "run: bare, with reporters": {
    cwd: "project/forms/json",
    run: "tla",
    out: [CONFORMS, /\block\b/],
    files: { "junit.xml": /<testsuites/ },
  },
  "run: shards": {
    cwd: "project/forms/json",
    run: "rm -rf s; for n in 1 2; do tla run --shard $n/2 --out-dir s > /dev/null; done; tla merge-shards s/shards --json",
    json: { command: "run", verdict: "conforms" },
  },
  "run: --watch": {
    run: `node programs/watch.mjs check watched.ndjson ${LOCK} --watch`,
    out: [/^judged again/m],
  },
  record: {
    cwd: "project/forms/full",
    run: "tla record --nodes 5 --seed 3 --out one.ndjson > /dev/null && tla record --out one.ndjson --force --mutant forgetful --json",
    json: {
      command: "record",
      "traces.0.file": "one.ndjson",
      "traces.0.events": 4,
      notes: Array,
      failures: [],
      errors: [],
    },
    files: { "one.ndjson": /^\{"format":"tla-trace"/ },
  },
  "record: not replaced": {
    cwd: "project/forms/full",
    run: "touch there.ndjson; tla record --out there.ndjson",
    exit: 64,
  },
  "record: a shell command": {
    cwd: "project/forms/command",
    run: "tla record --seed 4 --mutant wrong --out wrong.ndjson --force --json",
    json: { "traces.0.events": 6 },
    files: { "wrong.ndjson": /seed 4, mutant wrong/ },
  },
  types: {
    run: `tla types ${LOCK} --out types.ts && tla types ${LOCK}`,
    out: [/export (?:type|interface) Lock\b/],
    files: { "types.ts": /Acquire:\s*\{\s*(?:readonly )?c: string/ },
  },
  init: {
    run: "rm -rf fresh; mkdir fresh && cp Lock.tla Lock.cfg fresh && cd fresh && echo '{}' > package.json && tla init --spec Lock.tla --cfg Lock.cfg --json > init.json && tla run",
    files: {
      "fresh/conformance.config.mjs": /defineConfig/,
      "fresh/conformance/conformanceDriver.mjs": /perform/,
      "fresh/.github/workflows/conformance.yml": /tla-conformance/,
      "fresh/package.json": /"conformance": "tla-conformance"/,
    },
  },
};
