// @module-tag nightly
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { execa } from "execa";
import { expect, test } from "vitest";
import { packageFile, packageRoot, tryOrNull } from "../harness/common/files.ts";

test("an interactive session of npm run cluster conforms to both specs", async () => {
  const child = spawn(process.execPath, ["--import", "tsx", packageFile("scripts", "cluster.ts")], {
    cwd: packageRoot(),
    stdio: ["pipe", "pipe", "inherit"],
  });
  const lines = ["assign orders billing", "kill S1", "restart S1", "assign parcels ship", "fly", "leave"];
  let output = "";
  let sentCount = 0;
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    // Send one line for each prompt.
    for (
      const prompts = output.split(/^> /mu).length - 1;
      sentCount < prompts && sentCount < lines.length;
      sentCount += 1
    )
      child.stdin.write(`${lines[sentCount] ?? ""}\n`);
  });
  const status = await new Promise((resolve) => child.once("exit", resolve));
  expect(output).toMatch(/S\d +Leader +\d+ +LDR_HEALED .* orders \(billing\)/);
  expect(output).toMatch(/parcels \(ship\)/);
  expect(output).toMatch(/S1 +no process/);
  expect(output).toMatch(/unknown command "fly"/);
  expect(output).toContain("all nodes are connected and agree");
  expect(output).toMatch(/election: all \d+ events conform[\s\S]*ledger: all \d+ events conform/);
  expect(status).toBe(0);
}, 120_000);

const processesWith = (variable: string): readonly string[] =>
  readdirSync("/proc").filter((id) =>
    tryOrNull(() => readFileSync(`/proc/${id}/environ`, "utf8"))?.includes(variable),
  );

test.runIf(process.platform === "linux").each([
  ["quit", "quit\nfly\n"],
  ["exit", " exit \nfly\n"],
  ["the end of input", ""],
])("%s ends the session, and leaves no process", async (_, ending) => {
  const marker = randomUUID();
  const { stdout } = await execa(
    process.execPath,
    ["--import", "tsx", packageFile("scripts", "cluster.ts")],
    {
      cwd: packageRoot(),
      env: { CLUSTER_TEST: marker },
      input: `assign orders billing\n${ending}`,
    },
  );
  expect(stdout).toMatch(/quit, exit.*orders \(billing\).*ledger: all \d+ events conform/su);
  expect(stdout).not.toContain("unknown command");
  await expect.poll(() => processesWith(marker), { timeout: 30_000 }).toEqual([]);
});
