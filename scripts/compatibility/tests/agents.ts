import type { Cases } from "../case.ts";
import { COMMIT } from "./common.ts";

/** The support for coding agents, `drift`, and options that only earlier versions document. */
export const AGENTS: Cases = {
  "init: --agents": {
    run: "mkdir agents && cd agents && tla init --agents --json",
    json: { command: "init", written: Array, kept: [], errors: [] },
    files: {
      "agents/.mcp.json": /"mcpServers":[^]*"tla-conformance",\s*"mcp"/,
      "agents/.agents/skills/tla-conformance/SKILL.md": /^name: tla-conformance$/m,
      "agents/.claude/skills/tla-conformance/SKILL.md": /^name: tla-conformance$/m,
    },
  },
  mcp: {
    cwd: "project/post",
    run: "node ../programs/mcp.mjs < ../programs/questions.txt",
    json: {
      server: "tla-conformance",
      "tools.check": /paths/,
      "tools.rest": /number/,
      "check.0.verdict": "diverges",
      "check.0.judged": 1,
      "check.0.findings.0.file": "bad.ndjson",
      "check.0.findings.0.line": 4,
      "check.0.findings.0.message": String,
      "check.1.verdict": null,
      "check.1.problems.0.code": "USE072",
      "explain.0.text": /bad\.ndjson:4\b[^]*Read\(who = "?ann"?\)/,
      "possible_steps.0.event": 3,
      "possible_steps.0.line": 4,
      "possible_steps.0.steps": ['Send(to = "ann")', 'Send(to = "bob")', 'Read(who = "ann")'],
      "evaluate.0.value": "1",
      "check_model.0.verdict": "conforms",
      "replay.0.verdict": "conforms",
      "uncovered.0.neverTaken": ["Lose"],
      "uncovered.0.branches.0.action": "Lose",
      "rest.0.text": String,
    },
  },
  drift: {
    cwd: "project/linked",
    run: "tla drift --json",
    json: {
      command: "drift",
      files: 1,
      actions: [
        { name: "Send", places: [{ file: "office.py", line: 8 }] },
        { name: "Deliver", places: [{ file: "office.py", line: 14 }] },
        { name: "Lose", places: [] },
        { name: "Read", places: [] },
      ],
      "warnings.0.code": "VAC040",
      "warnings.1.code": "VAC041",
      "warnings.1.line": 17,
      errors: [],
    },
  },
  "drift: --strict": {
    cwd: "project/linked",
    run: "tla drift --strict",
    exit: 1,
    out: [/VAC040/, /\bLose\b/],
  },
  "drift, run: --since": {
    cwd: "project/linked",
    run: `${COMMIT} && tla run > /dev/null && sed -i.old 's/"size": 1/"size": 2/' office.py && rm office.py.old && tla drift --since HEAD --json && tla run --since HEAD --json`,
    json: { "0.warnings.2": { code: "VAC042", file: "office.py", line: 8 }, "1.since": /office\.py:8\b/ },
  },
  "drift: no such commit": {
    cwd: "project/linked",
    run: "tla drift --since nowhere --json",
    exit: 64,
    json: { "errors.0.code": "USE070" },
  },
};
