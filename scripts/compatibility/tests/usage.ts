import type { Cases } from "../case.ts";
import { LOCK } from "./common.ts";

/** The version, the help, usage errors and `doctor`. */
export const USAGE: Cases = {
  version: { run: "tla --version", out: [/^\d+\.\d+\.\d+/] },
  help: {
    run: "tla --help && tla help check && tla check --help",
    out: [
      "run",
      "check",
      "merge-shards",
      "coverage",
      "mutate",
      "shrink",
      "debug",
      "model",
      "graph",
      "replay",
      "record",
      "init",
      "types",
      "show",
      "doctor",
      "drift",
      "mcp",
    ].map((name) => new RegExp(`\\b${name}\\b`)),
  },
  "usage: unknown option": {
    run: "tla check good.ndjson --nonsense --json",
    exit: 64,
    json: {
      command: null,
      verdict: null,
      "errors.0.code": "USE003",
      "errors.0.message": String,
      "errors.0.repair": String,
    },
  },
  "usage: unknown command": { run: "tla nonsense", exit: 64 },
  "usage: no number": {
    run: `tla check good.ndjson ${LOCK} --jobs many --json`,
    exit: 64,
    json: { "errors.0.code": "USE001" },
  },
  doctor: {
    run: "tla doctor --json",
    json: {
      command: "doctor",
      healthy: true,
      "facts.0.name": "java",
      "facts.0.state": "ok",
      "facts.0.found": String,
      errors: Array,
      warnings: Array,
    },
  },
  "doctor: flags": {
    run: 'tla doctor --clear-cache --tla2tools "$TLA2TOOLS_JAR" --json',
    // Other cases are using the shared cache.
    set: { XDG_CACHE_HOME: "../cleared-cache" },
    json: { healthy: true },
    out: ["java", "jar", "cache"].map((name) => new RegExp(`"name":\\s*"${name}"`)),
  },
};
