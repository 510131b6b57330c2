import { spawnSync, execFileSync } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, it } from "vitest";
import { writeScript } from "./fixtures/fakes.ts";
import { installedToolchain as toolchain } from "./fixtures/installedToolchain.ts";
import { runProgram, shortRunJavaArguments, commonJavaArguments } from "./program.ts";
import { withScratch } from "./shutdown.ts";
import { probeUnpatched } from "./probe.ts";
import { canListSockets, childProcesses, listeningAddresses } from "./fixtures/sockets.ts";

/** Prints the identifier under which TLC would report, without reporting anything. */
const SOURCE = `class Ask { public static void main(String[] args) {
  System.out.print(new util.ExecutionStatisticsCollector().getIdentifier()); } }`;

it.runIf(spawnSync("javac", ["-version"]).status === 0)(
  "TLC's usage statistics are off, even if the user's home directory enables them",
  { tags: "nightly" },
  () =>
    withScratch(async (cwd) => {
      if (!toolchain.ok) throw new Error("no toolchain");
      const { java, jar } = toolchain.value;
      await mkdir(path.join(cwd, ".tlaplus"));
      await writeFile(path.join(cwd, ".tlaplus", "esc.txt"), "abc\n");
      await writeFile(path.join(cwd, "Ask.java"), SOURCE);
      const ask = async (options: readonly string[]) =>
        (await runProgram({ file: java.path, args: [`-Duser.home=${cwd}`, ...options, "Ask.java"], cwd }))
          .stdout;
      expect([await ask(["-cp", jar.path]), await ask(shortRunJavaArguments({ java, jar }, cwd))]).toEqual([
        "abc",
        "null",
      ]);
    }),
);

it("the options for Java 26 do not stop an earlier version", { tags: "nightly" }, () =>
  withScratch(async (cwd) => {
    if (!toolchain.ok) throw new Error("no toolchain");
    const args = [...commonJavaArguments({ major: 26 }, cwd), "-version"];
    expect(args).toContain("--enable-final-field-mutation=ALL-UNNAMED");
    expect(commonJavaArguments({ major: 25 }, cwd).join()).not.toContain("final-field");
    expect(await runProgram({ file: toolchain.value.java.path, args, cwd })).toMatchObject({ status: 0 });
  }),
);

it.runIf(canListSockets)(
  "the probe of the unpatched jar opens no port, and resolves no name",
  { tags: "nightly" },
  () =>
    withScratch(async (cwd) => {
      if (!toolchain.ok) throw new Error("no toolchain");
      const { java, jar } = toolchain.value;
      // Java reads this pipe in place of asking the resolver, so a look-up would never end.
      execFileSync("mkfifo", ["hosts"], { cwd });
      const launcher = await writeScript(cwd, "java", [
        `exec '${java.path}' '-Djdk.net.hosts.file=${cwd}/hosts' "$@"`,
      ]);
      const host = { java: { ...java, path: launcher }, env: process.env };
      const addresses: string[] = [];
      const timer = setInterval(() => addresses.push(...childProcesses().flatMap(listeningAddresses)), 10);
      expect(await probeUnpatched(jar, host).finally(() => clearInterval(timer))).toBeDefined();
      expect(addresses).toEqual([]);
    }),
);
