// @module-tag nightly
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { withTempDir, createTestSession } from "../../check/fixtures/validate.ts";
import { canListSockets, childProcesses, listeningAddresses } from "../../tlc/fixtures/sockets.ts";
import { LOOPBACK } from "../../tlc/distributed/distributedArguments.ts";
import { checkModels, type ModelCheckRequest } from "./checkModels.ts";

const SPEC = `---- MODULE Relay ----
CONSTANT Runner
VARIABLES holder, passed
Init == holder \\in Runner /\\ passed = [r \\in Runner |-> FALSE]
Pass(r) == r # holder /\\ holder' = r /\\ passed' = [passed EXCEPT ![holder] = TRUE]
Next == \\E r \\in Runner : Pass(r)
NotAll == \\E r \\in Runner : ~ passed[r]
ASSUME Runner # {}
====
`;

const RUNNERS = "CONSTANT Runner = {r1, r2, r3}\n";

/** Model-checks the Relay spec with `lines` appended to its cfg. */
const checkRelay = async (
  directory: string,
  lines: string,
  { distributed = true, ...overrides }: Partial<ModelCheckRequest> & { readonly distributed?: boolean } = {},
) => {
  const [specFile, cfgFile] = [path.join(directory, "Relay.tla"), path.join(directory, "Relay.cfg")];
  await writeFile(specFile, SPEC);
  await writeFile(cfgFile, `INIT Init\nNEXT Next\n${lines}`);
  const session = createTestSession(path.join(directory, distributed ? "run" : "alone"));
  const request = { name: "relay", specFile, cfgFile, ...overrides };
  return checkModels([request], session, distributed ? { distributed: LOOPBACK } : {});
};

/** Lists the processes whose command line contains the server port of the last distributed run. */
const leftoverProcesses = async (directory: string): Promise<readonly string[]> => {
  const command = await readFile(path.join(directory, "run/relay/command.txt"), "utf8");
  const [property = ""] = /TLCServer\.port=\d+/.exec(command) ?? [];
  expect(property).not.toBe("");
  const processes = execFileSync("ps", ["-eo", "args"], { encoding: "utf8" });
  return processes.split("\n").filter((line) => line.includes(property));
};

describe("model checking in TLC's distributed mode", () => {
  test("finds as many states as standalone TLC, and leaves no process behind", () =>
    withTempDir(async (directory) => {
      const { generated, distinct } = await checkRelay(directory, RUNNERS, { distributed: false });
      const figures = { generated, distinct, depth: 1 };
      const report = await checkRelay(directory, RUNNERS, { figures });
      expect(report).toMatchObject({ verdict: "conforms", distinct, errors: [] });
      expect(await leftoverProcesses(directory)).toEqual([]);
    }));

  test.runIf(canListSockets)("listens only on 127.0.0.1 by default", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const addresses = new Set<string>();
      const timer = setInterval(() => {
        for (const address of childProcesses().flatMap(listeningAddresses)) addresses.add(address);
      }, 20);
      await checkRelay(directory, RUNNERS).finally(() => clearInterval(timer));
      expect([...addresses]).toEqual(["127.0.0.1"]);
    }),
  );

  test("reports the name of the violated invariant and a counterexample that starts at the initial state", () =>
    withTempDir(async (directory) => {
      const report = await checkRelay(directory, `${RUNNERS}INVARIANT NotAll\n`);
      expect(report).toMatchObject({ verdict: "diverges", violated: "NotAll" });
      const actions = report.counterexample.map(({ action }) => action);
      expect(actions).toEqual(["initial state", "Pass", "Pass", "Pass"]);
      expect(await leftoverProcesses(directory)).toEqual([]);
    }));

  test("catches a false assumption and rejects a PROPERTY, both of which the server would ignore", () =>
    withTempDir(async (directory) => {
      const falseAssumption = await checkRelay(directory, "CONSTANT Runner = {}\n");
      expect(falseAssumption).toMatchObject({ verdict: "diverges", distinct: 0 });
      const temporal = await checkRelay(directory, `${RUNNERS}PROPERTY NotAll\n`);
      expect(temporal.errors).toMatchObject([{ code: "CFG051" }]);
    }));
});
