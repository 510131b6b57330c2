import type { Cases } from "../case.ts";
import { PASSES, divergesAt } from "./common.ts";
import { SEPARATE_RUNS } from "./declarations.ts";

/** The features that release b72da68 added. The default directory of these cases is project/jobs. */
export const SINCE_B72DA68: Cases = {
  "search and cause, late lines, silent steps of one event": {
    lacks: SEPARATE_RUNS,
    run: "tla check logs/{whole,lost,late,too-late,silent,silent-more}.log --json",
    exit: 1,
    json: {
      traces: [
        { ...PASSES, search: { decidedBy: "witness", mode: "default", moves: Number, reductions: Array } },
        { verdict: "inconclusive", cause: "gap", search: { decidedBy: null } },
        { ...PASSES, matched: 2 },
        { ...divergesAt(1), search: { decidedBy: "refutation" } },
        { ...PASSES, silent: { steps: 2, taken: Array(2).fill({ action: "Beat", args: { w: "b" } }) } },
        divergesAt(1),
      ],
    },
  },
  "a store of Jepsen, the anomaly, --search exhaustive": {
    lacks: SEPARATE_RUNS,
    run: "ln -sfn jobs/20261227T101500.000Z store/latest && tla check --project jepsen store stale.edn --search exhaustive --json",
    exit: 1,
    json: {
      traces: [
        { ...PASSES, file: /history\.edn$/, matched: 2, search: { mode: "exhaustive" } },
        { ...divergesAt(6), search: { decidedBy: "refutation", mode: "exhaustive", reductions: [] } },
      ],
      "traces.1.divergence.anomaly.operations": Array,
      "traces.1.divergence.anomaly.operations.0": { line: Number, conflicts: Boolean },
    },
  },
  "--witness": {
    // Plain TLC accepts the witness.
    run: `tla check logs/whole.log --witness witnesses --json > witness.json && cat witness.json &&
      eval "$(node -p 'require("./witness.json").traces[0].witness.command')" >&2`,
    json: {
      "traces.0.witness": {
        itf: /^witnesses.*witness\.itf\.json$/,
        module: /Witness\.tla$/,
        data: /WitnessData\.tla$/,
        cfg: /Witness\.cfg$/,
        notCovered: Array,
      },
    },
  },
  values: {
    lacks: SEPARATE_RUNS,
    run: "tla check --project ordered logs/ids.log logs/ids-back.log --json",
    exit: 1,
    json: { traces: [{ ...PASSES, matched: 3 }, divergesAt(2)] },
  },
  "values: no mapping, or one that is too weak": {
    // The logs must either be refused or get the correct verdicts.
    run: `for project in plain unordered; do
        tla check --project $project logs/ids.log; right=$?; tla check --project $project logs/ids-back.log
        case "$right $?" in "65 65" | "0 1") ;; *) exit 1 ;; esac
      done`,
  },
  "obligations, --complete": {
    run: "tla check --project live logs/slow.log --json && tla check --project live logs/slow.log --complete --json",
    exit: 1,
    json: {
      "0.traces.0.pending.obligations": [{ name: "Finished", args: { id: "2" }, since: { line: 2 } }],
      "1.traces": [divergesAt(4, { unmet: { by: "end", obligations: [{ name: "Finished" }] } })],
    },
  },
  deadlines: {
    lacks: SEPARATE_RUNS,
    run: "tla check --project steps logs/slow.log --json; tla check --project ms logs/slow.log logs/whole.log --json",
    exit: 1,
    json: {
      "0.traces": [divergesAt(2, { unmet: { by: "deadline", obligations: [{ deadline: { steps: 1 } }] } })],
      "1.traces": [divergesAt(4, { unmet: { by: "deadline" } }), { cause: "missing-times" }],
    },
  },
  "predicates, definitions": {
    lacks: SEPARATE_RUNS,
    run: "tla check --project defined logs/where.log logs/where-not.log --json",
    exit: 1,
    json: { traces: [PASSES, divergesAt(1)], "traces.1.divergence.why.0.at.module": "ConfigDefinitions" },
  },
  "start, constants, atKey, withFields, fromTla": {
    run: "tla check --project started logs/start.log --json && tla check --project computed logs/computed.log --json",
    out: [/"CFG087"[^]*"CFG087"/],
    json: { "0.traces": [{ ...PASSES, matched: 2 }], "1.traces": [PASSES] },
  },
  acknowledge: {
    run: "tla check --project acknowledged --strict --json",
    json: { verdict: "conforms", warnings: [{ code: "VAC002", acknowledged: "Workers do not log it." }] },
  },
  "inner and outer names of actions": {
    cwd: "project/gate",
    run: `sed 's/, "actionNames": "inner"//' conformance.config.json > unnamed.json && tla replay --config unnamed.json --json`,
    upgrade: {
      step: "A driver needs `actionNames` if the spec has two namings",
      exit: 65,
      out: /DRV011/,
      run: "sed s/inner/outer/g conformance.config.json > outer.json && tla replay --json && tla replay --config outer.json --json",
    },
    json: { "0.actions.Move.covered": 8, "1.actions": { Open: { covered: 4 }, Close: { covered: 4 } } },
  },
  "--simulate saves a failure, and run repeats it": {
    cwd: "project/gate",
    run: "export GATE=broken; tla replay --simulate 20 --depth 20 --jobs 1 --json; tla run --json",
    exit: 1,
    json: {
      "0.failures.0": { file: /^regressions.*\.path\.json$/, command: /--path/, behaviour: Number },
      "0.simulated": { shortest: Number, median: Number, longest: Number, untakenBranches: Array },
      "1.targets.0.regressions.0.verdict": "diverges",
    },
  },
  "path files": {
    cwd: "project/gate",
    run: `tla replay --path written.path.json --json && echo '{}' > empty.path.json && tla replay --path empty.path.json --json`,
    exit: 65,
    json: { "0.verdict": "conforms", "0.steps.3.label": "Pass", "1.errors.0.code": "RPL010" },
  },
  "a counterexample is run": {
    cwd: "project/gate",
    run: `tla model --cfg Few.cfg --json > few.json; tla replay --path "$(node -p 'require("./few.json").replay.file')" --json`,
    exit: 1,
    json: { "violation.outcome": "reproduced" },
  },
  "tlc.lock.json": {
    cwd: ".",
    // The lock file takes precedence over TLA2TOOLS_JAR.
    run: `mkdir pinned && cd pinned && cp ../project/{Lock.tla,Lock.cfg,conformance.config.json,good.ndjson} . &&
      node ../project/programs/pin.mjs "$TLA2TOOLS_JAR" && TLA2TOOLS_JAR=nowhere.jar tla check good.ndjson --json &&
      echo '{}' > tlc.lock.json && tla check good.ndjson --json`,
    exit: 70,
    json: { "0.verdict": "conforms", "1.errors.0.code": "JAR007" },
  },
  "types of mappings, predicates and deadlines": {
    needs: "typescript",
    cwd: "project",
    run: "node ../node_modules/typescript/bin/tsc --noEmit --strict --skipLibCheck --module nodenext --target es2022 --lib es2023,dom programs/idioms.mts",
  },
};
