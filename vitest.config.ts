import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { LongestFirst } from "./scripts/testSetup/longestFirst.ts";
import { PROCESS_TESTS } from "./scripts/testSetup/processTests.ts";
import { findTaggedFiles } from "./scripts/testSetup/taggedFiles.ts";
import { isNightly, runsSlowTests } from "./traces/fixtures/nightly.ts";

/** A file gets a tag from `// @module-tag NAME` at its top, and a test or group from `{ tags: "NAME" }`. */
const tags = [
  { name: "slow", description: "Runs with CONFORMANCE_SLOW=1, as in .ci/run, and with the nightly tests." },
  { name: "nightly", description: "Runs with CONFORMANCE_FULL=1: every night and before a release." },
];

const skippedTags = [...(runsSlowTests ? [] : ["slow"]), ...(isNightly ? [] : ["nightly"])];

/**
 * These files are generated, so they cannot carry a tag. `npm run conformance` tests the same state graph.
 */
const SLOW_SUITES = ["impl/systems/suites/election-*.test.ts"];

const ALL_TESTS = "{impl,traces,harness,scripts}/**/*.test.ts";
const JAVA_TESTS = "{impl,traces,harness,scripts}/**/*.java.test.ts";

const exclude = [
  "**/node_modules/**",
  ...(isNightly ? [] : [...SLOW_SUITES, ...findTaggedFiles(ALL_TESTS, skippedTags)]),
];

/**
 * With V8's defaults, a worker spends as much CPU time on optimizing code and collecting garbage as on its
 * tests.
 */
const V8_OPTIONS = ["--min-semi-space-size=64", "--max-semi-space-size=64", "--single-threaded-gc"];

/** The settings that all projects share. */
const common = {
  tags,
  // The option `skip` of a tag would be overridden by `skipIf(false)`.
  ...(!isNightly && { tagsFilter: skippedTags.map((tag) => `!${tag}`) }),
  exclude,
  // The timeouts are meant to catch hangs, not slow tests, because another job may be using the machine.
  testTimeout: 120_000,
  hookTimeout: 120_000,
  // Test files share their modules and a warm JVM. Loading either for each file would take as long as the
  // tests.
  isolate: false,
  execArgv: V8_OPTIONS,
  // A repeated run transforms only the modules that have changed.
  fsModuleCache: true,
  // Config files import the build, which needs no transformation. Only Node gives a copy of a module its own imports.
  server: { deps: { external: [/\/dist\/.*\.js$/u, /\?copy=\d+$/u] } },
  globalSetup: ["scripts/testSetup/build.ts"],
  setupFiles: [
    "scripts/testSetup/seedProperties.ts",
    "scripts/testSetup/childProcesses.ts",
    "scripts/testSetup/lowerThresholds.ts",
  ],
};

// Resolves this package's own name to its sources (see tsconfig.json).
const resolve = { tsconfigPaths: true };

// There are three projects: `unit` starts no processes, `process` starts any but TLC, and `java` runs real TLC.
export default defineConfig({
  test: {
    globalSetup: ["scripts/testSetup/skippedTests.ts", "scripts/testSetup/python.ts"],
    sequence: { sequencer: LongestFirst },
    // Each further worker loads the modules and warms up a JVM again. Setting it here lets --maxWorkers override it.
    maxWorkers: Math.max(2, Math.min(availableParallelism(), 4)),
    projects: [
      {
        resolve,
        test: {
          ...common,
          name: "unit",
          include: [ALL_TESTS],
          exclude: [...exclude, JAVA_TESTS, ...PROCESS_TESTS],
          // Nightly tests may start processes in any file.
          setupFiles: [...common.setupFiles, ...(isNightly ? [] : ["scripts/testSetup/forbidProcesses.ts"])],
        },
      },
      { resolve, test: { ...common, name: "process", include: [...PROCESS_TESTS] } },
      {
        resolve,
        test: {
          ...common,
          name: "java",
          globalSetup: [...common.globalSetup, "scripts/testSetup/toolchain.ts"],
          include: [JAVA_TESTS],
        },
      },
    ],
  },
});
