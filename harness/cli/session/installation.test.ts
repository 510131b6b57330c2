import path from "node:path";
import { expect, test } from "vitest";
import { adaptToInstallation } from "./installation.ts";

const TEXT = "try: npx tla-conformance doctor, then npx tla-conformance";
const BIN_DIR = path.resolve("/opt", "tools");
const installationWith = (executable: string | null) => ({
  env: { PATH: BIN_DIR },
  platform: process.platform,
  executable,
});

test("leaves commands unchanged for an npm installation", () => {
  expect(adaptToInstallation(TEXT, installationWith(null))).toBe(TEXT);
});

test("uses the name of the standalone executable", () => {
  expect(adaptToInstallation(TEXT, installationWith(path.join(BIN_DIR, "tla")))).toBe(
    "try: tla doctor, then tla",
  );
});

test("treats a directory whose name starts with two dots as inside the project", () => {
  expect(adaptToInstallation("npx tla-conformance", installationWith(path.resolve("..tools", "tla")))).toBe(
    "./..tools/tla",
  );
});

test("quotes a path with spaces, also inside JSON", () => {
  const installation = { ...installationWith("/Program Files/tla.exe"), platform: "win32" as const };
  const expected = '"/Program Files/tla.exe" run';
  expect(adaptToInstallation("npx tla-conformance run", installation)).toBe(expected);
  expect(JSON.parse(adaptToInstallation('["npx tla-conformance run"]', installation))).toEqual([expected]);
});

test("uses the wheel's command, with `uv run` if that started it", () => {
  const wheel = { ...installationWith(path.join(BIN_DIR, "tla-conformance")), sitePackages: "lib" };
  const env = { ...wheel.env, UV_RUN_RECURSION_DEPTH: "1", VIRTUAL_ENV: path.dirname(BIN_DIR) };
  expect(adaptToInstallation("npx tla-conformance run", wheel)).toBe("tla-conformance run");
  expect(adaptToInstallation("npx tla-conformance run", { ...wheel, env })).toBe(
    "uv run tla-conformance run",
  );
});
