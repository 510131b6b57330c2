import type { Cases } from "../case.ts";
import { validatingTests } from "./clients.ts";
import { PASSES, divergesAt, packedFile, verdicts, restingOn, withEndingModel } from "./common.ts";
import { SEPARATE_RUNS, utcIn, rowsIn } from "./declarations.ts";

const matches = (matched: number): object => ({ ...PASSES, matched });

/** The features that release 1.2.0 added. The default directory of these cases is project/rows. */
export const SINCE_1_2_0: Cases = {
  "the values of patterns": {
    lacks: [
      ...SEPARATE_RUNS,
      rowsIn(
        "values.json",
        Object.fromEntries([",", ";", ":", "."].map((mark) => [`number {n}${mark} *`, "Number"])),
      ),
    ],
    run: "tla check values --config values.json --no-advice --json",
    exit: 1,
    json: { traces: [matches(38), ...Array<object>(4).fill(divergesAt(1))], errors: [] },
  },
  "the syntax of patterns": {
    lacks: SEPARATE_RUNS,
    run: "tla check syntax --config syntax.json --no-advice --json",
    exit: 1,
    json: { traces: [matches(9), matches(4), matches(2), divergesAt(2)], errors: [] },
  },
  "patterns with runs, nodes and times": {
    lacks: [
      ...SEPARATE_RUNS,
      rowsIn("times.json", { "{@time:yyyy/MM/dd HH:mm:ss,S} in {@run} {c, @node} waits": "Wait" }, "CFG073"),
      utcIn("times.json"),
    ],
    run: "tla check timely.log early.log --config times.json --no-advice --json",
    exit: 1,
    // A time in whole seconds is a range, which may reach within the skew of the next second.
    json: verdicts(
      ...Array<string>(7).fill("conforms"),
      ...[1, 2, 3, 4, 5, 6, 7].map((run) => ([1, 5, 7].includes(run) ? "diverges" : "conforms")),
    ),
  },
  "patterns that leave words unmatched": {
    lacks: [
      rowsIn(
        "loose.json",
        {
          "* {c} got it, owner {holder} *": "Acquire",
          "* {c} is queued in {waiting} *": "Wait",
          "* {c} is done, owner {holder} *": "Release",
        },
        "CFG122",
      ),
    ],
    run: "tla check loose.log --config loose.json --json && tla check loose.log --config loose.json --strict --json",
    json: { "0.traces": [matches(4)], "1.traces": [matches(4)], "0.traces.0.records.patterns.*": 1 },
  },
  "patterns that match a part of a hyphenated word, or a value after several tabs": {
    lacks: [
      ...SEPARATE_RUNS,
      rowsIn("parts.json", {
        "write-lock taken by {c}": "Acquire",
        "write-lock dropped by {c}": "Release",
        "{c} sent a lock-request": "Wait",
        "granted\t\t{c}\t*": "Acquire",
        "health-check ok": null,
      }),
    ],
    run: "tla check parts --config parts.json --json",
    json: { traces: [matches(2), matches(2), matches(1), matches(4)], errors: [] },
  },
  "logs that patterns refuse": {
    run: `tla check loose.log --config open.json --json; tla check renamed.log --config syntax.json --json
      tla check shortened.log --config values.json --json`,
    exit: 65,
    json: { "0.errors.0.code": "CFG121", "1.errors.0.code": "CFG095", "2.errors.0.code": "CFG073" },
  },
  "ids from the events": restingOn(
    ["CFG130"],
    {
      lacks: SEPARATE_RUNS,
      run: `tla check ids/alone.log ids/four.log --config ids.json --strict --json &&
      tla check ids/minority.log --config ids.json --no-advice --json`,
      exit: 1,
      json: { "0.traces": [matches(2), matches(4)], "1.traces": [divergesAt(2)] },
    },
    1,
  ),
  "init --log for text, with --cfg alone": {
    run: "mkdir new && cp sample.log ../Lock.tla new && cp ../Lock.cfg new/Small.cfg && cd new && tla init --cfg Small.cfg --log sample.log --json",
    json: {
      proposal: {
        format: "text",
        records: 8,
        mapped: Array,
        open: Array,
        leftOut: Array,
        config: /patterns/,
      },
    },
  },
  "parseLogfmt with printed values": {
    run: `node --input-type=module -e '
      import { parseLogfmt } from "tla-conformance";
      console.log(JSON.stringify(parseLogfmt(process.argv[1], { printed: true })))' "a='b c' d=e"`,
    json: { a: "b c", d: "e" },
  },
  "choices in traces": {
    cwd: "project/bag",
    run: "tla check good.ndjson twice.ndjson unfinished.ndjson --no-advice --json",
    exit: 1,
    json: { traces: [matches(5), divergesAt(3, { sides: { action: "Deliver" } }), divergesAt(3)] },
  },
  "choices in the driver protocol and a graph file": {
    cwd: "project/bag",
    run: "tla replay --driver 'node program.mjs' --json && tla graph --no-branches --out new.json >&2 && cat new.json",
    json: {
      0: { ...PASSES, edgesCovered: 12, negative: { checked: 5 } },
      "1.states.86584d.choices": [{ m: "a" }, { m: "b" }, {}, {}, {}],
    },
  },
  "a run with a simulation, and its coverage": {
    cwd: "project/bag",
    run: "tla run --no-mutation --json",
    json: {
      mutation: false,
      slowProjects: [],
      "targets.0": { replays: [{ ...PASSES, edgesCovered: 12 }], simulations: [PASSES] },
      "targets.0.coverage": {
        actionsTaken: 3,
        actionsTotal: 3,
        branchesTaken: Number,
        branchesTotal: Number,
      },
      "targets.0.coverage.actions.0": { takenBy: ["traces", "replay", "simulation"], branches: Array },
    },
  },
  "run --bail, and the sides of a failure": {
    cwd: "project/bag",
    run: "BAG=broken tla run --bail --json",
    exit: 1,
    json: {
      "targets.0.check": null,
      "targets.0.replays.0.failures.0.sides": {
        action: "Deliver",
        spec: [{ file: /Bag\.tla$/, line: 9, note: String }],
        code: Array,
      },
    },
  },
  "debug --path": {
    cwd: "project/gate",
    run: `echo quit | GATE=broken tla debug --path 'Move(to = "open") > Pass > Pass > Pass' --terminal | cat`,
    out: [/\bpassed\b/],
  },
  "a known weakness": {
    cwd: "project/bag",
    run: "tla check good.ndjson --config known.json --json",
    out: [/CFG110/],
    json: { traces: [matches(5)] },
  },
  "a cfg with ALIAS": {
    cwd: "project/bag",
    run: "tla model --cfg Alias.cfg --json",
    json: { ...PASSES, actionsKnown: Boolean },
  },
  "a cfg for BlazingMQLedger without Protocol": withEndingModel(
    (line) =>
      `(cat Small.cfg && echo ${line}) > Ending.cfg && tla model --spec ${packedFile("BlazingMQLedger.tla")} --cfg Ending.cfg --json`,
    {
      cwd: "project/ledger",
      json: { ...PASSES, distinct: 130 },
    },
  ),
  "restartOn and minOperations: 0": {
    cwd: "project/servers",
    run: `sed 's/minOperations: 2/minOperations: 0, restartOn: [75]/' conformance.config.mjs > load.config.mjs &&
      tla record --config load.config.mjs --schedule calm --runs 1 --out load >&2 && find load -type f`,
    out: [/\.scenario$/m, /timeline/],
  },
  "the protocol of check-host": {
    cwd: "project/host",
    run: "node ask.mjs $CLI check-host",
    json: {
      nodes: { passed: true, events: 2, text: String, warnings: String, inputs: /Lock\.tla/ },
      wrong: { passed: false, reason: "diverges", events: 2, text: /lock\.go:12[^]*main\.go:7/ },
      // Only the second reading of these two conforms.
      rows: { passed: false, text: /TRC075/ },
      instances: { passed: false, text: /TRC075/ },
      empty: { passed: false, events: 0 },
      example: { passed: true },
      flags: { passed: false, events: 1 },
    },
  },
  ...validatingTests('"$PACKAGE"', "project/host"),
};
