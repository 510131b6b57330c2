// @module-tag nightly
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import type { RunEvidence } from "../../harness/cluster/evidence.ts";
import { hasNamespaces } from "../../harness/cluster/fixtures/namespaces.ts";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";

// Runs the examples of docs/clusters.md on real servers. These tests fail if one of them is not installed.

const TIMEOUT_MS = 600_000;

const runCommand = (example: string, cwd: string, args: readonly string[]) => {
  const config = packageFile("docs", "example", example, "conformance.config.mjs");
  return execa(process.execPath, [packageFile("dist", "cli.js"), ...args, "--config", config], {
    cwd,
    reject: false,
    all: true,
  });
};

const CONSUL = `import { writeFileSync } from "node:fs";
import { cluster } from "tla-conformance";
const record = cluster({
  network: "private",
  nodes: ["a", "b", "c"],
  ports: ["serf_lan", "server"],
  setup({ name, dir, listen }, nodes) {
    const config = {
      server: true, bootstrap_expect: 3, node_name: name, data_dir: dir, bind_addr: "127.0.0.1", log_level: "debug",
      disable_update_check: true, disable_host_node_id: true, retry_interval: "200ms",
      ports: { ...listen, dns: -1, http: -1, serf_wan: -1 },
      retry_join: nodes.map((node) => "127.0.0.1:" + node.listen.serf_lan),
    };
    writeFileSync(dir + "/consul.json", JSON.stringify(config));
  },
  command: () => ["consul", "agent", "-config-file=consul.json"],
  ready: /New leader elected/,
  events: { failed: /EventMemberFailed: c /, joined: /EventMemberJoin: c / },
  schedules: { calm: "run 10000", cut: "isolate c; await failed within 60000; heal; await joined within 90000" },
});
export default { spec: "Any.tla", cfg: "Any.cfg", record };
`;

const canRun = (example: string): boolean => hasNamespaces || example === "etcd-cluster";

describe.skipIf(process.platform !== "linux")("the cluster examples", { timeout: TIMEOUT_MS }, () => {
  test.for<readonly [string, string, RegExp]>([
    ["etcd-cluster", "linearizable", / conforms .* 2 traces/u],
    ["etcd-cluster", "fenced", / conforms .* 2 traces/u],
    ["etcd-cluster", "election", / conforms .* 2 traces[^]* 1 deliberately wrong trace rejected/u],
    ["valkey", "wait", / conforms .* 2 traces/u],
    ["zookeeper", "barrier", / conforms .* 2 traces/u],
  ])("%s: %s conforms under aimed and random faults", async ([example, project, summary], { skip }) => {
    skip(!canRun(example));
    const { exitCode, all } = await runCommand(example, directoryForTest(), ["run", "--project", project]);
    expect(all).toMatch(summary);
    expect(all).not.toMatch(/VAC018|TRC005/u);
    expect(exitCode, all).toBe(0);
  });

  // The timing of the servers varies, so one divergence in three runs is enough.
  test.for([
    ["etcd-cluster", "serializable", "stale", "value = v"],
    ["etcd-cluster", "unfenced", "expired", "counter = seen"],
    ["valkey", "async", "failover", "members = found"],
    ["zookeeper", "plain", "stale", "value = v"],
  ] as const)(
    "%s: %s diverges under the schedule %s",
    async ([example, project, schedule, condition], { skip }) => {
      skip(!canRun(example));
      const directory = directoryForTest();
      const options = ["--project", project, "--schedule", schedule, "--runs", "3", "--out", "histories"];
      const recording = await runCommand(example, directory, ["record", ...options]);
      const check = await runCommand(example, directory, ["check", "histories", "--project", project]);
      expect(check.stdout, recording.all).toContain(`this condition is false: ${condition}`);
      expect(check.exitCode).toBe(1);
    },
  );

  test.skipIf(!hasNamespaces)("Consul, which gossips over UDP, notices a cut and nothing else", async () => {
    const cwd = directoryForTest();
    writeFileSync(path.join(cwd, "Any.tla"), "---- MODULE Any ----\n====\n");
    writeFileSync(path.join(cwd, "Any.cfg"), "");
    writeFileSync(path.join(cwd, "conformance.config.mjs"), CONSUL);
    const { stdout } = await execa(process.execPath, [packageFile("dist", "cli.js"), "record", "--json"], {
      cwd,
    });
    const { traces, clusterRuns } = JSON.parse(stdout) as {
      readonly traces: readonly { readonly file: string }[];
      readonly clusterRuns: readonly [RunEvidence, RunEvidence];
    };
    const logsOf = (run: string): string =>
      traces
        .flatMap(({ file }) => (file.includes(run) ? readFileSync(path.resolve(cwd, file), "utf8") : []))
        .join("");
    const [calm, cut] = clusterRuns;
    expect(calm.links.filter(({ datagrams }) => datagrams > 0)).toHaveLength(6);
    expect(logsOf("calm-1")).not.toMatch(
      /UDP.*(?:fail|timeout)|probes failed|misconfigured|Suspect|EventMemberFailed/iu,
    );
    expect(logsOf("cut-1")).toContain("EventMemberFailed: c ");
    expect(cut.faults[0]?.datagrams).toBeGreaterThan(0);
  });

  test.skipIf(!hasNamespaces)("PostgreSQL, which refuses root, runs in a private network", async () => {
    const cwd = directoryForTest();
    const source = (...file: readonly string[]) => JSON.stringify(packageFile(...file));
    writeFileSync(
      path.join(cwd, "conformance.config.mjs"),
      `import { cluster } from ${source("dist", "index.js")};
       import example from ${source("docs", "example", "postgres", "conformance.config.mjs")};
       export default {
         spec: ${source("docs", "example", "postgres", "Account.tla")},
         cfg: ${source("docs", "example", "postgres", "Account.cfg")},
         record: cluster({ ...example.projects[0].record.options, network: "private" }),
       };`,
    );
    const { stdout, stderr } = await execa(process.execPath, [packageFile("dist", "cli.js"), "record"], {
      cwd,
    });
    expect(stdout + stderr).toMatch(/3 operations with a response.*private network/u);
  });
});
