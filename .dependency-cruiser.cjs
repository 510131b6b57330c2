/** The layers of harness/, from top to bottom. A layer may import only the layers below it. */
const LAYERS = [
  "cli",
  "debug",
  "report",
  "cluster",
  "replay",
  "check",
  "evaluator",
  "spec",
  "quint",
  "tlc",
  "common",
];

/** Tests are exempt, because they import higher layers to check formatted output. */
const layerRules = LAYERS.map((layer, index) => ({
  name: `below-${layer}`,
  comment: "A layer may import only the layers below it: see LAYERS in .dependency-cruiser.cjs.",
  severity: "error",
  from: { path: `^harness/${layer}/`, pathNot: "\\.test\\.ts$|/fixtures/" },
  to: { path: "^harness/.*/", pathNot: `^harness/(${LAYERS.slice(index).join("|")}|migrations)/` },
}));

/** The stages of the pipeline in harness/check. A stage may not import a later stage. */
const STAGES = [
  "read",
  "convert",
  "assemble",
  "matcher",
  "search",
  "witness",
  "explain",
  "decide",
  "schedule",
  "monitor",
  "stream",
  "mutate",
  "shrink",
];

const stageRules = STAGES.slice(0, -1).map((stage, index) => ({
  name: `before-${STAGES[index + 1]}`,
  comment: "A stage may not import a later stage: see STAGES in .dependency-cruiser.cjs.",
  severity: "error",
  from: { path: `^harness/check/${stage}/`, pathNot: "\\.test\\.ts$" },
  to: { path: `^harness/check/(${STAGES.slice(index + 1).join("|")})/` },
}));

/** Imports may only point to lower layers. See docs/maintainers/architecture.md. */
module.exports = {
  forbidden: [
    { name: "no-cycles", severity: "error", from: {}, to: { circular: true } },
    {
      name: "only-readers-migrate",
      comment: "Only the reader of a format may know its earlier versions.",
      severity: "error",
      from: {
        pathNot: "^harness/migrations/|/(blob|merge|loadSpec|readSuite|pathText)\\.ts$",
      },
      to: { path: "^harness/migrations/" },
    },
    {
      name: "proposals-decide-nothing",
      comment:
        "Inference may propose a declaration, but no verdict may rest on it. Only init, and two commands that have already refused their logs, may import it.",
      severity: "error",
      from: { pathNot: "^harness/cli/(propose/|commands/(init|check/check|run/run)\\.ts$)|\\.test\\.ts$" },
      to: { path: "^harness/cli/propose/" },
    },
    {
      name: "cores-are-pure",
      comment:
        "Protocol cores take time and randomness as inputs, and import no packages, Node modules or drivers.",
      severity: "error",
      from: { path: "^impl/(elector|ledger)/", pathNot: "\\.test\\.ts$" },
      to: { pathNot: "^impl/(elector|ledger)/" },
    },
    {
      name: "mutants-import-only-cores",
      severity: "error",
      from: { path: "^impl/mutants/", pathNot: "\\.test\\.ts$" },
      to: { pathNot: "^impl/(elector|ledger|mutants)/" },
    },
    {
      name: "cluster-is-protocol-independent",
      comment:
        "The core is passed in as a value (impl/cluster/core.ts). Protocol-specific code belongs next to its core.",
      severity: "error",
      from: { path: "^impl/cluster/" },
      to: { path: "^impl/(?!cluster/)" },
    },
    {
      name: "impl-uses-public-api",
      comment:
        "Like any user, impl/ may import only the package's exports, by package name. It shares only the syntax of scenarios, and the wrappers of log lines.",
      severity: "error",
      from: { path: "^impl/" },
      to: {
        path: "^(harness|traces/(?!scenario/|logs/wrappers\\.ts$)|scripts)",
        dependencyTypesNot: ["aliased"],
      },
    },
    {
      name: "impl-is-bottom-layer",
      comment: "Only impl/systems connects the implementations in this repository to the tool.",
      severity: "error",
      from: { path: "^impl/(?!systems/|blazingmqLogs/)" },
      to: { path: "^(traces|harness|scripts|impl/systems)/", pathNot: "^traces/scenario/" },
    },
    {
      name: "log-reader-is-independent",
      comment:
        "The reader of BlazingMQ's own logs ships with the package, and must not depend on our implementation.",
      severity: "error",
      from: { path: "^impl/blazingmqLogs/", pathNot: "\\.test\\.ts$|/fixtures/" },
      to: { path: "^impl/(?!blazingmqLogs/)" },
    },
    {
      name: "traces-below-harness",
      severity: "error",
      from: { path: "^traces/" },
      to: { path: "^(harness|scripts)/" },
    },
    {
      name: "no-definitions-at-run-time",
      comment:
        "@effect/schema is slow to load and is not installed for users. Import the output of `npm run schemas`.",
      severity: "error",
      from: { pathNot: "\\.test\\.ts$|^scripts/" },
      to: { path: "/(trace|config)Definition\\.ts$" },
    },
    {
      name: "ask-the-evaluator",
      comment: "Model-based testing and the debugger ask the evaluator, and do not generate TLA+ for traces.",
      severity: "error",
      from: { path: "^harness/(replay|debug)/", pathNot: "\\.test\\.ts$" },
      to: { path: "^harness/check/matcher/" },
    },
    ...layerRules,
    ...stageRules,
    {
      name: "tool-is-independent-of-impl",
      comment: "The tool must work for any spec, even if impl/ is deleted.",
      severity: "error",
      from: { path: "^(harness|traces)/" },
      to: { path: "^impl/" },
    },
    {
      name: "child-processes-are-restricted",
      comment:
        "Only these modules start processes: Java, drivers and their builds, record commands, --watch, mcp, Git, lsof, the search for an installed client, the gateways of clusters, and the build, test and benchmark scripts.",
      severity: "error",
      from: {
        pathNot:
          "^(harness/tlc/|harness/cli/(program/watch|mcp/workers|drift/git|session/runShellCommand)\\.ts|traces/recorder/openFiles\\.ts|harness/replay/driverFile/spawnGuarded\\.ts|harness/cluster/(gateway|fixtures/namespaces)\\.ts|languages/java/buildDriver\\.ts|languages/(go|python)/existingClient\\.ts|impl/systems/fixtures/|harness/cli/api/fixtures/|harness/oracles/(metamorphic/fixtures/roundTrip/readers|truth/fixtures/follow)\\.ts|scripts/(bench/bugs/search\\.ts|bench/mutants/workspace\\.ts|build\\.js|executable\\.js|testSetup/build\\.ts|ownJar\\.ts|(e2e|windows)/fixtures/|conformance/cli\\.ts|compatibility/workspace\\.ts)|.*\\.test\\.ts)",
      },
      to: { path: "(^|/)execa|^(node:)?child_process$", dependencyTypesNot: ["type-only"] },
    },
    {
      name: "use-execa",
      comment:
        "Start processes with execa. docs/maintainers/decisions.md gives the reason for each exception.",
      severity: "error",
      from: {
        pathNot:
          "^(harness/tlc/(asciiPaths|killGroup|leftovers|resident/residents|fixtures/fakes)\\.ts|harness/cluster/gateway\\.ts|traces/recorder/openFiles\\.ts|languages/(go|python)/existingClient\\.ts|scripts/(build|executable)\\.js|.*\\.test\\.ts)",
      },
      to: { path: "^(node:)?child_process$", dependencyTypesNot: ["type-only"] },
    },
    { name: "no-unresolved-imports", severity: "error", from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    exclude: { path: "^scripts/compatibility/project/" },
    doNotFollow: { path: "node_modules" },
    tsConfig: { fileName: "tsconfig.json" },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["import", "require", "node", "default", "types"],
    },
  },
};
