import { mkdtemp, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { computeSpecVersion } from "./coverageFiles.ts";

test("the spec version depends on every module in the spec's directory", async () => {
  const directory = await mkdtemp(path.join(os.tmpdir(), "conf-version-"));
  try {
    // Only the module names are read. Standard modules are not part of the spec version.
    const model = { rootModule: "Root", modules: ["Root", "Naturals", "Part"] };
    const spec = { specFile: path.join(directory, "Root.tla"), model } as unknown as LoadedSpec;
    const write = (name: string, text: string) => writeFile(path.join(directory, `${name}.tla`), text);
    await write("Root", "root");
    await write("Part", "part");
    const first = await computeSpecVersion(spec);
    expect(first.modules.map(({ name }) => name)).toEqual(["Part", "Root"]);
    expect(await computeSpecVersion(spec)).toEqual(first);
    for (const name of ["Root", "Part"]) {
      await write(name, "changed");
      expect((await computeSpecVersion(spec)).version).not.toBe(first.version);
      await write(name, name.toLowerCase());
    }
    expect((await computeSpecVersion(spec)).version).toBe(first.version);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
});
