import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { writePathFile } from "../../../replay/simulation/pathFile.ts";
import { openSavedPath } from "./savedPath.ts";

test("a path file chooses the spec only if there is no config file and no --spec", async () => {
  const directory = directoryForTest();
  const cwd = vi.spyOn(process, "cwd").mockReturnValue(directory);
  onTestFinished(() => cwd.mockRestore());
  const model = { specFile: path.join(directory, "A.tla"), cfgFile: path.join(directory, "A.cfg") };
  const file = await writePathFile(directory, { initial: {}, steps: [] }, model);
  expect((await openSavedPath({ path: file })).options.spec).toBe(model.specFile);
  expect((await openSavedPath({ path: file, spec: "B.tla" })).options.spec).toBe("B.tla");
});
