import { hasNamespaces } from "../../harness/cluster/fixtures/namespaces.ts";
import { findChromium, findProgram, succeeds } from "../../harness/tlc/fixtures/installedPrograms.ts";
import { findFirefox } from "../e2e/fixtures/findFirefox.ts";
import { LANGUAGE_SETUPS } from "../e2e/fixtures/languageSetups.ts";
import { hasZooKeeperServer, ZOOKEEPER_DIR } from "../e2e/fixtures/zookeeper.ts";
import { missingForMongodb } from "../e2e/fixtures/mongodbSetup.ts";
import { isNightly, runsSlowTests } from "../../traces/fixtures/nightly.ts";

// Vitest only counts skipped tests, so a missing tool would look like a nightly test.

const unless = (condition: boolean, reason: string): readonly string[] => (condition ? [] : [reason]);

const missingPrograms = (...names: readonly string[]): readonly string[] =>
  names.flatMap((name) =>
    unless(findProgram(name) !== undefined, `tests that need ${name}, which is not on the PATH`),
  );

const quickReasons = (): readonly string[] => [
  ...missingPrograms("javac", "mvn", "python3", "go", "cargo", "c++"),
  ...unless(succeeds('python3 -c "import pytest"'), "tests that need pytest, which python3 cannot import"),
  ...unless(findChromium() !== undefined, "tests that need Chromium; put it on the PATH, or set CHROMIUM"),
  ...unless(
    hasNamespaces,
    "tests of private networks, which need Linux with user namespaces, nsenter and ip",
  ),
];

const nightlyReasons = (): readonly string[] => [
  ...missingPrograms("gradle"),
  ...unless(findFirefox() !== undefined, "the test that needs Firefox, which is not on the PATH"),
  ...missingForMongodb().map((missing) => `the MongoDB example, which needs ${missing}`),
  ...LANGUAGE_SETUPS.flatMap(({ name, example }) =>
    example === undefined
      ? []
      : unless(succeeds(example.probe), `the ${name} example, because this fails: ${example.probe}`),
  ),
  ...unless(
    Boolean(process.env["COMMUNITY_JAR"]),
    "tests of the CommunityModules' jar, which need COMMUNITY_JAR",
  ),
  ...unless(Boolean(process.env["BROKER_LOGS"]), "tests of real BlazingMQ logs, which need BROKER_LOGS"),
  ...unless(
    Boolean(process.env["RAFT_LOGS"]) && Boolean(process.env["RAFT_SPEC"]),
    "tests of the logs of hashicorp/raft, which need RAFT_LOGS and RAFT_SPEC",
  ),
  ...unless(Boolean(process.env["WINDOWS_RUNTIMES"]), "tests under Wine, which `.ci/run windows` sets up"),
  ...unless(ZOOKEEPER_DIR !== "", "tests against ZooKeeper's spec, which need a checkout in ZOOKEEPER_DIR"),
  ...unless(hasZooKeeperServer, "tests against ZooKeeper's spec, which need Debian's package zookeeper"),
];

export const reasonsToSkip = (withNightly: boolean): readonly string[] => [
  ...quickReasons(),
  ...(runsSlowTests ? missingPrograms("manyan") : ["slow tests, which need CONFORMANCE_SLOW=1"]),
  ...(withNightly ? nightlyReasons() : ["nightly tests, which need CONFORMANCE_FULL=1"]),
];

/** Prints a line below vitest's summary for each kind of test that cannot run in this environment. */
export const teardown = (): void => {
  for (const reason of reasonsToSkip(isNightly)) process.stderr.write(`not run: ${reason}\n`);
};
