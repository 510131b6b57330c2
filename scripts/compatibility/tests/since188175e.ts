import type { Cases } from "../case.ts";
import { RACE, RACED, SHELF, clientCases, recordedOperations } from "./clients.ts";
import { SEPARATE_RUNS, mergeFlag, skipsIn } from "./declarations.ts";

/** The features that release 188175e added. */
export const SINCE_188175E: Cases = {
  ...Object.fromEntries(clientCases('"$PACKAGE"', "project/shelf")),
  "calls of JavaScript, and of the programs above": {
    cwd: "project/shelf",
    ...recordedOperations("fresh"),
    run: `node javascript/record.mjs fresh && ${recordedOperations("fresh").run}`,
  },
  "JSON lines: instead, deviates, chooses, together": {
    cwd: "project/shelf",
    run: `tla replay --driver "python3 lines.py" --json && tla replay --driver "python3 lines.py" --parallel --seed 3 --timeout 1 --json`,
    json: {
      0: { ...SHELF, warnings: [{ code: "VAC021" }] },
      1: {
        verdict: "conforms",
        failures: [],
        parallel: { groups: Number, runs: Number, seed: 3, isAborted: false },
      },
    },
  },
  "a race in JavaScript": {
    cwd: "project/shelf",
    run: `SHELF=racy tla replay --driver javascript/driver.mjs ${RACE} --json`,
    exit: 1,
    json: {
      parallel: { groups: 1, runs: Number, open: 0, astray: 0 },
      "failures.0": {
        ...RACED.failures[0],
        together: Array(2).fill({ step: "Take", refused: null }),
        orders: [{ steps: ["Take", "Take"], refused: [], state: { count: "0" } }],
        repeated: { runs: Number, failed: Number },
        isInTurn: false,
        command: /--parallel/,
      },
    },
  },
  "a driver that throws, once": {
    cwd: "project/shelf",
    run: "SHELF=throws tla replay --driver javascript/driver.mjs --json",
    exit: 1,
    json: {
      "unobserved.chosen": 6,
      failures: [{ why: [{ kind: "failed", reason: /it breaks/ }], passesAlone: true }],
    },
  },
  "steps that are not tried": {
    cwd: "project/post",
    run: "tla replay --cfg Small.cfg --json",
    json: { verdict: "conforms", edgesCovered: 32, outside: 8, fromState: ["Deliver"] },
  },
  histories: {
    lacks: SEPARATE_RUNS,
    cwd: "project/shelf/history",
    run: "tla check good wrong/history.txt --json",
    exit: 1,
    json: {
      traces: [
        { file: "good/history.edn", verdict: "conforms", matched: 5, unanswered: 1 },
        { file: "good/history.jsonl", verdict: "conforms", matched: 2 },
        { file: "good/list.edn", verdict: "conforms", matched: 2 },
        { verdict: "diverges", divergence: { line: 5, action: "Miss" } },
      ],
    },
  },
  "fromLog as a program, logs rotated by date": {
    lacks: [mergeFlag("--merge"), skipsIn("conformance.config.json")],
    cwd: "project/shelf/logs",
    run: "tla check good.log rotated --json",
    json: {
      traces: [{ matched: 3 }, { file: "rotated", matched: 2 }],
    },
  },
  "logs of BlazingMQ, without a project file": {
    cwd: ".",
    run: 'CLI="node $PACKAGE/$(node -p \'require("tla-conformance/package.json").bin["tla-conformance"]\')"; $CLI check --project broker project/brokers --json',
    json: {
      checks: [
        { name: "broker/election", traces: [{ verdict: "conforms", matched: Number }] },
        { name: "broker/state", traces: [{ verdict: "conforms", matched: Number }] },
      ],
      "checks.0.traces.0.story.0": { text: String, at: Array },
    },
  },
  "slow systems, names in code, --every-order": {
    cwd: "project/shelf",
    run: `tla run --config slow.config.json --json && (cd named && tla drift --json) && tla check --every-order nowhere.ndjson --json`,
    exit: 65,
    json: {
      "0.targets": [{ name: "quick" }],
      "1.actions.0": { name: "Bring", places: [], alike: [{ file: "code.py", line: 1 }] },
      "2.errors.0.code": "TRC001",
    },
  },
  "init: --language, --library": {
    cwd: ".",
    run: "mkdir typed && cd typed && cp ../project/shelf/Shelf.{tla,cfg} . && mkdir lib && echo '{}' > package.json && tla init --language typescript --library lib --json",
    json: { written: /conformance\.config\.m?ts/ },
    files: { "typed/conformance.config.ts": /libraries/ },
  },
  "types of calls and histories": {
    needs: "typescript",
    run: "node ../node_modules/typescript/bin/tsc --noEmit --strict --skipLibCheck --module nodenext --target es2022 --lib es2023 programs/calls.mts",
  },
  "the action's inputs": {
    needs: "action.yml",
    run: 'cat "$ACTION"',
    out: ["command", "folder"].flatMap((name) => [
      new RegExp(`^inputs:\\n(?: .*\\n)*? +${name}:\\n(?:    .*\\n)*? +default:`, "m"),
      new RegExp(`inputs\\.${name}\\b`),
    ]),
  },
};
