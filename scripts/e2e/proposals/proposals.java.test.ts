// @module-tag nightly
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { packageFile } from "../../../harness/common/files.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";

// Each stored log is a correct run of the lock, except for its last line. The proposal is made from the whole log,
// and must not adapt to that bug.

const LOGS = path.join(import.meta.dirname, "logs");
const root = directoryForSuite();

/** The logs that a user completes by naming the action and the client of each row. */
const CLIENT_FIELDS: Readonly<Record<string, string>> = {
  "logfmt-pods": "client",
  pino: "client",
  structlog: "client",
  "tracing-span": "span.client",
};

const completeRows = (config: string, clientField: string | undefined): string =>
  config.replaceAll(/^ *"(.*)": "\?"/gm, (_, pattern: string) => {
    const action = ["Acquire", "Wait", "Release"].find((name) => pattern.includes(name.toLowerCase()));
    if (action === undefined || /not|busy/.test(pattern)) return `"${pattern}": null`;
    const row = clientField === undefined ? pattern.replace("{_}", "{c}") : `${pattern} {c=${clientField}}`;
    return `"${row}": "${action}"`;
  });

test.each(readdirSync(LOGS).map((file) => path.parse(file).name))(
  "the proposal for %s gives no wrong verdict",
  (name) => {
    const cwd = path.join(root, name);
    const log = readFileSync(path.join(LOGS, `${name}.txt`), "utf8");
    mkdirSync(cwd);
    for (const file of ["Lock.tla", "Lock.cfg"])
      copyFileSync(packageFile("docs", "example", file), path.join(cwd, file));
    writeFileSync(path.join(cwd, "right.log"), log.replace(/[^\n]*\n$/, ""));
    writeFileSync(path.join(cwd, "wrong.log"), log);
    const run = (...args: readonly string[]) =>
      spawnSync(process.execPath, [packageFile("dist", "cli.js"), ...args], { cwd }).status;
    const checkBoth = () => [run("check", "right.log"), run("check", "wrong.log")];

    expect(run("init", "--log", "wrong.log")).toBe(0);
    expect(checkBoth()).toEqual([65, 65]);
    if (!name.startsWith("text-") && !(name in CLIENT_FIELDS)) return;
    const config = path.join(cwd, "conformance.config.mjs");
    const withIds = readFileSync(config, "utf8").replace("// constants:", "constants:");
    writeFileSync(config, completeRows(withIds, CLIENT_FIELDS[name]));
    expect(checkBoth()).toEqual([0, 1]);
  },
);
