// @module-tag nightly
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { installedToolchain as toolchain } from "../fixtures/installedToolchain.ts";
import { bundledJarPath } from "../program.ts";

const hasCompiler = spawnSync("javac", ["-version"]).status === 0;

describe.skipIf(!hasCompiler)("the classes that start TLC's distributed mode", () => {
  test("are compatible with a TLC version whose setPredecessor returns the state", async () => {
    const jar = toolchain.ok ? toolchain.value.jar.path : "";
    const directory = await mkdtemp(path.join(os.tmpdir(), "linked-"));
    try {
      const write = (name: string, lines: readonly string[]): Promise<void> =>
        writeFile(path.join(directory, name), lines.join("\n"));
      await write("TLCState.java", NEWER_TLC_STATE_SOURCE);
      await write("Main.java", MAIN_SOURCE);
      const classPath = [directory, bundledJarPath(), jar].join(path.delimiter);
      execFileSync("javac", ["-cp", classPath, "-d", directory, "TLCState.java", "Main.java"], {
        cwd: directory,
      });
      expect(execFileSync("java", ["-cp", classPath, "Main"], { encoding: "utf8" }).trim()).toBe("2");
    } finally {
      await rm(directory, { recursive: true });
    }
  });
});

const NEWER_TLC_STATE_SOURCE = [
  "package tlc2.tool;",
  "public class TLCState {",
  "  public int level = 1;",
  "  public TLCState setPredecessor(TLCState state) { level = state.level + 1; return this; }",
  "}",
];

/**
 * A Java program that makes `Distributed` select one state for a worker, and prints the level of that state.
 */
const MAIN_SOURCE = [
  "import java.lang.reflect.*;",
  "import tlc2.tool.TLCState;",
  "import tlc2.tool.distributed.selector.IBlockSelector;",
  "public class Main {",
  "  public static void main(String[] args) throws Throwable {",
  '    Constructor<?> make = Class.forName("conformance.distributed.Distributed").getDeclaredConstructor();',
  "    make.setAccessible(true);",
  "    Object distributed = make.newInstance();",
  "    TLCState state = new TLCState();",
  '    Field selector = distributed.getClass().getDeclaredField("selector");',
  "    selector.setAccessible(true);",
  "    selector.set(distributed, Proxy.newProxyInstance(Main.class.getClassLoader(),",
  "      new Class<?>[] {IBlockSelector.class}, (proxy, method, given) -> new TLCState[] {state}));",
  "    for (Method method : IBlockSelector.class.getMethods())",
  "      if (method.getReturnType() == TLCState[].class)",
  "        ((InvocationHandler) distributed).invoke(null, method, new Object[] {null, null});",
  "    System.out.println(state.level);",
  "  }",
  "}",
];
