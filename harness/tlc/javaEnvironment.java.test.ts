// @module-tag slow
import { cpSync, mkdirSync } from "node:fs";
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { installedToolchain } from "./fixtures/installedToolchain.ts";
import { runTlc } from "./run.ts";

test.each([
  ["a separate", 128],
  ["a resident", 512],
])("%s JVM runs with conflicting options, accented paths and a missing locale", async (_, memoryMiB) => {
  if (!installedToolchain.ok) throw new Error("no toolchain");
  const directory = path.join(directoryForTest(), "josé 目录");
  mkdirSync(directory);
  const [module, config] = [path.join(directory, "Counter.tla"), path.join(directory, "Counter.ok.cfg")];
  for (const file of [module, config])
    cpSync(path.join(import.meta.dirname, "fixtures", "specs", path.basename(file)), file);
  const variables = {
    JAVA_TOOL_OPTIONS: "-XX:+UseG1GC -Djava.security.manager=allow",
    JDK_JAVA_OPTIONS: "-Xms1g -verbose:gc",
    _JAVA_OPTIONS: "-XX:+UseSerialGC -Duser.language=de",
    LC_ALL: "xx_XX.UTF-8",
    TMPDIR: directory,
  };
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const limits = { workers: 1, memoryMiB, isShortRun: true, checkDeadlock: false };
  const run = await runTlc({
    toolchain: installedToolchain.value,
    module,
    config,
    runDir: directory,
    ...limits,
  });
  expect(run).toMatchObject({ status: 0, ended: "finished" });
  expect(process.env).toMatchObject(variables);
});
