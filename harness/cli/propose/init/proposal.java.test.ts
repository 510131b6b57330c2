import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../common/files.ts";
import type { ProposalReport } from "./proposal.ts";

const root = directoryForSuite();

/** Creates a project with the spec of the lock, and returns a function that runs the command in it. */
const createProject = (name: string, files: Readonly<Record<string, string | Buffer>>) => {
  const directory = path.join(root, name);
  mkdirSync(path.join(directory, "logs"), { recursive: true });
  for (const file of ["Lock.tla", "Lock.cfg"])
    copyFileSync(packageFile("docs", "example", file), path.join(directory, file));
  for (const [file, content] of Object.entries(files)) writeFileSync(path.join(directory, file), content);
  const run = (...args: readonly string[]) =>
    spawnSync(process.execPath, [packageFile("dist", "cli.js"), ...args], {
      cwd: directory,
      encoding: "utf8",
    });
  const init = (...args: readonly string[]) =>
    JSON.parse(run("init", "--json", ...args).stdout) as {
      readonly written: readonly string[];
      readonly errors: readonly { readonly code: string }[];
      readonly proposal?: ProposalReport;
    };
  return { directory, run, init };
};

const turn = (client: string, holder = client): string =>
  `level=info msg=acquire c=${client} holder=${holder}\nlevel=info msg=release c=${client} holder=null\n`;

describe("init with a log", () => {
  test("writes only the config file, with open rows that check refuses", () => {
    const { run, init, directory } = createProject("text", {
      "package.json": "{}",
      "app.log": "client ann acquired it\nclient ann is done\nclient bob acquired it\n",
    });
    const before = readdirSync(directory);
    expect(init("--log", "app.log")).toMatchObject({
      written: ["conformance.config.mjs"],
      proposal: { format: "text", records: 3, mapped: [], leftOut: [] },
    });
    expect(readdirSync(directory).filter((name) => !before.includes(name))).toEqual([
      "conformance.config.mjs",
    ]);
    const { status, stdout, stderr } = run("check", "app.log");
    expect(`${status} ${stdout}${stderr}`).toMatch(/^65 .*CFG121.*"client \{_\} is done"/s);
  });

  describe("in other projects", { tags: "nightly" }, () => {
    test("needs no answer if all names are equal, and does not adapt to a bug", () => {
      const { run, init } = createProject("equal", {
        "wrong.log.gz": gzipSync(turn("c1") + turn("c2", "c1")),
        "right.log": turn("c2"),
      });
      expect(init("--log", "wrong.log.gz").proposal?.open).toEqual([]);
      expect(["right.log", "wrong.log.gz"].map((log) => run("check", log).status)).toEqual([0, 1]);
    });

    test("check refuses an open fromLog", () => {
      const { run, init } = createProject("fields", { "app.log": '{"Action":"acquire","c":"c1"}\n' });
      expect(init("--log", "app.log").proposal?.format).toBe("JSON");
      expect(run("check", "app.log").status).toBe(65);
    });

    test("reads no log without --log, and adds the other files to a proposed config file", () => {
      const { init } = createProject("later", { "logs/app.log": turn("c1") });
      init("--log", "logs");
      const { written, proposal } = init();
      expect([proposal, written.includes(".github/workflows/conformance.yml")]).toEqual([undefined, true]);
    });

    test("prints the proposal if there is a config file, and does not hide that file", () => {
      const config = '{"spec": "Lock.tla", "cfg": "Lock.cfg"}';
      const { run, directory } = createProject("existing", {
        "conformance.config.json": config,
        "a.txt": turn("c1"),
      });
      expect(run("init", "--log", "a.txt").stdout).toContain('"acquire c={c} holder={holder}": "Acquire"');
      expect(readFileSync(path.join(directory, "conformance.config.json"), "utf8")).toBe(config);
      expect(existsSync(path.join(directory, "conformance.config.mjs"))).toBe(false);
    });

    test("reads all logs of a directory, leaves their rows open, and later prints only the missing rows", () => {
      const { run, init } = createProject("directory", {
        "logs/a.log": `${turn("c1").repeat(1500)}client ann waits\n`,
        "logs/b.log": turn("c2"),
        "logs/empty.log": "",
        "new.txt": "client ann waits\ndisk 1 is full\n",
      });
      const { proposal } = init("--log", "logs");
      expect(proposal).toMatchObject({ records: 3003, mapped: [] });
      expect(proposal?.open).toContain('"client {_} waits": 1 line');
      expect(proposal?.config).toContain('"merge": true');
      expect(run("init", "--log", "new.txt").stdout.match(/^".*?,/gm)).toEqual(['"disk {_} is full": "?",']);
    });

    test("refuses a log from which nothing follows, and writes no file", () => {
      const files = {
        "empty.log": "",
        "other.jsonl": '{"a":1}\n',
        "trace.ndjson": readFileSync(packageFile("docs", "example", "good.ndjson")),
      };
      const { run, init, directory } = createProject("refused", { ...files, "app.log": turn("c1") });
      const codes = [...Object.keys(files), "logs", "missing.log"].map(
        (log) => init("--log", log).errors[0]?.code,
      );
      expect(codes).toEqual(["USE044", "USE044", "USE044", "USE044", "TRC001"]);
      expect(run("init", "--log", "app.log", "--language", "go").status).toBe(64);
      expect(existsSync(path.join(directory, "conformance.config.mjs"))).toBe(false);
    });
  });
});
