import type { Cases } from "../case.ts";
import { POST } from "./common.ts";
import { inNewProject } from "./languageProjects.ts";

/** Graph files, drivers and generated projects for languages other than JavaScript. */
export const OTHER_LANGUAGES: Cases = {
  "graph: as data": {
    cwd: "project/post",
    run: "tla graph --no-branches --out Post.graph.json > /dev/null && python3 ../programs/graph.py Post.graph.json",
    json: {
      name: "Post",
      isCurrent: true,
      command: /^npx tla-conformance graph /,
      actions: ["Deliver", "Lose", "Read", "Send"],
      modelValues: [],
      first: { box: { ann: [], bob: [] }, sent: { "#set": [] } },
      send: [{ to: "ann" }, { to: "bob" }],
      "chosen.0.m": { size: 1, to: "ann" },
      states: 16,
      next: 56,
      outside: 0,
      forbidden: 8,
    },
  },
  "graph: as data, with bounds": {
    cwd: "project/post",
    run: "tla graph --cfg Small.cfg --no-branches --out Small.graph.json > /dev/null && python3 ../programs/graph.py Small.graph.json",
    json: { name: "Small", states: 12, next: 32, outside: 8 },
  },
  "graph: as data, in the report": {
    cwd: "project/post",
    run: "tla graph --no-branches --json",
    json: { "graph.format": "tla-graph", "graph.version": 1, "graph.states": Object, "graph.steps": Object },
  },
  "replay: emit json": {
    cwd: "project/post",
    run: "tla replay --emit json --out suites --json",
    json: { "suite.files": ["suites/post-Post.graph.json"], "suite.bytes": Number },
    files: { "suites/post-Post.graph.json": /"format":"tla-graph"/ },
  },
  "replay: JSON lines": {
    cwd: "project/post",
    run: `tla replay ${POST} --driver "python3 lines.py" --json`,
    json: {
      verdict: "conforms",
      edges: 56,
      edgesCovered: 56,
      "negative.checked": 44,
      "negative.ignored": 16,
      compared: ["sent", "box"],
      "cover.tests": Number,
    },
  },
  "replay: JSON lines, difference": {
    cwd: "project/post",
    run: "tla replay --mutant forgetful --json",
    exit: 1,
    json: {
      "failures.0.path": ['Send(to = "ann")', 'Deliver(m = [size |-> 1, to |-> "ann"])'],
      "failures.0.why.0": { kind: "state", path: "box.ann[1]", expected: "1", logged: String },
    },
  },
  "replay: JSON lines, at random": {
    cwd: "project/post",
    run: `tla replay --simulate 5 --depth 10 --json && tla replay --path 'Send(to = "ann") > Lose' --json`,
    json: { "0.simulated.behaviours": 5, "1.steps.2.outcome": "same" },
  },
  "run: a driver in another language": {
    cwd: "project/post",
    run: "tla run --json",
    json: {
      verdict: "conforms",
      "targets.0.model.models.1.violated": "SomeEmpty",
      "targets.0.replay.edgesCovered": 56,
      "targets.0.selfTest.mutants.0.name": "forgetful",
      "targets.0.selfTest.mutants.0.caughtBy": "replay",
      "targets.0.notDeclared": ["traces", "record"],
    },
  },
  "types: other languages": {
    cwd: "project/post",
    run: `for language in typescript go rust java python cpp; do tla types ${POST} --language $language || exit; done`,
    out: [
      /export (?:type|interface) Post\b/,
      /ActionSend +="?.*"Send"/,
      /pub const ACTION_SEND: &str = "Send"/,
      /public static final String ACTION_SEND = "Send"/,
      /^ACTION_SEND = "Send"/m,
      /action_send = "Send"/,
    ],
  },
  "new project: Python": inNewProject("python"),
  "new project: Go": inNewProject("go"),
  "new project: Rust": inNewProject("rust"),
  "new project: Java": inNewProject("java"),
  "new project: C++": inNewProject("cpp"),
};
