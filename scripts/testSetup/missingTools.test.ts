import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { reasonsToSkip } from "./skippedTests.ts";
import { setup } from "./toolchain.ts";

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test.skipIf(process.platform === "win32")("a run names only the tools that are not on the PATH", () => {
  const directory = directoryForTest();
  for (const name of ["go", "google-chrome"]) writeFileSync(path.join(directory, name), "");
  vi.stubEnv("PATH", directory).stubEnv("CHROMIUM", "");
  const output = reasonsToSkip(false).join("\n");
  expect(output).toMatch(/need python3.*need cargo.*need pytest.*nightly tests/su);
  expect(output).not.toMatch(/need (?:go|Chromium)/u);
  expect(reasonsToSkip(true).join("\n")).toContain("needs Firefox");
});

test("the tests that need Java and TLC fail without them", async () => {
  const directory = directoryForTest();
  for (const name of ["PATH", "JAVA_HOME", "XDG_CACHE_HOME"]) vi.stubEnv(name, directory);
  vi.stubEnv("TLA2TOOLS_JAR", path.join(directory, "missing.jar"));
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  vi.spyOn(process, "exit").mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
  await expect(setup()).rejects.toThrow("exit 1");
  expect(write.mock.lastCall?.[0]).toMatch(/--project unit.*missing\.jar/su);
});
