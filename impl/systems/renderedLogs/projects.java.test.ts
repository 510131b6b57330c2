import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import type { CheckReport } from "tla-conformance";
import { expect, onTestFinished, test } from "vitest";
import { nodeProgram } from "../coreCluster.ts";
import { hasNamespaces } from "../fixtures/conformance.ts";
import { repositoryFile } from "../repository.ts";

const EXAMPLE = repositoryFile("docs", "example", "broker-cluster");

/** Replaces the Python package, because the stand-in serves no clients. */
const CLIENT_STUB = `import socket
Error = OSError
class Session:
    def __init__(self, on_event, broker, **options):
        socket.create_connection(("127.0.0.1", int(broker.split(":")[-1]))).close()
    def open_queue(self, uri, **options): pass
    def post(self, uri, message): pass
`;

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

test.skipIf(!hasNamespaces)(
  "the example starts stand-ins for brokers under faults, and both specs validate the same runs",
  { tags: "nightly", timeout: 300_000 },
  async () => {
    const cwd = mkdtempSync(path.join(os.tmpdir(), "brokers-"));
    onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
    cpSync(EXAMPLE, cwd, { recursive: true });
    writeFileSync(path.join(cwd, "blazingmq.py"), CLIENT_STUB);
    const program = nodeProgram(import.meta.url, "fixtures/standInBroker").map((word) => `'${word}'`);
    writeFileSync(path.join(cwd, "bmqbrkr"), `#!/bin/sh\nexec ${program.join(" ")} "$@"\n`, { mode: 0o755 });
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
    // The partition may reproduce a known weakness, which the example accepts.
    expect(verdictsOf(state)).toEqual(verdictsOf(election));
    expect(state.recording.clusterRuns.flatMap(({ faults }) => faults)).toMatchObject([
      { step: "crash leader", hadEffect: true },
      { step: "isolate leader", hadEffect: true },
    ]);
  },
);
