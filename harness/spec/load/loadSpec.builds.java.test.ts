import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { installedToolchain as toolchain, SHARED_MEMORY_MIB } from "../../tlc/fixtures/installedToolchain.ts";
import { withScratch } from "../../tlc/shutdown.ts";
import { loadSpec } from "./loadSpec.ts";

const isCurrentBuild = toolchain.ok && toolchain.value.jar.support.modules.includes("TLCExt");

/** Loads a file that contains the spec, a second module and the cfg. Returns its errors or warnings. */
const problemsOf = (body: string, modules = "Base") =>
  withScratch(async (runDir) => {
    if (!toolchain.ok) throw new Error("no toolchain");
    const file = path.join(runDir, "Top.tla");
    await writeFile(
      file,
      `---- MODULE Top ----\nEXTENDS ${modules}\n${body}\n====
---- MODULE Base ----\nVARIABLE x\nSafe == x = 0 /\\ [][x' = 1]_x\n====
---- CONFIG Top ----\nSPECIFICATION Spec\n====\n`,
    );
    const spec = await loadSpec({
      specFile: file,
      cfgFile: file,
      toolchain: toolchain.value,
      runDir,
      memoryMiB: SHARED_MEMORY_MIB,
    });
    return (spec.ok ? spec.value.warnings : spec.problems)
      .map(({ code, repair }) => `${code} ${repair}`)
      .join("\n");
  });

describe("with every build of TLC", () => {
  it("reads modules and a cfg from one file, and rejects only the conjuncts that cannot be checked", async () => {
    expect(await problemsOf("Spec == Safe /\\ WF_x(x' = 1) /\\ (\\A n : []<>(x = n)) /\\ [](x = 0)")).toBe(
      "",
    );
    expect(await problemsOf("Spec == Safe /\\ ((x = 0) -+-> [](x = 1))")).toMatch(/^CFG012 Express/);
  });

  it.each(["Spec ≜ Safe", "Spec == Safe /\\ ¬FALSE", "Spec == Safe /\\ ⟨1, 1⟩ ∈ {1} × {1}"])(
    "reads %s, or names a TLC that does",
    { tags: "nightly" },
    async (body) => {
      expect(await problemsOf(body)).toMatch(isCurrentBuild ? /^$/ : /^SPC033 The Unicode.*--install-tlc/);
    },
  );

  it.each([
    ["TLCExt", isCurrentBuild ? /^$/ : /TLC 1\.8.*--install-tlc/],
    ["Variants", /src\/tla\/Variants\.tla/],
    ["FiniteSetTheorems", /--library tlapm\/library/],
    ["Mine", /directory that has Mine\.tla/],
  ])("says where %s comes from", { tags: "nightly" }, async (module, advice) => {
    expect(await problemsOf("Spec == Safe", `Base, ${module}`)).toMatch(advice);
  });
});
