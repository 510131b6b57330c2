import { spawnSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { isOpenInProcess } from "./openFiles.ts";

const directory = directoryForSuite();

// The method for macOS works on any system that has lsof.
const hasLsof = spawnSync("lsof", ["-v"]).error === undefined;
const platforms = new Set([process.platform, ...(hasLsof ? ["darwin" as const] : [])]);

test.each([...platforms])(
  "the method for %s detects a file only while the process has it open",
  (platform) => {
    const file = path.join(directory, `${platform} run.ndjson`);
    const descriptor = openSync(file, "ax+");
    expect(isOpenInProcess(file, process.pid, platform)).toBe(true);
    const exitedProcess = spawnSync(process.execPath, ["--version"]);
    expect(isOpenInProcess(file, exitedProcess.pid, platform)).toBe(false);
    closeSync(descriptor);
    expect(isOpenInProcess(file, process.pid, platform)).toBe(false);
  },
);
