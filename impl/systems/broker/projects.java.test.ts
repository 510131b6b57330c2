import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import type { CheckReport } from "tla-conformance";
import { expect, onTestFinished, test } from "vitest";
import { nodeProgram } from "../coreCluster.ts";
import { hasNamespaces, hasTlc } from "../fixtures/conformance.ts";
import { repositoryFile } from "../repository.ts";

const EXAMPLE = repositoryFile("docs", "example", "broker-cluster", "conformance.config.mjs");

/** The parts of a broker's configuration that the example reads or changes, with values that cannot work here. */
const ETC = {
  "bmqbrkrcfg.json": {
    taskConfig: { logController: { consoleSeverityThreshold: "ERROR" } },
    appConfig: {
      hostName: "other",
      stats: { printer: {} },
      networkInterfaces: { tcpInterface: { port: 1 } },
    },
  },
  "clusters.json": {
    myClusters: [
      {
        nodes: [1, 2, 3].map((id) => ({ id, name: `node${id}`, dataCenter: "dc", transport: { tcp: {} } })),
        partitionConfig: { location: "/nonexistent" },
      },
    ],
  },
};

interface Target {
  readonly name: string;
  readonly check: CheckReport;
  readonly recording: { readonly clusterRuns: readonly { readonly faults: readonly object[] }[] };
}

test("the package exports both projects, with specs that exist", async () => {
  const { brokerProjects } = (await import(
    pathToFileURL(repositoryFile("dist", "known", "broker", "projects.js")).href
  )) as { readonly brokerProjects: readonly Record<"name" | "spec" | "cfg", string>[] };
  expect(brokerProjects.map(({ name }) => name)).toEqual(["broker/election", "broker/state"]);
  for (const { spec, cfg } of brokerProjects)
    expect(readFileSync(spec, "utf8") + readFileSync(cfg, "utf8")).toContain("MODULE");
});

test.skipIf(!hasTlc || !hasNamespaces)(
  "the example starts stand-ins for brokers under faults, and both specs validate the same runs",
  { tags: "nightly", timeout: 300_000 },
  async () => {
    const cwd = mkdtempSync(path.join(os.tmpdir(), "brokers-"));
    onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
    mkdirSync(path.join(cwd, "etc"));
    for (const [name, content] of Object.entries(ETC))
      writeFileSync(path.join(cwd, "etc", name), JSON.stringify(content));
    const program = nodeProgram(import.meta.url, "fixtures/standInBroker").map((word) => `'${word}'`);
    writeFileSync(path.join(cwd, "bmqbrkr"), `#!/bin/sh\nexec ${program.join(" ")} "$@"\n`, { mode: 0o755 });
    writeFileSync(path.join(cwd, "conformance.config.mjs"), readFileSync(EXAMPLE));
    const { stdout } = await execa(process.execPath, [repositoryFile("dist", "cli.js"), "run", "--json"], {
      cwd,
      env: { BMQBRKR: "./bmqbrkr", TSX_TSCONFIG_PATH: repositoryFile("tsconfig.json") },
      reject: false,
    });
    const { targets, errors } = JSON.parse(stdout) as { targets: readonly [Target, Target]; errors: unknown };
    expect(errors).toEqual([]);
    const [election, state] = targets;
    const verdictsOf = ({ check }: Target) => check.traces.map(({ file, verdict }) => [file, verdict]).sort();
    expect(verdictsOf(election).map(([, verdict]) => verdict)).toEqual(["conforms", "conforms"]);
    // The partition may reproduce a known weakness: a deposed leader's state machine stays in a leader state.
    const [crash, partition] = verdictsOf(election);
    expect(verdictsOf(state)).toEqual([crash, [partition?.[0], expect.stringMatching(/conforms|diverges/u)]]);
    expect(
      state.check.traces.flatMap(({ divergence }) => (divergence ? JSON.stringify(divergence) : [])),
    ).toSatisfy((divergences: readonly string[]) =>
      divergences.every((text) => text.includes("StateFitsLeader")),
    );
    expect(state.recording.clusterRuns.flatMap(({ faults }) => faults)).toMatchObject([
      { step: "crash leader", hadEffect: true },
      { step: "isolate leader", hadEffect: true },
    ]);
  },
);
