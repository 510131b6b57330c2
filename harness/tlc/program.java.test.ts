import { spawnSync } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, it } from "vitest";
import { installedToolchain as toolchain } from "./fixtures/installedToolchain.ts";
import { runProgram, shortRunJavaArguments } from "./program.ts";
import { withScratch } from "./shutdown.ts";

/** Prints the identifier under which TLC would report, without reporting anything. */
const SOURCE = `class Ask { public static void main(String[] args) {
  System.out.print(new util.ExecutionStatisticsCollector().getIdentifier()); } }`;

it.runIf(toolchain.ok && spawnSync("javac", ["-version"]).status === 0)(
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
      expect([await ask(["-cp", jar.path]), await ask(shortRunJavaArguments(jar, cwd))]).toEqual([
        "abc",
        "null",
      ]);
    }),
);
