import { mkdtempSync, readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import type { ClusterOptions } from "../../harness/cluster/options.ts";
import { runCluster } from "../../harness/cluster/runCluster.ts";
import { toSettings } from "../../harness/cluster/settings.ts";
import { packageFile } from "../../harness/common/files.ts";
import { median, type Bench, type Benchmark } from "./runner.ts";

// How much the private network changes the timing of a real system: the time from a crash or pause of ZooKeeper's leader
// until its successor serves. It needs Debian's package `zookeeper`.

const NETWORKS = {
  // Without faults of links, the nodes of the example connect to each other directly.
  direct: { network: "proxies", faults: ["crash"] },
  private: { network: "private" },
} as const;

const loadExample = async (): Promise<ClusterOptions> => {
  const url = pathToFileURL(packageFile("docs", "example", "zookeeper", "conformance.config.mjs")).href;
  const config = (await import(url)) as { default: { projects: [{ record: { options: ClusterOptions } }] } };
  return config.default.projects[0].record.options;
};

const measureFailover = async (bench: Bench, options: ClusterOptions, fault: string): Promise<number> => {
  const directory = mkdtempSync(path.join(bench.directory, "run-"));
  const { doubts } = await runCluster(toSettings({ ...options, operation: undefined }), {
    schedule: (step) => step(`run 3000; ${fault}; await elected within 60000`),
    directory,
    spec: "Register",
    seed: 1,
    signal: bench.signal,
  });
  bench.expect(doubts.length === 0, `${fault}: ${doubts.join("; ")}`);
  const lines = readFileSync(path.join(directory, "timeline.txt"), "utf8").split("\n");
  const timeOf = (text: string): number =>
    Date.parse(lines.find((line) => line.includes(text))?.split(" ")[0] ?? "");
  return timeOf("elected at") - timeOf(fault);
};

export const failoverBenchmark: Benchmark<"rounds"> = {
  sizes: { rounds: 5 },
  run: async (bench, { rounds }) => {
    const example = await loadExample();
    for (const fault of ["crash leader", "pause leader"]) {
      const times = { direct: [] as number[], private: [] as number[] };
      for (let round = 1; round <= rounds; round += 1)
        for (const name of ["direct", "private"] as const)
          times[name].push(await measureFailover(bench, { ...example, ...NETWORKS[name] }, fault));
      for (const [name, values] of Object.entries(times))
        bench.print(`${fault}, ${name}: ${values.join(", ")} ms`);
      bench.compare("failover in a private network", median(times.private) / median(times.direct), {
        most: 1.5,
      });
    }
  },
};
