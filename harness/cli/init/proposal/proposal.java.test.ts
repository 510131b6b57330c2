import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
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

const turn = (client: string, extra = ""): string =>
  `msg="lock acquired" client=${client} holder=${client}${extra}\nmsg="lock released" client=${client} holder=null${extra}\n`;

describe("init with a log", () => {
  test("a table for JSON records calls them JSON, and names their fields", () => {
    const record = { level: "info", index: 4, msg: "client c1 acquired it", node: "n1" };
    const { run, directory } = createProject("messages", { "app.log": `${JSON.stringify(record)}\n` });
    expect(run("init", "--log", "app.log").stdout).toContain("1 record (JSON, matched by message)");
    expect(readFileSync(path.join(directory, "conformance.config.mjs"), "utf8")).toContain(
      "1 line at app.log:1; fields: index, node",
    );
  });

  test("a text log gets open rows, which check refuses", () => {
    const { run, init, directory } = createProject("text", {
      "app.log": "client ann acquired it\nclient ann is done\nclient bob acquired it\n",
    });
    expect(init("--log", "app.log").proposal).toMatchObject({ format: "text", verdict: null });
    expect(existsSync(path.join(directory, "conformance", "trace.js"))).toBe(true);
    const { status, stdout, stderr } = run("check", "app.log");
    expect(`${status} ${stdout}${stderr}`).toMatch(/^65 .*CFG121.*"client \{_\} is done"/s);
  });

  describe("in other projects", { tags: "nightly" }, () => {
    test("finds the log that belongs to the spec, and gives a program's driver a config in JavaScript", () => {
      const files = {
        "app.py": "",
        "pip.log": "Collecting x\nlock file is stale\n",
        "logs/app.log.gz": gzipSync(turn("ann") + turn("bob")),
      };
      const { init, directory } = createProject("python", files);
      const { written, proposal } = init();
      expect(proposal).toMatchObject({ log: path.join("logs", "app.log.gz"), verdict: "conforms" });
      expect(written.filter((file) => file.startsWith("conformance.config"))).toEqual([
        "conformance.config.mjs",
      ]);
      expect(readFileSync(path.join(directory, "conformance.config.mjs"), "utf8")).toContain(
        'driver: {"command"',
      );
      expect(existsSync(path.join(directory, "runs"))).toBe(false);
      expect(init().proposal).toBeUndefined();
    });

    test("an unrelated log changes nothing", () => {
      const { written, proposal } = createProject("unrelated", {
        "app.py": "",
        "logs/a.log": "lock released\n",
      }).init();
      expect([proposal, written.includes("conformance.config.json")]).toEqual([undefined, true]);
    });

    test("prints the proposal if there is a config file, and does not hide that file", () => {
      const config = '{"spec": "Lock.tla", "cfg": "Lock.cfg"}';
      const { run, directory } = createProject("existing", {
        "conformance.config.json": config,
        "a.txt": turn("c1"),
      });
      expect(run("init", "--log", "a.txt").stdout).toMatch(/"lock acquired": .*"Acquire"/);
      expect(readFileSync(path.join(directory, "conformance.config.json"), "utf8")).toBe(config);
      expect(existsSync(path.join(directory, "conformance.config.mjs"))).toBe(false);
    });

    test("validates only the start of a long log, with its line numbers", () => {
      const wrong = 'msg="lock acquired" client=c1 holder=c2\n';
      const { run, init } = createProject("long", {
        "late.log": turn("c1").repeat(1500) + wrong,
        "early.log": `\n\n${wrong}${turn("c1").repeat(1500)}`,
      });
      expect(init("--log", "late.log").proposal).toMatchObject({
        records: 2000,
        isWhole: false,
        verdict: "conforms",
      });
      expect(run("check", "late.log").status).toBe(1);
      expect(run("init", "--log", "early.log").stdout).toContain("early.log:3: event 1");
    });

    test("a diverging sample is not split into runs until it conforms", () => {
      const [red, blue] = [" pod=red", " pod=blue"].map((pod) =>
        (turn("c1", pod) + turn("c2", pod)).split(/(?<=\n)/),
      );
      const interleaved = red?.map((line, index) => line + (blue?.[index] ?? "")).join("") ?? "";
      const { init } = createProject("runs", { "app.log": interleaved });
      expect(init("--log", "app.log").proposal?.verdict).toBe("diverges");
    });

    test("reads all text of a directory, and later prints only the missing rows", () => {
      const { run, init } = createProject("directory", {
        "logs/a.log": `${"client ann acquired it\n".repeat(3000)}client ann waits\n`,
        "logs/b.log": "client bob acquired it\nclient bob released it\n",
        "new.txt": "client ann waits\ndisk 1 is full\n",
      });
      const { proposal } = init("--log", "logs");
      expect(proposal?.records).toBe(3003);
      expect(proposal?.open).toContain('"client {_} waits": 1 line');
      expect(proposal?.config).toContain("// merge: true");
      expect(run("init", "--log", "new.txt").stdout.match(/^".*?,/gm)).toEqual(['"disk {_} is full": "?",']);
    });

    test("refuses a log from which nothing follows, and writes no file", () => {
      const files = {
        "empty.log": "",
        "other.jsonl": '{"a":1}\n',
        "trace.ndjson": readFileSync(packageFile("docs", "example", "good.ndjson")),
      };
      const { init, directory } = createProject("refused", files);
      const codes = [...Object.keys(files), "logs", "missing.log"].map(
        (log) => init("--log", log).errors[0]?.code,
      );
      expect(codes).toEqual(["USE044", "USE044", "USE044", "USE044", "TRC001"]);
      expect(existsSync(path.join(directory, "conformance.config.mjs"))).toBe(false);
    });
  });
});
