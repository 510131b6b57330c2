import { spawnSync } from "node:child_process";
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { cacheDirectory, packageFile } from "../../common/files.ts";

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

describe("tla-conformance debug", () => {
  let directory = "";
  beforeAll(async () => {
    directory = await mkdtemp(path.join(os.tmpdir(), "conf-session-"));
    await cp(packageFile("docs", "example"), directory, { recursive: true });
  });
  afterAll(() => rm(directory, { recursive: true, force: true }));

  const debug = (args: readonly string[], input: string, env = {}) =>
    spawnSync(process.execPath, [packageFile("dist", "cli.js"), "debug", ...args], {
      cwd: directory,
      env: { ...process.env, ...env },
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

  test("saves to the home directory, and says which work a trace lacks", async () => {
    const home = path.join(directory, "home");
    const input = "steps\ntake 1\ngoto 1\nback\nsave ~/t.ndjson\n";
    const env = { HOME: home, USERPROFILE: home, XDG_CACHE_HOME: path.dirname(cacheDirectory(process.env)) };
    const { stdout } = debug(["broken.ndjson"], input, env);
    expect(stdout).toMatch(/type back and validate\n[^]*to keep the 2 later events, type validate/);
    expect(await readFile(path.join(home, "t.ndjson"), "utf8")).toMatch(/"seq":4,.*"holder":"c3".*\n$/);
    expect(await readdir(directory)).not.toContain("~");
  });

  test(
    "takes a step by its number in the last list, and validate goes to the new divergence",
    { tags: "slow" },
    async () => {
      const files = {
        "Dial.tla": `---- MODULE Dial ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Set(v) == n' = v
Up == n' = n + 1
See(v) == n = v /\\ UNCHANGED n
Next == (\\E v \\in 10..29 : Set(v)) \\/ Up \\/ \\E v \\in 1..2 : See(v)
====`,
        "Dial.cfg": "INIT Init NEXT Next",
        "dial.ndjson": [1, 1, 2].map((v) => `{"action":"See","args":{"v":${v}}}\n`).join(""),
      };
      for (const [name, text] of Object.entries(files)) await writeFile(path.join(directory, name), text);
      const { stdout } = debug(
        ["dial.ndjson", "--spec", "Dial.tla", "--cfg", "Dial.cfg"],
        "steps\nsteps Up\ntake 1\nvalidate\n",
      );
      expect(stdout).toMatch(/^ {2}7 {2}Up [^]*^ {2}1 {2}Up .*\nUp\n/m);
      expect(stdout).toMatch(/3 of 4 events matched\nevent 4 of 4, .*See\(v = 2\) is not allowed/);
    },
  );

  test(
    "orders overlapping operations by the linearization with the longest matching prefix",
    { tags: "slow" },
    () => {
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
    },
  );

  test("opens the first failure of a test path", { tags: "nightly", timeout: 300_000 }, async () => {
    const files = {
      "Up.tla": `---- MODULE Up ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Up == n' = n + 1
Down == n > 0 /\\ n' = n - 1
Next == Up \\/ Down
====`,
      "Up.cfg": "INIT Init NEXT Next",
      "up.mjs": `export default {
        initial: () => 0,
        perform: (n, { action }) => (action === "Up" ? { world: 2 * n + 1 } : "stuck"),
        project: (n) => ({ n }),
      };`,
      "up.json": JSON.stringify({ spec: "Up.tla", cfg: "Up.cfg", driver: "up.mjs", silent: ["Up"] }),
    };
    for (const [name, text] of Object.entries(files)) await writeFile(path.join(directory, name), text);
    const debugPath = (steps: string) => debug(["--config", "up.json", "--path", steps], "");
    expect(debugPath("Down [disabled] > Up > Up > Up").stdout).toMatch(
      /event 3 of 3.*: Up is not allowed by the spec\n +n: the spec expects 2, the trace has 3/,
    );
    expect(debugPath("Up > Down").stderr).toMatch(/rejects the step: stuck.*its last event/s);
    expect(debugPath("Up").stdout).toMatch(/^conforms: a path of 1 step/);
    expect([debug([], "").status, debug(["broken.ndjson", "--path", "Up"], "").status]).toEqual([64, 64]);
  });

  test("exits before the prompt if the trace cannot be read", () => {
    const result = debug(["missing.ndjson"], "steps\n");
    expect(result.status).toBe(65);
    expect(result.stdout).toContain("TRC001");
  });
});
