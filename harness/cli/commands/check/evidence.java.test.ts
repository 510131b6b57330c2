// @module-tag nightly
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { fixtureFile, withTempDir } from "../../../check/fixtures/validate.ts";
import { packageFile } from "../../../common/files.ts";
import { emptyCacheEnv } from "../../../tlc/fixtures/installedToolchain.ts";

/** Writes logs with one action per line, and returns a function that runs a command with the given config keys. */
const createProject = (directory: string, logs: Readonly<Record<string, string>>) => {
  for (const [name, actions] of Object.entries(logs)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), `${actions.replaceAll(" ", "\n")}\n`);
  }
  const spec = {
    spec: fixtureFile("Evidence.tla"),
    cfg: fixtureFile("Evidence.cfg"),
    models: {},
    merge: false,
    skew: "unknown",
    maySkip: ["tick"],
  };
  const fromLog =
    "(line) => (line[0] === '#' ? { run: line.slice(1) } : line !== 'tick' && { action: line })";
  const env = { ...process.env, ...emptyCacheEnv(path.join(directory, "cache")) };
  return (keys: object, command: string): string => {
    const config = `export default { ...${JSON.stringify({ ...spec, ...keys })}, fromLog: ${fromLog} };`;
    writeFileSync(path.join(directory, "conformance.config.mjs"), config);
    const args = [packageFile("dist", "cli.js"), ...command.split(" ")];
    const { status, stdout } = spawnSync(process.execPath, args, { cwd: directory, encoding: "utf8", env });
    return `exit ${status}\n${stdout}`;
  };
};

describe("mustReach and mustReject", () => {
  test("no shard fails for mustReach, and merge decides", () =>
    withTempDir((directory) => {
      const execute = createProject(directory, { "a.log": "Up tick", "b.log": "Up Up" });
      const keys = { traces: ["*.log"], mustReach: ["Two", "Down"] };
      for (const command of ["check", "run"]) {
        for (const shard of ["1/2", "2/2"])
          expect(execute(keys, `${command} --shard ${shard} --out-dir ${command}`)).toMatch(/^exit 0/);
        const merged = execute(keys, `merge-shards ${command}/shards --verbose`);
        expect(merged).toMatch(/^exit 2.*INC062: no conforming run.* reaches Down.*inconclusive/s);
        expect(merged).toContain("Two (b.log), Down (not reached)");
        expect(merged).toContain(
          command === "check"
            ? '4 read, 3 mapped, 1 skipped (1 "tick")'
            : '3 of 4 records converted to events; most often skipped: 1 like "tick"',
        );
      }
      return Promise.resolve();
    }));

  test("run passes only if each negative run is rejected at its line, and takes no evidence from them", () =>
    withTempDir((directory) => {
      const logs = {
        "good/a.log": "Up",
        "bad/a.log": "Up",
        "bad/b.log": "Down Down",
        "runs.d/all.log": "#x Up #y Up Up Down Accept",
      };
      const execute = createProject(directory, logs);
      const merged = { file: "bad/b.log", line: 2 };
      const named = { file: "runs.d/all.log", run: "y", line: 7 };
      const keys = { traces: ["good"], merge: true, mustReject: [merged, named] };
      expect(execute(keys, "run")).toMatch(/^exit 0.* 2 deliberately wrong traces rejected/s);
      const mustReject = [{ ...merged, line: 1 }, named, { file: "good/a.log", line: 1 }];
      const failed = execute({ ...keys, mustReject, mustReach: ["Two"] }, "run");
      expect(failed).toMatch(
        /^exit 1.*good conforms, but.*bad is rejected at bad.b.log:2, but.*reaches Two/s,
      );
      expect(execute({ ...keys, mustReject }, "check good")).toMatch(/^exit 1.*error VAC014/s);
      const unknown = [
        { file: "gone.log", line: 1 },
        { ...named, run: undefined },
      ];
      expect(execute({ ...keys, mustReject: unknown }, "run")).toMatch(
        /^exit 65.*no such file.*several runs/s,
      );
      for (const command of ["run", "check good", "run --shard 1/1"]) {
        const refused = execute({ ...keys, mustReject: [{ file: "bad", line: 2 }] }, command);
        expect(refused).toMatch(/^exit 65.*names a directory.*name the log that has the line/s);
        expect(new Set(refused.match(/error [A-Z]+\d+/g))).toEqual(new Set(["error CFG096"]));
      }
      return Promise.resolve();
    }));
});
