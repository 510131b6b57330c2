import { spawnSync } from "node:child_process";
import { cp, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installedToolchain } from "../../tlc/fixtures/installedToolchain.ts";
import { packageFile } from "../../files.ts";

const hasJava = installedToolchain.ok;

/**
 * Reads the example session in docs/debugging.md, and splits it into the user's input and the command's
 * output.
 */
const readSession = async () => {
  const page = await readFile(packageFile("docs/debugging.md"), "utf8");
  const lines = (/```text\n(broken\.ndjson: .*?)```/s.exec(page)?.[1] ?? "").split("\n");
  const inputLines = lines.flatMap((line) => (line.startsWith("> ") ? [line.slice(2)] : []));
  return { input: inputLines.join("\n"), output: lines.filter((line) => !line.startsWith("> ")).join("\n") };
};

describe.skipIf(!hasJava)("tla-conformance debug", () => {
  let directory = "";
  beforeAll(async () => {
    directory = await mkdtemp(path.join(os.tmpdir(), "conf-session-"));
    await cp(packageFile("docs", "example"), directory, { recursive: true });
  });
  afterAll(() => rm(directory, { recursive: true, force: true }));

  const debug = (args: readonly string[], input: string) =>
    spawnSync(process.execPath, [packageFile("dist", "cli.js"), "debug", ...args], {
      cwd: directory,
      input,
      encoding: "utf8",
      timeout: 100_000,
    });

  test("reproduces the session in docs/debugging.md, and saves the files", async () => {
    const { input, output } = await readSession();
    expect(input.split("\n").length).toBeGreaterThan(4);
    const result = debug(["broken.ndjson"], input);
    expect(result.stdout, result.stderr).toBe(output);
    expect(result.status).toBe(0);
    expect(await readdir(directory)).toEqual(expect.arrayContaining(["lock.ndjson", "lock.test.ts"]));
    expect((await readFile(path.join(directory, "lock.ndjson"), "utf8")).split("\n")).toHaveLength(6);
  });

  test("orders overlapping operations by the linearization with the longest matching prefix", () => {
    // Use the example in place, because its config file imports this package.
    const exampleFile = (name: string): string => packageFile("docs", "example", "register", name);
    const result = debug(
      [exampleFile("wrong.edn"), "--config", exampleFile("conformance.config.mjs")],
      "back\n",
    );
    expect(result.stdout, result.stderr).toContain(
      "wrong.edn, line 18: Read(v = 2) is not allowed by the spec",
    );
    // The write that explains this read is indeterminate.
    expect(result.stdout).toMatch(/event 8 of 9, .* line 16: Read\(v = 3\)/u);
  });

  test("exits before the prompt if the trace cannot be read", () => {
    const result = debug(["missing.ndjson"], "steps\n");
    expect(result.status).toBe(65);
    expect(result.stdout).toContain("TRC001");
  });
});
