/** The rooms of harness/ from top to bottom: a room imports only the rooms below it. */
const ROOMS = ["cli", "debug", "report", "replay", "check", "spec", "tlc"];

/** Tests may import what is above them: they look at the text that people read. */
const roomsInOrder = ROOMS.map((room, index) => ({
  name: `below-${room}`,
  comment: "A room imports only the rooms below it: see ROOMS in .dependency-cruiser.cjs.",
  severity: "error",
  from: { path: `^harness/${room}/`, pathNot: "\\.test\\.ts$|/fixtures/" },
  to: { path: "^harness/.*/", pathNot: `^harness/(${ROOMS.slice(index).join("|")})/` },
}));

/** The way of a trace through harness/check: a folder imports only those before it. */
const WAY = ["input", "module", "search", "witness", "explain", "result", "judge", "mutate", "shrink"];

const wayInOrder = WAY.slice(0, -1).map((folder, index) => ({
  name: `before-${WAY[index + 1]}`,
  comment: "A trace goes one way: see WAY in .dependency-cruiser.cjs.",
  severity: "error",
  from: { path: `^harness/check/${folder}/`, pathNot: "\\.test\\.ts$" },
  to: { path: `^harness/check/(${WAY.slice(index + 1).join("|")})/` },
}));

/** Layer rules of the house: an import may only point down. See docs/maintainers/architecture.md. */
module.exports = {
  forbidden: [
    { name: "no-cycles", severity: "error", from: {}, to: { circular: true } },
    {
      name: "cores-are-pure",
      comment: "The cores take time and chance as inputs: no packages, no Node modules, no drivers.",
      severity: "error",
      from: { path: "^impl/(elector|ledger)/", pathNot: "\\.test\\.ts$" },
      to: { pathNot: "^impl/(elector|ledger)/" },
    },
    {
      name: "mutants-bend-cores-only",
      severity: "error",
      from: { path: "^impl/mutants/", pathNot: "\\.test\\.ts$" },
      to: { pathNot: "^impl/(elector|ledger|mutants)/" },
    },
    {
      name: "clusters-run-any-core",
      comment: "A core comes in as a value (impl/cluster/core.ts); what is about one core stands beside it.",
      severity: "error",
      from: { path: "^impl/cluster/" },
      to: { path: "^impl/(?!cluster/)" },
    },
    {
      name: "impl-is-a-user",
      comment: "It has what everybody has: the exports of the package, by the package's name.",
      severity: "error",
      from: { path: "^impl/" },
      to: { path: "^(harness|traces|scripts)/", dependencyTypesNot: ["aliased"] },
    },
    {
      name: "impl-is-the-bottom",
      comment: "Only impl/systems describes the systems of this repository to the tool.",
      severity: "error",
      from: { path: "^impl/(?!systems/)" },
      to: { path: "^(traces|harness|scripts|impl/systems)/" },
    },
    {
      name: "traces-below-harness",
      severity: "error",
      from: { path: "^traces/" },
      to: { path: "^(harness|scripts)/" },
    },
    {
      name: "schema-only-in-tests",
      comment: "Its package loads slowly. Programs take types from it, and checks from trace.schema.json.",
      severity: "error",
      from: { pathNot: "\\.test\\.ts$" },
      to: { path: "^traces/schema\\.ts$", dependencyTypesNot: ["type-only"] },
    },
    ...roomsInOrder,
    ...wayInOrder,
    {
      name: "engine-knows-no-system",
      comment: "Delete impl, and everything else still checks anybody's spec.",
      severity: "error",
      from: { path: "^(harness|traces)/" },
      to: { path: "^impl/" },
    },
    {
      name: "one-door-to-java",
      severity: "error",
      // Drivers in other languages are programs, the TCP driver starts nodes, the build npm, --watch this program again, drift Git.
      from: {
        pathNot:
          "^(harness/tlc/|harness/cli/(cliWatch|drift/changes)\\.ts|harness/replay/driverFile/guardedProgram\\.ts|impl/cluster/tcp/|impl/systems/fixtures/|scripts/(build\\.js|executable\\.js|builtCommand\\.ts|languageTrials\\.ts)|.*\\.test\\.ts)",
      },
      to: { path: "(^|/)execa|^node:child_process$|^child_process$", dependencyTypesNot: ["type-only"] },
    },
    { name: "no-orphan-imports", severity: "error", from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    tsConfig: { fileName: "tsconfig.json" },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["import", "require", "node", "default", "types"],
    },
  },
};
